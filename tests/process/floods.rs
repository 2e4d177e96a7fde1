//! Tests that an attack by many sources yields one finding about its target and does not hide
//! other attacks.

use crate::support::command::{json, output};
use crate::support::logs::failure;
use crate::support::queries::{entities, findings};
use crate::support::scenarios::floods::{EXPECTED, address, write_logs};

#[test]
fn detect_reports_a_distributed_scan_as_one_finding() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_logs(dir);
    let summary = output(dir, &["detect", "conn.log", "auth.log"]);
    assert!(summary.contains("Many sources scan 10.0.0.80"), "{summary}");
    assert_eq!(entities(&findings(dir, &["--state"])), EXPECTED);
}

#[test]
fn detect_bounds_the_findings_of_distributed_guessing() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let guesses: String = (0..900).map(|n| failure(i64::from(n / 10), &address(n))).collect();
    std::fs::write(dir.join("auth.log"), guesses).unwrap();
    let summary = json(dir, &["detect", "--no-state", "--output=json", "auth.log"]);
    assert_eq!(summary["findings"], 256 + 1);
    assert_eq!(summary["incidents"].as_array().unwrap().len(), 1);
}
