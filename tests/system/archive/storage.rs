//! Tests the archive on a file system that fills up.

use crate::storage_faults::SmallDisk;
use crate::support::command::{ChildGuard, run, run_ok};
use crate::support::queries::{findings, warnings};
use crate::support::scenarios::archive::{assert_records, search, send_attack, start_region};
use crate::support::scenarios::archive_storage::guesses;
use crate::support::wait::{settle, until};
use std::fs;
use std::process::Stdio;

#[test]
fn full_disk_pauses_only_the_archive() {
    let region = start_region(1, "[archive]\npath = \"../small\"\n");
    let dir = &region.dir().to_owned();
    region.nodes.kill("eu-1");
    let disk = SmallDisk::mount(&dir.join("small"), "8m");
    let mut node = disk.inside(env!("CARGO_BIN_EXE_watchfire"));
    node.args(["node", "--config", "watchfire-cluster/eu-1.toml"]).stdout(Stdio::null());
    let _node = ChildGuard(node.spawn().unwrap());
    run_ok(disk.inside("dd").args(["if=/dev/zero", "of=small/fill", "bs=64k", "count=120"]));
    fs::write(dir.join("first.log"), guesses(0, 200)).unwrap();
    region.run("send first.log");
    settle(dir);
    assert!(!findings(dir, &[]).is_empty());
    assert!(warnings(dir).contains("free some space"));

    run_ok(disk.inside("rm").arg("small/fill"));
    fs::write(dir.join("second.log"), guesses(600, 50)).unwrap();
    region.run("send second.log");
    assert_records(dir, 50);
    let gap = &search(dir, "*", &[])["missing"][0];
    assert_eq!([&gap["from"], &gap["to"]], ["2026-01-05T08:00:00Z", "2026-01-05T08:03:19Z"]);
}

#[test]
fn gap_survives_a_restart_although_the_history_cannot_be_written() {
    let cluster = start_region(1, "");
    cluster.nodes.kill("eu-1");
    let archive = cluster.dir().join("small");
    let disk = SmallDisk::mount(&archive, "1m");
    let tables = format!("[archive]\npath = {:?}", disk.path_from_outside(&archive));
    cluster.nodes.configure("eu-1", &tables);
    cluster.nodes.start("eu-1");
    cluster.settle();
    send_attack(&cluster);

    fs::write(disk.path_from_outside(&archive).join("fill"), vec![1; 1 << 20]).unwrap_err();
    cluster.attack("web9");
    cluster.nodes.restart("eu-1");

    until("the search names the gap", || {
        let output = run(cluster.dir(), &["search", "*", "--output", "json"]);
        String::from_utf8_lossy(&output.stdout).contains("could not be archived").then_some(())
    });
}
