//! Hooks for observing verdicts without affecting their processing.
//!
//! The *digest* lists unusual events of devices that the models were not trained on.

use detection::tally::NewDeviceDigest;
use domain::Verdict;
use domain::timeline::Match;
use features::FeatureBatch;
use pretrained::shadow::Sample;
use std::sync::Arc;
use std::time::Duration;

/// An observer of each batch part and its verdicts.
///
/// It runs on the hot path, so slow work must go to a queue and be dropped when that is full.
pub trait VerdictObserver: Send + Sync {
    /// Observes the verdicts for `features`, produced `latency` after the batch was read.
    fn on_verdicts(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], latency: Duration);

    /// Observes the inputs of a pretrained model, which `sample` copies. It is called after the
    /// verdicts of their batch have been observed.
    fn on_pretrained(&self, _sample: &dyn Fn() -> Sample) {}

    /// Offers the digest of new devices, which the observer may drain. It is called each time the
    /// pipeline is about to store its results.
    fn on_digest(&self, _digest: &mut NewDeviceDigest) {}

    /// Returns whether the observer needs [`Self::on_matches`].
    fn wants_matches(&self) -> bool {
        false
    }

    /// Observes the matches of a batch that any observer wants, after the exceptions were applied.
    fn on_matches(&self, _matches: &[Match]) {}
}

/// An observer that does nothing.
#[derive(Clone, Copy, Debug, Default)]
pub struct NoopObserver;

impl VerdictObserver for NoopObserver {
    fn on_verdicts(&self, _: &Arc<FeatureBatch>, _: &[Verdict], _: Duration) {}
}

/// Calls each observer in order.
impl VerdictObserver for Vec<Arc<dyn VerdictObserver>> {
    fn on_verdicts(&self, features: &Arc<FeatureBatch>, verdicts: &[Verdict], latency: Duration) {
        for observer in self {
            observer.on_verdicts(features, verdicts, latency);
        }
    }

    fn on_pretrained(&self, sample: &dyn Fn() -> Sample) {
        for observer in self {
            observer.on_pretrained(sample);
        }
    }

    fn on_digest(&self, digest: &mut NewDeviceDigest) {
        for observer in self {
            observer.on_digest(digest);
        }
    }

    fn wants_matches(&self) -> bool {
        self.iter().any(|observer| observer.wants_matches())
    }

    fn on_matches(&self, matches: &[Match]) {
        for observer in self {
            observer.on_matches(matches);
        }
    }
}
