//! Turns a detection record into a store commit and reports its findings.

use super::feed::HOURS;
use super::{Feed, Hours, NEWEST_CHECKPOINT, Reporting, SOURCE_CHECKPOINT, Sink};
use actors::detection::recorder::Record;
use actors::ports::Error;
use std::collections::BTreeMap;
use std::io::ErrorKind;
use store::{Commit, LedgerEntry};
use threat::{Counted, SourceId};

/// Builds one commit per record.
pub struct Commits {
    /// Tracks changes to findings.
    pub feed: Feed,
    reporting: Reporting,
    sinks: Vec<Box<dyn Sink>>,
    hours: Hours,
    /// The hourly counts of a finite run so far.
    seen: BTreeMap<(SourceId, i64, Counted), u64>,
}

impl Commits {
    pub fn new(reporting: Reporting, sinks: Vec<Box<dyn Sink>>, hours: Hours) -> Self {
        Self { feed: Feed::new(reporting), reporting, sinks, hours, seen: BTreeMap::new() }
    }

    /// Reports the findings of a record and returns its commit. `ledger` covers its events, and
    /// `name` resolves source names.
    ///
    /// # Errors
    /// Fails if the output cannot be written.
    pub fn of(
        &mut self,
        record: Record,
        ledger: Vec<LedgerEntry>,
        name: impl Fn(SourceId) -> String,
    ) -> Result<Commit, Error> {
        let follows = self.reporting == Reporting::AsTheyCome;
        let changes = self.feed.changes(&record);
        let mut commit = Commit { durable: follows || record.last, ..Commit::default() };
        for sink in &mut self.sinks {
            match sink.write(&changes) {
                // A finite run reports its findings last, so a closed pipe (as with `head`) is not
                // an error.
                Err(e) if e.kind() == ErrorKind::BrokenPipe && !follows => {}
                other => other.map_err(|e| Error::Storage(e.to_string()))?,
            }
            commit.checkpoints.extend(follows.then(|| sink.position()));
        }
        drop(changes);
        self.feed.forget(&record.closed);
        if follows {
            let sources = record.checkpoints.into_iter();
            commit
                .checkpoints
                .extend(sources.map(|(n, at)| (format!("{SOURCE_CHECKPOINT}{n}"), at)));
            let newest = record.newest.map(|t| t.micros().to_le_bytes().to_vec());
            commit.checkpoints.extend(newest.map(|at| (NEWEST_CHECKPOINT.to_owned(), at)));
            // Events already in the ledger were counted by another node.
            if !ledger.is_empty() {
                commit.hours = self.hours.of(&record.hours, name);
            }
        } else {
            for (key, count) in record.hours {
                if self.seen.len() < HOURS || self.seen.contains_key(&key) {
                    *self.seen.entry(key).or_default() += count;
                }
            }
            // Store totals instead of increments, so that rereading a file counts it once.
            if record.last {
                commit.told_hours = self.hours.of(&self.seen, name);
            }
        }
        commit.hidden = record.hidden;
        (commit.ledger, commit.threats, commit.examples) =
            (ledger, record.threats, record.examples);
        commit.threats.extend(record.closed);
        Ok(commit)
    }
}
