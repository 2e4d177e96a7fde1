//! Trend detection with the seasonal Kendall test, which is robust to a daily pattern.

use crate::stats::{median, normal_tail};
use serde::Serialize;

/// The result of a trend test.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct Trend {
    /// Change per step: the median slope over all pairs.
    pub per_step: f64,
    /// Whether more pairs rise than fall.
    pub rises: bool,
    /// The two-sided p-value.
    pub chance: f64,
}

impl Trend {
    /// Tests for a trend by comparing values at the same position in different seasons.
    pub fn estimate(values: &[f64], season: usize) -> Self {
        let season = season.max(1);
        // The number of rising pairs minus the number of falling ones.
        let mut score = 0.0;
        let mut variance = 0.0;
        let mut slopes = Vec::new();
        for first in 0..season {
            let same_position: Vec<f64> =
                values.iter().skip(first).step_by(season).copied().collect();
            for (at, value) in same_position.iter().enumerate() {
                for (steps, later) in same_position[at + 1..].iter().enumerate() {
                    let change = later - value;
                    score += if change == 0.0 { 0.0 } else { change.signum() };
                    slopes.push(change / ((steps + 1) * season) as f64);
                }
            }
            variance += score_variance(same_position);
        }

        // Continuity correction, because the score is an integer.
        let surplus = (score.abs() - 1.0).max(0.0);
        let chance = if surplus > 0.0 { 2.0 * normal_tail(surplus / variance.sqrt()) } else { 1.0 };
        Self { per_step: median(slopes), rises: score > 0.0, chance }
    }
}

/// Returns the variance of the score under the null hypothesis, corrected for ties.
fn score_variance(mut values: Vec<f64>) -> f64 {
    values.sort_unstable_by(f64::total_cmp);
    let variance = |count: usize| {
        let n = count as f64;
        n * (n - 1.0) * (2.0 * n + 5.0) / 18.0
    };
    let ties = values.chunk_by(|a, b| a == b).map(|tied| variance(tied.len()));
    variance(values.len()) - ties.sum::<f64>()
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::Rng;

    /// Builds eight weeks of daily values with quiet weekends and the given slope per day.
    fn days(rng: &mut Rng, slope: f64) -> Vec<f64> {
        let shape = |day: usize| if day % 7 > 4 { 20.0 } else { 100.0 };
        (0..56).map(|day| shape(day) + slope * day as f64 + 10.0 * rng.normal()).collect()
    }

    #[test]
    fn trend_is_distinguished_from_season_and_noise() {
        let mut rng = Rng::fork(1, "trend");
        let rises = Trend::estimate(&days(&mut rng, 0.5), 7);
        assert!((0.3..0.7).contains(&rises.per_step) && rises.chance < 0.001, "{rises:?}");
        let falls = Trend::estimate(&days(&mut rng, -0.5), 7);
        assert!((-0.7..-0.3).contains(&falls.per_step) && falls.chance < 0.001, "{falls:?}");
        let alarms = (0..1_000).filter(|_| Trend::estimate(&days(&mut rng, 0.0), 7).chance < 0.05);
        let alarms = alarms.count();
        assert!((20..80).contains(&alarms), "{alarms} of 1,000, expected 50");
    }

    #[test]
    fn insufficient_data_yields_no_trend() {
        for values in [&[][..], &[1.0], &[1.0, 9.0], &[3.0; 30]] {
            assert_eq!(Trend::estimate(values, 1).chance, 1.0);
        }
        let none = Trend { per_step: 0.0, rises: false, chance: 1.0 };
        assert_eq!(Trend::estimate(&[1.0, 9.0], 7), none);
    }
}
