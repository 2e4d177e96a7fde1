use super::*;
use crate::Grid;
use domain::Timestamp;
use domain::entropy::Rng;

fn series(values: Vec<f64>) -> Series {
    Series::new(Grid::HOURLY, Timestamp::default(), values).unwrap()
}

/// Builds a series with daily and weekly seasonality plus noise.
fn seasonal_series(hours: usize) -> Series {
    let mut rng = Rng::new(3);
    let value = |h: usize| {
        let day = (h as f64 / 24.0 * std::f64::consts::TAU).sin();
        let weekend = if h / 24 % 7 > 4 { 0.5 } else { 1.0 };
        weekend * (100.0 + 60.0 * day) * (1.0 + 0.05 * rng.normal())
    };
    series((0..hours).map(value).collect())
}

fn fit_and_forecast(series: &Series, horizon: usize) -> (Model, Forecast) {
    let model =
        Model::fit(series, &ForecastConfig { horizon, ..ForecastConfig::default() }).unwrap();
    let forecast = model.forecast(series).unwrap();
    (model, forecast)
}

#[test]
fn seasonal_series_beats_baselines() {
    let all = seasonal_series(24 * 35);
    let history = all.until(24 * 33);
    let (model, forecast) = fit_and_forecast(&history, 48);
    let error = |points: &[f64]| {
        let abs_error = |(y, f): (&f64, &f64)| (y - f).abs();
        all.values()[history.len()..].iter().zip(points).map(abs_error).sum::<f64>() / 48.0
    };
    for (kind, points) in &forecast.baselines {
        assert!(error(&forecast.mean) < 0.7 * error(points), "{}", kind.name());
    }
    assert_eq!(model.methods().len(), Kind::ENSEMBLE.len());
    assert!(!forecast.weak && forecast.shift.is_none());
    assert!(model.strength().short.max(model.strength().long) > WEAK);
}

#[test]
fn short_and_constant_series_are_supported() {
    let (_, forecast) = fit_and_forecast(&seasonal_series(48), 72);
    assert!(forecast.weak && forecast.mean.len() == 72);
    for constant in [0.0, 7.0, -3.0] {
        let (_, forecast) = fit_and_forecast(&series(vec![constant; 400]), 24);
        let close = |f: &f64| (f - constant).abs() < 1e-9;
        assert!(forecast.mean.iter().all(close), "{constant}: {:?}", forecast.mean);
        assert!(forecast.bands[1].high.iter().all(close));
    }
}

#[test]
fn invalid_input_returns_error() {
    let fit = |series: &Series, horizon, levels: &[f64]| {
        Model::fit(series, &ForecastConfig { horizon, levels: levels.to_vec() }).unwrap_err()
    };
    let series = seasonal_series(60);
    assert_eq!(fit(&series.until(47), 24, &[0.8]), Error::Short { found: 47, min: 48 });
    assert_eq!(fit(&series, 0, &[0.8]), Error::Horizon { requested: 0, max: 168 });
    assert_eq!(fit(&series, 169, &[0.8]), Error::Horizon { requested: 169, max: 168 });
    assert_eq!(fit(&series, 24, &[1.0]), Error::Level(1.0));
    assert_eq!(fit(&series, 24, &[0.5; 17]), Error::Levels(17));
}

#[test]
fn model_discards_data_before_level_shift() {
    let mut values = seasonal_series(24 * 28).values().to_vec();
    values[24 * 14..].iter_mut().for_each(|v| *v *= 20.0);
    let (model, forecast) = fit_and_forecast(&series(values), 24);
    assert_eq!(model.shift.unwrap().at.hour(), 24 * 14);
    assert!(forecast.mean.iter().all(|f| *f > 300.0), "{:?}", forecast.mean);
}

#[test]
fn deserialized_model_gives_identical_forecast() {
    let history = seasonal_series(24 * 30);
    let (model, forecast) = fit_and_forecast(&history, 48);
    let json = |value: &Forecast| serde_json::to_string(value).unwrap();
    let stored: Model = serde_json::from_str(&serde_json::to_string(&model).unwrap()).unwrap();
    assert_eq!(stored, model);
    assert_eq!(json(&stored.forecast(&history).unwrap()), json(&forecast));
    let (again, _) = fit_and_forecast(&history, 48);
    assert_eq!(again, model);
}

#[test]
fn every_method_has_unique_name() {
    let names: std::collections::BTreeSet<&str> = Kind::ALL.iter().map(|k| k.name()).collect();
    assert_eq!(names.len(), Kind::ALL.len());
}

#[test]
fn first_zero_requires_refit() {
    let mut history = seasonal_series(24 * 30);
    let (model, _) = fit_and_forecast(&history, 24);
    history.push(50.0).unwrap();
    assert!(model.forecast(&history).is_ok());
    history.push(0.0).unwrap();
    assert_eq!(model.forecast(&history), Err(Error::Scale));
}
