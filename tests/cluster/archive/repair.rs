//! Tests that the archive restores its copies, and names what it has lost.

use crate::support::cluster::Cluster;
use crate::support::command::try_run;
use crate::support::logs::failure;
use crate::support::queries::{all_status, items, warnings};
use crate::support::scenarios::archive::{assert_records, files, search, start_region};
use crate::support::wait::until;
use std::fs;

const QUICK_SEALING: &str = "[archive]\nseal_secs = 1\n";

/// Sends 50 records to a node, for the site of its region.
fn send(cluster: &Cluster, node: &str) {
    let log: String = (0..50).map(|secs| failure(secs, "203.0.113.9")).collect();
    fs::write(cluster.dir().join(node), log).unwrap();
    cluster.run(&format!("send {node} --to {node} --source {node}"));
}

fn holders(cluster: &Cluster) -> Vec<String> {
    let mut nodes = cluster.nodes.names().to_vec();
    nodes.retain(|node| !files(cluster.dir(), node, "parquet").is_empty());
    nodes
}

fn wait_for_two_copies(cluster: &Cluster) -> Vec<String> {
    until("two nodes have the segment", || Some(holders(cluster)).filter(|nodes| nodes.len() >= 2))
}

fn replace_disk(cluster: &Cluster, node: &str) {
    cluster.nodes.kill(node);
    fs::remove_dir_all(cluster.dir().join("watchfire-cluster").join(node)).unwrap();
    until("the node is removed", || {
        let _outcome = try_run(cluster.dir(), &["cluster", "remove", node]);
        (!cluster.run("cluster members").contains(node)).then_some(())
    });
    cluster.nodes.start(node);
    until("the node votes again", || {
        (all_status(cluster.dir())[node]["role"] == "follower").then_some(())
    });
    cluster.settle_all();
}

#[test]
fn records_survive_the_replacement_of_both_holders() {
    let cluster = start_region(3, QUICK_SEALING);
    send(&cluster, "eu-2");

    for node in wait_for_two_copies(&cluster) {
        replace_disk(&cluster, &node);
        wait_for_two_copies(&cluster);
        assert_records(cluster.dir(), 50);
    }
}

#[test]
fn lone_node_copies_only_what_may_leave_and_the_rest_is_named_when_lost() {
    let cluster = Cluster::start_with(|nodes| nodes.configure_all(QUICK_SEALING));
    let dir = cluster.dir();
    cluster.run("site set us --failover none");
    cluster.settle();
    send(&cluster, "us-1");
    send(&cluster, "ap-1");
    until("only the records of `us` lack a copy", || {
        let status = all_status(dir);
        let uncopied = |node: &str| status[node]["archive_records_without_copy"].as_u64();
        let inventory = fs::read_to_string(files(dir, "eu-1", "v1").first()?).ok()?;
        let is_known = inventory.contains(r#""origin":"us-1""#);
        (is_known && (uncopied("us-1")?, uncopied("ap-1")?) == (50, 0)).then_some(())
    });

    replace_disk(&cluster, "us-1");

    let found = search(dir, "*", &["--until", "2026-01-06T00:00:00Z"]);
    let gaps: Vec<_> = items(&found["missing"]).map(|gap| [&gap["node"], &gap["to"]]).collect();
    assert_eq!(gaps.len(), 2, "{found}");
    assert!(gaps.iter().any(|gap| *gap == ["us-1", "2026-01-05T08:00:49Z"]), "{found}");
    // Nobody knows the times of the records that the node received after its last listing.
    assert!(items(&found["missing"]).any(|gap| gap["from"].is_null()), "{found}");
    assert_eq!(found["matched"], 50);
    until("the loss is counted", || warnings(dir).contains("last copy: 50").then_some(()));
}
