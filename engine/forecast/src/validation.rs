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
        let ample = 2 * seasons.long + short;
        let (horizon, base) = if values >= horizon + ample + (ORIGINS - 1) * short {
            (horizon, values - horizon - (ORIGINS - 1) * short)
        } else {
            let horizon = horizon.min((values / 4).max(1));
            let room = values - horizon;
            let base =
                [ample, 4 * short].into_iter().find(|b| room >= b + (MIN_ORIGINS - 1) * short);
            (horizon, base.unwrap_or((room / 2).max(short.min(room))))
        };
        let room = values - horizon - base;
        let step =
            if room >= (MIN_ORIGINS - 1) * short { short } else { (room / MIN_ORIGINS).max(1) };
        let count = (room / step + 1).min(ORIGINS);
        let origins: Vec<usize> = (0..count).map(|k| values - horizon - k * step).collect();
        Self { fitted: values - horizon - (count - 1) * step, horizon, origins }
    }

    /// Returns whether the plan has a shorter horizon or fewer origins than requested.
    pub(crate) fn is_short(&self, horizon: usize) -> bool {
        self.horizon < horizon || self.origins.len() < ORIGINS
    }

    /// Returns the origins whose forecast windows overlap little with that of origin `k`, or all
    /// origins if there are none.
    pub(crate) fn others(&self, k: usize) -> impl Iterator<Item = usize> + '_ {
        let count = self.origins.len();
        let far = move |other: &usize| other.abs_diff(k) > 1;
        let any = (0..count).any(|other| far(&other));
        (0..count).filter(move |other| !any || far(other))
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
    observed: Vec<bool>,
}

impl<'a> Validation<'a> {
    pub(crate) fn new(series: &'a Series, horizon: usize) -> Self {
        let scaled = ScaledSeries::new(series, Scale::for_values(series.values()));
        let plan = ValidationPlan::new(series.len(), horizon, series.grid().seasons());
        let mut observed = vec![true; series.len()];
        series.filled().iter().for_each(|at| observed[*at] = false);
        Self { scaled, plan, observed }
    }

    /// Fits a method at the earliest origin and forecasts from every origin.
    pub(crate) fn evaluate(&self, kind: Kind) -> Option<MethodEvaluation> {
        let fit = kind.fit(&self.scaled.past().until(self.plan.fitted))?;
        let from = |origin: &usize| self.scaled.forecast(&fit, *origin, self.plan.horizon);
        let forecasts = self.plan.origins.iter().map(from).collect();
        Some(MethodEvaluation { kind, evaluation: self.score(forecasts) })
    }

    pub(crate) fn score(&self, forecasts: Vec<Vec<f64>>) -> Evaluation {
        let scale = self.scaled.scale;
        let (mut errors, mut scaled_errors) = (Vec::new(), Vec::new());
        for (origin, forecast) in self.plan.origins.iter().zip(&forecasts) {
            let pairs: Vec<(f64, f64)> =
                self.observed(*origin).map(|(step, y)| (y, forecast[step])).collect();
            let error = |change: fn(Scale, f64) -> f64| {
                let abs_error = |(y, f): &(f64, f64)| (change(scale, *y) - change(scale, *f)).abs();
                mean(&pairs.iter().map(abs_error).collect::<Vec<f64>>())
            };
            errors.push(error(|_, value| value));
            scaled_errors.push(error(Scale::apply));
        }
        Evaluation { forecasts, errors, scaled_errors }
    }

    /// Returns the observed `(step, value)` pairs after `origin`.
    pub(crate) fn observed(&self, origin: usize) -> impl Iterator<Item = (usize, f64)> + '_ {
        let values = self.scaled.series.values();
        let steps = 0..self.plan.horizon;
        steps.filter(move |h| self.observed[origin + h]).map(move |h| (h, values[origin + h]))
    }
}

#[cfg(test)]
mod tests;
