//! Writes records as JSON without building a tree for each.
//!
//! A record's *shape* consists of its templates, and of which of its values are null or arrays. The
//! hundred records of a typical chunk have five shapes. Those of one shape share a *layout*: their
//! JSON with a *slot* in place of each value, as in `{"EventID":_,"Level":_}`.
//!
//! A layout is made from the tree of the shape's first record, with the ID of each argument in
//! place of its value. Templates contain only text, so every number in that tree marks a slot. A
//! shape has no layout if its JSON depends on the values in another way, as when one is a name.
//! Such records get a tree each.

use super::signature::signature;
use super::values::{BINARY_XML, write_json};
use super::{
    Argument, Budget, ChunkCursor, END_OF_STREAM, Element, FRAGMENT_HEADER, Item, MAX_DEPTH,
    RecordDecoder, TEMPLATE_INSTANCE,
};
use serde_json::Value as Json;
use std::collections::BTreeMap;
use std::ops::Range;

/// The size up to which a cache passes to the next chunk. Within a chunk, the budget bounds it.
const MAX_CACHED_BYTES: usize = 512 << 10;

/// The approximate size of an entry in a cache, without its buffers.
const ENTRY_BYTES: usize = 128;

/// The layouts of one log.
#[derive(Default)]
pub(crate) struct LayoutCache {
    /// The number that stands for a template in a shape, by its [`signature`].
    templates: BTreeMap<Vec<u8>, usize>,
    /// The layout of each shape so far, if it has one.
    layouts: BTreeMap<Vec<u8>, Option<Layout>>,
    bytes: usize,
}

impl LayoutCache {
    fn template_number(&mut self, signature: Vec<u8>) -> usize {
        let next = self.templates.len();
        *self.templates.entry(signature).or_insert_with_key(|signature| {
            self.bytes += ENTRY_BYTES + signature.capacity();
            next
        })
    }

    fn insert(&mut self, shape: &[u8], layout: Option<Layout>) -> &Option<Layout> {
        self.bytes += ENTRY_BYTES + shape.len() + layout.as_ref().map_or(0, Layout::bytes);
        self.layouts.entry(shape.to_vec()).or_insert(layout)
    }
}

/// A writer for the records of one chunk.
pub(crate) struct RecordWriter<'a> {
    chunk: &'a [u8],
    budget: Budget,
    cache: LayoutCache,
    /// The number of the template at each offset so far, if it has a signature.
    templates: BTreeMap<usize, Option<usize>>,
    /// The encoded shape of the current record.
    shape: Vec<u8>,
    /// The arguments of all template instances in the current record, by ascending ID.
    arguments: Vec<Argument<'a>>,
}

/// The part that an argument contributes to a shape.
enum ArgumentShape {
    Null,
    Scalar,
    Array,
    Xml,
}

impl<'a> RecordWriter<'a> {
    pub const fn new(chunk: &'a [u8], cache: LayoutCache) -> Self {
        Self {
            chunk,
            budget: Budget::new(),
            cache,
            templates: BTreeMap::new(),
            shape: Vec::new(),
            arguments: Vec::new(),
        }
    }

    /// Returns the cache for the log's next chunk.
    pub fn into_cache(self) -> LayoutCache {
        if self.cache.bytes <= MAX_CACHED_BYTES { self.cache } else { LayoutCache::default() }
    }

    /// Appends the record in the range `record` to `out` as a line of JSON, unless it is corrupt.
    pub fn write(&mut self, record: Range<usize>, out: &mut Vec<u8>) -> Option<()> {
        let record = ChunkCursor { chunk: self.chunk, pos: record.start, end: record.end };
        let start = out.len();
        if self.write_with_layout(record, out).is_none() {
            out.truncate(start);
            self.write_with_tree(record, out)?;
        }
        out.push(b'\n');
        Some(())
    }

    fn write_with_tree(&self, record: ChunkCursor<'a>, out: &mut Vec<u8>) -> Option<()> {
        let decoder =
            RecordDecoder { budget: &self.budget, convert: |argument| argument.value().to_json() };
        let Json::Object(event) = decoder.expand(record)?.json() else { return None };
        write_json(event, out);
        Some(())
    }

    fn write_with_layout(&mut self, record: ChunkCursor<'a>, out: &mut Vec<u8>) -> Option<()> {
        self.shape.clear();
        self.arguments.clear();
        self.read_shape(record, 0)?;

        let layout = match self.cache.layouts.get(&self.shape) {
            Some(layout) => layout,
            None => {
                let layout = Layout::new(record, &self.arguments, &self.budget);
                self.cache.insert(&self.shape, layout)
            }
        };
        layout.as_ref()?.fill(&self.arguments, &self.budget, out)
    }

    fn template_number(&mut self, template: ChunkCursor<'a>) -> Option<usize> {
        *self
            .templates
            .entry(template.pos)
            .or_insert_with(|| Some(self.cache.template_number(signature(template, &self.budget)?)))
    }

    /// Appends the shape and the arguments of `xml`. Fails unless it is one template instance.
    fn read_shape(&mut self, mut xml: ChunkCursor<'a>, depth: usize) -> Option<()> {
        let mut token = xml.u8()?;
        if token == FRAGMENT_HEADER {
            xml.take(3)?;
            token = xml.u8()?;
        }
        if token != TEMPLATE_INSTANCE || depth == MAX_DEPTH {
            return None;
        }

        let template = self.template_number(xml.template()?)?;
        let first = self.arguments.len();
        xml.read_arguments(&mut self.arguments)?;
        if xml.u8().is_some_and(|token| token != END_OF_STREAM) {
            return None;
        }

        let indices = first..self.arguments.len();
        self.shape.extend_from_slice(&template.to_le_bytes());
        self.shape.extend_from_slice(&indices.len().to_le_bytes());
        for index in indices {
            let argument = &self.arguments[index];
            self.shape.push(argument_shape(argument) as u8);
            if argument.kind == BINARY_XML {
                let nested = argument.data;
                self.read_shape(nested, depth + 1)?;
            }
        }
        Some(())
    }
}

fn argument_shape(argument: &Argument<'_>) -> ArgumentShape {
    match argument.value() {
        value if value.kind == BINARY_XML => ArgumentShape::Xml,
        value if value.is_null() => ArgumentShape::Null,
        value if value.is_array() => ArgumentShape::Array,
        _ => ArgumentShape::Scalar,
    }
}

/// The JSON of the records of one shape, without their values.
#[derive(Default)]
struct Layout {
    text: Vec<u8>,
    slots: Vec<Slot>,
}

struct Slot {
    /// The offset in the layout's text.
    at: usize,
    /// The index of the value among the record's arguments.
    argument: usize,
}

impl Layout {
    fn new(record: ChunkCursor<'_>, arguments: &[Argument<'_>], budget: &Budget) -> Option<Self> {
        let tree = RecordDecoder { budget, convert: marker }.expand(record)?;
        if depends_on_values(&tree) {
            return None;
        }

        let event = Some(tree.json()).filter(Json::is_object)?;
        let mut layout = Self::default();
        layout.append(event, arguments)?;
        Some(layout)
    }

    fn bytes(&self) -> usize {
        self.text.capacity() + self.slots.capacity() * size_of::<Slot>()
    }

    fn append(&mut self, json: Json, arguments: &[Argument<'_>]) -> Option<()> {
        match json {
            Json::Number(_) => {
                let argument = marked_index(&json, arguments)?;
                self.slots.push(Slot { at: self.text.len(), argument });
            }
            Json::Array(items) => {
                // These are repeated elements. If the first holds an array, the others join it.
                let first = marked_index(items.first()?, arguments);
                if first.is_some_and(|index| arguments[index].value().is_array()) {
                    return None;
                }
                for (index, item) in items.into_iter().enumerate() {
                    self.text.push(if index == 0 { b'[' } else { b',' });
                    self.append(item, arguments)?;
                }
                self.text.push(b']');
            }
            Json::Object(members) if !members.is_empty() => {
                for (index, (name, value)) in members.into_iter().enumerate() {
                    self.text.push(if index == 0 { b'{' } else { b',' });
                    write_json(name, &mut self.text);
                    self.text.push(b':');
                    self.append(value, arguments)?;
                }
                self.text.push(b'}');
            }
            constant => write_json(constant, &mut self.text),
        }
        Some(())
    }

    /// Appends the JSON of a record that has this layout's shape.
    fn fill(&self, arguments: &[Argument<'_>], budget: &Budget, out: &mut Vec<u8>) -> Option<()> {
        budget.charge(self.text.len())?;

        let mut copied = 0;
        for slot in &self.slots {
            out.extend_from_slice(&self.text[copied..slot.at]);
            copied = slot.at;

            let value = arguments.get(slot.argument)?.value();
            let start = out.len();
            value.write(out);
            // A string of zeros takes time, although it writes nearly nothing.
            budget.charge(value.bytes.len().max(out.len() - start))?;
        }
        out.extend_from_slice(&self.text[copied..]);
        Some(())
    }
}

/// Returns the stand-in for an argument in the tree from which a layout is made.
fn marker(argument: &Argument<'_>) -> Option<Json> {
    Some(if argument.value().is_null() { Json::Null } else { argument.id.into() })
}

/// Returns the index of the argument that `marker` stands for, if that is one of the record's own.
fn marked_index(marker: &Json, arguments: &[Argument<'_>]) -> Option<usize> {
    let id = marker.as_u64()? as usize;
    arguments.binary_search_by_key(&id, |argument| argument.id).ok()
}

/// Returns whether a marker in the tree would become a name, or a part of a longer text.
fn depends_on_values(element: &Element) -> bool {
    let depends = |item: &Item| matches!(item, Item::Element(child) if depends_on_values(child));

    element.data_name().is_some_and(Json::is_number)
        || element.attributes.iter().any(|(_, items)| has_joined_marker(items))
        || has_joined_marker(&element.content)
        || element.content.iter().any(depends)
}

fn has_joined_marker(items: &[Item]) -> bool {
    let values = items.iter().filter(|item| matches!(item, Item::Value(_))).count();
    values > 1 && items.iter().any(|item| matches!(item, Item::Value(Json::Number(_))))
}

#[cfg(test)]
mod tests;
