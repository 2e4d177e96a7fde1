//! Tests that responses spare protected hosts, and can be undone while they are in effect.

use crate::support::cluster::Cluster;
use crate::support::mock::MockService;
use crate::support::nodes::Layout;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::fs;

#[test]
fn run_in_effect_outlasts_later_runs() {
    let cluster = Cluster::start_in(Layout::one_region(1), |_| {});
    let firewall = MockService::recorder();
    let request = |method| json!({ "type": "http-api", "command": format!("{method} / HTTP/1.1") });
    cluster.set_up_responses("[site.safety]\neffects_per_hour = 1\n");
    cluster.add_playbook("block", 0.9, &request("POST"), &firewall);
    let path = cluster.dir().join("playbook.json");
    let mut playbook: Value = serde_json::from_slice(&fs::read(&path).unwrap()).unwrap();
    let mut steps = playbook["workflow"].as_object_mut().unwrap().values_mut();
    steps.find(|step| step["type"] == "action").unwrap()["step_extensions"] = json!({
        "extension-definition--79df7a37-4a48-4824-8baa-5382a5415bc2": { "undo": request("DELETE") },
    });
    playbook["modified"] = json!("2026-01-06T08:00:00.000Z");
    fs::write(&path, playbook.to_string()).unwrap();
    cluster.run("playbook publish playbook.json");
    cluster.run("playbook activate block 2");
    cluster.settle();
    let first = cluster.json("respond run block --output json");
    cluster.settle();

    for _ in 0..260 {
        until("another run starts", || {
            let body = json!({ "playbook": "block" });
            (cluster.request(0, "POST /api/v1/responses", &body).0 < 300).then_some(())
        });
    }
    cluster.settle();

    let requests = firewall.accepted().len();
    cluster.run(&format!("respond undo {}", first["run"].as_str().unwrap()));
    cluster.settle();
    assert_eq!(firewall.accepted().len(), requests + 1);
}
