//! The shard routing table, derived from the control log.
//!
//! The table is read under a lock, so the caller asks `is_current` before it locks for an update.

use coordination::control_log::{ControlLog, Node};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// A workload's owner and epoch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WorkloadOwner {
    pub workload: u32,
    pub node: u64,
    pub name: String,
    pub region: String,
    pub address: String,
    pub epoch: u64,
}

impl WorkloadOwner {
    fn matches(&self, node: &Node) -> bool {
        *self.name == *node.name && *self.region == *node.region && *self.address == *node.address
    }
}

/// The mapping from shards to workloads to owners.
#[derive(Default)]
pub(super) struct RoutingTable {
    /// The workload of each shard.
    pub shards: BTreeMap<u32, u32>,
    workloads: BTreeSet<u32>,
    /// The owner of each owned workload.
    pub owned: BTreeMap<u32, Arc<WorkloadOwner>>,
}

impl RoutingTable {
    /// Updates the table, reusing unchanged entries because usually only one owner changes.
    pub fn update(&mut self, log: &ControlLog) {
        let nodes = log.nodes().members();
        let workloads = log.workloads().all();

        // A workload's shards never change.
        if !self.workloads.iter().eq(workloads.keys()) {
            self.workloads = workloads.keys().copied().collect();
            self.shards.clear();
            for (number, workload) in workloads {
                self.shards.extend(workload.shards.iter().map(|shard| (*shard, *number)));
            }
            self.owned.retain(|number, _| workloads.contains_key(number));
        }

        // Compare the strings only once per owner, since all its workloads share them. This lists
        // the nodes whose name, region and address were found unchanged.
        let mut verified: Vec<u64> = Vec::with_capacity(nodes.len());
        for (number, workload) in workloads {
            let owner = workload.owner.and_then(|id| Some((id, nodes.get(&id)?)));
            let Some((id, node)) = owner else {
                self.owned.remove(number);
                continue;
            };

            let is_unchanged = |known: &Arc<WorkloadOwner>| {
                known.node == id
                    && known.epoch == workload.epoch
                    && (verified.contains(&id) || known.matches(node))
            };
            if self.owned.get(number).is_some_and(is_unchanged) {
                if !verified.contains(&id) {
                    verified.push(id);
                }
                continue;
            }

            let owned = WorkloadOwner {
                workload: *number,
                node: id,
                name: node.name.to_string(),
                region: node.region.to_string(),
                address: node.address.to_string(),
                epoch: workload.epoch,
            };
            self.owned.insert(*number, Arc::new(owned));
        }
    }

    /// Returns whether the table matches the control log. Called ten times per second.
    pub fn is_current(&self, log: &ControlLog) -> bool {
        let nodes = log.nodes().members();
        let workloads = log.workloads().all();

        // Compare the strings only once per owner, since all its workloads share them.
        let mut verified: Vec<u64> = Vec::with_capacity(nodes.len());
        // Both maps are sorted by workload, so they are compared in step.
        let mut entries = self.owned.iter();
        for (number, workload) in workloads {
            let Some(id) = workload.owner else { continue };
            let unverified_node = if verified.contains(&id) {
                None
            } else {
                // The table has no entry for an owner that is not a member.
                let Some(node) = nodes.get(&id) else { continue };
                Some(node)
            };

            let Some((entry_number, entry)) = entries.next() else { return false };
            if entry_number != number || entry.node != id || entry.epoch != workload.epoch {
                return false;
            }
            if let Some(node) = unverified_node {
                if !entry.matches(node) {
                    return false;
                }
                verified.push(id);
            }
        }

        entries.next().is_none() && self.workloads.iter().eq(workloads.keys())
    }
}
