//! The rows that a node learns from, in its folder: a file for each sample. They are no record of
//! anything, so one that is damaged or lost costs its rows and no more.

use host::files::{Error, write};
use learning::recent::{Recent, Shelf};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

/// The folder in that of a node.
const FOLDER: &str = "recent";

fn path(data: &Path, Shelf { class, unusual, day }: Shelf) -> PathBuf {
    let kind = if unusual { "-unusual" } else { "" };
    data.join(FOLDER).join(format!("{}-{day}{kind}.rows", class.name()))
}

fn files(data: &Path) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(data.join(FOLDER)).into_iter().flatten().flatten().map(|entry| entry.path())
}

/// The samples that are there, one after the other.
pub fn read(data: &Path) -> impl Iterator<Item = Vec<u8>> {
    files(data).filter_map(|path| fs::read(path).ok())
}

/// Writes the samples that changed, and removes those that are no more.
///
/// # Errors
/// When one cannot be written.
pub fn save(data: &Path, recent: &Recent, changed: &BTreeSet<Shelf>) -> Result<(), Error> {
    let kept: BTreeSet<PathBuf> = recent.shelves().into_iter().map(|it| path(data, it)).collect();
    for old in files(data).filter(|file| !kept.contains(file)) {
        let _next_time = fs::remove_file(old);
    }
    let mut all = changed.iter().filter_map(|shelf| Some((*shelf, recent.encode(*shelf)?)));
    all.try_for_each(|(shelf, bytes)| write(&path(data, shelf), &bytes, true))
}
