//! What nodes are asked about targets, by operators and by each other. It travels as JSON.

use super::config::Config;
use super::filter::Filter;
use super::told::News;
use cluster::rpc::JsonMessage;
use serde::{Deserialize, Serialize};
use threat::ThreatId;
use utoipa::ToSchema;

/// What stands for the kind and place of a target that a node cannot read.
const UNREAD: &str = "?";

/// What a node is asked.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ask {
    /// All targets, and how it is with those that the node sends to.
    List,
    /// What the node sent of late.
    Log,
    /// Send a message to a target, if this node is the one that sends to it.
    Test(String),
    /// What a target was told, after a threat. Between nodes.
    Told(String, Option<ThreatId>),
    /// What a target was told just now. Between nodes.
    Tell(String, News),
}

/// What a node says.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Said {
    /// All targets.
    Targets(Vec<View>),
    /// What it sent, the latest last.
    Log(Vec<Noted>),
    /// Another node sends to it.
    Elsewhere,
    /// What was asked is done.
    Done,
    /// What a target was told.
    Told(News),
    /// It was not done, for this reason.
    Failed(String),
}

/// A target, without what is secret.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct View {
    /// Its name.
    pub name: String,
    /// What it is: `webhook`, `slack` and so on.
    pub kind: String,
    /// Where it is: a host, but not the whole address.
    pub place: String,
    /// Which findings it is told of.
    pub filter: Filter,
    /// Who added it.
    pub by: String,
    /// How it is; nothing while no node sends to it.
    pub status: Option<Status>,
}

impl View {
    /// That of a target that somebody of this name added.
    pub fn of(config: &Config, by: &str, status: Option<Status>) -> Self {
        let mut filter = config.wanted.filter.clone();
        filter.severity = Some(filter.severity.unwrap_or(config.wanted.least()));
        let target = &config.wanted.target;
        let (kind, place) = (target.kind().into(), target.place());
        Self { name: config.name.clone(), kind, place, filter, by: config.by(by).into(), status }
    }

    /// How much the node knows that tells of it: whether it could read it, and how it is.
    pub fn knows(&self) -> (bool, bool) {
        (self.kind != UNREAD, self.status.is_some())
    }

    /// That of one whose document is not here or cannot be read.
    pub fn unread(name: String, by: String, status: Option<Status>) -> Self {
        let (kind, place, filter) = (UNREAD.into(), UNREAD.into(), Filter::default());
        Self { name, kind, place, filter, by, status }
    }
}

/// How it is with a target.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Status {
    /// The node that sends to it.
    pub node: String,
    /// When it took the last message.
    pub last: Option<String>,
    /// Findings that are still to be told; at least so many.
    pub waiting: usize,
    /// Why nothing is sent now.
    pub problem: Option<String>,
}

/// What became of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// It was taken.
    Sent,
    /// It was refused for good, and is not sent again.
    Refused,
    /// It was not taken, and is sent again.
    Failed,
}

/// A line of the log of messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Noted {
    /// When.
    pub at: String,
    /// The target.
    pub target: String,
    /// The node that sent.
    pub node: String,
    /// The id of the message: a repeated one has the same.
    pub id: String,
    /// What it told of.
    pub what: String,
    /// What became of it.
    pub outcome: Outcome,
    /// Why it was not taken.
    pub why: Option<String>,
}

impl JsonMessage for Ask {}
impl JsonMessage for Said {}
