//! Converts the binary XML of Windows event log records to JSON.
//!
//! A record references a template, stored once per chunk, and supplies the values for its
//! substitutions. The JSON matches common exports: an element's attributes are under `#attributes`,
//! and named data are members of `EventData`. Throughout this module, `None` means corrupt input.
//!
//! A *chunk* is a self-contained 64 KiB part of a log, and all offsets are relative to it. Binary
//! XML is a stream of one-byte *tokens*, each followed by its data. A *template* is an XML tree
//! with numbered placeholders (*substitutions*). For example, `<Data Name="User">%0</Data>` with
//! the value `jo` becomes `"User": "jo"`.
//!
//! This file expands a record into a tree, which is slow. [`RecordWriter`] does that once for all
//! records that differ only in their values.

mod layout;
mod signature;
mod values;

pub(crate) use layout::{LayoutCache, RecordWriter};

use serde_json::{Map, Value as Json};
use std::cell::Cell;
use values::{RawValue, unsigned, utf16};

/// The maximum nesting of elements and templates. Real records have about six levels.
const MAX_DEPTH: usize = 32;

/// The total size to which the records of one chunk may expand, which defeats templates that repeat
/// a value or include themselves. Typical chunks expand fivefold.
const MAX_EXPANDED_BYTES: usize = 8 << 20;

/// The size that each token counts towards that limit, because even empty items take memory.
const TOKEN_BYTES: usize = 16;

// The tokens of binary XML.
const END_OF_STREAM: u8 = 0x00;
const OPEN_START_TAG: u8 = 0x01;
const CLOSE_START_TAG: u8 = 0x02;
const CLOSE_EMPTY_TAG: u8 = 0x03;
const END_TAG: u8 = 0x04;
const TEXT: u8 = 0x05;
const ATTRIBUTE: u8 = 0x06;
const CDATA: u8 = 0x07;
const CHARACTER_REFERENCE: u8 = 0x08;
const ENTITY_REFERENCE: u8 = 0x09;
const INSTRUCTION_TARGET: u8 = 0x0a;
const INSTRUCTION_DATA: u8 = 0x0b;
const TEMPLATE_INSTANCE: u8 = 0x0c;
const SUBSTITUTION: u8 = 0x0d;
const OPTIONAL_SUBSTITUTION: u8 = 0x0e;
const FRAGMENT_HEADER: u8 = 0x0f;

/// A flag of tokens. On a start tag, it means that attributes follow.
const HAS_MORE: u8 = 0x40;

/// The bytes to which the rest of a chunk may still expand.
struct Budget(Cell<usize>);

impl Budget {
    const fn new() -> Self {
        Self(Cell::new(MAX_EXPANDED_BYTES))
    }

    /// Deducts `bytes`. Fails if fewer are left.
    fn charge(&self, bytes: usize) -> Option<()> {
        self.0.set(self.0.get().checked_sub(bytes)?);
        Some(())
    }
}

/// A decoder that expands records into trees.
struct RecordDecoder<'a> {
    budget: &'a Budget,
    /// Returns the JSON that stands for an argument in the tree.
    convert: fn(&Argument<'_>) -> Option<Json>,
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
    fn raw_text(&mut self) -> Option<&'a [u8]> {
        let units = self.u16()?;
        self.take(units * 2)
    }

    fn text(&mut self) -> Option<String> {
        self.raw_text().map(utf16)
    }

    /// Reads a reference to a name, and returns its UTF-16. It is stored inline at its first use.
    fn name(&mut self) -> Option<&'a [u8]> {
        let offset = self.u32()?;
        let mut target = Self { chunk: self.chunk, pos: offset, end: self.chunk.len() };
        target.take(6)?; // Offset of the next name, and hash.
        let name = target.raw_text()?;
        target.take(2)?; // Terminator.

        if offset == self.pos {
            self.pos = target.pos;
        }
        Some(name)
    }

    /// Reads a reference to a template, and returns its XML. It is stored inline at its first use.
    fn template(&mut self) -> Option<Self> {
        self.take(5)?; // One unused byte, and the template's ID.
        let offset = self.u32()?;
        let mut definition = Self { chunk: self.chunk, pos: offset, end: self.chunk.len() };
        definition.take(20)?; // Offset of the next template, and GUID.
        let size = definition.u32()?;
        let template = definition.split(size)?;

        if offset == self.pos {
            self.pos = template.end;
        }
        Some(template)
    }

    /// Reads the values of a template instance: their sizes and types, and then their data.
    fn read_arguments(&mut self, arguments: &mut Vec<Argument<'a>>) -> Option<()> {
        const DESCRIPTOR_BYTES: usize = 4;

        let count = self.u32()?;
        let start = self.pos;
        let descriptors = self.take(count.checked_mul(DESCRIPTOR_BYTES)?)?;
        let (descriptors, _) = descriptors.as_chunks::<DESCRIPTOR_BYTES>();

        arguments.reserve(count);
        for (index, &[size_low, size_high, kind, _]) in descriptors.iter().enumerate() {
            let data = self.split(u16::from_le_bytes([size_low, size_high]).into())?;
            arguments.push(Argument { id: start + index * DESCRIPTOR_BYTES, kind, data });
        }
        Some(())
    }
}

/// A value or a piece of binary XML that a template instance supplies for a substitution.
struct Argument<'a> {
    /// The offset of the argument's size and type. That of its data is not unique if it is empty.
    id: usize,
    kind: u8,
    data: ChunkCursor<'a>,
}

impl<'a> Argument<'a> {
    fn value(&self) -> RawValue<'a> {
        RawValue { kind: self.kind, bytes: &self.data.chunk[self.data.pos..self.data.end] }
    }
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
    /// Expands a record. A nameless element around it makes its root a member, as in
    /// `{"Event": ..}`.
    fn expand(&self, mut record: ChunkCursor<'a>) -> Option<Element> {
        // The record starts outside any template, at depth 0.
        let content = self.content(&mut record, None, 0)?;
        Some(Element { name: String::new(), attributes: Vec::new(), content })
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
            self.budget.charge(TOKEN_BYTES)?;
            let token = cursor.u8()?;
            match token & !HAS_MORE {
                END_OF_STREAM | END_TAG => return Some(content),
                OPEN_START_TAG => {
                    content.push(Item::Element(self.element(token, cursor, values, depth)?));
                }
                INSTRUCTION_TARGET => _ = self.name(cursor)?,
                INSTRUCTION_DATA => self.budget.charge(cursor.text()?.len())?,
                TEMPLATE_INSTANCE => content.extend(self.instance(cursor, depth)?),
                // Its two version numbers and its flags are not needed.
                FRAGMENT_HEADER => _ = cursor.take(3)?,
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
        // Only the elements of a template have this field.
        if values.is_some() {
            cursor.u16()?; // Dependency identifier.
        }
        cursor.u32()?; // Size of the element.
        let name = self.name(cursor)?;
        if token & HAS_MORE != 0 {
            cursor.u32()?; // Size of the attributes.
        }

        let mut attributes: Vec<(String, Vec<Item>)> = Vec::new();
        loop {
            self.budget.charge(TOKEN_BYTES)?;
            match cursor.u8()? & !HAS_MORE {
                CLOSE_START_TAG => {
                    let content = self.content(cursor, values, depth + 1)?;
                    return Some(Element { name, attributes, content });
                }
                CLOSE_EMPTY_TAG => return Some(Element { name, attributes, content: Vec::new() }),
                ATTRIBUTE => attributes.push((self.name(cursor)?, Vec::new())),
                token => {
                    let (_, items) = attributes.last_mut()?;
                    items.extend(self.value(token, cursor, values, depth)?);
                }
            }
        }
    }

    fn name(&self, cursor: &mut ChunkCursor<'a>) -> Option<String> {
        let name = utf16(cursor.name()?);
        self.budget.charge(name.len())?;
        Some(name)
    }

    /// Parses the text, reference or substitution that `token` starts.
    fn value(
        &self,
        token: u8,
        cursor: &mut ChunkCursor<'a>,
        values: Option<&[Substitution<'a>]>,
        depth: usize,
    ) -> Option<Vec<Item>> {
        let text = match token {
            TEXT if cursor.u8()? == values::STRING => cursor.text()?,
            CDATA => cursor.text()?,
            CHARACTER_REFERENCE => char::from_u32(cursor.u16()? as u32)?.to_string(),
            ENTITY_REFERENCE => match self.name(cursor)?.as_str() {
                "lt" => "<".to_owned(),
                "gt" => ">".to_owned(),
                "amp" => "&".to_owned(),
                "quot" => "\"".to_owned(),
                "apos" => "'".to_owned(),
                other => format!("&{other};"),
            },
            SUBSTITUTION | OPTIONAL_SUBSTITUTION => {
                let number = cursor.u16()?;
                cursor.u8()?; // Type of the value.
                return match values?.get(number)? {
                    &Substitution::Xml(mut xml) => self.content(&mut xml, None, depth + 1),
                    Substitution::Value(value) => {
                        self.budget.charge(copy_size(value))?;
                        Some(vec![Item::Value(value.clone())])
                    }
                };
            }
            _ => return None,
        };

        self.budget.charge(text.len())?;
        Some(vec![Item::Value(text.into())])
    }

    /// Expands a template with the values that follow.
    fn instance(&self, cursor: &mut ChunkCursor<'a>, depth: usize) -> Option<Vec<Item>> {
        let mut template = cursor.template()?;
        let mut arguments = Vec::new();
        cursor.read_arguments(&mut arguments)?;

        let mut substitutions = Vec::with_capacity(arguments.len());
        for argument in arguments {
            // An empty argument takes time too.
            self.budget.charge(argument.value().bytes.len().max(1))?;
            substitutions.push(match argument.kind {
                values::BINARY_XML => Substitution::Xml(argument.data),
                _ => Substitution::Value((self.convert)(&argument)?),
            });
        }
        self.content(&mut template, Some(&substitutions), depth + 1)
    }
}

/// Returns the bytes that one copy of a substituted value counts towards [`MAX_EXPANDED_BYTES`].
fn copy_size(value: &Json) -> usize {
    /// The size of a number, and the least for an item of an array, so that empty strings count.
    const SCALAR_BYTES: usize = 8;

    match value {
        Json::String(text) => text.len(),
        Json::Array(items) => items.iter().map(|item| copy_size(item).max(SCALAR_BYTES)).sum(),
        _ => SCALAR_BYTES,
    }
}

/// Converts the attributes that have a value.
fn attributes_to_json(attributes: Vec<(String, Vec<Item>)>) -> Map<String, Json> {
    let mut members = Map::new();
    for (name, items) in attributes {
        let values = items.into_iter().filter_map(|item| match item {
            Item::Value(value) => Some(value),
            Item::Element(_) => None,
        });
        let value = concat_values(values.collect());
        if !value.is_null() {
            members.insert(name, value);
        }
    }
    members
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
        let mut members = Map::new();
        let mut values = Vec::new();
        for item in self.content {
            match item {
                Item::Value(value) => values.push(value),
                Item::Element(element) => {
                    let (name, value) = element.into_member();
                    add_member(&mut members, name, value);
                }
            }
        }

        let attributes = attributes_to_json(self.attributes);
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
        if let Some(Json::String(name)) = self.data_name() {
            self.name = name.clone();
            self.attributes.clear();
        }
        (std::mem::take(&mut self.name), self.json())
    }

    /// Returns the only attribute of a `Data` element.
    fn data_name(&self) -> Option<&Json> {
        let [(_, items)] = self.attributes.as_slice() else { return None };
        let [Item::Value(name)] = items.as_slice() else { return None };
        matches!(self.name.as_str(), "Data" | "ComplexData").then_some(name)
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_array_counts_against_expansion_limit() {
        let expands = |array: Json, repeats: usize| {
            let chunk = [SUBSTITUTION, 0, 0, 0].repeat(repeats);
            let mut cursor = ChunkCursor { chunk: &chunk, pos: 0, end: chunk.len() };
            let values = [Substitution::Value(array)];
            let budget = Budget::new();
            let decoder = RecordDecoder { budget: &budget, convert: |_| None };
            decoder.content(&mut cursor, Some(&values), 0).is_some()
        };

        for array in [Json::from(vec!["x".repeat(32_000)]), Json::from(vec![""; 4_000])] {
            assert!(expands(array.clone(), 10));
            assert!(!expands(array, 300));
        }
    }

    /// Returns whether a record expands that includes `xml` a thousand times.
    fn expands_repeated(xml: &[u8]) -> bool {
        let chunk = [xml, &[SUBSTITUTION, 0, 0, 0].repeat(1_000)].concat();
        let mut cursor = ChunkCursor { chunk: &chunk, pos: 0, end: chunk.len() };
        let values = [Substitution::Xml(cursor.split(xml.len()).unwrap())];
        let decoder = RecordDecoder { budget: &Budget::new(), convert: |_| None };
        decoder.content(&mut cursor, Some(&values), 0).is_some()
    }

    #[test]
    fn skipped_instruction_counts_against_expansion_limit() {
        let instruction = |units: u16| {
            [&[INSTRUCTION_DATA][..], &units.to_le_bytes(), &b"a\x20".repeat(units.into())].concat()
        };
        assert!(expands_repeated(&instruction(10)));
        assert!(!expands_repeated(&instruction(3_000)));
    }

    #[test]
    fn empty_text_counts_against_expansion_limit() {
        assert!(expands_repeated(&[CDATA, 0, 0].repeat(10)));
        assert!(!expands_repeated(&[CDATA, 0, 0].repeat(600)));
    }
}
