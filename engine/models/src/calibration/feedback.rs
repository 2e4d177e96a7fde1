//! Adjusts a calibrator with analyst feedback.

use super::Calibrator;

/// Knot spacing above the 95th percentile after feedback, in decades of the tail. It is also the
/// maximum error between two knots.
const KNOT_STEP: f32 = 0.05;

/// Highest tail that gets evenly spaced knots. No budget needs more than one row in 10^8.
const MAX_KNOT_TAIL: f32 = 8.0;

impl Calibrator {
    /// Returns this calibrator updated with the `scores` of rows labelled benign.
    ///
    /// The rate at which benign rows reach a score is treated as a Poisson rate with a Gamma prior
    /// (Murphy 2012, chapter 3). The fitted distribution counts as one row, and each labelled row
    /// that reaches the score adds one, so the tail drops by log10(1 + k). One label moves a
    /// threshold slightly, and ten move it by one decade of the budget. No label suppresses all
    /// lower scores.
    ///
    /// Scores at or above `attack_score` are ignored. Pass infinity if no attack is known.
    pub fn with_benign(&self, scores: &[f32], attack_score: f32) -> Self {
        let Some(&(last, floor)) = self.params.knots.last() else { return self.clone() };
        let is_relevant = |score: &f32| score.is_finite() && *score > last && *score < attack_score;
        let mut above: Vec<f32> = scores.iter().copied().filter(is_relevant).collect();
        above.sort_unstable_by(f32::total_cmp);
        let Some(&highest) = above.last() else { return self.clone() };

        // Extend the table up to the highest labelled score, with evenly spaced knots and one at
        // each labelled score.
        let steps = (1..)
            .map(|step| floor + KNOT_STEP * step as f32)
            .take_while(|tail| *tail < MAX_KNOT_TAIL);
        let mut knot_scores: Vec<f32> =
            steps.map(|tail| self.score_at(tail)).filter(|score| *score < highest).collect();
        knot_scores.extend(&above);
        knot_scores.sort_unstable_by(f32::total_cmp);
        knot_scores.dedup();
        knot_scores.retain(|score| *score > last);

        let mut params = self.params.clone();
        for score in knot_scores {
            let rows_reaching = above.len() - above.partition_point(|&labelled| labelled < score);
            let tail = self.tail(score) - ((1 + rows_reaching) as f32).log10();
            params.knots.push((score, tail.max(floor)));
        }

        // The distribution is unchanged above the highest labelled score: a generalized Pareto
        // distribution keeps its shape over a higher threshold (Pickands 1975).
        params.beyond = f64::from(self.tail(highest));
        params.scale += params.shape * (f64::from(highest) - f64::from(last));
        Self::new(params)
    }
}

#[cfg(test)]
mod tests {
    use crate::calibration::Calibrator;
    use proptest::prelude::*;

    fn calibrator() -> Calibrator {
        let scores: Vec<f32> = (0..1_000).map(|i| -((i as f32 + 0.5) / 1_000.0).ln()).collect();
        Calibrator::fit(&scores).unwrap()
    }

    #[test]
    fn false_positive_lowers_tails_up_to_its_score() {
        let before = calibrator();
        let once = before.with_benign(&[12.0], f32::INFINITY);
        for score in [6.0, 9.0, 12.0] {
            let fell = before.tail(score) - once.tail(score);
            assert!((fell - 2f32.log10()).abs() < 0.06, "{score}: {fell}");
        }
        assert!(once.score_at(3.0) > before.score_at(3.0));
        let nine = before.with_benign(&[12.0; 9], f32::INFINITY);
        assert!((before.tail(12.0) - nine.tail(12.0) - 1.0).abs() < 1e-5);
        // Higher scores and ordinary scores keep their tails.
        for score in [0.5, 1.0, 12.1, 14.0, 40.0] {
            assert!((once.tail(score) - before.tail(score)).abs() < 1e-3, "{score}");
        }
    }

    #[test]
    fn ordinary_non_finite_and_attack_level_scores_are_ignored() {
        let before = calibrator();
        assert_eq!(before.with_benign(&[0.1, f32::NAN, f32::INFINITY], f32::INFINITY), before);
        assert_eq!(before.with_benign(&[], f32::INFINITY), before);
        assert_eq!(before.with_benign(&[12.0], 12.0), before);
    }

    proptest! {
        #[test]
        fn feedback_stays_monotonic_and_never_raises_tails(
            benign in prop::collection::vec(-1f32..200.0, 0..40),
            attack_score in prop::option::of(0f32..200.0),
            scores in prop::array::uniform32(-1f32..300.0),
        ) {
            let before = calibrator();
            let after = before.with_benign(&benign, attack_score.unwrap_or(f32::INFINITY));
            let bytes = serde_json::to_vec(&after).unwrap();
            prop_assert!(serde_json::from_slice::<Calibrator>(&bytes).is_ok());
            let mut scores = scores;
            scores.sort_unstable_by(f32::total_cmp);
            for pair in scores.windows(2) {
                prop_assert!(after.tail(pair[0]) <= after.tail(pair[1]));
            }
            for score in scores.into_iter().filter(|s| before.tail(*s) < 7.0) {
                prop_assert!(after.tail(score) <= before.tail(score) + 0.06, "{score}");
            }
            for tail in [1.0f32, 2.0, 3.0, 5.0] {
                prop_assert!(after.tail(after.score_at(tail)) >= tail - 1e-4);
            }
        }
    }
}
