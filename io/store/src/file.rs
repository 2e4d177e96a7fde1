//! File handling for the database: its directory, its lock, and crash-safe creation.

use crate::{Error, Result};
use std::fs::{self, DirBuilder, File, OpenOptions, TryLockError};
use std::io::{Read, Seek, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

/// Only the owner may read the state, because examples contain raw log lines.
const DIR_MODE: u32 = 0o700;

/// The maximum number of bytes read from a lock file to identify its holder.
const MAX_HOLDER_BYTES: u64 = 32;

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}

fn parent_dir(path: &Path) -> &Path {
    path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

pub(crate) fn create_parent_dir(path: &Path) -> Result<()> {
    let dir = parent_dir(path);
    DirBuilder::new().recursive(true).mode(DIR_MODE).create(dir).map_err(Error::files(dir))
}

/// An exclusive lock on a path, held until dropped. The kernel releases it when the process exits.
#[derive(Debug)]
pub struct FileLock(#[expect(dead_code, reason = "held for its lock")] File);

impl FileLock {
    /// Locks `path` through a sibling `.lock` file. Returns [`Error::InUse`] with the holder if the
    /// path is locked, and [`Error::Files`] on I/O errors.
    pub fn acquire(path: &Path) -> Result<Self> {
        let name = with_suffix(path, ".lock");
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false);
        let mut file = options.open(&name).map_err(Error::files(&name))?;
        // The kernel would not release the lock when a simulated process is killed.
        if platform::is_simulated() {
            return Ok(Self(file));
        }
        match file.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                let mut holder = String::new();
                let _ = (&file).take(MAX_HOLDER_BYTES).read_to_string(&mut holder);
                let holder = match holder.trim().parse::<u32>() {
                    Ok(pid) => format!("process {pid}"),
                    Err(_) => "another process".into(),
                };
                return Err(Error::InUse { path: path.to_owned(), holder });
            }
            Err(TryLockError::Error(e)) => return Err(Error::files(&name)(e)),
        }
        // The PID only identifies the holder in error messages. The lock itself provides exclusion.
        file.set_len(0)
            .and_then(|()| file.rewind())
            .and_then(|()| writeln!(file, "{}", std::process::id()))
            .map_err(Error::files(&name))?;
        Ok(Self(file))
    }
}

/// Creates a file atomically. The caller must hold the lock.
///
/// `create` writes it under a temporary name. It is then synced and renamed, and the directory is
/// synced. A crash before the rename leaves no file at `path`.
pub(crate) fn create<T>(path: &Path, create: impl FnOnce(&Path) -> Result<T>) -> Result<T> {
    let created = prepare(path, create)?;
    install(path).map(|()| created)
}

/// The first half of [`create`]. After an error, the file at `path` is unaffected.
pub(crate) fn prepare<T>(path: &Path, create: impl FnOnce(&Path) -> Result<T>) -> Result<T> {
    let new = with_suffix(path, ".new");
    remove_unfinished(path)?;
    let sync = |created| {
        File::open(&new).and_then(|file| platform::disk::sync_all(&file)).map(|()| created)
    };
    let created = create(&new).and_then(|created| sync(created).map_err(Error::files(&new)));
    created.inspect_err(|_| _ = fs::remove_file(&new))
}

/// The second half of [`create`]. After an error, it is unknown which file a restart will find.
pub(crate) fn install(path: &Path) -> Result<()> {
    fs::rename(with_suffix(path, ".new"), path).map_err(Error::files(path))?;
    let dir = parent_dir(path);
    File::open(dir).and_then(|file| platform::disk::sync_all(&file)).map_err(Error::files(dir))
}

/// Removes what an interrupted [`create`] has left.
pub(crate) fn remove_unfinished(path: &Path) -> Result<()> {
    let new = with_suffix(path, ".new");
    match fs::remove_file(&new) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => Err(Error::files(&new)(e)),
        _ => Ok(()),
    }
}
