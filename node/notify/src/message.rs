//! Requests and responses about notification channels, from operators and peers. They are sent as
//! JSON.

use super::config::Config;
use super::filter::Filter;
use super::told::News;
use cluster::rpc::JsonMessage;
use serde::{Deserialize, Serialize};
use threat::ThreatId;
use utoipa::ToSchema;

/// The placeholder for the kind and destination of a channel that a node cannot read.
const UNREAD: &str = "?";

/// A request about notification channels.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Ask {
    /// Lists all channels, with the status of those that this node delivers to.
    List,
    /// Returns the node's recent deliveries.
    Log,
    /// Sends a test message, if this node delivers to the channel.
    Test(String),
    /// Returns the page of a channel's delivery state after a finding. Only for nodes.
    Told(String, Option<ThreatId>),
    /// Replicates an update to a channel's delivery state. Only for nodes.
    Tell(String, News),
}

/// The response to a [`NotifyRequest`].
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Said {
    /// All channels.
    Targets(Vec<View>),
    /// The recent deliveries, oldest first.
    Log(Vec<Noted>),
    /// Another node delivers to the channel.
    Elsewhere,
    /// The request succeeded.
    Done,
    /// A page of delivery state.
    Told(News),
    /// The request failed, for this reason.
    Failed(String),
}

/// A notification channel, without its secrets.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct View {
    /// Name of the channel.
    pub name: String,
    /// Type of the channel, such as `webhook` or `slack`.
    pub kind: String,
    /// Destination host, without the full URL.
    pub place: String,
    /// Selects the findings to deliver.
    pub filter: Filter,
    /// The user that added the channel.
    pub by: String,
    /// Delivery status. Null while no node delivers to the channel.
    pub status: Option<Status>,
}

impl View {
    /// Creates the view of a channel that the user `by` added.
    pub fn of(config: &Config, by: &str, status: Option<Status>) -> Self {
        let mut filter = config.wanted.filter.clone();
        filter.severity = Some(filter.severity.unwrap_or(config.wanted.least()));
        let target = &config.wanted.target;
        let (kind, place) = (target.kind().into(), target.place());
        Self { name: config.name.clone(), kind, place, filter, by: config.by(by).into(), status }
    }

    /// Ranks the completeness of this view: whether the configuration was readable, and whether it
    /// has a status.
    pub fn knows(&self) -> (bool, bool) {
        (self.kind != UNREAD, self.status.is_some())
    }

    /// Creates the view of a channel whose document is missing or invalid.
    pub fn unread(name: String, by: String, status: Option<Status>) -> Self {
        let (kind, place, filter) = (UNREAD.into(), UNREAD.into(), Filter::default());
        Self { name, kind, place, filter, by, status }
    }
}

/// The delivery status of a channel.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Status {
    /// The node that delivers to the channel.
    pub node: String,
    /// Time of the last successful delivery.
    pub last: Option<String>,
    /// Lower bound on the number of pending notifications.
    pub waiting: usize,
    /// The error that currently blocks delivery.
    pub problem: Option<String>,
}

/// The outcome of a delivery attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// The message was accepted.
    Sent,
    /// The message was rejected permanently and will not be retried.
    Refused,
    /// The attempt failed and will be retried.
    Failed,
}

/// An entry of the delivery log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct Noted {
    /// Time of the attempt.
    pub at: String,
    /// Name of the channel.
    pub target: String,
    /// The node that sent the message.
    pub node: String,
    /// Message ID, which is the same on retries.
    pub id: String,
    /// Summary of the message.
    pub what: String,
    /// Outcome of the attempt.
    pub outcome: Outcome,
    /// The reason for a failure or rejection.
    pub why: Option<String>,
}

impl JsonMessage for Ask {}
impl JsonMessage for Said {}
