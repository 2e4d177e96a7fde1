//! Tests an archive that has reached its size limit.

use crate::os::TcpStream;
use crate::support::cluster::Cluster;
use crate::support::command::{run, text, try_run};
use crate::support::http::loss_count;
use crate::support::logs::sshd;
use crate::support::nodes::Layout;
use crate::support::ports::reserve_ports;
use crate::support::queries::{findings, warnings};
use crate::support::scenarios::archive::{complete_search, files, start_region};
use crate::support::scenarios::ingest::{HEC, LOGS, post};
use crate::support::wait::until;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs;
use std::io::Write as _;

/// Any segment exceeds this limit.
const LIMIT: &str = "max_gb = 0.000001";

const HELD: &str = "a legal hold forbids deleting records";

const GUESSES: u64 = 40;

/// Returns the guesses of attacker `number`, who has a host and an account of its own.
fn guesses(number: u16) -> String {
    let message = format!("Failed password for user{number} from 45.{number}.0.3");
    (0..GUESSES as i64).map(|secs| sshd(secs, &format!("web{number}"), &message)).collect()
}

/// Returns the path, the headers and the body of a request in each dialect, for attackers 1 to 5.
fn requests() -> [(&'static str, &'static str, String); 5] {
    let wrap = |number, envelope: fn(&str) -> Value| -> Vec<Value> {
        guesses(number).lines().map(envelope).collect()
    };
    let hec = wrap(3, |line| json!({ "event": line }));
    let bulk = wrap(4, |line| json!({ "message": line }));
    let otlp = wrap(5, |line| json!({ "body": { "stringValue": line } }));
    let otlp = json!({ "resourceLogs": [{ "scopeLogs": [{ "logRecords": otlp }] }] });
    [
        (LOGS, "", guesses(1)),
        (LOGS, "Idempotency-Key: 1\r\n", guesses(2)),
        (HEC, "", hec.iter().map(Value::to_string).collect()),
        ("/_bulk", "", bulk.iter().map(|item| format!("{{\"index\":{{}}}}\n{item}\n")).collect()),
        ("/v1/logs", "Content-Type: application/json\r\n", otlp.to_string()),
    ]
}

fn status(cluster: &Cluster, node: u16, path: &str, headers: &str, body: &str) -> u16 {
    let headers = format!("{}\r\n{headers}", cluster.auth);
    post(cluster.port + node, path, &headers, body.as_bytes()).unwrap().0
}

/// Returns the number of events in the findings about each attacker.
fn counts(cluster: &Cluster) -> BTreeMap<String, u64> {
    let mut counts = BTreeMap::new();
    for finding in findings(cluster.dir(), &[]) {
        let name = finding["entity"]["name"].as_str().unwrap();
        if name.starts_with("45.") {
            *counts.entry(name.to_owned()).or_default() += finding["verdicts"].as_u64().unwrap();
        }
    }
    counts
}

#[test]
fn archive_full_of_held_records_keeps_detecting_and_makes_senders_wait() {
    let syslog = format!("127.0.0.1:{}", reserve_ports());
    let cluster = Cluster::start_in(Layout::one_region(3), |nodes| {
        nodes.configure_all(&format!("[archive]\n{LIMIT}\nseal_secs = 5\n"));
        let followed = nodes.dir().join("followed.log");
        fs::write(&followed, "").unwrap();
        let inputs = format!("[[syslog]]\nlisten = '{syslog}'\n[[logs]]\npath = {followed:?}\n");
        nodes.configure("eu-1", &inputs);
    });
    let dir = cluster.dir();
    cluster.run("privacy hold bob --reason case-17");
    cluster.settle();
    for node in 0..3 {
        let logon = sshd(node.into(), "db1", "Accepted publickey for bob from 10.0.0.7");
        assert_eq!(status(&cluster, node, LOGS, "", &logon), 200);
    }
    until("all nodes are full", || (warnings(dir).matches(HELD).count() == 3).then_some(()));

    // Every input is analyzed, and none is acknowledged.
    for (path, headers, body) in requests() {
        assert_eq!(status(&cluster, 0, path, headers, &body), 503, "{path}");
    }
    fs::write(dir.join("auth.log"), guesses(6)).unwrap();
    let refusal = try_run(dir, &["send", "auth.log", "--timeout", "5s"]).unwrap_err();
    assert!(refusal.contains(HELD), "{refusal}");
    fs::write(cluster.nodes.dir().join("followed.log"), guesses(7)).unwrap();
    TcpStream::connect(&syslog).unwrap().write_all(guesses(8).as_bytes()).unwrap();
    until("all attacks are found", || (counts(&cluster).len() == 8).then_some(()));

    // Only syslog cannot wait.
    let dropped = || cluster.sum(|metrics| loss_count(metrics, "archive_record_dropped"));
    until("the loss is counted", || (dropped() == GUESSES as f64).then_some(()));
    let first_counts = counts(&cluster);
    for (path, headers, body) in requests() {
        assert_eq!(status(&cluster, 1, path, headers, &body), 503, "{path}");
    }

    cluster.nodes.edit_all_configs(|config| config.replace(LIMIT, "max_gb = 1"));
    for node in cluster.nodes.names() {
        cluster.nodes.restart(node);
        cluster.settle_all();
    }
    for (path, headers, body) in requests() {
        assert_eq!(status(&cluster, 2, path, headers, &body), 200, "{path}");
    }
    cluster.run("send auth.log");

    let matched = |query| {
        let output = run(dir, &["search", query, "--output", "json"]);
        serde_json::from_slice::<Value>(&output.stdout).ok()?["matched"].as_u64()
    };
    until("the retries are archived", || (matched("Failed")? == 7 * GUESSES).then_some(()));
    assert_eq!(matched("bob"), Some(3));
    cluster.settle_all();
    assert_eq!(counts(&cluster), first_counts);
    assert!(!warnings(dir).contains(HELD));
}

#[test]
fn export_names_the_records_that_were_evicted_after_a_hold() {
    let cluster = start_region(1, &format!("[archive]\n{LIMIT}\nseal_secs = 5\n"));
    let dir = cluster.dir();
    cluster.run("privacy hold user1 --reason case-17");
    cluster.settle();
    assert_eq!(status(&cluster, 0, LOGS, "", &guesses(1)), 200);
    until("the node is full", || warnings(dir).contains(HELD).then_some(()));
    assert_eq!(complete_search(dir, "user1", &[])["matched"], GUESSES);

    cluster.run("privacy release user1");
    until("the segment is evicted", || files(dir, "eu-1", "parquet").is_empty().then_some(()));

    let export = run(dir, &["privacy", "export", "user1"]);
    let problems = text(&export.stderr);
    assert!(!export.status.success() && text(&export.stdout).contains("45.1.0.3"), "{problems}");
    let gap = "2026-01-05T08:00:00Z to 2026-01-05T08:00:39Z: records were evicted";
    assert!(problems.contains(gap), "{problems}");
    assert_eq!(status(&cluster, 0, LOGS, "", &guesses(2)), 200);
}
