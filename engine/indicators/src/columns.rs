//! Delimited tables: detects which columns hold indicators and which hold metadata.

use crate::Says;
use crate::read::{Reading, joined, why};
use crate::time;
use crate::value::{Kind, Value};
use csv::{ReaderBuilder, StringRecord};
use std::borrow::Cow;

/// Number of rows sampled to detect the columns.
const SAMPLE: usize = 200;

/// Cell delimiters, most common first.
const DELIMITERS: [u8; 3] = [b',', b';', b'\t'];

/// Column names that identify the indicator column, regardless of the other columns' contents.
const VALUES: [&str; 6] =
    ["ioc_value", "ioc", "indicator", "value", "observable", "indicator_value"];

/// Name fragments of columns that hold reference links rather than indicators.
const ABOUT: [&str; 4] = ["link", "reference", "source", "report"];

/// Name fragments of columns that describe the indicator.
const SAYS: [&str; 9] = [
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
const SAID: usize = 3;

/// The detected layout of a table.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Columns {
    delimiter: u8,
    header: bool,
    values: Vec<usize>,
    says: Vec<usize>,
    detects: Option<usize>,
    confidence: Option<usize>,
    from: Option<usize>,
    until: Option<usize>,
}

fn rows(text: &str, delimiter: u8) -> impl Iterator<Item = (u64, StringRecord)> {
    let mut builder = ReaderBuilder::new();
    builder.has_headers(false).flexible(true).comment(Some(b'#')).delimiter(delimiter);
    let reader = builder.trim(csv::Trim::All).from_reader(text.as_bytes());
    // Reading UTF-8 text from memory cannot fail.
    let rows = reader.into_records().filter_map(Result::ok);
    rows.map(|row| (row.position().map_or(0, csv::Position::line), row))
}

/// Removes the space that some feeds put before an opening quote, which would disable CSV quoting.
fn quoted(text: &str) -> Cow<'_, str> {
    if text.contains("\", \"") { text.replace("\", \"", "\",\"").into() } else { text.into() }
}

/// Detects the table layout, or returns `None` if `text` is not a table.
pub(crate) fn find(text: &str) -> Option<Columns> {
    let quoted = quoted(text);
    let text = &*quoted;
    DELIMITERS.into_iter().find_map(|delimiter| {
        let sample: Vec<StringRecord> =
            rows(text, delimiter).take(SAMPLE).map(|(_, row)| row).collect();
        let wide = sample.iter().map(StringRecord::len).max()?;
        let even = sample.iter().filter(|row| row.len() == wide).count();
        (wide > 1 && even * 10 >= sample.len() * 9).then(|| of(text, delimiter, wide, &sample))?
    })
}

fn of(text: &str, delimiter: u8, wide: usize, sample: &[StringRecord]) -> Option<Columns> {
    let indicators = |row: &StringRecord| row.iter().any(|cell| Value::parse(cell).is_some());
    let header = sample.first().filter(|row| !indicators(row));
    // Some feeds put the header in the last comment before the rows.
    let comment = || {
        let comments = text.lines().take_while(|l| l.starts_with('#') || l.trim().is_empty());
        let last = comments.filter(|l| l.starts_with('#')).last()?;
        let row = rows(last.trim_start_matches('#').trim_start(), delimiter).next()?.1;
        (row.len() == wide).then_some(row)
    };
    let names = header.cloned().or_else(comment).unwrap_or_default();
    let names: Vec<String> = names.iter().map(str::to_ascii_lowercase).collect();
    let named = |column: usize, parts: &[&str]| {
        names.get(column).is_some_and(|name| parts.iter().any(|part| name.contains(part)))
    };
    let place = |of: &[&str]| names.iter().position(|name| of.contains(&name.as_str()));

    // A column has a kind if at least half of its non-empty cells parse as indicators.
    let kind = |column: usize| {
        let cells = sample.iter().skip(usize::from(header.is_some()));
        let cells = cells.filter_map(|row| row.get(column)).filter(|cell| !cell.is_empty());
        let kinds: Vec<Option<Kind>> =
            cells.map(|cell| Value::parse(cell).map(|v| v.kind())).collect();
        let found: Vec<Kind> = kinds.iter().copied().flatten().collect();
        found.first().copied().filter(|_| found.len() * 2 >= kinds.len())
    };
    let held: Vec<(usize, Kind)> = (0..wide)
        .filter(|column| !named(*column, &ABOUT))
        .filter_map(|column| Some((column, kind(column)?)))
        .collect();
    let first = held.first()?.0;
    let values = match place(&VALUES).filter(|at| held.iter().any(|(column, _)| column == at)) {
        Some(column) => vec![column],
        None => held
            .iter()
            .filter(|(column, kind)| *column == first || *kind == Kind::Files)
            .map(|(column, _)| *column)
            .collect(),
    };
    Some(Columns {
        delimiter,
        header: header.is_some(),
        says: (0..wide).filter(|c| !values.contains(c) && named(*c, &SAYS)).take(SAID).collect(),
        detects: place(&["to_ids"]),
        confidence: place(&["confidence", "confidence_level"]),
        from: place(&["valid_from"]),
        until: place(&["valid_until", "expires", "expiration", "expiration_date"]),
        values,
    })
}

impl Columns {
    pub fn read(&self, text: &str, reading: &mut Reading<'_>) {
        let quoted = quoted(text);
        let text = &*quoted;
        for (line, row) in rows(text, self.delimiter).skip(usize::from(self.header)) {
            let cell = |column: Option<usize>| column.and_then(|c| row.get(c)).unwrap_or_default();
            let place = format_args!("line {line}");
            let first = cell(self.values.first().copied());
            if matches!(cell(self.detects), "0" | "false" | "False" | "no") {
                reading.leave(why::NOT_FOR_DETECTION, place, first);
                continue;
            }
            let says = Says {
                confidence: cell(self.confidence).parse().ok().filter(|c| *c <= 100),
                from: time::parse(cell(self.from)),
                until: time::parse(cell(self.until)),
                ..Says::new(&joined(self.says.iter().map(|c| cell(Some(*c)))))
            };
            let cells = self.values.iter().map(|column| cell(Some(*column)));
            let filled: Vec<&str> = cells.filter(|cell| !cell.is_empty()).collect();
            for value in &filled {
                reading.text(place, value, says.clone());
            }
            if filled.is_empty() {
                reading.leave(why::UNREADABLE, place, &row.iter().collect::<Vec<_>>().join(","));
            }
        }
    }
}
