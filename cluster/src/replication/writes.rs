//! Local writes: findings from this node's detection, and triage updates.

use super::limits::{MAX_PUSH_BYTES, MAX_PUSH_RECORDS};
use super::wire::{self, GossipRequest};
use super::{Error, Replication};
use crate::BoxFuture;
use coordination::findings::{self, MergeOutcome, ReplicatedFinding, TriageStatus, TriageUpdate};
use domain::FindingId;
use domain::lock;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout_at};

impl Replication {
    /// Returns how many local records have exceeded their quota since the start, and were merged
    /// into a shared overflow finding instead.
    pub fn overflowed(&self) -> u64 {
        lock(&self.shared).state.overflowed()
    }

    /// Merges locally created records and returns once the accepted ones are durable here. Peers
    /// receive them asynchronously.
    pub fn merge(&self, records: Vec<ReplicatedFinding>) -> BoxFuture<'_, Result<(), Error>> {
        Box::pin(async move {
            let merged = self.merge_in_memory(records);
            self.writer.flush().await?;
            merged
        })
    }

    /// Merges all records that the replica accepts, and fails if there are others.
    fn merge_in_memory(&self, records: Vec<ReplicatedFinding>) -> Result<(), Error> {
        let mut no_room = 0;
        let mut refused = 0;
        let mut first_error = None;

        let mut shared = lock(&self.shared);
        for record in records {
            match shared.state.merge_local(record) {
                Ok(MergeOutcome::Full) => no_room += 1,
                Ok(_) => {}
                Err(error) => {
                    refused += 1;
                    first_error.get_or_insert(error);
                }
            }
        }

        if no_room + refused > 0 {
            return Err(Error::NotAccepted { no_room, refused, first: first_error });
        }
        Ok(())
    }

    /// Like [`Self::merge`], but also waits up to `within` until `need` of `peers` have stored the
    /// records, and returns their ids.
    pub fn merge_replicated<'a>(
        self: &'a Arc<Self>,
        records: Vec<ReplicatedFinding>,
        peers: &'a [u64],
        need: usize,
        within: Duration,
    ) -> BoxFuture<'a, Result<Vec<u64>, Error>> {
        Box::pin(async move {
            let deadline = Instant::now() + within;
            let frames = Arc::new(self.encode_pushes(&records)?);

            let known = self.peers();
            let mut tasks = JoinSet::new();
            for id in peers.iter().collect::<BTreeSet<_>>() {
                if let Some(peer) = known.get(id) {
                    let frames = Arc::clone(&frames);
                    tasks.spawn(Arc::clone(self).push_all(
                        *id,
                        peer.address.clone(),
                        frames,
                        within,
                    ));
                }
            }

            let mut durable = Vec::new();
            let enough = async {
                while durable.len() < need
                    && let Some(done) = tasks.join_next().await
                {
                    if let Ok(Ok(id)) = done {
                        durable.push(id);
                    }
                }
            };
            let (local, _) = tokio::join!(self.merge(records), timeout_at(deadline, enough));
            local?;

            // Let the remaining pushes finish, since they are still useful.
            tasks.detach_all();
            if durable.len() < need {
                return Err(Error::TooFewReplicas { durable, need, within });
            }
            Ok(durable)
        })
    }

    /// Encodes records as push requests within the message limits.
    fn encode_pushes(&self, records: &[ReplicatedFinding]) -> Result<Vec<Vec<u8>>, Error> {
        let floor = lock(&self.shared).state.floor();
        let mut frames = Vec::new();
        for batch in split_batches(records) {
            frames.push(wire::encode(&GossipRequest::Push { floor, records: batch.to_vec() })?);
        }
        Ok(frames)
    }

    /// Pushes the frames to a peer, and returns its id once they are durable there.
    async fn push_all(
        self: Arc<Self>,
        id: u64,
        address: String,
        frames: Arc<Vec<Vec<u8>>>,
        within: Duration,
    ) -> Result<u64, Error> {
        for frame in frames.iter() {
            self.push(id, &address, frame.clone(), within).await?;
        }
        Ok(id)
    }

    /// Reopens a closed finding that has grown since it was `before`, so that continued activity
    /// is noticed. A false positive stays closed.
    pub async fn reopen_if_active(&self, before: &ReplicatedFinding) {
        let Some(record) = self.get(before.id) else { return };
        if record.verdicts() <= before.verdicts() || !record.needs_reopening() {
            return;
        }

        let update = TriageUpdate { status: Some(TriageStatus::Open), ..TriageUpdate::default() };
        if let Err(error) = self.apply_triage(record.id, &update).await {
            tracing::warn!(finding = %record.id, %error, "cannot reopen an active finding");
        }
    }

    /// Applies a triage update and returns the resulting record once it is durable here.
    pub fn apply_triage<'a>(
        &'a self,
        id: FindingId,
        update: &'a TriageUpdate,
    ) -> BoxFuture<'a, Result<ReplicatedFinding, Error>> {
        Box::pin(async move {
            self.wait_for_peer_clocks().await;

            // The stamp must lie above the latest garbage collection floor, so apply that first.
            self.apply_floor(&self.cluster_view());
            let now = self.time();
            let record = {
                let mut shared = lock(&self.shared);
                let stamp = shared.clock.tick(now);
                if shared.state.apply_triage(id, update, stamp)? == MergeOutcome::Full {
                    return Err(Error::NotAccepted { no_room: 1, refused: 0, first: None });
                }
                shared.state.get(id).cloned().ok_or(findings::Error::Unknown { id })?
            };

            self.writer.flush().await?;
            Ok(record)
        })
    }
}

/// Splits records into batches within the message limits.
pub fn split_batches(records: &[ReplicatedFinding]) -> Vec<&[ReplicatedFinding]> {
    let mut batches = Vec::new();
    let mut start = 0;
    let mut bytes = 0;
    for (index, record) in records.iter().enumerate() {
        // A record whose size is unknown gets a batch of its own.
        let size = record.encode().map_or(MAX_PUSH_BYTES, |encoded| encoded.len());
        let is_full = bytes + size > MAX_PUSH_BYTES || index - start == MAX_PUSH_RECORDS;
        if index > start && is_full {
            batches.push(&records[start..index]);
            start = index;
            bytes = 0;
        }
        bytes += size;
    }

    if start < records.len() {
        batches.push(&records[start..]);
    }
    batches
}
