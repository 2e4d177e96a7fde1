//! Walks nested objects without building them, for a format that flattens them in its own way.
//!
//! The limits are those of a full parse. `None` means that the caller must fall back to one, which
//! either accepts the record or explains its defect.

use super::{MAX_RESERVED_FIELDS, Reader};
use crate::limits::{MAX_JSON_DEPTH, MAX_JSON_MEMBERS, MAX_JSON_NAME_BYTES};
use domain::event::Value;

/// A member whose value is next in the text. It must be read exactly once.
pub(crate) struct Member<'r, 'a> {
    pub(crate) name: &'a str,
    reader: &'r mut Reader<'a>,
    depth: usize,
    /// The total length of this name and the enclosing ones.
    prefix_len: usize,
}

impl<'a> Reader<'a> {
    /// Returns the number of fields for which to reserve room when the record is flattened.
    pub(crate) fn estimated_fields(&self) -> usize {
        // There is one more member than commas, and a format may add another field.
        let estimate = memchr::memchr_iter(b',', self.rest()).count() + 2;
        estimate.min(MAX_RESERVED_FIELDS)
    }

    /// Reads the whole text as an object, and passes each of its members to `visit`.
    pub(crate) fn walk(mut self, visit: impl FnMut(Member<'_, 'a>) -> Option<()>) -> Option<()> {
        Member { name: "", reader: &mut self, depth: 0, prefix_len: 0 }.walk(visit)?;
        // Arrays that are written one element per line have a trailing comma.
        self.expect(b',');
        self.peek().is_none().then_some(())
    }
}

impl<'a> Member<'_, 'a> {
    #[inline(always)]
    pub(crate) fn is_object(&self) -> bool {
        self.reader.rest().first() == Some(&b'{')
    }

    #[inline(always)]
    pub(crate) fn value(self) -> Option<Value> {
        self.reader.value(self.depth, self.prefix_len)
    }

    /// Validates the value, without copying a plain string.
    pub(crate) fn skip(self) -> Option<()> {
        if self.reader.string().is_none() {
            self.value()?;
        }
        Some(())
    }

    /// Passes each member of this object to `visit`. Fails at a name with escapes.
    #[inline(always)]
    pub(crate) fn walk(self, mut visit: impl FnMut(Member<'_, 'a>) -> Option<()>) -> Option<()> {
        let reader = self.reader;
        reader.expect(b'{')?;
        if reader.expect(b'}').is_some() {
            return Some(());
        }

        loop {
            reader.peek(); // Skips whitespace.
            let name = reader.string()?;
            let prefix_len = self.prefix_len + name.len();
            reader.members += 1;
            reader.name_bytes += prefix_len;
            if self.depth >= MAX_JSON_DEPTH
                || reader.members > MAX_JSON_MEMBERS
                || reader.name_bytes > MAX_JSON_NAME_BYTES
            {
                return None;
            }

            reader.expect(b':')?;
            reader.peek()?;
            visit(Member { name, reader: &mut *reader, depth: self.depth + 1, prefix_len })?;
            if reader.expect(b',').is_none() {
                return reader.expect(b'}');
            }
        }
    }
}
