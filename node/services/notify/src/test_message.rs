//! The test message of a channel. It is labelled as a test and names no real entity. Messages about
//! alerts, which have no finding either, are built from the same parts.

use super::change::{FindingUpdate, IncidentUpdate};
use super::filter::ChannelFilter;
use super::incident_message::{IncidentMessage, blank_incident};
use super::notices::IncidentNotice;
use cluster::replication::ReplicatedFinding;
use coordination::findings::SourceCount;
use domain::entity::Entity;
use domain::findings::Indicators;
use domain::{Finding, FindingClass, FindingId, Incident, Severity, Text, Timestamp};
use incidents::{IncidentId, IncidentRecord};
use std::collections::BTreeMap;

const TITLE: &str = "Test notification from Watchfire";

pub fn finding(now: Timestamp, title: &str) -> Finding {
    let entity = Entity::Source("watchfire-test".into());
    let class = FindingClass::Signature;
    Finding {
        id: FindingId::new(&entity, class, now.hour()),
        entity,
        class,
        technique: None,
        severity: Severity::Informational,
        score: 0.0,
        first_seen: now,
        last_seen: now,
        count: 1,
        targets: Indicators::default(),
        rules: Indicators { counts: BTreeMap::from([(Text::from(title), 1)]), overflow: 0 },
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    }
}

/// Converts a made-up finding to the form that channels take. It has no position in any log.
pub fn replicated(finding: &Finding) -> ReplicatedFinding {
    let count = SourceCount { source: 0, segment: 0, offset: 0, verdicts: 1 };
    ReplicatedFinding::from_finding(finding, count)
}

pub fn record(now: Timestamp) -> ReplicatedFinding {
    replicated(&finding(now, TITLE))
}

/// Returns a finding or an incident, whichever a channel with this filter receives.
pub fn update(filter: &ChannelFilter, now: Timestamp) -> FindingUpdate {
    if !filter.incidents {
        return FindingUpdate::since(None, record(now));
    }

    let incident = incident(now);
    let message = IncidentMessage::new(incident.id, &incident);
    // The fingerprint is part of the message ID, so each test gets a new one.
    let update = IncidentUpdate { message, fingerprint: now.millis() as u64, delivered: None };
    FindingUpdate::of_incident(update, finding(now, TITLE))
}

pub fn incident(now: Timestamp) -> IncidentRecord {
    let id = IncidentId::from_number(0);
    blank_incident(id, notice(now).incident)
}

pub fn notice(now: Timestamp) -> IncidentNotice {
    let notice = notice_about(&record(now), TITLE.into(), "No action is required.".into());
    // `since` is part of the message ID, so each test gets a new one.
    IncidentNotice { since: now.millis(), ..notice }
}

/// Wraps a finding in a new incident, because the channels that notify people take only incidents.
pub fn notice_about(record: &ReplicatedFinding, title: String, advice: String) -> IncidentNotice {
    let Finding { id: lead, entity, class, severity, first_seen, last_seen, .. } =
        record.to_finding();
    let incident = Incident {
        id: "test".into(),
        title,
        entity,
        class,
        techniques: Vec::new(),
        severity,
        score: 0.0,
        first_seen,
        last_seen,
        count: 1,
        findings: vec![lead],
        actors: Vec::new(),
        actor_count: 0,
        advice,
        escalations: Vec::new(),
        parties: Vec::new(),
    };
    IncidentNotice::new(incident, lead)
}
