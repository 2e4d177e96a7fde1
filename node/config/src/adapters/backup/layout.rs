//! Finds a node's files, and relates them to their places in a backup.

use super::{ArchivedRecords, io_error};
use crate::NodeConfig;
use crate::adapters::cluster_files::{Error, content_error};
use crate::tenants::TENANTS_DIR;
use archive::backup::ArchiveFile;
use cluster::consensus::ConsensusStorage;
use encryption::staging::{REQUEST, STAGING};
use host::sealed::RESEALING;
use std::collections::BTreeMap;
use std::fs::{self, DirEntry};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// The directory of a tenant's archive in a backup, wherever the node keeps it.
pub(super) const ARCHIVE_DIR: &str = "archive";

/// The extensions of files that are still being written.
const TEMPORARY: [&str; 2] = ["new", RESEALING];

/// The paths of files on the node, by their relative paths in a backup.
pub(super) type Listing = BTreeMap<PathBuf, PathBuf>;

/// Returns the entries of a directory. A running node may have deleted it, or not yet created it.
fn entries(dir: &Path) -> Result<Vec<DirEntry>, Error> {
    match fs::read_dir(dir).and_then(Iterator::collect::<io::Result<_>>) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
        result => result.map_err(io_error(dir)),
    }
}

/// Lists the files below `dir` as relative paths, without temporary ones and the `skipped` paths.
pub(super) fn list_files(dir: &Path, skipped: &[PathBuf]) -> Result<Vec<PathBuf>, Error> {
    let mut files = Vec::new();
    let mut pending = vec![PathBuf::new()];
    while let Some(inner) = pending.pop() {
        for entry in entries(&dir.join(&inner))? {
            let path = entry.path();
            if skipped.contains(&path) {
                continue;
            }

            let relative = inner.join(entry.file_name());
            let kind = entry.file_type().map_err(io_error(&path))?;
            if kind.is_dir() {
                pending.push(relative);
            } else if !kind.is_file() {
                return Err(content_error(&path, "not a regular file; cannot back up"));
            } else if !TEMPORARY.iter().any(|extension| has_extension(&path, extension)) {
                files.push(relative);
            }
        }
    }

    files.sort();
    Ok(files)
}

pub(super) fn has_extension(path: &Path, extension: &str) -> bool {
    path.extension().is_some_and(|own| own == extension)
}

/// Returns whether a running node changes this file of its data directory in place, so that only
/// the node can copy it.
fn is_database(file: &Path) -> bool {
    has_extension(file, "redb")
        || ConsensusStorage::FILES.iter().any(|name| file == Path::new(name))
}

/// Returns the archive directories of the tenants that have data in `data`.
pub(super) fn archive_dirs(config: &NodeConfig, data: &Path) -> Result<Listing, Error> {
    let mut dirs = Listing::from([(ARCHIVE_DIR.into(), config.archive_dir())]);
    for entry in entries(&data.join(TENANTS_DIR))? {
        let tenant = entry.file_name().to_string_lossy().into_owned();
        if entry.path().is_dir() {
            let saved = [TENANTS_DIR, &tenant, ARCHIVE_DIR].iter().collect();
            dirs.insert(saved, config.for_tenant(&tenant).archive_dir());
        }
    }
    Ok(dirs)
}

/// Returns the names of the archive's files in one directory.
pub(super) fn archive_names(dir: &Path) -> Result<Vec<PathBuf>, Error> {
    let names = entries(dir)?.into_iter().map(|entry| PathBuf::from(entry.file_name()));
    Ok(names.filter(|name| ArchiveFile::of(name).is_some()).collect())
}

/// Lists the files of all tenants' archives.
pub(super) fn archive_files(
    config: &NodeConfig,
    records: ArchivedRecords,
) -> Result<Listing, Error> {
    let is_wanted = |name: &PathBuf| {
        records == ArchivedRecords::Included
            || matches!(ArchiveFile::of(name), Some(ArchiveFile::Inventory | ArchiveFile::Gaps))
    };

    let mut listing = Listing::new();
    for (saved, dir) in archive_dirs(config, &config.data)? {
        let names = archive_names(&dir)?.into_iter().filter(is_wanted);
        listing.extend(names.map(|name| (saved.join(&name), dir.join(&name))));
    }
    Ok(listing)
}

/// Lists the data directory without its archives, as relative paths.
fn state_files(config: &NodeConfig) -> Result<Vec<PathBuf>, Error> {
    let mut skipped = vec![config.data.join(REQUEST), config.data.join(STAGING)];
    for (saved, dir) in archive_dirs(config, &config.data)? {
        skipped.extend([config.data.join(saved), dir]);
    }
    list_files(&config.data, &skipped)
}

/// Lists the databases, as relative paths.
pub(super) fn databases(config: &NodeConfig) -> Result<Vec<PathBuf>, Error> {
    let mut files = state_files(config)?;
    files.retain(|file| is_database(file));
    Ok(files)
}

/// Lists the files that are neither databases nor part of an archive. The node replaces them
/// atomically, or only appends to them.
pub(super) fn small_files(config: &NodeConfig) -> Result<Listing, Error> {
    let files = state_files(config)?.into_iter().filter(|file| !is_database(file));
    Ok(files.map(|file| (file.clone(), config.data.join(file))).collect())
}
