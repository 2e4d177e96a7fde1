//! One node's cluster membership. A [`Member`] serves its peers, takes part in Raft, replicates
//! findings and, as leader, admits new nodes.
//!
//! A node runs one member per tenant. They share one `Core` with Raft and the leases, and each has
//! its own findings and services. A node is *admitted* once the leader has accepted it, which it
//! needs again after each start.

mod audit;
mod authorization;
mod coordinator_service;
mod gossip;
mod handlers;
mod join;
mod links;
mod negotiation;
mod permissions;
mod proposals;
mod reader;
mod recovery;
mod services;
mod tenant;
mod triage;

use crate::BoxFuture;
use crate::consensus::{
    self, Consensus, ConsensusConfig, ConsensusStorage, RaftHandler, TimingProfile,
};
use crate::control::{
    self, ConnectionCounts, ControlRequest, ControlResponse, MemberView, NodeRole, NodeStatus,
};
use crate::coordinator::Clock;
use crate::log_throttle::LogThrottle;
use crate::replication::{self, Replication, WallClock};
use crate::rpc::Registry;
use crate::transport::{Credentials, Listener, RequestHandler, Transport, TransportServer};
use coordination::control_log::{Command, CommandReply, Node};
use coordination::features::Feature;
use coordinator_service::CoordinationState;
use domain::Text;
use gossip::{cluster_view, new_replication};
use links::RaftLinks;
use proposals::ProposalClient;
use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;
use tokio::sync::{Mutex, watch};
use tokio::time::{Instant, sleep};

pub use coordinator_service::{CoordinatorEvents, CoordinatorMessage, RegionCoordinator};
pub use reader::ControlLogReader;
pub use services::MemberService;
pub use tenant::TenantDeps;

/// The timeout for committing a command. It allows for the slowest links and one election.
pub const COMMIT_TIMEOUT: Duration = Duration::from_secs(4);

/// Delay before retrying an operation that needs a leader.
const RETRY_DELAY: Duration = Duration::from_millis(100);

/// Minimum time between log messages about a failing join.
const LOG_INTERVAL: Duration = Duration::from_secs(30);

/// The time that shutdown waits for running operations. Without its final checkpoint, a node
/// replays more of the log at startup.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);

/// The interval at which shutdown checks whether running operations have finished.
const SHUTDOWN_POLL_INTERVAL: Duration = Duration::from_millis(5);

/// The identity of a node.
#[derive(Clone, Debug)]
pub struct LocalNode {
    /// 1 for the node that bootstraps the cluster.
    pub id: u64,
    pub name: String,
    pub region: String,
    /// The address at which peers reach the node.
    pub address: String,
    /// The number of times that the node has opened its state, including this one.
    pub incarnation: u64,
    pub is_voter: bool,
}

pub struct MemberDeps {
    pub transport: Arc<Transport>,
    pub listener: Box<dyn Listener>,
    pub storage: ConsensusStorage,
    pub findings: replication::ReplicaStorage,
    pub wall: WallClock,
    /// The Raft timeouts.
    pub profile: TimingProfile,
    /// The number of log entries between Raft snapshots.
    pub snapshot_every: u64,
    /// Addresses of existing members. Empty for the node that bootstraps the cluster.
    pub seeds: Vec<String>,
    /// Serves the data lane.
    pub data: Arc<dyn RequestHandler>,
    /// Handles the bulk lane.
    pub bulk: Arc<dyn RequestHandler>,
    /// The services that can be called on the control lane.
    pub services: Arc<Registry>,
    /// A random value, fresh for each start.
    pub nonce: u64,
    /// The clock for leases and failure detection.
    pub clock: Arc<dyn Clock>,
}

/// A failure to join or start.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Consensus(#[from] consensus::Error),
    #[error(transparent)]
    Control(#[from] control::Error),
    /// The outcome is unknown, and the request may be retried.
    #[error("cannot confirm that this node joined the cluster: {0}")]
    Undecided(String),
    #[error("the cluster rejected this node: {0}")]
    Refused(String),
}

/// A running cluster member. It serves requests by itself, while its background work runs in its
/// [`services`](Self::services). Stop it with [`Self::shutdown`].
#[derive(derive_more::Debug)]
#[debug("Member({:?})", self.inner.me)]
pub struct Member {
    inner: Arc<Inner>,
    /// Only the default tenant's member has one.
    server: Option<Arc<TransportServer>>,
    /// Dropping this makes the services release their references.
    open: watch::Sender<()>,
}

/// The state of one tenant's member.
#[derive(derive_more::Deref)]
pub(crate) struct Inner {
    #[deref(forward)]
    core: Arc<Core>,
    /// `None` for the default tenant.
    tenant: Option<Text>,
    transport: Arc<Transport>,
    replication: Arc<Replication>,
    /// Conditional triage is applied one change at a time.
    triage_lock: Mutex<()>,
    /// Audit entries that could not be committed.
    failed_audit_entries: AtomicU64,
    /// Commands that the control log refused at a limit, since the count was last taken.
    over_limit: AtomicU64,
    server: OnceLock<Weak<TransportServer>>,
    data: Arc<dyn RequestHandler>,
    bulk: Arc<dyn RequestHandler>,
    services: Arc<Registry>,
}

/// The state that the members of all tenants share.
pub(crate) struct Core {
    me: LocalNode,
    /// The default tenant's transport.
    cluster_transport: Arc<Transport>,
    consensus: Consensus,
    raft_handler: RaftHandler,
    proposer: ProposalClient,
    links: Arc<RaftLinks>,
    /// Addresses of existing members.
    seeds: Vec<String>,
    /// Whether this node creates the cluster instead of joining one.
    bootstrap: bool,
    /// Seeds the choice of anti-entropy peers.
    nonce: u64,
    profile: TimingProfile,
    /// Serializes membership changes.
    membership_lock: Mutex<()>,
    unreachable_log: LogThrottle,
    coordination: CoordinationState,
    tenants: std::sync::Mutex<BTreeMap<Text, Weak<Inner>>>,
}

impl Core {
    /// Stops consensus once the server's aborted tasks have dropped their references.
    async fn shutdown(mut self: Arc<Self>) -> Result<(), consensus::Error> {
        let deadline = Instant::now() + SHUTDOWN_TIMEOUT;
        loop {
            match Arc::try_unwrap(self) {
                Ok(Self { consensus, raft_handler, .. }) => {
                    drop(raft_handler);
                    return consensus.shutdown().await;
                }
                Err(_) if Instant::now() > deadline => return Err(consensus::Error::FilesInUse),
                Err(shared) => self = shared,
            }
            sleep(SHUTDOWN_POLL_INTERVAL).await;
        }
    }
}

/// Reserves an id for a new node that will listen at `address`.
pub fn reserve_node_id<'a>(
    transport: &'a Transport,
    seeds: &'a [String],
    address: &'a str,
    within: Duration,
) -> BoxFuture<'a, Result<u64, Error>> {
    Box::pin(async move {
        let request = ControlRequest::ReserveNodeId { address: address.to_owned() };
        match control::call_leader(transport, seeds, &request, within).await? {
            ControlResponse::Id(id) => Ok(id),
            ControlResponse::Refused(reason) => Err(Error::Refused(reason)),
            ControlResponse::Unknown(reason) => Err(Error::Undecided(reason)),
            other => Err(Error::Refused(format!("{other:?}"))),
        }
    })
}

impl Member {
    /// Starts from storage and begins serving requests. With `bootstrap`, a node with empty storage
    /// creates a new cluster. The node participates once its [`services`](Self::services) run.
    pub fn start(
        me: LocalNode,
        deps: MemberDeps,
        bootstrap: bool,
    ) -> BoxFuture<'static, Result<Self, Error>> {
        Box::pin(async move {
            let MemberDeps { transport, profile, nonce, .. } = deps;
            transport.set_node_id(me.id);
            let links = Arc::new(RaftLinks::new(Arc::clone(&transport)));
            let config = ConsensusConfig::new(me.id, profile).with_snapshots(deps.snapshot_every);
            let consensus = Consensus::start(config, deps.storage, links.clone()).await?;
            let replication = new_replication(&me, deps.findings, deps.wall, &transport);

            let core = Arc::new(Core {
                cluster_transport: Arc::clone(&transport),
                raft_handler: consensus.handler(),
                proposer: ProposalClient::new(consensus.client(nonce)),
                links,
                seeds: deps.seeds,
                bootstrap,
                nonce,
                profile,
                membership_lock: Mutex::default(),
                unreachable_log: LogThrottle::new(LOG_INTERVAL),
                coordination: CoordinationState::new(me.id, me.incarnation, deps.clock),
                tenants: Default::default(),
                me,
                consensus,
            });
            let inner = Arc::new(Inner {
                core,
                tenant: None,
                transport,
                replication,
                triage_lock: Mutex::default(),
                failed_audit_entries: AtomicU64::new(0),
                over_limit: AtomicU64::new(0),
                server: OnceLock::new(),
                data: deps.data,
                bulk: deps.bulk,
                services: deps.services,
            });

            inner.replication.set_cluster_view(cluster_view(Arc::downgrade(&inner)));
            inner.transport.set_authorizer(authorization::ControlLogAuthorizer::new(&inner));

            if bootstrap {
                let first = BTreeMap::from([(inner.me.id, inner.me.address.clone())]);
                inner.consensus.bootstrap(first).await?;
                // Register before serving, or another node could reserve this id.
                join::join_cluster(&inner).await;
            }

            let server = TransportServer::start(&inner.transport, deps.listener, inner.clone());
            let server = Arc::new(server);
            // Cannot fail: this is the only call.
            let _ = inner.server.set(Arc::downgrade(&server));
            Ok(Self { inner, server: Some(server), open: watch::Sender::new(()) })
        })
    }

    pub fn me(&self) -> &LocalNode {
        &self.inner.me
    }

    /// Returns the node's status, including the control log's digest.
    pub fn status(&self) -> NodeStatus {
        self.inner.status(true)
    }

    /// Waits until the node is admitted and participates fully.
    pub fn wait_admitted(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.inner.consensus.wait_full_participation().await;
            let mut changes = self.inner.consensus.watched_changes();
            while !self.inner.is_admitted() && changes.changed().await.is_ok() {}
        })
    }

    /// Proposes a command, forwarding it to the leader if necessary, and returns its reply. After a
    /// timeout the outcome is unknown.
    pub fn propose(
        &self,
        command: Command,
    ) -> BoxFuture<'_, Result<CommandReply, consensus::Error>> {
        Box::pin(self.inner.command(command))
    }

    /// Returns whether every member is known to support `feature`.
    pub fn supports(&self, feature: Feature) -> bool {
        self.inner.supports(feature)
    }

    pub fn replication(&self) -> &Arc<Replication> {
        &self.inner.replication
    }

    /// Reads the locally applied state; see [`Consensus::read`].
    pub fn read<R>(&self, f: impl FnOnce(&coordination::control_log::ControlLog) -> R) -> R {
        let (_applied, value) = self.inner.read(f);
        value
    }

    /// Returns a weak handle that does not block shutdown.
    pub fn reader(&self) -> ControlLogReader {
        ControlLogReader(Arc::downgrade(&self.inner))
    }

    /// Uses new credentials for future connections; see [`Transport::rotate`].
    pub fn rotate(&self, credentials: Credentials) {
        self.inner.transport.rotate(credentials);
    }

    /// Stops serving requests, then checkpoints the applied state. Returns
    /// [`consensus::Error::FilesInUse`] if an operation does not finish in time.
    pub fn shutdown(self) -> BoxFuture<'static, Result<(), consensus::Error>> {
        Box::pin(async move {
            let Self { inner, server, open } = self;
            drop(open);
            drop(server);
            // On failure, the fatal handler has already been called.
            let _ = inner.replication.close().await;

            // Consensus is shared, and stops only with the default tenant's member.
            if inner.tenant.is_some() {
                return Ok(());
            }

            let core = Arc::clone(&inner.core);
            drop(inner);
            core.shutdown().await
        })
    }
}

impl Inner {
    /// Returns whether the control log has admitted this incarnation.
    fn is_admitted(&self) -> bool {
        let is_me = |node: &Node| node.admitted && node.incarnation == self.me.incarnation;
        self.consensus.with_log(|log| log.nodes().members().get(&self.me.id).is_some_and(is_me))
    }

    /// Returns a member's address according to the control log.
    fn address_of(&self, id: u64) -> Option<String> {
        self.consensus.with_log(|log| Some(log.nodes().members().get(&id)?.address.to_string()))
    }

    /// Returns whether a quorum is available to commit writes, as far as this node knows.
    fn has_quorum(&self, status: &consensus::RaftStatus) -> bool {
        match status.role {
            consensus::RaftRole::Leader => {
                // A leader that is cut off keeps its role, so it also needs a recent
                // acknowledgment.
                let max_age_ms = COMMIT_TIMEOUT.as_millis() as u64 / 2;
                status.quorum_ack_age_ms.is_none_or(|age_ms| age_ms < max_age_ms)
            }
            _ => status.leader.is_some(),
        }
    }

    fn connection_counts(&self) -> ConnectionCounts {
        let server = self.server.get().and_then(Weak::upgrade);
        let stats = server.map(|server| server.stats()).unwrap_or_default();
        let refused =
            stats.handshake_failed + stats.unauthorized + stats.evicted + stats.over_limit;
        ConnectionCounts { greeted: stats.established, refused }
    }

    fn status(&self, with_digest: bool) -> NodeStatus {
        let status = self.consensus.status();
        let durable = self.has_quorum(&status);
        let (applied, (members, digest)) = self.read(|log| {
            let members = log.nodes().members().iter().map(|(id, node)| (*id, member_view(node)));
            // Cannot fail for a log within its limits.
            let digest = with_digest.then(|| formatting::hex(&log.digest().unwrap_or_default()));
            (members.collect(), digest)
        });

        NodeStatus {
            id: self.me.id,
            name: self.me.name.clone(),
            region: self.me.region.clone(),
            address: self.me.address.clone(),
            incarnation: self.me.incarnation,
            role: status.role.into(),
            term: status.term,
            leader: status.leader,
            last_log: status.last_log,
            applied,
            snapshot: status.snapshot,
            serving: status.role != consensus::RaftRole::Stopped
                && !self.raft_handler.is_rejecting(),
            durable,
            voters: status.voters,
            digest,
            members,
            connections: self.connection_counts(),
            threats: self.replication.status(),
        }
    }
}

fn member_view(node: &Node) -> MemberView {
    MemberView {
        name: node.name.to_string(),
        region: node.region.to_string(),
        address: node.address.to_string(),
        admitted: node.admitted,
    }
}

#[cfg(test)]
pub(crate) mod tests;

impl From<consensus::RaftRole> for NodeRole {
    fn from(role: consensus::RaftRole) -> Self {
        match role {
            consensus::RaftRole::Leader => Self::Leader,
            consensus::RaftRole::Follower => Self::Follower,
            consensus::RaftRole::Candidate => Self::Candidate,
            consensus::RaftRole::Learner => Self::Learner,
            consensus::RaftRole::Restored => Self::Restored,
            consensus::RaftRole::Stopped => Self::Stopped,
        }
    }
}
