//! Replaces archives with their members, so that they are read like a directory.
//!
//! Logs are merged by time, so all members must be open at once, which a compressed stream does not
//! allow. They are therefore extracted to temporary files. A member's own path is only displayed.

use crate::read::{InputLocation, Member};
use crate::scratch::ScratchDir;
use crate::walk::{InputFile, MAX_INPUTS, WalkResult, is_metadata, is_stray};
use std::fs::{self, File};
use std::io::{self, Read, Write as _};
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};
use unpacking::{ArchiveFile, ArchivedFile, Packing, SNIFF_BYTES, sniff};

/// The maximum nesting of archives, which allows a collection of collected logs.
const MAX_DEPTH: u8 = 2;

/// The longest name that a temporary file keeps. File systems allow 255 bytes.
const MAX_NAME_BYTES: usize = 200;

const COPY_BYTES: usize = 128 << 10;

/// Replaces each archive for which `is_wanted` returns true with the logs in it.
pub fn extract_archives(walked: &mut WalkResult, is_wanted: &mut dyn FnMut(&Path) -> bool) {
    let mut extractor = Extractor { scratch: None, free_bytes: 0, files: 0 };
    for input in std::mem::take(&mut walked.inputs) {
        match open_archive(&input) {
            Some(archive) if input.location.path().is_some_and(&mut *is_wanted) => {
                extractor.add_archive(input, archive, 1, walked);
            }
            _ => walked.add_input(input),
        }
    }
}

fn open_archive(input: &InputFile) -> Option<ArchiveFile> {
    // Pipes count as plain too, and must not be opened twice.
    let path = input.location.path().filter(|_| input.packing != Packing::Plain)?;
    ArchiveFile::open(Box::new(File::open(path).ok()?))
}

/// The outcome for one member.
struct Extracted {
    name: PathBuf,
    /// `None` if the member is empty or no log.
    input: Option<InputFile>,
    problem: Option<String>,
    is_stray: bool,
}

struct Extractor {
    /// Created for the first archive.
    scratch: Option<Arc<ScratchDir>>,
    /// The bytes that may still be written.
    free_bytes: u64,
    /// The number of members so far, which also names their directories.
    files: usize,
}

impl Extractor {
    fn add_archive(
        &mut self,
        own: InputFile,
        archive: ArchiveFile,
        depth: u8,
        out: &mut WalkResult,
    ) {
        let (mut members, damage) = match self.extract_all(&own.location, archive) {
            Ok(extracted) => extracted,
            Err(error) => {
                let can_stream = own.packing != Packing::SevenZip;
                let outcome = if can_stream { ", so its files are read as one log" } else { "" };
                let reason = format!(
                    "cannot extract the archive ({error}){outcome}; TMPDIR sets the directory for \
                     extraction"
                );
                out.add_problem(own.location.to_string(), reason, false);
                if can_stream {
                    out.add_input(own);
                }
                return;
            }
        };

        members.sort_by(|a, b| a.name.cmp(&b.name));

        for Extracted { name, input, problem, is_stray } in members {
            let name = name.display().to_string();
            if let Some(reason) = problem {
                out.add_problem(name.clone(), reason, is_stray);
            }
            let Some(input) = input else { continue };
            match open_archive(&input) {
                Some(inner) if depth < MAX_DEPTH => self.add_archive(input, inner, depth + 1, out),
                Some(_) => {
                    out.add_problem(name, "archive nested too deeply: extract it first", false)
                }
                None => out.add_input(input),
            }
        }
        if let Some(error) = damage {
            out.add_problem(own.location.to_string(), error.to_string(), false);
        }
    }

    /// Returns the members, and the damage that ended the archive. Fails if it cannot store them.
    fn extract_all(
        &mut self,
        location: &InputLocation,
        archive: ArchiveFile,
    ) -> io::Result<(Vec<Extracted>, Option<io::Error>)> {
        let scratch = self.scratch()?;
        let first_file = self.files;
        let free_bytes = self.free_bytes;

        let mut members = Vec::new();
        let mut failure = None;
        let read = archive.for_each(&mut |file| match self.extract(location, file, &scratch) {
            Ok(member) => {
                members.push(member);
                ControlFlow::Continue(())
            }
            Err(error) => {
                failure = Some(error);
                ControlFlow::Break(())
            }
        });
        let Some(failure) = failure else { return Ok((members, read.err())) };

        // Make room for the next archive. Members that are no logs have no directory.
        for number in first_file..self.files {
            _ = fs::remove_dir_all(scratch.path().join(number.to_string()));
        }
        self.files = first_file;
        self.free_bytes = free_bytes;
        Err(failure)
    }

    fn scratch(&mut self) -> io::Result<Arc<ScratchDir>> {
        if let Some(scratch) = &self.scratch {
            return Ok(Arc::clone(scratch));
        }
        let scratch = Arc::new(ScratchDir::create()?);
        self.free_bytes = crate::usage::free_bytes(scratch.path()).unwrap_or_default() / 2;
        Ok(Arc::clone(self.scratch.insert(scratch)))
    }

    /// Stores a member if it may be a log. Only a failure to write is an error.
    fn extract(
        &mut self,
        archive: &InputLocation,
        file: ArchivedFile<'_>,
        scratch: &Arc<ScratchDir>,
    ) -> io::Result<Extracted> {
        if self.files >= MAX_INPUTS {
            return Err(io::Error::other(format!("it has over {MAX_INPUTS} files")));
        }
        let dir = scratch.path().join(self.files.to_string());
        self.files += 1;

        let parts = file.name.split(['/', '\\']).filter(|part| !matches!(*part, "" | "." | ".."));
        let parts: Vec<&str> = parts.collect();
        let mut member = Extracted {
            name: PathBuf::from(format!("{archive}/{}", parts.join("/"))),
            input: None,
            problem: None,
            is_stray: false,
        };
        if parts.iter().copied().any(is_metadata) {
            return Ok(member);
        }
        let content = match file.content {
            Ok(content) => content,
            Err(reason) => return Ok(Extracted { problem: Some(reason.into()), ..member }),
        };

        let mut head = Vec::new();
        let mut read_error = content.take(SNIFF_BYTES as u64).read_to_end(&mut head).err();
        let packing = match sniff(&head) {
            Ok(packing) => packing,
            Err(format) => {
                let is_stray = is_stray(&member.name, format);
                return Ok(Extracted { problem: Some(format.to_string()), is_stray, ..member });
            }
        };

        if !head.is_empty() {
            // `send` recognizes a log by its content and its file name.
            let is_usable = |name: &&str| name.len() <= MAX_NAME_BYTES && !name.contains('\0');
            let path = dir.join(parts.last().copied().filter(is_usable).unwrap_or("member"));
            fs::create_dir(&dir)?;
            let mut copy = File::create_new(&path)?;
            self.write(&mut copy, &head)?;
            if read_error.is_none() {
                read_error = self.copy(content, &mut copy)?;
            }

            let modified = file.modified.and_then(|secs| u64::try_from(secs).ok());
            let modified = Duration::from_secs(modified.unwrap_or_default());
            if let Some(time) = SystemTime::UNIX_EPOCH.checked_add(modified) {
                copy.set_modified(time)?;
            }
            let location = Member::new(member.name.clone(), path, Arc::clone(scratch)).into();
            member.input =
                Some(InputFile { location, size: Some(copy.metadata()?.len()), packing });
        }
        member.problem = read_error.map(|error| format!("{error}; rest of file skipped"));
        Ok(member)
    }

    /// Copies up to the end of `content`, or up to the read error that is returned as a value.
    fn copy(&mut self, content: &mut dyn Read, to: &mut File) -> io::Result<Option<io::Error>> {
        let mut buffer = vec![0; COPY_BYTES];
        loop {
            match content.read(&mut buffer) {
                Ok(0) => return Ok(None),
                Ok(length) => self.write(to, &buffer[..length])?,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Ok(Some(error)),
            }
        }
    }

    fn write(&mut self, to: &mut File, bytes: &[u8]) -> io::Result<()> {
        let remaining = self.free_bytes.checked_sub(bytes.len() as u64);
        self.free_bytes =
            remaining.ok_or_else(|| io::Error::other("it needs over half of the free space"))?;
        to.write_all(bytes)
    }
}
