//! Incidents that an analyst opens. Each rests on a finding of its own, so that status, retention,
//! replication and notifications work as for any other.
//!
//! That finding's entity is a made-up log source, whose name carries the title.

use coordination::findings::{ReplicatedFinding, SourceCount};
use domain::entity::Entity;
use domain::findings::Indicators;
use domain::{Finding, FindingClass, FindingId, Incident, Severity, Timestamp};
use std::collections::BTreeMap;

pub const MAX_TITLE_CHARS: usize = 120;

const ENTITY_PREFIX: &str = "Investigation: ";
const RULE: &str = "Opened by an analyst";
const ADVICE: &str = "Read the pinned events, and repeat the search that the history names. \
    Merge this incident with any that covers the same attack.";

/// Returns the finding that opens an incident, or `None` if the title is empty or too long.
/// Repeating a title within the hour yields the same finding.
pub fn finding(title: &str, severity: Severity, now: Timestamp) -> Option<ReplicatedFinding> {
    let title = title.trim();
    if !(1..=MAX_TITLE_CHARS).contains(&title.chars().count()) {
        return None;
    }
    let entity = Entity::Source(format!("{ENTITY_PREFIX}{title}").into());
    let mut rules = Indicators::default();
    rules.add(RULE, 1);

    let finding = Finding {
        id: FindingId::new(&entity, FindingClass::Signature, now.hour()),
        entity,
        class: FindingClass::Signature,
        technique: None,
        severity,
        score: 0.0,
        first_seen: now,
        last_seen: now,
        count: 0,
        targets: Indicators::default(),
        rules,
        voters: BTreeMap::new(),
        missing: BTreeMap::new(),
        labels: Indicators::default(),
    };
    // The finding comes from no log, so it has no position and no events.
    let count = SourceCount { source: 0, segment: 0, offset: 0, verdicts: 0 };
    Some(ReplicatedFinding::from_finding(&finding, count))
}

/// Gives a group the analyst's title, if an analyst opened it. Only such a group has no events, so
/// a log source with the same prefix in its name cannot pass for one.
pub(crate) fn retitle(group: &mut Incident) {
    if let Entity::Source(name) = &group.entity
        && let Some(title) = name.strip_prefix(ENTITY_PREFIX).filter(|_| group.count == 0)
    {
        group.title = title.to_owned();
        group.advice = ADVICE.to_owned();
    }
}
