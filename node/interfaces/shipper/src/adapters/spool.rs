//! The reader's side of a *spool*: a followed log whose writer waits for the cluster.
//!
//! The writer renames a full file to `PATH.1`, but only while that name is free. The shipper frees
//! it when the cluster has acknowledged the whole file. A spool therefore has at most two files,
//! and either side can stop at any time without losing a line.

use host::rotation::LogFile;
use host::{FollowCheckpoint, Segment};
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// Returns the name to which the writer renames a full file.
pub fn rotated(spool: &Path) -> PathBuf {
    spool.with_added_extension("1")
}

/// Returns the start of the oldest file, because the writer may rotate before the first read.
pub(crate) fn start(spool: &Path) -> Option<FollowCheckpoint> {
    // In this order, a rotation between the two lookups still yields the older file.
    let live = Segment::open(spool);
    let oldest = Segment::open(&rotated(spool)).or(live)?;
    Some(oldest.checkpoint(0))
}

/// Deletes the file before `current`, if there is one. A position in `current` must be saved.
pub(crate) fn delete_previous(spool: &Path, current: &Segment) -> io::Result<()> {
    let Some(file) = LogFile::at(&rotated(spool))? else { return Ok(()) };
    let at = current.checkpoint(0);
    if file.id == (at.dev, at.inode) {
        return Ok(());
    }

    fs::remove_file(&file.path)?;
    // If a power failure brought the file back, the writer would wait for it in vain.
    File::open(spool.with_file_name("."))?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;
    use host::Follower;

    #[test]
    fn rotated_file_is_read_first_and_deleted_afterwards() {
        let dir = tempfile::tempdir().unwrap();
        let spool = dir.path().join("journal.json");
        fs::write(rotated(&spool), "first\n").unwrap();
        fs::write(&spool, "second\n").unwrap();
        let mut follower = Follower::resume(&spool, &start(&spool).unwrap()).unwrap();

        for (line, is_kept) in [("first\n", true), ("second\n", false)] {
            let mut read = Vec::new();
            while read.is_empty() {
                follower.poll(&mut read).unwrap();
            }
            assert_eq!(read, line.as_bytes());

            delete_previous(&spool, &follower.segment().unwrap()).unwrap();
            assert_eq!(rotated(&spool).exists(), is_kept);
        }
    }
}
