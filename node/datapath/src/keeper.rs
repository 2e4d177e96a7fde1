//! Persists the results of analysis: findings, examples and the [`ledger`](super::ledger).

use super::ledger::Ledger;
use super::message::{Copies, Durability};
use super::sharing::{self, Found};
use actors::detection::recorder::{Accounted, Record, Recorder};
use actors::ports::{BoxFuture, Clock, Error, Threads};
use cluster::replication::{self, Replication};
use cluster::topology::ClusterView;
use pipeline::adapters::output::Output;
use pipeline::recorder::{Commits, Hours, Reporting, sinks};
use regions::threats::{self, Said, Status};
use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use threat::{Classification, SourceId, Text, Threat};
use tokio::sync::{mpsc, oneshot, watch};

/// The time for which events may still be in flight when a finding is closed, in seconds.
const ON_THE_WAY: f64 = 60.0;

/// The checkpoint key that holds the last job of a record.
pub const JOB: &str = "job";

/// A job that awaits its verdicts.
#[derive(Debug)]
pub struct Job {
    pub source: Text,
    /// The node-local ID of the source.
    pub id: SourceId,
    /// The source range. The job holds all events in it that this node owns.
    pub range: (u64, u64),
    /// The workload and source offset of each dispatched event, by batch.
    pub events: Vec<Vec<(u32, u64)>>,
    pub durability: Durability,
    /// Earlier results for retried events, whose replication may have failed.
    pub copies: Copies,
    pub tell: oneshot::Sender<Result<(), String>>,
}

/// A job whose verdicts are durable on this node.
#[derive(Debug)]
pub struct Judged {
    /// The data to replicate.
    pub copies: Copies,
    pub durability: Durability,
    pub tell: oneshot::Sender<Result<(), String>>,
}

/// Commits the output of the findings actor on a cluster node and completes the jobs.
pub struct Keeper {
    ledger: Arc<Ledger>,
    threats: Arc<Replication>,
    state: Mutex<State>,
    judged: mpsc::Sender<Judged>,
    threads: Threads,
    /// The last job whose verdicts are durable.
    recorded: watch::Sender<u64>,
    /// The number of events with durable verdicts.
    events: AtomicU64,
}

struct State {
    commits: Commits,
    /// Dispatched jobs, each with the empty jobs queued behind it.
    jobs: BTreeMap<u64, (Job, Vec<Judged>)>,
}

impl Keeper {
    /// Creates a writer that commits to the ledger's store, writes findings to `output` and sends
    /// durable jobs to `completed`.
    pub fn new(
        ledger: Arc<Ledger>,
        threats: Arc<Replication>,
        view: Arc<dyn ClusterView>,
        output: Option<Output>,
        judged: mpsc::Sender<Judged>,
        (threads, clock): (Threads, Arc<dyn Clock>),
    ) -> Self {
        let hours = Hours { node: view.me(), region: view.region(), clock: Some(clock) };
        let commits = Commits::new(Reporting::AsTheyCome, sinks(output), hours);
        let state = State { commits, jobs: BTreeMap::new() };
        let recorded = watch::Sender::new(0);
        let (state, events) = (Mutex::new(state), AtomicU64::new(0));
        Self { ledger, threats, state, judged, threads, recorded, events }
    }

    /// Returns the number of events analyzed since startup.
    pub fn judged(&self) -> u64 {
        self.events.load(Relaxed)
    }

    /// Restores the findings that an earlier process reported.
    pub fn resume(&self, known: &[Threat]) {
        self.state().commits.feed.resume(known);
    }

    /// Subscribes to the number of the last durable job.
    pub fn recordings(&self) -> watch::Receiver<u64> {
        self.recorded.subscribe()
    }

    /// Waits until all jobs up to `number` are durable.
    pub async fn recorded(&self, number: u64) {
        // The channel cannot close while `self` is alive.
        let _closed = self.recorded.subscribe().wait_for(|done| *done >= number).await.is_err();
    }

    /// Registers a job before its batches are dispatched.
    pub fn expect(&self, number: u64, job: Job) {
        self.state().jobs.insert(number, (job, Vec::new()));
    }

    /// Queues a job that has no events left to analyze. It completes after all earlier jobs.
    pub async fn follow(&self, judged: Judged) {
        let alone = {
            let mut state = self.state();
            match state.jobs.last_entry() {
                Some(mut last) => {
                    last.get_mut().1.push(judged);
                    None
                }
                None => Some(judged),
            }
        };
        self.hand_on(alone).await;
    }

    async fn hand_on(&self, judged: impl IntoIterator<Item = Judged>) {
        for judged in judged {
            // The receiver is only gone during shutdown.
            let _ending = self.judged.send(judged).await.is_err();
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Merges the findings that a record changed into the replicated set and returns them by job.
    /// They are durable locally on return.
    async fn share(&self, record: &Record) -> Result<Vec<Vec<threats::Record>>, Error> {
        let shared: Vec<Vec<threats::Record>> = {
            let state = self.state();
            let of_job = |(job, accounted): (&Job, &[Accounted])| {
                let log = (&*job.source, job.range.1);
                sharing::records(&record.threats, &found(job, accounted), log, &self.threats)
            };
            split(state.jobs_of(record), &record.accounted).map(of_job).collect()
        };
        if shared.iter().all(Vec::is_empty) {
            return Ok(shared);
        }
        let known = shared.iter().flatten().filter_map(|record| self.threats.get(record.id));
        let closed: Vec<threats::Record> =
            known.filter(|record| record.status() == Status::Closed).collect();
        match self.threats.fold(shared.iter().flatten().cloned().collect()).await {
            // A capacity error reaches the sender later, when the replicator merges these again.
            Ok(()) | Err(replication::Error::NotTaken { .. }) => {}
            Err(error) => return Err(Error::Storage(error.to_string())),
        }
        for before in closed {
            self.reopen(&before).await;
        }
        Ok(shared)
    }

    /// Reopens a closed finding whose activity continues, since it would otherwise go unnoticed. A
    /// false positive stays closed.
    async fn reopen(&self, before: &threats::Record) {
        let Some(record) = self.threats.get(before.id) else { return };
        let Some(handling) = record.handling() else { return };
        let is_false = handling.classification.get() == Some(&Some(Classification::FalsePositive));
        let closed = handling.status.stamp().filter(|_| record.status() == Status::Closed);
        let goes_on = record.verdicts() > before.verdicts()
            && closed.is_some_and(|at| record.last_seen.since(at.wall) > ON_THE_WAY);
        if is_false || !goes_on {
            return;
        }
        let said = Said { status: Some(Status::Open), ..Said::default() };
        if let Err(error) = self.threats.handle(record.id, &said).await {
            tracing::warn!("threat {} goes on and is still closed: {error}", record.id);
        }
    }

    fn write(
        &self,
        mut record: Record,
        shared: Vec<Vec<threats::Record>>,
    ) -> Result<Vec<Judged>, Error> {
        let failed = |e: store::Error| Error::Storage(e.to_string());
        let (number, events) = (number(&record), record.accounted.iter().map(|a| a.events).sum());
        let writing = self.ledger.writing();
        let (commit, ledgers) = {
            let state = &mut *self.state();
            let (mut ledgers, mut names) = (Vec::new(), BTreeMap::new());
            for (job, accounted) in split(state.jobs_of(&record), &record.accounted) {
                let ledger = writing.added(job, accounted).map_err(failed)?;
                // Events already in the ledger were counted by another node.
                let source = accounted.first().filter(|_| !ledger.is_empty()).map(|a| a.source);
                names.extend(source.map(|id| (id, job.source.to_string())));
                ledgers.push(ledger);
            }
            record.hours.retain(|(source, ..), _| names.contains_key(source));
            // A job number is not a resume position.
            record.checkpoints.clear();
            let name = |id| names.get(&id).cloned().unwrap_or_default();
            (state.commits.of(record, ledgers.concat(), name)?, ledgers)
        };
        // A fully duplicate job changes nothing. The state lock is released here, so dispatch
        // continues during the commit.
        if !(commit.ledger.is_empty() && commit.threats.is_empty()) {
            writing.commit(&commit).map_err(failed)?;
        }
        drop(writing);
        self.events.fetch_add(events, Relaxed);
        // Remove the jobs only after the commit, so that their followers complete after them.
        let Some(number) = number else { return Ok(Vec::new()) };
        let jobs = {
            let mut state = self.state();
            let later = state.jobs.split_off(&(number + 1));
            std::mem::replace(&mut state.jobs, later)
        };
        self.recorded.send_replace(number);
        let told = ledgers.into_iter().zip(shared);
        let done = jobs.into_values().zip(told).flat_map(|((job, followers), (ledger, shared))| {
            let mut copies = job.copies;
            copies.ledger.extend(ledger);
            copies.threats.extend(shared);
            let done = Judged { copies, durability: job.durability, tell: job.tell };
            [done].into_iter().chain(followers)
        });
        Ok(done.collect())
    }
}

impl State {
    /// Sorts a record's batches into job order, since those of one message were dispatched by time.
    /// No two jobs of a record share a source.
    fn arrange(&self, record: &mut Record) {
        let places: BTreeMap<_, _> = self.jobs_of(record).map(|job| job.id).zip(0..).collect();
        record.accounted.sort_by_key(|batch| places.get(&batch.source).copied());
    }

    /// Returns the jobs of a record, in order.
    fn jobs_of(&self, record: &Record) -> impl Iterator<Item = &Job> {
        // A record without a job number matches no jobs.
        self.jobs.range(..=number(record).unwrap_or_default()).map(|(_, (job, _))| job)
    }
}

/// Pairs each job with its batches, which must be in job order.
fn split<'a>(
    jobs: impl Iterator<Item = &'a Job>,
    mut accounted: &'a [Accounted],
) -> impl Iterator<Item = (&'a Job, &'a [Accounted])> {
    jobs.map(move |job| {
        let (own, others) = accounted.split_at(job.events.len().min(accounted.len()));
        accounted = others;
        (job, own)
    })
}

/// Returns the number of the last job in a record.
fn number(record: &Record) -> Option<u64> {
    let number = record.checkpoints.get(JOB)?.as_slice().try_into().ok()?;
    Some(u64::from_le_bytes(number))
}

/// Returns the verdicts of a job that were merged into findings.
fn found(job: &Job, accounted: &[Accounted]) -> Vec<Found> {
    let batches = job.events.iter().zip(accounted);
    let found = batches.flat_map(|(events, accounted)| {
        accounted.folded.iter().filter_map(|(threat, row)| {
            let (workload, offset) = *events.get(*row as usize)?;
            Some(Found { threat: *threat, workload, offset })
        })
    });
    found.collect()
}

/// Adapts a [`VerdictWriter`] to the recorder port.
#[derive(Clone)]
pub struct Shared(pub Arc<Keeper>);

impl Recorder for Shared {
    fn record(&self, mut record: Record) -> BoxFuture<'_, Result<(), Error>> {
        let this = Arc::clone(&self.0);
        Box::pin(async move {
            this.state().arrange(&mut record);
            // Findings first: a ledger entry implies that its findings are stored.
            let shared = this.share(&record).await?;
            let judged = {
                let this = Arc::clone(&this);
                let threads = this.threads;
                threads
                    .wait(move || this.write(record, shared))
                    .await
                    .map_err(|e| Error::Panicked(e.to_string()))??
            };
            this.hand_on(judged).await;
            Ok(())
        })
    }
}
