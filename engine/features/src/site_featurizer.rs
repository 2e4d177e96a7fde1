//! Extracts the features of a whole site on one thread.

use crate::{CrossShardState, FeatureBatch, FeatureLimits, Featurizer};
use domain::EventBatch;
use models::bundle::Bundle;
use std::sync::Arc;

/// The feature state of a site that has a single shard. Training, evaluation and backtests use it,
/// so their rows equal those of a node.
pub struct SiteFeaturizer {
    cross_shard: CrossShardState,
    shard: Featurizer,
}

impl Default for SiteFeaturizer {
    fn default() -> Self {
        let shard = Featurizer::new(FeatureLimits::per_shard(1));
        Self { cross_shard: CrossShardState::default(), shard }
    }
}

impl SiteFeaturizer {
    /// Extracts the features of all events. Without a `bundle`, the blocks stay unencoded.
    pub fn extract(
        &mut self,
        batch: impl Into<Arc<EventBatch>>,
        bundle: Option<Arc<Bundle>>,
    ) -> FeatureBatch {
        let batch = batch.into();
        let contexts = self.cross_shard.observe(&batch);
        let rows = (0..batch.events.len() as u32).collect();
        self.shard.extract(&batch, rows, &contexts, bundle)
    }

    pub fn cross_shard(&self) -> &CrossShardState {
        &self.cross_shard
    }
}
