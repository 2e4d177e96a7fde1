//! Derives which [activities](domain::activity) are confirmed, and which of them are one intrusion.
//!
//! Only the matches of a confirmed activity raise each other. A confirmed activity is *linked* to
//! one that it started on another host, and to the next that the same attacker drives. The linked
//! activities form a *component*, whose findings belong to one incident.

use super::escalation::RaisedFinding;
use super::subjects::Subjects;
use domain::activity::{
    ActivityId, CONFIRMATION_SECS, CONFIRMING_TACTICS, HOSTILE_SECS, Observation, Reach, Weight,
    tactics_within_hour,
};
use domain::entity::Entity;
use domain::technique::class_tactic;
use domain::terms::TermKind;
use domain::{Finding, FindingId, Host, Severity, Timestamp};
use formatting::time;
use std::collections::{BTreeMap, BTreeSet};

/// The time after an access to a host in which an activity that begins there may be its effect. A
/// scheduled task waits for its time.
const MAX_EXECUTION_DELAY_SECS: f64 = 3_600.0;

/// The same after a mere connection, and the difference that the clocks of two hosts may have.
const MAX_SKEW_SECS: f64 = 120.0;

/// The tactics of Medium severity or above that raise a component with a hostile match.
const RAISING_TACTICS: usize = 2;

/// The matches of one finding in one activity.
#[derive(Clone, Copy)]
struct Member<'a> {
    finding: &'a Finding,
    observation: Observation,
    /// Whether it may confirm its activity. Noise can only follow an intrusion.
    is_credible: bool,
}

/// The place of a finding in a component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Connection {
    /// The component's first finding.
    pub first: FindingId,
    pub is_hostile: bool,
}

/// The findings of confirmed activities.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Connections(BTreeMap<FindingId, Connection>);

pub(super) fn observations<'a>(
    finding: &Finding,
    subjects: Subjects<'a>,
) -> impl Iterator<Item = Observation> + use<'a> {
    subjects.terms(finding, TermKind::Activity).filter_map(Observation::parse)
}

/// Returns the severity that a finding's matches have once it is known that an attacker made them.
pub(super) fn full_severity(finding: &Finding, subjects: Subjects<'_>) -> Severity {
    let levels = observations(finding, subjects).map(|observation| observation.severity);
    levels.fold(finding.severity, Severity::max)
}

/// A confirmed activity, or several that are linked.
#[derive(Default)]
struct Component<'a> {
    members: Vec<Member<'a>>,
    /// The finding on the far side of each link, and the reason for the link.
    links: Vec<(&'a Finding, String)>,
}

impl Connections {
    /// Connects `findings`, which are in time order, and returns those that this raises or links.
    pub(super) fn new<'a>(
        findings: &[&'a Finding],
        subjects: Subjects<'_>,
        is_noise: &dyn Fn(FindingId) -> bool,
    ) -> (Self, Vec<RaisedFinding<'a>>) {
        let mut activities = BTreeMap::<ActivityId, Vec<Member<'a>>>::new();
        for &finding in findings {
            for observation in observations(finding, subjects) {
                let Some(id) = observation.activity else { continue };
                let member = Member { finding, observation, is_credible: !is_noise(finding.id) };
                activities.entry(id).or_default().push(member);
            }
        }

        let mut connections = BTreeMap::<FindingId, Connection>::new();
        let mut raised = Vec::new();
        for component in Linker::new(&activities, subjects).components() {
            let Some(first) = component.members.first() else { continue };
            let own = Connection { first: first.finding.id, is_hostile: component.is_hostile() };
            for Member { finding, .. } in &component.members {
                let known = connections.entry(finding.id).or_insert(own);
                known.is_hostile |= own.is_hostile;
            }
            raised.extend(component.escalations());
        }
        (Self(connections), raised)
    }

    pub(super) fn get(&self, finding: FindingId) -> Option<Connection> {
        self.0.get(&finding).copied()
    }
}

fn is_hostile(member: &Member<'_>) -> bool {
    member.is_credible && member.observation.weight == Weight::Hostile
}

/// Returns the most tactics that unusual matches show within an hour, and when they first do.
fn unusual_tactics(members: &[Member<'_>]) -> (usize, Timestamp) {
    let unusual =
        members.iter().filter(|own| own.is_credible && own.observation.weight > Weight::Routine);
    tactics_within_hour(unusual.map(|own| (own.finding.first_seen, own.finding.class)))
}

/// Returns the members that an activity's own evidence confirms.
fn confirmed_members<'a>(members: &[Member<'a>]) -> Vec<Member<'a>> {
    if let Some(latest) = members.iter().rfind(|own| is_hostile(own)) {
        let end = latest.finding.last_seen.plus_secs(HOSTILE_SECS);
        return members.iter().filter(|own| own.finding.first_seen <= end).copied().collect();
    }

    let (tactics, confirmed_at) = unusual_tactics(members);
    let is_covered = |own: &&Member<'_>| {
        tactics >= CONFIRMING_TACTICS
            && own.finding.first_seen.since(confirmed_at).abs() <= CONFIRMATION_SECS
    };
    members.iter().filter(is_covered).copied().collect()
}

impl<'a> Component<'a> {
    fn is_hostile(&self) -> bool {
        self.members.iter().any(is_hostile)
    }

    /// Returns the escalations: each finding counts in full, and the most severe one rises by a
    /// level if there are enough tactics.
    fn escalations(self) -> Vec<RaisedFinding<'a>> {
        let significant: BTreeSet<&str> = (self.members.iter())
            .filter(|own| own.observation.severity >= Severity::Medium)
            .filter_map(|own| class_tactic(own.finding.class))
            .collect();
        let (unusual, _) = unusual_tactics(&self.members);
        let (basis, needed) = if self.is_hostile() {
            ("one of them is clearly hostile", RAISING_TACTICS)
        } else {
            ("show several unusual tactics", CONFIRMING_TACTICS)
        };
        let reason = format!("The events have a common cause, and {basis}.");

        // Administration alone often shows three minor tactics.
        let is_raised =
            significant.len() >= needed || (significant.is_empty() && unusual > CONFIRMING_TACTICS);
        let worst = self.members.iter().max_by_key(|own| own.observation.severity);
        let worst = worst.filter(|_| is_raised).map(|own| own.finding.id);

        let mut escalations = Vec::new();
        for Member { finding, observation, .. } in self.members {
            let full = observation.severity;
            let severity = if Some(finding.id) == worst { full.raised() } else { full };
            if severity > finding.severity {
                escalations.push(RaisedFinding { finding, severity, reason: reason.clone() });
            }
        }

        // A finding has one reason, and that of a link says more.
        let mut severities = BTreeMap::<FindingId, Severity>::new();
        for raised in &escalations {
            let highest = severities.entry(raised.finding.id).or_default();
            *highest = raised.severity.max(*highest);
        }
        let mut linked: Vec<RaisedFinding<'a>> = Vec::new();
        for (finding, reason) in self.links {
            let severity = severities.get(&finding.id).copied().unwrap_or(finding.severity);
            linked.push(RaisedFinding { finding, severity, reason });
        }
        linked.extend(escalations);
        linked
    }
}

/// The one who drives some hostile sessions.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Attacker {
    origin: Host,
    /// An internal origin may be a gateway, so its sessions must also share their account.
    account: Option<Entity>,
    /// Forged sessions have a sequence of their own, so that they cannot interrupt a real one.
    is_untrusted: bool,
}

/// Follows the links from the confirmed activities.
struct Linker<'l, 'a> {
    activities: &'l BTreeMap<ActivityId, Vec<Member<'a>>>,
    subjects: Subjects<'l>,
    /// The activities that another host may have started, by their host and their start.
    remote: BTreeSet<(Entity, Timestamp, ActivityId)>,
    /// The hostile activities of each attacker, by their start.
    by_attacker: BTreeSet<(Attacker, Timestamp, ActivityId)>,
}

impl<'l, 'a> Linker<'l, 'a> {
    fn new(activities: &'l BTreeMap<ActivityId, Vec<Member<'a>>>, subjects: Subjects<'l>) -> Self {
        let mut linker =
            Self { activities, subjects, remote: BTreeSet::new(), by_attacker: BTreeSet::new() };
        for (&id, members) in activities {
            for member in members {
                if let Some(start) = member.observation.remote_start {
                    linker.remote.insert((linker.host_of(member.finding), start, id));
                }
                let attackers = linker.attackers(member);
                let start = member.finding.first_seen;
                linker.by_attacker.extend(attackers.into_iter().map(|own| (own, start, id)));
            }
        }
        linker
    }

    /// Returns the host on which a finding's events took place. That of a logon is its target.
    fn host_of(&self, finding: &Finding) -> Entity {
        let mut reached = self.subjects.terms(finding, TermKind::Destination);
        match (reached.next(), reached.next()) {
            (Some(only), None) => self.host(finding, only),
            _ => self.subjects.of_finding(finding),
        }
    }

    fn host(&self, finding: &Finding, name: &str) -> Entity {
        Entity::Host(self.subjects.host(finding, &Host::parse(name)))
    }

    /// Returns those from whom a hostile match came.
    fn attackers(&self, member: &Member<'_>) -> Vec<Attacker> {
        let finding = member.finding;
        let is_account = matches!(finding.entity, Entity::User(_));
        let kind = if is_account { TermKind::Peer } else { TermKind::Origin };
        let attacker = |origin: Host| {
            let account = if origin.is_internal() {
                let name = self.subjects.terms(finding, TermKind::Principal).next()?;
                Some(self.subjects.account(finding, name))
            } else {
                None
            };
            Some(Attacker { origin, account, is_untrusted: finding.is_untrusted() })
        };

        let origins = self.subjects.terms(finding, kind).map(Host::parse);
        let addresses = origins.filter(|host| is_hostile(member) && matches!(host, Host::Ip(_)));
        addresses.filter_map(attacker).collect()
    }

    /// Returns the activities of `attacker` just before and after this one, within a day. Linking
    /// all pairs would give the same components, in quadratic time.
    fn neighbors(&self, attacker: &Attacker, start: Timestamp, id: ActivityId) -> Vec<ActivityId> {
        let at = |offset, id| (attacker.clone(), start.plus_secs(offset), id);
        let own = (attacker.clone(), start, id);
        let before = self.by_attacker.range(at(-CONFIRMATION_SECS, ActivityId(0))..own.clone());
        let after = self.by_attacker.range(own..=at(CONFIRMATION_SECS, ActivityId(u64::MAX)));
        // The first of those after it is the activity itself.
        before.rev().take(1).chain(after.take(2)).map(|(.., id)| *id).collect()
    }

    /// Returns the components, each with its members in time order.
    fn components(&self) -> Vec<Component<'a>> {
        let mut components: Vec<Component<'a>> = Vec::new();
        let mut positions = BTreeMap::<ActivityId, usize>::new();
        for (&root, members) in self.activities {
            let confirmed = confirmed_members(members);
            if confirmed.is_empty() || positions.contains_key(&root) {
                continue;
            }

            let position = components.len();
            positions.insert(root, position);
            let mut component = Component::default();
            let mut pending = vec![(root, confirmed)];
            while let Some((id, members)) = pending.pop() {
                for (next, reason) in members.iter().flat_map(|own| self.links_from(id, own)) {
                    match positions.insert(next, position) {
                        Some(known) if known == position => continue,
                        // An activity that confirmed itself has been visited before its cause.
                        Some(known) => {
                            let earlier = std::mem::take(&mut components[known]);
                            let moved = earlier.members.iter();
                            let moved = moved.filter_map(|own| own.observation.activity);
                            positions.extend(moved.map(|id| (id, position)));
                            component.members.extend(earlier.members);
                            component.links.extend(earlier.links);
                        }
                        None => pending.push((next, self.activities[&next].clone())),
                    }
                    component.links.push((self.activities[&next][0].finding, reason));
                }
                component.members.extend(members);
            }

            component.members.sort_by_key(|own| (own.finding.first_seen, own.finding.id));
            components.push(component);
        }
        components
    }

    /// Returns the activities that one finding of the activity `id` leads to, with the reasons.
    fn links_from(&self, id: ActivityId, member: &Member<'_>) -> Vec<(ActivityId, String)> {
        let finding = member.finding;
        let mut links = Vec::new();

        let reaches = self.subjects.terms(finding, TermKind::Reach).filter_map(Reach::parse);
        for reach in reaches.filter(|reach| reach.activity == id) {
            let source = self.subjects.of_finding(finding);
            let target = self.host(finding, &reach.host);
            let verb = if reach.is_execution { "ran a program on" } else { "logged on to" };
            let reason = format!("{source} {verb} {target} at {}.", time(reach.time));
            let started = self.started_by(&reach, &source, &target);
            links.extend(started.into_iter().map(|next| (next, reason.clone())));
        }

        for attacker in self.attackers(member) {
            let reason = format!("Several hostile sessions came from {}.", attacker.origin);
            for is_untrusted in [false, true] {
                let attacker = Attacker { is_untrusted, ..attacker.clone() };
                let neighbors = self.neighbors(&attacker, finding.first_seen, id);
                links.extend(neighbors.into_iter().map(|next| (next, reason.clone())));
            }
        }

        // Anyone could have written an untrusted record, so it must not raise real activity.
        let is_trusted = |id: &ActivityId| !self.activities[id][0].finding.is_untrusted();
        links.retain(|(next, _)| !(finding.is_untrusted() && is_trusted(next)));
        links
    }

    /// Returns the activities on `target` that an access from `source` has started. After a mere
    /// connection, their logon must have come from there.
    fn started_by(&self, reach: &Reach, source: &Entity, target: &Entity) -> Vec<ActivityId> {
        let delay = if reach.is_execution { MAX_EXECUTION_DELAY_SECS } else { MAX_SKEW_SECS };
        let first = (target.clone(), reach.time.plus_secs(-MAX_SKEW_SECS), ActivityId(0));
        let last = (target.clone(), reach.time.plus_secs(delay), ActivityId(u64::MAX));

        let came_from_source = |Member { finding, .. }: &Member<'_>| {
            let kinds = [TermKind::Origin, TermKind::Peer].into_iter();
            let mut origins = kinds.flat_map(|kind| self.subjects.terms(finding, kind));
            origins.any(|origin| self.host(finding, origin) == *source)
        };
        // Scheduled tasks start all the time, and many have a routine match.
        let is_unusual = |own: &Member<'_>| own.observation.weight > Weight::Routine;
        let is_effect = |id: &ActivityId| {
            let mut members = self.activities[id].iter();
            members.any(|own| came_from_source(own) || (reach.is_execution && is_unusual(own)))
        };

        let started = self.remote.range(first..=last).map(|(.., id)| *id);
        started.filter(|id| source != target && is_effect(id)).collect()
    }
}

#[cfg(test)]
mod tests;
