//! Isolation forest (Liu, Ting and Zhou, "Isolation Forest", ICDM 2008): rows that random splits
//! isolate early are anomalous.
//!
//! The score is 1 + log2 of the paper's s, or `1 − E[h]/c(ψ)`. It ranks rows as s does, is 0 at
//! average depth and always below 1. It is linear in the path lengths, so column contributions sum
//! to it exactly. `tree` grows a single tree and explains a row's path through it, and `sliced`
//! sends many rows through all trees at once.
//!
//! Here h is a row's path length, ψ the rows sampled per tree, and c(ψ) their average path length.

use crate::block::Block;
use crate::detector::{
    CatalogueEntry, Error, Explanation, Model, RowScore, Scorer, TrainOptions, Trainer,
};
use crate::observed::ObservedRow;
use domain::entropy::Rng;
use domain::{DetectorKind, codec};
use ndarray::ArrayView2;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

mod sliced;
mod tree;
use sliced::SlicedForest;
use tree::{PathStep, StoredTree, Tree, average_path};

/// Number of trees, as in the paper. Path lengths converge well before this.
pub const FOREST_TREES: usize = 100;

/// Sample size per tree, as in the paper. Larger samples mask anomalies among their neighbours.
pub const FOREST_SAMPLE: usize = 256;

/// Minimum number of training rows. With fewer, the trees are too shallow to separate rows.
pub const MIN_FOREST_ROWS: usize = 64;

/// Maximum number of columns. A column index must fit in one artifact byte.
pub const MAX_FOREST_COLUMNS: usize = 128;

const FORMAT: u8 = 1;

const NAME: &str = "forest";

pub const ENTRY: CatalogueEntry = CatalogueEntry {
    kind: DetectorKind::Forest,
    summary: "isolation forest: events that few random splits separate from benign events",
    format: FORMAT,
    train: Trainer::Benign(|block, options| Ok(Arc::new(Forest::train(block, options)?))),
    decode: |bytes| Ok(Arc::new(Forest::decode(bytes)?)),
};

#[derive(Debug)]
pub struct Forest {
    width: usize,
    sample: usize,
    /// The total path length that scores 0.
    baseline_length: f32,
    trees: Vec<Tree>,
    sliced: SlicedForest,
}

#[derive(Serialize, Deserialize)]
struct StoredForest {
    width: u32,
    sample: u32,
    trees: Vec<StoredTree>,
}

fn invalid(reason: impl Into<String>) -> Error {
    Error::Invalid { detector: NAME, reason: reason.into() }
}

impl Forest {
    /// Grows [`FOREST_TREES`] trees, each from its own random sample of rows.
    pub fn train(block: &Block, options: &TrainOptions) -> Result<Self, Error> {
        Self::fit(block.encoded.view(), options.seed)
    }

    /// Like [`Self::train`], for a plain matrix.
    pub fn fit(matrix: ArrayView2<'_, f32>, seed: u64) -> Result<Self, Error> {
        let (rows, width) = matrix.dim();
        Error::check_rows(NAME, MIN_FOREST_ROWS, rows)?;
        check_width(width)?;

        let sample = rows.min(FOREST_SAMPLE);
        let mut order: Vec<usize> = (0..rows).collect();
        let mut rng = Rng::fork(seed, "forest");
        let mut chosen = Vec::with_capacity(sample * width);

        let mut trees = Vec::with_capacity(FOREST_TREES);
        for _ in 0..FOREST_TREES {
            // A partial Fisher–Yates shuffle samples without replacement.
            chosen.clear();
            for i in 0..sample {
                order.swap(i, i + rng.below(rows - i));
                chosen.extend(matrix.row(order[i]).iter());
            }
            trees.push(Tree::grow(&chosen, width, &mut rng));
        }
        Ok(Self::from_trees(width, sample, trees))
    }

    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let stored: StoredForest = codec::decode(FORMAT, bytes)?;
        let width = stored.width as usize;
        let sample = stored.sample as usize;
        check_width(width)?;
        if !(2..=FOREST_SAMPLE).contains(&sample) || stored.trees.len() != FOREST_TREES {
            return Err(invalid("wrong number of trees or sample rows"));
        }

        let trees = stored.trees.iter().map(|tree| Tree::load(tree, width, sample));
        let trees = trees.collect::<Result<_, _>>().map_err(invalid)?;
        Ok(Self::from_trees(width, sample, trees))
    }

    fn from_trees(width: usize, sample: usize, trees: Vec<Tree>) -> Self {
        let baseline_length = trees.len() as f32 * average_path(sample) as f32;
        Self { width, sample, baseline_length, sliced: SlicedForest::new(&trees, width), trees }
    }

    fn score_from_length(&self, lengths: f32) -> f32 {
        1.0 - lengths / self.baseline_length
    }
}

impl Scorer for Arc<Forest> {
    fn score(&mut self, block: &Block, out: &mut Vec<RowScore>) -> Result<(), Error> {
        self.score_matrix(block.encoded.view(), out)
    }
}

impl Forest {
    pub const fn width(&self) -> usize {
        self.width
    }

    /// Clears `out` and appends one score per row of `matrix`.
    pub fn score_matrix(
        &self,
        matrix: ArrayView2<'_, f32>,
        out: &mut Vec<RowScore>,
    ) -> Result<(), Error> {
        out.clear();
        Error::check_width(self.width, matrix.ncols())?;

        let encoded = matrix.as_standard_layout();
        // A matrix in standard layout always has a slice.
        let rows = encoded.as_slice().unwrap_or(&[]);
        let lengths = self.sliced.path_lengths(&self.trees, rows).into_iter();
        out.extend(lengths.map(|length| RowScore::Score(self.score_from_length(length))));
        Ok(())
    }
}

fn check_width(width: usize) -> Result<(), Error> {
    if (1..=MAX_FOREST_COLUMNS).contains(&width) {
        Ok(())
    } else {
        Err(invalid(format!("expected 1 to {MAX_FOREST_COLUMNS} columns, got {width}")))
    }
}

impl Model for Forest {
    fn kind(&self) -> DetectorKind {
        DetectorKind::Forest
    }

    fn scorer(self: Arc<Self>) -> Box<dyn Scorer> {
        Box::new(self)
    }

    /// Attributes the score along each path (after Saabas): a split's change in expected path
    /// length is credited to the split's column.
    fn explain(&self, block: &Block, row: usize) -> Explanation {
        let values = block.encoded.outer_iter().nth(row).filter(|row| row.len() == self.width);
        let Some(values) = values.map(|row| row.to_vec()) else { return Explanation::default() };

        let scale = self.trees.len() as f64 * average_path(self.sample);
        let mut shares = vec![0.0f64; self.width];
        let mut lengths = 0.0f32;
        let mut expected = 0.0f64;
        for tree in &self.trees {
            expected += f64::from(tree.expected());
            lengths +=
                tree.path(&values, |step| shares[step.column] -= f64::from(step.change) / scale);
        }

        let score = self.score_from_length(lengths);
        let base = (1.0 - expected / scale) as f32;
        Explanation::from_shares(score, base, &shares)
    }

    /// Describes the splits of the tree that isolates the row first.
    fn decision_path(&self, row: &ObservedRow<'_>) -> Vec<String> {
        let values = row.block.encoded.row(row.row).to_vec();
        if values.len() != self.width {
            return Vec::new();
        }

        let lengths = self.trees.iter().map(|tree| (tree.path(&values, |_| ()), tree));
        let Some((_, tree)) = lengths.min_by(|(a, _), (b, _)| a.total_cmp(b)) else {
            return Vec::new();
        };

        let mut population = format!("{} benign events", self.sample);
        let mut lines = Vec::new();
        tree.path(&values, |PathStep { column, threshold, right, to, .. }| {
            let side = row.format_split(column, threshold, right);
            let rows = tree.rows_below(to);
            lines.push(format!("{side}: also true of {rows} of {population}"));
            population = format!("these {rows}");
        });
        lines
    }

    fn encode(&self) -> Result<Vec<u8>, Error> {
        let stored = StoredForest {
            width: self.width as u32,
            sample: self.sample as u32,
            trees: self.trees.iter().map(Tree::to_stored).collect(),
        };
        Ok(codec::encode(FORMAT, &stored)?)
    }
}

#[cfg(test)]
mod tests;
