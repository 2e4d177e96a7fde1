//! The text of an untyped field, which may stay in its raw record until it is read.

use crate::Text;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::ops::{Deref, Range};
use std::sync::{Arc, OnceLock};

/// A string that is either owned or a part of a raw record, which the fields of an event share.
///
/// A clone is always owned, so state that retains one field does not retain the whole record.
pub struct FieldText(Repr);

enum Repr {
    Owned(Text),
    Verbatim(RecordSlice),
    Encoded(Box<Encoded>),
}

struct RecordSlice {
    record: Arc<str>,
    range: Range<u32>,
}

struct Encoded {
    source: RecordSlice,
    decode: fn(&str) -> Text,
    decoded_len: usize,
    decoded: OnceLock<Text>,
}

impl RecordSlice {
    #[inline]
    fn new(record: &Arc<str>, range: Range<usize>) -> Option<Self> {
        record.get(range.clone())?;
        let range = range.start.try_into().ok()?..range.end.try_into().ok()?;
        Some(Self { record: Arc::clone(record), range })
    }

    #[inline]
    fn as_str(&self) -> &str {
        &self.record[self.range.start as usize..self.range.end as usize]
    }
}

impl FieldText {
    /// Refers to `range` of `record`. Returns `None` if the range is invalid.
    #[inline]
    pub fn verbatim(record: &Arc<str>, range: Range<usize>) -> Option<Self> {
        Some(Self(Repr::Verbatim(RecordSlice::new(record, range)?)))
    }

    /// Like [`Self::verbatim`], for a range that `decode` turns into `decoded_len` bytes when the
    /// text is first read.
    pub fn encoded(
        record: &Arc<str>,
        range: Range<usize>,
        decode: fn(&str) -> Text,
        decoded_len: usize,
    ) -> Option<Self> {
        let source = RecordSlice::new(record, range)?;
        let encoded = Encoded { source, decode, decoded_len, decoded: OnceLock::new() };
        Some(Self(Repr::Encoded(Box::new(encoded))))
    }

    #[inline]
    pub fn as_str(&self) -> &str {
        match &self.0 {
            Repr::Owned(text) => text,
            Repr::Verbatim(slice) => slice.as_str(),
            Repr::Encoded(encoded) => {
                encoded.decoded.get_or_init(|| (encoded.decode)(encoded.source.as_str()))
            }
        }
    }

    #[inline]
    pub fn into_text(self) -> Text {
        if let Repr::Owned(text) = self.0 { text } else { self.as_str().into() }
    }

    /// Returns the length in bytes, without decoding the text.
    #[inline]
    pub fn len(&self) -> usize {
        match &self.0 {
            Repr::Owned(text) => text.len(),
            Repr::Verbatim(slice) => slice.range.len(),
            Repr::Encoded(encoded) => encoded.decoded_len,
        }
    }

    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

impl<T: Into<Text>> From<T> for FieldText {
    #[inline]
    fn from(text: T) -> Self {
        Self(Repr::Owned(text.into()))
    }
}

impl Deref for FieldText {
    type Target = str;

    #[inline]
    fn deref(&self) -> &str {
        self.as_str()
    }
}

impl Clone for FieldText {
    fn clone(&self) -> Self {
        self.as_str().into()
    }
}

impl PartialEq for FieldText {
    fn eq(&self, other: &Self) -> bool {
        self.as_str() == other.as_str()
    }
}

impl fmt::Debug for FieldText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.as_str().fmt(f)
    }
}

impl Serialize for FieldText {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self)
    }
}

impl<'de> Deserialize<'de> for FieldText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Text::deserialize(deserializer).map(Self::from)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    #[test]
    fn length_does_not_decode() {
        let text = FieldText::encoded(&"a%20b".into(), 0..5, |_| panic!("decoded"), 3).unwrap();
        assert_eq!(text.len(), 3);
    }

    #[test]
    fn all_representations_are_stored_as_plain_text() {
        fn stored(value: &impl Serialize) -> Vec<u8> {
            let mut bytes = Vec::new();
            codec::append(value, &mut bytes).unwrap();
            bytes
        }
        let record = "[a b] a%20b".into();
        let decode = |text: &str| text.replace("%20", " ").into();
        let encoded = FieldText::encoded(&record, 6..11, decode, 3).unwrap();
        for text in ["a b".into(), FieldText::verbatim(&record, 1..4).unwrap(), encoded] {
            assert_eq!(stored(&text), stored(&Text::from("a b")));
        }
    }

    #[test]
    fn clone_does_not_retain_the_record() {
        let record = "ä b".into();
        assert!(FieldText::verbatim(&record, 1..4).is_none(), "not at a character boundary");
        let clone = FieldText::verbatim(&record, 3..4).unwrap().clone();
        assert_eq!((clone.as_str(), Arc::strong_count(&record)), ("b", 1));
    }
}
