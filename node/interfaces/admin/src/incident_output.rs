//! The filters and the JSON form of incidents, which the API and the CLI share.

use domain::FindingId;
use incidents::{Activity, ClosingReason, HistoryItem, IncidentRecord, TriageStatus};
use pipeline::findings::view::status_name;
use report::views::{IncidentSummary, TimeView};
use search::findings::is_name_of;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeSet;
use utoipa::ToSchema;

/// Selects incidents for a list.
#[derive(Clone, Debug)]
pub struct IncidentSelection {
    statuses: &'static [TriageStatus],
    assignee: Option<String>,
    /// Selects only the incidents that are folded as noise, or only the others.
    pub is_folded: Option<bool>,
    /// Selects only the incidents with one of these findings.
    pub findings: Option<BTreeSet<FindingId>>,
}

/// A status by which incidents cannot be selected.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown status {name:?}; use open, in-progress, closed or all")]
pub struct UnknownStatus {
    pub name: String,
}

impl IncidentSelection {
    /// Without a `status`, selects the incidents that are not closed. An empty `assignee` selects
    /// the unassigned ones.
    pub fn new(status: Option<&str>, assignee: Option<String>) -> Result<Self, UnknownStatus> {
        use TriageStatus::{Closed, InProgress, Open};
        let statuses: &[TriageStatus] = match status {
            None => &[Open, InProgress],
            Some("open") => &[Open],
            Some("in-progress") => &[InProgress],
            Some("closed") => &[Closed],
            Some("all") => &[Open, InProgress, Closed],
            Some(other) => return Err(UnknownStatus { name: other.to_owned() }),
        };
        Ok(Self { statuses, assignee, is_folded: None, findings: None })
    }

    /// Selects the incidents that are neither closed nor folded as noise.
    pub const fn queue() -> Self {
        let statuses = &[TriageStatus::Open, TriageStatus::InProgress];
        Self { statuses, assignee: None, is_folded: Some(false), findings: None }
    }

    pub fn matches(&self, incident: &IncidentRecord) -> bool {
        let is_assigned = |name: &str| match name {
            "" => incident.assignees.is_empty(),
            _ => incident.assignees.iter().any(|user| is_name_of(name, user)),
        };
        let has_selected_finding =
            |selected: &BTreeSet<FindingId>| incident.findings().any(|id| selected.contains(&id));

        self.statuses.contains(&incident.status)
            && self.findings.as_ref().is_none_or(has_selected_finding)
            && self.is_folded.is_none_or(|is_folded| is_folded == incident.is_folded())
            && self.assignee.as_deref().is_none_or(is_assigned)
    }
}

/// An incident with its triage state.
#[derive(Serialize, ToSchema)]
pub struct IncidentView {
    #[serde(flatten)]
    summary: IncidentSummary,
    /// `open`, `in-progress` or `closed`.
    status: &'static str,
    /// The risk score of its findings, without decay or upper limit.
    risk: f64,
    /// The learned probability of a true positive. Null if a kind of finding has no labels.
    relevance: Option<f64>,
    /// Whether it is left out of the queue, because all of its findings are noise.
    folded: bool,
    /// The IDs of its open findings that resemble false positives.
    noise: Vec<String>,
    /// The assigned users.
    assignees: Vec<String>,
    /// The tags that analysts have added.
    tags: Vec<String>,
    /// The detected severity, while `severity` is one that an analyst chose.
    detected_severity: Option<&'static str>,
    /// The reason for closing it.
    #[schema(value_type = Option<String>)]
    closing_reason: Option<ClosingReason>,
    /// The IDs of its closed findings.
    closed_findings: Vec<String>,
    /// The IDs of the incidents that were merged into it.
    aliases: Vec<String>,
    /// The ID of the earlier, closed incident of the same attack.
    previous: Option<String>,
    /// The number of comments.
    comment_count: u64,
    /// The time at which it was opened.
    opened_at: TimeView,
    /// The time at which an analyst first acted on it.
    acknowledged_at: Option<TimeView>,
    /// The time at which it was contained.
    contained_at: Option<TimeView>,
    /// The time at which it was closed.
    closed_at: Option<TimeView>,
}

fn to_strings(all: &[impl ToString]) -> Vec<String> {
    all.iter().map(ToString::to_string).collect()
}

impl From<&IncidentRecord> for IncidentView {
    fn from(incident: &IncidentRecord) -> Self {
        Self {
            summary: (&incident.summary).into(),
            status: status_name(incident.status),
            risk: (incident.risk * 10.0).round() / 10.0,
            relevance: incident
                .relevance
                .map(|relevance| (f64::from(relevance) * 1e3).round() / 1e3),
            folded: incident.is_folded(),
            noise: to_strings(&incident.noise),
            assignees: to_strings(&incident.assignees),
            tags: incident.annotations.tags.iter().map(ToString::to_string).collect(),
            detected_severity: incident.annotations.detected_severity.map(formatting::severity_key),
            closing_reason: incident.closing_reason,
            closed_findings: to_strings(&incident.closed_findings),
            aliases: to_strings(&incident.aliases),
            previous: incident.previous.map(|id| id.to_string()),
            comment_count: incident.comments,
            opened_at: incident.opened_at.into(),
            acknowledged_at: incident.acknowledged_at.map(Into::into),
            contained_at: incident.contained_at.map(Into::into),
            closed_at: incident.closed_at.map(Into::into),
        }
    }
}

/// A change or a comment in an incident's history.
#[derive(Serialize, ToSchema)]
pub struct HistoryEntry {
    /// `change` or `comment`.
    kind: &'static str,
    /// The time of the entry.
    at: TimeView,
    /// The user, or null for an automatic change.
    author: Option<String>,
    /// The ID that the incident had.
    incident: String,
    /// The entry as a phrase.
    description: String,
    /// The ID of a comment or of a pinned event.
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<String>,
    /// A comment's text, which is null once it is erased.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    text: Option<Option<String>>,
    /// Whether a comment was edited.
    #[serde(skip_serializing_if = "Option::is_none")]
    edited: Option<bool>,
    /// The event, while it is pinned.
    #[serde(skip_serializing_if = "Option::is_none")]
    event: Option<PinnedEventView>,
}

/// An event that is pinned to an incident.
#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = PinnedEvent)]
pub struct PinnedEventView {
    /// The event's time in RFC 3339.
    #[schema(example = "2026-01-05T08:00:00Z")]
    pub time: String,
    /// A one-line summary of the event.
    pub summary: String,
    /// The raw record. It is cut so that the whole event has at most 4,096 bytes.
    pub raw: String,
}

impl From<&HistoryItem> for HistoryEntry {
    fn from(item: &HistoryItem) -> Self {
        let change = Self {
            kind: "change",
            at: item.at.into(),
            author: item.author.as_deref().map(Into::into),
            incident: item.incident.to_string(),
            description: item.description(),
            id: None,
            text: None,
            edited: None,
            event: None,
        };

        match &item.activity {
            Activity::Comment { id, text, is_edited } => Self {
                kind: "comment",
                id: Some(id.to_string()),
                text: Some(text.clone()),
                edited: Some(*is_edited),
                ..change
            },
            Activity::Pinned { id, event: Some(event) } => {
                let event = PinnedEventView {
                    time: ::search::format_time(event.time),
                    summary: event.summary.clone(),
                    raw: event.record.clone(),
                };
                Self { id: Some(id.to_string()), event: Some(event), ..change }
            }
            _ => change,
        }
    }
}

pub fn incident_record_json(incident: &IncidentRecord) -> Value {
    json!(IncidentView::from(incident))
}

pub fn incident_history_json(history: &[HistoryItem]) -> Value {
    history.iter().map(|item| json!(HistoryEntry::from(item))).collect()
}
