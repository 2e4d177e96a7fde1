//! Log-normal estimate of a playbook's run time, using the author's median as the prior.

use derive_more::Display;

/// Weight of the author's estimate, in runs.
const PRIOR_RUNS: f64 = 4.0;

/// Prior variance of the log duration, multiplied by the prior's weight in runs.
const PRIOR_SPREAD: f64 = 1.96;

/// The 90th percentile of the standard normal distribution.
const Z_P90: f64 = 1.28;

/// Fixed-point scale for summing logarithms. Integer sums are independent of order.
const FIXED_POINT_SCALE: f64 = 1e6;

/// The estimated run time, in minutes.
#[derive(Clone, Copy, Debug, PartialEq, Display)]
#[display("{:.0} minutes, rarely more than {:.0}", self.median.ceil(), self.p90.ceil())]
pub struct DurationEstimate {
    pub median: f64,
    pub p90: f64,
}

/// Sufficient statistics of the log durations of earlier runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct DurationStats {
    runs: i64,
    sum: i64,
    squares: i128,
}

impl DurationStats {
    /// Adds a run, or removes one if `runs` is −1.
    pub fn add(&mut self, seconds: u32, runs: i64) {
        let log = ((f64::from(seconds.max(1)) / 60.0).ln() * FIXED_POINT_SCALE).round() as i64;
        self.runs += runs;
        self.sum += runs * log;
        self.squares += i128::from(runs) * i128::from(log) * i128::from(log);
    }

    /// Returns the posterior estimate, given the author's median in minutes.
    pub fn expected(&self, stated: f64) -> DurationEstimate {
        let runs = self.runs as f64;
        let stated_log = stated.ln();
        let sum = self.sum as f64 / FIXED_POINT_SCALE;
        let squares = self.squares as f64 / (FIXED_POINT_SCALE * FIXED_POINT_SCALE);
        let weight = PRIOR_RUNS + runs;

        // Sums over the logarithm of the ratio of actual to stated duration.
        let sum_of_ratios = sum - runs * stated_log;
        let squares_of_ratios = squares - 2.0 * stated_log * sum + runs * stated_log * stated_log;

        // The prior counts as `PRIOR_RUNS` runs that took the stated time: a log ratio of 0.
        let mean = sum_of_ratios / weight;
        let squared_deviations =
            squares_of_ratios - 2.0 * mean * sum_of_ratios + runs * mean * mean;
        let variance =
            (PRIOR_SPREAD + squared_deviations.max(0.0) + PRIOR_RUNS * mean * mean) / weight;
        // The factor widens the spread while there are few runs, and tends to 1 with many.
        let spread = (variance * (1.0 + 2.0 / weight)).sqrt();

        DurationEstimate {
            median: stated * mean.exp(),
            p90: stated * (mean + Z_P90 * spread).exp(),
        }
    }
}
