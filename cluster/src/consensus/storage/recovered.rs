//! Inspects the Raft state that would survive a power loss, to check that promises are durable
//! before they are sent.

use super::log_disk::LogDisk;
use super::log_store::LogStore;
use super::log_writer::WriterMode;
use super::{FatalHandler, Promise, SimulatedLatency};
use crate::consensus::limits::SIM_JOURNAL_AREA_BYTES;
use crate::consensus::types::Vote;
use std::path::Path;
use store::journal::Journal;
use tokio::sync::mpsc;

/// The vote and the last log index that recovery would find.
#[derive(Clone, Copy, Debug)]
pub struct RecoveredState {
    vote: Option<Vote>,
    last: Option<u64>,
}

impl RecoveredState {
    /// Runs recovery on the log and journal in `dir`. Recovery modifies them, so pass copies.
    pub fn read(dir: &Path) -> store::Result<Self> {
        // A node uses this channel to learn that the database has closed. Nobody waits for it here.
        let (alive, _closed) = mpsc::channel(1);
        let log = LogDisk::open(&dir.join("raft.redb"), alive)?;
        let journal = Journal::open(&dir.join("raft.journal"), SIM_JOURNAL_AREA_BYTES)?;
        let latency = SimulatedLatency::default();
        let fatal = FatalHandler::new(|_| ());
        let store = LogStore::load(log, journal, WriterMode::Task { latency }, fatal)?;

        let (vote, last) = store.vote_and_last_index();
        Ok(Self { vote, last })
    }

    /// Returns whether this state still backs a vote or acknowledgment that the node has sent.
    #[must_use]
    pub fn honors(&self, promise: Promise) -> bool {
        let term = self.vote.map_or(0, |vote| vote.leader_id.term);
        match promise {
            // A later leader may have truncated the log since.
            Promise::Log { term: promised, index } => term > promised || self.last >= Some(index),
            // In openraft, a candidate with a higher ID supersedes a vote of the same term.
            Promise::Vote { term: promised, candidate } => self
                .vote
                .is_some_and(|vote| (term, vote.leader_id.node_id) >= (promised, candidate)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn vote_is_honored_by_itself_and_by_those_that_supersede_it() {
        let is_honored_by = |term, candidate| {
            let state = RecoveredState { vote: Some(Vote::new(term, candidate)), last: None };
            state.honors(Promise::Vote { term: 4, candidate: 2 })
        };

        assert!(is_honored_by(4, 2) && is_honored_by(4, 3) && is_honored_by(5, 1));
        assert!(!is_honored_by(4, 1) && !is_honored_by(3, 9));
    }
}
