//! The findings actor of a node, which processes every verdict in batch order.

use super::messages::DecidedPart;
use super::models::{ADOPTION_DELAY, Learner, train};
use super::observer::VerdictObserver;
use super::provider::ValueProvider;
use super::recorder::{BatchReceipt, DetectionRecord, Recorder};
use super::windows::{WindowDeps, WindowStage};
use crate::losses::{Loss, Losses};
use crate::mailbox::{Envelope, MessageGuard};
use crate::observe::Observed;
use crate::ports::Clock;
use detection::exceptions::Exceptions;
use detection::features::state::StateEntry;
use detection::processor::{FinalizedBatch, ProcessorLosses, ShardVerdict, VerdictProcessor};
use detection::rules::RuleSet;
use detection::tally::Tally;
use domain::limits::FIRST_EXAMPLES;
use domain::verdict::Absence;
use domain::{Finding, FindingId, SourceNames, Timestamp, Verdict, VerdictSource};
use entities::MonitorStatus;
use learning::{TrainingConfig, TrainingPlan, TrainingSample};
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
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
    Barrier(u64, Barrier),
    /// The shards match these rules from this sequence number on.
    Rules(u64, Arc<RuleSet>),
    /// Requests the changed state of the windows, once all batches before this number are settled.
    TakeChanges(u64, oneshot::Sender<Vec<StateEntry>>),
    /// Restores the state of windows that another process checkpointed.
    Restore(Vec<StateEntry>),
    /// Resets the windows and baselines of erased subjects.
    Forget(Arc<erasure::Erasures>),
    /// The input ends before this batch number. Writes the last record and replies.
    Finish(u64, oneshot::Sender<RunOutcome>),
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
        let quantile = |q: f64| {
            let at = ((sorted.len() as f64 * q) as usize).min(sorted.len().saturating_sub(1));
            sorted.get(at).map_or(0.0, |d| d.as_secs_f64() * 1_000.0)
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
    pub budget: detection::calibration::Budget,
    pub sources: SourceNames,
    /// Findings to resume from an earlier run.
    pub resumed: Vec<Finding>,
    /// Whether to close findings when their hour ends, as unbounded runs must.
    pub closes_findings: bool,
    /// The trainer, or `None` if online learning is disabled.
    pub learner: Option<Learner>,
    pub windows: WindowDeps,
    pub exceptions: Arc<dyn ValueProvider<Exceptions>>,
    pub recorder: Arc<dyn Recorder>,
    pub observer: Arc<dyn VerdictObserver>,
    pub clock: Arc<dyn Clock>,
    pub losses: Losses,
    pub observed: Observed<FindingsStatus>,
}

pub struct FindingsState {
    aggregator: VerdictProcessor,
    /// The losses of `aggregator` that have already been counted.
    counted: ProcessorLosses,
    windows: WindowStage,
    /// When the windows were last saved with a record.
    windows_saved: Duration,
    /// Requests for the windows' state, each with the first batch that it must not cover.
    captures: VecDeque<(u64, oneshot::Sender<Vec<StateEntry>>)>,
    sample: TrainingSample,
    plan: TrainingPlan,
    /// The batch from which the last announced bundle is used.
    adopted: u64,
    barriers: BTreeMap<u64, Barrier>,
    /// Rule sets, keyed by the first batch they apply to.
    rules: BTreeMap<u64, Arc<RuleSet>>,
    record: DetectionRecord,
    examples: BTreeMap<FindingId, u32>,
    guards: VecDeque<(u64, MessageGuard)>,
    latencies: VecDeque<Duration>,
    read_at: BTreeMap<u64, Duration>,
    next: u64,
    watermark: Option<Timestamp>,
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
    fn answer_captures(&mut self) {
        while let Some((_, reply)) = self.captures.pop_front_if(|(end, _)| *end <= self.next) {
            // The caller may have stopped waiting.
            let _gone = reply.send(self.windows.monitor.take_changed());
        }
    }
}

impl FindingsActor {
    /// Counts the data that the aggregator has discarded since the last call.
    fn count_losses(&self, state: &mut FindingsState) {
        let now = state.aggregator.losses();
        let before = std::mem::replace(&mut state.counted, now);
        for (kind, count) in [
            (Loss::FindingOverflow, now.aggregation.merged - before.aggregation.merged),
            (Loss::FindingTableFull, now.aggregation.refused - before.aggregation.refused),
            (Loss::FindingExampleDropped, now.examples - before.examples),
            (Loss::CorrelationEvicted, now.correlation_groups - before.correlation_groups),
            (Loss::CorrelationTruncated, now.correlation_entries - before.correlation_entries),
            (Loss::WindowReset, now.correlation_resets - before.correlation_resets),
            (Loss::BatchAbandoned, now.batches - before.batches),
        ] {
            self.losses.record(kind, count);
        }
    }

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
        // shard are bounded too.
        let last = batch.sequence + batch.joined.len().saturating_sub(1) as u64;
        state.guards.push_back((last, guard));
        state.read_at.insert(last, read_at);
        state.aggregator.exceptions = self.exceptions.current();
        state.aggregator.push(&batch, parts, scored.collect());
        // Settle one batch at a time: a record written between two batches must not contain
        // findings from the later one.
        loop {
            if let Some(rules) = state.rules.remove(&state.next) {
                state.aggregator.set_rules(&rules);
            }
            let Some(batch) = state.aggregator.finalize_next() else { break };
            self.on_settled(state, batch).await?;
        }
        let next = state.next;
        state.guards.retain(|(sequence, _)| *sequence >= next);
        Ok(())
    }

    async fn on_settled(
        &self,
        state: &mut FindingsState,
        mut settled: FinalizedBatch,
    ) -> Result<(), ActorProcessingErr> {
        let windows = state.windows.process(&mut state.aggregator, &mut settled, self.clock.wall());
        windows.await.map_err(|e| e.to_string())?;
        let sequence = settled.sequence;
        state.next = sequence + 1;
        state.answer_captures();
        if let Some(read_at) = state.read_at.remove(&sequence) {
            state.latencies.push_back(self.clock.now().saturating_sub(read_at));
            if state.latencies.len() > MAX_LATENCY_SAMPLES {
                state.latencies.pop_front();
            }
        }
        let events = settled.span.rows.len() as u64;
        let status = &mut state.status;
        status.events += events;
        status.flagged += settled.flagged.len() as u64;
        status.batches += 1;
        // Cap event time at wall time, so that a log with a clock far ahead cannot close the
        // findings of all other logs.
        let latest = settled.latest.map(|latest| latest.min(self.clock.wall()));
        state.watermark = state.watermark.max(latest);
        state.record.receipts.push(BatchReceipt {
            source: settled.span.source,
            segment: settled.span.segment,
            end_offset: settled.span.end_offset,
            events,
            flagged: settled.flagged,
            folded: settled.aggregated,
            verdicts: settled.verdicts,
        });
        state.record.new.extend(settled.new);
        for ((hour, counted), count) in settled.hours {
            let key = (settled.span.source, hour, counted);
            *state.record.hours.entry(key).or_default() += count;
        }
        for (id, suppressed) in settled.hidden {
            state.record.suppressed.entry(id).or_default().add(&suppressed);
        }
        for (id, example) in settled.examples {
            let number = state.examples.entry(id).or_default();
            state.record.examples.push((id, *number, example));
            *number += 1;
        }
        state.record.matches.extend(settled.stored_matches);
        self.observer.on_matches(&settled.all_matches);
        self.count_losses(state);
        self.learn(state, sequence, settled.training_rows);
        if let Some(barrier) = state.barriers.remove(&state.next) {
            self.write_record(state, &barrier, false).await?;
        }
        state.status.open = state.aggregator.aggregator.open_count();
        state.status.windows = state.windows.monitor.status();
        self.observed.publish(state.status);
        Ok(())
    }

    fn learn(
        &self,
        state: &mut FindingsState,
        sequence: u64,
        training_rows: Vec<(Arc<detection::features::FeatureBatch>, u32)>,
    ) {
        let Some(learner) = &self.learner else { return };
        let host = &learner.host;
        for (features, row) in training_rows {
            state.sample.add_row(&features, row);
        }
        // Independent of the shard count: a waiting dispatcher has adopted the last bundle by then.
        let ready = sequence >= state.adopted && !host.is_pending() && !host.is_assigned();
        if ready && state.plan.take_due(&state.sample) {
            state.adopted = sequence + ADOPTION_DELAY;
            host.announce(state.adopted);
            let version = host.current().map_or(1, |b| b.version + 1);
            let origin = format!("what was watched up to batch {sequence}");
            let class_rows = learning::sample::FIRST_BUNDLE_ROWS;
            let settings = TrainingConfig { seed: learner.seed, version, origin, class_rows };
            train(learner.clone(), state.sample.blocks(), settings);
        }
        // This must follow the announcement, because it allows the dispatcher to proceed.
        let remaining =
            if host.is_assigned() { u64::MAX } else { state.plan.rows_until_due(&state.sample) };
        host.mark_settled(sequence + 1, state.status.events.saturating_add(remaining));
    }

    async fn write_record(
        &self,
        state: &mut FindingsState,
        barrier: &BTreeMap<String, Vec<u8>>,
        last: bool,
    ) -> Result<(), ActorProcessingErr> {
        let mut record = std::mem::take(&mut state.record);
        record.checkpoints.clone_from(barrier);
        record.findings = state.aggregator.aggregator.take_changed(self.clock.now());
        record.filings = state.aggregator.filer.take_changed(&record.findings);
        record.is_last = last;
        let is_due = last || self.clock.now() >= state.windows_saved + WINDOW_SAVE_INTERVAL;
        if is_due && self.windows.config.resumed.is_some() {
            record.windows = state.windows.monitor.take_changed();
            state.windows_saved = self.clock.now();
        }
        record.watermark = state.watermark;
        if self.closes_findings
            && let Some(watermark) = state.watermark
        {
            // The last record skips the grace period, because no more events will arrive.
            let now = if last { Duration::MAX } else { self.clock.now() };
            record.closed = state.aggregator.aggregator.close(watermark, now);
            state.aggregator.remove_closed(&record.closed);
            for closed in &record.closed {
                state.examples.remove(&closed.id);
            }
        }
        state.status.records += 1;
        self.observer.on_digest(&mut state.aggregator.tally.digest);
        // Nothing is acknowledged before it is durable. A storage failure stops the node.
        Ok(self.recorder.record(record).await.map_err(|e| e.to_string())?)
    }

    async fn try_finish(&self, state: &mut FindingsState) -> Result<(), ActorProcessingErr> {
        if state.finish.as_ref().is_none_or(|(end, _)| state.next < *end) {
            return Ok(());
        }
        let barrier = state.barriers.pop_last().map(|(_, b)| b).unwrap_or_default();
        self.write_record(state, &barrier, true).await?;
        let Some((_, reply)) = state.finish.take() else { return Ok(()) };
        let aggregator = std::mem::take(&mut state.aggregator.aggregator);
        let outcome = RunOutcome {
            tally: std::mem::take(&mut state.aggregator.tally),
            training_rows: state.sample.max_seen(),
            rejected: aggregator.losses().refused,
            findings: aggregator.into_findings(),
            latency: Latency::from_samples(&state.latencies),
            windows: state.windows.monitor.status(),
        };
        // The caller may have stopped waiting. The record is written regardless.
        let _gone = reply.send(outcome).is_err();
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
        let mut aggregator =
            VerdictProcessor::new(&self.rules.current(), self.budget, 0, self.sources.clone());
        aggregator.restore(self.resumed.clone());
        aggregator.selects_training_rows = self.learner.is_some();
        aggregator.wanted_matches.all = self.observer.wants_matches();
        aggregator.wanted_matches.stored = self.recorder.stores_matches();
        Ok(FindingsState {
            aggregator,
            counted: ProcessorLosses::default(),
            windows: WindowStage::new(self.windows.clone()),
            windows_saved: self.clock.now(),
            captures: VecDeque::new(),
            sample: TrainingSample::default(),
            plan: TrainingPlan::default(),
            adopted: 0,
            barriers: BTreeMap::new(),
            rules: BTreeMap::new(),
            record: DetectionRecord::default(),
            // The first examples of resumed findings are already stored.
            examples: self.resumed.iter().map(|t| (t.id, FIRST_EXAMPLES as u32)).collect(),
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
            FindingsMessage::Barrier(sequence, barrier) if sequence <= state.next => {
                self.write_record(state, &barrier, false).await?;
            }
            FindingsMessage::Barrier(sequence, barrier) => {
                state.barriers.insert(sequence, barrier);
            }
            FindingsMessage::Rules(from, rules) => drop(state.rules.insert(from, rules)),
            FindingsMessage::TakeChanges(end, reply) => {
                state.captures.push_back((end, reply));
                state.answer_captures();
            }
            FindingsMessage::Restore(entries) => state.windows.restore(&entries),
            FindingsMessage::Forget(erasures) => state.windows.forget(&erasures),
            FindingsMessage::Finish(end, reply) => state.finish = Some((end, reply)),
        }
        self.try_finish(state).await
    }
}
