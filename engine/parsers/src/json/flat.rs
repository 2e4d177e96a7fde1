//! Reads the members of a flat, compact JSON object one at a time, without building a tree.
//!
//! It handles only what sensors write, and gives up on everything else, including all invalid
//! input. The caller then parses the record in full, which also yields the error message.

use super::{Json, ValueVisitor, escapes};
use crate::number::Decimal;
use domain::event::{FieldText, Value};
use serde::de::{DeserializeSeed, IgnoredAny};
use std::cell::Cell;
use std::sync::Arc;

/// The length from which a string stays in the record until it is read. Shorter ones are mostly
/// paths, which rules always read, and longer ones messages, which they rarely do.
const MIN_DEFERRED_BYTES: usize = 256;

/// A cursor in an object without nested objects. After each name, one of the methods must read the
/// value. They return `None`, without advancing, if the value is of another kind.
pub(crate) struct FlatObject<'a> {
    text: &'a str,
    at: usize,
    /// A copy of `text`, made for the first field that refers to it.
    shared: Option<Arc<str>>,
}

impl<'a> FlatObject<'a> {
    pub(crate) fn new(text: &'a str) -> Self {
        Self { text, at: 0, shared: None }
    }

    /// Returns whether all members have been read, and nothing follows the object.
    pub(crate) fn is_complete(&self) -> bool {
        self.at > 0 && self.rest() == b"}"
    }

    /// Reads the next name if it is `name`, which must not need escapes.
    #[inline(always)]
    pub(crate) fn accept_name(&mut self, name: &str) -> bool {
        let separator = if self.at == 0 { b'{' } else { b',' };
        let Some([first, b'"', found @ .., b'"', b':']) = self.rest().get(..name.len() + 4) else {
            return false;
        };
        let is_next = *first == separator && found == name.as_bytes();
        self.at += if is_next { name.len() + 4 } else { 0 };
        is_next
    }

    /// Reads the next name, which must not have escapes. A space may follow each separator.
    #[inline(always)]
    pub(crate) fn name(&mut self) -> Option<&'a str> {
        self.separator(if self.at == 0 { b'{' } else { b',' })?;
        let name = self.string()?;
        self.separator(b':').map(|()| name)
    }

    #[inline(always)]
    fn separator(&mut self, expected: u8) -> Option<()> {
        let rest = self.rest().strip_prefix(&[expected])?;
        self.at += 1 + usize::from(rest.first() == Some(&b' '));
        Some(())
    }

    /// Reads a scalar as an untyped field, but not an integer above `i64::MAX`.
    #[inline(always)]
    pub(crate) fn field(&mut self) -> Option<Value> {
        match self.rest().first()? {
            b'"' => self.field_text().map(Value::Text),
            b'{' | b'[' => None,
            _ => self.value().filter(|it| !matches!(it, Json::Big(_))).map(Json::into_value),
        }
    }

    /// Reads a string. A long one is not copied, but refers to the record.
    #[inline(always)]
    fn field_text(&mut self) -> Option<FieldText> {
        let (bytes, start) = (self.text.as_bytes(), self.at + 1);
        // `saved` is the number of bytes by which unescaping shortens the string.
        let (mut end, mut saved) = (start, 0);
        loop {
            end += find_special(bytes.get(end..)?)?;
            let (character, length) = match bytes[end] {
                b'"' => break,
                b'\\' => escapes::parse(&bytes[end..])?,
                _ => return None,
            };
            end += length;
            saved += length - character.len_utf8();
        }
        self.at = end + 1;
        let content = self.text.get(start..end)?;
        match (saved, content.len()) {
            (0, ..MIN_DEFERRED_BYTES) => Some(content.into()),
            (_, ..MIN_DEFERRED_BYTES) => Some(escapes::unescape(content).into()),
            (0, _) => FieldText::verbatim(self.shared(), start..end),
            (_, length) => {
                FieldText::encoded(self.shared(), start..end, escapes::unescape, length - saved)
            }
        }
    }

    fn shared(&mut self) -> &Arc<str> {
        self.shared.get_or_insert_with(|| self.text.into())
    }

    /// Reads a string without escapes.
    #[inline(always)]
    pub(crate) fn string(&mut self) -> Option<&'a str> {
        let content = self.rest().strip_prefix(b"\"")?;
        let length = find_special(content).filter(|at| content[*at] == b'"')?;
        self.at += length + 2;
        self.text.get(self.at - 1 - length..self.at - 1)
    }

    #[inline(always)]
    pub(crate) fn integer(&mut self) -> Option<u64> {
        let number = self.decimal().filter(|number| number.decimals == 0)?;
        self.at += number.length;
        Some(number.mantissa)
    }

    /// Reads any scalar, or a list of scalars.
    #[inline]
    pub(crate) fn value(&mut self) -> Option<Json<'a>> {
        let (value, length) = match self.rest() {
            [b't', b'r', b'u', b'e', ..] => (Json::Bool(true), 4),
            [b'f', b'a', b'l', b's', b'e', ..] => (Json::Bool(false), 5),
            _ => match self.decimal() {
                Some(it) if it.decimals == 0 => (Json::Int(it.mantissa as i64), it.length),
                Some(it) if let Some(n) = it.to_f64() => (Json::Float(n), it.length),
                _ => return self.other_value(),
            },
        };
        self.at += length;
        Some(value)
    }

    #[inline(always)]
    fn rest(&self) -> &'a [u8] {
        &self.text.as_bytes()[self.at..]
    }

    #[inline(always)]
    fn decimal(&self) -> Option<Decimal> {
        let rest = self.rest();
        Decimal::read(rest).filter(|it| matches!(rest.get(it.length), Some(b',' | b'}')))
    }

    #[cold]
    fn other_value(&mut self) -> Option<Json<'a>> {
        let mut reader = serde_json::Deserializer::from_str(self.text.get(self.at..)?);
        let (members, names) = (Cell::new(0), Cell::new(0));
        let visitor = ValueVisitor { depth: 1, prefix_len: 0, members: &members, names: &names };
        let value = visitor.deserialize(&mut reader).ok()?;
        let length = reader.into_iter::<IgnoredAny>().byte_offset();
        (members.get() == 0 && !matches!(value, Json::Map(_))).then(|| self.at += length)?;
        Some(value)
    }
}

/// Returns the position of the first quote, backslash or control character, eight bytes at a time.
#[inline(always)]
pub(super) fn find_special(bytes: &[u8]) -> Option<usize> {
    let splat = |byte| u64::from_le_bytes([byte; 8]);
    let (words, tail) = bytes.as_chunks::<8>();
    for (index, word) in words.iter().enumerate() {
        let word = u64::from_le_bytes(*word);
        // A borrow can mark a byte wrongly only after one that is marked rightly.
        let below = |word: u64, limit| word.wrapping_sub(splat(limit)) & !word;
        let marks =
            below(word ^ splat(b'"'), 1) | below(word ^ splat(b'\\'), 1) | below(word, b' ');
        if marks & splat(0x80) != 0 {
            return Some(8 * index + (marks & splat(0x80)).trailing_zeros() as usize / 8);
        }
    }
    let in_tail = tail.iter().position(|byte| matches!(byte, b'"' | b'\\' | ..b' '))?;
    Some(8 * words.len() + in_tail)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn members(text: &str) -> Option<crate::json::Fields<'_>> {
        let (mut object, mut members) = (FlatObject::new(text), Vec::new());
        while object.accept_name("name") {
            let plain = object.string().map(Json::cell);
            let plain = plain.or_else(|| object.integer().map(|n| Json::Int(n as i64)));
            members.push(("name".into(), plain.or_else(|| object.value())?));
        }
        object.is_complete().then_some(members)
    }

    #[test]
    fn sensor_records_are_read() {
        let text = ["1767600000.206722", r#""é\n""#, r#"[1,"x"]"#, "-1e3", "null", "true", "7"];
        let text = &format!("{{{}}}", text.map(|value| format!("\"name\":{value}")).join(","));
        assert_eq!(members(text), Some(crate::json::parse(text).unwrap()));
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(5_000))]
        #[test]
        fn result_is_that_of_the_full_parser(
            values in prop::collection::vec(prop_oneof![
                4 => "[0-9]{1,12}(\\.[0-9]{0,9})?",
                4 => r#""[a-zé]{0,12}(\\n|\\|\t|")?[a-z]{0,9}""#,
                1 => "[0-9]{15,22}|0\\.[0-9]{14,19}|-?[0-9](e-?[0-9]{1,3})?",
                1 => r#"true|false|null|truer|\[\]|\[1,"a"\]|\[\{"a":1\}\]|\{\}| 1|"#,
            ], 0..4),
            end in "\\}{1,2}|,\\}|\\} |",
        ) {
            let members_text: Vec<_> = values.iter().map(|it| format!("\"name\":{it}")).collect();
            let text = format!("{{{}{end}", members_text.join(","));
            if let Some(members) = members(&text) {
                prop_assert_eq!(crate::json::parse(&text).ok(), Some(members));
            }
        }
    }
}
