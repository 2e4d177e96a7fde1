//! LSTM sequence detector: scores how unexpected an entity's next token is, given its history.
//!
//! Applying a recurrent network to log keys follows DeepLog (Du, Li, Zheng and Srikumar 2017), but
//! the score is the surprisal −ln p(token | history) instead of a top-k rank. The hidden state is a
//! pure function of the history carried with each row.
//!
//! `lstm` is the network, `train` and `gradient` train it in process, `scorer` caches states,
//! `attribution` maps surprisal to columns, and `math` has the elementary functions. Tokenization,
//! calibration and per-session aggregation live elsewhere.
//!
//! The *alphabet* is the number of possible tokens, which is 0 for an event class without
//! sequences.
//!
//! A *segment* is a run of one entity's tokens. Its *targets* are those that training predicts, and
//! the others are only context.

pub mod attribution;
pub mod gradient;
pub mod lstm;
pub mod math;
pub mod scorer;
pub mod train;

#[cfg(test)]
mod tests;

use crate::block::{Block, Token};
use crate::detector::{
    CatalogueEntry, Error, Explanation, Model, Scorer, TrainOptions, Trainer, sort_contributions,
};
use crate::observed::ObservedRow;
use crate::phrases::{describe_events, describe_history};
use crate::schema::Schema;
use crate::simd::vectorized;
use crate::tokens;
use domain::entropy::Rng;
use domain::{DetectorKind, codec};
use formatting::{one_in, share};
use gradient::Steps;
use lstm::{Cell, LANES, Weights};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use train::Segment;

pub const ENTRY: CatalogueEntry = CatalogueEntry {
    kind: DetectorKind::Sequence,
    summary: "LSTM: events that are unexpected after the entity's recent events",
    format: FORMAT,
    train: Trainer::Benign(|block, options| Ok(Arc::new(Sequence::train(block, options)?))),
    decode: |bytes| Ok(Arc::new(Sequence::decode(bytes)?)),
};

const FORMAT: u8 = 1;

/// Minimum number of rows for learning transitions.
const MIN_ROWS: usize = 50;

/// Number of most likely tokens named in an explanation.
const MAX_EXPLAINED_TOKENS: usize = 3;

/// Number of preceding events summarized in an explanation. Older events are less relevant.
const MAX_EXPLAINED_HISTORY: usize = 10;

/// Maps tokens to the network's classes. All tokens unseen in training share one class.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Vocabulary {
    /// The tokens seen in training. A token's index here is its class.
    seen: Vec<Token>,
    /// The class of each token of the alphabet.
    class: Vec<u16>,
}

impl Vocabulary {
    /// Returns `None` unless the `seen` tokens are strictly ascending and below `alphabet`.
    pub fn new(alphabet: Token, seen: Vec<Token>) -> Option<Self> {
        let ascending = seen.windows(2).all(|pair| pair[0] < pair[1]);
        if !ascending || seen.last().is_some_and(|&token| token >= alphabet) {
            return None;
        }

        let mut class = vec![seen.len() as u16; usize::from(alphabet)];
        for (index, &token) in seen.iter().enumerate() {
            class[usize::from(token)] = index as u16;
        }
        Some(Self { seen, class })
    }

    pub fn alphabet(&self) -> usize {
        self.class.len()
    }

    /// Returns the number of classes: the seen tokens, followed by the unknown class.
    pub fn classes(&self) -> usize {
        self.seen.len() + 1
    }

    /// Returns the class of `token`, or the unknown class if it is outside the alphabet.
    #[inline]
    pub fn class(&self, token: Token) -> usize {
        self.class.get(usize::from(token)).map_or(self.seen.len(), |&class| usize::from(class))
    }

    /// Returns the inputs (start symbol first) and targets of a segment. If `rng` is given, each
    /// input is replaced by the unknown class with probability `share`.
    /// Training does that so that the network also learns an embedding for unknown tokens.
    pub fn steps(&self, segment: &Segment, mut rng: Option<&mut Rng>, share: f64) -> Steps {
        // The start symbol is numbered after the last class.
        let mut inputs = vec![self.classes()];
        let mut targets = Vec::with_capacity(segment.tokens.len());
        for (position, &token) in segment.tokens.iter().enumerate() {
            let class = self.class(token);
            targets.push(segment.is_target(position).then_some(class));
            let hide = rng.as_mut().is_some_and(|rng| rng.chance(share));
            inputs.push(if hide { self.seen.len() } else { class });
        }

        // Nothing is predicted from the last token.
        inputs.pop();
        Steps { inputs, targets }
    }
}

#[derive(Clone, Debug)]
pub struct Sequence {
    vocabulary: Vocabulary,
    weights: Weights,
    cell: Cell,
    /// Mean surprisal of the training rows, which is the benign baseline.
    mean: f32,
}

/// The serialized model.
#[derive(Serialize, Deserialize)]
struct StoredSequence {
    alphabet: Token,
    seen: Vec<Token>,
    weights: Vec<f32>,
    mean: f32,
}

impl Sequence {
    pub fn train(block: &Block, options: &TrainOptions) -> Result<Self, Error> {
        // Rows without tokens are of no use, so they count as too few.
        let rows = if block.schema.tokens == 0 { 0 } else { block.len() };
        Error::check_rows("sequence", MIN_ROWS, rows)?;

        let segments = train::segments(block);
        let alphabet = block.schema.tokens;
        let mut seen: Vec<Token> =
            segments.iter().flat_map(|segment| segment.tokens.iter().copied()).collect();
        seen.sort_unstable();
        seen.dedup();
        seen.retain(|&token| token < alphabet);
        let vocabulary = Vocabulary::new(alphabet, seen)
            .ok_or_else(|| invalid("tokens are not ascending".into()))?;

        let weights = train::train(&vocabulary, segments.clone(), options.seed);
        // The mean is measured with the model itself, so it starts as a placeholder.
        let mut model = Self::from_parts(vocabulary, weights, 0.0);
        model.mean = vectorized(
            #[inline(always)]
            || model.mean_surprisal(&segments),
        );
        Ok(model)
    }

    pub fn from_parts(vocabulary: Vocabulary, weights: Weights, mean: f32) -> Self {
        let cell = Cell::new(&weights, vocabulary.classes());
        Self { vocabulary, weights, cell, mean }
    }

    #[inline(always)]
    fn mean_surprisal(&self, segments: &[Segment]) -> f32 {
        let mut sum = 0.0f64;
        let mut rows = 0u32;
        let mut logits = Vec::new();

        for segment in segments {
            let mut state = self.cell.initial_state();
            for (position, &token) in segment.tokens.iter().enumerate() {
                let class = self.vocabulary.class(token);
                if segment.is_target(position) {
                    sum += f64::from(self.cell.surprisal(&state, class, &mut logits));
                    rows += 1;
                }
                self.cell.step(class, &mut state);
            }
        }

        (sum / f64::from(rows.max(1))) as f32
    }

    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let artifact: StoredSequence = codec::decode(FORMAT, bytes)?;
        let vocabulary = Vocabulary::new(artifact.alphabet, artifact.seen)
            .ok_or_else(|| invalid("tokens are out of order or outside the alphabet".into()))?;
        let weights = Weights::from_flat(vocabulary.classes(), &artifact.weights)
            .ok_or_else(|| invalid("weights are not finite or have the wrong shape".into()))?;
        if !artifact.mean.is_finite() {
            return Err(invalid("mean surprisal is not finite".into()));
        }
        Ok(Self::from_parts(vocabulary, weights, artifact.mean))
    }

    fn check_alphabet(&self, block: &Block) -> Result<(), Error> {
        let got = usize::from(block.schema.tokens);
        let expected = self.vocabulary.alphabet();
        if got == expected {
            return Ok(());
        }
        Err(invalid(format!("expected an alphabet of {expected} tokens, got {got}")))
    }

    fn state_after(&self, history: &[Token]) -> lstm::LstmState {
        let mut state = self.cell.initial_state();
        for &token in history {
            self.cell.step(self.vocabulary.class(token), &mut state);
        }
        state
    }

    fn class_probabilities(&self, state: &lstm::LstmState) -> Vec<f32> {
        let mut logits = Vec::new();
        self.cell.logits(state, &mut logits);
        let total = lstm::log_sum_exp(&logits);
        let probability = |class: usize| math::exp(logits[class / LANES][class % LANES] - total);
        (0..self.vocabulary.classes()).map(probability).collect()
    }

    /// Distributes `excess`, the surprisal of `token` above the baseline, over the columns.
    /// A token combines several *parts*, each derived from one column. Each column gets a share in
    /// proportion to the surprisal of its part.
    fn column_shares(
        &self,
        schema: &Schema,
        token: Token,
        probabilities: &[f32],
        excess: f64,
    ) -> Vec<f64> {
        let mut shares = vec![0.0; schema.width()];
        let parts = tokens::parts(schema);
        let seen = &self.vocabulary.seen;
        let class = self.vocabulary.class(token);
        let part_shares = attribution::shares(parts, seen, class, token, probabilities);

        let whole: f64 = part_shares.iter().sum();
        for (part, share) in parts.iter().zip(part_shares).filter(|_| whole > 0.0) {
            if let Some(column) =
                (0..schema.width()).find(|&column| schema.column(column) == part.column)
            {
                shares[column] = share / whole * excess;
            }
        }
        shares
    }

    /// Returns the most likely next classes with their probabilities. Ties are ordered by class.
    fn most_likely(probabilities: &[f32]) -> Vec<(usize, f32)> {
        let mut ranked: Vec<(usize, f32)> = probabilities.iter().copied().enumerate().collect();
        sort_contributions(&mut ranked);
        ranked.truncate(MAX_EXPLAINED_TOKENS);
        ranked
    }

    /// Lists the events that are most likely to follow `state`.
    fn describe_expected(&self, schema: &Schema, state: &lstm::LstmState) -> String {
        let mut expected = Vec::new();
        for (class, probability) in Self::most_likely(&self.class_probabilities(state)) {
            let description = match self.vocabulary.seen.get(class) {
                Some(&token) => describe_events(schema, token, 1),
                None => "a new event type".to_owned(),
            };
            expected.push(format!("{description} ({} likely)", share(f64::from(probability))));
        }
        expected.join(", ")
    }
}

fn invalid(reason: String) -> Error {
    Error::Invalid { detector: "sequence", reason }
}

impl Model for Sequence {
    fn kind(&self) -> DetectorKind {
        DetectorKind::Sequence
    }

    fn scorer(self: Arc<Self>) -> Box<dyn Scorer> {
        Box::new(scorer::SequenceScorer::new(self))
    }

    /// The base is the mean surprisal of benign rows. The excess is attributed to the columns
    /// behind the token's components, in proportion to their surprisal. It stays unattributed if
    /// the token has no known components.
    fn explain(&self, block: &Block, row: usize) -> Explanation {
        if block.schema.tokens == 0 || self.check_alphabet(block).is_err() {
            return Explanation::default();
        }

        let state = self.state_after(block.history[row].as_slice());
        let class = self.vocabulary.class(block.token[row]);
        let score = self.cell.surprisal(&state, class, &mut Vec::new());

        let excess = f64::from(score) - f64::from(self.mean);
        let probabilities = self.class_probabilities(&state);
        let shares = self.column_shares(&block.schema, block.token[row], &probabilities, excess);
        Explanation::from_shares(score, self.mean, &shares)
    }

    /// Describes the event and its probability, the expected events, and the preceding events.
    fn decision_path(&self, row: &ObservedRow<'_>) -> Vec<String> {
        let schema = &row.block.schema;
        let token = row.block.token[row.row];
        if schema.tokens == 0 || self.check_alphabet(row.block).is_err() {
            return Vec::new();
        }

        let history = row.block.history[row.row].as_slice();
        let state = self.state_after(history);
        let class = self.vocabulary.class(token);
        let score = self.cell.surprisal(&state, class, &mut Vec::new());

        let chance = |surprisal: f32| one_in(f64::from(-surprisal).exp());
        let new = if class == self.vocabulary.seen.len() { ", not seen in training" } else { "" };
        let observed = format!(
            "{}{new}: probability {} after the preceding events (a typical benign event: {})",
            describe_events(schema, token, 1),
            chance(score),
            chance(self.mean)
        );
        let expected = format!("expected next: {}", self.describe_expected(schema, &state));

        let latest = &history[history.len().saturating_sub(MAX_EXPLAINED_HISTORY)..];
        let past = describe_history(schema, latest);
        let preceding = if past.is_empty() {
            "no preceding events".to_owned()
        } else {
            format!("preceded by: {past}")
        };

        vec![observed, expected, preceding]
    }

    fn encode(&self) -> Result<Vec<u8>, Error> {
        let artifact = StoredSequence {
            alphabet: self.vocabulary.alphabet() as Token,
            seen: self.vocabulary.seen.clone(),
            weights: self.weights.to_flat(),
            mean: self.mean,
        };
        Ok(codec::encode(FORMAT, &artifact)?)
    }
}
