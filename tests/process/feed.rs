//! Tests of `up --feed` and of logs that a node follows, including resuming after a restart.

use crate::cluster::{Up, ports, processes, run, text, until};
use crate::command::{signal, watchfire};
use serde_json::Value;
use std::fmt::Write as _;
use std::fs;
use std::path::Path;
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

fn said(at: &Path) -> String {
    fs::read_to_string(at.join("up.out")).unwrap()
}

#[test]
fn a_cluster_that_is_fed_shows_threats_and_takes_nothing_twice() {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    fs::write(at.join("auth.log"), log()).unwrap();
    let port = ports(13);
    // A missing log must not stop the feed of an existing one.
    let feed = ["--feed", "auth.log", "--feed", "missing.log"];
    let up = Up::start(at, port, &feed);
    until("all of it is acknowledged", || {
        said(at).contains(&format!("{LOGONS} events acknowledged (region)")).then_some(())
    });
    assert!(said(at).contains("missing.log"), "{}", said(at));
    assert!(said(at).contains("watchfire threats list"), "{}", said(at));
    let listed = run(at, &["threats", "list"]);
    let threats = text(&listed.stdout);
    assert!(listed.status.success() && threats.contains("10.1.2.3"), "{threats}");
    signal(&up.child, "TERM");
    until("all ended", || {
        ["eu-1", "us-1", "ap-1"].iter().all(|n| processes(at, n).is_empty()).then_some(())
    });
    drop(up);
    let _up = Up::start(at, port, &feed);
    until("it goes on where it was", || said(at).contains("judged now: nothing new").then_some(()));
    assert_eq!(text(&run(at, &["threats", "list"]).stdout), threats);
}

#[test]
fn a_node_follows_the_logs_that_its_configuration_names() {
    let folder = tempfile::tempdir().unwrap();
    let at = &folder.path().canonicalize().unwrap();
    drop(Up::start(at, ports(11), &["--regions", "eu", "--nodes", "1"]));
    until("it has ended", || processes(at, "eu-1").is_empty().then_some(()));
    let config = "watchfire-cluster/eu-1.toml";
    let told = fs::read_to_string(at.join(config)).unwrap();
    fs::write(at.join(config), told + "\n[[logs]]\npath = \"../logs\"\n").unwrap();
    let log = log();
    let (first, rest) = log.split_at(log.len() / 2);
    let mut node = watchfire(at)
        .args(["node", "--while-stdin", "--config", config])
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(fs::File::create(at.join("node.err")).unwrap())
        .spawn()
        .unwrap();
    // The log directory is created after the node has started.
    until("it runs", || fs::read_to_string(at.join("node.err")).ok()?.find("logs")?.into());
    let logs = at.join("logs");
    fs::create_dir(&logs).unwrap();
    fs::write(logs.join("auth.log"), first).unwrap();
    let judged = || {
        let listed = run(at, &["threats", "list", "--output", "json"]);
        let all: Value = serde_json::from_slice(&listed.stdout).unwrap_or_default();
        let all = all["threats"].as_array().cloned().unwrap_or_default();
        all.iter().filter_map(|threat| threat["verdicts"].as_u64()).sum::<u64>()
    };
    let all = LOGONS as u64;
    until("what is there is judged", || (judged() > all / 3).then_some(()));
    // The node keeps following across a rotation.
    fs::rename(logs.join("auth.log"), logs.join("auth.log.1")).unwrap();
    fs::write(logs.join("auth.log"), rest).unwrap();
    until("what comes is judged", || (judged() > all * 9 / 10).then_some(()));
    signal(&node, "TERM");
    assert!(node.wait().unwrap().success());
    let said = fs::read_to_string(at.join("node.err")).unwrap();
    assert!(said.contains("auth.log"), "{said}");
}
