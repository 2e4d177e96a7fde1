//! Tests that a divided site finds what a whole one finds, and that a busy site proposes a
//! division.

use crate::os::thread;
use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::conn::{Conn, HEADER};
use crate::support::http::loss_count;
use crate::support::logs::{START, sshd};
use crate::support::queries::{findings, items, warnings};
use crate::support::wait::until;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

/// Fires when eight hosts reach one server on port 9999 within ten minutes.
const EIGHT_HOSTS: &str = "\
title: Connection to port 9999
name: odd_port
logsource: {product: zeek, service: conn}
detection: {selection: {dst_port: 9999}, condition: selection}
---
title: Eight hosts use port 9999
id: eight-hosts
level: high
correlation:
  type: value_count
  rules: [odd_port]
  group-by: [dst_ip]
  timespan: 10m
  condition: {field: src_ip, gte: 8}
";

/// Starts a cluster whose site `eu` has divisions for 10.1/16 on `us-1` and 10.2/16 on `ap-1`.
fn divided_cluster() -> Cluster {
    let cluster = Cluster::start();
    cluster.run("site add lab --parent eu --network 10.1.0.0/16 --home us");
    cluster.run("site add shop --parent eu --network 10.2.0.0/16 --home ap");
    cluster.settle();
    cluster
}

fn add_rule(cluster: &Cluster, rule: &str) {
    fs::write(cluster.dir().join("rule.yml"), rule).unwrap();
    cluster.run("rules add rule.yml");
    cluster.settle();
}

/// Returns a line of Zeek's connection log, `secs` seconds after [`START`].
fn flow(secs: i64, src: &str, dst: &str, port: u16, is_answered: bool) -> String {
    let result =
        if is_answered { "0.2\t500\t900\tSF\t6\t740\t6\t1140" } else { "-\t-\t-\tS0\t1\t60\t0\t0" };
    let time = START + secs;
    let own_port = 40_000 + secs % 20_000;
    format!("{time}.0\tC{secs}{src}\t{src}\t{own_port}\t{dst}\t{port}\ttcp\t-\t{result}\n")
}

fn write_flows(cluster: &Cluster, flows: impl IntoIterator<Item = String>) {
    let mut lines: Vec<String> = flows.into_iter().collect();
    lines.sort();
    fs::write(cluster.dir().join("conn.log"), HEADER.to_owned() + &lines.concat()).unwrap();
}

/// Returns the entity and the event count of each finding with a rule whose title has `words`.
fn reported(cluster: &Cluster, words: &str) -> Vec<(String, u64)> {
    cluster.settle();
    let all = findings(cluster.dir(), &["--node", "us-1"]);
    let matching = all.iter().filter(|finding| finding.to_string().contains(words));
    let describe = |finding: &Value| {
        let entity = finding["entity"]["name"].as_str().unwrap();
        (entity.to_owned(), finding["verdicts"].as_u64().unwrap())
    };
    matching.map(describe).collect()
}

fn events_not_shared(cluster: &Cluster) -> f64 {
    cluster.sum(|metrics| loss_count(metrics, "event_not_shared"))
}

/// Returns connections of eight hosts in these networks, which take turns, `gap` seconds apart.
fn eight_connections(start: i64, gap: i64, networks: &[u8], server: &str) -> Vec<String> {
    let connection = |(number, network): (i64, &u8)| {
        let host = format!("10.{network}.0.{}", 10 + number);
        flow(start + number * gap, &host, server, 9_999, true)
    };
    (0..8).zip(networks.iter().cycle()).map(connection).collect()
}

#[test]
fn correlation_counts_the_hosts_of_all_parts_in_time_order() {
    let cluster = divided_cluster();
    add_rule(&cluster, EIGHT_HOSTS);

    // One request covers several hours. The last eight connections are too far apart.
    let with_the_parent = eight_connections(0, 60, &[0, 1, 2], "10.0.5.1");
    let only_in_divisions = eight_connections(7_200, 60, &[2, 1], "10.0.5.2");
    let too_slow = eight_connections(14_400, 120, &[1, 2], "10.0.5.3");
    write_flows(&cluster, [with_the_parent, only_in_divisions, too_slow].concat());
    cluster.run("send conn.log --to us-1 --site eu");

    let expected = vec![("10.1.0.17".to_owned(), 1); 2];
    assert_eq!(reported(&cluster, "Eight hosts"), expected);
    cluster.run("send conn.log --to ap-1 --site eu --again");
    assert_eq!(reported(&cluster, "Eight hosts"), expected);

    // The parent has the record that completed the correlation, although a division analyzed it.
    let all = findings(cluster.dir(), &[]);
    let finding = all.iter().find(|finding| finding.to_string().contains("Eight hosts")).unwrap();
    let explained = cluster.run(&format!("explain {}", finding["id"].as_str().unwrap()));
    assert!(explained.contains("Eight hosts") && explained.contains("9999"), "{explained}");
}

#[test]
fn correlation_is_completed_by_the_retry_after_the_parent_was_unavailable() {
    let cluster = divided_cluster();
    add_rule(&cluster, EIGHT_HOSTS);
    write_flows(&cluster, eight_connections(0, 60, &[2, 1], "10.0.5.2"));

    // The divisions analyze their events, and the request to their parent then times out. The retry
    // finds them analyzed, and takes their matches to the parent's new owner.
    cluster.nodes.signal("eu-1", "STOP");
    cluster.run("send conn.log --to us-1 --site eu");
    cluster.nodes.signal("eu-1", "CONT");

    assert_eq!(reported(&cluster, "Eight hosts"), [("10.1.0.17".to_owned(), 1)]);
    assert_eq!(events_not_shared(&cluster), 0.0);
}

#[test]
fn matches_that_a_failed_division_had_not_passed_on_count_as_lost() {
    let cluster = divided_cluster();
    add_rule(&cluster, EIGHT_HOSTS);
    write_flows(&cluster, eight_connections(0, 60, &[2, 1], "10.0.5.2"));

    // The divisions analyze four events each, and their parent never gets to the matches.
    cluster.run("actors suspend eu-1 node/dealer");
    let send = ["send", "conn.log", "--to", "us-1", "--site", "eu", "--timeout", "5s"];
    try_run(cluster.dir(), &send).unwrap_err();
    for node in ["eu-1", "ap-1"] {
        cluster.nodes.restart(node);
        cluster.settle_all();
    }

    for _ in 0..2 {
        cluster.run("send conn.log --to us-1 --site eu --again");
        assert_eq!(reported(&cluster, "Eight hosts"), []);
        assert_eq!(events_not_shared(&cluster), 4.0);
    }
}

#[test]
fn correlation_of_the_parent_has_the_requested_durability() {
    let cluster = divided_cluster();
    add_rule(&cluster, EIGHT_HOSTS);
    write_flows(&cluster, eight_connections(0, 60, &[2, 1], "10.0.5.2"));

    cluster.run("send conn.log --to us-1 --site eu --durability global");
    cluster.nodes.kill("eu-1");
    until("another region has the finding", || {
        let has_finding = |node| {
            let all = Value::from(findings(cluster.dir(), &["--node", node]));
            all.to_string().contains("Eight hosts")
        };
        ["us-1", "ap-1"].into_iter().any(has_finding).then_some(())
    });
}

#[test]
fn sweeps_across_divisions_are_found_from_inside_and_outside() {
    let cluster = divided_cluster();
    let sweep = |source: &'static str| {
        (0..60).map(move |n| flow(n * 50, source, &format!("10.{}.3.{n}", n % 3), 445, false))
    };
    let sources = ["10.0.0.66", "10.1.0.66", "45.2.0.66"];
    write_flows(&cluster, sources.into_iter().flat_map(sweep));
    cluster.run("send conn.log --to eu-1");

    let sweeps = reported(&cluster, "Slow host sweep");
    let found: BTreeSet<&str> = sweeps.iter().map(|(source, _)| source.as_str()).collect();
    assert_eq!(found, sources.into());
}

#[test]
fn server_that_hosts_of_all_parts_poll_is_not_a_beacon() {
    let cluster = divided_cluster();
    let polls = |host: String, server: &'static str, offset: i64| {
        (0..45).map(move |n| flow(offset + n * 60, &host, server, 443, true))
    };
    // No part has more than two of the six hosts that poll their vendor.
    let host = |n: i64| format!("10.{}.0.{}", n % 3, 10 + n);
    let updates = (0..6).flat_map(|n| polls(host(n), "45.7.0.1", n));
    write_flows(&cluster, updates.chain(polls(host(1), "45.9.0.9", 30)));
    cluster.run("send conn.log --to eu-1");

    let beacons = reported(&cluster, "C2 beaconing");
    let hosts: Vec<&str> = beacons.iter().map(|(host, _)| host.as_str()).collect();
    assert_eq!(hosts, ["10.1.0.11"]);
}

#[test]
fn guesses_of_an_internal_host_count_across_divisions() {
    let cluster = divided_cluster();
    // Each host's log goes to its own part, and has too few failures.
    let guess = |n: i64| {
        let message = format!("Failed password for user{n} from 10.0.0.66");
        sshd(n * 20, &format!("10.{}.0.9", n % 3), &message)
    };
    fs::write(cluster.dir().join("auth.log"), (0..12).map(guess).collect::<String>()).unwrap();
    let whole = notable(&cluster.json("detect auth.log --no-state --output json")["incidents"]);
    assert!(!whole.is_empty());

    cluster.run("send auth.log --to eu-1");
    cluster.settle();
    assert_eq!(notable(&cluster.json("incidents list --output json")), whole);
}

/// Returns the class, entity and severity of each incident of at least medium severity.
fn notable(incidents: &Value) -> BTreeSet<String> {
    let describe =
        |incident: &Value| ["class", "entity", "severity"].map(|key| incident[key].to_string());
    let notable = items(incidents).filter(|incident| incident["severity_id"].as_u64() >= Some(3));
    notable.map(|incident| describe(incident).join(" ")).collect()
}

#[test]
fn busy_site_proposes_a_division_that_takes_about_half_of_its_events() {
    let cluster = Cluster::start_with(|nodes| {
        nodes.edit_all_configs(|config| {
            config.replace("[detection]\n", "[detection]\ncapacity = 20\n")
        });
    });
    let dir = cluster.dir();
    let send = |seed: u64, flows: u64| {
        let name = format!("{seed}.log");
        fs::write(dir.join(&name), Conn::log(seed, 0.2, false, flows)).unwrap();
        cluster.json(&format!("send {name} --to eu-1 --output json"))[&name]["judged_by"].clone()
    };

    assert_eq!(send(2, 600), json!({ "eu-1": 600 }));
    thread::sleep(Duration::from_secs(5));
    assert!(!warnings(dir).contains("capacity"), "{}", warnings(dir));

    send(4, 500);
    let command = until("a division is proposed", || {
        let warnings = warnings(dir);
        let (_, advice) = warnings.split_once("site eu uses 95% of its node's capacity")?;
        Some(advice.split('`').nth(1)?.strip_prefix("watchfire ")?.to_owned())
    });
    cluster.run(&format!("{command} --home us"));
    cluster.settle();

    let moved = send(6, 500)["us-1"].as_u64().unwrap();
    assert!((150..=350).contains(&moved), "{command} moved {moved} of 500 events");
    until("the warning ends", || (!warnings(dir).contains("capacity")).then_some(()));
}
