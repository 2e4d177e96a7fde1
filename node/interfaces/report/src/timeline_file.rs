//! Writes a forensic timeline as CSV or JSON lines, with one row per rule match or model alert.
//!
//! Timesketch requires the columns `datetime`, `timestamp_desc` and `message`.

use domain::Timestamp;
use domain::timeline::{Cause, MODEL_ALERT, Match, RELATED_EVENT};
use formatting::{escape_controls, severity_key, spreadsheet_cell};
use serde::{Deserialize, Serializer as _};
use std::io::{self, Write};
use std::path::Path;
use utoipa::ToSchema;

const COLUMNS: [&str; 15] = [
    "datetime",
    "host",
    "account",
    "rule",
    "severity",
    "technique",
    "message",
    "source_host",
    "destination_host",
    "incident",
    "finding",
    "timestamp_desc",
    "log",
    "line",
    "record",
];

type Row<'a> = [&'a str; COLUMNS.len()];

/// The format of a timeline.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum TimelineFormat {
    #[default]
    Csv,
    Jsonl,
}

impl TimelineFormat {
    /// Selects JSON lines for the usual extensions of JSON, and otherwise CSV.
    pub fn for_path(path: &Path) -> Self {
        let extension = path.extension().unwrap_or_default();
        let names = ["jsonl", "ndjson", "json"];
        let is_json = names.iter().any(|name| extension.eq_ignore_ascii_case(name));
        if is_json { Self::Jsonl } else { Self::Csv }
    }

    pub fn write_header(self, out: &mut dyn Write) -> io::Result<()> {
        match self {
            Self::Csv => self.write_row(out, COLUMNS),
            Self::Jsonl => Ok(()),
        }
    }

    /// Writes one row for each rule or model alert that an event triggered.
    pub fn write_match(
        self,
        out: &mut dyn Write,
        matched: &Match,
        incident: &str,
    ) -> io::Result<()> {
        let time = format_time(matched.time);
        let finding = matched.finding.map(|id| id.to_string()).unwrap_or_default();
        let line = matched.position.line.to_string();
        let parties = &matched.parties;

        for cause in &matched.causes {
            let row: Row<'_> = [
                &time,
                &parties.host,
                &parties.account,
                &cause.title,
                severity_key(cause.severity),
                cause.technique.as_deref().unwrap_or_default(),
                &matched.summary,
                &parties.source,
                &parties.destination,
                incident,
                &finding,
                kind_of(cause),
                &matched.log,
                &line,
                &matched.record,
            ];
            self.write_row(out, row)?;
        }
        Ok(())
    }

    /// Writes a warning about missing events as a row, so that readers of the file see it.
    pub fn write_gap(self, out: &mut dyn Write, at: Timestamp, message: &str) -> io::Result<()> {
        let time = format_time(at);
        let row = COLUMNS.map(|column| match column {
            "datetime" => &time,
            "timestamp_desc" => "Incomplete timeline",
            "message" => message,
            _ => "",
        });
        self.write_row(out, row)
    }

    fn write_row(self, out: &mut dyn Write, row: Row<'_>) -> io::Result<()> {
        let mut line = Vec::new();
        match self {
            Self::Csv => {
                let mut writer = csv::Writer::from_writer(&mut line);
                writer.write_record(row.map(single_line_cell))?;
                writer.flush()?;
                out.write_all(writer.get_ref())
            }
            Self::Jsonl => {
                serde_json::Serializer::new(&mut line).collect_map(COLUMNS.iter().zip(row))?;
                writeln!(out, "{}", escape_controls(&String::from_utf8_lossy(&line)))
            }
        }
    }
}

/// Keeps a row on one line, for `grep` and for viewers that show only a cell's first line.
fn single_line_cell(text: &str) -> String {
    spreadsheet_cell(&text.replace(['\r', '\n'], " "))
}

/// Every time has six decimals, because importers infer the format from the first row.
fn format_time(time: Timestamp) -> String {
    match jiff::Timestamp::from_microsecond(time.micros()) {
        Ok(instant) => format!("{instant:.6}"),
        Err(_) => formatting::time(time),
    }
}

/// Returns the value of the column `timestamp_desc`.
fn kind_of(cause: &Cause) -> &'static str {
    match cause.title.as_str() {
        MODEL_ALERT => "Model alert",
        RELATED_EVENT => "Related event",
        _ => "Rule match",
    }
}
