//! Follows a growing, rotating log into a cluster while the sender and a node are killed. Every
//! line must be scored exactly once.

use crate::cluster::{Up, ports, processes, run, text, until};
use crate::command::{signal, watchfire};
use crate::follow::{wait, writer};
use crate::send::{judged, kill};
use std::fs::File;
use std::path::Path;
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::thread::{sleep, spawn};
use std::time::Duration;

fn start(at: &Path) -> Child {
    let error = File::options().create(true).append(true).open(at.join("stderr")).unwrap();
    watchfire(at)
        .args(["send", "--follow", "conn.log", "--patience", "2", "--durability", "region"])
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(error)
        .spawn()
        .unwrap()
}

/// Sends the log again and returns the number of newly scored events.
fn left(at: &Path) -> u64 {
    let said = run(at, &["send", "conn.log", "--output", "json", "--durability", "region"]);
    assert!(!said.stdout.is_empty(), "{}", text(&said.stderr));
    let said: serde_json::Value = serde_json::from_slice(&said.stdout).unwrap();
    said["conn.log"]["judged"].as_u64().unwrap()
}

#[test]
fn a_log_is_followed_across_rotations_kills_and_the_loss_of_a_node() {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    let names = ["eu-1", "eu-2", "eu-3"];
    let up = Up::start(at, ports(20), &["--regions", "eu", "--nodes", "3"]);
    let stop = Arc::new(AtomicBool::new(false));
    let writing = spawn({
        let (at, stop) = (at.clone(), Arc::clone(&stop));
        move || writer(at, stop)
    });
    let mut random = threat::entropy::Rng::new(3);
    let said = || std::fs::read_to_string(at.join("stderr")).unwrap();
    for round in 0..12 {
        let mut child = start(at);
        sleep(Duration::from_millis(400 + random.below(1_200) as u64));
        assert!(child.try_wait().unwrap().is_none(), "it ended: {}", said());
        child.kill().unwrap();
        child.wait().unwrap();
        if round == 4 {
            kill(at, "eu-2");
        }
    }
    let child = start(at);
    stop.store(true, SeqCst);
    let written = writing.join().unwrap();
    sleep(Duration::from_secs(8));
    signal(&child, "TERM");
    let output = wait(child, Duration::from_secs(20));
    assert!(output.status.success(), "{}", said());
    // A run without `--follow` resumes from the follower's position.
    assert_eq!(left(at), 0, "{}", said());
    drop(up);
    until("all nodes have ended", || {
        names.iter().all(|n| processes(at, n).is_empty()).then_some(())
    });
    assert!(written.rotations > 2, "{}", written.rotations);
    assert_eq!(judged(at, &["eu-1", "eu-3"], |source| source.contains("conn.log")), written.lines);
}
