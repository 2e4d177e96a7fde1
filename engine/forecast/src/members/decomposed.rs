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
pub(crate) fn moving_average(z: &[f64], season: usize) -> (usize, Vec<f64>) {
    let half = season / 2;
    let even = season.is_multiple_of(2);
    let width = if even { season + 1 } else { season };
    if z.len() < width {
        return (half, Vec::new());
    }
    // Each window is summed from scratch, so rounding errors do not accumulate.
    let averages = z.windows(width).map(|w| {
        let all: f64 = w.iter().sum();
        let ends = if even { (w[0] + w[width - 1]) / 2.0 } else { 0.0 };
        (all - ends) / season as f64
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
        shape.iter_mut().for_each(|s| *s -= centre);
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

    fn fit(past: &Observations<'_>) -> Option<Self> {
        let Seasons { short, long } = past.seasons;
        let shape = Self::shape(past);
        let (x, _) = Self::remainder(&shape, past, 0);
        let variance = x.iter().map(|x| x * x).sum::<f64>() / x.len() as f64;
        if variance <= 0.0 {
            return None;
        }
        let lags = lags([1, 2, short, short + 1, 2 * short, long], x.len());
        let design = DesignMatrix::autoregression(&x, &lags)?;
        let priors = vec![Prior { strength: RIDGE * variance, mean: 0.0 }; lags.len()];
        let coefficients = design.solve(&priors, &[])?;
        let max_abs = MAX_REMAINDER_RATIO * x.iter().fold(0.0, |m: f64, x| m.max(x.abs()));
        Some(Self { shape, lags, coefficients, max_abs })
    }

    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64> {
        let longest = self.lags.last().copied().unwrap_or(0);
        let from = past.z.len().saturating_sub(longest);
        let (mut x, level) = Self::remainder(&self.shape, past, from);
        let known = x.len();
        for _ in 0..horizon {
            let next = predict_next(&x, &self.lags, &self.coefficients);
            x.push(next.clamp(-self.max_abs, self.max_abs));
        }
        let added =
            |(step, x): (usize, &f64)| level + self.shape[past.long(past.z.len() + step)] + x;
        x[known..].iter().enumerate().map(added).collect()
    }
}
