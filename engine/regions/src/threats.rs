//! The replicated findings: a map of small, independent records, each a join-semilattice.
//!
//! This is a state-based CRDT (Shapiro, Preguiça, Baquero, Zawirski: "Conflict-free replicated data
//! types", 2011). Nodes exchange whole records and merge them, so messages may be lost, duplicated
//! or reordered, and regions may be partitioned for days. Nothing depends on exactly-once or
//! in-order delivery.

pub mod collection;
mod handling;
pub mod limits;
mod record;
mod sample;

pub use handling::{Handling, Register, Said, Status};
pub use record::{Count, Error, Record};
pub use sample::{SAMPLE, Sample};

use crate::clock::{HybridClock, Stamp};
use crate::digest::{self, Digests, Key, Place};
use collection::{Collection, is_below};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use threat::mutants::{Mutant, is_live};
use threat::quota::{Holder, Quota};
use threat::{ThreatId, Timestamp};

/// The capacity of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    pub records: usize,
    /// Total encoded size of all records.
    pub bytes: usize,
    /// Number of tombstones for collected findings.
    pub tombstones: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Self { records: limits::RECORDS, bytes: limits::BYTES, tombstones: limits::TOMBSTONES }
    }
}

/// One node's replica of the findings of the whole cluster.
#[derive(Clone, Debug)]
pub struct ThreatState {
    key: Key,
    limits: Limits,
    /// Boxed because startup inserts records in order, which leaves B-tree nodes half empty.
    /// Unboxed, a million records took 140 MB more.
    records: BTreeMap<ThreatId, Box<Kept>>,
    digests: Digests,
    bytes: usize,
    turned_away: u64,
    quota: Quota,
    merged: u64,
    /// Local changes that have not been pushed to peers.
    changed: BTreeSet<ThreatId>,
    /// Local and remote changes that have not been persisted.
    unstored: BTreeSet<ThreatId>,
    collection: Collection,
}

/// A record with its cached hash, so that an update need not re-encode the old value.
#[derive(Clone, Debug)]
struct Kept {
    record: Record,
    hash: u64,
    /// The encoded size.
    bytes: u32,
    /// The local sequence number of the last change.
    sequence: u64,
}

impl Kept {
    /// Returns the quota holder of this record, and its size in typical records.
    fn charge(&self) -> (Holder, usize) {
        (self.record.holder(), (self.bytes as usize).div_ceil(limits::BYTES / limits::RECORDS))
    }
}

/// The outcome of merging a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Taken {
    /// The finding was unknown.
    New,
    /// The record changed an existing finding.
    Grown,
    /// The record added nothing.
    Known,
    /// The record was dropped because the replica is full; see [`FindingReplica::dropped`].
    NoRoom,
    /// The record was dropped because it is closed and below the floor; see [`gc`].
    Below,
}

impl ThreatState {
    /// Creates an empty replica whose digests use `key`.
    pub fn new(key: Key) -> Self {
        Self::with_limits(key, Limits::default())
    }

    /// Creates an empty replica with custom limits.
    pub fn with_limits(key: Key, limits: Limits) -> Self {
        let (changed, unstored) = (BTreeSet::new(), BTreeSet::new());
        let (records, digests) = (BTreeMap::new(), Digests::default());
        let (bytes, turned_away, collection) = (0, 0, Collection::default());
        let (quota, merged) = (Quota::new(limits.records), 0);
        Self {
            key,
            limits,
            records,
            digests,
            bytes,
            turned_away,
            quota,
            merged,
            changed,
            unstored,
            collection,
        }
    }

    /// Merges a locally created record and queues it for the peers. In a crowded replica, a new
    /// record whose class or sender has exhausted its quota merges into the overflow finding of its
    /// class and hour instead. Records from peers passed that check at their origin, and repeating
    /// it would prevent convergence.
    ///
    /// # Errors
    /// Returns an [`Error`] and changes nothing if the record is invalid or does not match its id.
    pub fn take(&mut self, mut record: Record) -> Result<Taken, Error> {
        let known = self.get(record.id);
        record.check(known)?;
        if known.is_none() && !self.quota.admits(record.holder()) {
            self.merged += 1;
            record.entity = threat::entity::Entity::crowd(None);
            record.id = ThreatId::of(&record.entity, record.class, record.first_seen.hour());
        }
        let id = record.id;
        let taken = self.join(record.into(), None)?;
        if matches!(taken, Taken::New | Taken::Grown) {
            self.changed.insert(id);
            self.unstored.insert(id);
        }
        Ok(taken)
    }

    /// Merges a record from a peer at wall time `now`. The record is not forwarded, because its
    /// author pushes it to all peers.
    ///
    /// # Errors
    /// Returns an [`Error`] and changes nothing if the record is invalid or its stamps are too far
    /// in the future.
    pub fn receive<'a>(
        &mut self,
        record: impl Into<Cow<'a, Record>>,
        clock: &mut HybridClock,
        now: Timestamp,
    ) -> Result<Taken, Error> {
        let record = record.into();
        // Validate first: a forged record must not advance the clock.
        record.check(self.get(record.id))?;
        if let Some(last) = record.handling().and_then(Handling::last) {
            clock.observe(now, last)?;
        }
        let id = record.id;
        let taken = self.join(record, None)?;
        if matches!(taken, Taken::New | Taken::Grown) {
            self.unstored.insert(id);
        }
        Ok(taken)
    }

    /// Merges a record loaded from disk with its sequence number, without queuing it to be sent or
    /// persisted.
    ///
    /// # Errors
    /// See [`Self::merge_local`].
    pub fn restore(&mut self, record: Record, sequence: u64) -> Result<Taken, Error> {
        record.check(self.get(record.id))?;
        self.join(record.into(), Some(sequence))
    }

    /// Applies a triage update to a finding. `stamp` must be fresh from this node's clock.
    ///
    /// # Errors
    /// Returns [`Error::Unknown`] or [`Error::Invalid`] and changes nothing.
    pub fn handle(&mut self, id: ThreatId, said: &Said, stamp: Stamp) -> Result<Taken, Error> {
        let mut record = self.get(id).ok_or(Error::Unknown { id })?.clone();
        let mut handling = Handling::default();
        handling.say(said, stamp);
        record.handle(&handling);
        self.take(record)
    }

    /// Merges a validated record.
    fn join(&mut self, record: Cow<'_, Record>, sequence: Option<u64>) -> Result<Taken, Error> {
        if self.floor().is_some_and(|floor| is_below(&record, floor)) {
            self.collection.counts.below += 1;
            return Ok(Taken::Below);
        }
        let sequence = sequence.unwrap_or(self.collection.sequence + 1);
        let (id, records) = (record.id, self.records.len());
        let (taken, before, after) = match self.records.get_mut(&id) {
            None => {
                let (record, closed) = self.close_again(record);
                let (hash, bytes) = hash(&self.key, &record)?;
                let full = self.bytes + bytes as usize > self.limits.bytes;
                if records >= self.limits.records || full {
                    self.turned_away += 1;
                    return Ok(Taken::NoRoom);
                }
                self.bytes += bytes as usize;
                let record = record.into_owned();
                self.insert(Kept { record, hash, bytes, sequence });
                self.unearthed(id, closed);
                (Taken::New, 0, hash)
            }
            // Fast path: most records arrive from several nodes.
            Some(kept) if kept.record == *record && !is_live(Mutant::CountsAreAdded) => {
                return Ok(Taken::Known);
            }
            Some(kept) => {
                let mut joined = kept.record.clone();
                if !joined.join(&record)? {
                    return Ok(Taken::Known);
                }
                let (after, bytes) = hash(&self.key, &joined)?;
                let total = self.bytes - kept.bytes as usize + bytes as usize;
                if total > self.limits.bytes + self.limits.bytes / limits::GROWTH {
                    self.turned_away += 1;
                    return Ok(Taken::NoRoom);
                }
                self.bytes = total;
                let (holder, units) = kept.charge();
                self.quota.release(holder, units);
                kept.bytes = bytes;
                let before = std::mem::replace(&mut kept.hash, after);
                (kept.record, kept.sequence) = (joined, sequence);
                let (holder, units) = kept.charge();
                self.quota.charge(holder, units);
                (Taken::Grown, before, after)
            }
        };
        self.collection.sequence = self.collection.sequence.max(sequence);
        let before = if is_live(Mutant::DigestsForgetTheOld) { 0 } else { before };
        self.digests.toggle(Place::of(id), before ^ after);
        Ok(taken)
    }

    fn insert(&mut self, kept: Kept) {
        let (holder, units) = kept.charge();
        self.quota.charge(holder, units);
        self.records.insert(kept.record.id, Box::new(kept));
    }

    /// Returns the number of records merged into overflow findings; see [`Self::merge_local`].
    pub const fn merged(&self) -> u64 {
        self.merged
    }

    /// Returns the number of records and updates dropped for lack of room. A record that arrives
    /// again is counted again.
    pub const fn turned_away(&self) -> u64 {
        self.turned_away
    }

    /// Returns whether there is no room for another record of average size.
    pub fn is_full(&self) -> bool {
        let usual = self.bytes.checked_div(self.records.len()).unwrap_or_default();
        self.records.len() >= self.limits.records || self.bytes + usual > self.limits.bytes
    }

    pub const fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns a record and its encoded size.
    pub(crate) fn sized(&self, id: ThreatId) -> Option<(&Record, usize)> {
        self.records.get(&id).map(|kept| (&kept.record, kept.bytes as usize))
    }

    /// Returns the records with ids in `from..=to`.
    pub fn range(&self, from: ThreatId, to: ThreatId) -> impl Iterator<Item = &Record> {
        // `BTreeMap::range` panics on a reversed range.
        let range = (from <= to).then(|| self.records.range(from..=to));
        range.into_iter().flatten().map(|(_, kept)| &kept.record)
    }

    pub fn get(&self, id: ThreatId) -> Option<&Record> {
        self.records.get(&id).map(|kept| &kept.record)
    }

    /// Iterates over the records in id order.
    pub fn iter(&self) -> impl Iterator<Item = &Record> {
        self.records.values().map(|kept| &kept.record)
    }

    pub fn len(&self) -> usize {
        self.records.len()
    }

    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    pub const fn digests(&self) -> &Digests {
        &self.digests
    }

    pub fn hash(&self, id: ThreatId) -> Option<u64> {
        self.records.get(&id).map(|kept| kept.hash)
    }

    /// Returns the ids and hashes of a bucket's records, in id order.
    pub fn bucket(&self, place: Place) -> impl Iterator<Item = (ThreatId, u64)> {
        self.records.range(place.first()..=place.last()).map(|(&id, kept)| (id, kept.hash))
    }

    /// Dequeues locally changed records to push to peers: at most `max_records`, and at most
    /// `bytes` unless the first alone is larger. Anti-entropy repairs lost pushes.
    pub fn take_changed(&mut self, most: usize, bytes: usize) -> Vec<Record> {
        let (mut told, mut size) = (Vec::new(), 0);
        while told.len() < most
            && let Some(id) = self.changed.first().copied()
        {
            if let Some((record, its)) = self.sized(id) {
                size += its;
                if !told.is_empty() && size > bytes {
                    break;
                }
                told.push(record.clone());
            }
            self.changed.pop_first();
        }
        told
    }

    /// Dequeues all unpersisted records, passing each to `store` with its sequence number.
    pub fn take_unstored(&mut self, mut store: impl FnMut(&Record, u64)) {
        for id in std::mem::take(&mut self.unstored) {
            if let Some(kept) = self.records.get(&id) {
                store(&kept.record, kept.sequence);
            }
        }
    }

    /// Returns the number of records waiting to be persisted.
    pub fn unstored(&self) -> usize {
        self.unstored.len()
    }

    /// Returns the number of records waiting to be pushed.
    pub fn changed(&self) -> usize {
        self.changed.len()
    }
}

/// Returns a record's hash and encoded size. The size fits in `u32` because texts are limited.
fn hash(key: &Key, record: &Record) -> Result<(u64, u32), Error> {
    let bytes = record.encode()?;
    Ok((digest::of_bytes(key, &bytes), bytes.len() as u32))
}

#[cfg(test)]
mod tests;
