//! The request handlers of the gossip lane.
//!
//! A `Push` delivers changed records. A `Sync` is one step of anti-entropy, in which two nodes
//! compare digests to find the records that either has missed.

use super::wire::{self, GossipRequest, GossipResponse};
use super::{Error, ReplicaState, Replication};
use crate::transport::{Caller, Principal};
use coordination::findings::{MergeOutcome, ReplicatedFinding};
use domain::Timestamp;
use domain::lock;
use std::sync::atomic::Ordering;

impl Replication {
    /// Returns how many records of other members were rejected as invalid since the start.
    pub fn invalid_records(&self) -> u64 {
        self.counters.invalid.load(Ordering::Relaxed)
    }

    pub(super) fn count_invalid(&self, records: u64) {
        self.counters.refused.fetch_add(records, Ordering::Relaxed);
        self.counters.invalid.fetch_add(records, Ordering::Relaxed);
    }

    /// Serves a gossip request. Non-members are rejected.
    pub async fn handle_request(&self, caller: &Caller, request: &[u8]) -> Vec<u8> {
        let response = if self.is_member(caller) {
            self.dispatch(caller, request).await
        } else {
            self.counters.refused.fetch_add(1, Ordering::Relaxed);
            GossipResponse::Refused(format!("{} is not a cluster member", caller.identity))
        };

        let bytes = wire::encode(&response).unwrap_or_default();
        self.counters.sent.fetch_add(bytes.len() as u64, Ordering::Relaxed);
        bytes
    }

    async fn dispatch(&self, caller: &Caller, request: &[u8]) -> GossipResponse {
        match wire::decode(request) {
            Ok(GossipRequest::Push { floor, records }) => self.merge_pushed(floor, records).await,
            Ok(GossipRequest::Sync { floor, message }) => {
                lock(&self.links).on_peer_sync(caller.node, self.uptime());
                match self.process_sync_message(floor, message).await {
                    Ok(reply) => GossipResponse::SyncReply(reply),
                    Err(Error::FloorMismatch) => self.floor_mismatch(),
                    Err(error) => GossipResponse::Refused(error.to_string()),
                }
            }
            Err(error) => {
                self.counters.refused.fetch_add(1, Ordering::Relaxed);
                GossipResponse::Refused(format!("malformed message: {error}"))
            }
        }
    }

    fn floor_mismatch(&self) -> GossipResponse {
        self.counters.floor_mismatches.fetch_add(1, Ordering::Relaxed);
        GossipResponse::FloorMismatch
    }

    /// Returns whether the node ID that the caller claims belongs to the name in its certificate.
    fn is_member(&self, caller: &Caller) -> bool {
        let Principal::Node { name, .. } = &caller.identity.principal else { return false };
        self.peers().get(&caller.node).is_some_and(|peer| peer.name == *name)
    }

    /// Merges a peer's records, and responds once they are durable. Both nodes must have the same
    /// `floor`, the time up to which they have removed closed findings.
    async fn merge_pushed(
        &self,
        floor: Option<Timestamp>,
        records: Vec<ReplicatedFinding>,
    ) -> GossipResponse {
        let now = self.time();
        let mut no_room = 0;
        let mut refused = 0;
        let mut merged = 0;
        let mut first_error = None;
        {
            let mut shared = lock(&self.shared);
            if floor != shared.state.floor() {
                return self.floor_mismatch();
            }
            let ReplicaState { state, clock } = &mut *shared;
            for record in records {
                match state.merge_remote(record, clock, now) {
                    Ok(MergeOutcome::Full) => no_room += 1,
                    Ok(MergeOutcome::Unchanged | MergeOutcome::BelowFloor) => {}
                    Ok(MergeOutcome::New | MergeOutcome::Updated) => merged += 1,
                    Err(error) => {
                        refused += 1;
                        first_error.get_or_insert(error);
                    }
                }
            }
        }

        if let Some(error) = first_error {
            tracing::warn!(count = refused, %error, "rejected findings from peer");
        }
        self.counters.merged.fetch_add(merged, Ordering::Relaxed);
        self.count_invalid(refused);

        match self.writer.flush().await {
            Ok(()) => GossipResponse::Stored { no_room, refused },
            Err(error) => GossipResponse::Refused(error.to_string()),
        }
    }
}
