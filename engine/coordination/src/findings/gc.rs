//! Garbage collection of closed findings.
//!
//! A node that missed the closing of a finding would resurrect it as open. Nodes therefore commit a
//! **floor** to the control log ([`GcFloor`]): a time one retention period in the past. Closed
//! records last changed at or before the floor are removed and leave a **tombstone** of a few bytes
//! with the time of closing. Nodes exchange records only while their floors are equal (a lagging
//! node reads the log first), so digests from before and after a removal are never compared.
//!
//! # No resurrection
//!
//! If a node sends an old version of a removed finding, after a year offline or from a backup, the
//! tombstone closes it again as of just after the floor. All nodes learn of that, and the next
//! floor removes it. A status newer than the tombstone wins. These are the death certificates of
//! Demers et al., "Epidemic algorithms for replicated database maintenance", PODC 1987. The paper
//! keeps them dormant on a few nodes; here they are small enough for every node.
//!
//! # No lost triage updates
//!
//! A node numbers its changes and stores the latest sequence number with each record. After a
//! complete sync, it records the sequence number up to which the peer has everything on disk
//! ([`FindingReplica::record_ack`]). It removes a record only once every member has its current
//! version (causal stability: Baquero, Almeida, Shoker, "Making operation-based CRDTs
//! operation-based", 2014). A record that some member may lack is *lifted* instead: its closing is
//! restamped to just after the floor, and the next floor reconsiders it.
//!
//! # Absent members
//!
//! A dead node must not block collection forever, so the floor lists the members that are **away**:
//! those that do not respond to the leader and lack the leader's state as of the floor. Other nodes
//! do not wait for them. A returning member merges normally, except that it removes its own closed
//! findings immediately, because a lifted closing would override later changes by others. An
//! absence can lose two things: changes to removed findings other than their closing, and a
//! reopening before the floor if others closed the finding and lifted that.
//!
//! The choice of the floor and of the away set affects liveness, not safety. The floor is based on
//! the earliest time at which the reachable members were fully synced, using the earlier of both
//! clocks, so one wrong clock cannot cause early collection.
//!
//! # Limitation
//!
//! A finding can return once its tombstone is gone from all nodes. Each node retains a million
//! ([`limits::MAX_TOMBSTONES`]) and loses them with its disk.
//!
//! [`limits::MAX_TOMBSTONES`]: super::limits::MAX_TOMBSTONES

pub use crate::control_log::GcFloor;

use super::limits::FLOOR_STEPS;
use super::{FindingReplica, ReplicatedFinding, StoredRecord, TriageStatus, hash};
use crate::clock::Stamp;
use crate::digest::BucketId;
use domain::mutants::{Mutant, is_live};
use domain::{FindingId, Timestamp};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

/// The point up to which a peer has persisted all local changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PeerAck {
    /// The sequence number of the last change that the peer has.
    sequence: u64,
    /// The time of the sync, by the earlier of the two clocks.
    at: Timestamp,
}

/// Garbage collection metadata. It must be persisted with or after the records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct GcMetadata {
    floor: Option<Timestamp>,
    #[serde(rename = "told")]
    acks: BTreeMap<u64, PeerAck>,
}

/// The position of a replica at the start of a sync round.
#[derive(Clone, Copy, Debug, Default)]
pub struct SyncMark {
    sequence: u64,
    floor: Option<Timestamp>,
    at: Timestamp,
}

/// Garbage collection counters since startup.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GcStats {
    /// Closed records that were removed because all members have them.
    pub collected: u64,
    /// Closed records retained for one more floor because some member may lack them.
    pub lifted: u64,
    /// Removed findings that reappeared, from peers or old events, and were closed again.
    pub closed_again: u64,
    /// Records rejected for being below the floor.
    pub below: u64,
}

/// Tombstone changes to persist: the closing stamp, or `None` to delete the tombstone.
pub type TombstoneChanges = BTreeMap<FindingId, Option<Stamp>>;

/// The garbage collection state of a replica.
#[derive(Clone, Debug, Default)]
pub(super) struct GcState {
    pub floor: Option<Timestamp>,
    /// The sequence number of the last change.
    pub sequence: u64,
    acks: BTreeMap<u64, PeerAck>,
    /// The closing stamp of each removed finding.
    tombstones: BTreeMap<FindingId, Stamp>,
    /// Tombstone changes that have not been persisted.
    tombstone_changes: TombstoneChanges,
    metadata_dirty: bool,
    /// The latest acknowledgment time in the metadata that was last persisted.
    persisted_at: Option<Timestamp>,
    pub stats: GcStats,
}

/// Minimum seconds between metadata writes that only advance the acknowledgment times.
const METADATA_REFRESH_SECS: f64 = 600.0;

impl FindingReplica {
    /// Returns the floor that this replica has applied.
    pub const fn floor(&self) -> Option<Timestamp> {
        self.gc.floor
    }

    pub fn has_tombstone(&self, id: FindingId) -> bool {
        self.gc.tombstones.contains_key(&id)
    }

    pub const fn gc_stats(&self) -> GcStats {
        self.gc.stats
    }

    /// Returns the replica's position, to be passed to `record_ack` when the sync round ends.
    pub const fn mark(&self, now: Timestamp) -> SyncMark {
        SyncMark { sequence: self.gc.sequence, floor: self.gc.floor, at: now }
    }

    /// Records that `node` has persisted everything up to `mark`, because a sync round that started
    /// there completed without omissions. `theirs` is the peer's wall time at the start.
    pub fn record_ack(&mut self, node: u64, mark: SyncMark, theirs: Timestamp) {
        let gc = &mut self.gc;
        if mark.floor != gc.floor {
            return;
        }

        let ack = PeerAck { sequence: mark.sequence, at: mark.at.min(theirs) };
        let before = gc.acks.insert(node, ack);
        let has_advanced = before.is_none_or(|before| before.sequence != ack.sequence);
        let is_refresh_due =
            gc.persisted_at.is_none_or(|at| ack.at.since(at) > METADATA_REFRESH_SECS);
        gc.metadata_dirty |= has_advanced || is_refresh_due;
    }

    /// Returns the next floor to propose, at least `retention` in the past. Returns `None` if it
    /// would advance too little or collect nothing, or if a reachable member has never synced.
    pub fn next_floor(
        &self,
        now: Timestamp,
        retention: Duration,
        members: &BTreeSet<u64>,
        reachable: &BTreeSet<u64>,
    ) -> Option<GcFloor> {
        let acked_at = |node: &u64| self.gc.acks.get(node).map(|ack| ack.at);
        let mut synced_at = now;
        for member in members.intersection(reachable) {
            synced_at = synced_at.min(acked_at(member)?);
        }

        let at = earlier_by(synced_at, retention);
        let too_soon =
            self.floor().is_some_and(|floor| earlier_by(at, retention / FLOOR_STEPS) < floor);
        if too_soon || !self.iter().any(|record| is_below_floor(record, at)) {
            return None;
        }

        // An unreachable member is away only if its last sync is older than the new floor.
        let silent = members.difference(reachable);
        let away =
            silent.filter(|node| acked_at(node).is_none_or(|acked| acked < at)).copied().collect();
        Some(GcFloor { at, away })
    }

    /// Applies a committed floor on node `me`. Returns `false` if it is not new.
    pub fn advance_floor(&mut self, floor: &GcFloor, me: u64, members: &BTreeSet<u64>) -> bool {
        if self.floor() >= Some(floor.at) {
            return false;
        }

        let acked = if is_live(Mutant::ClosedRemovedEarly) {
            Some(u64::MAX)
        } else {
            self.acked_by_all(floor, me, members)
        };
        let below_floor: Vec<(FindingId, u64)> = self
            .records
            .iter()
            .filter(|(_, stored)| is_below_floor(&stored.record, floor.at))
            .map(|(id, stored)| (*id, stored.sequence))
            .collect();
        self.gc.floor = Some(floor.at);
        self.gc.metadata_dirty = true;

        let is_away = floor.away.contains(&me);
        for (id, sequence) in below_floor {
            let all_have_it = acked >= Some(sequence);
            // An away node has missed later updates and must not lift its closing over them. If
            // peers still have the finding open, the tombstone closes it.
            if all_have_it || is_away {
                self.gc.stats.collected += 1;
                self.collect(id);
            } else {
                self.gc.stats.lifted += 1;
                if !is_live(Mutant::KeptNotLifted) {
                    self.lift(id, floor.at);
                }
            }
        }

        self.evict_tombstones();
        true
    }

    /// Returns the sequence number up to which all other members that are not away have this
    /// node's changes.
    fn acked_by_all(&self, floor: &GcFloor, me: u64, members: &BTreeSet<u64>) -> Option<u64> {
        let others = members.iter().filter(|id| **id != me && !floor.away.contains(id));
        let sequences = others.map(|id| self.gc.acks.get(id).map(|ack| ack.sequence));
        // A member that never synced yields `None`, which sorts below every sequence number.
        sequences.min().unwrap_or(Some(u64::MAX))
    }

    fn remove_record(&mut self, id: FindingId) -> Option<StoredRecord> {
        let stored = self.records.remove(&id)?;
        self.feed.note(id);
        self.digests.toggle(BucketId::from_id(id), stored.hash);
        self.bytes -= stored.bytes as usize;
        stored.release(&mut self.quota);
        Some(*stored)
    }

    /// Removes a record from memory and from the disk, without a tombstone.
    pub(super) fn discard(&mut self, id: FindingId) -> Option<ReplicatedFinding> {
        // Persisting any tombstone change also deletes the stored record.
        self.gc.tombstone_changes.insert(id, None);
        self.remove_record(id).map(|stored| stored.record)
    }

    /// Replaces a closed record with a tombstone.
    fn collect(&mut self, id: FindingId) {
        let Some(stored) = self.remove_record(id) else { return };
        self.unsent.remove(&id);
        self.dirty.remove(&id);

        let closed = stored.record.triage().and_then(|triage| triage.status.stamp());
        let closed = closed.unwrap_or_default();
        self.gc.tombstones.insert(id, closed);
        self.gc.tombstone_changes.insert(id, Some(closed));
    }

    /// Restamps a record's closing to just after `floor`, and queues it for the peers.
    fn lift(&mut self, id: FindingId, floor: Timestamp) {
        let Some(StoredRecord { mut record, .. }) = self.remove_record(id) else { return };
        record.lift(floor);
        // Cannot fail: the record was encoded before.
        let Ok((hash, bytes)) = hash(&self.key, &record) else { return };

        self.gc.sequence += 1;
        self.insert(StoredRecord { record, hash, bytes, sequence: self.gc.sequence });
        self.unsent.insert(id);
        self.dirty.insert(id);
    }

    /// Closes an incoming record that has a tombstone and no newer status. Returns whether it did.
    pub(super) fn close_again<'a>(
        &self,
        record: Cow<'a, ReplicatedFinding>,
    ) -> (Cow<'a, ReplicatedFinding>, bool) {
        let closed = self.gc.tombstones.get(&record.id);
        let status_stamp = record.triage().and_then(|triage| triage.status.stamp());
        match (closed, self.floor()) {
            (Some(closed), Some(floor))
                if status_stamp <= Some(*closed) && !is_live(Mutant::TombstonesForgotten) =>
            {
                let mut record = record.into_owned();
                record.close(*closed);
                record.lift(floor);
                (record.into(), true)
            }
            _ => (record, false),
        }
    }

    /// Deletes the tombstone of a reinserted record. If the record was `closed` again here, queues
    /// it for all peers, regardless of its origin.
    pub(super) fn on_reinserted(&mut self, id: FindingId, closed: bool) {
        if self.gc.tombstones.remove(&id).is_some() {
            self.gc.tombstone_changes.insert(id, None);
        }
        if closed {
            self.gc.stats.closed_again += 1;
            self.unsent.insert(id);
        }
    }

    /// Evicts the tombstones with the oldest closing stamps until the limit is met.
    fn evict_tombstones(&mut self) {
        let tombstones = &mut self.gc.tombstones;
        let excess = tombstones.len().saturating_sub(self.limits.tombstones);
        if excess == 0 {
            return;
        }

        let mut by_age: Vec<(Stamp, FindingId)> =
            tombstones.iter().map(|(id, closed)| (*closed, *id)).collect();
        by_age.select_nth_unstable(excess - 1);
        for (_, id) in &by_age[..excess] {
            tombstones.remove(id);
            self.gc.tombstone_changes.insert(*id, None);
        }
    }

    /// Loads the persisted garbage collection state. Call this before restoring any record.
    pub fn resume(&mut self, metadata: GcMetadata, tombstones: BTreeMap<FindingId, Stamp>) {
        // The records with the highest numbers may have been collected. New changes must still be
        // numbered above every acknowledgment, or peers would seem to have them already.
        let last = metadata.acks.values().map(|ack| ack.sequence).max();
        self.gc.sequence = self.gc.sequence.max(last.unwrap_or_default());
        self.gc.floor = metadata.floor;
        self.gc.acks = metadata.acks;
        self.gc.tombstones = tombstones;
    }

    /// Dequeues the tombstone changes, which must be persisted before the records. For each id,
    /// delete the stored record and then write or delete the tombstone.
    pub fn take_tombstone_changes(&mut self) -> TombstoneChanges {
        std::mem::take(&mut self.gc.tombstone_changes)
    }

    /// Returns the metadata to persist with the records from [`Self::take_dirty`], if it changed.
    pub fn take_gc_metadata(&mut self) -> Option<GcMetadata> {
        let gc = &mut self.gc;
        if !std::mem::replace(&mut gc.metadata_dirty, false) {
            return None;
        }
        gc.persisted_at = gc.acks.values().map(|ack| ack.at).max();
        Some(GcMetadata { floor: gc.floor, acks: gc.acks.clone() })
    }
}

fn earlier_by(time: Timestamp, duration: Duration) -> Timestamp {
    Timestamp::from_micros(time.micros().saturating_sub_unsigned(duration.as_micros() as u64))
}

/// Returns whether a record is closed and was last triaged at or before `at`. Merging two records
/// that are not below the floor cannot produce one that is, because the winning status comes from
/// one of them.
pub(super) fn is_below_floor(record: &ReplicatedFinding, at: Timestamp) -> bool {
    let is_closed = record.status() == TriageStatus::Closed || is_live(Mutant::OpenRemovedToo);
    is_closed && record.last_triaged().is_some_and(|last| last.wall <= at)
}

#[cfg(test)]
mod network_tests;
#[cfg(test)]
mod tests;
