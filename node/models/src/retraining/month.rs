//! Simulates a month of synthetic traffic through detection and retraining, on one thread and
//! without a cluster. A better bundle takes effect from the next hour.

use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::engine::Engine;
use detection::features::{CrossShardState, FeatureLimits};
use detection::processor::{ShardVerdict, VerdictProcessor};
use detection::rules::RuleSet;
use domain::Classification::{FalsePositive, TruePositive};
use domain::{EventBatch, Example, FindingId, Label, SourceId, SourceNames, Timestamp};
use learning::cycle::{ClassOutcome, Cycle};
use learning::dataset::{FindingSummary, Suspects};
use learning::insight::insights;
use learning::recent::RecentSamples;
use learning::schedule::{CycleTrigger, Schedule};
use parsers::{Decoder, DecoderOptions};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use traffic::month::{connections, day_start, describe_day};
use traffic::writers::zeek_tsv::ZeekTsv;
use traffic::writers::{Writer as _, ZeekLog};

const CHECK_INTERVAL_HOURS: u32 = 6;

/// A failure of the simulation.
pub type Error = Box<dyn std::error::Error + Send + Sync>;

/// The parameters of the simulation.
#[derive(Clone, Copy, Debug)]
pub struct MonthConfig {
    pub seed: u64,
    pub days: u32,
    /// The accepted false positive rate.
    pub budget: Budget,
    pub schedule: Schedule,
    /// Whether each finding gets its ground-truth label at the end of its day.
    pub labels: bool,
    /// The last day on which cycles run.
    pub until: u32,
}

/// The results of one simulated day.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct DayReport {
    /// The day number, starting at 1.
    pub day: u32,
    /// The ground truth for the day.
    pub news: Option<String>,
    pub events: u64,
    /// The findings that contain attack events.
    pub attacks: BTreeSet<String>,
    /// The number of new findings without any attack event.
    pub false_findings: usize,
    pub cycles: Vec<(CycleTrigger, Vec<ClassOutcome>)>,
}

struct Simulation {
    config: MonthConfig,
    engine: Engine,
    cross_shard: CrossShardState,
    aggregator: VerdictProcessor,
    batches: u64,
    recent: RecentSamples,
    bundle: Option<Arc<Bundle>>,
    labels: Vec<Label>,
    /// The number of cycles so far. `since_cycle` holds the hours and labels since the last one.
    cycles: u64,
    since_cycle: (u32, usize),
    /// The timestamps of attack events.
    attack_times: BTreeSet<Timestamp>,
    /// Today's findings: whether each contains an attack event, and its examples.
    findings: BTreeMap<FindingId, (bool, Vec<Example>)>,
}

/// Runs the simulation and calls `on_day` at the end of each day.
pub fn run(config: MonthConfig, mut on_day: impl FnMut(DayReport)) -> Result<(), Error> {
    let (mut simulation, mut records) =
        (Simulation::new(config), connections(config.seed)?.peekable());
    let (mut writer, mut text) = (ZeekTsv::new(ZeekLog::Conn, false), Vec::new());
    let mut decoder = Decoder::new(SourceId(0), DecoderOptions::default());
    writer.begin(&mut text, day_start(1))?;
    for day in 1..=config.days {
        let mut today = DayReport { day, news: describe_day(day), ..DayReport::default() };
        for hour in 1..=24 {
            let now = day_start(day).plus_secs(f64::from(hour * 3_600));
            while let Some(record) = records.next_if(|record| record.time < now) {
                simulation.attack_times.extend(record.campaign.map(|_| record.time));
                writer.write(&mut text, &record, &[])?;
            }
            decoder.push(&std::mem::take(&mut text));
            while let Some(batch) = decoder.next_batch(true) {
                today.events += batch.events.len() as u64;
                simulation.analyze(batch, now);
            }
            if hour == 24 {
                simulation.review(&mut today, now);
            }
            if hour % CHECK_INTERVAL_HOURS == 0 && day <= config.until {
                today.cycles.extend(simulation.retrain_if_due()?);
            }
        }
        on_day(today);
    }
    Ok(())
}

impl Simulation {
    fn new(config: MonthConfig) -> Self {
        let rules = Arc::new(RuleSet::load(true, &[]).0);
        Self {
            config,
            aggregator: VerdictProcessor::new(&rules, config.budget, 0, SourceNames::default()),
            engine: Engine::new(FeatureLimits::per_shard(1), rules, config.budget),
            cross_shard: CrossShardState::default(),
            batches: 0,
            recent: RecentSamples::default(),
            bundle: None,
            labels: Vec::new(),
            cycles: 0,
            since_cycle: (0, 0),
            attack_times: BTreeSet::new(),
            findings: BTreeMap::new(),
        }
    }

    fn analyze(&mut self, mut batch: EventBatch, now: Timestamp) {
        (batch.sequence, self.batches) = (self.batches, self.batches + 1);
        let batch = Arc::new(batch);
        let (rows, context) =
            ((0..batch.events.len() as u32).collect(), self.cross_shard.observe(&batch));
        let (features, verdicts, correlations) =
            self.engine.process(&batch, rows, &context, self.bundle.clone());
        self.recent.observe(&features, &verdicts, now);
        let features = Arc::new(features);
        let scored = (0..).zip(verdicts).zip(correlations);
        let scored = scored.map(|((position, verdict), correlation)| {
            let features = Arc::clone(&features);
            ShardVerdict { features, position, verdict, correlation }
        });
        self.aggregator.push(&batch, 1, scored.collect());
        let Some(settled) = self.aggregator.finalize_next() else { return };
        for (id, event) in settled.aggregated {
            self.findings.entry(id).or_default().0 |=
                self.attack_times.contains(&batch.events[event as usize].time);
        }
        for (id, example) in settled.examples {
            self.findings.entry(id).or_default().1.push(example);
        }
    }

    /// Compares the day's findings with the ground truth.
    fn review(&mut self, today: &mut DayReport, given: Timestamp) {
        for (finding, (is_attack, examples)) in std::mem::take(&mut self.findings) {
            let Some(open) = self.aggregator.aggregator.get(finding) else { continue };
            let (class, severity) = (open.class, open.severity.name());
            let attack = || format!("{}: {} ({severity})", class.title(), open.entity);
            today.attacks.extend(is_attack.then(attack));
            today.false_findings += usize::from(!is_attack);
            if self.config.labels {
                let classification = if is_attack { TruePositive } else { FalsePositive };
                self.labels.push(Label { finding, class, classification, given, examples });
                self.since_cycle.1 += 1;
            }
        }
    }

    fn retrain_if_due(&mut self) -> Result<Option<(CycleTrigger, Vec<ClassOutcome>)>, Error> {
        let MonthConfig { budget, schedule, .. } = self.config;
        let (recent, labels, old) = (&self.recent, &self.labels[..], self.bundle.as_deref());
        self.since_cycle.0 += CHECK_INTERVAL_HOURS;
        let drifts =
            old.is_some_and(|old| insights(old, recent, &budget).iter().any(|it| it.drifted));
        let Some(cause) = schedule.due(self.since_cycle.0.into(), self.since_cycle.1, drifts)
        else {
            return Ok(None);
        };
        (self.cycles, self.since_cycle) = (self.cycles + 1, (0, 0));
        let mut suspects = Suspects::default();
        for open in self.aggregator.aggregator.open_findings() {
            let label = labels.iter().find(|it| it.finding == open.id).map(|it| it.classification);
            let (entity, seen) = (open.entity.id(), (open.first_seen, open.last_seen));
            let severity = open.severity;
            suspects.add(FindingSummary { entity, seen, severity, closed: None, label });
        }
        let (number, trials) = (self.cycles, schedule.trials as usize);
        let cycle = Cycle { number, recent, suspects: &suspects, labels, old, budget, trials };
        let (tried, better) = cycle.run(&mut |_| true)?;
        self.bundle = better.map(Arc::new).or(self.bundle.take());
        Ok(Some((cause, tried)))
    }
}
