//! What the harness does as an operator would.

use cluster::control::{ControlRequest, ControlResponse, ask};
use cluster::fabric::Fabric;
use regions::control_log::{Client, Command, Request};
use regions::orders::{Order, command};
use std::time::Duration;

/// How long a change may take: others have to take over what the node owned.
const CHANGE_TIME: Duration = Duration::from_secs(15);

/// How often it is asked for.
const TRIES: u32 = 6;

/// Notes an order for a region in the control log, or takes it back; whether it was done.
pub async fn order(
    fabric: &Fabric,
    addresses: &[String],
    region: &str,
    order: Option<Order>,
) -> bool {
    propose(fabric, addresses, command(region, order)).await
}

/// Has a command done; whether it was.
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
