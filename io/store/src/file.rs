//! File handling for the database: its directory, its lock, and crash-safe creation.

use crate::{Error, Result};
use platform::disk::LockGuard;
use std::fs::{self, DirBuilder, File, OpenOptions, Permissions, TryLockError};
use std::io::{self, Read, Seek, Write};
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

/// Only the owner may read the state, because examples contain raw log lines.
const DIR_MODE: u32 = 0o700;
pub(crate) const FILE_MODE: u32 = 0o600;

const LOCK_SUFFIX: &str = ".lock";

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

/// Withdraws the access of other users to a file. That fails if another user owns it, who then
/// decides on its mode.
pub(crate) fn make_private(path: &Path) {
    let _ = fs::set_permissions(path, Permissions::from_mode(FILE_MODE));
}

/// An exclusive lock on a path, held until dropped. The kernel releases it when the process exits.
#[derive(Debug)]
pub struct FileLock(#[expect(dead_code, reason = "held for its lock")] Option<LockGuard>);

impl FileLock {
    /// Locks `path` through a sibling `.lock` file. Returns [`Error::InUse`] with the holder if the
    /// path is locked, and [`Error::Files`] on I/O errors.
    pub fn acquire(path: &Path) -> Result<Self> {
        let lock_path = with_suffix(path, LOCK_SUFFIX);
        let mut options = OpenOptions::new();
        options.read(true).write(true).create(true).truncate(false);
        let mut file = options.open(&lock_path).map_err(Error::files(&lock_path))?;

        // The kernel would not release the lock when a simulated process is killed.
        if platform::is_simulated() {
            return Ok(Self(None));
        }
        let guard = match LockGuard::try_lock(&file) {
            Ok(guard) => guard,
            Err(TryLockError::WouldBlock) => {
                return Err(Error::InUse { path: path.to_owned(), holder: describe_holder(&file) });
            }
            Err(TryLockError::Error(error)) => return Err(Error::files(&lock_path)(error)),
        };

        // The PID only identifies the holder in error messages. The lock itself provides exclusion.
        write_pid(&mut file).map_err(Error::files(&lock_path))?;
        Ok(Self(Some(guard)))
    }

    /// Like [`Self::acquire`], but creates no lock file, which the owner of `path` might be unable
    /// to open. Without one, no process has the path locked.
    pub fn acquire_existing(path: &Path) -> Result<Self> {
        let has_lock_file = with_suffix(path, LOCK_SUFFIX).try_exists();
        if has_lock_file.map_err(Error::files(path))? {
            Self::acquire(path)
        } else {
            Ok(Self(None))
        }
    }
}

fn write_pid(lock_file: &mut File) -> io::Result<()> {
    lock_file.set_len(0)?;
    lock_file.rewind()?;
    writeln!(lock_file, "{}", std::process::id())
}

/// Names the process that holds a lock file, as far as its content tells.
fn describe_holder(lock_file: &File) -> String {
    let mut content = String::new();
    let _ = lock_file.take(MAX_HOLDER_BYTES).read_to_string(&mut content);
    match content.trim().parse::<u32>() {
        Ok(pid) => format!("process {pid}"),
        Err(_) => "another process".into(),
    }
}

/// Syncs a file or a directory.
fn sync(path: &Path) -> Result<()> {
    File::open(path).and_then(|file| platform::disk::sync_all(&file)).map_err(Error::files(path))
}

/// Creates a file atomically. The caller must hold the lock.
///
/// `create` writes it under a temporary name. It is then synced and renamed, and the directory is
/// synced. A crash before the rename leaves no file at `path`.
pub(crate) fn create<T>(path: &Path, create: impl FnOnce(&Path) -> Result<T>) -> Result<T> {
    let created = prepare(path, create)?;
    install(path)?;
    Ok(created)
}

/// The first half of [`create`]. After an error, the file at `path` is unaffected.
pub(crate) fn prepare<T>(path: &Path, create: impl FnOnce(&Path) -> Result<T>) -> Result<T> {
    let new = with_suffix(path, ".new");
    remove_unfinished(path)?;

    let result = create(&new).and_then(|created| {
        sync(&new)?;
        Ok(created)
    });
    if result.is_err() {
        let _ = fs::remove_file(&new);
    }
    result
}

/// The second half of [`create`]. After an error, it is unknown which file a restart will find.
pub(crate) fn install(path: &Path) -> Result<()> {
    fs::rename(with_suffix(path, ".new"), path).map_err(Error::files(path))?;
    sync(parent_dir(path))
}

/// Removes what an interrupted [`create`] has left.
pub(crate) fn remove_unfinished(path: &Path) -> Result<()> {
    let new = with_suffix(path, ".new");
    match fs::remove_file(&new) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(Error::files(&new)(error)),
        _ => Ok(()),
    }
}
