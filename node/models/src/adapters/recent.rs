//! Stores a node's training samples, one file each. They are not authoritative: a corrupt or lost
//! file only costs its rows.

use host::files::{Error, write};
use learning::recent::{Recent, Shelf};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// The subdirectory of the data directory.
const FOLDER: &str = "recent";

fn path(data: &Path, Shelf { class, unusual, day }: Shelf) -> PathBuf {
    let kind = if unusual { "-unusual" } else { "" };
    data.join(FOLDER).join(format!("{}-{day}{kind}.rows", class.name()))
}

fn files(data: &Path) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(data.join(FOLDER)).into_iter().flatten().flatten().map(|entry| entry.path())
}

/// Returns the stored samples.
pub fn read(data: &Path) -> impl Iterator<Item = Vec<u8>> {
    files(data).filter_map(|path| fs::read(path).ok())
}

/// Writes the changed samples and deletes the expired ones.
///
/// # Errors
/// Fails if a sample cannot be written.
pub fn save(data: &Path, recent: &Recent, changed: &BTreeSet<Shelf>) -> Result<(), Error> {
    let kept: BTreeSet<PathBuf> = recent.shelves().into_iter().map(|it| path(data, it)).collect();
    for old in files(data).filter(|file| !kept.contains(file)) {
        let _next_time = fs::remove_file(old);
    }
    let mut all = changed.iter().filter_map(|shelf| Some((*shelf, recent.encode(*shelf)?)));
    all.try_for_each(|(shelf, bytes)| write(&path(data, shelf), &bytes, true))
}
