//! A node's first start: it bootstraps a cluster or obtains an ID from an existing one.

use super::Error;
use cluster::control::{self, ControlRequest, ControlResponse, call};
use cluster::member;
use cluster::transport::{Error as LinkError, Transport};
use node_config::NodeConfig;
use std::sync::Arc;
use std::time::Duration;
use tokio::task::JoinSet;
use tokio::time::sleep;

const BOOTSTRAP_NODE_ID: u64 = 1;

/// The time limit of one attempt to obtain an ID. Each failure is logged.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(10);

/// The pause between attempts. A leader without a quorum fails them at once.
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// The time after which a node without an ID exits, so that the failure is noticed.
const JOIN_TIMEOUT: Duration = Duration::from_secs(60);

/// The time a seed has to report whether it belongs to a cluster.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

/// Returns a new node's ID. With `bootstrap`, that is the first ID, unless a seed already belongs
/// to a cluster. Otherwise the seeds' leader assigns one, which is retried until `JOIN_TIMEOUT`.
pub(super) async fn obtain_id(
    config: &NodeConfig,
    address: &str,
    bootstrap: bool,
    transport: &Arc<Transport>,
) -> Result<u64, Error> {
    // The seed list may be the same on all nodes, and so include this one, which cannot answer yet.
    let others: Vec<String> =
        config.seeds.iter().filter(|seed| *seed != address).cloned().collect();
    if bootstrap {
        return match find_existing_cluster(others, transport).await {
            None => Ok(BOOTSTRAP_NODE_ID),
            Some((seed, detail)) => {
                Err(Error::ClusterExists { name: config.name.clone(), seed, detail })
            }
        };
    }
    if others.is_empty() {
        return Err(Error::NoSeeds(config.name.clone()));
    }

    let deadline = platform::clock::instant() + JOIN_TIMEOUT;
    let time_left = || deadline.saturating_duration_since(platform::clock::instant());
    loop {
        let timeout = time_left().clamp(RETRY_DELAY, ATTEMPT_TIMEOUT);
        match member::reserve_node_id(transport, &others, address, timeout).await {
            Err(error @ (member::Error::Control(_) | member::Error::Undecided(_)))
                if time_left() > RETRY_DELAY =>
            {
                let seconds = time_left().as_secs();
                tracing::warn!(
                    node = config.name, exit_in_secs = seconds, %error, "cannot join a cluster yet"
                );
                sleep(RETRY_DELAY).await;
            }
            Err(error @ member::Error::Control(control::Error::Unreachable(_))) => {
                return Err(Error::SeedsUnreachable(error));
            }
            id => return Ok(id?),
        }
    }
}

/// Returns a seed that belongs to a cluster, with a description of the evidence.
async fn find_existing_cluster(
    others: Vec<String>,
    transport: &Arc<Transport>,
) -> Option<(String, String)> {
    let mut probes = JoinSet::new();
    for address in others {
        let transport = Arc::clone(transport);
        probes.spawn(async move {
            let status = ControlRequest::Status { digest: false };
            (call(&transport, &address, &status, PROBE_TIMEOUT).await, address)
        });
    }

    while let Some(result) = probes.join_next().await {
        if let Ok((Err(control::Error::Link(LinkError::Refused(reason))), address)) = result {
            return Some((address, format!("it rejected this node: {reason}")));
        }
        if let Ok((Ok(ControlResponse::Status(status)), address)) = result
            && !status.members.is_empty()
        {
            let names: Vec<&str> = status.members.values().map(|member| &*member.name).collect();
            return Some((address, format!("members: {}", names.join(", "))));
        }
    }
    None
}
