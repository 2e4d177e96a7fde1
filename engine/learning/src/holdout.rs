//! Splits rows into a training set and a holdout set.

/// The sample is split into this many segments, and the end of each is held out. Calibration then
/// covers every part of the input while using only rows later than the adjacent training rows.
const SEGMENTS: usize = 10;

/// Fraction of each segment that is held out for calibration (see the detector study).
const HOLDOUT_FRACTION: f64 = 0.3;

/// Returns the training and the holdout row indices, both in event order.
pub fn hold_out(rows: usize) -> (Vec<usize>, Vec<usize>) {
    let segment_len = rows.div_ceil(SEGMENTS).max(1);
    let trained_rows = ((segment_len as f64) * (1.0 - HOLDOUT_FRACTION)).ceil() as usize;
    (0..rows).partition(|row| row % segment_len < trained_rows)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::CLASS_MIN_ROWS;

    #[test]
    fn holdout_is_last_three_tenths_of_each_segment() {
        for rows in [CLASS_MIN_ROWS, 999, 20_000] {
            let (training, holdout) = hold_out(rows);
            assert_eq!(training.len() + holdout.len(), rows);
            let share = holdout.len() as f64 / rows as f64;
            assert!((0.15..=0.35).contains(&share), "{rows}: {share}");
        }
        let (_, holdout) = hold_out(1_000);
        assert!(holdout.contains(&99) && holdout.contains(&999) && !holdout.contains(&100));
    }
}
