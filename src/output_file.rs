//! The files that commands write at a user's request.
//!
//! A mistyped option must not destroy evidence: `--out case/*.log` names a log. An output therefore
//! replaces only an empty file or an earlier output of its [`Kind`], and never an input. The
//! earlier output stays intact until the new one is complete.

mod kind;

pub use kind::Kind;

use anyhow::{Context as _, Result, bail, ensure};
use std::fs::{self, File, Metadata, Permissions};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::os::unix::fs::{FileTypeExt as _, MetadataExt as _, PermissionsExt as _, fchown};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

/// The paths of open descriptors. If the shell has connected one to a file, it has already decided
/// whether to truncate that file.
const DESCRIPTORS: [&str; 4] = ["/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"];

const PRIVATE_MODE: u32 = 0o600;

/// The mode of other new files, before the umask applies.
const USUAL_MODE: u32 = 0o666;

/// A destination that is safe to write to.
pub struct OutputFile {
    path: PathBuf,
    kind: Kind,
}

/// What an output's path refers to.
enum Target {
    Stdout,
    /// A pipe, a terminal or an open descriptor.
    Stream,
    Absent,
    /// An empty file, or an earlier output.
    Replaceable(Metadata),
}

impl OutputFile {
    /// Checks that `path` can be written, and is none of the `inputs` that the user has named. It
    /// changes nothing, so call it before the work.
    pub fn new<'a>(
        path: &Path,
        kind: Kind,
        inputs: impl IntoIterator<Item = &'a PathBuf>,
    ) -> Result<Self> {
        let output = Self { path: path.to_owned(), kind };
        for input in inputs {
            let input = if input.as_os_str() == "-" { Path::new("/dev/stdin") } else { input };
            if output.is_at(input) {
                bail!("{} is also an input; choose another name for the output", path.display());
            }
        }

        let probe = match output.target()? {
            Target::Stdout | Target::Stream => return Ok(output),
            Target::Absent => tempfile::tempfile_in(directory_of(&follow_links(path))),
            Target::Replaceable(_) => File::options().append(true).open(path),
        };
        probe.with_context(|| output.failure())?;
        Ok(output)
    }

    /// Like [`Self::new`], for an option that may be absent.
    pub fn optional<'a>(
        path: Option<&Path>,
        kind: Kind,
        inputs: impl IntoIterator<Item = &'a PathBuf>,
    ) -> Result<Option<Self>> {
        path.map(|path| Self::new(path, kind, inputs)).transpose()
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns whether `other` is this output's file, however either is spelled or linked.
    pub fn is_at(&self, other: &Path) -> bool {
        match (fs::metadata(&self.path), fs::metadata(other)) {
            _ if self.path.as_os_str() == "-" => false,
            (Ok(own), Ok(other)) => {
                own.is_file() && (own.dev(), own.ino()) == (other.dev(), other.ino())
            }
            (Err(_), Err(_)) => future_path(&self.path) == future_path(other),
            _ => false,
        }
    }

    pub fn write(&self, content: impl AsRef<[u8]>) -> Result<()> {
        self.write_with(|out| Ok(out.write_all(content.as_ref())?))
    }

    /// Writes the content that `fill` produces. If that fails, an earlier output stays as it was.
    pub fn write_with(&self, fill: impl FnOnce(&mut dyn Write) -> Result<()>) -> Result<()> {
        // The check is repeated, because the work may have taken hours.
        let written = match self.target()? {
            Target::Stdout => write_buffered(platform::process::stdout(), fill),
            Target::Stream => self.append(fill),
            Target::Absent => self.replace(None, fill),
            Target::Replaceable(earlier) => self.replace(Some(&earlier), fill),
        };
        match written {
            // A reader such as `head` has seen enough.
            Err(error) if is_closed_pipe(&error) => Ok(()),
            written => written.with_context(|| self.failure()),
        }
    }

    fn failure(&self) -> String {
        format!("cannot write {}", self.path.display())
    }

    /// Inspects the path, and fails if it holds something that must not be replaced.
    fn target(&self) -> Result<Target> {
        let name = self.path.display();
        let kind = self.kind.description();
        if self.path.as_os_str() == "-" {
            ensure!(self.kind.can_be_printed(), "`-` cannot take {kind}; name a file");
            return Ok(Target::Stdout);
        }
        if DESCRIPTORS.iter().any(|descriptor| self.path.starts_with(descriptor)) {
            return Ok(Target::Stream);
        }

        let metadata = match fs::metadata(&self.path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Target::Absent),
            metadata => metadata.with_context(|| self.failure())?,
        };
        if metadata.file_type().is_fifo() || metadata.file_type().is_char_device() {
            return Ok(Target::Stream);
        }

        ensure!(metadata.is_file(), "{name} is not a regular file; name a file for {kind}");
        let is_own = || File::open(&self.path).and_then(|file| self.kind.is_content_of(file));
        ensure!(
            metadata.len() == 0 || is_own().with_context(|| self.failure())?,
            "refusing to overwrite {name}, which is not {kind} from Watchfire; choose another \
             name, or remove the file"
        );
        Ok(Target::Replaceable(metadata))
    }

    fn append(&self, fill: impl FnOnce(&mut dyn Write) -> Result<()>) -> Result<()> {
        write_buffered(File::options().append(true).open(&self.path)?, fill)
    }

    /// Writes a temporary file, and moves it into place once it is complete.
    fn replace(
        &self,
        earlier: Option<&Metadata>,
        fill: impl FnOnce(&mut dyn Write) -> Result<()>,
    ) -> Result<()> {
        let path = follow_links(&self.path);
        let staged = self.stage(directory_of(&path), earlier)?;
        write_buffered(staged.as_file(), fill)?;
        staged.as_file().sync_all()?;

        // Whoever has created an empty file, as `mktemp` does, may still have it open.
        let is_placeholder = earlier.is_some_and(|earlier| earlier.len() == 0);
        if is_placeholder && !self.kind.is_private() {
            return Ok(copy_into(&staged, &path)?);
        }
        match staged.persist(&path) {
            Ok(_) => Ok(()),
            // No rename replaces a file that is mounted into a container, or that is in a
            // read-only directory.
            Err(refusal) if earlier.is_some() => Ok(copy_into(&refusal.file, &path)?),
            Err(refusal) => Err(refusal.error.into()),
        }
    }

    /// Creates a temporary file with the owner and the mode of the `earlier` output.
    fn stage(&self, dir: &Path, earlier: Option<&Metadata>) -> io::Result<NamedTempFile> {
        let is_shared = earlier.is_none() && !self.kind.is_private();
        let mode = if is_shared { USUAL_MODE } else { PRIVATE_MODE };
        let mut builder = tempfile::Builder::new();
        builder.prefix(".watchfire-").permissions(Permissions::from_mode(mode));

        let Some(earlier) = earlier else { return builder.tempfile_in(dir) };
        let Ok(staged) = builder.tempfile_in(dir) else { return builder.tempfile() };
        if !self.kind.is_private() {
            // Only root may give a file away, and some file systems have neither owners nor modes.
            _ = fchown(staged.as_file(), Some(earlier.uid()), Some(earlier.gid()));
            _ = staged.as_file().set_permissions(earlier.permissions());
        }
        Ok(staged)
    }
}

fn write_buffered(
    destination: impl Write,
    fill: impl FnOnce(&mut dyn Write) -> Result<()>,
) -> Result<()> {
    let mut out = BufWriter::new(destination);
    fill(&mut out)?;
    Ok(out.flush()?)
}

fn copy_into(staged: &NamedTempFile, path: &Path) -> io::Result<()> {
    let mut file = File::create(path)?;
    io::copy(&mut staged.reopen()?, &mut file)?;
    file.sync_all()
}

fn is_closed_pipe(error: &anyhow::Error) -> bool {
    error.downcast_ref::<io::Error>().is_some_and(|error| error.kind() == ErrorKind::BrokenPipe)
}

fn directory_of(path: &Path) -> &Path {
    path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Returns the path to which symbolic links lead, even if nothing exists there.
fn follow_links(path: &Path) -> PathBuf {
    /// The limit of Linux, which ends a loop.
    const MAX_LINKS: usize = 40;

    let mut path = path.to_owned();
    for _ in 0..MAX_LINKS {
        let Ok(target) = fs::read_link(&path) else { break };
        path = directory_of(&path).join(target);
    }
    path
}

/// Returns the canonical path that a file will have once it is created.
fn future_path(path: &Path) -> PathBuf {
    let path = follow_links(path);
    match (fs::canonicalize(directory_of(&path)), path.file_name()) {
        (Ok(dir), Some(name)) => dir.join(name),
        _ => path.clone(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failure_while_writing_keeps_the_earlier_output_and_leaves_no_file() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("scores.csv");
        let output = OutputFile::new(&path, Kind::Scores, []).unwrap();
        output.write("row,label,score,verdict\n").unwrap();

        let failed = output.write_with(|out| {
            out.write_all(&[b'x'; 100_000])?;
            bail!("the disk is full")
        });

        assert!(failed.is_err());
        assert_eq!(fs::read_to_string(&path).unwrap(), "row,label,score,verdict\n");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    }
}
