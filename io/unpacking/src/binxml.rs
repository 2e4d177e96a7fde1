//! Converts the binary XML of Windows event log records to JSON.
//!
//! A record references a template, stored once per chunk, and supplies the values for its
//! substitutions. The JSON matches common exports: an element's attributes are under `#attributes`,
//! and named data are members of `EventData`. Throughout this module, `None` means corrupt input.

use serde_json::{Map, Value as Json};
use std::cell::Cell;
use std::ops::Range;

/// The maximum nesting of elements and templates. Real records have about six levels.
const DEPTH: usize = 32;

/// The total size to which the records of one chunk may expand, which defeats templates that repeat
/// a value or include themselves. Typical chunks expand fivefold.
const ROOM: usize = 8 << 20;

/// A decoder for the records of one chunk.
pub(crate) struct Records<'a> {
    chunk: &'a [u8],
    room: Cell<usize>,
}

/// A bounded read position within a chunk.
#[derive(Clone, Copy)]
struct At<'a> {
    chunk: &'a [u8],
    at: usize,
    end: usize,
}

impl<'a> At<'a> {
    fn take(&mut self, bytes: usize) -> Option<&'a [u8]> {
        let end = self.at.checked_add(bytes).filter(|end| *end <= self.end)?;
        let taken = self.chunk.get(self.at..end)?;
        self.at = end;
        Some(taken)
    }

    /// Splits off a cursor over the next `bytes` bytes.
    fn part(&mut self, bytes: usize) -> Option<Self> {
        let at = self.at;
        self.take(bytes)?;
        Some(Self { at, end: self.at, ..*self })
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

/// A substitution value for a template.
enum Given<'a> {
    Value(Json),
    Xml(At<'a>),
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

impl<'a> Records<'a> {
    pub const fn new(chunk: &'a [u8]) -> Self {
        Self { chunk, room: Cell::new(ROOM) }
    }

    /// Appends the record in the range `record` to `out` as a line of JSON.
    pub fn write(&self, record: Range<usize>, out: &mut Vec<u8>) -> Option<()> {
        let mut at = At { chunk: self.chunk, at: record.start, end: record.end };
        let content = self.content(&mut at, None, 0)?;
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

    fn pay(&self, bytes: usize) -> Option<()> {
        self.room.set(self.room.get().checked_sub(bytes)?);
        Some(())
    }

    /// Parses the content of an element or a whole stream. Inside a template, `values` fill the
    /// substitutions.
    fn content(
        &self,
        at: &mut At<'a>,
        values: Option<&[Given<'a>]>,
        depth: usize,
    ) -> Option<Vec<Item>> {
        let mut content = Vec::new();
        while depth < DEPTH && at.at < at.end {
            self.pay(1)?;
            let token = at.u8()?;
            match token & !0x40 {
                0x00 | 0x04 => return Some(content),
                0x01 => content.push(Item::Element(self.element(token, at, values, depth)?)),
                0x0a => {
                    self.name(at)?;
                }
                0x0b => {
                    at.text()?;
                }
                0x0c => content.extend(self.instance(at, depth)?),
                0x0f => {
                    at.take(3)?;
                }
                token => content.extend(self.value(token, at, values, depth)?),
            }
        }
        (depth < DEPTH).then_some(content)
    }

    fn element(
        &self,
        token: u8,
        at: &mut At<'a>,
        values: Option<&[Given<'a>]>,
        depth: usize,
    ) -> Option<Element> {
        if values.is_some() {
            at.u16()?; // Dependency identifier.
        }
        at.u32()?;
        let name = self.name(at)?;
        if token & 0x40 != 0 {
            at.u32()?;
        }
        let mut attributes: Vec<(String, Vec<Item>)> = Vec::new();
        loop {
            self.pay(1)?;
            match at.u8()? & !0x40 {
                0x02 => {
                    let content = self.content(at, values, depth + 1)?;
                    return Some(Element { name, attributes, content });
                }
                0x03 => return Some(Element { name, attributes, content: Vec::new() }),
                0x06 => attributes.push((self.name(at)?, Vec::new())),
                token => {
                    attributes.last_mut()?.1.extend(self.value(token, at, values, depth)?);
                }
            }
        }
    }

    /// Parses a name reference. The name is stored inline at its first use.
    fn name(&self, at: &mut At<'a>) -> Option<String> {
        let place = at.u32()?;
        let mut there = At { chunk: self.chunk, at: place, end: self.chunk.len() };
        there.take(6)?;
        let name = there.text()?;
        there.take(2)?;
        if place == at.at {
            at.at = there.at;
        }
        self.pay(name.len())?;
        Some(name)
    }

    fn value(
        &self,
        token: u8,
        at: &mut At<'a>,
        values: Option<&[Given<'a>]>,
        depth: usize,
    ) -> Option<Vec<Item>> {
        let text = match token {
            0x05 if at.u8()? == 0x01 => at.text()?,
            0x07 => at.text()?,
            0x08 => char::from_u32(at.u16()? as u32)?.to_string(),
            0x09 => match self.name(at)?.as_str() {
                "lt" => "<".to_owned(),
                "gt" => ">".to_owned(),
                "amp" => "&".to_owned(),
                "quot" => "\"".to_owned(),
                "apos" => "'".to_owned(),
                other => format!("&{other};"),
            },
            0x0d | 0x0e => {
                let number = at.u16()?;
                at.u8()?;
                return match values?.get(number)? {
                    Given::Xml(xml) => self.content(&mut { *xml }, None, depth + 1),
                    Given::Value(value) => {
                        self.pay(value.as_str().map_or(8, str::len))?;
                        Some(vec![Item::Value(value.clone())])
                    }
                };
            }
            _ => return None,
        };
        self.pay(text.len())?;
        Some(vec![Item::Value(text.into())])
    }

    /// Parses a template instance and its substitution values.
    fn instance(&self, at: &mut At<'a>, depth: usize) -> Option<Vec<Item>> {
        at.take(5)?;
        let place = at.u32()?;
        let mut template = At { chunk: self.chunk, at: place, end: self.chunk.len() };
        template.take(20)?;
        let size = template.u32()?;
        let mut template = template.part(size)?;
        if place == at.at {
            at.at = template.end;
        }
        let count = at.u32()?;
        let kinds = at.take(count.checked_mul(4)?)?;
        let mut values = Vec::new();
        for [low, high, kind, _] in kinds.as_chunks::<4>().0 {
            let part = at.part(u16::from_le_bytes([*low, *high]).into())?;
            self.pay(part.end - part.at)?;
            values.push(match kind {
                0x21 => Given::Xml(part),
                _ => Given::Value(json(*kind, &part.chunk[part.at..part.end])),
            });
        }
        self.content(&mut template, Some(&values), depth + 1)
    }
}

/// Converts a value of BinXML type `kind`.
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
        _ => bytes.iter().map(|b| format!("{b:02X}")).collect::<String>().into(),
    }
}

fn guid(bytes: &[u8]) -> String {
    let hex = |bytes: &[u8]| bytes.iter().map(|b| format!("{b:02X}")).collect::<String>();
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
fn whole(mut values: Vec<Json>) -> Json {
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
                    let (name, value) = element.member();
                    add(&mut members, name, value);
                }
            }
        }
        let mut attributes = Map::new();
        for (name, items) in self.attributes {
            let values = items.into_iter().filter_map(|item| match item {
                Item::Value(value) => Some(value),
                Item::Element(_) => None,
            });
            let value = whole(values.collect());
            if !value.is_null() {
                attributes.insert(name, value);
            }
        }
        if !attributes.is_empty() {
            members.insert("#attributes".to_owned(), attributes.into());
        }
        let value = whole(values);
        if members.is_empty() {
            return value;
        }
        if !value.is_null() {
            members.insert("#text".to_owned(), value);
        }
        members.into()
    }

    /// Returns the element's JSON name and value. A named `Data` element uses its `Name` attribute.
    fn member(mut self) -> (String, Json) {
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
fn add(members: &mut Map<String, Json>, name: String, value: Json) {
    match members.get_mut(&name) {
        None => {
            members.insert(name, value);
        }
        Some(Json::Array(values)) => values.push(value),
        Some(first) => *first = Json::Array(vec![first.take(), value]),
    }
}
