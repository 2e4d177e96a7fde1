//! A cluster to which a log shipper pushes records.

use crate::os::TcpStream;
use crate::support::cluster::Cluster;
use crate::support::command::run;
use crate::support::http::{API_PORT_OFFSET, metrics, value};
use crate::support::nodes::NodeProcesses;
use crate::support::queries::key;
use crate::support::wait::until;
use serde_json::Value;
use std::io::{Read as _, Write as _};
use std::path::Path;
use std::time::Duration;

pub const LOGS: &str = "/api/v1/logs";

pub const HEC: &str = "/services/collector/event";

/// A three-node cluster, and the key of a log shipper.
pub struct Site {
    pub cluster: Cluster,
    pub shipper: String,
}

impl Site {
    pub fn start() -> Self {
        Self::start_with(|_| {})
    }

    pub fn start_with(set_up: impl FnOnce(&mut NodeProcesses)) -> Self {
        let cluster = Cluster::start_with(set_up);
        Self { shipper: key(cluster.dir(), "shipper"), cluster }
    }

    /// Posts to a node, retrying like a log shipper until the response is final.
    pub fn post(&self, node: u16, path: &str, headers: &str, body: &[u8]) -> (u16, Value) {
        let headers = format!("{}\r\n{headers}", self.shipper);
        until("the node responds", || {
            let response = post(self.cluster.port + node, path, &headers, body)?;
            (![429, 503].contains(&response.0)).then_some(response)
        })
    }

    pub fn metric(&self, node: u16, series: &str) -> u64 {
        value(&metrics(self.cluster.port + node, &self.cluster.auth), series).unwrap_or_default()
            as u64
    }

    /// Waits for brute-force findings about an address, and returns them.
    pub fn findings(&self, address: &str) -> Vec<Value> {
        until("the attack is found", || {
            let found = findings(self.cluster.dir(), address);
            (!found.is_empty()).then_some(found)
        })
    }

    /// Checks that the nodes have analyzed exactly `count` events since their start.
    #[track_caller]
    pub fn expect_events(&self, count: u64) {
        self.cluster.settle_all();
        assert_eq!(self.analyzed_events(), count);
    }

    pub fn analyzed_events(&self) -> u64 {
        (0..3).map(|node| self.metric(node, "watchfire_events_total")).sum()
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
