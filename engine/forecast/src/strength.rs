//! Strength of trend and seasonality.
//!
//! For a decomposition into trend T, season S and remainder R, the seasonal strength is `max(0, 1 −
//! Var(R) / Var(S + R))`, and the trend strength is the same with T in place of S (Wang, Smith and
//! Hyndman, "Characteristic-based clustering for time series data", 2006; Hyndman and
//! Athanasopoulos, "Forecasting: principles and practice", 4.3). Here the trend is a moving average
//! over the long season, and the season is the median at each position.

use crate::member::Observations;
use crate::stats::{median, std_dev};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Seasonality below this strength is weak. R's `nsdiffs` uses the same threshold for seasonal
/// differencing (Hyndman and Khandakar, "Automatic time series forecasting", 2008, and later
/// versions of their package).
pub const WEAK: f64 = 0.64;

/// The strengths of a series, each from 0 to 1.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Strength {
    pub trend: f64,
    pub short: f64,
    /// Strength of the long (weekly) season. Partly noise if there are only a few weeks.
    pub long: f64,
}

impl Strength {
    /// Measures values on the modelling scale. Unless the series is longer than the long season,
    /// the trend is averaged over the short season.
    pub(crate) fn measure(past: &Observations<'_>) -> Self {
        let seasons = past.seasons;
        let width = if past.z.len() > seasons.long { seasons.long } else { seasons.short };
        // The average needs a full window, so the trend begins only at the index `first`.
        let (first, trend) = crate::members::moving_average(past.z, width);
        let aligned = &past.z[first.min(past.z.len())..];
        let detrended: Vec<f64> = trend.iter().zip(aligned).map(|(level, z)| z - level).collect();

        let (short, remainder) = season(&detrended, seasons.short, |i| past.short(first + i));
        let long = if width == seasons.long {
            let (strength, _) = season(&detrended, seasons.long, |i| past.long(first + i));
            strength
        } else {
            0.0
        };

        let with_trend: Vec<f64> =
            remainder.iter().zip(&trend).map(|(value, level)| value + level).collect();
        Self { trend: explained_variance(&remainder, &with_trend), short, long }
    }
}

/// Returns the strength of a season and the remainder. `position` places an index in the season.
fn season(detrended: &[f64], length: usize, position: impl Fn(usize) -> usize) -> (f64, Vec<f64>) {
    let mut by_position = vec![Vec::new(); length];
    for (i, value) in detrended.iter().enumerate() {
        by_position[position(i)].push(*value);
    }
    let shape: Vec<f64> = by_position.into_iter().map(median).collect();
    let remainder: Vec<f64> =
        detrended.iter().enumerate().map(|(i, value)| value - shape[position(i)]).collect();
    (explained_variance(&remainder, detrended), remainder)
}

fn explained_variance(remainder: &[f64], values: &[f64]) -> f64 {
    let total = std_dev(values);
    let unexplained = std_dev(remainder) / total;
    if total > 0.0 { (1.0 - unexplained * unexplained).max(0.0) } else { 0.0 }
}

#[cfg(test)]
mod tests;
