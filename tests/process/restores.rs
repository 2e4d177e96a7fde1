//! Tests that acknowledged control log writes survive lost disks and restores from old backups
//! under write load.

use crate::cluster::{Up, ports, run, text, until};
use crate::kills::{Load, Nodes};
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::thread::sleep;
use std::time::{Duration, Instant};
use threat::entropy::Rng;

/// Long enough for several elections.
const A_WHILE: Duration = Duration::from_secs(3);

#[test]
fn an_older_folder_and_a_lost_disk_undo_nothing() {
    survives(ports(12), 2);
}

#[test]
#[ignore = "takes three minutes: twenty older folders, twenty lost disks"]
fn twenty_older_folders_and_lost_disks_undo_nothing() {
    survives(ports(13), 20);
}

fn survives(port: u16, cycles: usize) {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let mut nodes = Nodes::take_over(Up::start(at, port, &["--nodes", "1"]), at);
    let load = Load::start(at);
    let mut rng = Rng::fork(29, "restores");
    for cycle in 0..cycles {
        let mut names = nodes.names().to_vec();
        names.rotate_left(rng.below(3));
        older_folder(at, &mut nodes, &load, &names);
        names.rotate_left(rng.below(3));
        lost_disk(at, &mut nodes, &names[0]);
        load.advances();
        println!("cycle {cycle}: {} acknowledged", load.acknowledged().iter().sum::<u64>());
    }
    println!("{} commands acknowledged", load.end(&nodes));
}

/// Restores `one` from a backup, so that it forgets the entries it committed with `third` while
/// `other` was down. `one` and `other` then form a majority that lacks those entries, and must not
/// commit anything.
fn older_folder(at: &Path, nodes: &mut Nodes, load: &Load, names: &[String]) {
    let [one, other, third] = names else { panic!("three nodes") };
    let config = format!("watchfire-cluster/{one}.toml");
    let backup = at.join("backup");
    nodes.kill(one);
    let told = run(at, &["backup", "create", "--config", &config, "--to", "backup"]);
    assert!(told.status.success(), "{}", text(&told.stderr));
    nodes.start(one);
    // If the node was stopped right after a restore, it may need to catch up again.
    votes_again(at, one);
    nodes.kill(other);
    load.advances();
    nodes.kill(third);
    nodes.kill(one);
    fs::remove_dir_all(at.join("watchfire-cluster").join(one)).unwrap();
    let told = run(at, &["backup", "restore", "--config", &config, "--from", "backup"]);
    assert!(told.status.success(), "{}", text(&told.stderr));
    fs::remove_dir_all(backup).unwrap();
    let before = load.acknowledged();
    nodes.start(one);
    nodes.start(other);
    sleep(A_WHILE);
    assert_eq!(load.acknowledged(), before, "{one} and {other} agree without {third}");
    nodes.start(third);
    load.advances();
    votes_again(at, one);
}

/// Replaces a node's disk with an empty one. The node must neither resume its old identity nor
/// bootstrap a new cluster.
fn lost_disk(at: &Path, nodes: &mut Nodes, name: &str) {
    nodes.kill(name);
    fs::remove_dir_all(at.join("watchfire-cluster").join(name)).unwrap();
    let config = format!("watchfire-cluster/{name}.toml");
    let node = |more: &[&str]| {
        let told = run(at, &[&["node", "--config", &config], more].concat());
        assert!(!told.status.success());
        text(&told.stderr)
    };
    let told = node(&["--found"]);
    assert!(told.contains("belongs to a cluster already"), "{told}");
    let told = node(&[]);
    assert!(told.contains("remove it first"), "{told}");
    until("it is removed", || run(at, &["cluster", "remove", name]).status.success().then_some(()));
    nodes.start(name);
    votes_again(at, name);
}

/// Waits until a node is a fully functional voter.
fn votes_again(at: &Path, name: &str) {
    let since = Instant::now();
    until("it votes again", || {
        let told = run(at, &["cluster", "status", "--output", "json"]);
        let all: Value = serde_json::from_slice(&told.stdout).ok()?;
        let node = &all[name];
        let votes = node["voters"].as_array()?.contains(&node["id"]) && node["role"] != "restored";
        (votes && told.status.success()).then_some(())
    });
    println!("{name} votes again after {:?}", since.elapsed());
}
