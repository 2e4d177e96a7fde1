//! Exact nearest-neighbour search with a quantized prefilter that rules out nearly all points.
//!
//! Each value is quantized to one of 256 cells in its column, and each point's total rounding error
//! is stored. CPUs sum dozens of byte differences per instruction. Such a sum overestimates by at
//! most the rounding errors of the row and the point, which gives a lower bound on the distance.
//! The remaining points are compared exactly, so the prefilter never changes the result.

use super::{NEIGHBOUR_COLUMNS, NEIGHBOUR_POINTS};

mod sums;
use sums::{Apart, Compared, Eight, Sums, place};

/// Number of columns summed at a time. Their bytes form one word.
const EIGHT: usize = 8;

/// Maximum number of column chunks in a row.
const EIGHTS: usize = NEIGHBOUR_COLUMNS / EIGHT;

/// Number of points prefiltered at a time. Their sums fit in registers, with a few to spare.
const LANES: usize = 32;

/// Maximum number of point groups.
const GROUPS: usize = NEIGHBOUR_POINTS.div_ceil(LANES);

/// The byte that represents a column's median.
const MIDDLE: f32 = 128.0;

/// Fraction of values, by distance from their column's median, that fall within the quantized
/// range. The rest saturate, because a few outliers would otherwise widen every cell.
const UNCUT: f64 = 0.999;

/// Slack in the bound for floating-point error in cell positions and in sums of up to
/// [`MAX_NEIGHBOUR_COLUMNS`] terms. It is ten times the worst case.
const SLACK: f32 = 1e-4;

/// The sample points, in exact and quantized form.
#[derive(Debug)]
pub(super) struct Points {
    columns: Vec<Column>,
    /// Width of a quantization cell.
    cell: f32,
    /// `points x column chunks`, zero-padded.
    exact: Vec<[f32; EIGHT]>,
    /// `groups x chunks of non-constant columns`.
    rough: Vec<Eight>,
    /// Rounding error of each point in a group, in cells, rounded up. Unused lanes hold `i16::MIN`,
    /// which makes them maximally distant.
    rounded: Vec<Sums>,
    apart: Apart,
}

/// The range of the points in one column.
#[derive(Clone, Copy, Debug)]
struct Column {
    least: f32,
    middle: f32,
    most: f32,
    /// The column's byte index in a quantized row. A constant column shares the index of the next
    /// column, which overwrites it.
    byte: usize,
}

/// A row clamped to the range of the points and quantized to bytes.
#[derive(Debug)]
struct Rough {
    words: [u64; EIGHTS],
    /// Distance removed by clamping. It adds to the distance to every point.
    moved: f32,
    /// Total rounding error, in cells.
    rounded: f32,
}

/// A point and its distance from a row.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Near {
    pub distance: f32,
    pub point: u32,
}

/// Placeholder for an unfilled result. Models have at least `K` points.
const NOWHERE: Near = Near { distance: f32::INFINITY, point: u32::MAX };

impl Points {
    /// Lays out `points x width` values.
    pub(super) fn new(values: &[f32], width: usize) -> Self {
        let mut differing = 0;
        let mut columns: Vec<Column> = (0..width).map(|c| Column::of(values, width, c)).collect();
        for column in &mut columns {
            column.byte = differing;
            differing += usize::from(column.least < column.most);
        }
        let mut away: Vec<f32> = values
            .chunks_exact(width)
            .flat_map(|point| point.iter().zip(&columns).map(|(v, c)| (v - c.middle).abs()))
            .collect();
        away.sort_unstable_by(f32::total_cmp);
        let reach = away.get((away.len() as f64 * UNCUT) as usize).copied().unwrap_or(0.0);
        let (count, eights) = (values.len() / width, differing.div_ceil(EIGHT).max(1));
        let groups = count.div_ceil(LANES);
        let mut points = Self {
            columns,
            cell: (reach / MIDDLE).max(1e-6),
            exact: Vec::with_capacity(count * width.div_ceil(EIGHT)),
            rough: vec![Eight::default(); groups * eights],
            rounded: vec![[i16::MIN; LANES]; groups],
            apart: sums::fastest(),
        };
        for (at, point) in values.chunks_exact(width).enumerate() {
            points.exact.extend(&eights_of(point)[..width.div_ceil(EIGHT)]);
            let (group, (register, word)) = (at / LANES, place(at % LANES));
            let rough = points.roughly(point);
            points.rounded[group][at % LANES] = rough.rounded.ceil() as i16;
            let words = points.rough[group * eights..][..eights].iter_mut().zip(rough.words);
            words.for_each(|(eight, bytes)| eight[register][word] = bytes);
        }
        points
    }

    /// Clamps and quantizes a row.
    fn roughly(&self, row: &[f32]) -> Rough {
        let mut bytes = [[0; EIGHT]; EIGHTS];
        let (scale, mut moved, mut rounded) = (1.0 / self.cell, 0.0, 0.0);
        for (&v, c) in row.iter().zip(&self.columns) {
            let inside = v.clamp(c.least, c.most);
            moved += (v - inside).abs();
            let place = ((inside - c.middle) * scale + MIDDLE).clamp(0.0, f32::from(u8::MAX));
            let byte = (place + 0.5) as u8;
            rounded += (place - f32::from(byte)).abs();
            bytes.as_flattened_mut()[c.byte] = byte;
        }
        Rough { words: bytes.map(u64::from_le_bytes), moved, rounded }
    }

    /// Returns the sum of byte differences at or above which no point is nearer than `limit`.
    fn enough(&self, limit: f32, row: &Rough) -> i16 {
        let left = limit * (1.0 + SLACK) - row.moved * (1.0 - SLACK);
        let lost = row.rounded + self.columns.len() as f32 * SLACK;
        ((left / self.cell + lost) as i16).saturating_add(1)
    }

    /// Returns the `K` nearest points, nearest first. Ties go to the lower index.
    pub(super) fn nearest<const K: usize>(&self, row: &[f32]) -> [Near; K] {
        let rough = self.roughly(row);
        let row = &eights_of(row)[..self.columns.len().div_ceil(EIGHT)];
        let mut groups = [Compared::default(); GROUPS];
        let groups = &mut groups[..self.rounded.len()];
        (self.apart)(&self.rough, &rough.words, &self.rounded, groups);
        // The farthest of any `K` candidates bounds the distance of the `K` nearest points.
        let limit = seemingly::<K>(groups)
            .into_iter()
            .fold(0.0, |most: f32, point| most.max(self.distance(point, row)));
        let mut enough = self.enough(limit, &rough);
        let mut best = [NOWHERE; K];
        for (group, compared) in groups.iter().enumerate() {
            if compared.least >= enough {
                continue;
            }
            for (lane, _) in compared.sums.iter().enumerate().filter(|(_, sum)| **sum < enough) {
                let point = group * LANES + lane;
                let distance = self.distance(point, row);
                insert(&mut best, Near { distance, point: point as u32 });
            }
            enough = self.enough(limit.min(best[K - 1].distance), &rough);
        }
        best
    }

    /// Returns the exact distance from `point` to `row`.
    fn distance(&self, point: usize, row: &[[f32; EIGHT]]) -> f32 {
        // Use eight partial sums, so that every CPU adds in the same order.
        let mut sums = [0.0; EIGHT];
        for (point, row) in self.exact[point * row.len()..].iter().zip(row) {
            for i in 0..EIGHT {
                sums[i] += (row[i] - point[i]).abs();
            }
        }
        let [a, b, c, d, e, f, g, h] = sums;
        ((a + e) + (b + f)) + ((c + g) + (d + h))
    }

    /// Brute-force reference for [`Self::nearest`].
    #[cfg(test)]
    pub(super) fn plainly<const K: usize>(&self, row: &[f32]) -> [Near; K] {
        let row = &eights_of(row)[..self.columns.len().div_ceil(EIGHT)];
        let mut best = [NOWHERE; K];
        for point in 0..self.exact.len() / row.len() {
            let distance = self.distance(point, row);
            insert(&mut best, Near { distance, point: point as u32 });
        }
        best
    }
}

impl Column {
    fn of(values: &[f32], width: usize, column: usize) -> Self {
        let mut all: Vec<f32> = values.iter().skip(column).step_by(width).copied().collect();
        all.sort_unstable_by(f32::total_cmp);
        let at = |place: usize| all.get(place).copied().unwrap_or(0.0);
        let (least, most) = (at(0), at(all.len().saturating_sub(1)));
        Self { least, middle: at(all.len() / 2), most, byte: 0 }
    }
}

/// Returns `K` points with small sums, taken from the groups with the smallest minimum.
fn seemingly<const K: usize>(groups: &[Compared]) -> [usize; K] {
    let near = smallest::<K>(groups.iter().map(|group| group.least).enumerate());
    let points =
        near.into_iter().filter_map(|g| Some((g, groups.get(g)?))).flat_map(|(g, group)| {
            group.sums.iter().enumerate().map(move |(lane, &sum)| (g * LANES + lane, sum))
        });
    smallest(points)
}

/// Returns the indices of the `K` smallest numbers, padded with `usize::MAX`.
fn smallest<const K: usize>(numbers: impl Iterator<Item = (usize, i16)>) -> [usize; K] {
    let mut least = [(usize::MAX, i16::MAX); K];
    for (which, number) in numbers {
        if number < least[K - 1].1 {
            let at = least.partition_point(|l| l.1 <= number);
            least[at..].rotate_right(1);
            least[at] = (which, number);
        }
    }
    least.map(|l| l.0)
}

/// Splits a row into zero-padded chunks of [`CHUNK_WIDTH`] columns.
fn eights_of(row: &[f32]) -> [[f32; EIGHT]; EIGHTS] {
    let mut eights = [[0.0; EIGHT]; EIGHTS];
    eights.as_flattened_mut()[..row.len()].copy_from_slice(row);
    eights
}

fn insert<const K: usize>(best: &mut [Near; K], new: Near) {
    let before = |a: &Near, b: &Near| {
        a.distance < b.distance || a.distance == b.distance && a.point < b.point
    };
    if !before(&new, &best[K - 1]) {
        return;
    }
    let at = best.partition_point(|b| before(b, &new));
    best[at..].rotate_right(1);
    best[at] = new;
}
