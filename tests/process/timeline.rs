//! Tests the timeline of `detect`, the export of its incidents, and the picture in its report.

use crate::support::command::{output, run, run_line, run_ok, text, watchfire};
use crate::support::scenarios::logons::{OUTSIDE, break_in};
use crate::support::session::between;
use serde_json::{Value, json};
use std::fs;
use std::path::Path;
use tempfile::TempDir;

const RULES: &str = "\
title: Marked
level: high
tags: [attack.t1059]
logsource: {product: windows}
detection: {selection: {CommandLine|contains: marked}, condition: selection}
---
title: Shell
level: low
logsource: {product: windows}
detection: {selection: {Image|endswith: cmd.exe}, condition: selection}
";

/// Returns the start of a process, `millis` after 08:00.
fn process(millis: u32, image: &str, command: &str) -> Value {
    let time = format!("2026-01-05T08:00:{:02}.{:03}Z", millis / 1_000, millis % 1_000);
    json!({
        "EventTime": time, "Hostname": "ws1", "EventID": 1, "User": "ann",
        "Channel": "Microsoft-Windows-Sysmon/Operational", "Image": image, "CommandLine": command,
    })
}

fn workspace(records: impl IntoIterator<Item = Value>) -> TempDir {
    let temp = tempfile::tempdir().unwrap();
    let log: String = records.into_iter().map(|record| format!("{record}\n")).collect();
    fs::write(temp.path().join("events.json"), log).unwrap();
    fs::write(temp.path().join("rules.yml"), RULES).unwrap();
    temp
}

fn parse_rows(lines: &str) -> Vec<Value> {
    lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn detect(dir: &Path, options: &str) -> String {
    run_line(dir, &format!("detect events.json --no-built-in-rules --rules rules.yml {options}"))
}

fn timeline(dir: &Path, options: &str) -> Vec<Value> {
    detect(dir, &format!("--timeline out.jsonl {options}"));
    parse_rows(&fs::read_to_string(dir.join("out.jsonl")).unwrap())
}

fn export_arguments(row: &Value) -> [&str; 6] {
    let id = row["incident"].as_str().unwrap();
    ["incidents", "timeline", id, "--state=state", "--output", "jsonl"]
}

#[test]
fn every_match_has_a_row_in_order_and_the_incident_exports_the_same() {
    let temp = workspace((0..600).map(|n| process(n * 7 % 600, "cmd.exe", &format!("marked {n}"))));
    let dir = temp.path();

    let rows = timeline(dir, "--state state");

    assert_eq!(rows.len(), 1_200, "two rules match each event");
    assert!(rows.is_sorted_by_key(|row| row["datetime"].as_str()));
    let first = rows.iter().find(|row| row["rule"] == "Marked").unwrap();
    for (column, expected) in [
        ("datetime", "2026-01-05T08:00:00.000000Z"),
        ("timestamp_desc", "Rule match"),
        ("host", "ws1"),
        ("account", "ann"),
        ("severity", "high"),
        ("technique", "T1059"),
        ("line", "1"),
        ("record", &process(0, "cmd.exe", "marked 0").to_string()),
    ] {
        assert_eq!(first[column], expected, "{first}");
    }

    detect(dir, "--state state");
    assert_eq!(parse_rows(&output(dir, &export_arguments(first))), rows, "read twice, listed once");
}

#[test]
fn event_that_matched_no_rule_is_not_called_a_match() {
    let temp = tempfile::tempdir().unwrap();
    let logs = concat!(env!("CARGO_MANIFEST_DIR"), "/examples/logs");

    output(temp.path(), &["detect", logs, "--no-state", "--timeline", "out.jsonl"]);

    let rows = parse_rows(&fs::read_to_string(temp.path().join("out.jsonl")).unwrap());
    let related = rows.iter().find(|row| row["rule"] == "Part of the same activity").unwrap();
    assert_eq!(related["timestamp_desc"], "Related event");
}

#[test]
fn export_names_the_events_beyond_the_stored_limit() {
    let temp = workspace((0..10_050).map(|n| process(n, "a.exe", "marked")));
    let rows = timeline(temp.path(), "--state state");
    assert_eq!(rows.iter().filter(|row| row["rule"] == "Marked").count(), 10_050);

    let export = run(temp.path(), &export_arguments(&rows[0]));

    assert_eq!(export.status.code(), Some(5));
    assert!(text(&export.stderr).contains("lacks 50 of 10,050 events"), "{}", text(&export.stderr));
    let last = parse_rows(&text(&export.stdout)).pop().unwrap();
    assert_eq!(last["timestamp_desc"], "Incomplete timeline");
}

#[test]
fn period_includes_its_start_and_excludes_its_end() {
    let temp = workspace((0..10).map(|n| process(n * 1_000, "a.exe", "marked")));
    let period = "--no-state --since 2026-01-05T08:00:02Z --until 2026-01-05T08:00:05Z";

    let rows = timeline(temp.path(), period);

    assert_eq!(rows.iter().map(|row| &row["line"]).collect::<Vec<_>>(), ["3", "4", "5"]);
    assert!(detect(temp.path(), period).contains("skipped 7 records outside"));
}

#[test]
fn hostile_process_is_preceded_by_its_ancestors() {
    let chain = [("winword.exe", "doc"), ("wscript.exe", "run"), ("evil.exe", "marked")];
    let temp = workspace(chain.into_iter().zip(1..).map(|((image, command), n)| {
        let mut record = process(n, image, command);
        record["ProcessGuid"] = format!("guid{n}").into();
        record["ParentProcessGuid"] = format!("guid{}", n - 1).into();
        record
    }));
    let rules = RULES.replace("[attack.t1059]", "[attack.t1059, watchfire.hostile]");
    fs::write(temp.path().join("rules.yml"), rules).unwrap();

    let rows = timeline(temp.path(), "--no-state");

    assert_eq!(rows.len(), chain.len());
    for (row, (image, _)) in rows.iter().zip(chain) {
        assert!(row["message"].as_str().unwrap().contains(image), "{row}");
    }
}

#[test]
fn hostile_text_stays_text_in_csv_and_in_the_picture() {
    let mut record = process(0, "a.exe", "marked\n\u{1b}]0;title\u{7}, <img src=x>");
    record["User"] = "=1+<img>".into();
    let temp = workspace([record]);

    detect(temp.path(), "--no-state --timeline out.csv --report report.html");

    let csv = fs::read_to_string(temp.path().join("out.csv")).unwrap();
    assert!(csv.starts_with("datetime,host,account,rule,severity,technique,message,"));
    assert_eq!(csv.lines().count(), 2, "{csv}");
    assert!(csv.contains(",'=1+<img>,") && !csv.contains('\u{1b}'), "{csv}");
    assert!(!fs::read_to_string(temp.path().join("report.html")).unwrap().contains("<img"));
}

#[test]
fn windows_connections_have_their_host_and_direction() {
    let record = |millis, fields: Value| {
        let mut record = process(millis, "a.exe", "marked");
        record.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());
        record
    };
    let connection = |initiated, source, destination| {
        json!({
            "EventID": 3, "Initiated": initiated, "SourceIp": source, "DestinationIp": destination,
        })
    };
    let channel = |name| format!("Microsoft-Windows-TerminalServices-{name}/Operational");
    let sessions = channel("LocalSessionManager");
    let temp = workspace([
        record(0, connection("true", "10.0.0.1", OUTSIDE)),
        record(1, connection("false", OUTSIDE, "10.0.0.1")),
        record(2, json!({ "Channel": sessions, "EventID": 21, "Address": OUTSIDE })),
        record(3, json!({ "Channel": channel("RDPClient"), "EventID": 1102, "Value": "10.0.0.2" })),
    ]);

    let rows = timeline(temp.path(), "--no-state");

    let columns = ["host", "source_host", "destination_host"];
    let hosts: Vec<_> = rows.iter().map(|row| columns.map(|name| &row[name])).collect();
    let expected = json!([
        ["ws1", "10.0.0.1", OUTSIDE],
        ["ws1", OUTSIDE, "ws1"],
        ["ws1", OUTSIDE, "ws1"],
        ["ws1", "ws1", "10.0.0.2"],
    ]);
    assert_eq!(json!(hosts), expected);
}

#[test]
fn break_in_in_a_pipe_is_drawn_as_lanes_and_not_investigated() {
    let temp = tempfile::tempdir().unwrap();
    fs::write(temp.path().join("auth.log"), break_in(0, "kim", OUTSIDE)).unwrap();

    let mut detect = watchfire(temp.path());
    detect.args(["detect", "-", "--no-state", "--report", "report.html"]);
    run_ok(detect.stdin(fs::File::open(temp.path().join("auth.log")).unwrap()));

    let page = fs::read_to_string(temp.path().join("report.html")).unwrap();
    assert!(page.contains("a pipe cannot be read again"));
    let opening = between(&page, "<article", "Recommended actions");
    for lane in [OUTSIDE, "web1", "kim"] {
        assert!(opening.contains(&format!("data-lane=\"{lane}\"")), "{opening}");
    }
    assert!(opening.contains("class=\"movement\"") && opening.contains("logon success as"));
}

#[test]
fn exception_with_a_filter_removes_only_the_events_that_it_matches() {
    let temp = workspace([process(0, "backup.exe", "marked"), process(1, "evil.exe", "marked")]);
    let dir = temp.path();
    let add = |filter| {
        run(dir, &["exceptions", "add", "--state=state", "--reason=known", "--filter", filter])
    };
    for invalid in ["(a", "*", "Image:a | count"] {
        assert!(text(&add(invalid).stderr).contains("invalid filter"), "{invalid}");
    }
    assert!(add("Image=~\"^backup\" CommandLine:marked").status.success());

    let rows = timeline(dir, "--state state");

    assert_eq!(rows.iter().map(|row| &row["line"]).collect::<Vec<_>>(), ["2"]);
    let listed = run_line(dir, "exceptions list --state=state");
    assert!(listed.contains("where Image=~") && listed.contains("suppressed 1 event"), "{listed}");
}
