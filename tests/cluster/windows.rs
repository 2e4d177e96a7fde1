//! Tests the detection of hosts and accounts that exceed their baselines.

use crate::os::tempdir;
use crate::support::cluster::Cluster;
use crate::support::command::{json, output};
use crate::support::http::{loss_count, metrics};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{findings, site_owner};
use crate::support::scenarios::windows::{assert_verified, write};
use crate::support::wait::{settle, settle_all, until, wait_for_model};
use std::ops::Range;
use tokio::time::Instant;

#[test]
fn voters_are_supervised_and_their_loss_is_reported() {
    let cluster = Cluster::start();
    let send = |hours: Range<i64>| {
        let name = format!("{}.log", hours.start);
        write(cluster.dir(), &name, hours);
        cluster.run(&format!("send {name} --site eu"));
        let all = findings(cluster.dir(), &["--node", "eu-1"]);
        all.iter().filter(|it| it["class"] == "exfiltration").count()
    };
    let stop = |voter: &str| {
        cluster.run(&format!("actors stop eu-1 node/detection/detectors/{voter}"));
        wait_for_model(&cluster, 0, voter, "down");
    };
    wait_for_model(&cluster, 0, "pca", "untrained");
    assert_eq!(send(0..30), 0);
    wait_for_model(&cluster, 0, "pca", "available");
    stop("window_forest");
    assert_eq!(send(30..36), 1, "two voters are enough");
    stop("pca");
    assert_eq!(send(36..60), 1, "one is not");
    assert!(loss_count(&metrics(cluster.port, &cluster.auth), "window_unscored") >= Some(1.0));
    cluster.run("cluster ml off --model mixture");
    wait_for_model(&cluster, 0, "mixture", "disabled");
}

#[test]
fn cluster_keeps_the_baselines_when_the_owner_dies_and_learns_from_a_label() {
    let temp = tempdir();
    let dir = &temp.path().canonicalize().unwrap();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::one_region(3));
    let send = |hours: Range<i64>| {
        let name = format!("{}.log", hours.start);
        write(dir, &name, hours);
        output(dir, &["send", &name, "--site", "eu"]);
    };
    let owner = || site_owner(dir, "eu");
    let uploads = || {
        let all = findings(dir, &["--node", &owner()]).into_iter();
        all.filter(|it| it["class"] == "exfiltration").collect::<Vec<_>>()
    };
    send(0..30);
    let (first, sent_at) = (owner(), Instant::now());
    until("a checkpoint has reached its replica", || {
        let status = json(dir, &["region", "status", "--output", "json"]);
        let age = status["regions"]["eu"]["nodes"][&first]["checkpoint_sent_ms"].as_u64()?;
        (u128::from(age) < sent_at.elapsed().as_millis()).then_some(())
    });
    nodes.kill(&first);
    send(30..36);
    nodes.start(&first);
    settle_all(dir);
    let id = uploads()[0]["id"].as_str().unwrap().to_owned();
    assert_verified(dir, &id);

    output(dir, &["label", &id, "fp"]);
    settle(dir);
    send(36..60);
    assert_eq!(uploads().len(), 1);
}
