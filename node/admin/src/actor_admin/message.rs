//! What a steward is asked and answers.

use cluster::rpc::{Error, Message};
use flow::tree::Status;
use serde::{Deserialize, Serialize};
use threat::codec;
use utoipa::ToSchema;

/// The format of the messages.
const VERSION: u8 = 1;

/// What a steward is asked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StewardRequest {
    /// The actors of its own node.
    Here {
        /// With their states.
        states: bool,
    },
    /// Those of all nodes, whose stewards it asks.
    Everywhere {
        /// Only those of the node of this name.
        node: Option<String>,
        /// With their states.
        states: bool,
    },
    /// What will hurt its own node.
    Health,
    /// Do something with an actor of its own node.
    Act {
        /// Where it is.
        path: String,
        /// What.
        act: Act,
    },
}

/// What can be done with an actor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
pub enum Act {
    /// Hold messages for it back.
    Suspend,
    /// Let them go.
    Resume,
    /// End it, and have its supervisor start it again.
    Restart,
    /// End it, and leave it so.
    Stop,
    /// Have its supervisor start it again after that.
    Start,
}

/// What a steward answers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum StewardResponse {
    /// Actors, by node.
    Actors(Vec<NodeActors>),
    /// There are none to be had, for this reason.
    Refused(String),
    /// What will hurt its node.
    Health(HealthView),
    /// It is done.
    Done,
}

/// What will hurt a node before long.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HealthView {
    /// Seconds until its certificate ends; nothing if it does not.
    pub certificate_secs: Option<u64>,
    /// Warnings, in words for a person.
    pub warnings: Vec<String>,
}

/// The actors of a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeActors {
    /// Its name.
    pub node: String,
    /// Its region.
    pub region: String,
    /// Each before those that it supervises; or why they are not known.
    pub actors: Result<Vec<ActorView>, String>,
}

/// An actor as its node sees it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ActorView {
    /// Names from the root, joined by `/`.
    pub path: String,
    /// Whether it is up.
    pub status: Status,
    /// Times that it was started again.
    pub restarts: u64,
    /// Its last failures, the last one first.
    pub failures: Vec<FailureView>,
    /// What waits for it and what it did, where it takes messages or work from a queue.
    pub mailbox: Option<Mailbox>,
    /// What it says of itself, as JSON, if it was asked for.
    pub state: Option<String>,
    /// How old that is.
    pub state_age_ms: u64,
}

/// A failure of an actor.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailureView {
    /// How long ago.
    pub ms_ago: u64,
    /// How it ended.
    pub reason: String,
}

/// What waits for an actor, and what it did.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Mailbox {
    /// Messages that wait or are being handled.
    pub depth: u64,
    /// The most there ever were.
    pub most: u64,
    /// Messages that were handled, ever.
    pub handled: u64,
    /// Messages that were lost with the actor.
    pub lost: u64,
    /// Messages handled in a second, of late.
    pub per_second: f64,
    /// Milliseconds from taking up a message to being done with it, on average and of late.
    pub handling_ms: f64,
}

/// The bytes of a message.
///
/// # Errors
/// What is too long for one.
pub fn encode<T: Serialize>(message: &T) -> Result<Vec<u8>, codec::Error> {
    codec::encode(VERSION, message)
}

impl Message for StewardRequest {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        encode(self).map_err(Error::malformed)
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        codec::decode(VERSION, bytes).map_err(Error::malformed)
    }
}

impl Message for StewardResponse {
    fn encode(&self) -> Result<Vec<u8>, Error> {
        encode(self).map_err(Error::malformed)
    }

    fn decode(bytes: &[u8]) -> Result<Self, Error> {
        codec::decode(VERSION, bytes).map_err(Error::malformed)
    }
}

/// The actor that counts verdicts.
const COUNTS: &str = "/detection/threats";

/// Events that a node has judged since it started, and those of them that are threats.
pub fn judged(node: &NodeActors) -> Option<(u64, u64)> {
    let actor = node.actors.as_ref().ok()?.iter().find(|actor| actor.path.ends_with(COUNTS))?;
    let state: serde_json::Value = serde_json::from_str(actor.state.as_deref()?).ok()?;
    Some((state["events"].as_u64()?, state["threats"].as_u64()?))
}
