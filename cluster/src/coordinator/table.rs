//! The shard routing table, derived from the control log.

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
    pub shards: BTreeMap<u32, u32>,
    workloads: BTreeSet<u32>,
    /// The owner of each owned workload.
    pub owned: BTreeMap<u32, Arc<WorkloadOwner>>,
}

impl RoutingTable {
    /// Updates the table, reusing unchanged entries because usually only one owner changes.
    pub fn update(&mut self, log: &ControlLog) {
        let (nodes, all) = (log.nodes().members(), log.workloads().all());
        // A workload's shards never change.
        if !self.workloads.iter().eq(all.keys()) {
            self.workloads = all.keys().copied().collect();
            self.shards.clear();
            for (number, workload) in all {
                self.shards.extend(workload.shards.iter().map(|shard| (*shard, *number)));
            }
            self.owned.retain(|number, _| all.contains_key(number));
        }
        // Compare the strings only once per owner, since all its workloads share them.
        let mut verified: Vec<u64> = Vec::with_capacity(nodes.len());
        for (number, workload) in all {
            let owner = workload.owner.and_then(|id| Some((id, nodes.get(&id)?)));
            let Some((id, node)) = owner else {
                self.owned.remove(number);
                continue;
            };
            let same = |known: &Arc<WorkloadOwner>| {
                (known.node, known.epoch) == (id, workload.epoch)
                    && (verified.contains(&id) || known.matches(node))
            };
            if self.owned.get(number).is_some_and(same) {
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
        let (nodes, all) = (log.nodes().members(), log.workloads().all());
        // Compare the strings only once per owner, since all its workloads share them.
        let mut verified: Vec<u64> = Vec::with_capacity(nodes.len());
        let mut owned = self.owned.iter();
        for (number, workload) in all {
            let Some(id) = workload.owner else { continue };
            let known = verified.contains(&id);
            let node = if known { None } else { nodes.get(&id) };
            if !known && node.is_none() {
                continue;
            }
            let same = owned.next().is_some_and(|(known, owned)| {
                (*known, owned.node, owned.epoch) == (*number, id, workload.epoch)
                    && node.is_none_or(|node| owned.matches(node))
            });
            if !same {
                return false;
            }
            verified.extend(node.map(|_| id));
        }
        let numbers = self.workloads.iter().eq(all.keys());
        owned.next().is_none() && numbers
    }
}
