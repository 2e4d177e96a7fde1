//! A local run that finds a scan.

use crate::support::command::{run_ok, watchfire};
use crate::support::conn::{Conn, SCAN_EVERY};
use std::path::Path;

/// Runs a command line that must succeed, and returns its standard output and standard error.
pub fn run(dir: &Path, line: &str) -> String {
    run_ok(watchfire(dir).args(line.split(' ')))
}

/// Runs `detect` on a scan with the default state, and returns the ID that it offers to explain.
pub fn detect_scan(dir: &Path) -> String {
    std::fs::write(dir.join("scan.log"), Conn::log(7, 0.2, true, SCAN_EVERY + 200)).unwrap();
    let summary = run(dir, "detect scan.log");
    summary.split_once("watchfire explain ").unwrap().1[..12].to_owned()
}
