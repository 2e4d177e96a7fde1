//! Prints the results of searches and backtests. Totals and gaps go to standard error.
//!
//! A page holds a `table` of counts, `rows` with named `columns`, or plain `events`.

use super::json::JsonDocument;
use super::layout::{Layout, MAX_WIDTH};
use crate::prompt::{Output, print, print_json};
use anyhow::Result;
use clap::ValueEnum;
use formatting::{number, plural, visible, visible_record};
use search::{BacktestReport, FoundEvent, Gap, HitCount, Query, SearchResponse, Table};
use serde_json::{Map, Value, json};

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// One line that summarizes each event
    Summary,
    /// The time and the original record of each event
    Text,
    /// One JSON document, as in the API
    Json,
    /// One JSON object per event or row
    #[value(alias = "jsonl")]
    Ndjson,
    /// A table with a header
    Csv,
}

/// Prints the pages of one search.
pub struct Printer {
    format: Format,
    /// The totals and gaps so far.
    all: SearchResponse,
    printed: u64,
    /// Whether anything has been printed, in which case later pages omit the header.
    has_header: bool,
    /// The first page of rows decides the widths of all.
    layout: Option<Layout>,
    document: JsonDocument,
}

impl Printer {
    pub fn new(format: Format) -> Self {
        Self {
            format,
            all: SearchResponse::default(),
            printed: 0,
            has_header: false,
            layout: None,
            document: JsonDocument::new(),
        }
    }

    /// Prints a page and adds up its totals.
    pub fn page(&mut self, mut page: SearchResponse) -> Result<()> {
        self.printed += page.events.len() as u64;
        if self.format == Format::Json {
            self.document.add(&page)?;
        } else {
            let text = match self.format {
                Format::Csv if self.has_header => page.to_csv_rows(),
                Format::Csv => page.to_csv(),
                Format::Ndjson => json_lines(&page),
                _ => self.text(&page),
            };
            print(&text)?;
            self.has_header |= !text.is_empty();
        }

        page.events.clear();
        page.rows.clear();
        self.all.append(page);
        Ok(())
    }

    fn text(&mut self, page: &SearchResponse) -> String {
        if let Some(table) = &page.table {
            return format_table(table);
        }
        if !page.rows.is_empty() {
            let layout = self.layout.get_or_insert_with(|| Layout::new(&page.columns, &page.rows));
            let header = (!self.has_header).then(|| layout.header(&page.columns));
            return header.into_iter().chain(page.rows.iter().map(|row| layout.row(row))).collect();
        }

        let line = |event: &FoundEvent| {
            let text = if self.format == Format::Text { &event.raw } else { event.headline() };
            format!("{}  {}\n", event.time, visible_record(text))
        };
        page.events.iter().map(line).collect()
    }

    /// Prints the totals and gaps. Returns whether the result is complete, given that the user
    /// `wanted` at most this many events, and whether the period `has_start`.
    pub fn finish(self, query: &Query, wanted: usize, has_start: bool) -> Result<bool> {
        let SearchResponse { matched, searched, approximate, missing, hints, .. } = &self.all;
        let mut total =
            format!("{} of {} matched", number(*matched), plural(*searched, "record", "records"));
        if self.printed < query.selected(*matched) {
            total += &format!("; {} shown", number(self.printed));
            if hints.is_empty() {
                total += ", use --limit or --all for more";
            }
        }
        match self.format {
            Format::Json => self.document.finish(&self.all)?,
            _ => eprintln!("{total}"),
        }

        if *approximate {
            eprintln!("watchfire: too many distinct values: some counts are too low or left out");
        }
        for hint in hints {
            eprintln!("watchfire: {}", visible(hint));
        }
        print_gaps(missing);

        let is_short = self.printed < wanted as u64;
        if is_short && self.all.next.is_some() {
            let printed = plural(self.printed, "event", "events");
            eprintln!("watchfire: the output ends after {printed}; use --all for the rest");
        }
        let is_cut = is_short && (self.all.next.is_some() || self.all.truncated);
        let has_gap = missing.iter().any(|gap| gap.is_wanted(has_start));
        Ok(!has_gap && !approximate && !is_cut)
    }
}

fn print_gaps(missing: &[Gap]) {
    for gap in missing {
        eprintln!("watchfire: not searched: {}", visible(&gap.to_string()));
    }
}

fn json_lines(page: &SearchResponse) -> String {
    if let Some(table) = &page.table {
        return table.rows.iter().map(|(values, count)| json_row(table, values, *count)).collect();
    }
    if page.columns.is_empty() {
        return page.events.iter().map(|event| format!("{}\n", json!(event))).collect();
    }

    let line = |row: &Vec<Value>| {
        let members = page.columns.iter().cloned().zip(row.iter().cloned());
        format!("{}\n", Value::Object(members.collect()))
    };
    page.rows.iter().map(line).collect()
}

fn json_row(table: &Table, values: &[String], count: u64) -> String {
    let mut members: Map<_, _> =
        table.fields.iter().cloned().zip(values.iter().map(|value| json!(value))).collect();
    members.insert("count".into(), json!(count));
    format!("{}\n", Value::Object(members))
}

/// A line of a table of counts.
struct TableLine {
    count: String,
    cells: Vec<String>,
}

fn format_table(table: &Table) -> String {
    // A `count` without `by` prints only the number.
    if let ([], [(_, count)]) = (&table.fields[..], &table.rows[..]) {
        return format!("{count}\n");
    }

    let cell = |value: &String| if value.is_empty() { "-".to_owned() } else { visible(value) };
    let mut lines = vec![TableLine { count: "count".to_owned(), cells: table.fields.clone() }];
    for (values, count) in &table.rows {
        lines.push(TableLine { count: number(*count), cells: values.iter().map(cell).collect() });
    }

    let count_width = lines.iter().map(|line| line.count.len()).max().unwrap_or(0);
    let column_width = |column: usize| {
        let lengths = lines.iter().map(|line| line.cells[column].chars().count());
        lengths.max().unwrap_or(0).min(MAX_WIDTH)
    };
    let widths: Vec<usize> = (0..table.fields.len()).map(column_width).collect();

    let mut text = String::new();
    for TableLine { count, cells } in &lines {
        let cells: String =
            cells.iter().zip(&widths).map(|(cell, width)| format!("  {cell:width$}")).collect();
        text += &format!("{count:>count_width$}{}\n", cells.trim_end());
    }
    text
}

/// Returns a backtest's hits as text, and prints its gaps.
pub fn format_backtest(report: &BacktestReport) -> String {
    const SHOWN: usize = 20;
    const MAX_RECORD_CHARS: usize = 300;
    print_gaps(&report.missing);

    let entities = plural(report.entity_count, "entity", "entities");
    let mut text = format!("{} by {entities}\n", plural(report.hits, "hit", "hits"));
    text += &hit_table("day", &report.days);
    text += &hit_table("entity", &report.entities[..report.entities.len().min(SHOWN)]);
    text += &hit_table("matched", &report.titles[..report.titles.len().min(SHOWN)]);

    if !report.examples.is_empty() {
        text += "\nfirst matches\n";
    }
    for event in &report.examples {
        let record = formatting::truncate(&event.raw, MAX_RECORD_CHARS);
        text += &format!("{}  {}\n", event.time, formatting::visible(&record));
    }
    text
}

/// Formats hit counts as a table after an empty line, unless there are none.
fn hit_table(title: &str, counts: &[HitCount]) -> String {
    if counts.is_empty() {
        return String::new();
    }

    let fields = [title, "first", "last"].map(String::from).into();
    let rows = counts
        .iter()
        .map(|count| {
            (vec![count.name.clone(), count.first.clone(), count.last.clone()], count.hits)
        })
        .collect();
    format!("\n{}", format_table(&Table { fields, rows }))
}

pub fn print_backtest(output: Output, report: &BacktestReport) -> Result<()> {
    let text = format_backtest(report);
    if output == Output::Json { print_json(&json!(report)) } else { print(&text) }
}
