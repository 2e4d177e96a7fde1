//! Combines the tail scores of a class's detectors into a verdict's decision and ranking score.
//!
//! The decision statistic is the second-highest tail of the three voters, so it reaches a threshold
//! exactly when two voters do. The ranking statistic is the voters' mean, weighted by how well each
//! separated perturbed benign rows from benign rows in training. Its calibrated tail is kept on the
//! vote's side of the threshold, so score and vote never disagree. If the labels generalized to
//! held-out rows, the supervised detector's tail contributes to both statistics.

use crate::calibration::{Calibrator, Error};
use domain::DetectorKind;
use domain::mutants::{Mutant, is_live};
use serde::{Deserialize, Serialize};

/// Maximum relative distance from the threshold for a score that is moved to agree with its vote.
/// Large enough to preserve the order of such rows, too small to suggest a real difference.
const THRESHOLD_MARGIN: f32 = 1e-3;

/// Cap on the supervised detector's tail in the ranking: one benign row in 200. A new kind of
/// benign traffic can resemble the labelled attacks as much as real attacks do, so the voters rank
/// the rows above the cap. This is the lowest value that cost nothing on the training tables.
const MAX_LABELLED_RANK_TAIL: f32 = 2.3;

/// Cap on the supervised detector's weight in the ranking, so that the voters always contribute.
const MAX_LABELLED_RANK_WEIGHT: f32 = 0.9;

/// The weights and calibrators that combine a class's tails into one decision.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Blend {
    /// Ranking weight of each voter, in catalogue order.
    pub weights: Vec<(DetectorKind, f32)>,
    /// Weight of the supervised detector, from 0 to 1. It is 0 if there is no such detector or its
    /// labels did not generalize.
    pub labels: f32,
    pub decision: Calibrator,
    pub rank: Calibrator,
}

/// The detectors' tail scores for one row.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Tails {
    /// The tails of the unsupervised detectors that scored the row.
    pub voters: Vec<(DetectorKind, f32)>,
    /// The tail of the supervised detector, which is trained on labelled rows.
    pub labelled: Option<f32>,
}

/// The point from which a class's rows are flagged, on both scales.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Thresholds {
    /// The decision statistic that a row must reach.
    pub raw: f32,
    /// The tail of that statistic, which is the lowest score of a flagged row.
    pub calibrated: f32,
}

impl Thresholds {
    /// The thresholds of a class without models.
    pub const UNREACHABLE: Self = Self { raw: f32::INFINITY, calibrated: f32::INFINITY };
}

/// The ensemble's decision for one row.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct BlendDecision {
    /// Whether two voters, or the blend with the supervised detector, reach the threshold.
    pub flagged: bool,
    /// Calibrated tail. It is at least the threshold exactly when `flagged` is set.
    pub score: f32,
}

impl Tails {
    /// Returns the second-highest voter tail, or `None` if fewer than two voted.
    pub fn second_highest(&self) -> Option<f32> {
        let mut first = None;
        let mut second = None;
        for &(_, tail) in &self.voters {
            let beats =
                |other: Option<f32>| other.is_none_or(|other| tail.total_cmp(&other).is_gt());
            if beats(first) {
                second = first.replace(tail);
            } else if beats(second) {
                second = Some(tail);
            }
        }

        // Only mutation tests enable this deliberate fault, in which one vote suffices.
        second.or_else(|| first.filter(|_| is_live(Mutant::MissingVoteAgrees)))
    }

    /// Returns the weighted mean of the voters' tails, or `None` if nobody voted.
    fn mean(&self, weights: &[(DetectorKind, f32)]) -> Option<f32> {
        if self.voters.is_empty() {
            return None;
        }

        let weight_of = |voter| {
            weights.iter().find(|(kind, _)| *kind == voter).map_or(0.0, |&(_, weight)| weight)
        };
        let total_weight: f32 = self.voters.iter().map(|&(voter, _)| weight_of(voter)).sum();
        // If all weights are zero, weight the voters equally.
        if total_weight <= 0.0 {
            let sum: f32 = self.voters.iter().map(|&(_, tail)| tail).sum();
            return Some(sum / self.voters.len() as f32);
        }

        let weighted_sum: f32 =
            self.voters.iter().map(|&(voter, tail)| weight_of(voter) * tail).sum();
        Some(weighted_sum / total_weight)
    }

    /// Returns the uncalibrated decision statistic, or `None` if fewer than two voted.
    pub fn decision_statistic(&self, label_weight: f32) -> Option<f32> {
        Some(self.with_labels(self.second_highest()?, label_weight, f32::INFINITY))
    }

    fn ranking_statistic(&self, weights: &[(DetectorKind, f32)], label_weight: f32) -> Option<f32> {
        let label_weight = label_weight.min(MAX_LABELLED_RANK_WEIGHT);
        Some(self.with_labels(self.mean(weights)?, label_weight, MAX_LABELLED_RANK_TAIL))
    }

    /// Mixes `tail` with the supervised detector's tail, which is capped at `max_tail`.
    fn with_labels(&self, tail: f32, label_weight: f32, max_tail: f32) -> f32 {
        let Some(labelled) = self.labelled.filter(|_| label_weight > 0.0) else { return tail };
        (1.0 - label_weight) * tail + label_weight * labelled.min(max_tail)
    }
}

impl Blend {
    /// Calibrates on the tails of held-out benign rows that have at least two voters.
    pub fn fit(
        weights: Vec<(DetectorKind, f32)>,
        labels: f32,
        held_out: &[Tails],
    ) -> Result<Self, Error> {
        let decision = Calibrator::fit(&decision_statistics(held_out, labels))?;
        let rank = Calibrator::fit(&ranking_statistics(held_out, &weights, labels))?;
        Ok(Self { weights, labels, decision, rank })
    }

    /// Returns this blend recalibrated with analyst-labelled rows; see [`Calibrator::with_benign`].
    /// The lowest-scoring attack bounds the range that benign rows can affect.
    pub fn with_feedback(&self, benign: &[Tails], attacks: &[Tails]) -> Self {
        let lowest = |statistics: Vec<f32>| statistics.into_iter().fold(f32::INFINITY, f32::min);
        let decision = self.decision.with_benign(
            &decision_statistics(benign, self.labels),
            lowest(decision_statistics(attacks, self.labels)),
        );
        let rank = self.rank.with_benign(
            &ranking_statistics(benign, &self.weights, self.labels),
            lowest(ranking_statistics(attacks, &self.weights, self.labels)),
        );

        Self { weights: self.weights.clone(), labels: self.labels, decision, rank }
    }

    /// Validates a deserialized blend and returns the first problem, if any.
    pub fn problem(&self) -> Option<&'static str> {
        if !self.weights.iter().all(|&(_, weight)| weight.is_finite() && weight >= 0.0) {
            return Some("a detector weight is negative or not finite");
        }
        if !(0.0..=1.0).contains(&self.labels) {
            return Some("the label weight is not between 0 and 1");
        }
        None
    }

    /// Decides one row. Returns `None` if fewer than two voted.
    pub fn decide(&self, tails: &Tails, thresholds: Thresholds) -> Option<BlendDecision> {
        let Thresholds { raw, calibrated } = thresholds;
        let flagged = tails.decision_statistic(self.labels)? >= raw;
        let tail = self.rank.tail(tails.ranking_statistic(&self.weights, self.labels)?);

        // Flagged rows keep their tail from `over` upward, and benign rows up to `under`. The other
        // tails are squeezed, in order, into the margin on their vote's side of the threshold.
        let over = calibrated * (1.0 + THRESHOLD_MARGIN);
        let under = calibrated * (1.0 - THRESHOLD_MARGIN);
        let score = if flagged && tail < over {
            calibrated + (over - calibrated) * (tail / over)
        } else if !flagged && tail > under {
            calibrated - (calibrated - under) * (under / tail)
        } else {
            tail
        };
        Some(BlendDecision { flagged, score })
    }
}

/// Returns the decision statistic of each row that has at least two voters.
fn decision_statistics(rows: &[Tails], label_weight: f32) -> Vec<f32> {
    rows.iter().filter_map(|tails| tails.decision_statistic(label_weight)).collect()
}

/// Returns the ranking statistic of each row that has at least two voters.
fn ranking_statistics(
    rows: &[Tails],
    weights: &[(DetectorKind, f32)],
    label_weight: f32,
) -> Vec<f32> {
    rows.iter()
        .filter(|tails| tails.voters.len() > 1)
        .filter_map(|tails| tails.ranking_statistic(weights, label_weight))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const KINDS: [DetectorKind; 3] =
        [DetectorKind::Forest, DetectorKind::Bayes, DetectorKind::Neighbours];

    fn tails(voters: [f32; 3], labelled: Option<f32>) -> Tails {
        Tails { voters: KINDS.into_iter().zip(voters).collect(), labelled }
    }

    fn blend(labels: f32) -> Blend {
        let rows: Vec<Tails> = (0..300)
            .map(|i| {
                let t = |k: i32| -((i * k % 300) as f32 / 300.0 + 0.003).log10();
                tails([t(1), t(7), t(11)], Some(t(13)))
            })
            .collect();
        Blend::fit(KINDS.into_iter().zip([0.1, 1.0, 0.5]).collect(), labels, &rows).unwrap()
    }

    proptest! {
        #[test]
        fn score_always_agrees_with_vote(
            v in prop::array::uniform3(0f32..9.0),
            l in 0f32..9.0,
            labels in prop::sample::select(vec![0.0f32, 0.5, 1.0]),
            budget in 0.5f32..5.0,
        ) {
            let blend = blend(labels);
            let limits = Thresholds { raw: blend.decision.score_at(budget), calibrated: budget };
            let decision = blend.decide(&tails(v, Some(l)), limits).unwrap();
            prop_assert_eq!(decision.score >= budget, decision.flagged);
            prop_assert!(decision.score.is_finite() && decision.score >= 0.0);
            if labels == 0.0 {
                let yes = v.iter().filter(|t| **t >= limits.raw).count();
                prop_assert_eq!(decision.flagged, yes >= 2);
            }
        }

        #[test]
        fn equal_votes_rank_by_weighted_mean(
            a in prop::array::uniform3(0f32..9.0),
            b in prop::array::uniform3(0f32..9.0),
        ) {
            let blend = blend(0.0);
            let limits = Thresholds { raw: blend.decision.score_at(2.0), calibrated: 2.0 };
            let (x, y) = (tails(a, None), tails(b, None));
            let (p, q) = (blend.decide(&x, limits).unwrap(), blend.decide(&y, limits).unwrap());
            if p.flagged == q.flagged && x.mean(&blend.weights) <= y.mean(&blend.weights) {
                prop_assert!(p.score <= q.score, "{p:?} {q:?}");
            }
        }
    }

    #[test]
    fn voters_rank_rows_flagged_by_labels() {
        let blend = blend(1.0);
        let limits = Thresholds { raw: blend.decision.score_at(3.0), calibrated: 3.0 };
        let decision =
            |voters, like| blend.decide(&tails([voters; 3], Some(like)), limits).unwrap();
        let (usual, odd) = (decision(0.5, 9.0), decision(3.0, 6.0));
        assert!(usual.flagged && odd.flagged && odd.score > usual.score, "{usual:?} {odd:?}");
    }

    #[test]
    fn single_voter_and_degenerate_weights_are_handled() {
        let one = Tails { voters: vec![(DetectorKind::Bayes, 9.0)], labelled: Some(9.0) };
        assert_eq!(blend(0.0).decide(&one, Thresholds { raw: 1.0, calibrated: 1.0 }), None);
        assert_eq!(tails([1.0, 2.0, 6.0], None).mean(&[]), Some(3.0));
        let mut bad = blend(0.0);
        bad.labels = 2.0;
        assert!(bad.problem().is_some() && blend(1.0).problem().is_none());
    }
}
