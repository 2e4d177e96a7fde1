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
    let raw_weight = |error: &f64| {
        if min_error <= 0.0 {
            // Methods with zero error get all the weight.
            f64::from(*error <= 0.0)
        } else {
            (min_error / error).powi(POWER)
        }
    };

    let raw: Vec<f64> = errors.iter().map(raw_weight).collect();
    let total: f64 = raw.iter().sum();
    raw.iter().map(|weight| weight / total).collect()
}

pub(crate) fn combine(forecasts: &[&[f64]], weights: &[f64]) -> Vec<f64> {
    let horizon = forecasts.iter().map(|points| points.len()).min().unwrap_or(0);
    let weighted_sum = |step: usize| {
        forecasts.iter().zip(weights).map(|(points, weight)| points[step] * weight).sum()
    };
    (0..horizon).map(weighted_sum).collect()
}

/// Returns each method's mean error over `origins`, on the modelling scale.
pub(crate) fn errors(
    records: &[&MethodEvaluation],
    origins: impl Iterator<Item = usize> + Clone,
) -> Vec<f64> {
    records
        .iter()
        .map(|record| {
            let errors = origins.clone().map(|origin| record.evaluation.scaled_errors[origin]);
            mean(&errors.collect::<Vec<f64>>())
        })
        .collect()
}

/// Returns the ensemble forecast for each origin, with weights derived from the other origins.
pub(crate) fn cross_validate(
    records: &[&MethodEvaluation],
    plan: &ValidationPlan,
) -> Vec<Vec<f64>> {
    let forecast_from = |origin: usize| {
        let others: Vec<usize> = plan.others(origin).collect();
        let weights = weights(&errors(records, others.into_iter()));
        let forecasts: Vec<&[f64]> =
            records.iter().map(|record| record.evaluation.forecasts[origin].as_slice()).collect();
        combine(&forecasts, &weights)
    };
    (0..plan.origins.len()).map(forecast_from).collect()
}

#[cfg(test)]
mod tests;
