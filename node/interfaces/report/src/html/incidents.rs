//! Incident cards: attackers, targets, time range, volume and the recommended action.
//!
//! The cards are part of a run's static HTML report. `visible` escapes control characters in text
//! from logs. The picture of the attack is drawn from a finding's *outline*, the list of its
//! distinct steps.

use crate::attack_picture::attack_picture;
use crate::graphics::badge;
use crate::model::{RunReport, RunState, rank};
use crate::story::{MAX_PAGE_LINES, answers_html, incompleteness, story_html};
use domain::targets::target_call;
use domain::{Finding, FindingId, Incident, Text};
use features::first_seen::facts::FirstSeen;
use formatting::{duration, number, plural, severity_key, time, visible};
use maud::{Html, html};
use std::cmp::Reverse;
use std::collections::BTreeMap;

/// The most values that are listed in one "First seen" line.
const MAX_FACTS: usize = 30;

/// Maximum attackers, and maximum targets, named on a card. The rest are counted.
const MAX_NAMED: usize = 6;

/// Maximum links to findings on a card.
const MAX_LINKS: usize = 3;

/// Maximum number of incidents that get a card of about 3 kB. The rest get one line each.
const MAX_CARDS: usize = 200;

/// Renders a technique as a link to MITRE ATT&CK. The page itself makes no request.
pub(super) fn technique(id: &str) -> Html {
    // Only a harmless ID goes into a URL. The page of `T1110.001` is at `T1110/001`.
    let plain = id.len() <= 16 && id.chars().all(|c| c.is_ascii_alphanumeric() || c == '.');
    let path = id.replacen('.', "/", 1);
    html! {
        @if plain {
            a.technique href=(format!("https://attack.mitre.org/techniques/{path}/"))
                rel="noreferrer noopener" title="MITRE ATT&CK"
            {
                (domain::technique::label(id))
            }
        } @else {
            span.technique { (visible(id)) }
        }
    }
}

/// Returns the fragment identifier of a finding on this page.
pub(super) fn anchor(id: FindingId) -> String {
    format!("f-{}", &id.to_string()[..12])
}

pub(super) fn section(report: &RunReport) -> Html {
    let findings: BTreeMap<FindingId, &Finding> =
        report.findings.iter().map(|finding| (finding.id, finding)).collect();

    html! {
        section #incidents aria-labelledby="incidents-h" {
            h2 #incidents-h { "Incidents" }
            @if report.incidents.is_empty() {
                p.empty { (empty_message(report)) }
            }
            @for incident in report.incidents.iter().take(MAX_CARDS) {
                (card(report, incident, &findings))
            }

            @if let Some(rest) = report.incidents.get(MAX_CARDS..).filter(|rest| !rest.is_empty()) {
                details.more-findings {
                    summary { (plural(rest.len() as u64, "more incident", "more incidents")) }
                    ul {
                        @for incident in rest {
                            li id=(visible(&incident.id)) {
                                (badge(incident.severity)) " "
                                @match incident.findings.first() {
                                    Some(id) => {
                                        a href=(format!("#{}", anchor(*id))) {
                                            (visible(&incident.title))
                                        }
                                    }
                                    None => { (visible(&incident.title)) }
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn empty_message(report: &RunReport) -> &'static str {
    match report.state {
        RunState::Ready => "None. No event was flagged by the models or by a rule.",
        RunState::Learning { .. } => {
            "None so far. No rule matched, and the models are still learning."
        }
    }
}

/// Returns the incident's targets, most frequent first, and the number of sightings of targets that
/// were not retained.
fn targets(
    incident: &Incident,
    findings: &BTreeMap<FindingId, &Finding>,
) -> (Vec<(Text, u64)>, u64) {
    let mut counts: BTreeMap<&Text, u64> = BTreeMap::new();
    let mut omitted = 0;
    for finding in incident.findings.iter().filter_map(|id| findings.get(id)) {
        for (target, count) in &finding.targets.counts {
            *counts.entry(target).or_default() += count;
        }
        omitted += finding.targets.overflow;
    }

    let mut all: Vec<(Text, u64)> =
        counts.into_iter().map(|(target, count)| (target.clone(), count)).collect();
    // The sort is stable, so equally frequent targets stay in the order of their names.
    all.sort_by_key(|(_, count)| Reverse(*count));
    (all, omitted)
}

/// Lists the first few names with their counts. `total` also counts names that `items` lacks.
fn name_list(items: &[(Text, u64)], total: u64) -> Html {
    let shown = items.len().min(MAX_NAMED);
    html! {
        ul.named {
            @for (name, count) in &items[..shown] {
                li { code { (visible(name)) } " " span.n { (number(*count)) } }
            }
            @if total > shown as u64 {
                li.soft { "and " (number(total - shown as u64)) " more" }
            }
        }
    }
}

/// Renders the columns of a card: who attacked what, when and how often.
fn fact_columns(incident: &Incident, findings: &BTreeMap<FindingId, &Finding>) -> Html {
    let (targets, omitted) = targets(incident, findings);
    // For calls to an API, the targets are the operations that were called.
    let has_calls = targets.iter().any(|(target, _)| target_call(target).is_some());
    let length = incident.last_seen.since(incident.first_seen);

    html! {
        div.cols {
            div { h4 { "Entities" } (name_list(&incident.actors, incident.actor_count)) }

            div {
                h4 { (if has_calls { "Operations" } else { "Targets" }) }
                @if targets.is_empty() {
                    p.soft { "none" }
                } @else {
                    (name_list(&targets, targets.len() as u64))
                }
                @if omitted > 0 {
                    p.soft { (plural(omitted, "event", "events")) " with targets not listed" }
                }
            }

            div {
                h4 { "Time" }
                p.n.ink { (time(incident.first_seen)) }
                @if incident.last_seen > incident.first_seen {
                    p.n.ink { (time(incident.last_seen)) }
                }
                @if length >= 1.0 { p.soft { "over " (duration(length)) } }
            }

            div {
                h4 { "Volume" }
                p {
                    (plural(incident.count, "matching event", "matching events")) ", "
                    (plural(incident.findings.len() as u64, "finding", "findings"))
                }
                @if incident.score > 0.0 {
                    p.soft { "max score " (format!("{:.1}", incident.score)) }
                } @else {
                    p.soft { "decided by rules" }
                }
            }
        }
    }
}

fn card(report: &RunReport, incident: &Incident, findings: &BTreeMap<FindingId, &Finding>) -> Html {
    let mut ranked: Vec<&Finding> =
        incident.findings.iter().filter_map(|id| findings.get(id).copied()).collect();
    rank(&mut ranked);
    let evidence = report.evidence(incident);
    let examples = &evidence.examples;

    html! {
        article class=(format!("incident {}", severity_key(incident.severity)))
            id=(visible(&incident.id))
        {
            div.head {
                (badge(incident.severity))
                h3 { (visible(&incident.title)) }
            }
            @for (role, parties) in domain::party::by_role(&incident.parties) {
                p { b { (role.heading()) ": " } (formatting::party_names(parties)) }
            }
            // A static report has no pages for hosts, accounts and events, so nothing gets a link.
            @if let Some(story) = evidence.story(MAX_PAGE_LINES) {
                (answers_html(&evidence.answers(), &|_| None))
                (story_html(&story, &|_| None))
            } @else {
                (attack_picture(&evidence.steps, &incident.parties, &|_| None))
                p.advice { strong { "Recommended actions" } }
                ol.advice { @for step in incident.steps() { li { (step) } } }
            }
            @if let Some(warning) = incompleteness(evidence.gaps()) { p.soft { (warning) } }
            @for reason in &incident.escalations { p { (visible(reason)) } }
            @for phrase in FirstSeen::of(examples.iter()).phrases(MAX_FACTS) {
                p { "First seen " (visible(&phrase)) }
            }
            (fact_columns(incident, findings))

            p.foot {
                @for id in &incident.techniques { (technique(id)) " " }
                @for finding in ranked.iter().take(MAX_LINKS) {
                    a.finding-link href=(format!("#{}", anchor(finding.id))) {
                        // A finding covers one hour, so the time distinguishes findings of the same
                        // class and host.
                        (visible(&finding.headline())) ", "
                        (time(finding.first_seen))
                    }
                    " "
                }
                span.id { (visible(&incident.id)) }
            }
        }
    }
}
