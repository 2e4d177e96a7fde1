//! Delimited tables in any common dialect, detected from their first lines rather than their file
//! names.
//!
//! A [`Table`] holds the separator, the column names and the date order. Logs, evaluation data and
//! forecast series are all read through it, so every command accepts the same files.

pub(crate) mod cells;
mod event_log;
pub(crate) mod header;
pub(crate) mod multiline;
pub(crate) mod names;
pub(crate) mod state;

pub use crate::time::dates::DateOrder;
pub use cells::is_absent;

use crate::error::{Error, abbreviate};
use crate::time::dates::{self, OrderHint, ParsedDate, order_hint, parse_compact, read as date};
use cells::{Cells, SEPARATORS, has_open_quote, normalize_decimal, strip_grouping};
use domain::{Text, Timestamp};
use names::{ColumnKind, classify, normalize};
use std::borrow::Cow;
use std::collections::BTreeSet;

const MAX_COLUMNS: usize = 4_096;

/// The number of bytes searched for a date that disambiguates day and month, a few thousand rows. A
/// log with ambiguous dates waits until this much is available.
pub const DATE_LOOKAHEAD_BYTES: usize = 256 << 10;

/// The role of a column when training on a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ColumnRole {
    Time,
    /// The subject of the row: a source host or an account.
    Entity,
    /// An identifier, such as a destination address, client port, ID or row number.
    Identifier,
    Label,
}

/// The role that a column's name suggests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RankedRole {
    pub role: ColumnRole,
    /// The preference among columns with the same role, where lower is better.
    pub rank: usize,
}

/// Returns the role of a column, or `None` for a column that may be a feature.
pub fn role(name: &str) -> Option<RankedRole> {
    use crate::zeek_slots::Slot;

    let (kind, rank) = classify(name)?;
    let role = match kind {
        ColumnKind::Slot(Slot::Time) | ColumnKind::End => ColumnRole::Time,
        ColumnKind::Slot(Slot::SrcHost | Slot::User) => ColumnRole::Entity,
        ColumnKind::Slot(Slot::DstHost | Slot::SrcPort | Slot::Uid) | ColumnKind::Row => {
            ColumnRole::Identifier
        }
        ColumnKind::Slot(Slot::Label | Slot::DetailedLabel) => ColumnRole::Label,
        _ => return None,
    };
    Some(RankedRole { role, rank })
}

/// The dialect and columns of a table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    pub(crate) separator: u8,
    pub(crate) names: Vec<Text>,
    /// The order of ambiguous dates, or `None` if not yet known.
    pub(crate) order: Option<DateOrder>,
    /// Whether times are a spreadsheet's day numbers. The first row decides, because seconds
    /// counted from zero pass through the same range.
    pub(crate) has_day_numbers: bool,
}

impl Table {
    /// Parses `line` as a header whose names satisfy `is_header`. Separators are tried from most to
    /// least frequent.
    pub(crate) fn from_header(line: &str, is_header: impl Fn(&[Text]) -> bool) -> Option<Self> {
        if has_open_quote(line) {
            return None;
        }

        let count = |separator: u8| memchr::memchr_iter(separator, line.as_bytes()).count();
        let mut separators = SEPARATORS.map(|separator| (count(separator), separator));
        separators.sort_by_key(|(count, _)| std::cmp::Reverse(*count));

        for (count, separator) in separators {
            if !(1..MAX_COLUMNS).contains(&count) {
                break;
            }
            let names = split_names(line, separator);
            if is_header(&names) {
                // The flow exporter CICFlowMeter writes the day before the month.
                let order = names::is_cicflowmeter(&names).then_some(DateOrder::DayFirst);
                let names = make_unique(names);
                return Some(Self { separator, names, order, has_day_numbers: false });
            }
        }
        None
    }

    /// Like [`Self::from_header`], for names that are separated by single spaces.
    pub(crate) fn from_words(line: &str, is_header: impl Fn(&[Text]) -> bool) -> Option<Self> {
        let names: Vec<Text> = line.split(' ').take(MAX_COLUMNS).map(Text::from).collect();
        // A comma shows that the spaces are within the names of a CSV header.
        let is_name = |name: &Text| name.starts_with(char::is_alphabetic) && !name.contains(',');
        if !names.iter().all(is_name) || !is_header(&names) {
            return None;
        }
        Some(Self { separator: b' ', names, order: None, has_day_numbers: false })
    }

    /// Finds a header with the `required` columns in `prefix`, and returns the table and the offset
    /// of its first row. Titles, blank lines and Excel's `sep=` line may precede the header.
    ///
    /// # Errors
    /// Returns [`Error::Column`] with a column missing from the widest candidate header, or
    /// [`Error::Header`] if there is no candidate.
    pub fn find(prefix: &[u8], required: &[&str]) -> Result<(Self, usize), Error> {
        let find_missing =
            |names: &[Text]| required.iter().find(|name| column_index(names, name).is_none());

        let mut at = 0;
        let mut widest = 0;
        let mut error = Error::Header("no line has at least two columns");
        for line in prefix.split_inclusive(|b| *b == b'\n').take(MAX_HEADER_LINES) {
            at += line.len();
            let text = self::line(line);
            if let Some(table) = Self::from_header(&text, |names| find_missing(names).is_none()) {
                return Ok((table, at));
            }

            if let Some(table) = Self::from_header(&text, |names| names.len() > 1)
                && table.names.len() > widest
                && let Some(missing) = find_missing(&table.names)
            {
                let available = table.names.join(", ");
                error = Error::Column { required: (*missing).to_owned(), available };
                widest = table.names.len();
            }
        }
        Err(error)
    }

    pub fn names(&self) -> &[Text] {
        &self.names
    }

    /// Returns a header line from which this table would be detected again.
    pub(crate) fn header_line(&self) -> String {
        let separator = char::from(self.separator);
        let cell = |name: &Text| {
            if name.contains([separator, '"']) {
                format!("\"{}\"", name.replace('"', "\"\""))
            } else {
                name.to_string()
            }
        };
        let cells: Vec<String> = self.names.iter().map(cell).collect();
        cells.join(&separator.to_string())
    }

    /// Returns the index of a column, ignoring case and punctuation if there is no exact match.
    pub fn column(&self, name: &str) -> Option<usize> {
        column_index(&self.names, name)
    }

    /// Splits a row into one cell per column. Returns `None` for blank lines and lines of units.
    ///
    /// # Errors
    /// Returns [`Error::Quote`] or [`Error::Columns`] if the row is malformed.
    pub fn row<'a>(&self, line: &'a str) -> Result<Option<Vec<Cow<'a, str>>>, Error> {
        let expected = self.names.len();
        let mut cells = Vec::with_capacity(expected + 1);
        match self.separator {
            b' ' if self.is_tabbed_row(line) => cells.extend(line.split('\t').map(Cow::Borrowed)),
            // IIS does not quote, so a visitor's quote must not make the row malformed.
            b' ' => cells.extend(line.split(' ').map(Cow::Borrowed)),
            _ if has_open_quote(line) => return Err(Error::Quote),
            separator => cells.extend(Cells::new(line, separator)),
        }

        if cells.iter().all(|cell| is_blank_or_unit(cell)) {
            return Ok(None);
        }

        // Surplus cells are allowed if they are empty.
        let found = cells.len();
        if found < expected || cells[expected..].iter().any(|cell| !cell.is_empty()) {
            return Err(Error::Columns { found, expected });
        }
        cells.truncate(expected);
        Ok(Some(cells))
    }

    /// Returns whether a row has tabs in place of its header's spaces, as CloudFront writes it.
    ///
    /// CloudFront's default columns are left to the parser that also reads them without a header,
    /// so that their fields have the same names in both cases.
    fn is_tabbed_row(&self, line: &str) -> bool {
        line.contains('\t')
            && line.split(' ').count() < self.names.len()
            && !names::is_cloudfront_default(&self.names)
    }

    /// Parses a number, or returns `None` for an absent value.
    ///
    /// # Errors
    /// Returns [`Error::Number`] if the cell is not a finite number.
    pub fn number(&self, cell: &str) -> Result<Option<f64>, Error> {
        if is_absent(cell) {
            return Ok(None);
        }
        match self.normalize_decimal(cell).parse::<f64>() {
            Ok(number) if number.is_finite() => Ok(Some(number)),
            _ => Err(Error::Number(abbreviate(cell))),
        }
    }

    /// Rewrites a number with a decimal comma, such as `1,5`, so that it can be parsed.
    pub(crate) fn normalize_decimal<'a>(&self, cell: &'a str) -> Cow<'a, str> {
        if cell.contains(',') { normalize_decimal(cell, self.separator) } else { cell.into() }
    }

    /// Removes thousands separators from a count, or else treats it as a decimal number.
    pub(crate) fn normalize_integer<'a>(&self, cell: &'a str) -> Cow<'a, str> {
        strip_grouping(cell, self.separator)
            .map_or_else(|| self.normalize_decimal(cell), Cow::Owned)
    }

    /// Parses a time. One without an offset is taken as `offset` seconds east of UTC.
    ///
    /// # Errors
    /// Returns [`Error::Time`] if the time is invalid, and [`Error::DateOrder`] if its day and
    /// month are ambiguous.
    pub fn time(&self, cell: &str, offset: i32) -> Result<Timestamp, Error> {
        if self.has_day_numbers
            && let Some(time) = dates::parse_day_number(&cell.replace(',', "."), offset)
        {
            return Ok(time);
        }

        let standard = || crate::time::standard(&self.normalize_decimal(cell), offset);
        if let Some(time) = parse_compact(cell, offset).or_else(standard) {
            return Ok(time);
        }

        match date(cell, offset, self.order) {
            Some(ParsedDate::At(time)) => Ok(time),
            Some(ParsedDate::Ambiguous) => Err(Error::DateOrder(abbreviate(cell))),
            None => Err(Error::Time(abbreviate(cell))),
        }
    }

    /// Infers the date order from up to [`DATE_LOOKAHEAD_BYTES`] of `rows`, without waiting for
    /// more. It remains unknown if all of their dates are ambiguous.
    pub fn infer_date_order(&mut self, column: usize, rows: &[u8]) {
        let at_end = true;
        let needs_order = true;
        self.inspect_dates(column, rows, at_end, needs_order);
    }

    /// Detects day numbers and, if `needs_order` is set, the date order.
    ///
    /// Returns `false` if more input is needed: all dates so far are ambiguous and `at_end` is not
    /// set.
    pub(crate) fn inspect_dates(
        &mut self,
        column: usize,
        rows: &[u8],
        at_end: bool,
        needs_order: bool,
    ) -> bool {
        let mut rest = &rows[..rows.len().min(DATE_LOOKAHEAD_BYTES)];
        while let Some(row) = self.take_row(&mut rest, at_end) {
            let mut text = self::line(row);
            if self.separator == b' ' {
                // The rows below such a header may have tabs.
                text = Cow::Owned(text.replace('\t', " "));
            }
            let cell = Cells::new(&text, self.separator).nth(column).unwrap_or_default();
            // Skip missing times and unit names.
            if !cell.contains(|c: char| c.is_ascii_digit()) {
                continue;
            }

            self.has_day_numbers = dates::is_day_number(&self.normalize_decimal(&cell));
            match order_hint(&cell) {
                _ if !needs_order => {}
                OrderHint::Order(order) => self.order = Some(order),
                OrderHint::Ambiguous => continue,
                OrderHint::None => {}
            }
            return true;
        }
        at_end || rows.len() >= DATE_LOOKAHEAD_BYTES
    }
}

/// Decodes a line and strips its terminator and any byte order mark.
pub fn line(bytes: &[u8]) -> Cow<'_, str> {
    let bytes = bytes.strip_suffix(b"\n").unwrap_or(bytes);
    let bytes = bytes.strip_suffix(b"\r").unwrap_or(bytes);
    domain::text::decode(bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes))
}

/// The number of lines searched for a header, because titles and notes may precede it.
const MAX_HEADER_LINES: usize = 32;

/// Returns whether a cell is empty or only a unit, as in a row below the header.
#[inline]
fn is_blank_or_unit(cell: &str) -> bool {
    const UNITS: [&str; 12] =
        ["s", "sec", "ms", "us", "µs", "ns", "h", "bytes", "B", "packets", "count", "%"];
    match cell.as_bytes() {
        [] | [b'[', .., b']'] | [b'(', .., b')'] => true,
        [b'0'..=b'9', ..] => false,
        _ => UNITS.contains(&cell),
    }
}

fn split_names(line: &str, separator: u8) -> Vec<Text> {
    let mut names: Vec<Text> = Cells::new(line, separator).map(Text::from).collect();
    // A trailing separator does not start a column.
    while names.pop_if(|name| name.is_empty()).is_some() {}

    // Programs that number their rows leave that column unnamed.
    if let Some(first) = names.first_mut()
        && first.is_empty()
    {
        *first = "row".into();
    }
    names
}

/// Makes column names unique and non-empty, because exporters repeat some and omit others.
fn make_unique(mut names: Vec<Text>) -> Vec<Text> {
    let mut seen = BTreeSet::new();
    for (index, name) in names.iter_mut().enumerate() {
        if name.is_empty() {
            *name = format!("column {}", index + 1).into();
        } else if seen.contains(name) {
            *name = format!("{name}.{}", index + 1).into();
        }
        seen.insert(name.clone());
    }
    names
}

/// Returns the index of `name`, by exact match or else by a unique normalized match.
fn column_index(names: &[Text], name: &str) -> Option<usize> {
    if let Some(index) = names.iter().position(|column| column == name) {
        return Some(index);
    }

    let normalized = normalize(name);
    if normalized.is_empty() {
        return None;
    }
    let mut similar = (0..names.len()).filter(|&index| normalize(&names[index]) == normalized);
    let index = similar.next()?;
    similar.next().is_none().then_some(index)
}
