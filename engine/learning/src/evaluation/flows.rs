//! Converts a flow capture to the same feature rows as `detect`, including history and windows.

use super::evaluator::{Evaluator, ScoredRow};
use domain::{EventBatch, EventClass};
use features::{CrossShardState, FeatureBatch, FeatureLimits, Featurizer};
use models::block::Block;
use models::bundle::Bundle;
use std::sync::Arc;

/// The feature extraction state of a single shard that sees the whole capture.
struct Extractor {
    surroundings: CrossShardState,
    featurizer: Featurizer,
}

impl Extractor {
    fn new() -> Self {
        let featurizer = Featurizer::new(FeatureLimits::per_shard(1));
        Self { surroundings: CrossShardState::default(), featurizer }
    }

    /// Extracts the features of all events. Without a bundle, the blocks stay unencoded.
    fn extract(&mut self, batch: &Arc<EventBatch>, bundle: Option<&Arc<Bundle>>) -> FeatureBatch {
        let context = self.surroundings.observe(batch);
        let rows = (0..batch.events.len() as u32).collect();
        self.featurizer.extract(batch, rows, &context, bundle.cloned())
    }
}

/// Returns the flows of a capture as one unencoded block, in order, or `None` if there are no
/// flows.
pub fn block(batches: &[Arc<EventBatch>]) -> Option<Block> {
    let mut extractor = Extractor::new();
    let blocks = batches.iter().flat_map(|batch| extractor.extract(batch, None).blocks);
    let flows = blocks.filter(|rows| rows.class == EventClass::Flow);
    Block::concat(&flows.map(|rows| rows.block).collect::<Vec<_>>())
}

/// Scores every event of a capture, in order. Calls `progress` with the number scored so far.
pub fn score(
    evaluator: &mut Evaluator,
    batches: &[Arc<EventBatch>],
    mut progress: impl FnMut(usize),
) -> Vec<ScoredRow> {
    let mut extractor = Extractor::new();
    let mut scored = Vec::new();
    for batch in batches {
        let features = extractor.extract(batch, Some(evaluator.bundle()));
        scored.extend(evaluator.score_batch(&features));
        progress(scored.len());
    }
    scored
}
