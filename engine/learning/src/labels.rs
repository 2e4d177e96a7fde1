//! Supervised training: trains the labelled detector and sets its ensemble weight by
//! cross-validation.
//!
//! Labels from one site or attack type often fail to generalize to another. Attacks are therefore
//! held out in groups: by entity if rows have one, by label if there are several, and by row. The
//! labelled detector gets the weight that detects the most held-out attacks at a fixed false
//! positive rate. That weight is zero if the labels do not generalize, and small if the
//! unsupervised detectors already detect the attacks. Test data is never used.

use crate::evaluation::metrics::Summary;
use detection::blend::Tails;
use detection::block::Block;
use detection::calibration::Calibrator;
use detection::detector::{Model, RowScore, Train, TrainOptions};
use detection::detectors::CATALOGUE;
use std::collections::BTreeMap;
use std::sync::Arc;
use threat::DetectorKind;

/// Minimum number of attack rows for using labels, which must also remain after holding out
/// entities. Fewer cannot show whether the labels generalize.
pub const TAUGHT_ATTACKS: usize = 10;

/// Number of cross-validation folds.
const PARTS: usize = 3;

/// Candidate weights for the labelled detector, ascending so that the smallest wins a tie.
const SHARES: [f32; 6] = [0.0, 0.2, 0.4, 0.6, 0.8, 1.0];

/// The unsupervised detectors miss an attack if its decisive tail is below this value, which one
/// benign row in twenty reaches.
const SEEN_TAIL: f32 = 1.3;

/// Labels may decide alone once the unsupervised detectors miss this fraction of the attacks.
const UNSEEN_PART: f32 = 0.3;

/// Rows with their labels.
#[derive(Clone, Debug)]
pub struct Labelled {
    /// The unencoded rows, in event order.
    pub block: Block,
    /// Per row, 0 if it is benign and otherwise its label number.
    pub labels: Vec<u16>,
}

impl Labelled {
    /// Returns the indices of the attack rows, or of the benign rows if `attack` is false.
    pub fn places(&self, attack: bool) -> Vec<usize> {
        (0..self.labels.len()).filter(|&r| (self.labels[r] > 0) == attack).collect()
    }
}

/// Input for supervised training, with the unsupervised detectors' tails on rows that they were not
/// trained on.
pub struct Voted<'a> {
    /// Benign training rows.
    pub learn: &'a Block,
    /// Benign holdout rows.
    pub held: &'a Block,
    pub attacks: &'a Block,
    /// Label number of each attack.
    pub names: &'a [u16],
    /// Unsupervised tails of the holdout rows.
    pub of_held: &'a [Tails],
    /// Unsupervised tails of the attacks.
    pub of_attacks: &'a [Tails],
}

/// The calibration and weight of a labelled detector.
pub struct Taught {
    pub calibrator: Calibrator,
    /// Weight in the ensemble.
    pub share: f32,
    /// The detector's tails on the benign holdout rows.
    pub of_held: Vec<Option<f32>>,
}

/// Trains the catalogue's labelled detector on benign rows and attacks.
pub fn train(benign: &Block, attacks: &Block, seed: u64) -> Option<Arc<dyn Model>> {
    let entry = CATALOGUE.iter().find(|e| e.kind == DetectorKind::Labelled)?;
    let Train::Labelled(train) = entry.train else { return None };
    let both = Block::concat(&[benign.clone(), attacks.clone()])?;
    let attack: Vec<bool> = (0..both.len()).map(|r| r >= benign.len()).collect();
    train(&both, &attack, &TrainOptions { seed }).ok()
}

fn scores(model: &Arc<dyn Model>, block: &Block) -> Option<Vec<f32>> {
    let mut out = Vec::new();
    Arc::clone(model).scorer().score(block, &mut out).ok()?;
    let score = |s: RowScore| if let RowScore::Score(s) = s { Some(s) } else { None };
    out.into_iter().map(score).collect()
}

/// Trains on the labels and cross-validates their weight. Returns `None` if there are too few.
pub fn teach(voted: &Voted<'_>, seed: u64) -> Option<Taught> {
    if voted.attacks.len() < TAUGHT_ATTACKS {
        return None;
    }
    let model = train(voted.learn, voted.attacks, seed)?;
    let of_held = scores(&model, voted.held)?;
    let calibrator = Calibrator::fit(&of_held).ok()?;
    let share = share(voted, seed)?.min(needed(voted.of_attacks));
    let of_held = of_held.into_iter().map(|s| Some(calibrator.tail(s))).collect();
    Some(Taught { calibrator, share, of_held })
}

/// Returns the maximum weight for labels. Holdout rows show the gain from labels but not their cost
/// when benign traffic changes, so labels count only to the extent that the unsupervised detectors
/// miss attacks.
fn needed(attacks: &[Tails]) -> f32 {
    let unseen = attacks.iter().filter(|t| t.second().is_none_or(|tail| tail < SEEN_TAIL)).count();
    unseen as f32 / attacks.len() as f32 / UNSEEN_PART
}

/// Returns the cross-validation schemes, each of which assigns a fold to every attack.
fn schemes(voted: &Voted<'_>) -> Option<Vec<Vec<usize>>> {
    let entities = &voted.attacks.entity;
    let by_entity = groups(entities.iter().map(|e| e.0));
    let known = voted.learn.entity.iter().any(|e| *e != voted.learn.entity[0]);
    match by_entity.len() {
        // Only one of several entities attacks, so generalization cannot be tested.
        1 if known => return None,
        n if n > 1 => {
            let parts = dealt(&by_entity, entities.len());
            let left = |part| parts.iter().filter(|p| **p != part).count();
            return (0..PARTS).all(|part| left(part) >= TAUGHT_ATTACKS).then(|| vec![parts]);
        }
        _ => {}
    }
    let mut schemes = vec![(0..entities.len()).map(|r| r % PARTS).collect()];
    let by_name = groups(voted.names.iter().map(|n| u64::from(*n)));
    if by_name.len() > 1 {
        schemes.push(dealt(&by_name, voted.names.len()));
    }
    Some(schemes)
}

/// Groups row indices by key, largest group first.
fn groups(keys: impl Iterator<Item = u64>) -> Vec<Vec<usize>> {
    let mut by_key: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
    keys.enumerate().for_each(|(row, key)| by_key.entry(key).or_default().push(row));
    let mut all: Vec<Vec<usize>> = by_key.into_values().collect();
    all.sort_by_key(|g| std::cmp::Reverse(g.len()));
    all
}

fn dealt(groups: &[Vec<usize>], rows: usize) -> Vec<usize> {
    let mut parts = vec![0; rows];
    for (i, group) in groups.iter().enumerate() {
        group.iter().for_each(|&row| parts[row] = i % PARTS);
    }
    parts
}

/// Returns the weight that detects the most held-out attacks, or `None` if a fold leaves too few to
/// train on.
fn share(voted: &Voted<'_>, seed: u64) -> Option<f32> {
    let mut found = [0.0f64; SHARES.len()];
    for parts in schemes(voted)? {
        let used: Vec<usize> = (0..PARTS).filter(|p| parts.contains(p)).collect();
        for &part in &used {
            let (out, kept): (Vec<usize>, Vec<usize>) =
                (0..parts.len()).partition(|&row| parts[row] == part);
            let model = train(voted.learn, &voted.attacks.select(&kept), seed)?;
            let calm = scores(&model, voted.held)?;
            let loud = scores(&model, &voted.attacks.select(&out))?;
            let calibrator = Calibrator::fit(&calm).ok()?;
            let tail = |s: f32| Some(calibrator.tail(s));
            let asked: Vec<(&Tails, Option<f32>)> = (voted.of_held.iter())
                .zip(calm.into_iter().map(tail))
                .chain(
                    out.iter().map(|&row| &voted.of_attacks[row]).zip(loud.into_iter().map(tail)),
                )
                .collect();
            for (share, found) in SHARES.into_iter().zip(&mut found) {
                *found += quality(&asked, voted.of_held.len(), share) / used.len() as f64;
            }
        }
    }
    let mut best = 0;
    for at in 1..SHARES.len() {
        if found[at] > found[best] {
            best = at;
        }
    }
    Some(SHARES[best])
}

/// Returns the sum of the AUC and the true positive rate at 1% false positives.
fn quality(asked: &[(&Tails, Option<f32>)], benign: usize, share: f32) -> f64 {
    let decisive = |(tails, labelled): &(&Tails, Option<f32>)| {
        Tails { labelled: *labelled, ..(*tails).clone() }.decisive(share).unwrap_or(0.0)
    };
    let scores: Vec<f32> = asked.iter().map(decisive).collect();
    let attack: Vec<bool> = (0..scores.len()).map(|row| row >= benign).collect();
    Summary::of(&scores, &attack).map_or(0.0, |s| s.auc + s.hits_at_one_percent)
}

#[cfg(test)]
mod tests {
    use super::*;
    use detection::block::History;
    use detection::schema::{Group, Numeric, Schema};
    use ndarray::Array2;
    use threat::entropy::Rng;
    use threat::{EntityId, Timestamp};

    /// Generates two-column rows centred on `at` for the given entity.
    fn rows(count: usize, at: [f64; 2], entity: u64, rng: &mut Rng) -> Block {
        let numeric = (0..2).map(|i| Numeric {
            name: format!("n{i}"),
            group: Group::Core,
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
        let learn = rows(600, [0.0, 0.0], 1, &mut rng);
        let held = rows(400, [0.0, 0.0], 1, &mut rng);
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
        let of_held = blind(held.len(), &mut rng);
        let of_attacks = blind(attacks.len(), &mut rng);
        let voted = Voted {
            learn: &learn,
            held: &held,
            attacks: &attacks,
            names: &vec![1; attacks.len()],
            of_held: &of_held,
            of_attacks: &of_attacks,
        };
        teach(&voted, 1).map(|taught| taught.share)
    }

    #[test]
    fn labels_count_as_far_as_the_voters_miss_attacks() {
        let said = |tail| Tails {
            voters: vec![(DetectorKind::Forest, tail), (DetectorKind::Bayes, 9.0)],
            labelled: None,
        };
        let of =
            |unseen| needed(&[vec![said(0.4); unseen], vec![said(3.0); 100 - unseen]].concat());
        assert!(of(0) == 0.0 && (of(6) - 0.2).abs() < 1e-6 && of(40) > 1.0);
    }

    #[test]
    fn labels_count_where_they_hold_and_only_there() {
        // Both entities attack in the same way.
        assert!(share_of([6.0, 0.0], [6.0, 0.0], 150).unwrap() > 0.5);
        // The attacks lie on opposite sides of the benign rows, so each misleads about the other.
        assert_eq!(share_of([6.0, 0.0], [-6.0, 0.0], 150), Some(0.0));
        // Holding out one entity leaves too few training rows.
        assert_eq!(share_of([6.0, 0.0], [6.0, 0.0], 9), None);
        assert!(share_of([6.0, 0.0], [6.0, 0.0], 10).unwrap() > 0.0);
    }
}
