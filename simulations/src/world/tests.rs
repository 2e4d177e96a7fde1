use crate::experiment::{Experiment, WorldKind};
use crate::journal::JournalEvent;
use crate::library;
use crate::mutants::hunt;
use crate::plan::{Plan, expand};
use crate::run::{Run, RunVerdict};
use crate::shrink::shrink;
use domain::mutants::Mutant;

fn explore() -> Experiment {
    Experiment::parse(library::find("explore").unwrap()).unwrap()
}

#[test]
fn runs_are_deterministic_per_seed() {
    let experiment = explore();
    let run = |seed| Run::execute(&expand(&experiment, seed), &experiment);
    for seed in 1..=3 {
        let (first, again) = (run(seed), run(seed));
        assert_eq!(first.trace, again.trace, "seed {seed} is not deterministic");
        assert_eq!(first.journal, again.journal);
    }
    assert_ne!(run(1).trace, run(2).trace);
}

#[test]
fn deserialized_plan_reproduces_run() {
    let experiment = explore();
    let plan = expand(&experiment, 7);
    let text = serde_json::to_string(&plan).unwrap();
    let read: Plan = serde_json::from_str(&text).unwrap();
    assert_eq!(read, plan);
    assert_eq!(Run::execute(&read, &experiment).trace, Run::execute(&plan, &experiment).trace);
}

#[test]
fn first_explore_seeds_pass() {
    let experiment = explore();
    for seed in 1..=u64::from(testkit::cases(20)) {
        let run = Run::execute(&expand(&experiment, seed), &experiment);
        assert_eq!(
            run.verdict(),
            RunVerdict::Pass,
            "seed {seed}: {:?} {:?}",
            run.first_violation(),
            run.inconclusive_reasons
        );
    }
}

/// Runs the first seed of the library's experiments in one world. Those with real processes need
/// the binary and a capable host; see `tests/system/real_nodes.rs`.
fn assert_first_seeds_pass(world: WorldKind) {
    let mut executed = 0;
    for (name, text) in library::EXPERIMENTS {
        let experiment = Experiment::parse(text).unwrap();
        if experiment.world != world {
            continue;
        }

        let run = Run::execute(&expand(&experiment, 1), &experiment);
        let violation = run.first_violation();
        let inconclusive = &run.inconclusive_reasons;
        assert_eq!(run.verdict(), RunVerdict::Pass, "{name}: {violation:?} {inconclusive:?}");
        executed += 1;
    }
    assert!(executed > 0);
}

#[test]
fn virtual_library_experiments_pass_first_seed() {
    assert_first_seeds_pass(WorldKind::Virtual);
}

#[test]
#[ignore = "takes minutes"]
fn in_process_library_experiments_pass_first_seed() {
    assert_first_seeds_pass(WorldKind::InProcess);
}

#[test]
fn leases_survive_leader_changes() {
    let experiment = Experiment::parse(library::find("leader-loss").unwrap()).unwrap();
    let run = Run::execute(&expand(&experiment, 1), &experiment);
    let count = |fits: fn(&JournalEvent) -> bool| {
        run.journal.entries.iter().filter(|entry| fits(&entry.event)).count()
    };
    assert!(count(|event| matches!(event, JournalEvent::Leads { .. })) > 2);
    assert_eq!(count(|event| matches!(event, JournalEvent::Sometimes("lease-lapsed"))), 0);
}

#[test]
fn recovered_region_gets_workloads_on_all_nodes() {
    let text = library::find("region-loss-during-rollout").unwrap();
    let experiment = Experiment::parse(text).unwrap();
    let run = Run::execute(&expand(&experiment, 1), &experiment);
    let mut acts = vec![0; run.plan.nodes.len()];
    for entry in &run.journal.entries {
        match (entry.subject, &entry.event) {
            (Some(node), JournalEvent::Acts { workloads }) => acts[node as usize] = *workloads,
            (Some(node), JournalEvent::Down) => acts[node as usize] = 0,
            _ => {}
        }
    }
    assert!(acts.iter().all(|workloads| *workloads > 0), "{acts:?}");
}

#[test]
fn mutants_are_caught_and_shrunk() {
    let experiment = explore();
    for mutant in [Mutant::AssignmentKeepsEpoch, Mutant::LateVotersWaitedFor] {
        let caught = hunt(&experiment, mutant, mutant.seeds(), 2);
        let (_, run) =
            caught.caught_by.unwrap_or_else(|| panic!("{} was not found", mutant.name()));
        let small = shrink(&run.plan, &experiment, 100).unwrap();
        assert!(small.plan.faults.len() <= run.plan.faults.len().min(4), "{:?}", small.plan.faults);
    }
}

#[test]
fn explicit_fault_without_target_is_inconclusive() {
    let text = "
format = 1
name = \"nobody\"
duration = \"10s\"
[topology]
regions = { eu = 1 }
[[fault]]
kind = \"kill\"
at = \"5s\"
target = \"role:learner\"
";
    let experiment = Experiment::parse(text).unwrap();
    let run = Run::execute(&expand(&experiment, 1), &experiment);
    assert_eq!(run.verdict(), RunVerdict::Inconclusive, "{:?}", run.inconclusive_reasons);
}
