//! Tests of `up --feed` and of logs that a node follows, including resuming after a restart.

use crate::os::signal;
use crate::os::up::{TestCluster, up_output};
use crate::support::command::{run, text, watchfire};
use crate::support::ports::reserve_ports;
use crate::support::wait::{settle, until};
use serde_json::Value;
use std::fmt::Write as _;
use std::fs;
use std::process::Stdio;

/// Number of failed logons, all from one address to one host.
const LOGONS: usize = 3_000;

fn log() -> String {
    let mut text = String::new();
    for n in 0..LOGONS {
        let (minute, second, port) = (n / 60 % 60, n % 60, 1_024 + n);
        writeln!(
            text,
            "Jan 10 10:{minute:02}:{second:02} gate sshd[{n}]: Failed password for root from \
             10.1.2.3 port {port} ssh2"
        )
        .unwrap();
    }
    text
}

#[test]
fn feed_resumes_after_restart_without_duplicates() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    fs::write(dir.join("auth.log"), log()).unwrap();
    let port = reserve_ports();
    // A missing log must not stop the feed of an existing one.
    let feed = ["--feed", "auth.log", "--feed", "missing.log"];
    let up = TestCluster::start(dir, port, &feed);
    until("all events are acknowledged", || {
        up_output(dir).contains(&format!("{LOGONS} events acknowledged (region)")).then_some(())
    });
    assert!(up_output(dir).contains("missing.log"), "{}", up_output(dir));
    assert!(up_output(dir).contains("watchfire incidents list"), "{}", up_output(dir));
    settle(dir);
    let listed = run(dir, &["findings", "list"]);
    let listing = text(&listed.stdout);
    assert!(listed.status.success() && listing.contains("10.1.2.3"), "{listing}");
    up.stop();

    let _up = TestCluster::start(dir, port, &feed);
    until("the feed resumes at its saved position", || {
        up_output(dir).contains("analyzed now: nothing new").then_some(())
    });
    assert_eq!(text(&run(dir, &["findings", "list"]).stdout), listing);
}

#[test]
fn node_follows_configured_logs() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    TestCluster::start(dir, reserve_ports(), &["--regions", "eu", "--nodes", "1"]).stop();
    let config = "watchfire-cluster/eu-1.toml";
    let original = fs::read_to_string(dir.join(config)).unwrap();
    fs::write(dir.join(config), original + "\n[[logs]]\npath = \"../logs\"\n").unwrap();
    let log = log();
    let (first, rest) = log.split_at(log.len() / 2);
    let mut node = watchfire(dir)
        .args(["node", "--while-stdin", "--config", config])
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(fs::File::create(dir.join("node.err")).unwrap())
        .spawn()
        .unwrap();
    // The log directory is created after the node has started.
    until("the node starts", || {
        fs::read_to_string(dir.join("node.err")).ok()?.find("logs")?.into()
    });
    let logs = dir.join("logs");
    fs::create_dir(&logs).unwrap();
    fs::write(logs.join("auth.log"), first).unwrap();
    let verdicts = || {
        let listed = run(dir, &["findings", "list", "--output", "json"]);
        let all: Value = serde_json::from_slice(&listed.stdout).unwrap_or_default();
        let all = all["threats"].as_array().cloned().unwrap_or_default();
        all.iter().filter_map(|finding| finding["verdicts"].as_u64()).sum::<u64>()
    };
    let all = LOGONS as u64;
    until("the existing records are analyzed", || (verdicts() > all / 3).then_some(()));
    // The node keeps following across a rotation.
    fs::rename(logs.join("auth.log"), logs.join("auth.log.1")).unwrap();
    fs::write(logs.join("auth.log"), rest).unwrap();
    until("the new records are analyzed", || (verdicts() > all * 9 / 10).then_some(()));
    signal(&node, "TERM");
    assert!(node.wait().unwrap().success());
    let stderr = fs::read_to_string(dir.join("node.err")).unwrap();
    assert!(stderr.contains("auth.log"), "{stderr}");
}
