use super::*;
use crate::{Grid, Series};
use domain::Timestamp;

fn spread(scale: Scale, range: (f64, f64), size: f64) -> Residuals {
    let signed = vec![-1.0, 0.0, 1.0, 2.0, 3.0];
    let absolute = sorted(signed.iter().map(|q: &f64| q.abs()));
    let paths = vec![signed.iter().copied().map(Some).collect()];
    Residuals { scale, range, sizes: vec![size], paths, signed, absolute }
}

fn near(a: f64, b: f64) {
    assert!((a - b).abs() < 2e-3, "{a} {b}");
}

#[test]
fn bound_blends_signed_absolute_and_normal_quantiles() {
    // Signed quartiles of 0 and 2 and a median magnitude of 1 give −0.5 and 1.5. A normal
    // distribution with mean magnitude 1 has quartiles at ±0.8453. Each gets half weight, scaled by
    // 2 and centred on 10.
    let spread = spread(Scale::Identity, (0.0, 100.0), 2.0);
    let (low, high) = spread.interval(0, 10.0, 0.5);
    near(low, 10.0 - 0.5 - 0.8453);
    near(high, 10.0 + 1.5 + 0.8453);
    // Later steps reuse the last typical error.
    assert_eq!(spread.interval(9, 10.0, 0.5), (low, high));
    // The 100% interval is finite. With a typical error of 0, the interval is the point.
    assert!(spread.interval(0, 10.0, 1.0).1 < 30.0);
    let sure = Residuals { sizes: vec![0.0], ..spread };
    assert_eq!(sure.interval(0, 10.0, 1.0), (10.0, 10.0));
}

#[test]
fn exceedance_includes_pseudo_residual() {
    // The possible values are 8, 10, 12, 14 and 16. Two exceed 12, by 2 and 4.
    let spread = spread(Scale::Identity, (0.0, 100.0), 2.0);
    assert_eq!(
        spread.above(0, 10.0, 12.0),
        Exceedance { probability: 2.5 / 6.0, excess: 6.0 / 5.0 }
    );
    assert_eq!(spread.above(0, 10.0, 1_000.0), Exceedance { probability: 0.5 / 6.0, excess: 0.0 });
}

#[test]
fn joint_exceedance_uses_consecutive_residuals() {
    // The path is 8, 10, 12, 14, 16. Two of its four pairs have a first value above 11 or a second
    // above 13: (12, 14) and (14, 16). The single-step lower bound is higher.
    let spread = spread(Scale::Identity, (0.0, 100.0), 2.0);
    let near = |a: f64, b: f64| assert!((a - b).abs() < 1e-12, "{a} {b}");
    near(spread.any_above(0, &[10.0, 10.0], &[11.0, 13.0]), 3.5 / 6.0);
    // The pairs give less than the first step alone, so that lower bound applies.
    near(spread.any_above(0, &[10.0, 10.0], &[15.0, 99.0]), 1.5 / 6.0);
    near(spread.any_above(0, &[10.0, 10.0], &[13.0, 13.0]), 2.5 / 5.0);
    // A single step gives the single-step probability, as does a range longer than any run.
    near(spread.any_above(0, &[10.0], &[12.0]), spread.above(0, 10.0, 12.0).probability);
    near(spread.any_above(0, &[10.0; 6], &[12.0; 6]), spread.above(0, 10.0, 12.0).probability);
}

#[test]
fn runs_with_unobserved_step_are_ignored() {
    let mut spread = spread(Scale::Identity, (0.0, 100.0), 2.0);
    spread.paths[0][1] = None;
    // The remaining runs are (12, 14) and (14, 16), both above 11.
    assert_eq!(spread.any_above(0, &[10.0, 10.0], &[11.0, 11.0]), 2.5 / 3.0);
}

#[test]
fn no_residuals_yields_point_mass() {
    let none = Residuals {
        signed: Vec::new(),
        paths: Vec::new(),
        ..spread(Scale::Identity, (0.0, 9.0), 1.0)
    };
    assert_eq!(none.above(0, 5.0, 4.0), Exceedance { probability: 1.0, excess: 1.0 });
    assert_eq!(none.above(0, 5.0, 6.0), Exceedance { probability: 0.0, excess: 0.0 });
}

#[test]
fn bounds_are_clamped_to_range_plus_margin() {
    // With a typical log error of 10, an unclamped bound would be thousands of times the point.
    let spread = spread(Scale::Log, (1.0, 9.0), 10.0);
    let near = |a: f64, b: f64| assert!((a - b).abs() < 1e-9, "{a} {b}");
    near(spread.interval(0, 8.0, 0.8).1, 9.4);
    let (low, high) = spread.interval(0, 20.0, 0.8);
    assert!(low > 0.0 && low < 1.0);
    near(high, 20.4);
    assert_eq!(spread.above(0, 8.0, 11.0).excess, 0.0);
}

#[test]
fn typical_error_blends_step_and_overall() {
    // Per step: (1 + 3) / 2 and 3, smoothed to 2.5. Overall: 7 / 3.
    let rows = [vec![Some(1.0), Some(3.0)], vec![Some(-3.0), None]];
    let found = sizes(&rows.iter().collect::<Vec<_>>(), 2);
    let expected = 0.5 * 2.5 + 0.5 * 7.0 / 3.0;
    assert!(found.iter().all(|s| (s - expected).abs() < 1e-12), "{found:?}");
}

#[test]
fn errors_grow_with_sqrt_beyond_validated_horizon() {
    let values: Vec<f64> = (0..96).map(|v| f64::from(v) - 1.0).collect();
    let series = Series::new(Grid::HOURLY, Timestamp::default(), values.clone()).unwrap();
    let validation = Validation::new(&series, 12);
    // Every forecast is one too low.
    let below = |origin: &usize| (0..12).map(|h| values[origin + h] - 1.0).collect();
    let forecasts: Vec<Vec<f64>> = validation.plan.origins.iter().map(below).collect();
    let spread = Residuals::from_validation(&validation, &forecasts, 48);
    assert_eq!(spread.sizes[..12], [1.0; 12]);
    assert_eq!(spread.sizes[47], 2.0);
    assert_eq!(spread.range, (-1.0, 94.0));
    // The typical error is 2. Signed residuals are at 1, absolute ones at ±1, and the normal
    // quartiles at ±0.8453.
    let (low, high) = spread.interval(47, 50.0, 0.5);
    near(low, 50.0 - 0.8453);
    near(high, 51.0 + 0.8453);
}
