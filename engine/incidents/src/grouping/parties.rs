//! Derives the parties of an incident, and their roles, from its findings.
//!
//! Each finding makes *claims*: that one host, address, account or key had one role. The claims
//! about one identity then combine into a party. Only a *significant* finding, which is classified
//! and at least of medium severity, makes a victim or accuses anyone but its own source.

use super::connections::observations;
use super::intrusions::logged_on_accounts;
use super::subjects::{Subjects, target_hosts};
use super::{ClassFamily, Escalations, is_external_source, is_self_reported, named_victim};
use crate::party_lists::MAX_PER_ROLE;
use domain::activity::{Reach, Weight};
use domain::entity::Entity;
use domain::party::{PartyKind, Role};
use domain::targets::{replicated_targets, target_call, target_host};
use domain::terms::TermKind;
use domain::{DetectorKind, Finding, FindingClass, FindingId, Host, Party, Severity, Text};
use features::server_names;
use identity::{is_qualified_account, local_name};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The most findings that a party lists as evidence, and the most aliases.
const MAX_EVIDENCE: usize = 8;

/// ATT&CK's Exploit Public-Facing Application, whose findings are about the client.
const EXPLOIT_TECHNIQUE: &str = "T1190";

/// A finding's statement about the role of one party.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Claim {
    pub role: Role,
    pub kind: PartyKind,
    pub identity: Text,
    /// The name as the log writes it, followed by those that other findings add.
    names: Vec<Text>,
}

/// Collects the claims of one finding.
struct Claims<'a> {
    finding: &'a Finding,
    subjects: Subjects<'a>,
    is_significant: bool,
    /// Whether it is part of an activity with a hostile match.
    is_confirmed: bool,
    all: Vec<Claim>,
}

pub(crate) fn claims(
    finding: &Finding,
    escalations: &Escalations,
    subjects: Subjects<'_>,
) -> Vec<Claim> {
    let is_confirmed = escalations.connections.get(finding.id).is_some_and(|own| own.is_hostile);
    let is_significant = escalations.severity(finding) >= Severity::Medium
        && finding.class != FindingClass::Anomaly
        && !finding.is_hypothesis();
    let mut claims = Claims { finding, subjects, is_significant, is_confirmed, all: Vec::new() };

    match &finding.entity {
        Entity::Host(host) if is_external_source(finding, subjects.filings) => {
            claims.of_external_host(host);
        }
        Entity::Host(host) => claims.of_internal_host(host),
        Entity::User(name) => claims.of_account(name),
        Entity::Source(_) => {
            if let Some(target) = finding.entity.crowd_target() {
                claims.add_host(Role::Target, &target);
            }
        }
    }
    claims.all
}

fn is_outside(host: &Host) -> bool {
    match host {
        Host::Ip(_) => !host.is_internal(),
        Host::Name(name) => !server_names::is_internal(name),
    }
}

impl<'a> Claims<'a> {
    fn terms(&self, kind: TermKind) -> impl Iterator<Item = &'a str> + use<'a> {
        self.subjects.terms(self.finding, kind)
    }

    const fn is_probing(&self) -> bool {
        matches!(self.finding.class, FindingClass::Scan | FindingClass::BruteForce)
    }

    /// Returns whether the finding is about a client that attacks a server.
    fn is_exploiting(&self) -> bool {
        let mut techniques =
            self.terms(TermKind::Technique).chain(self.finding.technique.as_deref());
        self.finding.class == FindingClass::InitialAccess
            && matches!(self.finding.entity, Entity::Host(Host::Ip(_)))
            && techniques.any(|id| id == EXPLOIT_TECHNIQUE)
    }

    fn connects_to_attacker(&self) -> bool {
        ClassFamily::from_class(self.finding.class) == ClassFamily::Compromise
            && self.finding.class != FindingClass::LateralMovement
    }

    fn has_logon(&self) -> bool {
        self.is_significant && !logged_on_accounts(self.finding, self.subjects.filings).is_empty()
    }

    /// Returns `breached` if the finding is significant, and else the role of a suspect.
    const fn own_role(&self, breached: Role) -> Role {
        if self.is_significant { breached } else { Role::Suspect }
    }

    fn of_external_host(&mut self, host: &Host) {
        let has_internal_peer = target_hosts(self.finding).any(|peer| !is_outside(&peer));
        if self.connects_to_attacker() && !has_internal_peer {
            // On a site with public addresses, the flagged end is the infected one.
            return self.of_internal_host(host);
        }

        self.add_outsider(Role::Attacker, host);
        if self.connects_to_attacker() {
            self.add_targets(self.own_role(Role::Victim));
        } else {
            self.add_attacked_hosts();
            self.add_logged_on_accounts();
        }
    }

    fn of_internal_host(&mut self, host: &Host) {
        let role = match self.is_probing() {
            // The host has logged an attack whose source it does not know.
            true if is_self_reported(self.finding) && !self.has_logon() => Role::Target,
            true if !is_self_reported(self.finding) => self.own_role(Role::Attacker),
            false if self.is_exploiting() => self.own_role(Role::Attacker),
            _ => self.own_role(Role::Victim),
        };
        if let Entity::Host(identity) = self.subjects.of_finding(self.finding) {
            self.add_known_host(role, &identity, host);
        }

        let is_lateral = self.finding.class == FindingClass::LateralMovement;
        if self.is_probing() || self.is_exploiting() || is_lateral {
            self.add_attacked_hosts();
            self.add_logged_on_accounts();
        }
        if !self.is_significant {
            // Unlike the window models, the destination model reports only the servers it suspects.
            if self.finding.voters.contains_key(&DetectorKind::Destinations) {
                self.add_servers(Role::Suspect);
            }
            return;
        }

        self.add_origins(TermKind::Origin);
        self.add_peers_of_hostile_activities();
        if !self.is_probing() {
            for name in self.terms(TermKind::Principal) {
                self.add_account(Role::Compromised, name);
            }
        }
        if self.connects_to_attacker() || self.finding.class == FindingClass::Signature {
            self.add_servers(Role::Attacker);
        }
    }

    fn of_account(&mut self, name: &str) {
        if self.finding.class == FindingClass::BruteForce && !self.has_logon() {
            self.add_account(Role::Target, name);
            return self.add_targets(Role::Target);
        }

        self.add_account(self.own_role(Role::Compromised), name);
        if !self.is_significant {
            return;
        }

        self.add_attacked_hosts();
        self.add_origins(TermKind::Origin);
        // The peers of an account's finding are the sources of its events.
        self.add_origins(TermKind::Peer);
        for call in replicated_targets(self.finding).filter_map(|target| target_call(target)) {
            // A service that calls on the account's behalf has a name in place of an address.
            if let Some(source @ Host::Ip(_)) = call.source.map(Host::parse).filter(is_outside) {
                self.add_outsider(Role::Attacker, &source);
            }
        }
        for key in self.terms(TermKind::Key) {
            self.add(Role::Compromised, PartyKind::Key, key.into(), vec![key.into()]);
        }
    }

    /// Adds the hosts that the attacker reached as victims, and its other targets as such.
    fn add_attacked_hosts(&mut self) {
        let reached: Vec<Host> = self.terms(TermKind::Destination).map(Host::parse).collect();
        if self.is_significant {
            for host in &reached {
                self.add_host(Role::Victim, host);
            }
        }

        // Flows do not say where a logon succeeded, so only a single target is certain.
        let is_only_target = target_hosts(self.finding).collect::<BTreeSet<_>>().len() == 1;
        let was_reached = reached.is_empty()
            && self.is_significant
            && is_only_target
            && (self.finding.class == FindingClass::LateralMovement || self.has_logon());
        self.add_targets(if was_reached { Role::Victim } else { Role::Target });
    }

    /// Adds the hosts from which a hostile activity came, on which it has run a program, and which
    /// its tools have called. Their own logs may be missing.
    fn add_peers_of_hostile_activities(&mut self) {
        let hostile: Vec<_> = observations(self.finding, self.subjects)
            .filter(|observation| observation.weight == Weight::Hostile)
            .filter_map(|observation| observation.activity)
            .collect();
        if !hostile.is_empty() {
            let origins = self.terms(TermKind::Origin).map(Host::parse);
            for origin in origins.filter(|host| matches!(host, Host::Ip(_)) && !is_outside(host)) {
                self.add_host(Role::Attacker, &origin);
            }
        }

        let reaches = self.terms(TermKind::Reach).filter_map(Reach::parse);
        for reach in reaches {
            let host = Host::parse(&reach.host);
            if reach.is_execution && hostile.contains(&reach.activity) {
                self.add_host(Role::Victim, &host);
            } else if !reach.is_execution && self.is_confirmed && self.is_foreign_server(&host) {
                self.add_outsider(Role::Attacker, &host);
            }
        }
    }

    /// Returns whether a server belongs neither to the organization nor to the system's vendor.
    fn is_foreign_server(&self, server: &Host) -> bool {
        let Host::Name(name) = server else { return is_outside(server) };
        let own_name = self.finding.entity.to_string().to_lowercase();
        let own_domain = own_name.find('.').map(|dot| &own_name[dot..]);
        is_outside(server)
            && !server_names::is_vendor_service(name)
            && own_domain.is_none_or(|domain| !name.to_lowercase().ends_with(domain))
    }

    fn add_targets(&mut self, role: Role) {
        let mut targets: Vec<Host> = target_hosts(self.finding).collect();
        if targets.is_empty() {
            targets.extend(named_victim(self.finding));
        }
        for host in targets {
            self.add_host(role, &host);
        }
    }

    fn add_logged_on_accounts(&mut self) {
        if self.is_significant {
            for name in logged_on_accounts(self.finding, self.subjects.filings) {
                self.add_account(Role::Compromised, name);
            }
        }
    }

    /// Adds the outside addresses among some terms. Internal ones may be jump hosts or gateways.
    fn add_origins(&mut self, kind: TermKind) {
        for host in self.terms(kind).map(Host::parse) {
            if matches!(host, Host::Ip(_)) && is_outside(&host) {
                self.add_outsider(Role::Attacker, &host);
            }
        }
    }

    /// Adds the outside servers and domains to which an infected host connects.
    fn add_servers(&mut self, role: Role) {
        let is_own = |host: &Host| matches!(&self.finding.entity, Entity::Host(own) if own == host);
        let servers: Vec<Host> = replicated_targets(self.finding)
            .map(|target| target_host(target).map_or_else(|| Host::parse(target), |(host, _)| host))
            .filter(|host| is_outside(host) && !is_own(host))
            .collect();
        for server in servers {
            self.add_outsider(role, &server);
        }
    }

    fn add_outsider(&mut self, role: Role, host: &Host) {
        let kind = if matches!(host, Host::Ip(_)) { PartyKind::Address } else { PartyKind::Domain };
        let name = Text::from(host.to_string());
        self.add(role, kind, name.to_lowercase(), vec![name]);
    }

    fn add_host(&mut self, role: Role, host: &Host) {
        self.add_known_host(role, &self.subjects.host(self.finding, host), host);
    }

    fn add_known_host(&mut self, role: Role, identity: &Host, logged: &Host) {
        let identity = Text::from(identity.to_string());
        let mut names = vec![logged.to_string().into()];
        names.extend(self.subjects.names.host_aliases(&identity));
        self.add(role, PartyKind::Host, identity, names);
    }

    fn add_account(&mut self, role: Role, name: &str) {
        let identity = self.subjects.account(self.finding, name).to_string().into();
        let principal = self.subjects.principal(self.finding, name);
        self.add(role, PartyKind::Account, identity, vec![principal.into()]);
    }

    fn add(&mut self, role: Role, kind: PartyKind, identity: Text, names: Vec<Text>) {
        self.all.push(Claim { role, kind, identity, names });
    }
}

/// The claims about one identity.
struct Candidate {
    role: Role,
    /// The names, keyed by their lower case.
    names: BTreeMap<Text, Text>,
    /// The findings that claim `role`, most severe first.
    evidence: BTreeSet<(Reverse<Severity>, FindingId)>,
    events: u64,
}

impl Candidate {
    fn add(&mut self, claim: Claim, finding: &Finding, severity: Severity) {
        let role = self.role.combined_with(claim.role);
        if role != self.role {
            self.role = role;
            self.evidence.clear();
        }
        if claim.role == role {
            self.evidence.insert((Reverse(severity), finding.id));
        }
        self.events = self.events.saturating_add(finding.count);

        for name in claim.names {
            // Of two spellings, the one with capitals is that of the log, and sorts first.
            let known = self.names.entry(name.to_lowercase()).or_insert_with(|| name.clone());
            *known = name.min(known.clone());
        }
    }

    fn into_party(mut self, kind: PartyKind, identity: Text) -> Party {
        self.names.entry(identity.to_lowercase()).or_insert(identity);
        let mut names: Vec<Text> = self.names.into_values().collect();
        let is_address = |name: &Text| matches!(Host::parse(name), Host::Ip(_));
        let is_id = |name: &Text| name.starts_with("S-1-") || name.parse::<u32>().is_ok();
        names.sort_by_cached_key(|name| (is_address(name) || is_id(name), Reverse(name.len())));

        let mut names = names.into_iter();
        Party {
            role: self.role,
            kind,
            name: names.next().unwrap_or_default(),
            aliases: names.take(MAX_EVIDENCE).collect(),
            findings: self.evidence.into_iter().take(MAX_EVIDENCE).map(|(_, id)| id).collect(),
        }
    }
}

/// Returns the parties of some findings, ordered by role, and then by the severity and the events
/// of their findings.
pub(super) fn derive(
    findings: &[&Finding],
    escalations: &Escalations,
    subjects: Subjects<'_>,
) -> Vec<Party> {
    let mut candidates = BTreeMap::<(PartyKind, Text), Candidate>::new();
    for finding in findings {
        let severity = escalations.severity(finding);
        for claim in claims(finding, escalations, subjects) {
            let candidate =
                candidates.entry((claim.kind, claim.identity.clone())).or_insert(Candidate {
                    role: claim.role,
                    names: BTreeMap::new(),
                    evidence: BTreeSet::new(),
                    events: 0,
                });
            candidate.add(claim, finding, severity);
        }
    }
    drop_doubles(&mut candidates);

    let mut ranked: Vec<_> = candidates.into_iter().collect();
    ranked.sort_by_key(|((kind, _), candidate)| {
        let severity = candidate.evidence.first().map(|(severity, _)| *severity);
        (candidate.role, *kind, severity, Reverse(candidate.events))
    });

    let mut counts = BTreeMap::<Role, usize>::new();
    let mut parties = Vec::new();
    for ((kind, identity), candidate) in ranked {
        let count = counts.entry(candidate.role).or_default();
        *count += 1;
        if *count <= MAX_PER_ROLE {
            parties.push(candidate.into_party(kind, identity));
        }
    }
    parties
}

/// Drops an outside address that is also a victim's own, and an account without a domain beside a
/// compromised one of that name, as failed logons often write it.
fn drop_doubles(candidates: &mut BTreeMap<(PartyKind, Text), Candidate>) {
    let mut doubles = Vec::new();
    for ((kind, identity), candidate) in &*candidates {
        match kind {
            PartyKind::Host if candidate.role == Role::Victim => {
                let names = candidate.names.keys().cloned();
                doubles.extend(names.map(|name| (PartyKind::Address, name)));
            }
            PartyKind::Account
                if candidate.role == Role::Compromised && is_qualified_account(identity) =>
            {
                doubles.push((PartyKind::Account, local_name(identity)));
            }
            _ => {}
        }
    }
    for key in doubles {
        candidates.remove(&key);
    }
}

#[cfg(test)]
mod tests;
