//! Copies a node's databases: directly if it is stopped, and otherwise through the node, which
//! supplies them as of one instant.

use super::{copy, io_error, layout};
use crate::NodeConfig;
use crate::adapters::cluster_files::{Error, content_error};
use encryption::staging::{OUTCOME, REQUEST, STAGING};
use host::files::{LockGuard, read};
use std::fs::{self, File, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::thread::sleep;
use std::time::Duration;
use store::FileLock;

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The polls for which the node may take to notice a request, or its end.
const MAX_POLLS: usize = 300;

/// Whether a node runs.
pub(super) enum NodeState {
    Running,
    /// The locks of its databases keep the node from starting.
    Stopped {
        _locks: Vec<FileLock>,
    },
}

impl NodeState {
    /// Locks the databases as the node does, unless it has them.
    pub fn lock(config: &NodeConfig) -> Result<Self, Error> {
        let mut locks = Vec::new();
        for file in layout::databases(config)? {
            let Some(lock) = try_lock(&config.data.join(file))? else { return Ok(Self::Running) };
            locks.push(lock);
        }
        Ok(Self::Stopped { _locks: locks })
    }

    pub fn copy_databases(&self, config: &NodeConfig, to: &Path) -> Result<(), Error> {
        let databases = layout::databases(config)?;
        if let Self::Stopped { .. } = self {
            let copy_one = |file: &PathBuf| copy(&config.data.join(file), &to.join(file));
            return databases.iter().try_for_each(copy_one);
        }

        // The node supplies only what it has open, which excludes a tenant that failed to start.
        let supplied = request_databases(&config.data, to)?;
        for file in databases.iter().filter(|file| !supplied.contains(file)) {
            let path = config.data.join(file);
            let Some(_lock) = try_lock(&path)? else {
                return Err(content_error(&path, "the node is still starting; try again"));
            };
            copy(&path, &to.join(file))?;
        }
        Ok(())
    }
}

/// Returns `None` if the node has the database open.
fn try_lock(database: &Path) -> Result<Option<FileLock>, Error> {
    match FileLock::acquire_existing(database) {
        Ok(lock) => Ok(Some(lock)),
        Err(store::Error::InUse { .. }) => Ok(None),
        Err(error) => Err(content_error(database, error)),
    }
}

/// Saves the node's copies of its databases in `to`, and returns their relative paths.
fn request_databases(data: &Path, to: &Path) -> Result<Vec<PathBuf>, Error> {
    let staging = data.join(STAGING);
    wait_for(data, || (!staging.exists()).then_some(()))?;

    let path = data.join(REQUEST);
    let request = File::create(&path).map_err(io_error(&path))?;
    // The node may run as another user. The directory keeps everyone else out.
    request.set_permissions(Permissions::from_mode(0o644)).map_err(io_error(&path))?;
    // The node takes the lock for a moment to test it.
    let _lock = wait_for(data, || LockGuard::try_lock(&request).ok())?;

    let copied = copy_staged(data, &staging, to);
    fs::remove_file(&path).map_err(io_error(&path))?;
    copied
}

fn copy_staged(data: &Path, staging: &Path, to: &Path) -> Result<Vec<PathBuf>, Error> {
    wait_for(data, || staging.exists().then_some(()))?;
    let outcome = staging.join(OUTCOME);
    while !outcome.exists() {
        // A node that has restarted meanwhile deletes the unfinished copies.
        if !staging.exists() || try_lock(&data.join("raft.redb"))?.is_some() {
            return Err(content_error(data, "the node has stopped during the backup; try again"));
        }
        sleep(POLL_INTERVAL);
    }

    let problem = read(&outcome)?;
    if !problem.is_empty() {
        return Err(content_error(data, format!("the node cannot copy its databases: {problem}")));
    }

    let staged = layout::list_files(staging, &[outcome])?;
    for file in &staged {
        copy(&staging.join(file), &to.join(file))?;
    }
    Ok(staged)
}

fn wait_for<T>(data: &Path, poll: impl Fn() -> Option<T>) -> Result<T, Error> {
    for _ in 0..MAX_POLLS {
        if let Some(result) = poll() {
            return Ok(result);
        }
        sleep(POLL_INTERVAL);
    }
    let reason = "the running node does not respond: it is starting, or its actor `vault` is \
                  suspended or busy. Try again, or stop the node first";
    Err(content_error(data, reason))
}
