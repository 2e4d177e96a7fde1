//! Nearest-neighbour detector: the mean Manhattan distance from a row to its three nearest
//! neighbours in a seeded sample of benign rows (after Ramaswamy, Rastogi and Shim, "Efficient
//! algorithms for mining outliers from large data sets", SIGMOD 2000).
//!
//! Each row is compared with the whole sample. The scan is vectorized and uses a coarse prefilter
//! (`scan`) that never changes the result. A spatial index would be slower at twenty columns.
//! Hosts repeat themselves, so a scorer also remembers the scores of recent rows.
//!
//! The rows of the benign sample are called *points*.

use crate::block::Block;
use crate::detector::{
    CatalogueEntry, Error, Explanation, Model, RowScore, Scorer, TrainOptions, Trainer,
};
use crate::observed::ObservedRow;
use domain::entropy::{Rng, mix64};
use domain::{DetectorKind, codec};
use formatting::value;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

mod scan;
use scan::{Neighbour, PointIndex};

/// Size of the benign sample: the most that keeps scoring a 40-column row within 5 µs.
pub const NEIGHBOUR_POINTS: usize = 3_000;

/// Number of nearest neighbours that are averaged.
pub const NEAREST: usize = 3;

/// Number of columns named when describing the difference from a neighbour.
const MAX_EXPLAINED_COLUMNS: usize = 3;

/// Minimum number of training rows. With fewer, three neighbours do not estimate density.
pub const MIN_NEIGHBOUR_ROWS: usize = 64;

/// Maximum number of columns. It bounds the artifact size and the cost per row.
pub const MAX_NEIGHBOUR_COLUMNS: usize = 128;

/// Points used for the baseline distances: enough for a mean, few enough for fast training.
const BASELINE_POINTS: usize = 256;

/// Rows whose scores a scorer remembers. Those of process starts take 200 kB.
const CACHED_ROWS: usize = 4_096;

/// Artifact format version. It also fixes the summation order of distances, so stored models
/// reproduce their scores bit for bit. Version 2 uses eight partial sums.
const FORMAT: u8 = 2;

const NAME: &str = "neighbours";

pub const ENTRY: CatalogueEntry = CatalogueEntry {
    kind: DetectorKind::Neighbours,
    summary: "nearest neighbours: distance to the three closest events in a benign sample",
    format: FORMAT,
    train: Trainer::Benign(|block, options| Ok(Arc::new(Neighbours::train(block, options)?))),
    decode: |bytes| Ok(Arc::new(Neighbours::decode(bytes)?)),
};

/// A sample of benign rows with its baseline distances.
#[derive(Debug)]
pub struct Neighbours {
    stored: StoredNeighbours,
    points: PointIndex,
}

#[derive(Debug, Serialize, Deserialize)]
struct StoredNeighbours {
    width: u32,
    /// Training row index of each point, ascending.
    rows: Vec<u32>,
    /// `points x width`.
    values: Vec<f32>,
    /// Mean per-column distance between benign rows and their nearest neighbours.
    typical: Vec<f32>,
}

fn invalid(reason: impl Into<String>) -> Error {
    Error::Invalid { detector: NAME, reason: reason.into() }
}

impl Neighbours {
    /// Draws up to [`NEIGHBOUR_POINTS`] rows without replacement.
    pub fn train(block: &Block, options: &TrainOptions) -> Result<Self, Error> {
        let count = block.encoded.nrows();
        Error::check_rows(NAME, MIN_NEIGHBOUR_ROWS, count)?;

        let width = block.encoded.ncols();
        let mut order: Vec<u32> = (0..count as u32).collect();
        let sample_size = count.min(NEIGHBOUR_POINTS);
        let mut rng = Rng::fork(options.seed, NAME);
        // A partial Fisher–Yates shuffle samples without replacement.
        for i in 0..sample_size {
            order.swap(i, i + rng.below(count - i));
        }
        order.truncate(sample_size);
        order.sort_unstable();

        let values =
            order.iter().flat_map(|&row| block.encoded.row(row as usize).to_vec()).collect();
        let typical = vec![0.0; width];
        let mut model =
            Self::load(StoredNeighbours { width: width as u32, rows: order, values, typical })?;
        model.stored.typical = model.baseline_distances();
        Ok(model)
    }

    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        Self::load(codec::decode(FORMAT, bytes)?)
    }

    fn load(stored: StoredNeighbours) -> Result<Self, Error> {
        let width = stored.width as usize;
        if !(1..=MAX_NEIGHBOUR_COLUMNS).contains(&width) || stored.typical.len() != width {
            return Err(invalid(format!(
                "expected 1 to {MAX_NEIGHBOUR_COLUMNS} columns, got {width}"
            )));
        }

        let count = stored.rows.len();
        if !(NEAREST + 1..=NEIGHBOUR_POINTS).contains(&count)
            || stored.values.len() != count * width
        {
            return Err(invalid(format!("invalid sample of {count} points")));
        }
        if !stored.rows.is_sorted_by(|a, b| a < b) {
            return Err(invalid("points are out of order"));
        }
        if !stored.values.iter().chain(&stored.typical).all(|value| value.is_finite()) {
            return Err(invalid("a value is not finite"));
        }

        let points = PointIndex::new(&stored.values, width);
        Ok(Self { stored, points })
    }

    /// Returns the mean per-column distance between points and their nearest neighbours.
    fn baseline_distances(&self) -> Vec<f32> {
        let width = self.stored.width as usize;
        let count = self.stored.rows.len();
        let step = count.div_ceil(BASELINE_POINTS);
        let mut sums = vec![0.0f64; width];
        let mut pairs = 0;

        for own in (0..count).step_by(step) {
            let row = self.point(own);
            // Fetch one extra neighbour, because the point matches itself (or a duplicate) first.
            let nearest = self.points.nearest::<{ NEAREST + 1 }>(row);
            // If duplicates have displaced the point itself, the farthest neighbour is left out.
            let own_rank = nearest
                .iter()
                .position(|neighbour| neighbour.point as usize == own)
                .unwrap_or(NEAREST);
            for (_, neighbour) in nearest.iter().enumerate().filter(|(rank, _)| *rank != own_rank) {
                let point = self.point(neighbour.point as usize);
                for (sum, (a, b)) in sums.iter_mut().zip(row.iter().zip(point)) {
                    *sum += f64::from((a - b).abs());
                }
            }
            pairs += NEAREST;
        }

        sums.iter().map(|sum| (sum / pairs as f64) as f32).collect()
    }

    fn point(&self, index: usize) -> &[f32] {
        let width = self.stored.width as usize;
        &self.stored.values[index * width..(index + 1) * width]
    }
}

/// A scorer with a direct-mapped cache of recent rows.
struct CachingScorer {
    model: Arc<Neighbours>,
    /// Each slot holds a row followed by its score. NaN marks it as empty, as it equals no row.
    cache: Vec<f32>,
}

impl Scorer for CachingScorer {
    fn score(&mut self, block: &Block, out: &mut Vec<RowScore>) -> Result<(), Error> {
        out.clear();
        let width = self.model.stored.width as usize;
        Error::check_width(width, block.encoded.ncols())?;

        self.cache.resize(CACHED_ROWS * (width + 1), f32::NAN);
        let encoded = block.encoded.as_standard_layout();
        // A matrix in standard layout always has a slice.
        for row in encoded.as_slice().unwrap_or(&[]).chunks_exact(width) {
            let hash = row.iter().fold(0, |hash, value| mix64(hash ^ u64::from(value.to_bits())));
            let slot = &mut self.cache[hash as usize % CACHED_ROWS * (width + 1)..][..=width];
            if slot[..width] != *row {
                slot[..width].copy_from_slice(row);
                slot[width] = mean_distance(&self.model.points.nearest::<NEAREST>(row));
            }
            out.push(RowScore::Score(slot[width]));
        }
        Ok(())
    }
}

fn mean_distance(nearest: &[Neighbour; NEAREST]) -> f32 {
    nearest.iter().map(|neighbour| neighbour.distance).sum::<f32>() / NEAREST as f32
}

impl Model for Neighbours {
    fn kind(&self) -> DetectorKind {
        DetectorKind::Neighbours
    }

    fn scorer(self: Arc<Self>) -> Box<dyn Scorer> {
        Box::new(CachingScorer { model: self, cache: Vec::new() })
    }

    /// A column contributes its share of the distance in excess of the benign baseline.
    fn explain(&self, block: &Block, row: usize) -> Explanation {
        let width = self.stored.width as usize;
        let values = block.encoded.outer_iter().nth(row).filter(|row| row.len() == width);
        let Some(values) = values.map(|row| row.to_vec()) else { return Explanation::default() };

        let nearest = self.points.nearest::<NEAREST>(&values);
        let mut shares: Vec<f64> =
            self.stored.typical.iter().map(|&typical| -f64::from(typical)).collect();
        let base: f64 = -shares.iter().sum::<f64>();
        for neighbour in &nearest {
            let point = self.point(neighbour.point as usize);
            for (share, (benign, value)) in shares.iter_mut().zip(point.iter().zip(&values)) {
                *share += f64::from((benign - value).abs()) / NEAREST as f64;
            }
        }

        Explanation::from_shares(mean_distance(&nearest), base as f32, &shares)
    }

    /// Describes the distance to the nearest benign rows and the main differences from each.
    fn decision_path(&self, row: &ObservedRow<'_>) -> Vec<String> {
        let values = row.block.encoded.row(row.row).to_vec();
        if values.len() != self.stored.width as usize {
            return Vec::new();
        }

        let nearest = self.points.nearest::<NEAREST>(&values);
        let usual: f32 = self.stored.typical.iter().sum();
        let summary = (usual > 0.0).then(|| {
            let times = value(mean_distance(&nearest) / usual);
            format!("distance to the nearest benign events: {times} times the typical distance")
        });

        let describe = |neighbour: &Neighbour| {
            describe_neighbour(row, &values, self.point(neighbour.point as usize))
        };
        summary.into_iter().chain(nearest.iter().map(describe)).collect()
    }

    fn encode(&self) -> Result<Vec<u8>, Error> {
        Ok(codec::encode(FORMAT, &self.stored)?)
    }
}

/// Describes a neighbour by the columns in which it differs most from the row.
fn describe_neighbour(row: &ObservedRow<'_>, values: &[f32], point: &[f32]) -> String {
    let gap = |column: usize| (values[column] - point[column]).abs();
    let mut order: Vec<usize> = (0..values.len()).filter(|&column| gap(column) > 0.0).collect();
    order.sort_by(|&a, &b| gap(b).total_cmp(&gap(a)).then(a.cmp(&b)));
    order.truncate(MAX_EXPLAINED_COLUMNS);

    let differences: Vec<_> =
        order.iter().map(|&column| row.format_comparison(column, point[column])).collect();
    if differences.is_empty() {
        "identical to a benign event in all compared features".to_owned()
    } else {
        format!("similar benign event: {}", differences.join(", "))
    }
}

#[cfg(test)]
mod tests;
