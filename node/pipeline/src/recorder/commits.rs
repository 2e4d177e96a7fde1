//! Turns a detection record into a store commit and reports its findings.

use super::feed::MAX_HOURLY_COUNTS;
use super::{
    ChangeFeed, FindingWriter, HourlyCounter, NEWEST_CHECKPOINT, ReportingMode, SOURCE_CHECKPOINT,
};
use actors::detection::recorder::DetectionRecord;
use actors::ports::Error;
use domain::{CounterKind, SourceId};
use std::collections::BTreeMap;
use store::{Commit, LedgerEntry};

/// Builds one commit per record.
pub struct CommitBuilder {
    pub feed: ChangeFeed,
    reporting: ReportingMode,
    writers: Vec<Box<dyn FindingWriter>>,
    hours: HourlyCounter,
    /// The hourly counts of a finite run so far.
    totals: BTreeMap<(SourceId, i64, CounterKind), u64>,
}

impl CommitBuilder {
    pub fn new(
        reporting: ReportingMode,
        writers: Vec<Box<dyn FindingWriter>>,
        hours: HourlyCounter,
    ) -> Self {
        let feed = ChangeFeed::new(reporting);
        Self { feed, reporting, writers, hours, totals: BTreeMap::new() }
    }

    /// Reports a record's findings and returns its commit. `name` resolves source names.
    /// `ledger` must cover the record's events.
    pub fn build(
        &mut self,
        record: DetectionRecord,
        ledger: Vec<LedgerEntry>,
        name: impl Fn(SourceId) -> String,
    ) -> Result<Commit, Error> {
        let is_streaming = self.reporting == ReportingMode::Streaming;
        let changes = self.feed.changes(&record);
        // A finite run stores no positions to resume from, so only its last commit is synced.
        let mut commit = Commit { durable: is_streaming || record.is_last, ..Commit::default() };
        for writer in &mut self.writers {
            writer.write(&changes).map_err(|error| Error::Storage(error.to_string()))?;
            commit.checkpoints.push(writer.position());
        }
        drop(changes);
        self.feed.forget(&record.closed);

        if is_streaming {
            for (source, position) in record.checkpoints {
                commit.checkpoints.push((format!("{SOURCE_CHECKPOINT}{source}"), position));
            }
            if let Some(watermark) = record.watermark {
                let newest = watermark.micros().to_le_bytes().to_vec();
                commit.checkpoints.push((NEWEST_CHECKPOINT.to_owned(), newest));
            }
            // Without new ledger entries, the record's events are already in the ledger of analyzed
            // ranges, and another node has counted them.
            if !ledger.is_empty() {
                commit.hours = self.hours.rows(&record.hours, name);
            }
        } else {
            for (key, count) in record.hours {
                if self.totals.len() < MAX_HOURLY_COUNTS || self.totals.contains_key(&key) {
                    *self.totals.entry(key).or_default() += count;
                }
            }
            // Store totals instead of increments, so that rereading a file counts it once. They go
            // into `peer_hours`, which the store merges by maximum, whereas it sums `hours`.
            if record.is_last {
                commit.peer_hours = self.hours.rows(&self.totals, name);
            }
        }

        commit.suppressed = record.suppressed;
        commit.filings = record.filings;
        commit.ledger = ledger;
        commit.findings = record.findings;
        commit.examples = record.examples;
        commit.matches = record.matches;
        commit.findings.extend(record.closed);
        Ok(commit)
    }
}
