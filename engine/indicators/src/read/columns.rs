//! Delimited tables: detects which columns hold indicators and which hold metadata.
//!
//! Each threat intelligence feed has its own columns, as in `2026-01-01,203.0.113.9,mirai`, and
//! some have no header.

use super::range::AddressRange;
use super::{Collector, join_non_empty, reason};
use crate::value::{IndicatorKind, IndicatorValue};
use crate::{IndicatorMetadata, time};
use csv::{ReaderBuilder, StringRecord};
use std::borrow::Cow;
use std::collections::BTreeMap;

/// Number of rows sampled to detect the columns.
const SAMPLE_ROWS: usize = 200;

/// Maximum number of titles and notes above the header.
const MAX_TITLE_ROWS: usize = 16;

/// Name fragments of the column that holds the last address of a range.
const RANGE_END_COLUMNS: [&str; 7] = ["end", "last", "stop", "high", "to_", "_to", "max"];

/// Cell delimiters, most common first.
const DELIMITERS: [u8; 3] = *b",;\t";

/// Column names that identify the indicator column, regardless of the other columns' contents.
const VALUE_COLUMNS: [&str; 6] =
    ["ioc_value", "ioc", "indicator", "value", "observable", "indicator_value"];

/// Name fragments of columns that hold reference links rather than indicators.
const REFERENCE_COLUMNS: [&str; 4] = ["link", "reference", "source", "report"];

/// Name fragments of columns that describe the indicator.
const DESCRIPTION_COLUMNS: [&str; 9] = [
    "malware",
    "threat",
    "signature",
    "family",
    "comment",
    "description",
    "reason",
    "event_info",
    "tag",
];

/// Maximum number of description columns. More would not fit on one line.
const MAX_DESCRIPTION_COLUMNS: usize = 3;

/// The detected layout of a table.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct TableLayout {
    delimiter: u8,
    /// The number of rows before the data: titles and the header.
    preamble: usize,
    /// The indexes of the columns that hold indicators.
    values: Vec<usize>,
    /// The column with the last address, if the first value starts a range.
    range_end: Option<usize>,
    descriptions: Vec<usize>,
    /// The column with MISP's flag for whether an indicator is meant for detection.
    to_ids: Option<usize>,
    confidence: Option<usize>,
    /// This column and the next bound the time in which an indicator is valid.
    from: Option<usize>,
    until: Option<usize>,
}

/// Returns the rows that are not empty, each with its line number.
fn rows(text: &str, delimiter: u8) -> impl Iterator<Item = (u64, StringRecord)> {
    let mut builder = ReaderBuilder::new();
    builder.has_headers(false).flexible(true).comment(Some(b'#')).delimiter(delimiter);
    let reader = builder.trim(csv::Trim::All).from_reader(text.as_bytes());
    // Reading UTF-8 text from memory cannot fail.
    let rows = reader.into_records().filter_map(Result::ok).filter(|row| filled_cells(row) > 0);
    rows.map(|row| (row.position().map_or(0, csv::Position::line), row))
}

fn filled_cells(row: &StringRecord) -> usize {
    row.iter().filter(|cell| !cell.is_empty()).count()
}

fn cell_kind(cell: &str) -> Option<IndicatorKind> {
    let range = || AddressRange::parse(cell).map(|_| IndicatorKind::Addresses);
    IndicatorValue::parse(cell).map(|value| value.kind()).or_else(range)
}

/// Returns whether a row is a title or a note: a single cell that starts with no indicator.
fn is_note(row: &StringRecord) -> bool {
    let mut words = row.iter().filter_map(|cell| cell.split_whitespace().next());
    filled_cells(row) == 1 && words.all(|word| cell_kind(word).is_none())
}

/// Returns the number of rows before the data, and the header among them.
fn find_header(sample: &[StringRecord]) -> (usize, Option<&StringRecord>) {
    let is_text = |row: &&StringRecord| row.iter().all(|cell| cell_kind(cell).is_none());
    let leading = sample.iter().take(MAX_TITLE_ROWS + 1).take_while(is_text).enumerate();
    // The header is the fullest row. A later one that is as full is a row of unreadable data.
    let header = leading.min_by_key(|(_, row)| std::cmp::Reverse(filled_cells(row)));
    match header {
        // A row of one cell is a title, and names no columns.
        Some((index, row)) => (index + 1, (row.len() > 1).then_some(row)),
        None => (0, None),
    }
}

/// Returns the column after `start` if the two hold the ends of ranges. Two address columns may
/// also be unrelated, so either the name or, without names, all values must indicate a range.
fn find_range_end(start: usize, names: &[String], data: &[&StringRecord]) -> Option<usize> {
    let end = start + 1;
    let ranges = data.iter().filter_map(|row| Some((row.get(start)?, row.get(end)?)));
    let mut ranges = ranges.map(|(first, last)| AddressRange::from_ends(first, last));

    let is_range = match names.get(end) {
        Some(name) => {
            (name == "to" || RANGE_END_COLUMNS.iter().any(|part| name.contains(part)))
                && ranges.any(|range| range.is_some())
        }
        None => ranges.all(|range| range.is_some_and(|range| range.is_plausible())),
    };
    is_range.then_some(end)
}

/// Removes the space that some feeds put before an opening quote, which would disable CSV quoting.
fn normalize_quotes(text: &str) -> Cow<'_, str> {
    if text.contains("\", \"") { text.replace("\", \"", "\",\"").into() } else { text.into() }
}

/// Detects the table layout, or returns `None` if `text` is not a table.
pub(crate) fn detect(text: &str) -> Option<TableLayout> {
    let text = &*normalize_quotes(text);
    DELIMITERS.into_iter().find_map(|delimiter| detect_with_delimiter(text, delimiter))
}

fn detect_with_delimiter(text: &str, delimiter: u8) -> Option<TableLayout> {
    let sample: Vec<StringRecord> =
        rows(text, delimiter).take(SAMPLE_ROWS).map(|(_, row)| row).collect();
    let (preamble, header) = find_header(&sample);
    let data: Vec<&StringRecord> = sample[preamble..].iter().filter(|row| !is_note(row)).collect();

    // Nine in ten rows must be regular. Below a header, rows may omit their trailing cells.
    let width = data.iter().map(|row| row.len()).max()?;
    let is_regular = |len: usize| len == width || (len > 1 && header.is_some());
    let regular_rows = data.iter().filter(|row| is_regular(row.len())).count();
    if width <= 1 || regular_rows * 10 < data.len() * 9 {
        return None;
    }

    let header = header.cloned().or_else(|| commented_header(text, delimiter, width));
    let names: Vec<String> = header.iter().flatten().map(str::to_ascii_lowercase).collect();
    Some(TableLayout { delimiter, preamble, ..infer_columns(&names, width, &data)? })
}

/// Returns the header of a feed that puts it in the last comment before the rows.
fn commented_header(text: &str, delimiter: u8, width: usize) -> Option<StringRecord> {
    let leading = text.lines().take_while(|line| line.starts_with('#') || line.trim().is_empty());
    let comment = leading.filter(|line| line.starts_with('#')).last()?;
    let (_, row) = rows(comment.trim_start_matches('#').trim_start(), delimiter).next()?;
    (row.len() == width).then_some(row)
}

/// Returns the kind of a column's first indicator, if at least half of its filled cells hold one.
fn column_kind(column: usize, data: &[&StringRecord]) -> Option<IndicatorKind> {
    let cells = data.iter().filter_map(|row| row.get(column)).filter(|cell| !cell.is_empty());
    let kinds: Vec<IndicatorKind> = cells.clone().filter_map(cell_kind).collect();
    if kinds.len() * 2 < cells.count() {
        return None;
    }
    kinds.first().copied()
}

/// Assigns the roles of the columns. Returns `None` if no column holds indicators.
fn infer_columns(names: &[String], width: usize, data: &[&StringRecord]) -> Option<TableLayout> {
    let name_contains = |column: usize, parts: &[&str]| {
        names.get(column).is_some_and(|name| parts.iter().any(|part| name.contains(part)))
    };
    let position =
        |candidates: &[&str]| names.iter().position(|name| candidates.contains(&name.as_str()));

    let kinds: BTreeMap<usize, IndicatorKind> = (0..width)
        .filter(|column| !name_contains(*column, &REFERENCE_COLUMNS))
        .filter_map(|column| Some((column, column_kind(column, data)?)))
        .collect();
    let first = *kinds.keys().next()?;
    // Unless a name identifies the column, the first one with indicators is used, and every column
    // of hashes, since a row may list the MD5, SHA-1 and SHA-256 of a file.
    let is_first_or_hash =
        |column: &usize| *column == first || kinds[column] == IndicatorKind::Files;
    let values = match position(&VALUE_COLUMNS) {
        Some(column) if kinds.contains_key(&column) => vec![column],
        _ => kinds.keys().copied().filter(is_first_or_hash).collect(),
    };

    let descriptions = (0..width)
        .filter(|column| !values.contains(column) && name_contains(*column, &DESCRIPTION_COLUMNS))
        .take(MAX_DESCRIPTION_COLUMNS)
        .collect();

    Some(TableLayout {
        range_end: values.first().and_then(|start| find_range_end(*start, names, data)),
        descriptions,
        to_ids: position(&["to_ids"]),
        confidence: position(&["confidence", "confidence_level"]),
        from: position(&["valid_from"]),
        until: position(&["valid_until", "expires", "expiration", "expiration_date"]),
        values,
        ..TableLayout::default()
    })
}

impl TableLayout {
    /// Passes each row's indicators to `collector`, or else the reason why the row is skipped.
    pub fn read(&self, text: &str, collector: &mut Collector<'_>) {
        let text = &*normalize_quotes(text);
        for (line, row) in rows(text, self.delimiter).skip(self.preamble) {
            self.read_row(line, &row, collector);
        }
    }

    fn read_row(&self, line: u64, row: &StringRecord, collector: &mut Collector<'_>) {
        let cell = |column: Option<usize>| column.and_then(|at| row.get(at)).unwrap_or_default();
        let location = format_args!("line {line}");
        let first = cell(self.values.first().copied());
        if matches!(cell(self.to_ids), "0" | "false" | "False" | "no") {
            collector.skip(reason::NOT_FOR_DETECTION, location, first);
            return;
        }

        let description =
            join_non_empty(self.descriptions.iter().map(|column| cell(Some(*column))));
        let metadata = IndicatorMetadata {
            confidence: cell(self.confidence).parse().ok().filter(|percent| *percent <= 100),
            from: time::parse(cell(self.from)),
            until: time::parse(cell(self.until)),
            ..IndicatorMetadata::new(&description)
        };
        if let Some(range) = AddressRange::from_ends(first, cell(self.range_end)) {
            collector.accept_range(location, range, &metadata);
            return;
        }

        let cells = self.values.iter().map(|column| cell(Some(*column)));
        let filled: Vec<&str> = cells.filter(|cell| !cell.is_empty()).collect();
        for value in &filled {
            collector.accept_text(location, value, metadata.clone());
        }
        if filled.is_empty() {
            let text = row.iter().collect::<Vec<_>>().join(",");
            collector.skip(reason::UNREADABLE, location, &text);
        }
    }
}
