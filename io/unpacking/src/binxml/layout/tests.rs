//! Compares the output of layouts with that of trees, on generated templates and values.

use super::*;
use crate::binxml::values::STRING;
use crate::binxml::{
    ATTRIBUTE, CLOSE_START_TAG, END_TAG, HAS_MORE, OPEN_START_TAG, SUBSTITUTION, TEXT,
};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

/// The names at the start of the chunk, which take [`NAME_BYTES`] each.
const NAMES: [&str; 3] = ["Data", "Name", "Task"];
const NAME_BYTES: u32 = 18;

const ARGUMENTS: u8 = 3;

/// Each is a type and its data: null, strings, a number, an array, an invalid time and XML.
const VALUES: &[&[u8]] = &[
    b"\x00",
    b"\x01",
    b"\x01a\0",
    b"\x01\"\0",
    b"\x04\x07",
    b"\x84\x01\x02",
    b"\x11\xff\xff\xff\xff\xff\xff\xff\xff",
    &[BINARY_XML],
];

struct Chunk(Vec<u8>);

impl Chunk {
    fn new() -> Self {
        let mut bytes = Vec::new();
        for name in NAMES {
            bytes.extend([0, 0, 0, 0, 0, 0, 4, 0]);
            bytes.extend(name.encode_utf16().chain([0]).flat_map(u16::to_le_bytes));
        }
        Self(bytes)
    }

    fn push(&mut self, bytes: &[u8]) -> Range<usize> {
        self.0.extend(bytes);
        self.0.len() - bytes.len()..self.0.len()
    }

    /// Adds a template, and returns its offset.
    fn template(&mut self, xml: &[u8]) -> u32 {
        let header = self.push(&[0; 20]);
        self.push(&(xml.len() as u32).to_le_bytes());
        self.push(xml);
        header.start as u32
    }
}

fn instance(template: u32, values: &[&[u8]]) -> Vec<u8> {
    let mut xml = vec![TEMPLATE_INSTANCE, 0, 0, 0, 0, 0];
    xml.extend(template.to_le_bytes());
    xml.extend((values.len() as u32).to_le_bytes());
    for value in values {
        xml.extend((value.len() as u16 - 1).to_le_bytes());
        xml.extend([value[0], 0]);
    }
    xml.extend(values.iter().flat_map(|value| &value[1..]));
    xml
}

/// Returns an element with the name at this index, and with an attribute `Name`.
fn element(name: u32, attribute: &[u8], content: &[u8]) -> Vec<u8> {
    let mut xml = vec![OPEN_START_TAG | HAS_MORE, 0, 0, 0, 0, 0, 0];
    xml.extend((name * NAME_BYTES).to_le_bytes());
    xml.extend([0, 0, 0, 0, ATTRIBUTE]);
    xml.extend(NAME_BYTES.to_le_bytes());
    xml.extend(attribute);
    xml.push(CLOSE_START_TAG);
    xml.extend(content);
    xml.push(END_TAG);
    xml
}

fn texts() -> impl Strategy<Value = Vec<u8>> {
    let part = (0..=ARGUMENTS).prop_map(|number| match number {
        ARGUMENTS => vec![TEXT, STRING, 1, 0, b'7', 0],
        _ => vec![SUBSTITUTION, number, 0, 0],
    });
    prop_oneof![9 => vec(part.clone(), 0..2), 1 => vec(part, 2)].prop_map(|parts| parts.concat())
}

fn templates() -> impl Strategy<Value = Vec<u8>> {
    let child = (0..NAMES.len() as u32, texts(), texts())
        .prop_map(|(name, attribute, text)| element(name, &attribute, &text));
    (vec(child, 0..4), texts())
        .prop_map(|(children, text)| element(2, &[], &[children.concat(), text].concat()))
}

fn values() -> impl Strategy<Value = Vec<&'static [u8]>> {
    vec(select(VALUES), usize::from(ARGUMENTS))
}

proptest! {
    #[test]
    fn layouts_write_the_same_as_trees(
        outer in templates(),
        inner in templates(),
        records in vec((values(), values()), 20),
    ) {
        let mut chunk = Chunk::new();
        let outer = chunk.template(&outer);
        let inner = chunk.template(&inner);
        let mut ranges = Vec::new();
        for (outer_values, inner_values) in records {
            let nested = [vec![BINARY_XML], instance(inner, &inner_values)].concat();
            let values: Vec<&[u8]> = outer_values
                .into_iter()
                .map(|value| if value[0] == BINARY_XML { nested.as_slice() } else { value })
                .collect();
            ranges.push(chunk.push(&instance(outer, &values)));
        }

        let mut writer = RecordWriter::new(&chunk.0, LayoutCache::default());
        for range in ranges {
            let record = ChunkCursor { chunk: &chunk.0, pos: range.start, end: range.end };
            let mut expected = Vec::new();
            writer.write_with_tree(record, &mut expected).unwrap();
            let mut line = Vec::new();
            writer.write(range, &mut line).unwrap();
            prop_assert_eq!(str::from_utf8(line.trim_ascii_end()), str::from_utf8(&expected));
        }
    }
}

#[test]
fn records_of_one_shape_share_a_layout() {
    let mut chunk = Chunk::new();
    let template = chunk.template(&element(2, &[], &[SUBSTITUTION, 0, 0, 0]));
    let text = chunk.push(&instance(template, &[b"\x01a\0"]));
    let number = chunk.push(&instance(template, &[b"\x04\x07"]));

    let mut writer = RecordWriter::new(&chunk.0, LayoutCache::default());
    let mut out = Vec::new();
    writer.write(text, &mut out).unwrap();
    writer.write(number, &mut out).unwrap();

    assert_eq!(out, b"{\"Task\":\"a\"}\n{\"Task\":7}\n");
    assert_eq!(writer.cache.layouts.values().flatten().count(), 1);
}

#[test]
fn repeated_slot_counts_against_expansion_limit() {
    let mut chunk = Chunk::new();
    let template = chunk.template(&element(2, &[], &[SUBSTITUTION, 0, 0, 0]).repeat(500));
    let long_text = [vec![STRING], b"a\0".repeat(20_000)].concat();
    let record = chunk.push(&instance(template, &[&long_text]));

    let mut out = Vec::new();
    assert!(RecordWriter::new(&chunk.0, LayoutCache::default()).write(record, &mut out).is_none());
    assert!(out.is_empty());
}

#[test]
fn chunks_share_a_layout_only_if_their_names_are_equal() {
    let mut cache = LayoutCache::default();
    let mut out = Vec::new();
    for (padding, initial) in [(0, b'T'), (9, b'T'), (0, b'M')] {
        let mut chunk = Chunk::new();
        chunk.0[2 * NAME_BYTES as usize + 8] = initial;
        chunk.push(&vec![0; padding]);
        let template = chunk.template(&element(2, &[], &[SUBSTITUTION, 0, 0, 0]));
        let record = chunk.push(&instance(template, &[b"\x04\x07"]));

        let mut writer = RecordWriter::new(&chunk.0, cache);
        writer.write(record, &mut out).unwrap();
        cache = writer.into_cache();
    }

    assert_eq!(out, b"{\"Task\":7}\n{\"Task\":7}\n{\"Mask\":7}\n");
    assert_eq!(cache.layouts.len(), 2);
}

#[test]
fn large_cache_ends_with_its_chunk() {
    let mut cache = LayoutCache::default();
    cache.template_number(vec![0; MAX_CACHED_BYTES]);
    assert!(RecordWriter::new(&[], cache).into_cache().templates.is_empty());
}
