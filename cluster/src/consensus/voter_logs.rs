//! Remembers where the log of each voter ended during this node's election.
//!
//! If a leader fails while writing, a follower often lacks its last entries, and rejects the first
//! append of the successor. Without a hint, openraft then searches the whole log for the follower's
//! position, with a round trip for each step, and commits nothing meanwhile. The released encoding
//! of a rejection has no room for that hint, but the response to a vote has the same information.

use super::types::{LogId, NodeId, Types, Vote};
use domain::lock;
use openraft::raft::ConflictHint;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

struct VoterLog {
    term: u64,
    last: Option<LogId>,
}

/// A shared table with at most one entry per peer.
#[derive(Clone, Default)]
pub(super) struct VoterLogs(Arc<Mutex<BTreeMap<NodeId, VoterLog>>>);

impl VoterLogs {
    /// Records the `last` entry of a voter that has granted this node's `vote`.
    pub fn record(&self, voter: NodeId, vote: Vote, last: Option<LogId>) {
        lock(&self.0).insert(voter, VoterLog { term: vote.leader_id.term, last });
    }

    /// Returns the hint for a voter's response to the first entries under this `vote`. Later ones
    /// get none, because its log may have changed. openraft verifies a hint before it relies on it.
    pub fn take_hint(&self, voter: NodeId, vote: Vote) -> Option<ConflictHint<Types>> {
        let log = lock(&self.0).remove(&voter)?;
        let is_current = log.term == vote.leader_id.term;
        is_current.then(|| ConflictHint::new(Vec::from_iter(log.last)))
    }
}
