//! Tests of one-shot commands: their output, inputs and exit codes.

use crate::os::signal;
use crate::support::command::{run, text, wait_for_exit, watchfire};
use crate::support::conn::{Conn, SCAN_EVERY};
use crate::support::wait::until;
use serde_json::Value;
use std::io::Write as _;
use std::path::Path;
use std::process::{Output, Stdio};
use store::Store;

fn code(output: &Output) -> i32 {
    output.status.code().unwrap_or(-1)
}

fn write_file(dir: &Path, name: &str, content: &str) {
    std::fs::write(dir.join(name), content).unwrap();
}

/// Creates a directory with one log that contains a scan and one benign log.
fn logs() -> tempfile::TempDir {
    let temp = tempfile::tempdir().unwrap();
    write_file(temp.path(), "scan.log", &Conn::log(7, 0.2, true, SCAN_EVERY + 200));
    write_file(temp.path(), "good.log", &Conn::log(8, 0.2, false, 4_000));
    temp
}

#[test]
fn closed_stdout_is_not_an_error() {
    let temp = tempfile::tempdir().unwrap();
    let mut child = watchfire(temp.path())
        .args(["generate", "--out", "made", "--duration", "0.1h"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    drop(child.stdout.take());
    let output = child.wait_with_output().unwrap();
    assert_eq!((code(&output), text(&output.stderr)), (0, String::new()));
}

#[test]
fn unrecognized_records_are_reported() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let logon = "{\"time\":1767600000,\"who\":\"ana\",\"went\":\"wrong\"}\n";
    write_file(dir, "auth.json", &logon.repeat(43));
    let output = run(dir, &["detect", "--no-state", "auth.json"]);
    let stdout = text(&output.stdout);
    assert!(stdout.contains("43 of 43 records were not recognised"), "{stdout}");
    assert_eq!(code(&output), 1, "no record was analyzed");
    write_file(dir, "conn.log", &Conn::log(8, 0.2, false, 40));
    let both = run(dir, &["detect", "--no-state", "auth.json", "conn.log"]);
    assert_eq!(code(&both), 0, "{}", text(&both.stderr));
}

#[test]
fn exit_code_reflects_outcome() {
    let temp = logs();
    let dir = temp.path();
    let found = run(dir, &["detect", "--no-state", "--output=json", "scan.log"]);
    assert_eq!(code(&found), 0, "{}", text(&found.stderr));
    let json: Value = serde_json::from_slice(&found.stdout).unwrap();
    assert_eq!(json["verdicts"]["total"], SCAN_EVERY + 200);
    write_file(dir, "notes.txt", "not a log\n");
    let cases: [(&[&str], i32); 8] = [
        (&["detect", "--no-state", "--fail-on", "low", "notes.txt"], 1),
        (&["detect", "--no-state", "--fail-on", "high", "scan.log"], 3),
        (&["detect", "--no-state", "--fail-on", "critical", "scan.log"], 0),
        (&["detect", "--no-state", "absent.log"], 1),
        (&["detect"], 2),
        (&["detect", "--budget", "many", "scan.log"], 2),
        (&["explain", "3f2a9c", "--state", "nowhere"], 1),
        (&["detect", "--no-state", "--follow", "-"], 1),
    ];
    for (arguments, expected) in cases {
        let output = run(dir, arguments);
        assert_eq!(code(&output), expected, "{arguments:?}: {}", text(&output.stderr));
        assert!(expected == 0 || expected == 3 || !output.stderr.is_empty(), "{arguments:?}");
    }
}

#[test]
fn rule_that_is_not_loaded_is_reported_with_its_reason() {
    let temp = logs();
    let rule = "title: Many probes\nlogsource: {product: zeek}\ndetection:\n  \
                probe: {proto: tcp}\n  condition: probe | count() by id.orig_h > 9\n";
    write_file(temp.path(), "OLD.YML", rule);
    let output = run(temp.path(), &["detect", "--no-state", "--rules", "OLD.YML", "good.log"]);
    let stderr = text(&output.stderr);
    assert!(stderr.contains("rule not loaded: OLD.YML: Many probes: "), "{stderr}");
    assert!(stderr.contains("use a correlation"), "{stderr}");
}

#[test]
fn empty_rule_file_or_indicator_list_is_reported() {
    let temp = logs();
    for (option, file) in [("--rules", "empty.yml"), ("--indicators", "empty.txt")] {
        write_file(temp.path(), file, "");
        let output = run(temp.path(), &["detect", "--no-state", option, file, "good.log"]);
        let stderr = text(&output.stderr);
        assert!(stderr.contains(file) && stderr.contains("the file is empty"), "{stderr}");
    }
}

#[test]
fn rule_file_may_be_utf16() {
    let temp = logs();
    let rule = "\u{feff}title: Any TCP flow\r\nlevel: high\r\nlogsource: {product: zeek}\r\n\
                detection:\r\n  flow: {proto: tcp}\r\n  condition: flow\r\n";
    let bytes: Vec<u8> = rule.encode_utf16().flat_map(u16::to_le_bytes).collect();
    std::fs::write(temp.path().join("rule.yml"), bytes).unwrap();
    let arguments = ["detect", "--no-state", "--output=json", "--rules", "rule.yml", "good.log"];
    let output = run(temp.path(), &arguments);
    assert!(text(&output.stdout).contains("Any TCP flow"), "{}", text(&output.stderr));
}

#[test]
fn unreadable_file_is_reported_and_the_others_are_read() {
    let temp = logs();
    let arguments = ["detect", "--no-state", "--output=json", "good.log", "absent.log"];
    let output = run(temp.path(), &arguments);
    assert_eq!(code(&output), 5);
    assert!(text(&output.stderr).contains("absent.log"));
    let json: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(json["verdicts"]["total"], 4_000);
    assert!(text(&output.stdout).contains("absent.log"), "the report must name the file");
}

#[test]
fn standard_input_is_read_to_its_end() {
    let temp = logs();
    let mut child = watchfire(temp.path())
        .args(["detect", "--no-state", "--output=json", "-"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let log = std::fs::read(temp.path().join("scan.log")).unwrap();
    child.stdin.take().unwrap().write_all(&log).unwrap();
    let output = child.wait_with_output().unwrap();
    let json: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(json["verdicts"]["total"], SCAN_EVERY + 200);
}

#[test]
fn interrupted_run_prints_partial_results_and_exits_130() {
    let temp = logs();
    let mut child = watchfire(temp.path())
        .args(["detect", "--no-state", "--output=json", "-"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let log = Conn::log(7, 0.2, true, 40_000);
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(log.as_bytes()).unwrap();
    // The pipe stays open, so only the signal can end the run. A pipe holds far less than the log,
    // so the run has begun by now.
    signal(&child, "INT");
    let output = wait_for_exit(child);
    drop(stdin);
    assert_eq!(code(&output), 130, "{}", text(&output.stderr));
    let json: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert!(json["verdicts"]["total"].as_u64().unwrap() > 1_000, "{json}");
}

#[test]
fn finding_verifies_unless_its_bundle_is_corrupt() {
    let temp = logs();
    let dir = temp.path();
    let arguments = ["--state", "state", "--out", "found.ndjson", "scan.log"];
    let trained = run(dir, &["train", "good.log", "--out", "good.bundle"]);
    assert_eq!(code(&trained), 0, "{}", text(&trained.stderr));
    let output = run(dir, &[&["detect", "--model", "good.bundle"], &arguments[..]].concat());
    assert_eq!(code(&output), 0, "{}", text(&output.stderr));
    let found = std::fs::read_to_string(dir.join("found.ndjson")).unwrap();
    let line: Value = serde_json::from_str(found.lines().next().unwrap()).unwrap();
    let id = line["finding_info"]["uid"].as_str().unwrap();
    let explain = ["explain", id, "--verify", "--state", "state"];
    let verified = run(dir, &explain);
    assert_eq!(code(&verified), 0, "{}", text(&verified.stderr));
    let stdout = text(&verified.stdout);
    assert!(stdout.contains("identical") && !stdout.contains("DIFFERENT"), "{stdout}");

    let mut bytes = std::fs::read(dir.join("good.bundle")).unwrap();
    let middle = bytes.len() / 2;
    bytes[middle] ^= 1;
    std::fs::write(dir.join("bad.bundle"), &bytes).unwrap();
    let refused = run(dir, &["detect", "--no-state", "--model", "bad.bundle", "scan.log"]);
    assert_eq!(code(&refused), 1);
    assert!(text(&refused.stderr).contains("not a usable bundle"), "{}", text(&refused.stderr));

    let store = Store::open(&dir.join("state/state.redb")).unwrap();
    let stored = store.view().unwrap().bundles().unwrap().remove(0);
    assert!(store.remove_bundle(stored.version).unwrap());
    store.put_bundle(stored, &bytes).unwrap();
    drop(store);
    let refused = run(dir, &explain);
    assert_eq!(code(&refused), 1, "{}", text(&refused.stdout));
    assert!(!refused.stderr.is_empty());
}

#[test]
fn locked_state_error_names_the_holder() {
    let temp = logs();
    let mut first = watchfire(temp.path())
        .args(["detect", "--state", "state", "--follow", "good.log", "--out", "out"])
        .stdout(Stdio::null())
        .spawn()
        .unwrap();
    until("the first run has begun", || temp.path().join("out").exists().then_some(()));
    let second = run(temp.path(), &["detect", "--state", "state", "scan.log"]);
    assert_eq!(code(&second), 1);
    let pid = first.id().to_string();
    assert!(text(&second.stderr).contains(&pid), "{}", text(&second.stderr));
    first.kill().unwrap();
    first.wait().unwrap();
    // The lock is released when its holder dies.
    assert_eq!(code(&run(temp.path(), &["detect", "--state", "state", "scan.log"])), 0);
}

#[test]
fn unknown_format_is_refused_and_names_no_file() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let line = "Jan  1 10:00:00 web sshd[1]: Failed password for ann from 192.0.2.7 port 4 ssh2\n";
    std::fs::write(dir.join("auth.log"), line).unwrap();

    let result = run(dir, &["detect", "auth.log", "--output", "csv"]);

    assert_eq!(result.status.code(), Some(2), "{result:?}");
    assert!(!dir.join("csv").exists());
}
