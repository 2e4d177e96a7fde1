//! Extrapolates the load and the free disk space from their recent samples.

use std::collections::VecDeque;
use std::time::Duration;

/// The share of its capacity that a node should use, which leaves room for bursts and failovers.
const TARGET_UTILIZATION: f64 = 0.7;

/// The estimate for a disk that is not filling up.
const MAX_DISK_DAYS: f64 = 3_650.0;

/// The samples of a quantity within a sliding window.
pub struct Trend {
    window: Duration,
    samples: VecDeque<Sample>,
}

struct Sample {
    at: Duration,
    value: f64,
}

impl Trend {
    pub const fn new(window: Duration) -> Self {
        Self { window, samples: VecDeque::new() }
    }

    pub fn add(&mut self, now: Duration, value: f64) {
        self.samples.push_back(Sample { at: now, value });
        while self.samples.front().is_some_and(|oldest| oldest.at + self.window < now) {
            self.samples.pop_front();
        }
    }

    fn latest(&self) -> f64 {
        self.samples.back().map_or(0.0, |sample| sample.value)
    }

    /// Returns the least-squares change per second, once a tenth of the window has samples.
    fn slope(&self) -> Option<f64> {
        let span = self.samples.back()?.at - self.samples.front()?.at;
        if span < self.window / 10 {
            return None;
        }

        let count = self.samples.len() as f64;
        let mut mean_secs = 0.0;
        let mut mean_value = 0.0;
        for sample in &self.samples {
            mean_secs += sample.at.as_secs_f64() / count;
            mean_value += sample.value / count;
        }

        let offset = |sample: &Sample| sample.at.as_secs_f64() - mean_secs;
        let covariance: f64 =
            self.samples.iter().map(|sample| offset(sample) * (sample.value - mean_value)).sum();
        let variance: f64 = self.samples.iter().map(|sample| offset(sample).powi(2)).sum();
        Some(covariance / variance)
    }

    /// Returns the value `ahead` from now if it is rising, and otherwise the latest one. The result
    /// is at most twice the latest, because a single jump also gives a steep slope.
    pub fn rising_to(&self, ahead: Duration) -> f64 {
        let rise = self.slope().unwrap_or(0.0) * ahead.as_secs_f64();
        self.latest() + rise.clamp(0.0, self.latest())
    }

    pub fn days_until_zero(&self) -> f64 {
        match self.slope() {
            Some(slope) if slope < 0.0 => (self.latest() / -slope / 86_400.0).min(MAX_DISK_DAYS),
            _ => MAX_DISK_DAYS,
        }
    }
}

/// Returns the nodes of this capacity that a rate needs. Both are in events per second.
pub fn nodes_needed(rate: f64, capacity: f64) -> f64 {
    (rate / (capacity.max(1.0) * TARGET_UTILIZATION)).ceil().max(1.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn trend(minutes: u64, value: impl Fn(f64) -> f64) -> Trend {
        let mut trend = Trend::new(Duration::from_secs(6 * 3_600));
        (0..=minutes).for_each(|it| trend.add(Duration::from_secs(it * 60), value(it as f64)));
        trend
    }

    #[test]
    fn disk_estimate_follows_the_recent_slope() {
        // After 12 hours, two days' worth is left. The steeper start has left the window.
        let filling = trend(720, |minute| 3_600.0 - minute + (300.0 - minute).max(0.0));
        assert!((filling.days_until_zero() - 2.0).abs() < 1e-6);
        assert_eq!(trend(720, |minute| 100.0 + minute).days_until_zero(), MAX_DISK_DAYS);
        assert_eq!(trend(10, |minute| 100.0 - minute).days_until_zero(), MAX_DISK_DAYS);
    }

    #[test]
    fn only_a_rise_is_extrapolated_and_at_most_doubles() {
        let ahead = Duration::from_secs(600);
        assert!((trend(60, f64::abs).rising_to(ahead) - 70.0).abs() < 1e-6);
        assert_eq!(trend(60, f64::abs).rising_to(ahead * 100), 120.0);
        assert_eq!(trend(60, |minute| 100.0 - minute).rising_to(ahead), 40.0);
        assert_eq!([0.0, 700.0, 701.0].map(|rate| nodes_needed(rate, 1_000.0)), [1.0, 1.0, 2.0]);
    }
}
