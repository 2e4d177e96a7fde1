//! Tests the event class of cloud API calls, and the findings on sign-ins and access logs.

use crate::support::command::{json, output, run, run_ok, text, watchfire};
use crate::support::nodes::NodeProcesses;
use crate::support::ports::reserve_ports;
use crate::support::queries::findings;
use crate::support::scenarios::api_calls::{
    PARSER, STOLEN, directory, ordinary_days, stolen_key, titles,
};
use crate::support::three_nodes::ThreeNodes;
use crate::support::up::TestCluster;
use crate::support::wait::{until, wait_for_sites};
use serde_json::json;
use std::fs;
use std::time::Instant;

#[test]
fn history_survives_the_loss_of_the_site_owner() {
    let temp = directory();
    let (dir, layout) = (temp.path(), ["--regions", "eu", "--nodes", "3"]);
    let mut nodes =
        NodeProcesses::take_over(TestCluster::start(dir, reserve_ports(), &layout), dir);
    let sites = wait_for_sites(|| {
        let list = run(dir, &["site", "list", "--output", "json"]);
        serde_json::from_slice(&list.stdout).unwrap_or_default()
    });
    let owner = sites["sites"]["eu"]["owner"].as_str().unwrap();
    let other = nodes.names().iter().find(|name| *name != owner).unwrap().clone();
    until("the parser is added", || {
        run(dir, &["parsers", "add", "nimbus.yml"]).status.success().then_some(())
    });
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
    until("the incident has the title that detect gives it", || {
        let list = json(dir, &["findings", "incidents", "--output", "json", "--node", &other]);
        (titles(&list) == [STOLEN]).then_some(())
    });
    assert_eq!(findings(dir, &["--node", &other]).len(), 1);
}

#[test]
fn cluster_with_older_members_does_not_use_the_class() {
    let world = ThreeNodes::start_at_level(Some(2));
    fs::write(world.dir().join("nimbus.yml"), PARSER).unwrap();
    fs::write(world.dir().join("audit.json"), ordinary_days(2_100)).unwrap();
    let train = "train audit.json --parsers nimbus.yml --output api.model";
    run_ok(watchfire(world.dir()).args(train.split(' ')));
    until("the bundle is refused", || {
        let register = ["bundle", "register", "api.model", "--cluster", "operator.toml"];
        let refused = run(world.dir(), &register);
        assert!(!refused.status.success());
        text(&refused.stderr).contains("has API call models").then_some(())
    });
    let record = json!({
        "eventTime": "2026-01-05T08:00:00Z", "eventSource": "cloudtrail.amazonaws.com",
        "eventName": "StopLogging", "sourceIPAddress": "203.0.113.9",
        "userIdentity": { "type": "IAMUser", "userName": "ann" },
    });
    fs::write(world.dir().join("trail.json"), format!("{record}\n")).unwrap();
    output(world.dir(), &["send", "trail.json", "--cluster", "operator.toml"]);
    let entity = until("the call is reported as a generic event", || {
        let list = world.json("findings list");
        list["threats"][0]["entity"]["name"].as_str().map(str::to_owned)
    });
    assert_eq!(entity, "203.0.113.9");
}
