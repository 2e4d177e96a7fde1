//! Waits until the nodes of `up` form a cluster and serve their APIs.
//!
//! `watchfire up` runs a local cluster, in which `children[i]` is the process of `nodes[i]`. The
//! cluster is fresh if no node has state from an earlier run, and otherwise resumed. A member is
//! admitted once it may own workloads.

use super::{PlannedNode, last_line, log_path};
use admin::{ClusterClient, NodeClient, ReachableNode, operator};
use anyhow::{Result, bail};
use bootstrap::NodeStatus;
use cluster::transport::Transport;
use std::collections::BTreeSet;
use std::io::IsTerminal as _;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::process::Child;

/// Time allowed for all nodes to become members.
const READY_TIMEOUT: Duration = Duration::from_secs(60);

/// Time for which a working cluster must lack a node from an earlier run before that node counts as
/// removed. It leaves time for a node that was interrupted during its first start, which has an ID
/// but is no member yet, and requests admission every second.
const REMOVED_AFTER: Duration = Duration::from_secs(4);

/// Time after which the reason for a delay is printed. A start takes a few seconds.
const EXPLAIN_AFTER: Duration = Duration::from_secs(10);

const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The result of one poll of the running nodes, which are identified by their index in the plan.
#[derive(Default)]
struct Poll {
    /// The nodes that are members and have a quorum.
    joined: Vec<(usize, NodeStatus)>,
    /// The nodes that are not ready. Those that have joined come with the part that is missing.
    waiting: Vec<(usize, Option<String>)>,
}

impl Poll {
    /// Returns whether the most up-to-date node lists `name` as a member.
    fn is_member(&self, name: &str) -> bool {
        let statuses = self.joined.iter().map(|(_, status)| status);
        let newest = statuses.max_by_key(|status| status.applied);
        newest.is_some_and(|status| status.members.values().any(|member| member.name == name))
    }

    /// Returns whether a member would direct clients to an earlier address of `node`.
    fn has_outdated_address(&self, node: &NodeStatus) -> bool {
        self.joined
            .iter()
            .filter(|(_, status)| self.is_member(&status.name))
            .filter_map(|(_, status)| status.members.get(&node.id))
            .any(|member| member.address != node.address)
    }
}

/// Waits until every running node is a member and its API answers, and stops nodes that were
/// removed. A resumed cluster continues without nodes that exited or are not ready, because the
/// others may be needed to repair them.
pub async fn wait(
    directory: &Path,
    nodes: &mut [PlannedNode],
    children: &mut [Child],
) -> Result<()> {
    let transport = operator(&directory.join("operator.toml"))?.transport;
    let transport = Arc::new(transport);
    let is_fresh = !nodes.iter().any(|node| node.has_state);
    let started = Instant::now();
    let mut working_since = None;
    let mut progress = Progress::default();

    loop {
        mark_exited(directory, is_fresh, nodes, children)?;
        let poll = poll_nodes(&transport, nodes).await;
        progress.show(&poll, nodes, started.elapsed());

        let is_working = !poll.joined.is_empty();
        if is_working && poll.waiting.is_empty() {
            return Ok(());
        }

        if is_working && working_since.get_or_insert_with(Instant::now).elapsed() > REMOVED_AFTER {
            for &(index, _) in &poll.waiting {
                let node = &mut nodes[index];
                if node.has_state && !poll.is_member(&node.name) {
                    stop_removed(node, &mut children[index]).await?;
                }
            }
        }

        if started.elapsed() > READY_TIMEOUT {
            if is_fresh || !is_working {
                bail!("not ready within {READY_TIMEOUT:?}; logs are in {}", directory.display());
            }
            for (index, reason) in poll.waiting {
                let node = &nodes[index];
                let reason = reason.unwrap_or_else(|| last_line(&log_path(directory, node)));
                println!("{} is not ready; the other nodes keep running\n  {reason}", node.name);
            }
            return Ok(());
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

async fn poll_nodes(transport: &Arc<Transport>, nodes: &[PlannedNode]) -> Poll {
    let mut poll = Poll::default();
    for (index, node) in nodes.iter().enumerate().filter(|(_, node)| node.is_running) {
        // Query each node directly, because a removed node has an outdated member list.
        let client = ClusterClient::new(Arc::clone(transport), vec![node.address.clone()]);
        match client.first_reachable().await {
            Ok(ReachableNode { status, .. }) if has_joined(&status, nodes) => {
                poll.joined.push((index, status))
            }
            _ => poll.waiting.push((index, None)),
        }
    }

    let mut unready = Vec::new();
    for (index, status) in &poll.joined {
        let address = nodes[*index].address.clone();
        let node = NodeClient { transport: Arc::clone(transport), address };
        // A removed node may be unaware of its removal and still report that it is ready.
        if !poll.is_member(&status.name) {
            unready.push((*index, None));
        } else if poll.has_outdated_address(status) {
            unready.push((*index, Some("the cluster has not recorded its new address".to_owned())));
        } else if let Some(part) = starting_part(&node).await {
            unready.push((*index, Some(part)));
        }
    }
    poll.waiting.extend(unready);
    poll
}

/// Describes a part of the node that does not serve yet, such as its API.
///
/// The node is asked instead of its API, which may have a certificate that this process does not
/// trust, and whose port may be held by another program.
async fn starting_part(node: &NodeClient) -> Option<String> {
    match node.progress().await {
        Ok(progress) => progress.backlog.starting.into_iter().next(),
        Err(error) => Some(error.to_string()),
    }
}

/// The progress that has been printed.
#[derive(Default)]
struct Progress {
    ready: Option<usize>,
    explanations: BTreeSet<String>,
}

impl Progress {
    fn show(&mut self, poll: &Poll, nodes: &[PlannedNode], elapsed: Duration) {
        let ready = nodes.iter().filter(|node| node.is_running).count() - poll.waiting.len();
        let has_changed = self.ready.replace(ready) != Some(ready);
        if has_changed && !poll.waiting.is_empty() && std::io::stderr().is_terminal() {
            eprintln!("{ready} of {} nodes are ready", nodes.len());
        }

        if elapsed < EXPLAIN_AFTER {
            return;
        }
        for (index, reason) in &poll.waiting {
            let Some(reason) = reason else { continue };
            let explanation = format!("waiting for {}: {reason}", nodes[*index].name);
            if self.explanations.insert(explanation.clone()) {
                eprintln!("{explanation}");
            }
        }
    }
}

/// Returns whether a node has a quorum and sees every running new node admitted, as a voter if so
/// planned. Existing members keep the role that the operator gave them.
fn has_joined(status: &NodeStatus, nodes: &[PlannedNode]) -> bool {
    let is_in_place = |node: &PlannedNode| {
        status.members.iter().any(|(id, member)| {
            member.name == node.name
                && member.admitted
                && (!node.votes || status.voters.contains(id))
        })
    };

    let mut new = nodes.iter().filter(|node| node.is_running && !node.has_state);
    let is_admitted = status.members.get(&status.id).is_some_and(|member| member.admitted);
    status.durable && is_admitted && new.all(is_in_place)
}

/// Marks the nodes whose process has exited. Fails if all have, or if any node of a new cluster
/// has.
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
    if !is_fatal {
        return Ok(());
    }
    for (child, node) in children.iter_mut().zip(nodes.iter()) {
        if let Some(status) = child.try_wait()? {
            bail!("{} exited ({status}): {}", node.name, last_line(&log_path(directory, node)));
        }
    }
    Ok(())
}

/// Stops a removed node, which would otherwise respond to commands with stale state.
async fn stop_removed(node: &mut PlannedNode, child: &mut Child) -> Result<()> {
    let name = &node.name;
    let data = node.data.display();
    println!("{name} was removed from the cluster and is stopped. To add it again, delete {data}");
    node.is_running = false;
    Ok(super::stop(child).await?)
}
