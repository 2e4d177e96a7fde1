//! Replicated findings as the API and the notification channels present them.

use regions::threats::{Handling, Record, Status};
use serde::Serialize;
use text::time;
use threat::{Classification, DetectorKind, Severity, Text, ThreatId};
use utoipa::ToSchema;

/// A threat for programs.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
pub struct ThreatView {
    /// Its id, of 32 digits.
    #[schema(value_type = String)]
    id: ThreatId,
    /// What it is about.
    entity: EntityView,
    /// The kind of events that it was found in.
    class: &'static str,
    /// The technique of MITRE ATT&CK.
    #[schema(value_type = Option<String>)]
    technique: Option<Text>,
    /// As an analyst set it, or as the verdicts have it.
    severity: String,
    /// As the verdicts have it.
    severity_of_verdicts: String,
    /// How far from ordinary the events are; 0 where rules alone decided.
    score: f32,
    /// The time of the first event.
    first_seen: String,
    /// The time of the last event.
    last_seen: String,
    /// How many events were judged to be a threat.
    verdicts: u64,
    /// The detectors that did.
    voters: Vec<&'static str>,
    /// Some of the targets.
    #[schema(value_type = Object)]
    targets: regions::threats::Sample,
    /// About how many there are.
    distinct_targets: u64,
    /// The rules that matched.
    #[schema(value_type = Object)]
    rules: regions::threats::Sample,
    /// `open`, `in-progress` or `closed`.
    status: &'static str,
    /// Who works on it.
    #[schema(value_type = Option<String>)]
    assignee: Option<Text>,
    /// What an analyst classified it as.
    #[schema(value_type = Option<String>)]
    classification: Option<Classification>,
    /// What analysts said, and when.
    #[schema(value_type = Option<Object>)]
    handled: Option<Handling>,
}

impl ThreatView {
    /// What analysts said, and when.
    pub const fn handled(&self) -> Option<&Handling> {
        self.handled.as_ref()
    }
}

/// An entity for programs.
#[derive(Clone, Debug, PartialEq, Serialize, ToSchema)]
struct EntityView {
    /// A host, an account or a source.
    kind: &'static str,
    /// Its name or address.
    name: String,
}

impl From<&Record> for ThreatView {
    fn from(r: &Record) -> Self {
        let handling = r.handling().cloned().unwrap_or_default();
        Self {
            id: r.id,
            entity: EntityView { kind: r.entity.kind(), name: r.entity.to_string() },
            class: r.class.name(),
            technique: r.technique.clone(),
            severity: level(r.gravity()),
            severity_of_verdicts: level(r.severity),
            score: r.score,
            first_seen: time(r.first_seen),
            last_seen: time(r.last_seen),
            verdicts: r.verdicts(),
            voters: voters(r),
            targets: r.targets.clone(),
            distinct_targets: r.targets.distinct(),
            rules: r.rules.clone(),
            status: status(r.status()),
            assignee: handling.assignee.get().cloned().flatten(),
            classification: handling.classification.get().copied().flatten(),
            handled: r.handling().cloned(),
        }
    }
}

/// A severity as it is typed.
pub fn level(severity: Severity) -> String {
    severity.name().to_lowercase()
}

/// A status as it is typed.
pub const fn status(status: Status) -> &'static str {
    match status {
        Status::Open => "open",
        Status::InProgress => "in-progress",
        Status::Closed => "closed",
    }
}

/// An analyst's classification, in words.
pub const fn classification(label: Option<Classification>) -> &'static str {
    match label {
        Some(Classification::TruePositive) => "true positive",
        Some(Classification::FalsePositive) => "false positive",
        None => "none",
    }
}

/// The detectors that judged some of its events to be threats.
pub fn voters(r: &Record) -> Vec<&'static str> {
    let voted = |d: &&DetectorKind| r.voters & (1 << **d as u16) != 0;
    DetectorKind::ALL.iter().filter(voted).map(|d| d.name()).collect()
}
