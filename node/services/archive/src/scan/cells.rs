//! Reads one field of a query from the columns of a row group, without parsing any record.
//!
//! Unless the field has a key column, each row's *shape* says where its value is. `Image`, for
//! example, is in the column `NewProcessName` for some Windows events, and absent from others.

use super::{Result, check_deadline};
use crate::segment::FIRST_KEY;
use crate::segment::column::Column;
use crate::segment::read::Group;
use crate::segment::runs::{rows_by_run, runs};
use rules::EventValue;
use search::{IRREGULAR, KEYS, Location, Predicate, Shape, ValueKind};
use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap};
use std::ops::Range;

/// The weight of the shapes that a thread keeps decoded. That is about a thousand of them.
const MAX_CACHED_BYTES: usize = 8 << 20;

/// The values that are tested between two looks at the clock, which costs as much as a test.
const VALUES_PER_CHECK: usize = 16;

// The indexes of the cells with which every `Cells::table` begins.
const UNKNOWN: u32 = 0;
const ABSENT: u32 = 1;
const NULL: u32 = 2;
const UNREAD: u32 = 3;

/// The knowledge that the columns have of a field in one row.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Cell<'g> {
    /// Only the parsed event can tell.
    Unknown,
    Absent,
    /// A value that was not read, because it is not needed or cannot match the predicate.
    Unread,
    Value {
        kind: ValueKind,
        text: Cow<'g, [u8]>,
    },
}

impl Cell<'_> {
    pub const fn is_known(&self) -> bool {
        !matches!(self, Self::Unknown)
    }

    pub fn value(&self) -> Option<EventValue<'_>> {
        if let Self::Value { kind, text } = self { kind.value(text) } else { None }
    }

    /// Returns the stored text of a value, which is empty for all other cells.
    pub fn text(&self) -> &[u8] {
        if let Self::Value { text, .. } = self { text } else { &[] }
    }

    /// Returns a copy that outlives the row group.
    pub fn detach(&self) -> Cell<'static> {
        match self {
            Self::Unknown => Cell::Unknown,
            Self::Absent => Cell::Absent,
            Self::Unread => Cell::Unread,
            Self::Value { kind, text } => Cell::Value { kind: *kind, text: text.to_vec().into() },
        }
    }

    pub fn matches(&self, predicate: &Predicate) -> Option<bool> {
        Some(match self {
            Self::Unknown => return None,
            Self::Unread => false,
            Self::Absent => predicate.matches_value(None),
            Self::Value { kind: ValueKind::Text, text } => predicate.matches_text(text),
            Self::Value { kind, text } => predicate.matches_value(Some(kind.value(text)?)),
        })
    }
}

/// One field in all rows of a group.
pub(super) struct Cells<'g> {
    pub table: Vec<Cell<'g>>,
    /// Each row's index in `table`.
    pub rows: Vec<u32>,
}

impl<'g> Cells<'g> {
    /// Takes all values of a column as texts.
    pub fn from_texts(column: &'g Column) -> Self {
        let texts = column.values.iter().map(|value| value.data().into());
        let table = texts.map(|text| Cell::Value { kind: ValueKind::Text, text }).collect();
        Self { table, rows: column.rows.clone() }
    }

    pub fn get(&self, row: usize) -> &Cell<'g> {
        &self.table[self.rows[row] as usize]
    }

    /// Returns `true` if the field is known in all rows that were read, given their number.
    pub fn is_complete(&self, rows_read: usize) -> bool {
        let filled: u32 = self.rows.iter().map(|index| u32::from(*index != UNKNOWN)).sum();
        filled as usize == rows_read && self.table[ABSENT as usize..].iter().all(Cell::is_known)
    }
}

/// Reads fields, and remembers the shapes that it has met.
pub(super) struct FieldReader<'a> {
    must_stop: &'a dyn Fn() -> bool,
    shapes: HashMap<Vec<u8>, Option<Shape>, ahash::RandomState>,
    shape_bytes: usize,
}

impl<'a> FieldReader<'a> {
    pub fn new(must_stop: &'a dyn Fn() -> bool) -> Self {
        Self { must_stop, shapes: HashMap::default(), shape_bytes: 0 }
    }

    /// Reads a field in `rows`. The group's other rows are unknown.
    pub fn read<'g>(
        &mut self,
        group: &'g Group<'g>,
        rows: &[usize],
        field: &str,
    ) -> Result<Cells<'g>> {
        self.fill(CellsBuilder::new(group, Purpose::Values), rows, field)
    }

    /// Finds out which of `rows` have a field, from their shapes alone.
    pub fn presence<'g>(
        &mut self,
        group: &'g Group<'g>,
        rows: &[usize],
        field: &str,
    ) -> Result<Cells<'g>> {
        self.fill(CellsBuilder::new(group, Purpose::Presence), rows, field)
    }

    /// Evaluates a predicate once for each value in `rows`. Returns the results for all rows of the
    /// group, with `None` where they are unknown.
    pub fn evaluate(
        &mut self,
        group: &Group<'_>,
        rows: &[usize],
        predicate: &Predicate,
    ) -> Result<Vec<Option<bool>>> {
        let cells =
            self.fill(CellsBuilder::new(group, Purpose::Test(predicate)), rows, &predicate.field)?;

        let mut by_value = vec![None; cells.table.len()];
        let mut by_row = Vec::with_capacity(cells.rows.len());
        let mut tested = 0;
        for run in runs(&cells.rows) {
            let index = run[0] as usize;
            if by_value[index].is_none() {
                if tested % VALUES_PER_CHECK == 0 {
                    check_deadline(self.must_stop)?;
                }
                tested += 1;
                by_value[index] = Some(cells.table[index].matches(predicate));
            }
            by_row.resize(by_row.len() + run.len(), by_value[index].flatten());
        }
        Ok(by_row)
    }

    fn fill<'g>(
        &mut self,
        mut builder: CellsBuilder<'g>,
        rows: &[usize],
        field: &str,
    ) -> Result<Cells<'g>> {
        let must_stop = self.must_stop;
        if let Some(index) = KEYS.iter().position(|key| key.field == field) {
            builder.add(rows, Location::Key(index), must_stop)?;
        } else if let Some(shapes) = builder.group.shapes()? {
            // The rows of one shape are adjacent.
            for run in rows_by_run(rows, &shapes.rows) {
                check_deadline(must_stop)?;
                if let Some(shape) = self.shape(shapes.get(run[0])) {
                    let location = match builder.purpose {
                        Purpose::Test(_) | Purpose::Presence => shape.locate(field),
                        Purpose::Values => shape.locate_logged(field),
                    };
                    builder.add(run, location, must_stop)?;
                }
            }
        }
        Ok(builder.cells)
    }

    fn shape(&mut self, encoded: &[u8]) -> Option<&Shape> {
        if !self.shapes.contains_key(encoded) {
            if self.shape_bytes > MAX_CACHED_BYTES {
                *self = Self::new(self.must_stop);
            }
            let shape = Shape::decode(encoded);
            self.shape_bytes += encoded.len() + shape.as_ref().map_or(0, |shape| shape.weight);
            self.shapes.insert(encoded.to_vec(), shape);
        }
        self.shapes.get(encoded)?.as_ref()
    }
}

/// A column, as far as it holds values of one kind.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Source {
    position: usize,
    kind: ValueKind,
    /// In a key column, null means absent and a value may be [`IRREGULAR`]. In any other, null is
    /// an empty text.
    is_key: bool,
}

impl Source {
    fn cells(self, column: &Column) -> impl Iterator<Item = Cell<'_>> {
        column.values.iter().map(move |value| match value.data() {
            [] if self.is_key => Cell::Absent,
            text if self.is_key && text == IRREGULAR.as_bytes() => Cell::Unknown,
            text => Cell::Value { kind: self.kind, text: text.into() },
        })
    }

    /// Returns whether the statistics or the Bloom filter show that no value matches.
    fn rules_out(self, group: &Group<'_>, predicate: &Predicate) -> bool {
        match self.kind {
            ValueKind::Integer => group.integer_bounds(self.position).is_some_and(|bounds| {
                let may_be_irregular = self.is_key && *bounds.start() < 0;
                !may_be_irregular && !predicate.may_match_within(bounds)
            }),
            ValueKind::Text => predicate.only_text().is_some_and(|text| {
                let may_be_irregular = self.is_key && group.may_contain(self.position, IRREGULAR);
                !may_be_irregular && !group.may_contain(self.position, text)
            }),
            _ => false,
        }
    }
}

/// The use of a field's cells, which may make it unnecessary to read the values.
#[derive(Clone, Copy)]
enum Purpose<'a> {
    Values,
    Presence,
    Test(&'a Predicate),
}

struct CellsBuilder<'g> {
    group: &'g Group<'g>,
    purpose: Purpose<'g>,
    cells: Cells<'g>,
    /// The index in the table at which the values of each source begin.
    starts: BTreeMap<Source, u32>,
}

impl<'g> CellsBuilder<'g> {
    fn new(group: &'g Group<'g>, purpose: Purpose<'g>) -> Self {
        let null = Cell::Value { kind: ValueKind::Null, text: Cow::default() };
        let table = vec![Cell::Unknown, Cell::Absent, null, Cell::Unread];
        let cells = Cells { table, rows: vec![UNKNOWN; group.len()] };
        Self { group, purpose, cells, starts: BTreeMap::new() }
    }

    fn add(
        &mut self,
        rows: &[usize],
        location: Location<'_>,
        must_stop: &dyn Fn() -> bool,
    ) -> Result<()> {
        match location {
            Location::Unknown => {}
            Location::Absent => self.set(rows, ABSENT),
            Location::Null => self.set(rows, NULL),
            _ if matches!(self.purpose, Purpose::Presence) => self.set(rows, UNREAD),
            Location::Key(index) => {
                let kind = if KEYS[index].is_number { ValueKind::Integer } else { ValueKind::Text };
                self.add_column(rows, Source { position: FIRST_KEY + index, kind, is_key: true })?;
            }
            Location::Stored { column, kind } => match self.group.field_position(column) {
                Some(position) => {
                    self.add_column(rows, Source { position, kind, is_key: false })?
                }
                None => self.add_rare(rows, column, kind, must_stop)?,
            },
        }
        Ok(())
    }

    fn set(&mut self, rows: &[usize], index: u32) {
        for range in ranges(rows) {
            self.cells.rows[range].fill(index);
        }
    }

    fn add_column(&mut self, rows: &[usize], source: Source) -> Result<()> {
        if let Purpose::Test(predicate) = self.purpose
            && source.rules_out(self.group, predicate)
        {
            self.set(rows, UNREAD);
            return Ok(());
        }

        let column = self.group.column(source.position)?;
        let start = *self.starts.entry(source).or_insert_with(|| {
            let start = self.cells.table.len() as u32;
            self.cells.table.extend(source.cells(column));
            start
        });
        for range in ranges(rows) {
            for (cell, value) in self.cells.rows[range.clone()].iter_mut().zip(&column.rows[range])
            {
                *cell = start + value;
            }
        }
        Ok(())
    }

    fn add_rare(
        &mut self,
        rows: &[usize],
        column: &str,
        kind: ValueKind,
        must_stop: &dyn Fn() -> bool,
    ) -> Result<()> {
        for &row in rows {
            check_deadline(must_stop)?;
            // Identifiers are not stored at all, and stay unknown.
            let Some(text) = self.group.rare_field(row, column)? else {
                break;
            };
            self.cells.rows[row] = self.cells.table.len() as u32;
            self.cells.table.push(Cell::Value { kind, text: text.into_bytes().into() });
        }
        Ok(())
    }
}

/// Returns ascending rows as one range if they have no gaps, and otherwise as one range each.
fn ranges(rows: &[usize]) -> impl Iterator<Item = Range<usize>> {
    let length = match rows {
        [first, .., last] if last - first + 1 == rows.len() => rows.len(),
        _ => 1,
    };
    rows.iter().step_by(length).map(move |&start| start..start + length)
}

/// The number of rows with the same values, and the last of those rows.
#[derive(Clone, Copy, Default)]
pub(super) struct Occurrences {
    pub row: usize,
    pub count: u64,
}

/// Returns one row and the count for each combination of values.
pub(super) fn count_values(fields: &[Cells<'_>], rows: &[usize]) -> Vec<Occurrences> {
    let Some((first, others)) = fields.split_first() else {
        return Vec::from_iter(
            rows.last().map(|&row| Occurrences { row, count: rows.len() as u64 }),
        );
    };

    // Each row has the number of its combination, and each further field splits those.
    let mut numbers: Vec<u32> = rows.iter().map(|row| first.rows[*row]).collect();
    let mut combinations = first.table.len();
    for cells in others {
        let mut split = HashMap::with_hasher(ahash::RandomState::new());
        for (number, row) in numbers.iter_mut().zip(rows) {
            let next = split.len() as u32;
            *number = *split.entry((*number, cells.rows[*row])).or_insert(next);
        }
        combinations = split.len();
    }

    let mut counts = vec![Occurrences::default(); combinations];
    for (&number, &row) in numbers.iter().zip(rows) {
        let occurrences = &mut counts[number as usize];
        *occurrences = Occurrences { row, count: occurrences.count + 1 };
    }
    counts.retain(|occurrences| occurrences.count > 0);
    counts
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::Value;

    #[test]
    fn cache_keeps_few_shapes_with_long_paths() {
        let mut reader = FieldReader::new(&|| false);
        let mut encoder = search::FieldEncoder::default();
        for letter in 'a'..='h' {
            let mut event = search::unparsed_event(Default::default(), "");
            event.extra = vec![("x".into(), Value::Null); 1_200];
            for _ in 0..8 {
                event.extra =
                    vec![(letter.to_string().repeat(250).into(), Value::Map(event.extra))];
            }

            encoder.encode(&event);
            assert!(reader.shape(encoder.shape()).is_some());
            assert!(reader.shapes.len() <= 4, "each takes 2.5 MB");
        }
    }
}
