//! The residual distribution of a forecast. It provides intervals at any level and exceedance
//! probabilities for any threshold.
//!
//! Residuals on past origins, each divided by the typical error at its step, are close enough to
//! exchangeable to be pooled. Their quantiles, multiplied by the typical error, give the interval.
//! This is split conformal prediction with a normalised score (Vovk, Gammerman and Shafer,
//! "Algorithmic learning in a random world", 2005; Lei et al., "Distribution-free predictive
//! inference for regression", JASA 2018).
//!
//! Signed and absolute residuals each contribute a quarter of a bound. Signed residuals alone
//! overfit a drift of a few weeks, and absolute ones alone give poor tails for skewed series. The
//! other half comes from a normal distribution with the typical error. There are only a few hundred
//! residuals from overlapping forecasts, so one or two bad days decide the 95% quantile, and the
//! normal term limits that error in both directions.
//!
//! On a log scale, a few large residuals can yield bounds many times larger than any observation.
//! Bounds are therefore clamped to the observed range, extended to include the point forecast, plus
//! a margin.

use crate::scale::Scale;
use crate::stats::{
    NORMAL_MEAN_ABS, RunningMean, mean, min_max, normal_upper_quantile, quantile, sorted,
};
use crate::validation::{Validation, ValidationPlan};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Weight of a step's own error in its typical error. The mean over all steps gets the rest.
const STEP_WEIGHT: f64 = 0.5;

/// Number of steps on each side that are averaged into a step's typical error.
const SMOOTHING_RADIUS: usize = 2;

/// Maximum distance of a bound from the observed range, as a fraction of that range.
const MARGIN: f64 = 0.05;

/// Weight of the normal distribution in a bound. Signed and absolute residuals halve the rest.
const NORMAL_WEIGHT: f64 = 0.5;

/// The pooled residuals of a forecast.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Residuals {
    scale: Scale,
    /// Minimum and maximum of the observed values.
    range: (f64, f64),
    /// Typical error at each step, on the modelling scale.
    sizes: Vec<f64>,
    /// Normalised residuals by origin and step. `None` where the value was not observed.
    paths: Vec<Vec<Option<f64>>>,
    /// All normalised residuals, ascending.
    signed: Vec<f64>,
    /// Absolute normalised residuals, ascending.
    absolute: Vec<f64>,
}

/// The outlook for one step against a threshold.
#[derive(Debug, PartialEq)]
pub(crate) struct Exceedance {
    pub probability: f64,
    /// The expected excess, counting values below the threshold as 0.
    pub excess: f64,
}

/// The residuals of one origin, by step. `None` where the value was not observed.
type Path = Vec<Option<f64>>;

/// Returns the typical error per step, given residuals by origin and step.
fn sizes(residuals: &[&Path], horizon: usize) -> Vec<f64> {
    let mut by_step = vec![RunningMean::default(); horizon];
    for path in residuals {
        for (errors, residual) in by_step.iter_mut().zip(path.iter()) {
            if let Some(residual) = residual {
                errors.sum += residual.abs();
                errors.count += 1;
            }
        }
    }

    let mut total = RunningMean::default();
    for errors in &by_step {
        total.sum += errors.sum;
        total.count += errors.count;
    }
    let overall = total.mean();
    let own: Vec<f64> = by_step
        .iter()
        .map(|errors| if errors.count == 0 { overall } else { errors.mean() })
        .collect();

    let smooth = |step: usize| {
        let from = step.saturating_sub(SMOOTHING_RADIUS);
        let to = (step + SMOOTHING_RADIUS + 1).min(horizon);
        STEP_WEIGHT * mean(&own[from..to]) + (1.0 - STEP_WEIGHT) * overall
    };
    (0..horizon).map(smooth).collect()
}

/// Returns the residuals of each origin's forecast, on the modelling scale.
fn raw_paths(validation: &Validation<'_>, forecasts: &[Vec<f64>]) -> Vec<Path> {
    let scale = validation.scaled.scale;
    let mut paths = Vec::new();
    for (origin, forecast) in validation.plan.origins.iter().zip(forecasts) {
        let mut path = vec![None; validation.plan.horizon];
        for (step, actual) in validation.observed(*origin) {
            path[step] = Some(scale.apply(actual) - scale.apply(forecast[step]));
        }
        paths.push(path);
    }
    paths
}

/// Divides the residuals of one origin by the typical errors of the other origins. Its own errors
/// are left out, because those of a new forecast are not known in advance either.
fn normalised_path(residuals: &[Path], origin: usize, plan: &ValidationPlan) -> Path {
    let others: Vec<_> = plan.others(origin).map(|other| &residuals[other]).collect();
    residuals[origin]
        .iter()
        .zip(sizes(&others, plan.horizon))
        .map(|(residual, size)| residual.map(|value| if size > 0.0 { value / size } else { 0.0 }))
        .collect()
}

impl Residuals {
    /// Builds the distribution from the validation forecasts and extends it to `horizon` steps.
    pub(crate) fn from_validation(
        validation: &Validation<'_>,
        forecasts: &[Vec<f64>],
        horizon: usize,
    ) -> Self {
        let plan = &validation.plan;
        let residuals = raw_paths(validation, forecasts);
        let paths: Vec<Path> =
            (0..residuals.len()).map(|origin| normalised_path(&residuals, origin, plan)).collect();
        let signed = sorted(paths.iter().flatten().copied().flatten());
        let absolute = sorted(signed.iter().map(|residual| residual.abs()));

        let mut sizes = sizes(&residuals.iter().collect::<Vec<_>>(), plan.horizon);
        // Beyond the validated horizon, assume that errors grow like a random walk.
        let last = sizes.last().copied().unwrap_or(0.0);
        let validated = sizes.len().max(1) as f64;
        for step in sizes.len()..horizon {
            sizes.push(last * ((step + 1) as f64 / validated).sqrt());
        }
        sizes.truncate(horizon);

        let range = min_max(validation.scaled.series.values());
        Self { scale: validation.scaled.scale, range, sizes, paths, signed, absolute }
    }

    /// Drops the residuals to save space. Intervals cannot be computed afterwards.
    pub(crate) fn clear(&mut self) {
        self.sizes = Vec::new();
        self.signed = Vec::new();
        self.absolute = Vec::new();
        self.paths = Vec::new();
    }

    /// Returns the bounds around `point` that contain the value at `step` with probability `level`.
    /// The bounds always include `point`.
    pub fn interval(&self, step: usize, point: f64, level: f64) -> (f64, f64) {
        let tail = (1.0 - level) / 2.0;
        let size = self.size(step);
        let symmetric = quantile(&self.absolute, level);
        let low = (quantile(&self.signed, tail) - symmetric) / 2.0;
        let high = (quantile(&self.signed, 1.0 - tail) + symmetric) / 2.0;

        // Typical errors are mean absolute values, so normalise the normal quantile the same way.
        let normal = normal_upper_quantile(tail) / NORMAL_MEAN_ABS;
        let low = (1.0 - NORMAL_WEIGHT) * low - NORMAL_WEIGHT * normal;
        let high = (1.0 - NORMAL_WEIGHT) * high + NORMAL_WEIGHT * normal;

        let bound = |residual: f64| self.value(point, residual * size);
        (bound(low).min(point), bound(high).max(point))
    }

    /// Returns the probability of exceeding `threshold` and the expected excess.
    ///
    /// All residuals are equally likely. One pseudo-residual is split between both outcomes, so the
    /// probability is never 0 or 1 (Vovk et al., "Nonparametric predictive distributions based on
    /// conformal prediction", Machine Learning 2019).
    pub(crate) fn above(&self, step: usize, point: f64, threshold: f64) -> Exceedance {
        let size = self.size(step);
        if size <= 0.0 || self.signed.is_empty() {
            return Exceedance {
                probability: f64::from(point > threshold),
                excess: (point - threshold).max(0.0),
            };
        }

        let mut exceeding = 0.0;
        let mut total_excess = 0.0;
        for residual in &self.signed {
            let excess = self.value(point, residual * size) - threshold;
            if excess > 0.0 {
                exceeding += 1.0;
                total_excess += excess;
            }
        }
        let count = self.signed.len() as f64;
        Exceedance { probability: (exceeding + 0.5) / (count + 1.0), excess: total_excess / count }
    }

    /// Returns the probability that any of `points`, starting at step `first`, exceeds its
    /// threshold. Returns 0 if `points` is empty.
    ///
    /// Errors of adjacent steps are correlated, so each run of consecutive residuals from a past
    /// origin is one equally likely scenario. Residuals near the ends of a path appear in fewer
    /// runs, so the largest single-step probability is a lower bound. It is also the result if no
    /// run is long enough.
    pub(crate) fn any_above(&self, first: usize, points: &[f64], thresholds: &[f64]) -> f64 {
        if points.is_empty() {
            return 0.0;
        }

        let steps = || (first..).zip(points.iter().zip(thresholds));
        let lower_bound = steps()
            .map(|(step, (point, threshold))| self.above(step, *point, *threshold).probability)
            .fold(0.0, f64::max);

        let mut exceeding = 0.0;
        let mut scenarios = 0.0;
        let runs = self.paths.iter().flat_map(|path| path.windows(points.len()));
        for run in runs.filter(|run| run.iter().all(Option::is_some)) {
            let exceeds = steps().zip(run).any(|((step, (point, threshold)), residual)| {
                let residual = residual.unwrap_or(0.0) * self.size(step);
                self.value(*point, residual) > *threshold
            });
            scenarios += 1.0;
            exceeding += f64::from(exceeds);
        }

        if scenarios > 0.0 {
            // As in `above`, one pseudo-scenario keeps the result away from 0 and 1.
            lower_bound.max((exceeding + 0.5) / (scenarios + 1.0))
        } else {
            lower_bound
        }
    }

    /// Returns the expected value, treating all residuals as equally likely.
    pub(crate) fn expected(&self, step: usize, point: f64) -> f64 {
        if self.signed.is_empty() {
            return point;
        }
        let size = self.size(step);
        let values = self.signed.iter().map(|residual| self.value(point, residual * size));
        values.sum::<f64>() / self.signed.len() as f64
    }

    /// Returns the possible totals of `points` starting at step `first`, ascending. Each run of
    /// consecutive residuals from a past origin yields one total, so the result is empty if no run
    /// is long enough.
    pub(crate) fn sums(&self, first: usize, points: &[f64]) -> Vec<f64> {
        let runs = self.paths.iter().flat_map(|path| path.windows(points.len().max(1)));
        let sum = |run: &[Option<f64>]| {
            let value_at =
                |at: usize| Some(self.value(points[at], run[at]? * self.size(first + at)));
            (0..points.len()).map(value_at).sum()
        };
        sorted(runs.filter_map(sum))
    }

    /// Applies `residual` to `point` and clamps the result near the observed range.
    fn value(&self, point: f64, residual: f64) -> f64 {
        let (low, high) = self.range;
        let margin = MARGIN * (high - low);
        let value = self.scale.invert(self.scale.apply(point) + residual);
        value.clamp(low.min(point) - margin, high.max(point) + margin)
    }

    /// Returns the typical error at `step`, or the last one beyond the horizon.
    fn size(&self, step: usize) -> f64 {
        self.sizes.get(step).or(self.sizes.last()).copied().unwrap_or(0.0)
    }
}

#[cfg(test)]
mod tests;
