//! Who looks at verdicts as they are made, beside what is done with them.

use detection::features::FeatureBatch;
use detection::tally::Digest;
use std::sync::Arc;
use std::time::Duration;
use threat::Verdict;

/// Sees each part of a batch with its verdicts. It is called on the way of every event: what takes
/// time is done elsewhere, and what has no room there is left out.
pub trait Watch: Send + Sync {
    /// These rows got these verdicts, so long after they were read.
    fn decided(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], took: Duration);

    /// This was gathered of new devices, and may be taken away. It is called with each record.
    fn gathered(&self, _digest: &mut Digest) {}
}

/// Nobody looks.
#[derive(Clone, Copy, Debug, Default)]
pub struct Nobody;

impl Watch for Nobody {
    fn decided(&self, _: &Arc<FeatureBatch>, _: &[Verdict], _: Duration) {}
}

/// Several look, one after the other.
impl<const N: usize> Watch for [Arc<dyn Watch>; N] {
    fn decided(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], took: Duration) {
        self.iter().for_each(|watch| watch.decided(features, verdicts, took));
    }

    fn gathered(&self, digest: &mut Digest) {
        self.iter().for_each(|watch| watch.gathered(digest));
    }
}
