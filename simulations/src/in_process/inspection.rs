//! Checks of the nodes' files, as someone with their disks would see them.
//!
//! After healing, the cluster has `plan.heal` to recover. Names such as V2 identify the invariants
//! in the run's report.

use super::InProcessWorld;
use super::host::Host;
use super::scenarios::RECOVERY_BOUND;
use crate::experiment::WorkloadKind;
use bytes::Bytes;
use domain::lock;
use parquet::file::reader::{FileReader as _, SerializedFileReader};
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};

/// Text that the logs and findings of the workloads contain.
const CLEAR_TEXTS: [&str; 2] = [" password for ", "sealed0user"];

/// The start of an unencrypted segment, whose compression would hide those texts.
const PARQUET_MAGIC: &[u8] = b"PAR1";

fn files_below(dir: &Path) -> BTreeSet<PathBuf> {
    let mut files = BTreeSet::new();
    for path in fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path()) {
        if path.is_dir() {
            files.extend(files_below(&path));
        } else {
            files.insert(path);
        }
    }
    files
}

/// Returns whether a file holds records in plaintext.
fn is_readable(path: &Path) -> bool {
    let content = fs::read(path).unwrap_or_default();
    let contains = |text: &str| memchr::memmem::find(&content, text.as_bytes()).is_some();
    content.starts_with(PARQUET_MAGIC) || CLEAR_TEXTS.into_iter().any(contains)
}

/// Returns whether erasures have removed all records of a segment, which then needs no copy.
fn is_empty_segment(path: &Path) -> bool {
    let content = Bytes::from(::host::sealed::read(path).unwrap_or_default());
    SerializedFileReader::new(content)
        .is_ok_and(|file| file.metadata().file_metadata().num_rows() == 0)
}

fn segments(host: &Host) -> BTreeSet<OsString> {
    let mut files = files_below(&host.config.archive_dir());
    files.retain(|path| path.extension().is_some_and(|extension| extension == "parquet"));
    files.retain(|path| !is_empty_segment(path));
    files.iter().filter_map(|path| Some(path.file_name()?.to_owned())).collect()
}

impl InProcessWorld {
    /// Checks invariant V2 on one node: no record is readable on an encrypted disk.
    pub(super) fn check_encryption(&self, at: usize) {
        if !self.env.plan.has_workload(WorkloadKind::Rotations) {
            return;
        }
        let data = &self.hosts[at].config.data;
        let result = match files_below(data).iter().find(|path| is_readable(path)) {
            Some(path) => {
                Err(format!("{} is readable", path.strip_prefix(data).unwrap_or(path).display()))
            }
            None => Ok(()),
        };
        lock(&self.env.observer).record_check(at, "V2", result);
    }

    /// Returns the segments in regions with several nodes, where a copy is always permitted.
    pub(super) fn copyable_segments(&self) -> BTreeSet<OsString> {
        let has_neighbor = |host: &&Host| {
            self.hosts.iter().filter(|other| other.config.region == host.config.region).count() > 1
        };
        self.hosts.iter().filter(has_neighbor).flat_map(segments).collect()
    }

    /// Checks S2: no segment from the time of healing is still on a single node.
    pub(super) fn check_segment_copies(&self) {
        let mut observer = lock(&self.env.observer);
        if self.env.plan.heal < RECOVERY_BOUND || !observer.are_all_nodes_up {
            return;
        }
        let held: Vec<_> = self.hosts.iter().map(segments).collect();
        for segment in &self.segments_at_healing {
            // Only a sole holder is a violation. A segment that no node has is not reported here.
            let result = match held.iter().filter(|names| names.contains(segment)).count() {
                1 => Err(format!("segment {} has no copy", segment.display())),
                _ => Ok(()),
            };
            observer.record_check(None, "S2", result);
        }
    }
}
