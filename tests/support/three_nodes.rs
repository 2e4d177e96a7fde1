//! Three nodes that are set up as an operator would, with a shim that injects faults.

use crate::os::compile_shim;
use crate::os::signal;
use crate::os::tempdir;
use crate::os::{Child, Command, Stdio};
use crate::support::command::{run_ok, try_run, watchfire};
use crate::support::nodes::NODE_NAMES;
use crate::support::ports::reserve_ports;
use crate::support::wait::{cluster_wait, until};
use crate::support::wiretap::Wiretap;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::path::{Path, PathBuf};

/// Three node processes in three regions.
pub struct ThreeNodes {
    temp: tempfile::TempDir,
    /// The port on which the first node listens.
    pub port: u16,
    pub nodes: BTreeMap<&'static str, Child>,
    /// The compiled fault injection shim, which simulated nodes lack.
    shim: Option<PathBuf>,
    /// The flags whose writes were acknowledged.
    flags: BTreeSet<String>,
}

impl Drop for ThreeNodes {
    fn drop(&mut self) {
        for node in self.nodes.values_mut() {
            let _ = node.kill();
            let _ = node.wait();
        }
    }
}

impl ThreeNodes {
    pub fn start() -> Self {
        Self::start_at_level(None)
    }

    /// Starts nodes that support only the given feature level, as an older release does.
    pub fn start_at_level(level: Option<u32>) -> Self {
        Self::create(0).launch(level)
    }

    /// Starts nodes whose traffic passes through a wiretap.
    pub fn start_tapped() -> (Self, Wiretap) {
        let world = Self::create(3);
        let tap = Wiretap::start(world.dir(), world.port + 3, world.port);
        (world.launch(None), tap)
    }

    /// Writes the files of a cluster whose nodes advertise their port plus `offset`.
    pub fn create(offset: u16) -> Self {
        let temp = tempdir();
        let dir = temp.path();
        run_ok(watchfire(dir).args(["config", "template", "3-region", "--cluster", "prod"]));
        run_ok(watchfire(dir).args(["ca", "init", "prod", "--folder", "."]));
        let listen = reserve_ports();
        let port = listen + offset;
        for name in NODE_NAMES {
            let region = name.split('-').next().unwrap();
            run_ok(watchfire(dir).args(["ca", "issue", name, "--region", region, "--folder", "."]));
            let path = dir.join(format!("{name}.toml"));
            let mut config = fs::read_to_string(&path).unwrap();
            for (here, other) in (port..).zip(NODE_NAMES) {
                let address = format!("127.0.0.1:{here}");
                config = config.replace(&format!("{other}.example.net:7800"), &address);
                if other == name {
                    config =
                        config.replace("0.0.0.0:7800", &format!("127.0.0.1:{}", here - offset));
                }
            }
            // Give the first node seeds too, so that it can rejoin.
            let others: Vec<String> =
                (port..port + 3).map(|p| format!("\"127.0.0.1:{p}\"")).collect();
            let seeds = format!("seeds = [{}]", others.join(", "));
            let line = config.lines().find(|l| l.starts_with("seeds = ")).unwrap().to_owned();
            fs::write(&path, config.replace(&line, &seeds)).unwrap();
        }
        run_ok(watchfire(dir).args(["ca", "issue", "me", "--operator", "--folder", "."]));
        let nodes: Vec<String> = (port..port + 3).map(|p| format!("\"127.0.0.1:{p}\"")).collect();
        let operator = format!(
            "nodes = [{}]\n[tls]\nauthorities = \"ca.pem\"\ncertificate = \"me.pem\"\n\
             key = \"me.key\"\n",
            nodes.join(", ")
        );
        fs::write(dir.join("operator.toml"), operator).unwrap();
        let shim = compile_shim(dir);
        let flags = BTreeSet::new();
        Self { temp, port: listen, nodes: BTreeMap::new(), shim, flags }
    }

    pub fn launch(mut self, level: Option<u32>) -> Self {
        for name in NODE_NAMES {
            self.set_level(name, level);
        }
        run_ok(self.command("eu-1").args(["--found", "--end-when-ready"]));
        for name in NODE_NAMES {
            self.run(name);
        }
        for name in NODE_NAMES {
            self.wait_ready(name);
        }
        self.settle_all();
        self
    }

    /// Sets or clears `feature_level` for the next start of a node.
    pub fn set_level(&self, name: &str, level: Option<u32>) {
        let path = self.dir().join(format!("{name}.toml"));
        let config = fs::read_to_string(&path).unwrap();
        let rest = config.split_inclusive('\n').filter(|line| !line.starts_with("feature_level"));
        let first = level.map(|level| format!("feature_level = {level}\n")).unwrap_or_default();
        fs::write(path, first + &rest.collect::<String>()).unwrap();
    }

    pub fn dir(&self) -> &Path {
        self.temp.path()
    }

    pub fn data(&self, name: &str) -> PathBuf {
        self.dir().join(name)
    }

    pub fn command(&self, name: &str) -> Command {
        let mut command = watchfire(self.dir());
        command.args(["node", "--config", &format!("{name}.toml")]).stdin(Stdio::null());
        command
            .envs(self.shim.iter().map(|shim| ("LD_PRELOAD", shim)))
            .env("FAULT", self.dir().join(format!("{name}.fault")));
        command
    }

    pub fn run(&mut self, name: &'static str) {
        let command = self.command(name);
        self.spawn(name, command);
    }

    pub fn spawn(&mut self, name: &'static str, mut command: Command) {
        let out = File::create(self.dir().join(format!("{name}.out"))).unwrap();
        let error = out.try_clone().unwrap();
        self.nodes.insert(name, command.stdout(out).stderr(error).spawn().unwrap());
    }

    pub fn output(&self, name: &str) -> String {
        fs::read_to_string(self.dir().join(format!("{name}.out"))).unwrap()
    }

    pub fn wait_ready(&mut self, name: &str) {
        until("ready", || {
            let printed = self.output(name);
            let ended = self.nodes.get_mut(name).unwrap().try_wait().unwrap();
            assert!(ended.is_none(), "{name} exited: {printed}");
            printed.contains("ready: ").then_some(())
        });
    }

    /// Waits until a node exits with code 1 on its own, and returns its output.
    pub fn wait_for_failure(&mut self, name: &str) -> String {
        let status =
            until("the node exits", || self.nodes.get_mut(name).unwrap().try_wait().unwrap());
        let printed = self.output(name);
        assert_eq!(status.code(), Some(1), "{name}: {printed}");
        printed
    }

    pub fn stop(&mut self, name: &str) {
        let node = self.nodes.get_mut(name).unwrap();
        signal(node, "TERM");
        assert!(until("the node exits", || node.try_wait().unwrap()).success());
    }

    /// Runs an operator command with space-separated arguments, and returns its JSON output or
    /// null.
    pub fn json(&self, arguments: &str) -> Value {
        let mut command = watchfire(self.dir());
        command.args(arguments.split(' ')).args(["--output", "json", "--cluster", "operator.toml"]);
        serde_json::from_slice(&command.output().unwrap().stdout).unwrap_or_default()
    }

    /// Runs an operator command with space-separated arguments, which must succeed, and returns
    /// all of its output.
    pub fn operate(&self, arguments: &str) -> String {
        let mut command = watchfire(self.dir());
        run_ok(command.args(arguments.split(' ')).args(["--cluster", "operator.toml"]))
    }

    /// Runs an operator command. See [`try_run`].
    pub fn try_operate(&self, arguments: &[&str]) -> Result<String, String> {
        try_run(self.dir(), &[arguments, &["--cluster", "operator.toml"]].concat())
    }

    pub fn cluster(&self, arguments: &[&str]) -> Result<String, String> {
        self.try_operate(&[&["cluster"], arguments].concat())
    }

    /// Sets a flag and waits until the write is acknowledged.
    pub fn commit_flag(&mut self, flag: &str) {
        until("the flag is committed", || {
            self.cluster(&["flag", flag, "1", "--allow-unknown"]).ok()
        });
        self.flags.insert(flag.to_owned());
    }

    /// See [`settle`](super::wait::settle).
    #[track_caller]
    pub fn settle(&self) {
        cluster_wait(self.dir(), &["--cluster", "operator.toml"]);
    }

    /// See [`settle_all`](super::wait::settle_all).
    #[track_caller]
    pub fn settle_all(&self) {
        cluster_wait(self.dir(), &["--cluster", "operator.toml", "--all"]);
    }

    pub fn status(&self) -> Value {
        self.json("cluster status")
    }

    /// Waits until all three nodes have the same state, and asserts that it includes every
    /// acknowledged flag.
    pub fn assert_converged(&self) {
        self.settle_all();
        let status = self.status();
        let digests = NODE_NAMES.map(|name| status[name]["digest"].as_str().unwrap());
        assert_eq!(digests, [digests[0]; 3]);
        let flags = self.cluster(&["flag"]).unwrap();
        for flag in &self.flags {
            assert!(flags.contains(&format!("{flag} = 1")), "{flag} is lost: {flags}");
        }
    }

    pub fn identity(&self, name: &str) -> (u64, u64) {
        let stored = fs::read(self.data(name).join("node.json")).unwrap();
        let stored: Value = serde_json::from_slice(&stored).unwrap();
        (stored["id"].as_u64().unwrap(), stored["incarnation"].as_u64().unwrap())
    }
}
