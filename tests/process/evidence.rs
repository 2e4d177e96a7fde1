//! Tests that every matched rule stays visible, and that every incident keeps its own host and
//! severity.

use crate::support::command::{json, output};
use crate::support::scenarios::evidence::{
    HOSTS, SUCCESS, assert_names_every_step, assert_separate, finding_id, windows, write_logs,
};

#[test]
fn detect_shows_every_rule_and_every_incident() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    write_logs(dir);
    let detect = ["detect", "--rules", "steps.yml", "windows.json", "auth.log"];
    let summary = output(dir, &[&detect[..], &["--out", "found.jsonl"]].concat());
    let summary = summary.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!((0..HOSTS).all(|n| summary.contains(&format!("Host ws{n}:"))), "{summary}");
    assert_names_every_step(&summary);
    assert!(summary.contains(SUCCESS), "{summary}");
    assert_names_every_step(&std::fs::read_to_string(dir.join("found.jsonl")).unwrap());

    let id = finding_id(dir, "ws0", &["--state"]);
    assert_names_every_step(&output(dir, &["explain", &id]));
    assert_names_every_step(&output(dir, &["findings", "show", &id, "--state"]));
    assert_separate(&json(dir, &["incidents", "list", "--state", "--output", "json"]));
    let page = output(dir, &["incidents", "list", "--state", "--limit", "5", "--offset", "20"]);
    assert!(page.ends_with("5 of 31 incidents; next page: --offset 25\n"), "{page}");

    // A later run numbers its examples from the start, and must not replace the only ones of rules.
    let later: String = (0..3).map(|n| windows(200 + n, "ws0", 9_000)).collect();
    std::fs::write(dir.join("later.json"), later).unwrap();
    output(dir, &["detect", "--rules", "steps.yml", "later.json"]);
    assert!(
        output(dir, &["findings", "show", &id, "--state"]).contains("Security event log cleared")
    );
}
