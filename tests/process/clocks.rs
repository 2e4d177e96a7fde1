//! Tests that wrong clocks and backfills neither hide attacks nor cause false ones.

use crate::support::command::watchfire;
use crate::support::logs::{DAY, failure};

#[test]
fn detect_counts_and_analyzes_late_stream_events() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let old_attack = (0..30).map(|secs| failure(secs - DAY, "45.0.0.1"));
    let log: String = std::iter::once(failure(0, "45.0.0.1")).chain(old_attack).collect();
    std::fs::write(dir.join("auth.log"), log).unwrap();
    // Standard input is analyzed in arrival order, whereas a file would be sorted first.
    let stdin = std::fs::File::open(dir.join("auth.log")).unwrap();
    let mut detect = watchfire(dir);
    let output =
        detect.args(["detect", "--no-state", "--output=json", "-"]).stdin(stdin).output().unwrap();
    let summary: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(summary["losses"]["event_late"], 30, "{summary}");
    assert_eq!(summary["incidents"][0]["actors"][0]["name"], "45.0.0.1");
}
