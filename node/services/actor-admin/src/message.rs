//! The messages of the actor administration protocol.

pub use node_health::checker::HealthView;

use cluster::rpc::{Error, Message};
use coordination::roles::{Permission, Resource};
use domain::codec;
use domain::codec::Retired;
use flow_control::tree::LifecycleStatus;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;
use utoipa::ToSchema;

const VERSION: u8 = 1;

/// A request to a node's actor administration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ActorAdminRequest {
    /// Lists the receiving node's actors, optionally with their states.
    #[serde(rename = "Here")]
    ListLocal {
        states: bool,
    },
    /// Lists the actors of all nodes, or only of `node`. The receiver queries its peers.
    #[serde(rename = "Everywhere")]
    ListCluster {
        node: Option<String>,
        states: bool,
    },
    /// Returns the receiving node's health warnings.
    Health,
    Retired(Retired),
    /// Has the named member, which may be the receiver, execute a request. `user` is the name of
    /// the user of a node's API.
    Forward {
        node: String,
        user: Option<String>,
        request: NodeRequest,
    },
}

/// A request that one node executes for a caller anywhere in the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NodeRequest {
    List {
        states: bool,
    },
    Command {
        path: String,
        command: ActorCommand,
    },
    /// Requests an actor's state through its mailbox.
    Query(QueryTarget),
    /// Returns the log filter, after applying these directives if there are any.
    LogLevel(Option<String>),
}

impl NodeRequest {
    pub const fn permission(&self) -> Permission {
        match self {
            Self::Command { .. } | Self::LogLevel(Some(_)) => Permission::Write(Resource::Members),
            Self::List { .. } | Self::Query(_) | Self::LogLevel(None) => Permission::Read,
        }
    }
}

/// An actor that answers queries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum QueryTarget {
    /// The region coordinator: leases, peers and workloads.
    Coordinator,
    /// The playbook selector: success statistics.
    Selector,
}

/// A command for an actor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema, IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ActorCommand {
    /// Pauses the actor and its descendants. Their messages queue up and none is lost.
    Suspend,
    /// Resumes delivery, starting with the queued messages.
    Resume,
    /// Kills the actor so that its supervisor restarts it. The message being handled is lost.
    Restart,
    /// Stops the actor. Its supervisor does not restart it.
    Stop,
    /// Makes the supervisor start a stopped actor.
    Start,
    /// Like `restart`, but also for an actor without which the node exits. The node then recovers
    /// from its last commit once its service manager restarts it.
    Kill,
}

impl ActorCommand {
    pub const fn name(self) -> &'static str {
        self.into_str()
    }
}

/// A response from a node's actor administration.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum ActorAdminResponse {
    Actors(Vec<NodeActors>),
    /// The request was refused for this reason.
    Refused(String),
    Health(HealthView),
    Done,
    /// The answer to a query as JSON, or the log filter.
    Text(String),
}

/// The actors of a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeActors {
    pub node: String,
    pub region: String,
    /// The actors, each supervisor before its children, or the reason they are unavailable.
    pub actors: Result<Vec<ActorView>, String>,
}

/// The status of one actor.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct ActorView {
    /// The names from the root to the actor, joined by `/`.
    pub path: String,
    pub status: LifecycleStatus,
    pub restarts: u64,
    /// The most recent failures, newest first.
    pub failures: Vec<FailureView>,
    /// Queue statistics, if the actor takes messages or work from a queue.
    pub mailbox: Option<MailboxStats>,
    /// The state that the actor reports, as JSON, if requested.
    pub state: Option<String>,
    pub state_age_ms: u64,
}

/// A failure of an actor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct FailureView {
    pub ms_ago: u64,
    pub reason: String,
}

/// Statistics of an actor's mailbox.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct MailboxStats {
    /// The number of messages queued or being handled.
    pub depth: u64,
    #[serde(rename = "most")]
    pub max_depth: u64,
    pub handled: u64,
    /// The number of messages lost when the actor failed.
    pub lost: u64,
    /// The recent rate of handled messages.
    pub per_second: f64,
    /// The recent mean time to handle one message, in milliseconds.
    pub handling_ms: f64,
}

pub fn encode<T: Serialize>(message: &T) -> Result<Vec<u8>, codec::Error> {
    codec::encode(VERSION, message)
}

pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Error> {
    codec::decode(VERSION, bytes).map_err(Error::malformed)
}

impl Message for ActorAdminRequest {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        encode(self).map_err(Error::malformed)
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        decode(bytes)
    }
}

impl Message for ActorAdminResponse {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        encode(self).map_err(Error::malformed)
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        decode(bytes)
    }
}

/// The path suffix of the actor that counts verdicts.
const COUNTS: &str = "/detection/threats";

/// A node's totals since it started.
pub struct EventCounts {
    /// The number of events analyzed.
    pub events: u64,
    /// The number of those that were malicious.
    pub flagged: u64,
}

/// Reads a node's totals from the status of the actor that counts them.
pub fn event_counts(node: &NodeActors) -> Option<EventCounts> {
    let actor = node.actors.as_ref().ok()?.iter().find(|actor| actor.path.ends_with(COUNTS))?;
    let state: serde_json::Value = serde_json::from_str(actor.state.as_deref()?).ok()?;
    Some(EventCounts { events: state["events"].as_u64()?, flagged: state["threats"].as_u64()? })
}
