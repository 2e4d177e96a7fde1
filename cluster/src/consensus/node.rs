//! The local Raft node.
//!
//! A node that was restored from a backup may have forgotten votes and entries, so its
//! participation rises in stages until it has caught up.

use super::election;
use super::error::Error;
use super::limits::{
    CHECKPOINT_PAUSE_FACTOR, ENTRIES_PER_SNAPSHOT, MAX_APPEND_ENTRIES, MAX_CHECKPOINT_INTERVAL,
    MAX_QUEUED_PROPOSALS, MAX_REQUEST_BYTES, MIN_CHECKPOINT_INTERVAL, RETAINED_ENTRIES,
};
use super::network::{Network, RaftHandler};
use super::participation::{MissingVoters, Participation, SharedParticipation};
use super::profile::TimingProfile;
use super::proposer::{self, Proposal, not_leader};
use super::storage::{CloseSignal, ConsensusStorage, StateMachine};
use super::types::{NodeId, Raft, Vote, log_id};
use super::wire::RaftTransport;
use crate::BoxFuture;
use coordination::control_log::{Client, CommandReply, CommandRequest, ControlLog};
use coordination::features::FeatureLevel;
use openraft::errors::{InitializeError, LinearizableReadError, RaftError};
use openraft::raft::VoteRequest;
use openraft::rt::WatchReceiver as _;
use openraft::{BasicNode, Config, Instant as _, ReadPolicy, SnapshotPolicy};
use platform::task::JoinHandle;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, sleep, timeout};

/// The configuration of a Raft node.
#[derive(Clone, Copy, Debug)]
pub struct ConsensusConfig {
    /// The node id. It must never be reused, not even by the same machine after losing its files.
    pub id: NodeId,
    /// Must be the same on all nodes.
    pub profile: TimingProfile,
    /// Number of entries between snapshots.
    pub snapshot_every: u64,
    /// Number of entries retained behind a snapshot.
    pub retained_entries: u64,
}

impl ConsensusConfig {
    pub const fn new(id: NodeId, profile: TimingProfile) -> Self {
        Self {
            id,
            profile,
            snapshot_every: ENTRIES_PER_SNAPSHOT,
            retained_entries: RETAINED_ENTRIES,
        }
    }

    /// Takes a snapshot after this many entries, and retains a proportional number behind it.
    #[must_use]
    pub const fn with_snapshots(self, every: u64) -> Self {
        let retained_entries = every / (ENTRIES_PER_SNAPSHOT / RETAINED_ENTRIES);
        Self { snapshot_every: every, retained_entries, ..self }
    }

    pub(super) fn to_openraft(self) -> Result<Config, Error> {
        let millis = |duration: Duration| u64::try_from(duration.as_millis()).unwrap_or(u64::MAX);
        let config = Config {
            cluster_name: "watchfire".into(),
            heartbeat_interval: millis(self.profile.heartbeat),
            election_timeout_min: millis(self.profile.election_min),
            election_timeout_max: millis(self.profile.election_max),
            install_snapshot_timeout: millis(self.profile.install_snapshot),
            max_payload_entries: MAX_APPEND_ENTRIES,
            // The `election` module schedules elections instead.
            enable_elect: false,
            snapshot_policy: SnapshotPolicy::LogsSinceLast(self.snapshot_every),
            max_in_snapshot_log_to_keep: self.retained_entries,
            // A follower that lags beyond the retained entries needs a snapshot.
            replication_lag_threshold: self.snapshot_every + self.retained_entries,
            // Otherwise a follower that was restored from an older disk would stop the leader.
            allow_log_reversion: Some(true),
            ..Config::default()
        };
        config.validate().map_err(|e| Error::Profile(e.to_string()))
    }
}

/// A node's role in Raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RaftRole {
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
pub struct RaftStatus {
    pub role: RaftRole,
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
    /// Milliseconds since a quorum last acknowledged this node, if it leads other voters.
    pub quorum_ack_age_ms: Option<u64>,
}

/// A running Raft node. Stop it with [`Self::shutdown`].
#[derive(derive_more::Debug)]
#[debug("Consensus({:?})", self.status())]
pub struct Consensus {
    pub(super) raft: Raft,
    state: StateMachine,
    proposals: mpsc::Sender<Proposal>,
    proposer: JoinHandle<()>,
    checkpoints: JoinHandle<()>,
    elections: JoinHandle<()>,
    /// Below `Full` only while the node recovers from a backup.
    participation: SharedParticipation,
    /// Whether that recovery waits for unreachable voters.
    missing_voters: MissingVoters,
    level: FeatureLevel,
    closing: CloseSignal,
}

impl Consensus {
    /// Starts the node from `storage`, which must not belong to another node. A new node waits to
    /// be added to a cluster, or creates one with [`Self::bootstrap`].
    pub fn start(
        options: ConsensusConfig,
        storage: ConsensusStorage,
        transport: Arc<dyn RaftTransport>,
    ) -> BoxFuture<'static, Result<Self, Error>> {
        Box::pin(async move {
            let config = options.to_openraft()?;
            let ConsensusConfig { id, profile, .. } = options;
            let ConsensusStorage { log, state, closed, restored, level } = storage;
            let network = Network::new(transport, profile.heartbeat);

            let owner = log.claim(id)?;
            if owner != id {
                return Err(Error::OtherNode { owner, id });
            }
            let raft = Raft::new(id, Arc::new(config), network, log, state.clone()).await;
            let raft = raft.map_err(|_| Error::Stopped)?;

            let initial =
                if restored.is_some() { Participation::Silent } else { Participation::Full };
            let participation = SharedParticipation::new(initial);
            let missing_voters = restored.unwrap_or(MissingVoters::Awaited);

            let (proposals, queue) = mpsc::channel(MAX_QUEUED_PROPOSALS);
            let proposer = platform::task::spawn(proposer::run(raft.clone(), profile, queue));
            let elections = platform::task::spawn(election::run(
                raft.clone(),
                id,
                profile,
                participation.clone(),
            ));
            let checkpoints = platform::task::spawn(run_checkpoints(state.clone()));

            Ok(Self {
                raft,
                state,
                proposals,
                proposer,
                checkpoints,
                elections,
                participation,
                missing_voters,
                level,
                closing: closed,
            })
        })
    }

    /// Returns this node's feature level, which stands for the commands that it can apply.
    pub const fn level(&self) -> FeatureLevel {
        self.level
    }

    /// Returns the last log index that each member has acknowledged. Empty unless this node leads.
    pub fn replicated(&self) -> BTreeMap<NodeId, u64> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let matched = metrics.replication.iter().flatten();
        matched.map(|(id, last)| (*id, last.map_or(0, |last| last.index))).collect()
    }

    pub fn participation(&self) -> Participation {
        self.participation.get()
    }

    /// Waits until the node participates fully.
    pub fn wait_full_participation(&self) -> BoxFuture<'_, ()> {
        Box::pin(self.participation.wait_full())
    }

    pub const fn missing_voters(&self) -> MissingVoters {
        self.missing_voters
    }

    pub fn raise_participation(&self, to: Participation) {
        self.participation.raise(to);
    }

    /// Durably rejects all leaders of `term` and earlier, which forces a current leader to be
    /// re-elected. Returns `false` while the lease of the leader known at startup may still be
    /// valid. A restored node calls this, because those leaders may count on acknowledgments that
    /// it has forgotten.
    pub fn fence_term(&self, term: u64) -> BoxFuture<'_, bool> {
        Box::pin(async move {
            // Vote for a fictitious candidate with the greatest possible id and log. openraft
            // orders a term's votes by id, so this one outranks that of every real leader of the
            // term.
            let max = u64::MAX;
            let vote = VoteRequest::new(Vote::new(term, max), Some(log_id(max, max, max)));
            self.raft.vote(vote).await.is_ok_and(|response| response.vote_granted)
        })
    }

    pub fn applied_term(&self) -> u64 {
        self.state.read().last.map_or(0, |id| id.leader_id.term)
    }

    /// Creates a cluster from these voter ids and addresses. Call it once, on one of the voters. It
    /// does nothing on an initialized node.
    pub fn bootstrap(&self, voters: BTreeMap<NodeId, String>) -> BoxFuture<'_, Result<(), Error>> {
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

    /// Creates a control log client from a random `nonce`. Number its requests from 1. The control
    /// log caches replies by client and number, so a retry is applied only once.
    pub fn client(&self, nonce: u64) -> Client {
        Client { opened: self.applied(), nonce }
    }

    /// Proposes a request and returns its reply, which may be a rejection, once it is applied.
    /// After [`Error::Timeout`] or [`Error::Stopped`] the outcome is unknown; retry the same
    /// request on any node.
    pub fn propose(
        &self,
        request: CommandRequest,
        within: Duration,
    ) -> BoxFuture<'static, Result<CommandReply, Error>> {
        let proposals = self.proposals.clone();
        Box::pin(async move {
            // The request is encoded only to measure it, so the format number does not matter.
            let encoded = domain::codec::encode(0, &request).map_err(store::Error::from)?;
            let bytes = encoded.len();
            if bytes > MAX_REQUEST_BYTES {
                return Err(Error::TooLarge { found: bytes, limit: MAX_REQUEST_BYTES });
            }

            let (reply_tx, reply_rx) = oneshot::channel();
            let submit = async {
                let proposal = Proposal { request, bytes, reply_tx };
                proposals.send(proposal).await.map_err(|_| Error::Stopped)?;
                reply_rx.await.map_err(|_| Error::Stopped)?
            };
            timeout(within, submit).await.unwrap_or(Err(Error::Timeout))
        })
    }

    /// Reads the locally applied state, which may be stale, and also returns the applied index. `f`
    /// blocks the state machine, so it must be quick.
    pub fn read<R>(&self, f: impl FnOnce(&ControlLog) -> R) -> (u64, R) {
        let applied = self.state.read();
        (applied.last.map_or(0, |id| id.index), f(&applied.log))
    }

    /// Like [`Self::read`], without the applied index.
    pub(crate) fn with_log<R>(&self, f: impl FnOnce(&ControlLog) -> R) -> R {
        f(&self.state.read().log)
    }

    /// Like [`Self::read`], but first confirms leadership with a quorum. Leader only.
    pub async fn read_linearizable<R>(
        &self,
        within: Duration,
        f: impl FnOnce(&ControlLog) -> R,
    ) -> Result<(u64, R), Error> {
        self.confirm_leadership(within).await.map(|()| self.read(f))
    }

    fn confirm_leadership(&self, within: Duration) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let confirmation = self.raft.ensure_linearizable(ReadPolicy::ReadIndex);
            let confirmed = timeout(within, confirmation).await;
            confirmed.map_err(|_| Error::Timeout)?.map(drop).map_err(|error| match error {
                RaftError::APIError(LinearizableReadError::ForwardToLeader(to)) => not_leader(&to),
                RaftError::APIError(LinearizableReadError::QuorumNotEnough(_)) => Error::NoMajority,
                RaftError::Fatal(_) => Error::Stopped,
            })
        })
    }

    /// Returns the term in which this node leads, read directly from the Raft core;
    /// [`Self::status`] may lag behind it. Another leader may have been elected without this node's
    /// knowledge.
    pub fn exact_leader_term(&self) -> BoxFuture<'_, Option<u64>> {
        Box::pin(async move {
            let vote = self.raft.with_raft_state(|state| *state.vote_ref()).await.ok()?;
            let id = self.raft.metrics().borrow_watched().id;
            let leader = vote.leader_id;
            (vote.is_committed() && leader.node_id == id).then_some(leader.term)
        })
    }

    pub fn applied(&self) -> u64 {
        self.state.read().last.map_or(0, |id| id.index)
    }

    /// Subscribes to the applied index. Rapid changes may be coalesced.
    pub fn changes(&self) -> watch::Receiver<u64> {
        self.state.index()
    }

    /// Like [`Self::changes`], but only for commands that nodes react to
    /// ([`coordination::control_log::Command::is_watched`]).
    pub fn watched_changes(&self) -> watch::Receiver<u64> {
        self.state.watched()
    }

    /// Returns the handler through which the transport delivers the Raft RPCs of peers.
    pub fn handler(&self) -> RaftHandler {
        RaftHandler {
            raft: self.raft.clone(),
            observer: self.state.observer(),
            participation: self.participation.clone(),
            level: self.level,
            is_rejecting: Arc::default(),
            snapshot: Arc::default(),
        }
    }

    /// Returns the term in which this node leads, from the same metrics as [`Self::status`].
    pub fn leader_term(&self) -> Option<u64> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let is_leader =
            metrics.state == openraft::ServerState::Leader && metrics.running_state.is_ok();
        is_leader.then_some(metrics.current_term)
    }

    pub fn status(&self) -> RaftStatus {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let role = match metrics.state {
            _ if metrics.running_state.is_err() => RaftRole::Stopped,
            _ if self.participation() != Participation::Full => RaftRole::Restored,
            openraft::ServerState::Learner => RaftRole::Learner,
            openraft::ServerState::Follower => RaftRole::Follower,
            openraft::ServerState::Candidate => RaftRole::Candidate,
            openraft::ServerState::Leader => RaftRole::Leader,
            openraft::ServerState::Shutdown => RaftRole::Stopped,
        };
        let members = metrics.membership_config.nodes().map(|(id, node)| (*id, node.addr.clone()));
        // A sole voter is its own quorum, and sends itself nothing to acknowledge.
        let is_sole_voter = metrics.membership_config.voter_ids().eq([metrics.id]);
        let acknowledged = metrics.last_quorum_acked.filter(|_| !is_sole_voter);

        RaftStatus {
            role,
            term: metrics.current_term,
            // The leader recorded in a backup may be long gone.
            leader: metrics.current_leader.filter(|_| self.participation() > Participation::Silent),
            last_log: metrics.last_log_index.unwrap_or_default(),
            applied: metrics.last_applied.map_or(0, |id| id.index),
            snapshot: metrics.snapshot.map(|id| id.index),
            purged: metrics.purged.map(|id| id.index),
            voters: metrics.membership_config.voter_ids().collect(),
            members: members.collect(),
            quorum_ack_age_ms: acknowledged.map(|at| at.elapsed().as_millis() as u64),
        }
    }

    /// Waits until this node is a demoted leader or, if `wanted` is false, until it is not. A
    /// demoted leader still leads although its removal from the voters has been applied.
    pub fn wait_for_demoted_leader(&self, wanted: bool) -> BoxFuture<'static, Result<(), Error>> {
        let mut metrics = self.raft.metrics();
        Box::pin(async move {
            let reached = metrics.wait_until(|metrics| {
                let membership = &metrics.membership_config;
                let is_demoted_leader = metrics.state == openraft::ServerState::Leader
                    && membership.voter_ids().all(|voter| voter != metrics.id)
                    && metrics.last_applied >= *membership.log_id();
                is_demoted_leader == wanted
            });
            reached.await.map(drop).map_err(|_| Error::Stopped)
        })
    }

    /// Waits until Raft has stopped, after a shutdown or an internal failure.
    pub fn stopped(&self) -> BoxFuture<'static, ()> {
        let mut metrics = self.raft.metrics();
        Box::pin(async move {
            // The channel closes if the Raft task panics.
            let _stopped =
                metrics.wait_until(|metrics| metrics.running_state.is_err()).await.is_ok();
        })
    }

    /// Triggers a snapshot without waiting for it.
    pub fn snapshot(&self) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move { self.raft.trigger().snapshot().await.map_err(|_| Error::Stopped) })
    }

    /// Stops the node without a checkpoint, to simulate a crash.
    pub fn crash(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            self.checkpoints.abort();
            self.elections.abort();
            let _ = self.raft.shutdown().await;
        })
    }

    /// Stops the node, checkpoints the applied state and waits for the files to close, which
    /// requires every [`RaftHandler`] to be dropped. If the checkpoint fails, the next start
    /// replays more of the log.
    pub fn shutdown(self) -> BoxFuture<'static, Result<(), Error>> {
        Box::pin(async move {
            let Self { raft, state, proposals, proposer, checkpoints, elections, closing, .. } =
                self;
            drop(proposals);
            let _ = raft.shutdown().await;

            // Any panic in these tasks has already been reported, so their results are ignored.
            checkpoints.abort();
            elections.abort();
            let _ = proposer.await;
            let _ = checkpoints.await;
            let _ = elections.await;

            let stored = state.checkpoint().await;
            drop(raft);
            drop(state);
            closing.wait().await;
            stored.map_err(|_| Error::Stopped)
        })
    }
}

/// Checkpoints the applied state periodically, until a checkpoint fails.
async fn run_checkpoints(state: StateMachine) {
    let mut pause = MIN_CHECKPOINT_INTERVAL;
    loop {
        sleep(pause).await;
        let started = Instant::now();
        if state.checkpoint().await.is_err() {
            return;
        }
        pause = (started.elapsed() * CHECKPOINT_PAUSE_FACTOR)
            .clamp(MIN_CHECKPOINT_INTERVAL, MAX_CHECKPOINT_INTERVAL);
    }
}
