//! The API's access to the control log, which holds users, credentials and the audit log. The log
//! is either replicated by a cluster or local to one process.

use super::problem::Problem;
use admin::Error;
use axum::http::StatusCode;
use cluster::control::NodeStatus;
use cluster::member::View;
use regions::control_log::{Client, Command, ControlLog, Reply, Request};
use std::sync::Mutex;
use threat::lock;

/// A node that has had no heartbeat for this long is partitioned or has been removed. Nodes send
/// heartbeats twice a second.
const SILENT_MS: u64 = 10_000;

/// A handle to the replicated or process-local control log.
pub enum Agreement {
    /// The Raft-replicated log of a cluster.
    Cluster(View),
    /// An in-memory log that is lost when the process exits.
    Alone(Box<Mutex<ControlLog>>),
}

impl Agreement {
    /// Runs `query` on the local state of the control log.
    ///
    /// # Errors
    /// Returns 503 if the node is shutting down.
    pub fn read<R>(&self, look: impl FnOnce(&ControlLog) -> R) -> Result<R, Problem> {
        match self {
            Self::Cluster(view) => view.read(look).ok_or_else(ending),
            Self::Alone(log) => Ok(look(&lock(log))),
        }
    }

    /// Returns the node's status, or `None` in standalone mode.
    pub fn status(&self) -> Option<NodeStatus> {
        match self {
            Self::Cluster(view) => view.status(),
            Self::Alone(_) => None,
        }
    }

    /// Returns `(serving, durable)`: whether the node serves requests, and whether writes are
    /// durable. A removed node may not know of its removal; it only stops receiving heartbeats.
    pub fn lights(&self) -> (bool, bool) {
        match self {
            Self::Cluster(view) => {
                let Some(status) = view.status() else { return (false, false) };
                let is_member = status.members.contains_key(&status.id);
                let heard = view.regions().map(|regions| regions.links).unwrap_or_default();
                let heard = heard.values().filter_map(|link| link.heard_ms).min();
                let is_alone = status.members.len() <= 1;
                let is_heard = is_alone || heard.is_some_and(|ms| ms < SILENT_MS);
                (status.serving && is_member, status.durable && is_member && is_heard)
            }
            Self::Alone(_) => (true, true),
        }
    }

    /// Returns the age in milliseconds of the oldest last heartbeat among the members, or `None` if
    /// some member has never been reached.
    pub fn staleness(&self) -> Option<u64> {
        match self {
            Self::Cluster(view) => {
                let heard = view.regions()?.links.into_values().map(|link| link.heard_ms);
                heard.collect::<Option<Vec<u64>>>().map(|all| all.into_iter().max().unwrap_or(0))
            }
            Self::Alone(_) => Some(0),
        }
    }

    /// Proposes `command` and waits for it to commit.
    ///
    /// # Errors
    /// Returns 409 with the reason if the command is rejected, and 503 if its outcome is unknown.
    pub async fn propose(&self, command: Command) -> Result<Reply, Problem> {
        let reply = match self {
            Self::Cluster(view) => view
                .propose(command)
                .await
                .map_err(|error| Error::OutcomeUnknown(error.to_string()))?,
            Self::Alone(log) => {
                let mut log = lock(log);
                let sequence = log.applied() + 1;
                log.apply(sequence, &Request { client: Client::default(), sequence, command })
            }
        };
        match reply {
            Reply::Refused(refusal) => Err(Error::Refused(refusal).into()),
            reply => Ok(reply),
        }
    }
}

fn ending() -> Problem {
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "this node is about to end: ask another")
}
