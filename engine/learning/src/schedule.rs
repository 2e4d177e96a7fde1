//! Decides when a retraining cycle is due.

use serde::{Deserialize, Serialize};

/// Minimum hours between automatic cycles. Labels arrive in bursts.
pub const REST: f64 = 1.0;

/// Minimum hours between drift-triggered cycles. Drift persists until there are enough rows of the
/// new behaviour.
const DRIFT_REST: f64 = 6.0;

/// A site's retraining settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Cause {
    /// A user requested it.
    Asked,
    /// Analysts added enough labels.
    Labels,
    /// Events have drifted from the training data.
    Drift,
    /// The scheduled interval elapsed.
    Schedule,
}

impl Cause {
    /// Returns a phrase for display.
    pub const fn words(self) -> &'static str {
        match self {
            Self::Asked => "on request",
            Self::Labels => "after labels",
            Self::Drift => "after drift",
            Self::Schedule => "on schedule",
        }
    }
}

impl Schedule {
    /// Returns the trigger if a cycle is due, given the hours and new labels since the last one.
    pub fn due(&self, hours: f64, labels: usize, drifts: bool) -> Option<Cause> {
        if hours >= REST && labels >= self.labels as usize {
            Some(Cause::Labels)
        } else if hours >= DRIFT_REST && drifts {
            Some(Cause::Drift)
        } else {
            (hours >= f64::from(self.hours).max(REST)).then_some(Cause::Schedule)
        }
    }

    /// Returns the pause after each unit of work, as a multiple of its duration. A cycle uses two
    /// threads.
    pub fn pause(&self, processors: usize) -> f64 {
        let allowed = processors as f64 * f64::from(self.percent.max(1)) / 100.0;
        (processors.min(2) as f64 / allowed - 1.0).max(0.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_and_drift_bring_a_cycle_forward_and_never_make_a_storm() {
        let due = |hours, labels, drifts| Schedule::default().due(hours, labels, drifts);
        assert_eq!([due(0.5, 99, true), due(5.0, 19, true), due(23.0, 0, false)], [None; 3]);
        assert_eq!(due(1.0, 20, false), Some(Cause::Labels));
        assert_eq!(due(6.0, 0, true), Some(Cause::Drift));
        assert_eq!(due(24.0, 0, false), Some(Cause::Schedule));
    }

    #[test]
    fn small_machines_rest_longer() {
        assert_eq!([1, 2, 4, 64].map(|n| Schedule::default().pause(n)), [3.0, 3.0, 1.0, 0.0]);
    }
}
