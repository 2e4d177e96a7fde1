//! Tests of the archive in a cluster: storage, search and replay.

mod pages;
mod queries;
mod repair;
mod replay;
mod storage;

use crate::support::command::run;
use crate::support::wait::until;
use serde_json::Value;
use std::path::Path;

/// Returns the result of a search once it lacks nothing.
pub fn complete_search(dir: &Path, query: &str, more: &[&str]) -> Value {
    until("every node answers the search", || {
        let output = run(dir, &[&["search", query, "--output", "json"], more].concat());
        let found: Value = serde_json::from_slice(&output.stdout).ok()?;
        found["missing"].as_array()?.is_empty().then_some(found)
    })
}
