//! Replays the shrunk experiments in `regressions/`. Each file name starts with the ID of the
//! invariant that was violated.
//!
//! The invariant must hold in every case. If the experiment names a mutant, that mutant must still
//! violate it, which shows that such a bug remains detectable.

use simulations::experiment::Experiment;
use simulations::invariants::CheckResult;
use simulations::plan::{Plan, expand};
use simulations::run::Run;
use std::path::Path;

fn check_invariant(plan: &Plan, experiment: &Experiment, invariant: &str) -> CheckResult {
    let run = Run::execute(plan, experiment);
    let found = run.results.into_iter().find(|(id, _)| *id == invariant);
    found.unwrap_or_else(|| panic!("unknown invariant {invariant}")).1
}

fn replay(path: &Path) {
    let name = path.file_stem().unwrap().to_str().unwrap();
    let invariant = name.split('-').next().unwrap().to_uppercase();
    let experiment = Experiment::parse(&std::fs::read_to_string(path).unwrap());
    let experiment = experiment.unwrap_or_else(|error| panic!("{name}: {error}"));

    let plan = expand(&experiment, experiment.seeds.from);
    if plan.mutant.is_some() {
        let found = check_invariant(&plan, &experiment, &invariant);
        assert!(found.is_broken(), "{name}: the mutant was not detected: {found:?}");
    }

    let unmutated = Plan { mutant: None, ..plan };
    let found = check_invariant(&unmutated, &experiment, &invariant);
    assert!(found.is_held(), "{name}: {found:?}");
}

#[test]
fn past_failures_stay_fixed() {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/regressions");
    let files: Vec<_> =
        std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()).collect();
    assert!(!files.is_empty());

    // This is the only long test of its binary, so it has to use the other cores itself.
    std::thread::scope(|scope| {
        for path in &files {
            scope.spawn(move || replay(path));
        }
    });
}
