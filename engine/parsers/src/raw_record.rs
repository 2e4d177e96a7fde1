//! The text of a record while it is parsed, from which its fields take their strings.

use domain::Text;
use domain::event::FieldText;
use std::ops::Range;
use std::sync::Arc;

/// The length from which a string stays in the record until it is read. Longer ones are mostly
/// messages, which rules rarely read. Leaving shorter ones there saves no time and costs memory.
const MIN_DEFERRED_BYTES: usize = 256;

pub(crate) struct RawRecord<'a> {
    pub(crate) text: &'a str,
    /// A copy of `text`, made for the first field that refers to it.
    shared: Option<Arc<str>>,
}

impl<'a> RawRecord<'a> {
    pub(crate) const fn new(text: &'a str) -> Self {
        Self { text, shared: None }
    }

    /// Returns the string in `range`, which has no escapes. Returns `None` beyond 4 GiB.
    #[inline(always)]
    pub(crate) fn verbatim(&mut self, range: Range<usize>) -> Option<FieldText> {
        match range.len() {
            ..MIN_DEFERRED_BYTES => Some(self.text[range].into()),
            _ => FieldText::verbatim(self.shared(), range),
        }
    }

    /// Returns the string in `range`, which `unescape` turns into `length` bytes.
    #[inline(always)]
    pub(crate) fn escaped(
        &mut self,
        range: Range<usize>,
        unescape: fn(&str) -> Text,
        length: usize,
    ) -> Option<FieldText> {
        match range.len() {
            ..MIN_DEFERRED_BYTES => Some(unescape(&self.text[range]).into()),
            _ => FieldText::encoded(self.shared(), range, unescape, length),
        }
    }

    fn shared(&mut self) -> &Arc<str> {
        self.shared.get_or_insert_with(|| self.text.into())
    }
}
