//! Follows a growing, rotating log into a cluster while the sender and a node are killed. Every
//! line must be scored exactly once.

use crate::follow::writer;
use crate::send::scored_events;
use crate::support::command::{run, signal, text, wait, watchfire};
use crate::support::ports::reserve_ports;
use crate::support::up::{TestCluster, kill, processes};
use crate::support::wait::until;
use std::fs::File;
use std::path::Path;
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::SeqCst;
use std::thread::{sleep, spawn};
use std::time::Duration;

fn start(dir: &Path) -> Child {
    let error = File::options().create(true).append(true).open(dir.join("stderr")).unwrap();
    watchfire(dir)
        .args(["send", "--follow", "conn.log", "--patience", "2", "--durability", "region"])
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
    let names = ["eu-1", "eu-2", "eu-3"];
    let up = TestCluster::start(dir, reserve_ports(), &["--regions", "eu", "--nodes", "3"]);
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
            kill(dir, "eu-2");
        }
    }
    let child = start(dir);
    stop.store(true, SeqCst);
    let written = writing.join().unwrap();
    sleep(Duration::from_secs(8));
    signal(&child, "TERM");
    let output = wait(child, Duration::from_secs(20));
    assert!(output.status.success(), "{}", stderr());
    // A run without `--follow` resumes from the follower's position.
    assert_eq!(unsent_events(dir), 0, "{}", stderr());
    drop(up);
    until("all nodes exit", || names.iter().all(|n| processes(dir, n).is_empty()).then_some(()));
    assert!(written.rotations > 2, "{}", written.rotations);
    assert_eq!(
        scored_events(dir, &["eu-1", "eu-3"], |source| source.contains("conn.log")),
        written.lines
    );
}
