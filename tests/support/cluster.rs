//! A cluster with an API key.

use crate::os::TcpStream;
use crate::os::tempdir;
use crate::support::command::{exits_with, run, run_ok, watchfire};
use crate::support::http::{API_PORT_OFFSET, http_request, metrics};
use crate::support::logs::log_cleared;
use crate::support::mock::MockService;
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::key;
use crate::support::session::{Session, invite};
use crate::support::wait::{settle, settle_all, until};
use serde_json::{Value, json};
use std::io::{self, Write as _};
use std::path::Path;
use tempfile::TempDir;

/// A cluster and an API key for it. Nodes are numbered in the order of their ports.
pub struct Cluster {
    /// Declared before the directory, so that the nodes exit before it is deleted.
    pub nodes: NodeProcesses,
    temp: TempDir,
    pub port: u16,
    pub auth: String,
}

impl Cluster {
    /// Starts one node in each of three regions, and waits until they have settled.
    pub fn start() -> Self {
        Self::start_with(|_| {})
    }

    /// Like [`Self::start`], but lets `set_up` configure the nodes first.
    pub fn start_with(set_up: impl FnOnce(&mut NodeProcesses)) -> Self {
        Self::start_in(Layout::THREE_REGIONS, set_up)
    }

    pub fn start_in(layout: Layout, set_up: impl FnOnce(&mut NodeProcesses)) -> Self {
        let temp = tempdir();
        let port = reserve_ports();
        let mut nodes = NodeProcesses::create(temp.path(), port, layout);
        set_up(&mut nodes);
        nodes.found_cluster();
        Self { auth: key(temp.path(), "admin"), nodes, temp, port }
    }

    /// See [`settle`].
    #[track_caller]
    pub fn settle(&self) {
        settle(self.dir());
    }

    /// See [`settle_all`].
    #[track_caller]
    pub fn settle_all(&self) {
        settle_all(self.dir());
    }

    pub fn wait_ready(&self, node: u16) {
        until("the node is ready", || (self.get_text(node, "/readyz")?.0 == 200).then_some(()));
    }

    pub fn dir(&self) -> &Path {
        self.temp.path()
    }

    pub fn log(&self, node: usize) -> String {
        self.nodes.log(&self.nodes.names()[node])
    }

    /// Runs a command with space-separated arguments, which must succeed, and returns its output.
    pub fn run(&self, arguments: &str) -> String {
        run_ok(watchfire(self.dir()).args(arguments.split(' ')))
    }

    /// Like [`Self::run`], for a command that must exit with `code`.
    #[track_caller]
    pub fn exits_with(&self, code: i32, arguments: &str) -> String {
        exits_with(self.dir(), code, &arguments.split(' ').collect::<Vec<_>>())
    }

    /// Returns the JSON that a command prints, or null.
    pub fn json(&self, arguments: &str) -> Value {
        let output = run(self.dir(), &arguments.split(' ').collect::<Vec<_>>());
        serde_json::from_slice(&output.stdout).unwrap_or_default()
    }

    /// Invites a user and signs them in at `node`.
    pub fn sign_in(&self, node: u16, name: &str, role: &str) -> Session {
        Session::sign_in(self.port + node, &invite(self.dir(), name, role))
    }

    /// Sends an authenticated request.
    #[track_caller]
    pub fn request(&self, node: u16, line: &str, body: &Value) -> (u16, Value) {
        let response = http_request(self.port + node, line, &self.auth, body);
        let (status, _, body) = response.unwrap_or_else(|| panic!("no response to {line}"));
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
    #[track_caller]
    pub fn attack(&self, host: &str) {
        self.post_log(0, &log_cleared(host, "2026-12-22T05:00:00Z"));
    }

    /// Sends a record, which the node must accept.
    #[track_caller]
    pub fn post_log(&self, node: u16, record: &Value) {
        let (status, body) = self.request(node, "POST /api/v1/logs", record);
        assert_eq!(status, 200, "{body}");
    }

    /// Returns the sum of a value over the metrics of all nodes.
    pub fn sum(&self, read: impl Fn(&str) -> Option<f64>) -> f64 {
        (self.port..self.port + 3).filter_map(|node| read(&metrics(node, &self.auth))).sum()
    }

    /// Publishes and activates a playbook whose only step sends `command` to `service`.
    pub fn add_playbook(&self, name: &str, success: f64, command: &Value, service: &MockService) {
        let hash = format!("{:016x}", domain::entity::hash_bytes(name.as_bytes()));
        let id = |kind: &str| format!("{kind}--0b7f0c56-5a0c-4d0e-8c3d-{}", &hash[..12]);
        let mut playbook = json!({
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
        for variable in ["__account__", "__address__"] {
            if command.to_string().contains(variable) {
                playbook["playbook_variables"][variable] =
                    json!({ "type": "string", "external": true });
            }
        }

        std::fs::write(self.dir().join("playbook.json"), playbook.to_string()).unwrap();
        self.run("playbook publish playbook.json");
        self.run(&format!("playbook activate {name} 1"));
        self.settle();
    }

    /// Uploads a `response.toml`, whose integrations need not pass their checks.
    pub fn set_up_responses(&self, config: &str) {
        std::fs::write(self.dir().join("response.toml"), config).unwrap();
        self.run("respond setup response.toml --replace --allow-incomplete");
        self.settle();
    }
}
