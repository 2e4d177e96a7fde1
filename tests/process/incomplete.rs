//! Tests that a command on local files exits with 5 if it has left something out, and only then.

use crate::support::command::{json, run, run_line, text};
use crate::support::conn::Conn;
use crate::support::logs::{failure, sshd};
use flate2::Compression;
use flate2::write::GzEncoder;
use std::fs;
use std::io::Write as _;
use std::path::Path;
use tempfile::TempDir;

const PROGRAM: &[u8] = b"\x7fELF\x02\x01\0\0";

fn write(dir: &Path, name: &str, content: impl AsRef<[u8]>) {
    let path = dir.join(name);
    fs::create_dir_all(path.parent().unwrap()).unwrap();
    fs::write(path, content).unwrap();
}

fn logons(count: i64) -> String {
    (0..count).map(|secs| sshd(secs, "web1", "Accepted publickey for ann from 10.0.0.7")).collect()
}

fn cut_gzip(content: &str) -> Vec<u8> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::none());
    gzip.write_all(content.as_bytes()).unwrap();
    gzip.finish().unwrap()[..content.len() / 2].to_vec()
}

fn rule(title: &str, field: &str) -> String {
    format!(
        "title: {title}\nlevel: high\nlogsource: {{product: linux}}\n\
         detection: {{logon: {{{field}: ann}}, condition: logon}}\n"
    )
}

/// Creates a directory with `clean.log`, which has no attack.
fn workspace() -> TempDir {
    let temp = tempfile::tempdir().unwrap();
    write(temp.path(), "clean.log", logons(30));
    temp
}

/// Checks the exit code of a command, and returns its standard output and error.
#[track_caller]
fn assert_exit(dir: &Path, code: i32, line: &str) -> String {
    let output = run(dir, &line.split(' ').collect::<Vec<_>>());
    let printed = text(&output.stdout) + &text(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{line}: {printed}");
    printed
}

#[test]
fn unread_log_makes_every_reader_incomplete() {
    let temp = workspace();
    let dir = temp.path();
    write(dir, "cut.log.gz", cut_gzip(&logons(30)));
    write(dir, "zeroed.log", logons(5) + &"\0".repeat(200) + &logons(5));
    write(dir, "packed/logs.rar", b"Rar!\x1a\x07");
    write(dir, "encrypted/auth.log.1", PROGRAM);
    write(dir, "named.bin", PROGRAM);

    for log in ["missing.log", "cut.log.gz", "zeroed.log", "packed", "encrypted", "named.bin"] {
        for command in ["detect --no-state --fail-on high", "search user:root"] {
            let printed = assert_exit(dir, 5, &format!("{command} clean.log {log}"));
            assert!(printed.contains(log), "{printed}");
        }
    }

    write(dir, "flows.log", Conn::log(8, 0.2, false, 3_000));
    write(dir, "ann.yml", rule("Logon_by_ann", "user"));
    write(dir, "labels.csv", "campaign,actors,targets,first,last\n");
    for command in [
        "detect --no-state clean.log",
        "detect --no-state clean.log --baseline flows.log --baseline",
        "search user:root clean.log",
        "rules explain --rules ann.yml Logon_by_ann clean.log",
        "train --out flows.model flows.log",
        "evaluate logs --labels labels.csv clean.log",
    ] {
        assert_exit(dir, 5, &format!("{command} zeroed.log"));
        assert_exit(dir, 0, &format!("{command} missing.log --allow-incomplete"));
    }
}

#[test]
fn only_more_than_a_few_malformed_records_are_incomplete() {
    let temp = workspace();
    let dir = temp.path();
    write(dir, "few.log", logons(30) + &"\u{1}junk\n".repeat(10));
    write(dir, "many.log", logons(30) + &"\u{1}junk\n".repeat(11));
    write(dir, "unknown/app.log", "no known format\n");

    assert_exit(dir, 0, "detect --no-state few.log");
    assert_exit(dir, 1, "detect --no-state few.log --strict");
    assert_exit(dir, 5, "detect --no-state many.log");
    assert_exit(dir, 5, "detect --no-state clean.log unknown");
}

#[test]
fn stray_files_and_harmless_damage_leave_nothing_out() {
    let temp = workspace();
    let dir = temp.path();
    // Rotation by copy and truncate leaves zeros at the start.
    write(dir, "case/auth.log", "\0".repeat(5_000) + &logons(30));
    write(dir, "case/README", "Collected on Monday.\n");
    write(dir, "case/ticket.pdf", "%PDF-1.7");
    write(dir, "case/.auth.log.swp", PROGRAM);

    assert_exit(dir, 0, "search user:root case");
    let summary = assert_exit(dir, 0, "detect --no-state case");
    assert!(summary.contains("case/README") && summary.contains("case/ticket.pdf"), "{summary}");
    assert_exit(dir, 1, "detect --no-state case --strict");
}

#[test]
fn hidden_logs_are_read() {
    let temp = workspace();
    let dir = temp.path();
    let guesses: String = (0..40).map(|secs| failure(secs, "45.2.0.3")).collect();
    let break_in = guesses + &sshd(41, "web1", "Accepted password for root from 45.2.0.3");
    write(dir, "case/clean.log", logons(30));
    write(dir, "case/.old/auth.log", &break_in);
    write(dir, "case/.git/auth.log", &break_in);

    // An incident outranks an incomplete result.
    assert_exit(dir, 3, "detect --no-state --fail-on high case missing.log");
    assert_eq!(run_line(dir, "search user:root|count case"), "41\n");
}

#[test]
fn rule_that_does_not_load_makes_the_result_incomplete() {
    let temp = workspace();
    let dir = temp.path();
    write(dir, "rules/good.yml", rule("Good", "user"));
    write(dir, "rules/good.cases.yml", "- {rule: Good, quiet: [{user: ben}]}");
    write(dir, "rules/.github/ci.yml", "on: push\n");
    let commands = ["detect --no-state clean.log --rules", "rules list --rules", "rules test"];
    for command in commands {
        assert_exit(dir, 0, &format!("{command} rules"));
    }

    write(dir, "rules/misspelled.yml", rule("Misspelled", "user|contans"));
    for command in commands.into_iter().chain(["rules add"]) {
        assert_exit(dir, 5, &format!("{command} rules"));
    }
    assert_exit(dir, 0, "rules test rules/good.yml");
    assert_exit(dir, 1, "detect --no-state clean.log --strict --rules rules");
}

#[test]
fn update_keeps_the_last_working_version_of_a_rule() {
    let temp = workspace();
    let dir = temp.path();
    let file = |rules: &[String]| rules.join("---\n");
    let [one, two, three, four] = ["One", "Two", "Three", "Four"].map(|title| rule(title, "user"));
    write(dir, "own/many.yml", file(&[one, two]));
    write(dir, "own/three.yml", &three);
    write(dir, "own/four.yml", &four);
    run_line(dir, "rules add own");

    // One rule breaks, one is deleted and one is new. Another loses its title, and one its end.
    write(dir, "own/many.yml", file(&[rule("One", "user|contans"), rule("Five", "user")]));
    write(dir, "own/three.yml", three.replace("title: ", "title "));
    write(dir, "own/four.yml", four.split("detection").next().unwrap());
    for _ in 0..2 {
        let printed = assert_exit(dir, 5, "rules update");
        assert!(printed.contains("One keeps its earlier version"), "{printed}");
    }

    let timeline = "detect clean.log --no-built-in-rules --timeline matches.csv";
    run_line(dir, timeline);
    let matches = fs::read_to_string(dir.join("matches.csv")).unwrap();
    let has_fired = |title| matches.contains(&format!(",{title},"));
    let fired = ["One", "Two", "Three", "Four", "Five"].map(has_fired);
    assert_eq!(fired, [true, false, true, true, true]);
}

#[test]
fn search_into_a_pipe_exports_all_rows() {
    let temp = workspace();
    let dir = temp.path();
    write(dir, "long.log", logons(10_001));

    let records = run_line(dir, "search user:ann long.log");
    assert_eq!(records.lines().count(), 10_001);
    assert!(records.starts_with(&run_line(dir, "search user:ann long.log --limit 150")));
    assert_eq!(run_line(dir, "search user:ann long.log --output csv").lines().count(), 1 + 10_001);

    let arguments = ["search", "* | table user", "long.log", "--output", "json"];
    let found = json(dir, &arguments);
    let lengths = ["events", "rows"].map(|list| found[list].as_array().unwrap().len());
    assert_eq!((lengths, &found["matched"]), ([10_001; 2], &10_001.into()));

    // This command has a limit.
    assert_eq!(run(dir, &["search", "* | dedup time", "long.log"]).status.code(), Some(5));
}
