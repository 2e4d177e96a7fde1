//! Replays the shrunk experiments in `regressions/`. Each file name starts with the ID of the
//! invariant that was violated.

use simulations::experiment::Experiment;
use simulations::plan::expand;
use simulations::run::Run;
use std::path::Path;

fn replay(path: &Path) {
    let name = path.file_stem().unwrap().to_str().unwrap();
    let invariant = name.split('-').next().unwrap().to_uppercase();
    let experiment = Experiment::parse(&std::fs::read_to_string(path).unwrap());
    let experiment = experiment.unwrap_or_else(|error| panic!("{name}: {error}"));

    let run = Run::execute(&expand(&experiment, experiment.seeds.from), &experiment);

    assert!(run.result(&invariant).is_some(), "{name}: unknown invariant");
    assert_eq!(run.first_violation(), None, "{name}");
}

fn replay_all(dir: &str) {
    let entries = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(dir)).unwrap();
    let paths = entries.map(|entry| entry.unwrap().path());
    let files: Vec<_> = paths.filter(|path| path.is_file()).collect();
    assert!(!files.is_empty());

    crate::for_each_in_parallel(&files, |path| replay(path));
}

#[test]
fn past_failures_stay_fixed() {
    replay_all("tests/regressions");
}

#[test]
#[ignore = "takes minutes"]
fn past_failures_of_large_clusters_stay_fixed() {
    replay_all("tests/regressions/large");
}
