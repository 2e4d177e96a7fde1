//! The test message of a channel. It is labelled as a test and names no real entity.

use super::stories::{News, Story};
use cluster::replication::Record;
use regions::threats::Count;
use std::collections::BTreeMap;
use threat::entity::Entity;
use threat::threats::Indicators;
use threat::{Incident, Severity, Text, Threat, ThreatClass, ThreatId, Timestamp};

const TITLE: &str = "Test: Watchfire can tell its findings here";

/// Returns the test finding.
pub fn record(now: Timestamp) -> Record {
    let (entity, class) = (Entity::Source("watchfire-test".into()), ThreatClass::Signature);
    let threat = Threat {
        id: ThreatId::of(&entity, class, now.hour()),
        entity,
        class,
        technique: None,
        severity: Severity::Informational,
        score: 0.0,
        first_seen: now,
        last_seen: now,
        count: 1,
        targets: Indicators::default(),
        rules: Indicators { kept: BTreeMap::from([(Text::from(TITLE), 1)]), turned_away: 0 },
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    };
    Record::of(&threat, Count { source: 0, segment: 0, offset: 0, verdicts: 1 })
}

/// Returns the test notice for human channels.
pub fn story(now: Timestamp) -> Story {
    let Threat { id: lead, entity, class, severity, first_seen, last_seen, .. } =
        record(now).threat();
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
        threats: vec![lead],
        actors: Vec::new(),
        actor_count: 0,
        advice: "Nothing is to be done.".into(),
    };
    Story { news: News::New, incident, lead, since: now.millis(), marks: Vec::new() }
}
