use super::*;
use crate::Kind;
use crate::validation::Evaluation;

fn record(errors: &[f64], forecasts: &[f64]) -> MethodEvaluation {
    let forecasts = forecasts.iter().map(|f| vec![*f]).collect();
    let evaluation =
        Evaluation { forecasts, errors: vec![0.0; errors.len()], scaled_errors: errors.to_vec() };
    MethodEvaluation { kind: Kind::Flat, evaluation }
}

#[test]
fn doubling_error_divides_weight_by_sixteen() {
    assert_eq!(weights(&[1.0, 2.0]), [16.0 / 17.0, 1.0 / 17.0]);
    assert_eq!(weights(&[3.0, 3.0]), [0.5, 0.5]);
}

#[test]
fn zero_error_method_gets_all_weight() {
    assert_eq!(weights(&[0.0, 1.0]), [1.0, 0.0]);
    assert_eq!(weights(&[0.0, 0.0, 5.0]), [0.5, 0.5, 0.0]);
}

#[test]
fn combination_is_weighted_mean_of_common_steps() {
    assert_eq!(combine(&[&[1.0, 2.0, 3.0], &[5.0, 10.0]], &[0.75, 0.25]), [2.0, 4.0]);
    assert!(combine(&[], &[]).is_empty());
}

#[test]
fn cross_validation_excludes_origin_and_neighbours() {
    // Origins 0 and 2 get their weights from each other. Origin 1 has only neighbours, so it uses
    // all origins.
    let plan = ValidationPlan { fitted: 10, horizon: 1, origins: vec![30, 20, 10] };
    let (a, b) = (record(&[0.0, 1.0, 2.0], &[1.0; 3]), record(&[2.0, 1.0, 0.0], &[2.0; 3]));
    assert_eq!(errors(&[&a, &b], [0, 2].into_iter()), [1.0, 1.0]);
    assert_eq!(cross_validate(&[&a, &b], &plan), [[2.0], [1.5], [1.0]]);
}
