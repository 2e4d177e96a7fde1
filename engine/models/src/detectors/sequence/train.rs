//! Training on segments of entity token sequences, using Adam (Kingma and Ba 2015) with linear
//! decay, gradient clipping and a work budget. The same rows and seed give bit-identical weights.
//!
//! The gradient is computed in `gradient`, and the parent module builds the model from the weights.
//!
//! The network is an LSTM with `HIDDEN` units. Its output layer groups the classes in SIMD blocks
//! of `LANES`, which `blocks` counts. These are unrelated to a block of rows.

use super::Vocabulary;
use super::gradient::Gradient;
use super::lstm::{Cell, GATES, HIDDEN, LANES, PADDING_BIAS, Weights, blocks};
use crate::block::{Block, HISTORY_TOKENS, Token};
use domain::entropy::Rng;

/// Number of epochs if the work budget allows. More did not help on log sessions.
const EPOCHS: usize = 5;

/// Multiply-add budget of one training run: about three seconds on one core, so that a node can
/// train while it detects. Ten epochs of 20,000 tokens over 256 classes use a third of it.
const WORK_BUDGET: usize = 9_000_000_000;

const MAX_BATCH: usize = 64;

/// Target number of updates. Adam needs several hundred, so small data sets get smaller batches and
/// then more epochs.
const TARGET_UPDATES: usize = 400;

/// Maximum number of epochs for a small data set. More would overfit.
const MAX_EPOCHS: usize = 40;

const MIN_BATCH: usize = 8;

/// Initial learning rate. It decays linearly to 0.
const LEARNING_RATE: f32 = 1e-2;

/// Maximum gradient norm per batch.
const MAX_GRADIENT_NORM: f64 = 1.0;

/// Fraction of inputs replaced by the unknown token, so that its embedding gets trained.
const UNKNOWN_SHARE: f64 = 0.01;

/// A run of consecutive tokens from one entity.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Segment {
    /// At most a full history plus the row's own token.
    pub tokens: Vec<Token>,
    /// Bit `i` is set if token `i` is a training target. The other tokens are only context.
    pub target_mask: u64,
}

impl Segment {
    pub(super) fn is_target(&self, position: usize) -> bool {
        self.target_mask >> position & 1 == 1
    }
}

const _: () = assert!(HISTORY_TOKENS < 64, "a segment's positions must fit into 64 bits");

/// Splits the rows into segments. A row extends its entity's segment if its history starts with
/// that segment. Otherwise the history was truncated or rows are missing, and the row starts a new
/// segment with its history as context.
pub fn segments(block: &Block) -> Vec<Segment> {
    let mut order: Vec<usize> = (0..block.len()).collect();
    order.sort_by_key(|&row| block.entity[row]);

    let mut segments: Vec<Segment> = Vec::new();
    let mut entity = None;
    for row in order {
        let history = block.history[row].as_slice();
        match segments.last_mut() {
            Some(last)
                if entity == Some(block.entity[row]) && history.starts_with(&last.tokens) =>
            {
                last.tokens.extend_from_slice(&history[last.tokens.len()..]);
            }
            _ => segments.push(Segment { tokens: history.to_vec(), target_mask: 0 }),
        }

        entity = Some(block.entity[row]);
        if let Some(last) = segments.last_mut() {
            last.target_mask |= 1 << last.tokens.len();
            last.tokens.push(block.token[row]);
        }
    }
    segments
}

/// Returns the multiply-adds of one token's forward and backward pass.
fn work_per_token(classes: usize) -> usize {
    // The forward pass has two matrix products, and the backward pass costs twice as much.
    3 * (HIDDEN * GATES + HIDDEN * LANES * blocks(classes))
}

/// A training schedule that fits the work budget.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TrainingPlan {
    pub epochs: usize,
    pub batch: usize,
    /// Number of shuffled segments that fit the budget.
    pub segment_count: usize,
}

/// Plans training on `segments` within the work budget.
pub fn plan(segments: &[Segment], classes: usize) -> TrainingPlan {
    let budget = WORK_BUDGET / work_per_token(classes);
    let mut tokens = 0;
    let fits = |segment: &&Segment| {
        tokens += segment.tokens.len();
        tokens <= budget
    };
    let segment_count = segments.iter().take_while(fits).count();

    let target_epochs =
        (TARGET_UPDATES * MIN_BATCH / segment_count.max(1)).clamp(EPOCHS, MAX_EPOCHS);
    let epochs = (budget / tokens.max(1)).clamp(1, target_epochs);
    let batch = (segment_count * epochs / TARGET_UPDATES).clamp(MIN_BATCH, MAX_BATCH);
    TrainingPlan { epochs, batch, segment_count }
}

/// Returns the initial weights: uniform by fan-in, with an open forget gate. Output biases are the
/// log token frequencies, so training starts from the unigram model.
fn initial_weights(vocabulary: &Vocabulary, segments: &[Segment], rng: &mut Rng) -> Weights {
    let classes = vocabulary.classes();
    let mut weights = Weights::zeros(classes);
    let bound = 1.0 / (HIDDEN as f64).sqrt();

    for weight in weights.embed.as_flattened_mut() {
        *weight = (0.5 * rng.normal()) as f32;
    }
    for part in [&mut weights.input, &mut weights.recur] {
        for weight in part.as_flattened_mut() {
            *weight = rng.range(-bound, bound) as f32;
        }
    }
    // The gates are stored in the order input, forget, candidate and output.
    weights.bias[0][HIDDEN..2 * HIDDEN].fill(1.0);

    // Half a count keeps the logarithm finite for a class that never occurs.
    let mut counts = vec![0.5f64; classes];
    for segment in segments {
        for (position, &token) in segment.tokens.iter().enumerate() {
            if segment.is_target(position) {
                counts[vocabulary.class(token)] += 1.0;
            }
        }
    }

    // The classes are padded to whole blocks. The padding gets a bias that makes it impossible.
    let total: f64 = counts.iter().sum();
    for class in 0..blocks(classes) * LANES {
        let block = class / LANES;
        let lane = class % LANES;
        weights.out_bias[block][lane] =
            counts.get(class).map_or(PADDING_BIAS, |count| (count / total).ln() as f32);
        if class < classes {
            for row in &mut weights.out[block * HIDDEN..(block + 1) * HIDDEN] {
                row[lane] = rng.range(-bound, bound) as f32;
            }
        }
    }
    weights
}

pub fn train(vocabulary: &Vocabulary, segments: Vec<Segment>, seed: u64) -> Weights {
    crate::simd::vectorized(
        #[inline(always)]
        || run_training(vocabulary, segments, seed),
    )
}

/// Inlined, with all of its callees, into one function per CPU feature set.
#[inline(always)]
pub(super) fn run_training(
    vocabulary: &Vocabulary,
    mut segments: Vec<Segment>,
    seed: u64,
) -> Weights {
    let classes = vocabulary.classes();
    let mut weights =
        initial_weights(vocabulary, &segments, &mut Rng::fork(seed, "sequence/weights"));

    let mut rng = Rng::fork(seed, "sequence/order");
    rng.shuffle(&mut segments);
    let TrainingPlan { epochs, batch, segment_count } = plan(&segments, classes);
    segments.truncate(segment_count);

    let updates = epochs * segment_count.div_ceil(batch);
    let mut gradient = Gradient::new(classes);
    let mut adam = Adam::new(classes);
    for _ in 0..epochs {
        rng.shuffle(&mut segments);
        for chunk in segments.chunks(batch) {
            let cell = Cell::new(&weights, classes);
            gradient.clear();

            let mut counted = 0u32;
            let mut steps = Vec::with_capacity(chunk.len());
            for segment in chunk {
                steps.push(vocabulary.steps(segment, Some(&mut rng), UNKNOWN_SHARE));
                counted += segment.target_mask.count_ones();
            }
            gradient.add(&cell, &mut steps);
            gradient.finish(&weights);

            let decay = 1.0 - adam.updates as f32 / updates as f32;
            adam.update(&mut weights, &gradient.sum, counted.max(1), LEARNING_RATE * decay);
        }
    }
    weights
}

/// The Adam optimizer's moment estimates.
struct Adam {
    first: Weights,
    second: Weights,
    updates: usize,
}

impl Adam {
    const BETA1: f32 = 0.9;
    const BETA2: f32 = 0.999;
    const EPSILON: f32 = 1e-8;

    fn new(classes: usize) -> Self {
        Self { first: Weights::zeros(classes), second: Weights::zeros(classes), updates: 0 }
    }

    /// Steps along the mean gradient of `counted` tokens, clipped to [`MAX_GRADIENT_NORM`].
    #[inline(always)]
    fn update(&mut self, weights: &mut Weights, sum: &Weights, counted: u32, step: f32) {
        self.updates += 1;
        let squares: f64 = sum.parts().iter().map(|part| sum_of_squares(part)).sum();
        let norm = squares.sqrt() / f64::from(counted);
        let scale = ((MAX_GRADIENT_NORM / norm.max(MAX_GRADIENT_NORM)) / f64::from(counted)) as f32;

        // The moments start at zero, which biases their early estimates.
        let age = self.updates as i32;
        let step = step / (1.0 - Self::BETA1.powi(age));
        let second_correction = 1.0 / (1.0 - Self::BETA2.powi(age));

        let moments = self.first.parts_mut().into_iter().zip(self.second.parts_mut());
        let tensors = weights.parts_mut().into_iter().zip(sum.parts()).zip(moments);
        for ((weights, sum), (first, second)) in tensors {
            for (((weight, gradient), first), second) in
                weights.iter_mut().zip(sum).zip(first).zip(second)
            {
                let gradient = gradient * scale;
                *first = Self::BETA1 * *first + (1.0 - Self::BETA1) * gradient;
                *second = Self::BETA2 * *second + (1.0 - Self::BETA2) * gradient * gradient;
                *weight -= (step * *first) / ((*second * second_correction).sqrt() + Self::EPSILON);
            }
        }
    }
}

/// Returns Σ x², summed within eight lanes and then across them.
#[inline(always)]
fn sum_of_squares(numbers: &[f32]) -> f64 {
    let mut sums = [0.0f64; 8];
    // Every tensor's length is a multiple of 16.
    let (chunks, _) = numbers.as_chunks::<8>();
    for chunk in chunks {
        for lane in 0..8 {
            sums[lane] += f64::from(chunk[lane]) * f64::from(chunk[lane]);
        }
    }
    sums.iter().sum()
}
