//! Shadow scoring. Rescores a sample of events with each trial bundle and its baseline, on a
//! separate thread and without effect, and counts the live verdicts.

use super::limits::{MAX_QUEUED_SAMPLES, PAUSE_FACTOR};
use actors::detection::models::ModelHost;
use actors::detection::observer::VerdictObserver;
use actors::ports::Clock;
use cluster::BoxFuture;
use coordination::rollout::limits::LATE_AFTER;
use coordination::rollout::{LiveCounts, PairedCounts, TrialReport};
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::features::FeatureBatch;
use detection::shadow::{ShadowScorer, has_missing_votes, is_model_alarm};
use domain::{Verdict, lock};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::sleep;

/// A bundle on trial at this node.
#[derive(Clone, Debug)]
pub struct Trial {
    pub version: u64,
    /// The log index of its last stage change.
    pub since: u64,
    pub bundle: Arc<Bundle>,
    /// The bundle that it would replace; `None` if the node has no models yet.
    pub baseline: Option<Arc<Bundle>>,
    /// Whether this node uses it for live verdicts.
    pub uses: bool,
}

impl Trial {
    fn key(&self) -> (u64, u64) {
        (self.version, self.since)
    }
}

#[derive(Debug)]
struct TrialStats {
    trial: Trial,
    pairs: PairedCounts,
    with: LiveCounts,
    without: LiveCounts,
}

struct Sample {
    features: Arc<FeatureBatch>,
    verdicts: Vec<Verdict>,
}

/// A node's trials and their measurements.
pub struct Shadowing {
    trials: Mutex<Vec<TrialStats>>,
    samples: mpsc::Sender<Sample>,
    receiver: tokio::sync::Mutex<mpsc::Receiver<Sample>>,
    budget: Budget,
    clock: Arc<dyn Clock>,
    host: ModelHost,
}

/// The trial and baseline scorers of each version, each with its own state.
type Scorers = BTreeMap<u64, Box<[ShadowScorer; 2]>>;

impl Shadowing {
    /// Creates a scorer with no trials. `host` holds the live models.
    pub fn new(budget: Budget, clock: Arc<dyn Clock>, host: ModelHost) -> Self {
        let (samples, receiver) = mpsc::channel(MAX_QUEUED_SAMPLES);
        let receiver = tokio::sync::Mutex::new(receiver);
        Self { trials: Mutex::default(), samples, receiver, budget, clock, host }
    }

    /// Replaces the trials. Those whose stage is unchanged keep their measurements.
    pub fn set_trials(&self, trials: Vec<Trial>) {
        let mut current = lock(&self.trials);
        let mut before: BTreeMap<(u64, u64), TrialStats> =
            current.drain(..).map(|c| (c.trial.key(), c)).collect();
        current.extend(trials.into_iter().map(|trial| match before.remove(&trial.key()) {
            Some(stats) => TrialStats { trial, ..stats },
            None => {
                let (pairs, with, without) = Default::default();
                TrialStats { trial, pairs, with, without }
            }
        }));
    }

    pub fn reports(&self) -> Vec<TrialReport> {
        let report = |c: &TrialStats| {
            let Trial { version, since, uses, .. } = c.trial;
            let TrialStats { pairs, with, without, .. } = *c;
            TrialReport { version, since, uses, pairs, with, without }
        };
        lock(&self.trials).iter().map(report).collect()
    }

    pub fn run(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut receiver = self.receiver.lock().await;
            let mut scorers = Scorers::new();
            while let Some(sample) = receiver.recv().await {
                let sample = Arc::new(sample);
                let trials: Vec<_> = lock(&self.trials).iter().map(|c| c.trial.clone()).collect();
                scorers.retain(|version, _| trials.iter().any(|t| t.version == *version));
                for trial in trials {
                    let started = self.clock.now();
                    let new = || Box::new([self.budget; 2].map(ShadowScorer::new));
                    let mut scorer = scorers.remove(&trial.version).unwrap_or_else(new);
                    let rows = sample.verdicts.len() as u64;
                    let (key, sample, clock) =
                        (trial.key(), Arc::clone(&sample), Arc::clone(&self.clock));
                    let version = trial.version;
                    let task = platform::task::spawn_blocking(move || {
                        let pairs = compare(&mut scorer, &trial, &sample, clock.as_ref());
                        (scorer, pairs)
                    });
                    let pairs = match task.await {
                        Ok((scorer, pairs)) => {
                            scorers.insert(version, scorer);
                            pairs
                        }
                        // A bundle that panics counts as giving no votes.
                        Err(_) => PairedCounts { rows, lacking: rows, ..PairedCounts::default() },
                    };
                    self.add(key, &pairs);
                    sleep(self.clock.now().saturating_sub(started) * PAUSE_FACTOR).await;
                }
            }
        })
    }

    fn add(&self, key: (u64, u64), pairs: &PairedCounts) {
        if let Some(stats) = lock(&self.trials).iter_mut().find(|c| c.trial.key() == key) {
            stats.pairs.add(pairs);
        }
    }
}

/// Scores the same rows with the trial bundle and its baseline.
fn compare(
    [candidate, baseline]: &mut [ShadowScorer; 2],
    trial: &Trial,
    sample: &Sample,
    clock: &dyn Clock,
) -> PairedCounts {
    let Sample { features, verdicts } = sample;
    let start = clock.now();
    let new = candidate.score(features, verdicts, Some(&trial.bundle));
    let between = clock.now();
    let old = baseline.score(features, verdicts, trial.baseline.as_ref());
    let micros = |d: Duration| u64::try_from(d.as_micros()).unwrap_or(u64::MAX);
    let mut pairs = PairedCounts {
        rows: new.len() as u64,
        micros: micros(between.saturating_sub(start)),
        took: micros(clock.now().saturating_sub(between)),
        ..PairedCounts::default()
    };
    for (new, old) in new.iter().zip(&old) {
        match (is_model_alarm(new), is_model_alarm(old)) {
            (true, true) => pairs.both += 1,
            (true, false) => pairs.new += 1,
            (false, true) => pairs.gone += 1,
            (false, false) => {}
        }
        pairs.lacking += u64::from(has_missing_votes(new));
        pairs.lacked += u64::from(has_missing_votes(old));
    }
    pairs
}

impl VerdictObserver for Shadowing {
    fn on_verdicts(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], latency: Duration) {
        let mut trials = lock(&self.trials);
        if trials.is_empty() {
            return;
        }
        // Ignore applied labels when identifying the bundle.
        let id = features.bundle.as_ref().map(|b| self.host.base_id(b.id()));
        let live = LiveCounts {
            rows: verdicts.len() as u64,
            alarms: verdicts.iter().filter(|v| is_model_alarm(v)).count() as u64,
            batches: 1,
            late: u64::from(latency > LATE_AFTER),
        };
        for stats in trials.iter_mut() {
            let with = id == Some(stats.trial.bundle.id());
            let side = if with { &mut stats.with } else { &mut stats.without };
            side.add(&live);
        }
        drop(trials);
        if let Ok(permit) = self.samples.try_reserve() {
            permit.send(Sample { features: Arc::clone(features), verdicts: verdicts.to_vec() });
        }
    }
}
