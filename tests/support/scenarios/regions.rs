//! Reads the placement of workloads.

use crate::support::command::run;
use crate::support::wait::until;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;

pub fn workloads(dir: &Path) -> Option<BTreeMap<String, Value>> {
    let output = run(dir, &["workload", "list", "--output", "json"]);
    let all: Value = serde_json::from_slice(&output.stdout).ok()?;
    Some(all["workloads"].as_object()?.clone().into_iter().collect())
}

/// Waits until all workloads are distributed, in their home regions, and served.
pub fn wait_until_home(dir: &Path) -> BTreeMap<String, Value> {
    until("all workloads are in their home region", || {
        let all = workloads(dir)?;
        let home = |w: &Value| w["served"] == true && w["region"] == w["home"];
        // Wait until each region has its share, because the first region to start is briefly home
        // to all workloads.
        let part = |r| all.values().filter(|w| w["home"] == r).count() >= 20;
        // There are 64 shared workloads and four sites.
        let shared = all.len() == 68 && ["eu", "us", "ap"].into_iter().all(part);
        (shared && all.values().all(home)).then_some(all)
    })
}
