use super::*;
use crate::windows::Threshold;
use crate::{ForecastConfig, Grid, Model};
use domain::Timestamp;

fn marks(text: &str) -> Vec<bool> {
    text.chars().map(|c| c == 'x').collect()
}

/// Parses outcomes, where `?` marks an unobserved step.
fn outcomes(text: &str) -> Vec<Option<bool>> {
    text.chars().map(|c| (c != '?').then_some(c == 'x')).collect()
}

#[test]
fn tally_matches_manual_count() {
    let tally = WindowTally::from_origin(
        &marks("x.x.....x......xx."), //
        &outcomes("...x.......x....xx"),
        1,
    );
    // The first window ends one step before a critical step, which is within the gap. The second is
    // three steps early. No window covers the first or second episode.
    assert_eq!((tally.windows, tally.windows_right), (3, 2));
    assert_eq!((tally.episodes, tally.episodes_found), (3, 1));
    assert_eq!(tally.leads, [16]);
    assert_eq!((tally.steps_predicted, tally.steps_critical, tally.steps_right), (5, 4, 1));
    assert_eq!((tally.precision(), tally.recall()), (Some(2.0 / 3.0), Some(1.0 / 3.0)));
    assert!((tally.f1().unwrap() - 4.0 / 9.0).abs() < 1e-12);
    assert_eq!((tally.step_precision(), tally.step_recall()), (Some(0.2), Some(0.25)));
}

#[test]
fn merged_gap_counts_for_windows_but_not_steps() {
    let tally = WindowTally::from_origin(&marks("x.x"), &outcomes(".x."), 1);
    assert_eq!((tally.windows_right, tally.episodes_found, tally.leads[0]), (1, 1, 1));
    assert_eq!((tally.steps_predicted, tally.steps_right), (2, 0));
    let apart = WindowTally::from_origin(&marks("x.x"), &outcomes(".x."), 0);
    assert_eq!((apart.windows, apart.windows_right, apart.episodes_found), (2, 0, 0));
}

#[test]
fn lead_is_first_covered_step() {
    let tally = WindowTally::from_origin(&marks("....x"), &outcomes("..xxx"), 0);
    assert_eq!((tally.episodes_found, tally.leads[0]), (1, 4));
    // The first covering window sets the lead. An adjacent window does not cover an episode, even
    // within the gap.
    assert_eq!(WindowTally::from_origin(&marks("..x.x"), &outcomes("..xxx"), 0).leads, [2]);
    assert_eq!(WindowTally::from_origin(&marks(".x..."), &outcomes("..xxx"), 2).episodes_found, 0);
}

#[test]
fn unobserved_steps_are_not_scored() {
    let tally = WindowTally::from_origin(&marks("xx..x."), &outcomes("??..?x"), 0);
    assert_eq!((tally.windows, tally.steps_predicted, tally.episodes), (0, 0, 1));
    // Steps beyond the outcomes are also unobserved.
    assert_eq!(WindowTally::from_origin(&marks("xx"), &[], 0), WindowTally::default());
}

#[test]
fn f1_without_predictions_is_zero_or_undefined() {
    let silent = WindowTally::from_origin(&marks("..."), &outcomes(".x."), 2);
    assert_eq!((silent.precision(), silent.recall()), (None, Some(0.0)));
    assert_eq!((silent.f1(), silent.step_f1()), (Some(0.0), Some(0.0)));
    let quiet = WindowTally::from_origin(&marks("..."), &outcomes("..."), 2);
    assert_eq!((quiet.f1(), quiet.step_f1(), quiet.median_lead()), (None, None, None));
}

#[test]
fn tallies_add_up_over_origins() {
    let mut sum = WindowTally::from_origin(&marks("x."), &outcomes("x."), 0);
    sum.add(&WindowTally::from_origin(&marks("...x"), &outcomes("x..x"), 0));
    assert_eq!((sum.windows, sum.windows_right), (2, 2));
    assert_eq!((sum.episodes, sum.episodes_found), (3, 2));
    assert_eq!((sum.steps_predicted, sum.steps_critical, sum.steps_right), (2, 3, 2));
    assert_eq!(sum.median_lead(), Some(1.5));
}

#[test]
fn baseline_uses_same_hour_of_last_week() {
    let mut values = vec![1.0; 24 * 15];
    values[24 * 8 + 5] = 9.0;
    let series =
        |values: &[f64]| Series::new(Grid::HOURLY, Timestamp::default(), values.to_vec()).unwrap();
    // The burst becomes one week old a day into the forecast.
    let predicted = last_season(&series(&values[..24 * 14]), &[5.0; 72]);
    assert_eq!(predicted.iter().position(|s| *s), Some(24 + 5));
    assert_eq!(predicted.iter().filter(|s| **s).count(), 1);
    // Thresholds apply per step, and an equal value does not exceed one.
    let mut thresholds = vec![5.0; 72];
    thresholds[24 + 5] = 9.0;
    assert!(!last_season(&series(&values[..24 * 14]), &thresholds).contains(&true));
    // Beyond a week, the last known week repeats.
    let far = last_season(&series(&values[..24 * 14]), &[5.0; 24 * 14]);
    let at: Vec<usize> = (0..far.len()).filter(|step| far[*step]).collect();
    assert_eq!(at, [24 + 5, 24 * 8 + 5]);
    // The first week has no previous week.
    assert_eq!(last_season(&series(&[9.0; 48]), &[5.0; 24]), [false; 24]);
}

#[test]
fn forecast_and_baseline_are_scored_alike() {
    // The value is 100 at 03:00 and 04:00 on every day but the seventh.
    let value = |h: usize| match (h / 24 % 7, h % 24) {
        (6, _) => 10.0,
        (_, 3 | 4) => 100.0,
        _ => 10.0,
    };
    let mut values: Vec<f64> = (0..24 * 36).map(|h| value(h) + (h % 5) as f64).collect();
    // Last week's burst at noon does not recur.
    values[24 * 28 + 12] = 100.0;
    let all = Series::new(Grid::HOURLY, Timestamp::default(), values).unwrap();
    let history = all.until(24 * 35);
    let settings = ForecastConfig { horizon: 24, ..ForecastConfig::default() };
    let forecast = Model::fit(&history, &settings).unwrap().forecast(&history).unwrap();
    let actual: Vec<Option<f64>> = all.values()[24 * 35..].iter().map(|v| Some(*v)).collect();
    let rule = WindowRule { threshold: Threshold::Value(50.0), ..WindowRule::default() };
    let scores = WindowScores::from_origin(&forecast, &history, &actual, &rule);
    assert_eq!((scores.last_season.windows, scores.last_season.windows_right), (2, 1));
    assert_eq!((scores.last_season.steps_predicted, scores.last_season.steps_right), (3, 2));
    assert_eq!((scores.forecast.windows, scores.forecast.steps_right), (1, 2));
    assert_eq!((scores.forecast.steps_critical, scores.forecast.episodes), (2, 1));
    assert_eq!((scores.forecast.leads.clone(), scores.last_season.leads), (vec![3], vec![3]));
}
