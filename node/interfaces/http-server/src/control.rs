//! The API's access to the control log, which holds users, credentials and the audit log. The log
//! is either replicated by a cluster or local to one process.
//!
//! A *link* is a node's connection to one peer, whose `heard_ms` is the age of that peer's last
//! heartbeat.

use super::problem::Problem;
use admin::Error;
use cluster::control::NodeStatus;
use cluster::member::ControlLogReader;
use coordination::control_log::access::{AuthenticatedCaller, TokenId};
use coordination::control_log::{Client, Command, CommandReply, CommandRequest, ControlLog};
use domain::{Timestamp, lock};
use std::sync::Mutex;

/// A node that has had no heartbeat for this long is partitioned or has been removed. Nodes send
/// heartbeats twice a second.
const MAX_SILENCE_MS: u64 = 10_000;

/// The work that a node can currently do.
#[derive(Clone, Copy, Debug)]
pub struct Availability {
    /// Whether it serves requests.
    pub serving: bool,
    /// Whether its writes reach a quorum.
    pub durable: bool,
}

/// A handle to the replicated or process-local control log.
pub enum ControlLogHandle {
    /// The Raft-replicated log of a cluster.
    Cluster(ControlLogReader),
    /// An in-memory log that is lost when the process exits.
    Standalone(Box<Mutex<ControlLog>>),
}

impl ControlLogHandle {
    /// Runs `query` on the local state of the control log.
    ///
    /// # Errors
    /// Returns 503 if the node is shutting down.
    pub fn read<R>(&self, query: impl FnOnce(&ControlLog) -> R) -> Result<R, Problem> {
        match self {
            Self::Cluster(reader) => reader.read(query).ok_or_else(shutting_down),
            Self::Standalone(log) => Ok(query(&lock(log))),
        }
    }

    pub const fn reader(&self) -> Option<&ControlLogReader> {
        if let Self::Cluster(reader) = self { Some(reader) } else { None }
    }

    /// Authenticates a session or API key.
    ///
    /// # Errors
    /// Returns 503 if the node is shutting down.
    pub fn authenticate(
        &self,
        id: &TokenId,
        now: Timestamp,
    ) -> Result<Option<AuthenticatedCaller>, Problem> {
        match self {
            Self::Cluster(reader) => reader.authenticate(id, now).ok_or_else(shutting_down),
            Self::Standalone(log) => Ok(lock(log).authenticate(id, now)),
        }
    }

    /// Returns whether a key or link is out of use, because its creator is locked.
    pub fn is_suspended(&self, id: &TokenId) -> bool {
        match self {
            Self::Cluster(reader) => reader.is_suspended(id),
            Self::Standalone(log) => lock(log).is_suspended_in(None, id),
        }
    }

    /// Waits until this node has applied every command that was committed before the call.
    ///
    /// # Errors
    /// Returns 503 if no quorum confirms that in time.
    pub async fn catch_up(&self) -> Result<(), Problem> {
        let Self::Cluster(reader) = self else { return Ok(()) };
        reader.read_committed(|_| ()).await.ok_or_else(|| {
            Problem::unavailable("this node cannot reach a quorum; retry later or on another node")
        })
    }

    /// Returns the node's status, or `None` in standalone mode.
    pub fn status(&self) -> Option<NodeStatus> {
        match self {
            Self::Cluster(reader) => reader.status(),
            Self::Standalone(_) => None,
        }
    }

    /// Returns the node's availability. To be durable, it also needs a recent heartbeat from some
    /// peer, because a removed node may not know of its removal; it only stops receiving them.
    pub fn health(&self) -> Availability {
        let Self::Cluster(reader) = self else {
            return Availability { serving: true, durable: true };
        };
        let Some(status) = reader.status() else {
            return Availability { serving: false, durable: false };
        };
        let is_member = status.members.contains_key(&status.id);

        let links = reader.placement_status().map(|regions| regions.links).unwrap_or_default();
        let silence = links.values().filter_map(|link| link.heard_ms).min();
        let is_connected =
            status.members.len() <= 1 || silence.is_some_and(|ms| ms < MAX_SILENCE_MS);
        Availability {
            serving: status.serving && is_member,
            durable: status.durable && is_member && is_connected,
        }
    }

    /// Returns whether the node's region is cut off from the quorum and continues on its own.
    pub fn is_detached(&self) -> bool {
        matches!(self, Self::Cluster(reader) if reader.is_detached())
    }

    /// Returns whether a command can be expected to commit.
    pub fn has_quorum(&self) -> bool {
        !self.is_detached() && self.health().durable
    }

    /// Returns whether the cluster may have changes that have not reached this node.
    pub fn may_be_behind(&self) -> bool {
        self.reader().is_some_and(|reader| !reader.has_caught_up()) || !self.has_quorum()
    }

    /// Returns the age in milliseconds of the oldest last heartbeat among the members, or `None` if
    /// some member has never been reached.
    pub fn staleness(&self) -> Option<u64> {
        let Self::Cluster(reader) = self else { return Some(0) };
        let links = reader.placement_status()?.links;
        links.values().try_fold(0, |oldest: u64, link| Some(oldest.max(link.heard_ms?)))
    }

    /// Proposes `command` and waits for it to commit.
    ///
    /// # Errors
    /// Returns 409 with the reason if the command is rejected, and 503 if its outcome is unknown.
    pub async fn propose(&self, command: Command) -> Result<CommandReply, Problem> {
        let reply = match self {
            Self::Cluster(reader) => reader
                .propose(command)
                .await
                .map_err(|error| Error::OutcomeUnknown(error.to_string()))?,
            Self::Standalone(log) => {
                let mut log = lock(log);
                let client = Client::default();
                let sequence = log.applied() + 1;
                log.apply(sequence, &CommandRequest { client, sequence, command })
            }
        };

        match reply {
            CommandReply::Rejected(refusal) => Err(Error::Refused(refusal).into()),
            reply => Ok(reply),
        }
    }
}

fn shutting_down() -> Problem {
    Problem::unavailable("the node is shutting down; retry on another node")
}
