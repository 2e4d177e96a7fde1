//! When a cycle of learning is due.

use serde::{Deserialize, Serialize};

/// Hours between two cycles at least, unless a person asks: labels come in heaps.
pub const REST: f64 = 1.0;

/// The same for drift, which lasts until there are enough rows of what is new.
const DRIFT_REST: f64 = 6.0;

/// What a site has said of learning.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Schedule {
    /// Hours from one cycle to the next.
    pub hours: u32,
    /// New labels that begin one sooner.
    pub labels: u32,
    /// Trials of the tuner for each class of events.
    pub trials: u32,
    /// Percent of one machine's processors that a cycle may take.
    pub percent: u32,
}

impl Default for Schedule {
    fn default() -> Self {
        Self { hours: 24, labels: 20, trials: 15, percent: 25 }
    }
}

/// Why a cycle begins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Cause {
    /// A person asked.
    Asked,
    /// Analysts have labelled enough.
    Labels,
    /// Events are not as the models know them.
    Drift,
    /// Its time has come.
    Schedule,
}

impl Cause {
    /// In words.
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
    /// Why a cycle is due so many hours and labels after the last, if one is.
    pub fn due(&self, hours: f64, labels: usize, drifts: bool) -> Option<Cause> {
        if hours >= REST && labels >= self.labels as usize {
            Some(Cause::Labels)
        } else if hours >= DRIFT_REST && drifts {
            Some(Cause::Drift)
        } else {
            (hours >= f64::from(self.hours).max(REST)).then_some(Cause::Schedule)
        }
    }

    /// How many times as long as a piece of work took a cycle rests after it. It has two threads.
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
