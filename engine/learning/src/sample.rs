//! The training sample of a bundle: a bounded, evenly spaced subset of all rows, in event order.

use domain::{EntityId, EventClass, Timestamp};
use features::{ClassBlock, FeatureBatch};
use models::block::{Block, History, Token};
use ndarray::Array2;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Maximum rows per class. More did not improve the forest or the mixture model in the study, and
/// the sequence model still trains within seconds.
pub const CLASS_ROWS: usize = 32_768;

/// Rows of one class required for the first bundle, enough to estimate a threshold at one in a
/// thousand.
pub const FIRST_BUNDLE_ROWS: usize = 2_000;

/// The next bundle is due when the row count has grown by this factor.
const NEXT_BUNDLE_FACTOR: u64 = 4;

// The sampled rows of one class. `numeric` and `categories` are row-major matrices.
#[derive(Clone, Debug, Default)]
struct Rows {
    schema: Option<Arc<models::schema::Schema>>,
    numeric: Vec<f32>,
    categories: Vec<u64>,
    entity: Vec<EntityId>,
    token: Vec<Token>,
    history: Vec<History>,
    time: Vec<Timestamp>,
    seen: u64,
    /// Starts as 0, which counts as 1.
    stride: u64,
}

/// A sample of every `stride`-th row of each class. When it is full, every second row is dropped
/// and the stride doubles.
#[derive(Clone, Debug, Default)]
pub struct TrainingSample {
    classes: BTreeMap<EventClass, Rows>,
}

impl TrainingSample {
    /// Adds the rows of a batch whose index satisfies `keep`.
    pub fn add(&mut self, features: &FeatureBatch, keep: impl Fn(usize) -> bool) {
        for ClassBlock { class, block, positions } in &features.blocks {
            let rows = self.classes.entry(*class).or_default();
            for (row, &index) in positions.iter().enumerate() {
                if keep(index as usize) {
                    rows.add(block, row);
                }
            }
        }
    }

    /// Adds the row at `index` in the batch.
    pub fn add_row(&mut self, features: &FeatureBatch, index: u32) {
        for ClassBlock { class, block, positions } in &features.blocks {
            // Positions are sorted because a block's rows are in event order.
            if let Ok(row) = positions.binary_search(&index) {
                return self.classes.entry(*class).or_default().add(block, row);
            }
        }
    }

    /// Returns the number of rows seen in the largest class.
    pub fn max_seen(&self) -> u64 {
        self.classes.values().map(|rows| rows.seen).max().unwrap_or(0)
    }

    /// Returns the sample as blocks of raw features, without the scaled columns that models read.
    pub fn blocks(&self) -> BTreeMap<EventClass, Block> {
        self.classes.iter().filter_map(|(&class, rows)| Some((class, rows.block()?))).collect()
    }
}

impl Rows {
    fn add(&mut self, block: &Block, row: usize) {
        let stride = self.stride.max(1);
        let is_sampled = self.seen.is_multiple_of(stride);
        self.seen += 1;
        if !is_sampled {
            return;
        }

        self.schema.get_or_insert_with(|| Arc::clone(&block.schema));
        self.numeric.extend(block.raw.row(row));
        self.categories.extend(block.categories.row(row));
        self.entity.push(block.entity[row]);
        self.token.push(block.token[row]);
        self.history.push(block.history[row]);
        self.time.push(block.time[row]);

        if self.entity.len() >= CLASS_ROWS {
            self.thin(block.raw.ncols(), block.categories.ncols());
            self.stride = stride * 2;
        }
    }

    /// Drops every second row. The arguments are the widths of the two matrices.
    fn thin(&mut self, numeric: usize, categories: usize) {
        let rows = self.entity.len();
        keep_even(&mut self.numeric, rows, numeric);
        keep_even(&mut self.categories, rows, categories);
        keep_even(&mut self.entity, rows, 1);
        keep_even(&mut self.token, rows, 1);
        keep_even(&mut self.history, rows, 1);
        keep_even(&mut self.time, rows, 1);
    }

    fn block(&self) -> Option<Block> {
        let schema = Arc::clone(self.schema.as_ref()?);
        let rows = self.entity.len();
        let categories = self.categories.clone();
        Some(Block {
            raw: Array2::from_shape_vec((rows, schema.numeric.len()), self.numeric.clone()).ok()?,
            categories: Array2::from_shape_vec((rows, schema.categories.len()), categories).ok()?,
            encoded: Array2::zeros((rows, 0)),
            schema,
            entity: self.entity.clone(),
            token: self.token.clone(),
            history: self.history.clone(),
            time: self.time.clone(),
        })
    }
}

/// Retains rows 0, 2, 4, ... of a row-major matrix with `rows` rows and `width` columns.
fn keep_even<T: Copy>(values: &mut Vec<T>, rows: usize, width: usize) {
    let retained = rows.div_ceil(2);
    for row in 0..retained {
        values.copy_within(2 * row * width..(2 * row + 1) * width, row * width);
    }
    values.truncate(retained * width);
}

/// The schedule for training bundles as the sample grows.
#[derive(Clone, Debug, Default)]
pub struct TrainingPlan {
    /// The rows seen in the largest class at the last training, or 0 before the first.
    trained_at: u64,
}

impl TrainingPlan {
    /// Returns `true` once for each bundle that is due: when a class first reaches
    /// [`FIRST_BUNDLE_ROWS`], and whenever the largest class has grown fourfold, up to twice the
    /// sample capacity.
    ///
    /// A class that reaches enough rows only afterwards gets no models. Training each class as soon
    /// as it has enough rows flagged twenty hosts on a public capture of 100,000 records with no
    /// known attacks, whereas this schedule flagged none.
    pub fn take_due(&mut self, sample: &TrainingSample) -> bool {
        let due = self.rows_until_due(sample) == 0;
        if due {
            self.trained_at = sample.max_seen();
        }
        due
    }

    /// Returns the minimum number of further rows before a bundle is due, or `u64::MAX` for never.
    pub fn rows_until_due(&self, sample: &TrainingSample) -> u64 {
        match self.trained_at * NEXT_BUNDLE_FACTOR {
            0 => (FIRST_BUNDLE_ROWS as u64).saturating_sub(sample.max_seen()),
            next if next <= 2 * CLASS_ROWS as u64 => next.saturating_sub(sample.max_seen()),
            _ => u64::MAX,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use models::schemas;

    fn block(rows: usize, from: usize) -> Block {
        let schema = Arc::new(schemas::for_class(EventClass::Dns));
        Block {
            raw: Array2::from_shape_fn((rows, schema.numeric.len()), |(r, _)| (from + r) as f32),
            categories: Array2::zeros((rows, schema.categories.len())),
            encoded: Array2::zeros((rows, 0)),
            schema,
            entity: vec![EntityId(1); rows],
            token: vec![0; rows],
            history: vec![History::default(); rows],
            time: (0..rows).map(|r| Timestamp::from_micros((from + r) as i64)).collect(),
        }
    }

    #[test]
    fn full_sample_is_thinned_evenly() {
        let mut rows = Rows::default();
        let total = CLASS_ROWS * 3 + 17;
        let b = block(total, 0);
        for row in 0..total {
            rows.add(&b, row);
        }
        let retained = rows.block().unwrap();
        assert!(retained.len() < CLASS_ROWS && retained.len() >= CLASS_ROWS / 2);
        let step = rows.stride as f32;
        for (i, v) in retained.raw.column(0).iter().enumerate() {
            assert_eq!(*v, i as f32 * step);
        }
    }
}
