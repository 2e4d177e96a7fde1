//! Runs an experiment with many seeds in parallel.

use crate::experiment::{Experiment, Limit, SOMETIMES, SeedRange, WorldKind};
use crate::invariants::CheckResult;
use crate::plan::{Plan, expand};
use crate::run::{OperationCounts, Run, RunVerdict};
use domain::lock;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

/// Maximum number of failed runs retained per violated invariant.
const MAX_FAILURES: usize = 3;

/// The aggregated results of many seeds.
#[derive(Debug, Default)]
pub struct Campaign {
    pub seeds: u64,
    pub passed: u64,
    pub inconclusive: u64,
    pub failed: u64,
    /// The lowest failing seeds of each invariant, with their runs.
    pub failures: BTreeMap<&'static str, BTreeMap<u64, Box<Run>>>,
    /// Number of failing seeds, by invariant.
    pub broken: BTreeMap<&'static str, u64>,
    /// Number of cases in which each invariant held.
    pub held: BTreeMap<&'static str, u64>,
    /// The passing run and the inconclusive run with the lowest seeds.
    pub examples: BTreeMap<RunVerdict, Box<Run>>,
    /// Number of seeds that reached each coverage goal.
    pub sometimes: BTreeMap<&'static str, u64>,
    pub inconclusive_reasons: BTreeMap<String, u64>,
    pub tally: OperationCounts,
    /// Total simulated time, in microseconds.
    pub simulated_time: u64,
    pub steps: u64,
    /// The limit that aborted the campaign before its last seed, if any.
    pub aborted_by: Option<Limit>,
}

impl Campaign {
    pub fn add(&mut self, run: Run) {
        self.seeds += 1;
        self.simulated_time += run.plan.end();
        self.steps += run.steps;
        for (id, result) in &run.results {
            if let CheckResult::Held(cases) = result {
                *self.held.entry(id).or_default() += cases;
            }
        }
        for goal in &run.sometimes {
            *self.sometimes.entry(goal).or_default() += 1;
        }
        for reason in &run.inconclusive_reasons {
            *self.inconclusive_reasons.entry(reason.clone()).or_default() += 1;
        }

        let OperationCounts { ok, refused, failed, unknown } = run.tally;
        self.tally.ok += ok;
        self.tally.refused += refused;
        self.tally.failed += failed;
        self.tally.unknown += unknown;

        match run.verdict() {
            RunVerdict::Pass => self.passed += 1,
            RunVerdict::Inconclusive => self.inconclusive += 1,
            RunVerdict::Fail => self.failed += 1,
        }
        self.keep_if_representative(run);
    }

    /// Keeps the runs with the lowest seeds, so that the choice does not depend on thread timing.
    fn keep_if_representative(&mut self, run: Run) {
        if let Some((id, _)) = run.first_violation() {
            *self.broken.entry(id).or_default() += 1;
            let failures = self.failures.entry(id).or_default();
            failures.insert(run.plan.seed, Box::new(run));
            while failures.len() > MAX_FAILURES {
                failures.pop_last();
            }
            return;
        }

        let example = self.examples.get(&run.verdict());
        if example.is_none_or(|example| run.plan.seed < example.plan.seed) {
            self.examples.insert(run.verdict(), Box::new(run));
        }
    }

    /// Returns the invariants that were checked, but for which no seed produced a case.
    pub fn unexercised(&self) -> Vec<&'static str> {
        let without_cases = self.held.iter().filter(|(_, cases)| **cases == 0).map(|(id, _)| *id);
        without_cases.filter(|id| !self.broken.contains_key(id)).collect()
    }

    /// Returns the coverage goals that the experiment requires and no seed reached.
    pub fn missed_goals(&self, experiment: &Experiment) -> Vec<&'static str> {
        let is_required = |id| experiment.invariants.sometimes.iter().any(|goal| goal == id);
        let is_in_process = experiment.world != WorldKind::Processes;
        let observable = SOMETIMES.iter().filter(|goal| is_in_process || goal.is_external);
        let ids = observable.map(|goal| goal.id);
        ids.filter(|id| is_required(*id) && !self.sometimes.contains_key(id)).collect()
    }

    pub fn verdict(&self, experiment: &Experiment) -> RunVerdict {
        if self.failed > 0 {
            return RunVerdict::Fail;
        }
        // An inconclusive seed does not count as a pass.
        let incomplete = self.inconclusive > 0 || self.aborted_by.is_some();
        if self.passed == 0 || incomplete || !self.missed_goals(experiment).is_empty() {
            return RunVerdict::Inconclusive;
        }
        RunVerdict::Pass
    }
}

type PlanHook<'a> = &'a (dyn Fn(&mut Plan) + Sync);

/// Runs `seeds` until all are done or `stop` is set. Calls `change` on each plan before it runs,
/// and `on_run` after each run.
pub fn run(
    experiment: &Experiment,
    seeds: SeedRange,
    threads: usize,
    stop: &AtomicBool,
    change: PlanHook<'_>,
    on_run: &(dyn Fn(&Run) + Sync),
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
                    let run = Run::execute(&plan, experiment);
                    on_run(&run);
                    // `add` does not panic, so the lock cannot be poisoned.
                    lock(&campaign).add(run);
                }
            });
        }
    });

    campaign.into_inner().unwrap_or_else(PoisonError::into_inner)
}
