//! Tests of command names, the choice between a cluster and local state, and the `detect` summary.

use crate::command::watchfire;
use crate::conn::{Conn, SCAN_EVERY};
use crate::nodes::run_ok;
use std::path::Path;

/// Runs a command line that must succeed, and returns its standard output and standard error.
fn run(dir: &Path, line: &str) -> String {
    run_ok(watchfire(dir).args(line.split(' ')))
}

/// Runs `detect` on a scan with the default state, and returns the ID that it offers to explain.
fn detect_scan(dir: &Path) -> String {
    std::fs::write(dir.join("scan.log"), Conn::log(7, 0.2, true, SCAN_EVERY + 200)).unwrap();
    let summary = run(dir, "detect scan.log");
    summary.split_once("watchfire explain ").unwrap().1[..12].to_owned()
}

#[test]
fn threats_is_an_alias_of_findings() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let id = detect_scan(dir);
    let listed = run(dir, "findings list --state");
    assert!(listed.contains(&id), "{listed}");
    assert_eq!(run(dir, "threats list --state"), listed);
    let help = run(dir, "--help");
    assert!(help.contains("\n  findings ") && !help.contains("\n  threats "), "{help}");
}
