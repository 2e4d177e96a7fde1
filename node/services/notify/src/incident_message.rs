//! The message that describes an incident to streams, webhooks and SIEMs.
//!
//! Each message has the whole state, so a receiver keeps the latest one for each ID. An ID that was
//! merged into another incident ends with a message that closes it and names its successor. A
//! deleted incident ends with one that has only its ID, since the rest may have been erased.

use coordination::findings::TriageStatus;
use domain::entity::Entity;
use domain::{FindingClass, Incident, Severity, Timestamp};
use incidents::{Annotations, IncidentId, IncidentRecord};
use pipeline::findings::incident_view::IncidentView;
use pipeline::findings::{Activity, OCSF_VERSION, attack};
use serde_json::{Value, json};

/// The IDs in each list of a message. Guessing from the internet puts thousands of findings into
/// one incident, which would exceed the message size of syslog receivers.
const MAX_LISTED_IDS: usize = 20;

/// The OCSF class Incident Finding.
const OCSF_CLASS: u32 = 2005;

/// The state of one incident ID.
#[derive(Clone, Debug, PartialEq)]
pub struct IncidentMessage {
    /// The incident, with its lists of IDs cut short.
    pub(crate) record: IncidentRecord,
    pub(crate) merged_into: Option<IncidentId>,
    /// Whether the whole incident is noise, which the shortened lists no longer tell.
    is_noise: bool,
    is_deleted: bool,
    finding_count: usize,
}

/// Returns an open incident without a history.
pub(crate) fn blank_incident(id: IncidentId, summary: Incident) -> IncidentRecord {
    IncidentRecord {
        id,
        opened_at: summary.first_seen,
        summary: Incident { id: id.into(), ..summary },
        closed_findings: Vec::new(),
        aliases: Vec::new(),
        keys: Vec::new(),
        previous: None,
        status: TriageStatus::Open,
        assignees: Vec::new(),
        closing_reason: None,
        acknowledged_at: None,
        contained_at: None,
        closed_at: None,
        comments: 0,
        risk: 0.0,
        relevance: None,
        noise: Vec::new(),
        annotations: Annotations::default(),
        details: incidents::Details::default(),
        investigation: None,
    }
}

impl IncidentMessage {
    /// Describes `id`, which is that of `incident` or was merged into it.
    pub fn new(id: IncidentId, incident: &IncidentRecord) -> Self {
        let mut record = incident.clone();
        for ids in [&mut record.summary.findings, &mut record.closed_findings] {
            ids.truncate(MAX_LISTED_IDS);
            ids.shrink_to_fit();
        }
        record.aliases.truncate(MAX_LISTED_IDS);
        record.noise.retain(|finding| record.summary.findings.contains(finding));
        record.noise.shrink_to_fit();

        let merged_into = (id != incident.id).then_some(incident.id);
        if merged_into.is_some() {
            record.id = id;
            record.summary.id = id.into();
            record.status = TriageStatus::Closed;
            record.aliases.clear();
        }
        Self {
            record,
            merged_into,
            is_noise: incident.is_folded(),
            is_deleted: false,
            finding_count: incident.findings().count(),
        }
    }

    /// Describes the end of an incident that retention or an erasure has deleted.
    pub fn deleted(id: IncidentId, now: Timestamp) -> Self {
        let summary = Incident {
            id: id.into(),
            title: "Deleted incident".into(),
            entity: Entity::Source("watchfire".into()),
            class: FindingClass::Anomaly,
            techniques: Vec::new(),
            severity: Severity::Informational,
            score: 0.0,
            first_seen: now,
            last_seen: now,
            count: 0,
            findings: Vec::new(),
            actors: Vec::new(),
            actor_count: 0,
            advice: String::new(),
            escalations: Vec::new(),
            parties: Vec::new(),
        };
        let record = IncidentRecord {
            status: TriageStatus::Closed,
            closed_at: Some(now),
            ..blank_incident(id, summary)
        };
        Self { is_deleted: true, ..Self::new(id, &record) }
    }

    /// Returns the incident as the API lists it, with `finding_count`, `merged_into` and `deleted`.
    pub fn to_json(&self) -> Value {
        let mut json = json!(IncidentView::from(&self.record));
        json["folded"] = self.is_noise.into();
        json["finding_count"] = self.finding_count.into();
        json["merged_into"] = json!(self.merged_into);
        json["deleted"] = self.is_deleted.into();
        json
    }

    /// Returns the fields that CEF and LEEF lines have only for incidents. Absent ones are empty.
    pub(crate) fn text_fields(&self) -> [(&'static str, String); 4] {
        let chains: Vec<&str> = self.record.chains().into_iter().collect();
        let relevance = self.record.relevance.map(|relevance| format!("{relevance:.3}"));
        [
            ("attackChains", chains.join("; ")),
            ("relevance", relevance.unwrap_or_default()),
            ("noise", self.is_noise.to_string()),
            ("mergedInto", self.merged_into.map(String::from).unwrap_or_default()),
        ]
    }

    /// Returns an OCSF Incident Finding, without a message ID.
    pub(crate) fn to_ocsf(&self, activity: Activity) -> Value {
        let IncidentRecord { id, summary, assignees, .. } = &self.record;
        let (status_id, status) = match self.record.status {
            TriageStatus::Open => (1, "New"),
            TriageStatus::InProgress => (2, "In Progress"),
            TriageStatus::Closed => (5, "Closed"),
        };
        let findings: Value = self.record.findings().map(|id| json!({ "uid": id })).collect();
        let attacks: Value = summary.techniques.iter().map(|technique| attack(technique)).collect();
        let product =
            json!({ "name": "Watchfire", "vendor_name": "Watchfire", "version": host::VERSION });

        let mut event = json!({
            "activity_id": activity as u32, "activity_name": activity.name(),
            "category_uid": 2, "category_name": "Findings",
            "class_uid": OCSF_CLASS, "class_name": "Incident Finding",
            "type_uid": OCSF_CLASS * 100 + activity as u32,
            "severity_id": summary.severity.id(), "severity": summary.severity.name(),
            "status_id": status_id, "status": status,
            "time": summary.last_seen.millis(),
            "start_time": summary.first_seen.millis(),
            "end_time": summary.last_seen.millis(),
            "message": summary.title,
            "finding_info_list": findings,
            "attacks": attacks,
            "metadata": { "version": OCSF_VERSION, "product": product, "correlation_uid": id },
            "unmapped": { "watchfire": self.to_json() },
        });
        // The class requires either an assignee or a group.
        match assignees.first() {
            Some(name) => event["assignee"] = json!({ "name": name }),
            None => event["assignee_group"] = json!({ "name": "Unassigned" }),
        }
        event
    }
}
