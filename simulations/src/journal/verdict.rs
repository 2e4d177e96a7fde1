//! Verdicts as recorded by the harness.

use crate::plan::Micros;
use domain::VerdictSource;
use serde::Serialize;

/// The true nature of a generated event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum GroundTruth {
    Benign,
    /// Matches a rule.
    KnownBad,
    /// Flagged only by the learned detectors.
    Unusual,
}

/// A verdict as produced by a workload's owner.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct VerdictRecord {
    pub source: u32,
    /// Offset after the event.
    pub offset: u64,
    pub workload: u32,
    /// The node's ownership epoch.
    pub epoch: u64,
    /// Time at which the event reached the ingesting node.
    pub taken: Micros,
    /// Time at which the owner admitted the event.
    pub dispatched: Micros,
    /// Time at which the owner reached the verdict.
    pub decided: Micros,
    pub bundle: u64,
    pub host: u32,
    pub truth: GroundTruth,
    /// Number of ensemble voters that responded.
    pub voted: u32,
    pub by: VerdictSource,
    /// Whether the event was flagged as malicious.
    pub flagged: bool,
}
