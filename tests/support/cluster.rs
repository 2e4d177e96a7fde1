//! A cluster with an API key.

use crate::support::command::{run, run_ok, watchfire};
use crate::support::http::{API_PORT_OFFSET, http_request, metrics};
use crate::support::logs::log_cleared;
use crate::support::mock::MockService;
use crate::support::nodes::{NODE_NAMES, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::key;
use crate::support::up::TestCluster;
use crate::support::wait::until;
use serde_json::{Value, json};
use std::io::{self, BufRead as _, Read as _, Write as _};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// A three-node cluster and an API key for it. Nodes are numbered as in [`NODE_NAMES`].
pub struct Cluster {
    up: Option<TestCluster>,
    temp: TempDir,
    pub port: u16,
    pub auth: String,
}

impl Cluster {
    pub fn start() -> Self {
        Self::start_with_env(&[])
    }

    pub fn start_with_env(env: &[(&str, &str)]) -> Self {
        let (temp, port) = (tempfile::tempdir().unwrap(), reserve_ports());
        let up = Some(TestCluster::start_with_env(temp.path(), port, &[], env));
        Self { up, auth: key(temp.path(), "admin"), temp, port }
    }

    /// Appends to the configuration of a node, for its next start.
    pub fn configure(&self, node: &str, tables: &str) {
        let path = self.dir().join(format!("watchfire-cluster/{node}.toml"));
        std::fs::write(&path, std::fs::read_to_string(&path).unwrap() + tables).unwrap();
    }

    /// Restarts the nodes as children of the test, and waits until they are ready.
    pub fn take_over(&mut self) -> NodeProcesses {
        let nodes = NodeProcesses::take_over(self.up.take().unwrap(), self.dir());
        (0..3).for_each(|node| self.wait_ready(node));
        nodes
    }

    pub fn wait_ready(&self, node: u16) {
        until("the node is ready", || (self.get_text(node, "/readyz")?.0 == 200).then_some(()));
    }

    pub fn dir(&self) -> &Path {
        self.temp.path()
    }

    pub fn log_file(&self, node: u16) -> PathBuf {
        self.dir().join(format!("watchfire-cluster/{}.log", NODE_NAMES[usize::from(node)]))
    }

    /// Runs a command with space-separated arguments, which must succeed, and returns its output.
    pub fn run(&self, arguments: &str) -> String {
        run_ok(watchfire(self.dir()).args(arguments.split(' ')))
    }

    /// Returns the JSON that a command prints, or null.
    pub fn json(&self, arguments: &str) -> Value {
        let output = run(self.dir(), &arguments.split(' ').collect::<Vec<_>>());
        serde_json::from_slice(&output.stdout).unwrap_or_default()
    }

    /// Sends an authenticated request, once the node knows the key.
    pub fn request(&self, node: u16, line: &str, body: &Value) -> (u16, Value) {
        let (status, _, body) = until("the node responds", || {
            http_request(self.port + node, line, &self.auth, body).filter(|it| it.0 != 401)
        });
        (status, body)
    }

    pub fn get(&self, node: u16, path: &str) -> Value {
        self.request(node, &format!("GET {path}"), &Value::Null).1
    }

    /// Returns the status and the text of a page, or `None` if the node does not respond.
    pub fn get_text(&self, node: u16, path: &str) -> Option<(u16, String)> {
        let mut stream =
            TcpStream::connect(("127.0.0.1", self.port + node + API_PORT_OFFSET)).ok()?;
        let head = format!("GET {path} HTTP/1.1\r\nHost: node\r\nConnection: close");
        write!(stream, "{head}\r\n{}\r\n\r\n", self.auth).ok()?;
        let response = io::read_to_string(stream).ok()?;
        let (head, body) = response.split_once("\r\n\r\n")?;
        Some((head.split(' ').nth(1)?.parse().ok()?, body.to_owned()))
    }

    /// Triggers a finding about `host`.
    pub fn attack(&self, host: &str) {
        let record = log_cleared(host, "2026-12-22T05:00:00Z");
        until("the log is accepted", || {
            (self.request(0, "POST /api/v1/logs", &record).0 == 200).then_some(())
        });
    }

    /// Returns the sum of a value over the metrics of all nodes.
    pub fn sum(&self, read: impl Fn(&str) -> Option<f64>) -> f64 {
        (self.port..self.port + 3).filter_map(|node| read(&metrics(node, &self.auth))).sum()
    }

    /// Publishes and activates a playbook whose only step sends `command` to `service`.
    pub fn add_playbook(&self, name: &str, success: f64, command: &Value, service: &MockService) {
        let hash = format!("{:016x}", domain::entity::hash_bytes(name.as_bytes()));
        let id = |kind: &str| format!("{kind}--0b7f0c56-5a0c-4d0e-8c3d-{}", &hash[..12]);
        let playbook = json!({
            "type": "playbook", "spec_version": "cacao-2.0", "id": id("playbook"), "name": name,
            "created_by": id("identity"), "impact": 10,
            "created": "2026-01-05T08:00:00.000Z", "modified": "2026-01-05T08:00:00.000Z",
            "workflow_start": id("start"),
            "workflow": {
                id("start"): { "type": "start", "on_completion": id("action") },
                id("action"): {
                    "type": "action", "agent": id("http-api"), "commands": [command],
                    "on_completion": id("end"),
                },
                id("end"): { "type": "end" },
            },
            "agent_definitions": { id("http-api"): {
                "type": "http-api", "name": "service",
                "address": { "url": [format!("http://{}", service.address)] },
            }},
            "playbook_extensions": { "extension-definition--79df7a37-4a48-4824-8baa-5382a5415bc2": {
                "success": success, "minutes": 1, "hours": 0.5,
            }},
        });
        std::fs::write(self.dir().join("playbook.json"), playbook.to_string()).unwrap();
        self.run("playbook publish playbook.json");
        self.run(&format!("playbook activate {name} 1"));
    }

    /// Uploads a `response.toml`.
    pub fn set_up_responses(&self, config: &str) {
        std::fs::write(self.dir().join("response.toml"), config).unwrap();
        self.run("respond setup response.toml");
    }
}
