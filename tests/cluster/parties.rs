//! Tests that an incident names its parties, and offers the actions that apply to each.

use crate::noise::{INTRUDER, break_in, guesses, send};
use crate::support::queries::items;
use crate::support::scenarios::ingest::Site;
use serde_json::Value;

/// Returns the role, kind and name of each party, separated by spaces.
fn parties(incident: &Value) -> Vec<String> {
    let describe =
        |party: &Value| ["role", "kind", "name"].map(|key| party[key].as_str().unwrap()).join(" ");
    items(&incident["parties"]).map(describe).collect()
}

#[test]
fn every_node_agrees_with_detect_on_parties_and_advice() {
    let site = Site::start();
    let cluster = &site.cluster;
    let log = break_in();
    std::fs::write(cluster.dir().join("auth.log"), &log).unwrap();
    let detected = &cluster.json("detect auth.log --output json --state local")["incidents"][0];
    assert_eq!(
        parties(detected),
        [&format!("attacker address {INTRUDER}"), "victim host db1", "compromised account root"]
    );

    send(&site, &log);
    cluster.settle();

    for node in 0..3 {
        let served = &cluster.get(node, "/api/v1/incidents")[0];
        assert_eq!(parties(served), parties(detected));
        assert_eq!(served["advice"], detected["advice"]);
    }
    assert_eq!(items(&cluster.get(1, "/api/v1/incidents?q=db1")).count(), 1);
    let risk = cluster.json("risk db1 --output json");
    assert!(risk["score"].as_f64() > Some(0.0), "{risk}");
}

#[test]
fn namesakes_stay_apart() {
    let site = Site::start();
    let attack = |source: &str, host: &str| {
        let logon = format!("Accepted password for root from {source}");
        guesses(source, "root", host, 30) + &crate::noise::line(0, host, &logon)
    };
    send(&site, &attack("203.0.113.1", "dc01.east.example"));
    send(&site, &attack("198.51.100.2", "dc01.west.example"));
    site.cluster.settle();

    let incidents = site.cluster.get(2, "/api/v1/incidents");
    let mut victims: Vec<_> =
        items(&incidents).map(|incident| parties(incident)[1].clone()).collect();
    victims.sort();
    assert_eq!(victims, ["victim host dc01.east.example", "victim host dc01.west.example"]);
}
