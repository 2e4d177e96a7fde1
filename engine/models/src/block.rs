//! Column-oriented rows of one event class: the detectors' input for scoring and training.
//!
//! A row has numbers, and *categories* such as the event's protocol, which are stored as hashes.

use crate::schema::Schema;
use domain::{EntityId, Timestamp};
use ndarray::{Array2, Axis, concatenate};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// A token in an entity's event sequence. Always less than [`Schema::tokens`].
pub type Token = u16;

/// Number of past tokens carried with each row. A sequence detector's state depends only on these,
/// so a scorer can rebuild lost state exactly, and a stored result re-scores bit for bit.
pub const HISTORY_TOKENS: usize = 32;

/// Number of tokens retained when a full history is truncated: the newest half.
pub const HISTORY_CARRY: usize = 16;

/// An entity's most recent tokens before a row, oldest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    /// Only the first `len` tokens are valid. The rest are 0.
    pub tokens: [Token; HISTORY_TOKENS],
    pub len: u8,
}

impl History {
    pub fn as_slice(&self) -> &[Token] {
        &self.tokens[..usize::from(self.len).min(HISTORY_TOKENS)]
    }

    /// Appends a token, first truncating a full history to its newest [`HISTORY_CARRY`] tokens.
    /// Returns `true` if it truncated, in which case cached state must be rebuilt.
    pub fn push(&mut self, token: Token) -> bool {
        let full = usize::from(self.len) >= HISTORY_TOKENS;
        if full {
            self.tokens.copy_within(HISTORY_TOKENS - HISTORY_CARRY.., 0);
            self.tokens[HISTORY_CARRY..].fill(0);
            self.len = HISTORY_CARRY as u8;
        }

        self.tokens[usize::from(self.len)] = token;
        self.len += 1;
        full
    }
}

/// Rows of one event class, in event order. All per-row fields have the same length.
#[derive(Clone, Debug)]
pub struct Block {
    pub schema: Arc<Schema>,
    /// `rows x numeric`, in the features' native units. Always finite; a missing value is 0.
    pub raw: Array2<f32>,
    /// `rows x categories`: stable hash of each category's value.
    pub categories: Array2<u64>,
    /// `rows x width`: standardized signed logarithms, then surprisals (see `encoder`). It is `rows
    /// x 0` until an encoder has been fitted.
    pub encoded: Array2<f32>,
    pub entity: Vec<EntityId>,
    /// The token of each row, or 0 if the schema has no tokens.
    pub token: Vec<Token>,
    /// The entity's tokens that precede each row's own token.
    pub history: Vec<History>,
    pub time: Vec<Timestamp>,
}

impl Block {
    pub fn len(&self) -> usize {
        self.entity.len()
    }

    pub fn is_empty(&self) -> bool {
        self.entity.is_empty()
    }

    /// Returns the number of categories that the scoring models use. Models trained on an earlier
    /// schema know only the leading ones, and the width of `encoded` shows how many.
    pub fn used_categories(&self) -> usize {
        match self.encoded.ncols() {
            0 => self.categories.ncols(),
            width => width.saturating_sub(self.raw.ncols()),
        }
    }

    /// Concatenates blocks of one schema. Returns `None` if there are none or their columns differ.
    pub fn concat(blocks: &[Self]) -> Option<Self> {
        let first = blocks.first()?;
        let raw: Vec<_> = blocks.iter().map(|block| block.raw.view()).collect();
        let categories: Vec<_> = blocks.iter().map(|block| block.categories.view()).collect();
        let encoded: Vec<_> = blocks.iter().map(|block| block.encoded.view()).collect();

        Some(Self {
            schema: Arc::clone(&first.schema),
            raw: concatenate(Axis(0), &raw).ok()?,
            categories: concatenate(Axis(0), &categories).ok()?,
            encoded: concatenate(Axis(0), &encoded).ok()?,
            entity: blocks.iter().flat_map(|block| &block.entity).copied().collect(),
            token: blocks.iter().flat_map(|block| &block.token).copied().collect(),
            history: blocks.iter().flat_map(|block| &block.history).copied().collect(),
            time: blocks.iter().flat_map(|block| &block.time).copied().collect(),
        })
    }

    /// Returns a new block with the given rows, in the given order.
    pub fn select(&self, rows: &[usize]) -> Self {
        Self {
            schema: Arc::clone(&self.schema),
            raw: self.raw.select(Axis(0), rows),
            categories: self.categories.select(Axis(0), rows),
            encoded: self.encoded.select(Axis(0), rows),
            entity: rows.iter().map(|&row| self.entity[row]).collect(),
            token: rows.iter().map(|&row| self.token[row]).collect(),
            history: rows.iter().map(|&row| self.history[row]).collect(),
            time: rows.iter().map(|&row| self.time[row]).collect(),
        }
    }
}
