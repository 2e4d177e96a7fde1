//! The detection engine of a cluster node. It admits jobs one at a time and dispatches their events
//! to the shards. The verdict writer reports when their verdicts are durable.

mod dedup;
mod entity_state;
mod sources;

use super::checkpoint_replication::StateDelta;
use super::checkpoints::CheckpointStore;
use super::job::{Job, JobOrigin};
use super::ledger::Ledger;
use super::limits::{CLAIM_INTERVAL, MAX_JOBS_PER_COMMIT, MAX_QUEUED_JOBS, MAX_TRACKED_SOURCES};
use super::message::{Durability, OwnerBatch, Share};
use super::verdict_writer::{CompletedJob, JOB_KEY, VerdictWriter};
use actors::observe::Directory;
use actors::ports::Clock;
use actors::service::observe_queue;
use actors::supervise::ChildContext;
use cluster::BoxFuture;
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use cluster::trace::TraceContext;
use cluster::transport::Transport;
use domain::{EventBatch, SourceId, SourceNames, Text};
use pipeline::dispatcher::ShardDispatcher;
use pipeline::supervision_tree::{ActorHandles, PipelineDeps};
use sources::{SourceState, SourceTable};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{MissedTickBehavior, interval};

/// A request to analyze events that this node owns.
#[derive(Debug)]
pub struct AnalyzeRequest {
    pub durability: Durability,
    /// The events, by source. Each share becomes one job.
    pub shares: Vec<Share>,
    pub origin: JobOrigin,
    pub reply: oneshot::Sender<Admission>,
}

/// The engine's decision on an [`AnalyzeRequest`].
#[derive(Debug)]
pub enum Admission {
    /// Analysis has started. Each receiver yields when its job is durable as requested, or fails.
    Accepted(Vec<oneshot::Receiver<Result<(), String>>>),
    /// This node does not hold a lease for all of the entities. Nothing was done.
    NotOwner,
    Refused(String),
}

/// A handle for submitting events to the engine.
#[derive(Clone, Debug)]
pub struct Engine {
    requests: mpsc::Sender<AnalyzeRequest>,
    pub directory: Directory,
    pub clock: Arc<dyn Clock>,
}

pub struct EngineDeps {
    /// The engine registers source names in `sources`.
    pub pipeline: PipelineDeps,
    pub writer: Arc<VerdictWriter>,
    pub ledger: Arc<Ledger>,
    pub findings: Arc<Replication>,
    pub view: Arc<dyn ClusterView>,
    pub transport: Arc<Transport>,
    pub checkpoints: Arc<CheckpointStore>,
    pub checkpoint_interval: Duration,
    pub deltas: mpsc::Sender<StateDelta>,
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The actors failed to start, or a failure escalated.
    #[error("detection stopped: {0}")]
    Terminated(String),
    #[error(transparent)]
    Store(#[from] store::Error),
}

impl Engine {
    /// Creates an engine and its dispatch loop, which runs until it fails or all handles are gone.
    pub fn new(
        deps: EngineDeps,
        actors: &ActorHandles,
    ) -> (Self, impl Future<Output = Result<(), Error>> + Send + use<>) {
        let (requests, jobs) = mpsc::channel(MAX_QUEUED_JOBS);
        let (shards, findings) = (actors.shard_inputs.clone(), actors.findings.clone());
        let (models, clock) = (deps.pipeline.models.clone(), Arc::clone(&deps.pipeline.clock));
        let rules = Arc::clone(&deps.pipeline.rules);
        let dispatch_loop = DispatchLoop {
            dispatcher: ShardDispatcher::new(shards, findings, models, rules, false, clock.clone()),
            names: deps.pipeline.sources.clone(),
            deps,
            sources: SourceTable::new(MAX_TRACKED_SOURCES),
            jobs: 0,
            open: BTreeSet::new(),
            closed: 0,
            claimed: BTreeMap::new(),
            owned: BTreeMap::new(),
        };
        (Self { requests, directory: actors.directory.clone(), clock }, dispatch_loop.run(jobs))
    }

    pub fn queue_gauge(&self) -> impl Fn(&ChildContext) + Send + Sync + use<> {
        observe_queue(&self.requests)
    }

    /// Submits events for analysis, waiting while the queue is full.
    pub fn submit(&self, durability: Durability, shares: Vec<Share>) -> BoxFuture<'_, Admission> {
        Box::pin(async move {
            let gone = || Admission::Refused("this node is shutting down".into());
            let (reply, response) = oneshot::channel();
            let origin =
                JobOrigin { received_at: self.clock.now(), trace: TraceContext::current() };
            if self
                .requests
                .send(AnalyzeRequest { durability, shares, origin, reply })
                .await
                .is_err()
            {
                return gone();
            }
            response.await.unwrap_or_else(|_| gone())
        })
    }
}

/// The workload of each event, by batch.
type Workloads = Vec<Vec<u32>>;

/// Merges the batches of several sources by time, preserving the order within each source.
fn merge_by_time(mut queues: Vec<VecDeque<EventBatch>>) -> impl Iterator<Item = EventBatch> {
    let head =
        |(index, queue): (usize, &VecDeque<EventBatch>)| Some((queue.front()?.merge_time(), index));
    let mut heads: BTreeSet<_> = queues.iter().enumerate().filter_map(head).collect();
    std::iter::from_fn(move || {
        let (_, index) = heads.pop_first()?;
        let batch = queues[index].pop_front();
        heads.extend(head((index, &queues[index])));
        batch
    })
}

/// The timers of the dispatch loop. The first tick of each is immediate.
enum Timer {
    Checkpoint,
    Claim,
}

struct DispatchLoop {
    deps: EngineDeps,
    dispatcher: ShardDispatcher,
    names: SourceNames,
    sources: SourceTable,
    jobs: u64,
    /// The sources of dispatched jobs that await a barrier. While the disk is busy, several jobs
    /// share one (group commit). They never share a source, so their counts are independent.
    open: BTreeSet<Text>,
    /// The last job covered by a barrier.
    closed: u64,
    /// The epoch of each owned workload whose state is loaded.
    claimed: BTreeMap<u32, u64>,
    /// The last epoch in which this process owned each workload.
    owned: BTreeMap<u32, u64>,
}

impl DispatchLoop {
    async fn run(mut self, mut jobs: mpsc::Receiver<AnalyzeRequest>) -> Result<(), Error> {
        // Start change tracking before the first event.
        self.capture_changes().await?;
        let every = |period| {
            let mut timer = interval(period);
            timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
            timer
        };
        let (mut claim, mut checkpoint) =
            (every(CLAIM_INTERVAL), every(self.deps.checkpoint_interval));
        let mut recorded = self.deps.writer.subscribe();
        loop {
            let idle = *recorded.borrow_and_update() >= self.closed;
            if idle || self.open.len() >= MAX_JOBS_PER_COMMIT {
                self.send_barrier().await;
            }
            let next_timer = async {
                tokio::select! {
                    biased;
                    _ = checkpoint.tick() => Timer::Checkpoint,
                    _ = claim.tick() => Timer::Claim,
                }
            };
            tokio::select! {
                _ = recorded.changed(), if !self.open.is_empty() => {}
                request = jobs.recv() => match request {
                    Some(request) => self.handle_request(request).await?,
                    None => return Ok(()),
                },
                timer = next_timer => match timer {
                    Timer::Checkpoint => self.capture_changes().await?,
                    Timer::Claim => self.claim().await?,
                },
            }
        }
    }

    async fn send_barrier(&mut self) {
        if !std::mem::take(&mut self.open).is_empty() {
            self.closed = self.jobs;
            let number = self.jobs.to_le_bytes().to_vec();
            self.dispatcher.barrier(Arc::new(BTreeMap::from([(JOB_KEY.to_owned(), number)]))).await;
        }
    }

    async fn handle_request(
        &mut self,
        AnalyzeRequest { durability, shares, origin, reply }: AnalyzeRequest,
    ) -> Result<(), Error> {
        // The work proceeds even if the caller has gone away.
        let Some(admitted) = self.admit(durability, &shares).await? else {
            let _gone = reply.send(Admission::NotOwner);
            return Ok(());
        };
        // No barrier may be sent from here until all events of these jobs are dispatched.
        let (mut pending, mut queues) = (Vec::new(), Vec::new());
        for ((source, mut batches), (id, workloads)) in shares.into_iter().zip(admitted) {
            let range =
                batches.first().zip(batches.last()).map_or((0, 0), |(a, b)| (a.start, b.end));
            let (copies, workloads) =
                self.remove_duplicates((&source, range), durability, &mut batches, workloads)?;
            let (reply, done) = oneshot::channel();
            pending.push(done);
            if batches.is_empty() {
                self.deps.writer.enqueue_empty(CompletedJob { copies, durability, reply }).await;
                continue;
            }
            let events = batches.iter().zip(workloads).map(|(batch, workloads)| {
                let offsets = batch.events.iter().map(|event| event.position.offset);
                workloads.into_iter().zip(offsets).collect()
            });
            self.jobs += 1;
            if let Some(known) = self.sources.get_mut(&source) {
                known.job = self.jobs;
            }
            self.open.insert(source.clone());
            let job = Job {
                source,
                id,
                range,
                events: events.collect(),
                durability,
                copies,
                origin,
                reply,
            };
            self.deps.writer.register(self.jobs, job);
            let batch = |batch: OwnerBatch| EventBatch { source: id, ..batch.into_batch() };
            queues.push(batches.into_iter().map(batch).collect());
        }
        let _gone = reply.send(Admission::Accepted(pending));
        for batch in merge_by_time(queues) {
            self.dispatcher.dispatch(batch).await;
        }
        self.dispatcher.flush().await;
        Ok(())
    }

    /// Waits for the preconditions of analyzing `shares`. Returns each source's ID and the
    /// workloads of its events, or `None` unless this node holds leases for all of them.
    async fn admit(
        &mut self,
        durability: Durability,
        shares: &[Share],
    ) -> Result<Option<Vec<(SourceId, Workloads)>>, Error> {
        let mut admitted = Vec::new();
        for (source, batches) in shares {
            if self.open.contains(source) {
                self.send_barrier().await;
            }
            let id = self.source_id(source).await;
            let Some(workloads) = self.workloads(batches) else { return Ok(None) };
            if durability > Durability::Local && self.is_in_flight(source, batches, &workloads)? {
                // The copies needed are only known once the earlier verdicts are durable.
                let last = self.sources.get(source).map_or(0, |source| source.job);
                self.send_barrier().await;
                self.deps.writer.wait_recorded(last).await;
            }
            admitted.push((id, workloads));
        }
        // Load entity state before the first event. That can take seconds, so recheck ownership.
        self.claim().await?;
        let needed: BTreeSet<&u32> = admitted.iter().flat_map(|it| &it.1).flatten().collect();
        let leased = self.deps.view.leased_workloads();
        let is_still_owned =
            |w: &u32| leased.contains_key(w) && leased.get(w) == self.claimed.get(w);
        let all_owned = needed.into_iter().all(is_still_owned);
        Ok(all_owned.then_some(admitted))
    }

    /// Returns the local ID of a source, registering the source if necessary.
    async fn source_id(&mut self, name: &Text) -> SourceId {
        if let Some(known) = self.sources.get(name) {
            return known.id;
        }
        let id = match self.sources.evict_if_full() {
            Some(SourceState { id, job, .. }) => {
                // The evicted source's events need their name until they are recorded.
                self.send_barrier().await;
                self.deps.writer.wait_recorded(job).await;
                self.dispatcher.cross_shard.reset_source(id);
                self.names.rename(id, name.clone());
                id
            }
            None => self.names.add(name.clone()),
        };
        let source = SourceState { id, job: self.jobs, ..SourceState::default() };
        self.sources.insert(name.clone(), source);
        id
    }

    /// Returns the workload of each event, or `None` unless this node holds leases for all of them.
    fn workloads(&self, batches: &[OwnerBatch]) -> Option<Workloads> {
        let view = &self.deps.view;
        let shards = view.shards();
        let (mut leased, mut all) = (BTreeSet::new(), Vec::with_capacity(batches.len()));
        let mut known: BTreeMap<usize, u32> = BTreeMap::new();
        for batch in batches {
            let mut workloads = Vec::with_capacity(batch.events.len());
            for event in &batch.events {
                let shard = event.entity_id().shard(shards);
                let workload = match known.get(&shard) {
                    Some(workload) => *workload,
                    None => {
                        let owner = view.owner(shard).filter(|o| o.node == view.node_id())?;
                        known.insert(shard, owner.workload);
                        owner.workload
                    }
                };
                if leased.insert(workload) && !view.has_lease(workload) {
                    return None;
                }
                workloads.push(workload);
            }
            all.push(workloads);
        }
        Some(all)
    }
}
