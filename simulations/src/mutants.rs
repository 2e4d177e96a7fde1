//! Mutation testing: each injected bug must be caught within the seed budget of its class.

use crate::campaign;
use crate::experiment::{Experiment, Seeds};
use crate::plan::Plan;
use crate::run::{Run, Verdict};
use std::sync::Mutex;
use std::sync::PoisonError;
use std::sync::atomic::{AtomicBool, Ordering};
use threat::lock;
use threat::mutants::Mutant;

/// Whether this build includes the injected bugs.
pub const COMPILED: bool = threat::mutants::COMPILED;

/// Enables the plan's mutant on this thread, or disables all mutants if the plan has none.
pub(crate) fn plant(plan: &Plan) {
    let named = |m: &&Mutant| plan.mutant.as_deref() == Some(m.name());
    threat::mutants::live(Mutant::ALL.iter().find(named).copied());
}

/// The result of searching for a mutant.
#[derive(Debug)]
pub struct Caught {
    pub mutant: Mutant,
    /// The lowest failing seed and its run, or `None` if no seed failed.
    pub by: Option<(u64, Box<Run>)>,
    /// Number of seeds run.
    pub seeds: u64,
}

/// Runs up to `max_seeds` seeds with `mutant` enabled, stopping at the first failure.
pub fn hunt(experiment: &Experiment, mutant: Mutant, most: u64, threads: usize) -> Caught {
    let stop = AtomicBool::new(false);
    let found: Mutex<Option<Box<Run>>> = Mutex::new(None);
    let change = |plan: &mut Plan| plan.mutant = Some(mutant.name().into());
    let told = |run: &Run| {
        if run.verdict() == Verdict::Fail {
            stop.store(true, Ordering::Relaxed);
            let mut found = lock(&found);
            if found.as_ref().is_none_or(|known| run.plan.seed < known.plan.seed) {
                *found = Some(Box::new(run.clone()));
            }
        }
    };
    let seeds = Seeds { from: 1, count: most };
    let ran = campaign::run(experiment, seeds, threads, &stop, (&change, &told)).seeds;
    let run = found.into_inner().unwrap_or_else(PoisonError::into_inner);
    Caught { mutant, by: run.map(|run| (run.plan.seed, run)), seeds: ran }
}
