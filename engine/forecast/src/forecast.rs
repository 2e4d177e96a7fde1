//! Forecast output: point values, prediction intervals, baselines and the contributing methods.
//!
//! Steps count from the forecast's start. Intervals and probabilities follow from the residuals.

use crate::members::Kind;
use crate::shift::Shift;
use crate::spread::Residuals;
use crate::stats::{mean, quantile};
use domain::Timestamp;
use serde::{Deserialize, Serialize};
use std::ops::Range;
use utoipa::ToSchema;

/// A prediction interval at one level, with bounds per step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Band {
    /// Nominal coverage probability.
    pub level: f64,
    /// Lower bounds, never above the point.
    pub low: Vec<f64>,
    /// Upper bounds, never below the point.
    pub high: Vec<f64>,
}

impl Band {
    pub(crate) fn from_residuals(spread: &Residuals, points: &[f64], level: f64) -> Self {
        let (low, high) = points
            .iter()
            .enumerate()
            .map(|(step, point)| spread.interval(step, *point, level))
            .unzip();
        Self { level, low, high }
    }
}

/// A method and its weight in a forecast.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct WeightedMethod {
    pub kind: Kind,
    /// The weights of a forecast sum to 1.
    pub weight: f64,
}

/// The forecast total over a range of steps.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct ForecastSum {
    /// A mean, unlike the point forecasts, which are medians and therefore 0 for rare events.
    pub expected: f64,
    pub low: f64,
    pub high: f64,
}

/// A multi-step forecast.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Forecast {
    /// Start of the first step.
    pub start: Timestamp,
    pub step_secs: u32,
    /// The point forecast, in the units of the series.
    pub mean: Vec<f64>,
    pub bands: Vec<Band>,
    #[serde(rename = "floors")]
    pub baselines: Vec<(Kind, Vec<f64>)>,
    pub methods: Vec<WeightedMethod>,
    /// Residual distribution, used for probabilities and for intervals at other levels.
    pub spread: Residuals,
    /// The latest level shift. Earlier data was not used.
    pub shift: Option<Shift>,
    /// Whether the series was too short for full validation, so that the intervals rest on fewer
    /// origins, a shorter horizon or fewer methods.
    pub weak: bool,
}

impl Forecast {
    pub fn time(&self, step: usize) -> Timestamp {
        self.start.plus_secs(step as f64 * f64::from(self.step_secs))
    }

    /// Drops the residuals and baselines, leaving the points and the existing intervals for
    /// display. Intervals at other levels cannot be computed afterwards.
    #[must_use]
    pub fn into_display(mut self) -> Self {
        self.spread.clear();
        self.baselines = Vec::new();
        self
    }

    /// Truncates the forecast to `steps` steps (at least one).
    #[must_use]
    pub fn truncated(mut self, steps: usize) -> Self {
        let steps = steps.max(1);
        for band in &mut self.bands {
            band.low.truncate(steps);
            band.high.truncate(steps);
        }
        for (_, points) in &mut self.baselines {
            points.truncate(steps);
        }
        self.mean.truncate(steps);
        self
    }

    /// Raises the forecast of a total wherever it is below those of its `parts`. Separate models
    /// can disagree, for example when a new class of events dominates the total.
    pub fn reconcile(&mut self, parts: &[&Self]) {
        for step in 0..self.mean.len() {
            let time = self.time(step);
            let parts = || parts.iter().filter_map(|part| Some((*part, part.step_of(time)?)));
            let point = self.mean[step].max(parts().map(|(part, at)| part.mean[at]).sum());
            self.mean[step] = point;

            for band in &mut self.bands {
                band.high[step] = band.high[step].max(point);
                // Quantiles do not add up, but a total's bounds are at least those of each part.
                for (part, at) in parts() {
                    let same = part.bands.iter().find(|other| other.level == band.level);
                    let Some(same) = same else { continue };
                    band.low[step] = band.low[step].max(same.low[at]);
                    band.high[step] = band.high[step].max(same.high[at]);
                }
            }
        }
    }

    /// Returns the step that contains `time`, or `None` if it is outside the forecast.
    pub fn step_of(&self, time: Timestamp) -> Option<usize> {
        let step = (time.since(self.start) / f64::from(self.step_secs.max(1))).floor();
        let in_range = step >= 0.0 && step < self.mean.len() as f64;
        in_range.then_some(step as usize)
    }

    /// Returns the interval at any `level` between 0 and 1, in the units of the series.
    pub fn band(&self, level: f64) -> Band {
        Band::from_residuals(&self.spread, &self.mean, level.clamp(0.0, 1.0))
    }

    /// Returns the total over `steps` and its interval at `level`, ignoring steps past the end.
    pub fn sum(&self, steps: Range<usize>, level: f64) -> ForecastSum {
        let first = steps.start.min(self.mean.len());
        let end = steps.end.clamp(first, self.mean.len());
        let points = &self.mean[first..end];
        // One possible total for each run of past errors that is as long as the range.
        let sums = self.spread.sums(first, points);
        if sums.is_empty() {
            // Without such a run, the correlation of the errors is unknown. Assume it is perfect.
            return self.correlated_sum(first..end, level);
        }

        let tail = (1.0 - level.clamp(0.0, 1.0)) / 2.0;
        let expected = mean(&sums);
        let at = |share: f64| quantile(&sums, share);
        ForecastSum { expected, low: at(tail).min(expected), high: at(1.0 - tail).max(expected) }
    }

    /// Returns the total over `steps` for perfectly correlated errors, whose bounds add up.
    fn correlated_sum(&self, steps: Range<usize>, level: f64) -> ForecastSum {
        let band = self.band(level);
        let low: f64 = band.low[steps.clone()].iter().sum();
        let high: f64 = band.high[steps.clone()].iter().sum();
        let expected = steps.map(|step| self.spread.expected(step, self.mean[step])).sum();
        ForecastSum { expected, low: low.min(expected), high: high.max(expected) }
    }

    pub fn probability_above(&self, step: usize, threshold: f64) -> f64 {
        let Some(point) = self.mean.get(step) else { return 0.0 };
        self.spread.above(step, *point, threshold).probability
    }

    /// Returns the probability that any value exceeds its threshold, where `thresholds[0]` applies
    /// to step `first`. Steps beyond the forecast are ignored.
    pub fn probability_any_above(&self, first: usize, thresholds: &[f64]) -> f64 {
        let points = self.mean.get(first..).unwrap_or_default();
        let points = &points[..points.len().min(thresholds.len())];
        self.spread.any_above(first, points, thresholds)
    }

    /// Returns the expected excess over `threshold` at `step`, counting values below it as 0.
    pub fn excess_above(&self, step: usize, threshold: f64) -> f64 {
        let Some(point) = self.mean.get(step) else { return 0.0 };
        self.spread.above(step, *point, threshold).excess
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ForecastConfig, Grid, Model, Series};
    use domain::entropy::Rng;

    fn forecast(level: f64) -> Forecast {
        let mut rng = Rng::new(11);
        let values = (0..336).map(|_| level + 2.0 * rng.normal()).collect();
        let series = Series::new(Grid::HOURLY, Timestamp::default(), values).unwrap();
        Model::fit(&series, &ForecastConfig::default()).unwrap().forecast(&series).unwrap()
    }

    #[test]
    fn reconciled_total_covers_its_parts() {
        let [mut total, a, b] = [10.0, 100.0, 300.0].map(forecast);
        total.reconcile(&[&a, &b]);
        for (step, point) in total.mean.iter().enumerate() {
            assert_eq!(*point, a.mean[step] + b.mean[step]);
            for (band, part) in total.bands.iter().zip(&b.bands) {
                assert!((part.low[step]..=*point).contains(&band.low[step]));
                assert!(band.high[step] >= point.max(part.high[step]));
            }
        }
        let mut larger = b.clone();
        larger.reconcile(&[&a]);
        assert_eq!(larger, b);
    }
}
