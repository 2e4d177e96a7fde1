//! Error-weighted forecast combination.
//!
//! Bates and Granger ("The combination of forecasts", 1969) weight by inverse squared error. The
//! weights here are sharper, because methods of different kinds differ widely in accuracy.

use crate::stats::mean;
use crate::validation::{MethodEvaluation, ValidationPlan};

/// Weights are inversely proportional to this power of the error.
const POWER: i32 = 4;

/// Converts mean absolute errors to weights that sum to 1.
pub(crate) fn weights(errors: &[f64]) -> Vec<f64> {
    let min_error = errors.iter().copied().fold(f64::INFINITY, f64::min);
    let raw = |error: &f64| match min_error {
        // Methods with zero error get all the weight.
        l if l <= 0.0 => f64::from(u8::from(*error <= 0.0)),
        l => (l / error).powi(POWER),
    };
    let raw: Vec<f64> = errors.iter().map(raw).collect();
    let total: f64 = raw.iter().sum();
    raw.iter().map(|w| w / total).collect()
}

pub(crate) fn combine(forecasts: &[&[f64]], weights: &[f64]) -> Vec<f64> {
    let horizon = forecasts.iter().map(|f| f.len()).min().unwrap_or(0);
    let at = |h: usize| forecasts.iter().zip(weights).map(|(f, w)| f[h] * w).sum();
    (0..horizon).map(at).collect()
}

/// Returns each method's mean error over `origins`, on the modelling scale.
pub(crate) fn errors(
    records: &[&MethodEvaluation],
    origins: impl Iterator<Item = usize> + Clone,
) -> Vec<f64> {
    let over = |r: &&MethodEvaluation| {
        mean(&origins.clone().map(|k| r.evaluation.scaled_errors[k]).collect::<Vec<f64>>())
    };
    records.iter().map(over).collect()
}

/// Returns the ensemble forecast for each origin, with weights derived from the other origins.
pub(crate) fn cross_validate(
    records: &[&MethodEvaluation],
    plan: &ValidationPlan,
) -> Vec<Vec<f64>> {
    let from = |k: usize| {
        let others: Vec<usize> = plan.others(k).collect();
        let weights = weights(&errors(records, others.into_iter()));
        let forecasts: Vec<&[f64]> =
            records.iter().map(|r| r.evaluation.forecasts[k].as_slice()).collect();
        combine(&forecasts, &weights)
    };
    (0..plan.origins.len()).map(from).collect()
}

#[cfg(test)]
mod tests;
