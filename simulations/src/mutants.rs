//! Mutation testing: each injected bug must be caught within the seed budget of its class.

use crate::campaign;
use crate::experiment::{Experiment, SeedRange};
use crate::plan::Plan;
use crate::run::{Run, RunVerdict};
use domain::mutants::{Mutant, MutantWorld};
use std::sync::atomic::{AtomicBool, Ordering};

/// Whether this build includes the injected bugs.
pub const COMPILED: bool = domain::mutants::COMPILED;

/// The result of searching for a mutant.
#[derive(Debug)]
pub struct MutantResult {
    pub mutant: Mutant,
    /// The lowest failing seed and its run, or `None` if no seed failed.
    pub caught_by: Option<(u64, Box<Run>)>,
    pub seeds: u64,
}

/// Returns the name of the library's experiment that exercises the code of `mutant`.
pub const fn experiment_for(mutant: Mutant) -> &'static str {
    match mutant.world() {
        // The `noise` workload cannot run beside those of `whole-node`.
        _ if matches!(mutant, Mutant::RunsNotReserved | Mutant::MessagesNotReserved) => "noise",
        MutantWorld::Virtual => "explore",
        MutantWorld::InProcess => "explore-in-process",
        MutantWorld::WholeNode => "whole-node",
    }
}

/// Runs up to `max_seeds` seeds with `mutant` enabled, stopping at the first failure.
pub fn hunt(
    experiment: &Experiment,
    mutant: Mutant,
    max_seeds: u64,
    threads: usize,
) -> MutantResult {
    let stop = AtomicBool::new(false);
    let change = |plan: &mut Plan| plan.mutant = Some(mutant.name().into());
    let on_run = |run: &Run| {
        if run.verdict() == RunVerdict::Fail {
            stop.store(true, Ordering::Relaxed);
        }
    };
    let seeds = SeedRange { from: 1, count: max_seeds };
    let campaign = campaign::run(experiment, seeds, threads, &stop, &change, &on_run);
    let caught_by = campaign.failures.into_values().flatten().min_by_key(|(seed, _)| *seed);
    MutantResult { mutant, caught_by, seeds: campaign.seeds }
}
