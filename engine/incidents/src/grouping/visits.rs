//! Joins to an incident the findings that arose during its intruder's [visits](Visit), and those of
//! the hosts to which an infection has spread.

use super::subjects::Subjects;
use super::{ClassFamily, FindingGroup, IncidentKey, is_attempt, is_external_source};
use crate::investigation::{Investigation, Visit};
use domain::entity::Entity;
use domain::terms::TermKind;
use domain::{Finding, FindingClass, FindingId, Host, Severity, Text, Timestamp};
use identity::{local_name, may_be_same_host, short_name};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The time by which other logs' records of a logon may precede it.
const LEAD_SECS: f64 = 300.0;

/// The time after lateral movement in which the target's first sign of infection is its effect.
const SPREAD_SECS: f64 = 3_600.0;

/// The anchor of the investigation that explains each finding.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Visitors(BTreeMap<FindingId, FindingId>);

/// Returns the name under which a finding looks up its visits.
fn lookup_name(entity: &Entity) -> Text {
    match entity {
        Entity::Host(Host::Name(name)) => short_name(name),
        Entity::User(name) => local_name(name),
        other => other.to_string().into(),
    }
}

fn explains(visit: &Visit, finding: &Finding, subjects: Subjects<'_>) -> bool {
    let is_account = |name: &str| local_name(name) == local_name(&visit.account);
    let overlaps =
        finding.first_seen <= visit.until && finding.last_seen >= visit.from.plus_secs(-LEAD_SECS);

    match &finding.entity {
        Entity::User(name) => is_account(name) && overlaps,
        // Whoever guesses a password has a way in, and so an incident, of their own.
        Entity::Host(source) if is_external_source(finding, subjects.filings) => {
            finding.class != FindingClass::BruteForce
                && source.to_string() == visit.source
                && overlaps
        }
        Entity::Host(host) => {
            // A SID that no record has named may be anyone's.
            let actors = subjects.terms(finding, TermKind::Principal);
            let actors = actors.map(|name| lookup_name(&subjects.account(finding, name)));
            let mut actors =
                actors.filter(|name| !name.to_lowercase().starts_with("s-1-")).peekable();
            may_be_same_host(&host.to_string(), &visit.host)
                && (actors.peek().is_none() || actors.any(|name| is_account(&name)))
                && overlaps
        }
        Entity::Source(_) => false,
    }
}

impl Visitors {
    /// `findings` lacks the false positives, so their investigations explain nothing.
    pub(super) fn new(
        findings: &[&Finding],
        investigations: &[&Investigation],
        subjects: Subjects<'_>,
    ) -> Self {
        let by_id: BTreeMap<FindingId, &Finding> =
            findings.iter().map(|&finding| (finding.id, finding)).collect();
        let mut by_name = BTreeMap::<Text, Vec<(&Visit, &Finding)>>::new();
        let mut severities = BTreeMap::new();
        for investigation in investigations {
            let Some(&anchor) = by_id.get(&investigation.anchor) else { continue };
            let severity = severities.entry(anchor.id).or_default();
            *severity = investigation.severity.max(*severity);
            for visit in &investigation.visits {
                let host = lookup_name(&Entity::Host(Host::parse(&visit.host)));
                for name in [host, local_name(&visit.account), visit.source.clone()] {
                    by_name.entry(name).or_default().push((visit, anchor));
                }
            }
        }

        let start = |finding: &Finding| (finding.first_seen, finding.id);
        let visitor = |finding: &&Finding| {
            // An anchor follows only an earlier one, so two investigations cannot claim each other.
            let is_anchor = severities.contains_key(&finding.id);
            let visits = by_name.get(&lookup_name(&finding.entity))?.iter();
            let (_, anchor) = visits
                .filter(|(_, anchor)| !is_anchor || start(anchor) < start(finding))
                .filter(|(_, anchor)| finding.is_untrusted() || !anchor.is_untrusted())
                .filter(|(visit, _)| explains(visit, finding, subjects) && !is_attempt(finding))
                .max_by_key(|(visit, anchor)| {
                    (visit.is_certain, visit.from, severities[&anchor.id], Reverse(start(anchor)))
                })?;
            Some((finding.id, anchor.id))
        };
        Self(findings.iter().filter_map(visitor).collect())
    }

    pub(super) fn get(&self, finding: FindingId) -> Option<FindingId> {
        self.0.get(&finding).copied()
    }
}

/// Returns whether a group is about a source that has guessed its own way in.
fn has_own_entry(group: &FindingGroup<'_>) -> bool {
    matches!(group.key, IncidentKey::Intrusion(_))
        && group.findings.iter().any(|finding| finding.class == FindingClass::BruteForce)
}

/// Moves each finding that a visit explains to the group of the investigation's anchor.
pub(super) fn join_visits<'a>(
    mut groups: Vec<FindingGroup<'a>>,
    visitors: &Visitors,
) -> Vec<FindingGroup<'a>> {
    if visitors.0.is_empty() {
        return groups;
    }
    let is_fixed: Vec<bool> = groups.iter().map(has_own_entry).collect();
    let mut places = BTreeMap::<FindingId, usize>::new();
    for (index, group) in groups.iter().enumerate() {
        places.extend(group.findings.iter().map(|own| (own.id, index)));
    }

    let next = |id: &FindingId| {
        visitors.get(*id).filter(|anchor| places.contains_key(anchor) && !is_fixed[places[id]])
    };
    let mut moves = Vec::new();
    for finding in groups.iter_mut().flat_map(|group| std::mem::take(&mut group.findings)) {
        let home = std::iter::successors(Some(finding.id), next).last().unwrap_or(finding.id);
        moves.push((places[&home], finding));
    }
    for (index, finding) in moves {
        groups[index].findings.push(finding);
    }

    groups.retain(|group| !group.findings.is_empty());
    groups
}

/// Returns the start of a group's first finding that shows an implant.
fn infected_at(group: &FindingGroup<'_>) -> Option<Timestamp> {
    let shows_implant = |finding: &&&Finding| {
        ClassFamily::from_class(finding.class) == ClassFamily::Compromise
            && finding.class != FindingClass::LateralMovement
            && finding.severity >= Severity::Medium
    };
    group.findings.iter().filter(shows_implant).map(|finding| finding.first_seen).min()
}

/// Joins the group of a host to that of another if both have an implant, and the later one first
/// showed it right after lateral movement from the other.
pub(super) fn join_spread<'a>(
    mut groups: Vec<FindingGroup<'a>>,
    subjects: Subjects<'_>,
) -> Vec<FindingGroup<'a>> {
    let mut infected = BTreeMap::<Entity, (Timestamp, usize)>::new();
    for (index, group) in groups.iter().enumerate() {
        if let IncidentKey::Internal(host @ Entity::Host(_)) = &group.key
            && let Some(start) = infected_at(group)
            && let Some(own) = group.findings.iter().find(|finding| finding.entity == *host)
        {
            infected.insert(subjects.of_finding(own), (start, index));
        }
    }

    // In order of infection, so that each host already has its home when it passes that on.
    let mut sources: Vec<(Timestamp, usize)> = infected.values().copied().collect();
    sources.sort_unstable();
    let mut homes = BTreeMap::<usize, usize>::new();
    for (start, source) in sources {
        let is_move = |finding: &&&Finding| {
            finding.class == FindingClass::LateralMovement && finding.severity >= Severity::Medium
        };
        for movement in groups[source].findings.iter().filter(is_move) {
            let period = movement.first_seen..=movement.last_seen.plus_secs(SPREAD_SECS);
            for target in subjects.targets(movement) {
                let Some(&(first_sign, index)) = infected.get(&target) else { continue };
                if first_sign > start && period.contains(&first_sign) {
                    let home = homes.get(&source).copied().unwrap_or(source);
                    homes.entry(index).or_insert(home);
                }
            }
        }
    }

    for (index, home) in homes {
        let moved = std::mem::take(&mut groups[index].findings);
        groups[home].findings.extend(moved);
    }
    groups.retain(|group| !group.findings.is_empty());
    groups
}
