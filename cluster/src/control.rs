//! The RPC protocol of [`Lane::Control`], and its client
//! functions.

use crate::BoxFuture;
use crate::coordinator::{Heartbeat, LoadReport, MovePreview, PlacementStatus, SitesView};
use crate::replication::{
    FindingPage, FindingQuery, ReplicatedFinding, ReplicationStatus, TriageUpdate,
};
use crate::transport::{Error as LinkError, Lane, Transport};
use coordination::control_log::{AccessControl, CommandReply, CommandRequest, RegionScopes, audit};
use coordination::directives::RegionDirective;
use coordination::features::FeatureLevel;
use coordination::lease::{self, LeaseRenewal, ReleasedLease};
use domain::codec::Retired;
use domain::exception::Exception;
use domain::{FindingId, codec};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use tokio::time::{Instant, sleep};
use utoipa::ToSchema;

const VERSION: u8 = 3;

/// Delay before retrying when no node knows a leader.
const NO_LEADER_RETRY_DELAY: Duration = Duration::from_millis(50);

/// The prefix with which every release rejects a request that it cannot decode.
pub const UNDECODABLE: &str = "not a message";

/// The prefix of the refusal of a command that is too new for some member.
pub(crate) const UNSUPPORTED: &str = "not every member supports";

/// The prefix of the refusal of a request that names an unknown member.
pub(crate) const NO_MEMBER: &str = "no member";

/// A request on the control lane. Followers answer "leader only" requests with
/// [`ControlResponse::Elsewhere`].
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ControlRequest {
    /// Returns the node's status. The control log's `digest` reads the entire state.
    Status {
        digest: bool,
    },
    /// Reserves an id for a new node that will listen on `address`. Leader only.
    ReserveNodeId {
        address: String,
    },
    /// Admits a listening node that has an id, or readmits it after a restart. With `votes`, it
    /// becomes a voter. Leader only.
    Join {
        id: u64,
        address: String,
        incarnation: u64,
        votes: bool,
    },
    /// Proposes a command. Followers forward it to the leader.
    Propose(Box<CommandRequest>),
    /// Makes the named member a voter. Leader only.
    Promote(String),
    /// Makes the named member a learner. Leader only.
    Demote(String),
    /// Removes the named member permanently. Leader only.
    Remove(String),
    /// Triggers a snapshot of the control log.
    Snapshot,
    /// Returns the control log's flags: the local, possibly stale ones unless `linearizable`.
    Flags {
        linearizable: bool,
    },
    /// Lists findings from the node's replica.
    ListFindings(Box<FindingQuery>),
    /// Applies a triage update to a finding, on any node.
    Triage {
        id: FindingId,
        update: Box<TriageUpdate>,
    },
    /// Delivers a heartbeat.
    Heartbeat(Box<Heartbeat>),
    /// Renews leases. Leader only.
    RenewLeases(Vec<LeaseRenewal>),
    /// Releases leases. Leader only.
    ReleaseLeases(Vec<ReleasedLease>),
    /// Returns the node's view of regions, workloads and leases.
    PlacementStatus,
    /// Like [`Self::PlacementStatus`], but leader only.
    LeaderPlacementStatus,
    /// Plans the moves that setting or clearing a region's directive would cause. Leader only.
    PreviewMoves {
        region: String,
        order: Option<RegionDirective>,
    },
    Retired1(Retired),
    /// Lists the barred names. Leader only.
    Barred,
    /// Lists the findings that an analyst has classified, from the node's replica.
    ListLabelledFindings(Box<FindingQuery>),
    Retired2(Retired),
    /// Exchanges the names of the Raft timing profiles of caller and callee.
    CompareTimingProfile(String),
    /// Lists the exceptions. Leader only.
    Exceptions,
    /// Lists the users and tokens. Leader only.
    Access,
    /// Reads the audit log, skipping the first `after` entries. Leader only.
    Audit {
        after: u64,
    },
    /// Lists the findings in the node's replica that a log contributed to from offset `start`.
    /// `source` is a [`coordination::findings::SourceCount::source`].
    ListFindingsFromSource {
        source: u64,
        start: u64,
        query: Box<FindingQuery>,
    },
    /// Lists the region scopes of users and tokens. Leader only.
    RegionScopes,
    /// The node's release and feature level. See [`capabilities`].
    Capabilities,
    /// As [`Self::Triage`], unless the finding's triage has changed since the caller read `seen`.
    /// Only nodes send it; any node passes it on to the leader.
    TriageIfUnchanged {
        seen: Box<ReplicatedFinding>,
        update: Box<TriageUpdate>,
    },
    /// Calls a service of the node; see [`crate::rpc`].
    Call {
        service: String,
        #[serde(with = "serde_bytes")]
        body: Vec<u8>,
    },
    /// Delivers a node's measurements.
    LoadReport(Box<LoadReport>),
    /// Returns the node's view of the sites.
    Sites,
    /// Lists the revoked certificates. Leader only.
    Revocations,
    /// Like [`Self::ListFindings`], with [`FindingQuery::skips_settled`].
    ListUnsettledFindings(Box<FindingQuery>),
    /// Returns the retention of closed findings that the node is configured with.
    Retention,
}

/// A response on the control lane.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ControlResponse {
    Status(Box<NodeStatus>),
    /// The applied index, and the flags as of that index.
    Flags {
        applied: u64,
        flags: BTreeMap<String, String>,
    },
    /// A newly reserved node id.
    Id(u64),
    Reply(CommandReply),
    /// The request was performed or scheduled.
    Done,
    /// A redirect to the leader's address, if known.
    Elsewhere {
        leader: Option<String>,
    },
    /// The request was rejected for this reason.
    Refused(String),
    /// The outcome is unknown.
    Unknown(String),
    Findings(Box<FindingPage>),
    /// The finding after an update.
    Finding(Box<ReplicatedFinding>),
    /// The leader's applied index, and its decision on each renewal.
    Renewed {
        applied: u64,
        decisions: Vec<(LeaseRenewal, lease::RenewalDecision)>,
    },
    PlacementStatus(Box<PlacementStatus>),
    MovePreview(Box<MovePreview>),
    Retired1(Retired),
    /// The barred node names and the barred operator names.
    Barred {
        nodes: Vec<String>,
        operators: Vec<String>,
    },
    Retired2(Retired),
    /// The name of the node's Raft timing profile.
    Profile(String),
    Exceptions(Vec<Exception>),
    /// The users and tokens, without password hashes.
    Access(Box<AccessControl>),
    /// The hash that precedes the first entry, and the entries with their numbers and hashes.
    Audit {
        before: audit::ChainHash,
        entries: Vec<audit::NumberedAuditEntry>,
    },
    RegionScopes(Box<RegionScopes>),
    Capabilities(Capabilities),
    /// The result of a [`ControlRequest::Call`].
    CallResult(#[serde(with = "serde_bytes")] Vec<u8>),
    /// The condition of a [`ControlRequest::TriageIfUnchanged`] failed.
    Conflict,
    Sites(Box<SitesView>),
    Revocations(coordination::control_log::Revocations),
    Retention(Duration),
}

/// The cause of a [`ControlResponse::Refused`], as far as callers act on it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefusalKind {
    /// A request that the node's release cannot decode.
    Undecodable,
    /// A command that is too new for some member.
    Unsupported,
    UnknownMember,
    Other,
}

impl RefusalKind {
    /// Classifies a refusal by its first words, because the wire format has only its text.
    pub fn of(reason: &str) -> Self {
        match reason {
            _ if reason.starts_with(UNDECODABLE) => Self::Undecodable,
            _ if reason.starts_with(UNSUPPORTED) => Self::Unsupported,
            _ if reason.starts_with(NO_MEMBER) => Self::UnknownMember,
            _ => Self::Other,
        }
    }
}

impl ControlResponse {
    /// Returns whether the node could not decode the request, and so has not acted on it.
    pub fn is_undecodable(&self) -> bool {
        matches!(self, Self::Refused(reason) if RefusalKind::of(reason) == RefusalKind::Undecodable)
    }
}

/// A node's release and feature level. All later releases decode it, so its fields never change.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Capabilities {
    /// The program version, or `None` for releases that do not advertise it.
    pub release: Option<String>,
    pub level: FeatureLevel,
}

domain::status_enum! {
    /// A node's role in Raft, as its status reports it.
    pub enum NodeRole {
        Leader = "leader",
        Follower = "follower",
        Candidate = "candidate",
        Learner = "learner",
        Restored = "restored",
        Stopped = "stopped",
    }
}

/// A node's report of its own state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct NodeStatus {
    pub id: u64,
    pub name: String,
    pub region: String,
    pub address: String,
    /// Increases each time the node opens its state.
    pub incarnation: u64,
    /// `leader`, `follower`, `candidate`, `learner`, `restored` or `stopped`.
    #[schema(value_type = String)]
    pub role: NodeRole,
    pub term: u64,
    pub leader: Option<u64>,
    pub last_log: u64,
    pub applied: u64,
    /// The last index in the node's snapshot.
    pub snapshot: Option<u64>,
    /// Liveness: the node serves requests and applies the control log.
    pub serving: bool,
    /// Readiness: as far as the node knows, a quorum is available to commit writes.
    pub durable: bool,
    pub voters: BTreeSet<u64>,
    /// The hex BLAKE3 hash of the control log at `applied`, if requested.
    pub digest: Option<String>,
    pub members: BTreeMap<u64, MemberView>,
    /// Inbound connection counts since startup.
    pub connections: ConnectionCounts,
    /// The state of finding replication.
    pub threats: ReplicationStatus,
}

/// A member as recorded in the control log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct MemberView {
    pub name: String,
    pub region: String,
    pub address: String,
    /// Whether the member may own workloads.
    pub admitted: bool,
}

/// Counts of a node's inbound connections.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
pub struct ConnectionCounts {
    /// Connections that completed the handshake.
    pub greeted: u64,
    /// Connections that failed the handshake or authorization, or were dropped at a limit.
    pub refused: u64,
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("no node is reachable: {0}")]
    Unreachable(String),
    /// The reachable nodes rejected the caller for this reason.
    #[error("{0}")]
    Refused(String),
    #[error(transparent)]
    Link(#[from] crate::transport::Error),
    #[error("malformed message: {0}")]
    Codec(#[from] codec::Error),
    #[error("no leader found within {0:?}; a majority of the voters must be reachable")]
    NoLeader(Duration),
}

impl Error {
    /// Returns whether the request may have reached a node although no answer came back.
    pub fn may_have_arrived(&self) -> bool {
        use LinkError::{ConnectionEnded, Io, Timeout};
        matches!(self, Self::Link(ConnectionEnded | Timeout | Io(_)) | Self::Codec(_))
    }
}

pub(crate) fn encode<T: Serialize>(message: &T) -> Result<Vec<u8>, codec::Error> {
    codec::encode(VERSION, message)
}

pub(crate) fn decode<T: serde::de::DeserializeOwned>(bytes: &[u8]) -> Result<T, codec::Error> {
    codec::decode(VERSION, bytes)
}

/// Sends a request to the node at `address`, whatever its id.
pub fn call<'a>(
    transport: &'a Transport,
    address: &'a str,
    request: &'a ControlRequest,
    within: Duration,
) -> BoxFuture<'a, Result<ControlResponse, Error>> {
    Box::pin(call_node(transport, address, 0, request, within))
}

/// Sends a request to `address` if the node there has the id `node`, where 0 accepts any.
pub(crate) async fn call_node(
    transport: &Transport,
    address: &str,
    node: u64,
    request: &ControlRequest,
    within: Duration,
) -> Result<ControlResponse, Error> {
    let response = transport.call(address, node, Lane::Control, encode(request)?, within).await?;
    Ok(decode(&response)?)
}

/// Returns the capabilities of the node at `address`; `node` is its id, or 0 for any.
pub async fn capabilities(
    transport: &Transport,
    address: &str,
    node: u64,
    within: Duration,
) -> Result<Capabilities, Error> {
    match call_node(transport, address, node, &ControlRequest::Capabilities, within).await? {
        ControlResponse::Capabilities(capabilities) => Ok(capabilities),
        ControlResponse::Refused(reason) => Err(Error::Refused(reason)),
        other => Err(Error::Refused(format!("unexpected response: {other:?}"))),
    }
}

/// Minimum timeout per node, even if others remain: one handshake over the slowest link.
const MIN_ATTEMPT_TIMEOUT: Duration = Duration::from_secs(1);

/// The errors of a search for the leader.
struct FailedAttempts {
    was_redirected: bool,
    refusal: Option<String>,
    last_error: String,
}

impl FailedAttempts {
    /// Returns the most telling error: that of the attempt that got furthest.
    fn into_error(self, within: Duration) -> Error {
        if self.was_redirected {
            return Error::NoLeader(within);
        }
        match self.refusal {
            Some(reason) => Error::Refused(reason),
            None => Error::Unreachable(self.last_error),
        }
    }
}

/// Sends a request to the leader, following redirects from any of `addresses`.
pub fn call_leader<'a>(
    transport: &'a Transport,
    addresses: &'a [String],
    request: &'a ControlRequest,
    within: Duration,
) -> BoxFuture<'a, Result<ControlResponse, Error>> {
    Box::pin(async move {
        let deadline = Instant::now() + within;
        let mut failed = FailedAttempts {
            was_redirected: false,
            refusal: None,
            last_error: String::from("no address specified"),
        };
        if addresses.is_empty() {
            return Err(failed.into_error(within));
        }

        loop {
            // In reverse, an address's index is the number of addresses that remain after it.
            for (untried, address) in addresses.iter().enumerate().rev() {
                let left = deadline.saturating_duration_since(Instant::now());
                if left.is_zero() {
                    return Err(failed.into_error(within));
                }

                // Split the time, so that an unreachable node cannot use all of it.
                let share = left.min(MIN_ATTEMPT_TIMEOUT.max(left / (untried as u32 + 1)));
                let mut redirect = None;
                match call(transport, address, request, share).await {
                    Ok(ControlResponse::Elsewhere { leader }) => {
                        failed.was_redirected = true;
                        redirect = leader.filter(|leader| leader != address);
                    }
                    Ok(response) => return Ok(response),
                    Err(Error::Link(LinkError::Refused(reason))) => failed.refusal = Some(reason),
                    Err(error) => failed.last_error = format!("{address}: {error}"),
                }

                // Follow only one redirect, then go on with the other addresses.
                let Some(leader) = redirect else { continue };
                match call(transport, &leader, request, left).await {
                    Ok(ControlResponse::Elsewhere { .. }) => {}
                    Ok(response) => return Ok(response),
                    Err(error) => failed.last_error = format!("{leader}: {error}"),
                }
            }
            sleep(NO_LEADER_RETRY_DELAY).await;
        }
    })
}
