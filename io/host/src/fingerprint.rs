//! Identifies a byte range of a file by its content.

use serde::{Deserialize, Serialize};

/// Bytes fingerprinted before a shipped log's position. This covers whole lines, even in wide
/// tables whose last columns never change.
pub const END_BYTES: usize = 4 << 10;

/// The length and hash of a byte range in a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fingerprint {
    /// The length in bytes. An empty fingerprint matches anything.
    pub len: u32,
    /// The first half of the BLAKE3 hash.
    pub hash: [u8; 16],
}

impl Fingerprint {
    pub fn new(bytes: &[u8]) -> Self {
        let mut hash = [0; 16];
        hash.copy_from_slice(&blake3::hash(bytes).as_bytes()[..16]);
        Self { len: bytes.len() as u32, hash }
    }

    /// Fingerprints the last [`END_BYTES`] of `bytes`.
    pub fn from_tail(bytes: &[u8]) -> Self {
        Self::new(&bytes[bytes.len().saturating_sub(END_BYTES)..])
    }

    /// Returns whether `bytes` ends with the fingerprinted bytes.
    pub(crate) fn matches_end(&self, bytes: &[u8]) -> bool {
        let start = bytes.len().checked_sub(self.len as usize);
        self.len == 0 || start.is_some_and(|start| Self::new(&bytes[start..]) == *self)
    }

    /// Returns whether `bytes` starts with the fingerprinted bytes.
    pub fn matches_start(&self, bytes: &[u8]) -> bool {
        let head = bytes.get(..self.len as usize);
        self.len == 0 || head.is_some_and(|head| Self::new(head) == *self)
    }
}
