//! Converts a flow capture to the same feature rows as `detect`, including history and windows.

use super::evaluator::{Evaluator, ScoredRow};
use domain::{EventBatch, EventClass};
use features::SiteFeaturizer;
use models::block::Block;
use std::sync::Arc;

/// Returns the flows of a capture as one unencoded block, in order, or `None` if there are no
/// flows.
pub fn block(batches: &[Arc<EventBatch>]) -> Option<Block> {
    let mut featurizer = SiteFeaturizer::default();
    let blocks =
        batches.iter().flat_map(|batch| featurizer.extract(Arc::clone(batch), None).blocks);
    let flows = blocks.filter(|rows| rows.class == EventClass::Flow);
    Block::concat(&flows.map(|rows| rows.block).collect::<Vec<_>>())
}

/// Scores every event of a capture, in order. Calls `progress` with the number scored so far.
pub fn score(
    evaluator: &mut Evaluator,
    batches: &[Arc<EventBatch>],
    mut progress: impl FnMut(usize),
) -> Vec<ScoredRow> {
    let mut featurizer = SiteFeaturizer::default();
    let mut scored = Vec::new();
    for batch in batches {
        let features = featurizer.extract(Arc::clone(batch), Some(Arc::clone(evaluator.bundle())));
        scored.extend(evaluator.score_batch(&features));
        progress(scored.len());
    }
    scored
}
