//! Tests that acknowledged control log writes survive lost disks and restores from old backups
//! under write load.

use crate::os::tempdir;
use crate::support::command::{run, text};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::all_status;
use crate::support::wait::until;
use crate::support::write_load::WriteLoad;
use domain::entropy::Rng;
use serde_json::Value;
use std::fs;
use std::path::Path;
use tokio::time::Instant;

/// The number of elections that a node must lose to show that it cannot become the leader.
const LOST_ELECTIONS: u64 = 3;

#[test]
fn old_backups_and_lost_disks_lose_no_write() {
    run_cycles(reserve_ports(), 2);
}

#[test]
#[ignore = "takes three minutes: twenty old backups, twenty lost disks"]
fn twenty_old_backups_and_lost_disks_lose_no_write() {
    run_cycles(reserve_ports(), 20);
}

fn run_cycles(port: u16, cycles: usize) {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, port, Layout::THREE_REGIONS);
    let load = WriteLoad::start(dir);
    let mut rng = Rng::fork(29, "restores");
    for cycle in 0..cycles {
        let mut names = nodes.names().to_vec();
        names.rotate_left(rng.below(3));
        restore_old_backup(dir, &nodes, &load, &names);
        names.rotate_left(rng.below(3));
        lose_disk(dir, &nodes, &names[0]);
        load.wait_for_progress();
        println!("cycle {cycle}: {} acknowledged", load.acknowledged().iter().sum::<u64>());
    }
    println!("{} commands acknowledged", load.finish(&nodes));
}

/// Restores `one` from a backup, so that it forgets the entries it committed with `third` while
/// `other` was down. `one` and `other` then form a majority that lacks those entries, and must not
/// commit anything.
fn restore_old_backup(dir: &Path, nodes: &NodeProcesses, load: &WriteLoad, names: &[String]) {
    let [one, other, third] = names else { panic!("expected three nodes") };
    let config = format!("watchfire-cluster/{one}.toml");
    let backup = dir.join("backup");
    nodes.kill(one);
    let output = run(dir, &["backup", "create", "--config", &config, "--out", "backup"]);
    assert!(output.status.success(), "{}", text(&output.stderr));
    nodes.start(one);
    // If the node was stopped right after a restore, it may need to catch up again.
    wait_until_voter(dir, one);
    nodes.kill(other);
    load.wait_for_progress();
    nodes.kill(third);
    nodes.kill(one);
    fs::remove_dir_all(dir.join("watchfire-cluster").join(one)).unwrap();
    let output = run(dir, &["backup", "restore", "--config", &config, "--from", "backup"]);
    assert!(output.status.success(), "{}", text(&output.stderr));
    fs::remove_dir_all(backup).unwrap();
    let before = load.acknowledged();
    nodes.start(one);
    nodes.start(other);

    // An election proves something only if both nodes are up.
    let current_term = || {
        let status = all_status(dir);
        status[one]["term"].as_u64().and(status[other]["term"].as_u64())
    };
    let first_term = until("both nodes respond", current_term);
    until("the other node has lost several elections", || {
        let term = current_term();
        assert_eq!(load.acknowledged(), before, "{one} and {other} committed without {third}");
        term.filter(|term| *term > first_term + LOST_ELECTIONS)
    });

    nodes.start(third);
    load.wait_for_progress();
    wait_until_voter(dir, one);
}

/// Replaces a node's disk with an empty one. The node must neither resume its old identity nor
/// bootstrap a new cluster.
fn lose_disk(dir: &Path, nodes: &NodeProcesses, name: &str) {
    nodes.kill(name);
    fs::remove_dir_all(dir.join("watchfire-cluster").join(name)).unwrap();
    let config = format!("watchfire-cluster/{name}.toml");
    let node = |more: &[&str]| {
        let output = run(dir, &[&["node", "--config", &config], more].concat());
        assert!(!output.status.success());
        text(&output.stderr)
    };
    let output = node(&["--found"]);
    assert!(output.contains("already belongs to a cluster"), "{output}");
    let output = node(&[]);
    assert!(output.contains(&format!("run `watchfire cluster remove {name}`")), "{output}");
    until("the node is removed", || {
        run(dir, &["cluster", "remove", name]).status.success().then_some(())
    });
    nodes.start(name);
    wait_until_voter(dir, name);
}

/// Waits until a node is a fully functional voter.
fn wait_until_voter(dir: &Path, name: &str) {
    let since = Instant::now();
    until("the node is a voter again", || {
        let output = run(dir, &["cluster", "status", "--output", "json"]);
        let all: Value = serde_json::from_slice(&output.stdout).ok()?;
        let node = &all[name];
        let votes = node["voters"].as_array()?.contains(&node["id"]) && node["role"] != "restored";
        (votes && output.status.success()).then_some(())
    });
    println!("{name} votes again after {:?}", since.elapsed());
}
