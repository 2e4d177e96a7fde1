//! Writes the answer to a search as CSV that is safe to open in a spreadsheet.

use crate::event::FoundEvent;
use crate::response::{SearchResponse, Table};
use crate::row::KEYS;
use crate::value::cell_text;
use serde_json::Value;

impl SearchResponse {
    /// Returns the table, or else the events, as CSV with a header line.
    pub fn to_csv(&self) -> String {
        let (header, body) = self.csv_header_and_body();
        header + &body
    }

    /// Returns the CSV without a header line, to continue an earlier page.
    pub fn to_csv_rows(&self) -> String {
        let (_, body) = self.csv_header_and_body();
        body
    }

    /// Formats the kind of answer that the query produced: counts per group (`table`), rows of
    /// selected `columns`, or else whole events with the archive's common fields (`KEYS`).
    fn csv_header_and_body(&self) -> (String, String) {
        let header;
        let body: String;
        if let Some(Table { fields, rows }) = &self.table {
            header = text_line(fields.iter().map(String::as_str).chain(["count"]));
            body = rows.iter().map(|(values, count)| count_line(values, *count)).collect();
        } else if !self.columns.is_empty() {
            header = text_line(self.columns.iter().map(String::as_str));
            body = self.rows.iter().map(|row| line(row.iter().map(value_cell))).collect();
        } else {
            let keys = KEYS.map(|key| key.column);
            header = text_line(
                ["time", "site", "source"].into_iter().chain(keys).chain(["raw", "summary"]),
            );
            body = self.events.iter().map(event_line).collect();
        }
        (header, body)
    }
}

fn count_line(values: &[String], count: u64) -> String {
    line(values.iter().map(|value| text_cell(value)).chain([count.to_string()]))
}

fn event_line(event: &FoundEvent) -> String {
    let origin = [&*event.time, &event.site, &event.source];
    let keys = KEYS.map(|key| event.fields.get(key.column).map_or("", String::as_str));
    text_line(origin.into_iter().chain(keys).chain([&*event.raw, &event.summary]))
}

fn text_line<'a>(texts: impl Iterator<Item = &'a str>) -> String {
    line(texts.map(text_cell))
}

fn line(cells: impl Iterator<Item = String>) -> String {
    let joined = cells.collect::<Vec<_>>().join(",");
    // CSV readers skip an empty line, so a row of one empty cell is written as `""`.
    if joined.is_empty() { "\"\"\r\n".to_owned() } else { joined + "\r\n" }
}

/// A negative number is not a formula, so it is not escaped like one.
fn value_cell(value: &Value) -> String {
    if value.is_number() { value.to_string() } else { text_cell(&cell_text(value)) }
}

fn text_cell(text: &str) -> String {
    formatting::csv_cell(&formatting::spreadsheet_cell(text))
}
