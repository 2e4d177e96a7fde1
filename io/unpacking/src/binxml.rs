//! Converts the binary XML of Windows event log records to JSON.
//!
//! A record references a template, stored once per chunk, and supplies the values for its
//! substitutions. The JSON matches common exports: an element's attributes are under `#attributes`,
//! and named data are members of `EventData`. Throughout this module, `None` means corrupt input.

use serde_json::{Map, Value as Json};
use std::cell::Cell;
use std::ops::Range;

/// The maximum nesting of elements and templates. Real records have about six levels.
const MAX_DEPTH: usize = 32;

/// The total size to which the records of one chunk may expand, which defeats templates that repeat
/// a value or include themselves. Typical chunks expand fivefold.
const MAX_EXPANDED_BYTES: usize = 8 << 20;

/// A decoder for the records of one chunk.
pub(crate) struct RecordDecoder<'a> {
    chunk: &'a [u8],
    budget: Cell<usize>,
}

/// A bounded read position within a chunk.
#[derive(Clone, Copy)]
struct ChunkCursor<'a> {
    chunk: &'a [u8],
    pos: usize,
    end: usize,
}

impl<'a> ChunkCursor<'a> {
    fn take(&mut self, bytes: usize) -> Option<&'a [u8]> {
        let end = self.pos.checked_add(bytes).filter(|end| *end <= self.end)?;
        let taken = self.chunk.get(self.pos..end)?;
        self.pos = end;
        Some(taken)
    }

    /// Splits off a cursor over the next `bytes` bytes.
    fn split(&mut self, bytes: usize) -> Option<Self> {
        let pos = self.pos;
        self.take(bytes)?;
        Some(Self { pos, end: self.pos, ..*self })
    }

    fn u8(&mut self) -> Option<u8> {
        self.take(1)?.first().copied()
    }

    fn u16(&mut self) -> Option<usize> {
        Some(unsigned(self.take(2)?) as usize)
    }

    fn u32(&mut self) -> Option<usize> {
        Some(unsigned(self.take(4)?) as usize)
    }

    /// Reads a length-prefixed UTF-16 string.
    fn text(&mut self) -> Option<String> {
        let units = self.u16()?;
        Some(utf16(self.take(units * 2)?))
    }
}

fn unsigned(bytes: &[u8]) -> u64 {
    bytes.iter().rev().fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}

fn utf16(bytes: &[u8]) -> String {
    let units = bytes.as_chunks::<2>().0.iter().map(|pair| u16::from_le_bytes(*pair));
    let mut text = String::with_capacity(bytes.len() / 2);
    text.extend(char::decode_utf16(units).map(|c| c.unwrap_or(char::REPLACEMENT_CHARACTER)));
    text
}

enum Substitution<'a> {
    Value(Json),
    Xml(ChunkCursor<'a>),
}

enum Item {
    Element(Element),
    Value(Json),
}

struct Element {
    name: String,
    attributes: Vec<(String, Vec<Item>)>,
    content: Vec<Item>,
}

impl<'a> RecordDecoder<'a> {
    pub const fn new(chunk: &'a [u8]) -> Self {
        Self { chunk, budget: Cell::new(MAX_EXPANDED_BYTES) }
    }

    /// Appends the record in the range `record` to `out` as a line of JSON.
    pub fn write(&self, record: Range<usize>, out: &mut Vec<u8>) -> Option<()> {
        let mut cursor = ChunkCursor { chunk: self.chunk, pos: record.start, end: record.end };
        let content = self.content(&mut cursor, None, 0)?;
        let event = Element { name: String::new(), attributes: Vec::new(), content }.json();
        let before = out.len();
        let written = event.is_object() && serde_json::to_writer(&mut *out, &event).is_ok();
        if !written {
            out.truncate(before);
            return None;
        }
        out.push(b'\n');
        Some(())
    }

    fn charge(&self, bytes: usize) -> Option<()> {
        self.budget.set(self.budget.get().checked_sub(bytes)?);
        Some(())
    }

    /// Parses the content of an element or stream. In a template, `values` fill the substitutions.
    fn content(
        &self,
        cursor: &mut ChunkCursor<'a>,
        values: Option<&[Substitution<'a>]>,
        depth: usize,
    ) -> Option<Vec<Item>> {
        let mut content = Vec::new();
        while depth < MAX_DEPTH && cursor.pos < cursor.end {
            self.charge(1)?;
            let token = cursor.u8()?;
            match token & !0x40 {
                0x00 | 0x04 => return Some(content),
                0x01 => content.push(Item::Element(self.element(token, cursor, values, depth)?)),
                0x0a => _ = self.name(cursor)?,
                0x0b => _ = cursor.text()?,
                0x0c => content.extend(self.instance(cursor, depth)?),
                0x0f => _ = cursor.take(3)?,
                token => content.extend(self.value(token, cursor, values, depth)?),
            }
        }
        (depth < MAX_DEPTH).then_some(content)
    }

    fn element(
        &self,
        token: u8,
        cursor: &mut ChunkCursor<'a>,
        values: Option<&[Substitution<'a>]>,
        depth: usize,
    ) -> Option<Element> {
        if values.is_some() {
            cursor.u16()?; // Dependency identifier.
        }
        cursor.u32()?;
        let name = self.name(cursor)?;
        if token & 0x40 != 0 {
            cursor.u32()?;
        }
        let mut attributes: Vec<(String, Vec<Item>)> = Vec::new();
        loop {
            self.charge(1)?;
            match cursor.u8()? & !0x40 {
                0x02 => {
                    let content = self.content(cursor, values, depth + 1)?;
                    return Some(Element { name, attributes, content });
                }
                0x03 => return Some(Element { name, attributes, content: Vec::new() }),
                0x06 => attributes.push((self.name(cursor)?, Vec::new())),
                token => {
                    attributes.last_mut()?.1.extend(self.value(token, cursor, values, depth)?);
                }
            }
        }
    }

    /// Parses a name reference. The name is stored inline at its first use.
    fn name(&self, cursor: &mut ChunkCursor<'a>) -> Option<String> {
        let offset = cursor.u32()?;
        let mut target = ChunkCursor { chunk: self.chunk, pos: offset, end: self.chunk.len() };
        target.take(6)?;
        let name = target.text()?;
        target.take(2)?;
        if offset == cursor.pos {
            cursor.pos = target.pos;
        }
        self.charge(name.len())?;
        Some(name)
    }

    fn value(
        &self,
        token: u8,
        cursor: &mut ChunkCursor<'a>,
        values: Option<&[Substitution<'a>]>,
        depth: usize,
    ) -> Option<Vec<Item>> {
        let text = match token {
            0x05 if cursor.u8()? == 0x01 => cursor.text()?,
            0x07 => cursor.text()?,
            0x08 => char::from_u32(cursor.u16()? as u32)?.to_string(),
            0x09 => match self.name(cursor)?.as_str() {
                "lt" => "<".to_owned(),
                "gt" => ">".to_owned(),
                "amp" => "&".to_owned(),
                "quot" => "\"".to_owned(),
                "apos" => "'".to_owned(),
                other => format!("&{other};"),
            },
            0x0d | 0x0e => {
                let number = cursor.u16()?;
                cursor.u8()?;
                return match values?.get(number)? {
                    Substitution::Xml(xml) => self.content(&mut { *xml }, None, depth + 1),
                    Substitution::Value(value) => {
                        self.charge(value.as_str().map_or(8, str::len))?;
                        Some(vec![Item::Value(value.clone())])
                    }
                };
            }
            _ => return None,
        };
        self.charge(text.len())?;
        Some(vec![Item::Value(text.into())])
    }

    fn instance(&self, cursor: &mut ChunkCursor<'a>, depth: usize) -> Option<Vec<Item>> {
        cursor.take(5)?;
        let offset = cursor.u32()?;
        let mut template = ChunkCursor { chunk: self.chunk, pos: offset, end: self.chunk.len() };
        template.take(20)?;
        let size = template.u32()?;
        let mut template = template.split(size)?;
        if offset == cursor.pos {
            cursor.pos = template.end;
        }
        let count = cursor.u32()?;
        let kinds = cursor.take(count.checked_mul(4)?)?;
        let mut values = Vec::new();
        for [low, high, kind, _] in kinds.as_chunks::<4>().0 {
            let part = cursor.split(u16::from_le_bytes([*low, *high]).into())?;
            self.charge(part.end - part.pos)?;
            values.push(match kind {
                0x21 => Substitution::Xml(part),
                _ => Substitution::Value(json(*kind, &part.chunk[part.pos..part.end])),
            });
        }
        self.content(&mut template, Some(&values), depth + 1)
    }
}

fn json(kind: u8, bytes: &[u8]) -> Json {
    let each = |size: usize| {
        Json::Array(bytes.chunks_exact(size).map(|one| json(kind & 0x7f, one)).collect())
    };
    match (kind, bytes.len()) {
        (0x01, _) => utf16(bytes).trim_end_matches('\0').into(),
        (0x02, _) => bytes.iter().map(|b| char::from(*b)).collect::<String>().into(),
        (0x03 | 0x05 | 0x07 | 0x09, 1..=8) => {
            let unused = 64 - 8 * bytes.len() as u32;
            ((unsigned(bytes) << unused) as i64 >> unused).into()
        }
        (0x04 | 0x06 | 0x08 | 0x0a | 0x10, 1..=8) => unsigned(bytes).into(),
        (0x0b, 4) => f32::from_bits(unsigned(bytes) as u32).into(),
        (0x0c, 8) => f64::from_bits(unsigned(bytes)).into(),
        (0x0d, 1..=8) => (unsigned(bytes) != 0).into(),
        (0x0f, 16) => guid(bytes).into(),
        (0x11, 8) => file_time(unsigned(bytes)),
        (0x12, 16) => system_time(bytes).into(),
        (0x13, 8..) => sid(bytes).into(),
        (0x14 | 0x15, 1..=8) => format!("{:#x}", unsigned(bytes)).into(),
        (0x81, _) => {
            let text = utf16(bytes);
            text.trim_end_matches('\0').split('\0').collect::<Vec<_>>().into()
        }
        (0x83 | 0x84, _) => each(1),
        (0x85 | 0x86, _) => each(2),
        (0x87 | 0x88 | 0x8b | 0x8d | 0x94, _) => each(4),
        (0x89 | 0x8a | 0x8c | 0x91 | 0x95, _) => each(8),
        (0x8f | 0x92, _) => each(16),
        (_, 0) => Json::Null,
        _ => hex(bytes).into(),
    }
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|b| format!("{b:02X}")).collect()
}

fn guid(bytes: &[u8]) -> String {
    let (a, b) = (unsigned(&bytes[..4]), unsigned(&bytes[4..6]));
    let c = unsigned(&bytes[6..8]);
    format!("{a:08X}-{b:04X}-{c:04X}-{}-{}", hex(&bytes[8..10]), hex(&bytes[10..]))
}

/// Converts a `FILETIME`: 100 ns ticks since 1601.
fn file_time(time: u64) -> Json {
    const EPOCH: i64 = 11_644_473_600_000_000;
    let time = jiff::Timestamp::from_microsecond((time / 10) as i64 - EPOCH);
    time.map_or(Json::Null, |time| format!("{time:.6}").into())
}

fn system_time(bytes: &[u8]) -> String {
    let part = |at: usize| unsigned(&bytes[at * 2..at * 2 + 2]);
    let (day, time) = ([part(0), part(1), part(3)], [part(4), part(5), part(6), part(7)]);
    let ([y, m, d], [h, min, s, ms]) = (day, time);
    format!("{y:04}-{m:02}-{d:02}T{h:02}:{min:02}:{s:02}.{ms:03}Z")
}

fn sid(bytes: &[u8]) -> String {
    let authority = bytes[2..8].iter().fold(0, |sum, b| sum << 8 | u64::from(*b));
    let parts = bytes[8..].chunks_exact(4).map(|part| format!("-{}", unsigned(part)));
    format!("S-{}-{authority}{}", bytes[0], parts.collect::<String>())
}

/// Combines values into one, concatenating them as text if there are several.
fn concat_values(mut values: Vec<Json>) -> Json {
    if values.len() < 2 {
        return values.pop().unwrap_or_default();
    }
    let text = |value: Json| match value {
        Json::Null => String::new(),
        Json::String(text) => text,
        other => other.to_string(),
    };
    values.into_iter().map(text).collect::<String>().into()
}

impl Element {
    fn json(self) -> Json {
        let (mut members, mut values) = (Map::new(), Vec::new());
        for item in self.content {
            match item {
                Item::Value(value) => values.push(value),
                Item::Element(element) => {
                    let (name, value) = element.into_member();
                    add_member(&mut members, name, value);
                }
            }
        }
        let mut attributes = Map::new();
        for (name, items) in self.attributes {
            let values = items.into_iter().filter_map(|item| match item {
                Item::Value(value) => Some(value),
                Item::Element(_) => None,
            });
            let value = concat_values(values.collect());
            if !value.is_null() {
                attributes.insert(name, value);
            }
        }
        if !attributes.is_empty() {
            members.insert("#attributes".to_owned(), attributes.into());
        }
        let value = concat_values(values);
        if members.is_empty() {
            return value;
        }
        if !value.is_null() {
            members.insert("#text".to_owned(), value);
        }
        members.into()
    }

    /// Returns the element's JSON name and value. A named `Data` element uses its `Name` attribute.
    fn into_member(mut self) -> (String, Json) {
        if matches!(self.name.as_str(), "Data" | "ComplexData")
            && let [(_, name)] = self.attributes.as_slice()
            && let [Item::Value(Json::String(name))] = name.as_slice()
        {
            self.name = name.clone();
            self.attributes.clear();
        }
        (std::mem::take(&mut self.name), self.json())
    }
}

/// Adds a member, collecting repeated names into a list.
pub(crate) fn add_member(members: &mut Map<String, Json>, name: String, value: Json) {
    match members.get_mut(&name) {
        None => _ = members.insert(name, value),
        Some(Json::Array(values)) => values.push(value),
        Some(first) => *first = Json::Array(vec![first.take(), value]),
    }
}
