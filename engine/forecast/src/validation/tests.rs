use super::*;
use crate::series::{GapPolicy, RowPolicy};
use crate::{Grid, Series};
use domain::Timestamp;

const HOURLY: Seasons = Seasons { short: 24, long: 168 };

#[test]
fn month_of_hours_has_eight_daily_origins() {
    let plan = ValidationPlan::new(700, 48, HOURLY);
    assert_eq!(plan.origins, [652, 628, 604, 580, 556, 532, 508, 484]);
    assert_eq!((plan.fitted, plan.horizon), (484, 48));
    assert!(!plan.is_short(48));
}

#[test]
fn two_days_have_close_origins_and_a_short_horizon() {
    // The horizon is a quarter of the series, one day is used for fitting, and the twelve hours in
    // between are split into four steps.
    let plan = ValidationPlan::new(48, 72, HOURLY);
    assert_eq!(plan.origins, [36, 33, 30, 27, 24]);
    assert_eq!((plan.fitted, plan.horizon), (24, 12));
    assert!(plan.is_short(72));
}

#[test]
fn every_plan_stays_within_the_series() {
    for values in 48..800 {
        for horizon in [1, 24, 72, 168] {
            let plan = ValidationPlan::new(values, horizon, HOURLY);
            assert!(plan.horizon >= 1 && plan.horizon <= horizon);
            assert_eq!(plan.origins[0] + plan.horizon, values);
            assert_eq!(plan.origins.last(), Some(&plan.fitted));
            assert!(plan.fitted >= HOURLY.short, "{values} {horizon}");
        }
    }
}

#[test]
fn neighbours_are_excluded_if_other_origins_remain() {
    let plan = |count: usize| ValidationPlan { fitted: 1, horizon: 1, origins: vec![1; count] };
    assert_eq!(plan(5).others(1).collect::<Vec<_>>(), [3, 4]);
    assert_eq!(plan(3).others(1).collect::<Vec<_>>(), [0, 1, 2]);
    assert_eq!(plan(1).others(0).collect::<Vec<_>>(), [0]);
}

#[test]
fn only_observed_values_are_scored() {
    // All values are 5 except for 13 at hour 66. Hour 90 has no row and is imputed with the 13 from
    // the previous day. The origins are 84, 74, 64, 54 and 44, with twelve hours each.
    let rows: Vec<(Timestamp, f64)> = (0..96)
        .filter(|h| *h != 90)
        .map(|h| (Timestamp::from_micros(h * 3_600_000_000), if h == 66 { 13.0 } else { 5.0 }))
        .collect();
    let treatment = RowPolicy { gaps: GapPolicy::Unknown, ..RowPolicy::default() };
    let (series, _) = Series::from_rows(Grid::HOURLY, &rows, treatment).unwrap();
    assert_eq!((series.values()[90], series.filled()), (13.0, &[90][..]));
    let validation = Validation::new(&series, 12);
    assert_eq!(validation.plan.origins, [84, 74, 64, 54, 44]);
    assert_eq!(validation.observed(84).count(), 11);
    let measured = validation.evaluate(Kind::Flat).unwrap().evaluation;
    let near = |found: &[f64], at_64: f64| {
        let close = |(f, e): (&f64, f64)| (f - e).abs() < 1e-12;
        assert!(found.iter().zip([0.0, 0.0, at_64, 0.0, 0.0]).all(close), "{found:?}");
    };
    near(&measured.errors, 8.0 / 12.0);
    near(&measured.scaled_errors, (13.0_f64 / 5.0).ln() / 12.0);
}
