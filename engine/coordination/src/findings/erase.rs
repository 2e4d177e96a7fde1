//! Applies erasures to a replica. All nodes filter alike, so they converge without tombstones.
//!
//! A finding about an erased subject is deleted, whereas one that only lists the subject as a
//! target loses that entry.

use super::{FindingReplica, ReplicatedFinding};
use domain::FindingId;
use erasure::Erasures;
use std::borrow::Cow;
use std::sync::Arc;

/// Returns a record without its erased targets, or `None` if the whole finding is erased.
pub(super) fn filter<'a>(
    erasures: &Erasures,
    mut record: Cow<'a, ReplicatedFinding>,
) -> Option<Cow<'a, ReplicatedFinding>> {
    let ReplicatedFinding { entity, targets, first_seen, .. } = &*record;
    if erasures.covers_finding(entity, targets.iter(), *first_seen) {
        return None;
    }

    if targets.iter().any(|target| erasures.covers_target(entity, target, *first_seen)) {
        let ReplicatedFinding { entity, targets, first_seen, .. } = record.to_mut();
        targets.retain(|target| !erasures.covers_target(entity, target, *first_seen));
    }
    Some(record)
}

impl ReplicatedFinding {
    /// Returns the record without its erased targets, or `None` if the whole finding is erased.
    pub fn without_erased(&self, erasures: &Erasures) -> Option<Self> {
        filter(erasures, Cow::Borrowed(self)).map(Cow::into_owned)
    }
}

impl FindingReplica {
    /// Sets the filter for all records that are merged from now on.
    pub fn set_erasures(&mut self, erasures: Arc<Erasures>) {
        self.erasures = erasures;
    }

    pub const fn erasures(&self) -> &Arc<Erasures> {
        &self.erasures
    }

    /// Applies the filter to the stored records in `from..=to`. Returns the number that changed.
    pub fn erase(&mut self, from: FindingId, to: FindingId) -> usize {
        // `filter` clones a borrowed record only to change it.
        let is_intact = |record| {
            matches!(filter(&self.erasures, Cow::Borrowed(record)), Some(Cow::Borrowed(_)))
        };
        let ids: Vec<FindingId> = self
            .range(from, to)
            .filter(|record| !is_intact(record))
            .map(|record| record.id)
            .collect();

        for id in &ids {
            // `join` applies the filter and stores what remains. Its result is ignored, because
            // that is part of a record that was valid and had room.
            if let Some(record) = self.discard(*id) {
                let _ = self.join(record.into(), None);
                self.dirty.insert(*id);
            }
        }
        ids.len()
    }
}
