//! Measures the incident pages of a cluster with many findings.

use crate::support::cluster::Cluster;
use crate::support::logs::log_cleared;
use crate::support::queries::items;
use crate::support::session::{Session, invite};
use serde_json::Value;
use std::time::{Duration, Instant};

/// Prints the median and the maximum time of `run`.
fn measure(name: &str, runs: usize, mut run: impl FnMut(usize)) {
    let timed = |n| {
        std::thread::sleep(Duration::from_millis(200));
        let start = Instant::now();
        run(n);
        start.elapsed()
    };
    let mut times: Vec<Duration> = (0..runs).map(timed).collect();
    times.sort();
    println!("{name}: median {:.0?}, maximum {:.0?}", times[runs / 2], times[runs - 1]);
}

#[test]
#[ignore = "measures speed"]
fn pages_with_100_000_findings_in_5_000_incidents() {
    let cluster = Cluster::start();
    let line = |n: usize| {
        let time = format!("2026-01-05T{:02}:00:00Z", n / 5_000);
        format!("{}\n", log_cleared(&format!("ws{}", n % 5_000), &time))
    };
    let log: String = (0..100_000).map(line).collect();
    std::fs::write(cluster.dir().join("events.json"), log).unwrap();
    cluster.run("send events.json");
    let ann = Session::sign_in(cluster.port, &invite(cluster.dir(), "ann", "analyst"));
    ann.wait_for("/threats", "100,000 open findings");
    ann.wait_for("/", "5,000 open incidents");
    let (status, all) = cluster.request(0, "GET /api/v1/incidents?limit=100", &Value::Null);
    assert_eq!((status, items(&all).count()), (200, 100), "{all}");
    let ids: Vec<&str> = items(&all).map(|it| it["id"].as_str().unwrap()).collect();
    let get = |path: &str, text: &str| assert!(ann.get(path).body.contains(text), "{path}");
    let pages = |load: &str, first: usize| {
        measure(&format!("queue, {load}"), 40, |_| get("/", "Work queue"));
        measure(&format!("incident, {load}"), 40, |n| {
            get(&format!("/incidents/{}", ids[first + n]), "Most severe evidence");
        });
    };
    pages("idle", 0);
    std::thread::scope(|scope| {
        let reader = scope.spawn(|| pages("with new findings", 40));
        for n in (0..).take_while(|_| !reader.is_finished()) {
            cluster.attack(&format!("new{n}"));
            std::thread::sleep(Duration::from_secs(1));
        }
    });
    measure("comment and the next page", 10, |n| {
        let back = format!("/incidents/{}", ids[80 + n]);
        let form = [("act", "comment"), ("incident", ids[80 + n]), ("back", &back)];
        get(&ann.submit("incident", &[&form[..], &[("text", "Isolated")]].concat()), "Isolated");
    });
}
