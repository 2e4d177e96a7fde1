//! Incident titles, advice and sort order.

use super::{Family, Group, Key, target_host};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use text::number;
use threat::entity::Entity;
use threat::{Host, Incident, Severity, Text, Threat, ThreatClass};

/// Maximum number of actors named in a title. More would obscure the verb.
const TITLE_ACTORS: usize = 3;

/// Returns an incident's primary finding. Classified findings rank above anomalies, then by
/// severity and score.
pub(super) fn main_threat<'a>(threats: &[&'a Threat]) -> &'a Threat {
    let mut best = threats[0];
    for &t in threats {
        let rank = |t: &Threat| {
            (t.class != ThreatClass::Anomaly, t.severity, ordered(t.score), t.count, Reverse(t.id))
        };
        if rank(t) > rank(best) {
            best = t;
        }
    }
    best
}

/// Converts a score to an integer with the same ordering.
fn ordered(score: f32) -> i64 {
    (f64::from(score) * 1e6) as i64
}

/// Returns the sort key that puts the most severe incident first.
pub(super) fn rank(i: &Incident) -> (Reverse<Severity>, Reverse<i64>, Reverse<u64>, Text) {
    (Reverse(i.severity), Reverse(ordered(i.score)), Reverse(i.count), i.id.clone())
}

fn plural(n: u64, one: &str) -> String {
    if n == 1 { format!("1 {one}") } else { format!("{} {one}s", number(n)) }
}

/// Returns the findings' classes in catalogue order. Anomaly is included only if it is the sole
/// class.
fn classes(threats: &[&Threat]) -> Vec<ThreatClass> {
    let all: BTreeSet<ThreatClass> = threats.iter().map(|t| t.class).collect();
    let named: Vec<_> = all.iter().copied().filter(|&c| c != ThreatClass::Anomaly).collect();
    if named.is_empty() { all.into_iter().collect() } else { named }
}

fn class_words(c: ThreatClass) -> &'static str {
    match c {
        ThreatClass::Scan => "network scan",
        ThreatClass::BruteForce => "credential guessing",
        ThreatClass::CommandAndControl => "command and control",
        ThreatClass::DomainGeneration => "generated domain names",
        ThreatClass::DnsTunnel => "DNS tunnel",
        ThreatClass::Exfiltration => "data exfiltration",
        ThreatClass::LateralMovement => "lateral movement",
        ThreatClass::InsiderMisuse => "misuse",
        ThreatClass::Signature => "signature match",
        ThreatClass::Anomaly => "unusual behaviour",
        ThreatClass::InitialAccess => "initial access",
        ThreatClass::Execution => "unwanted execution",
        ThreatClass::Persistence => "persistence",
        ThreatClass::PrivilegeEscalation => "privilege escalation",
        ThreatClass::DefenceEvasion => "defence evasion",
        ThreatClass::CredentialTheft => "credential theft",
        ThreatClass::Discovery => "discovery",
        ThreatClass::Collection => "data collection",
        ThreatClass::Impact => "destruction",
    }
}

/// Returns the well-known service on the port that the majority of the targets use, if any.
fn service(threats: &[&Threat]) -> Option<&'static str> {
    let mut ports: BTreeMap<u16, u64> = BTreeMap::new();
    for t in threats {
        for (target, &n) in &t.targets.kept {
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
        Entity::Source(s) => format!("Log {s}"),
    }
}

/// Returns the most frequent rule among the most severe findings, so that it matches the displayed
/// severity.
fn rule(threats: &[&Threat]) -> Option<Text> {
    let mut seen: BTreeMap<&Text, u64> = BTreeMap::new();
    let worst = threats.iter().map(|t| t.severity).max();
    let severest = threats.iter().filter(|t| Some(t.severity) == worst);
    for (rule, &n) in severest.flat_map(|t| &t.rules.kept) {
        *seen.entry(rule).or_default() += n;
    }
    seen.into_iter().max_by_key(|&(r, n)| (n, Reverse(r))).map(|(r, _)| r.clone())
}

/// Returns the title for an internal entity's incident.
fn own_title(entity: &Entity, threats: &[&Threat]) -> String {
    let who = subject(entity);
    let classes = classes(threats);
    let list = classes.iter().map(|&c| class_words(c)).collect::<Vec<_>>().join(", ");
    let reached = super::hosts(threats.iter().copied());
    // A finding stores a limited number of targets, so the count may be a lower bound.
    let more = threats.iter().any(|t| t.targets.turned_away > 0);
    let place = match (reached.len(), more) {
        (1, false) => reached.keys().next().map_or(String::new(), |h| format!(" on {h}")),
        // The stored targets are ports of one host, and the dropped ones may be too.
        (1, true) => reached.keys().next().map_or(String::new(), |h| format!(" on ports of {h}")),
        (n, false) => format!(" on {}", plural(n as u64, "host")),
        (n, true) => format!(" on at least {}", plural(n as u64, "host")),
    };
    let takes_part =
        |t: &&Threat| t.severity >= Severity::Medium && Family::of(t.class) == Family::Compromise;
    if threats.iter().any(takes_part) {
        let looks = if matches!(entity, Entity::Host(_)) { "looks infected" } else { "is abused" };
        return format!("{who} {looks}: {list}");
    }
    match classes.as_slice() {
        [ThreatClass::Scan] if reached.is_empty() => format!("{who} scans the network"),
        [ThreatClass::Scan] => format!("{who} scans{}", place.replacen(" on", "", 1)),
        [ThreatClass::BruteForce] => {
            let what = service(threats).map_or(String::new(), |s| format!("{s} "));
            let place = if reached.is_empty() { "" } else { &place };
            format!("{who} guesses {what}credentials{place}")
        }
        [ThreatClass::InsiderMisuse] => format!("{who} acts unlike itself"),
        [ThreatClass::Signature] => {
            format!("{who}: {}", rule(threats).unwrap_or_else(|| "signature match".into()))
        }
        [ThreatClass::Anomaly] => format!("{who} behaves unusually"),
        [class] if class.is_on_host() => {
            let rule = rule(threats).map_or(String::new(), |rule| format!(" ({rule})"));
            format!("{who}: {list}{rule}")
        }
        _ => format!("{who}: {list}"),
    }
}

/// Returns a family's verb phrase, singular or plural, and the preposition before its object.
fn deed(family: Family, many: bool, threats: &[&Threat]) -> (String, &'static str) {
    let s = if many { "" } else { "s" };
    match family {
        Family::Reconnaissance => (format!("scan{s}"), " "),
        Family::Credentials => {
            let guess = if many { "guess" } else { "guesses" };
            let what = service(threats).map_or(String::new(), |s| format!("{s} "));
            (format!("{guess} {what}credentials"), " on ")
        }
        Family::Compromise => {
            let list: Vec<_> = classes(threats).into_iter().map(class_words).collect();
            let take = if many { "take" } else { "takes" };
            (format!("{take} part in {}", list.join(", ")), " with ")
        }
        Family::Misuse => {
            (format!("act{s} unlike {}", if many { "themselves" } else { "itself" }), " on ")
        }
        Family::Signature => {
            let name = rule(threats).map_or("a signature".into(), |r| format!("\"{r}\""));
            (format!("trigger{s} {name}"), " against ")
        }
        Family::Unusual => (format!("behave{s} unusually"), " towards "),
        Family::Intrusion => {
            let list: Vec<_> = classes(threats).into_iter().map(class_words).collect();
            (format!("show{s} signs of {}", list.join(", ")), " on ")
        }
    }
}

/// Formats the actors as a count such as `240 hosts`, or by name if there is only one.
fn crowd(actors: &[(&Entity, u64)]) -> String {
    match actors {
        [(one, _)] => one.to_string(),
        _ => {
            let kind = match actors.first().map(|a| a.0) {
                Some(e) if actors.iter().all(|a| a.0.kind() == e.kind()) => match e {
                    Entity::Host(_) => "host",
                    Entity::User(_) => "account",
                    Entity::Source(_) => "log",
                },
                _ => "entity",
            };
            let n = actors.len() as u64;
            if kind == "entity" { format!("{} entities", number(n)) } else { plural(n, kind) }
        }
    }
}

fn most_active(actors: &[(&Entity, u64)]) -> String {
    if actors.len() < 2 {
        return String::new();
    }
    let names: Vec<_> = actors.iter().take(TITLE_ACTORS).map(|a| a.0.to_string()).collect();
    format!(" (most active: {})", names.join(", "))
}

/// Returns a one-line title. `actors` are the group's entities, most active first.
pub(super) fn title(group: &Group<'_>, actors: &[(&Entity, u64)]) -> String {
    let ts = &group.threats;
    let many = actors.len() > 1;
    match &group.key {
        Key::Own(e) => own_title(e, ts),
        Key::Sweep(e) => {
            let n = super::hosts(ts.iter().copied()).keys().filter(|h| h.is_internal()).count();
            let list: Vec<_> = classes(ts).into_iter().map(class_words).collect();
            format!("{e} reaches {}: {}", plural(n as u64, "internal host"), list.join(", "))
        }
        Key::Attack(Family::Credentials, victim)
            if actors.iter().all(|a| matches!(a.0, Entity::User(_))) =>
        {
            let of = if many { crowd(actors) } else { format!("account {}", actors[0].0) };
            let on = victim.as_ref().map_or(String::new(), |v| format!(" on {v}"));
            format!("Credentials of {of} are guessed{on}{}", most_active(actors))
        }
        Key::Attack(family, victim) if actors.iter().any(|a| a.0.is_crowd()) => {
            let (verb, to) = deed(*family, true, ts);
            let whom = victim.as_ref().map_or(String::new(), |v: &Host| format!("{to}{v}"));
            let named: Vec<_> = actors.iter().filter(|a| !a.0.is_crowd()).copied().collect();
            format!("Many sources {verb}{whom}{}", most_active(&named))
        }
        Key::Attack(family, victim) => {
            let (verb, to) = deed(*family, many, ts);
            let whom = victim.as_ref().map_or(String::new(), |v: &Host| format!("{to}{v}"));
            format!("{} {verb}{whom}{}", crowd(actors), most_active(actors))
        }
    }
}

/// Returns the recommended response to a host-based tactic.
const fn on_host(tactic: ThreatClass) -> &'static str {
    match tactic {
        ThreatClass::InitialAccess | ThreatClass::Execution => {
            "Find out who started it and from which document, site or service; unless it is known, \
             isolate the host and look for the same program on others."
        }
        ThreatClass::Persistence => {
            "Ask who made this service, task, key or account; unless it was planned, remove it \
             after keeping a copy, and look for what it starts on other hosts."
        }
        ThreatClass::PrivilegeEscalation => {
            "Check whether it worked: look for new processes with higher rights after it. If so, \
             isolate the host, and patch the way that was used."
        }
        ThreatClass::DefenceEvasion => {
            "Switch on again what was switched off, and read other logs of that time: what was \
             hidden is what matters."
        }
        ThreatClass::CredentialTheft => {
            "Isolate the host and treat every account that was logged on there as known to the \
             attacker: reset them, the most powerful ones first."
        }
        ThreatClass::Discovery | ThreatClass::Collection => {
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
pub(super) fn advice(group: &Group<'_>, main: &Threat) -> String {
    let inside = match &group.key {
        Key::Own(e) => Some(e),
        _ => None,
    };
    match (main.class, inside) {
        (ThreatClass::Scan, None) if main.entity.crowd_target().is_some() => {
            "Check that the target still answers and exposes only what it should. The sources may \
             be forged, so rate-limit or filter upstream instead of blocking them one by one."
        }
        (ThreatClass::Scan, Some(_)) => {
            "Find the process that scans on this host; unless it is your own scanner, take the \
             host off the network and look for what came before."
        }
        (ThreatClass::Scan, None) => {
            "Check that the firewall closes what nobody needs to reach, and that no probed service \
             answered; then block the most active sources."
        }
        (ThreatClass::BruteForce, _) => {
            "Look for a successful logon from these sources after the failures; if there is one, \
             reset the account and isolate the host. Block the sources and allow keys only."
        }
        (ThreatClass::CommandAndControl, _) => {
            "Isolate the host, keep its memory and disk, and block the controller's address; then \
             search all logs for other hosts that talk to it."
        }
        (ThreatClass::DomainGeneration, _) => {
            "Isolate the host and find the process that asks for these names; sinkhole those that \
             resolved, and search the DNS logs for other hosts asking for them."
        }
        (ThreatClass::DnsTunnel, _) => {
            "Block the parent domain at the resolver, isolate the host, and estimate from the \
             query sizes how much has left."
        }
        (ThreatClass::Exfiltration, _) => {
            "Stop the transfer at the firewall, find out which data and which account it was, and \
             keep the flow records for the report."
        }
        (ThreatClass::LateralMovement, _) => {
            "Disable the account or isolate the host that reaches out, then check every host that \
             it logged on to for new services, tasks and keys."
        }
        (ThreatClass::InsiderMisuse, _) => {
            "Ask the account's owner whether it was them; if not, end its sessions, reset its \
             credentials and review what it read."
        }
        (ThreatClass::Signature, _) => {
            "Read the matched rule beside the raw record: if the traffic was let through, check \
             the target for what the rule describes; if it is expected, suppress the rule for this \
             pair."
        }
        (ThreatClass::Anomaly, Some(_)) => {
            "Compare what was seen with what is usual for the top features; if the host has a new \
             role, mark the findings benign, otherwise look at its processes and logons."
        }
        (ThreatClass::Anomaly, None) => {
            "Check whether the attacked host answered these contacts; if it did and nobody expects \
             them, block the sources and look at the host."
        }
        (tactic, _) => on_host(tactic),
    }
    .to_owned()
}
