//! Moves findings between a replica and the disk on which settled ones are kept.
//!
//! A settled finding is in no digest. A record that adds nothing to it is ignored, so a peer that
//! has not settled it yet cannot bring it back. Any other record does.

use super::{Error, FindingReplica, MergeOutcome, ReplicatedFinding};
use domain::FindingId;
use std::borrow::Cow;
use std::sync::Arc;

/// Looks up a settled finding.
#[derive(Clone, derive_more::Debug)]
#[debug("SettledLookup")]
pub struct SettledLookup(pub Arc<dyn Fn(FindingId) -> Option<ReplicatedFinding> + Send + Sync>);

impl ReplicatedFinding {
    /// Returns whether merging `other` would change nothing.
    pub fn covers(&self, other: &Self) -> bool {
        self == other || self.clone().join(other).is_ok_and(|is_changed| !is_changed)
    }
}

impl FindingReplica {
    pub fn set_settled(&mut self, lookup: SettledLookup) {
        self.settled = Some(lookup);
    }

    fn settled(&self, id: FindingId) -> Option<ReplicatedFinding> {
        self.settled.as_ref().and_then(|lookup| lookup.0(id))
    }

    /// Like [`Self::get`], but also finds a settled finding.
    pub fn find(&self, id: FindingId) -> Option<Cow<'_, ReplicatedFinding>> {
        self.get(id).map(Cow::Borrowed).or_else(|| self.settled(id).map(Cow::Owned))
    }

    /// Stores a record that the replica lacks, merged with its settled version.
    pub(super) fn insert_unless_settled(
        &mut self,
        record: Cow<'_, ReplicatedFinding>,
        sequence: u64,
    ) -> Result<MergeOutcome, Error> {
        let Some(mut settled) = self.settled(record.id) else {
            return self.insert_new(record, sequence);
        };
        if !settled.join(&record)? {
            return Ok(MergeOutcome::Unchanged);
        }
        match super::erase::filter(&self.erasures, Cow::Owned(settled)) {
            Some(merged) => self.insert_new(merged, sequence),
            None => Ok(MergeOutcome::Unchanged),
        }
    }

    /// Removes the record of a finding that has been stored as `settled`, unless it has changed
    /// since. Returns whether the replica is now without it.
    pub fn evict(&mut self, settled: &ReplicatedFinding) -> bool {
        let Some(record) = self.get(settled.id) else { return true };
        settled.covers(record) && self.discard(settled.id).is_some()
    }

    /// Takes a settled finding back.
    pub fn thaw(&mut self, record: &ReplicatedFinding) -> Result<MergeOutcome, Error> {
        let lookup = self.settled.take();
        let outcome = self.join(Cow::Borrowed(record), None);
        self.settled = lookup;

        self.dirty.insert(record.id);
        self.feed.note(record.id);
        outcome
    }

    /// Returns whether findings should settle early, to keep room for new ones.
    pub fn is_half_full(&self) -> bool {
        self.quota.is_half_full()
    }
}
