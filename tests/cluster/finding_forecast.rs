//! Tests of `forecast --findings` and the API's forecasts with the counts of a node.

use crate::os::{tempdir, thread};
use crate::support::cluster::Cluster;
use crate::support::logs::{START, failure};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::scenarios::finding_forecast::{log, run, stdout_of};
use serde_json::json;
use std::fs;
use std::time::Duration;

/// The hour after the last one in the log.
const END: &str = "2026-01-20T00:00:00Z";

#[test]
fn node_forecasts_from_its_hourly_counts() {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::one_region(1));
    fs::write(dir.join("auth.log"), log()).unwrap();
    let sent = run(dir, &["send", "auth.log", "--source", "gate", "--year", "2026"]);
    stdout_of(&sent);
    let forecast =
        |more: &[&str]| run(dir, &[&["forecast", "--findings", "--until", END], more].concat());
    let printed = stdout_of(&forecast(&[]));
    for part in ["events ", "findings ", "capacity ", "day 3", "assumed"] {
        assert!(printed.contains(part), "{part}: {printed}");
    }
    let printed =
        stdout_of(&forecast(&["--region", "eu", "--class", "brute_force", "--duration", "24h"]));
    assert!(printed.contains("attacks brute_force in eu"), "{printed}");
    assert!(!printed.contains("capacity "), "{printed}");
    let printed = stdout_of(&forecast(&["--source", "gate", "--out", "-", "--levels", "80,90"]));
    assert!(printed.starts_with("series,origin,t,mean,lo80,hi80,lo90,hi90\n"), "{printed}");
    assert_eq!(printed.lines().filter(|line| line.starts_with("events of gate,")).count(), 72);
    assert!(printed.contains(",2026-01-20T00:00:00Z,"), "{printed}");
    let unknown_region = forecast(&["--region", "mars"]);
    assert!(!unknown_region.status.success());
    let error = String::from_utf8_lossy(&unknown_region.stderr).into_owned();
    assert!(error.contains("has no counts for region mars"), "{error}");
    // There are no counts for the weeks before the current time.
    let now = run(dir, &["forecast", "--findings"]);
    let error = String::from_utf8_lossy(&now.stderr).into_owned();
    assert!(!now.status.success() && error.contains("--until TIME"), "{error}");
    drop(nodes);
}

#[test]
fn forecast_includes_a_log_that_was_just_sent() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    assert!(!run(cluster.dir(), &["forecast", "--findings"]).status.success());

    // The second log changes hours that already have counts.
    let this_hour = host::clock::wall().hour();
    for source in ["gate", "mail"] {
        let hours = this_hour - 72..this_hour - 1;
        let log: String = hours.map(|hour| failure(hour * 3_600 - START, "45.2.0.3")).collect();
        fs::write(cluster.dir().join(source), log).unwrap();
        cluster.run(&format!("send {source} --source {source}"));

        let printed = cluster.run(&format!("forecast --findings --source {source} --out -"));
        assert!(printed.contains(&format!("events of {source},")), "{printed}");
    }
}

#[test]
fn api_forecast_has_the_window_and_the_resources_of_a_weekly_peak() {
    const WEEK: i64 = 168;
    const PEAK_IN_HOURS: i64 = 10;

    let cluster = Cluster::start();
    let this_hour = host::clock::wall().hour();
    let mut log = String::new();
    for hour in -5 * WEEK..0 {
        let count = if hour.rem_euclid(WEEK) == PEAK_IN_HOURS { 120 } else { 2 };
        let start = (this_hour + hour) * 3_600 - START;
        log.extend((0..count).map(|secs| failure(start + secs, "45.2.0.3")));
    }
    fs::write(cluster.dir().join("auth.log"), log).unwrap();
    cluster.run("send auth.log");
    // Nodes exchange their counts every minute, and then forecast afresh.
    thread::sleep(Duration::from_secs(150));

    let request = json!({
        "targetMetrics": ["events", "threats"], "forecastPeriod": 72, "confidenceLevel": 0.9,
    });
    let (_, body) = cluster.request(1, "POST /api/threat/predictive-modeling", &request);
    let events = &body["predictions"][0];
    let peak = domain::Timestamp::from_micros((this_hour + PEAK_IN_HOURS) * 3_600_000_000);
    assert_eq!(events["windows"][0]["start"], formatting::time(peak), "{body}");

    let resources = events["resources"].as_array().unwrap();
    let cores: Vec<f64> = resources
        .iter()
        .filter(|estimate| estimate["resource"] == "cores")
        .map(|estimate| estimate["expected"].as_f64().unwrap())
        .collect();
    assert!(cores[0] > 10.0 * cores[1], "{resources:?}");
    assert_eq!(body["predictions"][1]["resources"][0]["resource"], "analyst_minutes", "{body}");

    let outlooks = cluster.get(1, "/api/v1/forecasts");
    assert!(outlooks.as_array().unwrap().iter().any(|outlook| {
        outlook["windows"] == events["windows"] && outlook["resources"] == events["resources"]
    }));
}
