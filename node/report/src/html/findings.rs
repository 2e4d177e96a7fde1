//! The findings section, with the evidence for each finding: detector votes, feature contributions,
//! the raw record and model versions.

use super::Column::{Left, Right};
use super::incidents::{anchor, badge, technique};
use super::{COMPACT_FINDINGS, FULL_FINDINGS, plots, t, table_head};
use crate::model::RunReport;
use crate::words::{absence, abstention};
use domain::findings::Indicators;
use domain::{
    Ballot, Contribution, Example, Finding, FindingId, RuleHit, Severity, Verdict, VerdictSource,
};
use maud::{Markup, html};
use std::collections::BTreeSet;
use text::{number, percent, plural, severity_key, span, time, truncate, value, visible_record};

/// Maximum characters shown of a raw record.
const MAX_RAW_CHARS: usize = 2_000;

/// Maximum feature contributions shown per verdict. Later ones barely affect the score.
const MAX_CONTRIBUTIONS: usize = 8;

/// Maximum indicators shown per finding.
const MAX_INDICATORS: usize = 8;

pub(super) fn section(r: &RunReport) -> Markup {
    let ranked = r.ranked();
    let full = select_detailed(r, &ranked);
    let (shown, rest): (Vec<&Finding>, Vec<&Finding>) =
        ranked.into_iter().partition(|t| full.contains(&t.id));
    html! {
        section #findings aria-labelledby="findings-h" {
            h2 #findings-h { "Findings" }
            @if shown.is_empty() {
                p.empty { "None." }
            } @else {
                p.sub { "Each finding covers one kind of attack by or on one entity in one hour. "
                    "Sorted by severity." }
                (controls(r))
                @for (n, item) in shown.iter().enumerate() {
                    (finding(r, item, n == 0))
                }
                p #no-match.empty hidden { "No matching findings." }
                @if !rest.is_empty() { (compact(&rest)) }
            }
        }
    }
}

/// Selects the findings to show in full: the most severe of each top incident, then others by rank.
fn select_detailed(r: &RunReport, ranked: &[&Finding]) -> BTreeSet<FindingId> {
    let mut full: BTreeSet<FindingId> = BTreeSet::new();
    for incident in r.incidents.iter().take(FULL_FINDINGS / 2) {
        let members: BTreeSet<FindingId> = incident.findings.iter().copied().collect();
        full.extend(ranked.iter().find(|t| members.contains(&t.id)).map(|t| t.id));
    }
    for t in ranked {
        if full.len() >= FULL_FINDINGS {
            break;
        }
        full.insert(t.id);
    }
    full
}

fn controls(r: &RunReport) -> Markup {
    html! {
        div.controls {
            label { span.sr { "Filter findings" }
                input #filter type="search" placeholder="Filter by host, class, rule…"
                    autocomplete="off"; }
            div.chips role="group" aria-label="Severity" {
                @for s in Severity::ALL.into_iter().rev() {
                    @let n = r.findings.iter().filter(|t| t.severity == s).count() as u64;
                    @if n > 0 {
                        button type="button" data-severity=(severity_key(s)) aria-pressed="true"
                            class=(format!("chip {}", severity_key(s))) { (s.name()) " "
                                (number(n)) }
                    }
                }
            }
            button.plain #expand type="button" { "Expand all" }
        }
    }
}

fn finding(r: &RunReport, f: &Finding, open: bool) -> Markup {
    let key = severity_key(f.severity);
    let examples = r.examples.get(f.id);
    html! {
        details.finding id=(anchor(f.id)) data-severity=(key) open[open] {
            summary {
                (badge(f.severity))
                span.what { (f.name()) }
                span.who { (t(&f.entity.to_string())) }
                span.count { (plural(f.count, "event", "events")) }
                span.score { @if f.score > 0.0 { (format!("{:.2}", f.score)) } @else { "rules" } }
            }
            div.body {
                (overview(f))
                @for (n, e) in examples.iter().enumerate() { (example(r, e, n, examples.len())) }
                @if examples.is_empty() { p.soft { "No example events stored." } }
                p.go { code { "watchfire explain " (&f.id.to_string()[..12]) } span.id { (f.id) } }
            }
        }
    }
}

fn indicators(label: &str, set: &Indicators) -> Markup {
    let top = set.top();
    let more = top.len().saturating_sub(MAX_INDICATORS) as u64;
    html! {
        @if !top.is_empty() {
            dt { (label) }
            dd {
                @for (name, n) in top.into_iter().take(MAX_INDICATORS) {
                    span.pair { (t(name)) " " span.n { (number(n)) } }
                    " "
                }
                @if more > 0 {
                    span.soft { "and " (number(more)) " more" @if set.overflow > 0 { ", " } }
                }
                @if set.overflow > 0 {
                    span.soft { (plural(set.overflow, "event", "events")) " with unlisted values" }
                }
            }
        }
    }
}

fn overview(f: &Finding) -> Markup {
    html! {
        dl.facts {
            dt { "Time" } dd { (span(f.first_seen, f.last_seen)) }
            @if let Some(id) = &f.technique { dt { "Technique" } dd { (technique(id)) } }
            (indicators("Targets", &f.targets))
            (indicators("Rules", &f.rules))
            @if !f.voters.is_empty() {
                dt { "Flagged by" }
                dd {
                    @for (d, n) in &f.voters {
                        span.pair { (d.name()) " " span.n { (percent(*n, f.count)) } } " "
                    }
                }
            }
            @if !f.missing.is_empty() {
                dt { "Missing" }
                dd {
                    @for (d, n) in &f.missing {
                        span.pair { (d.name()) " " span.n { (number(*n)) } } " "
                    }
                }
            }
            (indicators("Ground truth", &f.labels))
        }
    }
}

fn example(r: &RunReport, e: &Example, n: usize, total: usize) -> Markup {
    let location = format!("{}, line {}", t(&e.source), number(e.position.line));
    html! {
        div.example {
            h3 {
                @if total > 1 { "Example " (n + 1) ": " }
                (t(&e.summary))
            }
            p.soft { (time(e.time)) " · " (e.class.name()) " · " (location) }
            // Only the first example is shown in full. The others show just their records.
            @if n == 0 {
                @if e.verdict.relevant_votes().next().is_some() { (votes(r, e)) }
                (rules(&e.verdict.rules))
                (contributions(e.relevant_contributions()))
            }
            pre.raw tabindex="0" aria-label="Raw record" { (visible_record(&truncate(&e.raw,
                MAX_RAW_CHARS))) }
            @if !e.context.is_empty() { p.soft { "Context"
                @for (name, value) in &e.context { " · " code { (t(name)) } " " (t(value)) }
            } }
            p.versions {
                @if e.verdict.bundle == 0 { "no models trained yet" } @else {
                    "bundle " code { (format!("{:016x}", e.verdict.bundle)) }
                }
                " · input hash " code { (format!("{:016x}", e.verdict.inputs)) }
                " · decided by " (decided_by(&e.verdict))
            }
        }
    }
}

/// Names the component that flagged the event. A rule can decide alone even when detectors voted.
fn decided_by(verdict: &Verdict) -> &'static str {
    let votes = verdict.votes.iter();
    let positive_votes =
        votes.filter(|v| matches!(v.ballot, Ballot::Voted { flagged: true, .. })).count();
    match verdict.source {
        VerdictSource::Rules => "rules",
        VerdictSource::Ml if positive_votes < 2 && !verdict.rules.is_empty() => {
            "rules (fewer than two detectors flagged it)"
        }
        VerdictSource::Ml => "detectors",
    }
}

fn votes(r: &RunReport, e: &Example) -> Markup {
    let threshold = r.bundle.as_ref().and_then(|b| b.classes.get(&e.class)).map(|c| c.threshold);
    let top = e.verdict.votes.iter().fold(threshold.unwrap_or(3.0), |top, v| match v.ballot {
        Ballot::Voted { tail, .. } if tail.is_finite() => top.max(tail),
        _ => top,
    });
    let unit = match e.class {
        domain::EventClass::Window => "days of a benign host or account",
        _ => "benign events",
    };
    html! {
        table.votes {
            caption { "Votes. Tail is how rare the score is: 3 means 1 in 1,000 " (unit) }
            (table_head(&[Left("Detector"), Right("Score"), Right("Tail"), Right("Threshold"),
                Left("Tail vs. threshold"), Left("Vote")]))
            tbody {
                @for v in e.verdict.relevant_votes() {
                    tr {
                        th scope="row" { (v.detector.name()) }
                        @match v.ballot {
                            Ballot::Voted { score, tail, flagged } => {
                                td.r { (format!("{score:.3}")) }
                                td.r { (format!("{tail:.2}")) }
                                td.r { (threshold.map_or("–".to_owned(), |x| format!("{x:.2}"))) }
                                td { (plots::tail(tail, threshold, top, flagged)) }
                                td { @if flagged { strong.threat { "anomalous" } }
                                    @else { "benign" } }
                            }
                            Ballot::Abstained(reason) => {
                                td.r { "–" } td.r { "–" } td.r { "–" } td {}
                                td { "abstained: " (abstention(reason)) }
                            }
                            Ballot::Missing(reason) => {
                                td.r { "–" } td.r { "–" } td.r { "–" } td {}
                                td { strong.missing { "missing" } ": " (absence(reason)) }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn rules(hits: &[RuleHit]) -> Markup {
    html! {
        @if !hits.is_empty() {
            table.rules {
                caption { "Matched rules" }
                (table_head(&[Left("Rule"), Left("Level"), Left("Matched fields")]))
                tbody {
                    @for h in hits {
                        tr {
                            th scope="row" { (t(&h.title))
                                @if h.correlation { span.soft { " (correlation)" } } }
                            td { (badge(h.severity)) }
                            td { @for (name, value) in &h.fields {
                                span.pair {
                                    (t(text::field_label(name))) " = "
                                    code { (t(&truncate(value, 120))) }
                                } " "
                            } }
                        }
                    }
                }
            }
        }
    }
}

fn contributions(all: &[Contribution]) -> Markup {
    let max_share = all.iter().map(|c| c.share).fold(0.0_f32, f32::max).max(f32::MIN_POSITIVE);
    html! {
        @if !all.is_empty() {
            table.reasons {
                caption { "Contributing features" }
                (table_head(&[Left("Feature"), Right("Share of score"), Left(""), Right("Observed"),
                    Left("Observed vs. baseline"), Left("Baseline")]))
                tbody {
                    @for c in all.iter().take(MAX_CONTRIBUTIONS) {
                        tr {
                            th scope="row" { (t(&c.feature)) }
                            td.r { (format!("{:.0}%", c.share * 100.0)) }
                            td { (plots::share(c.share / max_share)) }
                            td.r.observed { @match c.value {
                                Some(v) => (value(v)),
                                None => (t(&truncate(&c.observed, 40))),
                            } }
                            td { (plots::baseline(c)) }
                            td.usual { (t(&plots::describe_baseline(c))) }
                        }
                    }
                }
            }
        }
    }
}

fn compact(rest: &[&Finding]) -> Markup {
    let listed = rest.len().min(COMPACT_FINDINGS);
    html! {
        details.more-findings {
            summary { (plural(rest.len() as u64, "more finding", "more findings"))
                " (summary)" }
            @if listed < rest.len() {
                p.soft { "The first " (number(listed as u64))
                    " are listed; all are in the findings output." }
            }
            div.scroll {
                table #compact {
                    thead { tr {
                        th scope="col" aria-sort="none" { button type="button" { "Severity" } }
                        th scope="col" aria-sort="none" { button type="button" { "Class" } }
                        th scope="col" aria-sort="none" { button type="button" { "Entity" } }
                        th.r scope="col" aria-sort="none" { button type="button" { "Events" } }
                        th.r scope="col" aria-sort="none" { button type="button" { "Score" } }
                        th scope="col" aria-sort="none" { button type="button" { "First seen" } }
                        th scope="col" { "ID" }
                    } }
                    tbody {
                        @for f in rest.iter().take(COMPACT_FINDINGS) {
                            tr id=(anchor(f.id)) data-severity=(severity_key(f.severity)) {
                                td data-n=(f.severity.id()) { (f.severity.name()) }
                                td { (f.name()) }
                                td { (t(&truncate(&f.entity.to_string(), 64))) }
                                td.r data-n=(f.count) { (number(f.count)) }
                                td.r data-n=(format!("{:.3}", f.score)) { (format!("{:.2}",
                                    f.score)) }
                                td data-n=(f.first_seen.micros()) { (time(f.first_seen)) }
                                td { code { (&f.id.to_string()[..12]) } }
                            }
                        }
                    }
                }
            }
        }
    }
}
