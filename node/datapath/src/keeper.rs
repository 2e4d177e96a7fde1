//! Stores the results of judging: threats, examples and the [`ledger`](super::ledger).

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

/// Seconds within which events of before a threat was closed may still come.
const ON_THE_WAY: f64 = 60.0;

/// Name of the checkpoint of the last job that a record holds.
pub const JOB: &str = "job";

/// What is known of a job before it is judged.
#[derive(Debug)]
pub struct Job {
    /// The source.
    pub source: Text,
    /// What its events bear here.
    pub id: SourceId,
    /// From which offset of it to which the job has all events that this node may judge.
    pub range: (u64, u64),
    /// The workload of each event that is dealt, and where it begins in the source; by batch.
    pub events: Vec<Vec<(u32, u64)>>,
    /// What its sender wants.
    pub durability: Durability,
    /// What was judged before, when some of it came again: its copies may be missing.
    pub copies: Copies,
    /// Tells the sender.
    pub tell: oneshot::Sender<Result<(), String>>,
}

/// A job whose verdicts are on this disk.
#[derive(Debug)]
pub struct Judged {
    /// What other nodes may have to keep.
    pub copies: Copies,
    /// What its sender wants.
    pub durability: Durability,
    /// Tells the sender.
    pub tell: oneshot::Sender<Result<(), String>>,
}

/// What stands behind the threats actor of a node of a cluster.
pub struct Keeper {
    ledger: Arc<Ledger>,
    threats: Arc<Replication>,
    state: Mutex<State>,
    judged: mpsc::Sender<Judged>,
    threads: Threads,
    /// The last job whose verdicts are on disk.
    recorded: watch::Sender<u64>,
    /// Events whose verdicts are.
    events: AtomicU64,
}

struct State {
    commits: Commits,
    /// Jobs that are dealt, each with those that came after it and have nothing to be judged.
    jobs: BTreeMap<u64, (Job, Vec<Judged>)>,
}

impl Keeper {
    /// Writes to the ledger's store, and findings to `output`; jobs that are on disk go to
    /// `judged`.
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

    /// Events that were judged here since the start.
    pub fn judged(&self) -> u64 {
        self.events.load(Relaxed)
    }

    /// Continues with threats that an earlier process reported.
    pub fn resume(&self, known: &[Threat]) {
        self.state().commits.feed.resume(known);
    }

    /// Tells of the last job whose verdicts are on disk.
    pub fn recordings(&self) -> watch::Receiver<u64> {
        self.recorded.subscribe()
    }

    /// Returns when the verdicts of all jobs up to this one are on disk.
    pub async fn recorded(&self, number: u64) {
        // It is never closed while this is here.
        let _closed = self.recorded.subscribe().wait_for(|done| *done >= number).await.is_err();
    }

    /// Takes note of a job before its batches are dealt.
    pub fn expect(&self, number: u64, job: Job) {
        self.state().jobs.insert(number, (job, Vec::new()));
    }

    /// Takes a job of which nothing is left to be judged: it is done after all those before it.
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
            // Whoever takes these is gone when the node ends; then nobody is told.
            let _ending = self.judged.send(judged).await.is_err();
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Shares the threats that a record changed, by job. They are on this disk when it returns.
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
            // What finds no room is told with the answer, for which all are folded again.
            Ok(()) | Err(replication::Error::NotTaken { .. }) => {}
            Err(error) => return Err(Error::Storage(error.to_string())),
        }
        for before in closed {
            self.reopen(&before).await;
        }
        Ok(shared)
    }

    /// Opens a threat again that goes on after somebody closed it: what was done did not stop it,
    /// and nobody would look. A false positive stays closed.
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
                // What is accounted for already was counted by others.
                let source = accounted.first().filter(|_| !ledger.is_empty()).map(|a| a.source);
                names.extend(source.map(|id| (id, job.source.to_string())));
                ledgers.push(ledger);
            }
            record.hours.retain(|(source, ..), _| names.contains_key(source));
            // A job is no position to go on from.
            record.checkpoints.clear();
            let name = |id| names.get(&id).cloned().unwrap_or_default();
            (state.commits.of(record, ledgers.concat(), name)?, ledgers)
        };
        // A job that came again, all of it, changes nothing. Jobs are dealt while the disk works.
        if !(commit.ledger.is_empty() && commit.threats.is_empty()) {
            writing.commit(&commit).map_err(failed)?;
        }
        drop(writing);
        self.events.fetch_add(events, Relaxed);
        // Only now: what follows a job is done after it.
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
    /// Puts the batches of a record into the order of their jobs: those of one message were dealt
    /// by time. No two jobs of a record have the same source.
    fn arrange(&self, record: &mut Record) {
        let places: BTreeMap<_, _> = self.jobs_of(record).map(|job| job.id).zip(0..).collect();
        record.accounted.sort_by_key(|batch| places.get(&batch.source).copied());
    }

    /// The jobs of a record, in their order.
    fn jobs_of(&self, record: &Record) -> impl Iterator<Item = &Job> {
        // Without a number it is of none.
        self.jobs.range(..=number(record).unwrap_or_default()).map(|(_, (job, _))| job)
    }
}

/// The batches of each job among those of a record: they come in the order of the jobs.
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

/// The number of the last job that a record is of.
fn number(record: &Record) -> Option<u64> {
    let number = record.checkpoints.get(JOB)?.as_slice().try_into().ok()?;
    Some(u64::from_le_bytes(number))
}

/// The verdicts of a job that became part of threats, by its batches.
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

/// The keeper as a port.
#[derive(Clone)]
pub struct Shared(pub Arc<Keeper>);

impl Recorder for Shared {
    fn record(&self, mut record: Record) -> BoxFuture<'_, Result<(), Error>> {
        let this = Arc::clone(&self.0);
        Box::pin(async move {
            this.state().arrange(&mut record);
            // Before the ledger, which says that they are there.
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
