//! Recursive regression on lags around one hour, one day and one week, on the hour of the day, and
//! on weekly Fourier terms.
//!
//! The coefficients are shrunk towards a double seasonal autoregression on the previous hour, day
//! and week. This is the ARMA benchmark in Taylor, "Short-term electricity demand forecasting using
//! double seasonal exponential smoothing", JORS 2003.

use super::{lags, range};
use crate::linear::{DesignMatrix, Prior, predict_next};
use crate::member::{Member, Observations};
use crate::series::Seasons;
use crate::stats::{median, std_dev};
use serde::{Deserialize, Serialize};
use std::f64::consts::TAU;

/// Ridge penalty. It is weak because the prior is only a best guess for typical series.
const RIDGE: f64 = 0.03;

/// Ridge penalty of the intercept, which is negligible.
const RIDGE_INTERCEPT: f64 = 1e-3;

/// Maximum number of time-of-day indicators. Finer grids also use one per hour.
const HOURS: usize = 24;

/// Number of Fourier harmonics of the long season.
const HARMONICS: usize = 2;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Lagged {
    /// Values are standardized as `(z - centre) / spread`.
    centre: f64,
    spread: f64,
    lags: Vec<usize>,
    /// The number of time-of-day indicators.
    hours: usize,
    /// Ordered as lags, harmonics, intercept, hours.
    coefficients: Vec<f64>,
    /// With `high`, the bounds of standardized predictions, which keep them from diverging.
    low: f64,
    high: f64,
}

impl Lagged {
    /// Returns which of the `hours` time-of-day indicators applies at index `at`.
    fn hour(past: &Observations<'_>, hours: usize, at: usize) -> usize {
        past.short(at) * hours / past.seasons.short
    }

    fn harmonics(past: &Observations<'_>, at: usize) -> impl Iterator<Item = f64> {
        let turn = TAU * past.long(at) as f64 / past.seasons.long as f64;
        (1..=HARMONICS).flat_map(move |harmonic| {
            let angle = turn * harmonic as f64;
            [angle.sin(), angle.cos()]
        })
    }
}

/// Returns the coefficient towards which `lag`, one of `all` lags, is shrunk. The numbers predict
/// 3/4 of last week's value and 1/4 of yesterday's, plus 0.6 times the error that this rule made
/// one step earlier. That error yields the negative terms, such as −0.45 = −0.6 · 0.75.
fn prior(lag: usize, seasons: Seasons, all: &[usize]) -> f64 {
    let Seasons { short, long } = seasons;
    if !all.contains(&long) {
        // The series is too short for the long season, so use the previous day instead.
        return match lag {
            1 => 0.6,
            _ if lag == short => 0.7,
            _ if lag == short + 1 => -0.4,
            _ => 0.0,
        };
    }
    match lag {
        _ if lag == long => 0.75,
        _ if lag == long + 1 => -0.45,
        _ if lag == short => 0.25,
        _ if lag == short + 1 => -0.15,
        1 => 0.6,
        _ => 0.0,
    }
}

impl Member for Lagged {
    const NAME: &'static str = "lagged";

    fn min_len(seasons: Seasons) -> usize {
        4 * seasons.short
    }

    fn fit(past: &Observations<'_>) -> Option<Self> {
        let Seasons { short, long } = past.seasons;
        let centre = median(past.z.iter().copied());
        let spread = std_dev(past.z);
        if spread <= 0.0 {
            return None;
        }
        let standardized: Vec<f64> = past.z.iter().map(|z| (z - centre) / spread).collect();

        let candidates = [1, 2, 3, short - 1, short, short + 1, 2 * short, 3 * short];
        let candidates = candidates.into_iter().chain([long - short, long - 1, long, long + 1]);
        let lags = lags(candidates, standardized.len());
        let longest = *lags.last()?;

        let hours = short.min(HOURS);
        let columns = lags.len() + 2 * HARMONICS + 1 + hours;
        let mut design = DesignMatrix::new(columns, standardized.len() - longest);
        for at in longest..standardized.len() {
            let hour = Self::hour(past, hours, at);
            let lagged = lags.iter().map(|lag| standardized[at - lag]);
            let indicators = (0..hours).map(|column| f64::from(u8::from(column == hour)));
            let row = lagged.chain(Self::harmonics(past, at)).chain([1.0]).chain(indicators);
            design.push(row, standardized[at]);
        }

        let mut priors = vec![Prior { strength: RIDGE, mean: 0.0 }; columns];
        for (column, lag) in priors.iter_mut().zip(&lags) {
            column.mean = prior(*lag, past.seasons, &lags);
        }
        priors[lags.len() + 2 * HARMONICS].strength = RIDGE_INTERCEPT;

        // No row weights: all rows count equally.
        let coefficients = design.solve(&priors, &[])?;
        let (low, high) = range(&standardized);
        Some(Self { centre, spread, lags, hours, coefficients, low, high })
    }

    /// Predicts one step at a time, and feeds each prediction back as a lag of the later ones.
    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64> {
        let longest = self.lags.last().copied().unwrap_or(0);
        let recent = past.last(longest);
        let mut standardized: Vec<f64> =
            recent.iter().map(|z| (z - self.centre) / self.spread).collect();
        standardized.reserve(horizon);

        let (lag_weights, rest) = self.coefficients.split_at(self.lags.len());
        let (harmonic_weights, rest) = rest.split_at(2 * HARMONICS);
        let intercept = rest[0];
        let hour_weights = &rest[1..];

        for step in 0..horizon {
            let at = past.z.len() + step;
            let hour = Self::hour(past, self.hours, at);
            let waves: f64 = Self::harmonics(past, at)
                .zip(harmonic_weights)
                .map(|(wave, weight)| wave * weight)
                .sum();
            let lagged = predict_next(&standardized, &self.lags, lag_weights);
            let next = lagged + waves + intercept + hour_weights[hour];
            standardized.push(next.clamp(self.low, self.high));
        }

        standardized[recent.len()..].iter().map(|value| self.centre + self.spread * value).collect()
    }
}
