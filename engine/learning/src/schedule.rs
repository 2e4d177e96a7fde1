//! Decides when a retraining cycle is due.
//!
//! *Drift* means that recent events no longer resemble the training data.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Minimum hours between automatic cycles. Labels arrive in bursts.
pub const MIN_INTERVAL_HOURS: f64 = 1.0;

/// Minimum hours between drift-triggered cycles. Drift persists until there are enough rows of the
/// new behaviour.
const MIN_DRIFT_INTERVAL_HOURS: f64 = 6.0;

/// A site's retraining settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct Schedule {
    /// Hours between scheduled cycles.
    pub hours: u32,
    /// Number of new labels that triggers an early cycle.
    pub labels: u32,
    /// Tuner trials per event class.
    pub trials: u32,
    /// Percentage of one machine's CPUs that a cycle may use.
    pub percent: u32,
}

impl Default for Schedule {
    fn default() -> Self {
        Self { hours: 24, labels: 20, trials: 15, percent: 25 }
    }
}

/// The trigger of a cycle.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub enum CycleTrigger {
    #[serde(rename = "asked")]
    Requested,
    /// Analysts added enough labels.
    Labels,
    /// Events have drifted from the training data.
    Drift,
    /// The scheduled interval elapsed.
    Schedule,
}

impl CycleTrigger {
    /// Returns a phrase for display.
    pub const fn description(self) -> &'static str {
        match self {
            Self::Requested => "on request",
            Self::Labels => "after new labels",
            Self::Drift => "after data drift",
            Self::Schedule => "on schedule",
        }
    }
}

impl Schedule {
    /// Returns the trigger if a cycle is due, given the hours and new labels since the last one.
    pub fn due(&self, hours: f64, labels: usize, drifts: bool) -> Option<CycleTrigger> {
        if hours >= MIN_INTERVAL_HOURS && labels >= self.labels as usize {
            Some(CycleTrigger::Labels)
        } else if hours >= MIN_DRIFT_INTERVAL_HOURS && drifts {
            Some(CycleTrigger::Drift)
        } else if hours >= f64::from(self.hours).max(MIN_INTERVAL_HOURS) {
            Some(CycleTrigger::Schedule)
        } else {
            None
        }
    }

    /// Returns the pause after each unit of work, as a multiple of its duration. A cycle uses two
    /// threads, so with 25% of four CPUs it may work half of the time, and the ratio is 1.
    pub fn pause_ratio(&self, cpus: usize) -> f64 {
        let allowed = cpus as f64 * f64::from(self.percent.max(1)) / 100.0;
        (cpus.min(2) as f64 / allowed - 1.0).max(0.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_and_drift_trigger_rate_limited_cycles() {
        let due = |hours, labels, drifts| Schedule::default().due(hours, labels, drifts);
        assert_eq!([due(0.5, 99, true), due(5.0, 19, true), due(23.0, 0, false)], [None; 3]);
        assert_eq!(due(1.0, 20, false), Some(CycleTrigger::Labels));
        assert_eq!(due(6.0, 0, true), Some(CycleTrigger::Drift));
        assert_eq!(due(24.0, 0, false), Some(CycleTrigger::Schedule));
    }

    #[test]
    fn small_machines_pause_longer() {
        assert_eq!([1, 2, 4, 64].map(|n| Schedule::default().pause_ratio(n)), [3.0, 3.0, 1.0, 0.0]);
    }
}
