//! The placement model shared by failover and the balancer: node eligibility, utilization, and the
//! regions that have a workload's state.
//!
//! A *subject* here is a node or a whole region. *Failback* returns work to its home region.

use crate::agreement::Subject;
use crate::control_log::{ControlLog, Workload};
use domain::Text;
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of events by which a region's checkpoint may lag and still count as having the
/// state. This is about one second at a node's target rate, which is reread faster than the move
/// takes.
pub const MAX_CHECKPOINT_LAG: u64 = 10_000;

/// The load assumed for an unmeasured workload.
pub const DEFAULT_DEMAND: u64 = 1;

/// The observed cluster state that is not in the control log. Demand and capacity share one unit,
/// such as events per second.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterConditions {
    /// Subjects that a quorum considers failed.
    pub failed: BTreeSet<Subject>,
    /// Subjects that an operator is draining.
    pub draining: BTreeSet<Subject>,
    /// Nodes with late heartbeats. They keep their workloads but get no new ones.
    pub suspect: BTreeSet<u64>,
    /// Regions whose nodes are still returning. Failback waits, or the first would get all work.
    pub recovering: BTreeSet<Text>,
    /// Capacity by node. A node without an entry gets no work.
    pub capacity: BTreeMap<u64, u64>,
    /// Load by workload; [`DEFAULT_DEMAND`] if absent.
    pub demand: BTreeMap<u32, u64>,
    /// The checkpoint's event position, by workload and region.
    pub checkpoints: BTreeMap<(u32, Text), u64>,
}

impl ClusterConditions {
    /// Returns the workload's load, which is at least 1.
    pub fn demand(&self, workload: u32) -> u64 {
        self.demand.get(&workload).copied().unwrap_or(DEFAULT_DEMAND).max(1)
    }

    /// Returns the number of events by which the region's checkpoint lags the newest one.
    pub fn checkpoint_lag(&self, workload: u32, region: &Text) -> u64 {
        // The empty name sorts first, so the range starts at the workload's first region.
        let from_workload = (workload, Text::default())..;
        let known =
            self.checkpoints.range(from_workload).take_while(|((other, _), _)| *other == workload);
        let newest = known.map(|(_, position)| *position).max().unwrap_or_default();
        let here = self.checkpoints.get(&(workload, region.clone())).copied().unwrap_or_default();
        newest.saturating_sub(here)
    }

    /// Returns whether the region's checkpoint is recent enough to resume from.
    pub fn has_state(&self, workload: u32, region: &Text) -> bool {
        self.checkpoint_lag(workload, region) <= MAX_CHECKPOINT_LAG
    }
}

/// A node's eligibility to keep its workloads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum NodeHealth {
    Healthy,
    Failed(Subject),
    Draining(Subject),
    /// The node is no longer a member.
    Gone,
}

/// A node that has room for a workload.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Candidate {
    pub(crate) node: u64,
    /// The node's utilization in percent, including the workload.
    pub(crate) fill: u64,
}

/// Node loads according to the control log, updated as moves are planned.
#[derive(Clone, Debug)]
pub(crate) struct Placement<'a> {
    pub(crate) log: &'a ControlLog,
    pub(crate) conditions: &'a ClusterConditions,
    /// The workloads that are being placed.
    pub(crate) workloads: Vec<(u32, &'a Workload)>,
    loads: BTreeMap<u64, u64>,
    healths: BTreeMap<u64, NodeHealth>,
}

impl<'a> Placement<'a> {
    /// Returns the placement of the shared workloads, which are those that belong to no site.
    pub(crate) fn new(log: &'a ControlLog, conditions: &'a ClusterConditions) -> Self {
        Self::with_workloads(log, conditions, log.shared_workloads())
    }

    /// Returns the placement of the sites, which are planned apart from the shared workloads.
    pub(crate) fn for_sites(log: &'a ControlLog, conditions: &'a ClusterConditions) -> Self {
        let is_site = |(number, _): &(&u32, _)| log.sites().all().contains_key(number);
        Self::with_workloads(log, conditions, log.workloads().all().iter().filter(is_site))
    }

    fn with_workloads(
        log: &'a ControlLog,
        conditions: &'a ClusterConditions,
        workloads: impl Iterator<Item = (&'a u32, &'a Workload)>,
    ) -> Self {
        let workloads: Vec<_> = workloads.map(|(number, workload)| (*number, workload)).collect();
        let mut loads = BTreeMap::new();
        for (number, workload) in &workloads {
            if let Some(owner) = workload.owner {
                *loads.entry(owner).or_default() += conditions.demand(*number);
            }
        }

        let present = log.nodes().members().iter();
        let healths = present.map(|(id, node)| (*id, health(conditions, *id, &node.region)));
        Self { log, conditions, workloads, loads, healths: healths.collect() }
    }

    pub(crate) fn health(&self, node: u64) -> NodeHealth {
        self.healths.get(&node).cloned().unwrap_or(NodeHealth::Gone)
    }

    pub(crate) fn is_healthy(&self, node: u64) -> bool {
        self.healths.get(&node) == Some(&NodeHealth::Healthy)
    }

    /// Returns the nodes that may receive work, optionally limited to one region.
    pub(crate) fn candidates(&self, region: Option<&Text>) -> impl Iterator<Item = u64> {
        let nodes = self.log.nodes().members().iter();
        nodes
            .filter(move |(_, node)| {
                node.admitted && region.is_none_or(|region| *region == node.region)
            })
            .map(|(id, _)| *id)
            .filter(|id| self.capacity(*id) > 0 && !self.conditions.suspect.contains(id))
            .filter(|id| self.is_healthy(*id))
    }

    pub(crate) fn capacity(&self, node: u64) -> u64 {
        self.conditions.capacity.get(&node).copied().unwrap_or_default()
    }

    pub(crate) fn load(&self, node: u64) -> u64 {
        self.loads.get(&node).copied().unwrap_or_default()
    }

    /// Returns the utilization in percent with `more` added, rounded up: 100 is within capacity.
    pub(crate) fn fill_with(&self, node: u64, more: u64) -> u64 {
        let load = u128::from(self.load(node)) + u128::from(more);
        let capacity = u128::from(self.capacity(node)).max(1);
        u64::try_from((load * 100).div_ceil(capacity)).unwrap_or(u64::MAX)
    }

    /// Returns the node with the lowest utilization after adding `demand`, and that utilization, if
    /// it is at most `max_fill` percent.
    pub(crate) fn least_full(
        &self,
        region: Option<&Text>,
        demand: u64,
        max_fill: u64,
    ) -> Option<Candidate> {
        self.candidates(region)
            .map(|node| Candidate { node, fill: self.fill_with(node, demand) })
            .filter(|candidate| candidate.fill <= max_fill)
            .min_by_key(|candidate| (candidate.fill, candidate.node))
    }

    /// Shifts a workload's demand between nodes, so that later decisions see the planned move.
    pub(crate) fn apply_move(&mut self, number: u32, from: Option<u64>, to: u64) {
        let demand = self.conditions.demand(number);
        if let Some(load) = from.and_then(|id| self.loads.get_mut(&id)) {
            *load = load.saturating_sub(demand);
        }
        *self.loads.entry(to).or_default() += demand;
    }

    pub(crate) fn region(&self, node: u64) -> Option<&'a Text> {
        self.log.nodes().members().get(&node).map(|node| &node.region)
    }

    /// Returns the matching workloads by descending demand, so large ones are placed first.
    pub(crate) fn largest_first(
        &self,
        is_selected: impl Fn(u32, &Workload) -> bool,
    ) -> Vec<(u32, &'a Workload)> {
        let all = self.workloads.iter().copied();
        let mut matching: Vec<_> =
            all.filter(|(number, workload)| is_selected(*number, workload)).collect();
        matching.sort_by_key(|(number, _)| {
            (std::cmp::Reverse(self.conditions.demand(*number)), *number)
        });
        matching
    }
}

/// Returns whether a node in `region` may keep its workloads.
pub(crate) fn health(conditions: &ClusterConditions, node: u64, region: &Text) -> NodeHealth {
    let subjects = [Subject::Node(node), Subject::Region(region.clone())];
    let among =
        |set: &BTreeSet<Subject>| subjects.iter().find(|subject| set.contains(*subject)).cloned();
    if let Some(subject) = among(&conditions.failed) {
        return NodeHealth::Failed(subject);
    }
    among(&conditions.draining).map_or(NodeHealth::Healthy, NodeHealth::Draining)
}
