//! Tests the backup of a server that keeps running.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::nodes::Layout;
use crate::support::queries::{entities, findings};
use crate::support::wait::until;
use serde_json::Value;
use std::fs;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::Duration;

const NODE: &str = "eu-1";
const CONFIG: &str = "--config watchfire-cluster/eu-1.toml";

/// Ends the load if the backups hang.
const MAX_RECORDS: u64 = 20_000;

/// Replaces the server with one that starts from `backup`, after the loss of all its disks.
fn restore(cluster: &Cluster, backup: &str) {
    cluster.nodes.kill(NODE);
    for disk in [NODE, "second-disk"] {
        fs::remove_dir_all(cluster.nodes.data(disk)).unwrap();
    }
    cluster.run(&format!("backup restore {CONFIG} --from {backup}"));
    cluster.nodes.start(NODE);
}

/// Returns the numbers of findings and of archived records, once the server answers in full.
fn counts(cluster: &Cluster) -> (u64, u64) {
    let answer = |arguments: &[&str]| {
        let output = run(cluster.dir(), &[arguments, &["--output", "json"]].concat());
        let is_complete = output.status.success();
        is_complete.then(|| serde_json::from_str::<Value>(&text(&output.stdout)).unwrap())
    };
    let findings = until("the findings", || answer(&["findings", "list", "--limit", "1"]));
    let records = until("a complete search", || answer(&["search", "* | count"]));
    (findings["known"].as_u64().unwrap(), records["matched"].as_u64().unwrap())
}

/// Takes backups while records arrive, each of which is a finding. Returns how many of them each
/// backup may hold: at least those acknowledged before it began, and at most those sent until its
/// end.
fn back_up_under_load(cluster: &Cluster, backups: usize) -> Vec<RangeInclusive<u64>> {
    let acknowledged = AtomicU64::new(0);
    thread::scope(|scope| {
        let backups = scope.spawn(|| {
            let back_up = |number| {
                let before = acknowledged.load(Ordering::SeqCst);
                cluster.run(&format!("backup create {CONFIG} --out backup-{number}"));
                before..=acknowledged.load(Ordering::SeqCst) + 1
            };
            (0..backups).map(back_up).collect()
        });

        for number in (1..=MAX_RECORDS).take_while(|_| !backups.is_finished()) {
            cluster.attack(&format!("host-{number}"));
            acknowledged.store(number, Ordering::SeqCst);
            thread::sleep(Duration::from_millis(20));
        }
        backups.join().unwrap()
    })
}

#[test]
fn twenty_backups_under_load_restore_all_that_was_acknowledged() {
    // Journals become segments during every backup.
    let cluster = Cluster::start_in(Layout::one_region(1), |nodes| {
        nodes.configure_all("[archive]\npath = \"second-disk\"\nseal_secs = 1\n");
    });

    let expected = back_up_under_load(&cluster, 20);

    let staging = cluster.nodes.data(NODE).join("backup-staging");
    until("the node deletes its copies", || (!staging.exists()).then_some(()));
    assert!(expected[19].start() > expected[0].end(), "there was no load: {expected:?}");
    for (number, expected) in expected.iter().enumerate() {
        restore(&cluster, &format!("backup-{number}"));
        let (findings, records) = until("the findings are loaded", || {
            Some(counts(&cluster)).filter(|(findings, _)| findings >= expected.start())
        });
        assert!(expected.contains(&findings), "backup {number}: {findings} not in {expected:?}");
        assert!(expected.contains(&records), "backup {number}: {records} not in {expected:?}");
    }

    // The restored server goes on detecting.
    cluster.wait_ready(0);
    cluster.attack("restored");
    cluster.settle();
    let found = findings(cluster.dir(), &["--entity", "restored"]);
    assert_eq!(entities(&found), ["restored"]);
}
