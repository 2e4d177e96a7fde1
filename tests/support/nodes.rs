//! The nodes of a cluster as children of the test, which can configure, kill and restart them.

use crate::os::thread;
use crate::os::{Child, Stdio};
use crate::support::command::{output, wait_for_exit, watchfire};
use crate::support::queries::{all_status, items};
use crate::support::wait::{settle_all, until};
use node_config::{NodeConfigTemplate, OperatorConfig};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::Mutex;

/// The nodes of [`Layout::THREE_REGIONS`], in the order of their ports.
pub const NODE_NAMES: [&str; 3] = ["eu-1", "us-1", "ap-1"];

/// The directory in which commands look for a cluster by default.
const FOLDER: &str = "watchfire-cluster";

/// The shape of a cluster. Its first three nodes vote, or the first one if there are fewer.
#[derive(Clone, Copy, Debug)]
pub struct Layout {
    pub regions: &'static [&'static str],
    pub nodes_per_region: usize,
    /// The timing profile of Raft.
    pub profile: &'static str,
    /// The simulated round trip between regions.
    pub wan_ms: u64,
}

impl Layout {
    /// The profile is not `lan`, with which a busy machine causes elections.
    pub const THREE_REGIONS: Self =
        Self { regions: &["eu", "us", "ap"], nodes_per_region: 1, profile: "wan80", wan_ms: 0 };

    pub const fn one_region(nodes: usize) -> Self {
        Self { regions: &["eu"], nodes_per_region: nodes, ..Self::THREE_REGIONS }
    }
}

/// A cluster's node processes. Dropping it kills them and waits until they have exited.
pub struct NodeProcesses {
    dir: PathBuf,
    names: Vec<String>,
    voters: usize,
    env: BTreeMap<String, String>,
    running: Mutex<BTreeMap<String, Child>>,
}

impl NodeProcesses {
    /// Starts a new cluster in `dir`, and waits until it has settled.
    pub fn launch(dir: &Path, port: u16, layout: Layout) -> Self {
        let nodes = Self::create(dir, port, layout);
        nodes.found_cluster();
        nodes
    }

    /// Writes the files of a new cluster, with the names that `up` uses.
    pub fn create(dir: &Path, port: u16, layout: Layout) -> Self {
        let numbers = 1..=layout.nodes_per_region;
        let members: Vec<(&str, String)> = numbers
            .flat_map(|n| {
                layout.regions.iter().map(move |region| (*region, format!("{region}-{n}")))
            })
            .collect();
        let addresses: Vec<String> =
            (port..).take(members.len()).map(|port| format!("127.0.0.1:{port}")).collect();
        let voters = if members.len() < 3 { 1 } else { 3 };

        let folder = dir.join(FOLDER);
        output(dir, &["ca", "init", "dev", "--folder", FOLDER]);
        output(dir, &["ca", "issue", "operator", "--operator", "--folder", FOLDER]);
        let operator = OperatorConfig::text(&addresses, "operator");
        fs::write(folder.join("operator.toml"), operator).unwrap();

        for (index, (region, name)) in members.iter().enumerate() {
            output(
                dir,
                &["ca", "issue", name, "--region", region, "--for", "365d", "--folder", FOLDER],
            );
            let listen = &addresses[index];
            let config = NodeConfigTemplate {
                cluster: "dev".into(),
                region: (*region).into(),
                name: name.clone(),
                listen: listen.clone(),
                advertise: None,
                data: name.into(),
                seeds: addresses[..voters].iter().filter(|seed| *seed != listen).cloned().collect(),
                votes: index < voters,
                profile: layout.profile.into(),
                wan_ms: layout.wan_ms,
            };
            fs::write(folder.join(format!("{name}.toml")), config.text()).unwrap();
        }

        Self {
            dir: dir.to_owned(),
            names: members.into_iter().map(|(_, name)| name).collect(),
            voters,
            env: BTreeMap::new(),
            running: Mutex::default(),
        }
    }

    /// Starts all nodes for the first time, and waits until the cluster has settled.
    pub fn found_cluster(&self) {
        self.spawn(&self.names[0], &["--found"]);
        for name in &self.names[1..] {
            self.start(name);
        }

        // `cluster wait` knows only the nodes that have joined.
        for name in &self.names {
            until(&format!("{name} has joined"), || {
                let log = self.log(name);
                assert!(self.is_running(name), "{name} exited: {log}");
                log.contains("ready: ").then_some(())
            });
        }
        settle_all(&self.dir);

        let status = all_status(&self.dir);
        assert_eq!(items(&status[&self.names[0]]["voters"]).count(), self.voters, "{status}");
    }

    pub fn dir(&self) -> &Path {
        &self.dir
    }

    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// Appends to the configuration of a node, for its next start.
    pub fn configure(&self, name: &str, tables: &str) {
        self.edit_config(name, |config| config + tables);
    }

    pub fn configure_all(&self, tables: &str) {
        self.edit_all_configs(|config| config + tables);
    }

    pub fn edit_config(&self, name: &str, edit: impl FnOnce(String) -> String) {
        let path = self.dir.join(format!("{FOLDER}/{name}.toml"));
        fs::write(&path, edit(fs::read_to_string(&path).unwrap())).unwrap();
    }

    pub fn edit_all_configs(&self, edit: impl Fn(String) -> String) {
        for name in &self.names {
            self.edit_config(name, &edit);
        }
    }

    /// Sets an environment variable for the nodes that start from now on.
    pub fn set_env(&mut self, variable: &str, value: &str) {
        self.env.insert(variable.into(), value.into());
    }

    /// Returns the data directory of a node.
    pub fn data(&self, name: &str) -> PathBuf {
        self.dir.join(FOLDER).join(name)
    }

    fn log_path(&self, name: &str) -> PathBuf {
        self.dir.join(format!("{FOLDER}/{name}.log"))
    }

    /// Returns the output of all runs of a node.
    pub fn log(&self, name: &str) -> String {
        fs::read_to_string(self.log_path(name)).unwrap()
    }

    /// Starts a node without waiting for it.
    pub fn start(&self, name: &str) {
        self.spawn(name, &[]);
    }

    fn spawn(&self, name: &str, options: &[&str]) {
        let log = File::options().create(true).append(true).open(self.log_path(name)).unwrap();
        // With `--while-stdin`, the node also ends if the test process is killed.
        let child = watchfire(&self.dir)
            .args(["node", "--while-stdin", "--log-format", "json", "--config"])
            .arg(format!("{FOLDER}/{name}.toml"))
            .args(options)
            .envs(&self.env)
            .stdin(Stdio::piped())
            .stdout(log.try_clone().unwrap())
            .stderr(log)
            .spawn()
            .unwrap();
        self.running.lock().unwrap().insert(name.to_owned(), child);
    }

    fn is_running(&self, name: &str) -> bool {
        let mut running = self.running.lock().unwrap();
        running.get_mut(name).is_some_and(|child| child.try_wait().unwrap().is_none())
    }

    fn take(&self, name: &str) -> Child {
        let child = self.running.lock().unwrap().remove(name);
        child.unwrap_or_else(|| panic!("{name} was not started"))
    }

    /// Kills a node with SIGKILL, and waits until it has exited.
    pub fn kill(&self, name: &str) {
        assert!(self.is_running(name), "{name} had already exited: {}", self.log(name));
        let mut child = self.take(name);
        child.kill().unwrap();
        child.wait().unwrap();
    }

    /// Sends the named signal to a node.
    pub fn signal(&self, name: &str, signal: &str) {
        crate::os::signal(&self.running.lock().unwrap()[name], signal);
    }

    /// Kills a node and starts it again, without waiting for it.
    pub fn restart(&self, name: &str) {
        self.kill(name);
        self.start(name);
    }

    /// Waits until a node exits by itself, and returns its exit code.
    pub fn wait_for_exit(&self, name: &str) -> Option<i32> {
        wait_for_exit(self.take(name)).status.code()
    }
}

impl Drop for NodeProcesses {
    fn drop(&mut self) {
        let running = self.running.get_mut().unwrap_or_else(std::sync::PoisonError::into_inner);
        for child in running.values_mut() {
            let _exited = child.kill();
        }
        for child in running.values_mut() {
            let _ = child.wait();
        }

        if thread::panicking() {
            for name in &self.names {
                let log = fs::read_to_string(self.log_path(name)).unwrap_or_default();
                let lines: Vec<&str> = log.lines().collect();
                let last = &lines[lines.len().saturating_sub(15)..];
                eprintln!("the end of the log of {name}:\n{}", last.join("\n"));
            }
        }
    }
}
