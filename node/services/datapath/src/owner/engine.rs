//! The detection engine of a cluster node. It admits jobs one at a time and dispatches their events
//! to the shards. The verdict writer reports when their verdicts are durable.
//!
//! A request's *target* is the site of its events. A node *claims* a workload by loading its entity
//! state, and admits its events only afterwards.

mod dedup;
mod entity_state;
mod idle;
mod load;
mod progress;
mod proposals;
mod queues;
mod sources;

pub use load::NodeCapacity;
pub use progress::{Progress, Results};

use crate::limits::{
    CLAIM_INTERVAL, LIVE_PRIORITY, LOAD_INTERVAL, MAX_JOBS_PER_COMMIT, MAX_QUEUED_JOBS,
    MAX_TRACKED_SOURCES,
};
use crate::owner::identity::IdentitySite;
use crate::owner::merge::merge_by_time;
use crate::owner::ordering;
use crate::protocol::message::{CopiedBatch, Durability, OwnerBatch, Share, SiteTarget};
use crate::protocol::priority::{Priority, PriorityReceiver};
use crate::protocol::sorted;
use crate::recovery::checkpoint_replication::StateDelta;
use crate::recovery::checkpoints::CheckpointStore;
use crate::recovery::job::{Assignment, CountedEvent, Job, JobOrigin};
use crate::recovery::layout::Layout;
use crate::recovery::ledger::{Ledger, WHOLE_SOURCE, entity_slice};
use crate::recovery::verdict_writer::{CompletedJob, JOB_KEY, VerdictWriter};
use actors::mailbox::MailboxMetrics;
use actors::observe::Directory;
use actors::ports::Clock;
use actors::service::observe_work;
use actors::supervise::ChildContext;
use cluster::BoxFuture;
use cluster::replication::Replication;
use cluster::topology::ClusterView;
use cluster::trace::TraceContext;
use cluster::transport::Transport;
use domain::batch::merge_time;
use domain::{SiteId, SourceId, SourceNames, Text, lock};
use entity_state::LoadedState;
use idle::BusySites;
use load::LoadMeter;
use parsers::RecentRecords;
use pipeline::dispatcher::ShardDispatcher;
use pipeline::supervision_tree::{ActorHandles, PipelineDeps};
use proposals::AddressSamples;
use queues::{QueuedBatch, SourceQueue, copies_queue, own_queue};
use sources::{SourceState, SourceTable};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;
use tokio::time::{Interval, MissedTickBehavior, interval};

/// A request to analyze events that this node owns.
#[derive(Debug)]
pub struct AnalyzeRequest {
    pub work: Assignment,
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
    /// This node does not own all of the events, or is still loading their state. Nothing was done.
    NotOwner,
    Refused(String),
}

/// A handle for submitting events to the engine.
#[derive(Clone, Debug)]
pub struct Engine {
    requests: mpsc::Sender<AnalyzeRequest>,
    high_priority_requests: mpsc::Sender<AnalyzeRequest>,
    saves: mpsc::Sender<oneshot::Sender<()>>,
    pub high_priority_total: Arc<AtomicU64>,
    pub directory: Directory,
    pub clock: Arc<dyn Clock>,
    /// The number of events that were skipped because they repeat a record of another request.
    pub repeats: Arc<AtomicU64>,
    /// The advice to divide those of this node's sites that near its capacity.
    pub proposals: Arc<Mutex<Vec<String>>>,
    pub progress: Arc<Mutex<Progress>>,
}

#[derive(Clone)]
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
    pub identity: Arc<IdentitySite>,
    pub capacity: NodeCapacity,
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
        let (requests, normal) = mpsc::channel(MAX_QUEUED_JOBS);
        let (high_priority_requests, high) = mpsc::channel(MAX_QUEUED_JOBS);
        let (saves, save_requests) = mpsc::channel(1);
        let shards = actors.shard_inputs.clone();
        let findings = actors.findings.clone();
        let models = deps.pipeline.models.clone();
        let clock = Arc::clone(&deps.pipeline.clock);
        let rules = Arc::clone(&deps.pipeline.rules);
        let networks = Arc::clone(&deps.pipeline.internal_networks);
        // `dispatch` decides this for each request.
        let wait_for_models = false;
        let mut dispatcher = ShardDispatcher::new(
            shards,
            findings,
            models,
            rules,
            networks,
            wait_for_models,
            clock.clone(),
        );
        dispatcher.cross_shard = features::CrossShardState::within(deps.pipeline.memory);

        let repeats = Arc::default();
        let proposals = Arc::default();
        let progress = Arc::default();
        let dispatch_loop = DispatchLoop {
            dispatcher,
            names: deps.pipeline.sources.clone(),
            load: LoadMeter::new(deps.capacity, clock.now()),
            deps,
            sources: SourceTable::new(MAX_TRACKED_SOURCES),
            recent: BTreeMap::new(),
            recent_copies: BTreeMap::new(),
            repeats: Arc::clone(&repeats),
            jobs: 0,
            busy_sites: BusySites::default(),
            samples: AddressSamples::default(),
            proposals: Arc::clone(&proposals),
            progress: Arc::clone(&progress),
            live_until: Duration::ZERO,
            erased: 0,
            open: BTreeSet::new(),
            closed: 0,
            loading: JoinSet::new(),
            requested: BTreeSet::new(),
            owned: BTreeMap::new(),
        };

        let engine = Self {
            requests,
            high_priority_requests,
            saves,
            high_priority_total: Arc::default(),
            directory: actors.directory.clone(),
            clock,
            repeats,
            proposals,
            progress,
        };
        (engine, dispatch_loop.run(PriorityReceiver::new(high, normal), save_requests))
    }

    /// Stores what detection has learned since the last checkpoint.
    pub async fn save_state(&self) {
        let (waiter, saved) = oneshot::channel();
        if self.saves.send(waiter).await.is_ok() {
            let _dropped = saved.await;
        }
    }

    pub fn queue_gauge(&self) -> impl Fn(&ChildContext) + Send + Sync + use<> {
        // The senders are weak, because the loop ends when the last strong one is dropped.
        let queues = [self.requests.downgrade(), self.high_priority_requests.downgrade()];
        observe_work(move || {
            let open = queues.iter().filter_map(mpsc::WeakSender::upgrade);
            let depth = open.map(|queue| queue.max_capacity() - queue.capacity()).sum();
            MailboxMetrics { depth, ..MailboxMetrics::default() }
        })
    }

    /// Submits events for analysis, waiting while the queue is full.
    pub fn submit(
        &self,
        work: Assignment,
        durability: Durability,
        shares: Vec<Share>,
    ) -> BoxFuture<'_, Admission> {
        Box::pin(async move {
            let gone = || Admission::Refused("this node is shutting down".into());
            let (reply, response) = oneshot::channel();
            let origin =
                JobOrigin { received_at: self.clock.now(), trace: TraceContext::current() };
            let is_high = work.target.priority == Priority::High;
            lock(&self.progress).arrivals.insert(work.target.workload, origin.received_at);
            let request = AnalyzeRequest { work, durability, shares, origin, reply };

            self.high_priority_total.fetch_add(u64::from(is_high), Ordering::Relaxed);
            let queue = if is_high { &self.high_priority_requests } else { &self.requests };
            if queue.send(request).await.is_err() {
                return gone();
            }
            response.await.unwrap_or_else(|_| gone())
        })
    }
}

/// The settings that the jobs of one request have in common.
struct AdmittedRequest<'a> {
    work: &'a Assignment,
    durability: Durability,
    origin: JobOrigin,
    /// Whether the request has several sources.
    is_merged: bool,
}

impl AdmittedRequest<'_> {
    /// A site's ID is its workload.
    const fn site(&self) -> SiteId {
        SiteId(self.work.target.workload as u16)
    }
}

/// Takes a request's copies, by source. A source with only copies gets an empty share, whose job
/// completes once their findings are stored.
fn take_copies(work: &mut Assignment, shares: &mut Vec<Share>) -> BTreeMap<Text, Vec<CopiedBatch>> {
    let logs = work.copies.take().unwrap_or_default();
    for log in &logs {
        if shares.iter().all(|(source, _)| *source != log.source) {
            shares.push((log.source.clone(), Vec::new()));
        }
    }
    logs.into_iter().map(|log| (log.source, log.batches)).collect()
}

/// Returns the offsets that consecutive batches span.
pub(crate) fn source_range(batches: &[OwnerBatch]) -> Range<u64> {
    match (batches.first(), batches.last()) {
        (Some(first), Some(last)) => first.start..last.end,
        _ => 0..0,
    }
}

/// The timers of the dispatch loop. The first tick of each is immediate.
enum Timer {
    Checkpoint,
    Claim,
    Load,
}

/// Returns a timer that does not make up for missed ticks.
fn every(period: Duration) -> Interval {
    let mut timer = interval(period);
    timer.set_missed_tick_behavior(MissedTickBehavior::Delay);
    timer
}

struct DispatchLoop {
    deps: EngineDeps,
    dispatcher: ShardDispatcher,
    names: SourceNames,
    sources: SourceTable,
    /// The records that each site has dispatched. Remembering them any earlier would make the retry
    /// of a refused request look like a repeat.
    recent: BTreeMap<SiteId, RecentRecords>,
    /// The same for the copies of logons. They must not make the logon itself look like a repeat.
    recent_copies: BTreeMap<SiteId, RecentRecords>,
    repeats: Arc<AtomicU64>,
    /// The number of the latest job.
    jobs: u64,
    busy_sites: BusySites,
    /// The sources of dispatched jobs that await a barrier. While the disk is busy, several jobs
    /// share one barrier (group commit). They never share a source, so their counts are
    /// independent.
    open: BTreeSet<Text>,
    /// The last job covered by a barrier.
    closed: u64,
    /// The checkpoints that are being fetched and read, while other sites continue.
    loading: JoinSet<Result<LoadedState, Error>>,
    /// The workloads in `loading`.
    requested: BTreeSet<u32>,
    /// The epoch of each workload for which this process has last loaded its state.
    owned: BTreeMap<u32, u64>,
    load: LoadMeter,
    samples: AddressSamples,
    proposals: Arc<Mutex<Vec<String>>>,
    progress: Arc<Mutex<Progress>>,
    /// The time until which live events take priority over waiting for models.
    live_until: Duration,
    /// The digest of the erasures that were last applied to the state in memory.
    erased: u64,
}

impl DispatchLoop {
    async fn run(
        mut self,
        mut jobs: PriorityReceiver<AnalyzeRequest>,
        mut saves: mpsc::Receiver<oneshot::Sender<()>>,
    ) -> Result<(), Error> {
        // Start change tracking before the first event.
        self.capture_changes().await;

        let mut claim = every(CLAIM_INTERVAL);
        let mut checkpoint = every(self.deps.checkpoint_interval);
        let mut load = every(LOAD_INTERVAL);
        let mut recorded = self.deps.writer.subscribe();

        loop {
            let is_writer_idle = *recorded.borrow_and_update() >= self.closed;
            if is_writer_idle || self.open.len() >= MAX_JOBS_PER_COMMIT {
                self.send_barrier().await;
            }

            let next_timer = async {
                tokio::select! {
                    biased;
                    _ = checkpoint.tick() => Timer::Checkpoint,
                    _ = claim.tick() => Timer::Claim,
                    _ = load.tick() => Timer::Load,
                }
            };
            tokio::select! {
                // Wake up when the writer finishes a commit, to send the next barrier.
                _ = recorded.changed(), if !self.open.is_empty() => {}
                request = jobs.recv() => match request {
                    Some(request) => {
                        self.handle_request(request).await?;
                        lock(&self.progress).has_dealt = true;
                    }
                    None => return Ok(()),
                },
                timer = next_timer => match timer {
                    Timer::Checkpoint => self.capture_changes().await,
                    Timer::Claim => {
                        self.forget_erased().await;
                        self.claim();
                        self.report_idle_sites(*recorded.borrow());
                    }
                    Timer::Load => {
                        let load = self.load.measure(self.deps.pipeline.clock.now());
                        *lock(&self.proposals) = self.samples.propose(&load, &*self.deps.view);
                        self.deps.view.report_load(load);
                    }
                },
                Some(waiter) = saves.recv() => self.capture_last_changes(waiter).await,
                Some(loaded) = self.loading.join_next() => {
                    let loaded = loaded.map_err(|error| Error::Terminated(error.to_string()))??;
                    self.restore(loaded).await;
                }
            }
        }
    }

    fn report_idle_sites(&mut self, recorded: u64) {
        for site in self.busy_sites.take_idle(recorded, self.deps.pipeline.clock.now()) {
            self.dispatcher.report_idle(site, self.deps.view.is_assigned(site.0.into()));
        }
    }

    /// Has the open jobs committed together, if there are any.
    async fn send_barrier(&mut self) {
        if !self.open.is_empty() {
            self.open.clear();
            self.closed = self.jobs;
            let number = self.jobs.to_le_bytes().to_vec();
            self.dispatcher.barrier(Arc::new(BTreeMap::from([(JOB_KEY.to_owned(), number)]))).await;
        }
    }

    /// Turns each share of a request into a job, and dispatches the events that are new.
    async fn handle_request(&mut self, request: AnalyzeRequest) -> Result<(), Error> {
        let AnalyzeRequest { mut work, durability, mut shares, origin, reply } = request;
        let division = work.passing_division();
        let mut copies = take_copies(&mut work, &mut shares);

        // The work proceeds even if the caller has gone away.
        let Some(ids) = self.admit(work.target, durability, &shares).await? else {
            let _gone = reply.send(Admission::NotOwner);
            return Ok(());
        };

        // No barrier may be sent from here until all events of these jobs are dispatched, because
        // it would complete the jobs without them.
        let is_merged = shares.len() > 1;
        let request = AdmittedRequest { work: &work, durability, origin, is_merged };
        let mut pending = Vec::new();
        let mut queues = Vec::new();
        for (share, id) in shares.into_iter().zip(ids) {
            let (source, _) = &share;
            let copies = copies.remove(source).unwrap_or_default();
            pending.push(self.start_job(&request, share, id, copies, &mut queues).await?);
        }

        let _gone = reply.send(Admission::Accepted(pending));
        self.dispatcher.set_division(request.site(), division);
        self.dispatch(request.site(), work.target.is_replay, queues).await;
        Ok(())
    }

    /// Registers the job for one source, and adds its new events and `copies` to `queues`. Returns
    /// the receiver of the job's result.
    async fn start_job(
        &mut self,
        request: &AdmittedRequest<'_>,
        (source, mut batches): Share,
        id: SourceId,
        mut copies: Vec<CopiedBatch>,
        queues: &mut Vec<SourceQueue>,
    ) -> Result<oneshot::Receiver<Result<(), String>>, Error> {
        let &AdmittedRequest { work, durability, origin, is_merged } = request;
        let site = request.site();
        let range = source_range(&batches);
        if work.layout().is_some_and(Layout::is_linked) {
            self.remove_duplicate_copies(work.target, &source, range.end, &mut copies)?;
        }

        // `scope` tells findings how to count this range. `earlier` holds the results of retried
        // events, which are replicated again because that may be what failed.
        let scope =
            if batches.is_empty() { None } else { self.count_scope(work, &source, &range)? };
        let earlier =
            self.remove_duplicates(work.target, &source, &range, durability, &mut batches)?;

        let (reply, done) = oneshot::channel();
        if batches.is_empty() && copies.is_empty() {
            let completed = CompletedJob { copies: earlier, durability, reply };
            self.deps.writer.enqueue_empty(completed).await;
            return Ok(done);
        }

        // The sender of a replay has sorted its files as `detect` does.
        if !work.target.is_replay {
            ordering::sort(&mut batches, is_merged || !copies.is_empty());
            copies.sort_by_cached_key(|batch| merge_time(&batch.events));
        }
        let events = self.count_slices(&batches, work.target.slice);
        // The events of a sorted stream are counted by their offsets in the stream, but are
        // analyzed with those in the original log.
        if sorted::is_sorted_stream(&source) {
            batches.iter_mut().for_each(sorted::restore_offsets);
        }
        let has_copies = !copies.is_empty();
        queues.push(own_queue(site, id, batches));
        queues.push(copies_queue(site, id, &source, copies));

        self.register(Job {
            site,
            source,
            id,
            range,
            events,
            slice: work.target.slice,
            scope,
            _layout: work.part.as_ref().map(|(layout, _)| Arc::clone(layout)),
            has_copies,
            durability,
            copies: earlier,
            origin,
            reply,
        });
        Ok(done)
    }

    /// Gives a job the next number, and hands it to the writer.
    fn register(&mut self, job: Job) {
        self.jobs += 1;
        if let Some(known) = self.sources.get_mut(&job.source) {
            known.job = self.jobs;
        }
        self.open.insert(job.source.clone());
        self.deps.writer.register(self.jobs, job);
    }

    /// Dispatches the batches of several sources in time order.
    async fn dispatch(&mut self, site: SiteId, is_replay: bool, queues: Vec<SourceQueue>) {
        let now = self.deps.pipeline.clock.now();
        // A replay of finished files waits for models in training, so that its result does not
        // depend on timing. That would delay live events too, so they suspend it for a while.
        if !is_replay {
            self.live_until = now + LIVE_PRIORITY;
        }
        self.dispatcher.wait_for_models = now >= self.live_until;

        for queued in merge_by_time(queues, QueuedBatch::merge_time) {
            match queued {
                QueuedBatch::Own(batch, global) => {
                    self.load.record(site, batch.events.len());
                    self.samples.record(site, &batch.events);
                    self.dispatcher.dispatch_with(batch, &global).await;
                }
                QueuedBatch::Copies(batch, matches) => {
                    self.dispatcher.dispatch_copies(batch, matches);
                }
            }
        }
        self.dispatcher.flush().await;
        self.busy_sites.record(site, self.jobs, is_replay, self.deps.pipeline.clock.now());
    }

    /// Returns the slice in which findings count each event, and its offset. Stored counters are
    /// keyed by the slice of the entity, unless the event belongs to a division.
    fn count_slices(&self, batches: &[OwnerBatch], slice: u32) -> Vec<Vec<CountedEvent>> {
        let shards = self.deps.view.shards();
        let counted = |event: &domain::Event| CountedEvent {
            slice: if slice == WHOLE_SOURCE { entity_slice(event, shards) } else { slice },
            offset: event.position.offset,
        };
        batches.iter().map(|batch| batch.events.iter().map(counted).collect()).collect()
    }

    /// Waits for the preconditions of analyzing `shares`. Returns each source's ID, or `None`
    /// unless this node owns the target and has its state.
    async fn admit(
        &mut self,
        target: SiteTarget,
        durability: Durability,
        shares: &[Share],
    ) -> Result<Option<Vec<SourceId>>, Error> {
        let mut ids = Vec::new();
        for (source, batches) in shares {
            if self.open.contains(source) {
                self.send_barrier().await;
            }
            ids.push(self.source_id(source).await);

            if durability > Durability::Local && self.is_in_flight(source, target.slice, batches)? {
                // A retry must replicate the first attempt's verdicts, so wait until they exist.
                let last = self.sources.get(source).map_or(0, |source| source.job);
                self.send_barrier().await;
                self.deps.writer.wait_recorded(last).await;
            }
        }

        self.claim();
        // The state must have been loaded for the epoch in which this node owns the workload.
        let epoch = self.deps.view.analysis_epochs().get(&target.workload).copied();
        let is_ready = epoch.is_some() && epoch.as_ref() == self.owned.get(&target.workload);
        Ok(is_ready.then_some(ids))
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
                self.names.rename(id, sorted::log_name(name).into());
                id
            }
            None => self.names.add(sorted::log_name(name).into()),
        };

        let source = SourceState { id, job: self.jobs, ..SourceState::default() };
        self.sources.insert(name.clone(), source);
        id
    }
}
