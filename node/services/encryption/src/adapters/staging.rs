//! Hands the databases of a running node to `backup create`, which cannot open them.
//!
//! The command creates the file [`REQUEST`] in the data directory, and holds a lock on it. The node
//! then copies its databases, all as of one instant, to the directory [`STAGING`], and writes
//! [`OUTCOME`] there. It deletes that directory once the lock is gone.

use super::files::check_space;
use host::files::{self, LockGuard};
use std::fs::{self, File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use vault::{Copier, OpenFile, Vault};

pub const REQUEST: &str = "backup-request";
pub const STAGING: &str = "backup-staging";

/// The file that is empty if the copies are complete, and otherwise holds the error.
pub const OUTCOME: &str = "outcome";

/// Serves a waiting request, or cleans up after one.
pub(crate) fn serve(data: &Path, vault: &Vault) -> Result<(), files::Error> {
    let staging = data.join(STAGING);
    let is_requested = File::open(data.join(REQUEST))
        .is_ok_and(|file| matches!(LockGuard::try_lock(&file), Err(TryLockError::WouldBlock)));

    match (is_requested, staging.exists()) {
        (false, true) => files::remove_dir(&staging),
        (true, false) => {
            files::create_private_dir(&staging)?;
            let problem = stage(data, &staging, vault).err().map(|error| error.to_string());
            files::write_private(&staging.join(OUTCOME), problem.unwrap_or_default().as_bytes())
        }
        _ => Ok(()),
    }
}

fn stage(data: &Path, staging: &Path, vault: &Vault) -> io::Result<()> {
    let open: Vec<_> = vault.open_files().iter().filter_map(|file| file.upgrade()).collect();
    for (path, copy) in freeze_all(&open)? {
        let Ok(relative) = path.strip_prefix(data) else { continue };
        check_space(&path).map_err(io::Error::other)?;

        let target = staging.join(relative);
        files::create_private_dir(target.parent().unwrap_or(staging)).map_err(io::Error::other)?;
        copy(&target)?;
        fs::File::open(&target)?.sync_all()?;
    }
    Ok(())
}

/// Freezes each file while those before it are frozen, so that the copies equal the state after a
/// crash at one instant.
fn freeze_all(open: &[Arc<dyn OpenFile>]) -> io::Result<Vec<(PathBuf, Copier)>> {
    let Some((first, rest)) = open.split_first() else { return Ok(Vec::new()) };
    let mut others = Ok(Vec::new());
    let own = first.freeze(&mut || others = freeze_all(rest))?;

    let mut copiers = others?;
    copiers.push((first.path().to_owned(), own));
    Ok(copiers)
}
