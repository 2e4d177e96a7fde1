//! Maps a detector's score to the probability that a benign event scores at least as high, and a
//! false positive budget to a threshold on that probability.
//!
//! A tail of 0 is ordinary, and 3 is one benign event in a thousand. Up to the 95th percentile of
//! the held-out benign scores, the probability is empirical. Above it, the excesses follow a
//! generalized Pareto distribution (Pickands 1975). The shape is estimated too, because an
//! exponential tail rates benign rows from the next day as one in 10^14. The caller chooses the
//! held-out scores and applies the threshold.
//!
//! The empirical part is a table of *knots*, pairs of a score and its tail. An *excess* is the
//! distance of a score above the last knot.

use crate::rank::RankIndex;
use serde::{Deserialize, Serialize};

mod budget;
mod feedback;
pub use budget::{Budget, DEFAULT_EVENTS_PER_DAY};

/// Minimum number of held-out scores. With fewer, less than three lie above the 95th percentile and
/// their mean excess is meaningless.
pub const MIN_CALIBRATION_ROWS: usize = 60;

/// Number of quantiles retained for the empirical part. Each step covers a thousandth of the rows,
/// far finer than any budget, and a lookup touches only a few cache lines.
pub const MAX_QUANTILES: usize = 1_024;

/// Maximum tail score. No sample supports less than one event in 10^100, and sums stay finite.
pub const MAX_TAIL: f32 = 100.0;

/// The quantile at which the parametric tail starts.
const EMPIRICAL_QUANTILE: f64 = 0.95;

/// An error from fitting a calibrator or parsing a budget.
#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum Error {
    #[error("calibration needs {MIN_CALIBRATION_ROWS} benign rows not used in training, got {0}")]
    TooFew(usize),
    #[error("cannot calibrate the model: it scores benign row {index} as {value}")]
    NotFinite { index: usize, value: f32 },
    #[error("invalid false positive budget `{text}`: {reason}; use 5/day, 10/million or 1%")]
    Budget { text: String, reason: &'static str },
}

/// Minimum number of excesses for estimating the shape. With fewer, the prior dominates.
const MIN_SHAPE_ROWS: usize = 20;

/// Typical shape of benign excesses on the evaluation data sets: between exponential (0) and
/// infinite variance (0.5).
const SHAPE_PRIOR: f64 = 0.25;

/// Above this shape the excesses barely have a mean, and no threshold would ever be reached.
const MAX_SHAPE: f64 = 0.8;

/// Below this shape the distribution is exponential to within `f64` precision.
const EXPONENTIAL_SHAPE: f64 = 1e-6;

/// Maps raw scores to tail scores.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "CalibratorParams", into = "CalibratorParams")]
pub struct Calibrator {
    params: CalibratorParams,
    /// The scores of the knots.
    index: RankIndex,
}

/// The serialized form of a calibrator.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct CalibratorParams {
    rows: u64,
    /// `(score, tail)` pairs in strictly ascending order. The last is the 95th percentile.
    knots: Vec<(f32, f32)>,
    /// Tail just above the last knot.
    beyond: f64,
    /// Scale of the excesses over the last knot, in score units.
    scale: f64,
    /// Shape of the excesses: 0 is exponential, and larger values are heavier-tailed.
    shape: f64,
}

impl From<Calibrator> for CalibratorParams {
    fn from(calibrator: Calibrator) -> Self {
        calibrator.params
    }
}

impl TryFrom<CalibratorParams> for Calibrator {
    type Error = &'static str;

    fn try_from(params: CalibratorParams) -> Result<Self, &'static str> {
        let finite = params
            .knots
            .iter()
            .all(|&(score, tail)| score.is_finite() && tail.is_finite() && tail >= 0.0);
        let ascending = params.knots.is_sorted_by(|(score, tail), (next_score, next_tail)| {
            score < next_score && tail <= next_tail
        });
        let last_tail = params.knots.last().map_or(f64::INFINITY, |&(_, tail)| f64::from(tail));

        if !finite || !ascending || params.knots.len() > 2 * MAX_QUANTILES {
            return Err("calibration knots are invalid or out of order");
        }
        if !(params.beyond.is_finite() && params.beyond >= last_tail) {
            return Err("calibration tail is not monotonic");
        }
        if !(params.scale.is_finite() && params.scale > 0.0) {
            return Err("calibration scale must be positive");
        }
        if !(0.0..=MAX_SHAPE).contains(&params.shape) {
            return Err("calibration shape is out of range");
        }

        Ok(Self::new(params))
    }
}

impl Calibrator {
    fn new(params: CalibratorParams) -> Self {
        Self { index: RankIndex::new(params.knots.iter().map(|&(score, _)| score)), params }
    }

    /// Fits a calibrator to the scores of held-out benign rows, in any order.
    pub fn fit(scores: &[f32]) -> Result<Self, Error> {
        if scores.len() < MIN_CALIBRATION_ROWS {
            return Err(Error::TooFew(scores.len()));
        }
        if let Some(index) = scores.iter().position(|score| !score.is_finite()) {
            return Err(Error::NotFinite { index, value: scores[index] });
        }

        // Normalize −0 to 0.
        let mut sorted: Vec<f32> = scores.iter().map(|&score| score + 0.0).collect();
        sorted.sort_unstable_by(f32::total_cmp);

        let rows = sorted.len();
        let last_knot = sorted[(rows as f64 * EMPIRICAL_QUANTILE).ceil() as usize - 1];
        let tail_start = sorted.partition_point(|&score| score <= last_knot);
        let excesses = rows - tail_start;
        let beyond = ((rows + 1) as f64 / excesses.max(1) as f64).log10();
        let (scale, shape) = fit_pareto(&sorted, tail_start, last_knot);

        let knots = select_knots(&sorted[..tail_start], rows);
        let params = CalibratorParams { rows: rows as u64, knots, beyond, scale, shape };
        Ok(Self::new(params))
    }

    pub fn rows(&self) -> u64 {
        self.params.rows
    }

    /// Returns −log10 of the probability that a benign event scores at least `score`. The result is
    /// monotonic and lies between 0 and [`MAX_TAIL`]. NaN maps to 0.
    #[inline]
    pub fn tail(&self, score: f32) -> f32 {
        self.tail_at_knot(self.index.count_below(score), score)
    }

    /// Replaces each score with its [`Self::tail`]. The lookups of many scores overlap.
    pub fn convert_to_tails(&self, scores: &mut [f32]) {
        let mut knots = vec![0; scores.len()];
        crate::simd::vectorized(
            #[inline(always)]
            || self.index.count_all_below(scores, &mut knots),
        );
        for (score, knot) in scores.iter_mut().zip(knots) {
            *score = self.tail_at_knot(knot as usize, *score);
        }
    }

    /// Returns the tail of `score`, given the index of the first knot that is not below it.
    #[inline]
    fn tail_at_knot(&self, knot: usize, score: f32) -> f32 {
        match self.params.knots.get(knot) {
            Some((_, tail)) => tail.min(MAX_TAIL),
            None => self.tail_beyond_knots(score),
        }
    }

    /// Extrapolates the tail with the generalized Pareto distribution.
    fn tail_beyond_knots(&self, score: f32) -> f32 {
        let knots = &self.params.knots;
        if score.is_nan() {
            return 0.0;
        }

        let last = knots.last().map_or(0.0, |&(score, _)| f64::from(score));
        let CalibratorParams { beyond, scale, shape, .. } = self.params;
        let excess = (f64::from(score) - last) / scale;
        let decades = if shape < EXPONENTIAL_SHAPE {
            excess * std::f64::consts::LOG10_E
        } else {
            (1.0 + shape * excess).log10() / shape
        };

        (beyond + decades).min(f64::from(MAX_TAIL)) as f32
    }

    /// Returns a score whose tail is at least `tail`: the lowest such knot up to the 95th
    /// percentile, and above it the lowest such `f32`.
    pub fn score_at(&self, tail: f32) -> f32 {
        let knots = &self.params.knots;
        let first_reaching = knots.partition_point(|&(_, knot_tail)| knot_tail < tail);
        if let Some(&(score, _)) = knots.get(first_reaching) {
            return score;
        }

        // This inverts `tail_beyond_knots`.
        let last = knots.last().map_or(0.0, |&(score, _)| score);
        let decades = (f64::from(tail.min(MAX_TAIL)) - self.params.beyond).max(0.0);
        let CalibratorParams { scale, shape, .. } = self.params;
        let excess = if shape < EXPONENTIAL_SHAPE {
            decades / std::f64::consts::LOG10_E
        } else {
            (10f64.powf(decades * shape) - 1.0) / shape
        };

        let score = f64::from(last) + excess * scale;
        (score.min(f64::from(f32::MAX)) as f32).max(last.next_up())
    }
}

/// Estimates the generalized Pareto scale and shape for the excesses of `sorted[above..]` over
/// `last`, using probability-weighted moments (Hosking and Wallis, "Parameter and quantile
/// estimation for the generalized Pareto distribution", Technometrics 1987). Benign scores are
/// heavier-tailed than an exponential, and the shape stops a few hundred rows from supporting a
/// one-in-a-billion claim.
fn fit_pareto(sorted: &[f32], above: usize, last: f32) -> (f64, f64) {
    let mean = mean_excess(sorted, above, last);
    let beyond = &sorted[above..];
    if beyond.len() < MIN_SHAPE_ROWS {
        // The distribution's mean is scale / (1 − shape).
        return (mean * (1.0 - SHAPE_PRIOR), SHAPE_PRIOR);
    }

    let count = beyond.len() as f64;
    let weighted = beyond.iter().enumerate().map(|(i, &score)| {
        // The paper's plotting position is (i − 0.35) / n, with i counted from 1.
        let rank = (i as f64 + 0.65) / count;
        (f64::from(score) - f64::from(last)) * (1.0 - rank)
    });
    let weighted_moment = weighted.sum::<f64>() / count;
    // The lower bound keeps the denominator positive.
    let estimate = 2.0 - mean / (mean - 2.0 * weighted_moment).max(mean * 1e-6);

    // Shrink the estimate toward the prior, because a few excesses barely constrain the shape.
    let shrunk =
        (estimate * count + SHAPE_PRIOR * MIN_SHAPE_ROWS as f64) / (count + MIN_SHAPE_ROWS as f64);
    let shape = shrunk.clamp(0.0, MAX_SHAPE);
    (mean * (1.0 - shape), shape)
}

/// Returns the mean excess of `sorted[above..]` over `last`, the 95th percentile. If no score
/// exceeds `last`, it assumes an exponential distribution, whose median and 95th percentile are ln
/// 10 mean excesses apart. If those are equal too, it returns a small fraction of `last`, because
/// the result must be positive.
fn mean_excess(sorted: &[f32], above: usize, last: f32) -> f64 {
    let last = f64::from(last);
    let beyond = &sorted[above..];
    let sum: f64 = beyond.iter().map(|&score| f64::from(score) - last).sum();
    let body = (last - f64::from(sorted[sorted.len() / 2])) / std::f64::consts::LN_10;
    let floor = last.abs().max(1e-3) * 1e-4;

    if beyond.is_empty() { body.max(floor) } else { (sum / beyond.len() as f64).max(1e-30) }
}

/// Selects about [`MAX_QUANTILES`] distinct scores at most from `body`, each with its tail among
/// `rows` scores, from p = (#{≥ s} + 1)/(rows + 1). A score is dropped only if the next retained
/// score is within a thousandth of the rows, so heavily tied values are always retained.
fn select_knots(body: &[f32], rows: usize) -> Vec<(f32, f32)> {
    let step = rows.div_ceil(MAX_QUANTILES);
    let keeps_all = body.chunk_by(|a, b| a == b).count() <= MAX_QUANTILES;

    // Walk down from the highest score, which is always retained. `start` is the index of the first
    // of the current equal scores, and `retained_start` that of the last retained score.
    let mut retained: Vec<(f32, f32)> = Vec::new();
    let mut start = body.len();
    let mut retained_start = None;
    for ties in body.chunk_by(|a, b| a == b).rev() {
        start -= ties.len();
        if keeps_all || retained_start.is_none_or(|next| next - start >= step) {
            let probability = (rows - start + 1) as f64 / (rows + 1) as f64;
            // Adding 0 turns −0 into 0.
            retained.push((ties[0], -probability.log10() as f32 + 0.0));
            retained_start = Some(start);
        }
    }

    retained.reverse();
    retained
}

#[cfg(test)]
mod tests;
