//! Formats a row's columns for explanations, using descriptions and native units.
//!
//! A row has its numbers first, then its categories. Models see them encoded on a common scale,
//! which means nothing to a reader.

use crate::block::Block;
use crate::descriptions;
use crate::encoder::Encoder;
use formatting::{share, value};

/// A row together with the encoder that produced its encoded columns.
#[derive(Clone, Copy, Debug)]
pub struct ObservedRow<'a> {
    pub block: &'a Block,
    pub row: usize,
    pub encoder: &'a Encoder,
}

impl ObservedRow<'_> {
    /// Returns a column's description, or its name if it has none.
    pub fn name(&self, column: usize) -> &str {
        let name = self.block.schema.column(column);
        descriptions::describe_column(name).unwrap_or(name)
    }

    /// Formats the row's value: a number, or the benign frequency of its category.
    pub fn format_value(&self, column: usize) -> String {
        match self.category(column) {
            None => value(self.block.raw[(self.row, column)]),
            Some(category) => share(self.frequency(category)),
        }
    }

    /// Returns the benign frequency of the row's value in a category.
    pub fn frequency(&self, category: usize) -> f64 {
        let hash = self.block.categories[(self.row, category)];
        f64::from(self.encoder.frequency(category, hash))
    }

    /// Decodes an encoded value and formats it like [`format_value`](Self::format_value).
    pub fn format_encoded(&self, column: usize, code: f32) -> String {
        if self.category(column).is_some() {
            // A category is encoded as −ln of its frequency.
            return share(f64::from(-code).exp());
        }

        let amount = self.encoder.decode_numeric(column, code);
        // A decoded value can lie just below 0, which would read as a negative byte count. It is
        // clamped unless the column's 5th percentile in training is negative too.
        let min = if self.encoder.baseline(column)[0] < 0.0 { f32::MIN } else { 0.0 };
        value(if amount.abs() < 1e-6 { 0.0 } else { amount.max(min) })
    }

    /// Formats another event's encoded value next to the row's own.
    pub fn format_comparison(&self, column: usize, code: f32) -> String {
        let name = self.name(column);
        let other = self.format_encoded(column, code);
        let own = self.format_value(column);
        match self.category(column) {
            None => format!("{name} = {other} (this event: {own})"),
            Some(_) => format!("{name} seen in {other} of benign events (this event's: {own})"),
        }
    }

    /// Describes the row's side of a split in a decision tree. `split` is the encoded threshold.
    pub fn format_split(&self, column: usize, split: f32, above: bool) -> String {
        let name = self.name(column);
        let own = self.format_value(column);
        let split = self.format_encoded(column, split);
        let benign = format!("of benign events (this event's value is seen in {own})");

        match (self.category(column), above) {
            (None, true) => format!("{name} at least {split} (observed {own})"),
            (None, false) => format!("{name} below {split} (observed {own})"),
            // Rarer values have larger encodings.
            (_, true) => format!("{name} seen in at most {split} {benign}"),
            (_, false) => format!("{name} seen in over {split} {benign}"),
        }
    }

    /// Returns a column's index among the categories, or `None` if it is numeric.
    pub fn category(&self, column: usize) -> Option<usize> {
        column.checked_sub(self.block.schema.numeric.len())
    }
}
