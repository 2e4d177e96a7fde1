//! A sliding window of heartbeat intervals, and the phi computation.
//!
//! Phi assumes that the intervals are normally distributed: at 3, one heartbeat in a thousand would
//! be this late.

use super::{FailureDetectorConfig, WINDOW_SIZE};
use std::collections::VecDeque;
use std::time::Duration;

/// One hour, which exceeds any real interval. The cap keeps the sums from overflowing.
const MAX_INTERVAL_MICROS: u128 = 3_600_000_000;

/// The most recent intervals in microseconds, with exact running sums.
#[derive(Clone, Debug, Default)]
pub(super) struct Window {
    intervals: VecDeque<u64>,
    sum: u64,
    squares: u128,
}

impl Window {
    pub(super) fn push(&mut self, interval: Duration) {
        if self.intervals.len() >= WINDOW_SIZE
            && let Some(old) = self.intervals.pop_front()
        {
            self.sum -= old;
            self.squares -= u128::from(old).pow(2);
        }

        let new = interval.as_micros().min(MAX_INTERVAL_MICROS) as u64;
        self.intervals.push_back(new);
        self.sum += new;
        self.squares += u128::from(new).pow(2);
    }

    /// Returns the mean interval in seconds, but at least the period: a burst of buffered
    /// heartbeats does not make the next one due sooner.
    pub(super) fn mean(&self, config: &FailureDetectorConfig) -> f64 {
        let period = config.period.as_secs_f64();
        if self.intervals.is_empty() { period } else { period.max(self.raw_mean()) }
    }

    /// Returns the standard deviation in seconds, but at least the configured minimum.
    pub(super) fn deviation(&self, config: &FailureDetectorConfig) -> f64 {
        let min = config.min_deviation.as_secs_f64();
        if self.intervals.is_empty() {
            return min;
        }
        // The factor converts square microseconds to square seconds.
        let mean_of_squares = self.squares as f64 / self.intervals.len() as f64 * 1e-12;
        (mean_of_squares - self.raw_mean().powi(2)).max(0.0).sqrt().max(min)
    }

    fn raw_mean(&self) -> f64 {
        self.sum as f64 / self.intervals.len() as f64 * 1e-6
    }

    /// Returns `-log10` of the probability that a heartbeat arrives later than `silence`.
    /// `config.pause` allows for a few lost heartbeats. `config.silence` is a hard limit, so that
    /// slowly growing intervals cannot train the detector to wait forever.
    pub(super) fn phi(&self, silence: Duration, config: &FailureDetectorConfig) -> f64 {
        if silence >= config.silence {
            return f64::INFINITY;
        }
        let late = silence.as_secs_f64() - config.pause.as_secs_f64() - self.mean(config);
        normal_tail_phi(late / self.deviation(config))
    }
}

/// Returns `-log10` of the upper tail of the standard normal distribution.
fn normal_tail_phi(z: f64) -> f64 {
    // The tail beyond `|z|` is `erfc(|z| / sqrt(2)) / 2`. Logarithms keep it from underflowing.
    // Below the mean, the upper tail is one minus that.
    let is_below_mean = z < 0.0;
    let ln_tail = ln_erfc(z.abs() * std::f64::consts::FRAC_1_SQRT_2) - std::f64::consts::LN_2;
    let ln = if is_below_mean { (-ln_tail.exp()).ln_1p() } else { ln_tail };
    -ln / std::f64::consts::LN_10
}

/// Returns `ln(erfc(x))` for `x >= 0`, with a relative error in erfc of at most 1.2e-7. This is the
/// Chebyshev fit of Press et al., "Numerical Recipes", 6.2, without the final exponentiation.
fn ln_erfc(x: f64) -> f64 {
    const FIT: [f64; 10] = [
        -1.265_512_23,
        1.000_023_68,
        0.374_091_96,
        0.096_784_18,
        -0.186_288_06,
        0.278_868_07,
        -1.135_203_98,
        1.488_515_87,
        -0.822_152_23,
        0.170_872_77,
    ];
    let t = 1.0 / (1.0 + 0.5 * x);
    let fit = FIT.iter().rev().fold(0.0, |sum, coefficient| sum * t + coefficient);
    t.ln() - x * x + fit
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phi_is_the_tail_of_the_normal_distribution() {
        // Tabulated upper tails: 0.5, 0.158655, 2.8665e-7, 7.6199e-24, and 0.841345 below.
        for (z, tail) in [(0.0, 0.5), (1.0, 0.158_655), (5.0, 2.866_5e-7), (10.0, 7.619_9e-24)] {
            assert!((normal_tail_phi(z) + f64::log10(tail)).abs() < 1e-4, "{z}");
        }
        assert!((normal_tail_phi(-1.0) + f64::log10(0.841_345)).abs() < 1e-5);
        // The tail itself would underflow here.
        assert!((normal_tail_phi(60.0) - 783.907).abs() < 0.01, "{}", normal_tail_phi(60.0));
    }

    #[test]
    fn sums_stay_exact_after_eviction() {
        let mut window = Window::default();
        for n in 0..10_000u64 {
            window.push(Duration::from_micros(n * n % 7_919));
        }
        for _ in 0..WINDOW_SIZE {
            window.push(Duration::from_millis(700));
        }
        let config = FailureDetectorConfig::default();
        assert_eq!(window.intervals.len(), WINDOW_SIZE);
        assert!((window.mean(&config) - 0.7).abs() < 1e-12);
        assert_eq!(window.deviation(&config), 0.15);
    }
}
