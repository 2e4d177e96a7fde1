//! The registry from which a `/metrics` response is encoded.
//!
//! Histograms are recorded where the work happens. Counters and gauges are read from the state that
//! the subsystems have anyway, so they cost nothing between scrapes.

use actors::timings::Latencies;
use prometheus_client::encoding::{EncodeMetric, MetricEncoder, NoLabelSet, prometheus_text};
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::Registry;
use std::fmt;

/// Describes a metric. Its name lacks the prefix `watchfire_`.
#[derive(Clone, Copy)]
pub struct Family<'a> {
    name: &'a str,
    help: &'a str,
    is_counter: bool,
}

/// Describes a metric that only rises while the process runs.
pub const fn counter<'a>(name: &'a str, help: &'a str) -> Family<'a> {
    Family { name, help, is_counter: true }
}

/// Describes a metric that may rise and fall.
pub const fn gauge<'a>(name: &'a str, help: &'a str) -> Family<'a> {
    Family { name, help, is_counter: false }
}

/// The metrics of one scrape.
pub struct Metrics(Registry);

impl Default for Metrics {
    fn default() -> Self {
        Self(Registry::with_prefix("watchfire"))
    }
}

impl Metrics {
    /// Adds a counter or gauge with one series for each set of labels. The sets must be bounded in
    /// number.
    pub fn add<'a, Labels: AsRef<[(&'a str, &'a str)]>>(
        &mut self,
        family: Family<'_>,
        series: impl IntoIterator<Item = (Labels, f64)>,
    ) {
        let Family { name, help, is_counter } = family;
        let series = series.into_iter().map(|(labels, value)| Series::new(labels.as_ref(), value));
        let snapshot = Snapshot { is_counter, series: series.collect() };
        // The registry appends `_total` to a counter's name and a full stop to the help text.
        self.0.register(name.trim_end_matches("_total"), help.trim_end_matches('.'), snapshot);
    }

    /// Adds a counter or gauge with one series and no labels.
    pub fn one(&mut self, family: Family<'_>, value: f64) {
        self.add(family, [([("", ""); 0], value)]);
    }

    pub fn histograms(&mut self, name: &str, help: &str, latencies: &Latencies) {
        self.0.register(name, help.trim_end_matches('.'), latencies.family());
    }

    /// Returns the metrics in the Prometheus text format.
    pub fn finish(self) -> String {
        let mut text = String::new();
        // Writing to a string does not fail.
        let _ = prometheus_text::encode(&mut text, &self.0);
        text
    }
}

/// The current values of a family.
#[derive(Debug)]
struct Snapshot {
    is_counter: bool,
    series: Vec<Series>,
}

#[derive(Debug)]
struct Series {
    labels: Vec<(String, String)>,
    value: f64,
}

impl Series {
    fn new(labels: &[(&str, &str)], value: f64) -> Self {
        let labels = labels.iter().map(|&(key, value)| (key.into(), value.into())).collect();
        Self { labels, value }
    }
}

impl EncodeMetric for Snapshot {
    fn encode(&self, mut encoder: MetricEncoder<'_>) -> fmt::Result {
        for Series { labels, value } in &self.series {
            let mut series = encoder.encode_family(labels)?;
            // Whole numbers are written without a fraction.
            let whole = Some(*value as u64).filter(|whole| *whole as f64 == *value);
            match (self.is_counter, whole) {
                (true, Some(whole)) => series.encode_counter::<NoLabelSet, _, u64>(&whole, None),
                (true, None) => series.encode_counter::<NoLabelSet, _, u64>(value, None),
                (false, Some(whole)) => series.encode_gauge(&whole),
                (false, None) => series.encode_gauge(value),
            }?;
        }
        Ok(())
    }

    fn metric_type(&self) -> MetricType {
        if self.is_counter { MetricType::Counter } else { MetricType::Gauge }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn label_value_cannot_start_a_new_series() {
        let mut metrics = Metrics::default();
        metrics.add(gauge("x", "X."), [([("source", "a\"\\\nb")], 1.0)]);
        assert!(metrics.finish().ends_with("\nwatchfire_x{source=\"a\\\"\\\\\\nb\"} 1\n"));
    }
}
