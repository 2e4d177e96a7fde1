//! Groups related findings into incidents, so that analysts are not flooded.
//!
//! The rules, in order:
//! 1. All findings about an internal host or account form one incident.
//! 2. An external C2 server, tunnel endpoint or exfiltration target joins the incident of the
//!    internal host involved, if that host was flagged too. If neither end is internal, the
//!    incident belongs to the flagged end and includes all of its peers.
//! 3. The few most active external entities that reach many internal hosts each get their own
//!    incident.
//! 4. Other external entities are grouped by activity and target, so 1,600 scanners of one host are
//!    one incident with 1,600 actors. An anomaly joins its entity's classified findings.
//!
//! The number of incidents is not limited: unrelated hosts are never merged to shorten a list.
//!
//! Grouping is pure and independent of input order. Titles and advice are in [`text`].

mod words;

use crate::tally::{Names, plain_name};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use threat::entity::Entity;
use threat::limits::THREAT_INDICATORS;
use threat::{Host, Incident, Severity, Text, Threat, ThreatClass};

/// Minimum number of internal hosts that an external entity must reach to get its own incident.
/// Fewer is Internet background noise.
const SWEEP_HOSTS: usize = 3;

/// Minimum number of verdicts for such an entity. A handful of probes is noise.
const SWEEP_COUNT: u64 = 20;

/// Maximum number of sweepers with their own incident, most active first. The rest are listed as
/// actors.
const SWEEPERS_NAMED: usize = 5;

/// Number of low-severity tactics on one host within an hour that exceeds normal administration.
const LOW_TACTICS: usize = 4;

/// A set of finding classes that call for the same response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Family {
    Reconnaissance,
    Credentials,
    Compromise,
    Misuse,
    Signature,
    Unusual,
    Intrusion,
}

impl Family {
    const fn of(class: ThreatClass) -> Self {
        match class {
            ThreatClass::Scan => Self::Reconnaissance,
            ThreatClass::BruteForce => Self::Credentials,
            ThreatClass::CommandAndControl
            | ThreatClass::DomainGeneration
            | ThreatClass::DnsTunnel
            | ThreatClass::Exfiltration
            | ThreatClass::LateralMovement => Self::Compromise,
            ThreatClass::InsiderMisuse => Self::Misuse,
            ThreatClass::Signature => Self::Signature,
            ThreatClass::Anomaly => Self::Unusual,
            ThreatClass::InitialAccess
            | ThreatClass::Execution
            | ThreatClass::Persistence
            | ThreatClass::PrivilegeEscalation
            | ThreatClass::DefenceEvasion
            | ThreatClass::CredentialTheft
            | ThreatClass::Discovery
            | ThreatClass::Collection
            | ThreatClass::Impact => Self::Intrusion,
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
enum Key {
    /// An internal entity and all of its activity.
    Own(Entity),
    /// An external entity that reaches many internal hosts.
    Sweep(Entity),
    /// External entities with one kind of activity against one host, if the log names it.
    Attack(Family, Option<Host>),
}

impl Key {
    /// Returns the canonical text. It must never change, because incident IDs depend on it.
    fn text(&self) -> String {
        match self {
            Self::Own(e) => format!("own/{}/{e}", e.kind()),
            Self::Sweep(e) => format!("sweep/{}/{e}", e.kind()),
            Self::Attack(f, Some(v)) => format!("attack/{}/{v}", f.name()),
            Self::Attack(f, None) => format!("attack/{}", f.name()),
        }
    }
}

/// The findings that share a key.
struct Group<'a> {
    key: Key,
    threats: Vec<&'a Threat>,
}

/// Parses the host and port from a target indicator such as `host:port/proto` or an address.
/// Returns `None` for a bare name, which may be an account or a domain.
pub fn target_host(target: &str) -> Option<(Host, Option<u16>)> {
    let body = match target.rsplit_once('/') {
        Some((b, proto)) if proto.starts_with(|c: char| c.is_ascii_alphabetic()) => b,
        _ => target,
    };
    let plain = body.trim_start_matches('[').trim_end_matches(']');
    let portless = body.len() == target.len() || !body.contains(':');
    if let (true, Ok(ip)) = (portless, plain.parse()) {
        return Some((Host::Ip(ip), None));
    }
    let (host, port) = body.rsplit_once(':')?;
    let port = port.parse().ok()?;
    let host = host.trim_start_matches('[').trim_end_matches(']');
    (!host.is_empty()).then(|| (Host::parse(host), Some(port)))
}

/// Returns `true` for an internal host, an account, or a log that names no entity.
fn is_inside(entity: &Entity) -> bool {
    match entity {
        Entity::Host(h) => h.is_internal(),
        Entity::User(_) | Entity::Source(_) => true,
    }
}

/// Returns `true` if the finding comes from a host's own log. Such a host is its own target, and is
/// internal regardless of its name.
fn is_told_by_itself(threat: &Threat) -> bool {
    match &threat.entity {
        Entity::Host(Host::Name(name)) => threat.targets.kept.contains_key(name),
        _ => false,
    }
}

/// Returns the number of events per target host.
fn hosts<'a>(threats: impl IntoIterator<Item = &'a Threat>) -> BTreeMap<Host, u64> {
    let mut seen = BTreeMap::new();
    for t in threats {
        for (target, &n) in &t.targets.kept {
            if let Some((host, _)) = target_host(target) {
                *seen.entry(host).or_insert(0) += n;
            }
        }
    }
    seen
}

/// Returns the most targeted host, preferring internal hosts. Ties go to the smallest host.
fn victim(threat: &Threat) -> Option<Host> {
    let seen = hosts([threat]);
    seen.into_iter()
        .max_by(|a, b| {
            let rank = |(h, n): &(Host, u64)| (h.is_internal(), *n);
            rank(a).cmp(&rank(b)).then_with(|| b.0.cmp(&a.0))
        })
        .map(|(h, _)| h)
}

/// Returns the most active external entities that qualify for their own incident.
fn sweepers(
    by_entity: &BTreeMap<&Entity, Vec<&Threat>>,
    own: &BTreeSet<&Entity>,
) -> BTreeSet<Entity> {
    let mut all: Vec<(u64, &Entity)> = by_entity
        .iter()
        .filter(|(e, _)| !own.contains(*e))
        .filter_map(|(&e, ts)| {
            let count = ts.iter().map(|t| t.count).sum();
            let reached = hosts(ts.iter().copied()).keys().filter(|h| h.is_internal()).count();
            (count >= SWEEP_COUNT && reached >= SWEEP_HOSTS).then_some((count, e))
        })
        .collect();
    all.sort_by(|a, b| b.0.cmp(&a.0).then(a.1.cmp(b.1)));
    all.into_iter().take(SWEEPERS_NAMED).map(|(_, e)| e.clone()).collect()
}

/// Run-wide facts about entities, used to choose keys.
struct Known<'a> {
    /// Internal entities that have a finding.
    own: BTreeSet<&'a Entity>,
    /// External entities that get their own incident.
    sweepers: BTreeSet<Entity>,
}

/// Returns `true` for classes in which an external entity is the remote peer of an infected host.
const fn is_far_end(class: ThreatClass) -> bool {
    matches!(
        class,
        ThreatClass::CommandAndControl
            | ThreatClass::DomainGeneration
            | ThreatClass::DnsTunnel
            | ThreatClass::Exfiltration
    )
}

/// Returns the key of a finding. `classified` is its entity's most severe finding that is not an
/// anomaly.
fn key(threat: &Threat, named: Option<&Threat>, known: &Known<'_>) -> Key {
    let told = match threat.class {
        ThreatClass::Anomaly => named.unwrap_or(threat),
        _ => threat,
    };
    let family = Family::of(told.class);
    if threat.entity.is_crowd() {
        // A flood joins the named attackers of its target. An overflow finding has no single
        // target.
        return Key::Attack(family, threat.entity.crowd_target().and_then(|_| victim(threat)));
    }
    let guessed = matches!(threat.entity, Entity::User(_)) && family == Family::Credentials;
    if known.own.contains(&threat.entity) && !guessed {
        return Key::Own(threat.entity.clone());
    }
    let victim = victim(told);
    if is_far_end(told.class) {
        match victim.clone().map(Entity::Host) {
            Some(infected) if known.own.contains(&infected) => return Key::Own(infected),
            Some(infected) if is_inside(&infected) => {}
            // On a site with public addresses, the flagged end is the infected one.
            _ => return Key::Own(threat.entity.clone()),
        }
    }
    if known.sweepers.contains(&threat.entity) {
        return Key::Sweep(threat.entity.clone());
    }
    Key::Attack(family, victim)
}

/// Groups the findings by key.
fn assign(threats: &[Threat]) -> Vec<Group<'_>> {
    let mut by_entity: BTreeMap<&Entity, Vec<&Threat>> = BTreeMap::new();
    for t in threats {
        by_entity.entry(&t.entity).or_default().push(t);
    }
    let is_own = |(e, ts): &(&&Entity, &Vec<&Threat>)| {
        is_inside(e) || ts.iter().any(|t| is_told_by_itself(t))
    };
    let own = by_entity.iter().filter(is_own).map(|(e, _)| *e).collect();
    let known = Known { sweepers: sweepers(&by_entity, &own), own };
    let mut groups: BTreeMap<Key, Vec<&Threat>> = BTreeMap::new();
    for ts in by_entity.values() {
        let named = ts
            .iter()
            .filter(|t| t.class != ThreatClass::Anomaly)
            .max_by(|a, b| (a.severity, a.count, b.id).cmp(&(b.severity, b.count, a.id)));
        for &t in ts {
            groups.entry(key(t, named.copied(), &known)).or_default().push(t);
        }
    }
    groups.into_iter().map(|(key, threats)| Group { key, threats }).collect()
}

/// Returns an incident's severity: that of its most severe finding, raised by one level if an
/// internal entity shows several classes of attack. One class may be a false positive, but several
/// suggest an attack chain. Low-severity findings count only if there are [`LOW_SEVERITY_TACTICS`]
/// classes within an hour. Adding a finding never lowers the result, and it is capped at
/// `Critical`.
fn severity(key: &Key, threats: &[&Threat]) -> Severity {
    let most = threats.iter().map(|t| t.severity).max().unwrap_or_default();
    match key {
        Key::Own(_) => {
            let named = threats.iter().filter(|t| t.class != ThreatClass::Anomaly);
            let (faint, clear): (Vec<&&Threat>, Vec<&&Threat>) =
                named.partition(|t| t.severity <= Severity::Low);
            let clear: BTreeSet<ThreatClass> = clear.iter().map(|t| t.class).collect();
            let mut by_hour: BTreeMap<i64, BTreeSet<ThreatClass>> = BTreeMap::new();
            for threat in faint {
                by_hour.entry(threat.first_seen.hour()).or_default().insert(threat.class);
            }
            let crowded = by_hour.values().any(|tactics| tactics.len() >= LOW_TACTICS);
            let many = clear.len() > 1 || (most <= Severity::Low && crowded);
            let raised = usize::from(most.id()) - 1 + usize::from(many);
            Severity::ALL[raised.min(Severity::ALL.len() - 1)]
        }
        _ => most,
    }
}

/// Merges the group of an address into the group of the named host that has that address.
fn join_hosts<'a>(groups: Vec<Group<'a>>, names: &Names) -> Vec<Group<'a>> {
    fn host<'g>(group: &'g Group<'_>) -> Option<&'g Host> {
        if let Key::Own(Entity::Host(host)) = &group.key { Some(host) } else { None }
    }
    let (addresses, mut others): (Vec<_>, Vec<_>) =
        groups.into_iter().partition(|group| host(group).is_some_and(|h| names.of(h).is_some()));
    let named = others.iter().enumerate();
    let places: BTreeMap<Text, usize> =
        named.filter_map(|(place, group)| Some((plain_name(host(group)?)?, place))).collect();
    for group in addresses {
        let place = host(&group).and_then(|h| names.of(h)).and_then(|name| places.get(name));
        match place {
            Some(&place) => others[place].threats.extend(group.threats),
            None => others.push(group),
        }
    }
    others
}

/// Builds the incident for a non-empty group.
fn incident(group: &Group<'_>) -> Incident {
    let ts = &group.threats;
    let main = words::main_threat(ts);
    let mut by_actor: BTreeMap<&Entity, u64> = BTreeMap::new();
    for t in ts {
        *by_actor.entry(&t.entity).or_default() += t.count;
    }
    let mut actors: Vec<(&Entity, u64)> = by_actor.into_iter().collect();
    actors.sort_by(|a, b| b.1.cmp(&a.1).then(a.0.cmp(b.0)));
    let severity = severity(&group.key, ts);
    let techniques: BTreeSet<&Text> = ts.iter().filter_map(|t| t.technique.as_ref()).collect();
    let mut ids: Vec<_> = ts.iter().map(|t| (Reverse(t.severity), t.id)).collect();
    ids.sort_unstable();
    let hash = blake3::hash(group.key.text().as_bytes()).to_hex();
    Incident {
        id: compact_id(&hash),
        title: words::title(group, &actors),
        entity: match &group.key {
            Key::Own(e) | Key::Sweep(e) => e.clone(),
            Key::Attack(_, Some(v)) => Entity::Host(v.clone()),
            _ => main.entity.clone(),
        },
        class: main.class,
        techniques: techniques.into_iter().cloned().collect(),
        severity,
        score: ts.iter().map(|t| t.score).max_by(f32::total_cmp).unwrap_or_default(),
        first_seen: ts.iter().map(|t| t.first_seen).min().unwrap_or_default(),
        last_seen: ts.iter().map(|t| t.last_seen).max().unwrap_or_default(),
        count: ts.iter().map(|t| t.count).sum(),
        threats: ids.into_iter().map(|(_, id)| id).collect(),
        actor_count: actors.len() as u64,
        advice: words::advice(group, main),
        actors: actors
            .into_iter()
            .take(THREAT_INDICATORS)
            .map(|(e, n)| (e.to_string().into(), n))
            .collect(),
    }
}

/// Returns `inc-` and twelve hex digits, enough to avoid collisions within a run.
fn compact_id(hash: &str) -> Text {
    let mut id = Text::from("inc-");
    id.push_str(&hash[..12]);
    id
}

/// Groups findings into incidents, ordered by descending severity, score and count, then by ID.
/// Each finding is in exactly one incident.
pub fn group(threats: &[Threat], names: &Names) -> Vec<Incident> {
    let mut out = attacks(threats, names);
    out.sort_by_cached_key(words::rank);
    out
}

/// Returns the incidents of [`group`], unsorted.
pub fn attacks(threats: &[Threat], names: &Names) -> Vec<Incident> {
    join_hosts(assign(threats), names).iter().map(incident).collect()
}

#[cfg(test)]
mod tests;
