//! Commands that many tests run, and accessors for their output.

use crate::support::cluster::Cluster;
use crate::support::command::{json, output, run};
use crate::support::wait::settle;
use serde_json::Value;
use std::path::Path;

/// Returns the output of `cluster status`, or null.
pub fn all_status(dir: &Path) -> Value {
    let output = run(dir, &["cluster", "status", "--output", "json"]);
    serde_json::from_slice(&output.stdout).unwrap_or_default()
}

pub fn leader(dir: &Path) -> Option<String> {
    let all = all_status(dir);
    let nodes = all.as_object()?;
    nodes.iter().find(|(_, n)| n["role"] == "leader").map(|(name, _)| name.clone())
}

/// Returns the elements of a JSON array, or none for any other value.
pub fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// Returns the findings that `findings list` shows with these arguments.
pub fn findings(dir: &Path, arguments: &[&str]) -> Vec<Value> {
    let list = ["findings", "list", "--output", "json", "--limit", "1000"];
    json(dir, &[&list, arguments].concat())["threats"].as_array().unwrap().clone()
}

/// Returns the entities of `findings`, sorted.
pub fn entities(findings: &[Value]) -> Vec<&str> {
    let mut names: Vec<_> = findings.iter().filter_map(|f| f["entity"]["name"].as_str()).collect();
    names.sort_unstable();
    names
}

/// Returns the ID of the open incident whose title names `host`.
pub fn incident_id(cluster: &Cluster, host: &str) -> String {
    cluster.settle();
    let all = cluster.get(0, "/api/v1/incidents");
    let found = items(&all).find(|incident| incident["title"].to_string().contains(host));
    found.unwrap_or_else(|| panic!("{host} has no incident: {all}"))["id"].as_str().unwrap().into()
}

/// Returns the warnings of all nodes in `cluster status`, one per line.
pub fn warnings(dir: &Path) -> String {
    let output = run(dir, &["cluster", "status", "--output", "json"]);
    let status: Value = serde_json::from_slice(&output.stdout).unwrap_or_default();
    let nodes = status.as_object().into_iter().flat_map(|nodes| nodes.values());
    let all = nodes.filter_map(|node| node["warnings"].as_array()).flatten();
    all.filter_map(Value::as_str).collect::<Vec<_>>().join("\n")
}

/// Creates an API key, and returns its header line once all nodes know it.
pub fn key(dir: &Path, role: &str) -> String {
    let printed = output(dir, &["access", "key", role, "--role", role]);
    settle(dir);
    format!("Authorization: Bearer {}", printed.lines().next().unwrap())
}

/// Returns the output of `site list`, or null.
pub fn list_sites(dir: &Path) -> Value {
    let output = run(dir, &["site", "list", "--output", "json"]);
    serde_json::from_slice(&output.stdout).unwrap_or_default()
}

/// Returns the node that owns a site once the cluster has settled.
pub fn site_owner(dir: &Path, site: &str) -> String {
    settle(dir);
    list_sites(dir)["sites"][site]["owner"].as_str().unwrap().to_owned()
}
