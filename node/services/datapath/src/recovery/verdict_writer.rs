//! Persists the results of analysis: findings, examples and the
//! [`ledger`](crate::recovery::ledger).
//!
//! A *record* is the output of detection for all jobs up to some number, with one *receipt* per
//! batch. A *hit* is a verdict that a finding counts.
//!
//! A record is stored in three steps. First come the offsets of its hits, from which a finding can
//! be recounted if two owners have analyzed the same range. Then come the findings, and last the
//! ledger entries that mark the ranges as analyzed.

use crate::protocol::message::{Durability, VerdictCopies};
use crate::protocol::sorted::log_name;
use crate::recovery::finding_counts::{self, FindingHit};
use crate::recovery::job::{CountedEvent, Job};
use crate::recovery::layout::Layout;
use crate::recovery::ledger::{Ledger, LedgerGuard};
use crate::recovery::passed_matches::PassedMatches;
use actors::detection::recorder::{BatchReceipt, DetectionRecord, Recorder};
use actors::losses::Losses;
use actors::ports::{BoxFuture, Clock, Error, ThreadMode};
use actors::timings::Latencies;
use cluster::replication::{self, Replication};
use cluster::topology::ClusterView;
use coordination::findings::{ReplicatedFinding, TriageStatus};
use domain::{Finding, FindingId, lock};
use observability::FindingTraces;
use pipeline::adapters::output::FindingsOutput;
use pipeline::recorder::{CommitBuilder, HourlyCounter, ReportingMode, writers};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use store::{Commit, HitList, LedgerEntry};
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

/// The dependencies of a [`VerdictWriter`].
pub struct WriterDeps {
    /// The writer commits to its store.
    pub ledger: Arc<Ledger>,
    pub findings: Arc<Replication>,
    pub view: Arc<dyn ClusterView>,
    pub output: Option<FindingsOutput>,
    /// Receives the durable jobs.
    pub completed: mpsc::Sender<CompletedJob>,
    pub traces: Arc<FindingTraces>,
    pub threads: ThreadMode,
    pub clock: Arc<dyn Clock>,
    pub losses: Losses,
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
    pub passed: PassedMatches,
}

/// The work that has become durable since the node started.
#[derive(serde::Serialize)]
pub struct Progress {
    committed_jobs: u64,
    committed_events: u64,
}

struct WriterState {
    commits: CommitBuilder,
    /// By number.
    jobs: BTreeMap<u64, DispatchedJob>,
}

struct DispatchedJob {
    job: Job,
    /// The empty jobs that are queued behind it.
    followers: Vec<CompletedJob>,
}

/// The findings that the jobs of one record have changed.
struct ChangedFindings {
    by_job: Vec<Vec<ReplicatedFinding>>,
    /// The arrival time of each job that changed any.
    arrivals: Vec<Duration>,
}

impl VerdictWriter {
    pub fn new(deps: WriterDeps) -> Self {
        let WriterDeps {
            ledger,
            findings,
            view,
            output,
            completed,
            traces,
            threads,
            clock,
            losses,
        } = deps;
        let hours = HourlyCounter {
            node: view.node_id(),
            region: view.region(),
            clock: Some(clock.clone()),
        };
        let reporting =
            if output.is_some() { ReportingMode::Streaming } else { ReportingMode::Unreported };
        let commits = CommitBuilder::new(reporting, writers(output), hours);

        let finding_latency = Latencies::default();
        // Create the series, so that it is exported before the first observation.
        finding_latency.with_labels(&[]);

        Self {
            ledger,
            findings,
            state: Mutex::new(WriterState { commits, jobs: BTreeMap::new() }),
            completed,
            threads,
            recorded: watch::Sender::new(0),
            events: AtomicU64::new(0),
            traces,
            clock,
            finding_latency,
            passed: PassedMatches::new(losses),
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
        lock(&self.state).jobs.insert(number, DispatchedJob { job, followers: Vec::new() });
    }

    /// Queues a job that has no events left to analyze. It completes after all earlier jobs.
    pub async fn enqueue_empty(&self, completed: CompletedJob) {
        let ready = match lock(&self.state).jobs.last_entry() {
            Some(mut last) => return last.get_mut().followers.push(completed),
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

    /// Builds the replicated form of a record's findings, and announces those of traced jobs.
    fn changed_findings(&self, record: &DetectionRecord) -> ChangedFindings {
        let state = lock(&self.state);
        let mut by_job = Vec::new();
        let mut arrivals = Vec::new();

        for (job, receipts) in with_receipts(state.jobs_of(record), &record.receipts) {
            let hits = finding_hits(job, receipts);
            let changed = finding_counts::records(
                &record.findings,
                &hits,
                &job.source,
                job.range.end,
                job.scope,
                &self.findings,
            );

            if !changed.is_empty() {
                arrivals.push(job.origin.received_at);
            }
            if let Some(trace) = job.origin.trace {
                self.traces.announce(trace, &changed);
            }
            by_job.push(changed);
        }
        ChangedFindings { by_job, arrivals }
    }

    /// Moves the matches that divisions pass on out of a record, and gives them their offsets.
    fn retain_passed(&self, record: &mut DetectionRecord) {
        let state = lock(&self.state);
        let jobs: Vec<&Job> = state.jobs_of(record).collect();
        let mut receipts = record.receipts.iter_mut();

        for job in jobs {
            let mut matches = Vec::new();
            for (events, receipt) in job.events.iter().zip(&mut receipts) {
                let with_offset =
                    |(row, passed): (u32, _)| Some((events.get(row as usize)?.offset, passed));
                matches.extend(receipt.passed.drain(..).filter_map(with_offset));
            }
            let is_division = matches!(Layout::parse_slice(job.slice), Some((_, 1..)));
            if is_division {
                self.passed.insert(job.site, &job.source, job.range.clone(), matches);
            }
        }
    }

    /// Durably stores the offsets that a record's findings are about to count.
    async fn store_hits(&self, record: &DetectionRecord) -> Result<(), Error> {
        let store = Arc::clone(self.ledger.store());
        let erasures = store.erasures();
        let is_erased = |finding: &&Finding| {
            erasures.covers_finding(
                &finding.entity,
                finding.targets.counts.keys(),
                finding.first_seen,
            )
        };
        let erased: BTreeSet<FindingId> =
            record.findings.iter().filter(is_erased).map(|finding| finding.id).collect();

        let hits = lock(&self.state).hit_lists(record, |id| !erased.contains(&id));
        if hits.is_empty() {
            return Ok(());
        }

        let commit = Commit { hits, durable: true, ..Commit::default() };
        let stored = self.threads.run_blocking(move || store.commit(&commit).map(drop)).await;
        stored.map_err(|error| Error::Panicked(error.to_string()))?.map_err(storage_error)
    }

    /// Durably merges a record's changed findings into the replicated set, and returns them by job.
    async fn merge_findings(
        &self,
        record: &DetectionRecord,
    ) -> Result<Vec<Vec<ReplicatedFinding>>, Error> {
        let ChangedFindings { mut by_job, arrivals } = self.changed_findings(record);
        let wall = self.clock.wall();
        let late =
            finding_counts::late_records(&record.findings, &record.late_hits, wall, &self.findings);
        let changed: Vec<_> = late.iter().chain(by_job.iter().flatten()).cloned().collect();

        // The findings of passed matches need the durability of the request that brought them.
        for (job, findings) in lock(&self.state).jobs_of(record).zip(&mut by_job) {
            if job.has_copies && job.durability > Durability::Local {
                findings.extend_from_slice(&late);
            }
        }
        if changed.is_empty() {
            return Ok(by_job);
        }

        // Remember the closed findings as they are now, because new events may reopen them.
        let known = changed.iter().filter_map(|record| self.findings.get(record.id));
        let closed: Vec<_> =
            known.filter(|record| record.status() == TriageStatus::Closed).collect();
        match self.findings.merge(changed).await {
            // A capacity error reaches the sender later, when the replicator merges these again.
            Ok(()) | Err(replication::Error::NotAccepted { .. }) => {}
            Err(error) => return Err(Error::Storage(error.to_string())),
        }

        let now = self.clock.now();
        let latency = self.finding_latency.with_labels(&[]);
        for received_at in arrivals {
            latency.observe(now.saturating_sub(received_at).as_secs_f64());
        }

        for before in closed {
            self.findings.reopen_if_active(&before).await;
        }
        Ok(by_job)
    }

    /// Commits a record, and returns the jobs that it completes. It blocks.
    fn write(
        &self,
        record: DetectionRecord,
        findings_by_job: Vec<Vec<ReplicatedFinding>>,
    ) -> Result<Vec<CompletedJob>, Error> {
        let number = last_job(&record);
        let events = record.receipts.iter().map(|receipt| receipt.events).sum();

        let guard = self.ledger.lock();
        let (commit, ledger_by_job) = lock(&self.state).build_commit(record, &guard)?;
        // A job whose events were all duplicates needs no commit. The state lock is not held during
        // the commit, so dispatch continues.
        if !(commit.ledger.is_empty() && commit.findings.is_empty() && commit.filings.is_empty()) {
            guard.commit(&commit).map_err(storage_error)?;
        }
        drop(guard);
        self.findings.filings().record(commit.filings);
        self.events.fetch_add(events, Relaxed);

        // Remove the jobs only after the commit, so that their followers complete after them.
        let Some(number) = number else { return Ok(Vec::new()) };
        let jobs = lock(&self.state).take_jobs_through(number);
        self.recorded.send_replace(number);

        let results = ledger_by_job.into_iter().zip(findings_by_job);
        let mut completed = Vec::new();
        for (dispatched, (ledger, findings)) in jobs.into_values().zip(results) {
            let Job { mut copies, durability, reply, .. } = dispatched.job;
            copies.ledger.extend(ledger);
            copies.findings.extend(findings);
            completed.push(CompletedJob { copies, durability, reply });
            completed.extend(dispatched.followers);
        }
        Ok(completed)
    }
}

fn storage_error(error: store::Error) -> Error {
    Error::Storage(error.to_string())
}

impl WriterState {
    /// Returns the offsets that a record adds to ranges, for the findings that `is_kept` accepts.
    fn hit_lists(
        &self,
        record: &DetectionRecord,
        is_kept: impl Fn(FindingId) -> bool,
    ) -> Vec<HitList> {
        let mut lists = Vec::new();
        for (job, receipts) in with_receipts(self.jobs_of(record), &record.receipts) {
            let Some(scope) = job.scope else { continue };
            let mut hits = finding_hits(job, receipts);
            hits.retain(|hit| is_kept(hit.finding));
            lists.extend(finding_counts::hit_lists(hits, &job.source, scope.part));
        }
        lists
    }

    /// Returns a record's commit, and the ledger entries in it by job.
    fn build_commit(
        &mut self,
        mut record: DetectionRecord,
        ledger: &LedgerGuard<'_>,
    ) -> Result<(Commit, Vec<Vec<LedgerEntry>>), Error> {
        let mut ledger_by_job = Vec::new();
        let mut names = BTreeMap::new();
        for (job, receipts) in with_receipts(self.jobs_of(&record), &record.receipts) {
            let entry = ledger.entry_for(job, receipts).map_err(storage_error)?;
            // Events already in the ledger were counted by another node.
            if entry.is_some()
                && let Some(receipt) = receipts.first()
            {
                names.insert(receipt.source, log_name(&job.source).to_owned());
            }
            ledger_by_job.push(Vec::from_iter(entry));
        }

        record.hours.retain(|(source, ..), _| names.contains_key(source));
        // The record's only checkpoint is the job number, which must not be stored as the position
        // of a source.
        record.checkpoints.clear();

        let name = |id| names.get(&id).cloned().unwrap_or_default();
        let commit = self.commits.build(record, ledger_by_job.concat(), name)?;
        Ok((commit, ledger_by_job))
    }

    fn take_jobs_through(&mut self, number: u64) -> BTreeMap<u64, DispatchedJob> {
        let later = self.jobs.split_off(&(number + 1));
        std::mem::replace(&mut self.jobs, later)
    }

    /// Sorts a record's batches into job order, since those of one message were dispatched by time.
    /// No two jobs of a record share a source.
    fn sort_by_job(&self, record: &mut DetectionRecord) {
        let positions: BTreeMap<_, _> = self.jobs_of(record).map(|job| job.id).zip(0..).collect();
        record.receipts.sort_by_key(|batch| positions.get(&batch.source).copied());
    }

    fn jobs_of<'a>(&'a self, record: &DetectionRecord) -> impl Iterator<Item = &'a Job> + use<'a> {
        // A record without a job number matches no jobs.
        let last = last_job(record).unwrap_or_default();
        self.jobs.range(..=last).map(|(_, dispatched)| &dispatched.job)
    }
}

/// Pairs each job with its batches, which must be in job order.
fn with_receipts<'a>(
    jobs: impl Iterator<Item = &'a Job>,
    mut receipts: &'a [BatchReceipt],
) -> impl Iterator<Item = (&'a Job, &'a [BatchReceipt])> {
    jobs.map(move |job| {
        let (own, others) = receipts.split_at(job.events.len().min(receipts.len()));
        receipts = others;
        (job, own)
    })
}

/// Returns the number of the last job that a record covers, which it carries as a checkpoint.
fn last_job(record: &DetectionRecord) -> Option<u64> {
    let number = record.checkpoints.get(JOB_KEY)?.as_slice().try_into().ok()?;
    Some(u64::from_le_bytes(number))
}

/// Returns the verdicts of a job that were merged into findings.
fn finding_hits(job: &Job, receipts: &[BatchReceipt]) -> Vec<FindingHit> {
    let mut hits = Vec::new();
    for (events, receipt) in job.events.iter().zip(receipts) {
        for &(finding, row) in &receipt.folded {
            if let Some(&CountedEvent { slice, offset }) = events.get(row as usize) {
                hits.push(FindingHit { finding, slice, offset });
            }
        }
    }
    hits
}

/// Adapts a [`VerdictWriter`] to the recorder port.
#[derive(Clone)]
pub struct WriterHandle(pub Arc<VerdictWriter>);

impl Recorder for WriterHandle {
    /// Asks detection to include the matching events, from which timelines are built.
    fn stores_matches(&self) -> bool {
        true
    }

    fn record(&self, mut record: DetectionRecord) -> BoxFuture<'_, Result<(), Error>> {
        let this = Arc::clone(&self.0);
        Box::pin(async move {
            lock(&this.state).sort_by_job(&mut record);
            this.retain_passed(&mut record);

            // The order matters after a crash: a counter implies that its offsets are stored, and a
            // ledger entry that its findings are.
            this.store_hits(&record).await?;
            let findings = this.merge_findings(&record).await?;
            let writer = Arc::clone(&this);
            let written = this.threads.run_blocking(move || writer.write(record, findings)).await;
            let completed = written.map_err(|error| Error::Panicked(error.to_string()))??;
            this.complete(completed).await;
            Ok(())
        })
    }
}
