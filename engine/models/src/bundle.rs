//! The model bundle, which is the unit of rollout: the schema, encoder, models and calibrators of
//! each event class, under one version and one hash.
//!
//! The encoding is canonical, so training twice with the same rows and seed gives the same hash.
//! Loading rejects any altered byte, decodes each model through the catalogue, and re-scores the
//! reference rows. A node whose arithmetic differs therefore fails before it scores a real event.
//!
//! The *reference rows* are a few training inputs, stored with their scores.

use crate::blend::Blend;
use crate::calibration::Calibrator;
use crate::detector::{self, Model};
use crate::detectors::CATALOGUE;
use crate::encoder::Encoder;
use crate::schema::Schema;
use domain::{DetectorKind, EntityId, EventClass, Timestamp, codec};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

mod class;
mod reference;
pub use reference::{REFERENCE_ROWS, ReferenceRow, ReferenceSet};

/// Format version of the sealed frame and its payload.
const FORMAT: u8 = 2;

/// Format version of a payload followed by each class's entities. A bundle without entities uses
/// the earlier version, which keeps its bytes and hash stable.
const ENTITIES_FORMAT: u8 = 3;

/// Format version that adds the window models. Likewise, only a bundle that has them uses it.
const WINDOWS_FORMAT: u8 = 4;

/// Format version that adds the pretrained models, for a bundle that has them.
const PRETRAINED_FORMAT: u8 = 5;

/// Maximum size of the training data description, which is meant to be one line.
pub const MAX_DESCRIPTION_BYTES: usize = 1_024;

/// An error from building or loading a bundle.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("invalid model bundle: {0}")]
    Codec(#[from] codec::Error),
    #[error("{0} does not match its hash; the file may be corrupt")]
    Hash(String),
    #[error("the model bundle's description has {0} bytes; the limit is {MAX_DESCRIPTION_BYTES}")]
    Description(usize),
    #[error("the model bundle is corrupt ({class} events): {reason}")]
    Class { class: &'static str, reason: String },
    #[error(
        "the model bundle was written by another release: its {detector} model for {class} events \
         has unsupported format {format}"
    )]
    UnknownDetector { class: &'static str, detector: &'static str, format: u8 },
    #[error("cannot use the model bundle's {detector} model for {class} events: {source}")]
    Model { class: &'static str, detector: &'static str, source: detector::Error },
    #[error(
        "the {detector} model for {class} events does not reproduce the scores stored in the \
         model bundle: reference row {row} scores {got}, expected {expected}"
    )]
    SelfTest {
        class: &'static str,
        detector: &'static str,
        row: usize,
        expected: String,
        got: String,
    },
}

/// A serialized model with its provenance.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Artifact {
    pub kind: DetectorKind,
    pub format: u8,
    /// Hash of the model's input schema.
    pub schema_hash: [u8; 32],
    /// The model's canonical encoding.
    pub bytes: Vec<u8>,
    /// BLAKE3 hash of `bytes`.
    pub hash: [u8; 32],
    pub rows: u64,
    /// Event times of the first and last training row.
    pub window: (Timestamp, Timestamp),
    pub seed: u64,
    pub metrics: BTreeMap<String, f64>,
}

impl Artifact {
    /// Verifies the hash and decodes the model through the catalogue.
    pub fn open(&self, class: EventClass) -> Result<Arc<dyn Model>, Error> {
        let class = class.name();
        let detector = self.kind.name();
        if blake3::hash(&self.bytes) != self.hash {
            return Err(Error::Hash(format!("the {detector} model for {class} events")));
        }

        // A detector reads all formats up to its latest. A model's first byte is its format.
        let entry = CATALOGUE
            .iter()
            .find(|entry| entry.kind == self.kind && self.format <= entry.format)
            .filter(|_| self.bytes.first() == Some(&self.format))
            .ok_or(Error::UnknownDetector { class, detector, format: self.format })?;
        let model = (entry.decode)(&self.bytes).map_err(|source| Error::Model {
            class,
            detector,
            source,
        })?;

        if model.kind() != self.kind {
            let reason = format!("the {detector} entry holds the {} model", model.kind().name());
            return Err(Error::Class { class, reason });
        }
        Ok(model)
    }
}

/// A detector's trained model, and the calibrator that tells how rare each of its scores is.
#[derive(Clone, Debug)]
pub struct CalibratedModel {
    pub kind: DetectorKind,
    pub model: Arc<dyn Model>,
    pub calibrator: Calibrator,
}

/// The models and metadata needed to score one event class.
#[derive(Clone, Debug)]
pub struct ClassModels {
    pub schema: Arc<Schema>,
    /// Maps features to the models' input columns.
    pub encoder: Encoder,
    /// The three voters. A voter without a model abstains.
    pub voters: [DetectorKind; 3],
    /// The models with their calibrators, in catalogue order.
    pub models: Vec<CalibratedModel>,
    /// Evaluation metrics of each model by name. All values are finite.
    pub metrics: BTreeMap<DetectorKind, BTreeMap<String, f64>>,
    /// Combines the tails into one decision.
    pub ensemble: Blend,
    pub reference: ReferenceSet,
    /// Number of training rows or, for a learning cycle, of the events that they represent.
    pub rows: u64,
    /// Event times of the first and last training row.
    pub window: (Timestamp, Timestamp),
    /// Entities in the training data. Empty if the bundle does not record them.
    pub entities: BTreeSet<EntityId>,
}

impl ClassModels {
    pub fn model(&self, kind: DetectorKind) -> Option<(&Arc<dyn Model>, &Calibrator)> {
        let entry = self.models.iter().find(|entry| entry.kind == kind)?;
        Some((&entry.model, &entry.calibrator))
    }

    /// Returns rows per day over the training window, or `None` if the window is under a minute.
    pub fn events_per_day(&self) -> Option<f64> {
        let (first, last) = self.window;
        let seconds = last.since(first);
        (seconds >= 60.0).then(|| self.rows as f64 * 86_400.0 / seconds)
    }
}

/// All models, calibrators and schemas under one version.
#[derive(Clone, Debug)]
pub struct Bundle {
    /// Increases with every bundle in a cluster.
    pub version: u32,
    /// BLAKE3 hash of the canonical content.
    pub hash: [u8; 32],
    pub classes: BTreeMap<EventClass, ClassModels>,
    /// Human-readable description of the training data.
    pub created_from: String,
    pub seed: u64,
    /// The window models and baselines, which the `entities` crate encodes.
    pub windows: Option<Arc<[u8]>>,
    /// The models that the `pretrained` crate encodes. Without them, the built-in ones apply.
    pub pretrained: Option<Arc<[u8]>>,
}

/// A bundle's canonical content.
#[derive(Serialize, Deserialize)]
struct BundleContent {
    version: u32,
    seed: u64,
    created_from: String,
    classes: BTreeMap<EventClass, class::StoredClass>,
}

/// The content of a bundle in the latest format. Each earlier format lacks one more field.
#[derive(Deserialize)]
struct Parts {
    content: BundleContent,
    entities: BTreeMap<EventClass, BTreeSet<EntityId>>,
    windows: Option<Arc<[u8]>>,
    pretrained: Option<Arc<[u8]>>,
}

impl Parts {
    fn decode(bytes: &[u8]) -> Result<Self, codec::Error> {
        // The first byte is the format. Decoding as the latest one rejects an unknown format.
        let (content, entities, windows) = match bytes.first() {
            Some(&FORMAT) => (codec::decode(FORMAT, bytes)?, BTreeMap::new(), None),
            Some(&ENTITIES_FORMAT) => {
                let (content, entities) = codec::decode(ENTITIES_FORMAT, bytes)?;
                (content, entities, None)
            }
            Some(&WINDOWS_FORMAT) => codec::decode(WINDOWS_FORMAT, bytes)?,
            _ => return codec::decode(PRETRAINED_FORMAT, bytes),
        };
        Ok(Self { content, entities, windows, pretrained: None })
    }
}

/// The outer frame of a bundle: the encoded content and its hash.
#[derive(Serialize, Deserialize)]
struct SealedBundle {
    hash: [u8; 32],
    content: Vec<u8>,
}

impl Bundle {
    /// Assembles trained classes, validates them, runs the self-test and computes the hash.
    pub fn new(
        version: u32,
        seed: u64,
        created_from: impl Into<String>,
        classes: BTreeMap<EventClass, ClassModels>,
    ) -> Result<Self, Error> {
        let created_from = created_from.into();
        let bundle = Self {
            version,
            hash: [0; 32],
            classes,
            created_from,
            seed,
            windows: None,
            pretrained: None,
        };
        bundle.validate()?;
        // This replaces the placeholder hash.
        bundle.rehashed()
    }

    /// Replaces the window models, and computes the new hash.
    pub fn with_windows(self, windows: Option<Arc<[u8]>>) -> Result<Self, Error> {
        Self { windows, ..self }.rehashed()
    }

    /// Replaces the pretrained models, and computes the new hash.
    pub fn with_pretrained(self, pretrained: Option<Arc<[u8]>>) -> Result<Self, Error> {
        Self { pretrained, ..self }.rehashed()
    }

    /// Takes over the window models and the pretrained models of `other`.
    pub fn with_parts_of(self, other: &Self) -> Result<Self, Error> {
        let windows = other.windows.clone();
        Self { windows, pretrained: other.pretrained.clone(), ..self }.rehashed()
    }

    fn rehashed(mut self) -> Result<Self, Error> {
        self.hash = *blake3::hash(&self.content()?).as_bytes();
        Ok(self)
    }

    /// Returns the first eight bytes of the hash, which identify the bundle in a verdict.
    pub fn id(&self) -> u64 {
        let [a, b, c, d, e, f, g, h, ..] = self.hash;
        u64::from_le_bytes([a, b, c, d, e, f, g, h])
    }

    /// Returns `true` if `entity` is known to be absent from all training data.
    pub fn is_unseen_entity(&self, entity: EntityId) -> bool {
        self.classes
            .values()
            .all(|models| !models.entities.is_empty() && !models.entities.contains(&entity))
    }

    /// Returns the canonical encoding. Fails if the bundle changed after it was hashed.
    pub fn encode(&self) -> Result<Vec<u8>, Error> {
        let content = self.content()?;
        if blake3::hash(&content) != self.hash {
            return Err(Error::Hash("the model bundle".into()));
        }
        Ok(codec::encode(FORMAT, &SealedBundle { hash: self.hash, content })?)
    }

    /// Loads a bundle: verifies the hashes, validates the classes and runs the self-test.
    pub fn decode(bytes: &[u8]) -> Result<Self, Error> {
        let SealedBundle { hash, content } = codec::decode(FORMAT, bytes)?;
        if blake3::hash(&content) != hash {
            return Err(Error::Hash("the model bundle".into()));
        }

        let Parts { content: stored, mut entities, windows, pretrained } = Parts::decode(&content)?;
        let mut classes = BTreeMap::new();
        for (class, stored_class) in stored.classes {
            let class_entities = entities.remove(&class).unwrap_or_default();
            let models =
                ClassModels::from_stored(class, stored_class, stored.seed, class_entities)?;
            classes.insert(class, models);
        }

        let bundle = Self {
            version: stored.version,
            hash,
            classes,
            created_from: stored.created_from,
            seed: stored.seed,
            windows,
            pretrained,
        };
        bundle.validate()?;
        Ok(bundle)
    }

    /// Re-scores the reference rows of every class and compares the scores bit for bit.
    pub fn self_test(&self) -> Result<(), Error> {
        for (&class, models) in &self.classes {
            models.self_test(class)?;
        }
        Ok(())
    }

    fn validate(&self) -> Result<(), Error> {
        if self.created_from.len() > MAX_DESCRIPTION_BYTES {
            return Err(Error::Description(self.created_from.len()));
        }

        for (&class, models) in &self.classes {
            models.validate(class)?;
        }
        self.self_test()
    }

    /// Encodes the content in the earliest format that can hold it.
    fn content(&self) -> Result<Vec<u8>, Error> {
        let mut classes = BTreeMap::new();
        for (&class, models) in &self.classes {
            classes.insert(class, models.to_stored(class, self.seed)?);
        }
        let stored = BundleContent {
            version: self.version,
            seed: self.seed,
            created_from: self.created_from.clone(),
            classes,
        };

        let entities: BTreeMap<_, _> =
            self.classes.iter().map(|(class, models)| (class, &models.entities)).collect();
        Ok(if self.pretrained.is_some() {
            codec::encode(PRETRAINED_FORMAT, &(stored, entities, &self.windows, &self.pretrained))?
        } else if self.windows.is_some() {
            codec::encode(WINDOWS_FORMAT, &(stored, entities, &self.windows))?
        } else if entities.values().all(|entities| entities.is_empty()) {
            codec::encode(FORMAT, &stored)?
        } else {
            codec::encode(ENTITIES_FORMAT, &(stored, entities))?
        })
    }
}

#[cfg(test)]
mod tests;
