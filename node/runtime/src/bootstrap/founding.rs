//! A node's first start: it bootstraps a cluster or obtains an ID from an existing one.

use super::Error;
use admin::config::NodeConfig;
use cluster::control::{self, ControlRequest, ControlResponse, ask};
use cluster::fabric::{Error as LinkError, Fabric};
use cluster::member;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;

/// The ID of the node that bootstraps a cluster.
const FOUNDER: u64 = 1;

/// The duration of one attempt to obtain an ID. Each failure is logged.
const TRY_TIME: Duration = Duration::from_secs(10);

/// Attempts before the node exits, so that the failure is noticed.
const TRIES: u32 = 6;

/// The time a seed has to report whether it belongs to a cluster.
const SEED_TIME: Duration = Duration::from_secs(3);

/// Returns the ID for a new node.
///
/// # Errors
/// Fails if there are no seeds, a cluster already exists when bootstrapping, or no cluster admits
/// the node.
pub(super) async fn first_id(
    config: &NodeConfig,
    address: &str,
    founds: bool,
    fabric: &Arc<Fabric>,
) -> Result<u64, Error> {
    // All nodes may share one seed list, and this node is not serving yet.
    let others: Vec<String> = config.seeds.iter().filter(|s| *s != address).cloned().collect();
    if founds {
        return match cluster_of(others, fabric).await {
            None => Ok(FOUNDER),
            Some((seed, what)) => Err(Error::Founded { name: config.name.clone(), seed, what }),
        };
    }
    if others.is_empty() {
        return Err(Error::Alone(config.name.clone()));
    }
    let mut left = TRIES;
    loop {
        left -= 1;
        match member::ask_for_id(fabric, &others, address, TRY_TIME).await {
            Err(error @ (member::Error::Control(_) | member::Error::Undecided(_))) if left > 0 => {
                let seconds = left * TRY_TIME.as_secs() as u32;
                tracing::warn!(
                    "{}: no cluster takes it in yet, and it ends in {seconds} s: {error}",
                    config.name
                );
            }
            Err(error @ member::Error::Control(control::Error::Unreachable(_))) => {
                return Err(Error::Nobody(error));
            }
            id => return Ok(id?),
        }
    }
}

/// Returns a seed that belongs to a cluster, with a description of the evidence.
async fn cluster_of(others: Vec<String>, fabric: &Arc<Fabric>) -> Option<(String, String)> {
    let mut asking = JoinSet::new();
    for address in others {
        let fabric = Arc::clone(fabric);
        asking.spawn(async move {
            let status = ControlRequest::Status { digest: false };
            (ask(&fabric, &address, &status, SEED_TIME).await, address)
        });
    }
    while let Some(answer) = asking.join_next().await {
        if let Ok((Err(control::Error::Link(LinkError::Refused(reason))), address)) = answer {
            return Some((address, format!("it refuses this node: {reason}")));
        }

        if let Ok((Ok(ControlResponse::Status(status)), address)) = answer
            && !status.members.is_empty()
        {
            let names: Vec<&str> = status.members.values().map(|m| &*m.name).collect();
            return Some((address, format!("of {}", names.join(", "))));
        }
    }
    None
}
