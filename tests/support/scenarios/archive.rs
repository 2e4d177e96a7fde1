//! Nodes with an archive, and searches over it.

use crate::support::cluster::Cluster;
use crate::support::command::{json, output, run};
use crate::support::logs::{failure, sshd};
use crate::support::nodes::NodeProcesses;
use crate::support::ports::reserve_ports;
use crate::support::up::TestCluster;
use crate::support::wait::until;
use serde_json::Value;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// The nodes of one region, which the test can kill.
pub struct Region {
    pub nodes: NodeProcesses,
    pub temp: TempDir,
    pub port: u16,
}

impl Region {
    /// Starts `count` nodes whose configurations end with `tables`.
    pub fn start(count: usize, tables: &str) -> Self {
        let (temp, port) = (tempfile::tempdir().unwrap(), reserve_ports());
        let up = TestCluster::start(
            temp.path(),
            port,
            &["--regions", "eu", "--nodes", &count.to_string()],
        );
        for node in 1..=count {
            let path = temp.path().join(format!("watchfire-cluster/eu-{node}.toml"));
            std::fs::write(&path, std::fs::read_to_string(&path).unwrap() + tables).unwrap();
        }
        let region = Self { nodes: NodeProcesses::take_over(up, temp.path()), temp, port };
        until("a quorum is up", || {
            run(region.dir(), &["cluster", "flag", "up", "1"]).status.success().then_some(())
        });
        region
    }

    pub fn dir(&self) -> &Path {
        self.temp.path()
    }

    pub fn run(&self, line: &str) -> String {
        output(self.dir(), &line.split(' ').collect::<Vec<_>>())
    }

    /// Returns the files with this extension in a node's archive.
    pub fn files(&self, node: &str, extension: &str) -> Vec<PathBuf> {
        files(self.dir(), node, extension)
    }
}

pub fn files(dir: &Path, node: &str, extension: &str) -> Vec<PathBuf> {
    let all = std::fs::read_dir(dir.join(format!("watchfire-cluster/{node}/archive")));
    let paths = all.into_iter().flatten().map(|entry| entry.unwrap().path());
    paths.filter(|path| path.extension().is_some_and(|it| it == extension)).collect()
}

pub fn search(dir: &Path, query: &str, more: &[&str]) -> Value {
    json(dir, &[&["search", query, "--output", "json"], more].concat())
}

/// Waits until the archive has this many records. A slow disk does not delay an acknowledgement.
pub fn wait_for_records(dir: &Path, count: u64) {
    until(&format!("the archive has {count} records"), || {
        let printed = run(dir, &["search", "* | count"]).stdout;
        (printed == format!("{count}\n").as_bytes()).then_some(())
    });
}

pub fn send_attack(cluster: &Cluster) {
    let guesses: String = (0..60).map(|secs| failure(secs, "45.2.0.3")).collect();
    let others = sshd(70, "db1", "Accepted publickey for <b>ann from 45.2.0.3")
        + &sshd(7_200, "db1", "Accepted publickey for ben from 45.2.0.3");
    std::fs::write(cluster.dir().join("auth.log"), guesses + &others).unwrap();
    cluster.run("send auth.log");
    wait_for_records(cluster.dir(), 62);
}
