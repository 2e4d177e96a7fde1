//! Sends events to a multi-process cluster while nodes are killed, and checks that every
//! acknowledged event has a verdict on the surviving nodes' disks.

use crate::os::Stdio;
use crate::os::tempdir;
use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::command::watchfire;
use crate::support::http::metrics;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::scenarios::archive::assert_records;
use crate::support::scenarios::send::{EVENTS, log, scored_events};
use crate::support::wait::WAIT_TIMEOUT;
use serde_json::Value;
use std::fs;
use std::time::Duration;
use tokio::time::Instant;

/// Sends a log to `eu-1` and kills another node after `after` milliseconds, along with the sender
/// if `after` is even. The surviving nodes must hold every acknowledged event.
fn send_with_kill(layout: Layout, durability: &str, after: u64) {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), layout);
    let names = nodes.names().to_vec();
    fs::write(dir.join("auth.log"), log(after)).unwrap();
    let send = || {
        let mut command = watchfire(dir);
        command.args(["send", "auth.log", "--source", "gate", "--to", "eu-1", "--output", "json"]);
        command.args(["--year", "2026", "--durability", durability]);
        command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
        command
    };
    let mut first = send().spawn().unwrap();
    sleep(Duration::from_millis(after));
    let victim = &names[1];
    nodes.kill(victim);
    if after.is_multiple_of(2) {
        // Kill the sender too. It resumes from its stored position.
        let _ = first.kill();
        first.wait().unwrap();
        first = send().spawn().unwrap();
    }
    let output = first.wait_with_output().unwrap();
    let result: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let log_result = &result["auth.log"];
    let errors = String::from_utf8_lossy(&output.stderr);
    assert_eq!(log_result["acknowledged"], true, "after {after} ms: {result} {errors}");
    assert_eq!(
        (&log_result["events"], &log_result["quarantined"]),
        (&EVENTS.into(), &0.into()),
        "{result}"
    );
    drop(nodes);
    let survivors: Vec<&str> = names.iter().map(String::as_str).filter(|n| *n != victim).collect();
    assert_eq!(
        scored_events(dir, &survivors, |source| source == "gate"),
        EVENTS,
        "killed after {after} ms"
    );
}

#[test]
fn global_durability_survives_region_loss() {
    send_with_kill(Layout::THREE_REGIONS, "global", 700);
}

#[test]
fn region_durability_survives_node_loss() {
    send_with_kill(Layout::one_region(3), "region", 451);
}

/// Waits without pausing, because a whole stream takes only milliseconds of simulated time.
fn wait_for_first_part(cluster: &Cluster) {
    let has_part = |line: &str| {
        let events = line.rsplit(' ').next().and_then(|count| count.parse::<f64>().ok());
        line.starts_with("watchfire_ingest_analyzed_total") && events > Some(1_000.0)
    };
    let since = Instant::now();
    while !metrics(cluster.port, &cluster.auth).lines().any(has_part) {
        assert!(since.elapsed() < WAIT_TIMEOUT, "no part was acknowledged");
    }
}

/// The log is sent as a stream, resumed, and repeated through another node.
#[test]
fn streamed_log_resumes_and_counts_each_event_once() {
    let cluster = Cluster::start();
    cluster.settle();
    let text = log(0);
    let send = |lines: usize, options: &str| {
        let content: String = text.split_inclusive('\n').take(lines).collect();
        fs::write(cluster.dir().join("auth.log"), content).unwrap();
        let result =
            cluster.json(&format!("send auth.log --year 2026 --site eu --output json {options}"));
        ["events", "earlier", "judged"].map(|name| result["auth.log"][name].as_u64().unwrap())
    };

    assert_eq!(send(6_000, "--to eu-1"), [6_000, 0, 6_000]);
    assert_eq!(send(12_000, "--to eu-1"), [12_000, 6_000, 6_000]);
    assert_eq!(send(12_100, "--to us-1 --again"), [12_100, 0, 100]);
}

#[test]
fn streamed_log_survives_the_crash_of_its_node() {
    let cluster = Cluster::start();
    cluster.settle();
    let dir = cluster.dir();
    fs::write(dir.join("auth.log"), log(0)).unwrap();
    let mut command = watchfire(dir);
    command.args("send auth.log --source gate --to eu-1 --year 2026 --output json".split(' '));
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let sender = command.spawn().unwrap();

    wait_for_first_part(&cluster);
    cluster.nodes.kill("eu-1");
    let stored = scored_events(dir, &["eu-1"], |source| source == "gate");
    assert!((1..EVENTS).contains(&stored), "the kill missed the stream: {stored} events");

    cluster.nodes.start("eu-1");
    let output = sender.wait_with_output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    cluster.settle_all();
    let names: Vec<&str> = cluster.nodes.names().iter().map(String::as_str).collect();
    for name in &names {
        cluster.nodes.kill(name);
    }
    assert_eq!(scored_events(dir, &names, |source| source == "gate"), EVENTS);
}

#[test]
fn interleaved_logs_are_analyzed_and_archived_once() {
    let cluster = Cluster::start_in(Layout::one_region(3), |_| {});
    let names = ["even.log", "odd.log"];
    let text = log(0);
    for (first, name) in names.into_iter().enumerate() {
        let lines = text.lines().skip(first).step_by(2).take(2_000);
        let padded: Vec<String> = lines.map(|line| format!("{line:999}\n")).collect();
        fs::write(cluster.dir().join(name), padded.concat()).unwrap();
    }

    let options = "--year 2026 --to eu-2 --durability region --output json";
    let result = cluster.json(&format!("send even.log odd.log {options}"));
    for name in names {
        assert_eq!(result[name]["judged"], 2_000, "{result}");
    }
    let again = cluster.json(&format!("send even.log odd.log --again {options}"));
    assert_eq!(again["even.log"]["judged"], 0, "{again}");
    assert_records(cluster.dir(), 4_000);
}

#[test]
fn wide_table_is_analyzed_whole() {
    let cluster = Cluster::start_in(Layout::one_region(3), |_| {});
    let names: String = (0..200).map(|n| format!(",column_{n}")).collect();
    let rows = format!("2026-01-10T10:00:00Z,10.4.5.6{}\n", ",1".repeat(200)).repeat(5_000);
    fs::write(cluster.dir().join("wide.csv"), format!("time,src_ip{names}\n{rows}")).unwrap();

    let result = cluster.json("send wide.csv --durability region --output json");
    assert_eq!(result["wide.csv"]["judged"], 5_000, "{result}");
}

#[test]
fn resumed_log_stays_in_the_new_year() {
    let cluster = Cluster::start_in(Layout::one_region(3), |_| {});
    let lines =
        ["Dec 31", "Jan  1", "Jan  2"].map(|day| format!("{day} 10:00:00 gate cron[1]: ran\n"));
    for count in [2, 3] {
        fs::write(cluster.dir().join("cron.log"), lines[..count].concat()).unwrap();
        cluster.run("send cron.log --year 2025");
    }

    assert_records(cluster.dir(), 3);
    let found = cluster.run("search * --output json");
    assert!(found.contains("2026-01-02T10:00:00"), "{found}");
}

#[test]
#[ignore = "takes half an hour: fifty regions and fifty nodes are killed"]
fn fifty_regions_and_nodes_killed_without_losing_events() {
    for round in 0..50 {
        let after = 50 + round * 37;
        send_with_kill(Layout::THREE_REGIONS, "global", after);
        send_with_kill(Layout::one_region(3), "region", after);
        println!("round {round} passed");
    }
}
