//! Two-level set digests. Equal sets have equal digests, and unequal digests locate the difference.
//!
//! The leading bits of an id select one of 256 partitions and one of its 256 buckets. A bucket's
//! digest is the XOR of its records' keyed hashes, so a write costs two operations regardless of
//! the set's size. Keying makes it harder to craft different sets with equal digests; see
//! [`derive_key`] for the limits.

use domain::FindingId;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

/// Number of partitions, and of buckets per partition. With a million records, a bucket holds
/// fifteen. The partition digests take 2 KiB.
pub const FANOUT: usize = 256;

// An id's first byte is its partition, and the second its bucket.
const PARTITION_SHIFT: u32 = 120;
const BUCKET_SHIFT: u32 = 112;

/// The key of a cluster's digests; see [`derive_key`].
pub type DigestKey = [u8; 32];

/// Derives the digest key from the cluster name.
///
/// The key is **not secret**, because cluster names appear in certificates. An attacker that knows
/// it and controls names in logs could, with effort, craft two record sets with the same digest.
/// Anti-entropy would then miss the difference, although pushed updates would still arrive.
/// Distributing, storing and rotating a secret key would cost more than this risk justifies.
pub fn derive_key(cluster: &str) -> DigestKey {
    blake3::derive_key("watchfire 2026-11 digests of replicated threats", cluster.as_bytes())
}

/// The address of a bucket.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct BucketId {
    pub partition: u8,
    pub bucket: u8,
}

impl BucketId {
    /// Returns the bucket of an id. Ids are hashes, so their leading bits are uniform.
    pub const fn from_id(id: FindingId) -> Self {
        Self { partition: (id.0 >> PARTITION_SHIFT) as u8, bucket: (id.0 >> BUCKET_SHIFT) as u8 }
    }

    /// Returns the lowest id in the bucket.
    pub const fn first(self) -> FindingId {
        FindingId(
            (self.partition as u128) << PARTITION_SHIFT | (self.bucket as u128) << BUCKET_SHIFT,
        )
    }

    /// Returns the highest id in the bucket.
    pub const fn last(self) -> FindingId {
        FindingId(self.first().0 | ((1 << BUCKET_SHIFT) - 1))
    }
}

/// Returns the keyed hash of a record's canonical bytes.
pub fn hash_record(key: &DigestKey, bytes: &[u8]) -> u64 {
    let hash = blake3::keyed_hash(key, bytes);
    let mut first = [0; 8];
    first.copy_from_slice(&hash.as_bytes()[..8]);
    u64::from_le_bytes(first)
}

/// The bucket digests of a partition that was never written.
const EMPTY_BUCKETS: &[u64; FANOUT] = &[0; FANOUT];

/// The digests of a set.
#[derive(Clone, Debug, SmartDefault)]
pub struct Digests {
    /// Allocated per partition on first write, because all of them together take 512 KiB.
    #[default(vec![None; FANOUT])]
    buckets: Vec<Option<Box<[u64; FANOUT]>>>,
    #[default([0; FANOUT])]
    partitions: [u64; FANOUT],
}

impl PartialEq for Digests {
    fn eq(&self, other: &Self) -> bool {
        // An emptied partition equals one that was never allocated.
        let same = |partition| self.buckets(partition) == other.buckets(partition);
        self.partitions == other.partitions && (0..=u8::MAX).all(same)
    }
}

impl Eq for Digests {}

impl Digests {
    /// Adds or removes a record's hash. With XOR, both are the same operation.
    pub fn toggle(&mut self, bucket_id: BucketId, hash: u64) {
        let buckets = self.buckets[usize::from(bucket_id.partition)]
            .get_or_insert_with(|| Box::new([0; FANOUT]));
        buckets[usize::from(bucket_id.bucket)] ^= hash;
        self.partitions[usize::from(bucket_id.partition)] ^= hash;
    }

    pub const fn partitions(&self) -> &[u64; FANOUT] {
        &self.partitions
    }

    pub fn buckets(&self, partition: u8) -> &[u64; FANOUT] {
        self.buckets[usize::from(partition)].as_deref().unwrap_or(EMPTY_BUCKETS)
    }

    /// Returns the digest of the whole set.
    pub fn root(&self) -> u64 {
        self.partitions.iter().fold(0, |root, partition| root ^ partition)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn id_is_within_its_bucket_range(id: u128) {
            let bucket_id = BucketId::from_id(FindingId(id));
            prop_assert!((bucket_id.first()..=bucket_id.last()).contains(&FindingId(id)));
            prop_assert_eq!(BucketId::from_id(bucket_id.first()), bucket_id);
            prop_assert_eq!(BucketId::from_id(bucket_id.last()), bucket_id);
        }
    }

    #[test]
    fn toggling_twice_restores_digests() {
        let mut digests = Digests::default();
        let bucket_id = BucketId { partition: 3, bucket: 250 };
        digests.toggle(bucket_id, 77);
        assert_eq!(
            (digests.partitions()[3], digests.buckets(3)[250], digests.root()),
            (77, 77, 77)
        );
        digests.toggle(bucket_id, 77);
        assert_eq!(digests, Digests::default());
        assert_ne!(hash_record(&[0; 32], b"x"), hash_record(&[1; 32], b"x"));
    }
}
