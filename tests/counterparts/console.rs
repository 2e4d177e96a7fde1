//! Tests of the terminal console, driven by key presses through tmux.

use crate::os::up::TestCluster;
use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::logs::log_cleared;
use crate::support::mock::MockService;
use crate::support::ports::reserve_ports;
use crate::support::queries::incident_id;
use crate::support::wait::{settle, until};
use serde_json::{Value, json};
use std::path::Path;
use std::process::Command;

/// A private tmux server that is killed on drop.
struct Terminal<'a>(&'a Path);

impl Terminal<'_> {
    fn tmux(&self, arguments: &[&str]) -> String {
        let mut command = Command::new("tmux");
        command.arg("-S").arg(self.0.join("tmux")).args(arguments).current_dir(self.0);
        text(&command.output().unwrap().stdout)
    }

    /// Presses a key and waits until the `expected` text appears.
    fn press(&self, key: &str, expected: &str) {
        self.tmux(&["send-keys", key]);
        self.wait_for(expected);
    }

    fn wait_for(&self, expected: &str) {
        let description = format!("{expected:?} is shown");
        until(&description, || self.tmux(&["capture-pane", "-p"]).contains(expected).then_some(()));
    }
}

impl Drop for Terminal<'_> {
    fn drop(&mut self) {
        self.tmux(&["kill-server"]);
    }
}

#[test]
fn incident_can_be_opened_and_labelled() {
    testkit::require_program("tmux");
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let _up = TestCluster::start(dir, reserve_ports(), &[]);
    let cleared = json!({
        "EventTime": "2026-12-22T05:00:00Z", "Hostname": "ws1.corp.example", "EventID": 1102,
        "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
        "SubjectUserName": "ann",
    });
    std::fs::write(dir.join("events.json"), format!("{cleared}\n")).unwrap();
    assert!(run(dir, &["send", "events.json"]).status.success());
    settle(dir);

    let terminal = Terminal(dir);
    let console = format!("{} console --record seen.jsonl", env!("CARGO_BIN_EXE_watchfire"));
    terminal.tmux(&["new-session", "-d", "-x", "80", "-y", "24", &console]);
    let incidents = || -> Vec<Value> {
        let output = run(dir, &["incidents", "list", "--output", "json"]);
        serde_json::from_slice(&output.stdout).unwrap()
    };
    let title = incidents()[0]["title"].as_str().unwrap().to_owned();
    terminal.press("2", &title[..30]);
    terminal.press("Enter", "Recommended action");
    terminal.press("f", "closed as false positive: done");
    assert!(incidents().is_empty());
    terminal.press("u", "undo: done");
    assert_eq!(incidents().len(), 1);
    let exceptions = || {
        let cluster = "watchfire-cluster/operator.toml";
        String::from_utf8(run(dir, &["exceptions", "list", "--cluster", cluster]).stdout).unwrap()
    };
    terminal.wait_for(&title[..30]);
    terminal.press("e", "closed as expected: done");
    assert!(incidents().is_empty() && exceptions().contains("ws1.corp.example"));
    terminal.press("u", "undo: done");
    assert!(incidents().len() == 1 && exceptions().starts_with("no exceptions"));
    terminal.press("3", "eu-1");
    terminal.press("/eu-1 bayes", "eu-1 node/detection/");
    terminal.press("Escape", "eu-1 (eu)");
    // A recording shows the same incident without connecting to the cluster.
    terminal.tmux(&["send-keys", "q"]);
    until("the console exits", || terminal.tmux(&["list-sessions"]).is_empty().then_some(()));
    let replay = format!("{} console --replay seen.jsonl", env!("CARGO_BIN_EXE_watchfire"));
    terminal.tmux(&["new-session", "-d", "-x", "80", "-y", "24", &replay]);
    terminal.wait_for("recorded at");
    terminal.press("2", &title[..30]);
}

#[test]
fn queue_shows_approvals_before_incidents_that_can_be_triaged() {
    testkit::require_program("tmux");
    let (cluster, service) = (Cluster::start(), MockService::http(|_, _, _| (200, "{}".into())));
    let record = log_cleared("ws1", "2021-06-06T05:00:00Z");
    std::fs::write(cluster.dir().join("events.json"), format!("{record}\n")).unwrap();
    cluster.run("send events.json");
    let example = cluster.run("respond setup --example");
    cluster.set_up_responses(&example.replace("operators = []", "operators = [\"192.0.2.1\"]"));
    let command = json!({ "type": "http-api", "command": "POST /block HTTP/1.1" });
    cluster.add_playbook("block", 0.9, &command, &service);
    let start = json!({ "id": "run-1", "playbook": "block", "approval": true });
    assert!(cluster.request(0, "POST /api/v1/responses", &start).0 < 300);

    let terminal = Terminal(cluster.dir());
    let console = format!("{} console", env!("CARGO_BIN_EXE_watchfire"));
    terminal.tmux(&["new-session", "-d", "-x", "80", "-y", "24", &console]);
    terminal.wait_for("1 approval, 1 open incident");
    let screen = terminal.tmux(&["capture-pane", "-p"]);
    let rows: Vec<&str> = screen.lines().skip(3).collect();
    assert!(rows[0].starts_with("Approval") && rows[0].contains(" left "), "{screen}");
    assert!(rows[1].contains("open        -         2021-06-06 05:00"), "{screen}");
    terminal.press("g", "Approval");
    terminal.press("Enter", "watchfire respond approve run-1");
    terminal.press("Escape", "Work queue");
    terminal.press("j", "Work queue");
    terminal.press("a", "in-progress operator");
    terminal.press("u", "open        -");
    terminal.press("Enter", "operator acknowledged 1 finding");
    terminal.press("m", "Comment on inc-");
    terminal.press("quarantined", "quarantined_");
    terminal.press("Enter", "| quarantined");
    terminal.press("t", "closed 1 finding as true positive");
    let closed = cluster.json("incidents list --status closed --output json");
    assert!(closed[0]["closing_reason"] == "true_positive" && closed[0]["comment_count"] == 1);
}

#[test]
fn incidents_can_be_handed_over_and_merged_and_undo_spares_earlier_work() {
    testkit::require_program("tmux");
    let cluster = Cluster::start();
    cluster.run("access invite ann --role analyst");
    cluster.attack("ws1");
    let id = incident_id(&cluster, "ws1");
    let incident = || cluster.json(&format!("incidents show {id} --output json"));
    let finding = incident()["findings"][0].as_str().unwrap().to_owned();
    cluster.run(&format!("label {finding} tp"));
    let exception = json!({ "finding": finding, "reason": "weekly reset" });
    assert_eq!(cluster.request(0, "POST /api/v1/exceptions", &exception).0, 201);

    let terminal = Terminal(cluster.dir());
    let console = format!("{} console", env!("CARGO_BIN_EXE_watchfire"));
    terminal.tmux(&["new-session", "-d", "-x", "120", "-y", "24", &console]);
    terminal.press("2", "ws1");
    terminal.press("Enter", "Recommended action");
    let enter = |key: &str, text: &str, expected: &str| {
        terminal.tmux(&["send-keys", key, text]);
        terminal.press("Enter", expected);
    };
    enter("A", "nobody", "is not a user");
    enter("A", "ann", "assigned: done");
    terminal.press("i", "marked as contained: done");
    assert!(incident()["assignees"][0] == "ann" && incident()["contained_at"].is_object());

    for (key, expected) in [("f", "false positive: done"), ("e", "expected: done")] {
        terminal.press(key, expected);
        terminal.press("u", "undo: done");
    }
    assert_eq!(incident()["status"], "open");
    assert!(cluster.run("exceptions list").contains("weekly reset"));
    assert!(
        cluster.run(&format!("findings show {finding} --output json")).contains("true_positive")
    );

    cluster.attack("ws2");
    let other = incident_id(&cluster, "ws2");
    enter("M", &other, "merged: done");
    assert_eq!(incident()["aliases"], json!([other]));
    terminal.press("u", "undo: done");
    assert_eq!(incident()["aliases"], json!([]));
    terminal.press("u", "nothing to undo");
}
