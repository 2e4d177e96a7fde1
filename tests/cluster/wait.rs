//! Tests `cluster wait`.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::mock::MockService;
use crate::support::queries::findings;
use crate::support::wait::until;
use serde_json::{Value, json};

/// Runs `cluster wait` with a short timeout until it fails for the given reason. A single run may
/// end before its first poll does.
#[track_caller]
fn assert_waits_for(cluster: &Cluster, options: &[&str], reason: &str) {
    let arguments = [&["cluster", "wait", "--timeout", "2s", "--output", "json"], options].concat();
    until(&format!("`cluster wait` waits for: {reason}"), || {
        let waited = run(cluster.dir(), &arguments);
        let report: Value = serde_json::from_slice(&waited.stdout).unwrap();
        assert_eq!(waited.status.code(), Some(1), "{report}");
        assert_eq!(report["settled"], false);

        let is_reported = report["waiting_for"].to_string().contains(reason);
        (is_reported && text(&waited.stderr).contains(reason)).then_some(())
    });
}

#[test]
fn wait_returns_once_the_notifications_are_delivered() {
    let cluster = Cluster::start();
    let hook = MockService::http(|service, _, body| {
        if service.is_broken() {
            return (503, String::new());
        }
        service.accept(body);
        (200, String::new())
    });
    cluster.run(&format!("notify add hook webhook http://{} --internal", hook.address));
    cluster.settle();

    hook.set_broken(true);
    cluster.attack("pc1.corp");
    assert_waits_for(&cluster, &[], "hook");

    hook.set_broken(false);
    cluster.settle();
    assert_eq!(hook.count("pc1"), 1);

    // A paused channel waits for a person.
    cluster.run("notify pause hook");
    cluster.settle();
    cluster.attack("pc2.corp");
    cluster.settle();
    assert_eq!(hook.count("pc2"), 0);
}

#[test]
fn wait_names_the_members_that_are_down() {
    let cluster = Cluster::start();
    let settled = || cluster.json("cluster wait --output json");
    cluster.attack("pc1.corp");
    let state = settled();
    assert_eq!(state["settled"], true);
    assert_eq!(state["nodes"], json!(["ap-1", "eu-1", "us-1"]));
    assert_eq!(state["findings"], 1);

    cluster.nodes.kill("ap-1");
    let state = settled();
    assert_eq!(state["unreachable"], json!(["ap-1"]));
    assert_eq!(state["quorum"], true);
    assert_waits_for(&cluster, &["--all"], "ap-1 does not respond");

    // A node that returns has caught up when `--all` does.
    cluster.attack("pc2.corp");
    cluster.nodes.start("ap-1");
    cluster.settle_all();
    assert_eq!(findings(cluster.dir(), &["--node", "ap-1"]).len(), 2);

    cluster.nodes.kill("ap-1");
    cluster.nodes.kill("us-1");
    assert!(cluster.run("cluster wait").contains("no quorum"));

    cluster.nodes.kill("eu-1");
    assert_waits_for(&cluster, &[], "127.0.0.1");
}
