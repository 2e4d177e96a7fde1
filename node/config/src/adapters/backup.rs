//! Backup and restore of a node's data directory and archive.
//!
//! A backup is a directory with a manifest and the node's files, laid out as in a data directory
//! that contains its archive. It holds all that the node had acknowledged when the backup began.
//!
//! A running node is copied in an order that leaves a state from which it could have crashed:
//!
//! 1. The archive, which takes longest.
//! 2. The small files, such as read positions. If they lag behind the databases, the restored node
//!    repeats some work. If they were ahead, it would skip some.
//! 3. The databases, as of one instant.
//! 4. The archive's newer records, because the databases count them as received.

mod databases;
mod layout;
mod mirror;
mod restore;
mod verify;

pub use restore::restore;

use crate::NodeConfig;
use crate::adapters::cluster_files::{self, Error, content_error, node_config};
use archive::backup::ArchiveFile;
use databases::NodeState;
use host::files::{self, LockGuard, create_private_dir, read, write_private};
use mirror::Mirror;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, TryLockError};
use std::io;
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Component, Path, PathBuf};

const MANIFEST_FILE: &str = "backup.json";

const DATA_DIR: &str = "data";

const FORMAT: u32 = 1;

/// The manifest of a backup.
#[derive(Debug, Serialize, Deserialize)]
pub struct BackupManifest {
    format: u32,
    pub cluster: String,
    pub node: String,
    /// The BLAKE3 hash of each file, by its path below the backup's data directory.
    pub files: BTreeMap<PathBuf, String>,
}

impl BackupManifest {
    /// Reads the manifest of the backup in `dir`.
    fn read(dir: &Path) -> Result<Self, Error> {
        let path = dir.join(MANIFEST_FILE);
        let manifest: Self =
            serde_json::from_str(&read(&path)?).map_err(|error| content_error(&path, error))?;

        let format = manifest.format;
        if format != FORMAT {
            let hint = if format > FORMAT { "; a newer release wrote the backup" } else { "" };
            let reason = format!("unsupported format {format} (expected {FORMAT}){hint}");
            return Err(content_error(&path, reason));
        }

        // An absolute path or `..` could make a restore write outside the data directory.
        let is_plain = |part| matches!(part, Component::Normal(_));
        if let Some(file) = manifest.files.keys().find(|file| !file.components().all(is_plain)) {
            return Err(content_error(&path, format!("invalid file path {}", file.display())));
        }
        Ok(manifest)
    }

    fn write(&self, dir: &Path) -> Result<(), Error> {
        let path = dir.join(MANIFEST_FILE);
        let json = serde_json::to_vec_pretty(self).map_err(|error| content_error(&path, error))?;
        Ok(write_private(&path, &json)?)
    }
}

/// Whether a backup includes the archived records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArchivedRecords {
    Included,
    /// The backup still lists them, so that searches name them as missing after a restore.
    Excluded,
}

/// A backup that was created or restored.
#[derive(Debug)]
pub struct Outcome {
    pub manifest: BackupManifest,
    pub shortfalls: Vec<Shortfall>,
}

/// A reason why a backup is incomplete, although it is worth keeping.
#[derive(Debug, thiserror::Error)]
pub enum Shortfall {
    #[error("the backup is not verified, because it cannot be decrypted here: {0}")]
    Unverified(encryption::Error),
    #[error("{path} is damaged on the node, and so in the backup: {error}", path = .path.display())]
    DamagedArchiveFile { path: PathBuf, error: archive::Error },
    #[error(
        "the backup contains no archive, so searches will not find its records; put the archive's \
         files back into {0} before you start the node"
    )]
    NoArchive(PathBuf),
}

/// Copies a node's state to the new directory `to`, and verifies the copy.
///
/// # Errors
/// Fails if `to` is not empty, or if the copy cannot be made or a node could not start from it.
/// No backup is left in that case.
pub fn create(config: &Path, to: &Path, records: ArchivedRecords) -> Result<Outcome, Error> {
    let config = node_config(config)?;
    if cluster_files::load_identity(&config)?.is_none() {
        return Err(content_error(&config.data, "nothing to back up: the node never ran"));
    }
    let to = &absolute(to)?;
    let _only_backup = exclude_other_backups(&config.data)?;
    prepare_destination(&config, to)?;

    let saved = to.join(DATA_DIR);
    let outcome = copy_node(&config, &saved, records).and_then(|()| finish(&config, to));
    if outcome.is_err() {
        // The first error is the one to report. Without a manifest, no restore accepts the rest.
        let _ = files::remove_dir(&saved);
    }
    outcome
}

fn exclude_other_backups(data: &Path) -> Result<LockGuard, Error> {
    let dir = File::open(data).map_err(io_error(data))?;
    LockGuard::try_lock(&dir).map_err(|error| match error {
        TryLockError::WouldBlock => content_error(data, "another backup of this node is running"),
        TryLockError::Error(error) => io_error(data)(error),
    })
}

fn prepare_destination(config: &NodeConfig, to: &Path) -> Result<(), Error> {
    if !is_empty(to)? {
        return Err(content_error(to, "the directory is not empty; specify a new directory"));
    }

    let data = config.data.canonicalize().map_err(io_error(&config.data))?;
    let existing = to.ancestors().find_map(|dir| dir.canonicalize().ok());
    if existing.is_some_and(|dir| dir.starts_with(data)) {
        return Err(content_error(to, "a backup cannot be inside the data directory"));
    }
    Ok(create_private_dir(to)?)
}

fn copy_node(config: &NodeConfig, saved: &Path, records: ArchivedRecords) -> Result<(), Error> {
    let node = NodeState::lock(config)?;
    let list_archive = || layout::archive_files(config, records);
    let list_small_files = || layout::small_files(config);

    let mut archive = Mirror::new(saved);
    archive.update(list_archive)?;

    // The second pass is over in an instant, so that files which refer to each other agree.
    let mut small_files = Mirror::new(saved);
    small_files.update(list_small_files)?;
    small_files.update(list_small_files)?;

    node.copy_databases(config, saved)?;

    // A later inventory could list a journal that the backup lacks, and records that were analyzed
    // after the databases were copied must stay pending.
    archive.pin(|file| {
        matches!(ArchiveFile::of(file), Some(ArchiveFile::Inventory | ArchiveFile::Pending))
    });
    archive.update(list_archive)
}

/// Verifies the copy, and writes the manifest, which marks the backup as complete.
fn finish(config: &NodeConfig, to: &Path) -> Result<Outcome, Error> {
    let saved = to.join(DATA_DIR);
    let saved_files = layout::list_files(&saved, &[])?;

    let shortfalls = match cluster_files::open_vault_of_copy(config, &saved) {
        Ok(_vault) => {
            verify::databases(&saved, &saved_files).map_err(|damage| {
                let reason =
                    format!("no backup was made, because a node could not start from it: {damage}");
                content_error(&config.data, reason)
            })?;
            verify::archive(&saved, &saved_files)
        }
        Err(error) => vec![Shortfall::Unverified(error)],
    };

    // Opening a database may repair it, so the hashes come afterwards.
    let mut files = BTreeMap::new();
    for file in saved_files {
        let hash = hash_file(&saved.join(&file))?;
        files.insert(file, hash);
    }
    sync_parents(files.keys().map(|file| saved.join(file)))?;

    let manifest = BackupManifest {
        format: FORMAT,
        cluster: config.cluster.clone(),
        node: config.name.clone(),
        files,
    };
    manifest.write(to)?;
    Ok(Outcome { manifest, shortfalls })
}

fn io_error(path: &Path) -> impl Fn(io::Error) -> Error {
    let error = files::io_error(path);
    move |cause| error(cause).into()
}

/// Resolves the path of a backup. The vault is mounted on it for the whole process, whose simulated
/// commands each have their own working directory.
fn absolute(dir: &Path) -> Result<PathBuf, Error> {
    std::path::absolute(dir).map_err(io_error(dir))
}

/// Returns whether a directory is empty or absent.
fn is_empty(dir: &Path) -> Result<bool, Error> {
    match fs::read_dir(dir) {
        Ok(mut entries) => Ok(entries.next().is_none()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(true),
        Err(error) => Err(io_error(dir)(error)),
    }
}

/// Copies a file and syncs it. Only its owner may read the copy.
fn copy(from: &Path, to: &Path) -> Result<(), Error> {
    let mut source = File::open(from).map_err(io_error(from))?;
    create_private_dir(to.parent().unwrap_or(to))?;

    let mut options = File::options();
    options.write(true).create(true).truncate(true).mode(0o600);
    let mut target = options.open(to).map_err(io_error(to))?;
    io::copy(&mut source, &mut target).and_then(|_| target.sync_all()).map_err(|error| {
        content_error(from, format!("cannot copy it to {}: {error}", to.display()))
    })
}

/// Syncs the directories of new files, without which a power cut could lose the files.
fn sync_parents(files: impl Iterator<Item = PathBuf>) -> Result<(), Error> {
    let dirs: BTreeSet<PathBuf> = files.filter_map(|file| Some(file.parent()?.into())).collect();
    for dir in dirs {
        File::open(&dir).and_then(|dir| dir.sync_all()).map_err(io_error(&dir))?;
    }
    Ok(())
}

fn hash_file(path: &Path) -> Result<String, Error> {
    let file = File::open(path).map_err(io_error(path))?;
    let mut hasher = blake3::Hasher::new();
    hasher.update_reader(file).map_err(io_error(path))?;
    Ok(hasher.finalize().to_hex().to_string())
}
