//! Shadow scoring. Rescores a sample of events with each trial bundle and its baseline, on a
//! separate thread and without effect, and counts the live verdicts.

use super::limits::{PAUSE, SAMPLES};
use actors::detection::models::ModelHost;
use actors::detection::watch::Watch;
use actors::ports::Clock;
use cluster::BoxFuture;
use detection::bundle::Bundle;
use detection::calibration::Budget;
use detection::features::FeatureBatch;
use detection::shadow::{Shadow, alarms, lacks_votes};
use regions::rollout::limits::LATE_AFTER;
use regions::rollout::{Live, Pairs, Report};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use threat::Verdict;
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
struct Counted {
    trial: Trial,
    pairs: Pairs,
    with: Live,
    without: Live,
}

struct Sample {
    features: Arc<FeatureBatch>,
    verdicts: Vec<Verdict>,
}

/// A node's trials and their measurements.
pub struct Shadowing {
    trials: Mutex<Vec<Counted>>,
    samples: mpsc::Sender<Sample>,
    taken: tokio::sync::Mutex<mpsc::Receiver<Sample>>,
    budget: Budget,
    clock: Arc<dyn Clock>,
    host: ModelHost,
}

/// The trial and baseline scorers of each version, each with its own state.
type Judges = BTreeMap<u64, Box<(Shadow, Shadow)>>;

impl Shadowing {
    /// Creates a scorer with no trials. `host` holds the live models.
    pub fn new(budget: Budget, clock: Arc<dyn Clock>, host: ModelHost) -> Self {
        let (samples, taken) = mpsc::channel(SAMPLES);
        let taken = tokio::sync::Mutex::new(taken);
        Self { trials: Mutex::default(), samples, taken, budget, clock, host }
    }

    /// Replaces the trials. Those whose stage is unchanged keep their measurements.
    pub fn set(&self, trials: Vec<Trial>) {
        let mut known = self.lock();
        let mut before: BTreeMap<(u64, u64), Counted> =
            known.drain(..).map(|c| (c.trial.key(), c)).collect();
        known.extend(trials.into_iter().map(|trial| match before.remove(&trial.key()) {
            Some(counted) => Counted { trial, ..counted },
            None => {
                let (pairs, with, without) = Default::default();
                Counted { trial, pairs, with, without }
            }
        }));
    }

    /// Returns the measurements so far.
    pub fn reports(&self) -> Vec<Report> {
        let report = |c: &Counted| {
            let Trial { version, since, uses, .. } = c.trial;
            let Counted { pairs, with, without, .. } = *c;
            Report { version, since, uses, pairs, with, without }
        };
        self.lock().iter().map(report).collect()
    }

    /// Runs the loop that scores samples.
    pub fn run(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let mut taken = self.taken.lock().await;
            let mut judges = Judges::new();
            while let Some(sample) = taken.recv().await {
                let sample = Arc::new(sample);
                let trials: Vec<Trial> = self.lock().iter().map(|c| c.trial.clone()).collect();
                judges.retain(|version, _| trials.iter().any(|t| t.version == *version));
                for trial in trials {
                    let began = self.clock.now();
                    let new = || Box::new((Shadow::new(self.budget), Shadow::new(self.budget)));
                    let mut judge = judges.remove(&trial.version).unwrap_or_else(new);
                    let rows = sample.verdicts.len() as u64;
                    let (key, sample, clock) =
                        (trial.key(), Arc::clone(&sample), Arc::clone(&self.clock));
                    let version = trial.version;
                    let judged = tokio::task::spawn_blocking(move || {
                        let pairs = compare(&mut judge, &trial, &sample, clock.as_ref());
                        (judge, pairs)
                    });
                    let pairs = match judged.await {
                        Ok((judge, pairs)) => {
                            judges.insert(version, judge);
                            pairs
                        }
                        // A bundle that panics counts as giving no votes.
                        Err(_) => Pairs { rows, lacking: rows, ..Pairs::default() },
                    };
                    self.add(key, &pairs);
                    sleep(self.clock.now().saturating_sub(began) * PAUSE).await;
                }
            }
        })
    }

    fn add(&self, key: (u64, u64), pairs: &Pairs) {
        if let Some(counted) = self.lock().iter_mut().find(|c| c.trial.key() == key) {
            counted.pairs.add(pairs);
        }
    }

    fn lock(&self) -> MutexGuard<'_, Vec<Counted>> {
        // Nothing panics while holding this lock.
        self.trials.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Scores the same rows with the trial bundle and its baseline.
fn compare(
    judges: &mut (Shadow, Shadow),
    trial: &Trial,
    sample: &Sample,
    clock: &dyn Clock,
) -> Pairs {
    let Sample { features, verdicts } = sample;
    let start = clock.now();
    let new = judges.0.judge(features, verdicts, Some(&trial.bundle));
    let between = clock.now();
    let old = judges.1.judge(features, verdicts, trial.baseline.as_ref());
    let micros = |d: Duration| u64::try_from(d.as_micros()).unwrap_or(u64::MAX);
    let mut pairs = Pairs {
        rows: new.len() as u64,
        micros: micros(between.saturating_sub(start)),
        took: micros(clock.now().saturating_sub(between)),
        ..Pairs::default()
    };
    for (new, old) in new.iter().zip(&old) {
        match (alarms(new), alarms(old)) {
            (true, true) => pairs.both += 1,
            (true, false) => pairs.new += 1,
            (false, true) => pairs.gone += 1,
            (false, false) => {}
        }
        pairs.lacking += u64::from(lacks_votes(new));
        pairs.lacked += u64::from(lacks_votes(old));
    }
    pairs
}

impl Watch for Shadowing {
    fn decided(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], took: Duration) {
        let mut trials = self.lock();
        if trials.is_empty() {
            return;
        }
        // Ignore applied labels when identifying the bundle.
        let id = features.bundle.as_ref().map(|b| self.host.untaught_id(b.id()));
        let live = Live {
            rows: verdicts.len() as u64,
            alarms: verdicts.iter().filter(|v| alarms(v)).count() as u64,
            batches: 1,
            late: u64::from(took > LATE_AFTER),
        };
        for counted in trials.iter_mut() {
            let with = id == Some(counted.trial.bundle.id());
            let side = if with { &mut counted.with } else { &mut counted.without };
            side.add(&live);
        }
        drop(trials);
        if let Ok(room) = self.samples.try_reserve() {
            room.send(Sample { features: Arc::clone(features), verdicts: verdicts.to_vec() });
        }
    }
}
