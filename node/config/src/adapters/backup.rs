//! Backup and restore of a node's data directory, with checksums.

mod running;
use crate::NodeConfig;
use crate::adapters::cluster_files::{
    self, Error, Provenance, StoredIdentity, content_error, node_config,
};
use encryption::{NodeVault, VaultSetup, staging};
use host::files::{self, LockGuard, create_private_dir, read, write_private};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};
use std::io;
use std::os::unix::fs::{MetadataExt as _, chown};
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
    /// The BLAKE3 hash of each file, by its path in the data directory.
    pub files: BTreeMap<PathBuf, String>,
}

fn io_error(path: &Path) -> impl Fn(io::Error) -> Error {
    let path = path.to_owned();
    move |error| files::Error::Io { path: path.clone(), error }.into()
}

/// Lists all files under `dir` recursively, as relative paths.
fn list_files(dir: &Path) -> Result<Vec<PathBuf>, Error> {
    let mut found = Vec::new();
    let mut pending = vec![PathBuf::new()];
    while let Some(inner) = pending.pop() {
        let current_dir = dir.join(&inner);
        for entry in fs::read_dir(&current_dir).map_err(io_error(&current_dir))? {
            let entry = entry.map_err(io_error(&current_dir))?;
            let path = inner.join(entry.file_name());
            if [staging::REQUEST, staging::STAGING].iter().any(|name| path == Path::new(name)) {
                continue;
            }
            let kind = entry.file_type().map_err(io_error(&current_dir))?;
            if kind.is_dir() {
                pending.push(path);
            } else if kind.is_file() {
                found.push(path);
            } else {
                return Err(content_error(&dir.join(path), "not a regular file; cannot back up"));
            }
        }
    }

    found.sort();
    Ok(found)
}

/// Takes the same database locks as a running node, or returns `None` if one has them.
fn lock_databases(data: &Path, files: &[PathBuf]) -> Result<Option<Vec<LockGuard>>, Error> {
    let mut guards = Vec::new();
    for file in files.iter().filter(|file| file.extension().is_some_and(|own| own == "redb")) {
        let path = data.join(file);
        let file = File::options().read(true).write(true).open(&path).map_err(io_error(&path))?;
        match LockGuard::try_lock(&file) {
            Ok(guard) => guards.push(guard),
            Err(TryLockError::WouldBlock) => return Ok(None),
            Err(TryLockError::Error(error)) => return Err(io_error(&path)(error)),
        }
    }
    Ok(Some(guards))
}

/// Copies a file and fsyncs it.
fn copy(from: &Path, to: &Path) -> Result<(), Error> {
    create_private_dir(to.parent().unwrap_or(to))?;
    fs::copy(from, to).map_err(io_error(to))?;
    File::open(to).and_then(|file| file.sync_all()).map_err(io_error(to))
}

fn hash_file(path: &Path) -> Result<String, Error> {
    let file = File::open(path).map_err(io_error(path))?;
    let mut hasher = blake3::Hasher::new();
    hasher.update_reader(file).map_err(io_error(path))?;
    Ok(hasher.finalize().to_hex().to_string())
}

/// Transfers files restored by root to the parent directory's owner, the service user.
fn chown_to_parent_owner(data: &Path) -> Result<(), Error> {
    let parent = data.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let owner = fs::metadata(parent).map_err(io_error(parent))?;
    let is_owned_by_root = fs::metadata(data).is_ok_and(|data| data.uid() == 0);
    if !is_owned_by_root || owner.uid() == 0 {
        return Ok(());
    }

    for file in list_files(data)? {
        for path in file.ancestors().map(|part| data.join(part)) {
            chown(&path, Some(owner.uid()), Some(owner.gid())).map_err(io_error(&path))?;
        }
    }
    Ok(())
}

fn is_empty(dir: &Path) -> bool {
    fs::read_dir(dir).map_or(true, |mut entries| entries.next().is_none())
}

/// Copies a node's data directory to a new directory.
///
/// # Errors
/// Fails if `to` is not empty or copying fails. [`restore`] rejects a partial backup.
pub fn create(config: &Path, to: &Path) -> Result<BackupManifest, Error> {
    let config = node_config(config)?;
    if !is_empty(to) {
        return Err(content_error(to, "the directory is not empty; specify a new directory"));
    }
    if cluster_files::load_identity(&config)?.is_none() {
        return Err(content_error(&config.data, "nothing to back up: the node never ran"));
    }

    let all = list_files(&config.data)?;
    let saved = to.join(DATA_DIR);
    match lock_databases(&config.data, &all)? {
        // The locks keep the stopped node from starting during the copy.
        Some(_locks) => {
            all.iter().try_for_each(|file| copy(&config.data.join(file), &saved.join(file)))?;
        }
        None => running::copy_node(&config.data, &saved)?,
    }

    let mut files = BTreeMap::new();
    for file in list_files(&saved)? {
        let hash = hash_file(&saved.join(&file))?;
        files.insert(file, hash);
    }

    let manifest =
        BackupManifest { format: FORMAT, cluster: config.cluster, node: config.name, files };
    let path = to.join(MANIFEST_FILE);
    let bytes = serde_json::to_vec_pretty(&manifest).map_err(|e| content_error(&path, e))?;
    // Write the manifest last: it marks the backup as complete.
    write_private(&path, &bytes)?;
    Ok(manifest)
}

/// Restores a backup into the node's data directory, which must be empty.
///
/// # Errors
/// Fails if the backup belongs to another node, is corrupt, or needs a master key that is missing.
pub fn restore(config: &Path, from: &Path) -> Result<BackupManifest, Error> {
    let config = node_config(config)?;
    let path = from.join(MANIFEST_FILE);
    let manifest: BackupManifest =
        serde_json::from_str(&read(&path)?).map_err(|e| content_error(&path, e))?;

    if manifest.format != FORMAT {
        let hint = if manifest.format > FORMAT { "; a newer release wrote the backup" } else { "" };
        let reason = format!("unsupported format {} (expected {FORMAT}){hint}", manifest.format);
        return Err(content_error(&path, reason));
    }
    if (&manifest.cluster, &manifest.node) != (&config.cluster, &config.name) {
        let reason = format!(
            "the backup belongs to node {} of cluster {}, not to {} of {}",
            manifest.node, manifest.cluster, config.name, config.cluster
        );
        return Err(content_error(&path, reason));
    }
    if !is_empty(&config.data) {
        let reason = "the data directory is not empty; move it away, then restore again";
        return Err(content_error(&config.data, reason));
    }

    let data = from.join(DATA_DIR);
    for (file, hash) in &manifest.files {
        let source = data.join(file);
        // An absolute path or `..` in the manifest could write outside the data directory.
        if !file.components().all(|part| matches!(part, Component::Normal(_))) {
            return Err(content_error(&path, format!("invalid file path {}", file.display())));
        }
        if hash_file(&source)? != *hash {
            return Err(content_error(&source, "checksum mismatch: the file was modified"));
        }
    }

    let saved = NodeConfig { data: data.clone(), ..config.clone() };
    let Some(StoredIdentity { identity, .. }) = cluster_files::load_identity(&saved)? else {
        return Err(content_error(&path, "the backup contains no node identity"));
    };
    // Fails before anything is copied if the master key is missing.
    NodeVault::open(VaultSetup { state_dir: saved.data, ..cluster_files::vault_setup(&config) })?;

    for file in manifest.files.keys() {
        copy(&data.join(file), &config.data.join(file))?;
    }
    // Marks the directory as a copy, so that the node does not vote until it has caught up.
    cluster_files::store_identity(&config, &identity, Provenance::Copy)?;
    chown_to_parent_owner(&config.data)?;
    Ok(manifest)
}

#[cfg(test)]
mod tests {
    use super::super::cluster_files::{NodeIdentity, load_identity, store_identity};
    use super::*;

    #[test]
    fn restore_verifies_backup_and_marks_it_as_copy() {
        let dir = tempfile::tempdir().unwrap();
        let at = |name: &str| dir.path().join(name);
        let text = crate::tests::template("eu", "eu-1").text();
        fs::write(at("eu-1.toml"), &text).unwrap();
        fs::write(at("us-1.toml"), text.replace("eu-1", "us-1")).unwrap();
        let config = node_config(&at("eu-1.toml")).unwrap();
        assert!(create(&at("eu-1.toml"), &at("one")).is_err(), "the node has no identity yet");
        fs::create_dir_all(config.data.join("more")).unwrap();
        for file in ["raft.redb", "state.redb", "more/a"] {
            fs::write(config.data.join(file), file).unwrap();
        }
        let identity =
            NodeIdentity { cluster: "demo".into(), name: "eu-1".into(), id: 2, incarnation: 3 };
        store_identity(&config, &identity, Provenance::Original).unwrap();

        assert_eq!(create(&at("eu-1.toml"), &at("one")).unwrap().files.len(), 4);
        assert!(create(&at("eu-1.toml"), &at("one")).is_err(), "the backup already exists");

        let message = restore(&at("eu-1.toml"), &at("one")).unwrap_err().to_string();
        assert!(message.contains("move it away"), "{message}");
        fs::remove_dir_all(&config.data).unwrap();
        let message = restore(&at("us-1.toml"), &at("one")).unwrap_err().to_string();
        assert!(message.contains("belongs to node eu-1"), "{message}");
        fs::write(at("one/data/more/a"), "b").unwrap();
        let message = restore(&at("eu-1.toml"), &at("one")).unwrap_err().to_string();
        assert!(message.contains("checksum mismatch"), "{message}");
        assert!(!config.data.exists());
        fs::write(at("one/data/more/a"), "more/a").unwrap();
        restore(&at("eu-1.toml"), &at("one")).unwrap();
        assert_eq!(fs::read(config.data.join("more/a")).unwrap(), b"more/a");
        assert_eq!(
            load_identity(&config).unwrap(),
            Some(StoredIdentity { identity, provenance: Provenance::Copy })
        );
    }
}
