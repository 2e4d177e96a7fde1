//! A node's replica of the findings' filings, with the digests by which replicas are compared.
//!
//! Each filing is a CRDT.

use crate::change_feed::ChangeFeed;
use crate::findings::limits::MAX_RECORDS;
use domain::entity::hash_bytes;
use domain::{Filing, Filings, FindingId, codec};
use erasure::Erasures;
use smart_default::SmartDefault;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The number of buckets: ranges of finding IDs that each have a digest. A repair resends a bucket,
/// which holds a few hundred filings in a large cluster.
pub const BUCKETS: usize = 256;

/// Maximum [`Filing::weight`]. A full set of the longest search terms weighs 40 KB.
pub const MAX_FILING_BYTES: usize = 48 << 10;

#[derive(Debug, SmartDefault)]
pub struct FilingReplica {
    #[default(Filings::new())]
    all: Filings,
    /// The hash of each filing.
    hashes: BTreeMap<FindingId, u64>,
    /// The XOR of the hashes in each bucket.
    #[default(vec![0; BUCKETS])]
    digests: Vec<u64>,
    /// The filings that this node's analysis changed and that it has not sent yet.
    unsent: BTreeSet<FindingId>,
    /// The filings that changed for any reason, until [`Self::take_changed`].
    changed: BTreeSet<FindingId>,
    feed: ChangeFeed<FindingId>,
    /// The privacy filter, which removes erased names from each merged filing.
    erasures: Arc<Erasures>,
}

/// The leading bits of an ID select its bucket.
const BUCKET_SHIFT: u32 = u128::BITS - BUCKETS.ilog2();

impl FilingReplica {
    pub const fn all(&self) -> &Filings {
        &self.all
    }

    /// Returns a hash that changes whenever the finding's filing does.
    pub fn hash_of(&self, id: FindingId) -> Option<u64> {
        self.hashes.get(&id).copied()
    }

    pub fn digests(&self) -> &[u64] {
        &self.digests
    }

    /// Returns one digest of all filings except those of `excluded`, which must not repeat an ID.
    pub fn digest_without(&self, excluded: &[FindingId]) -> u64 {
        // The bucket digests include the excluded hashes, so a second XOR cancels them.
        let hashes = excluded.iter().filter_map(|id| self.hash_of(*id));
        hashes.chain(self.digests.iter().copied()).fold(0, |digest, hash| digest ^ hash)
    }

    /// Returns the filings of those of `findings` that have one.
    pub fn select(&self, findings: impl IntoIterator<Item = FindingId>) -> Filings {
        findings.into_iter().filter_map(|id| Some((id, self.all.get(&id)?.clone()))).collect()
    }

    pub fn bucket(&self, bucket: u8) -> impl Iterator<Item = (&FindingId, &Filing)> {
        let from = u128::from(bucket) << BUCKET_SHIFT;
        let to = from | (u128::MAX >> BUCKETS.ilog2());
        self.all.range(FindingId(from)..=FindingId(to))
    }

    /// Merges filings and returns those that changed the replica. It holds as many as there can be
    /// findings, and none above [`MAX_FILING_BYTES`].
    pub fn merge(&mut self, mut filings: Filings) -> Filings {
        filings.retain(|id, filing| {
            self.erasures.filter_filing(filing);
            self.merge_one(*id, filing)
        });
        filings
    }

    /// Merges one filing, and returns whether it changed the replica.
    fn merge_one(&mut self, id: FindingId, filing: &Filing) -> bool {
        let known = self.all.get(&id);
        if known.is_none() && self.all.len() >= MAX_RECORDS {
            return false;
        }

        let mut merged = known.cloned().unwrap_or_default();
        if !merged.join(filing) || merged.weight() > MAX_FILING_BYTES {
            return false;
        }

        self.remove(id);
        let hash = hash_bytes(&encode(id, &merged));
        self.toggle(id, hash);
        self.hashes.insert(id, hash);
        self.all.insert(id, merged);
        self.changed.insert(id);
        true
    }

    /// Merges filings from this node's analysis, which [`Self::take_unsent`] then returns.
    pub fn record(&mut self, filings: Filings) {
        let changed = self.merge(filings);
        self.unsent.extend(changed.into_keys());
    }

    pub fn take_unsent(&mut self) -> Filings {
        let unsent = std::mem::take(&mut self.unsent);
        self.select(unsent)
    }

    /// Returns the IDs of the filings that changed since the last call.
    pub fn take_changed(&mut self) -> BTreeSet<FindingId> {
        std::mem::take(&mut self.changed)
    }

    /// Like [`Self::take_changed`] for the incidents, which must also learn of removals.
    pub fn take_feed(&mut self) -> BTreeSet<FindingId> {
        self.feed.take(self.all.keys().copied())
    }

    /// Sets the filter for all filings that are merged from now on.
    pub fn set_erasures(&mut self, erasures: Arc<Erasures>) {
        self.erasures = erasures;
    }

    /// Applies the filter to the filings of a bucket.
    pub fn erase(&mut self, bucket: u8) {
        let changed = |(id, filing): (&FindingId, &Filing)| {
            let mut kept = filing.clone();
            self.erasures.filter_filing(&mut kept);
            (kept != *filing).then_some((*id, kept))
        };
        let kept: Filings = self.bucket(bucket).filter_map(changed).collect();

        // A merge only adds, so the unfiltered filings have to be removed first.
        for id in kept.keys() {
            self.remove(*id);
        }
        self.merge(kept);
    }

    pub fn remove(&mut self, id: FindingId) {
        self.changed.remove(&id);
        self.feed.note(id);
        self.all.remove(&id);
        if let Some(hash) = self.hashes.remove(&id) {
            self.toggle(id, hash);
        }
    }

    /// Adds a hash to its bucket's digest, or removes it. With XOR, both are the same operation.
    fn toggle(&mut self, id: FindingId, hash: u64) {
        self.digests[(id.0 >> BUCKET_SHIFT) as usize] ^= hash;
    }
}

/// Returns the bytes from which a filing's hash is computed, in format 1.
fn encode(id: FindingId, filing: &Filing) -> Vec<u8> {
    // Encoding fails only at the codec's size limit, which is far above `MAX_FILING_BYTES`.
    codec::encode(1, &(id.0, filing)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::Timestamp;

    fn named(id: u128, at: i64, name: &str) -> Filings {
        let host_name = Some((Timestamp::from_micros(at), name.into()));
        [(FindingId(id), Filing { host_name, ..Filing::default() })].into()
    }

    #[test]
    fn digests_depend_only_on_the_contents() {
        let changes = [named(1, 5, "late"), named(1, 2, "early"), named(u128::MAX, 1, "other")];
        let (mut one, mut other) = (FilingReplica::default(), FilingReplica::default());
        changes.iter().for_each(|it| _ = one.merge(it.clone()));
        changes.iter().rev().for_each(|it| _ = other.merge(it.clone()));
        assert_eq!((one.all(), one.digests()), (other.all(), other.digests()));
        assert_eq!(one.select([FindingId(1)]), changes[1]);
        assert_eq!(one.bucket(u8::MAX).count(), 1);
        [1, u128::MAX].into_iter().for_each(|id| one.remove(FindingId(id)));
        assert_eq!(one.digests(), FilingReplica::default().digests());
    }
}
