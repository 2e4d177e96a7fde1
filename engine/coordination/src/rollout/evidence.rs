//! Measurements of a candidate bundle, and the regression test applied to them.
//!
//! Rates are compared by their confidence bounds, so noise causes no rollback.

use super::limits::{
    BUDGET_FACTOR, MAX_EXTRA_LATE_RATE, MAX_EXTRA_MISSING_RATE, MAX_SLOWDOWN, MIN_BATCHES,
    MIN_ROWS, MIN_TOLERATED_ALARM_RATE, NEW_TO_GONE_RATIO, SLOW_MICROS, STALL_MICROS, Z_SCORE,
};
use serde::{Deserialize, Serialize};

/// The thresholds of the regression test.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct RolloutConfig {
    /// The false positive budget, as a fraction of benign events.
    pub budget: f64,
}

/// Results of scoring the same rows with the candidate and the baseline, on one thread.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PairedCounts {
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

impl PairedCounts {
    /// Counts whether the candidate and the baseline raise an alarm on the same row.
    pub const fn count_alarms(&mut self, candidate: bool, baseline: bool) {
        match (candidate, baseline) {
            (true, true) => self.both += 1,
            (true, false) => self.new += 1,
            (false, true) => self.gone += 1,
            (false, false) => {}
        }
    }

    pub fn add(&mut self, other: &Self) {
        self.rows = self.rows.saturating_add(other.rows);
        self.both = self.both.saturating_add(other.both);
        self.new = self.new.saturating_add(other.new);
        self.gone = self.gone.saturating_add(other.gone);
        self.lacking = self.lacking.saturating_add(other.lacking);
        self.lacked = self.lacked.saturating_add(other.lacked);
        self.micros = self.micros.saturating_add(other.micros);
        self.took = self.took.saturating_add(other.took);
    }

    /// Formats the counts as JSON object fields, with the times per row. The control log stores
    /// them with a step of the rollout, as the evidence for it.
    pub fn to_json_fields(&self) -> String {
        let Self { rows, both, new, gone, lacking, lacked, .. } = self;
        let per_row = |micros: u64| micros / (*rows).max(1);
        format!(
            "\"rows\":{rows},\"both\":{both},\"new\":{new},\"gone\":{gone},\"lacking\":{lacking},\
             \"lacked\":{lacked},\"micros\":{},\"took\":{}",
            per_row(self.micros),
            per_row(self.took)
        )
    }
}

/// Counts of production verdicts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LiveCounts {
    pub rows: u64,
    /// Rows that the models flagged.
    pub alarms: u64,
    /// Batches or partial batches.
    pub batches: u64,
    /// Batches whose verdicts were late.
    pub late: u64,
}

impl LiveCounts {
    pub fn add(&mut self, other: &Self) {
        self.rows = self.rows.saturating_add(other.rows);
        self.alarms = self.alarms.saturating_add(other.alarms);
        self.batches = self.batches.saturating_add(other.batches);
        self.late = self.late.saturating_add(other.late);
    }
}

/// One node's measurements of a bundle since its last stage change.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TrialReport {
    pub version: u64,
    /// The log index of the last stage change that the node has applied.
    pub since: u64,
    /// Whether the node currently uses the bundle.
    pub uses: bool,
    /// The comparison with the baseline.
    pub pairs: PairedCounts,
    /// Verdicts produced with this bundle.
    pub with: LiveCounts,
    /// Verdicts produced with another bundle.
    pub without: LiveCounts,
}

/// The combined measurements of one region's nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RegionTotals {
    pub nodes: usize,
    /// Number of nodes that use the bundle.
    pub using: usize,
    /// The comparison with the baseline.
    pub pairs: PairedCounts,
    /// Verdicts produced with this bundle.
    pub with: LiveCounts,
    /// Verdicts produced with another bundle.
    pub without: LiveCounts,
}

impl RegionTotals {
    /// Counts a node, and adds its report if it sent one.
    pub fn add(&mut self, report: Option<&TrialReport>) {
        self.nodes += 1;
        if let Some(report) = report {
            self.using += usize::from(report.uses);
            self.pairs.add(&report.pairs);
            self.with.add(&report.with);
            self.without.add(&report.without);
        }
    }
}

struct Interval {
    lower: f64,
    upper: f64,
}

/// Returns the Wilson score interval of a proportion (Wilson: "Probable inference, the law of
/// succession, and statistical inference", JASA 1927). It remains valid for proportions of 0 and 1.
fn wilson_interval(hits: u64, total: u64) -> Interval {
    if total == 0 {
        return Interval { lower: 0.0, upper: 1.0 };
    }

    let n = total as f64;
    let z2 = Z_SCORE * Z_SCORE;
    let p = (hits as f64 / n).min(1.0);
    let middle = (p + z2 / (2.0 * n)) / (1.0 + z2 / n);
    let half = Z_SCORE / (1.0 + z2 / n) * (p * (1.0 - p) / n + z2 / (4.0 * n * n)).sqrt();
    Interval { lower: middle - half, upper: middle + half }
}

fn lower_bound(hits: u64, total: u64) -> f64 {
    wilson_interval(hits, total).lower
}

fn upper_bound(hits: u64, total: u64) -> f64 {
    wilson_interval(hits, total).upper
}

/// The production verdicts of the canary region, and those of all other regions.
#[derive(Clone, Copy, Debug)]
pub struct CanaryCounts<'a> {
    pub own: &'a LiveCounts,
    pub others: &'a LiveCounts,
}

/// Returns the evidence of a significant regression in a region, as JSON object fields. Only a
/// canary region has `live` counts.
pub fn find_regression(
    config: &RolloutConfig,
    pairs: &PairedCounts,
    live: Option<CanaryCounts<'_>>,
) -> Option<String> {
    let tolerated_rate = MIN_TOLERATED_ALARM_RATE.max(config.budget * BUDGET_FACTOR);
    if let Some(reason) = paired_regression(pairs, tolerated_rate) {
        return Some(format!("\"why\":\"{reason}\",{}", pairs.to_json_fields()));
    }

    let CanaryCounts { own, others } = live?;
    let reason = live_regression(own, others, pairs.rows, tolerated_rate)?;
    let LiveCounts { rows, alarms, batches, late } = own;
    let numbers =
        format!("\"judged\":{rows},\"alarms\":{alarms},\"batches\":{batches},\"late\":{late}");
    Some(format!("\"why\":\"{reason}\",{numbers}"))
}

/// Returns how the candidate does worse than the baseline on the same rows, if it does.
fn paired_regression(pairs: &PairedCounts, tolerated_rate: f64) -> Option<&'static str> {
    let &PairedCounts { rows, new, gone, lacking, lacked, micros, took, .. } = pairs;
    if rows < MIN_ROWS {
        return None;
    }

    if lower_bound(new, rows) > tolerated_rate && new > gone.saturating_mul(NEW_TO_GONE_RATIO) {
        return Some("too many new alerts");
    }
    if lower_bound(lacking, rows) > MAX_EXTRA_MISSING_RATE + upper_bound(lacked, rows) {
        return Some("detector scores are missing");
    }

    // The baseline counts as slow enough that up to `SLOW_MICROS` per row always passes. This also
    // covers a missing baseline, whose time is zero. `STALL_MICROS` allows for a preempted thread.
    let baseline_micros = took.max(rows.saturating_mul(SLOW_MICROS) / MAX_SLOWDOWN);
    if micros.saturating_sub(STALL_MICROS) > baseline_micros.saturating_mul(MAX_SLOWDOWN) {
        return Some("scoring is slow");
    }
    None
}

/// Returns how the canary region does worse in production than the others, if it does.
fn live_regression(
    own: &LiveCounts,
    others: &LiveCounts,
    paired_rows: u64,
    tolerated_rate: f64,
) -> Option<&'static str> {
    // An attack on this region alone raises the alarms of both bundles, so compare with other
    // regions only when there are too few paired rows.
    if paired_rows < MIN_ROWS && own.rows >= MIN_ROWS {
        let elsewhere =
            if others.rows >= MIN_ROWS { upper_bound(others.alarms, others.rows) } else { 0.0 };
        if lower_bound(own.alarms, own.rows) > tolerated_rate.max(2.0 * elsewhere) {
            return Some("more alerts than other regions");
        }
    }

    let has_enough_batches = own.batches >= MIN_BATCHES && others.batches >= MIN_BATCHES;
    if has_enough_batches
        && lower_bound(own.late, own.batches)
            > MAX_EXTRA_LATE_RATE + upper_bound(others.late, others.batches)
    {
        return Some("more late results than other regions");
    }
    None
}
