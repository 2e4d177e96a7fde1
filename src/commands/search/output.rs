//! Prints the results of searches and backtests. Totals and gaps go to standard error.

use crate::prompt::{Output, print, print_json};
use anyhow::Result;
use clap::ValueEnum;
use search::{BacktestReport, FoundEvent, Gap, HitCount, SearchResponse, Table};
use serde_json::{Map, Value, json};
use text::{number, plural, visible, visible_record};

#[derive(Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Format {
    /// One line that summarizes each event
    Text,
    /// The time and the original record of each event
    Raw,
    /// One JSON document, as in the API
    Json,
    /// One JSON object per event or row
    Ndjson,
    /// A table with a header
    Csv,
}

/// Prints the pages of one search.
pub struct Printer {
    format: Format,
    /// The totals and gaps so far and, for JSON, the events.
    all: SearchResponse,
    printed: u64,
    has_header: bool,
}

impl Printer {
    pub fn new(format: Format) -> Self {
        Self { format, all: SearchResponse::default(), printed: 0, has_header: false }
    }

    pub fn page(&mut self, mut page: SearchResponse) -> Result<()> {
        self.printed += page.events.len() as u64;
        let line = |event: &FoundEvent| {
            let text = if self.format == Format::Raw { &event.raw } else { event.headline() };
            format!("{}  {}\n", event.time, visible_record(text))
        };
        print(&match (self.format, &page.table) {
            (Format::Json, _) => String::new(),
            (Format::Csv, _) => page.to_csv(!std::mem::replace(&mut self.has_header, true)),
            (Format::Text | Format::Raw, Some(table)) => format_table(table),
            (Format::Text | Format::Raw, None) => page.events.iter().map(line).collect(),
            (Format::Ndjson, Some(table)) => {
                table.rows.iter().map(|it| json_row(table, it)).collect()
            }
            (Format::Ndjson, None) => {
                page.events.iter().map(|it| format!("{}\n", json!(it))).collect()
            }
        })?;
        page.events.retain(|_| self.format == Format::Json);
        self.all.append(page);
        Ok(())
    }

    pub fn finish(self) -> Result<()> {
        let SearchResponse { matched, searched, table, approximate, missing, .. } = &self.all;
        let mut total =
            format!("{} of {} matched", number(*matched), plural(*searched, "record", "records"));
        if table.is_none() && self.printed < *matched {
            total += &format!("; {} shown, use --limit or --all for more", number(self.printed));
        }
        match self.format {
            Format::Json => print_json(&json!(self.all))?,
            _ => eprintln!("{total}"),
        }
        if *approximate {
            eprintln!("watchfire: too many distinct values: some counts are too low or left out");
        }
        print_gaps(missing);
        Ok(())
    }
}

fn print_gaps(missing: &[Gap]) {
    missing
        .iter()
        .for_each(|gap| eprintln!("watchfire: not searched: {}", visible(&gap.to_string())));
}

fn json_row(table: &Table, (values, count): &(Vec<String>, u64)) -> String {
    let named = table.fields.iter().cloned().zip(values.iter().map(|value| json!(value)));
    format!(
        "{}\n",
        Value::Object(named.chain([("count".into(), json!(count))]).collect::<Map<_, _>>())
    )
}

fn format_table(table: &Table) -> String {
    if let ([], [(_, count)]) = (&table.fields[..], &table.rows[..]) {
        return format!("{count}\n");
    }
    let cell = |value: &String| if value.is_empty() { "-".to_owned() } else { visible(value) };
    let row =
        |(values, count): &(Vec<String>, u64)| (number(*count), values.iter().map(cell).collect());
    let header = ("count".to_owned(), table.fields.clone());
    let rows: Vec<(String, Vec<String>)> =
        [header].into_iter().chain(table.rows.iter().map(row)).collect();
    let count_width = rows.iter().map(|row| row.0.len()).max().unwrap_or(0);
    let width =
        |at: usize| rows.iter().map(|row| row.1[at].chars().count()).max().unwrap_or(0).min(60);
    let widths: Vec<usize> = (0..table.fields.len()).map(width).collect();
    let line = |(count, cells): &(String, Vec<String>)| {
        let cells: String =
            cells.iter().zip(&widths).map(|(it, width)| format!("  {it:width$}")).collect();
        format!("{count:>count_width$}{}\n", cells.trim_end())
    };
    rows.iter().map(line).collect()
}

/// Returns a backtest's hits as text, and prints its gaps.
pub fn format_backtest(report: &BacktestReport) -> String {
    const SHOWN: usize = 20;
    print_gaps(&report.missing);
    let entities = plural(report.entity_count, "entity", "entities");
    let mut text = format!("{} by {entities}\n", plural(report.hits, "hit", "hits"));
    let mut add = |title: &str, counts: &[HitCount]| {
        let row =
            |it: &HitCount| (vec![it.name.clone(), it.first.clone(), it.last.clone()], it.hits);
        let fields = [title, "first", "last"].map(String::from).into();
        if !counts.is_empty() {
            text += &format!(
                "\n{}",
                format_table(&Table { fields, rows: counts.iter().map(row).collect() })
            );
        }
    };
    add("day", &report.days);
    add("entity", &report.entities[..report.entities.len().min(SHOWN)]);
    add("matched", &report.titles[..report.titles.len().min(SHOWN)]);
    text
}

pub fn print_backtest(output: Output, report: &BacktestReport) -> Result<()> {
    let text = format_backtest(report);
    if output == Output::Json { print_json(&json!(report)) } else { print(&text) }
}
