//! Chooses the key by which each finding is grouped into an incident.
//!
//! A *sweeper* is an external entity that reaches many internal hosts.
//!
//! Findings with equal keys form one incident. `incident_key` tries, in order: a flood, an
//! intrusion, the background, an internal entity, its remote peer, a sweeper, and last the kind of
//! attack with its victim. A *family* is a set of classes that call for the same response.
//!
//! Keys depend only on the replicated sample of a finding's targets. A *self-reported* finding
//! comes from the host's own log, which shows that the host is internal.

use super::{
    ClassFamily, Escalations, FindingGroup, IncidentKey, MIN_SWEEP_HOSTS, background, intrusions,
    is_external_source, is_internal, is_self_reported, named_victim, network_sweeps,
};
use domain::entity::Entity;
use domain::targets::{replicated_hosts, replicated_victim};
use domain::terms::TermKind;
use domain::{Filings, Finding, FindingClass, Host, Severity, Timestamp};
use features::floods;
use ipnet::IpNet;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// Minimum number of verdicts for a sweeping entity. A handful of probes is noise.
const MIN_SWEEP_VERDICTS: u64 = 20;

/// Only the most active sweepers get their own incident. The rest are listed as actors.
const MAX_SWEEPERS: usize = 5;

/// Seconds before and after a flood in which a scan or anomaly at its target is part of it.
const FLOOD_MARGIN: f64 = 300.0;

/// Returns the most active external entities that qualify for their own incident.
fn sweepers(
    by_entity: &BTreeMap<&Entity, Vec<&Finding>>,
    internal: &BTreeSet<&Entity>,
    escalations: &Escalations,
) -> BTreeSet<Entity> {
    let mut candidates = Vec::new();
    for (&entity, findings) in by_entity {
        // The background has its own incidents, and must not take the places of other sweepers.
        let is_background = |finding: &&Finding| escalations.background.contains(finding);
        if internal.contains(entity) || findings.iter().all(is_background) {
            continue;
        }

        let verdicts: u64 = findings.iter().map(|finding| finding.count).sum();
        let hosts: BTreeSet<Host> = findings
            .iter()
            .flat_map(|finding| replicated_hosts(finding))
            .filter(Host::is_internal)
            .collect();
        if verdicts >= MIN_SWEEP_VERDICTS && hosts.len() >= MIN_SWEEP_HOSTS {
            candidates.push((Reverse(verdicts), entity));
        }
    }

    candidates.sort();
    candidates.into_iter().take(MAX_SWEEPERS).map(|(_, entity)| entity.clone()).collect()
}

/// Run-wide facts about entities, used to choose keys.
struct GroupingContext<'a> {
    /// Internal entities that have a finding.
    internal: BTreeSet<&'a Entity>,
    /// External entities that get their own incident.
    sweepers: BTreeSet<Entity>,
    sweeping_networks: BTreeSet<IpNet>,
    /// The first and last times of the floods of each target.
    floods: BTreeMap<Host, Vec<(Timestamp, Timestamp)>>,
    filings: &'a Filings,
    escalations: &'a Escalations,
}

impl<'a> GroupingContext<'a> {
    fn new(
        findings: &[&Finding],
        by_entity: &BTreeMap<&'a Entity, Vec<&Finding>>,
        filings: &'a Filings,
        escalations: &'a Escalations,
    ) -> Self {
        let shows_internal = |finding: &&Finding| {
            is_self_reported(finding)
                || filings.get(&finding.id).is_some_and(|filing| filing.is_internal)
        };
        let internal = by_entity
            .iter()
            .filter(|(entity, own)| is_internal(entity) || own.iter().any(shows_internal))
            .map(|(&entity, _)| entity)
            .collect();

        let mut floods: BTreeMap<Host, Vec<_>> = BTreeMap::new();
        for finding in findings {
            let Some(target) = floods::finding_target(finding) else { continue };
            floods.entry(target).or_default().push((finding.first_seen, finding.last_seen));
        }

        Self {
            sweepers: sweepers(by_entity, &internal, escalations),
            sweeping_networks: network_sweeps::find(findings, &internal),
            floods,
            internal,
            filings,
            escalations,
        }
    }

    /// Returns the target of the flood that `finding` belongs to. Besides the flood's own findings,
    /// that covers external scans and anomalies at the same target and time, because the start and
    /// end of a flood look like those.
    fn flood_target(&self, finding: &Finding) -> Option<Host> {
        let is_edge = matches!(finding.class, FindingClass::Scan | FindingClass::Anomaly)
            && !self.floods.is_empty()
            && (finding.entity.is_crowd() || !self.internal.contains(&finding.entity));
        if !is_edge {
            return floods::finding_target(finding);
        }

        let Host::Ip(address) = self.victim(finding)? else { return None };
        let is_during = |(first, last): &(Timestamp, Timestamp)| {
            first.since(finding.first_seen).max(finding.first_seen.since(*last)) <= FLOOD_MARGIN
        };
        // A flooded network is stored as a name, such as `192.0.2.0/24`.
        let targets = [Host::Ip(address), Host::Name(floods::network(address).to_string().into())];
        targets
            .into_iter()
            .find(|target| self.floods.get(target).into_iter().flatten().any(is_during))
    }

    /// Returns the host that a finding mainly targets: the filed one, or else the one inferred from
    /// its targets.
    fn victim(&self, finding: &Finding) -> Option<Host> {
        let filed = self.filings.get(&finding.id).and_then(|filing| filing.victim.as_ref());
        filed
            .map(|(_, host)| host.clone())
            .or_else(|| replicated_victim(finding))
            .or_else(|| named_victim(finding))
    }

    /// Returns the account whose password was guessed, if there is only one.
    fn guessed_account(&self, finding: &Finding) -> Option<Entity> {
        let mut accounts = self.filings.get(&finding.id)?.terms.of(TermKind::User);
        let account = accounts.next()?;
        (finding.class == FindingClass::BruteForce && accounts.next().is_none())
            .then(|| Entity::User(account.into()))
    }

    /// Returns the key of the intrusion that `finding` belongs to.
    fn intrusion_key(&self, finding: &Finding) -> Option<IncidentKey> {
        // The escalations may have been computed before this finding arrived, so it is also checked
        // for a logon by itself.
        let is_logon = || {
            is_external_source(finding, self.filings)
                && !intrusions::logged_on_accounts(finding, self.filings).is_empty()
        };
        let known = self.escalations.intrusions.intruder(finding.id);
        let source = known.or_else(|| is_logon().then_some(&finding.entity))?.clone();

        if is_internal(&source) || self.internal.contains(&source) {
            Some(IncidentKey::Internal(source))
        } else {
            Some(IncidentKey::Intrusion(source))
        }
    }
}

/// Returns `true` for classes in which an external entity is the remote peer of an infected host.
const fn is_remote_peer_class(class: FindingClass) -> bool {
    matches!(
        class,
        FindingClass::CommandAndControl
            | FindingClass::DomainGeneration
            | FindingClass::DnsTunnel
            | FindingClass::Exfiltration
    )
}

/// Returns a finding's key. `classified` is its entity's most severe finding other than an anomaly.
fn incident_key(
    finding: &Finding,
    classified: Option<&Finding>,
    context: &GroupingContext<'_>,
) -> IncidentKey {
    if let Some(target) = context.flood_target(finding) {
        return IncidentKey::Flood(target);
    }
    if let Some(key) = context.intrusion_key(finding) {
        return key;
    }

    // An anomaly is grouped like its entity's classified finding.
    let primary = match finding.class {
        FindingClass::Anomaly => classified.unwrap_or(finding),
        _ => finding,
    };
    if context.escalations.background.contains(finding) {
        let week = background::week(finding.first_seen);
        // A network that sweeps many hosts would otherwise open an incident for each of them.
        let is_sweep = network_sweeps::scanner_network(primary)
            .is_some_and(|network| context.sweeping_networks.contains(&network));
        let target = context.victim(primary).filter(|_| !is_sweep);
        return IncidentKey::Background { target, week };
    }

    let family = ClassFamily::from_class(primary.class);
    if finding.entity.is_crowd() {
        // A crowd joins the named attackers of its target. An overflow finding has no one target.
        let target = finding.entity.crowd_target().and_then(|_| context.victim(finding));
        return IncidentKey::Attack(family, target);
    }

    let is_guessed_account =
        matches!(finding.entity, Entity::User(_)) && family == ClassFamily::Credentials;
    if context.internal.contains(&finding.entity) && !is_guessed_account {
        return IncidentKey::Internal(finding.entity.clone());
    }

    let victim = context.victim(primary);
    if is_remote_peer_class(primary.class) {
        match victim.clone().map(Entity::Host) {
            Some(infected) if context.internal.contains(&infected) => {
                return IncidentKey::Internal(infected);
            }
            // The internal host has no incident to join, so the rules below apply.
            Some(infected) if is_internal(&infected) => {}
            // On a site with public addresses, the flagged end is the infected one.
            _ => return IncidentKey::Internal(finding.entity.clone()),
        }
    }

    if context.sweepers.contains(&finding.entity) {
        return IncidentKey::Sweep(finding.entity.clone());
    }
    let severity = classified.unwrap_or(finding).severity.max(finding.severity);
    // Guessed accounts without a source are the victims of one spray, and not several attackers.
    if victim.is_none() && !is_guessed_account && severity >= Severity::Medium {
        let subject = context.guessed_account(primary).unwrap_or_else(|| finding.entity.clone());
        return IncidentKey::Hostless(family, subject);
    }
    IncidentKey::Attack(family, victim)
}

/// Returns one group per key, ordered by key. Groups are not yet divided in time.
pub(super) fn assign<'a>(
    findings: &[&'a Finding],
    filings: &Filings,
    escalations: &Escalations,
) -> Vec<FindingGroup<'a>> {
    let mut by_entity: BTreeMap<&Entity, Vec<&Finding>> = BTreeMap::new();
    for &finding in findings {
        by_entity.entry(&finding.entity).or_default().push(finding);
    }
    let context = GroupingContext::new(findings, &by_entity, filings, escalations);

    let mut groups: BTreeMap<IncidentKey, Vec<&Finding>> = BTreeMap::new();
    for entity_findings in by_entity.values() {
        let classified = entity_findings
            .iter()
            .copied()
            .filter(|finding| finding.class != FindingClass::Anomaly)
            .max_by_key(|finding| (finding.severity, finding.count, Reverse(finding.id)));
        for &finding in entity_findings {
            let key = incident_key(finding, classified, &context);
            groups.entry(key).or_default().push(finding);
        }
    }

    groups.into_iter().map(|(key, findings)| FindingGroup::new(key, findings)).collect()
}
