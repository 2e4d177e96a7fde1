//! Persists an owner's entity state locally and replicates it to the nodes that could take over:
//! one each in the owner's region and in the workload's home and failover regions.
//!
//! A replica reports its version in every response and is sent the entries it lacks. A lost message
//! therefore costs only freshness, and a new or returning node receives the full state.
//!
//! A *delta* is the state that has changed since the previous checkpoint.

use crate::limits::{MAX_PART_STATE_BYTES, REPLICAS_PER_REGION, REPLICATION_TIMEOUT};
use crate::protocol::lane::call;
use crate::protocol::message::{CheckpointPart, DataRequest, DataResponse};
use crate::recovery::checkpoints::{CheckpointStore, CheckpointVersion};
use crate::recovery::verdict_writer::VerdictWriter;
use actors::ports::Clock;
use actors::service::Service;
use actors::supervise::Fatal;
use cluster::topology::{ClusterView, Peer};
use cluster::transport::Transport;
use coordination::spread::WORKLOADS;
use domain::entropy::mix64;
use features::state::StateEntry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use store::EntityState;
use tokio::sync::{Mutex, mpsc, oneshot};
use tokio::task::JoinSet;

/// The entity state that changed since the previous checkpoint.
#[derive(Debug)]
pub struct StateDelta {
    /// Each shard's pending reply.
    pub shards: Vec<oneshot::Receiver<Vec<StateEntry>>>,
    pub cross_shard: Vec<StateEntry>,
    /// The epoch of each owned workload.
    pub owned: BTreeMap<u32, u64>,
    /// The last job included.
    pub job: u64,
    pub at: Duration,
    /// Dropped once the changes are on disk.
    pub waiter: Option<oneshot::Sender<()>>,
}

/// Captured deltas, in order. It outlives service restarts, since a change is reported only once.
#[derive(Debug)]
struct DeltaQueue {
    deltas: mpsc::Receiver<StateDelta>,
    /// The next delta, with the shard replies received so far.
    next: Option<(StateDelta, Vec<Vec<StateEntry>>)>,
}

impl DeltaQueue {
    /// Returns the next delta once all shards have replied and its jobs are durable. Cancel safe.
    async fn next(&mut self, writer: &VerdictWriter) -> Option<(StateDelta, Vec<Vec<StateEntry>>)> {
        if self.next.is_none() {
            self.next = Some((self.deltas.recv().await?, Vec::new()));
        }
        let (delta, replies) = self.next.as_mut()?;
        while let Some(shard) = delta.shards.get_mut(replies.len()) {
            // A failed shard stops the node, so a missing reply does not matter.
            replies.push(shard.await.unwrap_or_default());
        }
        // The state must not be stored before the verdicts. After a crash in between, the events
        // would be replayed into a state that already counts them.
        writer.wait_recorded(delta.job).await;
        self.next.take()
    }
}

/// Persists and replicates entity checkpoints.
#[derive(Clone)]
pub struct CheckpointReplicator {
    pub transport: Arc<Transport>,
    pub view: Arc<dyn ClusterView>,
    pub writer: Arc<VerdictWriter>,
    pub checkpoints: Arc<CheckpointStore>,
    pub clock: Arc<dyn Clock>,
}

#[derive(Clone, Debug)]
struct LocalCheckpoint {
    workload: u32,
    version: CheckpointVersion,
    /// The entries changed since the previous checkpoint.
    states: Arc<Vec<EntityState>>,
}

/// The checkpoint version of each replica, by workload and node.
type ReplicaVersions = BTreeMap<(u32, u64), CheckpointVersion>;

/// The version of a workload that a replica has reported.
struct ReplicaReport {
    workload: u32,
    node: u64,
    version: CheckpointVersion,
}

/// A checkpoint to send to one replica.
struct Transfer {
    local: LocalCheckpoint,
    /// The version that the replica reported last.
    known: Option<CheckpointVersion>,
}

impl CheckpointReplicator {
    /// Returns a restartable service that consumes `deltas`. A store failure is fatal to the node.
    pub fn service(self, deltas: mpsc::Receiver<StateDelta>) -> Service {
        let queue = Arc::new(Mutex::new(DeltaQueue { deltas, next: None }));
        Service::new("checkpoints", move |child| {
            let checkpoints = Arc::downgrade(&self.checkpoints);
            child.context.directory.attach_reader(&child.path, move || {
                let stored = checkpoints.upgrade().map_or(0, |store| store.versions().len());
                BTreeMap::from([("stored_workloads", stored)])
            });

            let this = self.clone();
            let queue = Arc::clone(&queue);
            Box::pin(async move {
                let done = this.run(&mut *queue.lock().await).await;
                done.map_err(|error| Fatal(error.to_string()))?;
                // The queue only closes when the node is already shutting down.
                std::future::pending().await
            })
        })
    }

    /// Persists and replicates deltas until the queue closes.
    async fn run(self, queue: &mut DeltaQueue) -> Result<(), store::Error> {
        let mut replica_versions = ReplicaVersions::new();
        // The capture time of the latest checkpoint of each workload that a replica has in full.
        let mut confirmed: BTreeMap<u32, Duration> = BTreeMap::new();

        while let Some((mut delta, replies)) = queue.next(&self.writer).await {
            let waiter = delta.waiter.take();
            let captured_at = delta.at;
            let owned = delta.owned.clone();
            self.discard_removed_sites().await?;
            // A write that has started completes even if this task is cancelled.
            let latest = self.persist(owned, by_workload(delta, replies)).await?;
            drop(waiter);

            let is_owned = |workload: u32| latest.iter().any(|local| local.workload == workload);
            confirmed.retain(|workload, _| is_owned(*workload));
            for ReplicaReport { workload, node, version } in
                self.send(&latest, &replica_versions).await
            {
                replica_versions.insert((workload, node), version);
                if latest.iter().any(|local| local.workload == workload && local.version == version)
                {
                    confirmed.insert(workload, captured_at);
                }
            }
            replica_versions.retain(|(workload, _), _| is_owned(*workload));

            // The age is unknown until every owned workload has a confirmed replica.
            let oldest = confirmed.values().min().filter(|_| confirmed.len() == latest.len());
            self.view.report_checkpoint_age(oldest.map(|at| self.clock.now().saturating_sub(*at)));
        }
        Ok(())
    }

    async fn discard_removed_sites(&self) -> Result<(), store::Error> {
        for (&site, _) in self.checkpoints.versions().range(WORKLOADS..) {
            // Until the control log is loaded, every site would look removed.
            if self.view.has_sites() && self.view.regions_of(site).is_none() {
                self.checkpoints
                    .run_blocking(move |store| store.discard(site))
                    .await
                    .unwrap_or(Ok(()))?;
            }
        }
        Ok(())
    }

    /// Persists the changes, and returns the latest checkpoint of each workload still owned.
    async fn persist(
        &self,
        owned: BTreeMap<u32, u64>,
        mut changed: BTreeMap<u32, Vec<EntityState>>,
    ) -> Result<Vec<LocalCheckpoint>, store::Error> {
        let write = self.checkpoints.run_blocking(move |checkpoints| {
            let mut latest = Vec::new();
            for (workload, epoch) in owned {
                let mut states = changed.remove(&workload).unwrap_or_default();
                checkpoints.remove_oversized(&mut states);
                if let Some(version) = checkpoints.append(workload, epoch, &mut states)? {
                    latest.push(LocalCheckpoint { workload, version, states: Arc::new(states) });
                }
            }
            Ok::<_, store::Error>(latest)
        });
        write.await.unwrap_or_else(|error| {
            tracing::error!(%error, "cannot store entity state");
            Ok(Vec::new())
        })
    }

    /// Returns a workload's replicas. Rendezvous hashing keeps the choice balanced and stable.
    fn replicas(&self, workload: u32) -> Vec<Peer> {
        let mut regions = BTreeSet::from([self.view.region()]);
        if let Some(placed) = self.view.regions_of(workload) {
            regions.extend([placed.home, placed.failover]);
        }

        let mut peers = self.view.live_peers();
        peers.sort_by_key(|peer| mix64(peer.node ^ mix64(u64::from(workload))));
        let in_region = |region: String| {
            peers.iter().filter(move |peer| peer.region == region).take(REPLICAS_PER_REGION)
        };
        regions.into_iter().flat_map(in_region).cloned().collect()
    }

    /// Updates all replicas concurrently and returns their checkpoint versions.
    async fn send(
        &self,
        latest: &[LocalCheckpoint],
        replica_versions: &ReplicaVersions,
    ) -> Vec<ReplicaReport> {
        let mut by_peer: BTreeMap<u64, (Peer, Vec<Transfer>)> = BTreeMap::new();
        for local in latest {
            for peer in self.replicas(local.workload) {
                let known = replica_versions.get(&(local.workload, peer.node)).copied();
                let (_, transfers) = by_peer.entry(peer.node).or_insert_with(|| (peer, Vec::new()));
                transfers.push(Transfer { local: local.clone(), known });
            }
        }

        let mut tasks = JoinSet::new();
        for (peer, transfers) in by_peer.into_values() {
            let client = ReplicaClient {
                transport: Arc::clone(&self.transport),
                checkpoints: Arc::clone(&self.checkpoints),
                peer,
            };
            tasks.spawn(client.send(transfers));
        }

        let mut reports = Vec::new();
        while let Some(result) = tasks.join_next().await {
            match result {
                Ok(result) => reports.extend(result),
                Err(error) => tracing::error!(%error, "cannot send a checkpoint"),
            }
        }
        reports
    }
}

/// Groups the entries by their site's workload, and drops those that this node does not own.
fn by_workload(
    delta: StateDelta,
    replies: Vec<Vec<StateEntry>>,
) -> BTreeMap<u32, Vec<EntityState>> {
    let mut states: BTreeMap<u32, Vec<EntityState>> = BTreeMap::new();
    for entry in replies.into_iter().flatten().chain(delta.cross_shard) {
        let StateEntry { site, kind, key, owner, bytes } = entry;
        let workload = site.0.into();
        let Some(&epoch) = delta.owned.get(&workload) else { continue };

        // The store assigns the sequence number.
        let state = EntityState { workload, kind, key, epoch, sequence: 0, owner, bytes };
        states.entry(workload).or_default().push(state);
    }
    states
}

/// The entries that have yet to be sent to a replica.
enum Remaining<'a> {
    InMemory(&'a [EntityState]),
    /// The arguments of [`CheckpointStore::read_part`]. A site's whole state takes hundreds of
    /// megabytes, so it is read one part at a time.
    Stored {
        since: Option<CheckpointVersion>,
        after: Option<(u8, u64)>,
    },
}

/// A client that sends checkpoints to one replica, one message at a time.
struct ReplicaClient {
    transport: Arc<Transport>,
    checkpoints: Arc<CheckpointStore>,
    peer: Peer,
}

impl ReplicaClient {
    /// Sends the transfers until one fails. A replica can be ahead if this node lost unsynced
    /// checkpoints, so the local sequence number is advanced to the reported one.
    async fn send(self, transfers: Vec<Transfer>) -> Vec<ReplicaReport> {
        let node = self.peer.node;
        let mut reports = Vec::new();

        for Transfer { local, known } in transfers {
            let workload = local.workload;
            match self.sync(&local, known).await {
                Ok(version) => {
                    self.checkpoints.advance_to(workload, version);
                    reports.push(ReplicaReport { workload, node, version });
                }
                // The next round retries with everything the replica lacks by then.
                Err(reason) => {
                    tracing::debug!(node, workload, reason, "checkpoint replication failed");
                    break;
                }
            }
        }
        reports
    }

    /// Updates the replica in at most two attempts: the first may reveal that it is further behind.
    async fn sync(
        &self,
        local: &LocalCheckpoint,
        known: Option<CheckpointVersion>,
    ) -> Result<CheckpointVersion, String> {
        // An unknown replica is probed with an empty delta.
        let mut version = self.send_since(local, known.unwrap_or(local.version)).await?;
        if version < local.version {
            version = self.send_since(local, version).await?;
        }
        Ok(version)
    }

    /// Takes the entries of the next part from `remaining`, and returns whether it is the last.
    async fn next_part(
        &self,
        workload: u32,
        remaining: &mut Remaining<'_>,
    ) -> Result<(Vec<EntityState>, bool), String> {
        match remaining {
            Remaining::InMemory(states) => {
                let (part, rest) = states.split_at(part_len(states));
                *states = rest;
                Ok((part.to_vec(), rest.is_empty()))
            }
            Remaining::Stored { since, after } => {
                let since = *since;
                let from = *after;
                let read = move |store: &CheckpointStore| store.read_part(workload, from, since);
                let read = self.checkpoints.run_blocking(read).await;
                let part = read.map_err(|error| error.to_string())?;
                let part = part.map_err(|error| error.to_string())?;
                *after = part.states.last().map(|state| (state.kind, state.key));
                Ok((part.states, part.last))
            }
        }
    }

    /// Sends the entries that a replica at the version `since` lacks, and returns its new version.
    async fn send_since(
        &self,
        local: &LocalCheckpoint,
        since: CheckpointVersion,
    ) -> Result<CheckpointVersion, String> {
        let workload = local.workload;
        let CheckpointVersion { epoch, sequence } = local.version;
        // Sequence numbers hold only within an epoch. A replica in another one gets the full state,
        // which 0 stands for.
        let after = if since.epoch == epoch { since.sequence.min(sequence) } else { 0 };
        let mut remaining = if since == local.version {
            Remaining::InMemory(&[])
        } else if after > 0 && after + 1 == sequence && !local.states.is_empty() {
            // The replica lacks only the latest delta.
            Remaining::InMemory(&local.states)
        } else {
            let since = (after > 0).then_some(CheckpointVersion { epoch, sequence: after });
            Remaining::Stored { since, after: None }
        };

        loop {
            let (states, last) = self.next_part(workload, &mut remaining).await?;
            let part = CheckpointPart { workload, epoch, after, sequence, last, states };
            let message = DataRequest::Checkpoint(Box::new(part));

            let response = call(&self.transport, &self.peer, &message, REPLICATION_TIMEOUT).await?;
            let DataResponse::CheckpointVersion(stored_epoch, stored_sequence) = response else {
                return Err(format!("unexpected response: {response:?}"));
            };
            // A replica that stays in another epoch has refused the part, and would refuse the
            // rest.
            if last || stored_epoch != epoch {
                return Ok(CheckpointVersion { epoch: stored_epoch, sequence: stored_sequence });
            }
        }
    }
}

/// Returns how many of `states` fit into one checkpoint part: at least one, unless there are none.
pub fn part_len(states: &[EntityState]) -> usize {
    let mut bytes = 0;
    let fits = |state: &&EntityState| {
        bytes += size_of::<EntityState>() + state.bytes.len();
        bytes <= MAX_PART_STATE_BYTES
    };
    states.iter().take_while(fits).count().max(1).min(states.len())
}
