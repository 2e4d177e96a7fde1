//! The openraft network implementation on top of a [`RaftTransport`].
//!
//! [`RaftHandler`] serves the requests of peers, and `PeerClient` sends this node's. They add two
//! things to plain Raft. During a rolling upgrade, a node rejects entries above its feature level.
//! And a node that was restored from a backup may have forgotten its votes and entries, so its
//! participation is limited until it has caught up.

use super::limits::{SNAPSHOT_CHUNK_ATTEMPTS, SNAPSHOT_CHUNK_BYTES};
use super::messages::{
    AppendResponse, ChunkPosition, RaftRequest, RaftResponse, SnapshotChunk, VERSION,
};
use super::participation::{Participation, SharedParticipation};
use super::pipeline::pipeline;
use super::snapshots::{self, OutOfSequence, PartialSnapshot};
use super::storage::{Promise, RaftObserver};
use super::types::{NodeId, Raft, RpcError, Snapshot, Types, Vote};
use super::voter_logs::VoterLogs;
use super::wire::{RaftPeer, RaftTransport, RaftTransportError};
use crate::BoxFuture;
use coordination::features::FeatureLevel;
use domain::{codec, lock};
use futures_util::stream::{BoxStream, Stream, StreamExt as _};
use openraft::BasicNode;
use openraft::errors::{NetworkError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{Backoff, RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{
    AppendEntriesRequest, AppendError, AppendResult, SnapshotResponse, VoteRequest, VoteResponse,
};
use openraft::rt::WatchReceiver as _;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// A protocol error, as opposed to a transport failure.
#[derive(Debug, thiserror::Error)]
enum Error {
    #[error("malformed Raft message: {0}")]
    Codec(#[from] codec::Error),
    #[error("the node is shutting down")]
    Stopped,
    #[error("the follower has lost the start of the snapshot")]
    SnapshotInterrupted,
    #[error("unexpected response type")]
    UnexpectedResponse,
}

/// The server side of the Raft RPCs that peers send through their [`RaftTransport`].
#[derive(Clone, derive_more::Debug)]
#[debug("RaftHandler")]
pub struct RaftHandler {
    pub(super) raft: Raft,
    pub(super) observer: Option<Arc<dyn RaftObserver>>,
    pub(super) participation: SharedParticipation,
    pub(super) level: FeatureLevel,
    pub(super) is_rejecting: Arc<AtomicBool>,
    pub(super) snapshot: Arc<Mutex<PartialSnapshot>>,
}

impl RaftHandler {
    /// Returns whether this node rejects the leader's entries as undecodable or unsupported.
    pub fn is_rejecting(&self) -> bool {
        self.is_rejecting.load(Ordering::Relaxed)
    }

    /// Decodes a request, unless it is malformed or has entries above this node's feature level.
    fn decode(&self, from: NodeId, request: &[u8]) -> Option<RaftRequest> {
        let decoded = codec::decode::<RaftRequest>(VERSION, request).ok();
        let call = decoded.filter(|call| call.is_supported_at(self.level));

        // Only a bad request from the leader sets the flag, and only decoded entries clear it.
        // Empty heartbeats always decode, so they prove nothing.
        match &call {
            None if self.raft.metrics().borrow_watched().current_leader == Some(from) => {
                self.is_rejecting.store(true, Ordering::Relaxed);
            }
            Some(RaftRequest::Append(rpc)) if !rpc.entries.is_empty() => {
                self.is_rejecting.store(false, Ordering::Relaxed);
            }
            _ => {}
        }
        call
    }

    /// Tells the observer, if a simulation has set one, about a *promise*: a granted vote or an
    /// acknowledged entry, which Raft requires this node to remember after a crash.
    fn report_promise(&self, promise: Promise) {
        if let Some(observer) = &self.observer {
            observer.on_promise(promise);
        }
    }

    async fn append(&self, rpc: AppendEntriesRequest<Types>) -> RaftResponse {
        let term = rpc.vote.leader_id.term;
        let Ok(result) = self.raft.append_entries(rpc).await else { return RaftResponse::Stopped };
        if let Ok(Some(last)) = result {
            self.report_promise(Promise::Log { term, index: last.index });
        }

        RaftResponse::Append(match result {
            Ok(_) => AppendResponse::Success,
            Err(AppendError::Conflict { .. }) => AppendResponse::Conflict,
            Err(AppendError::HigherVote(vote)) => AppendResponse::HigherVote(vote),
        })
    }

    async fn vote(&self, rpc: VoteRequest<Types>) -> RaftResponse {
        let leader = rpc.vote.leader_id;
        let Ok(reply) = self.raft.vote(rpc).await else { return RaftResponse::Stopped };
        if reply.vote_granted {
            self.report_promise(Promise::Vote { term: leader.term, candidate: leader.node_id });
        }
        RaftResponse::Vote(reply)
    }

    async fn install_snapshot(&self, chunk: SnapshotChunk) -> RaftResponse {
        let vote = chunk.vote;
        let Ok(own_vote) = self.raft.with_raft_state(|state| *state.vote_ref()).await else {
            return RaftResponse::Stopped;
        };
        // A deposed leader must not interrupt the transfer of its successor.
        if own_vote > vote {
            return RaftResponse::Snapshot(own_vote);
        }

        let added = lock(&self.snapshot).add(chunk);
        match added {
            Ok(None) => RaftResponse::Snapshot(own_vote),
            Ok(Some(snapshot)) => match self.raft.install_full_snapshot(vote, snapshot).await {
                Ok(response) => RaftResponse::Snapshot(response.vote),
                Err(_) => RaftResponse::Stopped,
            },
            Err(OutOfSequence(found)) => {
                let expected = ChunkPosition { offset: 0, ..found.clone() };
                RaftResponse::Mismatch { expected, found }
            }
        }
    }

    /// Serves a request from node `from`. Returns an empty response for malformed input, or if the
    /// request carries another node's vote: candidates and leaders send only their own.
    pub fn handle_request<'a>(&'a self, from: NodeId, request: &'a [u8]) -> BoxFuture<'a, Vec<u8>> {
        Box::pin(async move {
            let Some(call) = self.decode(from, request) else { return Vec::new() };
            // In openraft, every request carries a `vote`: the term and the ID of its sender.
            let (vote, needed) = match &call {
                RaftRequest::Append(rpc) => (&rpc.vote, Participation::Follows),
                RaftRequest::Vote { vote, .. } => (vote, Participation::Votes),
                RaftRequest::Snapshot(chunk) => (&chunk.vote, Participation::Follows),
            };
            if vote.leader_id.node_id != from {
                return Vec::new();
            }

            let reply = match call {
                _ if self.participation.get() < needed => RaftResponse::Stopped,
                RaftRequest::Append(rpc) => self.append(rpc).await,
                RaftRequest::Vote { vote, last_log_id } => {
                    self.vote(VoteRequest::new(vote, last_log_id)).await
                }
                RaftRequest::Snapshot(chunk) => self.install_snapshot(chunk).await,
            };
            codec::encode(VERSION, &reply).unwrap_or_default()
        })
    }
}

/// The factory of one [`PeerClient`] per peer.
pub(super) struct Network {
    transport: Arc<dyn RaftTransport>,
    heartbeat: Duration,
    voter_logs: VoterLogs,
}

impl Network {
    pub fn new(transport: Arc<dyn RaftTransport>, heartbeat: Duration) -> Self {
        Self { transport, heartbeat, voter_logs: VoterLogs::default() }
    }
}

impl RaftNetworkFactory<Types> for Network {
    type Network = PeerClient;

    async fn new_client(&mut self, target: NodeId, node: &BasicNode) -> PeerClient {
        PeerClient {
            transport: Arc::clone(&self.transport),
            peer: RaftPeer { id: target, address: node.addr.clone() },
            heartbeat: self.heartbeat,
            voter_logs: self.voter_logs.clone(),
        }
    }
}

/// The typed RPC channel to one peer.
pub(super) struct PeerClient {
    transport: Arc<dyn RaftTransport>,
    peer: RaftPeer,
    heartbeat: Duration,
    voter_logs: VoterLogs,
}

fn network_error(error: &(impl std::error::Error + 'static)) -> RpcError {
    RpcError::Network(NetworkError::new(error))
}

impl PeerClient {
    /// Sends a request. A peer that is stopped counts as unreachable, which makes openraft back
    /// off.
    async fn call(&self, call: &RaftRequest, within: Duration) -> Result<RaftResponse, RpcError> {
        let codec_error = |error| network_error(&Error::Codec(error));
        let request = codec::encode(VERSION, call).map_err(codec_error)?;

        let sent = self.transport.send(&self.peer, request, within).await;
        let reply = sent.map_err(|error| match error {
            RaftTransportError::Timeout => network_error(&error),
            RaftTransportError::Unreachable(_) => RpcError::Unreachable(Unreachable::new(&error)),
        })?;

        match codec::decode(VERSION, &reply).map_err(codec_error)? {
            RaftResponse::Stopped => Err(RpcError::Unreachable(Unreachable::new(&Error::Stopped))),
            reply => Ok(reply),
        }
    }

    async fn append(
        &self,
        rpc: AppendEntriesRequest<Types>,
        within: Duration,
    ) -> Result<AppendResult<Types>, RpcError> {
        let vote = rpc.vote;
        let previous = rpc.prev_log_id;
        let last = rpc.last_log_id();
        let has_entries = !rpc.entries.is_empty();
        let RaftResponse::Append(response) = self.call(&RaftRequest::Append(rpc), within).await?
        else {
            return Err(network_error(&Error::UnexpectedResponse));
        };

        // Heartbeats have no entries, and do not search for the follower's position.
        let hint = has_entries.then(|| self.voter_logs.take_hint(self.peer.id, vote)).flatten();
        Ok(match response {
            AppendResponse::Success => Ok(last),
            AppendResponse::PartialSuccess(matching) => Ok(matching),
            AppendResponse::Conflict => {
                // Every log matches the empty one.
                let log_id = previous.ok_or_else(|| network_error(&Error::UnexpectedResponse))?;
                Err(AppendError::Conflict { log_id, hint })
            }
            AppendResponse::HigherVote(vote) => Err(AppendError::HigherVote(vote)),
        })
    }

    /// Sends a chunk, again after a timeout, and returns the follower's vote.
    async fn send_chunk(&self, chunk: SnapshotChunk, within: Duration) -> Result<Vote, RpcError> {
        let request = RaftRequest::Snapshot(chunk);
        let mut response = self.call(&request, within).await;
        for _ in 1..SNAPSHOT_CHUNK_ATTEMPTS {
            if matches!(response, Err(RpcError::Network(_))) {
                response = self.call(&request, within).await;
            }
        }

        match response? {
            RaftResponse::Snapshot(vote) => Ok(vote),
            RaftResponse::Mismatch { .. } => Err(network_error(&Error::SnapshotInterrupted)),
            _ => Err(network_error(&Error::UnexpectedResponse)),
        }
    }

    /// Sends a snapshot, and returns the follower's vote. A vote above `vote` ends the transfer.
    async fn send_snapshot(
        &self,
        vote: Vote,
        snapshot: &Snapshot,
        chunk_timeout: Duration,
    ) -> Result<Vote, RpcError> {
        let mut follower_vote = vote;
        for chunk in snapshots::split(vote, snapshot, SNAPSHOT_CHUNK_BYTES) {
            follower_vote = self.send_chunk(chunk, chunk_timeout).await?;
            if follower_vote > vote {
                break;
            }
        }
        Ok(follower_vote)
    }
}

impl RaftNetworkV2<Types> for PeerClient {
    type SnapshotData = Vec<u8>;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<Types>,
        option: RPCOption,
    ) -> Result<AppendResult<Types>, RpcError> {
        self.append(rpc, option.hard_ttl()).await
    }

    fn stream_append<'s, S>(
        &'s mut self,
        requests: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Result<AppendResult<Types>, RpcError>>, RpcError>>
    where
        S: Stream<Item = AppendEntriesRequest<Types>> + Send + Unpin + 'static,
    {
        let client = &*self;
        let responses = pipeline(requests, move |rpc| client.append(rpc, option.hard_ttl()));
        Box::pin(std::future::ready(Ok(responses.boxed())))
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        tokio::select! {
            biased;
            closed = cancel => Err(closed.into()),
            sent = self.send_snapshot(vote, &snapshot, option.hard_ttl()) => {
                Ok(SnapshotResponse::new(sent?))
            }
        }
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<Types>,
        option: RPCOption,
    ) -> Result<VoteResponse<Types>, RpcError> {
        let request = RaftRequest::Vote { vote: rpc.vote, last_log_id: rpc.last_log_id };
        match self.call(&request, option.hard_ttl()).await? {
            RaftResponse::Vote(response) => {
                if response.vote_granted {
                    self.voter_logs.record(self.peer.id, rpc.vote, response.last_log_id);
                }
                Ok(response)
            }
            _ => Err(network_error(&Error::UnexpectedResponse)),
        }
    }

    /// Two heartbeats, so that a returning node is contacted before its election timeout.
    fn backoff(&self) -> Option<Backoff> {
        Some(Backoff::new(std::iter::repeat(self.heartbeat * 2)))
    }
}
