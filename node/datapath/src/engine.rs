//! The detection of a node of a cluster: takes jobs one after the other, deals their events to its
//! shards, and lets the keeper say when their verdicts are on disk.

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

/// Events that this node owns.
#[derive(Debug)]
pub struct Work {
    /// What its sender wants.
    pub durability: Durability,
    /// The events of one source or of several, each of which becomes a job.
    pub shares: Vec<Share>,
    /// Tells the sender.
    pub tell: oneshot::Sender<Answer>,
}

/// What a sender hears.
#[derive(Debug)]
pub enum Answer {
    /// It is being judged; these say when a job is done, or why it is not as durable as was asked.
    Taken(Vec<oneshot::Receiver<Result<(), String>>>),
    /// This node may not act for all of the entities now; nothing was done.
    NotOwner,
    /// It cannot be taken.
    Refused(String),
}

/// Takes work.
#[derive(Clone, Debug)]
pub struct Engine {
    work: mpsc::Sender<Work>,
    /// Where its actors are listed.
    pub directory: Directory,
}

/// What an engine is made of.
pub struct Making {
    /// The actors' parts; `sources` is what the engine adds names to.
    pub parts: Parts,
    /// Keeps what is judged.
    pub keeper: Arc<Keeper>,
    /// What has a verdict.
    pub ledger: Arc<Ledger>,
    /// The threats that all nodes share.
    pub threats: Arc<Replication>,
    /// The cluster.
    pub view: Arc<dyn ClusterView>,
    /// The way to other nodes.
    pub fabric: Arc<Fabric>,
    /// What is remembered of entities, on disk.
    pub checkpoints: Arc<Checkpoints>,
    /// How often what changed of them is taken.
    pub checkpoint_every: Duration,
    /// Where that goes.
    pub taken: mpsc::Sender<Taken>,
}

/// Why an engine ended.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// Its actors did not start, or gave up.
    #[error("detection ended: {0}")]
    Ended(String),
    /// Its disk failed.
    #[error(transparent)]
    Store(#[from] store::Error),
}

impl Engine {
    /// An engine for these actors. The future that is given back deals to them once they run; it
    /// ends with an error, or when all handles to the engine are gone.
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

    /// Shows how much waits to be dealt.
    pub fn waiting(&self) -> impl Fn(&Place) + Send + Sync + use<> {
        queue(&self.work)
    }

    /// Offers work; waits while there is much.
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

/// What is to be done next.
enum Due {
    Work(Work),
    /// Look which workloads are owned.
    Claim,
    /// Take what changed of entities.
    Checkpoint,
}

/// What is due without being asked for.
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

    /// The first of each is due at once.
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

/// The batches of several sources by time, those of each in its own order.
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
    /// Sources of the jobs that are dealt and wait for a barrier. One barrier is for several jobs
    /// while the disk is busy with those before; none of them share a source, so that what counts
    /// of one does not depend on another.
    open: BTreeSet<Text>,
    /// The last job that has a barrier.
    closed: u64,
    /// Workloads that are owned, with the epoch: their state is here.
    claimed: BTreeMap<u32, u64>,
    /// The last epoch under which each workload was owned by this process.
    owned: BTreeMap<u32, u64>,
}

impl Dealing {
    async fn run(mut self, mut jobs: mpsc::Receiver<Work>) -> Result<(), Error> {
        // Before the first event, so that all changes are noted.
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

    /// Has the jobs recorded that are dealt.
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
        // Whoever asked may be gone; the work is done all the same.
        let Some(admitted) = self.admit(durability, &shares).await? else {
            let _gone = tell.send(Answer::NotOwner);
            return Ok(());
        };
        // No barrier from here on, until all events of the jobs are dealt.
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

    /// Waits for all that has to be done before these events are judged. Gives the id of each
    /// source with the workloads of its events, if this node may act for all of them then.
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
                // Which copies it needs is known when its verdicts are on disk.
                let last = self.sources.get(source).map_or(0, |source| source.job);
                self.close().await;
                self.making.keeper.recorded(last).await;
            }
            admitted.push((id, workloads));
        }
        // Before the first event of a workload is judged, what was known of its entities is here.
        // To have it may take seconds, in which another node may have become the owner.
        self.claim().await?;
        let judged: BTreeSet<&u32> = admitted.iter().flat_map(|it| &it.1).flatten().collect();
        let acting = self.making.view.acting();
        let stays = |w: &u32| acting.contains_key(w) && acting.get(w) == self.claimed.get(w);
        let all_stay = judged.into_iter().all(stays);
        Ok(all_stay.then_some(admitted))
    }

    /// What events of a source bear here.
    async fn source(&mut self, name: &Text) -> SourceId {
        if let Some(known) = self.sources.get(name) {
            return known.id;
        }
        let id = match self.sources.make_room() {
            Some(Source { id, job, .. }) => {
                // Until then its events are told by their source's name.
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

    /// The workload of each event, if this node may act for all of them now.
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
