//! Chaos experiments with real nodes: a short one passes, and neither it nor an interrupted one
//! leaves anything behind.

use crate::os::signal;
use crate::support::command::{run_ok, text, watchfire};
use crate::support::wait::until;
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::Stdio;

const EXPERIMENT: &str = r#"
format = 1
name = "short"
world = "processes"
duration = "9s"
heal = "12s"
[topology]
regions = { eu = 3 }
[[workload]]
kind = "control"
rate = "20/s"
clients = 4
keys = 8
[[workload]]
kind = "ingest"
rate = "8/s"
clients = 4
batch = 4
[[fault]]
id = "leader"
kind = "kill"
at = "1s"
target = "role:raft-leader"
restart = "500ms"
[[fault]]
id = "cut"
kind = "partition"
at = "4s"
for = "3s"
shape = "isolate"
target = "role:raft-leader"
[[fault]]
id = "strangers"
kind = "strangers"
at = "1s"
for = "7s"
target = "all"
"#;

/// Checks that this host can run real nodes.
fn require_real_nodes(dir: &Path) {
    let output = watchfire(dir).args(["simulate", "probe", "--output=json"]).output().unwrap();
    assert!(output.status.success(), "{}", text(&output.stderr));
    let all: Vec<Value> = serde_json::from_slice(&output.stdout).unwrap();
    assert!(!all.is_empty(), "the probe lists no capabilities");
    let needed = ["root", "network namespaces", "TUN devices"];
    let missing = all.iter().find(|a| {
        needed.iter().any(|name| a["ability"] == *name) && a["can"] == Value::Bool(false)
    });
    assert_eq!(missing, None, "this host cannot run real nodes");
}

/// Counts the node processes whose configuration is under `below`.
fn count_nodes(below: &Path) -> usize {
    let below = below.to_str().unwrap();
    let all = fs::read_dir("/proc").unwrap().flatten();
    let lines = all.filter_map(|entry| fs::read(entry.path().join("cmdline")).ok());
    lines.filter(|line| String::from_utf8_lossy(line).contains(below)).count()
}

#[test]
fn kill_and_partition_violate_no_invariant() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    require_real_nodes(dir);
    let scratch = dir.join("own");
    fs::create_dir(&scratch).unwrap();
    fs::write(dir.join("short.toml"), EXPERIMENT).unwrap();
    let mut run = watchfire(dir);
    run.args(["simulate", "run", "short.toml", "--seeds", "1", "--output=json"])
        .env("TMPDIR", &scratch);
    let output = run.output().unwrap();
    let result: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    assert_eq!(output.status.code(), Some(0), "{result:#} {}", text(&output.stderr));
    assert_eq!((&result["verdict"], &result["passed"]), (&"pass".into(), &1.into()), "{result:#}");
    assert!(result["operations"]["ok"].as_u64() > Some(50), "{result:#}");
    let report = fs::read(dir.join("simulate-reports/short-1.json")).unwrap();
    let report: Value = serde_json::from_slice(&report).unwrap();
    let invariant = |id: &str| {
        let all = report["invariants"].as_array().unwrap();
        all.iter().find(|i| i["id"] == id).unwrap().clone()
    };
    for id in ["R1", "R2", "R3", "E4", "A1", "X2"] {
        assert!(
            invariant(id)["held"] == true && invariant(id)["checked"].as_u64() > Some(0),
            "{:#}",
            invariant(id)
        );
    }
    assert_eq!(
        (&invariant("D1")["held"], &invariant("D1")["not_judged"]),
        (&false.into(), &true.into())
    );
    assert_eq!(fs::read_dir(&scratch).unwrap().count(), 0, "files are left");
    assert_eq!(count_nodes(&scratch), 0, "processes are left");
    let shrunk =
        watchfire(dir).args(["simulate", "shrink", "simulate-reports/short-1.json"]).output();
    let shrunk = shrunk.unwrap();
    assert_eq!(shrunk.status.code(), Some(3));
    assert!(text(&shrunk.stderr).contains("cannot be shrunk"), "{}", text(&shrunk.stderr));
}

#[test]
fn interrupted_run_leaves_no_processes() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    require_real_nodes(dir);
    let scratch = dir.join("own");
    fs::create_dir(&scratch).unwrap();
    fs::write(dir.join("short.toml"), EXPERIMENT).unwrap();
    for signal_name in ["INT", "KILL"] {
        let mut run = watchfire(dir);
        run.args(["simulate", "run", "short.toml", "--seeds", "1"]).env("TMPDIR", &scratch);
        let mut child = run.stdout(Stdio::null()).stderr(Stdio::piped()).spawn().unwrap();
        until("nodes run", || (count_nodes(&scratch) == 3).then_some(()));
        signal(&child, signal_name);
        child.wait().unwrap();
        until("no node is left", || (count_nodes(&scratch) == 0).then_some(()));
        // A killed run leaves one directory behind, which the next run removes.
        assert_eq!(fs::read_dir(&scratch).unwrap().count(), usize::from(signal_name == "KILL"));
    }
}

#[test]
fn availability_is_measured_through_the_api_and_plotted() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    require_real_nodes(dir);
    let (cluster, _) = EXPERIMENT.split_once("[[workload]]").unwrap();
    let probes = "[[workload]]\nkind = 'availability'\nrate = '2/s'\nclients = 1\n";
    // On an overloaded machine, every request of the first 15 seconds can miss its deadline.
    fs::write(dir.join("probes.toml"), cluster.replace("9s", "40s") + probes).unwrap();

    let printed = run_ok(watchfire(dir).args(["simulate", "run", "probes.toml", "--seeds", "1"]));

    assert!(printed.contains("memory_growth_share"), "{printed}");
    let read = |kind| fs::read_to_string(dir.join(format!("simulate-reports/short-1.{kind}")));
    let report: Value = serde_json::from_str(&read("json").unwrap()).unwrap();
    let measures = &report["measures"];
    for service in ["ingest", "search", "api"] {
        // A busy machine may miss some deadlines.
        let failed = measures[format!("{service}_failed_share")].as_f64().unwrap();
        assert!(failed < 100.0, "{measures}");
    }
    assert!(measures["notification_delay_p50"].as_f64().unwrap() > 0.0);
    assert!(read("html").unwrap().contains("MiB, largest node"));
}
