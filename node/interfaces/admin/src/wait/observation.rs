//! Decides from one poll of all nodes whether a cluster is idle and in agreement.
//!
//! Each check adds its *reasons*: sentences that say what is still awaited. A *digest* is a hash of
//! all findings or incidents on a node, and a workload is *placeable* if some node could own it.

use super::WaitFor;
use crate::NodeResults;
use cluster::control::NodeStatus;
use node_health::progress::NodeProgress;
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};

/// The answers of one node.
pub(super) struct NodeObservation {
    pub status: NodeStatus,
    pub progress: NodeProgress,
}

/// The state on which the nodes of a settled cluster agree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SettledState {
    /// The nodes that agree.
    pub nodes: Vec<String>,
    /// The members that did not take part.
    pub unreachable: Vec<String>,
    /// Whether the nodes include a majority of the voters.
    pub quorum: bool,
    /// The index of the last applied entry of the control log.
    pub applied: u64,
    /// The number of findings.
    pub findings: u64,
    #[serde(skip)]
    findings_digest: String,
    #[serde(skip)]
    incidents_digest: Option<u64>,
}

/// One poll of a cluster's members.
pub(super) struct Observation {
    reachable: Vec<NodeObservation>,
    /// The error of each other node, by name.
    errors: BTreeMap<String, String>,
}

impl Observation {
    pub fn new(results: NodeResults<NodeObservation>) -> Self {
        let mut observation = Self { reachable: Vec::new(), errors: BTreeMap::new() };
        for (name, result) in results {
            match result {
                Ok(node) => observation.reachable.push(node),
                Err(error) => _ = observation.errors.insert(name, error.to_string()),
            }
        }
        observation
    }

    /// Returns the common state, or the reasons why the cluster has not settled.
    pub fn assess(mut self, nodes: WaitFor) -> Result<SettledState, Vec<String>> {
        let statuses = self.reachable.iter().map(|node| &node.status);
        let Some(newest) = statuses.max_by_key(|status| status.applied).cloned() else {
            return Err(vec!["no member of the cluster is reachable".to_owned()]);
        };
        // A removed node may keep running, unaware of its removal.
        self.reachable.retain(|node| newest.members.contains_key(&node.status.id));

        let mut reasons = Vec::new();
        let unreachable = self.check_members(&newest, nodes, &mut reasons);

        let voters = self.reachable.iter().filter(|node| newest.voters.contains(&node.status.id));
        let quorum = voters.count() > newest.voters.len() / 2;
        if quorum {
            self.check_leader(&mut reasons);
            self.check_leases(&mut reasons);
        }

        for node in &self.reachable {
            let pending = node.unfinished_work(newest.applied, quorum);
            reasons.extend(pending.iter().map(|work| format!("{}: {work}", node.status.name)));
        }
        let incidents_digest = self.check_digests(&mut reasons);

        if !reasons.is_empty() {
            return Err(reasons);
        }
        Ok(SettledState {
            nodes: self.reachable.iter().map(|node| node.status.name.clone()).collect(),
            unreachable,
            quorum,
            applied: newest.applied,
            findings: newest.threats.records,
            findings_digest: newest.threats.digest,
            incidents_digest,
        })
    }

    fn progress(&self) -> impl Iterator<Item = &NodeProgress> {
        self.reachable.iter().map(|node| &node.progress)
    }

    /// Returns the names of the members that did not respond, and adds a reason for each that must
    /// be waited for.
    fn check_members(
        &self,
        newest: &NodeStatus,
        nodes: WaitFor,
        reasons: &mut Vec<String>,
    ) -> Vec<String> {
        let mut unreachable = Vec::new();
        for (id, member) in &newest.members {
            let name = &member.name;
            if self.reachable.iter().any(|node| node.status.id == *id) {
                // Peers send nothing to a node that they consider dead, and give it no work.
                let misses_it = |peer: &NodeObservation| {
                    peer.status.id != *id && !peer.progress.live_peers.contains(id)
                };
                if !member.admitted || self.reachable.iter().any(misses_it) {
                    reasons.push(format!("{name} is joining, or some peers do not hear from it"));
                }
                continue;
            }

            // A node that is merely slow must not be left out.
            let is_alive = self.progress().any(|progress| progress.live_peers.contains(id));
            let error = self.errors.get(name).map_or("it has just joined", String::as_str);
            if nodes == WaitFor::AllNodes {
                reasons.push(format!("{name} does not respond: {error}"));
            } else if is_alive {
                reasons.push(format!("{name} does not respond, but may be alive: {error}"));
            }
            unreachable.push(name.clone());
        }
        unreachable
    }

    fn check_leader(&self, reasons: &mut Vec<String>) {
        let is_leading = |node: &&NodeObservation| node.status.leader == Some(node.status.id);
        let leader = self.reachable.iter().find(is_leading).map(|node| node.status.id);
        // `durable` says that a quorum can commit writes, as far as that node knows.
        let follows = |node: &NodeObservation| node.status.durable && node.status.leader == leader;
        if leader.is_none() || !self.reachable.iter().all(follows) {
            reasons.push("the nodes do not agree on a leader".to_owned());
        }
    }

    /// Checks that every workload has an owner with a lease. The work of an unowned one is in no
    /// node's queue, so empty queues alone would not reveal it.
    fn check_leases(&self, reasons: &mut Vec<String>) {
        let leased: BTreeSet<u32> =
            self.progress().flat_map(|progress| &progress.leases).copied().collect();
        let placeable = self.progress().flat_map(|progress| &progress.placeable);
        let unserved = placeable.filter(|workload| !leased.contains(workload)).count();
        if unserved > 0 {
            reasons.push(format!("workloads that wait for an owner: {unserved}"));
        }
    }

    /// Compares the findings and incidents, and returns the digest of the latter.
    fn check_digests(&self, reasons: &mut Vec<String>) -> Option<u64> {
        let findings: BTreeSet<&str> =
            self.reachable.iter().map(|node| node.status.threats.digest.as_str()).collect();
        let incidents: BTreeSet<u64> =
            self.progress().filter_map(|progress| progress.incidents).collect();

        if findings.len() > 1 {
            reasons.push("the nodes hold different findings".to_owned());
        } else if incidents.len() > 1 {
            reasons.push("the nodes hold different incidents".to_owned());
        }
        incidents.first().copied()
    }
}

impl NodeObservation {
    /// Returns what the node has yet to do, given the highest index that any node has applied.
    fn unfinished_work(&self, newest_applied: u64, has_quorum: bool) -> Vec<String> {
        let NodeStatus { applied, last_log, threats, .. } = &self.status;
        let mut backlog = self.progress.backlog.clone();

        // Without a quorum, the entries at the end of the log cannot be committed.
        let target = if has_quorum { newest_applied.max(*last_log) } else { newest_applied };
        backlog.add_queue("control log entries to apply", (target - applied) as usize);
        backlog.add_queue("findings to store", threats.unstored as usize);
        backlog.add_queue("findings to replicate", threats.unsent as usize);

        [backlog.starting, backlog.queued].concat()
    }
}

#[cfg(test)]
mod tests;
