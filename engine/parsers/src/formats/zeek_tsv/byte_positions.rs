//! Finds the separators in a row.

/// An iterator over the positions of a byte, which scans eight bytes at a time (SWAR). Cells are so
/// short that one `memchr` call per cell would cost more than the search.
pub(super) struct BytePositions<'a> {
    line: &'a [u8],
    /// The byte, repeated eight times. XOR with it turns each match into a zero byte.
    pattern: u64,
    /// The matches among the eight bytes before `next`, as the high bit of each byte.
    matches: u64,
    next: usize,
}

impl<'a> BytePositions<'a> {
    pub(super) fn new(byte: u8, line: &'a [u8]) -> Self {
        Self { line, pattern: u64::from(byte) * LOW_BITS, matches: 0, next: 0 }
    }
}

/// The lowest bit of each of eight bytes.
const LOW_BITS: u64 = 0x0101_0101_0101_0101;

impl Iterator for BytePositions<'_> {
    type Item = usize;

    #[inline(always)]
    fn next(&mut self) -> Option<usize> {
        while self.matches == 0 {
            let rest = self.line.get(self.next..).filter(|rest| !rest.is_empty())?;
            let word = match rest.first_chunk::<8>() {
                Some(eight) => u64::from_le_bytes(*eight) ^ self.pattern,
                None => {
                    let mut eight = [0; 8];
                    eight[..rest.len()].copy_from_slice(rest);
                    // Mask the padding, so that it cannot match any byte.
                    (u64::from_le_bytes(eight) ^ self.pattern) | u64::MAX << (8 * rest.len())
                }
            };

            // Adding 0x7f to a byte's low seven bits sets its high bit unless they are all zero,
            // and never carries into the next byte. After the negation, only zero bytes have it.
            let low = LOW_BITS * 0x7f;
            self.matches = !(((word & low) + low) | word | low);
            self.next += 8;
        }

        let at = self.next - 8 + self.matches.trailing_zeros() as usize / 8;
        // Clears the lowest bit, which is this match.
        self.matches &= self.matches - 1;
        Some(at)
    }
}
