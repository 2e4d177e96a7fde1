//! The replicated findings: a map of small, independent records, each a join-semilattice.
//!
//! This is a state-based CRDT (Shapiro, Preguiça, Baquero, Zawirski: "Conflict-free replicated data
//! types", 2011). Nodes exchange whole records and merge them, so messages may be lost, duplicated
//! or reordered, and regions may be partitioned for days. Nothing depends on exactly-once or
//! in-order delivery.
//!
//! Garbage collection removes findings that were closed before an agreed time, the *floor*. Each
//! change gets a local *sequence number*, by which it tells whether all peers have a record.

mod counts;
mod erase;
pub mod gc;
pub mod limits;
mod record;
mod sample;
mod settled;
mod triage;

pub use counts::{MAX_COUNTS, Overlap, RangeCount, SitePart, SourceCount};
pub use record::{Error, ReplicatedFinding};
pub use sample::{SAMPLE_SIZE, TextSample};
pub use settled::SettledLookup;
use smart_default::SmartDefault;
pub use triage::{LwwRegister, TriageState, TriageStatus, TriageUpdate};

use crate::change_feed::ChangeFeed;
use crate::clock::{HybridClock, Stamp};
use crate::digest::{self, BucketId, DigestKey, Digests};
use domain::mutants::{Mutant, is_live};
use domain::quota::Quota;
use domain::{FindingId, Timestamp};
use erasure::Erasures;
use gc::{GcState, is_below_floor};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The capacity of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, SmartDefault)]
pub struct ReplicaLimits {
    #[default(limits::MAX_RECORDS)]
    pub records: usize,
    /// Total encoded size of all records.
    #[default(limits::MAX_BYTES)]
    pub bytes: usize,
    /// Number of tombstones for collected findings.
    #[default(limits::MAX_TOMBSTONES)]
    pub tombstones: usize,
}

/// One node's replica of the findings of the whole cluster.
#[derive(Clone, Debug)]
pub struct FindingReplica {
    key: DigestKey,
    limits: ReplicaLimits,
    /// Boxed because startup inserts records in order, which leaves B-tree nodes half empty.
    /// Unboxed, a million records took 140 MB more.
    records: BTreeMap<FindingId, Box<StoredRecord>>,
    digests: Digests,
    /// The total encoded size of `records`.
    bytes: usize,
    dropped: u64,
    /// The share of the replica that each sender and class of findings occupies.
    quota: Quota,
    overflowed: u64,
    /// Local changes that have not been pushed to peers.
    unsent: BTreeSet<FindingId>,
    /// Local and remote changes that have not been persisted.
    dirty: BTreeSet<FindingId>,
    feed: ChangeFeed<FindingId>,
    settled: Option<SettledLookup>,
    gc: GcState,
    /// The privacy filter, which removes erased subjects from each merged record.
    erasures: Arc<Erasures>,
}

/// A record with its cached hash, so that an update need not re-encode the old value.
#[derive(Clone, Debug)]
struct StoredRecord {
    record: ReplicatedFinding,
    hash: u64,
    /// The encoded size.
    bytes: u32,
    /// The local sequence number of the last change.
    sequence: u64,
}

impl StoredRecord {
    /// Returns the size in the quota's unit, which is the byte limit's average share per record.
    const fn quota_units(&self) -> usize {
        let typical_bytes = limits::MAX_BYTES / limits::MAX_RECORDS;
        (self.bytes as usize).div_ceil(typical_bytes)
    }

    fn charge(&self, quota: &mut Quota) {
        quota.charge(self.record.holder(), self.quota_units());
    }

    fn release(&self, quota: &mut Quota) {
        quota.release(self.record.holder(), self.quota_units());
    }
}

/// The outcome of merging a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MergeOutcome {
    New,
    Updated,
    Unchanged,
    /// The record was dropped because the replica is full; see [`FindingReplica::dropped`].
    Full,
    /// The record was dropped because it was closed before the collection horizon; see [`gc`].
    BelowFloor,
}

impl FindingReplica {
    pub fn new(key: DigestKey) -> Self {
        Self::with_limits(key, ReplicaLimits::default())
    }

    pub fn with_limits(key: DigestKey, limits: ReplicaLimits) -> Self {
        Self {
            key,
            limits,
            records: BTreeMap::new(),
            digests: Digests::default(),
            bytes: 0,
            dropped: 0,
            quota: Quota::new(limits.records),
            overflowed: 0,
            unsent: BTreeSet::new(),
            dirty: BTreeSet::new(),
            feed: ChangeFeed::default(),
            settled: None,
            gc: GcState::default(),
            erasures: Arc::default(),
        }
    }

    /// Merges a locally created record and queues it for the peers. In a crowded replica, a new
    /// record whose class or sender has exhausted its quota merges into the overflow finding of its
    /// class and hour instead. Records from peers passed that check at their origin, and repeating
    /// it would prevent convergence. An invalid record changes nothing.
    pub fn merge_local(&mut self, mut record: ReplicatedFinding) -> Result<MergeOutcome, Error> {
        let existing = self.get(record.id);
        record.validate(existing)?;

        if !self.quota.admits(record.holder()) && self.find(record.id).is_none() {
            self.overflowed += 1;
            // The overflow finding's entity stands for many sources and has no target.
            record.entity = domain::entity::Entity::crowd(None);
            record.id = FindingId::new(&record.entity, record.class, record.first_seen.hour());
        }

        let id = record.id;
        let outcome = self.join(record.into(), None)?;
        if matches!(outcome, MergeOutcome::New | MergeOutcome::Updated) {
            self.unsent.insert(id);
            self.dirty.insert(id);
        }
        Ok(outcome)
    }

    /// Merges a record from a peer at wall time `now`, unless it is invalid or its stamps are too
    /// far ahead. The record is not forwarded, because its author pushes it to all peers.
    pub fn merge_remote<'a>(
        &mut self,
        record: impl Into<Cow<'a, ReplicatedFinding>>,
        clock: &mut HybridClock,
        now: Timestamp,
    ) -> Result<MergeOutcome, Error> {
        let record = record.into();
        // Validate first: a forged record must not advance the clock.
        record.validate(self.get(record.id))?;
        if let Some(last) = record.last_triaged() {
            clock.observe(now, last)?;
        }

        let id = record.id;
        let outcome = self.join(record, None)?;
        if matches!(outcome, MergeOutcome::New | MergeOutcome::Updated) {
            self.dirty.insert(id);
        }
        Ok(outcome)
    }

    /// Merges a record loaded from disk, without queuing it to be sent or persisted.
    pub fn restore(
        &mut self,
        record: ReplicatedFinding,
        sequence: u64,
    ) -> Result<MergeOutcome, Error> {
        record.validate(self.get(record.id))?;
        self.join(record.into(), Some(sequence))
    }

    /// Applies a triage update or changes nothing. `stamp` must be fresh from this node's clock.
    pub fn apply_triage(
        &mut self,
        id: FindingId,
        update: &TriageUpdate,
        stamp: Stamp,
    ) -> Result<MergeOutcome, Error> {
        let mut record = self.find(id).ok_or(Error::Unknown { id })?.into_owned();
        let mut triage = TriageState::default();
        triage.apply(update, stamp);
        record.merge_triage(&triage);
        self.merge_local(record)
    }

    /// Merges a validated record under `sequence`, or else under the next sequence number.
    fn join(
        &mut self,
        record: Cow<'_, ReplicatedFinding>,
        sequence: Option<u64>,
    ) -> Result<MergeOutcome, Error> {
        if self.floor().is_some_and(|floor| is_below_floor(&record, floor)) {
            self.gc.stats.below += 1;
            return Ok(MergeOutcome::BelowFloor);
        }
        let Some(record) = erase::filter(&self.erasures, record) else {
            return Ok(MergeOutcome::Unchanged);
        };

        let sequence = sequence.unwrap_or(self.gc.sequence + 1);
        let Some(stored) = self.records.get_mut(&record.id) else {
            return self.insert_unless_settled(record, sequence);
        };

        // Fast path: most records arrive from several nodes.
        if stored.record == *record && !is_live(Mutant::CountsAreAdded) {
            return Ok(MergeOutcome::Unchanged);
        }
        let mut joined = stored.record.clone();
        if !joined.join(&record)? {
            return Ok(MergeOutcome::Unchanged);
        }

        let (hash, bytes) = hash(&self.key, &joined)?;
        let total_bytes = self.bytes - stored.bytes as usize + bytes as usize;
        // Updates may exceed the limit a little, so that a full replica still accepts triage.
        if total_bytes > self.limits.bytes + self.limits.bytes / limits::HEADROOM_DIVISOR {
            self.dropped += 1;
            return Ok(MergeOutcome::Full);
        }
        self.bytes = total_bytes;

        let old_hash = if is_live(Mutant::DigestsForgetTheOld) { 0 } else { stored.hash };
        stored.release(&mut self.quota);
        **stored = StoredRecord { record: joined, hash, bytes, sequence };
        stored.charge(&mut self.quota);

        self.gc.sequence = self.gc.sequence.max(sequence);
        // Digests are XORs, so this removes the old hash and adds the new one.
        self.digests.toggle(BucketId::from_id(record.id), old_hash ^ hash);
        self.feed.note(record.id);
        Ok(MergeOutcome::Updated)
    }

    /// Stores a record whose id the replica does not hold, if there is room.
    fn insert_new(
        &mut self,
        record: Cow<'_, ReplicatedFinding>,
        sequence: u64,
    ) -> Result<MergeOutcome, Error> {
        // A finding that was closed and garbage-collected must not come back as open.
        let (record, was_closed) = self.close_again(record);
        let (hash, bytes) = hash(&self.key, &record)?;
        let exceeds_bytes = self.bytes + bytes as usize > self.limits.bytes;
        if self.records.len() >= self.limits.records || exceeds_bytes {
            self.dropped += 1;
            return Ok(MergeOutcome::Full);
        }

        let id = record.id;
        self.insert(StoredRecord { record: record.into_owned(), hash, bytes, sequence });
        self.on_reinserted(id, was_closed);
        self.gc.sequence = self.gc.sequence.max(sequence);
        Ok(MergeOutcome::New)
    }

    /// Adds a record to the map, the digests, the total size and the quota.
    fn insert(&mut self, stored: StoredRecord) {
        self.digests.toggle(BucketId::from_id(stored.record.id), stored.hash);
        self.bytes += stored.bytes as usize;
        stored.charge(&mut self.quota);
        self.feed.note(stored.record.id);
        self.records.insert(stored.record.id, Box::new(stored));
    }

    /// Returns the number of records merged into overflow findings; see [`Self::merge_local`].
    pub const fn overflowed(&self) -> u64 {
        self.overflowed
    }

    /// Returns the number of records and updates dropped for lack of room, including repeats.
    pub const fn dropped(&self) -> u64 {
        self.dropped
    }

    /// Returns whether there is no room for another record of average size.
    pub fn is_full(&self) -> bool {
        let average = self.bytes.checked_div(self.records.len()).unwrap_or_default();
        self.records.len() >= self.limits.records || self.bytes + average > self.limits.bytes
    }

    pub const fn bytes(&self) -> usize {
        self.bytes
    }

    pub(crate) fn get_with_size(&self, id: FindingId) -> Option<(&ReplicatedFinding, usize)> {
        self.records.get(&id).map(|stored| (&stored.record, stored.bytes as usize))
    }

    /// Returns the records with ids in `from..=to`.
    pub fn range(
        &self,
        from: FindingId,
        to: FindingId,
    ) -> impl Iterator<Item = &ReplicatedFinding> {
        // `BTreeMap::range` panics on a reversed range.
        let range = (from <= to).then(|| self.records.range(from..=to));
        range.into_iter().flatten().map(|(_, stored)| &stored.record)
    }

    pub fn get(&self, id: FindingId) -> Option<&ReplicatedFinding> {
        self.records.get(&id).map(|stored| &stored.record)
    }

    pub fn iter(&self) -> impl Iterator<Item = &ReplicatedFinding> {
        self.records.values().map(|stored| &stored.record)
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

    /// Returns the ids and hashes of a bucket's records, in id order.
    pub fn bucket(&self, bucket_id: BucketId) -> impl Iterator<Item = (FindingId, u64)> {
        let records = self.records.range(bucket_id.first()..=bucket_id.last());
        records.map(|(&id, stored)| (id, stored.hash))
    }

    /// Dequeues locally changed records to push to peers: at most `max_records`, and at most
    /// `bytes` unless the first alone is larger. Anti-entropy repairs lost pushes.
    pub fn take_unsent(&mut self, max_records: usize, bytes: usize) -> Vec<ReplicatedFinding> {
        let mut batch = Vec::new();
        let mut size = 0;
        while batch.len() < max_records
            && let Some(id) = self.unsent.first().copied()
        {
            if let Some((record, record_size)) = self.get_with_size(id) {
                size += record_size;
                if !batch.is_empty() && size > bytes {
                    break;
                }
                batch.push(record.clone());
            }
            self.unsent.pop_first();
        }
        batch
    }

    /// Dequeues all unpersisted records, passing each to `store` with its sequence number.
    pub fn take_dirty(&mut self, mut store: impl FnMut(&ReplicatedFinding, u64)) {
        for id in std::mem::take(&mut self.dirty) {
            if let Some(stored) = self.records.get(&id) {
                store(&stored.record, stored.sequence);
            }
        }
    }

    /// Returns the IDs of the records that were added, changed or removed since the last call.
    pub fn take_feed(&mut self) -> BTreeSet<FindingId> {
        self.feed.take(self.records.keys().copied())
    }

    /// Returns the number of records that wait to be persisted.
    pub fn dirty(&self) -> usize {
        self.dirty.len()
    }

    /// Returns the number of records that wait to be pushed to peers.
    pub fn unsent(&self) -> usize {
        self.unsent.len()
    }
}

/// Returns a record's hash and encoded size. The size fits in `u32` because texts are limited.
fn hash(key: &DigestKey, record: &ReplicatedFinding) -> Result<(u64, u32), Error> {
    let bytes = record.encode()?;
    Ok((digest::hash_record(key, &bytes), bytes.len() as u32))
}

#[cfg(test)]
mod tests;
