//! Replicated findings as the API and the notification channels present them.

use coordination::findings::{ReplicatedFinding, TextSample, TriageState, TriageStatus};
use domain::{Classification, DetectorKind, FindingId, Severity, Text};
use formatting::time;
use serde::Serialize;
use utoipa::ToSchema;

/// A finding.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct FindingView {
    /// The finding's ID: 32 hex digits.
    #[schema(value_type = String)]
    id: FindingId,
    /// The entity that the finding is about.
    entity: EntityView,
    /// The class of attack, such as `scan`.
    class: &'static str,
    /// The MITRE ATT&CK technique.
    #[schema(value_type = Option<String>)]
    technique: Option<Text>,
    /// The effective severity: the analyst's override, or else the detected severity.
    severity: String,
    /// The detected severity.
    severity_of_verdicts: String,
    /// The anomaly score; 0 if only rules matched.
    score: f32,
    /// The time of the first event.
    first_seen: String,
    /// The time of the last event.
    last_seen: String,
    /// The number of matching events.
    verdicts: u64,
    /// The detectors that flagged at least one event.
    voters: Vec<&'static str>,
    /// Whether anyone could have written some of the evidence, so that responses need approval.
    untrusted: bool,
    /// A sample of the targets.
    targets: TextSample,
    /// The approximate number of distinct targets.
    distinct_targets: u64,
    /// The rules that matched.
    rules: TextSample,
    /// `open`, `in-progress` or `closed`.
    status: &'static str,
    /// The assigned user.
    #[schema(value_type = Option<String>)]
    assignee: Option<Text>,
    /// The analyst's classification.
    #[schema(value_type = Option<String>)]
    classification: Option<Classification>,
    /// The triage fields with the time of their last change.
    handled: Option<TriageState>,
}

impl FindingView {
    pub const fn handled(&self) -> Option<&TriageState> {
        self.handled.as_ref()
    }
}

/// The entity that a finding is about.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
struct EntityView {
    /// The kind of entity: a host, an account or a source.
    kind: &'static str,
    /// The entity's name or address.
    name: String,
}

impl From<&ReplicatedFinding> for FindingView {
    fn from(record: &ReplicatedFinding) -> Self {
        let state = record.triage().cloned().unwrap_or_default();
        Self {
            id: record.id,
            entity: EntityView { kind: record.entity.kind(), name: record.entity.to_string() },
            class: record.class.name(),
            technique: record.technique.clone(),
            severity: severity_name(record.effective_severity()),
            severity_of_verdicts: severity_name(record.severity),
            score: record.score,
            first_seen: time(record.first_seen),
            last_seen: time(record.last_seen),
            verdicts: record.verdicts(),
            voters: voters(record),
            untrusted: record.is_untrusted(),
            targets: record.targets.clone(),
            distinct_targets: record.targets.distinct(),
            rules: record.rules.clone(),
            status: status_name(record.status()),
            assignee: state.assignee.get().cloned().flatten(),
            classification: state.classification.get().copied().flatten(),
            handled: record.triage().cloned(),
        }
    }
}

/// Returns a severity's name as used in the CLI and API.
pub fn severity_name(severity: Severity) -> String {
    severity.name().to_lowercase()
}

/// Returns the name of a finding's assignee, which is empty if it has none.
pub fn assignee_name(record: &ReplicatedFinding) -> &str {
    record.triage().and_then(|triage| triage.assignee.get()?.as_deref()).unwrap_or_default()
}

/// Returns a status's name as used in the CLI and API.
pub const fn status_name(status: TriageStatus) -> &'static str {
    match status {
        TriageStatus::Open => "open",
        TriageStatus::InProgress => "in-progress",
        TriageStatus::Closed => "closed",
    }
}

pub const fn classification_name(label: Option<Classification>) -> &'static str {
    match label {
        Some(Classification::TruePositive) => "true positive",
        Some(Classification::FalsePositive) => "false positive",
        None => "none",
    }
}

/// Returns the detectors that flagged at least one of a finding's events.
pub fn voters(record: &ReplicatedFinding) -> Vec<&'static str> {
    // `voters` has one bit for each detector, at the position of its discriminant.
    let voted = |detector: &&DetectorKind| record.voters & (1 << **detector as u16) != 0;
    DetectorKind::ALL.iter().filter(voted).map(|detector| detector.name()).collect()
}
