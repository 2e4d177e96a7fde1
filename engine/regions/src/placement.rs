//! The placement model shared by failover and the balancer: node eligibility, utilization, and the
//! regions that have a workload's state.

use crate::agreement::Subject;
use crate::control_log::{ControlLog, Workload};
use std::collections::{BTreeMap, BTreeSet};
use threat::Text;

/// Maximum number of events by which a region's checkpoint may lag and still count as having the
/// state. This is about one second at a node's target rate, which is reread faster than the move
/// takes.
pub const CATCH_UP: u64 = 10_000;

/// The load assumed for an unmeasured workload.
pub const DEMAND: u64 = 1;

/// The observed cluster state that is not in the control log. Demand and capacity share one unit,
/// such as events per second.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Situation {
    /// Subjects that a quorum considers failed.
    pub failed: BTreeSet<Subject>,
    /// Subjects that an operator is draining.
    pub draining: BTreeSet<Subject>,
    /// Nodes with late heartbeats. They keep their workloads but get no new ones.
    pub suspect: BTreeSet<u64>,
    /// Regions whose nodes are still returning. Failback waits, or the first node would get all the
    /// work.
    pub gathering: BTreeSet<Text>,
    /// Capacity by node. A node without an entry gets no work.
    pub capacity: BTreeMap<u64, u64>,
    /// Load by workload; [`DEFAULT_DEMAND`] if absent.
    pub demand: BTreeMap<u32, u64>,
    /// The checkpoint's event position, by workload and region.
    pub checkpoints: BTreeMap<(u32, Text), u64>,
}

impl Situation {
    /// Returns the workload's load, which is at least 1.
    pub fn demand(&self, workload: u32) -> u64 {
        self.demand.get(&workload).copied().unwrap_or(DEMAND).max(1)
    }

    /// Returns the number of events by which the region's checkpoint lags the newest one.
    pub fn behind(&self, workload: u32, region: &Text) -> u64 {
        let mine = (workload, Text::default())..;
        let known = self.checkpoints.range(mine).take_while(|((w, _), _)| *w == workload);
        let newest = known.map(|(_, position)| *position).max().unwrap_or_default();
        let here = self.checkpoints.get(&(workload, region.clone())).copied().unwrap_or_default();
        newest.saturating_sub(here)
    }

    /// Returns whether the region's checkpoint is recent enough to resume from.
    pub fn has_state(&self, workload: u32, region: &Text) -> bool {
        self.behind(workload, region) <= CATCH_UP
    }
}

/// A node's eligibility to keep its workloads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Standing {
    Sound,
    Failed(Subject),
    Draining(Subject),
    Gone,
}

/// Node loads according to the control log, updated as moves are planned.
#[derive(Clone, Debug)]
pub(crate) struct Placement<'a> {
    pub(crate) log: &'a ControlLog,
    pub(crate) situation: &'a Situation,
    loads: BTreeMap<u64, u64>,
    standings: BTreeMap<u64, Standing>,
}

impl<'a> Placement<'a> {
    pub(crate) fn new(log: &'a ControlLog, situation: &'a Situation) -> Self {
        let mut loads = BTreeMap::new();
        for (number, workload) in log.workloads().all() {
            if let Some(owner) = workload.owner {
                *loads.entry(owner).or_default() += situation.demand(*number);
            }
        }
        let present = log.nodes().present().iter();
        let standings = present.map(|(id, node)| (*id, standing(situation, *id, &node.region)));
        Self { log, situation, loads, standings: standings.collect() }
    }

    pub(crate) fn standing(&self, node: u64) -> Standing {
        self.standings.get(&node).cloned().unwrap_or(Standing::Gone)
    }

    /// Returns the nodes that may receive work, optionally limited to one region.
    pub(crate) fn takers(&self, region: Option<&Text>) -> impl Iterator<Item = u64> + '_ {
        let region = region.cloned();
        let here = move |r: &Text| region.as_ref().is_none_or(|region| r == region);
        let nodes = self.log.nodes().present().iter();
        let fit = nodes.filter(move |(_, n)| n.admitted && here(&n.region)).map(|(id, _)| *id);
        fit.filter(|id| self.capacity(*id) > 0 && !self.situation.suspect.contains(id))
            .filter(|id| self.standing(*id) == Standing::Sound)
    }

    pub(crate) fn capacity(&self, node: u64) -> u64 {
        self.situation.capacity.get(&node).copied().unwrap_or_default()
    }

    pub(crate) fn load(&self, node: u64) -> u64 {
        self.loads.get(&node).copied().unwrap_or_default()
    }

    /// Returns the node's utilization in percent with `more` added. It rounds up, so 100 is still
    /// within capacity.
    pub(crate) fn fill_with(&self, node: u64, more: u64) -> u64 {
        let (load, capacity) = (u128::from(self.load(node)), u128::from(self.capacity(node)));
        let percent = (load + u128::from(more)) * 100;
        u64::try_from(percent.div_ceil(capacity.max(1))).unwrap_or(u64::MAX)
    }

    /// Returns the node with the lowest utilization after adding `demand`, and that utilization, if
    /// it is at most `max_fill` percent.
    pub(crate) fn least_full(
        &self,
        region: Option<&Text>,
        demand: u64,
        full: u64,
    ) -> Option<(u64, u64)> {
        let filled = self.takers(region).map(|id| (self.fill_with(id, demand), id));
        let (fill, node) = filled.filter(|(fill, _)| *fill <= full).min()?;
        Some((node, fill))
    }

    pub(crate) fn moved(&mut self, number: u32, from: Option<u64>, to: u64) {
        let demand = self.situation.demand(number);
        if let Some(load) = from.and_then(|id| self.loads.get_mut(&id)) {
            *load = load.saturating_sub(demand);
        }
        *self.loads.entry(to).or_default() += demand;
    }

    pub(crate) fn region(&self, node: u64) -> Option<&'a Text> {
        self.log.nodes().present().get(&node).map(|n| &n.region)
    }

    /// Returns the matching workloads by descending demand, so that large ones are placed while
    /// there is room.
    pub(crate) fn largest_first(
        &self,
        fits: impl Fn(u32, &Workload) -> bool,
    ) -> Vec<(u32, &'a Workload)> {
        let all = self.log.workloads().all().iter().map(|(n, w)| (*n, w));
        let mut some: Vec<_> = all.filter(|(n, w)| fits(*n, w)).collect();
        some.sort_by_key(|(n, _)| (std::cmp::Reverse(self.situation.demand(*n)), *n));
        some
    }
}

/// Returns whether a node in `region` may keep its workloads.
pub(crate) fn standing(situation: &Situation, node: u64, region: &Text) -> Standing {
    let subjects = [Subject::Node(node), Subject::Region(region.clone())];
    let among = |set: &BTreeSet<Subject>| subjects.iter().find(|s| set.contains(*s)).cloned();
    if let Some(subject) = among(&situation.failed) {
        return Standing::Failed(subject);
    }
    among(&situation.draining).map_or(Standing::Sound, Standing::Draining)
}
