//! Prints the pages of a search as one JSON document, without holding them in memory.

use crate::prompt::print;
use anyhow::{Context as _, Result};
use search::SearchResponse;
use serde_json::{Value, json};
use std::io::{BufRead as _, BufReader, Seek as _, Write as _};
use tempfile::SpooledTempFile;

/// The size up to which the rows stay in memory, so that most searches need no writable disk.
const MEMORY_BYTES: usize = 16 << 20;

const WRITE_ERROR: &str = "cannot write the temporary file for rows; set TMPDIR to a larger disk";

const OPENING: &str = "{\n  \"events\": [";

/// A [`SearchResponse`] that starts with its events, which are printed as they arrive.
pub(super) struct JsonDocument {
    has_events: bool,
    /// The rows, one per line, until the events have ended.
    rows: SpooledTempFile,
}

impl JsonDocument {
    pub fn new() -> Self {
        Self { has_events: false, rows: SpooledTempFile::new(MEMORY_BYTES) }
    }

    pub fn add(&mut self, page: &SearchResponse) -> Result<()> {
        let rows: String = page.rows.iter().map(|row| format!("{}\n", json!(row))).collect();
        self.rows.write_all(rows.as_bytes()).context(WRITE_ERROR)?;

        let mut text = String::new();
        for event in &page.events {
            text += if self.has_events { "," } else { OPENING };
            text += &format!("\n{:#}", json!(event)).replace('\n', "\n    ");
            self.has_events = true;
        }
        print(&text)
    }

    /// Ends the document with the rows, and the other members of `totals`.
    pub fn finish(mut self, totals: &SearchResponse) -> Result<()> {
        print(if self.has_events { "\n  " } else { OPENING })?;
        print("],\n  \"rows\": [")?;
        self.rows.rewind()?;
        for (index, row) in BufReader::new(self.rows).lines().enumerate() {
            let separator = if index == 0 { "" } else { "," };
            print(&format!("{separator}\n    {}", row?))?;
        }

        let mut rest = json!(totals);
        if let Value::Object(members) = &mut rest {
            members.retain(|name, _| name != "events" && name != "rows");
        }
        print(&format!("],{}\n", format!("{rest:#}").trim_start_matches('{')))
    }
}
