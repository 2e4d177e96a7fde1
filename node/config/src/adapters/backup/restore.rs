//! Restores a backup into a node's directories.

use super::layout::{self, Listing};
use super::{
    BackupManifest, DATA_DIR, Outcome, Shortfall, absolute, copy, hash_file, io_error, is_empty,
    sync_parents, verify,
};
use crate::NodeConfig;
use crate::adapters::cluster_files::{
    self, Error, Provenance, StoredIdentity, content_error, node_config,
};
use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::path::{Path, PathBuf};

/// Restores a backup into the node's data directory, which must be empty. An archive elsewhere may
/// have survived, and is then completed.
///
/// # Errors
/// Fails if the backup belongs to another node, is corrupt, or needs a master key that is missing.
/// The data directory then stays empty.
pub fn restore(config: &Path, from: &Path) -> Result<Outcome, Error> {
    let config = node_config(config)?;
    let manifest = BackupManifest::read(from)?;
    let saved = absolute(from)?.join(DATA_DIR);
    check_restorable(&config, &manifest, &saved)?;

    let saved_config = NodeConfig { data: saved.clone(), ..config.clone() };
    let Some(StoredIdentity { identity, .. }) = cluster_files::load_identity(&saved_config)? else {
        return Err(content_error(from, "the backup contains no node identity"));
    };
    // Fails before anything is copied if the master key is missing.
    let _vault = cluster_files::open_vault_of_copy(&config, &saved)?;

    let archive_dirs = layout::archive_dirs(&config, &saved)?;
    let is_archived =
        |file: &PathBuf| file.parent().is_some_and(|dir| archive_dirs.contains_key(dir));
    let (archive_files, state_files): (Vec<_>, Vec<_>) =
        manifest.files.keys().cloned().partition(is_archived);

    let restored = restore_state(&saved, &config.data, &state_files)
        .and_then(|()| restore_archives(&saved, &archive_dirs, &archive_files));
    let added = restored.inspect_err(|_| clear(&config.data))?;

    // Marks the directory as a copy, so that the node does not vote until it has caught up.
    cluster_files::store_identity(&config, &identity, Provenance::Copy)?;
    give_to_service_user(&config, &added)?;

    let mut shortfalls = verify::archive(&saved, &archive_files);
    let archive = config.archive_dir();
    if config.archive.enabled && layout::archive_names(&archive)?.is_empty() {
        shortfalls.push(Shortfall::NoArchive(archive));
    }
    Ok(Outcome { manifest, shortfalls })
}

fn check_restorable(
    config: &NodeConfig,
    manifest: &BackupManifest,
    saved: &Path,
) -> Result<(), Error> {
    if (&manifest.cluster, &manifest.node) != (&config.cluster, &config.name) {
        let reason = format!(
            "the backup belongs to node {} of cluster {}, not to {} of {}",
            manifest.node, manifest.cluster, config.name, config.cluster
        );
        return Err(content_error(saved, reason));
    }
    if !is_empty(&config.data)? {
        let reason = "the data directory is not empty; move it away, then restore again";
        return Err(content_error(&config.data, reason));
    }

    for (file, hash) in &manifest.files {
        let path = saved.join(file);
        if hash_file(&path)? != *hash {
            return Err(content_error(&path, "checksum mismatch: the file was modified"));
        }
    }
    Ok(())
}

/// Copies all but the archives, and opens the databases. Their hashes prove only that they have not
/// changed since the backup.
fn restore_state(saved: &Path, data: &Path, files: &[PathBuf]) -> Result<(), Error> {
    for file in files {
        copy(&saved.join(file), &data.join(file))?;
    }
    sync_parents(files.iter().map(|file| data.join(file)))?;

    verify::databases(data, files).map_err(|damage| {
        content_error(saved, format!("a node cannot start from this backup; use another: {damage}"))
    })
}

/// Adds what the archives lack, and returns the new files.
fn restore_archives(
    saved: &Path,
    dirs: &Listing,
    files: &[PathBuf],
) -> Result<Vec<PathBuf>, Error> {
    let mut added = Vec::new();
    for (saved_dir, dir) in dirs {
        // The files of one segment share their stem. A segment that has survived is newer than the
        // backup, and must not get back its erased records or earlier markers.
        let stem = |name: &Path| name.with_extension("");
        let present: BTreeSet<PathBuf> =
            layout::archive_names(dir)?.iter().map(|name| stem(name)).collect();

        let names = files.iter().filter_map(|file| file.strip_prefix(saved_dir).ok());
        for name in names.filter(|name| !present.contains(&stem(name))) {
            // A partial file would pass for a survivor in the next attempt.
            let target = dir.join(name);
            let partial = target.with_extension("new");
            copy(&saved.join(saved_dir).join(name), &partial)?;
            fs::rename(&partial, &target).map_err(io_error(&target))?;
            added.push(target);
        }
    }

    sync_parents(added.iter().cloned())?;
    Ok(added)
}

/// Empties the data directory after a failure, whose own error is the one to report. The directory
/// itself may be a mount point.
fn clear(data: &Path) {
    for entry in fs::read_dir(data).into_iter().flatten().flatten() {
        let path = entry.path();
        let _ = if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) };
    }
}

/// Transfers what root has restored to the owner of the data directory's parent.
fn give_to_service_user(config: &NodeConfig, archive_files: &[PathBuf]) -> Result<(), Error> {
    let data = &config.data;
    let parent = data.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let owner = fs::metadata(parent).map_err(io_error(parent))?;
    let identity = data.join(cluster_files::IDENTITY_FILE);
    let is_restored_by_root = fs::metadata(&identity).map_err(io_error(&identity))?.uid() == 0;
    if !is_restored_by_root || owner.uid() == 0 {
        return Ok(());
    }

    let archive = config.archive_dir();
    let state_files = layout::list_files(data, &[])?.into_iter().map(|file| data.join(file));
    let mut paths = BTreeSet::new();
    for file in state_files.chain(archive_files.iter().cloned()) {
        let is_own = |path: &&Path| path.starts_with(data) || path.starts_with(&archive);
        paths.extend(file.ancestors().take_while(is_own).map(Path::to_owned));
    }
    for path in paths {
        chown(&path, Some(owner.uid()), Some(owner.gid())).map_err(io_error(&path))?;
    }
    Ok(())
}
