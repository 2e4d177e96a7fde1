//! Persists findings to a node's disk and checks garbage collection as it happens (C6).
//!
//! No node may collect a finding that a relevant peer lacks, and no collected finding may come back
//! open. Both must be checked inline, because later updates would hide them by the end of the run.
//!
//! The floor is the agreed time before which closed findings are collected. Each leaves a
//! tombstone, which holds the stamp of its closing.

use super::VirtualWorld;
use super::node::RunningNode;
use crate::journal::JournalEvent;
use crate::plan::Micros;
use coordination::clock::Stamp;
use coordination::findings::gc::GcFloor;
use coordination::findings::{ReplicatedFinding, TriageState, TriageStatus};
use domain::FindingId;
use std::collections::BTreeMap;

/// The collected findings as they were at collection. A finding can be collected several times, in
/// different versions.
pub type CollectedFindings = BTreeMap<FindingId, Vec<ReplicatedFinding>>;

/// Returns whether merging `second` into `first` would change nothing.
fn subsumes(first: &ReplicatedFinding, second: &ReplicatedFinding) -> bool {
    matches!(first.clone().join(second), Ok(false))
}

/// Returns whether a record is open although it was closed at `closed` and not reopened since.
fn is_resurrected(record: &ReplicatedFinding, closed: Stamp) -> bool {
    let status_stamp = record.triage().and_then(|handling| handling.status.stamp());
    record.status() != TriageStatus::Closed && status_stamp <= Some(closed)
}

impl VirtualWorld<'_> {
    /// Writes the changed findings to disk. Returns the time at which they are durable.
    pub(super) fn commit(&mut self, run: &mut RunningNode) -> Micros {
        let disk = &mut self.nodes[run.index].disk;
        let mut removed = Vec::new();
        let mut reappeared = Vec::new();

        // Take earlier tombstones from the disk, independently of the node's in-memory state.
        let mut cleared_tombstones = BTreeMap::new();
        for (id, closed) in run.findings.take_tombstone_changes() {
            let stored = disk.findings.remove(&id).map(|(record, _)| record);
            if let Some(closed) = closed {
                disk.tombstones.insert(id, closed);
                removed.extend(stored);
            } else if let Some(closed) = disk.tombstones.remove(&id) {
                cleared_tombstones.insert(id, closed);
            }
        }

        // A finding that is written although it had a tombstone has come back from a stale peer.
        let super::disk::VirtualDisk { findings, tombstones, .. } = disk;
        run.findings.take_dirty(|record, sequence| {
            findings.insert(record.id, (record.clone(), sequence));
            let closed =
                cleared_tombstones.remove(&record.id).or_else(|| tombstones.remove(&record.id));
            if let Some(closed) = closed {
                reappeared.push((record.id, is_resurrected(record, closed)));
            }
        });
        if let Some(marks) = run.findings.take_gc_metadata() {
            disk.marks = marks;
        }

        if !removed.is_empty() {
            self.check_collected(run, removed);
        }
        for (id, is_resurrected) in reappeared {
            if is_resurrected {
                let message = format!("garbage-collected finding {id} reappeared");
                self.record_violation("C6", run.index, message);
            } else {
                self.record(run.index, JournalEvent::Sometimes("removed-threat-closed-again"));
            }
        }
        self.nodes[run.index].disk.next_sync(self.now)
    }

    /// Advances the node to the committed GC floor.
    pub(super) fn advance_floor(&mut self, run: &mut RunningNode) {
        let Some(floor) = GcFloor::from_settings(run.log.settings()) else { return };
        if run.findings.floor() >= Some(floor.at) {
            return;
        }

        let members = run.other_members();
        let before = run.findings.gc_stats();
        if run.findings.advance_floor(&floor, run.id, &members) {
            run.stamps.advance_past(floor.at);
            if run.findings.gc_stats().collected > before.collected {
                self.record(run.index, JournalEvent::Sometimes("closed-threat-collected"));
            }
            self.commit(run);
        }
    }

    /// Checks the records that a node collected while advancing to the committed floor.
    fn check_collected(&mut self, run: &RunningNode, records: Vec<ReplicatedFinding>) {
        let Some(floor) = GcFloor::from_settings(run.log.settings()) else { return };
        // The floor lists as away the nodes that it did not wait for. They need not have a
        // collected finding, and what they collect themselves is not compared with any peer.
        let away = floor.away.contains(&run.id);
        let others = run.log.nodes().members().keys().filter(|id| **id != run.id && !away);
        let peers = others.filter(|id| !floor.away.contains(id));
        let peers: Vec<usize> = peers.filter_map(|id| self.index_of(*id)).collect();

        for record in records {
            let has_record = |node: &usize| {
                let on_disk =
                    self.nodes[*node].disk.findings.get(&record.id).map(|(stored, _)| stored);
                let collected = self.collected.get(&record.id).into_iter().flatten();
                on_disk.into_iter().chain(collected).any(|stored| subsumes(stored, &record))
            };
            if record.status() != TriageStatus::Closed {
                let message = format!("finding {} was garbage-collected while open", record.id);
                self.record_violation("C6", run.index, message);
            } else if let Some(node) = peers.iter().find(|node| !has_record(node)) {
                let message =
                    format!("finding {} was deleted before node {node} had it", record.id);
                self.record_violation("C6", run.index, message);
            }

            if let Some(last) = record.triage().and_then(TriageState::last_stamp) {
                self.record(run.index, JournalEvent::Collected(record.id, last));
            }
            self.collected.entry(record.id).or_default().push(record);
        }
    }
}
