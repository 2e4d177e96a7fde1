//! Follows a growing, rotating log into a cluster while the sender and a node are killed. Every
//! line must be scored exactly once.

use crate::follow::writer;
use crate::os::signal;
use crate::support::cluster::Cluster;
use crate::support::command::{ChildGuard, run, text, wait_for_exit, watchfire};
use crate::support::logs::failure;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::scenarios::send::scored_events;
use crate::support::wait::{settle, until};
use serde_json::Value;
use std::fs::File;
use std::io::Write as _;
use std::path::Path;
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;
use std::thread::{sleep, spawn};
use std::time::Duration;

const LAST_UID: &str = "CLastLine";

/// Repeats the last line of the log with [`LAST_UID`].
fn append_last_line(dir: &Path) {
    let path = dir.join("conn.log");
    let log = std::fs::read_to_string(&path).unwrap();
    let mut fields: Vec<&str> = log.lines().last().unwrap().split('\t').collect();
    fields[1] = LAST_UID;

    let mut file = File::options().append(true).open(path).unwrap();
    writeln!(file, "{}", fields.join("\t")).unwrap();
}

fn start(dir: &Path) -> Child {
    let error = File::options().create(true).append(true).open(dir.join("stderr")).unwrap();
    watchfire(dir)
        .args(["send", "--follow", "conn.log", "--timeout", "2s", "--durability", "region"])
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(error)
        .spawn()
        .unwrap()
}

/// Sends the log again and returns the number of newly scored events.
fn unsent_events(dir: &Path) -> u64 {
    let output = run(dir, &["send", "conn.log", "--output", "json", "--durability", "region"]);
    assert!(!output.stdout.is_empty(), "{}", text(&output.stderr));
    let output: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    output["conn.log"]["judged"].as_u64().unwrap()
}

#[test]
fn follow_survives_rotation_kills_and_node_loss() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::one_region(3));
    let stop = Arc::new(AtomicBool::new(false));
    let writing = spawn({
        let (dir, stop) = (dir.clone(), Arc::clone(&stop));
        move || writer(dir, stop)
    });
    let mut random = domain::entropy::Rng::new(3);
    let stderr = || std::fs::read_to_string(dir.join("stderr")).unwrap();
    for round in 0..12 {
        let mut child = start(dir);
        sleep(Duration::from_millis(400 + random.below(1_200) as u64));
        assert!(child.try_wait().unwrap().is_none(), "the sender exited: {}", stderr());
        child.kill().unwrap();
        child.wait().unwrap();
        if round == 4 {
            nodes.kill("eu-2");
        }
    }
    let child = start(dir);
    stop.store(true, SeqCst);
    let written = writing.join().unwrap();
    append_last_line(dir);
    until("the last line has reached the cluster", || {
        let found = run(dir, &["search", LAST_UID, "--output", "json"]);
        let found: Value = serde_json::from_slice(&found.stdout).ok()?;
        (found["matched"] == 1).then_some(())
    });
    settle(dir);
    signal(&child, "TERM");
    let output = wait_for_exit(child);
    assert!(output.status.success(), "{}", stderr());
    // A run without `--follow` resumes from the follower's position.
    assert_eq!(unsent_events(dir), 0, "{}", stderr());
    drop(nodes);
    assert!(written.rotations > 2, "{}", written.rotations);
    assert_eq!(
        scored_events(dir, &["eu-1", "eu-3"], |source| source.contains("conn.log")),
        written.lines + 1
    );
}

#[test]
fn log_of_a_new_day_is_followed_without_a_restart() {
    let cluster = Cluster::start();
    let dir = cluster.dir();

    for (command, address) in [("send", "203.0.113.8"), ("detect", "203.0.113.9")] {
        let logs = dir.join(command);
        std::fs::create_dir(&logs).unwrap();
        let attack = |source: &str| (0..100).map(|secs| failure(secs, source)).collect::<String>();
        let is_reported = |source: &str| match command {
            "send" => cluster.run("findings list").contains(source),
            _ => std::fs::read_to_string(dir.join("found.ndjson"))
                .is_ok_and(|found| found.contains(source)),
        };

        let earlier = address.replace("203.0.113", "198.51.100");
        std::fs::write(logs.join("auth-2026-01-04.log"), attack(&earlier)).unwrap();
        let mut follow = watchfire(dir);
        follow.args([command, "--follow", command]).stdout(Stdio::null()).stderr(Stdio::null());
        if command == "detect" {
            follow.args(["--out", "found.ndjson"]);
        }
        let _child = ChildGuard(follow.spawn().unwrap());
        until("the first log is read", || is_reported(&earlier).then_some(()));

        std::fs::write(logs.join("auth-2026-01-05.log"), attack(address)).unwrap();
        until("the new log is read", || is_reported(address).then_some(()));
    }
}
