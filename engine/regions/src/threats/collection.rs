//! Garbage collection of closed threats.
//!
//! A node that does not know that a threat was closed would bring it back open. So nodes agree on a
//! **floor** in the control log ([`Floor`]): a time, the retention before now. Records that were
//! closed and last changed at or before it are removed, and leave a **tombstone** of a few bytes:
//! that the threat was closed, and when. Nodes exchange records only while their floors are equal
//! (a node that is behind reads the log first), so digests from before and after a removal are
//! never compared.
//!
//! Why nothing comes back. A node that sends a removed threat in its earlier state, after a year of
//! absence or from a backup, meets a tombstone: the threat is closed again, as if just after the
//! floor, all nodes learn of it, and the next floor removes it. A status that is newer than the
//! tombstone wins. (Deletion certificates: Demers et al., "Epidemic algorithms for replicated
//! database maintenance", PODC 1987, which keep them dormant at few nodes; here they are small
//! enough to be kept by all.)
//!
//! Why no change by an analyst is lost. A node counts its changes, keeps with each record the
//! number of its last change, and notes for each other node up to which number that one has all of
//! it on its disk: it does when a comparison went through ([`ThreatState::told`]). It removes a
//! record only if each member has it as it is (causal stability: Baquero, Almeida, Shoker, "Making
//! operation-based CRDTs operation-based", 2014). One that some member may lack is *lifted*
//! instead: its close counts as made just after the floor, and the next floor finds it again.
//!
//! A dead node must not hold up collection for ever. So the floor names who is **away**: a member
//! that does not answer the leader, and that lacks what the leader knew at the floor. Others do not
//! wait for it. Whatever it has when it is back merges as if it had not been away, but that its own
//! closed threats go at once: a close that is lifted would win over later changes by others. An
//! absence can lose two things: changes of removed threats other than their close, and that a
//! threat was reopened before the floor, where others had closed it and lifted that.
//!
//! Choosing the floor, and who is away, affects liveness and not safety. It takes the earliest of
//! the times at which members that answer had all of it, by the clocks of both, so that one wrong
//! clock does not collect early.
//!
//! Not covered: a threat comes back if its tombstone is gone from all nodes. Each keeps a million
//! ([`limits::TOMBSTONES`]) and loses them with its disk.
//!
//! [`limits::TOMBSTONES`]: super::limits::TOMBSTONES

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

/// Below what closed records are gone, as all agree.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Floor {
    /// What was closed and last spoken of then or before is gone.
    pub at: Timestamp,
    /// Members that were not waited for.
    pub away: BTreeSet<u64>,
}

impl Floor {
    /// The flag of the control log that has it. Nobody sets it but [`Command::RaiseFloor`].
    ///
    /// [`Command::RaiseFloor`]: crate::control_log::Command::RaiseFloor
    pub const FLAG: &str = "threats.floor";

    /// The floor that is agreed on, if any is.
    pub fn of(settings: &Settings) -> Option<Self> {
        let (at, away) = settings.flags().get(Self::FLAG)?.split_once(' ')?;
        let away = away.split(',').filter(|id| !id.is_empty()).map(str::parse);
        Some(Self {
            at: Timestamp::from_micros(at.parse().ok()?),
            away: away.collect::<Result<_, _>>().ok()?,
        })
    }

    /// The value of its flag.
    pub(crate) fn text(&self) -> Text {
        let away: Vec<String> = self.away.iter().map(u64::to_string).collect();
        format!("{} {}", self.at.micros(), away.join(",")).into()
    }
}

/// Up to where another node has all that is known here on its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Told {
    /// The number of the last change that it has.
    sequence: u64,
    /// When it had it, by the earlier of both clocks.
    at: Timestamp,
}

/// What has to be stored beside the records, with them or after them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marks {
    /// The floor, if there was any.
    floor: Option<Timestamp>,
    /// By node.
    told: BTreeMap<u64, Told>,
}

/// Where a state was when a comparison began.
#[derive(Clone, Copy, Debug, Default)]
pub struct Mark {
    sequence: u64,
    floor: Option<Timestamp>,
    at: Timestamp,
}

/// What became of records by collection, since the start.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Collected {
    /// Closed, and removed since all have them.
    pub collected: u64,
    /// Closed, and kept for one more floor since not all have them.
    pub kept: u64,
    /// Threats that came back after their removal, from other nodes or from old events, and were
    /// closed again.
    pub closed_again: u64,
    /// Told by others although they lie below the floor, and refused.
    pub below: u64,
}

/// What has to be stored of removed threats: when each was closed, or nothing for one that is there
/// again.
pub type Tombstones = BTreeMap<ThreatId, Option<Stamp>>;

/// Where collection stands.
#[derive(Clone, Debug, Default)]
pub(super) struct Collection {
    pub floor: Option<Timestamp>,
    /// The number of the last change.
    pub sequence: u64,
    told: BTreeMap<u64, Told>,
    /// When threats were closed that are removed.
    tombstones: BTreeMap<ThreatId, Stamp>,
    /// What changed of that and is not on the disk.
    buried: Tombstones,
    unstored: bool,
    stored: Option<Timestamp>,
    pub counts: Collected,
}

/// Seconds between two times at which notes are stored that say nothing but a later time.
const STORE_AGAIN_SECS: f64 = 600.0;

impl ThreatState {
    /// Below what closed records are gone here.
    pub const fn floor(&self) -> Option<Timestamp> {
        self.collection.floor
    }

    /// What became of records by collection.
    pub const fn collected(&self) -> Collected {
        self.collection.counts
    }

    /// Where the state is at wall time `now`.
    pub const fn mark(&self, now: Timestamp) -> Mark {
        Mark { sequence: self.collection.sequence, floor: self.collection.floor, at: now }
    }

    /// Notes that a node has on its disk all that was known here at a mark: a comparison that began
    /// then went through with nothing left out. `theirs` is that node's wall time when it began.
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

    /// The floor to be agreed on next, of those that lie `retention` back; none when it would be of
    /// no use, or when a member that answers is not known to have all of it yet.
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

    /// Moves to a floor that is agreed on, as the node `me` of these members; false when it is
    /// there already.
    pub fn advance(&mut self, floor: &Floor, me: u64, members: &BTreeSet<u64>) -> bool {
        if self.floor() >= Some(floor.at) {
            return false;
        }
        let others = members.iter().filter(|id| **id != me && !floor.away.contains(id));
        let told = others.map(|id| self.collection.told.get(id).map(|told| told.sequence));
        // Absent is less than any number.
        let has = told.min().unwrap_or(Some(u64::MAX));
        let has = if is_live(Mutant::ClosedRemovedEarly) { Some(u64::MAX) } else { has };
        let below = self.records.iter().filter(|(_, kept)| is_below(&kept.record, floor.at));
        let below: Vec<(ThreatId, bool)> =
            below.map(|(id, kept)| (*id, has >= Some(kept.sequence))).collect();
        self.collection.floor = Some(floor.at);
        self.collection.unstored = true;
        let away = floor.away.contains(&me);
        for (id, all_have_it) in below {
            // Who was away does not know what was said meanwhile, and must not lift its word over
            // that. Others may have these open still: the tombstone closes them.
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

    /// Removes a closed record for good.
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
        // A record that had bytes has them.
        let Ok((hash, bytes)) = hash(&self.key, &record) else { return };
        self.collection.sequence += 1;
        let sequence = self.collection.sequence;
        self.digests.toggle(Place::of(id), hash);
        self.bytes += bytes as usize;
        self.insert(Kept { record, hash, bytes, sequence });
        self.changed.insert(id);
        self.unstored.insert(id);
    }

    /// A record that is not known here, closed if it is one that was removed as closed and nobody
    /// said since where the work on it stands; whether it was.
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

    /// A record that may have been removed is there again. What was `closed` here anew others have
    /// to be told, whoever brought it.
    pub(super) fn unearthed(&mut self, id: ThreatId, closed: bool) {
        if self.collection.tombstones.remove(&id).is_some() {
            self.collection.buried.insert(id, None);
        }
        if closed {
            self.collection.counts.closed_again += 1;
            self.changed.insert(id);
        }
    }

    /// Keeps no more tombstones than there is room for, those of what was closed last.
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

    /// Goes on from what was stored, before any record is restored.
    pub fn resume(&mut self, marks: Marks, tombstones: BTreeMap<ThreatId, Stamp>) {
        let last = marks.told.values().map(|told| told.sequence).max();
        self.collection.sequence = self.collection.sequence.max(last.unwrap_or_default());
        (self.collection.floor, self.collection.told) = (marks.floor, marks.told);
        self.collection.tombstones = tombstones;
    }

    /// What changed of removed threats. It is to be stored before records are: what is known of
    /// each of them leaves the disk, and its tombstone is written or leaves, too.
    pub fn take_buried(&mut self) -> Tombstones {
        std::mem::take(&mut self.collection.buried)
    }

    /// What is to be stored beside the records of [`Self::take_unstored`], if it changed.
    pub fn take_marks(&mut self) -> Option<Marks> {
        let own = &mut self.collection;
        if !std::mem::replace(&mut own.unstored, false) {
            return None;
        }
        own.stored = own.told.values().map(|told| told.at).max();
        Some(Marks { floor: own.floor, told: own.told.clone() })
    }
}

/// Whether a record is closed and was last spoken of at a time or before. The join of two that are
/// not is not, either: who closed it last is one of them.
pub(super) fn is_below(record: &Record, at: Timestamp) -> bool {
    (record.status() == Status::Closed || is_live(Mutant::OpenRemovedToo))
        && record.handling().and_then(super::Handling::last).is_some_and(|last| last.wall <= at)
}

#[cfg(test)]
mod network_tests;
#[cfg(test)]
mod tests;
