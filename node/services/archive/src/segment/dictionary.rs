//! Gives each distinct text of a column a number, its *code*, so that later steps look at it once.

use std::collections::HashMap;

/// The code of the empty text, which is stored as null.
pub(super) const NULL: u32 = 0;

/// The distinct values below which reading the dictionary is as fast as a Bloom filter.
const MIN_FILTERED_VALUES: usize = 128;

pub(super) struct Dictionary<'a> {
    /// The text of each code.
    pub texts: Vec<&'a [u8]>,
    codes: HashMap<&'a [u8], u32, ahash::RandomState>,
    /// The latest code. Neighbors often repeat a text, which then needs no hashing.
    latest: u32,
}

impl Default for Dictionary<'_> {
    fn default() -> Self {
        Self { texts: vec![&[]], codes: HashMap::default(), latest: NULL }
    }
}

impl<'a> Dictionary<'a> {
    /// Returns the code of a text, and adds it if it is new.
    #[inline]
    pub fn code(&mut self, text: &'a [u8]) -> u32 {
        if text.is_empty() {
            return NULL;
        }
        if self.texts[self.latest as usize] != text {
            self.latest = *self.codes.entry(text).or_insert_with(|| {
                self.texts.push(text);
                self.texts.len() as u32 - 1
            });
        }
        self.latest
    }

    /// Returns whether searches could use a Bloom filter. It holds exact bytes, whereas they ignore
    /// case and accept any spelling of a number.
    pub fn suits_bloom_filter(&self) -> bool {
        let bytes = || self.texts.iter().copied().flatten();
        self.texts.len() > MIN_FILTERED_VALUES
            && bytes().all(|byte| byte.is_ascii() && !byte.is_ascii_uppercase())
            && !bytes().all(u8::is_ascii_digit)
    }
}
