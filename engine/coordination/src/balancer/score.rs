//! The balance score, and its incremental update for a single move.
//!
//! The balancer tries many moves, so it derives their scores from running sums.

use super::{Move, RegionLatency};
use crate::placement::Placement;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use utoipa::ToSchema;

/// The balance of a cluster. Each fraction is between 0 and 1.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct BalanceScore {
    /// Fraction of all demand that has a healthy owner.
    pub served: f64,
    /// Fraction of the served demand that is within the latency bound of its home.
    pub quick: f64,
    /// Fraction of the served demand that would stay in place under equal utilization.
    pub even: f64,
}

impl BalanceScore {
    /// Returns the product of the fractions, which is 1 only for a perfect placement.
    pub fn value(&self) -> f64 {
        self.served * self.quick * self.even
    }
}

impl Display for BalanceScore {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let served = self.served * 100.0;
        let near = self.quick * 100.0;
        let even = self.even * 100.0;
        write!(f, "{:.3} of 1 ({served:.0}% of the load is on healthy nodes; ", self.value())?;
        write!(f, "of that, {near:.0}% is near its home region, {even:.0}% is evenly spread)")
    }
}

/// The running sums from which the score is computed.
#[derive(Clone, Debug)]
pub(super) struct ScoreSums {
    /// The demand of all workloads.
    demand: f64,
    /// The demand that has a healthy owner.
    served: f64,
    /// The served demand whose owner is within the latency bound of its home region.
    quick: f64,
    /// The load that each healthy node would have if all had the same utilization.
    fair: BTreeMap<u64, f64>,
    /// Total absolute deviation from the fair loads.
    imbalance: f64,
}

impl ScoreSums {
    pub(super) fn new(placement: &Placement<'_>, latency: &RegionLatency) -> Self {
        let mut demand = 0;
        let mut served = 0;
        let mut quick = 0;
        for (number, workload) in &placement.workloads {
            let load = u128::from(placement.conditions.demand(*number));
            demand += load;
            let Some(owner) = workload.owner.filter(|owner| placement.is_healthy(*owner)) else {
                continue;
            };
            served += load;
            if is_near(placement, latency, &workload.home, owner) {
                quick += load;
            }
        }

        let fair = fair_loads(placement, served as f64);
        Self {
            demand: demand as f64,
            served: served as f64,
            quick: quick as f64,
            imbalance: imbalance(placement, &fair),
            fair,
        }
    }

    pub(super) fn score(&self) -> BalanceScore {
        let share = |part: f64, all: f64| if all > 0.0 { part / all } else { 1.0 };

        // The imbalance is halved because it counts misplaced load twice: as an excess on one node,
        // and as a deficit on another.
        BalanceScore {
            served: share(self.served, self.demand),
            quick: share(self.quick, self.served),
            even: (1.0 - self.imbalance / (2.0 * self.served.max(1.0))).clamp(0.0, 1.0),
        }
    }

    /// Returns how much a move would raise the score.
    pub(super) fn gain(&self, placement: &Placement, latency: &RegionLatency, step: &Move) -> f64 {
        let demand = placement.conditions.demand(step.workload) as f64;
        let imbalance_change = |node: u64, added_load: f64| {
            let fair = self.fair.get(&node).copied().unwrap_or_default();
            let load = placement.load(node) as f64;
            (load + added_load - fair).abs() - (load - fair).abs()
        };

        // `score` does not read `fair`, so an empty map saves a clone.
        let moved = Self {
            imbalance: self.imbalance
                + imbalance_change(step.from, -demand)
                + imbalance_change(step.to, demand),
            quick: self.quick + quick_demand_delta(placement, latency, step),
            fair: BTreeMap::new(),
            ..*self
        };
        moved.score().value() - self.score().value()
    }

    /// Updates the sums for a move that `placement` already reflects.
    pub(super) fn apply(&mut self, placement: &Placement, latency: &RegionLatency, step: &Move) {
        self.quick += quick_demand_delta(placement, latency, step);
        self.imbalance = imbalance(placement, &self.fair);
    }
}

/// Divides the `served` demand among the healthy nodes in proportion to their capacity.
fn fair_loads(placement: &Placement<'_>, served: f64) -> BTreeMap<u64, f64> {
    let members = placement.log.nodes().members().keys().copied();
    let healthy: Vec<u64> = members.filter(|node| placement.is_healthy(*node)).collect();
    let capacity: u128 = healthy.iter().map(|node| u128::from(placement.capacity(*node))).sum();

    // If no capacity is known, every fair load is zero.
    let fill = if capacity > 0 { served / capacity as f64 } else { 0.0 };
    healthy.into_iter().map(|node| (node, fill * placement.capacity(node) as f64)).collect()
}

fn imbalance(placement: &Placement<'_>, fair: &BTreeMap<u64, f64>) -> f64 {
    fair.iter().map(|(node, fair)| (placement.load(*node) as f64 - fair).abs()).sum()
}

fn is_near(
    placement: &Placement<'_>,
    latency: &RegionLatency,
    home: &domain::Text,
    node: u64,
) -> bool {
    placement.region(node).is_some_and(|region| latency.is_within_bound(home, region))
}

/// Returns the change in the demand within the latency bound that a move causes.
fn quick_demand_delta(placement: &Placement<'_>, latency: &RegionLatency, step: &Move) -> f64 {
    let Some(workload) = placement.log.workloads().all().get(&step.workload) else { return 0.0 };
    let quick = |node| f64::from(u8::from(is_near(placement, latency, &workload.home, node)));
    (quick(step.to) - quick(step.from)) * placement.conditions.demand(step.workload) as f64
}
