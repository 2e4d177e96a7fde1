//! Hooks for observing verdicts without affecting their processing.

use detection::features::FeatureBatch;
use detection::tally::Digest;
use std::sync::Arc;
use std::time::Duration;
use threat::Verdict;

/// An observer of each batch part and its verdicts.
///
/// It runs on the hot path. Implementations must move slow work elsewhere and drop it when their
/// queue is full.
pub trait Watch: Send + Sync {
    /// Observes the verdicts for `features`, produced `latency` after the batch was read.
    fn decided(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], took: Duration);

    /// Offers the digest of new devices, which the observer may drain. Called once per record.
    fn gathered(&self, _digest: &mut Digest) {}
}

/// An observer that does nothing.
#[derive(Clone, Copy, Debug, Default)]
pub struct Nobody;

impl Watch for Nobody {
    fn decided(&self, _: &Arc<FeatureBatch>, _: &[Verdict], _: Duration) {}
}

/// Calls each observer in order.
impl<const N: usize> Watch for [Arc<dyn Watch>; N] {
    fn decided(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], took: Duration) {
        self.iter().for_each(|watch| watch.decided(features, verdicts, took));
    }

    fn gathered(&self, digest: &mut Digest) {
        self.iter().for_each(|watch| watch.gathered(digest));
    }
}
