//! Persists findings to a node's disk and checks garbage collection as it happens (C6).
//!
//! No node may collect a finding that a relevant peer lacks, and no collected finding may come back
//! open. Both must be checked inline, because later updates would hide them by the end of the run.

use super::World;
use super::node::Running;
use crate::journal::What;
use crate::plan::Micros;
use regions::clock::Stamp;
use regions::threats::collection::Floor;
use regions::threats::{Handling, Record, Status};
use std::collections::{BTreeMap, BTreeSet};
use threat::ThreatId;

/// The collected findings as they were at collection. A finding can be collected several times, in
/// different versions.
pub type Gone = BTreeMap<ThreatId, Vec<Record>>;

/// Returns whether merging `second` into `first` would change nothing.
fn has_all(first: &Record, second: &Record) -> bool {
    matches!(first.clone().join(second), Ok(false))
}

/// Returns whether a record is open although it was closed at `closed` and not reopened since.
fn is_back(record: &Record, closed: Stamp) -> bool {
    let said = record.handling().and_then(|handling| handling.status.stamp());
    record.status() != Status::Closed && said <= Some(closed)
}

impl World<'_> {
    /// Writes the changed findings to disk. Returns the time at which they are durable.
    pub(super) fn commit(&mut self, run: &mut Running) -> Micros {
        let disk = &mut self.nodes[run.me].disk;
        let (mut removed, mut came) = (Vec::new(), Vec::new());
        // Take earlier tombstones from the disk, independently of the node's in-memory state.
        let mut unearthed = BTreeMap::new();
        for (id, closed) in run.threats.take_buried() {
            let known = disk.threats.remove(&id).map(|(record, _)| record);
            if let Some(closed) = closed {
                disk.tombstones.insert(id, closed);
                removed.extend(known);
            } else {
                unearthed.extend(disk.tombstones.remove(&id).map(|closed| (id, closed)));
            }
        }
        let super::disk::Disk { threats, tombstones, .. } = disk;
        run.threats.take_unstored(|record, sequence| {
            threats.insert(record.id, (record.clone(), sequence));
            let closed = unearthed.remove(&record.id).or_else(|| tombstones.remove(&record.id));
            came.extend(closed.map(|closed| (record.id, is_back(record, closed))));
        });
        if let Some(marks) = run.threats.take_marks() {
            disk.marks = marks;
        }
        if !removed.is_empty() {
            self.removed(run, removed);
        }
        for (id, is_back) in came {
            self.came(run, id, is_back);
        }
        self.nodes[run.me].disk.time(self.now)
    }

    /// Advances the node to the committed GC floor.
    pub(super) fn settle(&mut self, run: &mut Running) {
        let Some(floor) = Floor::of(run.log.settings()) else { return };
        if run.threats.floor() >= Some(floor.at) {
            return;
        }
        let members = run.log.nodes().present().keys().copied().filter(|id| *id != run.id);
        let members: BTreeSet<u64> = members.collect();
        let before = run.threats.collected();
        if run.threats.advance(&floor, run.id, &members) {
            run.stamps.pass(floor.at);
            if run.threats.collected().collected > before.collected {
                self.note(run.me, What::Sometimes("closed-threat-collected"));
            }
            self.commit(run);
        }
    }

    /// Checks the records that a node collected while advancing to the committed floor.
    fn removed(&mut self, run: &Running, records: Vec<Record>) {
        let Some(floor) = Floor::of(run.log.settings()) else { return };
        // A node that was away may collect findings that others still have open.
        let away = floor.away.contains(&run.id);
        let others = run.log.nodes().present().keys().filter(|id| **id != run.id && !away);
        let count = others.filter(|id| !floor.away.contains(id));
        let count: Vec<usize> = count.filter_map(|id| self.place_of(*id)).collect();
        for record in records {
            let has = |node: &usize| {
                let there = self.nodes[*node].disk.threats.get(&record.id).map(|(known, _)| known);
                let gone = self.gone.get(&record.id).into_iter().flatten();
                there.into_iter().chain(gone).any(|known| has_all(known, &record))
            };
            if record.status() != Status::Closed {
                let what = format!("threat {} was removed, and is open", record.id);
                self.broken("C6", Some(run.me), what);
            } else if let Some(node) = count.iter().find(|node| !has(node)) {
                let what = format!("threat {} was removed, and node {node} lacks it", record.id);
                self.broken("C6", Some(run.me), what);
            }
            if let Some(last) = record.handling().and_then(Handling::last) {
                self.note(run.me, What::Collected(record.id, last));
            }
            self.gone.entry(record.id).or_default().push(record);
        }
    }

    /// Checks a record that has reappeared on a node that had collected it.
    fn came(&mut self, run: &Running, id: ThreatId, is_back: bool) {
        if is_back {
            let what = format!("threat {id} came back, which was removed for good");
            self.broken("C6", Some(run.me), what);
        } else {
            self.note(run.me, What::Sometimes("removed-threat-closed-again"));
        }
    }
}
