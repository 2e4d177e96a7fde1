//! A Bloom filter of field names, which avoids comparing every name with every other.

#[derive(Default)]
pub(crate) struct NameSet([u64; 32]);

impl NameSet {
    /// Adds `name`, and returns whether it may have been present.
    #[inline]
    pub(crate) fn insert(&mut self, name: &str) -> bool {
        let (word, bit) = Self::position(name);
        let before = self.0[word];
        self.0[word] |= bit;
        before & bit != 0
    }

    #[inline]
    pub(crate) fn may_contain(&self, name: &str) -> bool {
        let (word, bit) = Self::position(name);
        self.0[word] & bit != 0
    }

    /// Hashes only the length and both ends, which tell most names of a record apart.
    #[inline]
    fn position(name: &str) -> (usize, u64) {
        let bytes = name.as_bytes();
        let ends = match bytes.first_chunk().zip(bytes.last_chunk()) {
            Some((first, last)) => {
                u64::from(u32::from_le_bytes(*first)) << 32 | u64::from(u32::from_le_bytes(*last))
            }
            None => bytes.iter().fold(0, |all, byte| all << 8 | u64::from(*byte)),
        };
        let hash = (ends ^ (bytes.len() as u64) << 28).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 53;
        (hash as usize / 64, 1 << (hash % 64))
    }
}
