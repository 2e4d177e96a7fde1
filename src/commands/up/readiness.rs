//! Waits until the nodes of `up` form a cluster.

use super::{PlannedNode, last_line, log_path};
use admin::{ClusterClient, operator};
use anyhow::{Result, bail};
use node::bootstrap::NodeStatus;
use std::io::IsTerminal as _;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::process::Child;

/// Time allowed for all nodes to become members.
const READY_TIMEOUT: Duration = Duration::from_secs(60);

/// Time for which a working cluster must lack a node with an ID before that node counts as removed.
/// A node that was interrupted during its first start requests admission every second.
const REMOVED_AFTER: Duration = Duration::from_secs(4);

/// Waits until every running node is a member, and stops nodes that were removed. A resumed cluster
/// continues without nodes that exited or are not ready, because the others may be needed to repair
/// them.
pub async fn wait(
    directory: &Path,
    nodes: &mut [PlannedNode],
    children: &mut [Child],
) -> Result<()> {
    let transport = Arc::new(operator(&directory.join("operator.toml"))?.0);
    let is_fresh = !nodes.iter().any(|node| node.has_state);
    let (started, mut working_since, mut shown) = (Instant::now(), None, usize::MAX);
    loop {
        mark_exited(directory, is_fresh, nodes, children)?;
        let (mut ready, mut waiting) = (Vec::new(), Vec::new());
        for (index, node) in nodes.iter().enumerate().filter(|(_, node)| node.is_running) {
            // Query each node directly, because a removed node has an outdated member list.
            let status = ClusterClient::new(Arc::clone(&transport), vec![node.address.clone()])
                .first_reachable()
                .await;
            match status {
                Ok((_, status)) if is_ready(&status, nodes) => ready.push((index, status)),
                _ => waiting.push(index),
            }
        }
        // A removed node may be unaware of its removal and still report that it is ready.
        let newest = ready.iter().map(|(_, status)| status).max_by_key(|status| status.applied);
        let is_member = |name: &str| {
            newest.is_some_and(|status| status.members.values().any(|member| member.name == name))
        };
        waiting.extend(ready.iter().filter(|(_, s)| !is_member(&s.name)).map(|(index, _)| *index));
        if ready.len() != shown && !waiting.is_empty() && std::io::stderr().is_terminal() {
            shown = ready.len();
            eprintln!("{shown} of {} nodes are ready", nodes.len());
        }
        let is_late = started.elapsed() > READY_TIMEOUT;
        if is_late && (is_fresh || ready.is_empty()) {
            bail!("not ready within {READY_TIMEOUT:?}; logs are in {}", directory.display());
        }
        if !ready.is_empty() {
            let is_settled =
                working_since.get_or_insert_with(Instant::now).elapsed() > REMOVED_AFTER;
            for &index in &waiting {
                let node = &mut nodes[index];
                if is_settled && node.has_state && !is_member(&node.name) {
                    stop_removed(node, &mut children[index]).await?;
                } else if is_late {
                    let reason = last_line(&log_path(directory, node));
                    println!(
                        "{} is not ready; the other nodes keep running\n  {reason}",
                        node.name
                    );
                }
            }
            if waiting.is_empty() || is_late {
                return Ok(());
            }
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

/// Returns whether a node has a quorum and sees every running new node admitted, as a voter if so
/// planned. Existing members keep the role that the operator gave them.
fn is_ready(status: &NodeStatus, nodes: &[PlannedNode]) -> bool {
    let has_joined = |node: &PlannedNode| {
        status.members.iter().any(|(id, member)| {
            member.name == node.name
                && member.admitted
                && (!node.votes || status.voters.contains(id))
        })
    };
    let mut new = nodes.iter().filter(|node| node.is_running && !node.has_state);
    let is_admitted = status.members.get(&status.id).is_some_and(|member| member.admitted);
    status.durable && is_admitted && new.all(has_joined)
}

/// Marks the nodes whose process has exited. Fails if that leaves no cluster.
fn mark_exited(
    directory: &Path,
    is_fresh: bool,
    nodes: &mut [PlannedNode],
    children: &mut [Child],
) -> Result<()> {
    let mut ended = 0;
    for (child, node) in children.iter_mut().zip(nodes.iter_mut()) {
        if child.try_wait()?.is_some() {
            node.is_running = false;
            ended += 1;
        }
    }
    let is_fatal = is_fresh || ended == nodes.len();
    for (child, node) in children.iter_mut().zip(nodes.iter()).filter(|_| is_fatal) {
        if let Some(status) = child.try_wait()? {
            bail!("{} exited ({status}): {}", node.name, last_line(&log_path(directory, node)));
        }
    }
    Ok(())
}

/// Stops a removed node, which would otherwise respond to commands with stale state.
async fn stop_removed(node: &mut PlannedNode, child: &mut Child) -> Result<()> {
    let (name, data) = (&node.name, node.data.display());
    println!("{name} was removed from the cluster and is stopped. To add it again, delete {data}");
    node.is_running = false;
    Ok(super::stop(child).await?)
}
