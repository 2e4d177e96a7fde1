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

pub use score::Score;

use crate::control_log::{Command, ControlLog, Workload};
use crate::failover::{FULL, HOME_FULL};
use crate::placement::{Placement, Situation, Standing};
use score::Weights;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Display, Formatter};
use std::time::Duration;
use threat::Text;

/// Maximum number of moves per round. Each loads a checkpoint, and a round finishes before the next
/// is planned.
pub const MOVES: usize = 8;

/// Minimum score gain per move: half the best possible gain with the maximum number of equal
/// workloads.
pub const MOVE_GAIN: f64 = 0.000_5;

/// Minimum score gain per round, or none of its moves is made. Smaller gains are within the
/// minute-to-minute noise of demand.
pub const ROUND_GAIN: f64 = 0.005;

/// Minimum time between two moves of a workload, so that its measurements reflect the current
/// owner.
pub const STAY: Duration = Duration::from_secs(60);

/// Inter-region round-trip times, and the bound that placements should meet.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Latency {
    /// Round-trip time by region pair. An unknown pair counts as out of bounds.
    pub between: BTreeMap<(Text, Text), Duration>,
    /// Maximum round-trip time between a workload's home and its owner.
    pub bound: Duration,
}

impl Latency {
    fn of(&self, home: &Text, region: &Text) -> Duration {
        if home == region {
            return Duration::ZERO;
        }
        let known = self.between.get(&(home.clone(), region.clone()));
        known.copied().unwrap_or(Duration::MAX)
    }

    fn quick(&self, home: &Text, region: &Text) -> bool {
        self.of(home, region) <= self.bound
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
    /// Returns the control log command that performs the move.
    pub const fn command(&self) -> Command {
        let (workload, expected_epoch) = (self.workload, self.expected_epoch);
        Command::AssignWorkload { workload, owner: Some(self.to), expected_epoch }
    }
}

impl Display for Move {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { workload, from, to, expected_epoch, gain } = self;
        write!(f, "workload {workload}: node {from} -> node {to}, balance +{gain:.4}")?;
        write!(f, " (epoch {expected_epoch})")
    }
}

/// One balancing round: the moves, and the score before and after them.
#[derive(Clone, Debug, PartialEq)]
pub struct Round {
    pub before: Score,
    pub after: Score,
    /// At most [`MAX_MOVES`] moves in execution order, with at most one per workload.
    pub moves: Vec<Move>,
}

impl Display for Round {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        writeln!(f, "balance {}", self.before)?;
        self.moves.iter().try_for_each(|m| writeln!(f, "{m}"))?;
        if self.moves.is_empty() { Ok(()) } else { writeln!(f, "balance then {}", self.after) }
    }
}

/// Plans one round. `moved` holds the time of each workload's last owner change, on the same clock
/// as `now`.
pub fn round(
    log: &ControlLog,
    situation: &Situation,
    latency: &Latency,
    moved: &BTreeMap<u32, Duration>,
    now: Duration,
) -> Round {
    let mut place = Placement::new(log, situation);
    let mut weights = Weights::of(&place, latency);
    let before = weights.score();
    let settled = |n: &u32| moved.get(n).is_none_or(|at| now.saturating_sub(*at) >= STAY);
    let mut may: BTreeSet<u32> = log.workloads().all().keys().copied().filter(settled).collect();
    let mut moves = Vec::new();
    while moves.len() < MOVES {
        let Some(best) = best_move(&place, &weights, latency, &may) else { break };
        may.remove(&best.workload);
        place.moved(best.workload, Some(best.from), best.to);
        weights = weights.after(&place, latency, &best);
        moves.push(best);
    }
    let after = weights.score();
    if after.value() - before.value() < ROUND_GAIN {
        return Round { before, after: before, moves: Vec::new() };
    }
    Round { before, after, moves }
}

/// Returns the current score without searching for moves.
pub fn score(log: &ControlLog, situation: &Situation, latency: &Latency) -> Score {
    Weights::of(&Placement::new(log, situation), latency).score()
}

fn best_move(
    place: &Placement<'_>,
    weights: &Weights,
    latency: &Latency,
    may: &BTreeSet<u32>,
) -> Option<Move> {
    let mut best: Option<Move> = None;
    for number in may {
        let workload = place.log.workloads().all().get(number)?;
        let Some(from) = workload.owner.filter(|o| place.standing(*o) == Standing::Sound) else {
            continue;
        };
        for region in targets(place, *number, workload, from, latency) {
            for to in place.takers(Some(region)).filter(|to| *to != from) {
                let demand = place.situation.demand(*number);
                if place.fill_with(to, demand) > HOME_FULL {
                    continue;
                }
                let expected_epoch = workload.epoch;
                let new = Move { workload: *number, from, to, expected_epoch, gain: 0.0 };
                let gain = weights.gain(place, latency, &new);
                if gain >= best.as_ref().map_or(MOVE_GAIN, |b| b.gain.next_up()) {
                    best = Some(Move { gain, ..new });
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
fn targets<'a>(
    place: &Placement<'a>,
    number: u32,
    workload: &'a Workload,
    from: u64,
    latency: &Latency,
) -> Vec<&'a Text> {
    let Some(here) = place.region(from) else { return Vec::new() };
    let Workload { home, failover, .. } = workload;
    let mut targets = Vec::new();
    if here == home || here == failover {
        targets.push(here);
    }
    let demand = place.situation.demand(number);
    let has_state = |region| place.situation.has_state(number, region);
    if here != home && has_state(home) {
        targets.push(home);
    }
    let full = || place.fill_with(from, 0) > FULL;
    let no_room = || place.least_full(Some(home), demand, HOME_FULL).is_none();
    if here == home && failover != home && has_state(failover) && full() && no_room() {
        targets.push(failover);
    }
    let now = latency.of(home, here);
    targets.retain(|r| latency.quick(home, r) || latency.of(home, r) <= now);
    targets
}

#[cfg(test)]
mod tests;
