//! Tests that the logs of ordinary days are read completely and stay quiet.

use crate::support::command::{json, output, run, text};
use crate::support::queries::items;
use serde_json::Value;
use std::path::Path;

/// Midnight UTC on Monday, 5 January 2026.
const MONDAY: &str = "1767571200";

const DAYS: usize = 2;

/// The OCSF `severity_id` of Low.
const LOW: u64 = 2;

fn generate(dir: &Path, out: &str, arguments: &[&str]) {
    output(dir, &[&["generate", "--out", out], arguments].concat());
}

/// Generates `days` days of 100 accounts, and returns the report of `detect` with `arguments`.
fn detect_days(dir: &Path, days: usize, arguments: &[&str]) -> Value {
    let hours = (24 * days).to_string();
    let span = ["--format", "services", "--users", "100", "--start", MONDAY, "--duration", &hours];
    generate(dir, "days", &span);
    json(dir, &[&["detect", "days", "--no-state", "--output=json"], arguments].concat())
}

#[test]
fn every_record_is_read_as_a_typed_event() {
    let temp = tempfile::tempdir().unwrap();
    // An event without a class is reported as unrecognized only if no rule applies to its source.
    let report = detect_days(temp.path(), 1, &["--no-built-in-rules"]);
    assert_eq!(items(&report["sources"]).count(), 10);
    for source in items(&report["sources"]) {
        let path = temp.path().join(source["name"].as_str().unwrap());
        let records = std::fs::read_to_string(path).unwrap().lines().count();
        assert_eq!(source["counts"]["events"], records, "{source}");
        assert_eq!(source["unrecognised"], Value::Array(Vec::new()), "{source}");
    }
}

/// Returns the severity and title of each incident above Low.
fn serious_incidents(report: &Value) -> Vec<String> {
    items(&report["incidents"])
        .filter(|incident| incident["severity_id"].as_u64() > Some(LOW))
        .map(|incident| format!("{}: {}", incident["severity"], incident["title"]))
        .collect()
}

#[test]
fn findings_stay_within_the_noise_budget() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let report = detect_days(dir, DAYS, &["--out", "found.json"]);
    let events = report["intake"]["events"].as_u64().unwrap() as usize;
    assert!((20_000..60_000).contains(&(events / DAYS)), "{events}");
    let incidents = serious_incidents(&report);
    let low: Vec<_> = (std::fs::read_to_string(dir.join("found.json")).unwrap().lines())
        .map(|line| serde_json::from_str::<Value>(line).unwrap())
        .filter(|finding| finding["severity_id"] == LOW)
        .map(|finding| finding["finding_info"]["analytic"]["name"].to_string())
        .collect();
    assert!(incidents.len() <= DAYS && low.len() <= 10 * DAYS, "{incidents:#?}, Low: {low:#?}");
}

#[test]
fn models_that_know_only_the_night_report_browsing_as_low() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    generate(dir, "night", &["--start", "2026-01-06T00:00:00Z", "--duration", "9h"]);

    let report =
        json(dir, &["detect", "night", "--no-state", "--output=json", "--out", "found.json"]);
    assert_eq!(serious_incidents(&report), Vec::<String>::new());

    // The entropy of the path "/" is a negative zero to the models.
    let findings = std::fs::read_to_string(dir.join("found.json")).unwrap();
    assert!(findings.contains(r#""uri_entropy","observations":[{"count":1,"value":"0"}]"#));
    assert!(!findings.contains(r#""value":"-0""#));
}

#[test]
fn morning_logons_are_ordinary_after_a_night_of_monitoring() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let span = ["--start", "2026-01-06T00:00:00Z", "--duration", "10h"];
    generate(dir, "night", &[&["--format", "windows", "--seed", "4"], &span[..]].concat());

    let report = json(dir, &["detect", "night", "--no-state", "--output=json"]);
    assert_eq!(serious_incidents(&report), Vec::<String>::new());
}

#[test]
fn log_does_not_depend_on_the_other_formats() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    generate(dir, "okta", &["--duration", "1h", "--format", "okta"]);
    generate(dir, "auth", &["--duration", "1h", "--format", "auth"]);
    generate(dir, "all", &["--duration", "1h", "--format", "auth", "--format", "services"]);
    let read = |path: &str| std::fs::read_to_string(dir.join(path)).unwrap();
    assert!(read("okta/okta.json").contains("user.session.start"));
    assert!(read("okta/okta.json") == read("all/okta.json"));
    assert!(read("auth/auth.log") == read("all/auth.log"));
    assert_eq!(std::fs::read_dir(dir.join("okta")).unwrap().count(), 1);
}

#[test]
fn campaign_without_a_log_for_it_is_refused() {
    let temp = tempfile::tempdir().unwrap();
    let arguments = ["generate", "--out", "a", "--format", "okta", "--campaign", "scan"];
    let output = run(temp.path(), &arguments);
    assert!(!output.status.success());
    assert!(text(&output.stderr).contains("add a format such as"), "{output:?}");
}
