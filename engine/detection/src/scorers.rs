//! Runs one detector on one shard, with a scorer per event class and bundle.
//!
//! A *scorer* runs one trained model and may cache state per entity.

use crate::ensemble::{DetectorResults, detectors_for};
use domain::verdict::Absence;
use domain::{DetectorKind, EventClass};
use features::{ClassBlock, FeatureBatch};
use models::bundle::Bundle;
use models::detector::{BatchScores, Error, Scorer};
use std::collections::BTreeMap;
use std::sync::Arc;

/// One detector's scorers, by event class.
pub struct Scorers {
    kind: DetectorKind,
    /// The ID of the bundle that the scorers come from, or 0 if there has been none.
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

    /// Replaces the scorers, and so their state, if the bundle has changed.
    fn sync_bundle(&mut self, bundle: &Bundle) {
        if self.bundle == bundle.id() {
            return;
        }

        self.bundle = bundle.id();
        self.by_class.clear();
        for (&class, models) in &bundle.classes {
            if let Some((model, _)) = models.model(self.kind) {
                self.by_class.insert(class, Arc::clone(model).scorer());
            }
        }
    }

    /// Scores the blocks that this detector applies to. One failing block fails the whole batch.
    ///
    /// The result has one entry per block, which is `None` if the detector has no model for its
    /// class, or no bundle has been trained yet.
    pub fn score(&mut self, features: &FeatureBatch) -> Result<BatchScores, Error> {
        let Some(bundle) = &features.bundle else {
            return Ok(vec![None; features.blocks.len()]);
        };
        self.sync_bundle(bundle);

        let mut scores = Vec::with_capacity(features.blocks.len());
        for ClassBlock { class, block, .. } in &features.blocks {
            if detectors_for(*class).contains(&self.kind)
                && let Some(scorer) = self.by_class.get_mut(class)
            {
                let mut block_scores = Vec::with_capacity(block.len());
                scorer.score(block, &mut block_scores)?;
                scores.push(Some(block_scores));
            } else {
                scores.push(None);
            }
        }
        Ok(scores)
    }
}

/// Scores a batch with each detector in turn.
pub(crate) fn score_all(scorers: &mut [Scorers], features: &FeatureBatch) -> DetectorResults {
    scorers
        .iter_mut()
        .map(|detector| (detector.kind, detector.score(features).map_err(|_| Absence::Failed)))
        .collect()
}
