//! `watchfire simulate`: faults of actors, and replays.

use crate::support::command::{json, output, run, text};
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use tempfile::TempDir;

const CLUSTER: &str = r#"
format = 1
name = "mine"
seeds = { from = 1, count = 1 }
duration = "6s"
heal = "15s"
[topology]
regions = { eu = 3 }
[[workload]]
kind = "ingest"
rate = "4/s"
clients = 2
"#;

const RUN: [&str; 3] = ["simulate", "run", "mine.toml"];
const REPORT: &str = "simulate-reports/mine-1.json";

/// Writes an experiment that names no world.
fn experiment(faults: &str) -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("mine.toml"), format!("{CLUSTER}{faults}")).unwrap();
    dir
}

fn kill(path: &str) -> String {
    format!("[[fault]]\nkind = 'actor-kill'\nat = '2s'\ntarget = 'actor:{path}'\n")
}

fn report(dir: &Path) -> Value {
    serde_json::from_slice(&fs::read(dir.join(REPORT)).unwrap()).unwrap()
}

fn edit_report(dir: &Path, key: &str, value: Value) {
    let mut report = report(dir);
    report[key] = value;
    fs::write(dir.join(REPORT), report.to_string()).unwrap();
}

/// Returns the nodes on which the report's timeline has this event.
fn nodes_with<'a>(report: &'a Value, event: &Value) -> Vec<&'a str> {
    let entries = report["timeline"].as_array().unwrap().iter();
    let matching = entries.filter(|entry| entry["what"] == *event);
    let mut nodes: Vec<&str> = matching.map(|entry| entry["who"].as_str().unwrap()).collect();
    nodes.sort_unstable();
    nodes
}

/// Runs an experiment that must be refused before it starts, and returns the error.
fn refusal(faults: &str, arguments: &[&str]) -> String {
    let dir = experiment(faults);
    let refused = run(dir.path(), arguments);
    assert_eq!(refused.status.code(), Some(3), "{refused:?}");
    assert!(!dir.path().join("simulate-reports").exists());
    text(&refused.stderr)
}

#[test]
fn actors_named_by_their_paths_are_killed_and_restart() {
    let paths = ["node/response/forecaster", "node/edge/selector", "node/cluster/coordinator"];
    let dir = experiment(&(paths.map(kill).concat() + &kill("detection/0/bayes")));

    output(dir.path(), &RUN);

    let report = report(dir.path());
    for path in paths.into_iter().chain(["node/detection/shard[0]/detectors/bayes"]) {
        for event in ["actor_down", "actor_up"] {
            let nodes = nodes_with(&report, &json!({ event: { "path": path } }));
            assert_eq!(nodes, ["eu-1", "eu-2", "eu-3"], "{event} {path}");
        }
    }
    assert_eq!(nodes_with(&report, &json!("down")), [""; 0]);
}

#[test]
fn killed_actor_that_cannot_restart_ends_its_node() {
    let dir = experiment(&kill("node/detection/threats"));

    output(dir.path(), &RUN);

    assert_eq!(nodes_with(&report(dir.path()), &json!("down")), ["eu-1", "eu-2", "eu-3"]);
}

#[test]
fn hung_dealer_delays_verdicts_until_the_fault_ends() {
    let dir = experiment(&(kill("node/dealer").replace("actor-kill", "actor-hang") + "for = '3s'"));

    output(dir.path(), &RUN);

    let report = report(dir.path());
    let gap = |run: &Value| run["measures"]["verdict_gap_max"].as_f64().unwrap() / 1e6;
    assert!((3.0..5.0).contains(&gap(&report)), "{}", gap(&report));
    assert!(gap(&report["control"]) < 1.0);
}

#[test]
fn summary_names_the_invariants_that_had_no_case() {
    let dir = experiment("");

    let summary = output(dir.path(), &RUN);

    let report = report(dir.path());
    let invariants = report["invariants"].as_array().unwrap().iter();
    let without_cases = invariants.filter(|own| own["held"] == true && own["checked"] == 0);
    let mut ids: Vec<&str> = without_cases.map(|own| own["id"].as_str().unwrap()).collect();
    ids.sort_unstable();
    let line = format!("not exercised by this experiment: {}\n", ids.join(", "));
    assert!(summary.contains(&line), "{summary}");
}

#[test]
fn wrong_path_or_key_is_refused_with_the_choices() {
    let path = refusal(&kill("node/edge/selecter"), &RUN);
    assert!(path.contains("no actor matches") && path.contains(" node/edge/selector\n"), "{path}");

    let key = refusal("[[fault]]\nkind = 'partition'\nside = ['eu-1']", &RUN);
    assert!(key.contains("unknown field `side`") && key.contains("`sides`"), "{key}");

    let world = refusal("", &["simulate", "run", "mine.toml", "--world", "virtual"]);
    assert!(world.contains("is not one of in-process, processes and all"), "{world}");
}

#[test]
fn key_of_another_fault_is_accepted_with_a_warning() {
    let pause = "[[fault]]\nkind = 'pause'\nat = '1s'\nfor = '1s'\ntarget = 'any:1'\n";
    let dir = experiment(&format!("{pause}restart = '1s'"));

    let ran = run(dir.path(), &RUN);

    assert!(ran.status.success(), "{ran:?}");
    assert!(text(&ran.stderr).contains("pause ignores `restart`; its keys are target"), "{ran:?}");
}

#[test]
fn experiment_without_a_world_runs_real_nodes_and_can_be_replayed() {
    let dir = experiment(&kill("node/detection/shard[0]/detectors/bayes"));
    let dir = dir.path();

    let summary = json(dir, &["simulate", "run", "mine.toml", "--output=json"]);
    let replayed = output(dir, &["simulate", "replay", REPORT]);

    assert_eq!(report(dir)["plan"]["world"], "in-process");
    assert_eq!(summary["not_judged"], json!(["R7"]));
    assert!(replayed.contains("replayed the same"), "{replayed}");
}

#[test]
fn report_names_its_faults_and_replay_ends_with_events() {
    let dir = experiment("[[fault]]\nkind = 'pause'\nat = '2s'\nfor = '1s'\ntarget = 'any:1'\n");
    let dir = dir.path();

    output(dir, &RUN);
    let replayed = output(dir, &["simulate", "replay", REPORT]);

    let page = fs::read_to_string(dir.join("simulate-reports/mine-1.html")).unwrap();
    assert!(page.contains("<td>fault-1: pause</td>"));
    assert!(!replayed.contains("\"stored_verdicts\""), "{replayed}");
}

#[test]
fn replay_that_differs_is_inconclusive_and_names_the_needed_build() {
    let dir = experiment("");
    let dir = dir.path();
    output(dir, &RUN);
    let error_of = |command: &str| {
        let ran = run(dir, &["simulate", command, REPORT]);
        assert_eq!(ran.status.code(), Some(2), "{ran:?}");
        text(&ran.stderr)
    };

    edit_report(dir, "trace_hash", json!("0000000000000000"));
    edit_report(dir, "version", json!("0.0.7"));
    assert!(error_of("replay").contains("the build of Watchfire 0.0.7"));

    edit_report(dir, "reproducible", json!(false));
    assert!(error_of("replay").contains("--cfg tokio_unstable"));

    edit_report(dir, "verdict", json!("fail"));
    assert!(error_of("shrink").contains("did not recur"));
}
