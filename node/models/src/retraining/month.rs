//! Simulates a month of synthetic traffic through detection and retraining, on one thread and
//! without a cluster. A better bundle takes effect from the next hour.

use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::engine::Engine;
use detection::features::{Limits, Surroundings};
use detection::judgement::{Judged, Judgement};
use detection::rules::RuleSet;
use intake::{Decoder, Options};
use learning::cycle::{Cycle, Tried};
use learning::insight::insights;
use learning::preparing::{Finding, Suspects};
use learning::recent::Recent;
use learning::schedule::{Cause, Schedule};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use threat::Classification::{FalsePositive, TruePositive};
use threat::{EventBatch, Example, Label, SourceId, SourceNames, ThreatId, Timestamp};
use traffic::month::{connections, morning, news};
use traffic::writers::zeek_tsv::ZeekTsv;
use traffic::writers::{Log, Writer as _};

/// The hours between checks for a due cycle.
const LOOK_EVERY: u32 = 6;

/// A failure of the simulation.
pub type Error = Box<dyn std::error::Error + Send + Sync>;

/// The parameters of the simulation.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// The seed of the traffic generator.
    pub seed: u64,
    /// The number of days to simulate.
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
pub struct Day {
    /// The day number, starting at 1.
    pub day: u32,
    /// The ground truth for the day.
    pub news: Option<String>,
    /// The number of events scored.
    pub events: u64,
    /// The findings that contain attack events.
    pub attacks: BTreeSet<String>,
    /// The number of new findings without any attack event.
    pub false_findings: usize,
    /// The training cycles that ran.
    pub cycles: Vec<(Cause, Vec<Tried>)>,
}

struct Site {
    settings: Settings,
    engine: Engine,
    surroundings: Surroundings,
    judgement: Judgement,
    batches: u64,
    recent: Recent,
    bundle: Option<Arc<Bundle>>,
    labels: Vec<Label>,
    /// The number of cycles so far. `since_cycle` holds the hours and labels since the last one.
    cycles: u64,
    waited: (u32, usize),
    /// The timestamps of attack events.
    hostile: BTreeSet<Timestamp>,
    /// Today's findings: whether each contains an attack event, and its examples.
    found: BTreeMap<ThreatId, (bool, Vec<Example>)>,
}

/// Runs the simulation and calls `on_day` at the end of each day.
///
/// # Errors
/// Fails if traffic generation or training fails.
pub fn run(settings: Settings, mut tell: impl FnMut(Day)) -> Result<(), Error> {
    let (mut site, mut records) = (Site::new(settings), connections(settings.seed)?.peekable());
    let (mut writer, mut text) = (ZeekTsv::new(Log::Conn, false), Vec::new());
    let mut decoder = Decoder::new(SourceId(0), Options::default());
    writer.begin(&mut text, morning(1))?;
    for day in 1..=settings.days {
        let mut today = Day { day, news: news(day), ..Day::default() };
        for hour in 1..=24 {
            let now = morning(day).plus_secs(f64::from(hour * 3_600));
            while let Some(record) = records.next_if(|record| record.time < now) {
                site.hostile.extend(record.campaign.map(|_| record.time));
                writer.write(&mut text, &record, &[])?;
            }
            decoder.push(&std::mem::take(&mut text));
            while let Some(batch) = decoder.next_batch(true) {
                today.events += batch.events.len() as u64;
                site.judge(batch, now);
            }
            if hour == 24 {
                site.review(&mut today, now);
            }
            if hour % LOOK_EVERY == 0 && day <= settings.until {
                today.cycles.extend(site.learn()?);
            }
        }
        tell(today);
    }
    Ok(())
}

impl Site {
    fn new(settings: Settings) -> Self {
        let rules = Arc::new(RuleSet::load(true, &[]).0);
        Self {
            settings,
            judgement: Judgement::new(&rules, settings.budget, 0, SourceNames::default()),
            engine: Engine::new(Limits::per_shard(1), rules, settings.budget),
            surroundings: Surroundings::default(),
            batches: 0,
            recent: Recent::default(),
            bundle: None,
            labels: Vec::new(),
            cycles: 0,
            waited: (0, 0),
            hostile: BTreeSet::new(),
            found: BTreeMap::new(),
        }
    }

    fn judge(&mut self, mut batch: EventBatch, now: Timestamp) {
        (batch.sequence, self.batches) = (self.batches, self.batches + 1);
        let batch = Arc::new(batch);
        let (rows, around) =
            ((0..batch.events.len() as u32).collect(), self.surroundings.observe(&batch));
        let (features, verdicts, correlations) =
            self.engine.process(&batch, rows, &around, self.bundle.clone());
        self.recent.see(&features, &verdicts, now);
        let features = Arc::new(features);
        let judged =
            (0..).zip(verdicts).zip(correlations).map(|((place, verdict), correlation)| Judged {
                features: Arc::clone(&features),
                place,
                verdict,
                correlation,
            });
        self.judgement.push(&batch, 1, judged.collect());
        let Some(settled) = self.judgement.settle_next() else { return };
        for (id, event) in settled.folded {
            self.found.entry(id).or_default().0 |=
                self.hostile.contains(&batch.events[event as usize].time);
        }
        for (id, example) in settled.examples {
            self.found.entry(id).or_default().1.push(example);
        }
    }

    /// Compares the day's findings with the ground truth.
    fn review(&mut self, today: &mut Day, given: Timestamp) {
        for (finding, (is_attack, examples)) in std::mem::take(&mut self.found) {
            let Some(threat) = self.judgement.folder.get(finding) else { continue };
            let (class, severity) = (threat.class, threat.severity.name());
            today.attacks.extend(
                is_attack.then(|| format!("{}: {} ({severity})", class.title(), threat.entity)),
            );
            today.false_findings += usize::from(!is_attack);
            if self.settings.labels {
                let classification = if is_attack { TruePositive } else { FalsePositive };
                self.labels.push(Label { finding, class, classification, given, examples });
                self.waited.1 += 1;
            }
        }
    }

    fn learn(&mut self) -> Result<Option<(Cause, Vec<Tried>)>, Error> {
        let Settings { budget, schedule, .. } = self.settings;
        let (recent, labels, old) = (&self.recent, &self.labels[..], self.bundle.as_deref());
        self.waited.0 += LOOK_EVERY;
        let drifts =
            old.is_some_and(|old| insights(old, recent, &budget).iter().any(|it| it.drifted));
        let Some(cause) = schedule.due(self.waited.0.into(), self.waited.1, drifts) else {
            return Ok(None);
        };
        (self.cycles, self.waited) = (self.cycles + 1, (0, 0));
        let mut suspects = Suspects::default();
        for threat in self.judgement.folder.open() {
            let label =
                labels.iter().find(|it| it.finding == threat.id).map(|it| it.classification);
            let (entity, seen) = (threat.entity.id(), (threat.first_seen, threat.last_seen));
            suspects.add(Finding { entity, seen, severity: threat.severity, closed: None, label });
        }
        let (number, trials) = (self.cycles, schedule.trials as usize);
        let cycle = Cycle { number, recent, suspects: &suspects, labels, old, budget, trials };
        let (tried, better) = cycle.run(&mut |_| true)?;
        self.bundle = better.map(Arc::new).or(self.bundle.take());
        Ok(Some((cause, tried)))
    }
}
