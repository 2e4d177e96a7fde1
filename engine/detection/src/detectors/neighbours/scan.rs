//! Exact nearest-neighbour search with a quantized prefilter that rules out nearly all points.
//!
//! Each value is quantized to one of 256 cells in its column, and each point's total rounding error
//! is stored. CPUs sum dozens of byte differences per instruction. Such a sum overestimates by at
//! most the rounding errors of the row and the point, which gives a lower bound on the distance.
//! The remaining points are compared exactly, so the prefilter never changes the result.

use super::{MAX_NEIGHBOUR_COLUMNS, NEIGHBOUR_POINTS};

mod sums;
use sums::{GroupChunk, GroupSums, SadKernel, Sums, lane_position};

/// Number of columns summed at a time. Their bytes form one word.
const CHUNK_WIDTH: usize = 8;

const MAX_CHUNKS: usize = MAX_NEIGHBOUR_COLUMNS / CHUNK_WIDTH;

/// Number of points prefiltered at a time. Their sums fit in registers, with a few to spare.
const LANES: usize = 32;

const MAX_GROUPS: usize = NEIGHBOUR_POINTS.div_ceil(LANES);

/// The byte that represents a column's median.
const MEDIAN_BYTE: f32 = 128.0;

/// Fraction of values, by distance from their column's median, that fall within the quantized
/// range. The rest saturate, because a few outliers would otherwise widen every cell.
const QUANTIZED_FRACTION: f64 = 0.999;

/// Slack in the bound for floating-point error in cell positions and in sums of up to
/// [`MAX_NEIGHBOUR_COLUMNS`] terms. It is ten times the worst case.
const SLACK: f32 = 1e-4;

/// The sample points, in exact and quantized form.
#[derive(Debug)]
pub(super) struct PointIndex {
    columns: Vec<ColumnRange>,
    /// Width of a quantization cell.
    cell: f32,
    /// `points x column chunks`, zero-padded.
    exact: Vec<[f32; CHUNK_WIDTH]>,
    /// `groups x chunks of non-constant columns`.
    quantized: Vec<GroupChunk>,
    /// Rounding error of each point in a group, in cells, rounded up. Unused lanes hold `i16::MIN`,
    /// which makes them maximally distant.
    rounding_error: Vec<Sums>,
    kernel: SadKernel,
}

/// The range of the points in one column.
#[derive(Clone, Copy, Debug)]
struct ColumnRange {
    min: f32,
    median: f32,
    max: f32,
    /// The column's byte index in a quantized row. A constant column shares the index of the next
    /// column, which overwrites it.
    byte: usize,
}

/// A row clamped to the range of the points and quantized to bytes.
#[derive(Debug)]
struct QuantizedRow {
    words: [u64; MAX_CHUNKS],
    /// Distance removed by clamping. It adds to the distance to every point.
    clamp_distance: f32,
    /// Total rounding error, in cells.
    rounding_error: f32,
}

/// A point and its distance from a row.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Neighbour {
    pub distance: f32,
    pub point: u32,
}

/// Placeholder for an unfilled result. Models have at least `K` points.
const NO_NEIGHBOUR: Neighbour = Neighbour { distance: f32::INFINITY, point: u32::MAX };

impl PointIndex {
    pub(super) fn new(values: &[f32], width: usize) -> Self {
        let mut differing = 0;
        let mut columns: Vec<ColumnRange> =
            (0..width).map(|c| ColumnRange::from_values(values, width, c)).collect();
        for column in &mut columns {
            column.byte = differing;
            differing += usize::from(column.min < column.max);
        }
        let mut deviations: Vec<f32> = values
            .chunks_exact(width)
            .flat_map(|point| point.iter().zip(&columns).map(|(v, c)| (v - c.median).abs()))
            .collect();
        deviations.sort_unstable_by(f32::total_cmp);
        let last_quantized = (deviations.len() as f64 * QUANTIZED_FRACTION) as usize;
        let reach = deviations.get(last_quantized).copied().unwrap_or(0.0);
        let (count, chunks) = (values.len() / width, differing.div_ceil(CHUNK_WIDTH).max(1));
        let groups = count.div_ceil(LANES);
        let mut points = Self {
            columns,
            cell: (reach / MEDIAN_BYTE).max(1e-6),
            exact: Vec::with_capacity(count * width.div_ceil(CHUNK_WIDTH)),
            quantized: vec![GroupChunk::default(); groups * chunks],
            rounding_error: vec![[i16::MIN; LANES]; groups],
            kernel: sums::select_kernel(),
        };
        for (at, point) in values.chunks_exact(width).enumerate() {
            points.exact.extend(&to_chunks(point)[..width.div_ceil(CHUNK_WIDTH)]);
            let (group, (register, word)) = (at / LANES, lane_position(at % LANES));
            let quantized = points.quantize(point);
            points.rounding_error[group][at % LANES] = quantized.rounding_error.ceil() as i16;
            let words =
                points.quantized[group * chunks..][..chunks].iter_mut().zip(quantized.words);
            words.for_each(|(chunk, bytes)| chunk[register][word] = bytes);
        }
        points
    }

    fn quantize(&self, row: &[f32]) -> QuantizedRow {
        let mut bytes = [[0; CHUNK_WIDTH]; MAX_CHUNKS];
        let (scale, mut clamp_distance, mut rounding_error) = (1.0 / self.cell, 0.0, 0.0);
        for (&v, c) in row.iter().zip(&self.columns) {
            let inside = v.clamp(c.min, c.max);
            clamp_distance += (v - inside).abs();
            let position =
                ((inside - c.median) * scale + MEDIAN_BYTE).clamp(0.0, f32::from(u8::MAX));
            let byte = (position + 0.5) as u8;
            rounding_error += (position - f32::from(byte)).abs();
            bytes.as_flattened_mut()[c.byte] = byte;
        }
        QuantizedRow { words: bytes.map(u64::from_le_bytes), clamp_distance, rounding_error }
    }

    /// Returns the sum of byte differences at or above which no point is nearer than `limit`.
    fn prune_threshold(&self, limit: f32, row: &QuantizedRow) -> i16 {
        let left = limit * (1.0 + SLACK) - row.clamp_distance * (1.0 - SLACK);
        let lost = row.rounding_error + self.columns.len() as f32 * SLACK;
        ((left / self.cell + lost) as i16).saturating_add(1)
    }

    /// Returns the `K` nearest points, nearest first. Ties go to the lower index.
    pub(super) fn nearest<const K: usize>(&self, row: &[f32]) -> [Neighbour; K] {
        let quantized = self.quantize(row);
        let row = &to_chunks(row)[..self.columns.len().div_ceil(CHUNK_WIDTH)];
        let mut groups = [GroupSums::default(); MAX_GROUPS];
        let groups = &mut groups[..self.rounding_error.len()];
        (self.kernel)(&self.quantized, &quantized.words, &self.rounding_error, groups);
        // The farthest of any `K` candidates bounds the distance of the `K` nearest points.
        let distances = candidates::<K>(groups).into_iter().map(|point| self.distance(point, row));
        let limit = distances.fold(0.0, f32::max);
        let mut threshold = self.prune_threshold(limit, &quantized);
        let mut best = [NO_NEIGHBOUR; K];
        for (group, compared) in groups.iter().enumerate() {
            if compared.min >= threshold {
                continue;
            }
            for (lane, _) in compared.sums.iter().enumerate().filter(|(_, sum)| **sum < threshold) {
                let point = group * LANES + lane;
                let distance = self.distance(point, row);
                insert(&mut best, Neighbour { distance, point: point as u32 });
            }
            threshold = self.prune_threshold(limit.min(best[K - 1].distance), &quantized);
        }
        best
    }

    fn distance(&self, point: usize, row: &[[f32; CHUNK_WIDTH]]) -> f32 {
        // Use eight partial sums, so that every CPU adds in the same order.
        let mut sums = [0.0; CHUNK_WIDTH];
        for (point, row) in self.exact[point * row.len()..].iter().zip(row) {
            for i in 0..CHUNK_WIDTH {
                sums[i] += (row[i] - point[i]).abs();
            }
        }
        let [a, b, c, d, e, f, g, h] = sums;
        ((a + e) + (b + f)) + ((c + g) + (d + h))
    }

    /// Brute-force reference for [`Self::nearest`].
    #[cfg(test)]
    pub(super) fn nearest_brute_force<const K: usize>(&self, row: &[f32]) -> [Neighbour; K] {
        let row = &to_chunks(row)[..self.columns.len().div_ceil(CHUNK_WIDTH)];
        let mut best = [NO_NEIGHBOUR; K];
        for point in 0..self.exact.len() / row.len() {
            let distance = self.distance(point, row);
            insert(&mut best, Neighbour { distance, point: point as u32 });
        }
        best
    }
}

impl ColumnRange {
    fn from_values(values: &[f32], width: usize, column: usize) -> Self {
        let mut all: Vec<f32> = values.iter().skip(column).step_by(width).copied().collect();
        all.sort_unstable_by(f32::total_cmp);
        let at = |index: usize| all.get(index).copied().unwrap_or(0.0);
        let (min, max) = (at(0), at(all.len().saturating_sub(1)));
        Self { min, median: at(all.len() / 2), max, byte: 0 }
    }
}

/// Returns `K` points with small sums, taken from the groups with the smallest minimum.
fn candidates<const K: usize>(groups: &[GroupSums]) -> [usize; K] {
    let near = smallest::<K>(groups.iter().map(|group| group.min).enumerate());
    let points =
        near.into_iter().filter_map(|g| Some((g, groups.get(g)?))).flat_map(|(g, group)| {
            group.sums.iter().enumerate().map(move |(lane, &sum)| (g * LANES + lane, sum))
        });
    smallest(points)
}

/// Returns the indices of the `K` smallest numbers, padded with `usize::MAX`.
fn smallest<const K: usize>(numbers: impl Iterator<Item = (usize, i16)>) -> [usize; K] {
    let mut best = [(usize::MAX, i16::MAX); K];
    for (index, number) in numbers {
        if number < best[K - 1].1 {
            let at = best.partition_point(|l| l.1 <= number);
            best[at..].rotate_right(1);
            best[at] = (index, number);
        }
    }
    best.map(|l| l.0)
}

/// Splits a row into zero-padded chunks of [`CHUNK_WIDTH`] columns.
fn to_chunks(row: &[f32]) -> [[f32; CHUNK_WIDTH]; MAX_CHUNKS] {
    let mut chunks = [[0.0; CHUNK_WIDTH]; MAX_CHUNKS];
    chunks.as_flattened_mut()[..row.len()].copy_from_slice(row);
    chunks
}

fn insert<const K: usize>(best: &mut [Neighbour; K], new: Neighbour) {
    let before = |a: &Neighbour, b: &Neighbour| {
        a.distance < b.distance || a.distance == b.distance && a.point < b.point
    };
    if !before(&new, &best[K - 1]) {
        return;
    }
    let at = best.partition_point(|b| before(b, &new));
    best[at..].rotate_right(1);
    best[at] = new;
}
