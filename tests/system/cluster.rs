//! Tests of consensus: surviving SIGKILL of the leader, and resuming after a full shutdown.

use crate::os::up::{TestCluster, processes, up_output};
use crate::os::{signal, signal_process};
use crate::support::command::{run, text, watchfire};
use crate::support::nodes::NODE_NAMES;
use crate::support::ports::reserve_ports;
use crate::support::queries::{all_status, leader};
use crate::support::wait::{settle, settle_all, until};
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
    assert_eq!(cluster(dir, &["flag", "first", "1", "--allow-unknown"]).unwrap(), "done\n");
    // Any node serves finding queries, and errors for unknown names are actionable.
    let findings = |arguments: &[&str]| run(dir, &[&["findings"], arguments].concat());
    assert_eq!(text(&findings(&["list"]).stdout), "0 of 0; eu-1 has 0 findings\n");
    let unknown = findings(&["set", "abcdef", "--status", "closed", "--node", "us-1"]);
    let expected = "no finding ID starts with abcdef (us-1 has 0 findings)";
    assert!(text(&unknown.stderr).contains(expected));
    let unknown_node = findings(&["show", "abcdef", "--node", "xx"]);
    assert!(text(&unknown_node.stderr).contains("member xx not found; available:"));
    let statuses = all_status(dir);
    assert_eq!(statuses["ap-1"]["threats"]["digest"], "0000000000000000");
    // After the leader is killed, the others still commit and report the missing node.
    let killed = leader(dir).unwrap();
    let [process] = processes(dir, &killed)[..] else { panic!("expected one process") };
    assert!(signal_process(process, "KILL"));
    settle(dir);
    cluster(dir, &["flag", "second", "2", "--allow-unknown"]).unwrap();
    let printed = cluster(dir, &["status"]).unwrap_err();
    assert!(printed.contains(&format!("{killed:12} unreachable")), "{printed}");
    // Demoting a voter would leave two, one of them dead, so there would be no quorum. Afterwards,
    // the killed node returns with its old identity and catches up on its own.
    let other = ["eu-1", "us-1", "ap-1"].into_iter().find(|name| *name != killed).unwrap();
    let plan = run(dir, &["cluster", "demote", other, "--plan"]);
    assert!(text(&plan.stdout).contains("THE CLUSTER WOULD LOSE QUORUM"), "{plan:?}");
    let refused = run(dir, &["cluster", "demote", other]);
    assert!(text(&refused.stderr).contains(&format!("unreachable voters: {killed}")));
    assert!(cluster(dir, &["flag", "second", "2", "--allow-unknown"]).is_ok());
    let config = format!("watchfire-cluster/{killed}.toml");
    let mut restarted = watchfire(dir)
        .args(["node", "--while-stdin", "--config", &config])
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .unwrap();
    settle_all(dir);
    let statuses = all_status(dir);
    let digests = NODE_NAMES.map(|name| statuses[name]["digest"].as_str().unwrap());
    assert_eq!(digests, [digests[0]; 3]);
    assert!(cluster(dir, &["status"]).is_ok());
    signal(&restarted, "TERM");
    assert!(restarted.wait().unwrap().success());
    // Committed state survives a shutdown of all nodes, and their move to other ports.
    up.stop();
    assert!(NODE_NAMES.iter().all(|name| processes(dir, name).is_empty()));
    let mut up = TestCluster::start(dir, reserve_ports(), &[]);
    let printed = up_output(dir);
    assert!(!printed.contains("unreachable"), "{printed}");
    let flags = cluster(dir, &["flag"]).unwrap();
    assert_eq!(flags, "first = 1\nsecond = 2\n");
    // No node outlives `up`, even when `up` is killed.
    up.child.kill().unwrap();
    until("no process is left", || {
        NODE_NAMES.iter().all(|name| processes(dir, name).is_empty()).then_some(())
    });
}

#[test]
fn first_node_rejoins_after_losing_its_disk() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let port = reserve_ports();
    let up = TestCluster::start(dir, port, &[]);
    cluster(dir, &["flag", "kept", "1", "--allow-unknown"]).unwrap();
    up.stop();
    std::fs::remove_dir_all(dir.join("watchfire-cluster/eu-1")).unwrap();
    // The others continue without the node, so that it can be removed as its error message advises.
    let up = TestCluster::start(dir, port, &[]);
    until("the recovery command is printed", || {
        let printed = std::fs::read_to_string(dir.join("up.out")).unwrap();
        printed.contains("watchfire cluster remove eu-1").then_some(())
    });
    cluster(dir, &["remove", "eu-1"]).unwrap();
    up.stop();
    let _up = TestCluster::start(dir, port, &[]);
    assert_eq!(cluster(dir, &["flag"]).unwrap(), "kept = 1\n");
    assert_eq!(all_status(dir).as_object().unwrap().len(), 3);
}
