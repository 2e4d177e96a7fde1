use super::*;
use crate::series::Seasons;

const HOURLY: Seasons = Seasons { short: 24, long: 168 };

fn strength_of(z: &[f64]) -> Strength {
    Strength::measure(&Observations { z, phase: 5, seasons: HOURLY })
}

#[test]
fn pure_season_has_no_trend() {
    let shape: Vec<f64> = (0..24 * 21).map(|h| f64::from(h % 24)).collect();
    assert_eq!(strength_of(&shape), Strength { trend: 0.0, short: 1.0, long: 1.0 });
}

#[test]
fn pure_trend_has_no_season() {
    let line: Vec<f64> = (0..24 * 21).map(f64::from).collect();
    assert_eq!(strength_of(&line), Strength { trend: 1.0, short: 0.0, long: 0.0 });
}

#[test]
fn constant_has_zero_strength() {
    assert_eq!(strength_of(&[7.0; 400]), Strength::default());
    assert_eq!(strength_of(&[7.0; 10]), Strength::default());
}

#[test]
fn short_series_has_no_weekly_season() {
    let shape: Vec<f64> = (0..24 * 4).map(|h| f64::from(h % 24)).collect();
    assert_eq!(strength_of(&shape), Strength { trend: 0.0, short: 1.0, long: 0.0 });
}

#[test]
fn remainder_reduces_seasonal_strength() {
    // The medians are 3 and 6. The remainder −2, −3, 2, 3 has variance 6.5, against a total of
    // 8.75.
    let (strength, rest) = season(&[1.0, 3.0, 5.0, 9.0], 2, |i| i % 2);
    assert_eq!(rest, [-2.0, -3.0, 2.0, 3.0]);
    assert!((strength - (1.0 - 6.5 / 8.75)).abs() < 1e-12);
}
