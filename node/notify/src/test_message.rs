//! The test message of a channel. It is labelled as a test and names no real entity.

use super::notices::{IncidentNotice, NoticeReason};
use cluster::replication::ReplicatedFinding;
use coordination::findings::SourceCount;
use domain::entity::Entity;
use domain::findings::Indicators;
use domain::{Finding, FindingClass, FindingId, Incident, Severity, Text, Timestamp};
use std::collections::BTreeMap;

const TITLE: &str = "Test notification from Watchfire";

pub fn record(now: Timestamp) -> ReplicatedFinding {
    let (entity, class) = (Entity::Source("watchfire-test".into()), FindingClass::Signature);
    let finding = Finding {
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
        rules: Indicators { counts: BTreeMap::from([(Text::from(TITLE), 1)]), overflow: 0 },
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    };
    let count = SourceCount { source: 0, segment: 0, offset: 0, verdicts: 1 };
    ReplicatedFinding::from_finding(&finding, count)
}

pub fn notice(now: Timestamp) -> IncidentNotice {
    let Finding { id: lead, entity, class, severity, first_seen, last_seen, .. } =
        record(now).to_finding();
    let incident = Incident {
        id: "test".into(),
        title: TITLE.into(),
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
        advice: "No action is required.".into(),
    };
    let (reason, since) = (NoticeReason::New, now.millis());
    IncidentNotice { reason, incident, lead, since, marks: Vec::new() }
}
