//! Tests of `send` with standard input and with a cluster that does not respond.

use crate::os::up::TestCluster;
use crate::support::command::{wait_for_exit, watchfire};
use crate::support::ports::reserve_ports;
use serde_json::Value;
use std::fs;
use std::io::Write as _;
use std::path::Path;
use std::process::Stdio;

/// Runs `send` for one log, and returns its JSON result and whether it succeeded.
fn run_send(dir: &Path, arguments: &[&str], input: &str) -> (Value, bool) {
    let mut command = watchfire(dir);
    command.args(["send", "--output", "json", "--year", "2026"]).args(arguments);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    // The process may reject the input before reading all of it.
    let _ = child.stdin.take().unwrap().write_all(input.as_bytes());
    let output = child.wait_with_output().unwrap();
    let result: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let one = result.as_object().and_then(|all| all.values().next()).cloned();
    (one.unwrap_or_default(), output.status.success())
}

fn logons(first: u32, count: u32) -> String {
    let line = |n: u32| {
        let (minute, second, host) = (n / 60 % 60, n % 60, n % 200);
        format!(
            "Jan 10 10:{minute:02}:{second:02} gate sshd[{n}]: Failed password for root from \
             10.2.3.{host} port 4022 ssh2\n"
        )
    };
    (first..first + count).map(line).collect()
}

/// Events may be skipped only if the bytes before them are identical to those already sent.
#[test]
fn different_log_with_known_name_is_analyzed_in_full() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let _up = TestCluster::start(dir, reserve_ports(), &["--regions", "eu", "--nodes", "1"]);
    let counts = |result: &Value| {
        let count = |name: &str| result[name].as_u64().unwrap_or(u64::MAX);
        [count("events"), count("earlier"), count("judged"), count("left_out")]
    };
    let pipe = |input: &str, more: &[&str]| {
        let (result, succeeded) =
            run_send(dir, &[&["-", "--source", "gate"], more].concat(), input);
        assert!(succeeded, "{result}");
        counts(&result)
    };
    let (one, other) = (logons(0, 900), logons(5_000, 1_000));
    assert_eq!(pipe(&one, &[]), [900, 0, 900, 0]);
    assert_eq!(pipe(&other, &[]), [1_000, 0, 1_000, 0]);
    // Send the same logs again, one of them with new lines.
    assert_eq!(pipe(&one, &[]), [900, 900, 0, 0]);
    assert_eq!(pipe(&logons(5_000, 1_010), &[]), [1_010, 1_000, 10, 0]);
    assert_eq!(pipe(&one, &["--again"]), [900, 0, 0, 900]);
    // Without the stored position, the sender cannot identify the log.
    let unknown = ["-", "--source", "gate", "--state", "elsewhere"];
    let (result, succeeded) = run_send(dir, &unknown, &one);
    let error = result["error"].as_str().unwrap_or_default().to_owned();
    assert!(
        !succeeded && error.contains("--again") && error.contains("another --source"),
        "{result}"
    );
    let (result, _) = run_send(dir, &[&unknown[..], &["--again"]].concat(), &one);
    assert_eq!(counts(&result), [900, 0, 0, 900]);
    // A table with a long header that is replaced every day.
    let names: String = (0..200).map(|n| format!(",column_{n}")).collect();
    for day in 1..3 {
        let row = |n: u32| {
            let cells = ",0".repeat(200);
            format!("2026-01-{day:02}T10:{:02}:{:02}Z,10.4.5.{}{cells}\n", n / 60, n % 60, n % 99)
        };
        let rows: String = (0..500 + day).map(row).collect();
        fs::write(dir.join("day.csv"), format!("time,src_ip{names}\n{rows}")).unwrap();
        let (result, succeeded) = run_send(dir, &["day.csv"], "");
        // The file is new, and its last line is complete.
        assert!(succeeded, "{result}");
        assert_eq!(counts(&result), [500 + day, 0, 500 + day, 0].map(u64::from), "day {day}");
    }
}

/// The timeout applies whatever the cause, and once for all logs rather than per log.
#[test]
fn send_times_out_without_acknowledgement() {
    let temp = tempfile::tempdir().unwrap();
    let dir = &temp.path().canonicalize().unwrap();
    let port = reserve_ports();
    let up = TestCluster::start(dir, port, &["--regions", "eu", "--nodes", "1"]);
    // With a timeout for each of these logs, the command would outlast the wait for it.
    let logs: Vec<String> = (1..=100).map(|n| format!("{n}.log")).collect();
    let logs: Vec<&str> = logs.iter().map(String::as_str).collect();
    for (n, log) in (0..).zip(&logs) {
        fs::write(dir.join(log), logons(n * 1_000, 100)).unwrap();
    }
    let gives_up = |durability: &str, reason: &str| {
        let mut send = watchfire(dir);
        send.args(["send", "--year", "2026", "--timeout", "3s", "--durability", durability])
            .args(&logs);
        let child = send.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        assert_eq!(wait_for_exit(child).status.code(), Some(1), "{reason}");
    };
    // Global durability is impossible, because there is no other region.
    gives_up("global", "nodes that do not acknowledge");
    drop(up);
    gives_up("local", "no node is listening");
    let listener = std::net::TcpListener::bind(("127.0.0.1", port)).unwrap();
    // The thread ends with the test process.
    std::thread::spawn(move || listener.incoming().for_each(drop));
    gives_up("local", "connections are dropped");
}
