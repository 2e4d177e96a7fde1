//! The registry from which a `/metrics` response is encoded.
//!
//! Histograms are recorded where the work happens. Counters and gauges are read from the state that
//! the subsystems have anyway, so they cost nothing between scrapes.

use actors::timings::Latencies;
use prometheus_client::encoding::{EncodeMetric, MetricEncoder, NoLabelSet, prometheus_text};
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::Registry;
use std::fmt;

/// The name of a metric family without the prefix `watchfire_`, its type, and its help text.
pub type Family<'a> = (&'a str, &'a str, &'a str);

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
        (name, kind, help): Family<'_>,
        series: impl IntoIterator<Item = (Labels, f64)>,
    ) {
        let own = |(labels, value): (Labels, f64)| {
            (
                labels.as_ref().iter().map(|&(key, value)| (key.into(), value.into())).collect(),
                value,
            )
        };
        let is_counter = kind == "counter";
        let series = Snapshot { is_counter, series: series.into_iter().map(own).collect() };
        // The registry appends the suffix and the full stop.
        self.0.register(name.trim_end_matches("_total"), help.trim_end_matches('.'), series);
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
    series: Vec<(Vec<(String, String)>, f64)>,
}

impl EncodeMetric for Snapshot {
    fn encode(&self, mut encoder: MetricEncoder<'_>) -> fmt::Result {
        for (labels, value) in &self.series {
            let mut series = encoder.encode_family(labels)?;
            // Whole numbers are written without a fraction.
            match (self.is_counter, Some(*value as u64).filter(|whole| *whole as f64 == *value)) {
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
        metrics.add(("x", "gauge", "X."), [([("source", "a\"\\\nb")], 1.0)]);
        assert!(metrics.finish().ends_with("\nwatchfire_x{source=\"a\\\"\\\\\\nb\"} 1\n"));
    }
}
