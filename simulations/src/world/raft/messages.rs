//! The messages and cluster configuration of the Raft model.

use crate::plan::{Micros, Tuning};
use crate::world::disk::VirtualDisk;
use coordination::control_log::CommandRequest;
use std::collections::BTreeSet;
use std::rc::Rc;

/// The place of an entry in the log. A greater one is more up to date, so the term comes first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct LogPosition {
    pub term: u64,
    pub index: u64,
}

/// Identifies a leader's request. The reply echoes it.
#[derive(Clone, Copy, Debug, Default)]
pub struct RequestTag {
    /// The round of leadership confirmation.
    pub round: u64,
    pub id: u64,
}

/// A log entry.
#[derive(Debug)]
pub struct Entry {
    pub term: u64,
    /// The proposed requests. Empty in the first entry of a term.
    pub requests: Vec<Rc<CommandRequest>>,
    /// A value that is unique to this entry.
    pub fingerprint: u64,
}

/// An `AppendEntries` request.
#[derive(Debug)]
pub struct Append {
    pub term: u64,
    pub before: LogPosition,
    pub entries: Vec<Rc<Entry>>,
    pub commit: u64,
    pub tag: RequestTag,
}

/// A snapshot of the state machine.
#[derive(Clone, Debug)]
pub struct Snapshot {
    /// The last included entry.
    pub last: LogPosition,
    pub state: Rc<Vec<u8>>,
}

/// A Raft message. In `Appended`, `matched` is the index up to which the follower's log matches, or
/// `None` on a mismatch, and `end` is its last index.
#[derive(Clone, Debug)]
pub enum Message {
    Vote { term: u64, last: LogPosition },
    Voted { term: u64, granted: bool },
    Append(Rc<Append>),
    Install { term: u64, snapshot: Snapshot, tag: RequestTag },
    Appended { term: u64, matched: Option<u64>, end: u64, tag: RequestTag },
}

/// The inputs and the output of one Raft step.
pub struct Step<'a> {
    pub now: Micros,
    /// The time on the node's own clock.
    pub local: Micros,
    pub disk: &'a mut VirtualDisk,
    pub config: &'a RaftConfig,
    pub out: StepOutput,
}

/// The output of one Raft step.
#[derive(Debug, Default)]
pub struct StepOutput {
    /// Messages to send, each with the time at which the state that it reports is durable.
    pub sends: Vec<(usize, Message, Micros)>,
    /// Whether the node granted a vote in this step.
    pub voted: bool,
    /// Whether the node became the leader in this step.
    pub leads: bool,
    pub installed: Option<Snapshot>,
    /// The time at which this step's writes are durable and the node must be stepped again.
    pub synced: Option<Micros>,
}

/// The cluster configuration shared by all nodes.
#[derive(Debug)]
pub struct RaftConfig {
    pub nodes: usize,
    pub voters: Vec<usize>,
    /// Indices of the voters that lost their disk. Their replacements have no vote.
    pub lost: BTreeSet<usize>,
    /// The voters' node IDs.
    pub ids: BTreeSet<u64>,
    pub tuning: Tuning,
}

impl RaftConfig {
    pub fn new(nodes: usize, voters: Vec<usize>, tuning: Tuning) -> Self {
        let ids = voters.iter().map(|voter| *voter as u64 + 1).collect();
        Self { nodes, voters, lost: BTreeSet::new(), ids, tuning }
    }

    /// Returns the highest value that a majority of the voters has reached.
    pub fn quorum_value(&self, value_of: impl Fn(usize) -> u64) -> u64 {
        let all = || {
            self.voters
                .iter()
                .filter(|voter| !self.lost.contains(voter))
                .map(|voter| value_of(*voter))
        };
        let reached = |min: u64| all().filter(|number| *number >= min).count();
        all().filter(|number| reached(*number) >= self.majority()).max().unwrap_or_default()
    }

    pub fn majority(&self) -> usize {
        self.voters.len() / 2 + 1
    }
}
