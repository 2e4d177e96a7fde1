//! The JSON forms of incidents and matched rules, which the CLI and the API share.

use domain::evidence::{MatchedRule, matched_rules};
use domain::{Example, Incident, Severity, Timestamp};
use formatting::time;
use serde::Serialize;
use std::collections::BTreeMap;
use utoipa::ToSchema;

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

/// A rule that matched.
#[derive(Serialize, ToSchema)]
pub struct MatchedRuleView {
    /// The rule's ID.
    id: String,
    /// The rule's title.
    title: String,
    /// The MITRE ATT&CK technique.
    technique: Option<String>,
    /// The severity.
    severity: Severity,
    /// The most severe event that it matched.
    example: MatchedEvent,
}

/// An event that a rule matched.
#[derive(Serialize, ToSchema)]
struct MatchedEvent {
    /// The event time.
    time: String,
    /// A sentence that describes the event.
    summary: String,
    /// The log record.
    raw: String,
    /// The log that it came from.
    source: String,
    /// The line number in that log.
    line: u64,
    /// The entries of the context tables for the hosts and the account.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    context: BTreeMap<String, String>,
}

/// Returns every rule that `examples` show, with its most severe example.
pub fn matched_rule_views<'a>(
    examples: impl IntoIterator<Item = &'a Example>,
) -> Vec<MatchedRuleView> {
    let view = |MatchedRule { hit, example }| MatchedRuleView {
        id: hit.id.to_string(),
        title: hit.title.to_string(),
        technique: hit.technique.as_deref().map(Into::into),
        severity: hit.severity,
        example: MatchedEvent {
            time: time(example.time),
            summary: example.summary.clone(),
            raw: example.raw.clone(),
            source: example.source.to_string(),
            line: example.position.line,
            context: example
                .context
                .iter()
                .map(|(name, value)| (name.to_string(), value.to_string()))
                .collect(),
        },
    };
    matched_rules(examples).into_iter().map(view).collect()
}
