//! Incident titles, advice and sort order.

use super::{ClassFamily, FindingGroup, IncidentKey, target_host};
use domain::entity::Entity;
use domain::{Finding, FindingClass, Incident, Severity, Text};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use text::number;

/// Maximum number of actors named in a title. More would obscure the activity.
const MAX_TITLE_ACTORS: usize = 3;

/// Returns the primary finding: classified before anomalous, then by severity and score.
pub(super) fn primary_finding<'a>(findings: &[&'a Finding]) -> &'a Finding {
    let rank = |t: &Finding| {
        (t.class != FindingClass::Anomaly, t.severity, score_key(t.score), t.count, Reverse(t.id))
    };
    findings.iter().fold(findings[0], |best, &t| if rank(t) > rank(best) { t } else { best })
}

/// Converts a score to an integer with the same ordering.
fn score_key(score: f32) -> i64 {
    (f64::from(score) * 1e6) as i64
}

/// Returns the sort key that puts the most severe incident first.
pub(super) fn rank(i: &Incident) -> (Reverse<Severity>, Reverse<i64>, Reverse<u64>, Text) {
    (Reverse(i.severity), Reverse(score_key(i.score)), Reverse(i.count), i.id.clone())
}

fn plural(n: u64, one: &str) -> String {
    if n == 1 { format!("1 {one}") } else { format!("{} {one}s", number(n)) }
}

/// Returns the findings' classes in catalogue order, omitting `Anomaly` if there are others.
fn classes(findings: &[&Finding]) -> Vec<FindingClass> {
    let all: BTreeSet<FindingClass> = findings.iter().map(|t| t.class).collect();
    let named: Vec<_> = all.iter().copied().filter(|&c| c != FindingClass::Anomaly).collect();
    if named.is_empty() { all.into_iter().collect() } else { named }
}

fn class_list(findings: &[&Finding]) -> String {
    classes(findings).into_iter().map(FindingClass::title).collect::<Vec<_>>().join(", ")
}

/// Returns the well-known service on the port that the majority of the targets use, if any.
fn dominant_service(findings: &[&Finding]) -> Option<&'static str> {
    let mut ports: BTreeMap<u16, u64> = BTreeMap::new();
    for t in findings {
        for (target, &n) in &t.targets.counts {
            if let Some((_, Some(port))) = target_host(target) {
                *ports.entry(port).or_default() += n;
            }
        }
    }
    let total: u64 = ports.values().sum();
    let (&port, &n) = ports.iter().max_by_key(|&(&p, &n)| (n, Reverse(p)))?;
    if n * 2 <= total {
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

/// Formats the entity with its kind, to start a sentence.
fn subject(e: &Entity) -> String {
    match e {
        Entity::Host(h) => format!("Host {h}"),
        Entity::User(u) => format!("Account {u}"),
        Entity::Source(s) => format!("Source {s}"),
    }
}

/// Returns the most frequent rule of the most severe findings, to match the displayed severity.
fn top_rule(findings: &[&Finding]) -> Option<Text> {
    let mut seen: BTreeMap<&Text, u64> = BTreeMap::new();
    let worst = findings.iter().map(|t| t.severity).max();
    let most_severe = findings.iter().filter(|t| Some(t.severity) == worst);
    for (rule, &n) in most_severe.flat_map(|t| &t.rules.counts) {
        *seen.entry(rule).or_default() += n;
    }
    seen.into_iter().max_by_key(|&(r, n)| (n, Reverse(r))).map(|(r, _)| r.clone())
}

/// Returns the title for an internal entity's incident.
fn internal_title(entity: &Entity, findings: &[&Finding]) -> String {
    let (name, list) = (subject(entity), class_list(findings));
    let is_compromise = |t: &&Finding| {
        t.severity >= Severity::Medium
            && ClassFamily::from_class(t.class) == ClassFamily::Compromise
    };
    if findings.iter().any(is_compromise) {
        return format!("{name} is likely compromised: {list}");
    }
    match (classes(findings).as_slice(), describe_targets(findings)) {
        ([FindingClass::Scan], None) => format!("{name} scans the network"),
        ([FindingClass::Scan], Some(targets)) => format!("{name} scans {targets}"),
        ([FindingClass::BruteForce], targets) => {
            let against = targets.map_or(String::new(), |targets| format!(" against {targets}"));
            format!("{name}: {}{against}", brute_force(findings))
        }
        ([FindingClass::InsiderMisuse], _) => format!("{name} deviates from its baseline"),
        ([FindingClass::Signature], _) => {
            format!("{name}: {}", top_rule(findings).unwrap_or(list.into()))
        }
        ([class], _) if class.is_on_host() => {
            let rule = top_rule(findings).map_or(String::new(), |rule| format!(" ({rule})"));
            format!("{name}: {list}{rule}")
        }
        _ => format!("{name}: {list}"),
    }
}

/// Names the only target host, or counts the hosts.
fn describe_targets(findings: &[&Finding]) -> Option<String> {
    let hosts = super::target_counts(findings.iter().copied());
    let first = hosts.keys().next()?;
    // A finding stores a limited number of targets, so the count may be a lower bound.
    let has_more = findings.iter().any(|t| t.targets.overflow > 0);
    Some(match (hosts.len() as u64, has_more) {
        (1, false) => first.to_string(),
        // The stored targets are ports of one host, and the dropped ones may be too.
        (1, true) => format!("ports on {first}"),
        (n, false) => plural(n, "host"),
        (n, true) => format!("at least {}", plural(n, "host")),
    })
}

fn brute_force(findings: &[&Finding]) -> String {
    dominant_service(findings).map_or("Brute force".into(), |name| format!("{name} brute force"))
}

/// Returns the title for an attack by external `sources`, and the text that precedes its target.
fn attack_title(
    family: ClassFamily,
    (sources, many): (&str, bool),
    findings: &[&Finding],
) -> (String, &'static str) {
    let activity = match family {
        ClassFamily::Reconnaissance => {
            return (format!("{sources} {}", if many { "scan" } else { "scans" }), " ");
        }
        ClassFamily::Compromise => {
            return (format!("{} involving {sources}", class_list(findings)), " and ");
        }
        ClassFamily::Credentials => brute_force(findings),
        ClassFamily::Signature => {
            top_rule(findings).map_or_else(|| class_list(findings), |rule| format!("\"{rule}\""))
        }
        ClassFamily::Misuse | ClassFamily::Unusual | ClassFamily::Intrusion => class_list(findings),
    };
    (format!("{activity} from {sources}"), " against ")
}

/// Formats the actors as a count such as `240 hosts`, or by name if there is only one.
fn describe_actors(actors: &[(&Entity, u64)]) -> String {
    let count = actors.len() as u64;
    match actors {
        [(one, _)] => one.to_string(),
        [(first, _), ..] if actors.iter().all(|a| a.0.kind() == first.kind()) => match first {
            Entity::Host(_) => plural(count, "host"),
            Entity::User(_) => plural(count, "account"),
            Entity::Source(_) => plural(count, "source"),
        },
        _ => format!("{} entities", number(count)),
    }
}

fn most_active(actors: &[(&Entity, u64)]) -> String {
    if actors.len() < 2 {
        return String::new();
    }
    let names: Vec<_> = actors.iter().take(MAX_TITLE_ACTORS).map(|a| a.0.to_string()).collect();
    format!(" (most active: {})", names.join(", "))
}

/// Returns a one-line title. `actors` are the group's entities, most active first.
pub(super) fn title(group: &FindingGroup<'_>, actors: &[(&Entity, u64)]) -> String {
    let ts = &group.findings;
    let many = actors.len() > 1;
    match &group.key {
        IncidentKey::Internal(e) => internal_title(e, ts),
        IncidentKey::Sweep(e) => {
            let hosts = plural(super::internal_targets(ts) as u64, "internal host");
            format!("{e} targets {hosts}: {}", class_list(ts))
        }
        IncidentKey::Attack(ClassFamily::Credentials, victim)
            if actors.iter().all(|a| matches!(a.0, Entity::User(_))) =>
        {
            let accounts =
                if many { describe_actors(actors) } else { format!("account {}", actors[0].0) };
            let on = victim.as_ref().map_or(String::new(), |v| format!(" on {v}"));
            format!("Brute force against {accounts}{on}{}", most_active(actors))
        }
        IncidentKey::Attack(family, victim) => {
            let named: Vec<_> = actors.iter().filter(|a| !a.0.is_crowd()).copied().collect();
            let has_crowd = named.len() < actors.len();
            let sources = match family {
                _ if !has_crowd => describe_actors(actors),
                ClassFamily::Reconnaissance => "Many sources".to_owned(),
                _ => "many sources".to_owned(),
            };
            let (title, to) = attack_title(*family, (&sources, many || has_crowd), ts);
            let target = victim.as_ref().map_or(String::new(), |v| format!("{to}{v}"));
            format!("{title}{target}{}", most_active(&named))
        }
    }
}

/// Returns the recommended response to a host-based tactic.
const fn host_advice(tactic: FindingClass) -> &'static str {
    match tactic {
        FindingClass::InitialAccess | FindingClass::Execution => {
            "Find out who started it and from which document, site or service; unless it is known, \
             isolate the host and look for the same program on others."
        }
        FindingClass::Persistence => {
            "Ask who made this service, task, key or account; unless it was planned, remove it \
             after keeping a copy, and look for what it starts on other hosts."
        }
        FindingClass::PrivilegeEscalation => {
            "Check whether it worked: look for new processes with higher rights after it. If so, \
             isolate the host, and patch the way that was used."
        }
        FindingClass::DefenceEvasion => {
            "Re-enable the disabled protection, and review other logs for activity while it was \
             disabled."
        }
        FindingClass::CredentialTheft => {
            "Isolate the host and treat every account that was logged on there as known to the \
             attacker: reset them, the most powerful ones first."
        }
        FindingClass::Discovery | FindingClass::Collection => {
            "Ask the account's owner whether it was them. If not, see what was read, and expect \
             attempts to reach other hosts next."
        }
        _ => {
            "Isolate the host at once, protect backups from its accounts, and look for the same \
             commands on other hosts."
        }
    }
}

/// Returns the recommended next steps for an incident.
pub(super) fn advice(group: &FindingGroup<'_>, main: &Finding) -> String {
    let inside = match &group.key {
        IncidentKey::Internal(e) => Some(e),
        _ => None,
    };
    match (main.class, inside) {
        (FindingClass::Scan, None) if main.entity.crowd_target().is_some() => {
            "Check that the target still answers and exposes only what it should. The sources may \
             be forged, so rate-limit or filter upstream instead of blocking them one by one."
        }
        (FindingClass::Scan, Some(_)) => {
            "Find the process that scans on this host; unless it is your own scanner, take the \
             host off the network and look for what came before."
        }
        (FindingClass::Scan, None) => {
            "Check that the firewall blocks unneeded ports and that no probed service responded; \
             then block the most active sources."
        }
        (FindingClass::BruteForce, _) => {
            "Look for a successful logon from these sources after the failures; if there is one, \
             reset the account and isolate the host. Block the sources and allow keys only."
        }
        (FindingClass::CommandAndControl, _) => {
            "Isolate the host, keep its memory and disk, and block the controller's address; then \
             search all logs for other hosts that talk to it."
        }
        (FindingClass::DomainGeneration, _) => {
            "Isolate the host and find the process that asks for these names; sinkhole those that \
             resolved, and search the DNS logs for other hosts asking for them."
        }
        (FindingClass::DnsTunnel, _) => {
            "Block the parent domain at the resolver, isolate the host, and estimate from the \
             query sizes how much has left."
        }
        (FindingClass::Exfiltration, _) => {
            "Stop the transfer at the firewall, find out which data and which account it was, and \
             keep the flow records for the report."
        }
        (FindingClass::LateralMovement, _) => {
            "Disable the account or isolate the host that reaches out, then check every host that \
             it logged on to for new services, tasks and keys."
        }
        (FindingClass::InsiderMisuse, _) => {
            "Ask the account's owner whether it was them; if not, end its sessions, reset its \
             credentials and review what it read."
        }
        (FindingClass::Signature, _) => {
            "Read the matched rule beside the raw record: if the traffic was let through, check \
             the target for what the rule describes; if it is expected, suppress the rule for this \
             pair."
        }
        (FindingClass::Anomaly, Some(_)) => {
            "Compare the top features with their baselines; if the host has a new role, label the \
             findings as false positives, otherwise review its processes and logons."
        }
        (FindingClass::Anomaly, None) => {
            "Check whether the target responded to these connections; if it did and they are \
             unexpected, block the sources and investigate the host."
        }
        (tactic, _) => host_advice(tactic),
    }
    .to_owned()
}
