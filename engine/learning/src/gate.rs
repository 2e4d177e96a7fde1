//! An anytime-valid test for paired comparisons.
//!
//! The test bets on paired differences. If their mean is not positive, the wealth ever reaches `x`
//! with probability at most `1/x` (an e-process, by Ville's inequality). This requires independent
//! pairs, but the events in a burst are correlated, so all events of one entity in one hour form a
//! single pair.
//!
//! A *pair* is the result of two models on the same event. The *wealth* starts at 1, and each pair
//! multiplies it by `1 + stake * difference`. It is also called the *e-value*: the higher it is,
//! the stronger the evidence that the mean difference is positive. It reaches 20 by chance at most
//! 5% of the time.

use domain::{EntityId, Timestamp};
use std::collections::BTreeMap;

/// The e-value that counts as significant, for an error rate of at most 5%.
pub const E_VALUE_THRESHOLD: f64 = 20.0;

/// Fractions of the wealth that are staked. Small stakes detect small differences, and large ones
/// decide quickly.
const STAKES: [f64; 5] = [0.05, 0.1, 0.2, 0.4, 0.8];

/// Cap on the reported log wealth. More adds no useful evidence and could overflow.
const MAX_LOG_WEALTH: f64 = 20.0;

/// An e-process that bets on positive differences. It holds the log wealth for each stake.
#[derive(Clone, Copy, Debug, Default)]
pub struct EProcess([f64; STAKES.len()]);

impl EProcess {
    /// Adds one paired difference, clamped to −1..=1.
    pub fn add(&mut self, difference: f64) {
        for (log, stake) in self.0.iter_mut().zip(STAKES) {
            *log += (stake * difference.clamp(-1.0, 1.0)).ln_1p();
        }
    }

    /// Returns the wealth (the e-value), which starts at 1.
    pub fn wealth(&self) -> f64 {
        self.0.iter().map(|log| log.min(MAX_LOG_WEALTH).exp()).sum::<f64>() / STAKES.len() as f64
    }
}

/// Per-event differences, averaged by entity and hour.
#[derive(Clone, Debug, Default)]
pub struct PairedDifferences(BTreeMap<(i64, EntityId), Total>);

#[derive(Clone, Copy, Debug, Default)]
struct Total {
    sum: f64,
    count: f64,
}

impl PairedDifferences {
    pub fn add(&mut self, entity: EntityId, time: Timestamp, difference: f64) {
        let total = self.0.entry((time.hour(), entity)).or_default();
        total.sum += difference;
        total.count += 1.0;
    }

    /// Returns the e-value for the mean being above `value`.
    pub fn above(&self, value: f64) -> f64 {
        // The divisor keeps the shifted difference within −1..=1.
        self.wealth(|difference| (difference - value) / (1.0 + value.abs()))
    }

    /// Returns the e-value for the mean being below `value`.
    pub fn below(&self, value: f64) -> f64 {
        self.wealth(|difference| (value - difference) / (1.0 + value.abs()))
    }

    fn wealth(&self, gain: impl Fn(f64) -> f64) -> f64 {
        let mut bet = EProcess::default();
        for total in self.0.values() {
            bet.add(gain(total.sum / total.count));
        }
        bet.wealth()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::Rng;

    /// Simulates 1,000 runs of 5,000 pairs, testing after each pair. Returns the sorted stopping
    /// times of the runs that reached significance.
    fn stopping_times(wins: f64) -> Vec<usize> {
        let run = |seed| {
            let (mut rng, mut bet) = (Rng::new(seed), EProcess::default());
            (1..=5_000).find(|_| {
                bet.add(if rng.chance(wins) { 1.0 } else { -1.0 });
                bet.wealth() >= E_VALUE_THRESHOLD
            })
        };
        let mut all: Vec<usize> = (0..1_000).filter_map(run).collect();
        all.sort_unstable();
        all
    }

    #[test]
    fn false_positive_rate_holds_under_continuous_testing() {
        let wrong = stopping_times(0.5).len();
        println!("false promotions: {wrong} of 1000");
        assert!(wrong <= 50);
    }

    #[test]
    fn larger_effect_is_detected_sooner() {
        for (wins, pairs) in [(0.55, 700), (0.6, 180), (0.7, 45), (0.8, 20)] {
            let median = stopping_times(wins)[500];
            println!("wins {wins}: a median of {median} pairs");
            assert!(median <= pairs);
        }
    }

    #[test]
    fn burst_counts_as_one_pair() {
        let (mut burst, mut many) = (PairedDifferences::default(), PairedDifferences::default());
        for n in 0..1_000 {
            burst.add(EntityId(1), Timestamp::default(), 1.0);
            many.add(EntityId(n), Timestamp::default(), 1.0);
        }
        assert!(
            burst.above(0.0) < 2.0 && many.above(0.0) > E_VALUE_THRESHOLD && many.below(0.0) < 1.0
        );
    }
}
