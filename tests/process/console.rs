//! Tests of the terminal console, driven by key presses through tmux.

use crate::cluster::{TestCluster, run, text, until};
use crate::ports::reserve_ports;
use serde_json::Value;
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
    if !testkit::require_program("tmux") {
        return;
    }
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let _up = TestCluster::start(dir, reserve_ports(), &[]);
    let cleared = serde_json::json!({
        "EventTime": "2026-12-22T05:00:00Z", "Hostname": "ws1.corp.example", "EventID": 1102,
        "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
        "SubjectUserName": "ann",
    });
    std::fs::write(dir.join("events.json"), format!("{cleared}\n")).unwrap();
    assert!(run(dir, &["send", "events.json"]).status.success());

    let terminal = Terminal(dir);
    let console = format!("{} console --record seen.jsonl", env!("CARGO_BIN_EXE_watchfire"));
    terminal.tmux(&["new-session", "-d", "-x", "80", "-y", "24", &console]);
    let incidents = || -> Vec<Value> {
        let output = run(dir, &["findings", "incidents", "--output", "json"]);
        serde_json::from_slice(&output.stdout).unwrap()
    };
    let title = incidents()[0]["title"].as_str().unwrap().to_owned();
    terminal.press("2", &title[..30]);
    terminal.press("Enter", "Recommended action");
    terminal.press("f", "closed as false positive: done");
    assert!(incidents().is_empty());
    terminal.press("u", "reopened, label removed: done");
    assert_eq!(incidents().len(), 1);
    let exceptions = || {
        let cluster = "watchfire-cluster/operator.toml";
        String::from_utf8(run(dir, &["exceptions", "list", "--cluster", cluster]).stdout).unwrap()
    };
    terminal.wait_for(&title[..30]);
    terminal.press("e", "expected, closed: done");
    assert!(incidents().is_empty() && exceptions().contains("ws1.corp.example"));
    terminal.press("u", "reopened, label removed: done");
    assert!(incidents().len() == 1 && exceptions().starts_with("no exceptions"));
    // A recording shows the same incident without connecting to the cluster.
    terminal.tmux(&["send-keys", "q"]);
    until("the console exits", || terminal.tmux(&["list-sessions"]).is_empty().then_some(()));
    let replay = format!("{} console --replay seen.jsonl", env!("CARGO_BIN_EXE_watchfire"));
    terminal.tmux(&["new-session", "-d", "-x", "80", "-y", "24", &replay]);
    terminal.wait_for("recorded at");
    terminal.press("2", &title[..30]);
}
