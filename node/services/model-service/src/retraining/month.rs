//! Simulates a month of synthetic traffic through detection and retraining, on one thread and
//! without a cluster. A better bundle takes effect from the next hour.
//!
//! This shows how false findings develop as the network changes. The generator marks attack records
//! with their *campaign*, but the log omits that, so they are recognized by their timestamps.

use detection::engine::Pipeline;
use detection::processor::VerdictProcessor;
use domain::Classification::{FalsePositive, TruePositive};
use domain::{EventBatch, Example, FindingId, Label, SourceId, SourceNames, Timestamp};
use learning::cycle::{ClassOutcome, Cycle};
use learning::dataset::{FindingSummary, Suspects};
use learning::insight::insights;
use learning::recent::RecentSamples;
use learning::schedule::{CycleTrigger, Schedule};
use models::bundle::Bundle;
use models::calibration::Budget;
use parsers::{Decoder, DecoderOptions};
use rules::RuleSet;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use traffic::month::{connections, day_start, describe_day};
use traffic::writers::zeek_tsv::ZeekTsv;
use traffic::writers::{Labelling, Writer as _, ZeekLog};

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

#[derive(Default)]
struct ObservedFinding {
    /// Whether it contains an attack event.
    is_attack: bool,
    examples: Vec<Example>,
}

struct Simulation {
    config: MonthConfig,
    pipeline: Pipeline,
    aggregator: VerdictProcessor,
    batches: u64,
    recent: RecentSamples,
    bundle: Option<Arc<Bundle>>,
    labels: Vec<Label>,
    cycles: u64,
    hours_since_cycle: u32,
    labels_since_cycle: usize,
    /// The timestamps of attack events.
    attack_times: BTreeSet<Timestamp>,
    /// Today's findings.
    findings: BTreeMap<FindingId, ObservedFinding>,
}

/// Runs the simulation and calls `on_day` at the end of each day.
pub fn run(config: MonthConfig, mut on_day: impl FnMut(DayReport)) -> Result<(), Error> {
    let mut simulation = Simulation::new(config);
    let mut records = connections(config.seed)?.peekable();
    // The traffic is written as a Zeek log without label columns, and parsed like real input.
    let mut writer = ZeekTsv::new(ZeekLog::Conn, Labelling::Unlabelled);
    let mut text = Vec::new();
    let mut decoder = Decoder::new(SourceId(0), DecoderOptions::default());
    writer.begin(&mut text, day_start(1))?;

    for day in 1..=config.days {
        let mut today = DayReport { day, news: describe_day(day), ..DayReport::default() };
        for hour in 1..=24 {
            let now = day_start(day).plus_secs(f64::from(hour * 3_600));
            while let Some(record) = records.next_if(|record| record.time < now) {
                if record.campaign.is_some() {
                    simulation.attack_times.insert(record.time);
                }
                writer.write(&mut text, &record, &[])?;
            }

            decoder.push(&std::mem::take(&mut text));
            while let Some(batch) = decoder.flush_batch() {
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
        // Only the built-in rules.
        let rules = RuleSet::built_in();
        let rules = Arc::new(rules);
        Self {
            config,
            aggregator: VerdictProcessor::new(&rules, config.budget, 0, SourceNames::default()),
            pipeline: Pipeline::new(rules, config.budget),
            batches: 0,
            recent: RecentSamples::default(),
            bundle: None,
            labels: Vec::new(),
            cycles: 0,
            hours_since_cycle: 0,
            labels_since_cycle: 0,
            attack_times: BTreeSet::new(),
            findings: BTreeMap::new(),
        }
    }

    /// Scores a batch, samples it for training, and notes which findings contain attack events.
    fn analyze(&mut self, mut batch: EventBatch, now: Timestamp) {
        batch.sequence = self.batches;
        self.batches += 1;
        let batch = Arc::new(batch);
        let processed = self.pipeline.process(Arc::clone(&batch), self.bundle.clone());
        self.recent.observe(&processed.features, &processed.verdicts, now);

        // There is one shard, so the batch arrives in one part.
        self.aggregator.push(&batch, 1, processed.into_shard_verdicts());

        let Some(settled) = self.aggregator.finalize_next() else { return };
        for (id, event) in settled.aggregated {
            let time = batch.events[event as usize].time;
            self.findings.entry(id).or_default().is_attack |= self.attack_times.contains(&time);
        }
        for (id, example) in settled.examples {
            self.findings.entry(id).or_default().examples.push(example);
        }
    }

    /// Compares the day's findings with the ground truth, and labels them at the time `given`.
    fn review(&mut self, today: &mut DayReport, given: Timestamp) {
        for (finding, ObservedFinding { is_attack, examples }) in std::mem::take(&mut self.findings)
        {
            let Some(open) = self.aggregator.aggregator.get(finding) else { continue };
            let class = open.class;
            if is_attack {
                let severity = open.severity.name();
                today.attacks.insert(format!("{}: {} ({severity})", class.title(), open.entity));
            } else {
                today.false_findings += 1;
            }

            if self.config.labels {
                let classification = if is_attack { TruePositive } else { FalsePositive };
                self.labels.push(Label { finding, class, classification, given, examples });
                self.labels_since_cycle += 1;
            }
        }
    }

    /// Returns the entities and times of findings, whose events must not be learned as normal.
    fn suspects(&self) -> Suspects {
        let mut suspects = Suspects::default();
        for open in self.aggregator.aggregator.open_findings() {
            let label = self.labels.iter().find(|label| label.finding == open.id);
            suspects.add(FindingSummary {
                entity: open.entity.id(),
                first_seen: open.first_seen,
                last_seen: open.last_seen,
                severity: open.severity,
                closed: None,
                label: label.map(|label| label.classification),
            });
        }
        suspects
    }

    fn retrain_if_due(&mut self) -> Result<Option<(CycleTrigger, Vec<ClassOutcome>)>, Error> {
        let MonthConfig { budget, schedule, .. } = self.config;
        let old = self.bundle.as_deref();
        self.hours_since_cycle += CHECK_INTERVAL_HOURS;
        let drifts = old.is_some_and(|old| {
            insights(old, &self.recent, &budget).iter().any(|insight| insight.drifted)
        });
        let due = schedule.due(self.hours_since_cycle.into(), self.labels_since_cycle, drifts);
        let Some(cause) = due else { return Ok(None) };

        self.cycles += 1;
        self.hours_since_cycle = 0;
        self.labels_since_cycle = 0;

        let cycle = Cycle {
            number: self.cycles,
            recent: &self.recent,
            suspects: &self.suspects(),
            labels: &self.labels,
            old,
            budget,
            trials: schedule.trials as usize,
        };
        // The callback could cancel the cycle, and always lets it continue.
        let (tried, better) = cycle.run(&mut |_| true)?;
        if let Some(bundle) = better {
            self.bundle = Some(Arc::new(bundle));
        }
        Ok(Some((cause, tried)))
    }
}
