//! An analyst's label of a finding.

use crate::{Example, FindingClass, FindingId, Timestamp};
use serde::{Deserialize, Serialize};

/// An analyst's classification of a finding.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Classification {
    TruePositive,
    FalsePositive,
}

/// A finding's label, with everything needed to train on it after the finding is deleted.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Label {
    pub finding: FindingId,
    /// The class under which the finding was reported.
    pub class: FindingClass,
    pub classification: Classification,
    pub given: Timestamp,
    /// The finding's examples, including their model inputs.
    pub examples: Vec<Example>,
}
