//! Tests that a source whose data degrades midway is reported, and that the unmodified source is
//! not.

use crate::support::command::watchfire;
use serde_json::Value;
use std::path::Path;

/// Generates a `conn.log` and returns its header lines and records.
fn conn(dir: &Path) -> (Vec<String>, Vec<String>) {
    let arguments = "generate --out made --duration 3h --rate 1 --format zeek-tsv".split(' ');
    assert!(watchfire(dir).args(arguments).output().unwrap().status.success());
    let text = std::fs::read_to_string(dir.join("made/conn.log")).unwrap();
    let lines = text.lines().map(ToOwned::to_owned);
    lines.filter(|l| !l.starts_with("#close")).partition(|l| l.starts_with('#'))
}

/// Applies `corrupt` to the second half of the records, and returns the quality changes that
/// `detect` reports.
fn quality_changes(
    dir: &Path,
    (header, records): &(Vec<String>, Vec<String>),
    mut corrupt: impl FnMut(&dyn Fn(&str) -> usize, usize, &mut Vec<String>),
) -> Vec<Value> {
    let names = header.iter().find(|l| l.starts_with("#fields")).unwrap();
    let names: Vec<&str> = names.split('\t').skip(1).collect();
    let column = |name: &str| names.iter().position(|n| *n == name).unwrap();
    let mut out = header.clone();
    for (i, record) in records.iter().enumerate() {
        let mut fields: Vec<String> = record.split('\t').map(ToOwned::to_owned).collect();
        if let Some(after) = i.checked_sub(records.len() / 2) {
            corrupt(&column, after, &mut fields);
        }
        out.push(fields.join("\t"));
    }
    std::fs::write(dir.join("conn.log"), out.join("\n") + "\n").unwrap();
    let arguments = ["detect", "--no-state", "--output=json", "conn.log"];
    let output = watchfire(dir).args(arguments).output().unwrap();
    let json: Value = serde_json::from_slice(&output.stdout).unwrap();
    let source = &json["sources"][0];
    assert_eq!(source["counts"]["events"], records.len(), "{source}");
    assert!(source["quality_compared"]["flow"].as_u64().unwrap() > 1_000, "{source}");
    source["quality"].as_array().unwrap().clone()
}

fn scale(field: &mut String, by: f64) {
    if let Ok(value) = field.parse::<f64>() {
        *field = (value * by).to_string();
    }
}

#[test]
fn only_corrupt_feed_reports_quality_changes() {
    let temp = tempfile::tempdir().unwrap();
    let log = conn(temp.path());
    let run = |corrupt: fn(&dyn Fn(&str) -> usize, usize, &mut Vec<String>)| {
        quality_changes(temp.path(), &log, corrupt)
    };
    assert_eq!(run(|_, _, _| {}), [] as [Value; 0]);
    let expect_change = |notes: &[Value], kind: &str, field: Option<&str>| {
        let one = notes.iter().any(|n| n["change"]["kind"] == kind && n["field"].as_str() == field);
        assert!(one, "{kind} of {field:?}: {notes:?}");
        assert!(
            notes.iter().all(|n| n["field"].as_str() == field),
            "unexpected changes: {notes:?}"
        );
    };
    let lost = run(|column, _, fields| fields[column("orig_bytes")] = "-".to_owned());
    expect_change(&lost, "missing", Some("orig_bytes"));
    let few = run(|column, i, fields| {
        if i % 10 == 0 {
            fields[column("resp_bytes")] = "-".to_owned();
        }
    });
    expect_change(&few, "missing", Some("resp_bytes"));
    let scaled = run(|column, _, fields| scale(&mut fields[column("duration")], 1e6));
    expect_change(&scaled, "outside", Some("duration"));
    let constant = run(|column, _, fields| fields[column("proto")] = "tcp".to_owned());
    expect_change(&constant, "constant", Some("proto"));
    let many = run(|column, i, fields| fields[column("service")] = format!("x{}", i % 700));
    expect_change(&many, "varied", Some("service"));
    let gap = run(|column, _, fields| shift(&mut fields[column("ts")], 10_800.0));
    expect_change(&gap, "gap", None);
    // A file is analyzed in time order, so a clock that jumps back appears as a gap.
    let back = run(|column, _, fields| shift(&mut fields[column("ts")], -86_400.0));
    expect_change(&back, "gap", None);
}

fn shift(field: &mut String, seconds: f64) {
    *field = format!("{:.6}", field.parse::<f64>().unwrap() + seconds);
}

#[test]
fn quality_change_appears_in_summary_and_report() {
    let temp = tempfile::tempdir().unwrap();
    let log = conn(temp.path());
    let lost =
        quality_changes(temp.path(), &log, |column, _, f| f[column("orig_bytes")] = "-".to_owned());
    assert_eq!(lost.len(), 1, "{lost:?}");
    let arguments = ["detect", "--no-state", "--report", "r.html", "conn.log"];
    let output = watchfire(temp.path()).args(arguments).output().unwrap();
    let summary = String::from_utf8(output.stdout).unwrap();
    let summary = summary.split_whitespace().collect::<Vec<_>>().join(" ");
    let sentence = " in 100% of the flow records that normally have it";
    assert!(summary.contains("conn.log: `orig_bytes` missing since 20"), "{summary}");
    assert!(summary.contains(sentence), "{summary}");
    let page = std::fs::read_to_string(temp.path().join("r.html")).unwrap();
    assert!(page.contains("Data quality changes in") && page.contains(sentence));
    assert!(page.contains("`orig_bytes` missing since 20"));
}
