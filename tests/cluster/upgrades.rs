//! Tests of clusters whose members support different feature levels. Setting `feature_level` in a
//! configuration makes a node advertise a lower level and reject newer log entries, as an older
//! release does.

use crate::support::nodes::NODE_NAMES;
use crate::support::three_nodes::ThreeNodes;
use crate::support::wait::until;
use serde_json::Value;

fn create_key(world: &ThreeNodes, role: &str) -> Result<String, String> {
    world.try_operate(&["access", "key", role, "--role", role])
}

/// Waits until creating a key is rejected with `reason`. Creation must not succeed in the meantime.
fn expect_refusal(world: &ThreeNodes, role: &str, reason: &str) {
    until(reason, || create_key(world, role).unwrap_err().contains(reason).then_some(()));
}

fn restart(world: &mut ThreeNodes, name: &'static str, level: Option<u32>) {
    world.stop(name);
    world.set_level(name, level);
    world.run(name);
}

/// Sends 60 events from different addresses, which reach all owners.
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
    let mut world = ThreeNodes::start_at_level(Some(1));
    for name in ["eu-1", "us-1"] {
        restart(&mut world, name, None);
        world.wait_ready(name);
    }
    expect_refusal(&world, "viewer", "API keys (feature level 2): ap-1 has level 1.");
    assert_ingests(&world);
    world.settle_all();
    let status = world.cluster(&["status"]).unwrap();
    assert!(status.contains("1  upgrade required for newer features"), "{status}");
    assert_eq!(NODE_NAMES.map(|name| world.status()[name]["feature_level"].clone()), [6, 6, 1]);

    world.stop("ap-1");
    expect_refusal(&world, "viewer", "ap-1 is unreachable and its level is unknown");
    world.set_level("ap-1", Some(2));
    world.run("ap-1");
    world.wait_ready("ap-1");
    until("level 2 is usable", || create_key(&world, "viewer").ok());
    expect_refusal(&world, "shipper", "the shipper role (feature level 3): ap-1 has level 2.");

    restart(&mut world, "ap-1", None);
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
    until("level 3 is usable with a member down", || create_key(&world, "shipper").ok());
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
    create_key(&world, "shipper").unwrap();
    world.set_level("ap-1", Some(2));
    world.run("ap-1");
    until("ap-1 is refused", || {
        let refusal = "ap-1 has feature level 2, but the cluster already uses level 6";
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
