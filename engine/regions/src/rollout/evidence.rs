//! Measurements of a candidate bundle, and the regression test applied to them.

use super::limits::{
    ALARMS, LACKING, LATE, MIN_BATCHES, MIN_ROWS, ONE_SIDED, OVER_BUDGET, SLOW_MICROS, SLOWER, Z,
};
use serde::{Deserialize, Serialize};

/// The thresholds of the regression test.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Settings {
    /// The false positive budget, as a fraction of benign events.
    pub budget: f64,
}

/// Results of scoring the same rows with the candidate and the baseline, on one thread.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Pairs {
    pub rows: u64,
    /// Alarms raised by both.
    pub both: u64,
    /// Alarms raised only by the candidate.
    pub new: u64,
    /// Alarms raised only by the baseline.
    pub gone: u64,
    /// Rows with missing votes under the candidate.
    pub lacking: u64,
    /// Rows with missing votes under the baseline.
    pub lacked: u64,
    /// The candidate's scoring time in microseconds.
    pub micros: u64,
    /// The baseline's scoring time in microseconds.
    pub took: u64,
}

impl Pairs {
    pub fn add(&mut self, more: &Self) {
        let sum = |a: &mut u64, b: u64| *a = a.saturating_add(b);
        sum(&mut self.rows, more.rows);
        sum(&mut self.both, more.both);
        sum(&mut self.new, more.new);
        sum(&mut self.gone, more.gone);
        sum(&mut self.lacking, more.lacking);
        sum(&mut self.lacked, more.lacked);
        sum(&mut self.micros, more.micros);
        sum(&mut self.took, more.took);
    }

    /// Formats the counts as JSON object fields, for the evidence of a step.
    pub fn told(&self) -> String {
        let Self { rows, both, new, gone, lacking, lacked, .. } = self;
        let each = |micros: u64| micros / (*rows).max(1);
        format!(
            "\"rows\":{rows},\"both\":{both},\"new\":{new},\"gone\":{gone},\"lacking\":{lacking},\
             \"lacked\":{lacked},\"micros\":{},\"took\":{}",
            each(self.micros),
            each(self.took)
        )
    }
}

/// Counts of production verdicts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Live {
    pub rows: u64,
    /// Rows that the models flagged.
    pub alarms: u64,
    /// Batches or partial batches.
    pub batches: u64,
    /// Batches whose verdicts were late.
    pub late: u64,
}

impl Live {
    pub fn add(&mut self, more: &Self) {
        self.rows = self.rows.saturating_add(more.rows);
        self.alarms = self.alarms.saturating_add(more.alarms);
        self.batches = self.batches.saturating_add(more.batches);
        self.late = self.late.saturating_add(more.late);
    }
}

/// One node's measurements of a bundle since its last stage change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Report {
    pub version: u64,
    /// The log index of the last stage change that the node has applied.
    pub since: u64,
    /// Whether the node currently uses the bundle.
    pub uses: bool,
    /// The comparison with the baseline.
    pub pairs: Pairs,
    /// Verdicts produced with this bundle.
    pub with: Live,
    /// Verdicts produced with another bundle.
    pub without: Live,
}

/// The combined measurements of one region's nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Sums {
    pub nodes: usize,
    /// Number of nodes that use the bundle.
    pub using: usize,
    /// The comparison with the baseline.
    pub pairs: Pairs,
    /// Verdicts produced with this bundle.
    pub with: Live,
    /// Verdicts produced with another bundle.
    pub without: Live,
}

impl Sums {
    /// Counts a node, and adds its report if it sent one.
    pub fn add(&mut self, report: Option<&Report>) {
        self.nodes += 1;
        if let Some(report) = report {
            self.using += usize::from(report.uses);
            self.pairs.add(&report.pairs);
            self.with.add(&report.with);
            self.without.add(&report.without);
        }
    }
}

/// Returns the Wilson score interval of a proportion (Wilson: "Probable inference, the law of
/// succession, and statistical inference", JASA 1927). It remains valid for proportions of 0 and 1.
fn range(some: u64, all: u64) -> (f64, f64) {
    if all == 0 {
        return (0.0, 1.0);
    }
    let (n, z2) = (all as f64, Z * Z);
    let p = (some as f64 / n).min(1.0);
    let middle = (p + z2 / (2.0 * n)) / (1.0 + z2 / n);
    let half = Z / (1.0 + z2 / n) * (p * (1.0 - p) / n + z2 / (4.0 * n * n)).sqrt();
    (middle - half, middle + half)
}

fn low(some: u64, all: u64) -> f64 {
    range(some, all).0
}

fn high(some: u64, all: u64) -> f64 {
    range(some, all).1
}

/// Returns the evidence of a significant regression in a region, as JSON object fields. For a
/// canary region, `live` holds its production verdicts and those of all other regions.
pub fn regression(
    settings: &Settings,
    pairs: &Pairs,
    live: Option<(&Live, &Live)>,
) -> Option<String> {
    let accepted = ALARMS.max(settings.budget * OVER_BUDGET);
    let because = |why: &str| Some(format!("\"why\":\"{why}\",{}", pairs.told()));
    let &Pairs { rows, new, gone, lacking, lacked, micros, took, .. } = pairs;
    if rows >= MIN_ROWS {
        if low(new, rows) > accepted && new > gone.saturating_mul(ONE_SIDED) {
            return because("new alarms");
        }
        if low(lacking, rows) > LACKING + high(lacked, rows) {
            return because("votes are missing");
        }
        // There may be no baseline, in which case its time is zero.
        let before = took.max(rows.saturating_mul(SLOW_MICROS) / SLOWER);
        if micros > before.saturating_mul(SLOWER) {
            return because("scoring is slow");
        }
    }
    let (own, others) = live?;
    let told = |why: &str| {
        let Live { rows, alarms, batches, late } = own;
        let numbers =
            format!("\"judged\":{rows},\"alarms\":{alarms},\"batches\":{batches},\"late\":{late}");
        Some(format!("\"why\":\"{why}\",{numbers}"))
    };
    // An attack on this region alone raises the alarms of both bundles, so compare with other
    // regions only when there are too few paired rows.
    if rows < MIN_ROWS && own.rows >= MIN_ROWS {
        let elsewhere =
            if others.rows >= MIN_ROWS { high(others.alarms, others.rows) } else { 0.0 };
        if low(own.alarms, own.rows) > accepted.max(2.0 * elsewhere) {
            return told("more alarms than other regions");
        }
    }
    let both = own.batches >= MIN_BATCHES && others.batches >= MIN_BATCHES;
    if both && low(own.late, own.batches) > LATE + high(others.late, others.batches) {
        return told("verdicts are late");
    }
    None
}
