//! The filters and the JSON form of incidents, which the API and the CLI share.

use domain::FindingId;
use incidents::{Activity, HistoryItem, IncidentRecord, TriageStatus};
pub use pipeline::findings::incident_view::IncidentView;
use pipeline::findings::incident_view::TimeView;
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

    pub fn includes_closed(&self) -> bool {
        self.statuses.contains(&TriageStatus::Closed)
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
