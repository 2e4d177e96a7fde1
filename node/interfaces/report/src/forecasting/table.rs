//! Reader for time series tables with the columns `series,[origin],t,value`.
//!
//! A header is required; columns and rows may be in any order. All rows with the same series and
//! origin form one window, and the forecast starts after the window's last row.
//!
//! `t` is a time or a step number, as in the rows `logons,2026-03-01T14:00:00Z,120` and
//! `logons,17,120`. The optional origin tells several histories of one series apart.

use domain::Timestamp;
use forecast::{Grid, RowPolicy, Series, series};
use jiff::civil;
use jiff::tz::TimeZone;
use parsers::table::{DATE_LOOKAHEAD_BYTES, Table, line};
use std::collections::HashMap;
use std::io::{BufRead, Read};

/// Maximum rows per table, which take 1.2 GB at 24 bytes each. A larger table can be split by
/// series, since each series is forecast independently.
pub const MAX_ROWS: usize = 50_000_000;

/// Maximum row size in bytes. Names and numbers are short, and a file without line breaks is not a
/// table.
pub const MAX_ROW_BYTES: usize = 64 << 10;

/// Numbers at or above this value are compact dates or Unix timestamps, because no series has that
/// many steps.
const MIN_NUMERIC_DATE: f64 = 10_000_000.0;

/// The number of rows between two reports of progress.
const PROGRESS_ROWS: usize = 100_000;

/// An error that prevents a table from being read as time series.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Io(#[from] std::io::Error),
    #[error("{0}; the header must include series, t and value")]
    Header(parsers::Error),
    #[error("line {line}: {reason}")]
    Line {
        /// Line number, starting at 1.
        line: u64,
        reason: String,
    },
    /// The rows of a window do not form a valid series.
    #[error("series {name}{}: {reason}", line.map(|n| format!(", line {n}")).unwrap_or_default())]
    Series {
        /// The series name, including its origin.
        name: String,
        /// The line at fault, if the error concerns a single line.
        line: Option<u64>,
        reason: String,
    },
    #[error("the table has no data rows")]
    Empty,
}

/// The time format of a table. Output uses the same format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimeFormat {
    Steps,
    Utc,
}

/// The history of one series as of one forecast origin.
#[derive(Clone, Debug)]
pub struct SeriesWindow {
    pub series: String,
    /// The display name, if it differs from `series`.
    pub label: Option<String>,
    /// The origin as written in the table, or empty if there is no origin column.
    pub origin: String,
    pub time_format: TimeFormat,
    /// The times and values. A missing value is NaN.
    rows: Vec<(Timestamp, f64)>,
    /// The line number of each row, for error messages.
    lines: Vec<u32>,
}

impl SeriesWindow {
    /// Creates an empty window for a series that does not come from a table.
    pub fn new(series: String) -> Self {
        Self {
            series,
            label: None,
            origin: String::new(),
            time_format: TimeFormat::Utc,
            rows: Vec::new(),
            lines: Vec::new(),
        }
    }

    /// Returns the series name and origin, for display.
    pub fn name(&self) -> String {
        match &*self.origin {
            "" => self.label.as_ref().unwrap_or(&self.series).clone(),
            origin => format!("{} at {origin}", self.series),
        }
    }

    /// Builds a series from the window's rows. An error names the line at fault, if there is one.
    pub fn series(
        &self,
        grid: Grid,
        treatment: RowPolicy,
    ) -> Result<(Series, series::RowStats), Error> {
        Series::from_rows(grid, &self.rows, treatment).map_err(|error| match error {
            series::Error::Row { row, value, problem } => Error::Series {
                name: self.name(),
                line: self.lines.get(row).map(|line| u64::from(*line)),
                reason: if value.is_nan() {
                    "missing value (use --missing gaps to treat it as not observed)".into()
                } else {
                    format!("{value} {problem}")
                },
            },
            other => Error::Series { name: self.name(), line: None, reason: other.to_string() },
        })
    }

    /// Formats `time` in the table's time format.
    pub fn format_time(&self, grid: Grid, time: Timestamp) -> String {
        match self.time_format {
            TimeFormat::Steps => grid.step_of(time).to_string(),
            TimeFormat::Utc => jiff::Timestamp::from_microsecond(time.micros())
                .map_or_else(|_| time.micros().to_string(), |time| time.to_string()),
        }
    }
}

/// Column indices.
struct Columns {
    series: usize,
    origin: Option<usize>,
    time: usize,
    value: usize,
}

impl Columns {
    const REQUIRED: [&str; 3] = ["series", "t", "value"];

    fn from_table(table: &Table) -> Option<Self> {
        let [series, time, value] = Self::REQUIRED.map(|name| table.column(name));
        let origin = table.column("origin");
        Some(Self { series: series?, origin, time: time?, value: value? })
    }
}

/// The windows of a table in order of appearance, indexed by series and origin.
#[derive(Default)]
struct WindowIndex {
    windows: Vec<SeriesWindow>,
    positions: HashMap<(String, String), usize>,
    /// The position of the previous row's window.
    last: usize,
}

impl WindowIndex {
    fn get_or_insert(
        &mut self,
        series: &str,
        origin: &str,
        time_format: TimeFormat,
    ) -> &mut SeriesWindow {
        let previous = self.windows.get(self.last);
        let is_same =
            previous.is_some_and(|window| window.series == series && window.origin == origin);
        if !is_same {
            // Most tables are grouped by series, so this lookup is rare.
            let key = (series.to_owned(), origin.to_owned());
            self.last = *self.positions.entry(key).or_insert_with(|| {
                let empty = SeriesWindow::new(series.to_owned());
                self.windows.push(SeriesWindow { origin: origin.to_owned(), time_format, ..empty });
                self.windows.len() - 1
            });
        }

        &mut self.windows[self.last]
    }
}

/// Reads a table, periodically calling `on_progress` with the number of rows read.
pub fn read(
    mut input: impl BufRead,
    grid: Grid,
    mut on_progress: impl FnMut(usize),
) -> Result<Vec<SeriesWindow>, Error> {
    // The header, and whether dates put the day or the month first, are found in the first bytes.
    let mut head = Vec::new();
    input.by_ref().take(DATE_LOOKAHEAD_BYTES as u64).read_to_end(&mut head)?;
    if head.is_empty() {
        return Err(Error::Empty);
    }

    let (mut table, start) = Table::find(&head, &Columns::REQUIRED).map_err(Error::Header)?;
    let Some(columns) = Columns::from_table(&table) else { return Err(Error::Empty) };
    table.infer_date_order(columns.time, &head[start..]);

    let mut line_number = head[..start].iter().filter(|byte| **byte == b'\n').count() as u64;
    let mut rest = head[start..].chain(input);
    let mut index = WindowIndex::default();
    let mut row_count = 0usize;
    let mut bytes = Vec::new();
    loop {
        bytes.clear();
        // One extra byte shows whether the row exceeds the limit.
        if rest.by_ref().take(MAX_ROW_BYTES as u64 + 1).read_until(b'\n', &mut bytes)? == 0 {
            break;
        }
        line_number += 1;
        let line_error = |reason: String| Error::Line { line: line_number, reason };
        if bytes.len() > MAX_ROW_BYTES {
            return Err(line_error(format!("row exceeds {MAX_ROW_BYTES} bytes")));
        }

        let text = line(&bytes);
        let Some(row) = table.row(&text).map_err(|error| line_error(error.to_string()))? else {
            continue;
        };
        row_count += 1;
        if row_count > MAX_ROWS {
            return Err(line_error(format!("table exceeds {MAX_ROWS} rows; split it by series")));
        }
        if row_count.is_multiple_of(PROGRESS_ROWS) {
            on_progress(row_count);
        }

        let name = row[columns.series].as_ref();
        let origin = columns.origin.map_or("", |at| row[at].as_ref());
        let (time, time_format) =
            parse_time(&row[columns.time], &table, grid).map_err(line_error)?;
        let value = table.number(&row[columns.value]);
        let value =
            value.map_err(|error| line_error(format!("value: {error}")))?.unwrap_or(f64::NAN);

        let window = index.get_or_insert(name, origin, time_format);
        if window.time_format != time_format {
            let reason = "t: timestamps and step numbers cannot be mixed in one series";
            return Err(line_error(reason.into()));
        }
        window.rows.push((time, value));
        window.lines.push(u32::try_from(line_number).unwrap_or(u32::MAX));
    }

    if index.windows.is_empty() { Err(Error::Empty) } else { Ok(index.windows) }
}

/// Parses a step number or a timestamp. A timestamp without an offset is in UTC.
fn parse_time(text: &str, table: &Table, grid: Grid) -> Result<(Timestamp, TimeFormat), String> {
    if let Some(step) =
        table.number(text).ok().flatten().filter(|number| number.abs() < MIN_NUMERIC_DATE)
    {
        if step.fract() != 0.0 {
            return Err(format!("t: `{text}` is not a whole number of steps"));
        }
        return Ok((grid.time_of(step as i64), TimeFormat::Steps));
    }

    // 0 is the UTC offset of a time that states none.
    let read = table.time(text, 0).or_else(|error| parse_timestamp(text).ok_or(error));
    let time = read.map_err(|error| {
        format!("t: {error}; expected a step number or a time such as 2026-03-01T14:00:00Z")
    })?;
    Ok((time, TimeFormat::Utc))
}

/// Parses a timestamp such as `2026-03-01T14:00:00Z`. The time zone defaults to UTC.
pub fn parse_timestamp(text: &str) -> Option<Timestamp> {
    let utc = || {
        let local = text.parse::<civil::DateTime>().ok()?;
        Some(local.to_zoned_datetime(TimeZone::UTC).ok()?.timestamp())
    };
    let time = text.parse::<jiff::Timestamp>().ok().or_else(utc)?;
    Some(Timestamp::from_micros(time.as_microsecond()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn windows(text: &str) -> Result<Vec<SeriesWindow>, String> {
        read(text.as_bytes(), Grid::HOURLY, |_| {}).map_err(|e| e.to_string())
    }

    #[test]
    fn rows_are_grouped_by_series_and_origin_in_any_column_order() {
        let text = concat!(
            "value,t,origin,series\n1,2026-03-01T00:00:00Z,o,\"a, b\"\n",
            "3,2026-03-01 01:00,p,\"a, b\"\n2,2026-03-01T03:00:00+02:00,o,\"a, b\"\n"
        );
        let all = windows(text).unwrap();
        assert_eq!(all.len(), 2);
        assert_eq!((all[0].name(), all[0].rows.len()), ("a, b at o".to_owned(), 2));
        let (series, _) = all[0].series(Grid::HOURLY, RowPolicy::default()).unwrap();
        assert_eq!(series.values(), [1.0, 2.0]);
        assert_eq!(all[0].format_time(Grid::HOURLY, series.end()), "2026-03-01T02:00:00Z");
    }

    #[test]
    fn step_numbers_round_trip() {
        let all = windows("series,t,value\nH1,1,605.0\nH1,2,586\n").unwrap();
        let (series, _) = all[0].series(Grid::HOURLY, RowPolicy::default()).unwrap();
        assert_eq!(all[0].format_time(Grid::HOURLY, series.end()), "3");
    }

    #[test]
    fn spreadsheet_exports_parse_like_plain_csv() {
        let plain = "series,t,value\na,2026-11-12T09:00:00Z,1.5\na,2026-11-13T09:00:00Z,2\n";
        let shown = |text: &str| format!("{:?}", windows(text).unwrap()[0].rows);
        for text in [
            "sep=;\r\nSeries;T;Value\r\na;12.11.2026 09:00;1,5\r\na;13.11.2026 09:00;2,0\r\n",
            "\u{feff}Attacks a day,,\n,,\nseries,t,value,\n\
             a,11/12/2026 9:00,1.5,\na,11/13/2026 9:00,2,\n",
            "series\tt\tvalue\na\t12/11/2026 9:00 AM\t1.5\na\t13/11/2026 9:00 AM\t2\n",
            "series,t,value\na,202611120900,1.5\na,202611130900,2\n",
            "series,t,value\na,1794474000,1.5\na,1794560400,2\n",
        ] {
            assert_eq!(shown(text), shown(plain), "{text}");
        }
        let ambiguous = windows("series,t,value\na,11/12/2026 9:00,1\n").unwrap_err();
        let expected = "line 2: t: day and month of `11/12/2026 9:00` are ambiguous";
        assert!(ambiguous.starts_with(expected), "{ambiguous}");
        assert!(windows("series,t,value\na,1,n/a\n").unwrap()[0].rows[0].1.is_nan());
    }

    #[test]
    fn errors_include_line_number() {
        let error_for = |text: &str| windows(text).unwrap_err();
        assert!(error_for("series,time,value\n").contains("column \"t\" not found"));
        assert_eq!(error_for("series,t,value\n"), "the table has no data rows");
        assert_eq!(error_for(""), "the table has no data rows");
        let bad_time = error_for("series,t,value\na,1,2\na,x,2\n");
        assert!(bad_time.starts_with("line 3: t: invalid timestamp `x`"), "{bad_time}");
        assert!(error_for("series,t,value\na,1,two\n").starts_with("line 2: value: `two`"));
        assert_eq!(error_for("series,t,value\na,1\n"), "line 2: expected 3 columns, found 2");
        assert!(
            error_for("series,t,value\na,1,2\na,2026-03-01T00:00:00Z,2\n").starts_with("line 3")
        );
        let long = format!("series,t,value\n{},1,2\n", "a".repeat(MAX_ROW_BYTES));
        assert!(error_for(&long).contains("bytes"));
        let all = windows("series,t,value\nb,1,1\na,1,2\na,2,-3\n").unwrap();
        let error = all[1].series(Grid::HOURLY, RowPolicy::default()).unwrap_err();
        assert_eq!(error.to_string(), "series a, line 4: -3 is negative");
        let all = windows("series,t,value\na,1,1\na,2,\n").unwrap();
        let error = all[0].series(Grid::HOURLY, RowPolicy::default()).unwrap_err().to_string();
        assert!(error.starts_with("series a, line 3: missing value"), "{error}");
    }
}
