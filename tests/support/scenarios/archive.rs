//! Nodes with an archive, and searches over it.

use crate::os::Output;
use crate::os::thread::sleep;
use crate::support::cluster::Cluster;
use crate::support::command::{output, run};
use crate::support::logs::{failure, sshd};
use crate::support::nodes::Layout;
use crate::support::queries::warnings;
use crate::support::wait::settle_all;
use crate::support::wait::until;
use serde_json::Value;
use std::path::{Path, PathBuf};
use std::time::Duration;

pub const SUSPEND_WRITER: &str = "actors suspend eu-1 node/edge/archive/writer";
pub const RESUME_WRITER: &str = "actors resume eu-1 node/edge/archive/writer";

/// Has records published while the only node's archive cannot store them, and then kills the node.
/// Only a source that has stayed at its position delivers them again.
pub fn lose_unwritten(cluster: &Cluster, publish: impl FnOnce()) {
    cluster.run(SUSPEND_WRITER);
    publish();
    until("the write times out", || {
        warnings(cluster.dir()).contains("writer is stopped").then_some(())
    });

    // An acknowledgement would be committed within this time.
    sleep(Duration::from_secs(3));
    cluster.nodes.restart("eu-1");
    cluster.settle();
}

/// Starts `count` nodes in one region, whose configurations end with `tables`.
pub fn start_region(count: usize, tables: &str) -> Cluster {
    Cluster::start_in(Layout::one_region(count), |nodes| nodes.configure_all(tables))
}

/// Returns the files with this extension in a node's archive.
pub fn files(dir: &Path, node: &str, extension: &str) -> Vec<PathBuf> {
    let all = std::fs::read_dir(dir.join(format!("watchfire-cluster/{node}/archive")));
    let paths = all.into_iter().flatten().map(|entry| entry.unwrap().path());
    paths.filter(|path| path.extension().is_some_and(|it| it == extension)).collect()
}

/// Runs a search with JSON output, for 100 events unless it has its own limit.
fn run_search(dir: &Path, query: &str, more: &[&str]) -> Output {
    let has_limit =
        query.contains("| head") || more.iter().any(|argument| argument.starts_with("--limit"));
    let limit: &[&str] = if has_limit { &[] } else { &["--limit=100"] };
    run(dir, &[&["search", query, "--output", "json"], limit, more].concat())
}

/// Returns the result of a search, whose exit code must tell whether it has gaps.
pub fn search(dir: &Path, query: &str, more: &[&str]) -> Value {
    let output = run_search(dir, query, more);
    let found: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let has_gaps = found["missing"].as_array().is_some_and(|gaps| !gaps.is_empty());
    assert_eq!(output.status.code(), Some(if has_gaps { 5 } else { 0 }), "{query}: {output:?}");
    found
}

/// Checks that the archive has this many records once the cluster has settled. It may have lost
/// others.
#[track_caller]
pub fn assert_records(dir: &Path, count: u64) {
    settle_all(dir);
    assert_eq!(output(dir, &["search", "* | count", "--allow-incomplete"]), format!("{count}\n"));
}

pub fn send_attack(cluster: &Cluster) {
    let guesses: String = (0..60).map(|secs| failure(secs, "45.2.0.3")).collect();
    let others = sshd(70, "db1", "Accepted publickey for <b>ann from 45.2.0.3")
        + &sshd(7_200, "db1", "Accepted publickey for ben from 45.2.0.3");
    std::fs::write(cluster.dir().join("auth.log"), guesses + &others).unwrap();
    cluster.run("send auth.log");
    assert_records(cluster.dir(), 62);
}

/// Returns the result of a search once it lacks nothing.
pub fn complete_search(dir: &Path, query: &str, more: &[&str]) -> Value {
    until("every node answers the search", || {
        let output = run_search(dir, query, more);
        let found: Value = serde_json::from_slice(&output.stdout).ok()?;
        found["missing"].as_array()?.is_empty().then_some(found)
    })
}
