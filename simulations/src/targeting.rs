//! Resolves a fault's target to nodes and links when the fault starts.

use crate::experiment::{Direction, PartitionShape, Role, Target};
use crate::plan::{LinkScope, Plan};
use std::collections::BTreeSet;

/// Random stream IDs.
const TARGET_STREAM: u64 = 60;
const CORE_STREAM: u64 = 71;

/// A world whose nodes can be selected by role.
pub trait TargetResolver {
    fn plan(&self) -> &Plan;

    /// Returns the nodes that currently have `role`.
    fn role(&self, role: &Role) -> Vec<usize>;

    /// Returns the nodes that the plan makes voters.
    fn voters(&self) -> Vec<usize> {
        let nodes = self.plan().nodes.iter().enumerate();
        nodes.filter(|(_, node)| node.voter).map(|(at, _)| at).collect()
    }

    /// Returns whether a majority of the voters keeps its disks if `node` loses its own in addition
    /// to `lost`. Data that a majority has lost cannot be recovered.
    fn can_spare_disk(&self, node: usize, lost: &BTreeSet<usize>) -> bool {
        let voters = self.voters();
        let intact = voters.iter().filter(|v| **v != node && !lost.contains(v)).count();
        intact > voters.len() / 2
    }

    /// Returns the nodes that currently match `target`. `subject` is the node that triggered the
    /// fault.
    fn targets(&self, fault: usize, target: &Target, subject: Option<usize>) -> Vec<usize> {
        let plan = self.plan();
        let all = 0..plan.nodes.len();
        match target {
            Target::Node(name) => all.filter(|n| plan.nodes[*n].name == *name).collect(),
            Target::Region(name) => {
                all.filter(|n| plan.regions[plan.nodes[*n].region] == *name).collect()
            }
            Target::Role(role) => self.role(role),
            Target::Any(count) => self.random_nodes(fault, *count as usize),
            Target::Percent(percent) => {
                let count = (plan.nodes.len() * *percent as usize).div_ceil(100);
                self.random_nodes(fault, count)
            }
            Target::Subject => subject.into_iter().collect(),
            Target::All | Target::Actor(_) => all.collect(),
        }
    }

    /// Picks `count` random nodes.
    fn random_nodes(&self, fault: usize, count: usize) -> Vec<usize> {
        let plan = self.plan();
        let mut all: Vec<(u64, usize)> = (0..plan.nodes.len())
            .map(|n| (plan.draw(TARGET_STREAM, fault as u64, n as u64), n))
            .collect();
        all.sort_unstable();
        let mut selected: Vec<usize> = all.into_iter().take(count).map(|(_, n)| n).collect();
        selected.sort_unstable();
        selected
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
        let split = |selected: Vec<usize>| {
            let others = all.iter().copied().filter(|n| !selected.contains(n)).collect();
            vec![selected, others]
        };
        match scope {
            LinkScope::Sides(sides) => pairs(sides, direction),
            LinkScope::Of(None) => {
                let each: Vec<Vec<usize>> = all.iter().map(|n| vec![*n]).collect();
                pairs(&each, Direction::Both)
            }
            LinkScope::Of(Some(target)) => {
                let selected = self.targets(fault, target, subject);
                pairs(&split(selected), direction)
            }
            LinkScope::Shape(shape, target) => match shape {
                PartitionShape::Isolate => {
                    let target = target.as_ref().unwrap_or(&Target::Role(Role::Leader));
                    let selected = self.targets(fault, target, subject);
                    pairs(&split(selected), direction)
                }
                PartitionShape::Halves => {
                    pairs(&split(self.random_nodes(fault, all.len() / 2)), direction)
                }
                PartitionShape::MajorityMinority => {
                    let voters = self.voters();
                    let few = (voters.len() - 1) / 2;
                    let selected = self.random_nodes(fault, all.len());
                    let selected =
                        selected.into_iter().filter(|n| voters.contains(n)).take(few).collect();
                    pairs(&split(selected), direction)
                }
                PartitionShape::Bridge => {
                    let order = self.random_nodes(fault, all.len() / 2);
                    // The first node is the bridge and reaches both halves.
                    let Some((_, half)) = order.split_first() else { return Vec::new() };
                    let rest = all.iter().filter(|n| !order.contains(n)).copied().collect();
                    pairs(&[half.to_vec(), rest], direction)
                }
                PartitionShape::Ring => {
                    let near = |a: usize, b: usize| {
                        let apart = a.abs_diff(b);
                        apart <= 1 || apart + 1 >= all.len()
                    };
                    let each: Vec<Vec<usize>> = all.iter().map(|n| vec![*n]).collect();
                    let all = pairs(&each, Direction::Both);
                    all.into_iter().filter(|(a, b)| !near(*a, *b)).collect()
                }
            },
        }
    }
}

/// Picks the healthy core for the liveness phase: a majority of each region, since fewer nodes
/// cannot acknowledge events, and a majority of the voters. Nodes that `lost` their disks no longer
/// vote.
pub fn healthy_core(plan: &Plan, lost: impl Fn(usize) -> bool) -> Vec<usize> {
    let all: Vec<usize> = (0..plan.nodes.len()).collect();
    let rank = |n: &usize| plan.draw(CORE_STREAM, *n as u64, 0);
    let mut core: BTreeSet<usize> = BTreeSet::new();
    for region in 0..plan.regions.len() {
        let here = all.iter().filter(|n| plan.nodes[**n].region == region);
        let mut here: Vec<usize> = here.copied().collect();
        here.sort_by_key(rank);
        let majority = here.len() / 2 + 1;
        core.extend(here.into_iter().take(majority));
    }
    let voters: Vec<usize> = all.iter().copied().filter(|n| plan.nodes[*n].voter).collect();
    let need = voters.len() / 2 + 1;
    let mut intact: Vec<usize> = voters.into_iter().filter(|v| !lost(*v)).collect();
    intact.sort_by_key(rank);
    core.extend(intact.into_iter().take(need));
    core.into_iter().collect()
}

/// Returns the directed pairs between different sides. `direction` is relative to the first side.
fn pairs(sides: &[Vec<usize>], direction: Direction) -> Vec<(usize, usize)> {
    let mut pairs = Vec::new();
    for (at, side) in sides.iter().enumerate() {
        for (other_at, other) in sides.iter().enumerate().filter(|(o, _)| *o != at) {
            let hit = match direction {
                Direction::Both => true,
                Direction::Out => other_at != 0,
                Direction::In => at != 0,
            };
            if hit {
                pairs.extend(side.iter().flat_map(|a| other.iter().map(|b| (*a, *b))));
            }
        }
    }
    pairs
}
