use super::*;
use crate::Grid;
use domain::Timestamp;
use proptest::prelude::*;

fn forecast(values: Vec<f64>, horizon: usize) -> Forecast {
    forecast_on(Grid::HOURLY, values, horizon)
}

fn forecast_on(grid: Grid, values: Vec<f64>, horizon: usize) -> Forecast {
    let series = Series::new(grid, Timestamp::default(), values).unwrap();
    let settings = ForecastConfig { horizon, levels: vec![0.5, 0.8, 0.95] };
    Model::fit(&series, &settings).unwrap().forecast(&series).unwrap()
}

/// Returns whether the bands contain the point forecast and are nested.
fn is_nested(forecast: &Forecast) -> bool {
    (0..forecast.mean.len()).all(|step| {
        let point = forecast.mean[step];
        let holds = |b: &Band| b.low[step] <= point && point <= b.high[step];
        let within = |pair: &[Band]| {
            pair[1].low[step] <= pair[0].low[step] && pair[1].high[step] >= pair[0].high[step]
        };
        forecast.bands.iter().all(holds) && forecast.bands.windows(2).all(within)
    })
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn intervals_contain_point_and_are_nested(
        values in prop::collection::vec(-1e3f64..1e6, 48..700),
        horizon in 1usize..100,
    ) {
        prop_assert!(is_nested(&forecast(values, horizon)));
    }

    /// Uses 15-minute steps and horizons of up to a week.
    #[test]
    fn sub_hourly_grid_is_supported(
        values in prop::collection::vec(prop_oneof![Just(0.0), 0.0f64..1e6], 192..2200),
        horizon in 1usize..=672,
    ) {
        let forecast = forecast_on(Grid::from_step(900).unwrap(), values, horizon);
        prop_assert_eq!(forecast.mean.len(), horizon);
        prop_assert!(is_nested(&forecast));
    }

    /// Uses daily steps, for which the week is the only season.
    #[test]
    fn daily_grid_is_supported(
        values in prop::collection::vec(prop_oneof![Just(0.0), -1e3f64..1e6], 14..120),
        horizon in 1usize..=7,
    ) {
        let forecast = forecast_on(Grid::from_step(86_400).unwrap(), values, horizon);
        prop_assert_eq!(forecast.mean.len(), horizon);
        prop_assert!(is_nested(&forecast));
    }

    #[test]
    fn any_finite_values_give_finite_points(
        values in prop::collection::vec(prop_oneof![
            Just(0.0), -1e100f64..1e100, 0.0f64..1e-300, 0.0f64..10.0,
        ], 48..500),
    ) {
        let forecast = forecast(values, 72);
        prop_assert!(forecast.mean.iter().all(|f| f.is_finite()));
    }

    /// Scaling counts by 16 scales the forecast by 16. The square root of this factor is exact.
    #[test]
    fn forecast_scales_with_counts(values in prop::collection::vec(0u32..50, 60..500)) {
        let values: Vec<f64> = values.into_iter().map(|v| f64::from(v) + 1.0).collect();
        let scaled_by = |factor: f64| {
            let zero = std::iter::once(0.0);
            forecast(zero.chain(values.iter().map(|v| v * factor)).collect(), 24)
        };
        let (one, more) = (scaled_by(1.0), scaled_by(16.0));
        for (a, b) in one.mean.iter().zip(&more.mean) {
            prop_assert!((16.0 * a - b).abs() <= 1e-6 * b.abs().max(1.0), "{} {}", a, b);
        }
    }
}
