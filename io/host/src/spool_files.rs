//! The directory of a spool, which has one JSON file per entry.
//!
//! A *spool* holds entries while the node has no quorum to commit them. `sealed` encrypts
//! the files if the vault requires it.

use crate::files::{self, Error, io_error};
use crate::sealed::{self, Content};
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// Returns the entries' files. A write that a crash interrupted has another extension.
pub fn list(dir: &Path) -> Result<BTreeSet<PathBuf>, Error> {
    let all = match fs::read_dir(dir) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(BTreeSet::new()),
        all => all.and_then(|all| all.map(|file| Ok(file?.path())).collect()),
    };
    let mut all: BTreeSet<PathBuf> = all.map_err(io_error(dir))?;
    all.retain(|path| path.extension().is_some_and(|extension| extension == "json"));
    Ok(all)
}

fn invalid(path: &Path, reason: impl ToString) -> Error {
    Error::Content { path: path.to_owned(), reason: reason.to_string() }
}

pub fn read<T: DeserializeOwned>(path: &Path) -> Result<T, Error> {
    serde_json::from_str(&files::read(path)?).map_err(|error| invalid(path, error))
}

/// Writes a file atomically and durably.
pub async fn write(path: &Path, value: &impl Serialize) -> Result<(), Error> {
    let bytes = serde_json::to_vec(value).map_err(|error| invalid(path, error))?;
    let file = path.to_owned();
    let write = move || {
        if let Some(dir) = file.parent().filter(|dir| !dir.exists()) {
            files::create_private_dir(dir)?;
            // The directory itself must survive a power loss too.
            let parent =
                fs::File::open(dir.join("..")).and_then(|parent| platform::disk::sync_all(&parent));
            parent.map_err(io_error(dir))?;
        }
        sealed::write(&file, &bytes, Content::Secret)
    };
    platform::task::spawn_blocking(write).await.map_err(|error| invalid(path, error))?
}

pub fn remove(path: &Path) -> Result<(), Error> {
    sealed::remove(path).map_err(io_error(path))
}
