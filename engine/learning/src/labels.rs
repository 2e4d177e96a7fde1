//! Supervised training: trains the labelled detector and sets its ensemble weight by
//! cross-validation.
//!
//! Labels from one site or attack type often fail to generalize to another. Attacks are therefore
//! held out in groups: by entity if rows have one, by label if there are several, and by row. The
//! labelled detector gets the weight that detects the most held-out attacks at a fixed false
//! positive rate. That weight is zero if the labels do not generalize, and small if the
//! unsupervised detectors already detect the attacks. Test data is never used.
//!
//! A *label* here names the kind of attack in a row of training data.

use crate::evaluation::metrics::RankingMetrics;
use crate::scoring::model_scores;
use domain::DetectorKind;
use models::blend::Tails;
use models::block::Block;
use models::calibration::Calibrator;
use models::detector::{Model, TrainOptions, Trainer};
use models::detectors::CATALOGUE;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Minimum number of attack rows for using labels, which must also remain after holding out
/// entities. Fewer cannot show whether the labels generalize.
pub const MIN_LABELLED_ATTACKS: usize = 10;

/// Number of cross-validation folds.
const FOLDS: usize = 3;

/// Candidate weights for the labelled detector, ascending so that the smallest wins a tie.
const CANDIDATE_WEIGHTS: [f32; 6] = [0.0, 0.2, 0.4, 0.6, 0.8, 1.0];

/// Two unsupervised detectors must agree, so they miss an attack if its second-highest tail is
/// below this value, which one benign row in twenty reaches.
const DETECTED_TAIL: f32 = 1.3;

/// Labels may decide alone once the unsupervised detectors miss this fraction of the attacks.
const FULL_WEIGHT_MISS_RATE: f32 = 0.3;

/// Rows with their labels.
#[derive(Clone, Debug)]
pub struct LabelledRows {
    /// The unencoded rows, in event order.
    pub block: Block,
    /// Per row, 0 if it is benign and otherwise its label number.
    pub labels: Vec<u16>,
}

impl LabelledRows {
    pub fn benign_indices(&self) -> Vec<usize> {
        (0..self.labels.len()).filter(|&row| self.labels[row] == 0).collect()
    }

    pub fn attack_indices(&self) -> Vec<usize> {
        (0..self.labels.len()).filter(|&row| self.labels[row] > 0).collect()
    }
}

/// Input for supervised training, with the unsupervised detectors' tails on rows that they were not
/// trained on.
pub struct SupervisedInput<'a> {
    /// Benign training rows.
    pub training: &'a Block,
    /// Benign holdout rows.
    pub holdout: &'a Block,
    pub attacks: &'a Block,
    /// Label number of each attack.
    pub names: &'a [u16],
    /// Unsupervised tails of the holdout rows.
    pub holdout_tails: &'a [Tails],
    /// Unsupervised tails of the attacks.
    pub attack_tails: &'a [Tails],
}

/// The calibration and weight of a labelled detector.
pub struct SupervisedFit {
    pub calibrator: Calibrator,
    /// Weight in the ensemble.
    pub share: f32,
    /// The detector's tails on the benign holdout rows.
    pub holdout_tails: Vec<Option<f32>>,
}

/// Trains the catalogue's labelled detector on benign rows and attacks.
pub fn train(benign: &Block, attacks: &Block, seed: u64) -> Option<Arc<dyn Model>> {
    let entry = CATALOGUE.iter().find(|entry| entry.kind == DetectorKind::Labelled)?;
    let Trainer::Labelled(train) = entry.train else { return None };
    let both = Block::concat(&[benign.clone(), attacks.clone()])?;
    let attack: Vec<bool> = (0..both.len()).map(|row| row >= benign.len()).collect();
    train(&both, &attack, &TrainOptions { seed }).ok()
}

/// Returns the score of every row, or `None` if the model fails or abstains.
fn scores(model: &Arc<dyn Model>, block: &Block) -> Option<Vec<f32>> {
    model_scores(model, block)?.collect()
}

/// Trains on the labels and cross-validates their weight. Returns `None` if there are too few.
pub fn fit_supervised(input: &SupervisedInput<'_>, seed: u64) -> Option<SupervisedFit> {
    if input.attacks.len() < MIN_LABELLED_ATTACKS {
        return None;
    }

    let model = train(input.training, input.attacks, seed)?;
    let holdout_scores = scores(&model, input.holdout)?;
    let calibrator = Calibrator::fit(&holdout_scores).ok()?;
    let share = best_weight(input, seed)?.min(max_weight(input.attack_tails));
    let holdout_tails =
        holdout_scores.into_iter().map(|score| Some(calibrator.tail(score))).collect();
    Some(SupervisedFit { calibrator, share, holdout_tails })
}

/// Returns the maximum weight for labels. Holdout rows show the gain from labels but not their cost
/// when benign traffic changes, so labels count only to the extent that the unsupervised detectors
/// miss attacks.
fn max_weight(attacks: &[Tails]) -> f32 {
    let is_missed = |tails: &&Tails| tails.second_highest().is_none_or(|tail| tail < DETECTED_TAIL);
    attacks.iter().filter(is_missed).count() as f32 / attacks.len() as f32 / FULL_WEIGHT_MISS_RATE
}

/// Returns the cross-validation schemes, each of which assigns a fold to every attack.
fn schemes(input: &SupervisedInput<'_>) -> Option<Vec<Vec<usize>>> {
    let entities = &input.attacks.entity;
    let by_entity = groups(entities.iter().map(|entity| entity.0));
    let has_entities =
        input.training.entity.iter().any(|entity| *entity != input.training.entity[0]);
    if by_entity.len() == 1 && has_entities {
        // Only one of several entities attacks, so generalization cannot be tested.
        return None;
    }
    if by_entity.len() > 1 {
        let folds = assign_folds(&by_entity, entities.len());
        let remaining = |held_out| folds.iter().filter(|fold| **fold != held_out).count();
        let has_enough = (0..FOLDS).all(|fold| remaining(fold) >= MIN_LABELLED_ATTACKS);
        return has_enough.then(|| vec![folds]);
    }

    // The rows have no entities, so split them by position and, if possible, by label.
    let mut schemes = vec![(0..entities.len()).map(|row| row % FOLDS).collect()];
    let by_name = groups(input.names.iter().map(|name| u64::from(*name)));
    if by_name.len() > 1 {
        schemes.push(assign_folds(&by_name, input.names.len()));
    }
    Some(schemes)
}

/// Groups row indices by key, largest group first.
fn groups(keys: impl Iterator<Item = u64>) -> Vec<Vec<usize>> {
    let mut by_key: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    for (row, key) in keys.enumerate() {
        by_key.entry(key).or_default().push(row);
    }
    let mut groups: Vec<Vec<usize>> = by_key.into_values().collect();
    groups.sort_by_key(|group| std::cmp::Reverse(group.len()));
    groups
}

/// Returns each row's fold. Whole groups are dealt to the folds in turn, so that none is both
/// trained on and held out.
fn assign_folds(groups: &[Vec<usize>], rows: usize) -> Vec<usize> {
    let mut folds = vec![0; rows];
    for (i, group) in groups.iter().enumerate() {
        for &row in group {
            folds[row] = i % FOLDS;
        }
    }
    folds
}

/// Returns the weight that detects the most held-out attacks, or `None` if a fold leaves too few to
/// train on.
fn best_weight(input: &SupervisedInput<'_>, seed: u64) -> Option<f32> {
    let mut qualities = [0.0f64; CANDIDATE_WEIGHTS.len()];
    for folds in schemes(input)? {
        let used: Vec<usize> = (0..FOLDS).filter(|fold| folds.contains(fold)).collect();
        for &fold in &used {
            let rows = validate_fold(input, &folds, fold, seed)?;
            for (share, total) in CANDIDATE_WEIGHTS.into_iter().zip(&mut qualities) {
                *total += quality(&rows, input.holdout_tails.len(), share) / used.len() as f64;
            }
        }
    }

    let better = |best: usize, at: usize| if qualities[at] > qualities[best] { at } else { best };
    let best = (1..CANDIDATE_WEIGHTS.len()).fold(0, better);
    Some(CANDIDATE_WEIGHTS[best])
}

/// Trains without the attacks of one fold. Returns the tails of the benign holdout rows and then
/// of those attacks, each with the tail of the labelled detector.
fn validate_fold(
    input: &SupervisedInput<'_>,
    folds: &[usize],
    fold: usize,
    seed: u64,
) -> Option<Vec<Tails>> {
    let (held_out, train_rows): (Vec<usize>, Vec<usize>) =
        (0..folds.len()).partition(|&row| folds[row] == fold);
    let model = train(input.training, &input.attacks.select(&train_rows), seed)?;

    let benign_scores = scores(&model, input.holdout)?;
    let attack_scores = scores(&model, &input.attacks.select(&held_out))?;
    let calibrator = Calibrator::fit(&benign_scores).ok()?;

    let attack_tails = held_out.iter().map(|&row| &input.attack_tails[row]);
    let rows = input
        .holdout_tails
        .iter()
        .chain(attack_tails)
        .zip(benign_scores.into_iter().chain(attack_scores))
        .map(|(tails, score)| Tails { labelled: Some(calibrator.tail(score)), ..tails.clone() });
    Some(rows.collect())
}

/// Returns the sum of the AUC and the true positive rate at 1% false positives, if the labelled
/// detector has the weight `share`. The first `benign` rows are benign, and the rest attacks.
fn quality(rows: &[Tails], benign: usize, share: f32) -> f64 {
    let scores: Vec<f32> =
        rows.iter().map(|tails| tails.decision_statistic(share).unwrap_or(0.0)).collect();
    let attack: Vec<bool> = (0..scores.len()).map(|row| row >= benign).collect();
    RankingMetrics::from_scores(&scores, &attack)
        .map_or(0.0, |metrics| metrics.auc + metrics.hits_at_one_percent)
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::Rng;
    use domain::{EntityId, Timestamp};
    use models::block::History;
    use models::schema::{FeatureGroup, NumericFeature, Schema};
    use ndarray::Array2;

    /// Generates two-column rows centred on `at` for the given entity.
    fn rows(count: usize, at: [f64; 2], entity: u64, rng: &mut Rng) -> Block {
        let numeric = (0..2).map(|i| NumericFeature {
            name: format!("n{i}"),
            group: FeatureGroup::Core,
            unit: "count".into(),
            volume: true,
        });
        let schema = Schema {
            name: "test".into(),
            version: 1,
            numeric: numeric.collect(),
            categories: vec![],
            tokens: 0,
        };
        Block {
            schema: Arc::new(schema),
            raw: Array2::from_shape_fn((count, 2), |(_, c)| (at[c] + rng.normal()) as f32),
            categories: Array2::zeros((count, 0)),
            encoded: Array2::zeros((count, 0)),
            entity: vec![EntityId(entity); count],
            token: vec![0; count],
            history: vec![History::default(); count],
            time: vec![Timestamp::default(); count],
        }
    }

    /// Returns the label weight when the unsupervised detectors are blind and two entities attack
    /// at `first` and `second`.
    fn share_of(first: [f64; 2], second: [f64; 2], count: usize) -> Option<f32> {
        let mut rng = Rng::new(5);
        let training = rows(600, [0.0, 0.0], 1, &mut rng);
        let holdout = rows(400, [0.0, 0.0], 1, &mut rng);
        let attacks = [rows(count, first, 2, &mut rng), rows(count, second, 3, &mut rng)];
        let attacks = Block::concat(&attacks)?;
        let blind = |n: usize, rng: &mut Rng| -> Vec<Tails> {
            let tail = |rng: &mut Rng| -rng.unit().max(1e-3).log10() as f32;
            let kinds = [DetectorKind::Forest, DetectorKind::Bayes];
            (0..n)
                .map(|_| Tails {
                    voters: kinds.into_iter().map(|k| (k, tail(rng))).collect(),
                    labelled: None,
                })
                .collect()
        };
        let holdout_tails = blind(holdout.len(), &mut rng);
        let attack_tails = blind(attacks.len(), &mut rng);
        let input = SupervisedInput {
            training: &training,
            holdout: &holdout,
            attacks: &attacks,
            names: &vec![1; attacks.len()],
            holdout_tails: &holdout_tails,
            attack_tails: &attack_tails,
        };
        fit_supervised(&input, 1).map(|fit| fit.share)
    }

    #[test]
    fn weight_cap_grows_with_missed_attacks() {
        let tails = |tail| Tails {
            voters: vec![(DetectorKind::Forest, tail), (DetectorKind::Bayes, 9.0)],
            labelled: None,
        };
        let weight_for = |missed| {
            max_weight(&[vec![tails(0.4); missed], vec![tails(3.0); 100 - missed]].concat())
        };
        assert!(weight_for(0) == 0.0 && (weight_for(6) - 0.2).abs() < 1e-6 && weight_for(40) > 1.0);
    }

    #[test]
    fn labels_get_weight_only_if_they_generalize() {
        // Both entities attack in the same way.
        assert!(share_of([6.0, 0.0], [6.0, 0.0], 150).unwrap() > 0.5);
        // The attacks lie on opposite sides of the benign rows, so each misleads about the other.
        assert_eq!(share_of([6.0, 0.0], [-6.0, 0.0], 150), Some(0.0));
        // Holding out one entity leaves too few training rows.
        assert_eq!(share_of([6.0, 0.0], [6.0, 0.0], 9), None);
        assert!(share_of([6.0, 0.0], [6.0, 0.0], 10).unwrap() > 0.0);
    }
}
