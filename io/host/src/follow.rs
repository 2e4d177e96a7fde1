//! Follows a log across growth and rotation, like `tail -F`, without skipping or repeating bytes.
//!
//! It polls, which works on every file system and needs no inotify watch per directory. A log is a
//! chain of *segments*, one per file, and offsets only grow within a segment. Rotation by rename,
//! by copy and truncate, and by deletion is distinguished by inode and content: a file's first
//! bytes (its *head*) and the bytes before the read position (its *tail*). Line splitting and
//! threading are left to the caller.

mod current;

use super::fingerprint::Fingerprint;
use super::read::{self, ByteSource, InputLocation};
use super::rotation::{
    FileId, HEAD_BYTES, LogFile, TAIL_BYTES, find_by_id, id, ignore_missing_dir, modified,
    rotated_files,
};
use super::segment::{FollowCheckpoint, Segment};
use current::{OpenFile, Reader};
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// The delay after an idle or waiting [`Step`]: imperceptible, and under 0.1% of a core per file.
pub const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// Idle polls before leaving a rotated file. For this second, a writer that was signalled to reopen
/// its log may still write to the old file.
pub const GRACE_POLLS: u32 = 5;

/// Idle polls, ten minutes' worth, for which a writer may take to reopen its log. It has not done
/// so while the new file is empty. For as long again, a file that was left is watched for growth.
const LATE_WRITER_POLLS: u32 = 3_000;

/// Files opened per poll before yielding to the caller.
const MAX_OPENS_PER_POLL: usize = 4;

/// The shortest time for which a log is assumed to use one file. Rotating takes far less.
const MIN_FILE_LIFETIME: Duration = Duration::from_secs(10);

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{path}: {source}")]
    Io { path: PathBuf, source: io::Error },
    /// A compressed rotated file cannot be read.
    #[error(transparent)]
    Read(#[from] read::Error),
}

/// The result of a poll.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// This many bytes were appended. Poll again immediately.
    Data(usize),
    /// Nothing new; wait [`POLL_INTERVAL`].
    Idle,
    /// The log cannot be read, or not all of it, for the given reason. Wait [`POLL_INTERVAL`].
    Waiting(String),
    /// The segment has ended, so an unterminated last line is complete. Poll again immediately.
    /// `gap` is the reason data may be lost: the file was truncated or deleted without a copy, or a
    /// compressed file is corrupt.
    NextSegment { gap: Option<String> },
}

/// A rotated file that was read to its end.
struct LeftFile {
    file: File,
    length: u64,
    polls: u32,
}

impl LeftFile {
    fn new(finished: &OpenFile) -> Option<Self> {
        let file = finished.segment.file.as_ref()?.try_clone().ok()?;
        Some(Self { file, length: finished.offset, polls: 0 })
    }
}

/// Follows a log indefinitely, across rotations.
pub struct Follower {
    path: PathBuf,
    name: String,
    /// `None` before the first file is opened, and between segments.
    current: Option<OpenFile>,
    /// The number of the next segment.
    next: u64,
    /// The next file to open, if it is not `path` itself.
    queued: Option<LogFile>,
    /// The file that precedes `queued`. It stays open so that its inode is not reused.
    finished: Option<OpenFile>,
    left: Option<LeftFile>,
    /// The reason for a gap that the next poll reports.
    gap: Option<String>,
    /// The last time at which the whole log had been read, by the clock that dates files.
    caught_up_at: SystemTime,
}

impl Follower {
    /// Follows `path`, which need not exist yet.
    pub fn new(path: &Path) -> Self {
        let name = path.display().to_string();
        let path = path.to_owned();
        Self {
            path,
            name,
            current: None,
            next: 0,
            queued: None,
            finished: None,
            left: None,
            gap: None,
            caught_up_at: UNIX_EPOCH,
        }
    }

    /// Resumes from a checkpoint: first the rest of its file, wherever that was rotated to, and
    /// then the newer files.
    pub fn resume(path: &Path, at: &FollowCheckpoint) -> Result<Self, Error> {
        let mut follower = Self::new(path);
        follower.next = at.segment;

        if let Some(file) = follower.find(at).map_err(follower.io_error())? {
            follower.open(&file, at.segment, at.offset)?;
        } else {
            follower.queued = follower
                .newer_than(at.modified)
                .or_else(ignore_missing_dir)
                .map_err(follower.io_error())?;
            // The lost file's segment number is reused only if nothing was read from it.
            if at.offset > 0 {
                follower.next += 1;
                follower.gap =
                    Some("the file last read no longer exists; lines may be lost".into());
            }
        }
        Ok(follower)
    }

    fn io_error(&self) -> impl Fn(io::Error) -> Error + use<> {
        let path = self.path.clone();
        move |source| Error::Io { path: path.clone(), source }
    }

    /// Returns the segment of the last bytes read.
    pub fn segment(&self) -> Option<Arc<Segment>> {
        self.current.as_ref().map(|current| Arc::clone(&current.segment))
    }

    /// Returns the offset in the segment after the last byte returned.
    pub fn offset(&self) -> u64 {
        self.current.as_ref().map_or(0, |current| current.offset)
    }

    /// Appends up to one chunk to `out`. On error nothing is appended, and polling may continue.
    pub fn poll(&mut self, out: &mut Vec<u8>) -> Result<Step, Error> {
        let before = out.len();
        let step = self.step(out);
        if step.is_err() {
            out.truncate(before);
            self.reopen();
        }
        step
    }

    /// Reopens the current file, because a network file handle stays stale after a server restart.
    fn reopen(&mut self) {
        let Some(current) = &self.current else { return };
        let at = current.segment.checkpoint(current.offset);
        if let Ok(Some(file)) = self.find(&at) {
            // On failure, the next error retries.
            let _later = self.open(&file, at.segment, at.offset).is_err();
        }
    }

    /// Reports a pending gap, or else opens and reads files until there is a result.
    fn step(&mut self, out: &mut Vec<u8>) -> Result<Step, Error> {
        if let Some(gap) = self.gap.take() {
            return Ok(Step::NextSegment { gap: Some(gap) });
        }

        for _ in 0..MAX_OPENS_PER_POLL {
            let step = if self.current.is_none() { self.open_next()? } else { self.read(out)? };
            if let Some(step) = step {
                return Ok(step);
            }
        }
        Ok(Step::Idle)
    }

    /// Reads from the current file. Returns `None` if it was replaced by another.
    fn read(&mut self, out: &mut Vec<u8>) -> Result<Option<Step>, Error> {
        let io = self.io_error();
        let Some(current) = &mut self.current else { return Ok(None) };

        let before = out.len();
        let length = match &mut current.reader {
            Reader::Compressed(source) => match source.read_chunk(out) {
                Ok(length) => length,
                Err(error) => {
                    let own = current.segment.id;
                    self.queued = self.next_in_chain(own).map_err(self.io_error())?;
                    self.current = None;
                    return Ok(Some(Step::NextSegment { gap: Some(error.to_string()) }));
                }
            },
            Reader::Plain => match current.read_plain(out).map_err(io)? {
                Some(length) => length,
                None => return self.handle_truncation(),
            },
        };
        if length == 0 {
            return self.handle_eof().map(Some);
        }

        current.advance(&out[before..]);
        Ok(Some(Step::Data(length)))
    }

    /// Opens the next file. Returns `None` on success.
    fn open_next(&mut self) -> Result<Option<Step>, Error> {
        let previous = self.finished.take().map(|file| file.segment.checkpoint(file.offset));
        // Checked here rather than at the end of a file, because callers also stall between files.
        if let Some(at) = &previous
            && let Ok(Some(oldest)) = self.successor_after_gap(at)
        {
            self.queued = Some(oldest);
            let gap = "rotation deleted files faster than they were read; lines may be lost";
            return Ok(Some(Step::NextSegment { gap: Some(gap.into()) }));
        }

        let file = match self.queued.take() {
            // It may have been rotated since it was queued, or compressed, which changes its inode.
            Some(file) => previous
                .and_then(|at| self.successor(&at).ok()?.filter(|next| next.compressed))
                .or_else(|| find_by_id(&self.path, file.id).ok()?)
                .unwrap_or(file),
            None => match LogFile::at(&self.path) {
                Ok(Some(file)) => file,
                Ok(None) => return Ok(Some(Step::Waiting("file not found".into()))),
                Err(error) => return Ok(Some(Step::Waiting(error.to_string()))),
            },
        };

        match self.open(&file, self.next, 0) {
            Ok(()) => Ok(None),
            // Skip a corrupt compressed file and report the gap.
            Err(Error::Read(error)) if file.compressed => {
                self.queued = self.next_in_chain(file.id).map_err(self.io_error())?;
                Ok(Some(Step::NextSegment { gap: Some(error.to_string()) }))
            }
            Err(Error::Io { source, .. }) => {
                // The file may have been renamed since it was found, so look it up by inode for the
                // next poll. The live log is not queued, because it is opened by default.
                self.queued = find_by_id(&self.path, file.id)
                    .or_else(ignore_missing_dir)
                    .map_err(self.io_error())?
                    .filter(|file| file.path != self.path);
                Ok(Some(Step::Waiting(source.to_string())))
            }
            Err(error) => Err(error),
        }
    }

    /// Makes `file` the current segment, with this `number`, and positions it at `offset`.
    fn open(&mut self, file: &LogFile, number: u64, offset: u64) -> Result<(), Error> {
        let mut head = Vec::new();
        let mut tail = Vec::new();
        let (reader, handle) = if file.compressed {
            let location = InputLocation::File(file.path.clone());
            let mut source = ByteSource::open(&location)?;
            if offset > 0 {
                // A compressed file cannot seek, so a second reader fetches the head.
                ByteSource::open(&location)?.read_chunk(&mut head)?;
                source.skip(offset)?;
            }
            (Reader::Compressed(source), None)
        } else {
            let handle = File::open(&file.path).map_err(self.io_error())?;
            (head, tail) = read_ends(&handle, offset).map_err(self.io_error())?;
            (Reader::Plain, Some(handle))
        };
        // The head holds only bytes before the read position, and grows as more are read.
        head.truncate(HEAD_BYTES.min(usize::try_from(offset).unwrap_or(HEAD_BYTES)));

        let meta = handle.as_ref().and_then(|handle| handle.metadata().ok());
        let segment = Arc::new(Segment {
            path: self.name.clone(),
            number,
            // Prefer the opened file's metadata, in case the path was rotated meanwhile.
            id: meta.as_ref().map_or(file.id, id),
            modified: meta.as_ref().map_or(file.modified, modified),
            file: handle,
            head: Mutex::new(head),
        });
        self.next = number + 1;
        self.current = Some(OpenFile { segment, reader, offset, tail, idle_polls: 0 });
        Ok(())
    }

    /// Handles a file that shrank or whose content changed. The old content is in a copy or lost.
    fn handle_truncation(&mut self) -> Result<Option<Step>, Error> {
        let Some(current) = &self.current else { return Ok(None) };
        let head = Fingerprint::new(&current.segment.head());
        let tail = Fingerprint::new(&current.tail);
        let offset = current.offset;
        let Segment { id: own, number, .. } = *current.segment;

        let siblings = rotated_files(&self.path).map_err(self.io_error())?;
        let copy = siblings
            .into_iter()
            .rev()
            .find(|file| file.id != own && head.len > 0 && file.matches(head, tail, offset));
        if let Some(file) = copy {
            self.open(&file, number, offset)?;
            return Ok(None);
        }

        self.queued = self.next_in_chain(own).map_err(self.io_error())?;
        self.current = None;
        let gap = Some("truncated, and no rotated copy was found; lines may be lost".into());
        Ok(Some(Step::NextSegment { gap }))
    }

    /// Handles the end of the current file by waiting or moving to a newer one.
    fn handle_eof(&mut self) -> Result<Step, Error> {
        let Some(current) = &mut self.current else { return Ok(Step::Idle) };
        if matches!(LogFile::at(&self.path), Ok(Some(file)) if file.id == current.segment.id) {
            current.idle_polls = 0;
            self.caught_up_at = SystemTime::now();
            return Ok(self.check_left_file());
        }

        // Only a newer file ends this one, so the grace period starts when one appears.
        let at = current.segment.checkpoint(current.offset);
        let compressed = matches!(current.reader, Reader::Compressed(_));
        let next = self.successor(&at).or_else(ignore_missing_dir).map_err(self.io_error())?;

        let Some(current) = &mut self.current else { return Ok(Step::Idle) };
        current.idle_polls = if next.is_some() { current.idle_polls.saturating_add(1) } else { 0 };
        let is_unused = |file: &LogFile| {
            file.path == self.path && file.path.metadata().is_ok_and(|meta| meta.len() == 0)
        };
        let grace =
            if next.as_ref().is_some_and(is_unused) { LATE_WRITER_POLLS } else { GRACE_POLLS };
        let is_in_grace_period = !compressed && current.idle_polls < grace;
        if next.is_none() {
            self.caught_up_at = SystemTime::now();
            return Ok(Step::Idle);
        }
        if is_in_grace_period {
            return Ok(Step::Idle);
        }

        self.left = LeftFile::new(current);
        self.queued = next;
        self.finished = self.current.take();
        Ok(Step::NextSegment { gap: None })
    }

    /// Reports a second writer that still uses the previous file.
    fn check_left_file(&mut self) -> Step {
        let Some(left) = &mut self.left else { return Step::Idle };
        let has_grown = left.file.metadata().is_ok_and(|meta| meta.len() > left.length);
        left.polls += 1;
        if has_grown || left.polls >= LATE_WRITER_POLLS {
            self.left = None;
        }

        let reason = "a second program still writes to the rotated file, and those lines are not \
            read; make it reopen its log, or rotate with `copytruncate`";
        if has_grown { Step::Waiting(reason.into()) } else { Step::Idle }
    }

    /// Returns the file after `own` in the chain, if any.
    fn next_in_chain(&self, own: FileId) -> io::Result<Option<LogFile>> {
        Ok(self.chain()?.into_iter().skip_while(|file| file.id != own).nth(1))
    }

    /// Returns every file of the log, oldest first.
    fn chain(&self) -> io::Result<Vec<LogFile>> {
        let mut files = rotated_files(&self.path)?;
        files.extend(LogFile::at(&self.path)?);
        Ok(files)
    }

    /// Returns the file that follows the checkpoint's file.
    fn successor(&self, at: &FollowCheckpoint) -> io::Result<Option<LogFile>> {
        let chain = self.chain()?;
        let own = (at.dev, at.inode);
        // Compression gives a file a new inode, so fall back to its content.
        let position = chain.iter().position(|file| file.id == own).or_else(|| {
            let compressed =
                |file: &LogFile| file.compressed && file.matches(at.head, at.tail, at.offset);
            chain.iter().position(|file| at.head.len > 0 && compressed(file))
        });
        match position {
            Some(index) => Ok(chain.into_iter().nth(index + 1)),
            None => self.newer_than(at.modified),
        }
    }

    /// Returns the file to continue with if the checkpoint's file is gone, and files between the
    /// two may have been deleted unread.
    fn successor_after_gap(&self, at: &FollowCheckpoint) -> io::Result<Option<LogFile>> {
        let rotated = rotated_files(&self.path)?;
        if rotated.iter().any(|file| is_empty_copy(file, at)) {
            return Ok(None);
        }

        let newer = match rotated.into_iter().find(|file| file.modified > at.modified) {
            Some(file) => Some(file),
            None => self.live_file_after_gap(at)?,
        };
        let Some(newer) = newer else { return Ok(None) };
        Ok(self.find(at)?.is_none().then_some(newer))
    }

    /// Returns the live file if another may have come and gone since the checkpoint's file. A log
    /// that is merely moved away or deleted, and then created again, loses nothing.
    fn live_file_after_gap(&self, at: &FollowCheckpoint) -> io::Result<Option<LogFile>> {
        let Some(live) = LogFile::at(&self.path)? else { return Ok(None) };
        if let Some(queued) = self.queued.as_ref().filter(|queued| queued.id != live.id) {
            return Ok(find_by_id(&self.path, queued.id)?.is_none().then_some(live));
        }

        // Not every file system records when a file was created.
        let meta = self.path.metadata()?;
        let created = meta.created().or_else(|_| meta.modified())?;
        let written = UNIX_EPOCH + Duration::from_nanos(at.modified.max(0).unsigned_abs());
        let unobserved_since = written.max(self.caught_up_at);
        Ok((created > unobserved_since + MIN_FILE_LIFETIME).then_some(live))
    }

    /// Returns the first rotated file modified after `time`, or else the live log.
    /// Used when the checkpoint's file is gone.
    fn newer_than(&self, time: i64) -> io::Result<Option<LogFile>> {
        let newer = rotated_files(&self.path)?.into_iter().find(|file| file.modified > time);
        Ok(newer.or(LogFile::at(&self.path)?))
    }

    /// Finds a checkpoint's file by inode and content under any name, or else by content alone.
    fn find(&self, at: &FollowCheckpoint) -> io::Result<Option<LogFile>> {
        let own = (at.dev, at.inode);
        let matches_content = |file: &LogFile| file.matches(at.head, at.tail, at.offset);
        let known = match LogFile::at(&self.path)? {
            Some(file) if file.id == own => Some(file),
            _ => find_by_id(&self.path, own).or_else(ignore_missing_dir)?,
        };
        if known.as_ref().is_some_and(matches_content) {
            return Ok(known);
        }

        // An empty fingerprint would match any file.
        if at.head.len == 0 {
            return Ok(None);
        }
        Ok(self.chain().or_else(ignore_missing_dir)?.into_iter().rev().find(matches_content))
    }
}

/// Returns whether `file` can be the compressed copy of a checkpoint's empty file, which has no
/// content by which to recognize it.
fn is_empty_copy(file: &LogFile, at: &FollowCheckpoint) -> bool {
    // A compressor may keep only the whole seconds of a file's time.
    let seconds = |nanoseconds: i64| nanoseconds / 1_000_000_000;
    if at.head.len > 0 || !file.compressed || seconds(file.modified) < seconds(at.modified) {
        return false;
    }

    let source = ByteSource::open(&InputLocation::File(file.path.clone()));
    source.is_ok_and(|mut source| source.peek(1).is_ok_and(<[u8]>::is_empty))
}

/// Reads the first bytes of a file, and the last ones before `offset`.
fn read_ends(file: &File, offset: u64) -> io::Result<(Vec<u8>, Vec<u8>)> {
    let mut head = vec![0; offset.min(HEAD_BYTES as u64) as usize];
    file.read_exact_at(&mut head, 0)?;
    let mut tail = vec![0; offset.min(TAIL_BYTES as u64) as usize];
    let start = offset - tail.len() as u64;
    file.read_exact_at(&mut tail, start)?;
    Ok((head, tail))
}

#[cfg(test)]
mod tests;
