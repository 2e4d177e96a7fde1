//! Tests that background closes by itself, and stays readable, searchable and erasable.

use crate::noise::{break_in, guesses, send};
use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::command::run;
use crate::support::files::{decrypt, master_keys};
use crate::support::nodes::NodeProcesses;
use crate::support::queries::{all_status, items};
use crate::support::scenarios::ingest::Site;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::path::Path;
use std::time::Duration;

const SOURCES: u64 = 5;

/// Starts a cluster, and waits until the last 30 seconds are in one hour, and so in one finding.
fn start(configure: impl FnOnce(&mut NodeProcesses)) -> Site {
    let site = Site::start_with(configure);
    sleep(Duration::from_secs(30));
    site
}

/// Returns the failed guessing of some sources in the network `45.NETWORK.0.0/16` against a host.
fn background(network: u8, host: &str) -> String {
    (0..SOURCES)
        .map(|source| guesses(&format!("45.{network}.{source}.9"), "root", host, 30))
        .collect()
}

/// Waits until each node has this many findings in memory.
#[track_caller]
fn expect_in_memory(cluster: &Cluster, count: u64) {
    until(&format!("each node holds {count} findings"), || {
        let status = all_status(cluster.dir());
        let has_count = |name: &String| status[name]["threats"]["records"] == count;
        cluster.nodes.names().iter().all(has_count).then_some(())
    });
    cluster.settle();
}

fn incidents(cluster: &Cluster, node: u16, query: &str) -> Vec<Value> {
    items(&cluster.get(node, &format!("/api/v1/incidents?{query}"))).cloned().collect()
}

/// Starts a cluster whose only incident, the background of `gate1`, has settled. Returns its ID.
fn start_settled() -> (Site, String) {
    let site = start(|_| {});
    send(&site, &background(1, "gate1"));
    expect_in_memory(&site.cluster, SOURCES);
    let id = incidents(&site.cluster, 0, "")[0]["id"].as_str().unwrap().to_owned();

    site.cluster.run("cluster flag background-quiet 10s");
    expect_in_memory(&site.cluster, 0);
    (site, id)
}

#[test]
fn only_untouched_background_settles() {
    let site = start(|_| {});
    let cluster = &site.cluster;
    send(&site, &(background(1, "gate1") + &background(2, "gate2") + &break_in()));
    cluster.settle();
    let touched = &incidents(cluster, 0, "q=gate2")[0]["id"];
    let comment = format!("POST /api/v1/incidents/{}/comments", touched.as_str().unwrap());
    assert_eq!(cluster.request(2, &comment, &json!({ "text": "watching" })).0, 201);
    let ann = cluster.sign_in(1, "ann", "analyst");
    ann.wait_for("/threats", "10 findings of background");
    ann.wait_for("/threats", "<h1>1 open finding");
    assert!(!run(cluster.dir(), &["cluster", "flag", "background-quiet", "soon"]).status.success());

    cluster.run("cluster flag background-quiet 10s");

    expect_in_memory(cluster, SOURCES + 1);
    for node in 0..3 {
        let open = incidents(cluster, node, "");
        assert_eq!((open.len(), &open[1]["id"]), (2, touched));
        let [closed] = &incidents(cluster, node, "status=closed")[..] else { panic!() };
        assert_eq!((&closed["entity"], &closed["settled"]), (&json!("gate1"), &json!(true)));
    }
}

#[test]
fn settled_incident_is_read_searched_and_reopened_after_a_restart() {
    let (site, id) = start_settled();
    let cluster = &site.cluster;
    cluster.nodes.names().iter().for_each(|name| cluster.nodes.restart(name));
    (0..3).for_each(|node| cluster.wait_ready(node));
    expect_in_memory(cluster, 0);

    let shown = cluster.json(&format!("incidents show {id} --output json"));
    assert_eq!(
        (&shown["status"], items(&shown["findings"]).count() as u64),
        (&json!("closed"), SOURCES)
    );
    assert_eq!(incidents(cluster, 1, "status=all&q=45.1.3.9")[0]["id"], *id);
    assert!(incidents(cluster, 1, "status=all&q=45.2.3.9").is_empty());
    let listed = |query: &str| {
        items(&cluster.get(2, &format!("/api/v1/findings?{query}"))["threats"]).count()
    };
    assert_eq!(
        ["", "q=user:root", "entity=45.1.3.", "limit=2", "open=true"].map(listed),
        [5, 5, 1, 2, 0]
    );

    let finding = shown["findings"][0].as_str().unwrap();
    assert!(cluster.run(&format!("findings show {}", &finding[..12])).contains("closed"));
    let ann = cluster.sign_in(1, "ann", "analyst");
    ann.wait_for(&format!("/incidents/{id}"), "Closed by itself");
    ann.wait_for(&format!("/threats/{finding}"), "Closed by itself");
    ann.wait_for("/threats?view=settled&q=45.1.3.9", "<h1>1 settled finding");

    let reopen = json!({ "status": "open" });
    assert_eq!(cluster.request(2, &format!("PATCH /api/v1/incidents/{id}"), &reopen).0, 200);
    expect_in_memory(cluster, SOURCES);

    // Other background settles meanwhile, but the reopened incident stays.
    send(&site, &background(2, "gate2"));
    until("it settles", || (incidents(cluster, 0, "status=closed").len() == 1).then_some(()));
    expect_in_memory(cluster, SOURCES);
    assert!((0..3).all(|node| incidents(cluster, node, "")[0]["id"] == *id));
}

#[test]
fn late_logon_reopens_a_settled_finding() {
    let (site, _) = start_settled();

    send(&site, &crate::noise::line(0, "gate1", "Accepted password for root from 45.1.3.9"));

    for node in 0..3 {
        until("only the break-in is open", || {
            let open = incidents(&site.cluster, node, "");
            (open.len() == 1 && open[0]["severity"] == "Critical").then_some(())
        });
    }
    site.cluster.settle();
}

#[test]
fn replaced_node_gets_settled_incidents() {
    let (site, id) = start_settled();
    let cluster = &site.cluster;
    cluster.nodes.kill("ap-1");
    std::fs::remove_dir_all(cluster.dir().join("watchfire-cluster/ap-1")).unwrap();
    until("the node is removed", || {
        run(cluster.dir(), &["cluster", "remove", "ap-1"]).status.success().then_some(())
    });

    cluster.nodes.start("ap-1");

    until("the new node has the incident", || {
        let shown = cluster.json(&format!("incidents show {id} --node ap-1 --output json"));
        (items(&shown["findings"]).count() as u64 == SOURCES).then_some(())
    });
    expect_in_memory(cluster, 0);
}

fn file_contains(path: &Path, text: &str) -> bool {
    let keys = master_keys(path.parent().unwrap());
    decrypt(path, &keys).windows(text.len()).any(|window| window == text.as_bytes())
}

#[test]
fn settled_findings_are_exported_and_erased() {
    let (site, id) = start_settled();
    let cluster = &site.cluster;
    let file = cluster.dir().join("watchfire-cluster/us-1/settled.redb");
    assert!(file_contains(&file, "45.1.3.9"));
    assert!(cluster.run("privacy export 45.1.3.9").contains(&id));

    cluster.run("privacy erase 45.1.3.9 --yes --force");

    expect_in_memory(cluster, 0);
    for node in 0..3 {
        let incident = cluster.get(node, &format!("/api/v1/incidents/{id}"));
        assert_eq!(items(&incident["findings"]).count() as u64, SOURCES - 1);
        assert!(!incident.to_string().contains("45.1.3.9"), "{incident}");
    }
    assert!(!file_contains(&file, "45.1.3.9"));
}
