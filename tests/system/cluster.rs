//! Tests of consensus: surviving SIGKILL of the leader, and resuming after a full shutdown.

use crate::support::command::{run, signal, signal_process, text, watchfire};
use crate::support::ports::reserve_ports;
use crate::support::queries::{all_status, leader};
use crate::support::up::{TestCluster, processes};
use crate::support::wait::until;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;
use std::process::Stdio;

/// Runs a `cluster` subcommand. Returns its standard output on success, or all output on failure.
fn cluster(dir: &Path, arguments: &[&str]) -> Result<String, String> {
    let mut all = vec!["cluster"];
    all.extend(arguments);
    let output = run(dir, &all);
    let printed = text(&output.stdout);
    if output.status.success() { Ok(printed) } else { Err(printed + &text(&output.stderr)) }
}

#[test]
fn cluster_survives_leader_kill_and_full_restart() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let port = reserve_ports();
    let up = TestCluster::start(dir, port, &[]);
    // A second `up` reports the running process and changes nothing.
    let config = || std::fs::read(dir.join("watchfire-cluster/eu-1.toml")).unwrap();
    let before = config();
    let again = run(dir, &["up", "--port", "9"]);
    let expected = format!("watchfire-cluster is already running as process {}", up.child.id());
    assert!(text(&again.stderr).contains(&expected), "{again:?}");
    assert_eq!((again.status.code(), config()), (Some(1), before));
    assert_eq!(cluster(dir, &["flag", "first", "1"]).unwrap(), "done\n");
    // Any node serves finding queries, and errors for unknown names are actionable.
    let findings = |arguments: &[&str]| run(dir, &[&["findings"], arguments].concat());
    assert_eq!(text(&findings(&["list"]).stdout), "0 of 0; eu-1 has 0 findings\n");
    let unknown = findings(&["set", "abcdef", "--status", "closed", "--node", "us-1"]);
    let expected = "no finding ID starts with abcdef (us-1 has 0 findings)";
    assert!(text(&unknown.stderr).contains(expected));
    let unknown_node = findings(&["show", "abcdef", "--node", "xx"]);
    assert!(text(&unknown_node.stderr).contains("member xx not found; available:"));
    let statuses = until("all nodes have compared their findings", || {
        let all = all_status(dir);
        let peers = |n: &Value| n["threats"]["peers"].as_object().cloned().unwrap_or_default();
        let equal =
            |n: &Value| peers(n).len() == 2 && peers(n).values().all(|p| p["equal"] == true);
        all.as_object()?.values().all(equal).then_some(all)
    });
    assert_eq!(statuses["ap-1"]["threats"]["digest"], "0000000000000000");
    // After the leader is killed, the others still commit and report the missing node.
    let killed = leader(dir).unwrap();
    let [process] = processes(dir, &killed)[..] else { panic!("expected one process") };
    assert!(signal_process(process, "KILL"));
    until("the remaining nodes commit", || cluster(dir, &["flag", "second", "2"]).ok());
    let printed = cluster(dir, &["status"]).unwrap_err();
    assert!(printed.contains(&format!("{killed:12} unreachable")), "{printed}");
    // Demoting a voter would leave two, one of them dead, so there would be no quorum. Afterwards,
    // the killed node returns with its old identity and catches up on its own.
    let other = ["eu-1", "us-1", "ap-1"].into_iter().find(|name| *name != killed).unwrap();
    let refused = until("the leader detects the failure", || {
        let plan = run(dir, &["cluster", "demote", other, "--plan"]);
        text(&plan.stdout).contains("THE CLUSTER WOULD LOSE QUORUM").then_some(())?;
        Some(run(dir, &["cluster", "demote", other]))
    });
    assert!(text(&refused.stderr).contains(&format!("unreachable voters: {killed}")));
    assert!(cluster(dir, &["flag", "second", "2"]).is_ok());
    let config = format!("watchfire-cluster/{killed}.toml");
    let mut restarted = watchfire(dir)
        .args(["node", "--while-stdin", "--config", &config])
        .stdin(Stdio::piped())
        .stdout(File::create(dir.join("back.out")).unwrap())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    until("equal logs on three members", || {
        std::fs::read_to_string(dir.join("back.out")).ok()?.find("ready: ")?;
        let all = all_status(dir);
        let nodes: Vec<&Value> = all.as_object()?.values().collect();
        let digests: BTreeSet<&str> = nodes.iter().filter_map(|n| n["digest"].as_str()).collect();
        let there = nodes.iter().all(|n| n["digest"].is_string());
        (nodes.len() == 3 && there && digests.len() == 1).then_some(())
    });
    assert!(cluster(dir, &["status"]).is_ok());
    signal(&restarted, "TERM");
    assert!(restarted.wait().unwrap().success());
    // Committed state survives a shutdown of all nodes.
    signal(&up.child, "TERM");
    until("all nodes exit", || {
        let names = ["eu-1", "us-1", "ap-1"];
        names.iter().all(|n| processes(dir, n).is_empty()).then_some(())
    });
    drop(up);
    let up = TestCluster::start(dir, port, &[]);
    let flags = cluster(dir, &["flag"]).unwrap();
    assert_eq!(flags, "first = 1\nsecond = 2\n");
    // No node outlives `up`, even when `up` is killed.
    drop(up);
    until("no process is left", || processes(dir, "us-1").is_empty().then_some(()));
}

#[test]
fn first_node_rejoins_after_losing_its_disk() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let port = reserve_ports();
    let stop = |mut up: TestCluster| {
        signal(&up.child, "TERM");
        up.child.wait().unwrap();
    };
    let up = TestCluster::start(dir, port, &[]);
    cluster(dir, &["flag", "kept", "1"]).unwrap();
    stop(up);
    std::fs::remove_dir_all(dir.join("watchfire-cluster/eu-1")).unwrap();
    // The others continue without the node, so that it can be removed as its error message advises.
    let up = TestCluster::start(dir, port, &[]);
    until("the recovery command is printed", || {
        let printed = std::fs::read_to_string(dir.join("up.out")).unwrap();
        printed.contains("watchfire cluster remove eu-1").then_some(())
    });
    until("the node is removed", || cluster(dir, &["remove", "eu-1"]).ok());
    stop(up);
    let _up = TestCluster::start(dir, port, &[]);
    assert_eq!(cluster(dir, &["flag"]).unwrap(), "kept = 1\n");
    assert_eq!(all_status(dir).as_object().unwrap().len(), 3);
}
