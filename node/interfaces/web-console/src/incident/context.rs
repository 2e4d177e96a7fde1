//! What an incident involves: names, ATT&CK techniques, related incidents and its findings.
//!
//! The names come from each finding's filing.
//!
//! A `Case` is the incident as one page shows it, and its `opened` is the finding that the URL
//! names, if any. `Evidence` is a stored event of a finding. `visible` sanitizes text from logs.

use super::{Case, Evidence, Related, finding_url, panel, short_id, status_label, triage};
use crate::finding_cache::{NameKind, finding_names};
use crate::widgets::{
    classification_label, events, incident_url, pagination, severity_tag, short_time, time_tag,
    url_encode,
};
use admin::query::quote;
use cluster::replication::ReplicatedFinding;
use domain::context::Attribute;
use domain::technique;
use domain::terms::TermKind;
use features::first_seen::facts::FirstSeen;
use formatting::{duration, list, number, plural, time, truncate, visible};
use incidents::{IncidentId, IncidentRecord};
use maud::{Html, html};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::net::IpAddr;

/// The names of one kind that are shown. Twice as many are behind a disclosure.
const MAX_NAMES: usize = 8;

/// The findings whose names are listed, most severe first.
const MAX_NAMED_FINDINGS: usize = 200;

/// The first-seen facts that are listed per scope.
const MAX_FACTS: usize = 30;

const MAX_RELATED: usize = 8;

/// The incidents that are considered for each shared name, most severe first.
const MAX_CANDIDATES: usize = 50;

const FINDINGS_PER_PAGE: usize = 20;

fn search_link(field: &str, value: &str, label: &str) -> Html {
    html! {
        a href={ "/threats?q=" (url_encode(&quote(field, value))) } {
            (visible(&truncate(label, 80)))
        }
    }
}

fn events_url(kind: NameKind, name: &str) -> String {
    match kind {
        NameKind::Account => events::entity_url("account", name),
        NameKind::Host => events::entity_url("host", name),
        // A domain in a command is in no field of its own.
        NameKind::Domain => events::search_url(&format!("domain:{0} OR {0}", search::quote(name))),
        NameKind::File | NameKind::Process => events::search_url(&search::quote(name)),
    }
}

/// Renders the accounts, hosts, domains and files, those of the most severe findings first.
pub(super) fn involved(case: &Case<'_>) -> Html {
    let mut by_kind = BTreeMap::<NameKind, Vec<String>>::new();
    let mut seen = HashSet::new();
    for record in case.findings.iter().take(MAX_NAMED_FINDINGS) {
        for (kind, name) in finding_names(record, &case.snapshot.filings) {
            if seen.insert((kind, name.to_lowercase())) {
                by_kind.entry(kind).or_default().push(name);
            }
        }
    }

    let body = html! {
        dl.body.facts.names {
            @for (kind, names) in &by_kind { (name_facts(case, *kind, names)) }
            (context_facts(case))
        }
    };
    panel("involved", "Involved", "", &body)
}

/// Renders the names of one kind. Each links to its events, or else to its findings.
fn name_facts(case: &Case<'_>, kind: NameKind, names: &[String]) -> Html {
    let (title, field) = match kind {
        NameKind::Account => ("Accounts", "user"),
        // An empty field searches all names. `host:` would find only the subject of a finding, and
        // not its peers.
        NameKind::Host => ("Hosts", ""),
        NameKind::Domain => ("Domains", "domain"),
        NameKind::File => ("Files", "file"),
        NameKind::Process => ("Processes", "process"),
    };
    let links = |names: &[String]| {
        html! {
            @for name in names {
                @let is_address = kind == NameKind::Host && name.parse::<IpAddr>().is_ok();
                @if case.can_search {
                    a href=(events_url(kind, name)) {
                        (visible(&truncate(name, 80)))
                    }
                } @else {
                    (search_link(if is_address { "ip" } else { field }, name, name))
                }
                " "
            }
        }
    };

    let (first, rest) = names.split_at(names.len().min(MAX_NAMES));
    let more = &rest[..rest.len().min(2 * MAX_NAMES)];
    html! {
        dt { (title) }
        dd {
            (links(first))
            @if !rest.is_empty() {
                details {
                    summary.soft { (number(rest.len() as u64)) " more" }
                    (links(more)) @if more.len() < rest.len() { "…" }
                }
            }
        }
    }
}

/// Renders the values that the events showed for the first time, if there were any.
pub(super) fn first_seen(evidence: &[Evidence<'_>]) -> Option<Html> {
    let phrases = FirstSeen::of(evidence.iter().map(|event| event.example)).phrases(MAX_FACTS);
    let body = html! { div.body { @for phrase in &phrases { p { "New " (visible(phrase)) } } } };
    (!phrases.is_empty()).then(|| panel("first-seen", "First seen", "", &body))
}

/// Renders the values that context tables gave the hosts and accounts.
fn context_facts(case: &Case<'_>) -> Html {
    // One title for each of `Attribute::SEARCHABLE`, in its order.
    let titles = ["Assets", "Networks", "Owners", "Zones", "Criticality", "Countries", "ASNs"];
    let findings = case.findings.iter().take(MAX_NAMED_FINDINGS);
    let filings: Vec<_> =
        findings.filter_map(|finding| case.snapshot.filings.get(&finding.id)).collect();

    html! {
        @for (searchable, title) in Attribute::SEARCHABLE.into_iter().zip(titles) {
            @let field = searchable.key;
            @let kind = searchable.kind;
            @let all: BTreeSet<&str> =
                filings.iter().flat_map(|filing| filing.terms.of(kind)).collect();
            @if !all.is_empty() {
                dt { (title) }
                dd {
                    @for value in all.iter().take(MAX_NAMES) {
                        (search_link(field, value, value)) " "
                    }
                    @if all.len() > MAX_NAMES { span.soft { (all.len() - MAX_NAMES) " more" } }
                }
            }
        }
    }
}

/// Renders the ATT&CK techniques by tactic.
pub(super) fn techniques(case: &Case<'_>, evidence: &[Evidence<'_>]) -> Html {
    let hits = evidence.iter().flat_map(|event| &event.example.verdict.rules);
    let own = case.findings.iter().flat_map(|finding| &finding.technique);
    let filings = case.findings.iter().filter_map(|finding| case.snapshot.filings.get(&finding.id));
    let mut ids: BTreeSet<&str> =
        filings.flat_map(|filing| filing.terms.of(TermKind::Technique)).collect();
    ids.extend(hits.flat_map(|hit| &hit.technique).chain(own).map(|id| id.as_str()));

    let mut by_tactic = BTreeMap::<usize, Vec<&str>>::new();
    for id in ids {
        by_tactic.entry(technique::tactic(id)).or_default().push(id);
    }

    let body = html! {
        @if by_tactic.is_empty() {
            p.none { "No rule or finding names a technique." }
        } @else {
            dl.body.tactics {
                @for (tactic, ids) in &by_tactic {
                    dt { (technique::TACTICS[*tactic].name) }
                    @for id in ids { dd { (search_link("technique", id, &technique::label(id))) } }
                }
            }
        }
    };
    panel("techniques", "MITRE ATT&CK", "", &body)
}

/// Another incident, with the names that it shares with this one.
struct Overlap<'a> {
    other: &'a IncidentRecord,
    names: Vec<String>,
    /// The number of incidents that involve the rarest of these names.
    frequency: usize,
}

/// Returns the previous incident, and then those that share a name with this one: the open ones
/// first, then by severity, then by the rarity of the name.
pub(super) fn related_incidents<'a>(case: &Case<'a>) -> Vec<Related<'a>> {
    let snapshot = case.snapshot;
    let own = case.incident;

    let mut shared = BTreeMap::<IncidentId, Overlap<'_>>::new();
    for name in snapshot.names(own) {
        let all = snapshot.incidents_naming(&name);
        let frequency = all.len();
        for other in all.take(MAX_CANDIDATES).filter(|other| other.id != own.id) {
            let overlap =
                shared.entry(other.id).or_insert(Overlap { other, names: Vec::new(), frequency });
            overlap.frequency = overlap.frequency.min(frequency);
            overlap.names.push(name.clone());
        }
    }

    let mut related = Vec::new();
    if let Some(other) = own.previous.and_then(|id| snapshot.records.resolve(id)) {
        shared.remove(&other.id);
        related.push(Related { other, connection: "Previous incident".to_owned() });
    }

    let mut overlaps: Vec<_> = shared.into_values().collect();
    overlaps.sort_by_key(|Overlap { other, frequency, .. }| {
        (other.is_closed(), Reverse(other.summary.severity), *frequency)
    });
    overlaps.truncate(MAX_RELATED - related.len());
    for Overlap { other, mut names, .. } in overlaps {
        names.truncate(3);
        let connection = format!("Also involves {}", visible(&list(&names)));
        related.push(Related { other, connection });
    }
    related
}

pub(super) fn related(case: &Case<'_>, all: &[Related<'_>]) -> Html {
    let body = html! {
        @if all.is_empty() { p.none { "No other incident involves these accounts or hosts." } }
        ul.others {
            @for Related { other, connection } in all {
                li {
                    a href=(incident_url(&other.summary)) { (visible(&other.summary.title)) }
                    p {
                        (severity_tag(other.summary.severity)) " · " (status_label(other)) " · "
                        (time_tag(other.summary.first_seen, case.now)) br; (connection)
                    }
                }
            }
        }
    };
    panel("related", "Related incidents", "", &body)
}

/// Renders the times of the incident's handling, and its aliases.
pub(super) fn details(case: &Case<'_>) -> Html {
    let incident = case.incident;
    let times = [
        ("Acknowledged", incident.acknowledged_at),
        ("Contained", incident.contained_at),
        ("Closed", incident.closed_at),
    ];

    let body = html! {
        dl.body.facts {
            dt { "Opened" } dd { (time(incident.opened_at)) }
            @for (title, at) in times {
                dt { (title) }
                dd {
                    @if let Some(at) = at {
                        (time(at))
                        span.soft { " after " (duration(at.since(incident.opened_at).max(0.0))) }
                    } @else {
                        span.soft { "not yet" }
                    }
                }
            }
            @if !incident.aliases.is_empty() {
                dt { "Aliases" }
                @for alias in &incident.aliases { dd.alias { (triage::alias(case, *alias)) } }
            }
        }
    };
    panel("details", "Details", "", &body)
}

/// Lists the incident's findings. A finding's own page lists only those of its entity and class.
pub(super) fn findings(case: &Case<'_>) -> Html {
    let all = if case.opened.is_some() { &case.selected } else { &case.findings };
    let from = case.request.param("from").parse().unwrap_or(0).min(all.len());
    let closed: HashSet<_> = case.incident.closed_findings.iter().collect();
    let total = case.incident.findings().count();

    let body = html! {
        div.scroll { table.cards {
            thead { tr {
                @for title in ["Severity", "Finding", "Entity", "Events", "First seen", "Status"] {
                    th.r[title == "Events"] scope="col" { (title) }
                }
            } }
            tbody {
                @for record in all.iter().skip(from).take(FINDINGS_PER_PAGE) {
                    @let is_closed = case.incident.is_closed() || closed.contains(&record.id);
                    (finding_row(case, record, is_closed))
                }
            }
        } }
        (pagination(&case.url(), from, FINDINGS_PER_PAGE, all.len()))
    };

    let count = plural(total as u64, "finding", "findings");
    let part =
        if all.len() < total { format!("{} of ", number(all.len() as u64)) } else { "".into() };
    panel("findings", "Findings", &(part + &count), &body)
}

fn finding_row(case: &Case<'_>, record: &ReplicatedFinding, is_closed: bool) -> Html {
    html! {
        tr {
            td.c-sev { (severity_tag(record.effective_severity())) }
            th.c-what scope="row" {
                a.name href=(finding_url(record.id)) { (record.display_name()) } " "
                span.soft.mono { (short_id(record.id)) }
            }

            td.c-who.mono {
                (visible(&record.entity.to_string()))
                @if case.can_search {
                    @let url = events::surroundings_url(
                        &record.entity,
                        record.first_seen,
                        record.last_seen,
                    );
                    " " a.around href=(url) { "Events around this" }
                }
            }

            td.c-n.r { (number(record.verdicts())) }
            td.c-last.num.soft { (short_time(record.first_seen, case.now)) }
            td.c-own {
                (if is_closed { "Closed" } else { "Open" })
                @if let Some(label) = admin::label_of(record) {
                    " · " (classification_label(label))
                }
            }
        }
    }
}
