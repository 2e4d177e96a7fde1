//! The path from events to verdicts as direct calls, for callers that need no actors.

use crate::ensemble::Ensemble;
use crate::processor::ShardVerdict;
use crate::scorers::{Scorers, score_all};
use domain::{DetectorKind, EventBatch, Verdict};
use features::{FeatureBatch, SiteFeaturizer};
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

impl ProcessedBatch {
    /// Converts the results to the input of the [processor](crate::processor).
    pub fn into_shard_verdicts(self) -> Vec<ShardVerdict> {
        let features = Arc::new(self.features);
        let results = (0..).zip(self.verdicts).zip(self.correlations);
        results
            .map(|((position, verdict), correlation)| {
                let features = Arc::clone(&features);
                ShardVerdict { features, position, verdict, correlation }
            })
            .collect()
    }
}

/// Analyzes all events of one site on the calling thread.
pub struct Pipeline {
    featurizer: SiteFeaturizer,
    judge: Judge,
}

impl Pipeline {
    pub fn new(rules: Arc<RuleSet>, budget: Budget) -> Self {
        Self { featurizer: SiteFeaturizer::default(), judge: Judge::new(rules, budget) }
    }

    /// Without a `bundle`, the rules decide alone.
    pub fn process(
        &mut self,
        batch: impl Into<Arc<EventBatch>>,
        bundle: Option<Arc<Bundle>>,
    ) -> ProcessedBatch {
        self.judge.decide(self.featurizer.extract(batch, bundle))
    }
}

/// The stages of one shard that follow its features: rules, detectors and their vote.
pub struct Judge {
    rules: Arc<RuleSet>,
    scorers: Vec<Scorers>,
    ensemble: Ensemble,
}

impl Judge {
    pub fn new(rules: Arc<RuleSet>, budget: Budget) -> Self {
        let scorers = DetectorKind::PER_EVENT.into_iter().map(Scorers::new).collect();
        Self { rules, scorers, ensemble: Ensemble::new(budget) }
    }

    pub fn decide(&mut self, features: FeatureBatch) -> ProcessedBatch {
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
