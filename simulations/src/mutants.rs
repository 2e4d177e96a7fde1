//! Mutation testing: for each deliberate bug, an experiment in which an invariant catches it.

use crate::campaign;
use crate::experiment::{self, Experiment, SeedRange};
use crate::invariants::CheckResult;
use crate::plan::Plan;
use crate::run::Run;
use domain::lock;
use domain::mutants::Mutant;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

/// Whether this build includes the injected bugs.
pub const COMPILED: bool = domain::mutants::COMPILED;

/// An experiment that passes, unless one of its mutants is live.
#[derive(Debug)]
pub struct Trap {
    pub mutants: Vec<Mutant>,
    /// The ID of the invariant that each of them must violate.
    pub invariant: String,
    pub experiment: Experiment,
}

/// A section of `mutants.toml`.
#[derive(Deserialize)]
struct TrapSection {
    mutants: Vec<String>,
    invariant: String,
    #[serde(flatten)]
    experiment: toml::Table,
}

pub fn traps() -> Result<Vec<Trap>, experiment::Error> {
    let sections: BTreeMap<String, TrapSection> = toml::from_str(include_str!("../mutants.toml"))?;
    sections.into_iter().map(|(name, section)| Trap::new(name, section)).collect()
}

impl Trap {
    fn new(name: String, section: TrapSection) -> Result<Self, experiment::Error> {
        let TrapSection { mutants, invariant, experiment: mut keys } = section;
        keys.insert("format".into(), experiment::FORMAT_VERSION.into());
        keys.insert("name".into(), name.into());
        let experiment = Experiment::parse(&keys.to_string())?;

        let is_named = |mutant: &Mutant| mutants.iter().any(|name| name == mutant.name());
        let mutants = Mutant::ALL.iter().copied().filter(is_named).collect();
        Ok(Self { mutants, invariant, experiment })
    }

    /// Runs `seeds` with `mutant` enabled, and returns the first run that violates the invariant.
    pub fn hunt(&self, mutant: Mutant, seeds: SeedRange) -> Option<Run> {
        let stop = AtomicBool::new(false);
        let caught = Mutex::new(None);
        let enable = |plan: &mut Plan| plan.mutant = Some(mutant.name().into());
        let on_run = |run: &Run| {
            if run.result(&self.invariant).is_some_and(CheckResult::is_broken) {
                *lock(&caught) = Some(run.clone());
                stop.store(true, Ordering::Relaxed);
            }
        };
        // The first seed usually suffices, so further threads would be wasted.
        campaign::run(&self.experiment, seeds, 1, &stop, &enable, &on_run);
        lock(&caught).take()
    }
}
