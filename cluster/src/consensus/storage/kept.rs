//! Inspects the Raft state that would survive a power loss, to check that promises are durable
//! before they are sent.

use super::log_disk::LogDisk;
use super::log_store::LogStore;
use super::log_writer::Place;
use super::{Fatal, Promise, Slowest};
use crate::consensus::limits::JOURNAL_AREA_SIMULATED;
use crate::consensus::types::Vote;
use redb::StorageBackend;
use store::journal::Journal;
use tokio::sync::mpsc;

/// The vote and the last log index that recovery would find.
#[derive(Clone, Copy, Debug)]
pub struct Kept {
    vote: Option<Vote>,
    last: Option<u64>,
}

impl Kept {
    /// Runs recovery on the log and journal. Recovery modifies them, so pass copies.
    ///
    /// # Errors
    /// See [`store::database::Database::with_backend`].
    pub fn of([log, journal]: [impl StorageBackend; 2]) -> store::Result<Self> {
        let (alive, _closed) = mpsc::channel(1);
        let log = LogDisk::with_backend(log, alive)?;
        let journal = Journal::with_backend(journal, JOURNAL_AREA_SIMULATED)?;
        let slowest = Slowest::default();
        let fatal = Fatal::new(|_| ());
        let (vote, last) = LogStore::load(log, journal, Place::Task { slowest }, fatal)?.kept();
        Ok(Self { vote, last })
    }

    /// Returns whether the recovered state honors `promise`.
    #[must_use]
    pub fn keeps(&self, promise: Promise) -> bool {
        let term = self.vote.map_or(0, |vote| vote.leader_id.term);
        match promise {
            // A later leader may have truncated the log since.
            Promise::Log { term: of, index } => term > of || self.last >= Some(index),
            Promise::Vote { term: of, candidate } => {
                let votes = |v: Vote| (term, v.leader_id.node_id) == (of, candidate);
                term > of || self.vote.is_some_and(votes)
            }
        }
    }
}
