//! Classical decomposition with medians: a weekly profile around a moving average, plus an
//! autoregression on the remainder. For the smooth counterpart, see Cleveland et al., "STL: a
//! seasonal-trend decomposition procedure based on loess", 1990.

use super::lags;
use crate::linear::{DesignMatrix, Prior, predict_next};
use crate::member::{Member, Observations};
use crate::series::Seasons;
use crate::stats::{mean, median};
use serde::{Deserialize, Serialize};

/// Ridge penalty for inputs with unit variance.
const RIDGE: f64 = 3.0;

/// Forecasts of the remainder are clamped to this multiple of its largest past magnitude.
const MAX_REMAINDER_RATIO: f64 = 1.2;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Decomposed {
    /// Indexed by position in the long season.
    shape: Vec<f64>,
    lags: Vec<usize>,
    coefficients: Vec<f64>,
    #[serde(rename = "most")]
    max_abs: f64,
}

/// Returns the index of the first average and the centred moving average over `season` steps. For
/// an even `season`, both ends get half weight.
pub(crate) fn moving_average(values: &[f64], season: usize) -> (usize, Vec<f64>) {
    let half = season / 2;
    let even = season.is_multiple_of(2);
    let width = if even { season + 1 } else { season };
    if values.len() < width {
        return (half, Vec::new());
    }

    // Each window is summed from scratch, so rounding errors do not accumulate.
    let averages = values.windows(width).map(|window| {
        let sum: f64 = window.iter().sum();
        let ends = if even { (window[0] + window[width - 1]) / 2.0 } else { 0.0 };
        (sum - ends) / season as f64
    });
    (half, averages.collect())
}

impl Decomposed {
    /// Returns the median deviation from the moving average at each position of the long season,
    /// centred on 0.
    fn shape(past: &Observations<'_>) -> Vec<f64> {
        let long = past.seasons.long;
        let (first, averages) = moving_average(past.z, long);
        let mut steps = vec![Vec::new(); long];
        for (i, average) in averages.iter().enumerate() {
            steps[past.long(first + i)].push(past.z[first + i] - average);
        }

        let mut shape: Vec<f64> = steps.into_iter().map(median).collect();
        let centre = mean(&shape);
        for deviation in &mut shape {
            *deviation -= centre;
        }
        shape
    }

    /// Returns the remainder from index `from` on, and the level that was subtracted.
    fn remainder(shape: &[f64], past: &Observations<'_>, from: usize) -> (Vec<f64>, f64) {
        let level = median(past.last(past.seasons.long).iter().copied());
        let remainder_at = |at: usize| past.z[at] - shape[past.long(at)] - level;
        ((from..past.z.len()).map(remainder_at).collect(), level)
    }
}

impl Member for Decomposed {
    const NAME: &'static str = "decomposed";

    fn min_len(seasons: Seasons) -> usize {
        2 * seasons.long + seasons.short
    }

    /// Removes the seasonal shape and the level, and fits a ridge autoregression to what remains.
    /// Returns `None` if nothing remains, or the regression cannot be solved.
    fn fit(past: &Observations<'_>) -> Option<Self> {
        let Seasons { short, long } = past.seasons;
        let shape = Self::shape(past);
        let (remainder, _) = Self::remainder(&shape, past, 0);
        let squares: f64 = remainder.iter().map(|value| value * value).sum();
        let variance = squares / remainder.len() as f64;
        if variance <= 0.0 {
            return None;
        }

        let lags = lags([1, 2, short, short + 1, 2 * short, long], remainder.len());
        let design = DesignMatrix::autoregression(&remainder, &lags)?;
        let priors = vec![Prior { strength: RIDGE * variance, mean: 0.0 }; lags.len()];
        // No row weights: all rows count equally.
        let coefficients = design.solve(&priors, &[])?;
        let largest = remainder.iter().map(|value| value.abs()).fold(0.0, f64::max);
        let max_abs = MAX_REMAINDER_RATIO * largest;
        Some(Self { shape, lags, coefficients, max_abs })
    }

    /// Extends the remainder one step at a time, and adds the level and the shape back.
    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64> {
        let longest = self.lags.last().copied().unwrap_or(0);
        let from = past.z.len().saturating_sub(longest);
        let (mut remainder, level) = Self::remainder(&self.shape, past, from);
        let known = remainder.len();
        for _ in 0..horizon {
            let next = predict_next(&remainder, &self.lags, &self.coefficients);
            remainder.push(next.clamp(-self.max_abs, self.max_abs));
        }

        remainder[known..]
            .iter()
            .enumerate()
            .map(|(step, value)| level + self.shape[past.long(past.z.len() + step)] + value)
            .collect()
    }
}
