//! Tests of files as a responder receives them: archives, binary logs, and logs with partial times.

use crate::support::command::{json, output, run, run_ok, text, watchfire};
use crate::support::wait::until;
use serde_json::{Value, json};
use std::fs::{self, File};
use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, UNIX_EPOCH};
use tempfile::tempdir;

fn sample(name: &str) -> String {
    format!("{}/io/unpacking/samples/{name}", env!("CARGO_MANIFEST_DIR"))
}

/// Returns the lines of the break-in that the samples hold. `date` precedes the time of day.
fn break_in(date: &str) -> String {
    let line = |number: u32| {
        let result = if number < 30 { "Failed" } else { "Accepted" };
        let (minute, second) = (number * 5 / 60, number * 5 % 60);
        format!(
            "{date}09:{minute:02}:{second:02} web1 sshd[{}]: {result} password for ann from \
             203.0.113.9 port {} ssh2\n",
            700 + number,
            40_000 + number
        )
    };
    (0..=30).map(line).collect()
}

fn detect(dir: &Path, paths: &[&str]) -> Value {
    json(dir, &[&["detect", "--no-state", "--output=json"], paths].concat())
}

fn only_incident(report: &Value) -> &Value {
    let [incident] = &report["incidents"].as_array().unwrap()[..] else { panic!("{report}") };
    incident
}

fn search(dir: &Path, query: &str, arguments: &[&str]) -> Value {
    json(dir, &[&["search", query, "--output", "json"], arguments].concat())
}

#[test]
fn binary_logs_show_a_break_in() {
    let dir = tempdir().unwrap();
    let [journal, btmp, wtmp] = ["compact.journal.xz", "btmp", "wtmp"].map(sample);
    for paths in [&[&*journal][..], &[&btmp, &wtmp]] {
        assert_eq!(only_incident(&detect(dir.path(), paths))["severity"], "Critical");
    }
}

#[test]
fn logon_that_is_in_several_files_counts_once() {
    let dir = tempdir().unwrap();
    let dir = dir.path();
    let log = break_in("2026-03-14T");
    fs::write(dir.join("auth.log"), &log).unwrap();
    fs::write(dir.join("syslog"), log.replace(" web1", ".250 web1")).unwrap();
    let [btmp, wtmp] = ["btmp", "wtmp"].map(sample);

    let alone = detect(dir, &["auth.log"]);
    let all = detect(dir, &["auth.log", "syslog", &btmp, &wtmp]);
    assert_eq!(only_incident(&all)["severity"], only_incident(&alone)["severity"]);
    // The boot record is the only other event.
    assert_eq!(all["intake"]["events"], 31 + 1);

    // The same attack on another host has other processes.
    fs::write(dir.join("other.log"), log.replace("sshd[", "sshd[5")).unwrap();
    assert_eq!(detect(dir, &["other.log", &btmp, &wtmp])["intake"]["events"], 2 * 31 + 1);
}

#[test]
fn archive_is_read_like_its_directory_and_leaves_no_files() {
    let dir = tempdir().unwrap();
    let dir = dir.path();
    fs::create_dir(dir.join("scratch")).unwrap();
    for archive in ["logs.7z", "logs.zip"].map(sample) {
        let arguments = ["detect", &archive, "--no-state", "--timeline", "timeline.csv"];
        let summary = run_ok(watchfire(dir).args(arguments).env("TMPDIR", dir.join("scratch")));
        let summary = summary.split_whitespace().collect::<Vec<_>>().join(" ");

        let unread = summary.find("notes.txt: not a log").expect(&summary);
        assert!(unread < summary.find("CRITICAL").unwrap(), "{summary}");
        assert!(summary.contains("start in 2024, by the file's last change"), "{summary}");
        let timeline = fs::read_to_string(dir.join("timeline.csv")).unwrap();
        assert!(timeline.contains(&format!("{archive}/logs/auth.log")), "{timeline}");
        assert_eq!(fs::read_dir(dir.join("scratch")).unwrap().count(), 0);

        let times = search(dir, "* | stats count, min(time), max(time)", &[&archive]);
        assert_eq!(times["rows"], json!([[32, "2024-03-14T09:00:00Z", "2024-03-14T09:02:30Z"]]));
    }

    let refused = run(dir, &["detect", &sample("encrypted.7z"), "--no-state"]);
    assert!(text(&refused.stderr).contains("with its password"), "{refused:?}");
}

#[test]
fn members_of_a_tar_file_are_merged_by_time_and_keep_their_long_names() {
    let dir = tempdir().unwrap();
    let log = break_in("2026-03-14T");
    let (failures, success) = log.split_at(log.trim_end().rfind('\n').unwrap() + 1);
    let long_name = format!(".{}/b.log", "d".repeat(120));

    let mut archive = tar::Builder::new(File::create(dir.path().join("logs.tar")).unwrap());
    for (name, content) in [("a.log", success), (&long_name, failures), ("c.bin", "\x7fELF\x02\0")]
    {
        let mut header = tar::Header::new_gnu();
        header.set_size(content.len() as u64);
        archive.append_data(&mut header, name, content.as_bytes()).unwrap();
    }
    archive.finish().unwrap();

    let report = detect(dir.path(), &["logs.tar"]);
    assert_eq!(only_incident(&report)["severity"], "Critical");
    assert!(report["sources"].to_string().contains(&format!("logs.tar/{long_name}")));

    // Without room for the members, the archive is still read.
    let mut streamed = watchfire(dir.path());
    streamed
        .args(["detect", "logs.tar", "--no-state", "--allow-incomplete"])
        .env("TMPDIR", "missing");
    let printed = run_ok(&mut streamed);
    assert!(printed.contains("cannot extract the archive") && printed.contains("in 31 events"));
}

#[test]
fn extracted_members_are_removed_after_a_kill() {
    let dir = tempdir().unwrap();
    let is_empty = || fs::read_dir(dir.path()).unwrap().next().is_none();
    // Standard input stays open, so the run does not end.
    let mut command = watchfire(dir.path());
    command.args(["detect", &sample("logs.zip"), "-", "--no-state"]).env("TMPDIR", dir.path());
    let mut child = command.stdin(Stdio::piped()).spawn().unwrap();

    let has_members = |entry: fs::DirEntry| entry.path().join("0").exists();
    until("a member is extracted", || {
        fs::read_dir(dir.path()).unwrap().flatten().any(has_members).then_some(())
    });
    child.kill().unwrap();
    child.wait().unwrap();
    until("the members are removed", || is_empty().then_some(()));
}

#[test]
fn search_continues_after_a_journal_that_cannot_be_opened() {
    let dir = tempdir().unwrap();
    fs::write(dir.path().join("a.journal"), b"LPKSHHRH").unwrap();
    fs::write(dir.path().join("auth.log"), break_in("2026-03-14T")).unwrap();

    let found = search(dir.path(), "* | count", &[".", "--allow-incomplete"]);
    assert_eq!(found["matched"], 31);
    assert!(found["missing"].to_string().contains("a.journal"), "{found}");
}

#[test]
fn strict_run_fails_if_a_file_is_not_read() {
    let dir = tempdir().unwrap();
    let dir = dir.path();
    fs::write(dir.join("auth.log"), break_in("2026-03-14T").lines().last().unwrap()).unwrap();
    fs::write(dir.join("logs.rar"), b"Rar!\x1a\x07").unwrap();
    output(dir, &["detect", "auth.log", "--no-state", "--strict"]);

    let summary = output(dir, &["detect", ".", "--no-state", "--allow-incomplete"]);
    assert!(summary.lines().next().unwrap().contains("1 source could not be read"), "{summary}");
    assert_eq!(run(dir, &["detect", ".", "--no-state", "--strict"]).status.code(), Some(1));
}

#[test]
fn year_follows_the_last_change_and_each_assumption_is_stated() {
    let dir = tempdir().unwrap();
    let dir = dir.path();
    fs::write(dir.join("auth.log"), break_in("Mar 14 ")).unwrap();
    let february_2024 = UNIX_EPOCH + Duration::from_secs(1_706_745_600);
    File::open(dir.join("auth.log")).unwrap().set_modified(february_2024).unwrap();

    let assumed = detect(dir, &["auth.log"])["sources"][0]["assumptions"].to_string();
    assert!(assumed.contains("start in 2023") && assumed.contains("taken as UTC"), "{assumed}");
    let configured = detect(dir, &["auth.log", "--year", "2020", "--timezone", "UTC"]);
    assert_eq!(configured["sources"][0]["assumptions"], json!([]));
}

#[test]
fn period_is_in_the_zone_of_the_log() {
    let dir = tempdir().unwrap();
    fs::write(dir.path().join("auth.log"), break_in("2026-03-14T")).unwrap();
    let period = ["--since", "2026-03-14 09:00:00", "--until", "2026-03-14 09:01"];
    let arguments = [&["auth.log", "--timezone", "+01:00"][..], &period].concat();

    assert_eq!(search(dir.path(), "* | count", &arguments)["matched"], 12);
    assert_eq!(detect(dir.path(), &arguments)["intake"]["events"], 12);
}

#[test]
fn offset_of_the_header_applies_unless_the_program_writes_utc() {
    let dir = tempdir().unwrap();
    for own_time in ["10:00:00", "09:00:00"] {
        let line = format!(
            "2026-03-14T10:00:01+01:00 lb1 haproxy[7]: 198.51.100.20:50116 \
             [14/Mar/2026:{own_time}.000] web shop/app1 0/0/1/9/10 200 5120 - - ---- 4/4/0/0/0 0/0 \
             \"GET / HTTP/1.1\"\n"
        );
        fs::write(dir.path().join("haproxy.log"), line).unwrap();
        let found = search(dir.path(), "* | stats min(time)", &["haproxy.log"]);
        assert_eq!(found["rows"], json!([["2026-03-14T09:00:00Z"]]));
    }
}
