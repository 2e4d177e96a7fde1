//! Runs one detector on one shard, with a scorer per event class and bundle.

use crate::bundle::{Bundle, ClassModels};
use crate::detector::{BatchScores, Error, Scorer};
use crate::ensemble::{DetectorResults, detectors_for};
use crate::features::FeatureBatch;
use domain::verdict::Absence;
use domain::{DetectorKind, EventClass};
use std::collections::BTreeMap;
use std::sync::Arc;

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
        let scorer = |models: &ClassModels| Some(Arc::clone(models.model(self.kind)?.0).scorer());
        let classes = bundle.classes.iter();
        self.by_class = classes.filter_map(|(&class, m)| Some((class, scorer(m)?))).collect();
    }

    /// Scores the blocks that this detector applies to. One failing block fails the whole batch.
    pub fn score(&mut self, features: &FeatureBatch) -> Result<BatchScores, Error> {
        let Some(bundle) = &features.bundle else {
            return Ok(vec![None; features.blocks.len()]);
        };
        self.sync_bundle(bundle);
        let scores = features.blocks.iter().map(|(class, block, _)| {
            let applies = detectors_for(*class).contains(&self.kind);
            let Some(scorer) = self.by_class.get_mut(class).filter(|_| applies) else {
                return Ok(None);
            };
            let mut out = Vec::with_capacity(block.len());
            scorer.score(block, &mut out)?;
            Ok(Some(out))
        });
        scores.collect()
    }
}

/// Scores a batch with each detector in turn.
pub(crate) fn score_all(scorers: &mut [Scorers], features: &FeatureBatch) -> DetectorResults {
    scorers.iter_mut().map(|s| (s.kind, s.score(features).map_err(|_| Absence::Failed))).collect()
}
