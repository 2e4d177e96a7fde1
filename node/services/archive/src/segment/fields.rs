//! Decides where a segment of version 2 stores each field, and writes those columns.
//!
//! A record's *shape* lists its fields as *slots*, each with the name of a column. A frequent field
//! gets that column, and the rare ones go to the JSON object in `rest`. Identifiers that
//! hardly repeat stay only in the raw record: they do not compress, and a second copy would make a
//! Windows segment a quarter larger.

use super::write::{FieldColumn, GroupWriter, Medium, TextWriter, Texts, write_texts};
use super::{GROUP_ROWS, Record};
use domain::entity::hash_bytes;
use parquet::basic::Type as PhysicalType;
use parquet::errors::{ParquetError, Result};
use search::{Shape, ValueKind};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::net::IpAddr;

/// The most field columns. Each adds about 200 bytes to the footer, which every search reads.
const MAX_COLUMNS: usize = 256;

/// A field is frequent if at least one in this many records has it.
const FREQUENT_ONE_IN: usize = 256;

/// The size of a segment's distinct shapes. A log that invents names would otherwise take any
/// amount of memory. Records with further shapes are stored without one, and searches parse them.
const MAX_SHAPE_BYTES: usize = 1 << 20;

/// The distinct values below which even identifiers take little space.
const MIN_IDENTIFIERS: usize = 1_024;

/// The distinct values below which reading the dictionary is as fast as a Bloom filter.
const MIN_FILTERED_VALUES: usize = 128;

/// The records that have one shape.
struct ShapeRows<'a> {
    encoded: &'a [u8],
    rows: usize,
    /// The values of each slot.
    slots: Vec<Texts>,
    /// The slots of the rare fields, by name.
    rest: BTreeMap<String, usize>,
}

/// A record, with the number of its shape and its position among the records of that shape.
#[derive(Clone, Copy)]
pub(super) struct Member<'a> {
    pub record: &'a Record<'a>,
    pub shape: usize,
    position: usize,
}

/// The slots that share a column's name.
struct Field {
    name: String,
    physical: PhysicalType,
    rows: usize,
    /// The slot, by the number of each shape that has one.
    slots: BTreeMap<usize, usize>,
}

/// The places of all fields in one segment.
pub(super) struct FieldLayout<'a> {
    /// Number 0 stands for the records without a shape.
    shapes: Vec<ShapeRows<'a>>,
    /// The records, in the order in which they were given.
    pub members: Vec<Member<'a>>,
    /// The field of each of `columns`.
    fields: Vec<Field>,
    pub columns: Vec<FieldColumn>,
}

impl<'a> FieldLayout<'a> {
    pub fn new(records: &'a [Record<'a>], medium: Medium) -> Self {
        let mut layout = Self {
            shapes: Vec::new(),
            members: Vec::with_capacity(records.len()),
            fields: Vec::new(),
            columns: Vec::new(),
        };
        layout.add_records(records);

        for field in layout.fields_by_frequency() {
            if field.rows * FREQUENT_ONE_IN >= records.len() && layout.columns.len() < MAX_COLUMNS {
                layout.add_column(field, medium);
                continue;
            }
            for (shape, slot) in field.slots {
                layout.shapes[shape].rest.insert(field.name.clone(), slot);
            }
        }
        layout
    }

    fn add_records(&mut self, records: &'a [Record<'a>]) {
        let mut numbers = BTreeMap::from([(&[][..], self.add_shape(&[], 0))]);
        let mut shape_bytes = 0;

        for record in records {
            let shape = match numbers.entry(record.shape) {
                Entry::Occupied(known) => *known.get(),
                Entry::Vacant(_) if shape_bytes >= MAX_SHAPE_BYTES => 0,
                Entry::Vacant(new) => {
                    shape_bytes += record.shape.len();
                    *new.insert(self.add_shape(record.shape, record.values.slots()))
                }
            };

            let ShapeRows { rows, slots, .. } = &mut self.shapes[shape];
            self.members.push(Member { record, shape, position: *rows });
            *rows += 1;
            for (slot, texts) in slots.iter_mut().enumerate() {
                texts.push(record.values.get(slot));
            }
        }
    }

    fn add_shape(&mut self, encoded: &'a [u8], slots: usize) -> usize {
        let slots = vec![Texts::default(); slots];
        self.shapes.push(ShapeRows { encoded, rows: 0, slots, rest: BTreeMap::new() });
        self.shapes.len() - 1
    }

    fn fields_by_frequency(&self) -> Vec<Field> {
        let mut fields = BTreeMap::new();
        for (number, rows) in self.shapes.iter().enumerate() {
            let Some(shape) = Shape::decode(rows.encoded) else { continue };
            for (index, slot) in shape.slots.into_iter().take(rows.slots.len()).enumerate() {
                let Some(name) = slot.column else { continue };
                let physical = physical_type(slot.kind);
                let field = fields.entry(name.to_ascii_lowercase()).or_insert_with(|| Field {
                    name,
                    physical,
                    rows: 0,
                    slots: BTreeMap::new(),
                });

                // Text can hold values of mixed kinds, because each row's shape knows its own.
                if field.physical != physical {
                    field.physical = PhysicalType::BYTE_ARRAY;
                }
                field.rows += rows.rows;
                field.slots.insert(number, index);
            }
        }

        let mut fields: Vec<Field> = fields.into_values().collect();
        fields.sort_by_key(|field| Reverse(field.rows));
        fields
    }

    /// Gives a field a column, unless it holds identifiers.
    fn add_column(&mut self, field: Field, medium: Medium) {
        let mut has_bloom_filter = false;
        if medium == Medium::Disk && field.physical == PhysicalType::BYTE_ARRAY {
            let profile = TextProfile::new(
                field
                    .slots
                    .iter()
                    .flat_map(|(shape, slot)| self.shapes[*shape].slots[*slot].iter()),
            );
            if profile.is_of_identifiers() {
                return;
            }
            has_bloom_filter = profile.suits_bloom_filter();
        }

        let name = field.name.clone();
        self.columns.push(FieldColumn { name, physical: field.physical, has_bloom_filter });
        self.fields.push(field);
    }

    /// Writes `shape`, `rest` and the field columns of a row group.
    pub fn write(&self, group: &mut GroupWriter<'_>, members: &[Member<'_>]) -> Result<()> {
        write_texts(group, members.iter().map(|member| self.shapes[member.shape].encoded))?;
        let rests = members.iter().map(|member| self.shapes[member.shape].rest_of(member.position));
        write_texts(group, rests.collect::<Result<Vec<_>>>()?.iter().map(Vec::as_slice))?;

        let runs: Vec<&[Member<'_>]> = members.chunk_by(|a, b| a.shape == b.shape).collect();
        for field in &self.fields {
            let mut column = TextWriter::next(group)?;
            for run in &runs {
                let shape = run[0].shape;
                let Some(slot) = field.slots.get(&shape) else {
                    column.add_nulls(run.len());
                    continue;
                };
                let texts = &self.shapes[shape].slots[*slot];
                column.extend(run.iter().map(|member| texts.get(member.position).as_bytes()))?;
            }
            column.close()?;
        }
        Ok(())
    }
}

impl ShapeRows<'_> {
    fn rest_of(&self, position: usize) -> Result<Vec<u8>> {
        if self.rest.is_empty() {
            return Ok(Vec::new());
        }
        let members: BTreeMap<&String, &str> =
            self.rest.iter().map(|(name, slot)| (name, self.slots[*slot].get(position))).collect();
        serde_json::to_vec(&members).map_err(|error| ParquetError::External(error.into()))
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

/// A summary of a column's texts.
#[derive(Default)]
pub(super) struct TextProfile {
    /// The number of leading texts that `distinct` describes.
    sampled: usize,
    distinct: usize,
    /// The number of identifiers among the first [`MIN_IDENTIFIERS`] distinct texts.
    identifiers: usize,
    /// Whether any of those is more than digits.
    has_words: bool,
    /// Whether any text has a capital letter or is not ASCII. This is exact.
    has_case: bool,
}

impl TextProfile {
    pub fn new<'a>(texts: impl Iterator<Item = &'a str>) -> Self {
        let mut profile = Self::default();
        // One flag per hash value counts the distinct texts closely enough.
        let mut is_seen = vec![false; 2 * GROUP_ROWS];

        for text in texts.filter(|text| !text.is_empty()) {
            profile.has_case = profile.has_case
                || !text.is_ascii()
                || text.bytes().any(|byte| byte.is_ascii_uppercase());
            if profile.sampled == GROUP_ROWS {
                continue;
            }

            profile.sampled += 1;
            let hash = hash_bytes(text.as_bytes()) as usize % is_seen.len();
            if std::mem::replace(&mut is_seen[hash], true) {
                continue;
            }
            profile.distinct += 1;
            if profile.distinct <= MIN_IDENTIFIERS {
                profile.identifiers += usize::from(is_identifier(text));
                profile.has_words |= !text.bytes().all(|byte| byte.is_ascii_digit());
            }
        }
        profile
    }

    const fn is_of_identifiers(&self) -> bool {
        let is_varied = self.distinct >= MIN_IDENTIFIERS && 8 * self.distinct >= self.sampled;
        is_varied && 2 * self.identifiers > MIN_IDENTIFIERS
    }

    /// Returns whether searches could use a Bloom filter. It holds exact bytes, whereas they ignore
    /// case and accept any spelling of a number.
    pub const fn suits_bloom_filter(&self) -> bool {
        !self.has_case && self.distinct >= MIN_FILTERED_VALUES && self.has_words
    }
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
