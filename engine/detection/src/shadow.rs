//! Shadow scoring: re-scores already analyzed rows with another bundle, with no side effects.
//! Features do not depend on the bundle, so the full entity history applies.

use crate::ensemble::Ensemble;
use crate::scorers::{Scorers, score_all};
use domain::{DetectorKind, Severity, Verdict, VerdictSource};
use features::{ClassBlock, FeatureBatch};
use models::block::Block;
use models::bundle::Bundle;
use models::calibration::Budget;
use ndarray::Array2;
use std::sync::Arc;

/// A shadow scorer. It keeps its scorer state for as long as the bundle stays the same.
pub struct ShadowScorer {
    scorers: Vec<Scorers>,
    ensemble: Ensemble,
}

impl ShadowScorer {
    pub fn new(budget: Budget) -> Self {
        let scorers = DetectorKind::PER_EVENT.into_iter().map(Scorers::new).collect();
        Self { scorers, ensemble: Ensemble::new(budget) }
    }

    /// Returns the verdicts that `bundle` gives a batch, reusing the rule hits from `verdicts`.
    pub fn score(
        &mut self,
        features: &FeatureBatch,
        verdicts: &[Verdict],
        bundle: Option<&Arc<Bundle>>,
    ) -> Vec<Verdict> {
        let features = reencode(features, bundle);
        let results = score_all(&mut self.scorers, &features);
        let hits = verdicts.iter().map(|verdict| verdict.rules.clone()).collect();
        self.ensemble.decide(&features, &results, hits)
    }
}

/// Re-encodes a batch's rows for another bundle.
fn reencode(features: &FeatureBatch, bundle: Option<&Arc<Bundle>>) -> FeatureBatch {
    let mut blocks = Vec::with_capacity(features.blocks.len());
    for ClassBlock { class, block, positions } in &features.blocks {
        let encoded = match bundle.and_then(|bundle| bundle.classes.get(class)) {
            Some(models) => models.encoder.encode(block.raw.view(), block.categories.view()),
            // Without models there is no encoder, and so no encoded column.
            None => Array2::zeros((block.len(), 0)),
        };
        let block = Block { encoded, ..block.clone() };
        blocks.push(ClassBlock { class: *class, block, positions: positions.clone() });
    }

    FeatureBatch {
        batch: Arc::clone(&features.batch),
        rows: features.rows.clone(),
        windows: features.windows.clone(),
        repeats: features.repeats.clone(),
        blocks,
        bundle: bundle.cloned(),
    }
}

/// Returns `true` if the models flagged the event and no rule could have flagged it.
/// A rollout compares bundles by these alarms, since the rules are the same for both.
pub fn is_model_alarm(verdict: &Verdict) -> bool {
    // In some logs, even a rule of low severity flags an event.
    verdict.flagged && verdict.rules.iter().all(|hit| hit.severity < Severity::Low)
}

/// Returns `true` if a voter is missing or the rules decided alone.
/// A rollout counts such verdicts for the old and the new bundle.
pub fn has_missing_votes(verdict: &Verdict) -> bool {
    verdict.source == VerdictSource::Rules || verdict.missing().next().is_some()
}
