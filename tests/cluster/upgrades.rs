//! Tests of clusters whose members support different feature levels. Setting `feature_level` in a
//! configuration makes a node advertise a lower level and reject newer log entries, as an older
//! release does.

use crate::support::nodes::NODE_NAMES;
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use serde_json::{Value, json};

const RULE: &str = "title: Cleared\nlogsource: {product: windows}\nlevel: high
detection: {selection: {EventID: 1102}, condition: selection}\n";

/// Adds a channel with a setting that the previous release lacks.
fn add_quoting_channel(world: &ThreeNodes) -> Result<String, String> {
    let channel = ["notify", "add", "soc", "slack", "https://hooks.example/", "--quote-commands"];
    world.try_operate(&channel)
}

/// Commits an entry that the previous release cannot apply.
fn add_rules_with_a_secret_url(world: &ThreeNodes) {
    let url = "https://git.example.com/soc.yml?token=1";
    let source = json!({ "from": url, "license": "MIT", "files": { "soc.yml": RULE } });
    let rules = json!({ "format": 1, "sources": { "soc": source }, "off": [] }).to_string();

    let client = admin::ClusterClient::open(&world.dir().join("operator.toml")).unwrap();
    let put = client.put_document("rules.json", None, rules.as_bytes());
    platform::task::Runtime::new().unwrap().block_on(put).unwrap();
}

fn assert_channel_is_refused(world: &ThreeNodes) {
    let refusal = add_quoting_channel(world).unwrap_err();
    assert!(refusal.contains("all members are upgraded"), "{refusal}");
}

fn restart(world: &mut ThreeNodes, name: &'static str, level: Option<u32>) {
    world.stop(name);
    world.set_level(name, level);
    world.run(name);
}

/// Sends 60 events.
fn assert_ingests(world: &ThreeNodes) {
    let line = |n| {
        format!(
            "Jan 10 10:00:00 web sshd[7]: Accepted publickey for bob from 10.7.0.{n} port 4 ssh2\n"
        )
    };
    std::fs::write(world.dir().join("auth.log"), (1..=60).map(line).collect::<String>()).unwrap();
    let sent = world.try_operate(&["send", "auth.log", "--output", "json"]).unwrap();
    let sent = &serde_json::from_str::<Value>(&sent).unwrap()["auth.log"];
    assert_eq!((&sent["acknowledged"], &sent["events"]), (&true.into(), &60.into()), "{sent}");
}

#[test]
fn rolling_upgrade_enables_features_only_when_all_members_support_them() {
    let mut world = ThreeNodes::start_at_level(Some(5));
    for name in ["eu-1", "us-1"] {
        restart(&mut world, name, None);
        world.wait_ready(name);
    }
    assert_ingests(&world);
    world.settle_all();
    assert_channel_is_refused(&world);
    let status = world.cluster(&["status"]).unwrap();
    assert!(status.contains("5  upgrade required for newer features"), "{status}");
    assert_eq!(NODE_NAMES.map(|name| world.status()[name]["feature_level"].clone()), [6, 6, 5]);

    // The level of a member that is down is unknown.
    world.stop("ap-1");
    world.settle();
    assert_channel_is_refused(&world);

    world.set_level("ap-1", None);
    world.run("ap-1");
    world.wait_ready("ap-1");
    until("the leader records the level by itself", || {
        // The field is not named `level`, which JSON logs use for the severity.
        let is_entry = |line: &str| {
            line.contains("cluster feature level raised") && line.contains("feature_level")
        };
        let has_logged = |name: &&str| world.output(name).lines().any(is_entry);
        NODE_NAMES.iter().any(has_logged).then_some(())
    });
    // The level survives a restart of all nodes, and does not depend on a member that stays down.
    for name in NODE_NAMES {
        world.stop(name);
    }
    world.run("us-1");
    world.run("ap-1");
    until("the level is usable with a member down", || add_quoting_channel(&world).ok());
}

#[test]
fn member_that_cannot_apply_the_log_loses_its_workloads() {
    let mut world = ThreeNodes::start();
    let owned = |world: &ThreeNodes| {
        let status = world.try_operate(&["region", "status", "--output", "json"]);
        let status = status.unwrap_or_else(|printed| printed);
        let status = serde_json::Deserializer::from_str(&status).into_iter::<Value>().next()?;
        status.ok()?["regions"]["ap"]["owned"].as_u64()
    };
    assert!(owned(&world) > Some(0));
    world.stop("ap-1");
    // The first entry that it cannot read is already in the log when it returns.
    world.settle();
    add_rules_with_a_secret_url(&world);
    world.set_level("ap-1", Some(5));
    world.run("ap-1");
    until("ap-1 is refused", || {
        let refusal = "ap-1 has feature level 5, but the cluster needs level 6";
        world.output("ap-1").contains(refusal).then_some(())
    });
    until("the leader notices", || {
        let has_warned =
            |name: &&str| world.output(name).contains("stopped applying the control log");
        NODE_NAMES.iter().any(has_warned).then_some(())
    });
    until("ap-1 owns nothing", || owned(&world).filter(|count| *count == 0));
    assert_ingests(&world);
    let status = world.cluster(&["status"]).unwrap_err();
    assert!(status.contains("not applying the control log: upgrade this node"), "{status}");
    assert_eq!(NODE_NAMES.map(|name| world.status()[name]["serving"].clone()), [true, true, false]);

    // It never became ready, so it does not exit with success.
    let stalled = world.nodes.get_mut("ap-1").unwrap();
    stalled.kill().unwrap();
    stalled.wait().unwrap();
    world.set_level("ap-1", None);
    world.run("ap-1");
    world.settle_all();
    world.cluster(&["status"]).unwrap();
}
