use super::*;
use proptest::prelude::*;

fn hour(h: i64) -> Timestamp {
    Timestamp::from_micros(h * 3_600_000_000)
}

fn rows(pairs: &[(i64, f64)]) -> Vec<(Timestamp, f64)> {
    pairs.iter().map(|(h, v)| (hour(*h), *v)).collect()
}

#[test]
fn default_policy_sums_duplicates_and_zero_fills_gaps() {
    let input = rows(&[(12, 3.0), (10, 1.0), (12, 4.0)]);
    let (series, treated) = Series::from_rows(Grid::HOURLY, &input, RowPolicy::default()).unwrap();
    assert_eq!(series.values(), [1.0, 0.0, 7.0]);
    assert_eq!((series.time(0), series.end()), (hour(10), hour(13)));
    assert_eq!((treated.gaps, treated.duplicates), (1, 1));
    assert!(series.is_count_data() && series.filled().is_empty());
}

#[test]
fn unknown_hour_is_imputed_from_adjacent_days() {
    let mut pairs: Vec<(i64, f64)> = (0..72).map(|h| (h, h as f64)).collect();
    pairs.remove(30);
    let treatment = RowPolicy { gaps: GapPolicy::Unknown, ..RowPolicy::default() };
    let (series, _) = Series::from_rows(Grid::HOURLY, &rows(&pairs), treatment).unwrap();
    assert_eq!(series.filled(), [30]);
    assert_eq!(series.values()[30], (6.0 + 54.0) / 2.0);
}

#[test]
fn rejected_value_error_names_row() {
    let refused = |pairs: &[(i64, f64)], treatment| {
        Series::from_rows(Grid::HOURLY, &rows(pairs), treatment).unwrap_err().to_string()
    };
    let default = RowPolicy::default();
    assert_eq!(refused(&[(0, 1.0), (1, -2.0)], default), "row 1: -2 is negative");
    assert_eq!(refused(&[(0, f64::NAN)], default), "row 0: NaN is not a number");
    assert_eq!(refused(&[(0, f64::INFINITY)], default), "row 0: inf is not finite");
    let strict = RowPolicy { duplicates: DuplicatePolicy::Refuse, ..default };
    let twice = "row 1: 2 is a second value for the same time step";
    assert_eq!(refused(&[(0, 5.0), (0, 2.0)], strict), twice);
    assert_eq!(refused(&[], default), "no row of the series has a value");
    assert!(refused(&[(0, 1.0), (1_000_000, 1.0)], default).contains("at most 175200"));
}

#[test]
fn irregular_rows_follow_policy() {
    let treatment = RowPolicy {
        gaps: GapPolicy::Unknown,
        duplicates: DuplicatePolicy::Largest,
        negatives: NegativePolicy::Zero,
        not_a_number: NanPolicy::Missing,
    };
    let input = rows(&[(0, 2.0), (0, 6.0), (1, f64::NAN), (2, -1.0)]);
    let (series, treated) = Series::from_rows(Grid::HOURLY, &input, treatment).unwrap();
    assert_eq!(series.values(), [6.0, 3.0, 0.0]);
    assert_eq!(treated, RowStats { gaps: 1, duplicates: 1, negatives: 1, not_a_number: 1 });
    // A NaN row means unobserved, not zero.
    let counts = RowPolicy { gaps: GapPolicy::Zero, ..treatment };
    assert_eq!(
        Series::from_rows(Grid::HOURLY, &input, counts).unwrap().0.values(),
        [6.0, 3.0, 0.0]
    );
}

#[test]
fn grid_derives_seasons_from_step() {
    assert_eq!(Grid::from_step(900).unwrap().seasons(), Seasons { short: 96, long: 672 });
    assert_eq!(Grid::from_step(86_400).unwrap().seasons(), Seasons { short: 7, long: 7 });
    assert_eq!(Grid::from_step(7), Err(Error::Step { step_secs: 7 }));
    assert_eq!(Grid::from_step(0), Err(Error::Step { step_secs: 0 }));
}

#[test]
fn slices_preserve_timestamps() {
    let mut series = Series::new(Grid::HOURLY, hour(5), vec![1.0, 2.0, 3.0]).unwrap();
    series.push(4.0).unwrap();
    assert!(series.push(f64::NAN).is_err());
    assert_eq!(series.since(3).time(0), hour(8));
    assert_eq!(series.until(2).end(), hour(7));
    assert_eq!(series.since(99).values(), [4.0]);
}

proptest! {
    #[test]
    fn row_order_has_no_effect(
        pairs in prop::collection::vec((0i64..60, 0.0f64..1e6), 1..80),
        turn in 0usize..80,
    ) {
        let mut turned = pairs.clone();
        turned.rotate_left(turn % pairs.len());
        turned.reverse();
        let build = |pairs: &[(i64, f64)]| {
            Series::from_rows(Grid::HOURLY, &rows(pairs), RowPolicy::default())
        };
        prop_assert_eq!(build(&pairs), build(&turned));
    }
}
