//! Connects the replica with the settled findings, which the incident service keeps on disk.

use super::{Error, FindingQuery, ReplicatedFinding, Replication};
use coordination::findings::{MergeOutcome, SettledLookup};
use domain::{FindingId, lock};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};

/// The settled findings of a node. The methods read from its disk.
pub trait SettledFindings: Send + Sync {
    /// Returns a finding as it was before it settled.
    fn get(&self, id: FindingId) -> Option<ReplicatedFinding>;

    /// Returns the first `limit` matches of a query, as closed findings, and the number of all.
    fn page(&self, query: &FindingQuery, limit: usize) -> (Vec<ReplicatedFinding>, u64);

    fn count(&self) -> u64;
}

impl Replication {
    /// Sets the source of the settled findings. It is held weakly, so that its file can close.
    pub fn set_settled(&self, settled: Weak<dyn SettledFindings>) {
        *lock(&self.settled) = Some(Weak::clone(&settled));
        let lookup = move |id| settled.upgrade()?.get(id);
        lock(&self.shared).state.set_settled(SettledLookup(Arc::new(lookup)));
    }

    pub(super) fn settled(&self) -> Option<Arc<dyn SettledFindings>> {
        lock(&self.settled).as_ref()?.upgrade()
    }

    /// Returns whether the replica has a version of a finding that `settled` does not cover.
    pub fn has_news_for(&self, settled: &ReplicatedFinding) -> bool {
        lock(&self.shared).state.get(settled.id).is_some_and(|record| !settled.covers(record))
    }

    /// Removes the findings that have been stored as `settled`, apart from those that have changed
    /// since. Returns whether there were none of the latter. [`Self::flush`] makes it durable.
    pub fn evict<'a>(&self, settled: impl Iterator<Item = &'a ReplicatedFinding>) -> bool {
        let mut is_complete = true;
        for record in settled {
            is_complete &= lock(&self.shared).state.evict(record);
        }
        self.counters.erased.fetch_add(1, Ordering::Relaxed);
        is_complete
    }

    /// Takes settled findings back, durably.
    pub async fn thaw(&self, records: &[ReplicatedFinding]) -> Result<(), Error> {
        let mut no_room = 0;
        for record in records {
            no_room += u64::from(lock(&self.shared).state.thaw(record)? == MergeOutcome::Full);
        }
        self.flush().await?;
        match no_room {
            0 => Ok(()),
            _ => Err(Error::NotAccepted { no_room, refused: 0, first: None }),
        }
    }

    /// Waits until all earlier changes are durable.
    pub async fn flush(&self) -> Result<(), Error> {
        self.writer.flush().await
    }

    pub fn is_half_full(&self) -> bool {
        lock(&self.shared).state.is_half_full()
    }
}
