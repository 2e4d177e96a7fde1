//! The nodes of a cluster as children of the test, which can kill and restart them.

use crate::support::command::{run, signal, watchfire};
use crate::support::queries::leader;
use crate::support::up::TestCluster;
use crate::support::wait::until;
use admin::operator;
use domain::entropy::Rng;
use node::bootstrap::{ControlRequest, ControlResponse, call_leader};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::time::Duration;

/// Time that the cluster may take to accept writes again after its nodes restart.
pub const RECOVERY_TIMEOUT: Duration = Duration::from_secs(60);

pub const NODE_NAMES: [&str; 3] = ["eu-1", "us-1", "ap-1"];

/// A cluster's node processes, which exit when this is dropped.
pub struct NodeProcesses {
    dir: PathBuf,
    running: BTreeMap<String, Child>,
    names: Vec<String>,
}

impl NodeProcesses {
    /// Stops an `up` cluster and restarts its nodes as children of the test.
    pub fn take_over(mut up: TestCluster, dir: &Path) -> Self {
        signal(&up.child, "TERM");
        up.child.wait().unwrap();
        let all = std::fs::read_dir(dir.join("watchfire-cluster")).unwrap();
        let files = all.map(|entry| entry.unwrap().file_name().into_string().unwrap());
        let name = |file: String| file.strip_suffix(".log").map(str::to_owned);
        let names: Vec<String> = files.filter_map(name).collect();
        let mut nodes = Self { dir: dir.to_owned(), running: BTreeMap::new(), names };
        for name in nodes.names.clone() {
            nodes.start(&name);
        }
        until("a leader is elected", || leader(dir));
        nodes
    }

    pub fn names(&self) -> &[String] {
        &self.names
    }

    pub fn start(&mut self, name: &str) {
        let log = std::fs::File::options()
            .append(true)
            .open(self.dir.join(format!("watchfire-cluster/{name}.log")))
            .unwrap();
        let child = watchfire(&self.dir)
            .args(["node", "--while-stdin", "--log-format", "json", "--config"])
            .arg(format!("watchfire-cluster/{name}.toml"))
            .stdin(Stdio::piped())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap();
        self.running.insert(name.to_owned(), child);
    }

    pub fn kill(&mut self, name: &str) {
        let mut child = self.running.remove(name).unwrap();
        assert!(child.try_wait().unwrap().is_none(), "{name} had already exited: see its log");
        child.kill().unwrap();
        child.wait().unwrap();
    }

    /// Waits until a node exits by itself, and returns its exit code.
    pub fn wait_for_exit(&mut self, name: &str) -> Option<i32> {
        let mut child = self.running.remove(name).unwrap();
        until("the node exits", || child.try_wait().unwrap()).code()
    }

    /// Picks the nodes to kill: all of them, the leader (any node if there is none), or up to three
    /// at random.
    pub fn victims(&self, rng: &mut Rng) -> BTreeSet<String> {
        match rng.below(6) {
            0 => self.names.iter().cloned().collect(),
            1 | 2 => {
                let leader = leader(&self.dir);
                BTreeSet::from([leader.unwrap_or_else(|| self.any(rng))])
            }
            _ => (0..=rng.below(3)).map(|_| self.any(rng)).collect(),
        }
    }

    pub fn any(&self, rng: &mut Rng) -> String {
        self.names[rng.below(self.names.len())].clone()
    }

    /// Waits until all nodes have the same log, and returns the flags.
    pub fn settle(&self) -> BTreeMap<String, String> {
        until("all logs are equal", || {
            let output = run(&self.dir, &["cluster", "status", "--output", "json"]);
            let all: Value = serde_json::from_slice(&output.stdout).ok()?;
            let nodes = all.as_object()?;
            let digests: BTreeSet<&str> =
                nodes.values().map(|n| n["digest"].as_str().unwrap_or_default()).collect();
            let complete = nodes.len() == self.names.len() && !digests.contains("");
            (complete && digests.len() == 1).then_some(())
        });
        let (links, addresses) =
            operator(&self.dir.join("watchfire-cluster/operator.toml")).unwrap();
        let runtime = tokio::runtime::Runtime::new().unwrap();
        let request = ControlRequest::Flags { linearizable: true };
        let response = runtime
            .block_on(async { call_leader(&links, &addresses, &request, RECOVERY_TIMEOUT).await });
        let Ok(ControlResponse::Flags(_, flags)) = response else {
            panic!("no flags: {response:?}")
        };
        flags
    }
}
