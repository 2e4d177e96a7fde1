//! Rolling-origin validation with fixed coefficients (Tashman, "Out-of-sample tests of forecasting
//! accuracy", IJF 2000). Each method is fitted once and then forecasts from several origins with
//! updated state. This costs a tenth of refitting at each origin and penalizes overfitting more.

use crate::member::Observations;
use crate::members::{Fit, Kind, range};
use crate::scale::Scale;
use crate::series::{Seasons, Series};
use crate::stats::mean;

/// Preferred number of origins. Every hour of the week is then forecast at least once.
const ORIGINS: usize = 8;

/// Number of origins for which a short series gives up as much as half of its training data.
const MIN_ORIGINS: usize = 4;

/// The training prefix and the forecast origins.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ValidationPlan {
    /// Number of values that the members are fitted to.
    pub(crate) fitted: usize,
    pub(crate) horizon: usize,
    /// Number of values known at each origin, latest first.
    pub(crate) origins: Vec<usize>,
}

impl ValidationPlan {
    /// Plans the validation of `values` values, which must span at least two short seasons. Short
    /// series get a shorter horizon first, then fewer and closer origins.
    pub(crate) fn new(values: usize, horizon: usize, seasons: Seasons) -> Self {
        let short = seasons.short;
        // The training length that the most demanding methods need.
        let ample = 2 * seasons.long + short;
        // The distances from the first origin to the last, with one origin per short season.
        let full_span = (ORIGINS - 1) * short;
        let min_span = (MIN_ORIGINS - 1) * short;

        let (horizon, min_training) = if values >= horizon + ample + full_span {
            (horizon, values - horizon - full_span)
        } else {
            // Forecast at most a quarter of the series. Reserve enough training values for all
            // methods, or else for the two autoregressions, which need four short seasons, or else
            // half of the values.
            let horizon = horizon.min((values / 4).max(1));
            let known = values - horizon;
            let training = [ample, 4 * short].into_iter().find(|length| known >= length + min_span);
            (horizon, training.unwrap_or((known / 2).max(short.min(known))))
        };

        let latest = values - horizon;
        let span = latest - min_training;
        let step = if span >= min_span { short } else { (span / MIN_ORIGINS).max(1) };
        let count = (span / step + 1).min(ORIGINS);
        let origins = (0..count).map(|index| latest - index * step).collect();
        Self { fitted: latest - (count - 1) * step, horizon, origins }
    }

    /// Returns whether the plan has a shorter horizon or fewer origins than requested.
    pub(crate) fn is_short(&self, horizon: usize) -> bool {
        self.horizon < horizon || self.origins.len() < ORIGINS
    }

    /// Returns the indices of the origins that are not adjacent to the one with index `origin`, so
    /// that their forecasts overlap little with its own. Returns all if there are none.
    pub(crate) fn others(&self, origin: usize) -> impl Iterator<Item = usize> + '_ {
        let count = self.origins.len();
        let is_far = move |other: &usize| other.abs_diff(origin) > 1;
        let has_far = (0..count).any(|other| is_far(&other));
        (0..count).filter(move |other| !has_far || is_far(other))
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Evaluation {
    /// Indexed by origin and step, in the units of the series.
    pub(crate) forecasts: Vec<Vec<f64>>,
    /// Mean absolute error per origin over observed values, or 0 if none was observed.
    pub(crate) errors: Vec<f64>,
    /// The same errors on the modelling scale, where a few large values cannot dominate.
    pub(crate) scaled_errors: Vec<f64>,
}

impl Evaluation {
    pub(crate) fn mean_error(&self) -> f64 {
        mean(&self.errors)
    }
}

#[derive(Clone, Debug)]
pub(crate) struct MethodEvaluation {
    pub(crate) kind: Kind,
    pub(crate) evaluation: Evaluation,
}

/// A series on its variance-stabilizing scale.
#[derive(Debug)]
pub(crate) struct ScaledSeries<'a> {
    pub(crate) series: &'a Series,
    pub(crate) scale: Scale,
    z: Vec<f64>,
}

impl<'a> ScaledSeries<'a> {
    pub(crate) fn new(series: &'a Series, scale: Scale) -> Self {
        Self { series, scale, z: series.transformed(scale) }
    }

    pub(crate) fn past(&self) -> Observations<'_> {
        self.series.past(&self.z)
    }

    /// Forecasts from `origin` in the units of the series, clamped to its [`range`].
    pub(crate) fn forecast(&self, fit: &Fit, origin: usize, steps: usize) -> Vec<f64> {
        let (low, high) = range(&self.z);
        let z = fit.forecast(&self.past().until(origin), steps);
        z.into_iter().map(|z| self.scale.invert(z.clamp(low, high))).collect()
    }
}

/// A series and a validation plan, used to score forecasts from the planned origins.
#[derive(Debug)]
pub(crate) struct Validation<'a> {
    pub(crate) scaled: ScaledSeries<'a>,
    pub(crate) plan: ValidationPlan,
    /// For each value, whether it was observed and not imputed.
    observed: Vec<bool>,
}

impl<'a> Validation<'a> {
    pub(crate) fn new(series: &'a Series, horizon: usize) -> Self {
        let scaled = ScaledSeries::new(series, Scale::for_values(series.values()));
        let plan = ValidationPlan::new(series.len(), horizon, series.grid().seasons());
        let mut observed = vec![true; series.len()];
        for at in series.filled() {
            observed[*at] = false;
        }
        Self { scaled, plan, observed }
    }

    /// Fits a method at the earliest origin and forecasts from every origin.
    pub(crate) fn evaluate(&self, kind: Kind) -> Option<MethodEvaluation> {
        let fit = kind.fit(&self.scaled.past().until(self.plan.fitted))?;
        let forecast_from = |origin: &usize| self.scaled.forecast(&fit, *origin, self.plan.horizon);
        let forecasts = self.plan.origins.iter().map(forecast_from).collect();
        Some(MethodEvaluation { kind, evaluation: self.score(forecasts) })
    }

    pub(crate) fn score(&self, forecasts: Vec<Vec<f64>>) -> Evaluation {
        let mut errors = Vec::new();
        let mut scaled_errors = Vec::new();
        for (origin, forecast) in self.plan.origins.iter().zip(&forecasts) {
            errors.push(self.mean_absolute_error(*origin, forecast, Scale::Identity));
            scaled_errors.push(self.mean_absolute_error(*origin, forecast, self.scaled.scale));
        }
        Evaluation { forecasts, errors, scaled_errors }
    }

    fn mean_absolute_error(&self, origin: usize, forecast: &[f64], scale: Scale) -> f64 {
        let errors: Vec<f64> = self
            .observed(origin)
            .map(|(step, actual)| (scale.apply(actual) - scale.apply(forecast[step])).abs())
            .collect();
        mean(&errors)
    }

    /// Returns the observed `(step, value)` pairs after `origin`.
    pub(crate) fn observed(&self, origin: usize) -> impl Iterator<Item = (usize, f64)> + '_ {
        let values = self.scaled.series.values();
        let steps = 0..self.plan.horizon;
        steps
            .filter(move |step| self.observed[origin + step])
            .map(move |step| (step, values[origin + step]))
    }
}

#[cfg(test)]
mod tests;
