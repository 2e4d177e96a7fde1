//! A JSON reader that produces an event's values directly.
//!
//! Unlike serde, it knows where in the record a string is, so it can leave a long one there and
//! unescape it only on demand. It does not explain invalid input, but returns `None`.

mod walk;

pub(crate) use walk::Member;

use super::{ExpectedName, Fields, escapes};
use crate::error::Error;
use crate::limits::{MAX_JSON_DEPTH, MAX_JSON_MEMBERS, MAX_JSON_NAME_BYTES};
use crate::number::Decimal;
use crate::raw_record::RawRecord;
use domain::Text;
use domain::event::{FieldText, Value};

/// The most fields for which room is reserved. Commas inside values inflate the estimate.
const MAX_RESERVED_FIELDS: usize = 64;

/// The room that is reserved for the dotted names of a flattened object.
const RESERVED_PREFIX_BYTES: usize = 64;

/// The treatment of nested objects.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Nesting {
    Keep,
    /// Their members get dotted names. Lists are left unchanged.
    Flatten,
}

pub(crate) struct Reader<'a> {
    record: RawRecord<'a>,
    at: usize,
    /// The members of the open objects, so that each nested one is allocated at its final size.
    stack: Fields,
    /// The names of the open objects that are flattened, each followed by a dot.
    prefix: String,
    /// The number of members read so far, on all levels.
    members: usize,
    /// The total length of their names, each with the names of its enclosing objects.
    name_bytes: usize,
    exceeded_limit: Option<Error>,
}

impl<'a> Reader<'a> {
    #[inline]
    pub(crate) fn new(text: &'a str) -> Self {
        Self {
            record: RawRecord::new(text),
            at: 0,
            stack: Vec::new(),
            prefix: String::new(),
            members: 0,
            name_bytes: 0,
            exceeded_limit: None,
        }
    }

    /// Reads the whole text as an object. The error is the exceeded limit, or `None` if the text is
    /// invalid.
    pub(super) fn record(mut self, nesting: Nesting) -> Result<Fields, Option<Error>> {
        self.stack.reserve_exact(self.estimated_fields());

        // The top-level object is at depth 0, and has no enclosing names.
        match self.push_members(0, 0, nesting) {
            Some(()) if self.peek().is_none() => Ok(self.stack),
            _ => Err(self.exceeded_limit),
        }
    }

    /// Reads the whole text as one value that is `depth` levels down.
    pub(super) fn document(mut self, depth: usize) -> Option<Value> {
        self.value(depth, 0).filter(|_| self.peek().is_none())
    }

    /// Reads an object onto the stack. `prefix_len` is the total length of the enclosing names. It
    /// counts towards a limit, because flattening repeats these names for every member.
    fn push_members(&mut self, depth: usize, prefix_len: usize, nesting: Nesting) -> Option<()> {
        self.expect(b'{')?;
        if self.expect(b'}').is_some() {
            return Some(());
        }
        if depth >= MAX_JSON_DEPTH {
            return self.exceed(Error::Depth);
        }

        loop {
            self.peek(); // Skips whitespace.
            match self.string() {
                Some(name) => self.push_member(name, depth, prefix_len, nesting)?,
                None => self.push_escaped_member(depth, prefix_len, nesting)?,
            }
            if self.expect(b',').is_none() {
                return self.expect(b'}');
            }
        }
    }

    /// Reads a member whose name has escapes.
    #[cold]
    fn push_escaped_member(
        &mut self,
        depth: usize,
        prefix_len: usize,
        nesting: Nesting,
    ) -> Option<()> {
        let name = self.field_text()?;
        self.push_member(&name, depth, prefix_len, nesting)
    }

    /// Reads the colon and the value that follow `name`.
    #[inline(always)]
    fn push_member(
        &mut self,
        name: &str,
        depth: usize,
        prefix_len: usize,
        nesting: Nesting,
    ) -> Option<()> {
        let name_bytes = prefix_len + name.len();
        self.members += 1;
        self.name_bytes += name_bytes;
        if self.members > MAX_JSON_MEMBERS {
            return self.exceed(Error::Members);
        } else if self.name_bytes > MAX_JSON_NAME_BYTES {
            return self.exceed(Error::Names);
        }

        self.expect(b':')?;
        if nesting == Nesting::Flatten && self.peek()? == b'{' {
            return self.push_flattened(name, depth + 1, name_bytes);
        }

        let value = self.value(depth + 1, name_bytes)?;
        let name = if nesting == Nesting::Keep { name.into() } else { self.dotted(name) };
        self.stack.push((name, value));
        Some(())
    }

    /// Reads the members of the object `name` onto the stack, under dotted names.
    fn push_flattened(&mut self, name: &str, depth: usize, prefix_len: usize) -> Option<()> {
        let outer_len = self.prefix.len();
        let field_count = self.stack.len();

        self.prefix.reserve(RESERVED_PREFIX_BYTES);
        self.prefix.extend([name, "."]);
        self.push_members(depth, prefix_len, Nesting::Flatten)?;
        self.prefix.truncate(outer_len);

        // An empty object would otherwise leave no field.
        if self.stack.len() == field_count {
            let name = self.dotted(name);
            self.stack.push((name, Value::Map(Vec::new())));
        }
        Some(())
    }

    /// Returns `name` behind the names of the open objects.
    #[inline(always)]
    fn dotted(&mut self, name: &str) -> Text {
        let outer_len = self.prefix.len();
        if outer_len == 0 {
            return name.into();
        }

        self.prefix.push_str(name);
        let dotted = self.prefix.as_str().into();
        self.prefix.truncate(outer_len);
        dotted
    }

    /// Notes the limit that was exceeded, and fails.
    #[cold]
    fn exceed<T>(&mut self, limit: Error) -> Option<T> {
        self.exceeded_limit = Some(limit);
        None
    }

    #[inline(always)]
    fn value(&mut self, depth: usize, prefix_len: usize) -> Option<Value> {
        match self.peek()? {
            b'"' => self.field_text().map(Value::Text),
            b'[' => self.list(depth).map(Value::List),
            b'{' => {
                let start = self.stack.len();
                self.push_members(depth, prefix_len, Nesting::Keep)?;
                Some(Value::Map(self.stack.split_off(start)))
            }
            _ => self.literal(),
        }
    }

    fn list(&mut self, depth: usize) -> Option<Vec<Value>> {
        if depth >= MAX_JSON_DEPTH {
            return self.exceed(Error::Depth);
        }

        self.expect(b'[')?;
        let mut items = Vec::new();
        if self.expect(b']').is_some() {
            return Some(items);
        }

        loop {
            // Objects in lists are never flattened, so their names have no prefix.
            items.push(self.value(depth + 1, 0)?);
            if self.expect(b',').is_none() {
                return self.expect(b']').map(|()| items);
            }
        }
    }

    /// Reads a string, and validates its escapes.
    #[inline(always)]
    fn field_text(&mut self) -> Option<FieldText> {
        self.expect(b'"')?;
        let bytes = self.record.text.as_bytes();
        let start = self.at;

        let mut end = start;
        // The number of bytes by which unescaping shortens the string.
        let mut saved = 0;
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
        match saved {
            0 => self.record.verbatim(start..end),
            _ => self.record.escaped(start..end, escapes::unescape, end - start - saved),
        }
    }

    /// Reads a number, a boolean or null.
    #[inline(always)]
    fn literal(&mut self) -> Option<Value> {
        let (value, length) = match self.rest() {
            [b't', b'r', b'u', b'e', ..] => (Value::Bool(true), 4),
            [b'f', b'a', b'l', b's', b'e', ..] => (Value::Bool(false), 5),
            [b'n', b'u', b'l', b'l', ..] => (Value::Null, 4),
            _ => match self.decimal() {
                Some(number) if number.decimals == 0 => {
                    (Value::Int(number.mantissa as i64), number.length)
                }
                Some(number) if let Some(float) = number.to_f64() => {
                    (Value::Float(float), number.length)
                }
                _ => self.other_number()?,
            },
        };
        self.at += length;
        Some(value)
    }

    /// Returns the number at this position without advancing, unless it has a sign or an exponent.
    #[inline(always)]
    fn decimal(&self) -> Option<Decimal> {
        let rest = self.rest();
        Decimal::read(rest).filter(|number| !matches!(rest.get(number.length), Some(b'e' | b'E')))
    }

    /// Returns a signed, long or exponential number and its length. An integer above `i64::MAX`
    /// becomes text, which keeps all of its digits.
    #[cold]
    fn other_number(&self) -> Option<(Value, usize)> {
        let is_part = |byte: &&u8| matches!(byte, b'0'..=b'9' | b'-' | b'+' | b'.' | b'e' | b'E');
        let length = self.rest().iter().take_while(is_part).count();
        let number: serde_json::Number = serde_json::from_slice(&self.rest()[..length]).ok()?;

        let value = match number.as_i64() {
            Some(integer) => Value::Int(integer),
            None if number.is_u64() => Value::Text(number.to_string().into()),
            None => Value::Float(number.as_f64()?),
        };
        Some((value, length))
    }

    /// Skips whitespace and returns the next byte.
    #[inline(always)]
    fn peek(&mut self) -> Option<u8> {
        loop {
            match *self.record.text.as_bytes().get(self.at)? {
                b' ' | b'\t' | b'\r' | b'\n' => self.at += 1,
                byte => return Some(byte),
            }
        }
    }

    /// Consumes `byte` if it is the next one after any whitespace.
    #[inline(always)]
    fn expect(&mut self, byte: u8) -> Option<()> {
        let is_next =
            self.record.text.as_bytes().get(self.at) == Some(&byte) || self.peek()? == byte;
        if !is_next {
            return None;
        }
        self.at += 1;
        Some(())
    }

    #[inline(always)]
    fn rest(&self) -> &'a [u8] {
        &self.record.text.as_bytes()[self.at..]
    }
}

/// Reads a flat object without whitespace one member at a time, for a format that knows which names
/// to expect. The methods for one kind of value return `None`, without advancing, for another.
impl<'a> Reader<'a> {
    /// Returns whether all members have been read, and nothing follows the object.
    pub(crate) fn is_complete(&self) -> bool {
        self.at > 0 && self.rest() == b"}"
    }

    /// Reads the next name if it is `name`.
    #[inline(always)]
    pub(crate) fn accept_name(&mut self, name: &ExpectedName) -> bool {
        let separator = if self.at == 0 { b'{' } else { b',' };
        let Some((&first, rest)) = self.rest().split_first() else { return false };

        let is_next = first == separator && name.is_at_start_of(rest);
        if is_next {
            self.at += 1 + name.written_len();
        }
        is_next
    }

    #[inline(always)]
    pub(crate) fn boolean(&mut self) -> Option<bool> {
        let (flag, length) = match self.rest() {
            rest if rest.starts_with(b"true") => (true, 4),
            rest if rest.starts_with(b"false") => (false, 5),
            _ => return None,
        };
        self.at += length;
        Some(flag)
    }

    /// Reads an unsigned number that has a decimal point and no exponent.
    #[inline(always)]
    pub(crate) fn fraction(&mut self) -> Option<f64> {
        let number = self.decimal().filter(|number| number.decimals > 0)?;
        let float = number.to_f64()?;
        self.at += number.length;
        Some(float)
    }

    /// Reads a string without escapes.
    #[inline(always)]
    pub(crate) fn string(&mut self) -> Option<&'a str> {
        let content = self.rest().strip_prefix(b"\"")?;
        let length = find_special(content).filter(|at| content[*at] == b'"')?;
        self.at += length + 2;
        Some(&self.record.text[self.at - 1 - length..self.at - 1])
    }

    #[inline(always)]
    pub(crate) fn integer(&mut self) -> Option<u64> {
        let number = self.decimal().filter(|number| number.decimals == 0)?;
        self.at += number.length;
        Some(number.mantissa)
    }

    /// Reads any scalar, or a list of scalars.
    #[inline]
    pub(crate) fn flat_value(&mut self) -> Option<Value> {
        // `accept_name` counts no members, so any counted one is in an object inside the value.
        self.value(1, 0).filter(|value| self.members == 0 && !matches!(value, Value::Map(_)))
    }
}

/// Returns whether JSON cannot hold `text` without escapes.
pub(crate) fn needs_escapes(text: &str) -> bool {
    find_special(text.as_bytes()).is_some()
}

/// Returns the position of the first quote, backslash or control character, eight bytes at a time.
#[inline(always)]
pub(super) fn find_special(bytes: &[u8]) -> Option<usize> {
    let splat = |byte| u64::from_le_bytes([byte; 8]);
    // Sets the high bit of each byte below `limit`. A borrow can mark a byte wrongly only after one
    // that is marked rightly.
    let mark_below = |word: u64, limit| word.wrapping_sub(splat(limit)) & !word;

    let (words, tail) = bytes.as_chunks::<8>();
    for (index, word) in words.iter().enumerate() {
        let word = u64::from_le_bytes(*word);
        let quotes = mark_below(word ^ splat(b'"'), 1);
        let backslashes = mark_below(word ^ splat(b'\\'), 1);
        let controls = mark_below(word, b' ');

        let marks = (quotes | backslashes | controls) & splat(0x80);
        if marks != 0 {
            return Some(8 * index + marks.trailing_zeros() as usize / 8);
        }
    }

    let in_tail = tail.iter().position(|byte| matches!(byte, b'"' | b'\\' | ..b' '))?;
    Some(8 * words.len() + in_tail)
}
