//! Operator commands issued by the harness.

use cluster::control::{ControlRequest, ControlResponse, call};
use cluster::transport::Transport;
use coordination::control_log::{Client, Command, CommandRequest};
use coordination::directives::{RegionDirective, command};
use std::time::Duration;

/// Time allowed for a change, which may include handing over a node's workloads.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(15);

/// Number of attempts per node.
const MAX_ATTEMPTS: u32 = 6;

/// Sets or clears a region's order in the control log. Returns whether it was committed.
pub async fn set_order(
    transport: &Transport,
    addresses: &[String],
    region: &str,
    order: Option<RegionDirective>,
) -> bool {
    propose(transport, addresses, command(region, order)).await
}

/// Proposes a command, trying each node in turn. Returns whether it was accepted.
pub async fn propose(transport: &Transport, addresses: &[String], command: Command) -> bool {
    let nonce = host::entropy::random();
    let client = Client { opened: 0, nonce };
    let request = CommandRequest { client, sequence: 1, command };
    let message = ControlRequest::Propose(Box::new(request));
    for address in addresses.iter().cycle().take(addresses.len() * MAX_ATTEMPTS as usize) {
        if let Ok(ControlResponse::Reply(reply)) =
            call(transport, address, &message, CHANGE_TIMEOUT / MAX_ATTEMPTS).await
        {
            return reply.rejection().is_none();
        }
    }
    false
}
