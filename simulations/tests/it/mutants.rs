//! Each mutant is caught by its experiment in `mutants.toml`, which passes without it.

use domain::mutants::Mutant;
use simulations::invariants::CheckResult;
use simulations::mutants::{Trap, traps};
use simulations::plan::expand;
use simulations::run::Run;
use simulations::shrink::shrink;

fn assert_catches(trap: &Trap) {
    let Trap { experiment, invariant, .. } = trap;
    let name = &experiment.name;

    let mut seeds = Vec::new();
    for mutant in &trap.mutants {
        let run = trap.hunt(*mutant, experiment.seeds);
        seeds.push(run.unwrap_or_else(|| panic!("{name} misses {mutant:?}")).plan.seed);
    }

    seeds.dedup();
    for seed in seeds {
        let clean = Run::execute(&expand(experiment, seed), experiment);
        assert_eq!(clean.first_violation(), None, "{name}");
        let result = clean.result(invariant);
        assert!(matches!(result, Some(CheckResult::Held(1..))), "{name}: {result:?}");
    }
}

#[test]
fn every_mutant_has_one_experiment() {
    let mut covered: Vec<Mutant> = traps().unwrap().into_iter().flat_map(|it| it.mutants).collect();
    covered.sort();

    assert_eq!(covered, Mutant::ALL);
}

#[test]
fn every_mutant_is_caught() {
    crate::for_each_in_parallel(&traps().unwrap(), assert_catches);
}

#[test]
fn shrinking_drops_the_faults_and_clients_that_do_not_matter() {
    let mut traps = traps().unwrap().into_iter();
    let trap = traps.find(|trap| trap.experiment.name == "failed-sync").unwrap();
    let run = trap.hunt(Mutant::JournalNotSynced, trap.experiment.seeds).unwrap();

    let small = shrink(&run.plan, &trap.experiment, 6).unwrap();

    assert_eq!((small.plan.faults.len(), small.plan.workloads.len()), (0, 0));
}
