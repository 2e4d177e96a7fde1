//! State of a source, the entity that initiates flows, DNS queries and logons.
//!
//! Hot sources have full windows. An evicted source keeps its compact state, so its baselines and
//! age survive a flood of new sources.

use crate::sketch::{DistinctSketch, RotatingWindow};
use domain::Timestamp;
use models::block::History;
use serde::{Deserialize, Serialize};

/// Window widths, in seconds.
pub const HOUR: f64 = 3_600.0;
pub const TEN_MINUTES: f64 = 600.0;
pub const MINUTE: f64 = 60.0;

/// Hours in a baseline: one working week, so that a single unusual hour does not become normal.
const BASELINE_HOURS: f32 = 40.0;

/// How far the current hour may be ahead of an event: longer than any connection lasts.
const MAX_HOURS_AHEAD: i64 = 7 * 24;

/// The current hour's sum and the mean of earlier hours.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct HourlySum {
    /// The current hour since the epoch.
    hour: i64,
    sum: f32,
    mean: f32,
    /// The number of earlier hours in `mean`, up to `BASELINE_HOURS`.
    hours: f32,
}

impl HourlySum {
    /// Adds `amount` to the current hour. A later hour first folds it into the baseline.
    pub fn add(&mut self, hour: i64, amount: f32) {
        // Start at `hour` if nothing has been counted yet. Do so too if the current hour is far
        // ahead, because it came from a wrong date and would never close.
        if (self.hours == 0.0 && self.sum == 0.0)
            || self.hour.saturating_sub(hour) > MAX_HOURS_AHEAD
        {
            self.hour = hour;
            self.sum = 0.0;
        }

        if hour > self.hour {
            self.hours = (self.hours + 1.0).min(BASELINE_HOURS);
            self.mean += (self.sum - self.mean) / self.hours;
            self.hour = hour;
            self.sum = 0.0;
        }
        self.sum += amount;
    }

    /// Validates state received from another node.
    pub const fn is_valid(&self) -> bool {
        self.sum.is_finite() && self.mean.is_finite() && self.hours.is_finite()
    }

    pub const fn current(&self) -> f32 {
        self.sum
    }

    /// Returns the mean of earlier hours, or 0 if there are none.
    pub const fn baseline(&self) -> f32 {
        self.mean
    }

    /// Returns the baseline for a sliding window whose count is `in_window`.
    ///
    /// It is 0 while the window still holds most of the only earlier hour. Otherwise, a first burst
    /// that crosses the top of an hour would be compared with its own beginning.
    pub fn baseline_for_window(&self, in_window: f32) -> f32 {
        let from_earlier_hours = in_window - self.sum;
        let is_same_burst = self.hours == 1.0 && from_earlier_hours > self.mean / 2.0;
        if is_same_burst { 0.0 } else { self.mean }
    }
}

/// Number of event classes that have tokens: flow, DNS, HTTP, TLS and authentication.
pub const TOKEN_CLASSES: usize = 5;

/// The state retained for every entity, within a budget of 256 bytes.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct CompactState {
    pub first_seen: Timestamp,
    pub last_seen: Timestamp,
    pub events: u32,
    /// Bytes sent to external hosts.
    pub bytes_out: HourlySum,
    /// Hosts reached on administration ports.
    pub admin_hosts: HourlySum,
}

impl CompactState {
    #[inline]
    pub(crate) fn count_event(&mut self, time: Timestamp) {
        if self.events == 0 {
            self.first_seen = time;
            self.last_seen = time;
        }

        self.events = self.events.saturating_add(1);
        self.first_seen = self.first_seen.min(time);
        self.last_seen = self.last_seen.max(time);
    }
}

/// The full state of a hot source.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct SourceState {
    /// The part that survives eviction.
    pub compact: CompactState,
    /// One token history per event class that has tokens.
    pub histories: [History; TOKEN_CLASSES],
    /// Flows per minute.
    pub flows: RotatingWindow<u32>,
    /// Failed flows per minute.
    pub failed: RotatingWindow<u32>,
    /// Distinct destination hosts per minute.
    pub hosts: RotatingWindow<DistinctSketch<4>>,
    /// Distinct destination host and port pairs per minute.
    pub ports: RotatingWindow<DistinctSketch<8>>,
    /// Distinct destination hosts per ten minutes.
    pub hosts_long: RotatingWindow<DistinctSketch<4>>,
    /// Failed flows per ten minutes.
    pub failed_long: RotatingWindow<u32>,
    /// Distinct internal hosts reached on administration ports, per hour.
    pub admin: RotatingWindow<DistinctSketch<2>>,
    /// DNS queries per ten minutes.
    pub queries: RotatingWindow<u32>,
    /// NXDOMAIN responses per ten minutes.
    pub nxdomain: RotatingWindow<u32>,
    /// Distinct registered domains with an NXDOMAIN response, per ten minutes.
    pub domains_nx: RotatingWindow<DistinctSketch<4>>,
}

/// The state of a source's traffic to one destination and port.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct PairState {
    pub first: Timestamp,
    pub last: Timestamp,
    pub count: u32,
    /// Seconds between events.
    pub gaps: super::sketch::Moments,
    /// Approximate median of the gaps.
    median_gap: f32,
    /// Fraction of recent gaps near the median, which detects beacons despite jitter and bursts.
    pub regularity: f32,
    /// Bytes per event.
    pub bytes: super::sketch::Moments,
}

/// Number of events in a pair's moments: two hours of a once-a-minute beacon.
const PAIR_MEMORY: u32 = 120;

/// Number of gaps that regularity is averaged over.
const REGULARITY_MEMORY: f32 = 32.0;

/// Relative tolerance around the median gap. It exceeds the 20% jitter of common implants.
const GAP_TOLERANCE: f32 = 0.35;

impl PairState {
    /// Updates the regularity, tracking the median with shrinking multiplicative steps ("frugal
    /// streaming", Ma, Muthukrishnan and Sandler 2013, in log space).
    fn update_regularity(&mut self, gap: f32) {
        let count = self.count as f32;
        if self.count == 1 || self.median_gap <= 0.0 {
            self.median_gap = gap;
        }

        // The factors begin as 1.5 and about 1 / 1.5. The step never falls below 0.05, so that the
        // estimate can follow a change. At small steps it rises faster than it falls, and so
        // settles near the 60th percentile.
        let step = (1.0 / count.sqrt()).max(0.05);
        self.median_gap *= if gap > self.median_gap { 1.0 + step * 0.5 } else { 1.0 - step * 0.33 };

        let near = (gap - self.median_gap).abs() <= GAP_TOLERANCE * self.median_gap;
        self.regularity +=
            (f32::from(u8::from(near)) - self.regularity) / count.min(REGULARITY_MEMORY);
    }

    /// Validates state received from another node.
    pub const fn is_valid(&self) -> bool {
        let moments = self.gaps.is_valid() && self.bytes.is_valid();
        moments && self.median_gap.is_finite() && self.regularity.is_finite()
    }

    /// Records an event. One that arrives out of order has no gap, but its bytes still count.
    pub fn add(&mut self, time: Timestamp, bytes: f32) {
        if self.count == 0 {
            self.first = time;
        } else {
            let gap = time.since(self.last);
            if gap >= 0.0 {
                self.gaps.add(gap as f32, PAIR_MEMORY);
                self.update_regularity(gap as f32);
            }
        }

        self.bytes.add(bytes, PAIR_MEMORY);
        self.count = self.count.saturating_add(1);
        self.last = self.last.max(time);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::Rng;

    #[test]
    fn jittered_beacon_is_regular_and_human_traffic_is_not() {
        let mut rng = Rng::new(5);
        let mut run = |mut gap: Box<dyn FnMut(&mut Rng) -> f64>| {
            let mut pair = PairState::default();
            let mut at = Timestamp::default();
            for _ in 0..200 {
                at = at.plus_secs(gap(&mut rng));
                pair.add(at, 100.0);
            }
            pair.regularity
        };
        let beacon = run(Box::new(|r| if r.chance(0.1) { 1.0 } else { r.range(48.0, 72.0) }));
        let person = run(Box::new(|r| (r.normal() * 1.5 + 3.0).exp()));
        assert!(beacon > 0.75, "{beacon}");
        assert!(person < 0.5, "{person}");
    }

    #[test]
    fn compact_state_stays_in_its_budget() {
        assert!(size_of::<CompactState>() <= 256, "{}", size_of::<CompactState>());
        assert!(size_of::<SourceState>() <= 1_280, "{}", size_of::<SourceState>());
    }

    #[test]
    fn closed_hour_becomes_baseline() {
        let mut h = HourlySum::default();
        h.add(10, 5.0);
        h.add(10, 5.0);
        assert_eq!((h.current(), h.baseline()), (10.0, 0.0));
        h.add(11, 1.0);
        assert_eq!((h.current(), h.baseline()), (1.0, 10.0));
        h.add(9, 1.0);
        assert_eq!(h.current(), 2.0);
    }
}
