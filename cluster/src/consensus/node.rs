//! The local Raft node.

use super::error::Error;
use super::limits::{
    APPEND_ENTRIES, CHECKPOINT_AT_LEAST, CHECKPOINT_EVERY, CHECKPOINT_PART, ENTRIES_KEPT,
    REQUEST_BYTES, SNAPSHOT_EVERY, SNAPSHOT_PIECE, WAITING,
};
use super::network::{Network, Responder};
use super::participation::{Others, Participates, Participation};
use super::profile::Profile;
use super::proposer::{self, Proposal, not_leader};
use super::standing;
use super::storage::{Closing, StateMachine, Storage};
use super::types::{LogId, NodeId, Raft, Vote};
use super::wire::Wire;
use crate::BoxFuture;
use openraft::error::{CheckIsLeaderError, InitializeError, RaftError};
use openraft::raft::VoteRequest;
use openraft::{BasicNode, CommittedLeaderId, Config, SnapshotPolicy};
use regions::control_log::{Client, ControlLog, Reply, Request};
use regions::features::Level;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

/// The configuration of a Raft node.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    /// The node id. It must never be reused, not even by the same machine after losing its files.
    pub id: NodeId,
    /// Must be the same on all nodes.
    pub profile: Profile,
    /// Number of entries between snapshots.
    pub snapshot_every: u64,
    /// Number of entries retained behind a snapshot.
    pub entries_kept: u64,
}

impl Options {
    /// Creates a configuration with the default snapshot policy.
    pub const fn new(id: NodeId, profile: Profile) -> Self {
        Self { id, profile, snapshot_every: SNAPSHOT_EVERY, entries_kept: ENTRIES_KEPT }
    }

    pub(super) fn config(&self) -> Result<Config, Error> {
        let millis = |d: Duration| u64::try_from(d.as_millis()).unwrap_or(u64::MAX);
        let config = Config {
            cluster_name: "watchfire".into(),
            heartbeat_interval: millis(self.profile.heartbeat),
            election_timeout_min: millis(self.profile.election_min),
            election_timeout_max: millis(self.profile.election_max),
            install_snapshot_timeout: millis(self.profile.install_snapshot),
            max_payload_entries: APPEND_ENTRIES,
            // The `election` module schedules elections instead.
            enable_elect: false,
            snapshot_policy: SnapshotPolicy::LogsSinceLast(self.snapshot_every),
            snapshot_max_chunk_size: SNAPSHOT_PIECE,
            max_in_snapshot_log_to_keep: self.entries_kept,
            // A follower that lags beyond the retained entries needs a snapshot.
            replication_lag_threshold: self.snapshot_every + self.entries_kept,
            ..Config::default()
        };
        config.validate().map_err(|e| Error::Profile(e.to_string()))
    }
}

/// A node's role in Raft. The lowercased variant name appears in status output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Replicates the log without voting.
    Learner,
    Follower,
    Candidate,
    Leader,
    /// Restored from a backup and not yet fully participating.
    Restored,
    Stopped,
}

/// A node's view of the Raft state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    pub role: Role,
    pub term: u64,
    pub leader: Option<NodeId>,
    pub last_log: u64,
    pub applied: u64,
    /// The last index in the snapshot, if there is one.
    pub snapshot: Option<u64>,
    /// The last index purged from the log, if any.
    pub purged: Option<u64>,
    pub voters: BTreeSet<NodeId>,
    /// The addresses of all members, including learners.
    pub members: BTreeMap<NodeId, String>,
    /// Milliseconds since a quorum last acknowledged this node. Leader only.
    pub majority_heard_ms: Option<u64>,
}

/// A running Raft node. Stop it with [`Self::shutdown`].
pub struct Consensus {
    pub(super) raft: Raft,
    state: StateMachine,
    asked: mpsc::Sender<Proposal>,
    proposer: JoinHandle<()>,
    checkpoints: JoinHandle<()>,
    standing: JoinHandle<()>,
    participates: Participates,
    others: Others,
    level: Level,
    closing: Closing,
}

impl Consensus {
    /// Starts the node from `storage`. A new node waits to be added to a cluster, or creates one
    /// with [`Self::bootstrap`].
    ///
    /// # Errors
    /// Returns [`Error::Profile`] for invalid timeouts, [`Error::OtherNode`] if the storage belongs
    /// to another node, and [`Error::Store`] or [`Error::Stopped`] if the storage fails.
    pub fn start(
        options: Options,
        storage: Storage,
        wire: Arc<dyn Wire>,
    ) -> BoxFuture<'static, Result<Self, Error>> {
        Box::pin(async move {
            let config = Arc::new(options.config()?);
            let Storage { log, state, closed, restored, level } = storage;
            let heartbeat = options.profile.heartbeat;
            let network = Network { wire, heartbeat, stored: log.stored() };
            let owner = log.owner(options.id)?;
            if owner != options.id {
                return Err(Error::OtherNode { owner, id: options.id });
            }
            let raft = Raft::new(options.id, config, network, log, state.clone())
                .await
                .map_err(|_| Error::Stopped)?;
            let (asked, queue) = mpsc::channel(WAITING);
            let proposer = tokio::spawn(proposer::run(raft.clone(), options.profile, queue));
            let participates = Participates::new(match restored {
                Some(_) => Participation::Silent,
                None => Participation::Full,
            });
            let others = restored.unwrap_or(Others::Awaited);
            let (id, profile) = (options.id, options.profile);
            let standing =
                tokio::spawn(standing::run(raft.clone(), id, profile, participates.clone()));
            let checkpoints = tokio::spawn(checkpoint_on_and_on(state.clone()));
            Ok(Self {
                raft,
                state,
                asked,
                proposer,
                checkpoints,
                standing,
                participates,
                others,
                level,
                closing: closed,
            })
        })
    }

    /// Returns the feature level that this node supports.
    pub const fn level(&self) -> Level {
        self.level
    }

    /// Returns the last log index that each member has acknowledged. Empty unless this node leads.
    pub fn replicated(&self) -> BTreeMap<NodeId, u64> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow();
        let matched = metrics.replication.iter().flatten();
        matched.map(|(id, last)| (*id, last.map_or(0, |last| last.index))).collect()
    }

    /// Returns the current participation level.
    pub fn participation(&self) -> Participation {
        self.participates.now()
    }

    /// Waits until the node participates fully.
    pub fn participates(&self) -> BoxFuture<'_, ()> {
        Box::pin(self.participates.full())
    }

    /// Returns how a restored node treats unreachable voters.
    pub const fn others(&self) -> Others {
        self.others
    }

    /// Raises the participation level to at least `to`.
    pub fn participate(&self, to: Participation) {
        self.participates.raise(to);
    }

    /// Durably rejects all leaders of `term` and earlier, which forces a current leader to be
    /// re-elected. Returns `false` while the lease of the leader known at startup may still be
    /// valid.
    pub fn follows_after(&self, term: u64) -> BoxFuture<'_, bool> {
        Box::pin(async move {
            // Vote for a fictitious candidate with the greatest possible id and log.
            let most = u64::MAX;
            let last_log_id = Some(LogId::new(CommittedLeaderId::new(most, most), most));
            let vote = VoteRequest { vote: Vote::new(term, most), last_log_id };
            self.raft.vote(vote).await.is_ok_and(|answer| answer.vote_granted)
        })
    }

    /// Returns the term of the last applied entry.
    pub fn applied_term(&self) -> u64 {
        self.state.read().last.map_or(0, |l| l.leader_id.term)
    }

    /// Creates a cluster from these voter ids and addresses. Call it once, on one of the voters. It
    /// does nothing on an initialized node.
    ///
    /// # Errors
    /// Returns [`Error::Members`] if this node is not among the voters.
    pub fn found(&self, voters: BTreeMap<NodeId, String>) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let nodes: BTreeMap<_, _> =
                voters.into_iter().map(|(id, addr)| (id, BasicNode { addr })).collect();
            match self.raft.initialize(nodes).await {
                Ok(()) | Err(RaftError::APIError(InitializeError::NotAllowed(_))) => Ok(()),
                Err(RaftError::APIError(e)) => Err(Error::Members(e.to_string())),
                Err(RaftError::Fatal(_)) => Err(Error::Stopped),
            }
        })
    }

    /// Creates a control log client from a random `nonce`. Number its requests from 1.
    pub fn client(&self, nonce: u64) -> Client {
        Client { opened: self.applied(), nonce }
    }

    /// Proposes a request and returns its reply once it is applied. After [`Error::Timeout`] or
    /// [`Error::Stopped`] the outcome is unknown; retry the same request on any node.
    ///
    /// # Errors
    /// Returns [`Error::NotLeader`], [`Error::Timeout`], [`Error::Stopped`] or [`Error::TooLarge`].
    /// A rejection by the control log is a reply, not an error.
    pub fn propose(
        &self,
        request: Request,
        within: Duration,
    ) -> BoxFuture<'static, Result<Reply, Error>> {
        self.proposal(request, within)
    }

    /// Equivalent to [`Self::propose`]. The future is `'static` and can be spawned.
    pub fn proposal(
        &self,
        request: Request,
        within: Duration,
    ) -> BoxFuture<'static, Result<Reply, Error>> {
        let asked = self.asked.clone();
        Box::pin(async move {
            let encoded = threat::codec::encode(0, &request).map_err(store::Error::from)?;
            let bytes = encoded.len();
            if bytes > REQUEST_BYTES {
                return Err(Error::TooLarge { found: bytes, limit: REQUEST_BYTES });
            }
            let (tell, told) = oneshot::channel();
            let asking = async {
                let proposal = Proposal { request, bytes, tell };
                asked.send(proposal).await.map_err(|_| Error::Stopped)?;
                told.await.map_err(|_| Error::Stopped)?
            };
            timeout(within, asking).await.unwrap_or(Err(Error::Timeout))
        })
    }

    /// Reads the locally applied state, which may be stale, and also returns the applied index. `f`
    /// blocks the state machine, so it must be quick.
    pub fn read<R>(&self, look: impl FnOnce(&ControlLog) -> R) -> (u64, R) {
        let applied = self.state.read();
        (applied.last.map_or(0, |l| l.index), look(&applied.log))
    }

    /// Like [`Self::read`], but first confirms leadership with a quorum. Leader only.
    ///
    /// # Errors
    /// Returns [`Error::NotLeader`], [`Error::NoMajority`], [`Error::Timeout`] or
    /// [`Error::Stopped`].
    pub async fn read_linearizable<R>(
        &self,
        within: Duration,
        look: impl FnOnce(&ControlLog) -> R,
    ) -> Result<(u64, R), Error> {
        self.leads(within).await.map(|()| self.read(look))
    }

    /// Confirms leadership with a quorum.
    fn leads(&self, within: Duration) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            match timeout(within, self.raft.ensure_linearizable()).await {
                Err(_) => Err(Error::Timeout),
                Ok(Ok(_)) => Ok(()),
                Ok(Err(RaftError::APIError(CheckIsLeaderError::ForwardToLeader(to)))) => {
                    Err(not_leader(&to))
                }
                Ok(Err(RaftError::APIError(CheckIsLeaderError::QuorumNotEnough(_)))) => {
                    Err(Error::NoMajority)
                }
                Ok(Err(RaftError::Fatal(_))) => Err(Error::Stopped),
            }
        })
    }

    /// Returns the term in which this node leads, read directly from the Raft core;
    /// [`Self::status`] may lag behind it. Another leader may have been elected without this node's
    /// knowledge.
    pub fn term_led(&self) -> BoxFuture<'_, Option<u64>> {
        Box::pin(async move {
            let vote = self.raft.with_raft_state(|state| *state.vote_ref()).await.ok()?;
            let metrics = self.raft.metrics();
            let id = metrics.borrow().id;
            let leader = vote.leader_id();
            (vote.is_committed() && leader.voted_for() == Some(id)).then(|| leader.get_term())
        })
    }

    /// Returns the last applied index.
    pub fn applied(&self) -> u64 {
        self.state.read().last.map_or(0, |l| l.index)
    }

    /// Subscribes to the applied index. Rapid changes may be coalesced.
    pub fn changes(&self) -> watch::Receiver<u64> {
        self.state.index()
    }

    /// Like [`Self::changes`], but only for commands that nodes react to
    /// ([`regions::control_log::Command::is_watched`]).
    pub fn followed(&self) -> watch::Receiver<u64> {
        self.state.followed()
    }

    /// Returns a handler for RPCs from peers.
    pub fn responder(&self) -> Responder {
        Responder::new(self.raft.clone(), self.state.watch(), self.participates.clone(), self.level)
    }

    /// Returns the term in which this node leads, according to the same metrics as
    /// [`Self::status`].
    pub fn leads_in(&self) -> Option<u64> {
        let metrics = self.raft.metrics();
        let m = metrics.borrow();
        let leads = m.state == openraft::ServerState::Leader && m.running_state.is_ok();
        leads.then_some(m.current_term)
    }

    pub fn status(&self) -> Status {
        let metrics = self.raft.metrics();
        let m = metrics.borrow();
        let role = match m.state {
            openraft::ServerState::Learner => Role::Learner,
            openraft::ServerState::Follower => Role::Follower,
            openraft::ServerState::Candidate => Role::Candidate,
            openraft::ServerState::Leader => Role::Leader,
            openraft::ServerState::Shutdown => Role::Stopped,
        };
        let members = m.membership_config.nodes().map(|(id, n)| (*id, n.addr.clone()));
        Status {
            role: match self.participates.now() {
                _ if m.running_state.is_err() => Role::Stopped,
                Participation::Full => role,
                _ => Role::Restored,
            },
            term: m.current_term,
            // The leader recorded in a backup may be long gone.
            leader: m.current_leader.filter(|_| self.participation() > Participation::Silent),
            last_log: m.last_log_index.unwrap_or_default(),
            applied: m.last_applied.map_or(0, |l| l.index),
            snapshot: m.snapshot.map(|l| l.index),
            purged: m.purged.map(|l| l.index),
            voters: m.membership_config.voter_ids().collect(),
            members: members.collect(),
            majority_heard_ms: m.millis_since_quorum_ack,
        }
    }

    /// Triggers a snapshot without waiting for it.
    ///
    /// # Errors
    /// Returns [`Error::Stopped`] if Raft has stopped.
    pub fn snapshot(&self) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move { self.raft.trigger().snapshot().await.map_err(|_| Error::Stopped) })
    }

    /// Starts an election immediately, for a planned handover after the leader has stopped.
    ///
    /// # Errors
    /// Returns [`Error::Stopped`] if Raft has stopped.
    pub fn elect(&self) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move { self.raft.trigger().elect().await.map_err(|_| Error::Stopped) })
    }

    /// Stops the node without a checkpoint, to simulate a crash.
    pub fn abandon(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.checkpoints.abort();
            self.standing.abort();
            let _ = self.raft.shutdown().await;
        })
    }

    /// Stops the node, checkpoints the applied state and waits for the files to close. That
    /// requires every [`RaftHandler`] to be dropped.
    ///
    /// # Errors
    /// Returns [`Error::Stopped`] if the final checkpoint fails. The next start then replays more
    /// of the log.
    pub fn shutdown(self) -> BoxFuture<'static, Result<(), Error>> {
        Box::pin(async move {
            let Self { raft, state, asked, proposer, checkpoints, standing, closing, .. } = self;
            drop(asked);
            let _ = raft.shutdown().await;
            // Any panic in these tasks has already been reported, so their results are ignored.
            checkpoints.abort();
            standing.abort();
            let _ = (proposer.await, checkpoints.await, standing.await);
            let stored = state.checkpoint().await;
            drop((raft, state));
            closing.wait().await;
            stored.map_err(|_| Error::Stopped)
        })
    }
}

impl std::fmt::Debug for Consensus {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Consensus").field(&self.status()).finish()
    }
}

async fn checkpoint_on_and_on(state: StateMachine) {
    let mut pause = CHECKPOINT_EVERY;
    loop {
        sleep(pause).await;
        let since = Instant::now();
        if state.checkpoint().await.is_err() {
            return;
        }
        pause = (since.elapsed() * CHECKPOINT_PART).clamp(CHECKPOINT_EVERY, CHECKPOINT_AT_LEAST);
    }
}
