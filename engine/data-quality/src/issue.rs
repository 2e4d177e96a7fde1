//! Reported data quality issues.

use domain::{EventClass, Text, Timestamp};
use serde::{Deserialize, Serialize};

/// A change in the data quality of a source.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct QualityIssue {
    /// The affected event class, or `None` for all records.
    pub class: Option<EventClass>,
    /// The affected field, or `None` for whole records or their times.
    pub field: Option<Text>,
    pub change: QualityChange,
    /// Event time of the first affected record.
    pub since: Timestamp,
    /// Event time of the last affected record.
    pub last: Timestamp,
    /// Event time at which the issue ended, or `None` if it is ongoing.
    pub until: Option<Timestamp>,
    /// Number of records sampled since the issue began. Busy entities are underrepresented.
    pub looked_at: u64,
    /// Number of sampled records that are affected.
    pub cases: u64,
}

impl QualityIssue {
    /// Returns whether the source is evidently broken. The other changes also follow from what its
    /// hosts and their visitors do, such as a scan, a quiet weekend or a new application.
    pub const fn is_fault(&self) -> bool {
        match self.change {
            QualityChange::Missing { .. } => 2 * self.cases > self.looked_at,
            QualityChange::Malformed { .. }
            | QualityChange::Ahead { .. }
            | QualityChange::Stuck => true,
            QualityChange::Vanished { .. }
            | QualityChange::Outside { .. }
            | QualityChange::Shifted { .. }
            | QualityChange::Constant { .. }
            | QualityChange::Varied { .. }
            | QualityChange::Replaced { .. }
            | QualityChange::Gap { .. }
            | QualityChange::Silent { .. }
            | QualityChange::Backwards { .. } => false,
        }
    }
}

/// A kind of data quality change, with its baseline. Fractions range from 0 to 1.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", tag = "kind")]
pub enum QualityChange {
    /// A field is missing from record kinds that used to have it.
    Missing {
        /// Baseline fraction of these records without the field.
        before: f64,
    },
    /// A field that was often present has nearly vanished.
    Vanished {
        /// Baseline fraction of these records without the field.
        before: f64,
    },
    /// Values lie far outside the baseline range.
    Outside {
        /// Baseline minimum.
        low: f64,
        /// Baseline maximum.
        high: f64,
        /// Minimum of the outlying values, or `None` if none is finite.
        now_low: Option<f64>,
        /// Maximum of the outlying values, or `None` if none is finite.
        now_high: Option<f64>,
    },
    /// Most values lie where few did before, which suggests a change of unit or scale.
    Shifted {
        /// Lower bound of the central 98% of the baseline.
        low: f64,
        /// Upper bound of the central 98% of the baseline.
        high: f64,
    },
    /// The field has become constant.
    Constant {
        /// Number of distinct values in the baseline.
        before: u64,
    },
    /// The field has many new values.
    Varied {
        /// Number of distinct values in the baseline.
        before: u64,
        /// Estimated number of distinct new values.
        new: u64,
    },
    /// Most values are new, which suggests a different vocabulary.
    Replaced {
        /// Number of distinct values in the baseline.
        before: u64,
    },
    /// Records stopped for a long time and then resumed.
    Gap {
        /// Length of the longest such gap, in seconds.
        seconds: f64,
        /// The longest earlier gap that was not reported, in seconds.
        usual: f64,
    },
    /// The class stopped while the source continued.
    Silent {
        /// Seconds from the last record of the class to the last of the source.
        seconds: f64,
        /// The longest earlier gap that was not reported, in seconds.
        usual: f64,
    },
    /// Event time lags behind earlier records.
    Backwards {
        /// Maximum lag in seconds.
        seconds: f64,
        /// Maximum lag in the baseline, in seconds.
        usual: f64,
    },
    /// Isolated records lie far ahead of their neighbours.
    Ahead {
        /// Maximum lead in seconds.
        seconds: f64,
    },
    /// Event time has stopped advancing.
    Stuck,
    /// Records cannot be parsed.
    Malformed {
        /// Baseline fraction of malformed records.
        before: f64,
    },
}
