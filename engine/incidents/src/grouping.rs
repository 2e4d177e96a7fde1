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
//! 9. The hosts and accounts that one confirmed activity spans, or that linked ones do, are one
//!    incident.
//! 10. A finding joins the incident whose intruder was logged on at the time, and an infected host
//!     that of the host that infected it.
//! 11. A week without findings ends an incident.
//!
//! The number of incidents is not limited: unrelated hosts are never merged to shorten a list.
//!
//! Grouping is pure and independent of input order. It reads only what a cluster replicates: a
//! sample of each finding's targets, without counts, and the finding's filing.
//!
//! An *episode* is the part of a group between two pauses of a week.

mod assignment;
mod background;
pub(crate) mod cascade;
mod connections;
mod escalation;
mod extent;
mod harm;
mod intrusions;
mod joins;
pub(crate) mod network_sweeps;
pub(crate) mod parties;
mod recommendations;
pub(crate) mod subjects;
mod text;
mod visits;
mod weak_signals;

pub use background::{BackgroundSeverity, UnknownBackgroundSeverity, is_attempt};
pub(crate) use escalation::may_be_step;
pub use escalation::{Benign, Escalation, Escalations};
pub use extent::Extent;
pub use intrusions::Precedence;
pub(crate) use text::worst_rule;

use domain::entity::Entity;
use domain::limits::{MAX_FINDING_INDICATORS, REPLICATED_INDICATORS};
use domain::targets::{replicated_targets, target_account, target_call, target_counts};
use domain::{Filings, Finding, FindingClass, Host, Incident, Severity, Text};
use features::server_names;
use rules::Chains;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use strum::IntoStaticStr;
use subjects::{Names, Subjects};

/// Minimum number of internal hosts that an external entity must reach to get its own incident.
/// Fewer is Internet background noise.
const MIN_SWEEP_HOSTS: usize = 3;

/// Number of low-severity tactics on one host within an hour that exceeds normal administration.
const LOW_SEVERITY_TACTICS: usize = 4;

/// The reasons for escalation that an incident lists. Further ones repeat them for other hours.
pub const MAX_REASONS: usize = 5;

/// The longest pause within an incident, in seconds. It equals the time in which weak signals add
/// up to a slow intrusion.
const MAX_PAUSE_SECS: f64 = weak_signals::WINDOW_SECS;

/// A set of finding classes that call for the same response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub(crate) enum ClassFamily {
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
        self.into_str()
    }
}

/// The grouping key of an incident. The incident ID is derived from its canonical text.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum IncidentKey {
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
            Self::Internal(entity) => format!("own/{}/{entity}", entity.kind()),
            Self::Sweep(entity) => format!("sweep/{}/{entity}", entity.kind()),
            Self::Attack(family, Some(victim)) => format!("attack/{}/{victim}", family.name()),
            Self::Attack(family, None) => format!("attack/{}", family.name()),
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
pub(crate) struct FindingGroup<'a> {
    pub key: IncidentKey,
    pub findings: Vec<&'a Finding>,
    /// The number of earlier groups with this key.
    episode: usize,
}

impl<'a> FindingGroup<'a> {
    pub(crate) const fn new(key: IncidentKey, findings: Vec<&'a Finding>) -> Self {
        Self { key, findings, episode: 0 }
    }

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
        Entity::Host(host) => host.is_internal(),
        Entity::User(_) | Entity::Source(_) => true,
    }
}

/// Returns `true` if the finding comes from a host's own log. Such a host is its own target, and is
/// internal regardless of its name.
fn is_self_reported(finding: &Finding) -> bool {
    match &finding.entity {
        Entity::Host(Host::Name(name)) => replicated_targets(finding).any(|target| target == name),
        _ => false,
    }
}

/// Returns `true` if the finding is about a host outside the organization.
fn is_external_source(finding: &Finding, filings: &Filings) -> bool {
    // The filing overrides the appearance, since an internal host may have a public address.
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

/// Returns the attacked host if it is recorded as a bare name, without a port, as it is when the
/// host's own log reports the attack.
fn named_victim(finding: &Finding) -> Option<Host> {
    // In the other classes, a bare name is a domain or a service.
    let names_hosts = matches!(
        finding.class,
        FindingClass::BruteForce | FindingClass::Scan | FindingClass::InitialAccess
    );
    if !names_hosts {
        return None;
    }

    let is_name = |text: &&Text| target_account(text).is_none() && target_call(text).is_none();
    let name = replicated_targets(finding).filter(is_name).min()?;
    Some(Host::parse(name))
}

fn internal_targets(findings: &[&Finding]) -> usize {
    target_counts(findings.iter().copied()).keys().filter(|host| host.is_internal()).count()
}

/// Returns `true` if the window detectors and a rule of at least medium severity both report an
/// incident.
fn is_corroborated(findings: &[&Finding]) -> bool {
    let by_rule = |finding: &&Finding| {
        !finding.rules.counts.is_empty() && finding.severity >= Severity::Medium
    };
    findings.iter().any(by_rule) && findings.iter().any(|finding| finding.has_window_votes())
}

/// Returns an incident's severity: that of its most severe finding, raised by one level if an
/// internal entity shows several classes of attack. One class may be a false positive, but several
/// suggest an attack chain. Low-severity findings count only if there are [`LOW_SEVERITY_TACTICS`]
/// classes within an hour. The agreement of rules and models raises it likewise. Adding a finding
/// never lowers the result, and it is capped at `Critical`.
///
/// Sharing an entity counts only where the logs show no cause, so the findings for which
/// `stands_alone` holds raise nothing.
fn severity(
    key: &IncidentKey,
    findings: &[&Finding],
    stands_alone: impl Fn(&Finding) -> bool,
) -> Severity {
    let max = findings.iter().map(|finding| finding.severity).max().unwrap_or_default();
    if is_corroborated(findings) {
        return max.raised();
    }
    if !matches!(key, IncidentKey::Internal(_) | IncidentKey::Intrusion(_)) {
        return max;
    }

    let mut significant = BTreeSet::new();
    let mut low_by_hour: BTreeMap<i64, BTreeSet<FindingClass>> = BTreeMap::new();
    // A hypothesis is a class that only the models suggest. One unusual activity can suggest
    // several, so they are not independent evidence.
    let classified = |finding: &&&Finding| {
        finding.class != FindingClass::Anomaly && !finding.is_hypothesis() && !stands_alone(finding)
    };
    for finding in findings.iter().filter(classified) {
        if finding.severity <= Severity::Low {
            low_by_hour.entry(finding.first_seen.hour()).or_default().insert(finding.class);
        } else {
            significant.insert(finding.class);
        }
    }

    let has_many_tactics =
        low_by_hour.values().any(|tactics| tactics.len() >= LOW_SEVERITY_TACTICS);
    if significant.len() > 1 || (max <= Severity::Low && has_many_tactics) {
        max.raised()
    } else {
        max
    }
}

/// An entity in an incident, with the number of its events.
#[derive(Clone, Copy)]
struct Actor<'a> {
    entity: &'a Entity,
    count: u64,
}

/// Returns the entities of `findings`, most active first.
fn rank_actors<'a>(findings: &[&'a Finding]) -> Vec<Actor<'a>> {
    let mut counts: BTreeMap<&Entity, u64> = BTreeMap::new();
    for finding in findings {
        *counts.entry(&finding.entity).or_default() += finding.count;
    }

    let mut actors: Vec<_> =
        counts.into_iter().map(|(entity, count)| Actor { entity, count }).collect();
    actors.sort_by_key(|actor| (Reverse(actor.count), actor.entity));
    actors
}

/// Returns a group's severity after escalation or demotion, and the reasons for raising it.
/// Demotion caps background at `Low`, if that is configured.
fn assess(
    group: &FindingGroup<'_>,
    filings: &Filings,
    escalations: &Escalations,
) -> (Severity, Vec<String>) {
    let mut applied: Vec<&Escalation> =
        group.findings.iter().filter_map(|finding| escalations.get(finding.id)).collect();

    // A chain matches once for each finding that can end it. The findings are in time order and the
    // sort is stable, so the earliest of its most severe matches remains.
    applied.sort_by_key(|escalation| Reverse(escalation.severity));
    let mut chains = BTreeSet::new();
    applied.retain(|escalation| escalation.chain.as_ref().is_none_or(|title| chains.insert(title)));

    applied.sort_by_key(|escalation| (Reverse(escalation.severity), &escalation.reason));
    let mut given = BTreeSet::new();
    applied.retain(|escalation| given.insert(&escalation.reason));

    let escalated = applied.first().map(|escalation| escalation.severity).unwrap_or_default();
    let stands_alone = |finding: &Finding| escalations.stands_alone(finding, filings);
    let mut severity = severity(&group.key, &group.findings, stands_alone).max(escalated);
    let mut reasons: Vec<String> =
        applied.iter().map(|escalation| escalation.reason.clone()).collect();

    if matches!(group.key, IncidentKey::Background { .. })
        && escalations.background_severity == BackgroundSeverity::Low
    {
        severity = severity.min(Severity::Low);
    } else if is_corroborated(&group.findings) {
        reasons.push("Rules and models agree.".to_owned());
    }
    reasons.truncate(MAX_REASONS);
    (severity, reasons)
}

/// Returns whether the findings show that an attacker has logged on.
fn has_hostile_logon(group: &FindingGroup<'_>, filings: &Filings) -> bool {
    let is_intrusion = matches!(group.key, IncidentKey::Intrusion(_));
    group
        .findings
        .iter()
        .filter(|finding| is_intrusion || finding.class == FindingClass::BruteForce)
        .any(|finding| !intrusions::logged_on_accounts(finding, filings).is_empty())
}

fn build_incident(
    group: &FindingGroup<'_>,
    filings: &Filings,
    escalations: &Escalations,
) -> Incident {
    let findings = &group.findings;
    let subjects = Subjects { names: &escalations.names, filings };
    let worst_step = harm::worst_step(findings, escalations, subjects);
    let main = worst_step.unwrap_or_else(|| text::primary_finding(findings));
    let actors = rank_actors(findings);
    let (severity, reasons) = assess(group, filings, escalations);

    let techniques: BTreeSet<&Text> =
        findings.iter().filter_map(|finding| finding.technique.as_ref()).collect();
    let mut ids: Vec<_> =
        findings.iter().map(|finding| (Reverse(finding.severity), finding.id)).collect();
    ids.sort_unstable();
    let top_actors = actors.iter().take(MAX_FINDING_INDICATORS);

    let has_logon = has_hostile_logon(group, filings);
    let advice = recommendations::advice(group, has_logon, worst_step, filings);

    // The background keeps the names that its logs use, and so depends on no other finding.
    let is_background = matches!(group.key, IncidentKey::Background { .. });
    let names = if is_background { &Names::default() } else { &escalations.names };

    Incident {
        id: group.id(),
        title: text::title(group, &actors, worst_step, filings),
        entity: match &group.key {
            IncidentKey::Internal(entity)
            | IncidentKey::Sweep(entity)
            | IncidentKey::Intrusion(entity) => entity.clone(),
            IncidentKey::Attack(_, Some(victim))
            | IncidentKey::Flood(victim)
            | IncidentKey::Background { target: Some(victim), .. } => Entity::Host(victim.clone()),
            _ => main.entity.clone(),
        },
        class: main.class,
        techniques: techniques.into_iter().cloned().collect(),
        severity,
        score: findings
            .iter()
            .map(|finding| finding.score)
            .max_by(f32::total_cmp)
            .unwrap_or_default(),
        first_seen: findings.iter().map(|finding| finding.first_seen).min().unwrap_or_default(),
        last_seen: findings.iter().map(|finding| finding.last_seen).max().unwrap_or_default(),
        count: findings.iter().map(|finding| finding.count).sum(),
        findings: ids.into_iter().map(|(_, id)| id).collect(),
        actor_count: actors.len() as u64,
        advice: advice.join(" "),
        escalations: reasons,
        parties: parties::derive(findings, escalations, Subjects { names, filings }),
        actors: top_actors.map(|actor| (actor.entity.to_string().into(), actor.count)).collect(),
    }
}

/// Groups findings into incidents, ordered by descending severity, precedence, score and count.
/// Precedence puts intrusions first and background last. Each finding is in exactly one incident.
pub fn group(findings: &[Finding], filings: &Filings) -> Vec<Incident> {
    let all: Vec<&Finding> = findings.iter().collect();
    let escalations = Escalations::new(&all, filings, &Chains::default(), &Benign::default());
    group_with(findings, filings, &escalations)
}

/// Like [`group`], with escalations that may stem from other findings than these.
pub fn group_with(
    findings: &[Finding],
    filings: &Filings,
    escalations: &Escalations,
) -> Vec<Incident> {
    let findings: Vec<&Finding> = findings.iter().collect();
    describe(partition(&findings, filings, escalations), filings, escalations)
}

/// Divides findings by the key of their incident.
pub(crate) fn partition<'a>(
    findings: &[&'a Finding],
    filings: &Filings,
    escalations: &Escalations,
) -> Vec<FindingGroup<'a>> {
    let groups = assignment::assign(findings, filings, escalations);
    let subjects = Subjects { names: &escalations.names, filings };
    let groups = joins::join_identities(groups, subjects);
    let groups = joins::join_chains(groups, escalations);
    let groups = visits::join_visits(groups, &escalations.visitors);
    let groups = joins::join_connections(groups, escalations);
    visits::join_spread(groups, subjects)
}

/// Builds the incidents of some groups, in the order of [`group`]. Each depends only on its group.
pub(crate) fn describe(
    groups: Vec<FindingGroup<'_>>,
    filings: &Filings,
    escalations: &Escalations,
) -> Vec<Incident> {
    let mut ranked = Vec::new();
    for group in groups.into_iter().flat_map(FindingGroup::into_episodes) {
        let precedence = escalations.precedence(group.findings.iter().copied());
        ranked.push((precedence, build_incident(&group, filings, escalations)));
    }
    ranked.sort_by_cached_key(|(precedence, incident)| {
        (Reverse((incident.severity, *precedence)), text::rank(incident))
    });
    ranked.into_iter().map(|(_, incident)| incident).collect()
}

#[cfg(test)]
mod tests;
