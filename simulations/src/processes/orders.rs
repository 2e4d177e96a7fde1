//! Operator commands issued by the harness.

use cluster::control::{ControlRequest, ControlResponse, call};
use cluster::transport::Transport;
use coordination::control_log::{Client, Command, CommandRequest};
use std::time::Duration;

/// Time allowed for a change, which may include handing over a node's workloads.
const CHANGE_TIMEOUT: Duration = Duration::from_secs(15);

/// Number of attempts per node.
const MAX_ATTEMPTS: u32 = 6;

/// Proposes a command, trying each node in turn. Returns whether it was accepted.
pub async fn propose(transport: &Transport, addresses: &[String], command: Command) -> bool {
    // The client ID is new for each command and the same for its retries, so it applies once.
    let client = Client { opened: 0, nonce: host::entropy::random() };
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
