//! The findings actor of a node, which processes every verdict in batch order.
//!
//! A batch is *settled* once all shards have delivered their verdicts for it and for all earlier
//! batches. A *record* is one atomic commit of the results since the previous one.
//!
//! The dispatcher numbers the batches and splits them among the shards, and needs a credit for each
//! part in flight. A record is written at each of its barriers, so that a restart resumes exactly
//! after the stored results.

use super::messages::{DecidedPart, DivisionMessage};
use super::models::{ADOPTION_DELAY, Learner, train};
use super::observer::VerdictObserver;
use super::pretrained::{PretrainedInboxes, PretrainedStage};
use super::provider::ValueProvider;
use super::recorder::{BatchReceipt, DetectionRecord, Recorder};
use super::windows::{WindowDeps, WindowStage};
use crate::losses::{Loss, Losses};
use crate::mailbox::{Envelope, MessageGuard};
use crate::observe::Observed;
use crate::ports::{self, Clock};
use detection::exceptions::Exceptions;
use detection::processor::{FinalizedBatch, ProcessorLosses, ShardVerdict, VerdictProcessor};
use detection::tally::Tally;
use domain::limits::FIRST_EXAMPLES;
use domain::verdict::Absence;
use domain::{Finding, FindingId, SiteId, SourceNames, Timestamp, Verdict, VerdictSource};
use entities::MonitorStatus;
use features::state::{StateEntry, StateKind};
use learning::{TrainingConfig, TrainingPlan, TrainingSample};
use ractor::{Actor, ActorProcessingErr, ActorRef};
use rules::RuleSet;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::mem::take;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;

/// The number of latency samples retained for percentiles: one minute at 100 batches per second.
const MAX_LATENCY_SAMPLES: usize = 6_000;

/// The interval at which a resumable run saves its windows. A crash loses at most that much.
const WINDOW_SAVE_INTERVAL: Duration = Duration::from_secs(60);

/// The checkpoint of every source, by name, at a batch boundary.
pub type Barrier = Arc<BTreeMap<String, Vec<u8>>>;

pub enum FindingsMessage {
    /// One shard's verdicts for a batch.
    Decided(Box<DecidedPart>),
    /// Writes a record with these checkpoints once all batches before this number are settled.
    Barrier { sequence: u64, barrier: Barrier },
    /// The shards match these rules from this sequence number on.
    Rules { from: u64, rules: Arc<RuleSet> },
    /// Handles a message once all batches before this number are settled.
    Division { before: u64, message: DivisionMessage },
    /// Requests the changed windows, taints and activities, once all batches before this number
    /// are settled.
    TakeChanges { end: u64, reply: oneshot::Sender<Vec<StateEntry>> },
    /// Restores the windows, taints and activities that another process checkpointed.
    Restore(Vec<StateEntry>),
    /// A site has had no events for a while, so its waiting connections are judged.
    SiteIdle(SiteId),
    /// Another node has taken over a site, and gets the logs for which its connections wait.
    SiteMoved(SiteId),
    /// Drops the windows, baselines and remembered steps of erased subjects.
    Forget(Arc<erasure::Erasures>),
    /// The input ends before this batch number. Writes the last record and replies.
    Finish { end: u64, reply: oneshot::Sender<RunOutcome> },
}

/// The place of a record in its run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RecordKind {
    Intermediate,
    Last,
}

/// The results of a completed run.
pub struct RunOutcome {
    pub tally: Tally,
    /// All open findings.
    pub findings: Vec<Finding>,
    /// The number of training rows collected for the event class that has the most.
    pub training_rows: u64,
    /// Verdicts rejected because the finding table was full.
    pub rejected: u64,
    /// The latency from read to verdict.
    pub latency: Latency,
    pub windows: MonitorStatus,
}

/// Percentiles of the read-to-verdict latency of recent batches, in milliseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Latency {
    pub p50: f64,
    pub p95: f64,
    pub p99: f64,
    pub max: f64,
}

impl Latency {
    fn from_samples(batches: &VecDeque<Duration>) -> Self {
        let mut sorted: Vec<Duration> = batches.iter().copied().collect();
        sorted.sort_unstable();

        let quantile = |fraction: f64| {
            let last = sorted.len().saturating_sub(1);
            let rank = ((sorted.len() as f64 * fraction) as usize).min(last);
            sorted.get(rank).map_or(0.0, |latency| latency.as_secs_f64() * 1_000.0)
        };
        Self { p50: quantile(0.5), p95: quantile(0.95), p99: quantile(0.99), max: quantile(1.0) }
    }
}

/// The published status of the findings actor.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub struct FindingsStatus {
    pub events: u64,
    #[serde(rename = "threats")]
    pub flagged: u64,
    pub open: usize,
    pub batches: u64,
    pub records: u64,
    pub windows: MonitorStatus,
}

/// The actor that folds verdicts into findings, triggers training and writes records.
#[derive(Clone)]
pub struct FindingsActor {
    /// The rules for the first batch, used for correlations.
    pub rules: Arc<dyn ValueProvider<RuleSet>>,
    pub budget: models::calibration::Budget,
    pub sources: SourceNames,
    /// Findings to resume from an earlier run.
    pub resumed: Vec<Finding>,
    /// Whether to close findings when their hour ends, as unbounded runs must.
    pub closes_findings: bool,
    /// The trainer, or `None` if online learning is disabled.
    pub learner: Option<Learner>,
    pub windows: WindowDeps,
    pub pretrained: PretrainedInboxes,
    /// Whether the models of single events may report records without typed fields.
    pub reports_generic_anomalies: bool,
    pub exceptions: Arc<dyn ValueProvider<Exceptions>>,
    pub recorder: Arc<dyn Recorder>,
    pub observer: Arc<dyn VerdictObserver>,
    pub clock: Arc<dyn Clock>,
    pub losses: Losses,
    pub observed: Observed<FindingsStatus>,
}

/// The state of a [`FindingsActor`].
pub struct FindingsState {
    processor: VerdictProcessor,
    /// The losses of `processor` that have already been counted.
    counted: ProcessorLosses,
    windows: WindowStage,
    pretrained: PretrainedStage,
    /// When the windows were last saved with a record.
    windows_saved: Duration,
    /// Requests for the windows' state, each with the first batch that it must not cover.
    captures: VecDeque<(u64, oneshot::Sender<Vec<StateEntry>>)>,
    sample: TrainingSample,
    plan: TrainingPlan,
    /// The batch from which the last announced bundle is used.
    adopted: u64,
    /// Checkpoints to record, keyed by the first batch that they do not cover.
    barriers: BTreeMap<u64, Barrier>,
    /// Rule sets, keyed by the first batch they apply to.
    rules: BTreeMap<u64, Arc<RuleSet>>,
    /// The messages about divided sites, each with the first batch that must follow it.
    division_messages: VecDeque<(u64, DivisionMessage)>,
    /// The results since the last written record.
    record: DetectionRecord,
    /// The index of each finding's next example.
    examples: BTreeMap<FindingId, u32>,
    /// The shards' credits, each held until the batch with this number is settled.
    guards: VecDeque<(u64, MessageGuard)>,
    latencies: VecDeque<Duration>,
    /// The time at which each unsettled batch was read.
    read_at: BTreeMap<u64, Duration>,
    /// The first batch that is not settled.
    next: u64,
    /// The latest event time so far, by which the hours of findings end.
    watermark: Option<Timestamp>,
    /// The batch before which the input ends, and the recipient of the outcome.
    finish: Option<(u64, oneshot::Sender<RunOutcome>)>,
    status: FindingsStatus,
}

/// Returns whether only the rules decided on an event because detectors were late, down or failing.
fn lacks_models(verdict: &Verdict) -> bool {
    verdict.source == VerdictSource::Rules
        && verdict
            .missing()
            .any(|(_, reason)| !matches!(reason, Absence::Learning | Absence::Disabled))
}

impl FindingsState {
    /// Answers the requests for changed state whose batches are all settled.
    fn answer_captures(&mut self, now: Timestamp) {
        while let Some((_, reply)) = self.captures.pop_front_if(|(end, _)| *end <= self.next) {
            let mut entries = self.windows.monitor.take_changed();
            entries.extend(self.processor.aggregator.taints.take_changed(now));
            entries.extend(self.processor.take_changed_activities());
            entries.extend(self.pretrained.take_changed());
            // The caller may have stopped waiting.
            let _gone = reply.send(entries);
        }
    }

    /// Restores checkpointed state, and returns the number of entries that were unreadable.
    fn restore(&mut self, mut entries: Vec<StateEntry>, now: Timestamp) -> u64 {
        for taint in entries.extract_if(.., |entry| entry.kind == StateKind::Taint as u8) {
            self.processor.aggregator.taints.restore(&taint, now);
        }

        let activity_kinds = [StateKind::Activity as u8, StateKind::Routine as u8];
        let mut unreadable = 0;
        for entry in entries.extract_if(.., |entry| activity_kinds.contains(&entry.kind)) {
            unreadable += u64::from(self.processor.restore_activity(entry).is_err());
        }

        let is_pretrained =
            |entry: &mut StateEntry| entry.kind().is_ok_and(StateKind::is_pretrained);
        for entry in entries.extract_if(.., is_pretrained) {
            unreadable += u64::from(self.pretrained.restore(&entry).is_err());
        }

        self.windows.restore(&entries);
        unreadable
    }

    fn forget(&mut self, erasures: &erasure::Erasures) {
        self.windows.forget(erasures);
        self.pretrained.forget(erasures);
        self.processor.activities.forget(|step| erasures.covers(step.texts(), step.time));
    }

    /// Switches to the rules that apply from the next batch on, if they have changed.
    fn adopt_rules(&mut self) {
        if let Some(rules) = self.rules.remove(&self.next) {
            self.processor.set_rules(&rules);
        }
    }

    /// Moves the watermark to `latest`, but not beyond the `wall` time. Otherwise a log with a
    /// clock far ahead would close the findings of all other logs.
    fn advance_watermark(&mut self, latest: Option<Timestamp>, wall: Timestamp) {
        self.watermark = self.watermark.max(latest.map(|latest| latest.min(wall)));
    }

    fn record_latency(&mut self, latency: Duration) {
        self.latencies.push_back(latency);
        if self.latencies.len() > MAX_LATENCY_SAMPLES {
            self.latencies.pop_front();
        }
    }

    /// Moves a settled batch's receipt, counts, examples and matches into the next record.
    fn add_to_record(&mut self, settled: &mut FinalizedBatch) {
        let span = &settled.span;
        self.record.receipts.push(BatchReceipt {
            source: span.source,
            segment: span.segment,
            end_offset: span.end_offset,
            events: span.rows.len() as u64,
            flagged: take(&mut settled.flagged),
            folded: take(&mut settled.aggregated),
            passed: take(&mut settled.passed),
            verdicts: settled.verdicts,
        });
        self.add_results(settled);
    }

    fn add_results(&mut self, settled: &mut FinalizedBatch) {
        let record = &mut self.record;
        let span = &settled.span;
        record.new.extend(take(&mut settled.new));
        record.late_hits.extend(take(&mut settled.late_hits));
        record.matches.extend(take(&mut settled.stored_matches));

        for ((hour, kind), count) in take(&mut settled.hours) {
            *record.hours.entry((span.source, hour, kind)).or_default() += count;
        }
        for (id, suppressed) in take(&mut settled.hidden) {
            record.suppressed.entry(id).or_default().add(&suppressed);
        }

        for (id, example) in take(&mut settled.examples) {
            let number = self.examples.entry(id).or_default();
            record.examples.push((id, *number, example));
            *number += 1;
        }
    }

    /// Closes and returns the findings whose hour has ended by `watermark`.
    fn close_findings(&mut self, watermark: Timestamp, now: Duration) -> Vec<Finding> {
        let closed = self.processor.aggregator.close(watermark, now);
        self.processor.remove_closed(&closed);
        for finding in &closed {
            self.examples.remove(&finding.id);
        }
        closed
    }
}

impl FindingsActor {
    /// Counts the data that the processor has discarded since the last call.
    fn count_losses(&self, state: &mut FindingsState) {
        let now = state.processor.losses();
        let before = std::mem::replace(&mut state.counted, now);
        for (kind, count) in [
            (Loss::FindingOverflow, now.aggregation.merged - before.aggregation.merged),
            (Loss::FindingTableFull, now.aggregation.refused - before.aggregation.refused),
            (Loss::FindingExampleDropped, now.examples - before.examples),
            (Loss::CorrelationEvicted, now.correlation_groups - before.correlation_groups),
            (Loss::CorrelationTruncated, now.correlation_entries - before.correlation_entries),
            (Loss::WindowReset, now.correlation_resets - before.correlation_resets),
            (Loss::ActivityEvicted, now.activities - before.activities),
            (Loss::BatchAbandoned, now.batches - before.batches),
        ] {
            self.losses.record(kind, count);
        }
    }

    /// Accepts one shard's verdicts, and settles the batches that are complete with them.
    async fn on_decided(
        &self,
        state: &mut FindingsState,
        decided: DecidedPart,
    ) -> Result<(), ActorProcessingErr> {
        let DecidedPart { features, verdicts, correlations, parts, read_at, guard } = decided;
        self.observer.on_verdicts(&features, &verdicts, self.clock.now().saturating_sub(read_at));
        let unscored = verdicts.iter().filter(|verdict| lacks_models(verdict)).count();
        self.losses.record(Loss::EventUnscored, unscored as u64);

        let batch = Arc::clone(&features.batch);
        let rows = verdicts.into_iter().zip(correlations).zip(0..);
        let scored = rows.map(|((verdict, correlation), position)| ShardVerdict {
            features: Arc::clone(&features),
            position,
            verdict,
            correlation,
        });

        // Hold the credit until the whole batch is settled, so that the parts waiting for a slower
        // shard are bounded too. A batch that was joined from several has consecutive numbers, and
        // is settled with the last.
        let last = batch.sequence + batch.joined.len().saturating_sub(1) as u64;
        state.guards.push_back((last, guard));
        state.read_at.insert(last, read_at);

        state.processor.exceptions = self.exceptions.current();
        state.processor.push(&batch, parts, scored.collect());

        // Settle one batch at a time: a record written between two batches must not contain
        // findings from the later one.
        loop {
            state.adopt_rules();
            let Some(batch) = state.processor.finalize_next() else { break };
            self.on_settled(state, batch).await?;
        }
        state.guards.retain(|(sequence, _)| *sequence >= state.next);
        Ok(())
    }

    /// Passes a batch to the models that follow the events of a whole site.
    async fn run_stages(
        &self,
        state: &mut FindingsState,
        settled: &mut FinalizedBatch,
    ) -> Result<(), ports::Error> {
        let Some(batch) = settled.events.take() else { return Ok(()) };
        let FindingsState { processor, pretrained, windows, .. } = state;
        let wall = self.clock.wall();
        pretrained.process(processor, &batch, settled, wall).await?;
        windows.process(processor, &batch, settled, &mut pretrained.destinations, wall).await
    }

    /// Passes a complete batch to the models, the next record, the observer and the learner.
    async fn on_settled(
        &self,
        state: &mut FindingsState,
        mut settled: FinalizedBatch,
    ) -> Result<(), ActorProcessingErr> {
        self.run_stages(state, &mut settled).await.map_err(|e| e.to_string())?;

        let sequence = settled.sequence;
        state.next = sequence + 1;
        state.answer_captures(self.clock.wall());
        if let Some(read_at) = state.read_at.remove(&sequence) {
            state.record_latency(self.clock.now().saturating_sub(read_at));
        }

        let status = &mut state.status;
        status.events += settled.span.rows.len() as u64;
        status.flagged += settled.flagged.len() as u64;
        status.batches += 1;

        state.advance_watermark(settled.latest, self.clock.wall());
        state.add_to_record(&mut settled);
        self.observer.on_matches(&settled.observed_matches);
        self.count_losses(state);
        self.learn(state, sequence, settled.training_rows);
        self.handle_division_messages(state);
        if let Some(barrier) = state.barriers.remove(&state.next) {
            self.write_record(state, &barrier, RecordKind::Intermediate).await?;
        }

        state.status.open = state.processor.aggregator.open_count();
        state.status.windows = state.windows.monitor.status();
        self.observed.publish(state.status);
        Ok(())
    }

    /// Handles the messages about divided sites whose earlier batches are all settled.
    fn handle_division_messages(&self, state: &mut FindingsState) {
        let next = state.next;
        while let Some((_, message)) =
            state.division_messages.pop_front_if(|(before, _)| *before <= next)
        {
            match message {
                DivisionMessage::Role(site, networks) => {
                    state.processor.set_division(site, networks);
                }
                DivisionMessage::Copies(batch, matches) => {
                    state.pretrained.destinations.observe_copies(&batch);
                    state.adopt_rules();
                    state.processor.exceptions = self.exceptions.current();

                    let mut results = state.processor.add_passed(&batch, &matches, next);
                    state.advance_watermark(results.latest, self.clock.wall());
                    state.add_results(&mut results);
                    self.observer.on_matches(&results.observed_matches);
                    self.count_losses(state);
                }
            }
        }
    }

    /// Adds rows to the training sample, and starts training if that is due. The new bundle is
    /// *announced* for a fixed later batch, at which the dispatcher *adopts* it. The same input
    /// thus gives the same verdicts, however long training takes.
    fn learn(
        &self,
        state: &mut FindingsState,
        sequence: u64,
        training_rows: Vec<(Arc<features::FeatureBatch>, u32)>,
    ) {
        let Some(learner) = &self.learner else { return };
        let host = &learner.host;
        for (features, row) in training_rows {
            state.sample.add_row(&features, row);
        }

        // From batch `adopted` on, a dispatcher that waits for training has adopted the previous
        // bundle. Before that, `is_pending` would depend on how far ahead the dispatcher is, and
        // with it on the shard count. A bundle that the cluster has assigned suspends training.
        let can_train = sequence >= state.adopted && !host.is_pending() && !host.is_assigned();
        if can_train && state.plan.take_due(&state.sample) {
            state.adopted = sequence + ADOPTION_DELAY;
            host.announce(state.adopted);
            let version = host.current().map_or(1, |bundle| bundle.version + 1);
            let origin = format!("what was watched up to batch {sequence}");
            let class_rows = learning::sample::FIRST_BUNDLE_ROWS;
            let settings = TrainingConfig { seed: learner.seed, version, origin, class_rows };
            train(learner.clone(), state.sample.blocks(), settings);
        }

        // Tell the dispatcher up to which event count no training can start. This must follow the
        // announcement, because it allows the dispatcher to proceed.
        let remaining =
            if host.is_assigned() { u64::MAX } else { state.plan.rows_until_due(&state.sample) };
        host.mark_settled(sequence + 1, state.status.events.saturating_add(remaining));
    }

    /// Commits the results since the last record, with the sources' checkpoints in `barrier`.
    async fn write_record(
        &self,
        state: &mut FindingsState,
        barrier: &BTreeMap<String, Vec<u8>>,
        kind: RecordKind,
    ) -> Result<(), ActorProcessingErr> {
        let is_last = kind == RecordKind::Last;
        let mut record = take(&mut state.record);
        record.checkpoints.clone_from(barrier);
        record.findings = state.processor.aggregator.take_changed(self.clock.now());
        record.filings = state.processor.filer.take_changed(&record.findings);
        record.is_last = is_last;

        let is_due = is_last || self.clock.now() >= state.windows_saved + WINDOW_SAVE_INTERVAL;
        // `resumed` is set in a resumable run, the only kind that reads the windows back.
        if is_due && self.windows.config.resumed.is_some() {
            record.windows = state.windows.monitor.take_changed();
            state.windows_saved = self.clock.now();
        }

        record.watermark = state.watermark;
        if self.closes_findings
            && let Some(watermark) = state.watermark
        {
            // The last record skips the grace period, because no more events will arrive.
            let now = if is_last { Duration::MAX } else { self.clock.now() };
            record.closed = state.close_findings(watermark, now);
        }

        state.status.records += 1;
        self.observer.on_digest(&mut state.processor.tally.digest);
        // Nothing is acknowledged before it is durable. A storage failure stops the node.
        Ok(self.recorder.record(record).await.map_err(|e| e.to_string())?)
    }

    /// Adds the alerts on the waiting connections of the selected sites to the next record.
    async fn judge_waiting(
        &self,
        state: &mut FindingsState,
        is_selected: impl Fn(SiteId) -> bool,
    ) -> Result<(), ActorProcessingErr> {
        let mut rest = FinalizedBatch::empty(state.next);
        let judged = state.pretrained.finish(is_selected, &mut state.processor, &mut rest).await;
        judged.map_err(|e| e.to_string())?;

        state.add_results(&mut rest);
        self.observer.on_matches(&rest.observed_matches);
        Ok(())
    }

    async fn on_site_idle(
        &self,
        state: &mut FindingsState,
        idle: SiteId,
    ) -> Result<(), ActorProcessingErr> {
        self.judge_waiting(state, |site| site == idle).await?;
        // A record with receipts must wait for its barrier, which is on its way.
        if state.record.receipts.is_empty() && !state.record.late_hits.is_empty() {
            self.write_record(state, &BTreeMap::new(), RecordKind::Intermediate).await?;
        }
        Ok(())
    }

    /// Writes the last record and reports the outcome, once the input has ended and is settled.
    async fn try_finish(&self, state: &mut FindingsState) -> Result<(), ActorProcessingErr> {
        if state.finish.as_ref().is_none_or(|(end, _)| state.next < *end) {
            return Ok(());
        }

        self.judge_waiting(state, |_| true).await?;
        let barrier = state.barriers.pop_last().map(|(_, barrier)| barrier).unwrap_or_default();
        self.write_record(state, &barrier, RecordKind::Last).await?;
        let Some((_, reply)) = state.finish.take() else { return Ok(()) };

        let aggregator = take(&mut state.processor.aggregator);
        let outcome = RunOutcome {
            tally: take(&mut state.processor.tally),
            training_rows: state.sample.max_seen(),
            rejected: aggregator.losses().refused,
            findings: aggregator.into_findings(),
            latency: Latency::from_samples(&state.latencies),
            windows: state.windows.monitor.status(),
        };
        // The caller may have stopped waiting. The record is written regardless.
        let _ = reply.send(outcome);
        Ok(())
    }
}

impl Actor for FindingsActor {
    type Msg = Envelope<FindingsMessage>;
    type State = FindingsState;
    type Arguments = ();

    async fn pre_start(
        &self,
        _: ActorRef<Self::Msg>,
        (): (),
    ) -> Result<FindingsState, ActorProcessingErr> {
        // Batches are numbered from 0.
        let mut processor =
            VerdictProcessor::new(&self.rules.current(), self.budget, 0, self.sources.clone());
        processor.limit_memory(self.windows.memory);
        processor.restore(self.resumed.clone());
        processor.selects_training_rows = self.learner.is_some();
        processor.reports_generic_anomalies = self.reports_generic_anomalies;
        processor.wanted_matches.observed = self.observer.wants_matches();
        processor.wanted_matches.stored = self.recorder.stores_matches();

        Ok(FindingsState {
            processor,
            counted: ProcessorLosses::default(),
            windows: WindowStage::new(self.windows.clone()),
            pretrained: PretrainedStage::new(
                self.windows.clone(),
                self.pretrained.clone(),
                Arc::clone(&self.observer),
            ),
            windows_saved: self.clock.now(),
            captures: VecDeque::new(),
            sample: TrainingSample::default(),
            plan: TrainingPlan::default(),
            adopted: 0,
            barriers: BTreeMap::new(),
            rules: BTreeMap::new(),
            division_messages: VecDeque::new(),
            record: DetectionRecord::default(),
            // The first examples of resumed findings are already stored.
            examples: self
                .resumed
                .iter()
                .map(|finding| (finding.id, FIRST_EXAMPLES as u32))
                .collect(),
            guards: VecDeque::new(),
            latencies: VecDeque::new(),
            read_at: BTreeMap::new(),
            next: 0,
            watermark: None,
            finish: None,
            status: FindingsStatus::default(),
        })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        state: &mut FindingsState,
    ) -> Result<(), ActorProcessingErr> {
        let (message, _guard) = envelope.open();
        match message {
            FindingsMessage::Decided(decided) => self.on_decided(state, *decided).await?,
            FindingsMessage::Barrier { sequence, barrier } if sequence <= state.next => {
                self.write_record(state, &barrier, RecordKind::Intermediate).await?;
            }
            FindingsMessage::Barrier { sequence, barrier } => {
                state.barriers.insert(sequence, barrier);
            }
            FindingsMessage::Rules { from, rules } => {
                state.rules.insert(from, rules);
            }
            FindingsMessage::Division { before, message } => {
                state.division_messages.push_back((before, message));
                self.handle_division_messages(state);
            }
            FindingsMessage::TakeChanges { end, reply } => {
                state.captures.push_back((end, reply));
                state.answer_captures(self.clock.wall());
            }
            FindingsMessage::Restore(entries) => {
                let unreadable = state.restore(entries, self.clock.wall());
                self.losses.record(Loss::EntityStateUnreadable, unreadable);
            }
            FindingsMessage::SiteIdle(site) => self.on_site_idle(state, site).await?,
            FindingsMessage::SiteMoved(moved) => {
                // The new owner counts them as lost when it restores the checkpoint.
                state.pretrained.destinations.take_waiting(|site| site == moved);
            }
            FindingsMessage::Forget(erasures) => state.forget(&erasures),
            FindingsMessage::Finish { end, reply } => state.finish = Some((end, reply)),
        }

        self.try_finish(state).await
    }
}
