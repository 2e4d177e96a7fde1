//! Selects the findings that must be assessed together: the *context*.
//!
//! Most findings are *plain attempts*: failed guessing or scanning by an address outside, about
//! which nothing else is known. All other findings are *notable*. A plain attempt is background,
//! and affects no other finding, unless a notable one names its source, or names its target at
//! about the same time. The context holds the notable findings and the attempts that they name.
//!
//! That relies on each built-in attack chain having a step that no plain attempt can be.

use crate::Settings;
use crate::grouping::subjects::{Names, Subjects, target_hosts};
use crate::grouping::{cascade, is_attempt, may_be_step, network_sweeps};
use crate::triage::{Triage, label};
use coordination::findings::TriageState;
use domain::entity::Entity;
use domain::terms::TermKind;
use domain::{Classification, Filings, Finding, FindingId, Host, Timestamp};
use features::floods;
use rules::Chains;
use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

const ALL_IDS: (FindingId, FindingId) = (FindingId(0), FindingId(u128::MAX));

/// A host under its short name, or an address, and a day of event time.
type TargetDay = (Host, i64);

/// The names by which notable findings find a plain attempt.
#[derive(PartialEq)]
struct Attempt {
    source: IpAddr,
    targets: Vec<TargetDay>,
}

#[derive(Default)]
pub(super) struct Context {
    notable: BTreeSet<FindingId>,
    attempts: BTreeMap<FindingId, Attempt>,
    by_source: BTreeSet<(IpAddr, FindingId)>,
    by_target: BTreeSet<(TargetDay, FindingId)>,
    /// The names in the notable findings when the context was last gathered.
    sought: Sought,
    members: BTreeSet<FindingId>,
}

/// The sources and the targets whose attempts belong to the context.
#[derive(Default)]
struct Sought {
    sources: BTreeSet<IpAddr>,
    targets: BTreeSet<TargetDay>,
}

fn day(time: Timestamp) -> i64 {
    time.hour().div_euclid(24)
}

/// Returns the form under which hosts are compared here. Namesakes match, which does no harm.
fn lookup_key(host: &Host) -> Host {
    match host {
        Host::Name(name) => Host::Name(identity::short_name(name)),
        Host::Ip(_) => host.clone(),
    }
}

impl Attempt {
    /// Returns `None` unless the finding is a plain attempt.
    fn new(
        finding: &Finding,
        filings: &Filings,
        triage: &Triage,
        settings: Settings<'_>,
    ) -> Option<Self> {
        let Entity::Host(Host::Ip(source)) = finding.entity else { return None };
        let filing = filings.get(&finding.id);
        let is_known = filing.is_some_and(|filing| {
            filing.is_internal
                || filing.host_name.is_some()
                || filing.terms.top_users().next().is_some()
                || filing.terms.of(TermKind::Destination).next().is_some()
                || filing.terms.of(TermKind::Activity).next().is_some()
        });
        let is_plain = !is_known
            && triage.get(&finding.id).and_then(TriageState::current_severity).is_none()
            && network_sweeps::scanner_network(finding).is_none()
            && is_attempt(finding)
            && !may_be_step(settings.chains, finding, filings);
        if !is_plain {
            return None;
        }

        let filed_victim = filing.and_then(|filing| filing.victim.clone()).map(|(_, host)| host);
        let mut hosts: BTreeSet<Host> =
            target_hosts(finding).chain(filed_victim).map(|host| lookup_key(&host)).collect();
        // A flood of a network absorbs the scans of its hosts.
        let networks: Vec<Host> = hosts.iter().filter_map(network_key).collect();
        hosts.extend(networks);

        let targets = hosts.into_iter().map(|host| (host, day(finding.first_seen))).collect();
        Some(Self { source, targets })
    }
}

/// Returns the key of the network around an address, which a flood names as `192.0.2.0/24`.
fn network_key(host: &Host) -> Option<Host> {
    let Host::Ip(address) = host else { return None };
    Some(Host::Name(floods::network(*address).to_string().into()))
}

impl Sought {
    fn new(notable: &[&Finding], filings: &Filings, names: &Names) -> Self {
        // A finding lasts up to an hour, and either may begin at any time of its day.
        let reach_secs = Chains::built_in().longest_timespan().max(cascade::MAX_DELAY_SECS);
        let reach_days = ((reach_secs + 2.0 * 3_600.0) / 86_400.0).ceil() as i64;

        let mut sought = Self::default();
        let mut addresses = BTreeMap::<Host, Vec<IpAddr>>::new();
        for (address, name) in names.directory.addresses() {
            addresses.entry(lookup_key(&Host::Name(name))).or_default().push(address);
            sought.sources.insert(address);
        }

        let mut named = BTreeSet::<TargetDay>::new();
        for finding in notable {
            let today = day(finding.first_seen);
            let hosts = named_hosts(finding, Subjects { names, filings });
            named.extend(hosts.iter().map(|host| (lookup_key(host), today)));
            named.extend(floods::finding_target(finding).map(|target| (target, today)));
        }

        for (host, today) in named {
            if let Host::Ip(address) = host {
                sought.sources.insert(address);
            }
            let aliases = addresses.get(&host).into_iter().flatten().copied().map(Host::Ip);
            for key in aliases.chain([host.clone()]) {
                let days = today - reach_days..=today + reach_days;
                sought.targets.extend(days.map(|day| (key.clone(), day)));
            }
        }
        sought
    }

    fn includes(&self, attempt: &Attempt) -> bool {
        self.sources.contains(&attempt.source)
            || attempt.targets.iter().any(|target| self.targets.contains(target))
    }
}

/// Returns the hosts that a finding is about or has attacked, as logged and as resolved.
fn named_hosts(finding: &Finding, subjects: Subjects<'_>) -> Vec<Host> {
    let reached = subjects.terms(finding, TermKind::Destination).map(Host::parse);
    let mut hosts: Vec<Host> = target_hosts(finding).chain(reached).collect();
    let resolved: Vec<Host> = hosts.iter().map(|host| subjects.host(finding, host)).collect();
    hosts.extend(resolved);

    for entity in [finding.entity.clone(), subjects.of_finding(finding)] {
        if let Entity::Host(host) = entity {
            hosts.push(host);
        }
    }
    hosts
}

impl Context {
    pub(super) fn contains(&self, id: FindingId) -> bool {
        self.members.contains(&id)
    }

    pub(super) fn members(&self) -> impl Iterator<Item = FindingId> {
        self.members.iter().copied()
    }

    pub(super) fn attempts_from(&self, source: IpAddr) -> impl Iterator<Item = FindingId> {
        let (first, last) = ALL_IDS;
        self.by_source.range((source, first)..=(source, last)).map(|(_, id)| *id)
    }

    /// Notes a finding's new state, or its removal. Returns whether it is *isolated*: outside the
    /// context both before and after the change.
    pub(super) fn classify(
        &mut self,
        id: FindingId,
        finding: Option<&Finding>,
        filings: &Filings,
        triage: &Triage,
        settings: Settings<'_>,
    ) -> bool {
        self.notable.remove(&id);
        if let Some(Attempt { source, targets }) = self.attempts.remove(&id) {
            self.by_source.remove(&(source, id));
            for target in targets {
                self.by_target.remove(&(target, id));
            }
        }

        let Some(finding) = finding else { return !self.contains(id) };
        let Some(attempt) = Attempt::new(finding, filings, triage, settings) else {
            self.notable.insert(id);
            return false;
        };

        let is_isolated = !self.contains(id) && !self.sought.includes(&attempt);
        self.by_source.insert((attempt.source, id));
        self.by_target.extend(attempt.targets.iter().map(|target| (target.clone(), id)));
        self.attempts.insert(id, attempt);
        is_isolated
    }

    /// Gathers the members anew, and returns the previous ones.
    pub(super) fn gather(
        &mut self,
        findings: &BTreeMap<FindingId, Finding>,
        filings: &Filings,
        triage: &Triage,
    ) -> BTreeSet<FindingId> {
        // The assessment learns no names from false positives, so these are the same as its own.
        let notable: Vec<&Finding> = self.notable.iter().map(|id| &findings[id]).collect();
        let mut credible = notable.clone();
        credible.retain(|own| label(triage.get(&own.id)) != Some(Classification::FalsePositive));
        self.sought = Sought::new(&notable, filings, &Names::learn(&credible, filings));

        let (first, last) = ALL_IDS;
        let mut members = self.notable.clone();
        members.extend(self.sought.sources.iter().flat_map(|source| self.attempts_from(*source)));
        for target in &self.sought.targets {
            let attempts = self.by_target.range((target.clone(), first)..=(target.clone(), last));
            members.extend(attempts.map(|(_, id)| *id));
        }
        std::mem::replace(&mut self.members, members)
    }
}
