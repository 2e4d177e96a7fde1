//! Cluster membership: regions and nodes.

use super::limits::{MAX_ADDRESS_BYTES, MAX_DEPARTED_NODES, MAX_NODES, MAX_REGIONS};
use super::reply::{
    ApplyResult, CommandReply, ObjectKind, Rejection, check_capacity, check_name, check_size,
    unknown,
};
use domain::Text;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// A member of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Node {
    /// Unique among current members.
    pub name: Text,
    pub region: Text,
    /// The listen address.
    pub address: Text,
    /// Increases each time the node opens its state. Messages from earlier ones are rejected.
    pub incarnation: u64,
    /// Whether the node may own workloads.
    pub admitted: bool,
}

/// The regions, the current members and the ids of departed nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Nodes {
    regions: BTreeSet<Text>,
    present: BTreeMap<u64, Node>,
    /// The ids of departed nodes, which are never reused. At the limit, the lowest id is folded
    /// into `left_below`.
    left: BTreeSet<u64>,
    /// Every non-member id up to and including this one counts as departed.
    left_below: Option<u64>,
}

impl Nodes {
    pub const fn regions(&self) -> &BTreeSet<Text> {
        &self.regions
    }

    pub const fn members(&self) -> &BTreeMap<u64, Node> {
        &self.present
    }

    pub fn has_left(&self, node: u64) -> bool {
        let is_below_bound = self.left_below.is_some_and(|bound| node <= bound);
        self.left.contains(&node) || (is_below_bound && !self.present.contains_key(&node))
    }

    pub(super) fn get(&self, node: u64) -> Result<&Node, Rejection> {
        self.present.get(&node).ok_or_else(|| unknown(ObjectKind::Node, node))
    }

    pub(super) fn check_region(&self, region: &Text) -> Result<(), Rejection> {
        if self.regions.contains(region) {
            Ok(())
        } else {
            Err(unknown(ObjectKind::Region, region))
        }
    }

    pub(super) fn add_region(&mut self, region: &Text) -> ApplyResult {
        check_name(ObjectKind::Region, region)?;
        if self.regions.contains(region) {
            return Ok(CommandReply::Unchanged);
        }
        check_capacity(ObjectKind::Region, self.regions.len(), MAX_REGIONS)?;
        self.regions.insert(region.clone());
        Ok(CommandReply::Done)
    }

    /// Adds a node, or records the new address and incarnation of a member that has restarted.
    pub(super) fn join(&mut self, id: u64, node: Node) -> ApplyResult {
        check_name(ObjectKind::Node, &node.name)?;
        check_size(ObjectKind::Address, node.address.len(), MAX_ADDRESS_BYTES)?;
        self.check_region(&node.region)?;
        if self.has_left(id) {
            return Err(Rejection::NodeLeft(id));
        }
        if self.present.iter().any(|(other, member)| *other != id && member.name == node.name) {
            return Err(Rejection::Exists { kind: ObjectKind::Node, name: node.name });
        }

        let Some(existing) = self.present.get_mut(&id) else {
            check_capacity(ObjectKind::Node, self.present.len(), MAX_NODES)?;
            self.present.insert(id, node);
            return Ok(CommandReply::Done);
        };
        if existing.name != node.name || existing.region != node.region {
            return Err(Rejection::Exists { kind: ObjectKind::Node, name: id.to_string().into() });
        }

        let node = Node { admitted: existing.admitted, ..node };
        if *existing == node {
            return Ok(CommandReply::Unchanged);
        }
        if node.incarnation <= existing.incarnation {
            return Err(Rejection::StaleIncarnation {
                given: node.incarnation,
                known: existing.incarnation,
            });
        }
        *existing = node;
        Ok(CommandReply::Done)
    }

    /// Allows a node that has joined to own workloads.
    pub(super) fn admit(&mut self, node: u64) -> ApplyResult {
        let node = self.present.get_mut(&node).ok_or_else(|| unknown(ObjectKind::Node, node))?;
        let was_admitted = std::mem::replace(&mut node.admitted, true);
        Ok(CommandReply::done_if(!was_admitted))
    }

    /// Removes a member for good. The caller must have checked that it owns no workloads.
    pub(super) fn leave(&mut self, node: u64) -> ApplyResult {
        if self.has_left(node) {
            return Ok(CommandReply::Unchanged);
        }
        self.get(node)?;

        self.present.remove(&node);
        self.left.insert(node);
        if self.left.len() > MAX_DEPARTED_NODES {
            self.left_below = self.left.pop_first().max(self.left_below);
        }
        Ok(CommandReply::Done)
    }
}
