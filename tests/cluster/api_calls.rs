//! Tests the event class of cloud API calls, and the findings on sign-ins and access logs.

use crate::support::command::{json, output, run, run_ok, text, watchfire};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{findings, site_owner};
use crate::support::scenarios::api_calls::{
    PARSER, STOLEN, directory, ordinary_days, stolen_key, titles,
};
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::{settle, until};
use serde_json::json;
use std::fs;
use tokio::time::Instant;

#[test]
fn history_survives_the_loss_of_the_site_owner() {
    let temp = directory();
    let dir = temp.path();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::one_region(3));
    let owner = &site_owner(dir, "eu");
    let other = nodes.names().iter().find(|name| *name != owner).unwrap().clone();
    output(dir, &["parsers", "add", "nimbus.yml"]);
    let send = |name: &str, log: String| {
        fs::write(dir.join(name), log).unwrap();
        output(dir, &["send", name, "--site", "eu", "--to", &other]);
    };
    send("before.json", ordinary_days(400));
    let sent_at = Instant::now();
    until("a checkpoint has reached its replica", || {
        let status = json(dir, &["region", "status", "--output", "json"]);
        let age = status["regions"]["eu"]["nodes"][owner]["checkpoint_sent_ms"].as_u64()?;
        (u128::from(age) < sent_at.elapsed().as_millis()).then_some(())
    });
    nodes.kill(owner);
    send("after.json", stolen_key());
    settle(dir);
    let list = json(dir, &["findings", "incidents", "--output", "json", "--node", &other]);
    assert_eq!(titles(&list), [STOLEN]);
    assert_eq!(findings(dir, &["--node", &other]).len(), 1);
}

#[test]
fn cluster_with_older_members_does_not_use_the_class() {
    let world = ThreeNodes::start_at_level(Some(2));
    fs::write(world.dir().join("nimbus.yml"), PARSER).unwrap();
    fs::write(world.dir().join("audit.json"), ordinary_days(2_100)).unwrap();
    let train = "train audit.json --parsers nimbus.yml --output api.model";
    run_ok(watchfire(world.dir()).args(train.split(' ')));
    let refused =
        run(world.dir(), &["bundle", "register", "api.model", "--cluster", "operator.toml"]);
    assert!(!refused.status.success());
    assert!(text(&refused.stderr).contains("has API call models"), "{refused:?}");
    let record = json!({
        "eventTime": "2026-01-05T08:00:00Z", "eventSource": "cloudtrail.amazonaws.com",
        "eventName": "StopLogging", "sourceIPAddress": "203.0.113.9",
        "userIdentity": { "type": "IAMUser", "userName": "ann" },
    });
    fs::write(world.dir().join("trail.json"), format!("{record}\n")).unwrap();
    output(world.dir(), &["send", "trail.json", "--cluster", "operator.toml"]);
    world.settle();
    assert_eq!(world.json("findings list")["threats"][0]["entity"]["name"], "203.0.113.9");
}
