//! Runs one detector on one shard, with a scorer per event class. The scorers are rebuilt when the
//! bundle changes.

use crate::bundle::Bundle;
use crate::detector::{BatchScores, Error, Scorer};
use crate::ensemble::detectors_for;
use crate::features::FeatureBatch;
use domain::{DetectorKind, EventClass};
use std::collections::BTreeMap;

/// One detector's scorers, by event class.
pub struct Scorers {
    kind: DetectorKind,
    bundle: u64,
    by_class: BTreeMap<EventClass, Box<dyn Scorer>>,
}

impl Scorers {
    /// Creates an empty set. The first batch supplies the bundle.
    pub fn new(kind: DetectorKind) -> Self {
        Self { kind, bundle: 0, by_class: BTreeMap::new() }
    }

    pub const fn kind(&self) -> DetectorKind {
        self.kind
    }

    fn sync_bundle(&mut self, bundle: &Bundle) {
        if self.bundle == bundle.id() {
            return;
        }
        self.bundle = bundle.id();
        self.by_class = bundle
            .classes
            .iter()
            .filter_map(|(&class, models)| {
                let (model, _) = models.model(self.kind)?;
                Some((class, std::sync::Arc::clone(model).scorer()))
            })
            .collect();
    }

    /// Scores the blocks that this detector applies to, using the batch's bundle.
    ///
    /// # Errors
    /// Returns the first scorer error. The detector then has no scores for the batch.
    pub fn score(&mut self, features: &FeatureBatch) -> Result<BatchScores, Error> {
        let Some(bundle) = &features.bundle else {
            return Ok(vec![None; features.blocks.len()]);
        };
        self.sync_bundle(bundle);
        features
            .blocks
            .iter()
            .map(|(class, block, _)| {
                if !detectors_for(*class).contains(&self.kind) {
                    return Ok(None);
                }
                let Some(scorer) = self.by_class.get_mut(class) else { return Ok(None) };
                let mut out = Vec::with_capacity(block.len());
                scorer.score(block, &mut out)?;
                Ok(Some(out))
            })
            .collect()
    }
}
