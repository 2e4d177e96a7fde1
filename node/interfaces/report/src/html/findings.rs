//! The findings section, with the evidence for each finding: detector votes, feature contributions,
//! the raw record and model versions.

use super::Column::{Left, Right};
use super::incidents::{anchor, technique};
use super::{COMPACT_FINDINGS, FULL_FINDINGS, plots, table_head};
use crate::graphics::{badge, highest_tail};
use crate::model::RunReport;
use crate::words::{MAX_FEATURES, absence, abstention, describe_baseline, describe_observed};
use domain::findings::Indicators;
use domain::{
    Ballot, Contribution, Example, Finding, FindingId, RuleHit, Severity, Verdict, VerdictSource,
};
use formatting::{
    number, percent, plural, severity_key, span, time, truncate, visible, visible_record,
};
use maud::{Html, html};
use std::collections::BTreeSet;

/// Maximum characters shown of a raw record.
const MAX_RAW_CHARS: usize = 2_000;

/// Maximum indicators shown per finding.
const MAX_INDICATORS: usize = 8;

pub(super) fn section(report: &RunReport) -> Html {
    let ranked = report.ranked();
    let full = select_detailed(report, &ranked);
    let (shown, rest): (Vec<&Finding>, Vec<&Finding>) =
        ranked.into_iter().partition(|finding| full.contains(&finding.id));

    html! {
        section #findings aria-labelledby="findings-h" {
            h2 #findings-h { "Findings" }
            @if shown.is_empty() {
                p.empty { "None." }
            } @else {
                p.sub {
                    "Each finding covers one kind of attack by or on one entity in one hour. "
                    "Sorted by severity."
                }
                (controls(report))
                @for (index, item) in shown.iter().enumerate() {
                    (finding_details(report, item, index == 0))
                }
                p #no-match.empty hidden { "No matching findings." }
                @if !rest.is_empty() { (compact(&rest)) }
            }
        }
    }
}

/// Selects the findings to show in full: the most severe of each top incident, then others by rank.
fn select_detailed(report: &RunReport, ranked: &[&Finding]) -> BTreeSet<FindingId> {
    let mut full: BTreeSet<FindingId> = BTreeSet::new();
    for incident in report.incidents.iter().take(FULL_FINDINGS / 2) {
        let members: BTreeSet<FindingId> = incident.findings.iter().copied().collect();
        full.extend(
            ranked.iter().find(|finding| members.contains(&finding.id)).map(|finding| finding.id),
        );
    }

    for finding in ranked {
        if full.len() >= FULL_FINDINGS {
            break;
        }
        full.insert(finding.id);
    }
    full
}

fn controls(report: &RunReport) -> Html {
    html! {
        div.controls {
            label {
                span.sr { "Filter findings" }
                input #filter type="search" placeholder="Filter by host, class, rule…"
                    autocomplete="off";
            }

            div.chips role="group" aria-label="Severity" {
                @for severity in Severity::ALL.into_iter().rev() {
                    @let count = report
                        .findings
                        .iter()
                        .filter(|finding| finding.severity == severity)
                        .count() as u64;
                    @if count > 0 {
                        button type="button" data-severity=(severity_key(severity))
                            aria-pressed="true" class=(format!("chip {}", severity_key(severity)))
                        {
                            (severity.name()) " "
                            (number(count))
                        }
                    }
                }
            }

            button.plain #expand type="button" { "Expand all" }
        }
    }
}

fn finding_details(report: &RunReport, finding: &Finding, open: bool) -> Html {
    let key = severity_key(finding.severity);
    let examples = report.examples.get(finding.id);

    html! {
        details.finding id=(anchor(finding.id)) data-severity=(key) open[open] {
            summary {
                (badge(finding.severity))
                span.what { (finding.display_name()) }
                span.who { (visible(&finding.entity.to_string())) }
                span.count { (plural(finding.count, "event", "events")) }
                span.score {
                    @if finding.score > 0.0 { (format!("{:.2}", finding.score)) } @else { "rules" }
                }
            }

            div.body {
                (overview(finding))
                @for (index, example) in examples.iter().enumerate() {
                    (example_details(report, example, index, examples.len()))
                }
                @if examples.is_empty() { p.soft { "No example events stored." } }
                p.go {
                    @if !report.outputs.is_stateless {
                        code { (report.outputs.explain_command(&finding.id.to_string()[..12])) }
                    }
                    span.id { (finding.id) }
                }
            }
        }
    }
}

/// Renders the most frequent values with their counts. `overflow` counts the events whose values
/// the finding had no room to store.
fn indicators(label: &str, set: &Indicators) -> Html {
    let top = set.top();
    let more = top.len().saturating_sub(MAX_INDICATORS) as u64;

    html! {
        @if !top.is_empty() {
            dt { (label) }
            dd {
                @for (name, count) in top.into_iter().take(MAX_INDICATORS) {
                    span.pair { (visible(name)) " " span.n { (number(count)) } }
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

fn overview(finding: &Finding) -> Html {
    html! {
        dl.facts {
            dt { "Time" } dd { (span(finding.first_seen, finding.last_seen)) }
            @if let Some(id) = &finding.technique { dt { "Technique" } dd { (technique(id)) } }
            (indicators("Targets", &finding.targets))
            (indicators("Rules", &finding.rules))

            @if !finding.voters.is_empty() {
                dt { "Flagged by" }
                dd {
                    @for (detector, count) in &finding.voters {
                        span.pair {
                            (detector.name()) " " span.n { (percent(*count, finding.count)) }
                        }
                        " "
                    }
                }
            }

            @if !finding.missing.is_empty() {
                dt { "Missing" }
                dd {
                    @for (detector, count) in &finding.missing {
                        span.pair { (detector.name()) " " span.n { (number(*count)) } } " "
                    }
                }
            }
            (indicators("Labels", &finding.labels))
        }
    }
}

fn example_details(report: &RunReport, example: &Example, index: usize, total: usize) -> Html {
    let location = format!("{}, line {}", visible(&example.source), number(example.position.line));
    html! {
        div.example {
            h3 {
                @if total > 1 { "Example " (index + 1) ": " }
                (visible(&example.summary))
            }
            p.soft { (time(example.time)) " · " (example.class.name()) " · " (location) }
            // Only the first example is shown in full. The others show just their records.
            @if index == 0 {
                @if example.verdict.relevant_votes().next().is_some() { (votes(report, example)) }
                (rules(&example.verdict.rules))
                (contributions(example.relevant_contributions()))
            }
            pre.raw tabindex="0" aria-label="Raw record" {
                (visible_record(&truncate(&example.raw, MAX_RAW_CHARS)))
            }
            @if !example.context.is_empty() {
                p.soft {
                    "Context"
                    @for (name, value) in &example.context {
                        " · " code { (visible(name)) } " " (visible(value))
                    }
                }
            }

            p.versions {
                @if example.verdict.bundle == 0 {
                    "no models trained yet"
                } @else {
                    "bundle " code { (format!("{:016x}", example.verdict.bundle)) }
                }
                " · input hash " code { (format!("{:016x}", example.verdict.inputs)) }
                " · decided by " (decided_by(&example.verdict))
            }
        }
    }
}

/// Names the component that flagged the event. A rule can decide alone even when detectors voted.
fn decided_by(verdict: &Verdict) -> &'static str {
    let votes = verdict.votes.iter();
    let positive_votes =
        votes.filter(|vote| matches!(vote.ballot, Ballot::Voted { flagged: true, .. })).count();
    match verdict.source {
        VerdictSource::Rules => "rules",
        VerdictSource::Ml if positive_votes < 2 && !verdict.rules.is_empty() => {
            "rules (fewer than two detectors flagged it)"
        }
        VerdictSource::Ml => "detectors",
    }
}

fn votes(report: &RunReport, example: &Example) -> Html {
    if let Some(vote) = crate::words::pretrained_vote(&example.verdict) {
        return html! { p { (vote) } };
    }

    let threshold = report
        .bundle
        .as_ref()
        .and_then(|bundle| bundle.classes.get(&example.class))
        .map(|class| class.threshold);
    // The end of the bars' scale: the highest tail, but at least the threshold, or 3 without one.
    let top = highest_tail(&example.verdict.votes, threshold.unwrap_or(3.0));
    let unit = match example.class {
        // A window summarizes hours of one host or account, so its rarity counts days.
        domain::EventClass::Window => "days of a benign host or account",
        _ => "benign events",
    };

    html! {
        table.votes {
            caption { "Votes. Tail is how rare the score is: 3 means 1 in 1,000 " (unit) }
            (table_head(&[
                Left("Detector"),
                Right("Score"),
                Right("Tail"),
                Right("Threshold"),
                Left("Tail vs. threshold"),
                Left("Vote"),
            ]))
            tbody {
                @for vote in example.verdict.relevant_votes() {
                    tr {
                        th scope="row" { (vote.detector.name()) }
                        (ballot_cells(&vote.ballot, threshold, top))
                    }
                }
            }
        }
    }
}

/// Renders the cells of one vote. `top` is the largest tail score or threshold in the table.
fn ballot_cells(ballot: &Ballot, threshold: Option<f32>, top: f32) -> Html {
    let no_score = html! { td.r { "–" } td.r { "–" } td.r { "–" } td {} };

    match *ballot {
        Ballot::Voted { score, tail, flagged } => html! {
            td.r { (format!("{score:.3}")) }
            td.r { (format!("{tail:.2}")) }
            td.r { (threshold.map_or("–".to_owned(), |threshold| format!("{threshold:.2}"))) }
            td { (plots::tail(tail, threshold, top, flagged)) }
            td { @if flagged { strong.threat { "anomalous" } } @else { "benign" } }
        },
        Ballot::Abstained(reason) => html! { (no_score) td { "abstained: " (abstention(reason)) } },
        Ballot::Missing(reason) => html! {
            (no_score) td { strong.missing { "missing" } ": " (absence(reason)) }
        },
    }
}

fn rules(hits: &[RuleHit]) -> Html {
    html! {
        @if !hits.is_empty() {
            table.rules {
                caption { "Matched rules" }
                (table_head(&[Left("Rule"), Left("Level"), Left("Matched fields")]))

                tbody {
                    @for hit in hits {
                        tr {
                            th scope="row" {
                                (visible(&hit.title))
                                @if hit.correlation { span.soft { " (correlation)" } }
                            }
                            td { (badge(hit.severity)) }
                            td {
                                @for (name, value) in &hit.fields {
                                    span.pair {
                                        (visible(formatting::field_label(name))) " = "
                                        code { (visible(&truncate(value, 120))) }
                                    }
                                    " "
                                }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn contributions(all: &[Contribution]) -> Html {
    let max_share = all
        .iter()
        .map(|contribution| contribution.share)
        .fold(0.0_f32, f32::max)
        .max(f32::MIN_POSITIVE);
    html! {
        @if !all.is_empty() {
            table.reasons {
                caption { "Contributing features" }
                (table_head(&[
                    Left("Feature"),
                    Right("Share of score"),
                    Left(""),
                    Right("Observed"),
                    Left("Observed vs. baseline"),
                    Left("Baseline"),
                ]))

                tbody {
                    @for contribution in all.iter().take(MAX_FEATURES) {
                        tr {
                            th scope="row" { (visible(&contribution.feature)) }
                            td.r { (format!("{:.0}%", contribution.share * 100.0)) }
                            td { (plots::share(contribution.share / max_share)) }
                            td.r.observed { (describe_observed(contribution, 40)) }
                            td { (plots::baseline(contribution)) }
                            td.usual { (visible(&describe_baseline(contribution))) }
                        }
                    }
                }
            }
        }
    }
}

fn compact(rest: &[&Finding]) -> Html {
    let listed = rest.len().min(COMPACT_FINDINGS);
    html! {
        details.more-findings {
            summary { (plural(rest.len() as u64, "more finding", "more findings")) " (summary)" }
            @if listed < rest.len() {
                p.soft {
                    "The first " (number(listed as u64))
                    " are listed; all are in the findings output."
                }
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
                        @for finding in rest.iter().take(COMPACT_FINDINGS) {
                            (compact_row(finding))
                        }
                    }
                }
            }
        }
    }
}

/// Renders one row of the compact table. `data-n` is the number by which a cell is sorted.
fn compact_row(finding: &Finding) -> Html {
    html! {
        tr id=(anchor(finding.id)) data-severity=(severity_key(finding.severity)) {
            td data-n=(finding.severity.id()) { (finding.severity.name()) }
            td { (finding.display_name()) }
            td { (visible(&truncate(&finding.entity.to_string(), 64))) }
            td.r data-n=(finding.count) { (number(finding.count)) }
            td.r data-n=(format!("{:.3}", finding.score)) { (format!("{:.2}", finding.score)) }
            td data-n=(finding.first_seen.micros()) { (time(finding.first_seen)) }
            td { code { (&finding.id.to_string()[..12]) } }
        }
    }
}
