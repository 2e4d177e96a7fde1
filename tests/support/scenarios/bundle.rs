//! Reads the state of model bundles.

use crate::support::command::watchfire;
use serde_json::Value;
use std::path::Path;

pub fn list(dir: &Path) -> Value {
    let output = watchfire(dir).args(["bundle", "list", "--output", "json"]).output().unwrap();
    serde_json::from_slice(&output.stdout).unwrap_or_default()
}

/// Returns the bundle version that each node uses.
pub fn versions_in_use(dir: &Path) -> Vec<Option<u64>> {
    let list = list(dir);
    let nodes = list["nodes"].as_object().cloned().unwrap_or_default();
    nodes.values().map(|n| n["uses"].as_u64()).collect()
}
