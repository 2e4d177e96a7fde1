//! Shadow scoring. Rescores a sample of events with each trial bundle and its baseline, on a
//! separate thread and without effect, and counts the live verdicts.
//!
//! The leader promotes or rolls back the bundle by the counts of its trial.

use super::limits::{MAX_QUEUED_PRETRAINED_SAMPLES, MAX_QUEUED_SAMPLES, PAUSE_FACTOR};
use actors::detection::models::ModelHost;
use actors::detection::observer::VerdictObserver;
use actors::ports::Clock;
use cluster::BoxFuture;
use coordination::rollout::limits::LATE_AFTER;
use coordination::rollout::{LiveCounts, PairedCounts, TrialReport};
use detection::shadow::{ShadowScorer, has_missing_votes, is_model_alarm};
use domain::{Verdict, lock};
use features::FeatureBatch;
use models::bundle::Bundle;
use models::calibration::Budget;
use pretrained::PretrainedModels;
use pretrained::shadow as pretrained_shadow;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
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

/// Identifies a trial by the bundle's version and the log index of its last stage change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TrialKey {
    pub version: u64,
    pub since: u64,
}

impl Trial {
    fn key(&self) -> TrialKey {
        TrialKey { version: self.version, since: self.since }
    }

    fn baseline_id(&self) -> Option<u64> {
        self.baseline.as_ref().map(|bundle| bundle.id())
    }
}

#[derive(Debug)]
struct TrialStats {
    trial: Trial,
    /// The comparison of both bundles on the sampled rows.
    pairs: PairedCounts,
    /// The live verdicts that the trial bundle produced.
    with: LiveCounts,
    /// The live verdicts that any other bundle produced.
    without: LiveCounts,
}

enum Sample {
    /// The rows of a batch part, with their live verdicts.
    Events(Arc<FeatureBatch>, Vec<Verdict>),
    Pretrained(pretrained_shadow::Sample),
}

/// The two queues of samples. Sharing one would let events crowd out the rest.
struct Queues<T> {
    events: T,
    pretrained: T,
}

/// A node's trials and their measurements.
pub struct Shadowing {
    trials: Mutex<Vec<TrialStats>>,
    senders: Queues<mpsc::Sender<Sample>>,
    receivers: tokio::sync::Mutex<Queues<mpsc::Receiver<Sample>>>,
    /// Whether the latest part was sampled. The inputs of the pretrained models follow it, so that
    /// their alerts are counted for the same share of the events.
    is_sampling: AtomicBool,
    budget: Budget,
    clock: Arc<dyn Clock>,
    host: ModelHost,
}

/// The scorers of one trial, each with its own state.
struct TrialScorers {
    candidate: ShadowScorer,
    baseline: ShadowScorer,
    /// `None` until a pretrained model has something to score.
    pretrained: Option<PretrainedScorers>,
}

struct PretrainedScorers {
    candidate: pretrained_shadow::ShadowScorer,
    baseline: pretrained_shadow::ShadowScorer,
    /// The ID of the baseline's bundle, which changes if another bundle is activated meanwhile.
    baseline_id: Option<u64>,
}

impl PretrainedScorers {
    fn new(trial: &Trial) -> Result<Self, pretrained::Error> {
        let scorer =
            |bundle| PretrainedModels::used_with(bundle).map(pretrained_shadow::ShadowScorer::new);
        Ok(Self {
            candidate: scorer(Some(&trial.bundle))?,
            baseline: scorer(trial.baseline.as_deref())?,
            baseline_id: trial.baseline_id(),
        })
    }
}

/// The scorers of each version.
type Scorers = BTreeMap<u64, Box<TrialScorers>>;

impl Shadowing {
    /// Creates a scorer with no trials. `host` holds the live models.
    pub fn new(budget: Budget, clock: Arc<dyn Clock>, host: ModelHost) -> Self {
        let (events, queued_events) = mpsc::channel(MAX_QUEUED_SAMPLES);
        let (pretrained, queued_pretrained) = mpsc::channel(MAX_QUEUED_PRETRAINED_SAMPLES);
        Self {
            trials: Mutex::default(),
            senders: Queues { events, pretrained },
            receivers: Queues { events: queued_events, pretrained: queued_pretrained }.into(),
            is_sampling: AtomicBool::new(false),
            budget,
            clock,
            host,
        }
    }

    /// Replaces the trials. Those whose stage is unchanged keep their measurements.
    pub fn set_trials(&self, trials: Vec<Trial>) {
        let mut current = lock(&self.trials);
        let mut before: BTreeMap<TrialKey, TrialStats> =
            current.drain(..).map(|stats| (stats.trial.key(), stats)).collect();
        for trial in trials {
            current.push(match before.remove(&trial.key()) {
                Some(stats) => TrialStats { trial, ..stats },
                None => TrialStats {
                    trial,
                    pairs: PairedCounts::default(),
                    with: LiveCounts::default(),
                    without: LiveCounts::default(),
                },
            });
        }
    }

    /// Returns this node's measurements, by which the leader decides on each trial.
    pub fn reports(&self) -> Vec<TrialReport> {
        let report = |stats: &TrialStats| {
            let Trial { version, since, uses, .. } = stats.trial;
            let TrialStats { pairs, with, without, .. } = *stats;
            TrialReport { version, since, uses, pairs, with, without }
        };
        lock(&self.trials).iter().map(report).collect()
    }

    /// Scores the queued samples. It pauses in proportion to that work, to bound its CPU share.
    pub fn run(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let Queues { events, pretrained } = &mut *self.receivers.lock().await;
            let mut scorers = Scorers::new();
            loop {
                let sample = tokio::select! {
                    biased;
                    Some(sample) = pretrained.recv() => Arc::new(sample),
                    Some(sample) = events.recv() => Arc::new(sample),
                    else => return,
                };
                let trials: Vec<_> =
                    lock(&self.trials).iter().map(|stats| stats.trial.clone()).collect();
                scorers.retain(|version, _| trials.iter().any(|trial| trial.version == *version));

                for trial in trials {
                    let started = self.clock.now();
                    let key = trial.key();
                    let pairs = self.score(trial, Arc::clone(&sample), &mut scorers).await;
                    self.add(key, &pairs);
                    sleep(self.clock.now().saturating_sub(started) * PAUSE_FACTOR).await;
                }
            }
        })
    }

    /// Compares a trial's bundles on a blocking thread, which takes its scorers for that time.
    async fn score(
        &self,
        trial: Trial,
        sample: Arc<Sample>,
        scorers: &mut Scorers,
    ) -> PairedCounts {
        let version = trial.version;
        let rows = match &*sample {
            Sample::Events(_, verdicts) => verdicts.len() as u64,
            Sample::Pretrained(_) => 0,
        };
        let mut trial_scorers = scorers.remove(&version).unwrap_or_else(|| {
            Box::new(TrialScorers {
                candidate: ShadowScorer::new(self.budget),
                baseline: ShadowScorer::new(self.budget),
                pretrained: None,
            })
        });

        let clock = Arc::clone(&self.clock);
        let task = platform::task::spawn_blocking(move || {
            let pairs = match &*sample {
                Sample::Events(features, verdicts) => {
                    compare(&mut trial_scorers, &trial, features, verdicts, clock.as_ref())
                }
                Sample::Pretrained(sample) => {
                    compare_pretrained(&mut trial_scorers.pretrained, &trial, sample)
                }
            };
            (trial_scorers, pairs)
        });
        let Ok((trial_scorers, pairs)) = task.await else {
            // A bundle that panics counts as giving no votes.
            return PairedCounts { rows, lacking: rows, ..PairedCounts::default() };
        };

        scorers.insert(version, trial_scorers);
        pairs
    }

    fn add(&self, key: TrialKey, pairs: &PairedCounts) {
        if let Some(stats) = lock(&self.trials).iter_mut().find(|stats| stats.trial.key() == key) {
            stats.pairs.add(pairs);
        }
    }
}

/// Scores the same rows with the trial bundle and its baseline.
fn compare(
    scorers: &mut TrialScorers,
    trial: &Trial,
    features: &FeatureBatch,
    verdicts: &[Verdict],
    clock: &dyn Clock,
) -> PairedCounts {
    let start = clock.now();
    let new = scorers.candidate.score(features, verdicts, Some(&trial.bundle));
    let between = clock.now();
    let old = scorers.baseline.score(features, verdicts, trial.baseline.as_ref());

    let micros = |elapsed: Duration| u64::try_from(elapsed.as_micros()).unwrap_or(u64::MAX);
    // `micros` and `lacking` describe the trial bundle, and `took` and `lacked` its baseline.
    let mut pairs = PairedCounts {
        rows: new.len() as u64,
        micros: micros(between.saturating_sub(start)),
        took: micros(clock.now().saturating_sub(between)),
        ..PairedCounts::default()
    };

    for (new, old) in new.iter().zip(&old) {
        pairs.count_alarms(is_model_alarm(new), is_model_alarm(old));
        pairs.lacking += u64::from(has_missing_votes(new));
        pairs.lacked += u64::from(has_missing_votes(old));
    }
    pairs
}

/// Counts the alerts of both bundles' pretrained models. Their events are rows of another sample.
fn compare_pretrained(
    scorers: &mut Option<PretrainedScorers>,
    trial: &Trial,
    sample: &pretrained_shadow::Sample,
) -> PairedCounts {
    if scorers.as_ref().is_none_or(|scorers| scorers.baseline_id != trial.baseline_id()) {
        // A bundle whose models are invalid is not loaded, so it has no trial.
        *scorers = PretrainedScorers::new(trial).ok();
    }

    let mut pairs = PairedCounts::default();
    if let Some(PretrainedScorers { candidate, baseline, .. }) = scorers {
        for (new, old) in candidate.alerts(sample).into_iter().zip(baseline.alerts(sample)) {
            pairs.count_alarms(new, old);
        }
    }
    pairs
}

impl VerdictObserver for Shadowing {
    fn on_verdicts(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], latency: Duration) {
        let mut trials = lock(&self.trials);
        if trials.is_empty() {
            self.is_sampling.store(false, Ordering::Relaxed);
            return;
        }

        // Applying analysts' labels gives a bundle a new ID, so map it back to the original.
        let id = features.bundle.as_ref().map(|bundle| self.host.base_id(bundle.id()));
        let live = LiveCounts {
            rows: verdicts.len() as u64,
            alarms: verdicts.iter().filter(|verdict| is_model_alarm(verdict)).count() as u64,
            batches: 1,
            late: u64::from(latency > LATE_AFTER),
        };
        for stats in trials.iter_mut() {
            let with = id == Some(stats.trial.bundle.id());
            let side = if with { &mut stats.with } else { &mut stats.without };
            side.add(&live);
        }
        drop(trials);

        // Sample the batch only if the queue has room, so that detection never waits.
        let permit = self.senders.events.try_reserve();
        self.is_sampling.store(permit.is_ok(), Ordering::Relaxed);
        if let Ok(permit) = permit {
            permit.send(Sample::Events(Arc::clone(features), verdicts.to_vec()));
        }
    }

    fn on_pretrained(&self, sample: &dyn Fn() -> pretrained_shadow::Sample) {
        if self.is_sampling.load(Ordering::Relaxed)
            && let Ok(permit) = self.senders.pretrained.try_reserve()
        {
            permit.send(Sample::Pretrained(sample()));
        }
    }
}
