use super::*;
use crate::{ForecastConfig, Grid, Model, Series};
use domain::Timestamp;

fn steady() -> Forecast {
    let series = Series::new(Grid::HOURLY, Timestamp::default(), vec![7_200.0; 100]).unwrap();
    let settings = ForecastConfig { horizon: 10, levels: vec![0.8] };
    Model::fit(&series, &settings).unwrap().forecast(&series).unwrap()
}

const COSTS: Costs = Costs {
    incidents_per_event: 0.001,
    minutes_per_incident: 5.0,
    core_secs_per_event: 0.25,
    utilisation: 0.5,
    peak_to_mean: 3.0,
};

#[test]
fn steady_load_scales_by_costs() {
    let needs = estimate(&steady(), &COSTS).unwrap();
    let near = |a: f64, b: f64| assert!((a - b).abs() < 1e-6, "{a} {b}");
    near(needs.analyst_minutes.total(), 10.0 * 36.0);
    near(needs.scoring_cores.mean[0], 1.0);
    near(needs.stream_events_per_sec.peak(0.8).unwrap(), 6.0);
    assert_eq!(needs.scoring_cores.peak(0.9), None);
}

#[test]
fn invalid_costs_are_rejected() {
    let refused = |costs| estimate(&steady(), &costs).unwrap_err().to_string();
    let wrong = refused(Costs { minutes_per_incident: -1.0, ..COSTS });
    assert_eq!(wrong, "minutes per incident must be a finite number that is not negative, got -1");
    assert!(refused(Costs { utilisation: 0.0, ..COSTS }).contains("above 0 and at most 1"));
    assert!(refused(Costs { peak_to_mean: f64::NAN, ..COSTS }).contains("at least 1"));
}
