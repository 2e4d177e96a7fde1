//! Sends unsorted files, which the sender sorts, and interrupts either side.

use crate::os::{Child, Stdio, thread};
use crate::support::cluster::Cluster;
use crate::support::command::{text, watchfire};
use crate::support::nodes::Layout;
use crate::support::queries::site_owner;
use crate::support::scenarios::archive::assert_records;
use crate::support::wait::WAIT_TIMEOUT;
use flate2::write::GzEncoder;
use serde_json::Value;
use std::fs;
use std::io::Write as _;
use std::time::Duration;
use tokio::time::Instant;

const ANALYZED: &str = "watchfire_events_total";
const RECEIVED: &str = "watchfire_ingest_received_total";

const EVENTS: u64 = 4_000;

/// Line lengths with which a log exceeds a few requests, the lookahead, and the sort buffer.
const SHORT: usize = 1_000;
const LONG: usize = 3_000;
const VERY_LONG: usize = 12_000;

fn line(second: u64, length: usize) -> String {
    let time = format!("{:02}:{:02}:{:02}", second / 3_600, second / 60 % 60, second % 60);
    format!("Jan 10 {time} gate backup[7]: {}\n", "x".repeat(length))
}

/// Returns a log in which neighboring blocks of a hundred lines are swapped.
fn unordered(length: usize) -> String {
    (0..EVENTS).map(|n| line(((n / 100) ^ 1) * 100 + n % 100, length)).collect()
}

fn newest_first(length: usize) -> String {
    (0..EVENTS).rev().map(|second| line(second, length)).collect()
}

fn start(log: &str) -> Cluster {
    let cluster = Cluster::start_in(Layout::one_region(3), |_| {});
    fs::write(cluster.dir().join("app.log"), log).unwrap();
    cluster
}

/// Returns the sum of a counter over all its labels and all nodes.
fn total(cluster: &Cluster, name: &str) -> u64 {
    let value = |line: &str| line.strip_prefix(name)?.rsplit(' ').next()?.parse::<f64>().ok();
    cluster.sum(|metrics| Some(metrics.lines().filter_map(value).sum())) as u64
}

fn spawn_sender(cluster: &Cluster, options: &str) -> Child {
    let mut command = watchfire(cluster.dir());
    command.args(format!("send app.log --year 2026 --output json {options}").split_whitespace());
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    command.spawn().unwrap()
}

/// Polls without a pause, because a whole log takes only milliseconds of simulated time.
fn wait_for_total(cluster: &Cluster, name: &str, count: u64) {
    let since = Instant::now();
    while total(cluster, name) < count {
        assert!(since.elapsed() < WAIT_TIMEOUT, "{name} did not reach {count}");
    }
}

/// Starts a sender, and returns when a part of the log is analyzed.
fn send_part(cluster: &Cluster, options: &str) -> Child {
    let sender = spawn_sender(cluster, options);
    wait_for_total(cluster, ANALYZED, EVENTS / 20);
    sender
}

fn interrupt_sender(cluster: &Cluster) {
    let mut sender = send_part(cluster, "--to eu-1");
    sender.kill().unwrap();
    sender.wait().unwrap();
    assert!(total(cluster, ANALYZED) < EVENTS, "the kill came too late");
}

struct Sent {
    report: Value,
    warnings: String,
}

fn finish(sender: Child) -> Sent {
    let output = sender.wait_with_output().unwrap();
    let warnings = text(&output.stderr);
    assert!(output.status.success(), "{warnings}");
    let mut logs: Value = serde_json::from_slice(&output.stdout).unwrap();
    Sent { report: logs["app.log"].take(), warnings }
}

#[test]
fn file_and_then_its_new_lines_are_sorted_counted_and_archived() {
    let log = format!("{{broken\n{}", newest_first(LONG));
    let cluster = start(&log);
    let send = || {
        let report = finish(spawn_sender(&cluster, "--durability region")).report;
        ["judged", "earlier", "quarantined"].map(|key| report[key].clone())
    };
    assert_eq!(send(), [EVENTS, 0, 1]);
    assert_eq!(send(), [0, EVENTS, 1]);

    fs::write(cluster.dir().join("app.log"), log + &unordered(SHORT)).unwrap();
    assert_eq!(send(), [EVENTS, EVENTS, 1]);
    assert_records(cluster.dir(), 2 * EVENTS + 1);
    assert_eq!(total(&cluster, ANALYZED), 2 * EVENTS);
    assert_eq!(total(&cluster, RECEIVED), 2 * EVENTS + 1);
}

#[test]
fn sorted_pass_survives_the_crash_of_its_node() {
    for log in [unordered(VERY_LONG), newest_first(LONG)] {
        let cluster = start(&log);
        let receiver = if site_owner(cluster.dir(), "eu") == "eu-3" { "eu-2" } else { "eu-3" };
        let sender = send_part(&cluster, &format!("--to {receiver}"));
        cluster.nodes.kill(receiver);
        cluster.nodes.start(receiver);

        let Sent { report, warnings } = finish(sender);
        assert!(report["parsed_locally"].as_u64() >= Some(EVENTS), "{report}");
        assert_eq!(report["judged"], EVENTS, "{warnings}");
        assert_records(cluster.dir(), EVENTS);
        assert_eq!(total(&cluster, ANALYZED), EVENTS);
    }
}

/// The log goes through another region, whose site's owner restarts while it archives the records.
#[test]
fn outage_of_the_archive_loses_no_record() {
    for log in [unordered(VERY_LONG), newest_first(VERY_LONG)] {
        let cluster = Cluster::start();
        fs::write(cluster.dir().join("app.log"), log).unwrap();
        let sender = spawn_sender(&cluster, "--site eu --to us-1");
        wait_for_total(&cluster, RECEIVED, EVENTS / 2);
        assert!(total(&cluster, RECEIVED) < EVENTS, "the kill would come too late");

        cluster.nodes.kill("eu-1");
        thread::sleep(Duration::from_millis(500));
        cluster.nodes.start("eu-1");
        finish(sender);
        assert_records(cluster.dir(), EVENTS);
    }
}

#[test]
fn killed_sender_resumes_through_another_node() {
    let cluster = start(&unordered(SHORT));
    interrupt_sender(&cluster);

    finish(spawn_sender(&cluster, "--to eu-2"));
    assert_records(cluster.dir(), EVENTS);
    assert_eq!(total(&cluster, ANALYZED), EVENTS);
    assert_eq!(total(&cluster, RECEIVED), EVENTS);
}

/// Replaces the log with a compressed file of this content, as rotation does.
fn compress(cluster: &Cluster, log: &str) {
    let mut encoder = GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(log.as_bytes()).unwrap();
    fs::write(cluster.dir().join("app.log.1.gz"), encoder.finish().unwrap()).unwrap();
    fs::remove_file(cluster.dir().join("app.log")).unwrap();
}

#[test]
fn file_that_has_grown_and_been_compressed_is_resumed() {
    let cluster = start(&unordered(SHORT));
    interrupt_sender(&cluster);
    compress(&cluster, &(unordered(SHORT) + &line(0, SHORT)));

    cluster.run("send app.log.1.gz --year 2026");
    assert_records(cluster.dir(), EVENTS + 1);
    assert_eq!(total(&cluster, ANALYZED), EVENTS + 1);
}

#[test]
fn compressed_newest_first_file_is_not_analyzed_again() {
    let cluster = start(&newest_first(LONG));
    finish(spawn_sender(&cluster, ""));
    compress(&cluster, &newest_first(LONG));

    cluster.run("send app.log.1.gz --year 2026 --again");
    assert_records(cluster.dir(), EVENTS);
    assert_eq!(total(&cluster, ANALYZED), EVENTS);
}

#[test]
fn changed_order_after_an_interruption_skips_nothing() {
    // This record is the last in UTC, and the first if the others are in a zone further west.
    let with_zone = "<38>1 2026-01-10T02:00:00Z gate backup 7 - - done\n";
    let cluster = start(&(unordered(SHORT) + with_zone));
    interrupt_sender(&cluster);
    cluster.settle();
    let before = total(&cluster, ANALYZED);

    let warnings = finish(spawn_sender(&cluster, "--timezone=-05:00")).warnings;
    assert!(warnings.contains("sort differently"), "{warnings}");
    assert_records(cluster.dir(), EVENTS + 1);
    assert!(total(&cluster, ANALYZED) > before + EVENTS);

    // The order of a complete pass is checked too.
    assert!(finish(spawn_sender(&cluster, "--again")).warnings.contains("sort differently"));
    assert!(!finish(spawn_sender(&cluster, "--again")).warnings.contains("sort differently"));
}

#[test]
fn file_that_was_edited_after_an_interruption_is_a_new_log() {
    let log = newest_first(LONG);
    let cluster = start(&log);
    interrupt_sender(&cluster);
    let shortened: String = log.split_inclusive('\n').take(3_500).collect();
    fs::write(cluster.dir().join("app.log"), shortened).unwrap();

    assert_eq!(finish(spawn_sender(&cluster, "")).report["judged"], 3_500);
    assert_records(cluster.dir(), 3_500);
}

#[test]
fn rotation_of_a_file_that_is_read_backwards_spares_the_others() {
    let cluster = start(&newest_first(LONG));
    let dir = cluster.dir();
    fs::write(dir.join("other.log"), line(2 * EVENTS, SHORT)).unwrap();
    let sender = send_part(&cluster, "other.log");
    fs::rename(dir.join("app.log"), dir.join("app.log.1")).unwrap();

    let output = sender.wait_with_output().unwrap();
    let logs: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert!(!output.status.success() && logs["app.log"]["error"].is_string(), "{logs}");
    assert_eq!(logs["other.log"]["judged"], 1, "{logs}");

    cluster.run("send app.log.1 --year 2026");
    assert_records(dir, EVENTS + 1);
    assert_eq!(total(&cluster, ANALYZED), EVENTS + 1);
}
