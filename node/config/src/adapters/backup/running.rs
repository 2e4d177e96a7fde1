//! Copies the data directory of a running node.
//!
//! The node supplies its databases as of one instant. All other files are replaced atomically or
//! only grow, and are copied afterwards, so that they hold at least what the databases refer to.

use super::{copy, io_error, list_files};
use crate::adapters::cluster_files::{Error, content_error};
use encryption::staging::{OUTCOME, REQUEST, STAGING};
use host::files::{LockGuard, read};
use std::collections::BTreeMap;
use std::fs::{self, File, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::{Duration, SystemTime};

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The polls for which the node may take to notice a request, or its end.
const MAX_POLLS: usize = 300;

/// The passes over the other files. Another follows one during which files appeared or vanished.
const MAX_PASSES: usize = 20;

/// The length and the time of the last change of each copied file.
type Copied = BTreeMap<PathBuf, (u64, Option<SystemTime>)>;

fn wait_for<T>(data: &Path, poll: impl Fn() -> Option<T>) -> Result<T, Error> {
    for _ in 0..MAX_POLLS {
        if let Some(result) = poll() {
            return Ok(result);
        }
        sleep(POLL_INTERVAL);
    }
    let reason = "the running node does not respond: it is starting, busy with another backup, or \
                  of an earlier release. Try again, or stop it first";
    Err(content_error(data, reason))
}

pub(super) fn copy_node(data: &Path, to: &Path) -> Result<(), Error> {
    let staging = data.join(STAGING);
    wait_for(data, || (!staging.exists()).then_some(()))?;

    let path = data.join(REQUEST);
    let request = File::create(&path).map_err(io_error(&path))?;
    // The node may run as another user. The directory keeps everyone else out.
    request.set_permissions(Permissions::from_mode(0o644)).map_err(io_error(&path))?;
    // The node takes the lock for a moment to test it.
    let _lock = wait_for(data, || LockGuard::try_lock(&request).ok())?;
    let copied = copy_staged(data, &staging, to).and_then(|staged| copy_others(data, to, &staged));
    fs::remove_file(&path).map_err(io_error(&path))?;
    copied
}

/// Waits for the node's copies of its databases, saves them, and returns their paths.
fn copy_staged(data: &Path, staging: &Path, to: &Path) -> Result<Vec<PathBuf>, Error> {
    wait_for(data, || staging.exists().then_some(()))?;
    let outcome = staging.join(OUTCOME);
    while !outcome.exists() {
        if !is_running(data) {
            return Err(content_error(data, "the node has stopped during the backup; try again"));
        }
        sleep(POLL_INTERVAL);
    }

    let problem = read(&outcome)?;
    if !problem.is_empty() {
        return Err(content_error(data, format!("the node cannot copy its databases: {problem}")));
    }
    let mut staged = list_files(staging)?;
    staged.retain(|file| file != Path::new(OUTCOME));
    for file in &staged {
        copy(&staging.join(file), &to.join(file))?;
    }
    Ok(staged)
}

fn is_running(data: &Path) -> bool {
    File::open(data.join("raft.redb")).is_ok_and(|file| LockGuard::try_lock(&file).is_err())
}

/// Copies the files that are not `staged`, until a pass ends with the files that it began with.
fn copy_others(data: &Path, to: &Path, staged: &[PathBuf]) -> Result<(), Error> {
    let mut copied = Copied::new();
    for _ in 0..MAX_PASSES {
        // A directory may vanish while it is listed.
        let Ok(files) = list_files(data) else { continue };
        for (gone, _) in copied.extract_if(.., |file, _| files.binary_search(file).is_err()) {
            fs::remove_file(to.join(&gone)).map_err(io_error(&gone))?;
        }

        let mut is_complete = true;
        for file in files.iter().filter(|file| !staged.contains(file)) {
            let source = data.join(file);
            match copy_if_changed(&source, &to.join(file), copied.get(file).copied()) {
                Ok(version) => _ = copied.insert(file.clone(), version),
                Err(_) if !source.exists() => is_complete = false,
                Err(error) => return Err(error),
            }
        }
        if is_complete && list_files(data).is_ok_and(|now| now == files) {
            return Ok(());
        }
    }
    Err(content_error(data, "files keep appearing or vanishing; try again, or stop the node"))
}

fn copy_if_changed(
    from: &Path,
    to: &Path,
    known: Option<(u64, Option<SystemTime>)>,
) -> Result<(u64, Option<SystemTime>), Error> {
    let metadata = fs::metadata(from).map_err(io_error(from))?;
    let version = (metadata.len(), metadata.modified().ok());
    if known != Some(version) {
        copy(from, to)?;
    }
    Ok(version)
}
