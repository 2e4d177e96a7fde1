//! Tests that responses spare protected hosts, and can be undone while they are in effect.

use crate::support::cluster::Cluster;
use crate::support::command::{output, run, text};
use crate::support::mock::MockService;
use crate::support::nodes::Layout;
use crate::support::queries::warnings;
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

#[test]
fn firewall_without_a_place_is_refused_on_several_machines() {
    let cluster = Cluster::start_in(Layout::one_region(3), |nodes| {
        let operator = nodes.data("operator.toml");
        let addresses = fs::read_to_string(&operator).unwrap();
        fs::write(operator, spread(addresses)).unwrap();
        nodes.edit_all_configs(spread);
    });
    fs::write(cluster.dir().join("block.json"), cluster.run("playbook sample block-address"))
        .unwrap();
    cluster.run("playbook publish block.json");
    output(cluster.dir(), &["playbook", "activate", "block address", "1"]);
    let plan = |place: &str| {
        cluster.set_up_responses(&format!(
            "[site.categories]\nfirewall = ['edge']\n\
             [site.actuators.edge]\ntype = 'nftables'\n{place}"
        ));
        let command = ["respond", "plan", "block address", "--set", "address=203.0.113.9"];
        let plan = run(cluster.dir(), &command);
        text(&plan.stdout) + &text(&plan.stderr)
    };

    let unplaced = plan("");
    assert!(unplaced.contains("integration edge has no `place`"), "{unplaced}");
    assert!(warnings(cluster.dir()).contains("has no `place`"));

    let placed = plan("place.ssh.host = '192.0.2.200'");
    assert!(placed.contains("203.0.113.9") && !placed.contains("`place`"), "{placed}");
}

/// Gives each node in a configuration a simulated machine of its own, named after its port.
fn spread(config: String) -> String {
    let mut parts = config.split("127.0.0.1:");
    let start = parts.next().unwrap().to_owned();
    parts.fold(start, |config, rest| {
        let port: u16 = rest.split('"').next().unwrap().parse().unwrap();
        format!("{config}192.0.2.{}:{rest}", 1 + port % 100)
    })
}
