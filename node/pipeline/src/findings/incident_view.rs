//! The JSON form of an incident, which the CLI, the API, streams and notification channels share.

use super::view::status_name;
use domain::{Incident, Party, Timestamp};
use formatting::time;
use incidents::{ClosingReason, IncidentRecord};
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// An incident with its triage state.
#[derive(Serialize, ToSchema)]
pub struct IncidentView {
    #[serde(flatten)]
    summary: IncidentSummary,
    /// `open`, `in-progress` or `closed`.
    status: &'static str,
    /// The titles of the attack chains among its `escalations`.
    chains: Vec<String>,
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
    /// Whether it is background that has closed by itself.
    settled: bool,
    /// The IDs of its closed findings.
    closed_findings: Vec<String>,
    /// The IDs of the incidents that were merged into it.
    aliases: Vec<String>,
    /// The ID of the earlier, closed incident of the same attack.
    previous: Option<String>,
    /// The number of its ticket in each notification channel that has opened one.
    tickets: BTreeMap<String, String>,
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
            chains: incident.chains().into_iter().map(str::to_owned).collect(),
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
            settled: incident.details.is_settled,
            closed_findings: to_strings(&incident.closed_findings),
            aliases: to_strings(&incident.aliases),
            previous: incident.previous.map(|id| id.to_string()),
            tickets: (incident.details.tickets.iter())
                .map(|(channel, number)| (channel.to_string(), number.to_string()))
                .collect(),
            comment_count: incident.comments,
            opened_at: incident.opened_at.into(),
            acknowledged_at: incident.acknowledged_at.map(Into::into),
            contained_at: incident.contained_at.map(Into::into),
            closed_at: incident.closed_at.map(Into::into),
        }
    }
}

/// A point in time.
#[derive(Serialize, ToSchema)]
pub struct TimeView {
    /// The time in RFC 3339.
    time: String,
    /// Microseconds since the Unix epoch.
    micros: i64,
}

impl From<Timestamp> for TimeView {
    fn from(at: Timestamp) -> Self {
        Self { time: time(at), micros: at.micros() }
    }
}

/// Related findings.
#[derive(Serialize, ToSchema)]
pub struct IncidentSummary {
    /// The incident's ID.
    id: String,
    /// A sentence that describes the attack.
    title: String,
    /// The highest severity, such as `High`.
    severity: &'static str,
    /// The severity as a number, from 1 to 5.
    severity_id: u8,
    /// The leading class of attack.
    class: &'static str,
    /// The host or account that it is about.
    entity: String,
    /// The kind of that entity.
    entity_kind: &'static str,
    /// The MITRE ATT&CK techniques.
    techniques: Vec<String>,
    /// The highest anomaly score.
    score: f64,
    /// The number of matching events.
    count: u64,
    /// The time of the first event.
    first_seen: TimeView,
    /// The time of the last event.
    last_seen: TimeView,
    /// The attackers and their victims, ordered by role, with up to 16 of each role.
    parties: Vec<IncidentParty>,
    /// The most active attackers.
    actors: Vec<IncidentActor>,
    /// The number of attackers.
    actor_count: u64,
    /// The IDs of the findings.
    findings: Vec<String>,
    /// The recommended next steps.
    advice: String,
    /// The reasons why findings were escalated or joined as an attack chain.
    escalations: Vec<String>,
}

/// A host, address, account or key in an incident.
#[derive(Serialize, ToSchema)]
struct IncidentParty {
    /// `attacker`, `victim`, `compromised`, `suspect` or `target`.
    role: &'static str,
    /// `host`, `address`, `domain`, `account` or `key`.
    kind: &'static str,
    /// The party's fullest name in the logs.
    name: String,
    /// The party's other names and addresses.
    aliases: Vec<String>,
    /// The IDs of up to eight findings that show its role.
    findings: Vec<String>,
}

impl From<&Party> for IncidentParty {
    fn from(party: &Party) -> Self {
        Self {
            role: party.role.name(),
            kind: party.kind.name(),
            name: party.name.to_string(),
            aliases: to_strings(&party.aliases),
            findings: to_strings(&party.findings),
        }
    }
}

/// An attacker in an incident.
#[derive(Serialize, ToSchema)]
struct IncidentActor {
    /// The address or name.
    name: String,
    /// The number of its matching events.
    count: u64,
}

impl From<&Incident> for IncidentSummary {
    fn from(incident: &Incident) -> Self {
        let actors = incident.actors.iter();
        Self {
            id: incident.id.to_string(),
            title: incident.title.clone(),
            severity: incident.severity.name(),
            severity_id: incident.severity.id(),
            class: incident.class.name(),
            entity: incident.entity.to_string(),
            entity_kind: incident.entity.kind(),
            techniques: incident.techniques.iter().map(ToString::to_string).collect(),
            score: incident.score.into(),
            count: incident.count,
            first_seen: incident.first_seen.into(),
            last_seen: incident.last_seen.into(),
            parties: incident.parties.iter().map(Into::into).collect(),
            actors: actors
                .map(|(name, count)| IncidentActor { name: name.to_string(), count: *count })
                .collect(),
            actor_count: incident.actor_count,
            findings: incident.findings.iter().map(ToString::to_string).collect(),
            advice: incident.advice.clone(),
            escalations: incident.escalations.clone(),
        }
    }
}
