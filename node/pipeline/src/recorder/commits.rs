//! What a record has to have on disk, and the findings that are reported of it.

use super::feed::HOURS;
use super::{Feed, Hours, NEWEST_CHECKPOINT, Reporting, SOURCE_CHECKPOINT, Sink};
use actors::detection::recorder::Record;
use actors::ports::Error;
use std::collections::BTreeMap;
use std::io::ErrorKind;
use store::{Commit, LedgerEntry};
use threat::{Counted, SourceId};

/// Makes a commit of each record.
pub struct Commits {
    /// The changes of findings, and what a run needs of them.
    pub feed: Feed,
    reporting: Reporting,
    sinks: Vec<Box<dyn Sink>>,
    hours: Hours,
    /// What a finite run saw by hour so far.
    seen: BTreeMap<(SourceId, i64, Counted), u64>,
}

impl Commits {
    /// Reports findings to `sinks`, and counts as `hours` says.
    pub fn new(reporting: Reporting, sinks: Vec<Box<dyn Sink>>, hours: Hours) -> Self {
        Self { feed: Feed::new(reporting), reporting, sinks, hours, seen: BTreeMap::new() }
    }

    /// Reports the findings of a record and gives the commit that it needs; `ledger` accounts for
    /// its events, and `name` gives a source's name.
    ///
    /// # Errors
    /// When the output cannot be written.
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
                // Findings of a finite run are reported last: whoever stopped reading them (`head`)
                // has what was wanted.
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
            // What is accounted for already was counted by others.
            if !ledger.is_empty() {
                commit.hours = self.hours.of(&record.hours, name);
            }
        } else {
            for (key, count) in record.hours {
                if self.seen.len() < HOURS || self.seen.contains_key(&key) {
                    *self.seen.entry(key).or_default() += count;
                }
            }
            // Whole, so that a file that is read again counts once.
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
