//! Tests of `forecast --findings` with the counts of a node.

use crate::os::tempdir;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::scenarios::finding_forecast::{log, run, stdout_of};
use std::fs;

/// The hour after the last one in the log.
const END: &str = "2026-01-20T00:00:00Z";

#[test]
fn node_forecasts_from_its_hourly_counts() {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::one_region(1));
    fs::write(dir.join("auth.log"), log()).unwrap();
    let sent = run(dir, &["send", "auth.log", "--source", "gate", "--year", "2026"]);
    stdout_of(&sent);
    let forecast =
        |more: &[&str]| run(dir, &[&["forecast", "--findings", "--until", END], more].concat());
    let printed = stdout_of(&forecast(&[]));
    for part in ["events ", "findings ", "capacity ", "day 3", "assumed"] {
        assert!(printed.contains(part), "{part}: {printed}");
    }
    let printed =
        stdout_of(&forecast(&["--region", "eu", "--class", "brute_force", "--hours", "24"]));
    assert!(printed.contains("attacks brute_force in eu"), "{printed}");
    assert!(!printed.contains("capacity "), "{printed}");
    let printed = stdout_of(&forecast(&["--source", "gate", "--output", "-", "--levels", "80,90"]));
    assert!(printed.starts_with("series,origin,t,mean,lo80,hi80,lo90,hi90\n"), "{printed}");
    assert_eq!(printed.lines().filter(|line| line.starts_with("events of gate,")).count(), 72);
    assert!(printed.contains(",2026-01-20T00:00:00Z,"), "{printed}");
    let unknown_region = forecast(&["--region", "mars"]);
    assert!(!unknown_region.status.success());
    let error = String::from_utf8_lossy(&unknown_region.stderr).into_owned();
    assert!(error.contains("has no counts for region mars"), "{error}");
    // There are no counts for the weeks before the current time.
    let now = run(dir, &["forecast", "--threats"]);
    let error = String::from_utf8_lossy(&now.stderr).into_owned();
    assert!(!now.status.success() && error.contains("--until TIME"), "{error}");
    drop(nodes);
}
