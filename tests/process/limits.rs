//! Losses and reached limits appear in `/metrics`, `cluster status` and the summary of `detect`.

use crate::api::API;
use crate::cluster::{Up, ports, run, text, until};
use node::monitor::Loss;
use serde_json::Value;
use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::net::TcpStream;
use std::path::Path;

/// Returns the `/metrics` text of the node at `port`. `auth` is a whole header line.
pub fn metrics(port: u16, auth: &str) -> String {
    until("the node serves its metrics", || {
        let mut stream = TcpStream::connect(("127.0.0.1", port + API)).ok()?;
        let head = "GET /metrics HTTP/1.1\r\nHost: node\r\nConnection: close";
        stream.write_all(format!("{head}\r\n{auth}\r\n\r\n").as_bytes()).ok()?;
        let mut response = String::new();
        stream.read_to_string(&mut response).ok()?;
        let (head, body) = response.split_once("\r\n\r\n")?;
        head.starts_with("HTTP/1.1 200").then(|| body.to_owned())
    })
}

/// Returns the value of a series such as `watchfire_losses_total{kind="x"}`.
pub fn value(metrics: &str, series: &str) -> Option<f64> {
    metrics.lines().find_map(|line| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok())
}

/// Returns the loss counter of a kind.
pub fn lost(metrics: &str, kind: &str) -> Option<f64> {
    value(metrics, &format!("watchfire_losses_total{{kind=\"{kind}\"}}"))
}

/// Returns the warnings of all nodes in `cluster status`, one on each line.
pub fn warnings(at: &Path) -> String {
    let output = run(at, &["cluster", "status", "--output", "json"]);
    let status: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let nodes = status.as_object().into_iter().flat_map(|nodes| nodes.values());
    let all = nodes.filter_map(|node| node["warnings"].as_array()).flatten();
    all.filter_map(Value::as_str).collect::<Vec<_>>().join("\n")
}

/// Creates an API key and returns its header line.
pub fn key(at: &Path, role: &str) -> String {
    let output = run(at, &["access", "key", role, "--role", role]);
    format!("Authorization: Bearer {}", text(&output.stdout).lines().next().unwrap())
}

#[test]
fn limits_page_lists_exactly_the_kinds_of_loss() {
    let page = include_str!("../../docs/limits.md");
    let section = page.split("\n## ").find(|s| s.starts_with("Counted losses")).unwrap();
    let rows = section.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let names: BTreeSet<&str> = Loss::ALL.iter().map(|kind| kind.name()).collect();
    assert_eq!(names.len(), Loss::ALL.len(), "two kinds have the same name");
    assert_eq!(rows.collect::<BTreeSet<_>>(), names);
}

#[test]
fn new_cluster_exports_every_loss_counter_as_zero() {
    let folder = tempfile::tempdir().unwrap();
    let (at, port) = (folder.path(), ports(14));
    let _up = Up::start(at, port, &[]);
    let auth = key(at, "viewer");
    for node in port..port + 3 {
        let metrics = metrics(node, &auth);
        for kind in Loss::ALL {
            assert_eq!(lost(&metrics, kind.name()), Some(0.0), "{kind:?}");
        }
    }
    assert!(!warnings(at).contains("since start"));
}
