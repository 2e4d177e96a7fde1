//! Incident cards: attackers, targets, time range, volume and the recommended action.

use super::t;
use crate::attack_picture::attack_picture;
use crate::model::{RunReport, RunState, rank};
use crate::timeline::{self, TimelineStep};
use detection::features::first_seen::facts::FirstSeen;
use detection::incidents::target_call;
use domain::{Finding, FindingId, Incident, Severity, Text};
use maud::{Markup, html};
use std::collections::BTreeMap;
use text::{duration, number, plural, severity_key, time};

/// The first-seen facts that are listed per scope.
const MAX_FACTS: usize = 30;

/// Maximum attackers, and maximum targets, named on a card. The rest are counted.
const MAX_NAMED: usize = 6;

/// Maximum links to findings on a card.
const MAX_LINKS: usize = 3;

/// Maximum number of incidents that get a card of about 3 kB. The rest get one line each.
const MAX_CARDS: usize = 200;

pub(super) fn badge(s: Severity) -> Markup {
    html! { span class=(format!("badge {}", severity_key(s))) { (s.name()) } }
}

/// Renders a technique as a link to MITRE ATT&CK. The page itself makes no request.
pub(super) fn technique(id: &str) -> Markup {
    let plain = id.len() <= 16 && id.chars().all(|c| c.is_ascii_alphanumeric() || c == '.');
    let path = id.replacen('.', "/", 1);
    html! {
        @if plain {
            a.technique href=(format!("https://attack.mitre.org/techniques/{path}/"))
                rel="noreferrer noopener" title="MITRE ATT&CK" { (domain::technique::label(id)) }
        } @else {
            span.technique { (t(id)) }
        }
    }
}

/// Returns the fragment identifier of a finding on this page.
pub(super) fn anchor(id: FindingId) -> String {
    format!("f-{}", &id.to_string()[..12])
}

pub(super) fn section(r: &RunReport) -> Markup {
    let findings: BTreeMap<FindingId, &Finding> = r.findings.iter().map(|t| (t.id, t)).collect();
    html! {
        section #incidents aria-labelledby="incidents-h" {
            h2 #incidents-h { "Incidents" }
            @if r.incidents.is_empty() {
                p.empty { (empty_message(r)) }
            }
            @for i in r.incidents.iter().take(MAX_CARDS) { (card(r, i, &findings)) }
            @if let Some(rest) = r.incidents.get(MAX_CARDS..).filter(|rest| !rest.is_empty()) {
                details.more-findings {
                    summary { (plural(rest.len() as u64, "more incident", "more incidents")) }
                    ul { @for i in rest { li id=(t(&i.id)) {
                        (badge(i.severity)) " "
                        @match i.findings.first() {
                            Some(id) => { a href=(format!("#{}", anchor(*id))) { (t(&i.title)) } }
                            None => { (t(&i.title)) }
                        }
                    } } }
                }
            }
        }
    }
}

fn empty_message(r: &RunReport) -> &'static str {
    match r.state {
        RunState::Ready => "None. No event was flagged by the models or by a rule.",
        RunState::Learning { .. } => {
            "None so far. No rule matched, and the models are still learning."
        }
    }
}

/// Returns the incident's targets, most frequent first, and the number of sightings of targets that
/// were not retained.
fn targets(i: &Incident, findings: &BTreeMap<FindingId, &Finding>) -> (Vec<(Text, u64)>, u64) {
    let mut counts: BTreeMap<&Text, u64> = BTreeMap::new();
    let mut omitted = 0;
    for t in i.findings.iter().filter_map(|id| findings.get(id)) {
        for (target, n) in &t.targets.counts {
            *counts.entry(target).or_default() += n;
        }
        omitted += t.targets.overflow;
    }
    let mut all: Vec<(Text, u64)> = counts.into_iter().map(|(k, n)| (k.clone(), n)).collect();
    all.sort_by(|a, b| b.1.cmp(&a.1).then_with(|| a.0.cmp(&b.0)));
    (all, omitted)
}

fn name_list(items: &[(Text, u64)], total: u64) -> Markup {
    let shown = items.len().min(MAX_NAMED);
    html! {
        ul.named {
            @for (name, n) in &items[..shown] {
                li { code { (t(name)) } " " span.n { (number(*n)) } }
            }
            @if total > shown as u64 {
                li.soft { "and " (number(total - shown as u64)) " more" }
            }
        }
    }
}

/// Renders the incident's steps in chronological order.
fn steps(timeline: &[TimelineStep<'_>]) -> Markup {
    html! {
        @if !timeline.is_empty() {
            details.story open {
                summary { "Timeline: " (plural(timeline.len() as u64, "step", "steps")) }
                ol {
                    @for step in timeline {
                        li {
                            span.n { (time(step.time)) } " "
                            @if let Some(rule) = step.rule { strong { (t(rule)) } " " }
                            code { (t(step.summary)) }
                        }
                    }
                }
            }
        }
    }
}

fn card(r: &RunReport, i: &Incident, findings: &BTreeMap<FindingId, &Finding>) -> Markup {
    let (targets, omitted) = targets(i, findings);
    let length = i.last_seen.since(i.first_seen);
    let mut ranked: Vec<&Finding> =
        i.findings.iter().filter_map(|id| findings.get(id).copied()).collect();
    rank(&mut ranked);
    let examples = r.examples.get_all(&i.findings);
    let outlines = i.findings.iter().filter_map(|id| r.outlines.get(id));
    let has_calls = targets.iter().any(|(target, _)| target_call(target).is_some());
    html! {
        article class=(format!("incident {}", severity_key(i.severity))) id=(t(&i.id)) {
            div.head {
                (badge(i.severity))
                h3 { (t(&i.title)) }
            }
            (attack_picture(outlines.flat_map(|outline| &outline.steps), &|_| None))
            (steps(&timeline::steps(examples.iter())))
            @for reason in &i.escalations { p { (t(reason)) } }
            @for phrase in FirstSeen::of(examples.iter()).phrases(MAX_FACTS) {
                p { "First seen " (t(&phrase)) }
            }
            p.advice { strong { "Recommended actions" } }
            ol.advice { @for step in i.steps() { li { (step) } } }
            div.cols {
                div { h4 { "Entities" } (name_list(&i.actors, i.actor_count)) }
                div {
                    h4 { (if has_calls { "Operations" } else { "Targets" }) }
                    @if targets.is_empty() { p.soft { "none" } }
                    @else { (name_list(&targets, targets.len() as u64)) }
                    @if omitted > 0 {
                        p.soft { (plural(omitted, "event", "events")) " with targets not listed" }
                    }
                }
                div {
                    h4 { "Time" }
                    p.n.ink { (time(i.first_seen)) }
                    @if i.last_seen > i.first_seen { p.n.ink { (time(i.last_seen)) } }
                    @if length >= 1.0 { p.soft { "over " (duration(length)) } }
                }
                div {
                    h4 { "Volume" }
                    p { (plural(i.count, "matching event", "matching events")) ", "
                        (plural(i.findings.len() as u64, "finding", "findings")) }
                    @if i.score > 0.0 { p.soft { "max score " (format!("{:.1}", i.score)) } }
                    @else { p.soft { "decided by rules" } }
                }
            }
            p.foot {
                @for id in &i.techniques { (technique(id)) " " }
                @for f in ranked.iter().take(MAX_LINKS) {
                    a.finding-link href=(format!("#{}", anchor(f.id))) {
                        // A finding covers one hour, so the time distinguishes findings of the same
                        // class and host.
                        (f.name()) " by " (t(&f.entity.to_string())) ", "
                        (time(f.first_seen))
                    }
                    " "
                }
                span.id { (t(&i.id)) }
            }
        }
    }
}
