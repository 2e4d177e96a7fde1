//! Load balancer: scores how evenly work is distributed and plans a few moves that raise the score.
//!
//! The score is the product of three demand-weighted fractions, so it is 1 only for a perfect
//! placement:
//!
//! - *served*: the demand that has a healthy owner;
//! - *quick*: the served demand that is owned in its home region, or within the latency bound of
//!   it;
//! - *even*: the served demand that would stay in place if all healthy nodes had the same
//!   utilization: `1 - sum |load - mean fill * capacity| / (2 * sum load)`.
//!
//! Moves are chosen by steepest ascent: apply the best move, then search again. A move costs an
//! ownership handover, so each must have a minimum gain, a round has few of them, and a workload
//! that just moved has a cooldown. Workloads without a healthy owner are left to failover.

mod score;

pub use score::BalanceScore;

use crate::control_log::{Command, ControlLog, Workload};
use crate::failover::{MAX_FAILBACK_FILL, MAX_FILL};
use crate::placement::{ClusterConditions, Placement};
use domain::Text;
use score::ScoreSums;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display, Formatter};
use std::time::Duration;

/// Maximum moves per round. Each loads a checkpoint, and rounds do not overlap.
pub const MAX_MOVES: usize = 8;

/// Minimum score gain per move. With the maximum number of equal workloads, moving one gains at
/// most about 0.001, and this is half of that.
pub const MIN_MOVE_GAIN: f64 = 0.000_5;

/// Minimum score gain per round, or none of its moves is made. Smaller gains are within the
/// minute-to-minute noise of demand.
pub const MIN_ROUND_GAIN: f64 = 0.005;

/// Minimum time between a workload's moves, so that its measurements reflect the current owner.
pub const MOVE_COOLDOWN: Duration = Duration::from_secs(60);

/// Inter-region round-trip times, and the bound that placements should meet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RegionLatency {
    /// Round-trip time by region pair. An unknown pair counts as out of bounds.
    pub between: BTreeMap<(Text, Text), Duration>,
    /// Maximum round-trip time between a workload's home and its owner.
    pub bound: Duration,
}

impl RegionLatency {
    /// Returns [`Duration::MAX`] for regions that have not been measured.
    pub(crate) fn round_trip(&self, home: &Text, region: &Text) -> Duration {
        if home == region {
            return Duration::ZERO;
        }
        let known = self.between.get(&(home.clone(), region.clone()));
        known.copied().unwrap_or(Duration::MAX)
    }

    fn is_within_bound(&self, home: &Text, region: &Text) -> bool {
        self.round_trip(home, region) <= self.bound
    }
}

/// A move of one workload between healthy nodes.
#[derive(Clone, Debug, PartialEq)]
pub struct Move {
    pub workload: u32,
    pub from: u64,
    pub to: u64,
    /// The epoch at planning time. The control log rejects the move if it has changed.
    pub expected_epoch: u64,
    /// The score gain, given the preceding moves.
    pub gain: f64,
}

impl Move {
    pub const fn command(&self) -> Command {
        let Self { workload, expected_epoch, .. } = *self;
        Command::AssignWorkload { workload, owner: Some(self.to), expected_epoch }
    }
}

impl Display for Move {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { workload, from, to, expected_epoch, gain } = self;
        write!(f, "workload {workload}: node {from} -> node {to} raises the balance score")?;
        write!(f, " (0 to 1) by {gain:.4}; current epoch {expected_epoch}")
    }
}

/// One balancing round: the moves, and the score before and after them.
#[derive(Clone, Debug, PartialEq)]
pub struct BalanceRound {
    pub before: BalanceScore,
    pub after: BalanceScore,
    /// At most [`MAX_MOVES`] moves in execution order, with at most one per workload.
    pub moves: Vec<Move>,
}

impl Display for BalanceRound {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "balance {}", self.before)?;
        if self.moves.is_empty() {
            return Ok(());
        }

        for step in &self.moves {
            writeln!(f, "{step}")?;
        }
        writeln!(f, "balance after moves {}", self.after)
    }
}

/// Plans the moves that raise the score most. `moved` holds the time of each workload's last owner
/// change, on the same clock as `now`.
pub fn plan_round(
    log: &ControlLog,
    conditions: &ClusterConditions,
    latency: &RegionLatency,
    moved: &BTreeMap<u32, Duration>,
    now: Duration,
) -> BalanceRound {
    let mut placement = Placement::new(log, conditions);
    let mut sums = ScoreSums::new(&placement, latency);
    let before = sums.score();

    let has_cooled_down =
        |number: &u32| moved.get(number).is_none_or(|at| now.saturating_sub(*at) >= MOVE_COOLDOWN);
    let mut movable: BTreeSet<u32> =
        placement.workloads.iter().map(|(number, _)| *number).filter(has_cooled_down).collect();

    let mut moves = Vec::new();
    while moves.len() < MAX_MOVES
        && let Some(best) = best_move(&placement, &sums, latency, &movable)
    {
        movable.remove(&best.workload);
        placement.apply_move(best.workload, Some(best.from), best.to);
        sums.apply(&placement, latency, &best);
        moves.push(best);
    }

    let after = sums.score();
    if after.value() - before.value() < MIN_ROUND_GAIN {
        return BalanceRound { before, after: before, moves: Vec::new() };
    }
    BalanceRound { before, after, moves }
}

/// Returns the current score without searching for moves.
pub fn score(
    log: &ControlLog,
    conditions: &ClusterConditions,
    latency: &RegionLatency,
) -> BalanceScore {
    ScoreSums::new(&Placement::new(log, conditions), latency).score()
}

/// Returns the move of a `movable` workload with the highest gain, if any gains enough.
fn best_move(
    placement: &Placement<'_>,
    sums: &ScoreSums,
    latency: &RegionLatency,
    movable: &BTreeSet<u32>,
) -> Option<Move> {
    let mut best: Option<Move> = None;
    for number in movable {
        let workload = placement.log.workloads().all().get(number)?;
        let Some(from) = workload.owner.filter(|owner| placement.is_healthy(*owner)) else {
            continue;
        };

        for region in candidate_regions(placement, *number, workload, from, latency) {
            for to in placement.candidates(Some(region)).filter(|to| *to != from) {
                // The target needs the same headroom as for failback, which also moves a workload
                // that has a healthy owner.
                let demand = placement.conditions.demand(*number);
                if placement.fill_with(to, demand) > MAX_FAILBACK_FILL {
                    continue;
                }

                let expected_epoch = workload.epoch;
                let candidate = Move { workload: *number, from, to, expected_epoch, gain: 0.0 };
                let gain = sums.gain(placement, latency, &candidate);
                // `next_up` requires a strictly higher gain, so the first of equal moves wins.
                let required_gain = best.as_ref().map_or(MIN_MOVE_GAIN, |best| best.gain.next_up());
                if gain >= required_gain {
                    best = Some(Move { gain, ..candidate });
                }
            }
        }
    }
    best
}

/// Returns the regions that a workload may move to: its current region; its home, if that has its
/// state; and its failover region, if the owner is overloaded and no home node has room (otherwise
/// failback would undo the move). Regions beyond the latency bound qualify only if they are no
/// farther than the current one.
fn candidate_regions<'a>(
    placement: &Placement<'a>,
    number: u32,
    workload: &'a Workload,
    from: u64,
    latency: &RegionLatency,
) -> Vec<&'a Text> {
    let Some(current) = placement.region(from) else { return Vec::new() };
    let Workload { home, failover, .. } = workload;
    let demand = placement.conditions.demand(number);
    let has_state = |region| placement.conditions.has_state(number, region);

    let mut candidates = Vec::new();
    if current == home || current == failover {
        candidates.push(current);
    }
    if current != home && has_state(home) {
        candidates.push(home);
    }
    let is_overloaded = || placement.fill_with(from, 0) > MAX_FILL;
    let is_home_full = || placement.least_full(Some(home), demand, MAX_FAILBACK_FILL).is_none();
    if current == home
        && failover != home
        && has_state(failover)
        && is_overloaded()
        && is_home_full()
    {
        candidates.push(failover);
    }

    let current_round_trip = latency.round_trip(home, current);
    candidates.retain(|region| {
        latency.is_within_bound(home, region)
            || latency.round_trip(home, region) <= current_round_trip
    });
    candidates
}

#[cfg(test)]
mod tests;
