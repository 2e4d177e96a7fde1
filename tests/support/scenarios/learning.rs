//! Reads the state of retraining.

use crate::support::command::{run_line, try_run};
use crate::support::conn::Conn;
use crate::support::scenarios::bundle::versions_in_use;
use crate::support::wait::settle;
use serde_json::Value;
use std::path::Path;

pub fn status(dir: &Path) -> Value {
    let output = try_run(dir, &["learning", "status", "--output", "json"]);
    serde_json::from_str(&output.unwrap_or_default()).unwrap_or_default()
}

/// Manually activates a bundle that has models only for flows.
pub fn activate_manually(dir: &Path) {
    std::fs::write(dir.join("good.log"), Conn::log(8, 0.2, false, 3_000)).unwrap();
    run_line(dir, "train good.log --out good.model");
    run_line(dir, "bundle register good.model");
    run_line(dir, "bundle shadow 1");
    run_line(dir, "bundle canary 1 --region eu");
    run_line(dir, "bundle activate 1");
    settle(dir);
    assert_eq!(versions_in_use(dir), [Some(1); 3]);
}
