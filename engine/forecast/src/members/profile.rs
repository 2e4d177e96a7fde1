//! Method for counts: a flat level plus the part of the daily profile that stands out from the
//! noise.
//!
//! Attack counts are mostly noise around a level, so an unshrunk daily profile estimated from one
//! month hurts accuracy. The profile is shrunk by the fraction of its variance that is estimation
//! error, following James and Stein, "Estimation with quadratic loss", 1961.

use crate::member::{Member, Observations};
use crate::series::Seasons;
use crate::stats::{MAD_TO_SD, absolute_deviation, mean, median, weighted_quantiles};
use serde::{Deserialize, Serialize};

/// Number of long seasons used.
const WEEKS: usize = 4;

/// Half-life of an observation's weight in the level, in short seasons.
const HALF_LIFE: f64 = 2.0;

/// The level is the mean of these quantiles, which is close to the median but more stable for
/// integer counts.
const QUANTILES: [f64; 5] = [0.4, 0.45, 0.5, 0.55, 0.6];

/// Ratio of the standard error of a median to that of a mean.
const MEDIAN_ERROR: f64 = 1.25;

/// Fraction of the estimation error variance that is removed.
const SHRINKAGE: f64 = 0.5;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Profile {
    /// Indexed by position in the short season.
    shape: Vec<f64>,
}

impl Profile {
    /// Returns the recent level without the profile, in which newer values weigh more.
    fn level(&self, past: &Observations<'_>) -> f64 {
        let short = past.seasons.short;
        let recent = past.last(WEEKS * past.seasons.long);
        let from = past.z.len() - recent.len();
        let weighted = recent.iter().enumerate().map(|(i, z)| {
            let age = (recent.len() - 1 - i) as f64 / (short as f64 * HALF_LIFE);
            (z - self.shape[past.short(from + i)], (-age).exp2())
        });
        mean(&weighted_quantiles(weighted.collect(), &QUANTILES))
    }
}

/// Returns the mean squared standard error of the hours' `medians`, each over `days` values.
fn estimation_variance(hours: &[Vec<f64>], medians: &[f64], days: usize) -> f64 {
    let root = (days as f64).sqrt();
    let variances: Vec<f64> = hours
        .iter()
        .zip(medians)
        .map(|(hour, median)| MEDIAN_ERROR * MAD_TO_SD * absolute_deviation(hour, *median) / root)
        .map(|error| error * error)
        .collect();
    mean(&variances)
}

impl Member for Profile {
    const NAME: &'static str = "profile";

    fn min_len(seasons: Seasons) -> usize {
        2 * seasons.short
    }

    fn fit(past: &Observations<'_>) -> Option<Self> {
        let short = past.seasons.short;
        let recent = past.last(WEEKS * past.seasons.long);
        let days = recent.len() / short;
        let from = past.z.len() - days * short;

        // Each hour's deviations from the median of their day.
        let mut hours = vec![Vec::with_capacity(days); short];
        for (day, values) in past.z[from..].chunks_exact(short).enumerate() {
            let level = median(values.iter().copied());
            for (i, z) in values.iter().enumerate() {
                hours[past.short(from + day * short + i)].push(z - level);
            }
        }

        let medians: Vec<f64> = hours.iter().map(|hour| median(hour.iter().copied())).collect();
        let centre = median(medians.iter().copied());
        let mut shape: Vec<f64> = medians.iter().map(|median| median - centre).collect();

        let noise = estimation_variance(&hours, &medians, days);
        let squares: Vec<f64> = shape.iter().map(|offset| offset * offset).collect();
        let signal = mean(&squares);
        let retained = if signal > 0.0 { (1.0 - SHRINKAGE * noise / signal).max(0.0) } else { 0.0 };
        for offset in &mut shape {
            *offset *= retained;
        }
        Some(Self { shape })
    }

    fn forecast(&self, past: &Observations<'_>, horizon: usize) -> Vec<f64> {
        let level = self.level(past);
        let end = past.z.len();
        (end..end + horizon).map(|at| level + self.shape[past.short(at)]).collect()
    }
}
