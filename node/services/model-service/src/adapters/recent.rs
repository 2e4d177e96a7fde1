//! Stores a node's training samples, one file each. A corrupt or lost file only costs its rows.
//!
//! The files are encrypted if the node encrypts its data at rest.

use host::files::Error;
use host::sealed::{self, Content};
use learning::recent::{RecentSamples, SampleKey};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

const DIR: &str = "recent";

fn path(data: &Path, SampleKey { class, unusual, day }: SampleKey) -> PathBuf {
    let kind = if unusual { "-unusual" } else { "" };
    data.join(DIR).join(format!("{}-{day}{kind}.rows", class.name()))
}

fn files(data: &Path) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(data.join(DIR)).into_iter().flatten().flatten().map(|entry| entry.path())
}

pub fn read(data: &Path) -> impl Iterator<Item = Vec<u8>> {
    files(data).filter_map(|path| sealed::read(&path).ok())
}

/// Writes the changed samples and deletes the expired ones.
pub fn save(
    data: &Path,
    recent: &RecentSamples,
    changed: &BTreeSet<SampleKey>,
) -> Result<(), Error> {
    let live: BTreeSet<PathBuf> = recent.keys().into_iter().map(|key| path(data, key)).collect();
    for old in files(data).filter(|file| !live.contains(file)) {
        let _ignored = sealed::remove(&old);
    }

    for &key in changed {
        if let Some(bytes) = recent.encode(key) {
            sealed::write(&path(data, key), &bytes, Content::Data)?;
        }
    }
    Ok(())
}
