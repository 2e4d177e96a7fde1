//! Resolves a fault's target to nodes and links when the fault starts.
//!
//! A fault is identified by its index in the plan, from which its random choices derive.

use crate::experiment::{Direction, HealthyCore, PartitionShape, Role, Target};
use crate::plan::{LinkScope, Plan};
use std::collections::BTreeSet;

/// Arbitrary IDs that give each purpose its own random numbers from the run's seed.
const TARGET_STREAM: u64 = 60;
const CORE_STREAM: u64 = 71;

/// A world whose nodes can be selected by role.
pub trait TargetResolver {
    fn plan(&self) -> &Plan;

    fn leader(&self) -> Option<usize>;

    fn owner(&self, workload: u32) -> Option<usize>;

    /// Returns whether a majority of the voters keeps its disks if `node` loses its own in addition
    /// to `lost`. Data that a majority has lost cannot be recovered.
    fn can_spare_disk(&self, node: usize, lost: &BTreeSet<usize>) -> bool {
        let voters = self.plan().voters();
        let intact = voters.iter().filter(|voter| **voter != node && !lost.contains(voter)).count();
        intact > voters.len() / 2
    }

    /// Returns the nodes that currently match `target`. `subject` is the node that triggered the
    /// fault.
    fn targets(&self, fault: usize, target: &Target, subject: Option<usize>) -> Vec<usize> {
        let plan = self.plan();
        let all = 0..plan.nodes.len();
        match target {
            Target::Node(name) => all.filter(|node| plan.nodes[*node].name == *name).collect(),
            Target::Region(name) => {
                all.filter(|node| plan.regions[plan.nodes[*node].region] == *name).collect()
            }
            Target::Role(Role::Leader) => self.leader().into_iter().collect(),
            Target::Role(Role::Owner(workload)) => self.owner(*workload).into_iter().collect(),
            Target::Role(Role::Voter) => {
                all.filter(|node| plan.nodes[*node].voter).take(1).collect()
            }
            Target::Role(Role::Learner) => {
                all.filter(|node| !plan.nodes[*node].voter).take(1).collect()
            }
            Target::Any(count) => self.random_nodes(fault, *count as usize),
            Target::Percent(percent) => {
                let count = (plan.nodes.len() * *percent as usize).div_ceil(100);
                self.random_nodes(fault, count)
            }
            Target::Subject => subject.into_iter().collect(),
            Target::All | Target::Actor(_) => all.collect(),
        }
    }

    fn random_nodes(&self, fault: usize, count: usize) -> Vec<usize> {
        let mut nodes: Vec<usize> = (0..self.plan().nodes.len()).collect();
        nodes.sort_by_key(|node| self.plan().draw(TARGET_STREAM, fault as u64, *node as u64));
        nodes.truncate(count);
        nodes.sort_unstable();
        nodes
    }

    /// Returns the directed node pairs that a link fault applies to.
    fn links(
        &self,
        fault: usize,
        scope: &LinkScope,
        direction: Direction,
        subject: Option<usize>,
    ) -> Vec<(usize, usize)> {
        let all: Vec<usize> = (0..self.plan().nodes.len()).collect();
        let cut_off = |selected: Vec<usize>| {
            let others = all.iter().copied().filter(|node| !selected.contains(node)).collect();
            pairs(&[selected, others], direction)
        };
        let mesh =
            || pairs(&all.iter().map(|node| vec![*node]).collect::<Vec<_>>(), Direction::Both);

        match scope {
            LinkScope::Sides(sides) => pairs(sides, direction),
            LinkScope::Of(None) => mesh(),
            LinkScope::Of(Some(target))
            | LinkScope::Shape(PartitionShape::Isolate, Some(target)) => {
                cut_off(self.targets(fault, target, subject))
            }
            LinkScope::Shape(PartitionShape::Isolate, None) => {
                cut_off(self.leader().into_iter().collect())
            }
            LinkScope::Shape(PartitionShape::Halves, _) => {
                cut_off(self.random_nodes(fault, all.len() / 2))
            }
            LinkScope::Shape(PartitionShape::MajorityMinority, _) => {
                let voters = self.plan().voters();
                cut_off(voters[..(voters.len() - 1) / 2].to_vec())
            }
            LinkScope::Shape(PartitionShape::Bridge, _) => {
                let order = self.random_nodes(fault, all.len() / 2);
                // The first node is the bridge and reaches both halves.
                let Some((_, half)) = order.split_first() else { return Vec::new() };
                let rest = all.iter().filter(|node| !order.contains(node)).copied().collect();
                pairs(&[half.to_vec(), rest], direction)
            }
            LinkScope::Shape(PartitionShape::Ring, _) => {
                // Only neighbours stay connected, and the first and last node are neighbours too.
                let is_far = |distance: usize| distance > 1 && distance + 1 < all.len();
                mesh().into_iter().filter(|(from, to)| is_far(from.abs_diff(*to))).collect()
            }
        }
    }
}

/// Picks the nodes to heal for the liveness phase. A random core is a majority of each region,
/// since fewer nodes cannot acknowledge events, and a majority of the voters. Nodes that `lost`
/// their disks no longer vote.
pub fn healthy_core(plan: &Plan, lost: impl Fn(usize) -> bool) -> Vec<usize> {
    let mut all: Vec<usize> = (0..plan.nodes.len()).collect();
    if plan.core == HealthyCore::All {
        return all;
    }

    all.sort_by_key(|node| plan.draw(CORE_STREAM, *node as u64, 0));
    let intact_voters = all.iter().copied().filter(|node| plan.nodes[*node].voter && !lost(*node));
    let mut core: BTreeSet<usize> = intact_voters.take(plan.voters().len() / 2 + 1).collect();

    for region in 0..plan.regions.len() {
        let here = all.iter().copied().filter(|node| plan.nodes[*node].region == region);
        core.extend(here.clone().take(here.count() / 2 + 1));
    }
    core.into_iter().collect()
}

/// Returns the directed pairs between different sides. `direction` is relative to the first side.
fn pairs(sides: &[Vec<usize>], direction: Direction) -> Vec<(usize, usize)> {
    let mut pairs = Vec::new();
    for (at, side) in sides.iter().enumerate() {
        for (other_at, other) in sides.iter().enumerate().filter(|(index, _)| *index != at) {
            let is_affected = match direction {
                Direction::Both => true,
                Direction::Out => other_at != 0,
                Direction::In => at != 0,
            };
            if is_affected {
                pairs.extend(side.iter().flat_map(|from| other.iter().map(|to| (*from, *to))));
            }
        }
    }
    pairs
}
