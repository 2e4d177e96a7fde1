//! Turns a detection record into a store commit and reports its findings.
//!
//! A *commit* stores the record in one transaction. Its *checkpoints* are named values from which a
//! restart resumes, and its ledger entries list the byte ranges of the sources that are now
//! analyzed.
//!
//! A *streaming* run, such as a node, reports findings as they change and can be resumed. A
//! *finite* run reads files to their end, and its caller reports the findings afterwards.

use super::feed::MAX_HOURLY_COUNTS;
use super::{
    ChangeFeed, FindingWriter, HourlyCounter, NEWEST_CHECKPOINT, ReportingMode, SOURCE_CHECKPOINT,
};
use actors::detection::recorder::DetectionRecord;
use actors::ports::Error;
use domain::{CounterKind, SourceId};
use std::collections::BTreeMap;
use store::{Commit, LedgerEntry};

/// Counts by source, hour of event time, and what is counted.
type HourlyTotals = BTreeMap<(SourceId, i64, CounterKind), u64>;

/// Builds one commit per record.
pub struct CommitBuilder {
    /// The tracker that decides which changes of findings are worth reporting.
    pub feed: ChangeFeed,
    reporting: ReportingMode,
    writers: Vec<Box<dyn FindingWriter>>,
    /// The converter of counts to the store's hourly rows, from which forecasts are made.
    hours: HourlyCounter,
    /// The hourly counts of a finite run so far.
    totals: HourlyTotals,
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
        let is_streaming = self.reporting != ReportingMode::AtEnd;

        // A finite run stores no positions to resume from, so only its last commit is synced.
        let mut commit = Commit { durable: is_streaming || record.is_last, ..Commit::default() };
        self.report(&record, &mut commit)?;

        if is_streaming {
            for (source, position) in record.checkpoints {
                commit.checkpoints.push((format!("{SOURCE_CHECKPOINT}{source}"), position));
            }
            // The watermark is the greatest event time so far. It tells a restart which of the
            // stored findings are still open.
            if let Some(watermark) = record.watermark {
                let newest = watermark.micros().to_le_bytes().to_vec();
                commit.checkpoints.push((NEWEST_CHECKPOINT.to_owned(), newest));
            }
            // No new ledger entries means that another node has analyzed the same events meanwhile.
            // It has counted them, so they must not be added again.
            if !ledger.is_empty() {
                commit.hours = self.hours.rows(&record.hours, name);
            }
        } else {
            self.add_to_totals(record.hours);
            // The store adds `hours` to its counts, but keeps the maximum of `peer_hours`. Storing
            // the totals in the latter makes a second run over the same files change nothing.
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

    /// Passes the record's new, changed and closed findings to the writers. Their positions go into
    /// `commit`, so that a restart can discard output that was never committed.
    fn report(&mut self, record: &DetectionRecord, commit: &mut Commit) -> Result<(), Error> {
        let changes = self.feed.changes(record);
        for writer in &mut self.writers {
            writer.write(&changes).map_err(|error| Error::Storage(error.to_string()))?;
            commit.checkpoints.push(writer.position());
        }

        // The changes borrow the findings' examples from the feed, which can only now drop them.
        drop(changes);
        self.feed.forget(&record.closed);
        Ok(())
    }

    /// Adds to the run's totals. New keys are dropped at the limit, because wrong dates can produce
    /// any number of hours.
    fn add_to_totals(&mut self, counts: HourlyTotals) {
        for (key, count) in counts {
            if self.totals.len() < MAX_HOURLY_COUNTS || self.totals.contains_key(&key) {
                *self.totals.entry(key).or_default() += count;
            }
        }
    }
}
