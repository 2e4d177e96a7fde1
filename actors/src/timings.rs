//! Latency histograms, in seconds.

use prometheus_client::metrics::family::Family;
use prometheus_client::metrics::histogram::Histogram;

/// The bucket bounds, from an idle mailbox to a request that is about to time out. They include the
/// verdict latency target of 100 ms.
const BUCKETS: [f64; 12] =
    [0.0001, 0.0005, 0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1.0, 2.5, 10.0];

type Labels = Vec<(&'static str, String)>;

/// A family of latency histograms. The label values must be bounded in number. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Latencies(Family<Labels, Histogram, fn() -> Histogram>);

impl Default for Latencies {
    fn default() -> Self {
        Self(Family::new_with_constructor(|| Histogram::new(BUCKETS)))
    }
}

impl Latencies {
    /// Returns the histogram with these labels, and creates it if necessary.
    pub fn with_labels(&self, labels: &[(&'static str, &str)]) -> Histogram {
        let labels = labels.iter().map(|&(name, value)| (name, value.to_owned())).collect();
        self.0.get_or_create_owned(&labels)
    }

    /// Returns the family, for a metrics registry.
    pub fn family(&self) -> Family<Labels, Histogram, fn() -> Histogram> {
        self.0.clone()
    }
}

/// The histograms that a node's actors record.
#[derive(Clone, Debug, Default)]
pub struct Timings {
    /// The time that messages are queued, by kind of actor.
    pub mailbox_wait: Latencies,
    /// The time to score one batch, by detector.
    pub inference: Latencies,
}
