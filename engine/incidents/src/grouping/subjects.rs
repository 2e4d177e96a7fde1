//! The hosts and accounts that findings involve, each under its identity.
//!
//! Network logs know a host by its address, and its own logs by its name. Findings are only related
//! across logs and sites if both lead to the same *subject*. The `identity` crate resolves the
//! names, and this module supplies it with those in findings and filings.

use super::{is_attempt, is_external_source};
use domain::entity::Entity;
use domain::filing::WeakSignal;
use domain::targets::{replicated_targets, target_account, target_call, target_host};
use domain::terms::TermKind;
use domain::{Filing, Filings, Finding, FindingClass, FindingId, Host, Text, Timestamp};
use identity::{Directory, is_personal_account, is_qualified_account, local_name, split_synonym};
use std::collections::BTreeMap;
use std::net::IpAddr;

/// The names of hosts and accounts that were learned from some findings.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Names {
    pub directory: Directory,
    /// The addresses of each host that no other host has had.
    own_addresses: BTreeMap<Text, Vec<IpAddr>>,
}

impl Names {
    /// Learns from findings and signals. Failed attempts from outside teach nothing.
    pub(crate) fn learn(findings: &[&Finding], filings: &Filings) -> Self {
        let mut directory = Directory::default();
        for finding in findings {
            let filing = filings.get(&finding.id);
            let is_internal = filing.is_some_and(|filing| filing.is_internal);
            if is_internal || !is_attempt(finding) {
                learn_finding(&mut directory, finding, filings);
            }
        }
        for filing in filings.values() {
            if let Some(signal) = &filing.signal
                && let Entity::Host(Host::Name(name)) = &signal.entity
            {
                directory.learn_host(name);
            }
        }

        let mut hosts = BTreeMap::<IpAddr, Vec<Text>>::new();
        for (address, host) in directory.addresses() {
            let known = hosts.entry(address).or_default();
            if !known.contains(&host) {
                known.push(host);
            }
        }
        let mut own_addresses = BTreeMap::<Text, Vec<IpAddr>>::new();
        for (address, hosts) in hosts {
            if let [host] = &hosts[..] {
                own_addresses.entry(host.clone()).or_default().push(address);
            }
        }
        Self { directory, own_addresses }
    }

    /// Returns the qualified name and the addresses of the host with this identity.
    pub(super) fn host_aliases(&self, identity: &Text) -> impl Iterator<Item = Text> {
        let addresses = self.own_addresses.get(identity).into_iter().flatten();
        let qualified = self.directory.qualified_host(identity).cloned();
        qualified.into_iter().chain(addresses.map(|address| address.to_string().into()))
    }
}

fn learn_finding(directory: &mut Directory, finding: &Finding, filings: &Filings) {
    if let Entity::Host(Host::Name(name)) = &finding.entity
        && !is_external_source(finding, filings)
    {
        directory.learn_host(name);
    }
    if names_hosts(finding.class) {
        for host in target_hosts(finding) {
            if let Host::Name(name) = host {
                directory.learn_host(&name);
            }
        }
    }

    let Some(filing) = filings.get(&finding.id) else { return };
    learn_own_address(directory, finding, filing);
    for (kind, text) in filing.terms.iter() {
        match (kind, split_synonym(text)) {
            (TermKind::Principal, _) => directory.learn_account(text),
            (TermKind::Destination, _) if text.parse::<IpAddr>().is_err() => {
                directory.learn_host(text);
            }
            (TermKind::Synonym, Some((identifier, name))) => match identifier.parse() {
                Ok(address) => directory.learn_address(address, finding.first_seen, name),
                Err(_) => directory.learn_account_id(identifier, logging_host(finding), name),
            },
            _ => {}
        }
    }
}

/// The filing of a name lists its addresses, and that of an address has its name.
fn learn_own_address(directory: &mut Directory, finding: &Finding, filing: &Filing) {
    match &finding.entity {
        Entity::Host(Host::Name(name)) => {
            for address in filing.terms.of(TermKind::Alias).filter_map(|text| text.parse().ok()) {
                directory.learn_address(address, finding.first_seen, name);
            }
        }
        Entity::Host(Host::Ip(address)) => {
            if let Some((time, name)) = filed_name(*address, filing) {
                directory.learn_address(*address, time, name);
            }
        }
        _ => {}
    }
}

/// Returns the name that was filed for a finding about `address`, with its domain if that is known.
fn filed_name(address: IpAddr, filing: &Filing) -> Option<(Timestamp, &str)> {
    let (time, short) = filing.host_name.as_ref()?;
    let qualified =
        filing.terms.of(TermKind::Synonym).filter_map(split_synonym).find(|(own, name)| {
            own.parse() == Ok(address) && identity::may_be_same_host(name, short)
        });
    Some((*time, qualified.map_or(short.as_str(), |(_, name)| name)))
}

/// Returns the name of the host whose own log a finding comes from, if it has one.
fn logging_host(finding: &Finding) -> Option<&str> {
    match &finding.entity {
        Entity::Host(Host::Name(name)) => Some(name),
        _ => replicated_targets(finding).find(|name| is_bare_name(name)).map(Text::as_str),
    }
}

fn is_bare_name(target: &str) -> bool {
    target_account(target).is_none() && target_call(target).is_none()
}

/// Returns whether a bare name among the targets is a host. Otherwise it is a domain or a service.
const fn names_hosts(class: FindingClass) -> bool {
    matches!(
        class,
        FindingClass::BruteForce
            | FindingClass::LateralMovement
            | FindingClass::InsiderMisuse
            | FindingClass::InitialAccess
    )
}

/// Returns the hosts among a finding's replicated targets, as the log writes them.
pub(crate) fn target_hosts(finding: &Finding) -> impl Iterator<Item = Host> {
    replicated_targets(finding).filter_map(|target| match target_host(target) {
        Some((host, _)) => Some(host),
        None => (names_hosts(finding.class) && is_bare_name(target)).then(|| Host::parse(target)),
    })
}

/// Resolves the names in findings to identities.
#[derive(Clone, Copy)]
pub(crate) struct Subjects<'a> {
    pub names: &'a Names,
    pub filings: &'a Filings,
}

impl<'a> Subjects<'a> {
    pub fn terms(
        self,
        finding: &Finding,
        kind: TermKind,
    ) -> impl Iterator<Item = &'a str> + use<'a> {
        self.filings.get(&finding.id).into_iter().flat_map(move |filing| filing.terms.of(kind))
    }

    pub fn of_finding(self, finding: &Finding) -> Entity {
        match &finding.entity {
            Entity::User(name) => self.account(finding, name),
            entity => self.subject(finding.id, entity, finding.last_seen),
        }
    }

    pub fn of_signal(self, id: FindingId, signal: &WeakSignal) -> Entity {
        self.subject(id, &signal.entity, signal.time)
    }

    /// Resolves the entity of the finding or signal `id`. For an address, the host name in its own
    /// filing takes precedence over those learned from other findings.
    fn subject(self, id: FindingId, entity: &Entity, time: Timestamp) -> Entity {
        let directory = &self.names.directory;
        match entity {
            Entity::Host(host @ Host::Ip(address)) => {
                let filed = self.filings.get(&id).and_then(|filing| filed_name(*address, filing));
                Entity::Host(match filed {
                    Some((_, name)) => Host::Name(directory.host_name(name)),
                    None => directory.host(host, time),
                })
            }
            Entity::Host(host) => Entity::Host(directory.host(host, time)),
            Entity::User(name) => Entity::User(directory.account(name, None)),
            Entity::Source(_) => entity.clone(),
        }
    }

    /// Returns the identity of a host that a finding names.
    pub fn host(self, finding: &Finding, host: &Host) -> Host {
        self.names.directory.host(host, finding.last_seen)
    }

    /// Returns the fullest name that a finding's events give the account `name`.
    pub fn principal<'n>(self, finding: &Finding, name: &'n str) -> &'n str
    where
        'a: 'n,
    {
        let local = local_name(name);
        let identity = |name: &str| self.names.directory.account(name, None);
        let mut candidates = self
            .terms(finding, TermKind::Principal)
            .filter(|full| is_qualified_account(full) && local_name(full) == local);
        match candidates.next() {
            Some(full)
                if !is_qualified_account(name)
                    && candidates.all(|other| identity(other) == identity(full)) =>
            {
                full
            }
            _ => name,
        }
    }

    /// Returns the identity of an account that a finding names.
    pub fn account(self, finding: &Finding, name: &str) -> Entity {
        let principal = self.principal(finding, name);
        Entity::User(self.names.directory.account(principal, logging_host(finding)))
    }

    /// Returns whether the subject of a finding or signal belongs to the organization.
    pub fn is_internal(self, id: FindingId, entity: &Entity) -> bool {
        // The time only chooses among an address's names, and any named host counts as internal.
        match self.subject(id, entity, Timestamp::default()) {
            Entity::Host(address @ Host::Ip(_)) => {
                address.is_internal()
                    || self.filings.get(&id).is_some_and(|filing| filing.is_internal)
            }
            Entity::Source(_) => false,
            _ => true,
        }
    }

    /// Returns the other hosts among a finding's replicated targets.
    pub fn targets(self, finding: &Finding) -> Vec<Entity> {
        let own = self.of_finding(finding);
        let hosts = target_hosts(finding).map(|host| Entity::Host(self.host(finding, &host)));
        let mut targets: Vec<Entity> = hosts.filter(|target| *target != own).collect();
        targets.sort();
        targets.dedup();
        targets
    }

    /// Returns the accounts to which the finding's attacker logged on.
    pub fn compromised_accounts(self, finding: &Finding) -> impl Iterator<Item = Entity> {
        let names = replicated_targets(finding).filter_map(|target| target_account(target));
        names.map(move |name| self.account(finding, name))
    }

    /// Returns the personal accounts that acted in a finding's events. The names in guessing and
    /// scans were only tried.
    pub fn acting_accounts(self, finding: &Finding) -> impl Iterator<Item = Entity> {
        let has_actors = !matches!(finding.class, FindingClass::BruteForce | FindingClass::Scan);
        self.terms(finding, TermKind::User)
            .filter(move |name| has_actors && is_personal_account(name))
            .map(move |name| self.account(finding, name))
    }
}
