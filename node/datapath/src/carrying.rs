//! Persists an owner's entity state locally and replicates it to the nodes that could take over:
//! one each in the owner's region and in the workload's home and failover regions.
//!
//! A replica reports its checkpoint version in every response and is sent the entries it lacks. A
//! lost message therefore costs only freshness, and a new or returning node receives the full
//! state.

use super::checkpoints::{Checkpoints, Mark};
use super::fetching::ask;
use super::keeper::Keeper;
use super::limits::{HOLDERS, KEEP_TIME, PART_STATE_BYTES};
use super::message::{Checkpoint, DataRequest, DataResponse};
use actors::ports::Clock;
use actors::service::Service;
use actors::supervise::Fatal;
use cluster::fabric::Fabric;
use cluster::topology::{ClusterView, Peer};
use detection::features::state::{GROUPS, Piece};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use store::EntityState;
use threat::EntityId;
use threat::entropy::mix64;
use tokio::sync::{Mutex, mpsc, oneshot};
use tokio::task::JoinSet;

/// The entity state that changed since the previous checkpoint.
#[derive(Debug)]
pub struct Taken {
    /// Each shard's pending reply.
    pub shards: Vec<oneshot::Receiver<Vec<Piece>>>,
    /// Changes to the cross-shard state.
    pub around: Vec<Piece>,
    /// The epoch of each owned workload.
    pub owned: BTreeMap<u32, u64>,
    /// The last job included.
    pub job: u64,
    /// The capture time.
    pub at: Duration,
}

/// Captured deltas, in order. The queue outlives service restarts because each change is reported
/// only once.
#[derive(Debug)]
struct Queue {
    taken: mpsc::Receiver<Taken>,
    /// The next delta, with the shard replies received so far.
    next: Option<(Taken, Vec<Vec<Piece>>)>,
}

impl Queue {
    /// Returns the next delta once all shards have replied and its jobs are durable. Cancel safe.
    async fn next(&mut self, keeper: &Keeper) -> Option<(Taken, Vec<Vec<Piece>>)> {
        if self.next.is_none() {
            self.next = Some((self.taken.recv().await?, Vec::new()));
        }
        let (taken, said) = self.next.as_mut()?;
        while let Some(shard) = taken.shards.get_mut(said.len()) {
            // A failed shard stops the node, so a missing reply does not matter.
            said.push(shard.await.unwrap_or_default());
        }
        // Otherwise a crash here would replay these events and count them twice.
        keeper.recorded(taken.job).await;
        self.next.take()
    }
}

/// Persists and replicates entity checkpoints.
#[derive(Clone)]
pub struct Carrying {
    pub fabric: Arc<Fabric>,
    pub view: Arc<dyn ClusterView>,
    pub keeper: Arc<Keeper>,
    pub checkpoints: Arc<Checkpoints>,
    pub clock: Arc<dyn Clock>,
}

/// The latest local checkpoint of a workload.
#[derive(Clone, Debug)]
struct Ours {
    workload: u32,
    mark: Mark,
    /// The entries changed since the previous checkpoint.
    states: Arc<Vec<EntityState>>,
}

/// The checkpoint version of each replica, by workload and node.
type Standing = BTreeMap<(u32, u64), Mark>;

impl Carrying {
    /// Returns a restartable service that consumes `deltas`. A store failure is fatal to the node.
    pub fn service(self, taken: mpsc::Receiver<Taken>) -> Service {
        let queue = Arc::new(Mutex::new(Queue { taken, next: None }));
        Service::new("checkpoints", move |_| {
            let (this, queue) = (self.clone(), Arc::clone(&queue));
            Box::pin(async move {
                let done = this.run(&mut *queue.lock().await).await;
                done.map_err(|error| Fatal(error.to_string()))?;
                // The queue only closes when the node is already shutting down.
                std::future::pending().await
            })
        })
    }

    /// Persists and replicates deltas until the queue closes.
    async fn run(self, queue: &mut Queue) -> Result<(), store::Error> {
        let mut standing = Standing::new();
        let mut confirmed: BTreeMap<u32, Duration> = BTreeMap::new();
        while let Some((taken, said)) = queue.next(&self.keeper).await {
            let (at, owned) = (taken.at, taken.owned.clone());
            // A write that has started completes even if this task is cancelled.
            let kept = self.keep(owned, self.by_workload(taken, said)).await?;
            confirmed.retain(|workload, _| kept.iter().any(|ours| ours.workload == *workload));
            for (workload, node, mark) in self.send(&kept, &standing).await {
                standing.insert((workload, node), mark);
                if kept.iter().any(|ours| (ours.workload, ours.mark) == (workload, mark)) {
                    confirmed.insert(workload, at);
                }
            }
            standing.retain(|(workload, _), _| kept.iter().any(|o| o.workload == *workload));
            let oldest = confirmed.values().min().filter(|_| confirmed.len() == kept.len());
            self.view.sent(oldest.map(|at| self.clock.now().saturating_sub(*at)));
        }
        Ok(())
    }

    /// Groups the changed entries by workload.
    fn by_workload(&self, taken: Taken, said: Vec<Vec<Piece>>) -> BTreeMap<u32, Vec<EntityState>> {
        let shards = self.view.shards();
        let of_shard: Vec<Option<u32>> =
            (0..shards).map(|shard| self.view.owner(shard).map(|o| o.workload)).collect();
        let of_group: Vec<BTreeSet<u32>> = (0..GROUPS as u64)
            .map(|group| {
                let first = group << (u64::BITS - GROUPS.ilog2());
                let last = first | (u64::MAX >> GROUPS.ilog2());
                let (first, last) = (EntityId(first).shard(shards), EntityId(last).shard(shards));
                of_shard[first..=last].iter().flatten().copied().collect()
            })
            .collect();
        let mut all: BTreeMap<u32, Vec<EntityState>> = BTreeMap::new();
        let mut add = |workload: u32, piece: Piece| {
            let Some(epoch) = taken.owned.get(&workload).copied() else { return };
            let Piece { kind, key, owner, bytes } = piece;
            let state = EntityState { workload, kind, key, epoch, sequence: 0, owner, bytes };
            all.entry(workload).or_default().push(state);
        };
        for piece in said.into_iter().flatten() {
            if let Some(workload) = of_shard[EntityId(piece.owner).shard(shards)] {
                add(workload, piece);
            }
        }
        for piece in taken.around {
            let groups = (0..GROUPS).filter(|group| piece.owner & 1 << group != 0);
            let workloads: BTreeSet<u32> = groups.flat_map(|g| &of_group[g]).copied().collect();
            workloads.into_iter().for_each(|workload| add(workload, piece.clone()));
        }
        all
    }

    /// Persists the changes locally. Returns the latest checkpoint of each workload that is still
    /// owned.
    async fn keep(
        &self,
        owned: BTreeMap<u32, u64>,
        mut changed: BTreeMap<u32, Vec<EntityState>>,
    ) -> Result<Vec<Ours>, store::Error> {
        let keeping = self.checkpoints.aside(move |checkpoints| {
            let mut kept = Vec::new();
            for (workload, epoch) in owned {
                let mut states = changed.remove(&workload).unwrap_or_default();
                if let Some(mark) = checkpoints.keep(workload, epoch, &mut states)? {
                    kept.push(Ours { workload, mark, states: Arc::new(states) });
                }
            }
            Ok::<_, store::Error>(kept)
        });
        keeping.await.unwrap_or_else(|error| {
            tracing::error!("entities' state is not kept: {error}");
            Ok(Vec::new())
        })
    }

    /// Returns the replicas of a workload. Rendezvous hashing spreads workloads over a region's
    /// nodes and keeps the choice stable.
    fn holders(&self, workload: u32) -> Vec<Peer> {
        let mut regions = BTreeSet::from([self.view.region()]);
        if let Some((home, failover)) = self.view.regions_of(workload) {
            regions.extend([home, failover]);
        }
        let mut holders = Vec::new();
        let mut peers = self.view.peers();
        peers.sort_by_key(|p| mix64(p.node ^ mix64(u64::from(workload))));
        for region in regions {
            holders.extend(peers.iter().filter(|p| p.region == region).take(HOLDERS).cloned());
        }
        holders
    }

    /// Updates all replicas concurrently and returns their checkpoint versions.
    async fn send(&self, kept: &[Ours], standing: &Standing) -> Vec<(u32, u64, Mark)> {
        let mut by_peer: BTreeMap<u64, (Peer, Vec<Ours>)> = BTreeMap::new();
        for ours in kept {
            for peer in self.holders(ours.workload) {
                let entry = by_peer.entry(peer.node).or_insert_with(|| (peer, Vec::new()));
                entry.1.push(ours.clone());
            }
        }
        let mut sending = JoinSet::new();
        for (node, (peer, all)) in by_peer {
            let known = all.iter().map(|o| standing.get(&(o.workload, node)).copied()).collect();
            let to = Holder {
                fabric: Arc::clone(&self.fabric),
                checkpoints: Arc::clone(&self.checkpoints),
                peer,
            };
            sending.spawn(to.send(all, known));
        }
        let mut stands = Vec::new();
        while let Some(told) = sending.join_next().await {
            match told {
                Ok(told) => stands.extend(told),
                Err(error) => tracing::error!("a checkpoint is not sent: {error}"),
            }
        }
        stands
    }
}

/// A client that sends checkpoints to one replica, one message at a time.
struct Holder {
    fabric: Arc<Fabric>,
    checkpoints: Arc<Checkpoints>,
    peer: Peer,
}

impl Holder {
    async fn send(self, all: Vec<Ours>, known: Vec<Option<Mark>>) -> Vec<(u32, u64, Mark)> {
        let mut stands = Vec::new();
        for (ours, known) in all.into_iter().zip(known) {
            match self.bring(&ours, known).await {
                Ok(mark) => {
                    self.checkpoints.raise(ours.workload, mark);
                    stands.push((ours.workload, self.peer.node, mark));
                }
                // The next round retries with everything the replica lacks by then.
                Err(reason) => {
                    let (node, workload) = (self.peer.node, ours.workload);
                    tracing::debug!("node {node} does not take workload {workload}: {reason}");
                    break;
                }
            }
        }
        stands
    }

    /// Brings the replica up to date in at most two attempts. The first may reveal that it is
    /// further behind than expected.
    async fn bring(&self, ours: &Ours, known: Option<Mark>) -> Result<Mark, String> {
        // An unknown replica is probed with an empty delta.
        let mut mark = self.parts(ours, known.unwrap_or(ours.mark)).await?;
        if mark < ours.mark {
            mark = self.parts(ours, mark).await?;
        }
        Ok(mark)
    }

    /// Sends the entries changed after `since`.
    async fn parts(&self, ours: &Ours, since: Mark) -> Result<Mark, String> {
        let (epoch, sequence) = ours.mark;
        let after = if since.0 == epoch { since.1.min(sequence) } else { 0 };
        let states = if since == ours.mark {
            Arc::default()
        } else if after > 0 && after + 1 == sequence && !ours.states.is_empty() {
            Arc::clone(&ours.states)
        } else {
            let workload = ours.workload;
            let reading =
                move |checkpoints: &Checkpoints| checkpoints.after(workload, epoch, after);
            let read = self.checkpoints.aside(reading).await.map_err(|e| e.to_string())?;
            Arc::new(read.map_err(|e| e.to_string())?)
        };
        let mut rest = states.as_slice();
        loop {
            let (some, others) = rest.split_at(fitting(rest));
            rest = others;
            let part = Checkpoint {
                workload: ours.workload,
                epoch,
                after,
                sequence,
                last: rest.is_empty(),
                states: some.to_vec(),
            };
            let message = DataRequest::Checkpoint(Box::new(part));
            let mark = match ask(&self.fabric, &self.peer, &message, KEEP_TIME).await? {
                DataResponse::Stands(epoch, sequence) => (epoch, sequence),
                other => return Err(format!("it says {other:?}")),
            };
            if rest.is_empty() || mark.0 != epoch {
                return Ok(mark);
            }
        }
    }
}

/// Returns how many of `states` fit into one checkpoint part: at least one, unless there are none.
pub fn fitting(states: &[EntityState]) -> usize {
    let mut bytes = 0;
    let fits = |state: &&EntityState| {
        bytes += size_of::<EntityState>() + state.bytes.len();
        bytes <= PART_STATE_BYTES
    };
    states.iter().take_while(fits).count().max(1).min(states.len())
}
