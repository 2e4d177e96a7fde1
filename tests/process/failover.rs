//! Tests the product's main path on a real cluster of three nodes.

use crate::support::cluster::Cluster;
use crate::support::logs::{failure, log_cleared};
use crate::support::nodes::NODE_NAMES;
use crate::support::queries::{incident_id, items, site_owner};
use serde_json::{Value, json};

const ATTACKER: &str = "203.0.113.9";

fn send_to_eu(cluster: &Cluster, name: &str, log: &str) {
    std::fs::write(cluster.dir().join(name), log).unwrap();
    cluster.run(&format!("send {name} --site eu"));
}

fn incidents_on(cluster: &Cluster, node: &str) -> Vec<Value> {
    let listed = cluster.json(&format!("incidents list --output json --node {node}"));
    items(&listed).cloned().collect()
}

#[test]
fn cluster_ingests_fails_over_and_shows_an_incident() {
    let cluster = Cluster::start();
    let dir = cluster.dir();

    let guesses: String = (0..40).map(|secs| failure(secs, ATTACKER)).collect();
    send_to_eu(&cluster, "auth.log", &guesses);
    let incident = incident_id(&cluster, ATTACKER);
    assert_eq!(site_owner(dir, "eu"), "eu-1");

    // As the founder, it usually leads too.
    cluster.nodes.kill("eu-1");
    assert_ne!(site_owner(dir, "eu"), "eu-1");
    let cleared = log_cleared("pc1.corp", "2026-01-05T10:00:00Z");
    send_to_eu(&cluster, "windows.json", &format!("{cleared}\n"));
    let close = json!({ "status": "closed", "reason": "true_positive" });
    let (status, body) = cluster.request(1, &format!("PATCH /api/v1/incidents/{incident}"), &close);
    assert_eq!(status, 200, "{body}");

    cluster.nodes.start("eu-1");
    cluster.settle_all();
    for node in NODE_NAMES {
        let open = incidents_on(&cluster, node);
        assert_eq!(open.len(), 1, "{node}: {open:?}");
        assert_eq!(open[0]["entity"], "pc1.corp", "{node}");
    }
    let shown = cluster.run(&format!("incidents show {incident}"));
    assert!(shown.contains(ATTACKER) && shown.contains("closed"), "{shown}");
}
