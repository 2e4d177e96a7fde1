//! Incident titles and sort order. A title names the entity and the worst thing that happened.
//!
//! A *hypothesis* is a finding that the window models made without a rule.
//!
//! An *actor* is an entity with findings in the incident. An incident is *corroborated* if both a
//! rule and the window models report it.
//!
//! A filing's *terms* are texts from a finding's events, such as the signature of an IDS alert or
//! the description of a flood. `pack` holds the built-in rules.

use super::intrusions::logged_on_accounts;
use super::{Actor, ClassFamily, FindingGroup, IncidentKey};
use domain::entity::Entity;
use domain::targets::{target_counts, target_host};
use domain::terms::{TermKind, Terms};
use domain::{Filings, Finding, FindingClass, Host, Incident, Severity, Text};
use formatting::{number, truncate};
use identity::{may_be_same_host, short_name};
use rules::pack;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The longest title, in characters. It fits a line of a terminal and the subject of a mail.
const MAX_TITLE_CHARS: usize = 80;

/// The longest name in a title, which leaves room for what happened. Every IP address fits.
const MAX_NAME_CHARS: usize = 40;

/// Returns the primary finding: classified before anomalous, then by severity and score. `findings`
/// must not be empty.
pub(super) fn primary_finding<'a>(findings: &[&'a Finding]) -> &'a Finding {
    let rank = |finding: &Finding| {
        let is_classified = finding.class != FindingClass::Anomaly;
        let evidence = (finding.severity, !finding.is_hypothesis(), score_key(finding.score));
        (is_classified, evidence, finding.count, Reverse(finding.id))
    };
    findings
        .iter()
        .fold(findings[0], |best, &finding| if rank(finding) > rank(best) { finding } else { best })
}

/// Converts a score to an integer with the same ordering.
fn score_key(score: f32) -> i64 {
    (f64::from(score) * 1e6) as i64
}

/// Returns the sort key that puts the most severe incident first.
pub(super) fn rank(incident: &Incident) -> (Reverse<Severity>, Reverse<i64>, Reverse<u64>, Text) {
    (
        Reverse(incident.severity),
        Reverse(score_key(incident.score)),
        Reverse(incident.count),
        incident.id.clone(),
    )
}

fn plural(count: u64, noun: &str) -> String {
    if count == 1 { format!("1 {noun}") } else { format!("{} {noun}s", number(count)) }
}

/// Returns the well-known service on the port that the majority of the targets use, if any.
fn dominant_service(findings: &[&Finding]) -> Option<&'static str> {
    let mut ports: BTreeMap<u16, u64> = BTreeMap::new();
    for finding in findings {
        for (target, &count) in &finding.targets.counts {
            if let Some((_, Some(port))) = target_host(target) {
                *ports.entry(port).or_default() += count;
            }
        }
    }

    let total: u64 = ports.values().sum();
    let (&port, &count) = ports.iter().max_by_key(|&(&port, &count)| (count, Reverse(port)))?;
    if count * 2 <= total {
        return None;
    }

    Some(match port {
        21 => "FTP",
        22 | 2222 => "SSH",
        23 | 2323 => "Telnet",
        25 | 465 | 587 => "SMTP",
        110 | 995 => "POP3",
        143 | 993 => "IMAP",
        445 => "SMB",
        1433 => "SQL Server",
        3306 => "MySQL",
        3389 => "RDP",
        5432 => "PostgreSQL",
        5900 => "VNC",
        6379 => "Redis",
        _ => return None,
    })
}

/// Shortens a long name to its end, which distinguishes an ARN or a path from others.
fn shorten(name: &impl ToString) -> String {
    let name = name.to_string();
    match name.chars().count().saturating_sub(MAX_NAME_CHARS) {
        0 => name,
        // One more character makes room for the ellipsis.
        excess => std::iter::once('…').chain(name.chars().skip(excess + 1)).collect(),
    }
}

/// Formats the entity with its kind, to start a sentence.
fn subject(entity: &Entity) -> String {
    match entity {
        Entity::Host(host) => format!("Host {host}"),
        Entity::User(name) => format!("Account {}", shorten(name)),
        Entity::Source(name) => format!("Source {}", shorten(name)),
    }
}

fn fits(title: &str) -> bool {
    title.chars().count() <= MAX_TITLE_CHARS
}

/// Appends `detail` if the title has room for it.
fn with_detail(title: String, detail: &str) -> String {
    let detailed = format!("{title}{detail}");
    if fits(&detailed) { detailed } else { title }
}

/// Starts a title with the entity. A host loses its domain if the title needs the room.
fn about(entity: &Entity, predicate: &str) -> String {
    let title = subject(entity) + predicate;
    match entity {
        Entity::Host(Host::Name(name)) if !fits(&title) => {
            format!("Host {}{predicate}", shorten(&name.split('.').next().unwrap_or(name)))
        }
        _ => title,
    }
}

/// Returns a finding's most severe rule. A custom rule is assumed to have set its severity.
pub fn worst_rule(finding: &Finding) -> Option<&Text> {
    finding.rules.counts.keys().max_by_key(|title| {
        let rank = match pack::summary(title) {
            Some(rule) => (rule.level, rule.class == Some(finding.class)),
            None => (finding.severity, true),
        };
        (rank, Reverse(*title))
    })
}

/// Names the worst thing that the findings show.
fn worst_activity(findings: &[&Finding], filings: &Filings) -> String {
    let primary = primary_finding(findings);
    if primary.class == FindingClass::Signature
        && let Some(signatures) = signatures(&same_class(findings, primary), filings)
    {
        return signatures;
    }
    worst_rule(primary).map_or(primary.display_name(), Text::as_str).to_owned()
}

fn same_class<'a>(findings: &[&'a Finding], example: &Finding) -> Vec<&'a Finding> {
    findings.iter().copied().filter(|finding| finding.class == example.class).collect()
}

/// Names the alert of another product that is most common among the most severe findings, and
/// counts the other alerts.
fn signatures(findings: &[&Finding], filings: &Filings) -> Option<String> {
    let signatures_of = |finding: &Finding| {
        filings.get(&finding.id).into_iter().flat_map(|filing| filing.terms.of(TermKind::Signature))
    };

    let worst = findings.iter().map(|finding| finding.severity).max();
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    for finding in findings.iter().filter(|finding| Some(finding.severity) == worst) {
        if let Some(name) = signatures_of(finding).next() {
            *counts.entry(name).or_default() += 1;
        }
    }
    let (top, _) = counts.into_iter().max_by_key(|&(name, count)| (count, Reverse(name)))?;

    let all: BTreeSet<&str> = findings.iter().flat_map(|finding| signatures_of(finding)).collect();
    Some(match all.len() as u64 - 1 {
        0 => top.to_owned(),
        others => format!("{top} and {}", plural(others, "other signature")),
    })
}

/// Describes the vector, target and rate of a flood at its peak.
fn flood_peak(findings: &[&Finding], filings: &Filings) -> Option<String> {
    let mut terms = Terms::default();
    for filing in findings.iter().filter_map(|finding| filings.get(&finding.id)) {
        terms.join(&filing.terms);
    }
    let peak = terms.of(TermKind::Flood).next()?;

    // The bandwidth comes last, and is the first detail to go.
    let without_bandwidth = peak.rsplit_once(", ").map_or(peak, |(start, _)| start);
    Some(if fits(peak) { peak } else { without_bandwidth }.to_owned())
}

/// Returns whether a sign of compromise, such as a beacon, agrees with a second kind of evidence.
fn is_likely_compromised(findings: &[&Finding]) -> bool {
    let classes: BTreeSet<FindingClass> = findings
        .iter()
        .filter(|finding| finding.severity >= Severity::Medium && !finding.is_hypothesis())
        .map(|finding| finding.class)
        .filter(|class| *class != FindingClass::Anomaly)
        .collect();
    let has_sign =
        classes.iter().any(|class| ClassFamily::from_class(*class) == ClassFamily::Compromise);

    has_sign && classes.len() > 1
}

/// Returns the title for an internal entity's incident.
fn internal_title(entity: &Entity, findings: &[&Finding], filings: &Filings) -> String {
    let activity = worst_activity(findings, filings);
    if is_likely_compromised(findings) {
        let title = about(entity, &format!(" is likely compromised: {activity}"));
        return if fits(&title) { title } else { about(entity, &format!(": {activity}")) };
    }

    let primary = primary_finding(findings);
    let similar = same_class(findings, primary);
    let predicate = match (primary.class, describe_targets(&similar)) {
        (FindingClass::Scan, Some(targets)) => format!(" scans {targets}"),
        (FindingClass::BruteForce, Some(targets)) => {
            format!(": {} against {targets}", brute_force(&similar))
        }
        // The title is hedged, because much ordinary software also connects at regular intervals.
        _ if pack::is_beaconing_rule(&activity) => format!(": Possible {activity}"),
        _ => format!(": {activity}"),
    };
    about(entity, &predicate)
}

/// Names the only target host, or counts the hosts.
fn describe_targets(findings: &[&Finding]) -> Option<String> {
    let hosts = target_counts(findings.iter().copied());
    let first = hosts.keys().next()?;
    // A finding stores a limited number of targets, so the count may be a lower bound.
    let has_more = findings.iter().any(|finding| finding.targets.overflow > 0);
    Some(match (hosts.len() as u64, has_more) {
        (1, false) => first.to_string(),
        // The stored targets are ports of one host, and the dropped ones may be too.
        (1, true) => format!("ports on {first}"),
        (count, false) => plural(count, "host"),
        (count, true) => format!("at least {}", plural(count, "host")),
    })
}

fn brute_force(findings: &[&Finding]) -> String {
    dominant_service(findings).map_or("Brute force".into(), |name| format!("{name} brute force"))
}

/// Formats the actors as a count such as `240 hosts`, or by name if there is only one.
fn describe_actors(actors: &[Actor<'_>]) -> String {
    if actors.iter().any(|actor| actor.entity.is_crowd()) {
        return "many sources".to_owned();
    }

    let count = actors.len() as u64;
    let are_all = |kind| actors.iter().all(|actor| actor.entity.kind() == kind);
    match actors {
        [only] => shorten(only.entity),
        [first, ..] if are_all(first.entity.kind()) => match first.entity {
            Entity::Host(_) => plural(count, "host"),
            Entity::User(_) => plural(count, "account"),
            Entity::Source(_) => plural(count, "source"),
        },
        _ => format!("{} entities", number(count)),
    }
}

/// Returns the title for an attack by external sources.
fn attack_title(
    victim: Option<&Host>,
    findings: &[&Finding],
    actors: &[Actor<'_>],
    filings: &Filings,
) -> String {
    let sources = describe_actors(actors);
    let victim = victim.map(shorten);
    let target = |word| victim.as_ref().map_or(String::new(), |name| format!(" {word} {name}"));
    let has_crowd = actors.iter().any(|actor| actor.entity.is_crowd());
    // A log without addresses names only the accounts that were guessed at.
    let are_accounts = actors.iter().all(|actor| matches!(actor.entity, Entity::User(_)));

    let activity = match (primary_finding(findings).class, &victim, actors) {
        (FindingClass::Scan, Some(victim), _) if has_crowd => {
            return format!("Many sources scan {victim}");
        }
        (FindingClass::Scan, Some(victim), [_]) => return format!("{sources} scans {victim}"),
        (FindingClass::Scan, Some(victim), _) => return format!("{sources} scan {victim}"),
        (FindingClass::BruteForce, _, [_]) if are_accounts => {
            return with_detail(format!("Brute force against account {sources}"), &target("on"));
        }
        (FindingClass::BruteForce, ..) if are_accounts => {
            return with_detail(format!("Brute force against {sources}"), &target("on"));
        }
        (FindingClass::BruteForce, ..) => brute_force(findings),
        _ => worst_activity(findings, filings),
    };

    let full = format!("{activity} from {sources}{}", target("against"));
    if fits(&full) {
        return full;
    }
    format!("{}: {activity}", victim.unwrap_or(sources))
}

/// Returns the title for the failed attempts against one target.
fn background_title(
    target: Option<&Host>,
    findings: &[&Finding],
    actors: &[Actor<'_>],
    filings: &Filings,
) -> String {
    let has = |class| findings.iter().any(|finding| finding.class == class);
    let activity = match (has(FindingClass::BruteForce), has(FindingClass::Scan)) {
        (true, true) => "Scans and failed logons",
        (true, false) => "Failed logons",
        (false, _) => return attack_title(target, findings, actors, filings),
    };
    let at_target = target.map_or(String::new(), |host| format!(" at {}", shorten(host)));
    with_detail(format!("{activity}{at_target}"), &format!(" from {}", describe_actors(actors)))
}

/// Returns the title for a source that has logged on, although no rule shows a guessed password.
fn intrusion_title(source: &Entity, findings: &[&Finding], filings: &Filings) -> String {
    let account = findings
        .iter()
        .filter(|finding| finding.entity == *source)
        .flat_map(|finding| logged_on_accounts(finding, filings))
        .min();
    // The logon's own finding may have been closed.
    let Some(account) = account else {
        return internal_title(&primary_finding(findings).entity, findings, filings);
    };

    // What the intruder did matters more than the attempts that led there.
    let mut actions = findings.to_vec();
    actions
        .retain(|finding| !matches!(finding.class, FindingClass::Scan | FindingClass::BruteForce));
    let actions = if actions.is_empty() { findings } else { &actions };

    let logon = format!("{} logged on as {}", shorten(source), shorten(&account));
    let title = format!("{logon}: {}", worst_activity(actions, filings));
    if fits(&title) {
        title
    } else {
        with_detail(logon, &format!(": {}", primary_finding(actions).display_name()))
    }
}

/// Returns the title for password guessing that succeeded, if the findings show any.
fn break_in_title(findings: &[&Finding], filings: &Filings) -> Option<String> {
    // A critical finding marks a source that guessed a password. Its other findings count too,
    // because a logon early in a spray ranks lower while the spray is not yet recognized.
    let guessing = || findings.iter().filter(|finding| finding.class == FindingClass::BruteForce);
    let attackers: BTreeSet<&Entity> = guessing()
        .filter(|finding| finding.severity == Severity::Critical)
        .map(|finding| &finding.entity)
        .collect();
    let attacks = || guessing().filter(|finding| attackers.contains(&finding.entity));
    let accounts: BTreeSet<&str> =
        attacks().flat_map(|finding| logged_on_accounts(finding, filings)).collect();

    let mut title = format!("Attacker logged on as {}", shorten(accounts.first()?));
    if accounts.len() > 1 {
        title += &format!(" and {}", plural(accounts.len() as u64 - 1, "other account"));
    }
    let source = attackers.iter().find(|attacker| matches!(attacker, Entity::Host(_)));
    Some(with_detail(title, &source.map_or(String::new(), |source| format!(" from {source}"))))
}

/// Returns the title for a confirmed intrusion, which names its most harmful step. `origin` is the
/// host or account on which it began.
fn confirmed_title(origin: &Entity, worst_step: &Finding, filings: &Filings) -> String {
    let activity = worst_activity(&[worst_step], filings);
    if let (Entity::Host(first), Entity::Host(second)) = (origin, &worst_step.entity)
        && let (Host::Name(first), Host::Name(second)) = (first, second)
        && !may_be_same_host(first, second)
    {
        return format!(
            "Intrusion on {} and {}: {activity}",
            short_name(first),
            short_name(second)
        );
    }

    let title = about(&worst_step.entity, &format!(" is likely compromised: {activity}"));
    if fits(&title) && worst_step.severity >= Severity::High {
        title
    } else {
        about(&worst_step.entity, &format!(": {activity}"))
    }
}

/// Returns a title of at most [`MAX_TITLE_CHARS`]. `actors` are the group's entities, and
/// `worst_step` is the most harmful finding of a confirmed activity.
pub(super) fn title(
    group: &FindingGroup<'_>,
    actors: &[Actor<'_>],
    worst_step: Option<&Finding>,
    filings: &Filings,
) -> String {
    // The title of an intrusion from outside names its source.
    let confirmed = || match &group.key {
        IncidentKey::Internal(origin) => Some(confirmed_title(origin, worst_step?, filings)),
        _ => None,
    };
    let title = break_in_title(&group.findings, filings)
        .or_else(confirmed)
        .unwrap_or_else(|| activity(group, actors, filings));

    // Many rules end with examples in parentheses, which a title can do without.
    match title.rsplit_once(" (") {
        Some((start, _)) if !fits(&title) && title.ends_with(')') => {
            truncate(start, MAX_TITLE_CHARS)
        }
        _ => truncate(&title, MAX_TITLE_CHARS),
    }
}

/// Describes what the rules found, unless a hypothesis of the window models is the best evidence.
fn activity(group: &FindingGroup<'_>, actors: &[Actor<'_>], filings: &Filings) -> String {
    if super::is_corroborated(&group.findings) {
        let mut known = group.findings.clone();
        known.retain(|finding| !finding.is_hypothesis());
        let entities: BTreeSet<&Entity> = known.iter().map(|finding| &finding.entity).collect();
        let mut actors = actors.to_vec();
        actors.retain(|actor| entities.contains(actor.entity));

        return describe(&group.key, &known, &actors, filings);
    }

    let primary = primary_finding(&group.findings);
    match &group.key {
        IncidentKey::Internal(entity) | IncidentKey::Sweep(entity) if primary.is_hypothesis() => {
            about(entity, &format!(": {}", primary.display_name()))
        }
        IncidentKey::Attack(_, Some(victim)) if primary.is_hypothesis() => {
            format!("{} against {victim}", primary.display_name())
        }
        key => describe(key, &group.findings, actors, filings),
    }
}

/// Returns the title in the form that suits `key`, the reason why the findings were grouped.
fn describe(
    key: &IncidentKey,
    findings: &[&Finding],
    actors: &[Actor<'_>],
    filings: &Filings,
) -> String {
    match key {
        IncidentKey::Internal(entity) => internal_title(entity, findings, filings),
        IncidentKey::Flood(target) => flood_peak(findings, filings)
            .unwrap_or_else(|| format!("Denial of service against {target}")),
        IncidentKey::Sweep(source) => {
            let hosts = plural(super::internal_targets(findings) as u64, "internal host");
            format!("{} targets {hosts}: {}", shorten(source), worst_activity(findings, filings))
        }
        IncidentKey::Attack(_, victim) => attack_title(victim.as_ref(), findings, actors, filings),
        IncidentKey::Hostless(..) => attack_title(None, findings, actors, filings),
        IncidentKey::Intrusion(source) => intrusion_title(source, findings, filings),
        IncidentKey::Background { target, .. } => {
            background_title(target.as_ref(), findings, actors, filings)
        }
    }
}
