//! The gossip loop: pushes changes and runs anti-entropy as [`coordination::gossip`] schedules
//! them.
//!
//! A push is sent once, and each peer has a few *slots* for unacknowledged ones. *Anti-entropy*
//! repairs what was lost or skipped, by comparing digests with one peer in rounds. Every request
//! carries the sender's floor.

use super::limits::{
    MAX_PUSH_BYTES, MAX_PUSH_RECORDS, MAX_PUSHES_PER_TICK, PUSH_INTERVAL, REPAIR_BYTES_PER_SEC,
    RPC_TIMEOUT,
};
use super::peers::GossipPeer;
use super::wire::{self, GossipRequest, GossipResponse};
use super::{Error, Replication};
use crate::transport::Lane;
use coordination::anti_entropy::{self, SyncMessage};
use coordination::gossip::{GossipLinks, SyncReply, SyncSession};
use domain::entropy::Rng;
use domain::{Timestamp, lock};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, interval, sleep};

/// Runs the loop. `seed` determines the timing and peers of random syncs.
pub(super) async fn run(replication: Arc<Replication>, seed: u64) {
    let mut rng = Rng::fork(seed, "gossip");
    // A previous run's in-flight messages are lost, so sync with every peer again.
    *lock(&replication.links) = GossipLinks::default();
    let mut tasks = JoinSet::new();
    let mut tick = interval(PUSH_INTERVAL);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);

    loop {
        tick.tick().await;
        while tasks.try_join_next().is_some() {}

        let view = replication.cluster_view();
        // Persist the removals of a new garbage collection floor. A disk failure stops the node
        // through the fatal handler.
        if replication.apply_floor(&view) && replication.writer.flush().await.is_err() {
            return;
        }
        lock(&replication.links).set_members(&view.members());
        let peers = view.peers;
        lock(&replication.peer_time).retain(|id| peers.contains_key(&id));

        replication.push_changes(&peers, &mut tasks);

        let now = replication.uptime();
        let due = lock(&replication.links).start_syncs(now, replication.sync_interval, &mut rng);
        for (id, peer) in peers.into_iter().filter(|(id, _)| due.contains(id)) {
            tasks.spawn(Arc::clone(&replication).sync_with(id, peer.address));
        }
    }
}

impl Replication {
    /// Pushes changed records to every reachable peer that has a free slot.
    fn push_changes(self: &Arc<Self>, peers: &BTreeMap<u64, GossipPeer>, tasks: &mut JoinSet<()>) {
        for _ in 0..MAX_PUSHES_PER_TICK {
            let (floor, records) = {
                let state = &mut lock(&self.shared).state;
                (state.floor(), state.take_unsent(MAX_PUSH_RECORDS, MAX_PUSH_BYTES))
            };
            if records.is_empty() {
                return;
            }

            // Cannot fail for records within their limits.
            let Ok(body) = wire::encode(&GossipRequest::Push { floor, records }) else { return };
            for (&id, peer) in peers {
                if lock(&self.links).try_reserve(id) {
                    tasks.spawn(Arc::clone(self).push_batch(
                        id,
                        peer.address.clone(),
                        body.clone(),
                    ));
                }
            }
        }
    }

    /// Pushes one batch to a peer, and then frees the slot that was reserved for it.
    async fn push_batch(self: Arc<Self>, id: u64, address: String, body: Vec<u8>) {
        match self.push(id, &address, body, RPC_TIMEOUT).await {
            // A peer that did not accept all records has still received them.
            Ok(()) | Err(Error::UnexpectedResponse) => lock(&self.links).on_delivered(id),
            Err(error) => lock(&self.links).on_lost(id, error.to_string()),
        }
    }

    /// Runs an anti-entropy session with one peer.
    async fn sync_with(self: Arc<Self>, id: u64, address: String) {
        let mut session = SyncSession::new(self.id(), id);
        loop {
            match self.round(&mut session, &address).await {
                Ok(Some(pause)) => sleep(pause).await,
                Ok(None) => break,
                Err(error) => {
                    lock(&self.links).on_failure(id, error.to_string());
                    break;
                }
            }
        }

        lock(&self.links).finish_sync(id, self.uptime());
    }

    /// Runs one round of anti-entropy. Returns the pause that limits the rate of repairs, or `None`
    /// if the session is over.
    async fn round(
        &self,
        session: &mut SyncSession,
        address: &str,
    ) -> Result<Option<Duration>, Error> {
        let now = self.time();
        let id = session.peer();
        let floor = {
            let state = &lock(&self.shared).state;
            session.start_round(state, now);
            state.floor()
        };

        let mut bytes = 0;
        // Taken once the replicas turn out to differ, and held until the round ends.
        let mut repair_permit = None;
        while let Some(message) = session.next_message() {
            let body = wire::encode(&GossipRequest::Sync { floor, message })?;
            bytes += body.len();
            let response = self.call(id, address, body, RPC_TIMEOUT).await?;
            bytes += response.len();
            let GossipResponse::SyncReply(reply) = decode_response(&response)? else {
                return Err(Error::UnexpectedResponse);
            };

            let uptime = self.uptime();
            lock(&self.peer_time).record(id, reply.now, uptime);
            let replied = session.on_peer_reply(&mut lock(&self.links), reply, uptime);
            let Some(messages) = replied else { return Ok(None) };

            if repair_permit.is_none() && !messages.is_empty() {
                // The semaphore is never closed.
                repair_permit = self.repairs.acquire().await.ok();
            }
            for message in messages {
                session.on_local_reply(self.process_sync_message(floor, message).await?);
            }
        }

        let mut shared = lock(&self.shared);
        let again = session.finish_round(&mut shared.state, &mut lock(&self.links), self.uptime());
        let pause = Duration::from_secs_f64(bytes as f64 / REPAIR_BYTES_PER_SEC as f64);
        Ok(again.then_some(pause))
    }

    /// Processes one anti-entropy message. It replies only once the local state is durable, because
    /// the peer treats the reply as an acknowledgment.
    pub(super) async fn process_sync_message(
        &self,
        floor: Option<Timestamp>,
        message: SyncMessage,
    ) -> Result<SyncReply, Error> {
        // The reply carries the raw clock, from which peers compute the cluster's median. Merging
        // uses the time as bounded by that median.
        let wall = (self.wall)();
        let now = self.time();
        let outcome = {
            let mut shared = lock(&self.shared);
            // Replicas that have collected up to different floors cannot be compared.
            if floor != shared.state.floor() {
                return Err(Error::FloorMismatch);
            }
            let super::ReplicaState { state, clock, .. } = &mut *shared;
            anti_entropy::respond(state, clock, now, message)
        };

        self.count_invalid(outcome.rejected.len() as u64);
        self.counters.merged.fetch_add(outcome.repaired as u64, Ordering::Relaxed);
        if let Some(error) = outcome.rejected.first() {
            tracing::warn!(count = outcome.rejected.len(), %error, "rejected findings from peer");
        }

        self.writer.flush().await?;
        Ok(SyncReply::new(outcome, wall))
    }

    /// Pushes records to a peer and waits until they are durable there.
    pub(super) async fn push(
        &self,
        id: u64,
        address: &str,
        body: Vec<u8>,
        within: Duration,
    ) -> Result<(), Error> {
        match decode_response(&self.call(id, address, body, within).await?)? {
            GossipResponse::Stored { no_room: 0, refused: 0 } => Ok(()),
            _ => Err(Error::UnexpectedResponse),
        }
    }

    /// Sends a request and returns the raw response.
    async fn call(
        &self,
        id: u64,
        address: &str,
        body: Vec<u8>,
        within: Duration,
    ) -> Result<Vec<u8>, Error> {
        self.counters.sent.fetch_add(body.len() as u64, Ordering::Relaxed);
        Ok(self.transport.call(address, id, Lane::Gossip, body, within).await?)
    }
}

/// Decodes a response and turns rejections into errors.
fn decode_response(bytes: &[u8]) -> Result<GossipResponse, Error> {
    match wire::decode(bytes)? {
        GossipResponse::Refused(reason) => Err(Error::Refused(reason)),
        GossipResponse::FloorMismatch => Err(Error::FloorMismatch),
        response => Ok(response),
    }
}
