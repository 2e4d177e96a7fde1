//! Tests that an output replaces nothing but an earlier output of its kind.

use crate::os::signal;
use crate::support::command::{run, run_line, text, wait_for_exit, watchfire};
use crate::support::logs::{failure, sshd};
use crate::support::wait::until;
use serde_json::Value;
use std::fs::{self, File, Permissions};
use std::os::unix::fs::{PermissionsExt as _, symlink};
use std::path::Path;
use std::process::Stdio;
use tempfile::TempDir;

fn guesses(source: &str) -> String {
    (0..40).map(|secs| failure(secs, source)).collect()
}

/// Creates the directory `case`, with an attack in each of two logs.
fn case() -> TempDir {
    let temp = tempfile::tempdir().unwrap();
    fs::create_dir(temp.path().join("case")).unwrap();
    write(temp.path(), "case/auth.log", &guesses("45.2.0.3"));
    write(temp.path(), "case/db.log", &guesses("45.2.0.4"));
    temp
}

fn write(dir: &Path, name: &str, content: &str) {
    fs::write(dir.join(name), content).unwrap();
}

fn read(dir: &Path, name: &str) -> String {
    text(&fs::read(dir.join(name)).unwrap())
}

/// Checks that a command fails, names the `file`, and leaves it unchanged.
#[track_caller]
fn assert_refused(dir: &Path, line: &str, file: &str) {
    let before = fs::read(dir.join(file)).unwrap();
    let output = run(dir, &line.split(' ').collect::<Vec<_>>());

    assert!(fs::read(dir.join(file)).unwrap() == before, "`{line}` has changed {file}");
    assert_eq!(output.status.code(), Some(1), "{line}: {output:?}");
    assert!(text(&output.stderr).contains(file), "{line}: {output:?}");
}

/// Writes the inputs of the commands other than `detect`, and returns a command line for each
/// output, in which `FILE` stands for its name.
fn other_commands(dir: &Path) -> [&'static str; 5] {
    let hours: String = (0..72).map(|hour| format!("a,{hour},{}\n", hour % 24)).collect();
    write(dir, "hours.csv", &format!("series,t,value\n{hours}"));
    write(dir, "usual.txt", &"1 2 3 4\n1 2 4\n".repeat(100));
    write(dir, "odd.txt", "4 9 1\n");
    let rule = "title: Ann\nlogsource: {product: linux}\ndetection: {a: {user: ann}, condition: a}";
    write(dir, "ann.yml", rule);
    write(dir, "ann.cases.yml", "- {rule: Ann, quiet: [{user: ben}]}");
    [
        "forecast --input hours.csv --horizon 2 --out FILE",
        "forecast --input hours.csv --horizon 2 --report FILE",
        "evaluate sequences --train usual.txt --normal usual.txt --abnormal odd.txt --scores FILE",
        "rules test ann.yml --junit FILE",
        "train --process-table commands.csv --out FILE",
    ]
}

#[test]
fn detect_overwrites_no_log_under_any_name() {
    let temp = case();
    let dir = temp.path();
    symlink("case/auth.log", dir.join("symbolic")).unwrap();
    fs::hard_link(dir.join("case/auth.log"), dir.join("hard")).unwrap();
    write(
        dir,
        "other.jsonl",
        "{\"activity_id\":1,\"metadata\":{\"product\":{\"name\":\"EDR\"}}}\n",
    );

    for option in ["--out", "--report", "--timeline"] {
        assert_refused(dir, &format!("detect case {option} case/auth.log"), "case/auth.log");
        // The shell makes the first of these from `OPTION case/*.log`.
        for file in ["case/auth.log", "symbolic", "hard", "other.jsonl"] {
            assert_refused(dir, &format!("detect {option} {file} case/db.log"), file);
        }
    }

    // Neither is an input replaced that looks like an output, nor an output of another kind.
    run_line(dir, "detect case --no-state --out found.jsonl");
    assert_refused(dir, "detect found.jsonl case --out ./found.jsonl", "found.jsonl");
    assert_refused(dir, "detect case --timeline found.jsonl", "found.jsonl");
    assert_eq!(run(dir, &["detect", "case", "--out=new", "--report=./new"]).status.code(), Some(1));
    assert!(!dir.join("new").exists());
}

#[test]
fn other_commands_replace_only_their_own_output() {
    let temp = case();
    let dir = temp.path();
    let rows = |label, command| -> String {
        (0..60).map(|n| format!("{label},C:\\a.exe,a.exe {command} {}\n", "x".repeat(n))).collect()
    };
    let table = rows("attack", "dump steal hide") + &rows("ordinary", "print report daily");
    write(dir, "commands.csv", &format!("label,image,command\n{table}"));

    for (number, line) in other_commands(dir).into_iter().enumerate() {
        assert_refused(dir, &line.replace("FILE", "case/auth.log"), "case/auth.log");
        for _ in 0..2 {
            run_line(dir, &line.replace("FILE", &number.to_string()));
        }
    }
    assert_refused(dir, "forecast --input hours.csv --out hours.csv", "hours.csv");
}

#[test]
fn generate_replaces_only_logs_that_it_wrote() {
    let temp = case();
    let dir = temp.path();
    let generate = |out: &str| format!("generate --out {out} --duration 1m --hosts 20 --users 5");
    assert_refused(dir, &generate("case"), "case/auth.log");

    run_line(dir, &generate("sample"));
    run_line(dir, &generate("sample"));

    let log = File::options().append(true).open(dir.join("sample/auth.log")).unwrap();
    let changed = log.metadata().unwrap().modified().unwrap() + std::time::Duration::from_hours(1);
    log.set_modified(changed).unwrap();
    assert_refused(dir, &generate("sample"), "sample/auth.log");
}

#[test]
fn repeated_run_replaces_its_outputs_and_does_not_read_them() {
    let temp = case();
    let dir = temp.path();
    symlink("case/report.html", dir.join("latest.html")).unwrap();
    let line = "detect case --no-state --strict --output json --out case/found.jsonl \
                --report latest.html --timeline case/timeline.csv";
    let intake = || serde_json::from_str::<Value>(&run_line(dir, line)).unwrap()["intake"].take();

    let first = intake();
    let findings = read(dir, "case/found.jsonl");
    fs::set_permissions(dir.join("case/found.jsonl"), Permissions::from_mode(0o640)).unwrap();

    assert_eq!(intake(), first);
    assert_eq!(read(dir, "case/found.jsonl"), findings);
    let mode = fs::metadata(dir.join("case/found.jsonl")).unwrap().permissions().mode();
    assert_eq!(mode & 0o777, 0o640);
    assert!(dir.join("latest.html").is_symlink());
    assert_eq!(fs::read_dir(dir.join("case")).unwrap().count(), 5);
}

#[test]
fn failed_run_keeps_the_earlier_outputs() {
    let temp = case();
    let dir = temp.path();
    write(dir, "notes.txt", "not a log\n");
    let files = ["found.jsonl", "report.html", "timeline.jsonl"];
    let options = "--no-state --out found.jsonl --report report.html --timeline timeline.jsonl";
    run_line(dir, &format!("detect case {options}"));
    let earlier = files.map(|file| read(dir, file));

    for inputs in ["notes.txt", "case --baseline case/db.log"] {
        let line = format!("detect {inputs} {options}");
        let output = run(dir, &line.split(' ').collect::<Vec<_>>());

        assert_eq!(output.status.code(), Some(1), "{output:?}");
        assert!(files.map(|file| read(dir, file)) == earlier, "{inputs}");
    }
    run_line(dir, &format!("detect case {options}"));
}

#[test]
fn standard_output_is_written_as_the_shell_has_opened_it() {
    let temp = case();
    let dir = temp.path();
    let arguments = ["detect", "case", "--no-state", "--out", "/dev/stdout", "--report=/dev/null"];
    assert!(text(&run(dir, &arguments).stdout).starts_with("{\"activity_id\""));

    write(dir, "all.txt", "earlier\n");
    let appended = File::options().append(true).open(dir.join("all.txt")).unwrap();
    assert!(watchfire(dir).args(arguments).stdout(appended).status().unwrap().success());
    assert!(read(dir, "all.txt").starts_with("earlier\n{\"activity_id\""));
}

#[test]
fn follower_appends_only_to_findings_and_does_not_follow_them() {
    let temp = case();
    let dir = temp.path();
    let follow_until = |log: &str, attacker: &str| {
        let arguments = ["detect", "case", "--follow", "--output=json", "--out=case/found.jsonl"];
        let child = watchfire(dir).args(arguments).stdout(Stdio::piped()).spawn().unwrap();
        let has_found = |source: &str| {
            fs::read_to_string(dir.join("case/found.jsonl")).ok()?.contains(source).then_some(())
        };
        until("the first log is analyzed", || has_found("45.2.0.3"));
        write(dir, log, &guesses(attacker));
        until("the new log is analyzed", || has_found(attacker));
        signal(&child, "INT");
        serde_json::from_slice::<Value>(&wait_for_exit(child).stdout).unwrap()["sources"].take()
    };

    for (log, attacker) in [("case/new.log", "45.3.0.5"), ("case/newer.log", "45.4.0.6")] {
        let sources = follow_until(log, attacker).to_string();
        assert!(!sources.contains("found.jsonl"), "{sources}");
    }
    assert!(read(dir, "case/found.jsonl").contains("45.3.0.5"));
    assert_refused(dir, "detect --follow --out case/auth.log case/db.log", "case/auth.log");
}

#[test]
fn csv_has_no_formula_after_a_semicolon() {
    let temp = tempfile::tempdir().unwrap();
    let dir = temp.path();
    let guess = |secs| sshd(secs, "web1", "Failed password for x;=5+5; from 45.2.0.3");
    write(dir, "auth.log", &(0..40).map(guess).collect::<String>());
    run_line(dir, "detect auth.log --no-state --timeline timeline.csv");

    for table in [read(dir, "timeline.csv"), run_line(dir, "search * auth.log --output csv")] {
        assert!(table.contains("=5+5") && !table.contains(";="), "{table}");
    }
}
