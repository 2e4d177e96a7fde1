//! Failover planning: reassigns the shared workloads of failed and draining nodes, and moves
//! workloads back home. The result is a plan of commands that can be reviewed before it runs.
//!
//! Each command carries the expected epoch, so the control log rejects a stale plan. Planning runs
//! to a fixed point: after the plan is applied, the same conditions yield an empty plan. Healthy
//! placements are never touched.
//!
//! A region *has the state* of a workload if it holds a recent checkpoint. An *orphan* is a
//! workload without a healthy owner.

mod plan;

pub use plan::{FailoverPlan, FailoverStep, MoveReason, NewRegions, NodeInRegion};

use crate::control_log::{ControlLog, Workload};
use crate::placement::{Candidate, ClusterConditions, NodeHealth, Placement, health};
use domain::Text;
use domain::mutants::{Mutant, is_live};
use std::collections::BTreeMap;

/// Maximum utilization, in percent, up to which a node takes over orphaned workloads.
pub const MAX_FILL: u64 = 100;

/// Maximum utilization, in percent, for moving a workload that has a healthy owner. The gap to
/// [`MAX_FILL`] is hysteresis against oscillation.
pub const MAX_FAILBACK_FILL: u64 = 80;

/// The kinds of moves that a plan may contain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FailoverPolicy {
    /// Whether a workload may go to any region when neither of its own can take it. It has no
    /// checkpoint there, and that region becomes its failover region.
    pub any_region: bool,
    /// Whether workloads return home once their home region can take them.
    pub failback: bool,
}

impl Default for FailoverPolicy {
    /// Favors availability: any region is allowed, and failback is on.
    fn default() -> Self {
        Self { any_region: true, failback: true }
    }
}

/// Plans the moves that the current conditions require, and no others.
pub fn plan(
    log: &ControlLog,
    conditions: &ClusterConditions,
    policy: FailoverPolicy,
) -> FailoverPlan {
    if is_settled(log, conditions) {
        return FailoverPlan::default();
    }

    let mut planner = Planner {
        placement: Placement::new(log, conditions),
        policy,
        assignments: BTreeMap::new(),
        unplaced: BTreeMap::new(),
    };

    // Moves free up capacity for other moves. Each round after the first puts at least one workload
    // in its final place, which bounds the number of rounds. A workload moves at most twice: to a
    // healthy node, and then home.
    for _ in 0..=2 * log.workloads().all().len() {
        let placed_orphans = planner.place_orphans();
        let failed_back = planner.fail_back();
        if !placed_orphans && !failed_back {
            break;
        }
    }
    planner.finish()
}

/// Returns whether every workload has a healthy owner in its home region. This is the fast path: it
/// usually holds, and the leader checks it constantly.
fn is_settled(log: &ControlLog, conditions: &ClusterConditions) -> bool {
    let healthy_regions: BTreeMap<u64, &Text> = log
        .nodes()
        .members()
        .iter()
        .filter(|(id, node)| health(conditions, **id, &node.region) == NodeHealth::Healthy)
        .map(|(id, node)| (*id, &node.region))
        .collect();

    log.shared_workloads().all(|(_, workload)| {
        workload.owner.is_some_and(|owner| healthy_regions.get(&owner) == Some(&&workload.home))
    })
}

/// The planned assignment of a workload.
#[derive(Clone, Debug)]
struct Assignment {
    owner: u64,
    /// A new failover region, if the owner is in neither of the workload's regions.
    failover: Option<Text>,
    reason: MoveReason,
    /// The new owner's utilization in percent, including this workload.
    fill: u64,
}

struct Planner<'a> {
    placement: Placement<'a>,
    policy: FailoverPolicy,
    assignments: BTreeMap<u32, Assignment>,
    /// Workloads that no node can take, with the reason why they should move.
    unplaced: BTreeMap<u32, MoveReason>,
}

impl Planner<'_> {
    /// Returns the owner after the moves planned so far.
    fn owner(&self, number: u32, workload: &Workload) -> Option<u64> {
        self.assignments.get(&number).map(|assignment| assignment.owner).or(workload.owner)
    }

    fn owner_health(&self, number: u32, workload: &Workload) -> Option<NodeHealth> {
        self.owner(number, workload).map(|owner| self.placement.health(owner))
    }

    /// Assigns workloads without a healthy owner to nodes with room. Returns whether any moved.
    fn place_orphans(&mut self) -> bool {
        let orphans = self.placement.largest_first(|number, workload| {
            self.owner_health(number, workload) != Some(NodeHealth::Healthy)
        });

        let mut moved = false;
        for (number, workload) in orphans {
            let reason = match self.owner_health(number, workload) {
                Some(NodeHealth::Healthy) => continue,
                Some(NodeHealth::Failed(_)) if is_live(Mutant::FailedNodesKeepWork) => continue,
                Some(NodeHealth::Failed(subject)) => MoveReason::Failed(subject),
                Some(NodeHealth::Draining(subject)) => MoveReason::Draining(subject),
                Some(NodeHealth::Gone) => MoveReason::OwnerLeft,
                None => MoveReason::NoOwner,
            };
            let Some(assignment) = self.pick_owner(number, workload, reason.clone()) else {
                self.unplaced.insert(number, reason);
                continue;
            };

            self.unplaced.remove(&number);
            self.placement.apply_move(number, workload.owner, assignment.owner);
            self.assignments.insert(number, assignment);
            moved = true;
        }
        moved
    }

    /// Picks the node to take over. Regions that have the workload's state come first, home before
    /// failover, so that one node's failure does not move work to another continent. Lagging
    /// regions come next, and then any region if the policy allows it.
    fn pick_owner(
        &self,
        number: u32,
        workload: &Workload,
        reason: MoveReason,
    ) -> Option<Assignment> {
        let conditions = self.placement.conditions;
        let demand = conditions.demand(number);

        let (current, lagging): (Vec<_>, Vec<_>) = [&workload.home, &workload.failover]
            .into_iter()
            .partition(|region| conditions.has_state(number, region));
        let in_own_region = current
            .into_iter()
            .chain(lagging)
            .find_map(|region| self.placement.least_full(Some(region), demand, MAX_FILL));
        if let Some(Candidate { node, fill }) = in_own_region {
            return Some(Assignment { owner: node, failover: None, reason, fill });
        }

        if !self.policy.any_region {
            return None;
        }
        let Candidate { node, fill } = self.placement.least_full(None, demand, MAX_FILL)?;
        let failover = self.placement.region(node).cloned();
        Some(Assignment { owner: node, failover, reason, fill })
    }

    /// Moves workloads back to a fully recovered home region that has their state and room. Returns
    /// whether any moved.
    fn fail_back(&mut self) -> bool {
        if !self.policy.failback {
            return false;
        }
        let is_away = |number, workload: &Workload| {
            let owner = self.owner(number, workload);
            owner.is_some_and(|owner| self.placement.region(owner) != Some(&workload.home))
        };

        let mut moved = false;
        for (number, workload) in self.placement.largest_first(is_away) {
            let Some(owner) = self.owner(number, workload) else { continue };
            if !self.placement.is_healthy(owner)
                || self.placement.conditions.recovering.contains(&workload.home)
                || !self.placement.conditions.has_state(number, &workload.home)
            {
                continue;
            }

            let demand = self.placement.conditions.demand(number);
            let found = self.placement.least_full(Some(&workload.home), demand, MAX_FAILBACK_FILL);
            let Some(Candidate { node, fill }) = found else { continue };

            self.placement.apply_move(number, Some(owner), node);
            // A workload that this plan has already moved gets one step, with the first reason.
            let earlier = self.assignments.remove(&number);
            let reason = earlier.map_or(MoveReason::Failback, |assignment| assignment.reason);
            let assignment = Assignment { owner: node, failover: None, reason, fill };
            self.assignments.insert(number, assignment);
            moved = true;
        }
        moved
    }

    /// Turns the final assignments into one step per workload.
    fn finish(self) -> FailoverPlan {
        let Self { placement, assignments, unplaced, .. } = self;
        let mut steps = Vec::new();
        for (number, Assignment { owner, failover, reason, fill }) in assignments {
            let Some(workload) = placement.log.workloads().all().get(&number) else { continue };
            // An owner that has left the cluster has no region, which is recorded as empty.
            let with_region = |id: u64| NodeInRegion {
                node: id,
                region: placement.region(id).cloned().unwrap_or_default(),
            };
            let lag = |region| placement.conditions.checkpoint_lag(number, region);
            steps.push(FailoverStep {
                workload: number,
                from: workload.owner.map(with_region),
                to: with_region(owner),
                expected_epoch: workload.epoch,
                new_regions: failover
                    .map(|failover| NewRegions { home: workload.home.clone(), failover }),
                reason,
                fill,
                checkpoint_lag: placement.region(owner).map_or(0, lag),
            });
        }

        FailoverPlan { steps, unplaced }
    }
}

#[cfg(test)]
mod property_tests;
#[cfg(test)]
mod tests;
