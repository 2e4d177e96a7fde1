//! One shard's pipeline from events to verdicts, as direct calls. It is the baseline for the actor
//! pipeline, and is used by tests, training and replay.

use crate::ensemble::Ensemble;
use crate::scorers::{Scorers, score_all};
use domain::{DetectorKind, EventBatch, Verdict};
use features::{EventContext, FeatureBatch, FeatureLimits, Featurizer};
use models::bundle::Bundle;
use models::calibration::Budget;
use rules::{CorrelationInput, EventView, PatternCache, RuleMatches, RuleSet, WindowValues};
use std::sync::Arc;

/// The results for the processed events of a batch, with one entry per event.
pub struct ProcessedBatch {
    pub features: FeatureBatch,
    pub verdicts: Vec<Verdict>,
    /// Each event's input to the correlation rules, if it has any.
    pub correlations: Vec<Option<CorrelationInput>>,
}

/// A detection shard that runs without actors.
pub struct Engine {
    featurizer: Featurizer,
    scorers: Vec<Scorers>,
    rules: Arc<RuleSet>,
    ensemble: Ensemble,
}

impl Engine {
    pub fn new(limits: FeatureLimits, rules: Arc<RuleSet>, budget: Budget) -> Self {
        Self {
            featurizer: Featurizer::new(limits),
            scorers: DetectorKind::PER_EVENT.into_iter().map(Scorers::new).collect(),
            rules,
            ensemble: Ensemble::new(budget),
        }
    }

    /// Analyzes the events at the indices `rows`. `contexts` has the counts across all shards for
    /// each event of the batch. Without a `bundle`, the rules decide alone.
    pub fn process(
        &mut self,
        batch: &Arc<EventBatch>,
        rows: Vec<u32>,
        contexts: &[EventContext],
        bundle: Option<Arc<Bundle>>,
    ) -> ProcessedBatch {
        let features = self.featurizer.extract(batch, rows, contexts, bundle);
        let matches = match_rules(&self.rules, &features).into_iter();
        let (hits, correlations) = matches.map(|row| (row.hits, row.correlation)).unzip();

        let results = score_all(&mut self.scorers, &features);
        let verdicts = self.ensemble.decide(&features, &results, hits);
        ProcessedBatch { features, verdicts, correlations }
    }
}

/// Evaluates the rules on each processed event, together with its counts of recent activity.
pub fn match_rules(rules: &RuleSet, features: &FeatureBatch) -> Vec<RuleMatches> {
    let cache = PatternCache::default();
    let evaluate = |(&index, window): (&u32, &WindowValues)| {
        let event = &features.batch.events[index as usize];
        let mut view = EventView::new(event, window, features.batch.raw(event));
        view.cache = Some(&cache);
        rules.evaluate(&view)
    };
    features.rows.iter().zip(&features.windows).map(evaluate).collect()
}
