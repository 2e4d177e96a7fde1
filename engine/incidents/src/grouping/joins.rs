//! Joins groups with different keys that are about one identity, attack chain or intrusion.
//!
//! A *group* holds the findings of one future incident, which have its *key* in common.

use super::subjects::Subjects;
use super::{Escalations, FindingGroup, IncidentKey};
use domain::activity::CONFIRMATION_SECS;
use domain::entity::Entity;
use domain::{Finding, FindingId, Host};
use std::collections::{BTreeMap, BTreeSet};

/// Returns the host or account of a group that is about one.
const fn own_entity<'g>(group: &'g FindingGroup<'_>) -> Option<&'g Entity> {
    match &group.key {
        IncidentKey::Internal(entity @ (Entity::Host(_) | Entity::User(_))) => Some(entity),
        _ => None,
    }
}

/// Returns the group that receives the findings of each identity: the earliest one that has a name
/// of it as its key. An address is no such name, because it may pass to another host.
fn homes(groups: &[FindingGroup<'_>], subjects: Subjects<'_>) -> BTreeMap<Entity, usize> {
    let mut earliest = BTreeMap::new();
    for (index, group) in groups.iter().enumerate() {
        let named = own_entity(group).filter(|own| !matches!(own, Entity::Host(Host::Ip(_))));
        for finding in group.findings.iter().filter(|finding| Some(&finding.entity) == named) {
            let start = (finding.first_seen, index);
            let known = earliest.entry(subjects.of_finding(finding)).or_insert(start);
            *known = start.min(*known);
        }
    }
    earliest.into_iter().map(|(identity, (_, index))| (identity, index)).collect()
}

/// Moves the findings about one host or account to one group, however the logs name it.
pub(super) fn join_identities<'a>(
    mut groups: Vec<FindingGroup<'a>>,
    subjects: Subjects<'_>,
) -> Vec<FindingGroup<'a>> {
    let homes = homes(&groups, subjects);
    let home = |finding: &Finding| homes.get(&subjects.of_finding(finding)).copied();

    let mut moves = Vec::new();
    for (index, group) in groups.iter_mut().enumerate() {
        let Some(entity) = own_entity(group).cloned() else { continue };
        let own = group.findings.iter().filter(|finding| finding.entity == entity);
        let latest = own.max_by_key(|finding| (finding.last_seen, finding.id));
        let latest_home = latest.and_then(|finding| home(finding));

        for finding in std::mem::take(&mut group.findings) {
            // Other findings, such as that of the host's C2 server, follow the latest identity.
            let destination = if finding.entity == entity { home(finding) } else { latest_home };
            moves.push((destination.unwrap_or(index), finding));
        }
    }
    for (index, finding) in moves {
        groups[index].findings.push(finding);
    }

    groups.retain(|group| !group.findings.is_empty());
    groups
}

/// Moves the steps of each attack chain to the intrusion that one of them belongs to, or else to
/// the group of its last step. No step leaves its intrusion.
pub(super) fn join_chains<'a>(
    mut groups: Vec<FindingGroup<'a>>,
    escalations: &Escalations,
) -> Vec<FindingGroup<'a>> {
    // The group that receives each chain, by its last step, and the groups that may lose steps.
    let mut destinations = BTreeMap::new();
    let mut donors = BTreeSet::new();
    for (index, group) in groups.iter().enumerate() {
        for finding in &group.findings {
            let Some(end) = escalations.chain_end(finding.id) else { continue };
            if matches!(group.key, IncidentKey::Intrusion(_)) {
                destinations.insert(end, index);
                continue;
            }
            donors.insert(index);
            if end == finding.id {
                destinations.entry(end).or_insert(index);
            }
        }
    }

    for index in donors {
        for finding in std::mem::take(&mut groups[index].findings) {
            let destination = escalations
                .chain_end(finding.id)
                .and_then(|end| destinations.get(&end))
                .unwrap_or(&index);
            groups[*destination].findings.push(finding);
        }
    }

    groups.retain(|group| !group.findings.is_empty());
    groups
}

/// Returns the index of the group that receives a component: the intrusion from outside that it is
/// part of, or else the group in which it began.
fn home_of(groups: &[FindingGroup<'_>], members: &[(usize, &Finding)]) -> Option<usize> {
    let rank = |(index, finding): &&(usize, &Finding)| {
        let is_intrusion = matches!(groups[*index].key, IncidentKey::Intrusion(_));
        (!is_intrusion, finding.first_seen, finding.id)
    };
    members.iter().min_by_key(rank).map(|(index, _)| *index)
}

/// Joins the groups that share a component of confirmed activities. The other findings about a host
/// or account follow if they are within a day of its part in the intrusion.
pub(super) fn join_connections<'a>(
    mut groups: Vec<FindingGroup<'a>>,
    escalations: &Escalations,
) -> Vec<FindingGroup<'a>> {
    // The members of each component, by its first finding, and the group that each is in now.
    let mut components = BTreeMap::<FindingId, Vec<&Finding>>::new();
    let mut places = BTreeMap::<FindingId, usize>::new();
    for (index, group) in groups.iter().enumerate() {
        if !matches!(group.key, IncidentKey::Internal(_) | IncidentKey::Intrusion(_)) {
            continue;
        }
        for &finding in &group.findings {
            let Some(connection) = escalations.connections.get(finding.id) else { continue };
            components.entry(connection.first).or_default().push(finding);
            places.insert(finding.id, index);
        }
    }

    for component in components.values() {
        let members: Vec<_> = component.iter().map(|&own| (places[&own.id], own)).collect();
        let Some(home) = home_of(&groups, &members) else { continue };
        for &(index, member) in members.iter().filter(|(index, _)| *index != home) {
            let is_near = |finding: &mut &Finding| {
                finding.first_seen.since(member.first_seen).abs() <= CONFIRMATION_SECS
            };
            let moved: Vec<&Finding> = groups[index].findings.extract_if(.., is_near).collect();
            places.extend(moved.iter().map(|finding| (finding.id, home)));
            groups[home].findings.extend(moved);
        }
    }

    groups.retain(|group| !group.findings.is_empty());
    groups
}
