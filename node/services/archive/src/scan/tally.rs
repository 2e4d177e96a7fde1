//! Counts the matches of a segment without opening it.
//!
//! A *tally* holds the number of a segment's rows for each combination of a site and the values of
//! a few fields. It is derived from the file and kept in memory, so the format does not change.

use super::cells::{Cell, Cells, FieldReader, Occurrences, count_values};
use super::{Result, Scanner, Selector};
use crate::segment::SITE;
use crate::segment::read::Group;
use parquet::file::reader::FileReader;
use search::{Filter, Match, Operand, StoredRow, TimeRange, ValueKind, cell_value};
use std::collections::BTreeMap;
use std::convert::Infallible;

/// The fields that identify a row's kind of record. They have few values, and name no person.
const FIELDS: [&str; 4] = ["product", "log", "class", "EventID"];

/// The most combinations in a tally. The logs of a Windows network have a few hundred, but a sender
/// can give each record its own.
const MAX_COMBINATIONS: usize = 1_024;

/// The index in [`Tally::values`] of each of the [`FIELDS`], and then of the site.
type Combination = [u16; FIELDS.len() + 1];

/// The number of a segment's rows by their kind.
pub(crate) struct Tally {
    values: Box<[Cell<'static>]>,
    counts: Box<[(Combination, u64)]>,
    /// The memory that it takes, in bytes.
    pub weight: usize,
}

impl Tally {
    /// Returns a tally that knows only the number of rows.
    pub fn total(rows: u64) -> Self {
        Self::new([Cell::Unknown].into(), [(Combination::default(), rows)].into())
    }

    fn new(values: Box<[Cell<'static>]>, counts: Box<[(Combination, u64)]>) -> Self {
        let texts: usize = values.iter().map(|cell| cell.text().len()).sum();
        let weight = size_of::<Self>() + size_of_val(&*values) + size_of_val(&*counts) + texts;
        Self { values, counts, weight }
    }

    /// Counts the rows of a segment. Returns `None` if they have too many combinations.
    pub fn read(file: &dyn FileReader) -> Result<Option<Self>> {
        let mut reader = FieldReader::new(&|| false);
        let mut indexes = BTreeMap::<Cell<'static>, u16>::new();
        let mut counts = BTreeMap::<Combination, u64>::new();

        for index in 0..file.num_row_groups() {
            let group = Group::open(file, index)?;
            let rows = Vec::from_iter(0..group.len());
            let mut columns = Vec::new();
            for field in FIELDS {
                columns.push(reader.read(&group, &rows, field)?);
            }
            columns.push(Cells::from_texts(group.column(SITE)?));

            for Occurrences { row, count } in count_values(&columns, &rows) {
                let combination = std::array::from_fn(|column| {
                    let next = indexes.len() as u16;
                    *indexes.entry(columns[column].get(row).detach()).or_insert(next)
                });
                *counts.entry(combination).or_default() += count;
                if counts.len() > MAX_COMBINATIONS {
                    return Ok(None);
                }
            }
        }

        let mut values = Vec::from_iter(indexes);
        values.sort_unstable_by_key(|(_, index)| *index);
        let values = values.into_iter().map(|(cell, _)| cell).collect();
        Ok(Some(Self::new(values, counts.into_iter().collect())))
    }

    fn kinds(&self) -> impl Iterator<Item = RecordKind<'_>> {
        self.counts.iter().map(|(combination, count)| RecordKind {
            cells: combination.map(|index| &self.values[usize::from(index)]),
            count: *count,
        })
    }
}

/// The rows of one combination.
struct RecordKind<'a> {
    cells: [&'a Cell<'static>; FIELDS.len() + 1],
    count: u64,
}

impl RecordKind<'_> {
    /// Returns the value of a field, if the tally knows it.
    fn field(&self, name: &str) -> Option<&Cell<'static>> {
        let index = FIELDS.iter().position(|field| *field == name)?;
        Some(self.cells[index]).filter(|cell| cell.is_known())
    }

    fn site(&self) -> Option<&[u8]> {
        let cell = self.cells[FIELDS.len()];
        matches!(cell, Cell::Value { kind: ValueKind::Text, .. }).then(|| cell.text())
    }

    /// Evaluates a filter with the predicates that have the selected operands. Returns `None` if
    /// the result depends on another one, or on a field that the tally does not know.
    fn matches(&self, filter: &Filter, is_selected: fn(Operand) -> bool) -> Option<bool> {
        filter.evaluate(|index| {
            let predicate = &filter.predicates[index];
            self.field(&predicate.field)
                .filter(|_| is_selected(predicate.operand))?
                .matches(predicate)
        })
    }
}

impl Scanner<'_> {
    /// Adds the rows of a segment that covers `times`, exactly as a scan of all of them would.
    /// Returns `false` and adds nothing if the tally is not enough for that.
    pub fn count_tally(&mut self, tally: &Tally, times: TimeRange) -> bool {
        let goal = self.goal;
        if !goal.is_counting || goal.range.intersection(times) != Some(times) {
            return false;
        }
        let Some((searched, matches)) = self.select_kinds(tally) else { return false };
        if !matches.is_empty() && self.needs_rows(&matches, times) {
            return false;
        }

        self.found.searched += searched;
        for kind in matches {
            let count = kind.count;
            let read = |name: &str| cell_value(kind.field(name).and_then(Cell::value));
            self.found.matched += count;
            for (grouping, fields) in goal.groupings.iter().enumerate() {
                let values = Vec::from_iter(fields.iter().map(|field| read(field)));
                self.found.add_cells(grouping, &values, count);
            }

            // The goal needs neither the positions of the matches nor their records.
            let event = Match { time: times.from, source: 0, offset: 0, count, read: &read };
            let row = || Ok::<_, Infallible>(StoredRow::default());
            let Ok(()) = self.found.extension.add(goal, &event, row);
        }
        true
    }

    /// Returns the number of rows in the goal's site and the kinds among them that match, unless
    /// the tally leaves either open.
    fn select_kinds<'t>(&self, tally: &'t Tally) -> Option<(u64, Vec<RecordKind<'t>>)> {
        let Selector::Filter(filter) = self.selector else { return None };
        // A scan also looks for the filter's other fields in the rows that keys do not decide.
        let needs_census = filter.event_fields().any(|field| self.needs_census(field));
        let is_selected: fn(Operand) -> bool =
            if needs_census { |operand| matches!(operand, Operand::Key(_)) } else { |_| true };

        let mut searched = 0;
        let mut matches = Vec::new();
        for kind in tally.kinds() {
            if let Some(site) = &self.goal.site
                && kind.site()? != site.as_bytes()
            {
                continue;
            }
            searched += kind.count;
            if kind.matches(filter, is_selected)? {
                matches.push(kind);
            }
        }
        Some((searched, matches))
    }

    /// Returns whether the goal needs more of these matches than the tally knows.
    fn needs_rows(&self, matches: &[RecordKind<'_>], times: TimeRange) -> bool {
        let goal = self.goal;
        let mut fields = goal.groupings.iter().flatten().chain(goal.extension.fields());
        let is_unknown = |field: &String| {
            self.needs_census(field) || matches.iter().any(|kind| kind.field(field).is_none())
        };
        self.found.wants_range(goal, times)
            || goal.timeline.is_some()
            || goal.extension.needs_positions()
            || fields.any(is_unknown)
    }
}
