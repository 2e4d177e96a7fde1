//! Recognizes a known member name in JSON text. A call of `memcmp` costs more than comparing such a
//! short name, so its first bytes are compared as one integer.

const HEAD_BYTES: usize = size_of::<u128>();

/// A member name that a format expects in its records.
#[derive(Debug)]
pub(crate) struct ExpectedName {
    /// The name with its quotes and the colon.
    written: Box<[u8]>,
    /// The first bytes of `written`, padded with zeros.
    head: u128,
    /// The bits of `head` that are not padding.
    mask: u128,
}

impl ExpectedName {
    /// Prepares `name`, which must not need escapes.
    pub(crate) fn new(name: &str) -> Self {
        let written: Box<[u8]> = ["\"", name, "\":"].concat().into_bytes().into();
        let length = written.len().min(HEAD_BYTES);

        let mut head = [0; HEAD_BYTES];
        head[..length].copy_from_slice(&written[..length]);
        let mask = u128::MAX >> (8 * (HEAD_BYTES - length));
        Self { written, head: u128::from_le_bytes(head), mask }
    }

    /// Returns the length of the name with its quotes and the colon.
    pub(super) fn written_len(&self) -> usize {
        self.written.len()
    }

    #[inline(always)]
    pub(super) fn is_at_start_of(&self, text: &[u8]) -> bool {
        match text.first_chunk() {
            Some(&head) if u128::from_le_bytes(head) & self.mask != self.head => false,
            Some(_) if self.written.len() <= HEAD_BYTES => true,
            _ => text.starts_with(&self.written),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_of_any_length_matches_only_itself() {
        for length in 0..2 * HEAD_BYTES {
            let name = "n".repeat(length);
            let expected = ExpectedName::new(&name);
            let text = format!("\"{name}\":1234567890123456").into_bytes();

            for at in 0..text.len() {
                let is_after_name = at >= expected.written_len();
                assert_eq!(expected.is_at_start_of(&text[..at]), is_after_name);

                let mut changed = text.clone();
                changed[at] ^= 0x80;
                assert_eq!(expected.is_at_start_of(&changed), is_after_name);
            }
        }
    }
}
