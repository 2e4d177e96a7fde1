//! Who may sign in and what was changed, as it is agreed on: by a cluster, or by one process with
//! itself.

use super::problem::Problem;
use admin::Error;
use axum::http::StatusCode;
use cluster::control::NodeStatus;
use cluster::member::View;
use regions::control_log::{Client, Command, ControlLog, Reply, Request};
use std::sync::Mutex;
use threat::lock;

/// A node that has heard of no other for so long is cut off, or removed: nodes tell each other
/// twice a second that they are there.
const SILENT_MS: u64 = 10_000;

/// Where the control log is.
pub enum Agreement {
    /// A cluster has it.
    Cluster(View),
    /// It is here alone, and ends with the process.
    Alone(Box<Mutex<ControlLog>>),
}

impl Agreement {
    /// Reads what is known here.
    ///
    /// # Errors
    /// 503 when the node is about to end.
    pub fn read<R>(&self, look: impl FnOnce(&ControlLog) -> R) -> Result<R, Problem> {
        match self {
            Self::Cluster(view) => view.read(look).ok_or_else(ending),
            Self::Alone(log) => Ok(look(&lock(log))),
        }
    }

    /// How the node is, if it is one of a cluster.
    pub fn status(&self) -> Option<NodeStatus> {
        match self {
            Self::Cluster(view) => view.status(),
            Self::Alone(_) => None,
        }
    }

    /// Whether this process answers, and keeps what it is told. One that was removed does neither,
    /// and may not know it: it only hears of nobody any more.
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

    /// How long ago this node last heard of the member that it has not heard of for longest, in
    /// milliseconds; nothing while it never heard of one.
    pub fn staleness(&self) -> Option<u64> {
        match self {
            Self::Cluster(view) => {
                let heard = view.regions()?.links.into_values().map(|link| link.heard_ms);
                heard.collect::<Option<Vec<u64>>>().map(|all| all.into_iter().max().unwrap_or(0))
            }
            Self::Alone(_) => Some(0),
        }
    }

    /// Has a command agreed on.
    ///
    /// # Errors
    /// 409 with the reason when it is refused, 503 when its outcome is unknown.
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
