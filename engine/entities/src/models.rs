//! The three voters for each kind of entity: an isolation forest, the residual of a PCA and a
//! Gaussian mixture. They learn which excesses are common, from the peaks of clean blocks.
//!
//! Calibration turns each voter's score into a tail, which here is −log10 of the false incidents
//! per entity and day that score at least as high.

mod calibration;
mod mixture;

pub use calibration::IncidentBudget;

use crate::features::Kind;
use crate::row::{Row, length};
use calibration::{Calibration, MIN_PEAKS};
use domain::verdict::{Absence, Abstention};
use domain::{Ballot, DetectorKind, Vote};
use fitting::Subspace;
use mixture::Mixture;
use models::detector::{Model, RowScore};
use models::detectors::forest::{Forest, MIN_FOREST_ROWS};
use ndarray::{Array2, ArrayView2};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de, ser};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The PCA keeps one principal component for this many columns.
const COLUMNS_PER_COMPONENT: usize = 12;

/// The least rise in a row's length that makes an incident ten times as rare.
const MIN_DECADE: f32 = 0.8;

/// The tail of the row's length at which a block is taken for an attack that nobody reported.
const EXTREME_TAIL: f32 = 2.5;

/// The upper quantiles through which the tails of the rows' lengths and scores are fitted.
const LENGTH_QUANTILE: f32 = 0.75;
const SCORE_QUANTILE: f32 = 0.9;

/// A voter's score of one row, or the reason why it has none.
pub type Score = Result<RowScore, Absence>;

#[derive(Clone, Debug)]
struct SharedForest(Arc<Forest>);

impl Serialize for SharedForest {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.encode().map_err(ser::Error::custom)?.serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for SharedForest {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let forest = Forest::decode(&Vec::<u8>::deserialize(deserializer)?);
        Ok(Self(Arc::new(forest.map_err(de::Error::custom)?)))
    }
}

/// The voters for one kind of entity.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Voters {
    /// `None` if there were too few rows to calibrate it.
    forest: Option<SharedForest>,
    subspace: Subspace,
    mixture: Mixture,
    calibrations: BTreeMap<DetectorKind, Calibration>,
}

impl Voters {
    /// Trains on the excesses of clean blocks, one row per entity and block.
    fn fit(kind: Kind, mut rows: Vec<Vec<f32>>, seed: u64) -> Self {
        let blocks = rows.len();
        rows.retain(|row| length(row) > 0.0);

        // Drop the extreme rows, so that the voters do not learn an unreported attack as normal.
        let lengths = rows.iter().map(|row| length(row)).collect();
        let coarse = Calibration::fit(lengths, blocks, LENGTH_QUANTILE, MIN_DECADE);
        rows.retain(|row| coarse.tail(length(row)) < EXTREME_TAIL);

        // Most blocks have no excess at all, so zeros complete a small sample.
        let shape = (rows.len().max(MIN_FOREST_ROWS), kind.width());
        let value =
            |(row, column): (usize, usize)| rows.get(row).map_or(0.0, |excesses| excesses[column]);
        let matrix = Array2::from_shape_fn(shape, value);

        let forest =
            if rows.len() >= MIN_PEAKS { Forest::fit(matrix.view(), seed).ok() } else { None };
        let mut voters = Self {
            forest: forest.map(|forest| SharedForest(Arc::new(forest))),
            subspace: Subspace::fit(matrix.view(), kind.width() / COLUMNS_PER_COMPONENT),
            mixture: Mixture::fit(matrix.view(), seed),
            calibrations: BTreeMap::new(),
        };

        for detector in DetectorKind::PER_WINDOW {
            let scores = rows.iter().filter_map(|row| voters.score(detector, row).value());
            // `MIN_DECADE` is a length, and must be converted to each voter's scale. The PCA's
            // score is a distance too, the mixture divides distances by at least √(2 ·
            // `MIN_VARIANCE`), and the forest's score only ranges from 0 to 1.
            let min_decade = match detector {
                DetectorKind::Pca => MIN_DECADE,
                DetectorKind::Mixture => MIN_DECADE / (2.0 * mixture::MIN_VARIANCE).sqrt(),
                _ => MIN_DECADE / 10.0,
            };
            let calibration =
                Calibration::fit(scores.collect(), blocks, SCORE_QUANTILE, min_decade);
            voters.calibrations.insert(detector, calibration);
        }
        voters
    }

    fn forest_score(&self, excesses: &[f32]) -> Option<RowScore> {
        let SharedForest(forest) = self.forest.as_ref()?;
        let row = ArrayView2::from_shape((1, excesses.len()), excesses).ok()?;

        let mut scores = Vec::new();
        forest.score_matrix(row, &mut scores).ok()?;
        scores.pop()
    }

    fn score(&self, detector: DetectorKind, excesses: &[f32]) -> RowScore {
        match detector {
            DetectorKind::WindowForest => self.forest_score(excesses).unwrap_or(RowScore::Abstain),
            DetectorKind::Pca => RowScore::Score(self.subspace.distance(excesses)),
            DetectorKind::Mixture => RowScore::Score(self.mixture.score(excesses)),
            _ => RowScore::Abstain,
        }
    }
}

/// The trained and calibrated voters of one site. They are immutable.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Models(BTreeMap<Kind, Voters>);

/// The outcome of a vote.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Decision {
    pub votes: [Vote; 3],
    /// The tail that two voters reach, or `None` if fewer than two voted.
    pub tail: Option<f32>,
    pub is_flagged: bool,
}

impl Models {
    pub(crate) fn fit(rows: impl Iterator<Item = (Kind, Vec<Vec<f32>>)>, seed: u64) -> Self {
        let rows = rows.filter(|(_, rows)| !rows.is_empty());
        Self(rows.map(|(kind, rows)| (kind, Voters::fit(kind, rows, seed))).collect())
    }

    pub fn covers(&self, kind: Kind) -> bool {
        self.0.contains_key(&kind)
    }

    /// Returns one voter's score, which depends only on the models and the row.
    pub fn score(&self, detector: DetectorKind, row: &Row) -> RowScore {
        self.0
            .get(&row.kind)
            .map_or(RowScore::Abstain, |voters| voters.score(detector, &row.excesses()))
    }

    /// Returns the scores of all voters, in the order of [`DetectorKind::PER_WINDOW`].
    pub fn scores(&self, row: &Row) -> [Score; 3] {
        DetectorKind::PER_WINDOW.map(|detector| Ok(self.score(detector, row)))
    }

    /// Flags a row if two voters find it rarer than the budget allows.
    pub fn decide(&self, kind: Kind, scores: [Score; 3], budget: IncidentBudget) -> Decision {
        let threshold = budget.threshold(kind);
        let mut tails = Vec::new();
        let votes = std::array::from_fn(|index| {
            let detector = DetectorKind::PER_WINDOW[index];
            let calibration =
                self.0.get(&kind).and_then(|voters| voters.calibrations.get(&detector));
            let ballot = match (scores[index], calibration) {
                (Err(absence), _) => Ballot::Missing(absence),
                (Ok(RowScore::Score(score)), _) if !score.is_finite() => {
                    Ballot::Missing(Absence::NotANumber)
                }
                (Ok(RowScore::Score(score)), Some(calibration)) => {
                    let tail = calibration.tail(score);
                    tails.push(tail);
                    Ballot::Voted { score, tail, flagged: tail >= threshold }
                }
                _ => Ballot::Abstained(Abstention::NoModel),
            };
            Vote { detector, ballot }
        });

        // The second highest tail is the highest that two voters reach.
        tails.sort_by(|a, b| b.total_cmp(a));
        let tail = tails.get(1).copied();
        Decision { votes, tail, is_flagged: tail.is_some_and(|tail| tail >= threshold) }
    }

    pub(crate) fn is_valid(&self) -> bool {
        self.0.iter().all(|(kind, voters)| {
            voters.forest.as_ref().is_none_or(|forest| forest.0.width() == kind.width())
                && voters.subspace.is_valid(kind.width())
                && voters.mixture.is_valid(kind.width())
                && voters.calibrations.values().all(Calibration::is_valid)
        })
    }
}
