//! Tests that `detect` reports the records it could not analyze, and counts all others once.

use crate::os::signal;
use crate::support::command::{run, text, wait_for_exit, watchfire};
use crate::support::wait::until;
use serde_json::Value;
use std::io::Write as _;
use std::path::Path;
use std::process::Stdio;

fn logons(address: &str, count: u32) -> String {
    let line = |n: u32| {
        let time = format!("2026-01-05T10:{:02}:{:02}Z", n / 60, n % 60);
        format!("{time} gate1 sshd[7]: Failed password for root from {address} port 40001 ssh2\n")
    };
    (0..count).map(line).collect()
}

const UNSUPPORTED: &str = "\
Jan  5 10:00:00 fw1 pluto[12]: sending a keepalive
Jan  5 10:00:01 mx1 sendmail[9]: queue run finished
Jan  5 10:00:02 mx1 cyrus: mailbox of ana closed
";

#[test]
fn syslog_of_unsupported_programs_is_not_reported_as_clean() {
    let directory = tempfile::tempdir().unwrap();
    let dir = directory.path();
    std::fs::write(dir.join("only.log"), UNSUPPORTED).unwrap();
    let output = run(dir, &["detect", "--no-state", "only.log"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(text(&output.stdout).contains("3 of 3 events could not be analyzed"), "{output:?}");

    // Unsupported records are also reported when they are a minority.
    std::fs::write(dir.join("mixed.log"), logons("192.0.2.1", 9) + UNSUPPORTED).unwrap();
    let summary = text(&run(dir, &["detect", "--no-state", "mixed.log"]).stdout);
    for program in ["pluto", "sendmail", "cyrus"] {
        assert!(summary.contains(program), "{summary}");
    }
}

#[test]
fn housekeeping_of_supported_programs_is_not_reported() {
    let log = "Jan  5 10:00:00 fw1 charon[12]: 05[IKE] sending DPD request\n\
               Jan  5 10:00:01 mx1 postfix/qmgr[9]: 4F9D195432C: removed\n\
               Jan  5 10:00:02 mx1 dovecot: imap(ana): Logged out in=80 out=900\n\
               {\"timestamp\":\"2026-01-05T10:00:03+0000\",\
               \"event_type\":\"stats\",\"stats\":{\"uptime\":8}}\n";
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("mixed.log"), log).unwrap();

    let output = run(directory.path(), &["detect", "--no-state", "--output=json", "mixed.log"]);

    assert!(output.status.success(), "{output:?}");
    let summary: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!(summary["sources"][0]["unrecognised"], serde_json::json!([]));
}

#[test]
fn unknown_json_is_reported_after_the_models_have_learned_from_it() {
    let directory = tempfile::tempdir().unwrap();
    let record = |n: u32| {
        format!("{{\"time\":{},\"src_ip\":\"10.0.0.{}\"}}\n", 1_767_600_000 + 2 * n, n % 9)
    };
    std::fs::write(directory.path().join("a.json"), (0..6_000).map(record).collect::<String>())
        .unwrap();
    let output = run(directory.path(), &["detect", "--no-state", "--output=json", "a.json"]);
    let summary: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert!(summary["bundle"].is_object(), "the log is too short for this test");
    assert!(
        text(&output.stderr).contains("6,000 of 6,000 records were not recognised"),
        "{output:?}"
    );
}

/// Returns the verdict count of the stored findings about an address.
fn stored_verdicts(dir: &Path, address: &str) -> u64 {
    let store = store::Store::open(&dir.join("state/state.redb")).unwrap();
    let query = store::FindingQuery { limit: 100, ..store::FindingQuery::default() };
    let findings = store.view().unwrap().findings(&query).unwrap();
    let matching = findings.iter().filter(|it| it.entity.to_string().contains(address));
    matching.map(|it| it.count).sum()
}

#[test]
fn follow_after_detect_reads_only_new_records() {
    let directory = tempfile::tempdir().unwrap();
    let (dir, log) = (directory.path(), directory.path().join("auth.log"));
    std::fs::write(&log, logons("198.51.100.7", 100)).unwrap();
    assert!(run(dir, &["detect", "--state", "state", "./auth.log"]).status.success());
    let before = stored_verdicts(dir, "198.51.100.7");
    assert!(before > 0);

    let mut file = std::fs::File::options().append(true).open(&log).unwrap();
    file.write_all(logons("198.51.100.8", 100).replace("T10:", "T11:").as_bytes()).unwrap();
    let arguments =
        ["detect", "--state", "state", "--follow", "--output=json", "--out", "out", "auth.log"];
    let follower = watchfire(dir).args(arguments).stdout(Stdio::piped()).spawn().unwrap();
    until("the new attack is found", || {
        std::fs::read_to_string(dir.join("out")).ok().filter(|it| it.contains("198.51.100.8"))
    });
    signal(&follower, "TERM");
    let output = wait_for_exit(follower);
    let summary: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert!(summary["verdicts"]["total"].as_u64().unwrap() <= 100, "{summary}");
    assert_eq!(stored_verdicts(dir, "198.51.100.7"), before);
}
