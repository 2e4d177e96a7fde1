//! The interface that every detector implements.
//!
//! A [`Model`] is immutable, shared and stored in an artifact. A [`Scorer`] runs a model on one
//! shard and owns any per-entity state. To add a detector, implement both in `detectors/<name>.rs`
//! and add an entry to [`CATALOGUE`](crate::detectors::CATALOGUE).

use crate::block::Block;
use crate::observed::ObservedRow;
use domain::DetectorKind;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// An error from training, loading or running a detector.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the {detector} detector needs at least {needed} training rows, got {got}")]
    TooFewRows { detector: &'static str, needed: usize, got: usize },
    #[error("the model expects {expected} features per event, got {got}")]
    Width { expected: usize, got: usize },
    #[error("invalid model data: {0}")]
    Codec(#[from] domain::codec::Error),
    #[error("invalid {detector} model: {reason}")]
    Invalid { detector: &'static str, reason: String },
    /// A fault injected by a test or a chaos experiment.
    #[error("injected fault: {0}")]
    Injected(String),
}

impl Error {
    pub(crate) fn check_rows(
        detector: &'static str,
        needed: usize,
        got: usize,
    ) -> Result<(), Self> {
        if got < needed { Err(Self::TooFewRows { detector, needed, got }) } else { Ok(()) }
    }

    pub(crate) fn check_width(expected: usize, got: usize) -> Result<(), Self> {
        if expected == got { Ok(()) } else { Err(Self::Width { expected, got }) }
    }
}

/// A detector's output for one row.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum RowScore {
    /// Any finite number. Higher is more anomalous.
    Score(f32),
    /// The detector cannot score this row.
    Abstain,
}

impl RowScore {
    /// Returns the score, or `None` if the detector abstained.
    pub const fn value(self) -> Option<f32> {
        if let Self::Score(score) = self { Some(score) } else { None }
    }
}

/// A detector's scores for a feature batch: per block, one score per row, or `None` if the detector
/// does not apply to the block's class or has no model for it.
pub type BatchScores = Vec<Option<Vec<RowScore>>>;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TrainOptions {
    /// The same rows and seed produce a byte-identical model.
    pub seed: u64,
}

/// A trained, immutable model.
pub trait Model: Send + Sync + std::fmt::Debug {
    fn kind(&self) -> DetectorKind;

    /// Creates a scorer with no per-entity state.
    fn scorer(self: Arc<Self>) -> Box<dyn Scorer>;

    /// Attributes a row's score to its columns, using only that row.
    fn explain(&self, block: &Block, row: usize) -> Explanation;

    /// Describes the steps that led to the score, in terms that need no knowledge of the model.
    fn decision_path(&self, row: &ObservedRow<'_>) -> Vec<String>;

    /// Returns the canonical encoding: equal models have equal bytes.
    fn encode(&self) -> Result<Vec<u8>, Error>;
}

/// A model instance on one shard.
pub trait Scorer: Send {
    /// Clears `out` and appends one score per row of `block`, in order. A score depends only on the
    /// model, the row and the entity's earlier rows, never on block boundaries.
    fn score(&mut self, block: &Block, out: &mut Vec<RowScore>) -> Result<(), Error>;
}

/// The attribution of a row's score to its columns.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Explanation {
    pub score: f32,
    /// The score of a benign row. `score = base + sum(contributions) + unattributed`.
    pub base: f32,
    /// `(encoded column, contribution)` pairs, largest first, without zeros.
    pub contributions: Vec<(usize, f32)>,
    /// The part of the score that no column explains.
    pub unattributed: f32,
    /// For each encoded column that was compared with the account's own history, the fraction of
    /// its rows that had this row's value.
    #[serde(rename = "usual")]
    pub account_frequency: BTreeMap<usize, f32>,
}

impl Explanation {
    /// Builds an explanation from each column's share of `score - base`. Sorts the shares, drops
    /// zeros, and leaves the rounding error unattributed.
    pub fn from_shares(score: f32, base: f32, shares: &[f64]) -> Self {
        let mut contributions: Vec<(usize, f32)> = shares
            .iter()
            .map(|&share| share as f32)
            .enumerate()
            .filter(|&(_, share)| share != 0.0)
            .collect();
        sort_contributions(&mut contributions);

        let sum: f64 = contributions.iter().map(|&(_, share)| f64::from(share)).sum();
        let unattributed = (f64::from(score) - f64::from(base) - sum) as f32;
        Self { score, base, contributions, unattributed, account_frequency: BTreeMap::new() }
    }
}

/// Sorts `(column, contribution)` pairs by descending contribution, and then by column.
pub fn sort_contributions(contributions: &mut [(usize, f32)]) {
    contributions.sort_by(|(left_column, left), (right_column, right)| {
        right.total_cmp(left).then(left_column.cmp(right_column))
    });
}

/// A function that trains on encoded benign rows in event order.
pub type UnsupervisedTrainFn = fn(&Block, &TrainOptions) -> Result<Arc<dyn Model>, Error>;

/// A function that trains on encoded benign and attack rows. The second argument marks the attacks.
pub type SupervisedTrainFn = fn(&Block, &[bool], &TrainOptions) -> Result<Arc<dyn Model>, Error>;

#[derive(Clone, Copy)]
pub enum Trainer {
    /// Trains on benign rows only.
    Benign(UnsupervisedTrainFn),
    /// Trains on labelled rows.
    Labelled(SupervisedTrainFn),
}

pub struct CatalogueEntry {
    pub kind: DetectorKind,
    pub summary: &'static str,
    /// The latest artifact version, which is its first byte. Earlier ones remain readable.
    pub format: u8,
    pub train: Trainer,
    /// Loads and validates an artifact.
    pub decode: fn(&[u8]) -> Result<Arc<dyn Model>, Error>,
}
