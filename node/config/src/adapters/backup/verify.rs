//! Opens the copy of a node's files. The node's vault must be mounted on it.

use super::layout::{ARCHIVE_DIR, has_extension};
use super::{Shortfall, copy};
use crate::adapters::cluster_files::{Error, content_error};
use cluster::consensus::ConsensusStorage;
use encryption::staging::STAGING;
use std::path::{Path, PathBuf};

/// Checks every page of the databases among `files`, and loads the control log.
pub(super) fn databases(dir: &Path, files: &[PathBuf]) -> Result<(), Error> {
    for file in files.iter().filter(|file| has_extension(file, "redb")) {
        store::database::verify(&dir.join(file)).map_err(|error| damage(file, error))?;
    }

    // Loading migrates the files, after which the release that wrote them might refuse them.
    let scratch = dir.join(STAGING);
    let loaded = load_control_log(dir, &scratch);
    host::files::remove_dir(&scratch)?;
    loaded
}

fn load_control_log(dir: &Path, scratch: &Path) -> Result<(), Error> {
    for name in ConsensusStorage::FILES.into_iter().filter(|name| dir.join(name).exists()) {
        copy(&dir.join(name), &scratch.join(name))?;
    }
    ConsensusStorage::verify(scratch).map_err(|error| damage(Path::new("the control log"), error))
}

/// Drops the advice of a store's error, which is for the files of a node and not for a copy.
fn damage(file: &Path, error: store::Error) -> Error {
    match error {
        store::Error::Corrupt { detail } => content_error(file, format!("corrupt ({detail})")),
        other => content_error(file, other),
    }
}

/// Opens the journals and segments among `files`. A node starts even if some are damaged.
pub(super) fn archive(dir: &Path, files: &[PathBuf]) -> Vec<Shortfall> {
    let is_archived = |file: &&PathBuf| file.parent().is_some_and(|dir| dir.ends_with(ARCHIVE_DIR));
    let damage = |file: &PathBuf| {
        let error = archive::backup::verify(&dir.join(file)).err()?;
        Some(Shortfall::DamagedArchiveFile { path: file.clone(), error })
    };
    files.iter().filter(is_archived).filter_map(damage).collect()
}
