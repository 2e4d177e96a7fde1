//! What is asked on [`Lane::Control`](crate::fabric::Lane::Control), and who asks.

use crate::BoxFuture;
use crate::coordinator::{Beat, Moves, View};
use crate::fabric::{Error as LinkError, Fabric, Lane};
use crate::replication::{Page, Query, Record, Said, ThreatsStatus};
use regions::control_log::{Access, Reach, Reply, Request, audit};
use regions::features::Level;
use regions::lease::{self, Renewal};
use regions::orders::Order;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use threat::exception::Exception;
use threat::{ThreatId, codec};
use tokio::time::{Instant, sleep};

/// The format of the messages.
const VERSION: u8 = 3;

/// Pause before a node that knows of no leader is asked again.
const NO_LEADER_PAUSE: Duration = Duration::from_millis(50);

/// How every release starts its refusal of a request that it cannot decode.
pub(crate) const UNDECODABLE: &str = "not a message";

/// The refusal of [`ControlRequest::HandleIf`] when its condition fails.
pub const CONFLICT: &str = "the finding was changed since you read it; read it again";

/// What a node is asked.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ControlRequest {
    /// How it is.
    Status {
        /// With the digest of its control log, for which all of that is read.
        digest: bool,
    },
    /// A new node wants an id. The leader gives it.
    Id {
        /// Where the node will listen.
        address: String,
    },
    /// A node that has an id listens now, and wants to be taken in, or is back. The leader does it.
    Arrive {
        /// Its id.
        id: u64,
        /// Where it listens.
        address: String,
        /// How often its state was opened.
        incarnation: u64,
        /// Whether it is to vote.
        votes: bool,
    },
    /// Propose a command. Any node passes it on to the leader.
    Propose(Box<Request>),
    /// Let a member vote. The leader does it.
    Promote(String),
    /// Let a member vote no more. The leader does it.
    Demote(String),
    /// Let a member go for good. The leader does it.
    Remove(String),
    /// Make a snapshot of the control log.
    Snapshot,
    /// The flags of the control log.
    Flags {
        /// Whether they must have everything that was answered before: the leader then asks a
        /// majority. Else they are as the node has them.
        linearizable: bool,
    },
    /// Threats, as the node that is asked has them.
    Threats(Box<Query>),
    /// Write what a person says of a threat. Any node does it.
    Handle {
        /// Which threat.
        id: ThreatId,
        /// What is said.
        said: Box<Said>,
    },
    /// A node is there.
    Beat(Box<Beat>),
    /// A node wants to act for longer for what it owns. The leader answers.
    Renew(Vec<Renewal>),
    /// A node has stopped to act for these workloads, under these epochs. For the leader.
    Release(Vec<(u32, u64)>),
    /// Regions, workloads and leases, as the node sees them.
    Regions,
    /// The same; the leader answers.
    LeaderRegions,
    /// What would move if a region had this order, or none. The leader answers.
    WouldMove {
        /// Its name.
        region: String,
        /// What would be ordered.
        order: Option<Order>,
    },
    /// A call in the format of older releases; see [`crate::rpc`].
    Models(Vec<u8>),
    /// Names that are barred. The leader answers.
    Barred,
    /// Threats that an analyst classified, as the node that is asked has them.
    Labelled(Box<Query>),
    /// A call of the service `actors` in the format of older releases.
    Actors(Vec<u8>),
    /// The timeouts of consensus of who asks, by name: those of the other side are wanted.
    Profile(String),
    /// What is not to be reported. The leader answers.
    Exceptions,
    /// Who may sign in. The leader answers.
    Access,
    /// What people and programs changed. The leader answers.
    Audit {
        /// How many entries are known already.
        after: u64,
    },
    /// Threats that the records of a log tell of, as the node that is asked has them.
    FoundIn {
        /// The number of the log, of all nodes' ([`regions::threats::Count::source`]).
        source: u64,
        /// Where the records begin.
        start: u64,
        /// Which of them.
        query: Box<Query>,
    },
    /// The regions that those who may sign in are limited to. The leader answers.
    Reach,
    /// The node's release and feature level. See [`capabilities`].
    Capabilities,
    /// As [`Self::Handle`], but refused with [`CONFLICT`] if the finding's triage has changed.
    /// Only nodes send it; any node passes it on to the leader.
    HandleIf {
        /// The finding as the caller read it.
        seen: Box<Record>,
        /// The change.
        said: Box<Said>,
    },
    /// Calls a service of the node; see [`crate::rpc`].
    Call { service: String, body: Vec<u8> },
}

/// What a node says.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ControlResponse {
    /// How it is.
    Status(Box<NodeStatus>),
    /// The flags, as of an index of the log.
    Flags(u64, BTreeMap<String, String>),
    /// An id that nobody had.
    Id(u64),
    /// What the control log says.
    Reply(Reply),
    /// It is done, or will be soon.
    Done,
    /// This is for the leader.
    Elsewhere {
        /// Where it is, if known.
        leader: Option<String>,
    },
    /// It was not done, for this reason.
    Refused(String),
    /// Whether it was done is not known.
    Unknown(String),
    /// Threats.
    Threats(Box<Page>),
    /// A threat as it is now.
    Threat(Box<Record>),
    /// What became of renewals, by the log up to an index.
    Renewed(u64, Vec<(Renewal, lease::Answer)>),
    /// Regions, workloads and leases.
    Regions(Box<View>),
    /// What would move.
    Moves(Box<Moves>),
    /// What the layer above says to [`ControlRequest::Models`].
    Models(Vec<u8>),
    /// Names of nodes and of operators that are barred.
    Barred(Vec<String>, Vec<String>),
    /// What the layer above says to [`ControlRequest::Actors`].
    Actors(Vec<u8>),
    /// The timeouts of consensus here, by name.
    Profile(String),
    /// What is not to be reported.
    Exceptions(Vec<Exception>),
    /// Who may sign in, without passwords.
    Access(Box<Access>),
    /// Entries of the audit log with their numbers and hashes, after the hash before them.
    Audit(audit::Link, Vec<(u64, audit::Entry, audit::Link)>),
    /// The regions that those who may sign in are limited to.
    Reach(Box<Reach>),
    /// The node's release and feature level.
    Capabilities(Capabilities),
    /// The result of a [`ControlRequest::Call`].
    Return(Vec<u8>),
}

/// What a node supports. Every later release must decode this, so its fields never change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Capabilities {
    /// The version of its program; none for releases that do not advertise it.
    pub release: Option<String>,
    /// The feature level that it supports.
    pub level: Level,
}

/// How it is with a node, as it sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeStatus {
    /// Its id.
    pub id: u64,
    /// Its name.
    pub name: String,
    /// Its region.
    pub region: String,
    /// Where it listens.
    pub address: String,
    /// How often its state was opened.
    pub incarnation: u64,
    /// `leader`, `follower`, `candidate`, `learner` or `stopped`.
    pub role: String,
    /// The term it knows of.
    pub term: u64,
    /// Who leads, as far as it knows.
    pub leader: Option<u64>,
    /// The last index of its log.
    pub last_log: u64,
    /// The last index it has applied.
    pub applied: u64,
    /// The last index of its snapshot.
    pub snapshot: Option<u64>,
    /// The first light: it answers, and applies the control log.
    pub serving: bool,
    /// The second light: what it is told now is kept by a majority.
    pub durable: bool,
    /// Who votes.
    pub voters: BTreeSet<u64>,
    /// BLAKE3 of the control log at `applied`, in hexadecimal, if it was asked for.
    pub digest: Option<String>,
    /// All members, by id.
    pub members: BTreeMap<u64, MemberView>,
    /// Strangers and members at its door since it started.
    pub connections: Connections,
    /// The threats that it knows.
    pub threats: ThreatsStatus,
}

/// A member as the control log has it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MemberView {
    /// Its name.
    pub name: String,
    /// Its region.
    pub region: String,
    /// Where it listens.
    pub address: String,
    /// Whether it may own workloads.
    pub admitted: bool,
}

/// What became of connections to a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Connections {
    /// Those that were greeted.
    pub greeted: u64,
    /// Those that were turned away, pushed out, found no room, or whose word was not taken.
    pub refused: u64,
}

/// Why there is no answer.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// No node could be asked.
    #[error("no node answers: {0}")]
    Unreachable(String),
    /// Those that answer refuse whoever asks: the reason.
    #[error("{0}")]
    Refused(String),
    /// The link failed.
    #[error(transparent)]
    Link(#[from] crate::fabric::Error),
    /// Bytes that are no message.
    #[error("not a message: {0}")]
    Codec(#[from] codec::Error),
    /// Nobody leads.
    #[error("no leader within {0:?}: a majority of the voters has to be there")]
    NoLeader(Duration),
}

impl Error {
    /// Returns whether the request may have reached a node although no answer came back.
    pub fn may_have_arrived(&self) -> bool {
        match self {
            Self::Link(LinkError::NotConnected(reason)) => reason == crate::fabric::ENDED,
            Self::Link(LinkError::Timeout | LinkError::Io(_)) | Self::Codec(_) => true,
            _ => false,
        }
    }
}

pub(crate) fn encode<T: Serialize>(message: &T) -> Result<Vec<u8>, codec::Error> {
    codec::encode(VERSION, message)
}

pub(crate) fn decode<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Result<T, codec::Error> {
    codec::decode(VERSION, bytes)
}

/// Asks the node at an address.
///
/// # Errors
/// [`Error::Link`], [`Error::Codec`].
pub fn ask<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    ask: &'a ControlRequest,
    within: Duration,
) -> BoxFuture<'a, Result<ControlResponse, Error>> {
    Box::pin(async move { ask_node(fabric, address, 0, ask, within).await })
}

/// Asks a node at an address, if it is this one.
pub(crate) async fn ask_node(
    fabric: &Fabric,
    address: &str,
    node: u64,
    ask: &ControlRequest,
    within: Duration,
) -> Result<ControlResponse, Error> {
    let answer = fabric.ask(address, node, Lane::Control, encode(ask)?, within).await?;
    Ok(decode(&answer)?)
}

/// Returns the capabilities of the node at `address`; `node` is its id, or 0 for any. The level of
/// a release that advertises none is inferred from the requests that it can decode.
///
/// # Errors
/// [`Error::Link`], [`Error::Codec`], [`Error::Refused`].
pub fn capabilities<'a>(
    fabric: &'a Fabric,
    address: &'a str,
    node: u64,
    within: Duration,
) -> BoxFuture<'a, Result<Capabilities, Error>> {
    Box::pin(async move {
        let until = Instant::now() + within;
        match ask_node(fabric, address, node, &ControlRequest::Capabilities, within).await? {
            ControlResponse::Capabilities(capabilities) => return Ok(capabilities),
            ControlResponse::Refused(reason) if reason.starts_with(UNDECODABLE) => {}
            ControlResponse::Refused(reason) => return Err(Error::Refused(reason)),
            other => return Err(Error::Refused(format!("unexpected answer: {other:?}"))),
        }
        // The last request that level 2 added. Any other answer, even a refusal, shows that the
        // node decoded it.
        let left = until.saturating_duration_since(Instant::now());
        let level = match ask_node(fabric, address, node, &ControlRequest::Reach, left).await? {
            ControlResponse::Refused(reason) if reason.starts_with(UNDECODABLE) => Level::BASE,
            _ => Level::LEGACY,
        };
        Ok(Capabilities { release: None, level })
    })
}

/// How long one node is waited for at least, while there is time for others: a handshake over the
/// widest link.
const ONE: Duration = Duration::from_secs(1);

/// Asks the leader, whom any of these addresses may know.
///
/// # Errors
/// [`Error::Unreachable`] when none of them answers, [`Error::Refused`], [`Error::NoLeader`].
pub fn ask_leader<'a>(
    fabric: &'a Fabric,
    addresses: &'a [String],
    asked: &'a ControlRequest,
    within: Duration,
) -> BoxFuture<'a, Result<ControlResponse, Error>> {
    Box::pin(async move {
        let until = Instant::now() + within;
        let (mut heard, mut refused) = (false, None);
        let mut failed = String::from("no address was given");
        let over = |heard, refused: Option<String>, failed| match refused {
            _ if heard => Error::NoLeader(within),
            Some(reason) => Error::Refused(reason),
            None => Error::Unreachable(failed),
        };
        loop {
            let mut to: Vec<String> = addresses.to_vec();
            if to.is_empty() {
                return Err(over(heard, refused, failed));
            }
            while let Some(address) = to.pop() {
                let left = until.saturating_duration_since(Instant::now());
                if left.is_zero() {
                    return Err(over(heard, refused, failed));
                }
                // A node that is cut off must not take the time of those that are not.
                let share = left.min(ONE.max(left / (to.len() as u32 + 1)));
                match ask(fabric, &address, asked, share).await {
                    Ok(ControlResponse::Elsewhere { leader }) => {
                        heard = true;
                        // One hop: who is named may have lost the lead, then all are asked anew.
                        if let Some(leader) = leader.filter(|l| *l != address) {
                            match ask(fabric, &leader, asked, left).await {
                                Ok(ControlResponse::Elsewhere { .. }) => {}
                                Ok(told) => return Ok(told),
                                Err(error) => failed = format!("{leader}: {error}"),
                            }
                        }
                    }
                    Ok(told) => return Ok(told),
                    Err(Error::Link(LinkError::Refused(reason))) => refused = Some(reason),
                    Err(error) => failed = format!("{address}: {error}"),
                }
            }
            sleep(NO_LEADER_PAUSE).await;
        }
    })
}
