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

use super::limits::FLOOR_STEPS;
use super::{Kept, Record, Status, ThreatState, hash};
use crate::clock::Stamp;
use crate::control_log::Settings;
use crate::digest::Place;
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use threat::mutants::{Mutant, is_live};
use threat::{Text, ThreatId, Timestamp};

/// The committed garbage collection horizon.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Floor {
    /// Closed records last triaged at or before this time are removed.
    pub at: Timestamp,
    /// Members that collection does not wait for.
    pub away: BTreeSet<u64>,
}

impl Floor {
    /// The control log flag that stores the floor. Only [`Command::RaiseFloor`] may set it.
    ///
    /// [`Command::RaiseFloor`]: crate::control_log::Command::RaiseFloor
    pub const FLAG: &str = "threats.floor";

    /// Returns the committed floor, if any.
    pub fn of(settings: &Settings) -> Option<Self> {
        let (at, away) = settings.flags().get(Self::FLAG)?.split_once(' ')?;
        let away = away.split(',').filter(|id| !id.is_empty()).map(str::parse);
        Some(Self {
            at: Timestamp::from_micros(at.parse().ok()?),
            away: away.collect::<Result<_, _>>().ok()?,
        })
    }

    /// Formats the floor as a flag value.
    pub(crate) fn text(&self) -> Text {
        let away: Vec<String> = self.away.iter().map(u64::to_string).collect();
        format!("{} {}", self.at.micros(), away.join(",")).into()
    }
}

/// The point up to which a peer has persisted all local changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Told {
    /// The sequence number of the last change that the peer has.
    sequence: u64,
    /// The time of the sync, by the earlier of the two clocks.
    at: Timestamp,
}

/// Garbage collection metadata. It must be persisted with or after the records.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks {
    floor: Option<Timestamp>,
    told: BTreeMap<u64, Told>,
}

/// The position of a replica at the start of a sync round.
#[derive(Clone, Copy, Debug, Default)]
pub struct Mark {
    sequence: u64,
    floor: Option<Timestamp>,
    at: Timestamp,
}

/// Garbage collection counters since startup.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Collected {
    /// Closed records that were removed because all members have them.
    pub collected: u64,
    /// Closed records retained for one more floor because some member may lack them.
    pub kept: u64,
    /// Removed findings that reappeared, from peers or old events, and were closed again.
    pub closed_again: u64,
    /// Records rejected for being below the floor.
    pub below: u64,
}

/// Tombstone changes to persist: the closing stamp, or `None` to delete the tombstone.
pub type Tombstones = BTreeMap<ThreatId, Option<Stamp>>;

/// The garbage collection state of a replica.
#[derive(Clone, Debug, Default)]
pub(super) struct Collection {
    pub floor: Option<Timestamp>,
    /// The sequence number of the last change.
    pub sequence: u64,
    told: BTreeMap<u64, Told>,
    /// The closing stamp of each removed finding.
    tombstones: BTreeMap<ThreatId, Stamp>,
    /// Tombstone changes that have not been persisted.
    buried: Tombstones,
    unstored: bool,
    stored: Option<Timestamp>,
    pub counts: Collected,
}

/// Minimum seconds between metadata writes that only advance the acknowledgment times.
const STORE_AGAIN_SECS: f64 = 600.0;

impl ThreatState {
    /// Returns the floor that this replica has applied.
    pub const fn floor(&self) -> Option<Timestamp> {
        self.collection.floor
    }

    pub const fn collected(&self) -> Collected {
        self.collection.counts
    }

    /// Returns the replica's position at wall time `now`.
    pub const fn mark(&self, now: Timestamp) -> Mark {
        Mark { sequence: self.collection.sequence, floor: self.collection.floor, at: now }
    }

    /// Records that `node` has persisted everything up to `mark`, because a sync round that started
    /// there completed without omissions. `theirs` is the peer's wall time at the start.
    pub fn told(&mut self, node: u64, mark: Mark, theirs: Timestamp) {
        let own = &mut self.collection;
        if mark.floor != own.floor {
            return;
        }
        let told = Told { sequence: mark.sequence, at: mark.at.min(theirs) };
        let before = own.told.insert(node, told);
        let late = own.stored.is_none_or(|at| told.at.since(at) > STORE_AGAIN_SECS);
        own.unstored |= late || before.is_none_or(|b| b.sequence != told.sequence);
    }

    /// Returns the next floor to propose, at least `retention` in the past. Returns `None` if it
    /// would advance too little or collect nothing, or if a reachable member has never synced.
    pub fn next_floor(
        &self,
        now: Timestamp,
        retention: Duration,
        members: &BTreeSet<u64>,
        answering: &BTreeSet<u64>,
    ) -> Option<Floor> {
        let told = |node: &u64| self.collection.told.get(node).map(|told| told.at);
        let mut sure = now;
        for member in members.intersection(answering) {
            sure = sure.min(told(member)?);
        }
        let back = |from: Timestamp, by: Duration| {
            Timestamp::from_micros(from.micros().saturating_sub_unsigned(by.as_micros() as u64))
        };
        let at = back(sure, retention);
        let soon = self.floor().is_some_and(|floor| back(at, retention / FLOOR_STEPS) < floor);
        if soon || !self.iter().any(|record| is_below(record, at)) {
            return None;
        }
        let silent = members.difference(answering);
        let away = silent.filter(|node| told(node).is_none_or(|has| has < at)).copied().collect();
        Some(Floor { at, away })
    }

    /// Applies a committed floor on node `me`. Returns `false` if the replica is already at or past
    /// it.
    pub fn advance(&mut self, floor: &Floor, me: u64, members: &BTreeSet<u64>) -> bool {
        if self.floor() >= Some(floor.at) {
            return false;
        }
        let others = members.iter().filter(|id| **id != me && !floor.away.contains(id));
        let told = others.map(|id| self.collection.told.get(id).map(|told| told.sequence));
        // A member that never synced yields `None`, which sorts below every sequence number.
        let has = told.min().unwrap_or(Some(u64::MAX));
        let has = if is_live(Mutant::ClosedRemovedEarly) { Some(u64::MAX) } else { has };
        let below = self.records.iter().filter(|(_, kept)| is_below(&kept.record, floor.at));
        let below: Vec<(ThreatId, bool)> =
            below.map(|(id, kept)| (*id, has >= Some(kept.sequence))).collect();
        self.collection.floor = Some(floor.at);
        self.collection.unstored = true;
        let away = floor.away.contains(&me);
        for (id, all_have_it) in below {
            // An away node has missed later updates and must not lift its closing over them. If
            // peers still have the finding open, the tombstone closes it.
            if all_have_it || away {
                self.collection.counts.collected += 1;
                self.bury(id);
            } else {
                self.collection.counts.kept += 1;
                if !is_live(Mutant::KeptNotLifted) {
                    self.lift(id, floor.at);
                }
            }
        }
        self.forget_oldest();
        true
    }

    fn take_out(&mut self, id: ThreatId) -> Option<Kept> {
        let kept = self.records.remove(&id)?;
        self.digests.toggle(Place::of(id), kept.hash);
        self.bytes -= kept.bytes as usize;
        let (holder, units) = kept.charge();
        self.quota.release(holder, units);
        Some(*kept)
    }

    /// Removes a closed record and leaves a tombstone.
    fn bury(&mut self, id: ThreatId) {
        let Some(kept) = self.take_out(id) else { return };
        self.changed.remove(&id);
        self.unstored.remove(&id);
        let closed = kept.record.handling().and_then(|handling| handling.status.stamp());
        let closed = closed.unwrap_or_default();
        self.collection.tombstones.insert(id, closed);
        self.collection.buried.insert(id, Some(closed));
    }

    fn lift(&mut self, id: ThreatId, floor: Timestamp) {
        let Some(Kept { mut record, .. }) = self.take_out(id) else { return };
        record.lift(floor);
        // Cannot fail: the record was encoded before.
        let Ok((hash, bytes)) = hash(&self.key, &record) else { return };
        self.collection.sequence += 1;
        let sequence = self.collection.sequence;
        self.digests.toggle(Place::of(id), hash);
        self.bytes += bytes as usize;
        self.insert(Kept { record, hash, bytes, sequence });
        self.changed.insert(id);
        self.unstored.insert(id);
    }

    /// Closes an incoming record if it has a tombstone and no newer status. Also returns whether it
    /// did.
    pub(super) fn close_again<'a>(&self, record: Cow<'a, Record>) -> (Cow<'a, Record>, bool) {
        let closed = self.collection.tombstones.get(&record.id);
        let said = record.handling().and_then(|handling| handling.status.stamp());
        match (closed, self.floor()) {
            (Some(closed), Some(floor))
                if said <= Some(*closed) && !is_live(Mutant::TombstonesForgotten) =>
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
    pub(super) fn unearthed(&mut self, id: ThreatId, closed: bool) {
        if self.collection.tombstones.remove(&id).is_some() {
            self.collection.buried.insert(id, None);
        }
        if closed {
            self.collection.counts.closed_again += 1;
            self.changed.insert(id);
        }
    }

    /// Evicts the tombstones with the oldest closing stamps until the limit is met.
    fn forget_oldest(&mut self) {
        let tombstones = &mut self.collection.tombstones;
        let over = tombstones.len().saturating_sub(self.limits.tombstones);
        if over > 0 {
            let mut all: Vec<(Stamp, ThreatId)> =
                tombstones.iter().map(|(id, closed)| (*closed, *id)).collect();
            all.select_nth_unstable(over - 1);
            for (_, id) in &all[..over] {
                tombstones.remove(id);
                self.collection.buried.insert(*id, None);
            }
        }
    }

    /// Loads the persisted garbage collection state. Call this before restoring any record.
    pub fn resume(&mut self, marks: Marks, tombstones: BTreeMap<ThreatId, Stamp>) {
        let last = marks.told.values().map(|told| told.sequence).max();
        self.collection.sequence = self.collection.sequence.max(last.unwrap_or_default());
        (self.collection.floor, self.collection.told) = (marks.floor, marks.told);
        self.collection.tombstones = tombstones;
    }

    /// Dequeues the tombstone changes, which must be persisted before the records. For each id,
    /// delete the stored record and then write or delete the tombstone.
    pub fn take_buried(&mut self) -> Tombstones {
        std::mem::take(&mut self.collection.buried)
    }

    /// Returns the metadata to persist with the records from [`Self::take_dirty`], if it changed.
    pub fn take_marks(&mut self) -> Option<Marks> {
        let own = &mut self.collection;
        if !std::mem::replace(&mut own.unstored, false) {
            return None;
        }
        own.stored = own.told.values().map(|told| told.at).max();
        Some(Marks { floor: own.floor, told: own.told.clone() })
    }
}

/// Returns whether a record is closed and was last triaged at or before `at`. Merging two records
/// that are not below the floor cannot produce one that is, because the winning status comes from
/// one of them.
pub(super) fn is_below(record: &Record, at: Timestamp) -> bool {
    (record.status() == Status::Closed || is_live(Mutant::OpenRemovedToo))
        && record.handling().and_then(super::Handling::last).is_some_and(|last| last.wall <= at)
}

#[cfg(test)]
mod network_tests;
#[cfg(test)]
mod tests;
