//! Tests the event class of cloud API calls, and the findings on sign-ins and access logs.

use crate::support::command::{json, output};
use crate::support::nodes::{Layout, NodeProcesses};
use crate::support::ports::reserve_ports;
use crate::support::queries::{findings, site_owner};
use crate::support::scenarios::api_calls::{STOLEN, directory, ordinary_days, stolen_key, titles};
use crate::support::wait::{settle, until};
use std::fs;
use tokio::time::Instant;

#[test]
fn history_survives_the_loss_of_the_site_owner() {
    let temp = directory();
    let dir = temp.path();
    let nodes = NodeProcesses::launch(dir, reserve_ports(), Layout::one_region(3));
    let owner = &site_owner(dir, "eu");
    let other = nodes.names().iter().find(|name| *name != owner).unwrap().clone();
    output(dir, &["parsers", "add", "nimbus.yml"]);
    let send = |name: &str, log: String| {
        fs::write(dir.join(name), log).unwrap();
        output(dir, &["send", name, "--site", "eu", "--to", &other]);
    };
    send("before.json", ordinary_days(400));
    let sent_at = Instant::now();
    until("a checkpoint has reached its replica", || {
        let status = json(dir, &["region", "status", "--output", "json"]);
        let age = status["regions"]["eu"]["nodes"][owner]["checkpoint_sent_ms"].as_u64()?;
        (u128::from(age) < sent_at.elapsed().as_millis()).then_some(())
    });
    nodes.kill(owner);
    send("after.json", stolen_key());
    settle(dir);
    let list = json(dir, &["incidents", "list", "--output", "json", "--node", &other]);
    assert_eq!(titles(&list), [STOLEN]);
    assert_eq!(findings(dir, &["--node", &other]).len(), 1);
}
