//! Whether one thing is better than another, by evidence that may be looked at at any time.
//!
//! Bets are placed on the differences of pairs. If their mean is not above zero, the wealth ever
//! reaches `x` with a chance of at most `1/x` (an e-process, by Ville's inequality). That needs
//! pairs that are independent, and the events of a burst are not: all that one entity does in one
//! hour is one pair.

use std::collections::BTreeMap;
use threat::{EntityId, Timestamp};

/// Wealth that counts as proof: wrong once in twenty times at most.
pub const PROOF: f64 = 20.0;

/// Shares of the wealth that are staked: small ones win by small differences, large ones soon.
const STAKES: [f64; 5] = [0.05, 0.1, 0.2, 0.4, 0.8];

/// Logarithm of the greatest wealth that is told: more proves no more, and it stays a number.
const LOG_MOST: f64 = 20.0;

/// Bets that differences are above zero.
#[derive(Clone, Copy, Debug, Default)]
pub struct Bet([f64; STAKES.len()]);

impl Bet {
    /// Takes the difference of a pair, from −1 to 1.
    pub fn add(&mut self, difference: f64) {
        for (log, stake) in self.0.iter_mut().zip(STAKES) {
            *log += (stake * difference.clamp(-1.0, 1.0)).ln_1p();
        }
    }

    /// The wealth, which began at 1.
    pub fn wealth(&self) -> f64 {
        self.0.iter().map(|log| log.min(LOG_MOST).exp()).sum::<f64>() / STAKES.len() as f64
    }
}

/// Differences of events, as means over each entity and hour.
#[derive(Clone, Debug, Default)]
pub struct Pairs(BTreeMap<(i64, EntityId), (f64, f64)>);

impl Pairs {
    /// Takes the difference at one event.
    pub fn add(&mut self, entity: EntityId, time: Timestamp, difference: f64) {
        let (sum, count) = self.0.entry((time.hour(), entity)).or_default();
        (*sum, *count) = (*sum + difference, *count + 1.0);
    }

    /// The evidence that their mean is above a value.
    pub fn above(&self, value: f64) -> f64 {
        self.wealth(|difference| (difference - value) / (1.0 + value.abs()))
    }

    /// The evidence that it is below one.
    pub fn below(&self, value: f64) -> f64 {
        self.wealth(|difference| (value - difference) / (1.0 + value.abs()))
    }

    fn wealth(&self, gain: impl Fn(f64) -> f64) -> f64 {
        let mut bet = Bet::default();
        self.0.values().for_each(|(sum, count)| bet.add(gain(sum / count)));
        bet.wealth()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use threat::entropy::Rng;

    /// Of 1,000 runs that look after each of 5,000 pairs: when those found proof that did.
    fn proofs(wins: f64) -> Vec<usize> {
        let run = |seed| {
            let (mut rng, mut bet) = (Rng::new(seed), Bet::default());
            (1..=5_000).find(|_| {
                bet.add(if rng.chance(wins) { 1.0 } else { -1.0 });
                bet.wealth() >= PROOF
            })
        };
        let mut all: Vec<usize> = (0..1_000).filter_map(run).collect();
        all.sort_unstable();
        all
    }

    #[test]
    fn equals_are_rarely_told_apart_however_often_one_looks() {
        let wrong = proofs(0.5).len();
        println!("false promotions: {wrong} of 1000");
        assert!(wrong <= 50);
    }

    #[test]
    fn the_better_one_is_found_the_sooner_the_better_it_is() {
        for (wins, pairs) in [(0.55, 700), (0.6, 180), (0.7, 45), (0.8, 20)] {
            let median = proofs(wins)[500];
            println!("wins {wins}: a median of {median} pairs");
            assert!(median <= pairs);
        }
    }

    #[test]
    fn a_burst_is_one_pair() {
        let (mut burst, mut many) = (Pairs::default(), Pairs::default());
        for n in 0..1_000 {
            burst.add(EntityId(1), Timestamp::default(), 1.0);
            many.add(EntityId(n), Timestamp::default(), 1.0);
        }
        assert!(burst.above(0.0) < 2.0 && many.above(0.0) > PROOF && many.below(0.0) < 1.0);
    }
}
