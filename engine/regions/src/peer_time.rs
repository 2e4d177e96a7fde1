//! Bounds the local wall clock by the clocks of the peers. Nodes reject stamps that are too far in
//! the future ([`MAX_SKEW_SECS`](crate::clock::MAX_SKEW_SECS)), so without this a node with a fast
//! clock could not replicate its acknowledged writes, and one with a slow clock would reject all
//! updates.
//!
//! The reference is the median of all clocks, each extrapolated from its last report by monotonic
//! time. It is correct as long as most clocks are (Lamport, Melliar-Smith: "Synchronizing clocks in
//! the presence of faults", JACM 1985).

use crate::clock::AHEAD_SECS;
use std::collections::BTreeMap;
use std::time::Duration;
use threat::Timestamp;

/// Maximum deviation from the median, in microseconds. It is half the accepted skew, which leaves
/// room for differences between clocks and for network delay.
const SLACK: i64 = (AHEAD_SECS * 1e6 / 2.0) as i64;

/// The last reported time of each other node.
#[derive(Clone, Debug, Default)]
pub struct PeerTime {
    heard: BTreeMap<u64, (Timestamp, Duration)>,
}

impl PeerTime {
    /// Records that `node` reported the wall time `theirs` at local monotonic time `now`.
    pub fn heard(&mut self, node: u64, theirs: Timestamp, now: Duration) {
        self.heard.insert(node, (theirs, now));
    }

    /// Drops the samples of nodes that fail the predicate.
    pub fn keep(&mut self, is_there: impl Fn(u64) -> bool) {
        self.heard.retain(|node, _| is_there(*node));
    }

    /// Returns the median of all clocks, including the local `wall`.
    pub fn median(&self, wall: Timestamp, now: Duration) -> Timestamp {
        let carried = |(theirs, at): &(Timestamp, Duration)| {
            let passed = i64::try_from(now.saturating_sub(*at).as_micros()).unwrap_or(i64::MAX);
            theirs.micros().saturating_add(passed)
        };
        // Include the local clock, so that all nodes take the median of the same set.
        let own = std::iter::once(wall.micros());
        let mut all: Vec<i64> = self.heard.values().map(carried).chain(own).collect();
        all.sort_unstable();
        all.get((all.len() - 1) / 2).map_or(wall, |median| Timestamp::from_micros(*median))
    }

    /// Returns `wall`, clamped to the allowed deviation from the median.
    pub fn bound(&self, wall: Timestamp, now: Duration) -> Timestamp {
        let median = self.median(wall, now).micros();
        let (least, most) = (median.saturating_sub(SLACK), median.saturating_add(SLACK));
        Timestamp::from_micros(wall.micros().clamp(least, most))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR: i64 = 3_600_000_000;

    fn at(micros: i64) -> Timestamp {
        Timestamp::from_micros(micros)
    }

    #[test]
    fn a_clock_that_is_wrong_is_bounded_by_most_of_the_others() {
        let mut times = PeerTime::default();
        let second = Duration::from_secs(1);
        assert_eq!(times.bound(at(HOUR), second), at(HOUR), "nobody was heard");
        times.heard(2, at(10), second);
        times.heard(3, at(20), second);
        times.heard(4, at(2 * HOUR), second);
        assert_eq!(times.bound(at(HOUR), second), at(20 + SLACK));
        assert_eq!(times.bound(at(HOUR), second * 2), at(20 + SLACK + 1_000_000), "time goes on");
        assert_eq!(times.bound(at(17), second), at(17), "a clock that is right is left alone");
        assert_eq!(times.bound(at(-HOUR), second), at(10 - SLACK), "one that fell behind is not");
        times.keep(|node| node == 4);
        assert_eq!(times.bound(at(HOUR), second), at(HOUR), "who left does not count");
    }

    #[test]
    fn nodes_come_to_the_same_time_whoever_is_wrong() {
        let clocks = [0, 7, HOUR, HOUR + 9, -HOUR];
        for count in 2..=clocks.len() {
            let reckoned = (0..count).map(|own| {
                let mut times = PeerTime::default();
                for (node, clock) in clocks[..count].iter().enumerate().filter(|(n, _)| *n != own) {
                    times.heard(node as u64, at(*clock), Duration::ZERO);
                }
                times.bound(at(clocks[own]), Duration::ZERO).micros()
            });
            let all: Vec<i64> = reckoned.collect();
            let (least, most) = (all.iter().min().unwrap(), all.iter().max().unwrap());
            assert!(most - least <= 2 * SLACK, "{count}: {all:?}");
        }
    }
}
