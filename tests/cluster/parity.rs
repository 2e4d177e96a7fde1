//! Tests that a cluster reports the incidents that `detect` reports for the same logs.

use crate::os::tempdir;
use crate::support::command::{json, output};
use crate::support::conn::{Conn, HEADER};
use crate::support::logs::failure;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{items, site_owner};
use serde_json::Value;
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

/// Returns the class, entity, severity and event count of each incident of at least medium
/// severity, and of the guessing in the background.
fn notable(incidents: &Value) -> BTreeSet<String> {
    let describe =
        |it: &Value| ["class", "entity", "severity", "count"].map(|key| it[key].to_string());
    let notable = items(incidents).filter(|incident| {
        incident["severity_id"].as_u64() >= Some(3) || incident["class"] == "brute_force"
    });
    notable.map(|it| describe(it).join(" ")).collect()
}

/// Generates network, logon and Windows logs with attacks, and adds distributed guessing.
fn generate(dir: &Path, seed: &str) {
    let options = "generate --out logs --duration 3h --hosts 20 --users 10 --rate 0.3 \
        --campaign intrusion --campaign lateral-movement --campaign scan --campaign brute-force \
        --campaign beacon --campaign dns-tunnel --format zeek-tsv --format auth --format windows";
    output(dir, &options.split(' ').chain(["--seed", seed]).collect::<Vec<_>>());
    let guess = |n: i64| failure(n * 10, &format!("203.0.113.{}", 10 + n % 12));
    fs::write(dir.join("logs/guessing.log"), (0..24).map(guess).collect::<String>()).unwrap();
}

/// Sends `logs` to a new cluster, and compares the incidents of `reader` with those of `detect`.
fn assert_parity(dir: &Path, layout: Layout, reader: &str, min_incidents: usize) {
    let alone =
        notable(&json(dir, &["detect", "--output=json", "--year", "2026", "logs"])["incidents"]);
    assert!(alone.len() >= min_incidents, "{alone:#?}");
    let list = |source: &[&str]| {
        notable(&json(dir, &[&["incidents", "list", "--output", "json"], source].concat()))
    };
    assert_eq!(list(&["--state"]), alone);

    let _nodes = NodeProcesses::launch(dir, reserve_ports(), layout);
    output(dir, &["send", "--year", "2026", "--to", "eu-1", "logs"]);
    let owner = site_owner(dir, "eu");
    assert_eq!(list(&["--node", &owner]), alone);
    assert_eq!(list(&["--node", reader]), alone);
}

#[test]
fn three_regions_match_detect() {
    let temp = tempdir();
    generate(temp.path(), "11");
    assert_parity(temp.path(), Layout::THREE_REGIONS, "us-1", 4);
}

#[test]
fn three_nodes_in_one_region_match_detect() {
    let temp = tempdir();
    generate(temp.path(), "12");
    assert_parity(temp.path(), Layout::one_region(3), "eu-3", 4);
}

#[test]
fn unordered_and_newest_first_files_match_detect() {
    let temp = tempdir();
    let logs = temp.path().join("logs");
    fs::create_dir(&logs).unwrap();
    // Three sensors' flows, one after the other.
    let flows = Conn::log(7, 1.0, true, 9_000);
    let lines: Vec<&str> = flows[HEADER.len()..].split_inclusive('\n').collect();
    let unordered = (0..3).flat_map(|sensor| lines.iter().copied().skip(sensor).step_by(3));
    fs::write(logs.join("conn.log"), HEADER.to_owned() + &unordered.collect::<String>()).unwrap();
    // A burst, and failures that are too far apart to be an attack.
    let mut failures: Vec<_> = (0..300).map(|n| (n * 1_200, "45.2.0.4")).collect();
    failures.extend((0..40).map(|n| (5_000 + n, "45.2.0.3")));
    failures.sort_unstable();
    let newest_first = failures.iter().rev().map(|(secs, address)| failure(*secs, address));
    fs::write(logs.join("auth.log"), newest_first.collect::<String>()).unwrap();
    assert_parity(temp.path(), Layout::THREE_REGIONS, "ap-1", 2);
}
