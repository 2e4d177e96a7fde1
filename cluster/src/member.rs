//! One node's cluster membership. A [`Member`] serves its peers, takes part in Raft, replicates
//! findings and, as leader, admits new nodes.

mod answers;
mod arriving;
mod asking;
mod coordination;
mod gossip;
mod links;
mod negotiation;
mod notes;
mod permissions;
mod restored;
mod services;
mod standing;
mod triage;
mod view;

use crate::BoxFuture;
use crate::consensus::{self, Consensus, Options, Profile, Responder, Storage};
use crate::control::{self, Connections, ControlRequest, ControlResponse, MemberView, NodeStatus};
use crate::coordinator::Clock;
use crate::fabric::{Answer, Credentials, Fabric, Gate, Listener};
use crate::replication::{self, Replication, Wall};
use crate::rpc::Registry;
use crate::seldom::Seldom;
use asking::Asking;
use gossip::{peers, replication_of};
use links::Links;
use regions::control_log::{Command, Reply};
use regions::features::Feature;
use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use tokio::sync::{Mutex, watch};
use tokio::time::{Instant, sleep};

pub use services::Service;
pub use view::View;

/// The timeout for committing a command. It allows for the slowest links and one election.
pub const AGREE_TIME: Duration = Duration::from_secs(4);

/// Delay before retrying an operation that needs a leader.
const RETRY: Duration = Duration::from_millis(100);

/// Minimum time between log messages about a failing join.
const TOLD_EVERY: Duration = Duration::from_secs(30);

/// The time that shutdown waits for running operations. Without its final checkpoint, a node
/// replays more of the log at startup.
const LET_GO: Duration = Duration::from_secs(5);

/// The identity of a node.
#[derive(Clone, Debug)]
pub struct Me {
    /// The node id, which is 1 for the node that bootstraps the cluster.
    pub id: u64,
    pub name: String,
    pub region: String,
    /// The address at which peers reach the node.
    pub address: String,
    /// The number of times that the node has opened its state, including this one.
    pub incarnation: u64,
    /// Whether the node should become a voter.
    pub votes: bool,
}

/// The dependencies of a [`Member`].
pub struct Parts {
    pub fabric: Arc<Fabric>,
    pub listener: Box<dyn Listener>,
    /// The Raft storage.
    pub storage: Storage,
    /// The storage of replicated findings.
    pub threats: replication::Storage,
    /// The wall clock.
    pub wall: Wall,
    /// The Raft timeouts.
    pub profile: Profile,
    /// Addresses of existing members. Empty for the node that bootstraps the cluster.
    pub seeds: Vec<String>,
    /// Serves the data lane.
    pub data: Arc<dyn Answer>,
    /// Handles the bulk lane.
    pub bulk: Arc<dyn Answer>,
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
    /// Raft failed.
    #[error(transparent)]
    Consensus(#[from] consensus::Error),
    /// A control RPC failed.
    #[error(transparent)]
    Control(#[from] control::Error),
    /// The outcome is unknown, and the request may be retried.
    #[error("the cluster has not decided: {0}")]
    Undecided(String),
    /// The cluster rejected the node.
    #[error("the cluster refuses: {0}")]
    Refused(String),
}

/// A running cluster member. It serves requests by itself, while its background work runs in its
/// [`services`](Self::services). Stop it with [`Self::shutdown`].
pub struct Member {
    inner: Arc<Inner>,
    gate: Arc<Gate>,
    /// Dropping this makes the services release their references.
    open: watch::Sender<()>,
}

pub(crate) struct Inner {
    me: Me,
    fabric: Arc<Fabric>,
    consensus: Consensus,
    responder: Responder,
    asking: Asking,
    replication: Arc<Replication>,
    links: Arc<Links>,
    /// Addresses of existing members.
    seeds: Vec<String>,
    founds: bool,
    /// Seeds the choice of anti-entropy peers.
    nonce: u64,
    profile: Profile,
    /// Serializes membership changes.
    changing: Mutex<()>,
    /// Conditional triage is applied one change at a time.
    triaging: Mutex<()>,
    unreached: Seldom,
    /// Audit entries that could not be committed.
    failed_notes: AtomicU64,
    /// Commands that the control log refused at a limit, since the count was last taken.
    over_limit: AtomicU64,
    gate: OnceLock<std::sync::Weak<Gate>>,
    data: Arc<dyn Answer>,
    part: coordination::Part,
    bulk: Arc<dyn Answer>,
    services: Arc<Registry>,
}

/// Reserves an id for a new node that will listen at `address`.
///
/// # Errors
/// Returns [`Error::Control`] if no leader is reachable, [`Error::Undecided`] or
/// [`Error::Refused`].
pub fn ask_for_id<'a>(
    fabric: &'a Fabric,
    seeds: &'a [String],
    address: &'a str,
    within: Duration,
) -> BoxFuture<'a, Result<u64, Error>> {
    Box::pin(async move {
        let ask = ControlRequest::Id { address: address.to_owned() };
        match control::ask_leader(fabric, seeds, &ask, within).await? {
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
    ///
    /// # Errors
    /// Returns [`Error::Consensus`] if Raft fails to start.
    pub fn start(me: Me, parts: Parts, founds: bool) -> BoxFuture<'static, Result<Self, Error>> {
        Box::pin(async move {
            let Parts { fabric, listener, storage, threats, wall, profile, seeds, nonce, .. } =
                parts;
            fabric.is_node(me.id);
            let links = Arc::new(Links::new(Arc::clone(&fabric)));
            let consensus =
                Consensus::start(Options::new(me.id, profile), storage, links.clone()).await?;
            let replication = replication_of(&me, threats, wall, &fabric);
            let inner = Arc::new(Inner {
                replication,
                responder: consensus.responder(),
                asking: Asking::new(consensus.client(nonce)),
                links,
                seeds,
                founds,
                nonce,
                profile,
                changing: Mutex::default(),
                triaging: Mutex::default(),
                unreached: Seldom::new(TOLD_EVERY),
                failed_notes: AtomicU64::new(0),
                over_limit: AtomicU64::new(0),
                gate: OnceLock::new(),
                data: parts.data,
                bulk: parts.bulk,
                services: parts.services,
                part: coordination::Part::new(me.id, me.incarnation, parts.clock),
                me,
                fabric,
                consensus,
            });
            inner.replication.know(peers(Arc::downgrade(&inner)));
            inner.fabric.judged_by(standing::ByTheLog::of(&inner));
            if founds {
                let first = BTreeMap::from([(inner.me.id, inner.me.address.clone())]);
                inner.consensus.found(first).await?;
                // Register before serving, or another node could reserve this id.
                arriving::arrive(&inner).await;
            }
            let gate = Arc::new(Gate::open(&inner.fabric, listener, inner.clone()));
            // Cannot fail: this is the only call.
            let _ = inner.gate.set(Arc::downgrade(&gate));
            Ok(Self { inner, gate, open: watch::Sender::new(()) })
        })
    }

    pub fn me(&self) -> &Me {
        &self.inner.me
    }

    /// Returns the node's status, including the control log's digest.
    pub fn status(&self) -> NodeStatus {
        self.inner.status(true)
    }

    /// Waits until the node is admitted and participates fully.
    pub fn admitted(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.inner.consensus.participates().await;
            let mut changes = self.inner.consensus.followed();
            loop {
                let (_, admitted) = self.inner.consensus.read(|log| {
                    let known = log.nodes().present().get(&self.inner.me.id);
                    known.is_some_and(|n| n.admitted && n.incarnation == self.inner.me.incarnation)
                });
                if admitted || changes.changed().await.is_err() {
                    return;
                }
            }
        })
    }

    /// Proposes a command, forwarding it to the leader if necessary, and returns its reply.
    ///
    /// # Errors
    /// Returns a [`consensus::Error`]. After a timeout the outcome is unknown.
    pub fn propose(&self, command: Command) -> BoxFuture<'_, Result<Reply, consensus::Error>> {
        Box::pin(async move { self.inner.command(command).await })
    }

    /// Returns whether every member is known to support `feature`.
    pub fn supports(&self, feature: Feature) -> bool {
        self.inner.supports(feature)
    }

    /// Returns the node's replica of the findings.
    pub fn replication(&self) -> &Arc<Replication> {
        &self.inner.replication
    }

    /// Reads the locally applied state; see [`Consensus::read`].
    pub fn read<R>(&self, look: impl FnOnce(&regions::control_log::ControlLog) -> R) -> (u64, R) {
        self.inner.consensus.read(look)
    }

    /// Returns a weak handle that does not block shutdown.
    pub fn view(&self) -> View {
        View(Arc::downgrade(&self.inner))
    }

    /// Uses new credentials for future connections; see [`Transport::rotate`].
    pub fn rotate(&self, credentials: Credentials) {
        self.inner.fabric.rotate(credentials);
    }

    /// Stops serving requests, then checkpoints the applied state.
    ///
    /// # Errors
    /// Returns [`consensus::Error::Stopped`] if the final checkpoint fails, or
    /// [`consensus::Error::FilesInUse`] if an operation does not finish in time.
    pub fn shutdown(self) -> BoxFuture<'static, Result<(), consensus::Error>> {
        Box::pin(async move {
            let Self { mut inner, gate, open } = self;
            drop((open, gate));
            // On failure, the fatal handler has already been called.
            let _ = inner.replication.close().await;
            // Wait for the server's aborted tasks to drop their references.
            let until = Instant::now() + LET_GO;
            loop {
                match Arc::try_unwrap(inner) {
                    Ok(Inner { consensus, responder, .. }) => {
                        drop(responder);
                        return consensus.shutdown().await;
                    }
                    Err(_) if Instant::now() > until => return Err(consensus::Error::Held),
                    Err(held) => inner = held,
                }
                sleep(Duration::from_millis(5)).await;
            }
        })
    }
}

impl std::fmt::Debug for Member {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Member").field(&self.inner.me).finish()
    }
}

impl Inner {
    /// Returns whether a quorum is available to commit writes, as far as this node knows.
    fn durable(&self, status: &consensus::Status) -> bool {
        match status.role {
            consensus::Role::Leader => {
                status.majority_heard_ms.is_none_or(|ms| ms < AGREE_TIME.as_millis() as u64 / 2)
            }
            _ => status.leader.is_some(),
        }
    }

    fn status(&self, digest: bool) -> NodeStatus {
        let status = self.consensus.status();
        let durable = self.durable(&status);
        let (applied, (members, digest)) = self.consensus.read(|log| {
            let view = |(id, n): (&u64, &regions::control_log::Node)| {
                let view = MemberView {
                    name: n.name.to_string(),
                    region: n.region.to_string(),
                    address: n.address.to_string(),
                    admitted: n.admitted,
                };
                (*id, view)
            };
            let members: BTreeMap<_, _> = log.nodes().present().iter().map(view).collect();
            // Cannot fail for a log within its limits.
            let digest = digest.then(|| log.digest().unwrap_or_default());
            (members, digest.map(|d| d.iter().map(|b| format!("{b:02x}")).collect()))
        });
        let gate = self.gate.get().and_then(std::sync::Weak::upgrade);
        let counts = gate.map(|g| g.counts()).unwrap_or_default();
        NodeStatus {
            id: self.me.id,
            name: self.me.name.clone(),
            region: self.me.region.clone(),
            address: self.me.address.clone(),
            incarnation: self.me.incarnation,
            role: format!("{:?}", status.role).to_lowercase(),
            term: status.term,
            leader: status.leader,
            last_log: status.last_log,
            applied,
            snapshot: status.snapshot,
            serving: status.role != consensus::Role::Stopped && !self.responder.is_rejecting(),
            durable,
            voters: status.voters,
            digest,
            members,
            connections: Connections {
                greeted: counts.greeted,
                refused: counts.turned_away + counts.refused + counts.pushed_out + counts.no_room,
            },
            threats: self.replication.status(),
        }
    }
}

#[cfg(test)]
pub(crate) mod tests;
