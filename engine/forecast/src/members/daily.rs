//! Autoregression on day-over-day differences, which tracks a changing level and daily profile. For
//! seasonal differencing, see Box and Jenkins, "Time series analysis", 1970, chapter 9.

use super::lags;
use crate::linear::{DesignMatrix, Prior, predict_next};
use crate::member::{Member, Observations};
use crate::series::Seasons;
use crate::stats::std_dev;
use serde::{Deserialize, Serialize};

/// Ridge penalty, equivalent to 30 additional differences of 0.
const RIDGE: f64 = 30.0;

/// Number of consecutive recent lags.
const RECENT_LAGS: usize = 12;

/// Rounds of robust reweighting.
const ROUNDS: usize = 2;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Daily {
    season: usize,
    /// The standard deviation of the differences, by which they are divided.
    spread: f64,
    lags: Vec<usize>,
    coefficients: Vec<f64>,
    /// The largest past difference. Predictions are clamped to it, so that they cannot diverge.
    #[serde(rename = "most")]
    max_abs: f64,
}

impl Daily {
    fn differences(values: &[f64], season: usize, spread: f64) -> Vec<f64> {
        values
            .iter()
            .skip(season)
            .zip(values)
            .map(|(now, before)| (now - before) / spread)
            .collect()
    }
}

impl Member for Daily {
    const NAME: &'static str = "daily";

    fn min_len(seasons: Seasons) -> usize {
        4 * seasons.short
    }

    fn fit(past: &Observations<'_>) -> Option<Self> {
        let Seasons { short, long } = past.seasons;
        // A spread of 1 leaves the differences unscaled.
        let spread = std_dev(&Self::differences(past.z, short, 1.0));
        if spread <= 0.0 {
            return None;
        }

        let differences = Self::differences(past.z, short, spread);
        // Predict from the latest steps, and from the same time on each of the last seven days.
        // `lags` drops those that would leave less than half of the values for fitting.
        let days = [short - 1, short, short + 1, 2 * short, 3 * short, 4 * short, 5 * short];
        let candidates = (1..=RECENT_LAGS).chain(days).chain([long - short, long]);
        let lags = lags(candidates, differences.len());

        let design = DesignMatrix::autoregression(&differences, &lags)?;
        let priors = vec![Prior { strength: RIDGE, mean: 0.0 }; lags.len()];
        let coefficients = design.solve_robustly(&priors, ROUNDS)?;
        let max_abs = differences.iter().map(|difference| difference.abs()).fold(0.0, f64::max);
        Some(Self { season: short, spread, lags, coefficients, max_abs })
    }

    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64> {
        let longest = self.lags.last().copied().unwrap_or(0);
        let recent = past.last(longest + self.season);
        let mut values = recent.to_vec();
        let mut differences = Self::differences(recent, self.season, self.spread);

        for _ in 0..horizon {
            let next = predict_next(&differences, &self.lags, &self.coefficients);
            let next = next.clamp(-self.max_abs, self.max_abs);
            differences.push(next);
            values.push(values[values.len() - self.season] + self.spread * next);
        }
        values.split_off(recent.len())
    }
}
