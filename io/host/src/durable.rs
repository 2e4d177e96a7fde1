//! The steps of an atomic write, and their errors, for plain and encrypted files. The caller
//! creates a temporary file and then renames it over the destination.

use platform::disk::{self, FileChange};
use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

/// A file that cannot be accessed, or whose content is invalid.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{path}: {error}", path = .path.display())]
    Io { path: PathBuf, error: io::Error },
    #[error("{path}: {reason}", path = .path.display())]
    Content { path: PathBuf, reason: String },
}

/// The users who may read a new file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Readers {
    Owner,
    Everyone,
}

pub fn io_error(path: &Path) -> impl Fn(io::Error) -> Error {
    let path = path.to_owned();
    move |error| Error::Io { path: path.clone(), error }
}

pub(crate) fn parent(path: &Path) -> &Path {
    path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Creates a directory and its parents with mode 0700, because node state contains log lines.
pub fn create_private_dir(path: &Path) -> Result<(), Error> {
    fs::DirBuilder::new().recursive(true).mode(0o700).create(path).map_err(io_error(path))
}

/// Creates and syncs a temporary file.
pub(crate) fn create(
    path: &Path,
    readers: Readers,
    fill: impl FnOnce(&File) -> io::Result<()>,
) -> io::Result<()> {
    fs::create_dir_all(parent(path))?;
    let mode = match readers {
        Readers::Owner => 0o600,
        Readers::Everyone => 0o644,
    };
    // A file left by a crash may have other permissions.
    let _ = fs::remove_file(path);
    let file = OpenOptions::new().write(true).create_new(true).mode(mode).open(path)?;

    // A simulated disk needs to know of the write, to undo it at a power cut or to refuse it.
    disk::before_change(&file, FileChange::Append)?;
    fill(&file)?;
    disk::sync_all(&file)
}

/// Renames a file durably.
pub(crate) fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    disk::sync_all(&File::open(parent(to))?)
}
