//! A Bloom filter of field names, which avoids comparing every name with every other.

const INDEX_BITS: u32 = 11;
const WORDS: usize = (1 << INDEX_BITS) / 64;

/// The multiplier of Fibonacci hashing: 2^64 divided by the golden ratio.
const MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;

#[derive(Default)]
pub(crate) struct NameSet([u64; WORDS]);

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
    ///
    /// Returns the index of a word, and the mask of the name's bit in it.
    #[inline]
    fn position(name: &str) -> (usize, u64) {
        let bytes = name.as_bytes();
        let ends = match bytes.first_chunk().zip(bytes.last_chunk()) {
            Some((first, last)) => {
                u64::from(u32::from_le_bytes(*first)) << 32 | u64::from(u32::from_le_bytes(*last))
            }
            None => bytes.iter().fold(0, |all, byte| all << 8 | u64::from(*byte)),
        };

        let key = ends ^ ((bytes.len() as u64) << 28);
        let index = key.wrapping_mul(MULTIPLIER) >> (u64::BITS - INDEX_BITS);
        (index as usize / 64, 1 << (index % 64))
    }
}
