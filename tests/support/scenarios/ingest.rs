//! A cluster to which a log shipper pushes records.

use crate::support::command::run;
use crate::support::http::{API_PORT_OFFSET, metrics, value};
use crate::support::ports::reserve_ports;
use crate::support::queries::key;
use crate::support::up::TestCluster;
use crate::support::wait::until;
use serde_json::Value;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::time::Duration;

pub const LOGS: &str = "/api/v1/logs";

pub const HEC: &str = "/services/collector/event";

/// The directory, ports and keys of a three-node cluster.
pub struct Site {
    pub _directory: tempfile::TempDir,
    pub dir: PathBuf,
    pub port: u16,
    pub shipper: String,
    pub viewer: String,
}

impl Site {
    pub fn start() -> (Self, TestCluster) {
        let directory = tempfile::tempdir().unwrap();
        let (dir, port) = (directory.path().canonicalize().unwrap(), reserve_ports());
        let up = TestCluster::start(&dir, port, &[]);
        let (shipper, viewer) = (key(&dir, "shipper"), key(&dir, "viewer"));
        (Self { _directory: directory, dir, port, shipper, viewer }, up)
    }

    /// Appends to the configuration of the first node.
    pub fn configure(&self, tables: &str) {
        let path = self.dir.join("watchfire-cluster/eu-1.toml");
        std::fs::write(&path, std::fs::read_to_string(&path).unwrap() + tables).unwrap();
    }

    /// Posts to a node, retrying like a log shipper until the response is final.
    pub fn post(&self, node: u16, path: &str, headers: &str, body: &[u8]) -> (u16, Value) {
        let headers = format!("{}\r\n{headers}", self.shipper);
        until("the node responds", || {
            let response = post(self.port + node, path, &headers, body)?;
            (![401, 429, 503].contains(&response.0)).then_some(response)
        })
    }

    pub fn metric(&self, node: u16, series: &str) -> u64 {
        value(&metrics(self.port + node, &self.viewer), series).unwrap_or_default() as u64
    }

    /// Waits for brute-force findings about an address, and returns them.
    pub fn findings(&self, address: &str) -> Vec<Value> {
        until("the attack is found", || {
            let found = findings(&self.dir, address);
            (!found.is_empty()).then_some(found)
        })
    }

    /// Waits until the nodes have analyzed exactly `count` events since their start.
    pub fn expect_events(&self, count: u64) {
        let total = || (0..3).map(|n| self.metric(n, "watchfire_events_total")).sum::<u64>();
        assert_eq!(
            until("the events are counted", || Some(total()).filter(|n| *n >= count)),
            count
        );
    }
}

fn findings(dir: &Path, address: &str) -> Vec<Value> {
    let output = run(dir, &["findings", "list", "--entity", address, "--output", "json"]);
    let list: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let all = list["threats"].as_array().into_iter().flatten();
    all.filter(|finding| finding["class"] == "brute_force").cloned().collect()
}

/// Sends one request. Each line of `headers` ends with CRLF.
pub fn post(node: u16, path: &str, headers: &str, body: &[u8]) -> Option<(u16, Value)> {
    let mut stream = TcpStream::connect(("127.0.0.1", node + API_PORT_OFFSET)).ok()?;
    stream.set_read_timeout(Some(Duration::from_secs(120))).unwrap();
    let head = format!("POST {path} HTTP/1.1\r\nHost: node\r\nConnection: close\r\n{headers}");
    stream.write_all(format!("{head}Content-Length: {}\r\n\r\n", body.len()).as_bytes()).ok()?;
    // A node that rejects a request responds before it has read the body.
    let _ = stream.write_all(body);
    let mut response = Vec::new();
    let _ = stream.read_to_end(&mut response);
    let response = String::from_utf8_lossy(&response);
    let (head, body) = response.split_once("\r\n\r\n")?;
    Some((head.split(' ').nth(1)?.parse().ok()?, serde_json::from_str(body).unwrap_or_default()))
}

/// Returns a failed logon whose time is `second` after 10:00 on January 5.
pub fn failure(address: &str, second: u32) -> String {
    let (minute, second) = (second / 60, second % 60);
    format!(
        "Jan  5 10:{minute:02}:{second:02} gate1 sshd[7]: Failed password for root from {address} \
         port 40001 ssh2\n"
    )
}

pub fn attack(address: &str, attempts: u32) -> String {
    (0..attempts).map(|second| failure(address, second)).collect()
}
