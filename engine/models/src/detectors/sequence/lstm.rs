//! The network: an embedding, one LSTM layer (Hochreiter and Schmidhuber 1997, with the forget gate
//! of Gers, Schmidhuber and Cummins 2000) and a softmax over the next token's class.
//!
//! [`Weights`] is the form that is trained and stored. [`Cell`] is the same network laid out for
//! scoring, with the embedding-to-gate product precomputed as a table. Training is in `train` and
//! `gradient`.
//!
//! The network predicts *classes*, one per token seen in training and one for all others. Its
//! inputs are *symbols*: the classes and a start marker. Matrix products work on *tiles* of four
//! rows by one *strip* of sixteen columns, which fit in registers.

use super::math;

pub const EMBED: usize = 16;

/// Number of hidden units. On log sessions, 16 perform nearly as well as 64, and a step takes about
/// a microsecond.
pub const HIDDEN: usize = 16;

/// Number of gate pre-activations: [`HIDDEN`] each for input, forget, candidate and output.
pub const GATES: usize = 4 * HIDDEN;

/// Number of classes per block, chosen so that a loop over a block fills the vector registers.
pub const LANES: usize = 16;

/// Output bias of the padding classes in the last block. It gives them zero probability.
pub const PADDING_BIAS: f32 = -1e4;

/// The network's parameters, or gradients or moments of the same shape. Matrices are input-major:
/// row `k` holds the contribution of input `k` to every output.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Weights {
    /// Symbol to embedding; symbols are the classes, then the start symbol.
    pub embed: Vec<[f32; EMBED]>,
    /// Embedding to gates, `EMBED` rows.
    pub input: Vec<[f32; GATES]>,
    /// Hidden to gates, `HIDDEN` rows.
    pub recur: Vec<[f32; GATES]>,
    /// Gate biases, one row.
    pub bias: Vec<[f32; GATES]>,
    /// Output biases, one row per block.
    pub out_bias: Vec<[f32; LANES]>,
    /// Hidden to classes, `HIDDEN` rows per block.
    pub out: Vec<[f32; LANES]>,
}

/// Returns the number of blocks of [`LANES`] that hold `classes`.
pub const fn blocks(classes: usize) -> usize {
    classes.div_ceil(LANES)
}

impl Weights {
    pub fn zeros(classes: usize) -> Self {
        Self {
            embed: vec![[0.0; EMBED]; classes + 1],
            input: vec![[0.0; GATES]; EMBED],
            recur: vec![[0.0; GATES]; HIDDEN],
            bias: vec![[0.0; GATES]; 1],
            out_bias: vec![[0.0; LANES]; blocks(classes)],
            out: vec![[0.0; LANES]; blocks(classes) * HIDDEN],
        }
    }

    /// Returns the parameter tensors in a fixed order.
    pub fn parts(&self) -> [&[f32]; 6] {
        [
            self.embed.as_flattened(),
            self.input.as_flattened(),
            self.recur.as_flattened(),
            self.bias.as_flattened(),
            self.out_bias.as_flattened(),
            self.out.as_flattened(),
        ]
    }

    /// Returns the mutable parameter tensors in the order of [`Weights::parts`].
    pub fn parts_mut(&mut self) -> [&mut [f32]; 6] {
        [
            self.embed.as_flattened_mut(),
            self.input.as_flattened_mut(),
            self.recur.as_flattened_mut(),
            self.bias.as_flattened_mut(),
            self.out_bias.as_flattened_mut(),
            self.out.as_flattened_mut(),
        ]
    }

    /// Flattens all parameters in the order of [`Weights::parts`].
    pub fn to_flat(&self) -> Vec<f32> {
        self.parts().concat()
    }

    /// Inverts [`Weights::to_flat`]. Returns `None` for a wrong length or a non-finite value.
    pub fn from_flat(classes: usize, flat: &[f32]) -> Option<Self> {
        let mut weights = Self::zeros(classes);
        let total: usize = weights.parts().iter().map(|part| part.len()).sum();
        if total != flat.len() || !flat.iter().all(|weight| weight.is_finite()) {
            return None;
        }

        let mut rest = flat;
        for part in weights.parts_mut() {
            let (head, tail) = rest.split_at(part.len());
            part.copy_from_slice(head);
            rest = tail;
        }
        Some(weights)
    }
}

/// `to += scale · row`.
#[inline(always)]
pub fn add_scaled<const N: usize>(to: &mut [f32; N], scale: f32, row: &[f32; N]) {
    for j in 0..N {
        to[j] += scale * row[j];
    }
}

/// Number of columns in a register tile of [`TILE`] rows.
const STRIP: usize = 16;

/// Number of rows in a register tile.
const TILE: usize = 4;

/// `to[r] += Σₖ a[r][k] · b[k]`, accumulated in order of `k`.
#[inline(always)]
pub fn matmul_add<const K: usize, const N: usize>(
    a: &[[f32; K]],
    b: &[[f32; N]; K],
    to: &mut [[f32; N]],
) {
    let (tiles, rest) = a.as_chunks::<TILE>();
    let (to_tiles, to_rest) = to.as_chunks_mut::<TILE>();
    for strip in 0..N / STRIP {
        // Copy the strip of `b`, so that it is contiguous and its offsets are constant.
        let b = load_strip(b, strip);
        for (a, to) in tiles.iter().zip(&mut *to_tiles) {
            let mut sums = load_strip(to, strip);
            for (k, row) in b.iter().enumerate() {
                add_tile(&mut sums, &column(a, k), row);
            }
            store_strip(to, strip, &sums);
        }
    }

    // The rows that do not fill a tile.
    for (a, to) in rest.iter().zip(to_rest) {
        for (scale, row) in a.iter().zip(b) {
            add_scaled(to, *scale, row);
        }
    }
}

type Tile = [[f32; STRIP]; TILE];

// The following helpers use loops instead of `array::from_fn`, which is not inlined across codegen
// units. Calling it would force the tile out of registers, and prevent vectorization.

/// Returns the columns of `rows` that belong to a strip.
#[inline(always)]
fn load_strip<const R: usize, const N: usize>(
    rows: &[[f32; N]; R],
    strip: usize,
) -> [[f32; STRIP]; R] {
    let mut values = [[0.0; STRIP]; R];
    for row in 0..R {
        let (strips, _) = rows[row].as_chunks::<STRIP>();
        values[row] = strips[strip];
    }
    values
}

#[inline(always)]
fn store_strip<const N: usize>(rows: &mut [[f32; N]; TILE], strip: usize, values: &Tile) {
    for row in 0..TILE {
        let (strips, _) = rows[row].as_chunks_mut::<STRIP>();
        strips[strip] = values[row];
    }
}

#[inline(always)]
fn column<const R: usize, const N: usize>(rows: &[[f32; N]; R], index: usize) -> [f32; R] {
    let mut values = [0.0; R];
    for row in 0..R {
        values[row] = rows[row][index];
    }
    values
}

/// `sums[r] += scales[r] · row`.
#[inline(always)]
fn add_tile(sums: &mut Tile, scales: &[f32; TILE], row: &[f32; STRIP]) {
    for r in 0..TILE {
        for j in 0..STRIP {
            sums[r][j] += scales[r] * row[j];
        }
    }
}

/// `to[k] += Σᵣ a[r][k] · b[r]`, accumulated in order of `r`.
#[inline(always)]
pub fn outer_product_add<const K: usize, const N: usize>(
    a: &[[f32; K]],
    b: &[[f32; N]],
    to: &mut [[f32; N]],
) {
    let (tiles, _) = to.as_chunks_mut::<TILE>();
    for (tile, to) in tiles.iter_mut().enumerate().take(K / TILE) {
        for strip in 0..N / STRIP {
            let mut sums = load_strip(to, strip);
            for (a, b) in a.iter().zip(b) {
                let (scales, _) = a.as_chunks::<TILE>();
                let (strips, _) = b.as_chunks::<STRIP>();
                add_tile(&mut sums, &scales[tile], &strips[strip]);
            }
            store_strip(to, strip, &sums);
        }
    }
}

#[inline(always)]
pub fn transposed<const N: usize, const K: usize>(a: &[[f32; N]; K]) -> [[f32; K]; N] {
    let mut result = [[0.0; K]; N];
    for (j, row) in result.iter_mut().enumerate() {
        *row = column(a, j);
    }
    result
}

/// The activated gates of one hidden unit.
pub(super) struct UnitGates {
    pub input: f32,
    pub forget: f32,
    pub candidate: f32,
    pub output: f32,
}

impl UnitGates {
    #[inline(always)]
    pub(super) fn of(gates: &[f32; GATES], unit: usize) -> Self {
        Self {
            input: gates[unit],
            forget: gates[HIDDEN + unit],
            candidate: gates[2 * HIDDEN + unit],
            output: gates[3 * HIDDEN + unit],
        }
    }
}

/// The recurrent state between tokens.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct LstmState {
    pub hidden: [f32; HIDDEN],
    pub memory: [f32; HIDDEN],
}

/// The network laid out for scoring.
#[derive(Clone, Debug)]
pub struct Cell {
    /// Each symbol's contribution to the gates.
    pub(super) table: Vec<[f32; GATES]>,
    pub(super) recur: [[f32; GATES]; HIDDEN],
    /// Hidden to classes, by block.
    pub(super) out: Vec<[[f32; LANES]; HIDDEN]>,
    pub(super) out_bias: Vec<[f32; LANES]>,
    initial: LstmState,
}

impl Cell {
    /// Lays out `weights`, which have `classes` classes excluding padding.
    #[inline(always)]
    pub fn new(weights: &Weights, classes: usize) -> Self {
        let mut recur = [[0.0; GATES]; HIDDEN];
        recur.copy_from_slice(&weights.recur);

        let mut table = vec![weights.bias[0]; weights.embed.len()];
        if let Some(input) = weights.input.first_chunk::<EMBED>() {
            matmul_add(&weights.embed, input, &mut table);
        }

        let (out_rows, _) = weights.out.as_chunks::<HIDDEN>();
        let out = out_rows.to_vec();
        let out_bias = weights.out_bias.clone();
        let mut cell = Self { table, recur, out, out_bias, initial: LstmState::default() };

        // Every sequence begins with the start symbol, whose index follows the classes.
        let mut initial = LstmState::default();
        cell.step(classes, &mut initial);
        cell.initial = initial;
        cell
    }

    pub fn initial_state(&self) -> LstmState {
        self.initial
    }

    /// Advances `state` by one symbol.
    #[inline(always)]
    pub fn step(&self, symbol: usize, state: &mut LstmState) {
        let mut gates = self.table[symbol];
        for unit in 0..HIDDEN {
            // A copy cannot alias the gates, which therefore stay in registers.
            let row = self.recur[unit];
            add_scaled(&mut gates, state.hidden[unit], &row);
        }
        activate(&mut gates);

        for unit in 0..HIDDEN {
            let UnitGates { input, forget, candidate, output } = UnitGates::of(&gates, unit);
            state.memory[unit] = forget * state.memory[unit] + input * candidate;
            state.hidden[unit] = output * math::tanh(state.memory[unit]);
        }
    }

    /// Overwrites `logits` with the logits of all classes, in blocks.
    #[inline(always)]
    pub fn logits(&self, state: &LstmState, logits: &mut Vec<[f32; LANES]>) {
        logits.clear();
        // `extend` would not be inlined, and so not be compiled for AVX2.
        for (bias, rows) in self.out_bias.iter().zip(&self.out) {
            let mut block = *bias;
            for (hidden, row) in state.hidden.iter().zip(rows) {
                add_scaled(&mut block, *hidden, row);
            }
            logits.push(block);
        }
    }

    /// Returns −ln of the probability that `class` comes next.
    #[inline(always)]
    pub fn surprisal(
        &self,
        state: &LstmState,
        class: usize,
        logits: &mut Vec<[f32; LANES]>,
    ) -> f32 {
        self.logits(state, logits);
        log_sum_exp(logits) - logits[class / LANES][class % LANES]
    }

    /// Returns the [`Self::surprisal`] of `ROWS` rows at once. `hidden` has each unit's value in
    /// every row, and `logits` is a reusable scratch buffer.
    #[inline(always)]
    pub fn surprisals<const ROWS: usize>(
        &self,
        hidden: &[[f32; ROWS]; HIDDEN],
        classes: &[usize; ROWS],
        logits: &mut Vec<[[f32; ROWS]; LANES]>,
    ) -> [f32; ROWS] {
        logits.resize(self.out.len(), [[0.0; ROWS]; LANES]);
        for ((block, bias), weights) in logits.iter_mut().zip(&self.out_bias).zip(&self.out) {
            for lane in 0..LANES {
                let mut sums = [bias[lane]; ROWS];
                for unit in 0..HIDDEN {
                    add_scaled(&mut sums, weights[unit][lane], &hidden[unit]);
                }
                block[lane] = sums;
            }
        }

        let mut surprisals = math::log_sum_exp_rows(logits, PADDING_BIAS);
        for (row, &class) in classes.iter().enumerate() {
            surprisals[row] -= logits.as_flattened()[class][row];
        }
        surprisals
    }
}

/// Applies sigmoid to the input, forget and output gates, and tanh to the candidate.
#[inline(always)]
pub fn activate(gates: &mut [f32; GATES]) {
    // The sigmoid is 1 / (1 + e^−x) and tanh is 1 − 2 / (1 + e^2x), so they share one `exp_all`.
    let candidate = 2 * HIDDEN..3 * HIDDEN;
    let mut exponents = [0.0; GATES];
    for gate in 0..GATES {
        exponents[gate] = -gates[gate];
    }
    for gate in candidate.clone() {
        exponents[gate] = 2.0 * gates[gate];
    }

    let powers = math::exp_all(exponents);
    for gate in 0..GATES {
        gates[gate] = 1.0 / (1.0 + powers[gate]);
    }
    for gate in candidate {
        gates[gate] = 1.0 - 2.0 / (1.0 + powers[gate]);
    }
}

/// Returns ln Σ e^logit. The summation order is fixed: within each lane, then across lanes.
#[inline(always)]
pub fn log_sum_exp(logits: &[[f32; LANES]]) -> f32 {
    let mut max = [PADDING_BIAS; LANES];
    for block in logits {
        for lane in 0..LANES {
            max[lane] = if block[lane] > max[lane] { block[lane] } else { max[lane] };
        }
    }
    let max = max.iter().fold(PADDING_BIAS, |a, &b| if b > a { b } else { a });

    let mut sums = [0.0f32; LANES];
    for block in logits {
        for lane in 0..LANES {
            sums[lane] += math::exp(block[lane] - max);
        }
    }
    max + math::ln(sums.iter().sum())
}
