//! The detection engine of a cluster node. It admits jobs one at a time and dispatches their events
//! to the shards. The verdict writer reports when their verdicts are durable.

mod again;
mod memory;
mod sources;

use super::carrying::Taken;
use super::checkpoints::Checkpoints;
use super::keeper::{JOB, Job, Judged, Keeper};
use super::ledger::Ledger;
use super::limits::{CLAIM_EVERY, JOBS, JOBS_TOGETHER, SOURCES};
use super::message::{Batch, Durability, Share};
use actors::observe::Directory;
use actors::service::queue;
use actors::supervise::Place;
use cluster::BoxFuture;
use cluster::fabric::Fabric;
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use pipeline::dispatcher::Dealer;
use pipeline::supervision_tree::{Parts, References};
use sources::{Source, Sources};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;
use threat::{EventBatch, SourceId, SourceNames, Text};
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Interval, MissedTickBehavior};

/// A request to analyze events that this node owns.
#[derive(Debug)]
pub struct Work {
    pub durability: Durability,
    /// The events, by source. Each share becomes one job.
    pub shares: Vec<Share>,
    pub tell: oneshot::Sender<Answer>,
}

/// The engine's decision on an [`AnalyzeRequest`].
#[derive(Debug)]
pub enum Answer {
    /// Analysis has started. Each receiver yields once its job is done, or has failed to reach the
    /// requested durability.
    Taken(Vec<oneshot::Receiver<Result<(), String>>>),
    /// This node does not hold a lease for all of the entities. Nothing was done.
    NotOwner,
    /// The request cannot be accepted.
    Refused(String),
}

/// A handle for submitting events to the engine.
#[derive(Clone, Debug)]
pub struct Engine {
    work: mpsc::Sender<Work>,
    pub directory: Directory,
}

/// The dependencies of an [`Engine`].
pub struct Making {
    /// The engine registers source names in `sources`.
    pub parts: Parts,
    pub keeper: Arc<Keeper>,
    pub ledger: Arc<Ledger>,
    /// The replicated findings.
    pub threats: Arc<Replication>,
    pub view: Arc<dyn ClusterView>,
    pub fabric: Arc<Fabric>,
    pub checkpoints: Arc<Checkpoints>,
    /// The interval between entity state checkpoints.
    pub checkpoint_every: Duration,
    /// Receives the captured entity state.
    pub taken: mpsc::Sender<Taken>,
}

/// The reason the engine stopped.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The actors failed to start, or a failure escalated.
    #[error("detection ended: {0}")]
    Ended(String),
    /// The store failed.
    #[error(transparent)]
    Store(#[from] store::Error),
}

impl Engine {
    /// Creates an engine and its dispatch loop. The loop runs until it fails or all handles are
    /// dropped.
    pub fn new(
        making: Making,
        actors: &References,
    ) -> (Self, impl Future<Output = Result<(), Error>> + Send + use<>) {
        let (work, jobs) = mpsc::channel(JOBS);
        let (shards, threats) = (actors.dealt_to.clone(), actors.threats.clone());
        let (models, clock) = (making.parts.models.clone(), Arc::clone(&making.parts.clock));
        let rules = Arc::clone(&making.parts.rules);
        let dealing = Dealing {
            dealer: Dealer::new(shards, threats, models, rules, false, clock),
            names: making.parts.sources.clone(),
            making,
            sources: Sources::new(SOURCES),
            jobs: 0,
            open: BTreeSet::new(),
            closed: 0,
            claimed: BTreeMap::new(),
            owned: BTreeMap::new(),
        };
        (Self { work, directory: actors.directory.clone() }, dealing.run(jobs))
    }

    /// Returns a hook that reports the length of the request queue.
    pub fn waiting(&self) -> impl Fn(&Place) + Send + Sync + use<> {
        queue(&self.work)
    }

    /// Submits events for analysis, waiting while the queue is full.
    pub fn offer(&self, durability: Durability, shares: Vec<Share>) -> BoxFuture<'_, Answer> {
        Box::pin(async move {
            let gone = || Answer::Refused("this node is about to end".into());
            let (tell, told) = oneshot::channel();
            if self.work.send(Work { durability, shares, tell }).await.is_err() {
                return gone();
            }
            told.await.unwrap_or_else(|_| gone())
        })
    }
}

/// The next step of the dispatch loop.
enum Due {
    Work(Work),
    /// Check for newly owned workloads.
    Claim,
    /// Capture changed entity state.
    Checkpoint,
}

/// The periodic timers of the dispatch loop.
struct Timers {
    claim: Interval,
    checkpoint: Interval,
}

impl Timers {
    fn new(checkpoint_every: Duration) -> Self {
        let every = |pause| {
            let mut timer = tokio::time::interval(pause);
            timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
            timer
        };
        Self { claim: every(CLAIM_EVERY), checkpoint: every(checkpoint_every) }
    }

    /// Waits for the next timer. The first tick of each is immediate.
    async fn next(&mut self) -> Due {
        tokio::select! {
            biased;
            _ = self.checkpoint.tick() => Due::Checkpoint,
            _ = self.claim.tick() => Due::Claim,
        }
    }
}

/// The workload of each event, by batch.
type Workloads = Vec<Vec<u32>>;

/// Merges the batches of several sources by time, preserving the order within each source.
fn merged(mut queues: Vec<VecDeque<EventBatch>>) -> impl Iterator<Item = EventBatch> {
    let head =
        |(place, queue): (usize, &VecDeque<EventBatch>)| Some((queue.front()?.begins(), place));
    let mut heads: BTreeSet<_> = queues.iter().enumerate().filter_map(head).collect();
    std::iter::from_fn(move || {
        let (_, place) = heads.pop_first()?;
        let batch = queues[place].pop_front();
        heads.extend(head((place, &queues[place])));
        batch
    })
}

struct Dealing {
    making: Making,
    dealer: Dealer,
    names: SourceNames,
    sources: Sources,
    jobs: u64,
    /// The sources of dispatched jobs that await a barrier. While the disk is busy, several jobs
    /// share one barrier (group commit). They never share a source, so their counts are
    /// independent.
    open: BTreeSet<Text>,
    /// The last job covered by a barrier.
    closed: u64,
    /// The epoch of each owned workload whose state is loaded.
    claimed: BTreeMap<u32, u64>,
    /// The last epoch in which this process owned each workload.
    owned: BTreeMap<u32, u64>,
}

impl Dealing {
    async fn run(mut self, mut jobs: mpsc::Receiver<Work>) -> Result<(), Error> {
        // Start change tracking before the first event.
        self.take().await?;
        let mut timers = Timers::new(self.making.checkpoint_every);
        let mut recorded = self.making.keeper.recordings();
        loop {
            let idle = *recorded.borrow_and_update() >= self.closed;
            if idle || self.open.len() >= JOBS_TOGETHER {
                self.close().await;
            }
            let due = tokio::select! {
                _ = recorded.changed(), if !self.open.is_empty() => continue,
                work = jobs.recv() => match work {
                    Some(work) => Due::Work(work),
                    None => return Ok(()),
                },
                due = timers.next() => due,
            };
            self.due(due).await?;
        }
    }

    /// Sends a barrier for the open jobs, if there are any.
    async fn close(&mut self) {
        if !std::mem::take(&mut self.open).is_empty() {
            self.closed = self.jobs;
            let number = self.jobs.to_le_bytes().to_vec();
            self.dealer.barrier(Arc::new(BTreeMap::from([(JOB.to_owned(), number)]))).await;
        }
    }

    async fn due(&mut self, due: Due) -> Result<(), Error> {
        match due {
            Due::Work(work) => self.work(work).await,
            Due::Claim => self.claim().await,
            Due::Checkpoint => self.take().await,
        }
    }

    async fn work(&mut self, Work { durability, shares, tell }: Work) -> Result<(), Error> {
        // The work proceeds even if the caller has gone away.
        let Some(admitted) = self.admit(durability, &shares).await? else {
            let _gone = tell.send(Answer::NotOwner);
            return Ok(());
        };
        // No barrier may be sent from here until all events of these jobs are dispatched.
        let (mut doing, mut queues) = (Vec::new(), Vec::new());
        for ((source, mut batches), (id, workloads)) in shares.into_iter().zip(admitted) {
            let range =
                batches.first().zip(batches.last()).map_or((0, 0), |(a, b)| (a.start, b.end));
            let (copies, workloads) =
                self.leave_out((&source, range), durability, &mut batches, workloads)?;
            let (tell, done) = oneshot::channel();
            doing.push(done);
            if batches.is_empty() {
                self.making.keeper.follow(Judged { copies, durability, tell }).await;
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
            let job = Job { source, id, range, events: events.collect(), durability, copies, tell };
            self.making.keeper.expect(self.jobs, job);
            let batch = |batch: Batch| EventBatch { source: id, ..batch.into_batch() };
            queues.push(batches.into_iter().map(batch).collect());
        }
        let _gone = tell.send(Answer::Taken(doing));
        for batch in merged(queues) {
            self.dealer.deal(batch).await;
        }
        self.dealer.flush().await;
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
                self.close().await;
            }
            let id = self.source(source).await;
            let Some(workloads) = self.workloads(batches) else { return Ok(None) };
            if durability > Durability::Local && self.is_under_way(source, batches, &workloads)? {
                // The copies needed are only known once the earlier verdicts are durable.
                let last = self.sources.get(source).map_or(0, |source| source.job);
                self.close().await;
                self.making.keeper.recorded(last).await;
            }
            admitted.push((id, workloads));
        }
        // Load a workload's entity state before its first event. That can take seconds, so check
        // ownership again afterwards.
        self.claim().await?;
        let judged: BTreeSet<&u32> = admitted.iter().flat_map(|it| &it.1).flatten().collect();
        let acting = self.making.view.acting();
        let stays = |w: &u32| acting.contains_key(w) && acting.get(w) == self.claimed.get(w);
        let all_stay = judged.into_iter().all(stays);
        Ok(all_stay.then_some(admitted))
    }

    /// Returns the local ID of a source, registering the source if necessary.
    async fn source(&mut self, name: &Text) -> SourceId {
        if let Some(known) = self.sources.get(name) {
            return known.id;
        }
        let id = match self.sources.make_room() {
            Some(Source { id, job, .. }) => {
                // The evicted source's events need their name until they are recorded.
                self.close().await;
                self.making.keeper.recorded(job).await;
                self.dealer.surroundings.forget(id);
                self.names.rename(id, name.clone());
                id
            }
            None => self.names.add(name.clone()),
        };
        let source = Source { id, job: self.jobs, ..Source::default() };
        self.sources.add(name.clone(), source);
        id
    }

    /// Returns the workload of each event, or `None` unless this node holds leases for all of them.
    fn workloads(&self, batches: &[Batch]) -> Option<Workloads> {
        let view = &self.making.view;
        let shards = view.shards();
        let (mut acts, mut all) = (BTreeSet::new(), Vec::with_capacity(batches.len()));
        let mut known: BTreeMap<usize, u32> = BTreeMap::new();
        for batch in batches {
            let mut workloads = Vec::with_capacity(batch.events.len());
            for event in &batch.events {
                let shard = event.entity_id().shard(shards);
                let workload = match known.get(&shard) {
                    Some(workload) => *workload,
                    None => {
                        let owner = view.owner(shard).filter(|o| o.node == view.me());
                        let workload = owner?.workload;
                        known.insert(shard, workload);
                        workload
                    }
                };
                if !acts.contains(&workload) {
                    if !view.acts(workload) {
                        return None;
                    }
                    acts.insert(workload);
                }
                workloads.push(workload);
            }
            all.push(workloads);
        }
        Some(all)
    }
}
