//! Writer for the Prometheus text format.

use std::fmt::Write as _;

/// The name of a metric family without the prefix `watchfire_`, its type, and its help text.
pub type Family<'a> = (&'a str, &'a str, &'a str);

/// The body of a `/metrics` response.
#[derive(Default)]
pub struct Metrics(String);

impl Metrics {
    /// Writes a family with one series for each set of labels. The sets must be bounded in number.
    pub fn add<'a, Labels: AsRef<[(&'a str, &'a str)]>>(
        &mut self,
        (name, kind, help): Family<'_>,
        series: impl IntoIterator<Item = (Labels, f64)>,
    ) {
        // Writing to a string does not fail.
        let _ = writeln!(self.0, "# HELP watchfire_{name} {help}\n# TYPE watchfire_{name} {kind}");
        for (labels, value) in series {
            let label = |(name, value): &(&str, &str)| format!("{name}=\"{}\"", escape(value));
            let labels: Vec<String> = labels.as_ref().iter().map(label).collect();
            let labels =
                if labels.is_empty() { String::new() } else { format!("{{{}}}", labels.join(",")) };
            let _ = writeln!(self.0, "watchfire_{name}{labels} {value}");
        }
    }

    /// Writes a family with one series and no labels.
    pub fn one(&mut self, family: Family<'_>, value: f64) {
        self.add(family, [([("", ""); 0], value)]);
    }

    pub fn finish(self) -> String {
        self.0
    }
}

fn escape(label: &str) -> String {
    label.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n")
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
