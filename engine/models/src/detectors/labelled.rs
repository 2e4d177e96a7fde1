//! Supervised detector: histogram-based gradient-boosted trees that score how closely a row
//! resembles the labelled attacks (Friedman, "Greedy function approximation", Annals of Statistics
//! 2001; leaf-wise growth after Ke et al., "LightGBM", NIPS 2017).
//!
//! This is the only detector that trains on attacks. It uses numeric features in their native units
//! and target-encodes categories by their attack rate. The score is the log-odds of an attack.
//! Training measures how well the labels generalize, and the ensemble weights the detector
//! accordingly. `grow` grows a single tree.
//!
//! With few attacks, extremely randomized trees (`random`) perform better. They use log-scaled
//! numeric features, encode categories by their rarity among benign rows, and score from 0 to 1.
//!
//! A block has its numbers in `raw`, and the hashes of categorical values in `categories`.

use crate::block::Block;
use crate::detector::{CatalogueEntry, Error, Explanation, Model, RowScore, Scorer, Trainer};
use crate::encoder::{ln_from_one, signed_log};
use crate::observed::ObservedRow;
use domain::entropy::Rng;
use domain::{DetectorKind, codec};
use formatting::{share, value};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

mod grow;
mod random;
use grow::{BinnedColumns, GradientSum, Node, Tree};

/// At this learning rate, held-out loss on the public tables plateaus with far fewer trees.
pub const LABELLED_TREES: usize = 200;

/// Shrinkage applied to each tree. Many small steps generalize better than a few large ones.
const LEARNING_RATE: f64 = 0.1;

/// Minimum number of rows in each class. With fewer, splits fit individual rows.
pub const MIN_LABELLED_ROWS: usize = 10;

/// Minimum number of attacks for boosting. Randomized trees performed better below this on the
/// public training tables, but they grow with every attack, and boosted trees do not.
pub const MIN_BOOSTED_ATTACKS: usize = 1_000;

/// Number of randomized trees, so that their mean moves in steps of under 1%.
const RANDOM_TREES: usize = 150;

/// Maximum number of columns. It bounds the artifact size and the cost per row.
pub const MAX_LABELLED_COLUMNS: usize = 512;

/// Pseudo-count that smooths a category's attack rate toward the global rate, so that a value seen
/// once does not leak its row's label.
const CATEGORY_PRIOR: f64 = 10.0;

/// Number of columns named in a decision path, by largest effect on the score.
const MAX_EXPLAINED_COLUMNS: usize = 6;

/// Artifact format versions for boosted and randomized trees.
const FORMAT: u8 = 1;
const RANDOM_FORMAT: u8 = 2;

const NAME: &str = "labelled";

pub const ENTRY: CatalogueEntry = CatalogueEntry {
    kind: DetectorKind::Labelled,
    summary: "supervised trees: similarity to the attacks labelled in training",
    format: RANDOM_FORMAT,
    train: Trainer::Labelled(|block, attack, options| {
        Ok(Arc::new(match attack.iter().filter(|is_attack| **is_attack).count() {
            ..MIN_BOOSTED_ATTACKS => Labelled::train_randomized(block, attack, options.seed)?,
            _ => Labelled::train(block, attack)?,
        }))
    }),
    decode: |bytes| Ok(Arc::new(Labelled::decode(bytes)?)),
};

/// A trained tree ensemble.
#[derive(Debug, Serialize, Deserialize)]
pub struct Labelled {
    /// Number of numeric columns. Categorical columns follow them.
    numeric: usize,
    /// For each categorical column, the encoding of each value, sorted by hash.
    kinds: Vec<Vec<(u64, f32)>>,
    /// The encoding of an unseen value.
    usual: f32,
    /// Log-odds before the first tree.
    start: f64,
    trees: Vec<Tree>,
    /// Whether the trees are randomized. Derived from the format version.
    #[serde(skip)]
    random: bool,
}

fn invalid(reason: &str) -> Error {
    Error::Invalid { detector: NAME, reason: reason.into() }
}

fn sigmoid(odds: f64) -> f64 {
    1.0 / (1.0 + (-odds).exp())
}

/// Counts the attacks, after checking the width and that each class has `needed` rows.
fn count_attacks(block: &Block, attack: &[bool], needed: usize) -> Result<usize, Error> {
    let attacks = attack.iter().filter(|is_attack| **is_attack).count();
    let got = attacks.min(block.len().saturating_sub(attacks));
    if attack.len() != block.len() || got < needed {
        return Err(Error::TooFewRows { detector: NAME, needed, got });
    }
    if !(1..=MAX_LABELLED_COLUMNS).contains(&block.schema.width()) {
        return Err(invalid("expected 1 to 512 feature columns"));
    }
    Ok(attacks)
}

impl Labelled {
    /// Trains boosted trees on rows labelled by `attack`. This is deterministic without a seed.
    pub fn train(block: &Block, attack: &[bool]) -> Result<Self, Error> {
        let attacks = count_attacks(block, attack, MIN_LABELLED_ROWS)?;
        let share = attacks as f64 / attack.len() as f64;
        let kinds = block.categories.columns().into_iter();
        let mut model = Self {
            numeric: block.schema.numeric.len(),
            kinds: kinds.map(|column| attack_rates(column.iter().zip(attack), share)).collect(),
            usual: share as f32,
            start: (share / (1.0 - share)).ln(),
            trees: Vec::with_capacity(LABELLED_TREES),
            random: false,
        };

        let binned = BinnedColumns::from_columns(&model.columns(block));
        let mut odds = vec![model.start; block.len()];
        let mut gradients = vec![GradientSum::default(); block.len()];
        for _ in 0..LABELLED_TREES {
            // The first and second derivatives of each row's log loss with respect to its log-odds.
            for (gradient, (&odds, &attack)) in gradients.iter_mut().zip(odds.iter().zip(attack)) {
                let probability = sigmoid(odds);
                *gradient = GradientSum {
                    gradient: probability - f64::from(u8::from(attack)),
                    hessian: (probability * (1.0 - probability)).max(1e-12),
                    rows: 1,
                };
            }

            let (tree, leaves) = grow::grow(&binned, &gradients, LEARNING_RATE);
            for (odds, &leaf) in odds.iter_mut().zip(&leaves) {
                *odds += f64::from(tree.nodes[usize::from(leaf)].value);
            }
            model.trees.push(tree);
        }
        Ok(model)
    }

    /// Trains randomized trees. The same rows and seed give the same trees.
    pub fn train_randomized(block: &Block, attack: &[bool], seed: u64) -> Result<Self, Error> {
        let attacks = count_attacks(block, attack, 1)?;
        let benign = (block.len() - attacks) as f64;
        // A category is encoded as −ln of its frequency among benign rows. The added counts keep
        // that finite for a value that no benign row has.
        let surprisal = |rows: usize| ln_from_one((benign + 1.0) / (rows as f64 + 0.5)) as f32;
        let kinds = block.categories.columns().into_iter().map(|column| {
            let mut values: Vec<u64> = column
                .iter()
                .zip(attack)
                .filter(|&(_, &is_attack)| !is_attack)
                .map(|(&hash, _)| hash)
                .collect();
            values.sort_unstable();
            values.chunk_by(|a, b| a == b).map(|same| (same[0], surprisal(same.len()))).collect()
        });

        let mut model = Self {
            numeric: block.schema.numeric.len(),
            kinds: kinds.collect(),
            usual: surprisal(0),
            start: 0.0,
            trees: Vec::new(),
            random: true,
        };

        let columns = model.columns(block);
        let rows = random::TrainingSet::new(&columns, attack);
        let mut rng = Rng::fork(seed, "labelled/random");
        model.trees = (0..RANDOM_TREES).map(|_| rows.grow(RANDOM_TREES, &mut rng)).collect();
        Ok(model)
    }

    /// Returns the tree inputs of all rows, in column-major order.
    fn columns(&self, block: &Block) -> Vec<Vec<f32>> {
        let mut values = vec![Vec::with_capacity(block.len()); self.width()];
        let mut row = Vec::new();
        for index in 0..block.len() {
            self.row(block, index, &mut row);
            for (column, &input) in values.iter_mut().zip(&row) {
                column.push(input);
            }
        }
        values
    }

    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let random = bytes.first() == Some(&RANDOM_FORMAT);
        let format = if random { RANDOM_FORMAT } else { FORMAT };
        let max_nodes = if random { random::MAX_NODES } else { grow::MAX_NODES };
        let model = Self { random, ..codec::decode(format, bytes)? };

        if !(1..=MAX_LABELLED_COLUMNS).contains(&model.width())
            || model.trees.len() > LABELLED_TREES
        {
            return Err(invalid("too many columns or trees"));
        }
        let shares = model.kinds.iter().flatten().map(|&(_, encoding)| encoding);
        if !shares.chain([model.usual]).all(f32::is_finite) || !model.start.is_finite() {
            return Err(invalid("a category rate is not finite"));
        }
        if !model.kinds.iter().all(|values| values.is_sorted_by(|(a, _), (b, _)| a < b)) {
            return Err(invalid("values are out of order"));
        }

        let is_valid = model.trees.iter().all(|tree| tree.is_valid(model.width(), max_nodes));
        if is_valid { Ok(model) } else { Err(invalid("a decision tree is corrupt")) }
    }

    fn width(&self) -> usize {
        self.numeric + self.kinds.len()
    }

    /// Writes the tree inputs of one row to `out`.
    fn row(&self, block: &Block, row: usize, out: &mut Vec<f32>) {
        out.clear();
        out.extend(block.raw.row(row));
        if self.random {
            for input in out.iter_mut() {
                *input = signed_log(*input) as f32;
            }
        }

        for (values, hash) in self.kinds.iter().zip(block.categories.row(row)) {
            let found = values.binary_search_by_key(hash, |&(hash, _)| hash);
            out.push(found.map(|index| values[index]).map_or(self.usual, |(_, encoding)| encoding));
        }
    }

    fn check_width(&self, block: &Block) -> Result<(), Error> {
        let expected = self.width();
        let got = block.raw.ncols() + block.categories.ncols();
        let fits = block.raw.ncols() == self.numeric && expected == got;
        if fits { Ok(()) } else { Err(Error::Width { expected, got }) }
    }

    fn score(&self, row: &[f32]) -> f32 {
        let sum: f64 = self.trees.iter().map(|tree| f64::from(tree.leaf(row).value)).sum();
        (self.start + sum) as f32
    }
}

/// Returns the smoothed attack rate of each value, sorted by value.
fn attack_rates<'a>(
    rows: impl Iterator<Item = (&'a u64, &'a bool)>,
    global_rate: f64,
) -> Vec<(u64, f32)> {
    let mut rows: Vec<(u64, bool)> = rows.map(|(&hash, &is_attack)| (hash, is_attack)).collect();
    rows.sort_unstable();

    let mut rates = Vec::new();
    for group in rows.chunk_by(|(a, _), (b, _)| a == b) {
        let (hash, _) = group[0];
        let attacks = group.iter().filter(|&&(_, is_attack)| is_attack).count() as f64;
        let rate = (attacks + CATEGORY_PRIOR * global_rate) / (group.len() as f64 + CATEGORY_PRIOR);
        rates.push((hash, rate as f32));
    }
    rates
}

/// Describes how a column changes the mean vote of the randomized trees.
fn describe_vote_shift(row: &ObservedRow<'_>, column: usize, change: f32) -> String {
    let name = row.name(column);
    let formatted = row.format_value(column);
    let observed = match row.category(column) {
        Some(_) => format!("seen in {formatted} of benign events"),
        None => format!("= {formatted}"),
    };

    let side = if change > 0.0 { "attack" } else { "benign" };
    let trees = share(f64::from(change.abs()));
    format!("{name} {observed}: suggests {side} (shifts the vote by {trees})")
}

/// Describes how a column changes the log-odds of the boosted trees, which see it as `input`.
fn describe_odds_shift(row: &ObservedRow<'_>, column: usize, change: f32, input: f32) -> String {
    let name = row.name(column);
    let observed = match row.category(column) {
        Some(_) => format!("with an attack rate of {} in labelled events", share(f64::from(input))),
        None => format!("= {}", row.format_value(column)),
    };

    let times = value(change.abs().exp());
    if change > 0.0 {
        format!("{name} {observed}: suggests attack (odds of attack × {times})")
    } else {
        format!("{name} {observed}: suggests benign (odds of attack ÷ {times})")
    }
}

impl Model for Labelled {
    fn kind(&self) -> DetectorKind {
        DetectorKind::Labelled
    }

    fn scorer(self: Arc<Self>) -> Box<dyn Scorer> {
        Box::new(LabelledScorer { model: self, row: Vec::new() })
    }

    /// Credits each split's change in expected log-odds to the split's column (after Saabas), so
    /// that the contributions sum to the score.
    fn explain(&self, block: &Block, row: usize) -> Explanation {
        if self.check_width(block).is_err() || row >= block.len() {
            return Explanation::default();
        }

        let mut values = Vec::new();
        self.row(block, row, &mut values);

        let mut shares = vec![0.0; self.width()];
        let mut base = self.start;
        for tree in &self.trees {
            let mut node: &Node = &tree.nodes[0];
            base += f64::from(node.value);
            while let Some(next) = tree.next(node, &values) {
                let change = next.value - node.value;
                shares[usize::from(node.column)] += f64::from(change);
                node = next;
            }
        }

        Explanation::from_shares(self.score(&values), base as f32, &shares)
    }

    /// Describes each column's effect on the odds, since no single split is informative.
    fn decision_path(&self, row: &ObservedRow<'_>) -> Vec<String> {
        let mut columns = self.explain(row.block, row.row).contributions;
        columns.sort_by(|(left_column, left), (right_column, right)| {
            right.abs().total_cmp(&left.abs()).then(left_column.cmp(right_column))
        });

        let mut values = Vec::new();
        self.row(row.block, row.row, &mut values);
        let lines = columns.iter().take(MAX_EXPLAINED_COLUMNS).map(|&(column, change)| {
            if self.random {
                describe_vote_shift(row, column, change)
            } else {
                describe_odds_shift(row, column, change, values[column])
            }
        });
        lines.collect()
    }

    fn encode(&self) -> Result<Vec<u8>, Error> {
        Ok(codec::encode(if self.random { RANDOM_FORMAT } else { FORMAT }, self)?)
    }
}

struct LabelledScorer {
    model: Arc<Labelled>,
    row: Vec<f32>,
}

impl Scorer for LabelledScorer {
    fn score(&mut self, block: &Block, out: &mut Vec<RowScore>) -> Result<(), Error> {
        out.clear();
        self.model.check_width(block)?;
        for row in 0..block.len() {
            self.model.row(block, row, &mut self.row);
            out.push(RowScore::Score(self.model.score(&self.row)));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests;
