//! Groups related findings into incidents, so that analysts are not flooded.
//!
//! The rules, in order:
//! 1. The floods of one target are one incident, with the scans and anomalies that began with them.
//! 2. A source that has logged on has its own incident, with what the intruder did next.
//! 3. Failed guessing and scanning from outside is one background incident per target and week.
//! 4. The findings about an internal host or account form one incident.
//! 5. An external C2 server, tunnel endpoint or exfiltration target joins the incident of the
//!    internal host involved, if that host was flagged too. If neither end is internal, the
//!    incident belongs to the flagged end and includes all of its peers.
//! 6. The few most active external entities that reach many internal hosts each get their own
//!    incident.
//! 7. Other external entities are grouped by activity and target. An anomaly joins its entity's
//!    classified findings. If the log names no target, attacks of at least medium severity are
//!    grouped by the guessed account, or else by their source.
//! 8. The steps of an attack chain join the incident of its last step, or of the intrusion that it
//!    began with; see [`Escalations`].
//! 9. A week without findings ends an incident.
//!
//! The number of incidents is not limited: unrelated hosts are never merged to shorten a list.
//!
//! Grouping is pure and independent of input order. It reads only what a cluster replicates: a
//! sample of each finding's targets, without counts, and the finding's filing.

mod background;
mod calls;
mod cascade;
mod escalation;
mod extent;
mod intrusions;
mod network_sweeps;
mod recommendations;
pub mod subjects;
mod targets;
mod text;
mod weak_signals;

pub use background::BackgroundSeverity;
pub(crate) use calls::call_target;
pub use calls::target_call;
pub use escalation::{Benign, Escalation, Escalations};
pub use extent::Extent;
pub use intrusions::Precedence;
pub(crate) use targets::short_name;
pub use targets::{target_account, target_host};

use crate::ensemble::raise;
use crate::features::server_names;
use crate::floods;
use crate::rules::Chains;
use domain::entity::Entity;
use domain::limits::{MAX_FINDING_INDICATORS, REPLICATED_INDICATORS};
use domain::terms::TermKind;
use domain::{Filings, Finding, FindingClass, Host, Incident, Severity, Text, Timestamp};
use ipnet::IpNet;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use targets::replicated_targets;

/// Minimum number of internal hosts that an external entity must reach to get its own incident.
/// Fewer is Internet background noise.
const MIN_SWEEP_HOSTS: usize = 3;

/// Minimum number of verdicts for such an entity. A handful of probes is noise.
const MIN_SWEEP_VERDICTS: u64 = 20;

/// Only the most active sweepers get their own incident. The rest are listed as actors.
const MAX_SWEEPERS: usize = 5;

/// Number of low-severity tactics on one host within an hour that exceeds normal administration.
const LOW_SEVERITY_TACTICS: usize = 4;

/// The reasons for escalation that an incident lists. Further ones repeat them for other hours.
pub const MAX_REASONS: usize = 5;

/// Seconds before and after a flood in which a scan or anomaly at its target is part of it.
const FLOOD_MARGIN: f64 = 300.0;

/// The longest pause within an incident, in seconds. It equals the time in which weak signals add
/// up to a slow intrusion.
const MAX_PAUSE_SECS: f64 = weak_signals::WINDOW_SECS;

/// A set of finding classes that call for the same response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum ClassFamily {
    Reconnaissance,
    Credentials,
    Compromise,
    Misuse,
    Signature,
    Unusual,
    Intrusion,
}

impl ClassFamily {
    const fn from_class(class: FindingClass) -> Self {
        match class {
            FindingClass::Scan => Self::Reconnaissance,
            FindingClass::BruteForce => Self::Credentials,
            FindingClass::CommandAndControl
            | FindingClass::DomainGeneration
            | FindingClass::DnsTunnel
            | FindingClass::Exfiltration
            | FindingClass::LateralMovement => Self::Compromise,
            FindingClass::InsiderMisuse => Self::Misuse,
            FindingClass::Signature => Self::Signature,
            FindingClass::Anomaly => Self::Unusual,
            FindingClass::InitialAccess
            | FindingClass::Execution
            | FindingClass::Persistence
            | FindingClass::PrivilegeEscalation
            | FindingClass::DefenceEvasion
            | FindingClass::CredentialTheft
            | FindingClass::Discovery
            | FindingClass::Collection
            | FindingClass::Impact => Self::Intrusion,
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Reconnaissance => "reconnaissance",
            Self::Credentials => "credentials",
            Self::Compromise => "compromise",
            Self::Misuse => "misuse",
            Self::Signature => "signature",
            Self::Unusual => "unusual",
            Self::Intrusion => "intrusion",
        }
    }
}

/// The grouping key of an incident. The incident ID is derived from its canonical text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum IncidentKey {
    /// An internal entity and all of its activity.
    Internal(Entity),
    /// An external entity that reaches many internal hosts.
    Sweep(Entity),
    /// External entities with one kind of activity against one host. Without a host, it holds the
    /// Low findings about a server whose log does not name it, the crowds, and sprayed accounts.
    Attack(ClassFamily, Option<Host>),
    /// One kind of attack on an account or by a source, where the log names no host.
    Hostless(ClassFamily, Entity),
    /// The floods of one address or network.
    Flood(Host),
    /// An external source that has logged on.
    Intrusion(Entity),
    /// The failed attempts from outside against one host, if the log names it.
    Background { target: Option<Host>, week: i64 },
}

impl IncidentKey {
    /// Returns the canonical text. It must never change, because incident IDs depend on it.
    fn text(&self) -> String {
        match self {
            Self::Internal(e) => format!("own/{}/{e}", e.kind()),
            Self::Sweep(e) => format!("sweep/{}/{e}", e.kind()),
            Self::Attack(f, Some(v)) => format!("attack/{}/{v}", f.name()),
            Self::Attack(f, None) => format!("attack/{}", f.name()),
            Self::Hostless(family, entity) => {
                format!("hostless/{}/{}/{entity}", family.name(), entity.kind())
            }
            Self::Flood(target) => format!("flood/{target}"),
            Self::Intrusion(source) => format!("intrusion/{source}"),
            Self::Background { target: Some(host), week } => format!("background/{week}/{host}"),
            Self::Background { target: None, week } => format!("background/{week}"),
        }
    }
}

/// The findings that share a key.
struct FindingGroup<'a> {
    key: IncidentKey,
    findings: Vec<&'a Finding>,
    /// The number of earlier groups with this key.
    episode: usize,
}

impl FindingGroup<'_> {
    fn id(&self) -> Text {
        let text = match self.episode {
            0 => self.key.text(),
            episode => format!("{episode}/{}", self.key.text()),
        };
        // Twelve hex digits are enough to avoid collisions within a run.
        format!("inc-{}", &blake3::hash(text.as_bytes()).to_hex()[..12]).into()
    }

    /// Splits the group wherever it pauses for more than [`MAX_PAUSE_SECS`].
    fn into_episodes(mut self) -> Vec<Self> {
        self.findings.sort_unstable_by_key(|finding| (finding.first_seen, finding.id));
        self.findings
            .chunk_by(|earlier, later| later.first_seen.since(earlier.last_seen) <= MAX_PAUSE_SECS)
            .enumerate()
            .map(|(episode, part)| Self { key: self.key.clone(), findings: part.to_vec(), episode })
            .collect()
    }
}

/// Returns `true` for an internal host, an account, or a log that names no entity.
fn is_internal(entity: &Entity) -> bool {
    match entity {
        Entity::Host(h) => h.is_internal(),
        Entity::User(_) | Entity::Source(_) => true,
    }
}

/// Returns `true` if the finding comes from a host's own log. Such a host is its own target, and is
/// internal regardless of its name.
fn is_self_reported(finding: &Finding) -> bool {
    match &finding.entity {
        Entity::Host(Host::Name(name)) => replicated_targets(finding).any(|it| it == name),
        _ => false,
    }
}

/// Returns `true` if the finding is about a host outside the organization.
fn is_external_source(finding: &Finding, filings: &Filings) -> bool {
    let looks_external = match &finding.entity {
        Entity::Host(Host::Name(name)) => {
            !server_names::is_internal(name) && !is_self_reported(finding)
        }
        entity => !is_internal(entity),
    };
    looks_external && !filings.get(&finding.id).is_some_and(|filing| filing.is_internal)
}

/// Returns `true` if the finding's replicated record may lack some of its targets.
fn has_many_targets(finding: &Finding) -> bool {
    finding.targets.counts.len() >= REPLICATED_INDICATORS
}

/// Returns the target of an attack that a host's own log reports, and so names without a port.
fn named_victim(finding: &Finding) -> Option<Host> {
    // In the other classes, a bare name is a domain or a service.
    let names_hosts = matches!(
        finding.class,
        FindingClass::BruteForce | FindingClass::Scan | FindingClass::InitialAccess
    );
    let is_name = |text: &&Text| target_account(text).is_none() && target_call(text).is_none();
    let name = replicated_targets(finding).filter(is_name).min().filter(|_| names_hosts)?;
    Some(Host::parse(name))
}

/// Returns the number of events per target host.
fn target_counts<'a>(findings: impl IntoIterator<Item = &'a Finding>) -> BTreeMap<Host, u64> {
    let mut seen = BTreeMap::new();
    for t in findings {
        for (target, &n) in &t.targets.counts {
            if let Some((host, _)) = target_host(target) {
                *seen.entry(host).or_insert(0) += n;
            }
        }
    }
    seen
}

fn replicated_hosts(finding: &Finding) -> impl Iterator<Item = Host> {
    replicated_targets(finding).filter_map(|target| Some(target_host(target)?.0))
}

/// Returns the host with the greatest count, preferring internal hosts. Ties go to the smallest.
fn most_targeted(counts: BTreeMap<Host, u64>) -> Option<Host> {
    let rank = |(host, count): &(Host, u64)| (host.is_internal(), *count);
    // Among equals, `max_by_key` returns the last.
    counts.into_iter().rev().max_by_key(rank).map(|(host, _)| host)
}

pub(crate) fn most_frequent_target(finding: &Finding) -> Option<Host> {
    most_targeted(target_counts([finding]))
}

/// Returns the host that the most targets of a finding's replicated record name.
pub(crate) fn replicated_victim(finding: &Finding) -> Option<Host> {
    let mut counts = BTreeMap::new();
    replicated_hosts(finding).for_each(|host| *counts.entry(host).or_default() += 1);
    most_targeted(counts)
}

fn internal_targets(findings: &[&Finding]) -> usize {
    target_counts(findings.iter().copied()).keys().filter(|host| host.is_internal()).count()
}

/// Returns the most active external entities that qualify for their own incident.
fn sweepers(
    by_entity: &BTreeMap<&Entity, Vec<&Finding>>,
    internal: &BTreeSet<&Entity>,
) -> BTreeSet<Entity> {
    let external = by_entity.iter().filter(|(entity, _)| !internal.contains(*entity));
    let sweeping = external.filter_map(|(&entity, findings)| {
        let count = findings.iter().map(|finding| finding.count).sum();
        let hosts = findings.iter().flat_map(|it| replicated_hosts(it)).filter(Host::is_internal);
        let is_wide = hosts.collect::<BTreeSet<_>>().len() >= MIN_SWEEP_HOSTS;
        (count >= MIN_SWEEP_VERDICTS && is_wide).then_some((count, entity))
    });
    let mut all: Vec<(u64, &Entity)> = sweeping.collect();
    all.sort_by(|a, b| b.0.cmp(&a.0).then(a.1.cmp(b.1)));
    all.into_iter().take(MAX_SWEEPERS).map(|(_, e)| e.clone()).collect()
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

impl GroupingContext<'_> {
    /// Returns the target of the flood that `finding` reports, or whose edge it took for another
    /// attack from outside.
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
        let targets = [Host::Ip(address), Host::Name(floods::network(address).to_string().into())];
        targets.into_iter().find(|it| self.floods.get(it).into_iter().flatten().any(is_during))
    }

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
        // A logon can be newer than the escalations.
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
    let primary = match finding.class {
        FindingClass::Anomaly => classified.unwrap_or(finding),
        _ => finding,
    };
    if context.escalations.background.contains(finding) {
        let week = background::week(finding.first_seen);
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
    let guessed = matches!(finding.entity, Entity::User(_)) && family == ClassFamily::Credentials;
    if context.internal.contains(&finding.entity) && !guessed {
        return IncidentKey::Internal(finding.entity.clone());
    }
    let victim = context.victim(primary);
    if is_remote_peer_class(primary.class) {
        match victim.clone().map(Entity::Host) {
            Some(infected) if context.internal.contains(&infected) => {
                return IncidentKey::Internal(infected);
            }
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
    if victim.is_none() && !guessed && severity >= Severity::Medium {
        let subject = context.guessed_account(primary).unwrap_or_else(|| finding.entity.clone());
        return IncidentKey::Hostless(family, subject);
    }
    IncidentKey::Attack(family, victim)
}

fn assign<'a>(
    findings: &'a [Finding],
    filings: &Filings,
    escalations: &Escalations,
) -> Vec<FindingGroup<'a>> {
    let mut by_entity: BTreeMap<&Entity, Vec<&Finding>> = BTreeMap::new();
    for t in findings {
        by_entity.entry(&t.entity).or_default().push(t);
    }
    let has_internal_entity = |(e, ts): &(&&Entity, &Vec<&Finding>)| {
        let is_filed = |t: &Finding| filings.get(&t.id).is_some_and(|it| it.is_internal);
        is_internal(e) || ts.iter().any(|t| is_self_reported(t) || is_filed(t))
    };
    let internal = by_entity.iter().filter(has_internal_entity).map(|(e, _)| *e).collect();
    let mut context = GroupingContext {
        sweepers: sweepers(&by_entity, &internal),
        sweeping_networks: network_sweeps::find(findings, &internal),
        floods: BTreeMap::new(),
        internal,
        filings,
        escalations,
    };
    for finding in findings {
        let Some(target) = floods::finding_target(finding) else { continue };
        context.floods.entry(target).or_default().push((finding.first_seen, finding.last_seen));
    }
    let mut groups: BTreeMap<IncidentKey, Vec<&Finding>> = BTreeMap::new();
    for ts in by_entity.values() {
        let classified = ts
            .iter()
            .filter(|t| t.class != FindingClass::Anomaly)
            .max_by(|a, b| (a.severity, a.count, b.id).cmp(&(b.severity, b.count, a.id)));
        for &t in ts {
            groups.entry(incident_key(t, classified.copied(), &context)).or_default().push(t);
        }
    }
    groups.into_iter().map(|(key, findings)| FindingGroup { key, findings, episode: 0 }).collect()
}

/// Returns `true` if the window detectors and a rule of at least medium severity both report an
/// incident.
fn is_corroborated(findings: &[&Finding]) -> bool {
    let by_rule = |it: &&Finding| !it.rules.counts.is_empty() && it.severity >= Severity::Medium;
    findings.iter().any(by_rule) && findings.iter().any(|it| it.has_window_votes())
}

/// Returns an incident's severity: that of its most severe finding, raised by one level if an
/// internal entity shows several classes of attack. One class may be a false positive, but several
/// suggest an attack chain. Low-severity findings count only if there are [`LOW_SEVERITY_TACTICS`]
/// classes within an hour. The agreement of rules and models raises it likewise. Adding a finding
/// never lowers the result, and it is capped at `Critical`.
fn severity(key: &IncidentKey, findings: &[&Finding]) -> Severity {
    let max = findings.iter().map(|t| t.severity).max().unwrap_or_default();
    if is_corroborated(findings) {
        return raise(max);
    }
    if !matches!(key, IncidentKey::Internal(_) | IncidentKey::Intrusion(_)) {
        return max;
    }
    let mut significant = BTreeSet::new();
    let mut low_by_hour: BTreeMap<i64, BTreeSet<FindingClass>> = BTreeMap::new();
    // One unusual activity can suggest several classes, so those are not independent evidence.
    let classified = |t: &&&Finding| t.class != FindingClass::Anomaly && !t.is_hypothesis();
    for finding in findings.iter().filter(classified) {
        if finding.severity <= Severity::Low {
            low_by_hour.entry(finding.first_seen.hour()).or_default().insert(finding.class);
        } else {
            significant.insert(finding.class);
        }
    }
    let crowded = low_by_hour.values().any(|tactics| tactics.len() >= LOW_SEVERITY_TACTICS);
    if significant.len() > 1 || (max <= Severity::Low && crowded) { raise(max) } else { max }
}

/// Merges the groups of a host that logs spell differently, as `WS1` and `ws1.corp.example`. The
/// earliest one keeps its key. If several domains have a host of that name, none is merged.
fn join_spellings(groups: &mut [FindingGroup<'_>]) {
    let mut namesakes = BTreeMap::<Text, Vec<(usize, Option<Text>)>>::new();
    for (index, group) in groups.iter().enumerate() {
        let IncidentKey::Internal(Entity::Host(Host::Name(name))) = &group.key else { continue };
        let name = name.to_ascii_lowercase();
        let (short, domain) = match name.split_once('.') {
            Some((short, domain)) => (short.into(), Some(domain.into())),
            None => (name.clone(), None),
        };
        namesakes.entry(short).or_default().push((index, domain));
    }

    for members in namesakes.values().filter(|members| members.len() > 1) {
        let domains: BTreeSet<_> =
            members.iter().filter_map(|(_, domain)| domain.as_ref()).collect();
        let indices = members.iter().map(|(index, _)| *index);
        let start = |index: &usize| groups[*index].findings.iter().map(|own| own.first_seen).min();
        let Some(first) = indices.clone().min_by_key(start).filter(|_| domains.len() <= 1) else {
            continue;
        };

        for index in indices.filter(|index| *index != first) {
            let findings = std::mem::take(&mut groups[index].findings);
            groups[first].findings.extend(findings);
        }
    }
}

/// Moves the findings of an address to the group of the host that had the address at the time.
fn join_hosts<'a>(mut groups: Vec<FindingGroup<'a>>, filings: &Filings) -> Vec<FindingGroup<'a>> {
    fn host<'g>(group: &'g FindingGroup<'_>) -> Option<&'g Host> {
        if let IncidentKey::Internal(Entity::Host(host)) = &group.key { Some(host) } else { None }
    }

    join_spellings(&mut groups);
    groups.retain(|group| !group.findings.is_empty());

    let named = groups.iter().enumerate();
    let indices: BTreeMap<Text, usize> =
        named.filter_map(|(index, group)| Some((short_name(host(group)?)?, index))).collect();
    let filed = |finding: &Finding| filings.get(&finding.id)?.host_name.as_ref();
    for index in 0..groups.len() {
        let Some(address @ Host::Ip(_)) = host(&groups[index]) else { continue };
        let address = Entity::Host(address.clone());
        let findings = std::mem::take(&mut groups[index].findings);
        let own = findings.iter().filter(|finding| finding.entity == address);
        let latest = own.filter_map(|finding| filed(finding)).max();
        for finding in findings {
            // A remote peer's finding follows the host that had the address last.
            let name = filed(finding).filter(|_| finding.entity == address).or(latest);
            let to = name.and_then(|(_, name)| indices.get(name)).unwrap_or(&index);
            groups[*to].findings.push(finding);
        }
    }
    groups.retain(|group| !group.findings.is_empty());
    groups
}

/// Moves the steps of each attack chain to the intrusion that one of them belongs to, or else to
/// the group of its last step. No step leaves its intrusion.
fn join_chains<'a>(mut groups: Vec<FindingGroup<'a>>, all: &Escalations) -> Vec<FindingGroup<'a>> {
    let mut homes = BTreeMap::new();
    let mut donors = BTreeSet::new();
    for (index, group) in groups.iter().enumerate() {
        for finding in &group.findings {
            let Some(end) = all.chain_end(finding.id) else { continue };
            if matches!(group.key, IncidentKey::Intrusion(_)) {
                homes.insert(end, index);
                continue;
            }
            donors.insert(index);
            if end == finding.id {
                homes.entry(end).or_insert(index);
            }
        }
    }

    for index in donors {
        for finding in std::mem::take(&mut groups[index].findings) {
            let home = all.chain_end(finding.id).and_then(|end| homes.get(&end)).unwrap_or(&index);
            groups[*home].findings.push(finding);
        }
    }
    groups.retain(|group| !group.findings.is_empty());
    groups
}

fn build_incident(group: &FindingGroup<'_>, filings: &Filings, all: &Escalations) -> Incident {
    let ts = &group.findings;
    let main = text::primary_finding(ts);
    let mut by_actor: BTreeMap<&Entity, u64> = BTreeMap::new();
    for t in ts {
        *by_actor.entry(&t.entity).or_default() += t.count;
    }
    let mut actors: Vec<(&Entity, u64)> = by_actor.into_iter().collect();
    actors.sort_by(|a, b| b.1.cmp(&a.1).then(a.0.cmp(b.0)));
    let mut escalations: Vec<&Escalation> = ts.iter().filter_map(|it| all.get(it.id)).collect();
    escalations.sort_by_key(|it| (Reverse(it.severity), &it.reason));
    escalations.dedup_by_key(|it| &it.reason);
    let escalated = escalations.first().map(|it| it.severity).unwrap_or_default();
    let mut severity = severity(&group.key, ts).max(escalated);
    let mut reasons: Vec<String> =
        escalations.iter().map(|escalation| escalation.reason.clone()).collect();
    if matches!(group.key, IncidentKey::Background { .. })
        && all.background_severity == BackgroundSeverity::Low
    {
        severity = severity.min(Severity::Low);
    } else if is_corroborated(ts) {
        reasons.push("Rules and models agree.".to_owned());
    }
    reasons.truncate(MAX_REASONS);

    let techniques: BTreeSet<&Text> = ts.iter().filter_map(|t| t.technique.as_ref()).collect();
    let mut ids: Vec<_> = ts.iter().map(|t| (Reverse(t.severity), t.id)).collect();
    ids.sort_unstable();
    let top_actors = actors.iter().take(MAX_FINDING_INDICATORS);
    let advice = match &group.key {
        IncidentKey::Background { .. } if main.class == FindingClass::BruteForce => {
            recommendations::background_guessing_steps()
        }
        IncidentKey::Intrusion(source) => recommendations::steps(main, main.entity != *source),
        key => recommendations::steps(main, matches!(key, IncidentKey::Internal(_))),
    };

    Incident {
        id: group.id(),
        title: text::title(group, &actors, filings),
        entity: match &group.key {
            IncidentKey::Internal(e) | IncidentKey::Sweep(e) | IncidentKey::Intrusion(e) => {
                e.clone()
            }
            IncidentKey::Attack(_, Some(v))
            | IncidentKey::Flood(v)
            | IncidentKey::Background { target: Some(v), .. } => Entity::Host(v.clone()),
            _ => main.entity.clone(),
        },
        class: main.class,
        techniques: techniques.into_iter().cloned().collect(),
        severity,
        score: ts.iter().map(|t| t.score).max_by(f32::total_cmp).unwrap_or_default(),
        first_seen: ts.iter().map(|t| t.first_seen).min().unwrap_or_default(),
        last_seen: ts.iter().map(|t| t.last_seen).max().unwrap_or_default(),
        count: ts.iter().map(|t| t.count).sum(),
        findings: ids.into_iter().map(|(_, id)| id).collect(),
        actor_count: actors.len() as u64,
        advice: advice.join(" "),
        escalations: reasons,
        actors: top_actors.map(|(entity, count)| (entity.to_string().into(), *count)).collect(),
    }
}

/// Groups findings into incidents, ordered by descending severity, precedence, score and count.
/// Each finding is in exactly one incident.
pub fn group(findings: &[Finding], filings: &Filings) -> Vec<Incident> {
    let all: Vec<&Finding> = findings.iter().collect();
    group_with(
        findings,
        filings,
        &Escalations::new(&all, filings, &Chains::default(), &Benign::default()),
    )
}

/// Like [`group`], with escalations that may stem from other findings than these.
pub fn group_with(findings: &[Finding], filings: &Filings, all: &Escalations) -> Vec<Incident> {
    let groups = join_chains(join_hosts(assign(findings, filings, all), filings), all);

    let mut ranked = Vec::new();
    for group in groups.into_iter().flat_map(FindingGroup::into_episodes) {
        let precedence = all.precedence(group.findings.iter().copied());
        ranked.push((precedence, build_incident(&group, filings, all)));
    }
    ranked.sort_by_cached_key(|(precedence, incident)| {
        (Reverse((incident.severity, *precedence)), text::rank(incident))
    });
    ranked.into_iter().map(|(_, incident)| incident).collect()
}

#[cfg(test)]
mod tests;
