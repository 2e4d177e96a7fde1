//! Reference rows stored in a bundle, with the exact scores that its models must reproduce.

use super::{CalibratedModel, ClassModels};
use crate::block::{Block, History, Token};
use crate::detector::{Error, Model};
use crate::encoder::Encoder;
use crate::schema::Schema;
use domain::{DetectorKind, EntityId, Timestamp};
use ndarray::Array2;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Number of reference rows per class. Enough for a wrong operation to change some bit, and few
/// enough for the self-test of all classes to take milliseconds.
pub const REFERENCE_ROWS: usize = 64;

/// One row of a [`Block`], stored for the self-test.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ReferenceRow {
    pub raw: Vec<f32>,
    pub categories: Vec<u64>,
    pub entity: EntityId,
    pub token: Token,
    pub history: History,
    pub time: Timestamp,
}

/// Self-test rows in event order, with the bits of each model's score (`None` if it abstains).
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ReferenceSet {
    pub rows: Vec<ReferenceRow>,
    /// Expected score bits per model and row, from a fresh scorer.
    pub expected: BTreeMap<DetectorKind, Vec<Option<u32>>>,
}

impl ReferenceSet {
    /// Takes up to [`REFERENCE_ROWS`] evenly spaced rows of `block`, in order, and records the
    /// models' scores for them. The block's `encoded` columns are ignored.
    pub fn record(
        block: &Block,
        encoder: &Encoder,
        models: &[CalibratedModel],
    ) -> Result<Self, Error> {
        let step = block.len().div_ceil(REFERENCE_ROWS).max(1);
        let rows = (0..block.len()).step_by(step).map(|row| ReferenceRow {
            raw: block.raw.row(row).to_vec(),
            categories: block.categories.row(row).to_vec(),
            entity: block.entity[row],
            token: block.token[row],
            history: block.history[row],
            time: block.time[row],
        });

        let mut reference = Self { rows: rows.collect(), expected: BTreeMap::new() };
        for CalibratedModel { kind, model, .. } in models {
            reference.update_expected(*kind, &block.schema, encoder, model)?;
        }
        Ok(reference)
    }

    /// Records the expected scores of a replacement model.
    pub fn update_expected(
        &mut self,
        kind: DetectorKind,
        schema: &Arc<Schema>,
        encoder: &Encoder,
        model: &Arc<dyn Model>,
    ) -> Result<(), Error> {
        self.expected.insert(kind, self.score(schema, encoder, model)?);
        Ok(())
    }

    /// Returns the rows as an encoded block. Every row must match the schema.
    fn block(&self, schema: &Arc<Schema>, encoder: &Encoder) -> Block {
        let raw_shape = (self.rows.len(), schema.numeric.len());
        let raw = Array2::from_shape_fn(raw_shape, |(row, column)| self.rows[row].raw[column]);
        let category_shape = (self.rows.len(), schema.categories.len());
        let categories = Array2::from_shape_fn(category_shape, |(row, column)| {
            self.rows[row].categories[column]
        });

        Block {
            schema: Arc::clone(schema),
            encoded: encoder.encode(raw.view(), categories.view()),
            raw,
            categories,
            entity: self.rows.iter().map(|row| row.entity).collect(),
            token: self.rows.iter().map(|row| row.token).collect(),
            history: self.rows.iter().map(|row| row.history).collect(),
            time: self.rows.iter().map(|row| row.time).collect(),
        }
    }

    /// Scores every row with a fresh scorer and returns the bit patterns.
    pub(super) fn score(
        &self,
        schema: &Arc<Schema>,
        encoder: &Encoder,
        model: &Arc<dyn Model>,
    ) -> Result<Vec<Option<u32>>, Error> {
        let mut out = Vec::new();
        Arc::clone(model).scorer().score(&self.block(schema, encoder), &mut out)?;
        Ok(out.iter().map(|score| score.value().map(f32::to_bits)).collect())
    }

    /// Checks that the rows and expected scores have the shapes that `class` requires.
    pub(super) fn validate(&self, class: &ClassModels) -> Result<(), String> {
        let schema = &class.schema;
        // Token 0 is always valid, because it is the placeholder in schemas without tokens.
        let matches_schema = |row: &ReferenceRow| {
            row.raw.len() == schema.numeric.len()
                && row.categories.len() == schema.categories.len()
                && (row.token == 0 || row.token < schema.tokens)
                && row.history.as_slice().iter().all(|&token| token == 0 || token < schema.tokens)
        };

        if self.rows.len() > REFERENCE_ROWS || !self.rows.iter().all(matches_schema) {
            return Err("the reference rows do not match the schema".into());
        }
        if !self.expected.keys().eq(class.models.iter().map(|entry| &entry.kind)) {
            return Err("the reference scores do not match the models".into());
        }
        if self.expected.values().any(|scores| scores.len() != self.rows.len()) {
            return Err("a model needs exactly one score per reference row".into());
        }
        Ok(())
    }
}
