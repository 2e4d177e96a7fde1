//! Operator commands issued by the harness.

use cluster::control::{ControlRequest, ControlResponse, ask};
use cluster::fabric::Fabric;
use regions::control_log::{Client, Command, Request};
use regions::orders::{Order, command};
use std::time::Duration;

/// Time allowed for a change, which may include handing over a node's workloads.
const CHANGE_TIME: Duration = Duration::from_secs(15);

/// Number of attempts per node.
const TRIES: u32 = 6;

/// Sets or clears a region's order in the control log. Returns whether it was committed.
pub async fn order(
    fabric: &Fabric,
    addresses: &[String],
    region: &str,
    order: Option<Order>,
) -> bool {
    propose(fabric, addresses, command(region, order)).await
}

/// Proposes a command, trying each node in turn. Returns whether it was accepted.
pub async fn propose(fabric: &Fabric, addresses: &[String], command: Command) -> bool {
    let nonce = host::entropy::random();
    let client = Client { opened: 0, nonce };
    let request = Request { client, sequence: 1, command };
    let asked = ControlRequest::Propose(Box::new(request));
    for address in addresses.iter().cycle().take(addresses.len() * TRIES as usize) {
        if let Ok(ControlResponse::Reply(reply)) =
            ask(fabric, address, &asked, CHANGE_TIME / TRIES).await
        {
            return reply.refusal().is_none();
        }
    }
    false
}
