//! The findings actor of a node, which processes every verdict in batch order.

use super::current::Current;
use super::messages::Decided;
use super::models::{ADOPTION, Learner, train};
use super::recorder::{Accounted, Record, Recorder};
use super::watch::Watch;
use crate::losses::{Loss, Losses};
use crate::mailbox::{Envelope, Slip};
use crate::observe::Observed;
use crate::ports::Clock;
use detection::exceptions::Exceptions;
use detection::judgement::{Judged, Judgement, JudgementLosses, Settled};
use detection::rules::RuleSet;
use detection::tally::Tally;
use learning::{Plan, Sample, Settings};
use ractor::{Actor, ActorProcessingErr, ActorRef};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;
use threat::limits::FIRST_EXAMPLES;
use threat::verdict::Absence;
use threat::{SourceNames, Threat, ThreatId, Timestamp, Verdict, VerdictSource};
use tokio::sync::oneshot;

/// The number of latency samples retained for percentiles: one minute at 100 batches per second.
const LATENCIES: usize = 6_000;

/// The checkpoint of every source, by name, at a batch boundary.
pub type Barrier = Arc<BTreeMap<String, Vec<u8>>>;

/// A message to the findings actor.
pub enum ThreatsMessage {
    /// One shard's verdicts for a batch.
    Decided(Box<Decided>),
    /// Writes a record with these checkpoints once all batches before this sequence number are
    /// settled.
    Barrier(u64, Barrier),
    /// The shards match these rules from this sequence number on.
    Rules(u64, Arc<RuleSet>),
    /// The input ends before this sequence number. Writes the last record and replies with the
    /// summary.
    Finish(u64, oneshot::Sender<Final>),
}

/// The results of a completed run.
pub struct Final {
    pub tally: Tally,
    /// All open findings.
    pub threats: Vec<Threat>,
    /// The number of training rows collected for the event class that has the most.
    pub learnt_rows: u64,
    /// Verdicts rejected because the finding table was full.
    pub turned_away: u64,
    /// The latency from read to verdict.
    pub latency: Latency,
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
    fn of(batches: &VecDeque<Duration>) -> Self {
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
pub struct View {
    /// Events scored.
    pub events: u64,
    /// Events flagged.
    pub threats: u64,
    /// Open findings.
    pub open: usize,
    /// Batches settled.
    pub batches: u64,
    /// Records written.
    pub records: u64,
}

/// The actor that folds verdicts into findings, triggers training and writes records.
#[derive(Clone)]
pub struct Threats {
    /// The rules for the first batch, used for correlations.
    pub rules: Arc<dyn Current<RuleSet>>,
    /// The false positive budget.
    pub budget: detection::calibration::Budget,
    pub sources: SourceNames,
    /// Findings to resume from an earlier run.
    pub known: Vec<Threat>,
    /// Whether to close findings when their hour ends, as unbounded runs must.
    pub closes: bool,
    /// The trainer, or `None` if online learning is disabled.
    pub learns: Option<Learner>,
    /// The exceptions that suppress findings.
    pub exceptions: Arc<dyn Current<Exceptions>>,
    pub recorder: Arc<dyn Recorder>,
    /// Observes verdicts as they arrive.
    pub watch: Arc<dyn Watch>,
    pub clock: Arc<dyn Clock>,
    pub losses: Losses,
    pub observed: Observed<View>,
}

/// The state of a [`FindingsActor`].
pub struct State {
    judgement: Judgement,
    /// The losses of `aggregator` that have already been counted.
    counted: JudgementLosses,
    sample: Sample,
    plan: Plan,
    /// The batch from which the last announced bundle is used.
    adopted: u64,
    barriers: BTreeMap<u64, Barrier>,
    /// Rule sets, keyed by the first batch they apply to.
    rules: BTreeMap<u64, Arc<RuleSet>>,
    record: Record,
    examples: BTreeMap<ThreatId, u32>,
    slips: VecDeque<(u64, Slip)>,
    latencies: VecDeque<Duration>,
    read_at: BTreeMap<u64, Duration>,
    next: u64,
    newest: Option<Timestamp>,
    finish: Option<(u64, oneshot::Sender<Final>)>,
    view: View,
}

/// Returns whether only the rules decided on an event because detectors were late, down or failing.
fn lacks_models(verdict: &Verdict) -> bool {
    verdict.source == VerdictSource::Rules
        && verdict.missing().any(|(_, reason)| reason != Absence::Learning)
}

impl Threats {
    /// Counts the data that the aggregator has discarded since the last call.
    fn count_losses(&self, state: &mut State) {
        let now = state.judgement.losses();
        let before = std::mem::replace(&mut state.counted, now);
        for (kind, count) in [
            (Loss::FindingOverflow, now.folding.merged - before.folding.merged),
            (Loss::FindingTableFull, now.folding.refused - before.folding.refused),
            (Loss::FindingExampleDropped, now.examples - before.examples),
            (Loss::CorrelationEvicted, now.correlation_groups - before.correlation_groups),
            (Loss::CorrelationTruncated, now.correlation_entries - before.correlation_entries),
            (Loss::WindowReset, now.correlation_resets - before.correlation_resets),
            (Loss::BatchAbandoned, now.batches - before.batches),
        ] {
            self.losses.record(kind, count);
        }
    }

    async fn decided(&self, state: &mut State, decided: Decided) -> Result<(), ActorProcessingErr> {
        let Decided { features, verdicts, correlations, parts, read_at, slip } = decided;
        self.watch.decided(&features, &verdicts, self.clock.now().saturating_sub(read_at));
        let unscored = verdicts.iter().filter(|verdict| lacks_models(verdict)).count();
        self.losses.record(Loss::EventUnscored, unscored as u64);
        let batch = Arc::clone(&features.batch);
        let judged = verdicts
            .into_iter()
            .zip(correlations)
            .enumerate()
            .map(|(place, (verdict, correlation))| Judged {
                features: Arc::clone(&features),
                place: place as u32,
                verdict,
                correlation,
            })
            .collect();
        // Hold the credit until the whole batch is settled, so that the parts waiting for a slower
        // shard are bounded too.
        let last = batch.sequence + batch.joined.len().saturating_sub(1) as u64;
        state.slips.push_back((last, slip));
        state.read_at.insert(last, read_at);
        state.judgement.exceptions = self.exceptions.now();
        state.judgement.push(&batch, parts, judged);
        // Settle one batch at a time: a record written between two batches must not contain
        // findings from the later one.
        loop {
            if let Some(rules) = state.rules.remove(&state.next) {
                state.judgement.use_rules(&rules);
            }
            let Some(batch) = state.judgement.settle_next() else { break };
            self.settled(state, batch).await?;
        }
        let next = state.next;
        state.slips.retain(|(sequence, _)| *sequence >= next);
        Ok(())
    }

    async fn settled(&self, state: &mut State, settled: Settled) -> Result<(), ActorProcessingErr> {
        let sequence = settled.sequence;
        state.next = sequence + 1;
        if let Some(read_at) = state.read_at.remove(&sequence) {
            state.latencies.push_back(self.clock.now().saturating_sub(read_at));
            if state.latencies.len() > LATENCIES {
                state.latencies.pop_front();
            }
        }
        let events = settled.span.rows.len() as u64;
        let view = &mut state.view;
        view.events += events;
        view.threats += settled.threats.len() as u64;
        view.batches += 1;
        // Cap event time at wall time, so that a log with a clock far ahead cannot close the
        // findings of all other logs.
        let latest = settled.latest.map(|latest| latest.min(self.clock.wall()));
        state.newest = state.newest.max(latest);
        state.record.accounted.push(Accounted {
            source: settled.span.source,
            segment: settled.span.segment,
            end_offset: settled.span.end_offset,
            events,
            threats: settled.threats,
            folded: settled.folded,
            verdicts: settled.verdicts,
        });
        state.record.new.extend(settled.new);
        for ((hour, counted), count) in settled.hours {
            let key = (settled.span.source, hour, counted);
            *state.record.hours.entry(key).or_default() += count;
        }
        for (id, hidden) in settled.hidden {
            state.record.hidden.entry(id).or_default().add(&hidden);
        }
        for (id, example) in settled.examples {
            let number = state.examples.entry(id).or_default();
            state.record.examples.push((id, *number, example));
            *number += 1;
        }
        self.count_losses(state);
        self.learn(state, sequence, settled.lessons);
        if let Some(barrier) = state.barriers.remove(&state.next) {
            self.record(state, &barrier, false).await?;
        }
        state.view.open = state.judgement.folder.open_count();
        self.observed.publish(state.view);
        Ok(())
    }

    fn learn(
        &self,
        state: &mut State,
        sequence: u64,
        lessons: Vec<(Arc<detection::features::FeatureBatch>, u32)>,
    ) {
        let Some(learner) = &self.learns else { return };
        let host = &learner.host;
        for (features, place) in lessons {
            state.sample.add_row(&features, place);
        }
        // This is independent of the shard count: a waiting dispatcher has adopted the previous
        // bundle by then.
        let ready = sequence >= state.adopted && !host.pending() && !host.is_assigned();
        if ready && state.plan.due(&state.sample) {
            state.adopted = sequence + ADOPTION;
            host.announce(state.adopted);
            let version = host.current().map_or(1, |b| b.version + 1);
            let origin = format!("what was watched up to batch {sequence}");
            let class_rows = learning::sample::FIRST_BUNDLE_ROWS;
            let settings = Settings { seed: learner.seed, version, origin, class_rows };
            train(learner.clone(), state.sample.blocks(), settings);
        }
        // This must follow the announcement, because it allows the dispatcher to proceed.
        host.settled(
            sequence + 1,
            state.view.events.saturating_add(state.plan.lacks(&state.sample)),
        );
    }

    async fn record(
        &self,
        state: &mut State,
        barrier: &BTreeMap<String, Vec<u8>>,
        last: bool,
    ) -> Result<(), ActorProcessingErr> {
        let mut record = std::mem::take(&mut state.record);
        record.checkpoints.clone_from(barrier);
        record.threats = state.judgement.folder.take_changed(self.clock.now());
        record.last = last;
        record.newest = state.newest;
        if self.closes
            && let Some(newest) = state.newest
        {
            // The last record skips the grace period, because no more events will arrive.
            let now = if last { Duration::MAX } else { self.clock.now() };
            record.closed = state.judgement.folder.close(newest, now);
            state.judgement.forget(record.closed.iter().map(|t| t.id));
            for closed in &record.closed {
                state.examples.remove(&closed.id);
            }
        }
        state.view.records += 1;
        self.watch.gathered(&mut state.judgement.tally.digest);
        // Nothing is acknowledged before it is durable. A storage failure stops the node.
        Ok(self.recorder.record(record).await.map_err(|e| e.to_string())?)
    }

    async fn finish(&self, state: &mut State) -> Result<(), ActorProcessingErr> {
        let over = state.finish.as_ref().is_some_and(|(end, _)| state.next >= *end);
        if !over {
            return Ok(());
        }
        let barrier = state.barriers.pop_last().map(|(_, b)| b).unwrap_or_default();
        self.record(state, &barrier, true).await?;
        let Some((_, reply)) = state.finish.take() else { return Ok(()) };
        let told = Final {
            tally: std::mem::take(&mut state.judgement.tally),
            threats: state.judgement.folder.open().cloned().collect(),
            learnt_rows: state.sample.most(),
            turned_away: state.judgement.folder.losses().refused,
            latency: Latency::of(&state.latencies),
        };
        // The caller may have stopped waiting. The record is written regardless.
        let _gone = reply.send(told).is_err();
        Ok(())
    }
}

impl Actor for Threats {
    type Msg = Envelope<ThreatsMessage>;
    type State = State;
    type Arguments = ();

    async fn pre_start(&self, _: ActorRef<Self::Msg>, (): ()) -> Result<State, ActorProcessingErr> {
        let mut judgement = Judgement::new(&self.rules.now(), self.budget, 0, self.sources.clone());
        judgement.restore(self.known.clone());
        Ok(State {
            judgement,
            counted: JudgementLosses::default(),
            sample: Sample::default(),
            plan: Plan::default(),
            adopted: 0,
            barriers: BTreeMap::new(),
            rules: BTreeMap::new(),
            record: Record::default(),
            // The first examples of resumed findings are already stored.
            examples: self.known.iter().map(|t| (t.id, FIRST_EXAMPLES as u32)).collect(),
            slips: VecDeque::new(),
            latencies: VecDeque::new(),
            read_at: BTreeMap::new(),
            next: 0,
            newest: None,
            finish: None,
            view: View::default(),
        })
    }

    async fn handle(
        &self,
        _: ActorRef<Self::Msg>,
        envelope: Self::Msg,
        state: &mut State,
    ) -> Result<(), ActorProcessingErr> {
        let (message, _slip) = envelope.open();
        match message {
            ThreatsMessage::Decided(decided) => self.decided(state, *decided).await?,
            ThreatsMessage::Barrier(sequence, barrier) if sequence <= state.next => {
                self.record(state, &barrier, false).await?;
            }
            ThreatsMessage::Barrier(sequence, barrier) => {
                state.barriers.insert(sequence, barrier);
            }
            ThreatsMessage::Rules(from, rules) => drop(state.rules.insert(from, rules)),
            ThreatsMessage::Finish(end, reply) => state.finish = Some((end, reply)),
        }
        self.finish(state).await
    }
}
