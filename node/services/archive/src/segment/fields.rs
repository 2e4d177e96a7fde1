//! Decides where a segment of version 2 stores each field, and writes those columns.
//!
//! A record's *shape* lists its fields as *slots*, each with the name of a column. A frequent field
//! gets that column, and the rare ones go to the JSON object in `rest`. Identifiers that
//! hardly repeat stay only in the raw record: they do not compress, and a second copy would make a
//! Windows segment a quarter larger. The parts in a bucket pay that price.

use super::dictionary::{Dictionary, NULL};
use super::write::{FieldColumn, GroupWriter, Medium};
use super::{GROUP_ROWS, Record};
use parquet::basic::Type as PhysicalType;
use parquet::errors::Result;
use search::{Shape, ValueKind};
use serde::Serializer as _;
use std::cmp::Reverse;
use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, HashMap};
use std::net::IpAddr;

/// The most field columns. Each adds about 200 bytes to the footer, which every search reads.
const MAX_COLUMNS: usize = 256;

/// A field is frequent if at least one in this many records has it.
const FREQUENT_ONE_IN: usize = 256;

/// The weight of a segment's distinct shapes. A log that invents names would otherwise take any
/// amount of memory. Records with further shapes are stored without one, and searches parse them.
const MAX_SHAPE_BYTES: usize = 16 << 20;

/// The distinct values below which even identifiers take little space.
const MIN_IDENTIFIERS: usize = 1_024;

/// The largest size of a row's `rest` relative to its raw record. Each name repeats those of its
/// parents, so nested fields could multiply the size. Searches parse a record that exceeds this.
const MAX_REST_RATIO: usize = 3;

/// The records that have one shape.
#[derive(Default)]
struct ShapeRows<'a> {
    encoded: &'a [u8],
    rows: usize,
    /// The slots of the frequent fields, in the order of those fields.
    coded: Vec<CodedSlot>,
    /// The slots of the rare fields, by name.
    rest: BTreeMap<String, usize>,
}

/// The values of one slot, as codes of its field's dictionary.
struct CodedSlot {
    slot: usize,
    field: usize,
    codes: Vec<u32>,
}

/// A record of a segment.
#[derive(Clone, Copy)]
pub(super) struct Member<'a> {
    pub record: &'a Record<'a>,
    /// The position among all records.
    pub index: usize,
    pub shape: usize,
    /// The position among the records of that shape.
    position: usize,
}

/// The slots that share a column's name.
struct Field {
    name: String,
    physical: PhysicalType,
    rows: usize,
    slots: Vec<SlotOfShape>,
}

struct SlotOfShape {
    shape: usize,
    slot: usize,
}

/// The fields of a segment by their lowercase names.
type Fields = BTreeMap<String, Field>;

/// The distinct values of a frequent field.
struct Values<'a> {
    /// `None` once they have turned out to be identifiers.
    dictionary: Option<Dictionary<'a>>,
    /// The code at which they hardly repeat, and are checked for identifiers.
    check_at: Option<u32>,
}

impl<'a> Values<'a> {
    fn new(field: &Field, medium: Medium) -> Self {
        let may_be_omitted = medium != Medium::Bucket && field.physical == PhysicalType::BYTE_ARRAY;
        let varied = MIN_IDENTIFIERS.max(field.rows.min(GROUP_ROWS) / 8);
        Self {
            dictionary: Some(Dictionary::default()),
            check_at: may_be_omitted.then_some(varied as u32),
        }
    }

    #[inline]
    fn code(&mut self, text: &'a str) -> Option<u32> {
        let dictionary = self.dictionary.as_mut()?;
        let code = dictionary.code(text.as_bytes());
        if self.check_at.take_if(|at| *at == code).is_some() && holds_identifiers(dictionary) {
            self.dictionary = None;
        }
        Some(code)
    }
}

/// The places of all fields in one segment.
#[derive(Default)]
pub(super) struct FieldLayout<'a> {
    /// Number 0 stands for the records without a shape.
    shapes: Vec<ShapeRows<'a>>,
    /// The records, in the order in which they were given.
    pub members: Vec<Member<'a>>,
    /// The values of each frequent field.
    values: Vec<Values<'a>>,
    pub columns: Vec<FieldColumn>,
}

impl<'a> FieldLayout<'a> {
    pub fn new(records: &'a [Record<'a>], medium: Medium) -> Self {
        let mut layout = Self::default();
        let mut fields = Vec::from_iter(layout.add_records(records).into_values());
        for field in &mut fields {
            field.rows = field.slots.iter().map(|slot| layout.shapes[slot.shape].rows).sum();
        }
        fields.sort_by_key(|field| Reverse(field.rows));

        let min_rows =
            if medium == Medium::Bucket { 1 } else { records.len().div_ceil(FREQUENT_ONE_IN) };
        let frequent = fields.partition_point(|field| field.rows >= min_rows).min(MAX_COLUMNS);
        for rare in fields.drain(frequent..) {
            for SlotOfShape { shape, slot } in rare.slots {
                layout.shapes[shape].rest.insert(rare.name.clone(), slot);
            }
        }

        layout.values = fields.iter().map(|field| Values::new(field, medium)).collect();
        layout.add_values(&fields);
        for (Field { name, physical, .. }, values) in fields.into_iter().zip(&layout.values) {
            let Some(dictionary) = &values.dictionary else { continue };
            let has_bloom_filter = medium != Medium::Memory
                && physical == PhysicalType::BYTE_ARRAY
                && dictionary.suits_bloom_filter();
            layout.columns.push(FieldColumn { name, physical, has_bloom_filter });
        }
        layout
    }

    /// Groups the records by shape, and returns their fields, whose rows are not yet counted.
    fn add_records(&mut self, records: &'a [Record<'a>]) -> Fields {
        let mut fields = Fields::new();
        let mut numbers = HashMap::with_hasher(ahash::RandomState::new());
        let mut shape_bytes = 0;
        self.shapes.push(ShapeRows::default());
        self.members.reserve(records.len());

        for (index, record) in records.iter().enumerate() {
            let shape = match numbers.entry(record.shape) {
                Entry::Occupied(known) => *known.get(),
                Entry::Vacant(_) if shape_bytes >= MAX_SHAPE_BYTES => 0,
                Entry::Vacant(new) => *new.insert(Shape::decode(record.shape).map_or(0, |shape| {
                    shape_bytes += shape.weight;
                    add_slots(&mut fields, shape, self.shapes.len());
                    self.shapes.push(ShapeRows { encoded: record.shape, ..Default::default() });
                    self.shapes.len() - 1
                })),
            };
            self.members.push(Member { record, index, shape, position: self.shapes[shape].rows });
            self.shapes[shape].rows += 1;
        }
        fields
    }

    /// Fills the dictionaries in one pass over the records. One for each would miss the CPU cache.
    fn add_values(&mut self, frequent: &[Field]) {
        for (field, Field { slots, .. }) in frequent.iter().enumerate() {
            for &SlotOfShape { shape, slot } in slots {
                let ShapeRows { coded, rows, .. } = &mut self.shapes[shape];
                coded.push(CodedSlot { slot, field, codes: Vec::with_capacity(*rows) });
            }
        }

        for Member { record, shape, .. } in &self.members {
            for CodedSlot { slot, field, codes } in &mut self.shapes[*shape].coded {
                if let Some(code) = self.values[*field].code(record.values.get(*slot)) {
                    codes.push(code);
                }
            }
        }
    }

    /// Writes `shape`, `rest` and the field columns of a row group.
    pub fn write(&self, group: &mut GroupWriter<'_>, members: &[Member<'_>]) -> Result<()> {
        let shapes: Vec<&[u8]> = self.shapes.iter().map(|shape| shape.encoded).collect();
        let mut codes: Vec<u32> = members.iter().map(|member| member.shape as u32).collect();
        group.write_coded(&shapes, &codes)?;
        let rests = members.iter().map(|member| self.shapes[member.shape].rest_of(member.record));
        group.write_plain(rests.map(Option::unwrap_or_default))?;

        let runs: Vec<&[Member<'_>]> = members.chunk_by(|a, b| a.shape == b.shape).collect();
        for (field, values) in self.values.iter().enumerate() {
            let Some(dictionary) = &values.dictionary else { continue };
            codes.clear();
            for run in &runs {
                let slots = &self.shapes[run[0].shape].coded;
                match slots.binary_search_by_key(&field, |slot| slot.field) {
                    Ok(at) => {
                        codes.extend(run.iter().map(|member| slots[at].codes[member.position]))
                    }
                    Err(_) => codes.resize(codes.len() + run.len(), NULL),
                }
            }
            group.write_coded(&dictionary.texts, &codes)?;
        }
        Ok(())
    }
}

impl ShapeRows<'_> {
    /// Returns the JSON of a record's rare fields, unless it has none or they take too much room.
    fn rest_of(&self, record: &Record<'_>) -> Option<Vec<u8>> {
        if self.rest.is_empty() {
            return None;
        }
        let members = self.rest.iter().map(|(name, slot)| (name, record.values.get(*slot)));
        let mut json = vec![0; MAX_REST_RATIO * record.row.raw.len()];
        let mut room = &mut json[..];
        serde_json::Serializer::new(&mut room).collect_map(members).ok()?;

        let unused = room.len();
        json.truncate(json.len() - unused);
        Some(json)
    }
}

/// Adds the slots of the shape with this `number` to their fields.
fn add_slots(fields: &mut Fields, shape: Shape, number: usize) {
    for (index, slot) in shape.slots.into_iter().enumerate() {
        let Some(name) = slot.column else { continue };
        let physical = physical_type(slot.kind);
        let field = fields.entry(name.to_ascii_lowercase()).or_insert_with(|| Field {
            name,
            physical,
            rows: 0,
            slots: Vec::new(),
        });

        // Text can hold values of mixed kinds, because each row's shape knows its own.
        if field.physical != physical {
            field.physical = PhysicalType::BYTE_ARRAY;
        }
        field.slots.push(SlotOfShape { shape: number, slot: index });
    }
}

const fn physical_type(kind: ValueKind) -> PhysicalType {
    match kind {
        ValueKind::Integer => PhysicalType::INT64,
        ValueKind::Float => PhysicalType::DOUBLE,
        ValueKind::Boolean => PhysicalType::BOOLEAN,
        _ => PhysicalType::BYTE_ARRAY,
    }
}

fn holds_identifiers(dictionary: &Dictionary<'_>) -> bool {
    let sample = dictionary.texts.iter().take(MIN_IDENTIFIERS);
    let identifiers = sample.filter(|text| str::from_utf8(text).is_ok_and(is_identifier));
    2 * identifiers.count() > MIN_IDENTIFIERS
}

/// Recognizes GUIDs, timestamps, process IDs and random tokens, but not commands or addresses.
fn is_identifier(text: &str) -> bool {
    let digits = text.bytes().filter(u8::is_ascii_digit).count();
    let has_many_digits = 5 * digits >= 2 * text.len();
    let is_base64 = |byte: u8| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte);
    let is_token =
        text.len() >= 16 && digits > 0 && !text.starts_with('/') && text.bytes().all(is_base64);
    is_token || (has_many_digits && text.parse::<IpAddr>().is_err())
}
