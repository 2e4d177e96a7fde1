//! One node's part in a cluster: it answers the others, takes part in consensus, and takes new
//! nodes in while it leads.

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

/// Time for a command to be agreed on, across the widest links and one election.
pub const AGREE_TIME: Duration = Duration::from_secs(4);

/// Pause before something is tried again that needs a leader.
const RETRY: Duration = Duration::from_millis(100);

/// Pause between two lines about why a node is not taken in.
const TOLD_EVERY: Duration = Duration::from_secs(30);

/// Time to let go at the end; without its last checkpoint a node applies more when it starts.
const LET_GO: Duration = Duration::from_secs(5);

/// Who a node is.
#[derive(Clone, Debug)]
pub struct Me {
    /// Its id; 1 for who founds the cluster.
    pub id: u64,
    /// Its name.
    pub name: String,
    /// Its region.
    pub region: String,
    /// Where others reach it.
    pub address: String,
    /// How often its state was opened, this time too.
    pub incarnation: u64,
    /// Whether it is to vote.
    pub votes: bool,
}

/// What it needs.
pub struct Parts {
    /// Asks others.
    pub fabric: Arc<Fabric>,
    /// Takes connections.
    pub listener: Box<dyn Listener>,
    /// What consensus must not forget.
    pub storage: Storage,
    /// The threats that it knows.
    pub threats: replication::Storage,
    /// What time it is.
    pub wall: Wall,
    /// Timeouts of consensus.
    pub profile: Profile,
    /// Nodes that know the cluster; none for who founds it.
    pub seeds: Vec<String>,
    /// Answers what is asked on the data lane.
    pub data: Arc<dyn Answer>,
    /// Handles the bulk lane.
    pub bulk: Arc<dyn Answer>,
    /// The services that can be called on the control lane.
    pub services: Arc<Registry>,
    /// Drawn at random.
    pub nonce: u64,
    /// Leases and silence are measured by it.
    pub clock: Arc<dyn Clock>,
}

/// Why a node could not take part.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Consensus did not come about.
    #[error(transparent)]
    Consensus(#[from] consensus::Error),
    /// The cluster could not be asked.
    #[error(transparent)]
    Control(#[from] control::Error),
    /// The cluster could not agree on it; it may be asked again.
    #[error("the cluster has not decided: {0}")]
    Undecided(String),
    /// The cluster does not want it.
    #[error("the cluster refuses: {0}")]
    Refused(String),
}

/// One node's part. It answers; what it does by itself are its [`services`](Self::services). It
/// ends with [`Self::shutdown`].
pub struct Member {
    inner: Arc<Inner>,
    gate: Arc<Gate>,
    /// Dropped, it has the services let go of what they hold.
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
    /// Nodes that know the cluster.
    seeds: Vec<String>,
    founds: bool,
    /// Draws whom threats are compared with.
    nonce: u64,
    profile: Profile,
    /// Members change one at a time.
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

/// Asks the cluster for an id of the node that will listen at `address`.
///
/// # Errors
/// [`Error::Control`] when nobody answers or leads, [`Error::Refused`].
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
    /// Starts with what the storage holds, and answers. A node without seeds and with an empty
    /// storage founds a cluster when `founds` says so. It takes part once its
    /// [`services`](Self::services) run.
    ///
    /// # Errors
    /// [`Error::Consensus`].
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
                // Before anybody else can ask for an id, and get this one.
                arriving::arrive(&inner).await;
            }
            let gate = Arc::new(Gate::open(&inner.fabric, listener, inner.clone()));
            // The only place that sets it.
            let _ = inner.gate.set(Arc::downgrade(&gate));
            Ok(Self { inner, gate, open: watch::Sender::new(()) })
        })
    }

    /// Who it is.
    pub fn me(&self) -> &Me {
        &self.inner.me
    }

    /// How it is, with the digest of its control log.
    pub fn status(&self) -> NodeStatus {
        self.inner.status(true)
    }

    /// Waits until the node is a member, admitted, that takes part in full.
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

    /// Proposes a command, wherever the leader is, and gives its reply.
    ///
    /// # Errors
    /// [`consensus::Error`]. After a timeout it may have been done.
    pub fn propose(&self, command: Command) -> BoxFuture<'_, Result<Reply, consensus::Error>> {
        Box::pin(async move { self.inner.command(command).await })
    }

    /// Returns whether every member is known to support `feature`.
    pub fn supports(&self, feature: Feature) -> bool {
        self.inner.supports(feature)
    }

    /// The threats that it shares with others.
    pub fn replication(&self) -> &Arc<Replication> {
        &self.inner.replication
    }

    /// Reads what is applied here; see [`Consensus::read`].
    pub fn read<R>(&self, look: impl FnOnce(&regions::control_log::ControlLog) -> R) -> (u64, R) {
        self.inner.consensus.read(look)
    }

    /// A view of what is applied here, which does not keep the node from ending.
    pub fn view(&self) -> View {
        View(Arc::downgrade(&self.inner))
    }

    /// Shows and believes other certificates from now on; see [`Fabric::rotate`].
    pub fn rotate(&self, credentials: Credentials) {
        self.inner.fabric.rotate(credentials);
    }

    /// Ends its part: no more answers, then what is applied is stored.
    ///
    /// # Errors
    /// [`consensus::Error::Stopped`] when the last checkpoint could not be stored,
    /// [`consensus::Error::Held`] when something that is under way does not let go.
    pub fn shutdown(self) -> BoxFuture<'static, Result<(), consensus::Error>> {
        Box::pin(async move {
            let Self { mut inner, gate, open } = self;
            drop((open, gate));
            // When it failed, what ends the process was called already.
            let _ = inner.replication.close().await;
            // The gate's tasks end as soon as they may; they hold what is to be closed.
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
    /// Whether what is agreed on now would be kept by a majority, as far as this node knows.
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
            // A log within its limits always has a digest.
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
