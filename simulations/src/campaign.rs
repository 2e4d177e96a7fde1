//! Runs an experiment with many seeds in parallel.

use crate::experiment::{Experiment, Limit, Seeds};
use crate::invariants::{SOMETIMES, is_seen};
use crate::plan::{Plan, expand};
use crate::run::{Run, Tally, Verdict};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};
use threat::lock;

/// Maximum number of failed runs retained per violated invariant.
const KEPT: usize = 3;

/// The aggregated results of many seeds.
#[derive(Debug, Default)]
pub struct Campaign {
    /// Number of seeds run.
    pub seeds: u64,
    pub passed: u64,
    pub inconclusive: u64,
    pub failed: u64,
    /// The lowest failing seeds of each invariant, with their runs.
    pub failures: BTreeMap<&'static str, BTreeMap<u64, Box<Run>>>,
    /// Number of failing seeds, by invariant.
    pub broken: BTreeMap<&'static str, u64>,
    /// The passing run and the inconclusive run with the lowest seeds.
    pub examples: BTreeMap<Verdict, Box<Run>>,
    /// Number of seeds that reached each coverage goal.
    pub sometimes: BTreeMap<&'static str, u64>,
    /// Number of inconclusive runs, by reason.
    pub doubts: BTreeMap<String, u64>,
    /// Operation counts across all runs.
    pub tally: Tally,
    /// Total simulated time, in microseconds.
    pub virtual_time: u64,
    /// Total number of simulation steps.
    pub steps: u64,
    /// The limit that aborted the campaign before its last seed, if any.
    pub given_up: Option<Limit>,
}

impl Campaign {
    /// Adds a finished run.
    pub fn add(&mut self, run: Run) {
        self.seeds += 1;
        self.virtual_time += run.plan.end();
        self.steps += run.steps;
        for goal in &run.sometimes {
            *self.sometimes.entry(goal).or_default() += 1;
        }
        for doubt in &run.doubts {
            *self.doubts.entry(doubt.clone()).or_default() += 1;
        }
        let Tally { ok, refused, failed, unknown } = run.tally;
        self.tally.ok += ok;
        self.tally.refused += refused;
        self.tally.failed += failed;
        self.tally.unknown += unknown;
        match run.verdict() {
            Verdict::Pass => self.passed += 1,
            Verdict::Inconclusive => self.inconclusive += 1,
            Verdict::Fail => self.failed += 1,
        }
        if let Some((id, _)) = run.broken() {
            *self.broken.entry(id).or_default() += 1;
            let kept = self.failures.entry(id).or_default();
            kept.insert(run.plan.seed, Box::new(run));
            while kept.len() > KEPT {
                kept.pop_last();
            }
        } else {
            let known = self.examples.get(&run.verdict()).map(|known| known.plan.seed);
            if known.is_none_or(|known| run.plan.seed < known) {
                self.examples.insert(run.verdict(), Box::new(run));
            }
        }
    }

    /// Returns the coverage goals that the experiment requires and no seed reached.
    pub fn missed(&self, experiment: &Experiment) -> Vec<&'static str> {
        let asked: BTreeSet<&str> =
            experiment.invariants.sometimes.iter().map(String::as_str).collect();
        let goals = SOMETIMES.iter().map(|(id, _)| *id);
        let goals = goals.filter(|id| asked.contains(id) && is_seen(id, experiment.world));
        goals.filter(|id| !self.sometimes.contains_key(id)).collect()
    }

    /// Returns the overall verdict.
    pub fn verdict(&self, experiment: &Experiment) -> Verdict {
        if self.failed > 0 {
            return Verdict::Fail;
        }
        // An inconclusive seed does not count as a pass.
        let silent = self.inconclusive > 0 || self.given_up.is_some();
        if self.passed == 0 || silent || !self.missed(experiment).is_empty() {
            return Verdict::Inconclusive;
        }
        Verdict::Pass
    }
}

/// A hook that modifies a plan before it runs.
pub type Change<'a> = &'a (dyn Fn(&mut Plan) + Sync);

/// A hook that is called with each finished run.
pub type Told<'a> = &'a (dyn Fn(&Run) + Sync);

/// Runs `seeds` until all are done or `stop` is set. Calls `change` on each plan before it runs,
/// and `on_run` after each run.
pub fn run(
    experiment: &Experiment,
    seeds: Seeds,
    threads: usize,
    stop: &AtomicBool,
    (change, told): (Change<'_>, Told<'_>),
) -> Campaign {
    let next = AtomicU64::new(seeds.from);
    let campaign = Mutex::new(Campaign::default());
    std::thread::scope(|scope| {
        for _ in 0..threads.max(1) {
            scope.spawn(|| {
                while !stop.load(Ordering::Relaxed) {
                    let seed = next.fetch_add(1, Ordering::Relaxed);
                    if seed - seeds.from >= seeds.count {
                        return;
                    }
                    let mut plan = expand(experiment, seed);
                    change(&mut plan);
                    let run = Run::of(&plan, experiment);
                    told(&run);
                    // `add` does not panic, so the lock cannot be poisoned.
                    lock(&campaign).add(run);
                }
            });
        }
    });
    campaign.into_inner().unwrap_or_else(PoisonError::into_inner)
}
