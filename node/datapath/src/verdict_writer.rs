//! Persists the results of analysis: findings, examples and the [`ledger`](super::ledger).

use super::finding_counts::{self, FindingHit};
use super::job::Job;
use super::ledger::Ledger;
use super::message::{Durability, VerdictCopies};
use super::sorted::log_name;
use actors::detection::recorder::{BatchReceipt, DetectionRecord, Recorder};
use actors::ports::{BoxFuture, Clock, Error, ThreadMode};
use actors::timings::Latencies;
use cluster::replication::{self, Replication};
use cluster::topology::ClusterView;
use coordination::findings::{ReplicatedFinding, TriageStatus};
use domain::{Finding, lock};
use pipeline::adapters::output::FindingsOutput;
use pipeline::recorder::{CommitBuilder, HourlyCounter, ReportingMode, writers};
use std::collections::BTreeMap;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use store::Commit;
use telemetry::FindingTraces;
use tokio::sync::{mpsc, oneshot, watch};

/// The checkpoint key that holds the last job of a record.
pub const JOB_KEY: &str = "job";

/// A job whose verdicts are durable on this node.
#[derive(Debug)]
pub struct CompletedJob {
    pub copies: VerdictCopies,
    pub durability: Durability,
    pub reply: oneshot::Sender<Result<(), String>>,
}

/// Commits the output of the findings actor on a cluster node and completes the jobs.
pub struct VerdictWriter {
    ledger: Arc<Ledger>,
    findings: Arc<Replication>,
    state: Mutex<WriterState>,
    completed: mpsc::Sender<CompletedJob>,
    threads: ThreadMode,
    /// The last job whose verdicts are durable.
    recorded: watch::Sender<u64>,
    /// The number of events with durable verdicts.
    events: AtomicU64,
    traces: Arc<FindingTraces>,
    clock: Arc<dyn Clock>,
    /// The time from the arrival of a job until the findings that it changed are durable.
    pub finding_latency: Latencies,
}

/// The work that has become durable since the node started.
#[derive(serde::Serialize)]
pub struct Progress {
    committed_jobs: u64,
    committed_events: u64,
}

struct WriterState {
    commits: CommitBuilder,
    /// Dispatched jobs, each with the empty jobs queued behind it.
    jobs: BTreeMap<u64, (Job, Vec<CompletedJob>)>,
}

impl VerdictWriter {
    /// Creates a writer that commits to the ledger's store and sends durable jobs to `completed`.
    pub fn new(
        ledger: Arc<Ledger>,
        findings: Arc<Replication>,
        view: Arc<dyn ClusterView>,
        output: Option<FindingsOutput>,
        (completed, traces): (mpsc::Sender<CompletedJob>, Arc<FindingTraces>),
        (threads, clock): (ThreadMode, Arc<dyn Clock>),
    ) -> Self {
        let hours = HourlyCounter {
            node: view.node_id(),
            region: view.region(),
            clock: Some(clock.clone()),
        };
        let commits = CommitBuilder::new(ReportingMode::Streaming, writers(output), hours);
        let state = WriterState { commits, jobs: BTreeMap::new() };
        let recorded = watch::Sender::new(0);
        let (state, events) = (Mutex::new(state), AtomicU64::new(0));
        let finding_latency = Latencies::default();
        // The series exists from the start.
        finding_latency.with_labels(&[]);
        Self {
            ledger,
            findings,
            state,
            completed,
            threads,
            recorded,
            events,
            traces,
            clock,
            finding_latency,
        }
    }

    pub fn analyzed_events(&self) -> u64 {
        self.events.load(Relaxed)
    }

    /// Returns the number of dispatched jobs whose verdicts are not durable yet.
    pub fn unfinished_jobs(&self) -> usize {
        lock(&self.state).jobs.len()
    }

    /// Returns a reader of the analysis progress, which does not keep the store open.
    pub fn progress_reader(self: &Arc<Self>) -> impl Fn() -> Option<Progress> + use<> {
        let writer = Arc::downgrade(self);
        move || {
            let writer = writer.upgrade()?;
            let jobs = *writer.recorded.borrow();
            Some(Progress { committed_jobs: jobs, committed_events: writer.analyzed_events() })
        }
    }

    /// Restores the findings that an earlier process reported.
    pub fn resume(&self, known: &[Finding]) {
        lock(&self.state).commits.feed.resume(known);
    }

    /// Subscribes to the number of the last durable job.
    pub fn subscribe(&self) -> watch::Receiver<u64> {
        self.recorded.subscribe()
    }

    /// Waits until all jobs up to `number` are durable.
    pub async fn wait_recorded(&self, number: u64) {
        // The channel cannot close while `self` is alive.
        let _closed = self.recorded.subscribe().wait_for(|done| *done >= number).await.is_err();
    }

    /// Registers a job before its batches are dispatched.
    pub fn register(&self, number: u64, job: Job) {
        lock(&self.state).jobs.insert(number, (job, Vec::new()));
    }

    /// Queues a job that has no events left to analyze. It completes after all earlier jobs.
    pub async fn enqueue_empty(&self, completed: CompletedJob) {
        let ready = match lock(&self.state).jobs.last_entry() {
            Some(mut last) => return last.get_mut().1.push(completed),
            None => completed,
        };
        self.complete([ready]).await;
    }

    async fn complete(&self, completed: impl IntoIterator<Item = CompletedJob>) {
        for completed in completed {
            // The receiver is only gone during shutdown.
            let _shutting_down = self.completed.send(completed).await.is_err();
        }
    }

    /// Durably merges a record's changed findings into the replicated set, and returns them by job.
    async fn merge_findings(
        &self,
        record: &DetectionRecord,
    ) -> Result<Vec<Vec<ReplicatedFinding>>, Error> {
        let mut arrivals = Vec::new();
        let shared: Vec<Vec<ReplicatedFinding>> = {
            let state = lock(&self.state);
            let of_job = |(job, accounted): (&Job, &[BatchReceipt])| {
                let (hits, log) = (finding_hits(job, accounted), (&*job.source, job.range.1));
                let changed = finding_counts::records(
                    &record.findings,
                    &hits,
                    log,
                    job.scope,
                    &self.findings,
                );
                arrivals.extend((!changed.is_empty()).then_some(job.origin.received_at));
                job.origin
                    .trace
                    .into_iter()
                    .for_each(|trace| self.traces.announce(trace, &changed));
                changed
            };
            split(state.jobs_of(record), &record.receipts).map(of_job).collect()
        };
        if shared.iter().all(Vec::is_empty) {
            return Ok(shared);
        }
        let known = shared.iter().flatten().filter_map(|record| self.findings.get(record.id));
        let closed: Vec<_> =
            known.filter(|record| record.status() == TriageStatus::Closed).collect();
        match self.findings.merge(shared.iter().flatten().cloned().collect()).await {
            // A capacity error reaches the sender later, when the replicator merges these again.
            Ok(()) | Err(replication::Error::NotAccepted { .. }) => {}
            Err(error) => return Err(Error::Storage(error.to_string())),
        }
        let (now, latency) = (self.clock.now(), self.finding_latency.with_labels(&[]));
        arrivals.iter().for_each(|at| latency.observe(now.saturating_sub(*at).as_secs_f64()));
        for before in closed {
            self.findings.reopen_if_active(&before).await;
        }
        Ok(shared)
    }

    fn write(
        &self,
        mut record: DetectionRecord,
        shared: Vec<Vec<ReplicatedFinding>>,
    ) -> Result<Vec<CompletedJob>, Error> {
        let failed = |e: store::Error| Error::Storage(e.to_string());
        let (number, events) = (last_job(&record), record.receipts.iter().map(|a| a.events).sum());
        let guard = self.ledger.lock();
        let (commit, ledgers) = {
            let state = &mut *lock(&self.state);
            let (mut ledgers, mut names) = (Vec::new(), BTreeMap::new());
            let mut hits = Vec::new();
            for (job, accounted) in split(state.jobs_of(&record), &record.receipts) {
                if let Some(scope) = job.scope {
                    let own = finding_hits(job, accounted);
                    hits.extend(finding_counts::hit_lists(own, &job.source, scope.part));
                }
                let ledger = guard.entries_for(job, accounted).map_err(failed)?;
                // Events already in the ledger were counted by another node.
                let source = accounted.first().filter(|_| !ledger.is_empty()).map(|a| a.source);
                names.extend(source.map(|id| (id, log_name(&job.source).to_owned())));
                ledgers.push(ledger);
            }
            record.hours.retain(|(source, ..), _| names.contains_key(source));
            // A job number is not a resume position.
            record.checkpoints.clear();
            let name = |id| names.get(&id).cloned().unwrap_or_default();
            let commit = state.commits.build(record, ledgers.concat(), name)?;
            (Commit { hits, ..commit }, ledgers)
        };
        // A fully duplicate job changes nothing. The state lock is free, so dispatch continues.
        if !(commit.ledger.is_empty() && commit.findings.is_empty() && commit.filings.is_empty()) {
            guard.commit(&commit).map_err(failed)?;
        }
        drop(guard);
        self.findings.filings().record(commit.filings);
        self.events.fetch_add(events, Relaxed);
        // Remove the jobs only after the commit, so that their followers complete after them.
        let Some(number) = number else { return Ok(Vec::new()) };
        let jobs = {
            let mut state = lock(&self.state);
            let later = state.jobs.split_off(&(number + 1));
            std::mem::replace(&mut state.jobs, later)
        };
        self.recorded.send_replace(number);
        let results = ledgers.into_iter().zip(shared);
        let done =
            jobs.into_values().zip(results).flat_map(|((job, followers), (ledger, shared))| {
                let mut copies = job.copies;
                copies.ledger.extend(ledger);
                copies.findings.extend(shared);
                let done = CompletedJob { copies, durability: job.durability, reply: job.reply };
                [done].into_iter().chain(followers)
            });
        Ok(done.collect())
    }
}

impl WriterState {
    /// Sorts a record's batches into job order, since those of one message were dispatched by time.
    /// No two jobs of a record share a source.
    fn sort_by_job(&self, record: &mut DetectionRecord) {
        let positions: BTreeMap<_, _> = self.jobs_of(record).map(|job| job.id).zip(0..).collect();
        record.receipts.sort_by_key(|batch| positions.get(&batch.source).copied());
    }

    fn jobs_of(&self, record: &DetectionRecord) -> impl Iterator<Item = &Job> {
        // A record without a job number matches no jobs.
        self.jobs.range(..=last_job(record).unwrap_or_default()).map(|(_, (job, _))| job)
    }
}

/// Pairs each job with its batches, which must be in job order.
fn split<'a>(
    jobs: impl Iterator<Item = &'a Job>,
    mut accounted: &'a [BatchReceipt],
) -> impl Iterator<Item = (&'a Job, &'a [BatchReceipt])> {
    jobs.map(move |job| {
        let (own, others) = accounted.split_at(job.events.len().min(accounted.len()));
        accounted = others;
        (job, own)
    })
}

fn last_job(record: &DetectionRecord) -> Option<u64> {
    let number = record.checkpoints.get(JOB_KEY)?.as_slice().try_into().ok()?;
    Some(u64::from_le_bytes(number))
}

/// Returns the verdicts of a job that were merged into findings.
fn finding_hits(job: &Job, accounted: &[BatchReceipt]) -> Vec<FindingHit> {
    let batches = job.events.iter().zip(accounted);
    let hits = batches.flat_map(|(events, accounted)| {
        accounted.folded.iter().filter_map(|(finding, row)| {
            let (slice, offset) = *events.get(*row as usize)?;
            Some(FindingHit { finding: *finding, slice, offset })
        })
    });
    hits.collect()
}

/// Adapts a [`VerdictWriter`] to the recorder port.
#[derive(Clone)]
pub struct WriterHandle(pub Arc<VerdictWriter>);

impl Recorder for WriterHandle {
    fn stores_matches(&self) -> bool {
        true
    }

    fn record(&self, mut record: DetectionRecord) -> BoxFuture<'_, Result<(), Error>> {
        let this = Arc::clone(&self.0);
        Box::pin(async move {
            lock(&this.state).sort_by_job(&mut record);
            // Findings first: a ledger entry implies that its findings are stored.
            let shared = this.merge_findings(&record).await?;
            let writer = Arc::clone(&this);
            let written = this.threads.run_blocking(move || writer.write(record, shared)).await;
            let completed = written.map_err(|e| Error::Panicked(e.to_string()))??;
            this.complete(completed).await;
            Ok(())
        })
    }
}
