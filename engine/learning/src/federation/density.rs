//! The model that a region trains and shares: a mixture in which each component is a group of
//! similar rows, described by one coarse histogram per column. Whoever receives it draws synthetic
//! rows to train on, so no real row leaves the region.
//!
//! Histograms, unlike Gaussians, preserve the flags and small counts that most columns hold. Within
//! a component the columns are independent, so it does not record which values occurred together.

use crate::scoring::encoded;
use domain::entropy::Rng;
use domain::{EntityId, Timestamp};
use models::block::{Block, HISTORY_CARRY, History, Token};
use models::encoder::Encoder;
use models::schema::{FeatureGroup, Schema};
use ndarray::{Array1, Array2, Axis};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Minimum number of rows in a component.
pub const MIN_COMPONENT_ROWS: usize = 20;

/// Minimum number of the region's rows that must share a value for it to be included.
pub const MIN_VALUE_ROWS: u32 = 5;

/// Maximum number of components. It keeps a density well within one RPC frame.
const MAX_COMPONENTS: usize = 128;

/// Numbers are rounded to this many bits of mantissa: integers up to 16 stay exact, and other
/// values move by at most 6%.
const MANTISSA_BITS: u32 = 3;

/// A number is common if at least one row in this many has it.
const COMMON_VALUE_DIVISOR: u32 = 100;

/// Stands for the missing predecessor of an entity's first token.
const NO_TOKEN: u64 = u64::MAX;

/// Counts by value: the bits of a rounded number, the hash of a category, or a token.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Histogram(BTreeMap<u64, u32>);

impl FromIterator<u64> for Histogram {
    fn from_iter<I: IntoIterator<Item = u64>>(values: I) -> Self {
        let mut histogram = Self::default();
        for value in values {
            histogram.add(value);
        }
        histogram
    }
}

impl Histogram {
    fn add(&mut self, value: u64) {
        *self.0.entry(value).or_default() += 1;
    }

    /// Returns the count of a value, which must have been added.
    fn count(&self, value: u64) -> u32 {
        self.0[&value]
    }

    fn draw(&self, rng: &mut Rng) -> Option<u64> {
        let counts: Vec<u32> = self.0.values().copied().collect();
        self.0.keys().nth(draw_index(&counts, rng)?).copied()
    }
}

/// Returns an index with a probability proportional to its count.
fn draw_index(counts: &[u32], rng: &mut Rng) -> Option<usize> {
    let mut left = rng.unit() * counts.iter().copied().map(f64::from).sum::<f64>();
    counts.iter().position(|&count| {
        left -= f64::from(count);
        left < 0.0
    })
}

/// A region's density model of one event class. It has no entities and no times.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Density {
    schema: [u8; 32],
    /// The number of rows in each component.
    sizes: Vec<u32>,
    /// For each component, the histograms of the numbers, the categories and the token.
    components: Vec<Vec<Histogram>>,
    /// For each token, the tokens that precede it.
    predecessors: BTreeMap<Token, Histogram>,
}

impl Density {
    /// Groups similar rows and counts each group's values. Rare values are left out, because they
    /// could identify a single event.
    pub fn fit(block: &Block) -> Self {
        let columns = shared_values(block);
        let totals: Vec<Histogram> =
            columns.iter().map(|column| column.iter().copied().collect()).collect();
        let encoder = Encoder::fit(&block.schema, &block.raw, &block.categories);
        let groups = partition(&encoded(block, &encoder).encoded);

        let component = |rows: &Vec<usize>| {
            let histogram = |(values, total): (&Vec<u64>, &Histogram)| {
                let values = rows.iter().map(|&row| values[row]);
                values.filter(|&value| total.count(value) >= MIN_VALUE_ROWS).collect()
            };
            columns.iter().zip(&totals).map(histogram).collect()
        };

        Self {
            schema: block.schema.hash(),
            sizes: groups.iter().map(|rows| rows.len() as u32).collect(),
            components: groups.iter().map(component).collect(),
            predecessors: common_predecessors(block),
        }
    }

    /// Draws synthetic rows, and returns each one's component. Returns `None` if the density does
    /// not fit `schema`, which is checked here because it comes from another node.
    pub(super) fn draw(
        &self,
        schema: &Arc<Schema>,
        rows: usize,
        rng: &mut Rng,
    ) -> Option<(Block, Vec<usize>)> {
        let numeric = schema.numeric.len();
        let width = schema.width();
        let has_all_columns = self.components.iter().all(|columns| columns.len() == width + 1);
        if self.schema != schema.hash() || !has_all_columns {
            return None;
        }

        let origins: Vec<usize> =
            (0..rows).map(|_| draw_index(&self.sizes, rng)).collect::<Option<_>>()?;
        let mut values = Vec::with_capacity(rows * (width + 1));
        for &origin in &origins {
            // A column that had only rare values has none left, and counts as missing.
            let histograms = self.components.get(origin)?;
            values.extend(histograms.iter().map(|histogram| histogram.draw(rng).unwrap_or(0)));
        }

        let value = |row: usize, column: usize| values[row * (width + 1) + column];
        let number = |(row, column)| f32::from_bits(value(row, column) as u32);
        let raw = Array2::from_shape_fn((rows, numeric), number);
        let token: Vec<Token> =
            (0..rows).map(|row| to_token(value(row, width), schema)).collect::<Option<_>>()?;
        let history = token.iter().map(|&token| self.draw_history(token, schema, rng)).collect();
        let category = |(row, column)| value(row, numeric + column);

        let block = Block {
            schema: Arc::clone(schema),
            categories: Array2::from_shape_fn((rows, width - numeric), category),
            encoded: Array2::zeros((rows, 0)),
            entity: (0..rows).map(|_| EntityId(rng.next_u64())).collect(),
            time: vec![Timestamp::default(); rows],
            raw,
            token,
            history,
        };
        block.raw.iter().all(|number| number.is_finite()).then_some((block, origins))
    }

    /// Draws the tokens that lead up to `token`, by following the predecessors backwards.
    fn draw_history(&self, token: Token, schema: &Schema, rng: &mut Rng) -> History {
        let previous = |token: &Token| to_token(self.predecessors.get(token)?.draw(rng)?, schema);
        let chain = std::iter::successors(Some(token), previous);
        let newest_first: Vec<Token> = chain.skip(1).take(HISTORY_CARRY).collect();

        let mut history = History::default();
        for token in newest_first.into_iter().rev() {
            history.push(token);
        }
        history
    }
}

/// Returns `None` for `NO_TOKEN` or any other value out of range. A schema without tokens uses 0.
fn to_token(value: u64, schema: &Schema) -> Option<Token> {
    Token::try_from(value).ok().filter(|token| *token < schema.tokens.max(1))
}

/// Counts the predecessors of each token, without those that are too rare to leave the region.
fn common_predecessors(block: &Block) -> BTreeMap<Token, Histogram> {
    let mut predecessors: BTreeMap<Token, Histogram> = BTreeMap::new();
    for (token, history) in block.token.iter().zip(&block.history) {
        let previous = history.as_slice().last().map_or(NO_TOKEN, |&previous| previous.into());
        predecessors.entry(*token).or_default().add(previous);
    }

    predecessors.retain(|_, Histogram(counts)| {
        counts.retain(|_, count| *count >= MIN_VALUE_ROWS);
        !counts.is_empty()
    });
    predecessors
}

/// Returns the values of each column in the form in which they may leave the region.
fn shared_values(block: &Block) -> Vec<Vec<u64>> {
    let numbers = block.raw.columns().into_iter().map(|column| coarsen(&column.to_vec()));
    let categories = block.categories.columns().into_iter().zip(&block.schema.categories);
    let categories = categories.map(|(values, feature)| match feature.group {
        // Identities must not leave the region, even as hashes. 0 means missing.
        FeatureGroup::Identity => vec![0; block.len()],
        _ => values.to_vec(),
    });
    let tokens = block.token.iter().map(|&token| token.into()).collect();
    numbers.chain(categories).chain([tokens]).collect()
}

/// Replaces each number with one that stands for at least [`MIN_VALUE_ROWS`] rows. A common value
/// stays exact, since a detector would notice if a protocol's constant moved. Others are rounded,
/// and those that are still rare take the value of their nearest neighbour that is not.
fn coarsen(column: &[f32]) -> Vec<u64> {
    let exact: Histogram = column.iter().map(|number| number.to_bits().into()).collect();
    let common = MIN_VALUE_ROWS.max(column.len() as u32 / COMMON_VALUE_DIVISOR);
    let generalize = |number: &f32| {
        let bits = number.to_bits().into();
        if exact.count(bits) >= common { bits } else { round(*number) }
    };
    let mut values: Vec<u64> = column.iter().map(generalize).collect();

    let counts: Histogram = values.iter().copied().collect();
    let is_shared = |value: &u64| counts.count(*value) >= MIN_VALUE_ROWS;
    let shared: Vec<u64> = counts.0.keys().copied().filter(is_shared).collect();
    for value in values.iter_mut().filter(|value| !is_shared(value)) {
        // The difference between the bits of two numbers of one sign grows with their ratio.
        *value =
            shared.iter().copied().min_by_key(|other| other.abs_diff(*value)).unwrap_or(*value);
    }
    values
}

/// Returns the bits of a number after rounding it to [`MANTISSA_BITS`].
fn round(number: f32) -> u64 {
    let unit = 1u32 << (f32::MANTISSA_DIGITS - 1 - MANTISSA_BITS);
    // The largest numbers would round up to infinity.
    let bits = number.clamp(f32::MIN / 2.0, f32::MAX / 2.0).to_bits();
    ((bits + unit / 2) & !(unit - 1)).into()
}

/// Groups similar rows, by repeatedly making the split that removes the most variance.
fn partition(matrix: &Array2<f32>) -> Vec<Vec<usize>> {
    let with_split = |rows: Vec<usize>| Group { split: best_split(matrix, &rows), rows };
    let mut groups = vec![with_split((0..matrix.nrows()).collect())];
    while groups.len() < MAX_COMPONENTS {
        let best = groups
            .iter()
            .enumerate()
            .filter_map(|(at, group)| Some((at, group.split?)))
            .max_by(|(_, a), (_, b)| a.gain.total_cmp(&b.gain));
        let Some((at, split)) = best else { break };

        let rows = groups.swap_remove(at).rows.into_iter();
        let (below, above) = rows.partition(|&row| matrix[(row, split.column)] < split.threshold);
        groups.push(with_split(below));
        groups.push(with_split(above));
    }
    groups.into_iter().map(|group| group.rows).collect()
}

/// Similar rows, and the best way to split them.
struct Group {
    rows: Vec<usize>,
    split: Option<Split>,
}

#[derive(Clone, Copy)]
struct Split {
    column: usize,
    threshold: f32,
    /// The reduction of the sum of squares over all columns.
    gain: f64,
}

/// Returns the column and threshold that remove the most variance from `rows`, or `None` if no
/// split leaves [`MIN_COMPONENT_ROWS`] on both sides.
fn best_split(matrix: &Array2<f32>, rows: &[usize]) -> Option<Split> {
    let mut centred = matrix.select(Axis(0), rows);
    centred -= &centred.mean_axis(Axis(0))?;
    let count = rows.len();

    let mut best: Option<Split> = None;
    for column in 0..matrix.ncols() {
        let value = |at: usize| matrix[(rows[at], column)];
        let mut order: Vec<usize> = (0..count).collect();
        order.sort_by(|&a, &b| value(a).total_cmp(&value(b)));

        // The rows are centred, so the sum of one side determines the gain.
        let mut sum = Array1::<f32>::zeros(matrix.ncols());
        for left in 1..count {
            sum += &centred.row(order[left - 1]);
            let right = count - left;
            let threshold = value(order[left]);
            let separates = value(order[left - 1]) < threshold;
            if left.min(right) < MIN_COMPONENT_ROWS || !separates {
                continue;
            }

            let gain = f64::from(sum.dot(&sum)) * count as f64 / (left * right) as f64;
            if best.is_none_or(|best| gain.total_cmp(&best.gain).is_ge()) {
                best = Some(Split { column, threshold, gain });
            }
        }
    }
    best
}
