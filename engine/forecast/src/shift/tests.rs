use super::*;
use crate::Grid;
use domain::entropy::Rng;

fn series(days: usize, level: impl Fn(usize) -> f64) -> Series {
    let mut rng = Rng::new(7);
    let value = |h: usize| (level(h) + 3.0 * rng.normal()).max(1.0);
    Series::new(Grid::HOURLY, Timestamp::default(), (0..24 * days).map(value).collect()).unwrap()
}

#[test]
fn jump_is_located_within_one_day() {
    let found = latest(&series(28, |h| if h < 24 * 16 { 50.0 } else { 120.0 })).unwrap();
    assert_eq!(found.at.hour(), 24 * 16);
    assert!((found.before - 50.0).abs() < 3.0 && (found.after - 120.0).abs() < 3.0);
    assert!(found.chance <= SIGNIFICANCE);
}

#[test]
fn noise_trends_and_weekends_are_not_shifts() {
    assert_eq!(latest(&series(28, |_| 50.0)), None);
    assert_eq!(latest(&series(28, |h| 50.0 + h as f64 / 5.0)), None);
    assert_eq!(latest(&series(28, |h| if h / 24 % 7 < 5 { 100.0 } else { 40.0 })), None);
}

#[test]
fn pettitt_statistic_matches_definition() {
    // Each of the first three values is below each of the last three: 3 · 3 pairs.
    assert_eq!(pettitt(&[1.0, 2.0, 3.0, 11.0, 12.0, 13.0]), (3, 9.0));
    // Ties count for neither side: 3 · 3 pairs minus one does not beat the earlier 2 · 4.
    assert_eq!(pettitt(&[1.0, 2.0, 3.0, 3.0, 12.0, 13.0]), (2, 8.0));
}

#[test]
fn all_returns_shifts_in_time_order() {
    let level = |h: usize| [50.0, 120.0, 300.0, 20.0][(h / 24 / 14).min(3)];
    let found = all(&series(56, level));
    let days: Vec<i64> = found.iter().map(|shift| shift.at.hour() / 24).collect();
    assert_eq!(days, [14, 28, 42]);
    let last = found.last().unwrap();
    assert!((last.before - 300.0).abs() < 3.0 && (last.after - 20.0).abs() < 3.0);
    assert!(all(&series(28, |_| 50.0)).is_empty());
}

#[test]
fn shift_limit_retains_latest() {
    let periods = MAX_SHIFTS + 4;
    let level = |h: usize| 100.0 * 1.5_f64.powi((h / 24 / 16) as i32);
    let found = all(&series(16 * periods, level));
    assert_eq!(found.len(), MAX_SHIFTS);
    assert_eq!(found[MAX_SHIFTS - 1].at.hour(), 24 * 16 * (periods as i64 - 1));
}

#[test]
fn trend_and_oscillation_yield_no_shifts() {
    assert!(all(&series(100, |h| 50.0 + h as f64 / 5.0)).is_empty());
    assert!(all(&series(100, |h| 200.0 + 100.0 * (h as f64 / 400.0).sin())).is_empty());
}

#[test]
fn too_few_days_have_no_shift() {
    let short = series(3, |h| if h < 36 { 50.0 } else { 500.0 });
    assert!(all(&short).is_empty() && all(&short.until(5)).is_empty());
}

#[test]
fn maximum_length_series_is_supported() {
    assert!(all(&series(7_300, |h| 50.0 + h as f64 / 500.0)).is_empty());
}
