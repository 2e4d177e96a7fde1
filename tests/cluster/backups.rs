//! Tests what a backup of a stopped node contains, and what it refuses.

use crate::support::cluster::Cluster;
use crate::support::command::{run, text};
use crate::support::files::corrupt;
use crate::support::logs::log_cleared;
use crate::support::nodes::Layout;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::fs;
use std::path::PathBuf;

const NODE: &str = "eu-1";

/// Starts a server whose archive is on another disk, with one record for each of two tenants.
fn server() -> Cluster {
    let cluster = Cluster::start_in(Layout::one_region(1), |nodes| {
        nodes.configure_all("[archive]\npath = \"second-disk\"\nseal_secs = 1\n");
    });
    cluster.run("tenants add acme");
    cluster.settle();
    let record = log_cleared("of-acme", "2026-12-22T05:00:00Z").to_string();
    fs::write(cluster.dir().join("acme.json"), record + "\n").unwrap();
    cluster.run("--tenant acme send acme.json");
    cluster.attack("of-provider");
    until("the record is in a segment", || segments(&cluster).pop());
    cluster.settle();
    cluster
}

fn archive(cluster: &Cluster) -> PathBuf {
    cluster.nodes.data("second-disk")
}

fn segments(cluster: &Cluster) -> Vec<PathBuf> {
    let files = fs::read_dir(archive(cluster)).unwrap().map(|entry| entry.unwrap().path());
    files.filter(|path| path.extension().is_some_and(|extension| extension == "parquet")).collect()
}

/// Runs a subcommand of `backup`, and returns its exit code and its errors.
fn backup(cluster: &Cluster, arguments: &str) -> (i32, String) {
    let line = format!("backup {arguments} --config watchfire-cluster/{NODE}.toml");
    let output = run(cluster.dir(), &line.split(' ').collect::<Vec<_>>());
    (output.status.code().unwrap(), text(&output.stderr))
}

#[track_caller]
fn assert_exits(cluster: &Cluster, arguments: &str, expected: i32, message: &str) {
    let (code, errors) = backup(cluster, arguments);
    assert!(code == expected && errors.contains(message), "{arguments}: {code}: {errors}");
}

fn lose_data(cluster: &Cluster) {
    fs::remove_dir_all(cluster.nodes.data(NODE)).unwrap();
}

fn start(cluster: &Cluster) {
    cluster.nodes.start(NODE);
    cluster.wait_ready(0);
    cluster.settle_all();
}

fn count(cluster: &Cluster, options: &str) -> Value {
    cluster.json(&format!("{options}search *|count --output json"))
}

#[test]
fn archive_on_another_disk_is_restored_for_all_tenants() {
    let cluster = server();
    cluster.nodes.kill(NODE);
    fs::write(archive(&cluster).join("notes.txt"), "of another program").unwrap();
    assert_exits(&cluster, "create --out saved", 0, "");
    assert!(!cluster.dir().join("saved/data/archive/notes.txt").exists());

    lose_data(&cluster);
    fs::remove_dir_all(archive(&cluster)).unwrap();
    assert_exits(&cluster, "restore --from saved", 0, "");
    start(&cluster);

    assert_eq!(count(&cluster, "")["matched"], 1);
    until("the tenant's record", || {
        (count(&cluster, "--tenant acme ")["matched"] == 1).then_some(())
    });

    // An archive that survives the data disk keeps its newer records.
    cluster.attack("later");
    cluster.nodes.kill(NODE);
    lose_data(&cluster);
    assert_exits(&cluster, "restore --from saved", 0, "");
    start(&cluster);
    assert_eq!(count(&cluster, "")["matched"], 2);
}

#[test]
fn search_names_the_records_that_a_backup_left_out() {
    let cluster = server();
    let segment = segments(&cluster)[0].file_stem().unwrap().to_str().unwrap().to_owned();
    until("the inventory lists the segment", || {
        let inventory = fs::read_to_string(archive(&cluster).join("inventory.v1")).ok()?;
        inventory.contains(&segment).then_some(())
    });
    cluster.nodes.kill(NODE);
    assert_exits(&cluster, "create --out saved --without-archive", 0, "");

    lose_data(&cluster);
    fs::remove_dir_all(archive(&cluster)).unwrap();
    assert_exits(&cluster, "restore --from saved", 0, "");
    start(&cluster);

    let found = until("the search names the gap", || {
        Some(count(&cluster, "")).filter(|found| found.to_string().contains("lost"))
    });
    assert_eq!(found["matched"], 0, "{found}");
}

#[test]
fn damage_is_found_when_a_backup_is_made_and_when_it_is_restored() {
    let cluster = server();
    let at = |path: &str| cluster.dir().join(path);
    cluster.nodes.kill(NODE);
    assert_exits(&cluster, "create --out good", 0, "");
    assert_exits(&cluster, "create --out good", 1, "not empty");
    assert_exits(&cluster, "create --out watchfire-cluster/eu-1/new", 1, "inside the data");
    assert_exits(&cluster, "restore --from good", 1, "move it away");

    fs::write(&segments(&cluster)[0], "PAR1").unwrap();
    assert_exits(&cluster, "create --out partial", 5, ".parquet is damaged");
    assert_exits(&cluster, "create --out accepted --allow-incomplete", 0, ".parquet is damaged");

    fs::write(cluster.nodes.data(NODE).join("raft.journal"), "").unwrap();
    assert_exits(&cluster, "create --out bad", 1, "the control log");
    corrupt(&cluster.nodes.data(NODE).join("events.redb"));
    assert_exits(&cluster, "create --out bad", 1, "events.redb");
    assert_eq!(fs::read_dir(at("bad")).unwrap().count(), 0);

    lose_data(&cluster);
    corrupt(&at("good/data/events.redb"));
    assert_exits(&cluster, "restore --from good", 1, "checksum mismatch");

    // A database that was copied while it changed is corrupt although its hash is right.
    let mut manifest: Value =
        serde_json::from_slice(&fs::read(at("good/backup.json")).unwrap()).unwrap();
    let hash = blake3::hash(&fs::read(at("good/data/events.redb")).unwrap());
    manifest["files"]["events.redb"] = json!(hash.to_hex().as_str());
    fs::write(at("good/backup.json"), manifest.to_string()).unwrap();
    assert_exits(&cluster, "restore --from good", 1, "cannot start from this backup");
    assert_eq!(fs::read_dir(cluster.nodes.data(NODE)).unwrap().count(), 0);

    manifest["node"] = json!("us-1");
    fs::write(at("good/backup.json"), manifest.to_string()).unwrap();
    assert_exits(&cluster, "restore --from good", 1, "belongs to node us-1");
}
