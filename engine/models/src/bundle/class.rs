//! Serialization and validation of one event class in a bundle.
//!
//! An *artifact* is one encoded model with a record of the run that trained it.

use super::{Artifact, CalibratedModel, ClassModels, Error, ReferenceSet};
use crate::blend::Blend;
use crate::calibration::Calibrator;
use crate::encoder::Encoder;
use crate::schema::Schema;
use domain::{DetectorKind, EntityId, EventClass, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::sync::Arc;

#[derive(Serialize, Deserialize)]
pub(super) struct StoredClass {
    schema: Schema,
    encoder: Encoder,
    voters: [DetectorKind; 3],
    models: Vec<(Artifact, Calibrator)>,
    ensemble: Blend,
    reference: ReferenceSet,
    /// The number of training rows.
    rows: u64,
    /// The times of the earliest and the latest training row.
    window: (Timestamp, Timestamp),
}

impl ClassModels {
    pub(super) fn to_stored(&self, class: EventClass, seed: u64) -> Result<StoredClass, Error> {
        let schema_hash = self.schema.hash();
        let class = class.name();

        let mut models = Vec::with_capacity(self.models.len());
        for CalibratedModel { kind, model, calibrator } in &self.models {
            let detector = kind.name();
            let bytes =
                model.encode().map_err(|source| Error::Model { class, detector, source })?;
            // A model's encoding starts with its format version.
            let format = bytes.first().copied();
            let artifact = Artifact {
                kind: *kind,
                format: format.ok_or(Error::UnknownDetector { class, detector, format: 0 })?,
                schema_hash,
                hash: *blake3::hash(&bytes).as_bytes(),
                bytes,
                rows: self.rows,
                window: self.window,
                seed,
                metrics: self.metrics.get(kind).cloned().unwrap_or_default(),
            };
            models.push((artifact, calibrator.clone()));
        }

        Ok(StoredClass {
            schema: self.schema.as_ref().clone(),
            encoder: self.encoder.clone(),
            voters: self.voters,
            models,
            ensemble: self.ensemble.clone(),
            reference: self.reference.clone(),
            rows: self.rows,
            window: self.window,
        })
    }

    /// Decodes the models, and rejects any that come from another training run than the class.
    /// `seed` is the bundle's training seed, and `entities` are those in the training data.
    pub(super) fn from_stored(
        class: EventClass,
        stored: StoredClass,
        seed: u64,
        entities: BTreeSet<EntityId>,
    ) -> Result<Self, Error> {
        let schema_hash = stored.schema.hash();
        let mut metrics = std::collections::BTreeMap::new();
        let mut models = Vec::with_capacity(stored.models.len());
        for (artifact, calibrator) in stored.models {
            let origin = (artifact.schema_hash, artifact.rows, artifact.window, artifact.seed);
            if origin != (schema_hash, stored.rows, stored.window, seed) {
                let reason =
                    format!("the {} model is from another training run", artifact.kind.name());
                return Err(Error::Class { class: class.name(), reason });
            }

            let model = artifact.open(class)?;
            models.push(CalibratedModel { kind: artifact.kind, model, calibrator });
            if !artifact.metrics.is_empty() {
                metrics.insert(artifact.kind, artifact.metrics);
            }
        }

        Ok(Self {
            schema: Arc::new(stored.schema),
            encoder: stored.encoder,
            voters: stored.voters,
            models,
            metrics,
            ensemble: stored.ensemble,
            reference: stored.reference,
            rows: stored.rows,
            window: stored.window,
            entities,
        })
    }

    /// Checks that the schema, encoder, models, metrics and reference rows fit each other.
    pub(super) fn validate(&self, class: EventClass) -> Result<(), Error> {
        let reject =
            |reason: &str| Err(Error::Class { class: class.name(), reason: reason.to_owned() });
        if !self.encoder.is_compatible(&self.schema) {
            return reject("the encoder's columns do not match the schema");
        }
        if let Some(problem) = self.ensemble.problem() {
            return reject(problem);
        }

        let [first, second, third] = self.voters;
        if first == second || second == third || first == third {
            return reject("a detector is listed twice");
        }
        if !self.models.is_sorted_by(|earlier, later| earlier.kind < later.kind) {
            return reject("the models are not in catalogue order");
        }
        if self.models.iter().any(|entry| entry.model.kind() != entry.kind) {
            return reject("a model does not match its declared detector");
        }

        if self.metrics.keys().any(|&kind| self.model(kind).is_none()) {
            return reject("a metric refers to a missing model");
        }
        if self
            .metrics
            .values()
            .flat_map(|metrics| metrics.values())
            .any(|value| !value.is_finite())
        {
            return reject("a metric is not finite");
        }

        let (start, end) = self.window;
        if start > end {
            return reject("the training window ends before it starts");
        }

        self.reference.validate(self).or_else(|reason| reject(&reason))
    }

    /// Scores the stored reference rows with every model, and fails if any bit differs from the
    /// score that was recorded in training.
    pub(super) fn self_test(&self, class: EventClass) -> Result<(), Error> {
        for CalibratedModel { kind, model, .. } in &self.models {
            let class = class.name();
            let detector = kind.name();
            let got = self
                .reference
                .score(&self.schema, &self.encoder, model)
                .map_err(|source| Error::Model { class, detector, source })?;

            let expected = self.reference.expected.get(kind).map_or(&[][..], Vec::as_slice);
            let first_mismatch = (0..got.len()).find(|&row| expected.get(row) != Some(&got[row]));
            if let Some(row) = first_mismatch {
                let expected = describe_score(expected.get(row));
                let got = describe_score(got.get(row));
                return Err(Error::SelfTest { class, detector, row, expected, got });
            }
        }
        Ok(())
    }
}

/// Formats a reference row's score for an error. The bits show differences that decimals hide.
fn describe_score(bits: Option<&Option<u32>>) -> String {
    match bits {
        Some(Some(bits)) => format!("{} ({bits:#010x})", f32::from_bits(*bits)),
        Some(None) => "abstained".to_owned(),
        None => "nothing".to_owned(),
    }
}
