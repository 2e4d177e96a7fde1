//! A row as a reader sees it: the columns that detectors compare, in words and in the features' own
//! units.

use crate::block::Block;
use crate::encoder::Encoder;
use crate::features::words;
use text::{share, value};

/// A row and the encoder that its encoded columns come from.
#[derive(Clone, Copy, Debug)]
pub struct Observed<'a> {
    /// Where the row stands.
    pub block: &'a Block,
    /// Its number there.
    pub row: usize,
    /// Gives encoded values their meaning back.
    pub encoder: &'a Encoder,
}

impl Observed<'_> {
    /// A column in words; its name where it has none.
    pub fn name(&self, column: usize) -> &str {
        let name = self.block.schema.column(column);
        words::column(name).unwrap_or(name)
    }

    /// What the row has: an amount, or the share of benign events that have the same value.
    pub fn here(&self, column: usize) -> String {
        match self.category(column) {
            None => value(self.block.raw[(self.row, column)]),
            Some(category) => share(self.frequency(category)),
        }
    }

    /// The share of benign events that have the row's value of a category.
    pub fn frequency(&self, category: usize) -> f64 {
        let hash = self.block.categories[(self.row, category)];
        f64::from(self.encoder.frequency(category, hash))
    }

    /// An encoded value in the terms of [`here`](Self::here).
    pub fn meaning(&self, column: usize, code: f32) -> String {
        if self.category(column).is_some() {
            return share(f64::from(-code).exp());
        }
        let amount = self.encoder.decode_numeric(column, code);
        // What lies a little below the least amount would be a negative number of bytes.
        let least = if self.encoder.baseline(column)[0] < 0.0 { f32::MIN } else { 0.0 };
        value(if amount.abs() < 1e-6 { 0.0 } else { amount.max(least) })
    }

    /// Another event's encoded value beside the row's own.
    pub fn beside(&self, column: usize, code: f32) -> String {
        let (name, there) = (self.name(column), self.meaning(column, code));
        let here = self.here(column);
        match self.category(column) {
            None => format!("{name} {there} (here {here})"),
            Some(_) => format!("{name} as in {there} of benign events (here {here})"),
        }
    }

    /// The side of a split that the row is on.
    pub fn side(&self, column: usize, split: f32, above: bool) -> String {
        let (name, here) = (self.name(column), self.here(column));
        let split = self.meaning(column, split);
        match (self.category(column), above) {
            (None, true) => format!("{name} at least {split} (here {here})"),
            (None, false) => format!("{name} below {split} (here {here})"),
            // The rarer a value, the greater its code.
            (_, true) => format!("{name} of at most {split} of benign events (here {here})"),
            (_, false) => format!("{name} of more than {split} of benign events (here {here})"),
        }
    }

    /// The place among the categories of a column that is one.
    pub fn category(&self, column: usize) -> Option<usize> {
        column.checked_sub(self.block.schema.numeric.len())
    }
}
