//! Reads what analysts have decided about a finding.

use coordination::findings::{TriageState, TriageStatus};
use domain::{Classification, FindingId, Text};
use std::collections::BTreeMap;

/// The triage state of the findings that have one.
pub(crate) type Triage = BTreeMap<FindingId, TriageState>;

pub(crate) fn label(triage: Option<&TriageState>) -> Option<Classification> {
    triage?.classification.get().copied().flatten()
}

pub(crate) fn assignee(triage: Option<&TriageState>) -> Option<&Text> {
    triage?.assignee.get()?.as_ref()
}

/// Returns a finding's status in its incident. A false positive needs no further work.
pub fn status(triage: Option<&TriageState>) -> TriageStatus {
    match label(triage) {
        Some(Classification::FalsePositive) => TriageStatus::Closed,
        _ => triage.and_then(|state| state.status.get().copied()).unwrap_or(TriageStatus::Open),
    }
}

pub(crate) fn is_open(triage: &Triage, finding: FindingId) -> bool {
    status(triage.get(&finding)) != TriageStatus::Closed
}
