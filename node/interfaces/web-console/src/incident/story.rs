//! The attack and its evidence: the most severe event, the stages, the rules and the raw records.
//!
//! The evidence consists of *examples*: the few events that are stored with each finding. A *stage*
//! is all findings of one class, and a *signature* the rule of another product's IDS alert.
//! `case.opened` is the finding that the URL names, if any.

use super::loading::Loaded;
use super::picture::{missing_nodes, searches};
use super::{Case, Evidence, finding_url, panel};
use crate::evidence::{self, rule_link};
use crate::widgets::events;
use crate::widgets::{error_state, severity_tag, time_tag};
use admin::incident_timeline::AttackSteps;
use admin::{record_fields, record_signature};
use cluster::replication::ReplicatedFinding;
use coordination::roles::{Permission, Resource};
use domain::evidence::matched_rules;
use domain::terms::TermKind;
use domain::{Example, FindingClass, Severity, Timestamp, technique};
use formatting::{
    duration, list, number, plural, severity_key, time, truncate, visible, visible_record,
};
use incidents::story::Story;
use maud::{Markup, html};
use pipeline::explanation::ExplainedVerdict;
use report::story::{MAX_PAGE_LINES, story_html};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashSet};

const MAX_TIMELINE_STEPS: usize = 24;
const MAX_RAW_RECORDS: usize = 6;

/// The rules, signatures or entities that a stage of the attack names.
const MAX_NAMES: usize = 3;

/// The number of characters shown of an event's summary.
const MAX_SUMMARY_CHARS: usize = 240;

/// With fewer events, the average interval says nothing.
const MIN_EVENTS_FOR_INTERVAL: u64 = 10;

fn rule_severity(example: &Example) -> Option<Severity> {
    example.verdict.rules.iter().map(|rule| rule.severity).max()
}

/// Orders the evidence from the most severe, after that of the finding that the URL names.
pub(super) fn sort(all: &mut [Evidence<'_>], opened: Option<&ReplicatedFinding>) {
    all.sort_by_cached_key(|Evidence { finding, example }| {
        let is_opened = opened.is_some_and(|opened| opened.id == finding.id);
        // Floats cannot be sort keys. Scores are never negative, so their bits have the same order.
        let severity = example.verdict.severity;
        let score = example.verdict.score.to_bits();
        (Reverse((is_opened, severity, rule_severity(example), score)), example.time)
    });
}

/// Describes how many events there were, such as "293 events over 4 h, about every 50 s".
fn volume(findings: &[&ReplicatedFinding]) -> String {
    let count: u64 = findings.iter().map(|finding| finding.verdicts()).sum();
    let first = findings.iter().map(|finding| finding.first_seen).min().unwrap_or_default();
    let length = findings.iter().map(|finding| finding.last_seen.since(first)).fold(0.0, f64::max);
    let events = plural(count, "event", "events");
    let interval = length / (count.max(2) - 1) as f64;

    // The interval is stated only for command and control, where malware calls home regularly.
    let is_beacon = findings.iter().all(|finding| finding.class == FindingClass::CommandAndControl);
    if is_beacon && count >= MIN_EVENTS_FOR_INTERVAL && interval >= 1.0 {
        format!("{events} over {}, about every {}", duration(length), duration(interval.round()))
    } else if length >= 1.0 {
        format!("{events} over {}", duration(length))
    } else {
        events
    }
}

/// Renders the most severe event, and why it was reported.
pub(super) fn explanation(
    case: &Case<'_>,
    lead: Option<&Evidence<'_>>,
    explained: Option<&Vec<ExplainedVerdict>>,
    problems: &BTreeSet<String>,
) -> Markup {
    let title =
        if case.opened.is_some() { "Evidence of this finding" } else { "Most severe evidence" };
    let problems = problems.iter().cloned().collect::<Vec<_>>().join(" ");
    let Some(&Evidence { finding, example }) = lead else {
        let gone = html! {
            p.none {
                "The example events are no longer stored. The findings still list their rules."
            }
        };
        let body = if problems.is_empty() { gone } else { error_state(Some(&problems)) };
        return panel("why", title, "", &body);
    };

    let verdict = &example.verdict;
    let contributions = example.relevant_contributions();
    // The findings of the same entity and class, one per hour, give the volume of the activity.
    let mut row = case.findings.clone();
    row.retain(|other| other.class == finding.class && other.entity == finding.entity);
    let explained = explained.into_iter().flatten().find(|explained| explained.example == *example);
    let models = html! {
        @if verdict.relevant_votes().next().is_some() {
            h3 { "Detector votes" } (evidence::votes(example))
        }
        (evidence::features(contributions))
        @if let Some(explained) = explained { (evidence::model_details(explained)) }
    };

    let body = html! {
        div.body.lead {
            p.what.mono { (visible(&example.summary)) }

            p.note {
                (time(example.time)) " · " (finding.display_name()) ", "
                (visible(&finding.entity.to_string()))
                @if !row.is_empty() { ": " (volume(&row)) }
                @if case.can_search {
                    @let url =
                        events::surroundings_url(&finding.entity, example.time, example.time);
                    " · " a #around href=(url) { "Events around this" }
                }
            }

            @if let Some(signature) = record_signature(&record_fields(example)) {
                p.reason {
                    (visible(signature.name)) " " span.tag { "SID " (visible(signature.id)) }
                }
            }
            @if verdict.rules.is_empty() {
                @if let Some(reason) = evidence::main_reason(contributions) { (reason) }
                (models)
            } @else {
                (evidence::rules(&verdict.rules, case.has_rule_pages))
                @if !models.0.is_empty() { details.deeper { summary { "Model scores" } (models) } }
            }
            @if !problems.is_empty() { p.note.warn { "Evidence may be missing. " (problems) } }
        }
    };
    panel("why", title, &decision_summary(example), &body)
}

fn decision_summary(example: &Example) -> String {
    let votes = example.verdict.votes.iter().filter(|vote| vote.ballot.is_flagged()).count();
    let rules = plural(example.verdict.rules.len() as u64, "rule", "rules");
    match (votes, example.verdict.rules.is_empty()) {
        (_, true) => format!("flagged by {votes} of 3 detectors"),
        // The models report an event only with two votes, so a single one is not mentioned.
        (0 | 1, false) => format!("{rules} matched"),
        (_, false) => format!("flagged by {votes} of 3 detectors, {rules} matched"),
    }
}

/// Renders the story of a confirmed intrusion, which takes the place of the picture, the stages,
/// the rules and the timeline.
pub(super) fn intrusion(case: &Case<'_>, loaded: &Loaded<AttackSteps>) -> Option<Markup> {
    let AttackSteps { steps, missing } = loaded.as_deref().ok()?;
    let story = Story::new(steps, MAX_PAGE_LINES)?;
    let link = |value: &str| case.can_search.then(|| events::search_url(&search::quote(value)));
    let body = html! {
        div.body { (story_html(&story, &link)) (missing_nodes(missing)) }
        @if case.can_search { (searches(case, steps)) }
        (export_links(case))
    };
    Some(panel("story", "What happened", "", &body))
}

/// Lists the first few distinct names, and counts the others.
fn short_list(names: impl Iterator<Item = String>) -> String {
    let mut seen = HashSet::new();
    let distinct = names.filter(|name| seen.insert(name.clone()));
    let mut names: Vec<String> = distinct.collect();

    let more = names.len().saturating_sub(MAX_NAMES);
    names.truncate(MAX_NAMES);
    if more > 0 {
        names.push(format!("{} more", number(more as u64)));
    }
    visible(&list(&names))
}

/// Names the signatures and rules behind the findings of one class.
fn stage_causes(
    case: &Case<'_>,
    evidence: &[Evidence<'_>],
    class: FindingClass,
    findings: &[&ReplicatedFinding],
) -> String {
    let filings = findings.iter().filter_map(|finding| case.snapshot.filings.get(&finding.id));
    let signatures = filings.flat_map(|filing| filing.terms.of(TermKind::Signature));

    let own = evidence.iter().filter(|event| event.finding.class == class);
    let matched = matched_rules(own.map(|event| event.example));
    let titles = matched.iter().map(|rule| &rule.hit.title);
    let titles = titles.chain(findings.iter().flat_map(|finding| finding.rules.iter()));

    short_list(signatures.chain(titles.map(|title| title.as_str())).map(str::to_owned))
}

/// Renders the stages of the attack in the order in which they began.
pub(super) fn summary(case: &Case<'_>, evidence: &[Evidence<'_>]) -> Markup {
    let mut by_class = BTreeMap::<FindingClass, Vec<&ReplicatedFinding>>::new();
    for finding in &case.findings {
        by_class.entry(finding.class).or_default().push(finding);
    }
    let start =
        |findings: &[&ReplicatedFinding]| findings.iter().map(|finding| finding.first_seen).min();
    let mut stages: Vec<_> = by_class.into_iter().collect();
    stages.sort_by_cached_key(|(_, findings)| start(findings));

    let body = html! {
        ol.stages {
            @for (class, findings) in &stages {
                @let severity = findings
                    .iter()
                    .map(|finding| finding.effective_severity())
                    .max()
                    .unwrap_or_default();
                @let causes = stage_causes(case, evidence, *class, findings);
                li {
                    (time_tag(start(findings).unwrap_or_default(), case.now))
                    (severity_tag(severity))
                    p {
                        b { (class.display_title()) } " "
                        span.soft {
                            (short_list(findings.iter().map(|finding| finding.entity.to_string())))
                            ": " (volume(findings))
                        }
                        br;
                        @if causes.is_empty() {
                            "Anomaly detected by the models"
                        } @else {
                            (causes)
                        }
                    }
                }
            }
        }
    };
    panel("attack", "Attack summary", &plural(stages.len() as u64, "stage", "stages"), &body)
}

/// Lists every rule that matched in the incident, with its most severe example where one is loaded.
pub(super) fn rules(case: &Case<'_>, evidence: &[Evidence<'_>]) -> Markup {
    let matched = matched_rules(evidence.iter().map(|event| event.example));
    let mut others = BTreeMap::new();
    // Later entries overwrite earlier ones, so each rule links to the first finding that has it.
    for record in case.findings.iter().rev() {
        others.extend(record.rules.iter().map(|title| (title, record.id)));
    }
    for rule in &matched {
        others.remove(&rule.hit.title);
    }

    let body = html! {
        div.body { ul.rules {
            @for rule in &matched {
                li {
                    (rule_link(&rule.hit.title, case.has_rule_pages)) " "
                    (severity_tag(rule.hit.severity))
                    @if let Some(id) = &rule.hit.technique {
                        " " span.more { (visible(&technique::label(id))) }
                    }
                    p.mono { (visible(&truncate(&rule.example.summary, MAX_SUMMARY_CHARS))) }
                }
            }
            @for (title, id) in &others {
                li {
                    (rule_link(title, case.has_rule_pages)) " "
                    a.soft href=(finding_url(*id)) { "Show the evidence" }
                }
            }
            @if matched.is_empty() && others.is_empty() { li.soft { "No rule matched." } }
        } }
    };
    panel("matched", "Matched rules", &number((matched.len() + others.len()) as u64), &body)
}

fn main_rule(example: &Example) -> Option<&str> {
    example.verdict.rules.iter().max_by_key(|rule| rule.severity).map(|rule| rule.title.as_str())
}

/// Renders the most severe steps in order of time. If all are on one day, only the heading has the
/// date.
pub(super) fn timeline(case: &Case<'_>, evidence: &[Evidence<'_>]) -> Markup {
    let mut examples: Vec<&Example> = evidence.iter().map(|event| event.example).collect();
    examples.sort_by_key(|&example| (example.time, &example.summary));

    // A step is a run of events that matched the same rule.
    let mut steps: Vec<&[&Example]> =
        examples.chunk_by(|a, b| main_rule(a).is_some() && main_rule(a) == main_rule(b)).collect();
    let severity = |step: &[&Example]| step.iter().map(|example| example.verdict.severity).max();
    let omitted = steps.len().saturating_sub(MAX_TIMELINE_STEPS);
    steps.sort_by_key(|step| Reverse(severity(step)));
    steps.truncate(MAX_TIMELINE_STEPS);
    steps.sort_by_key(|step| step[0].time);

    let first = case.findings.iter().map(|finding| finding.first_seen).min().unwrap_or_default();
    let last = case.findings.iter().map(|finding| finding.last_seen).max().unwrap_or_default();
    let day = |at: Timestamp| time(at).split_once('T').map(|(day, _)| day.to_owned());
    let only_day = day(first).filter(|_| day(first) == day(last));
    let at = |at: Timestamp| match time(at).split_once('T') {
        Some((day, time)) => html! {
            time {
                @if only_day.is_none() { (day) " " } (time.trim_end_matches('Z'))
            }
        },
        None => time_tag(at, case.now),
    };

    let body = html! {
        ol.timeline {
            li { (at(first)) i.mark {} p { "First seen" } }

            @for step in &steps {
                li class=(severity_key(severity(step).unwrap_or_default())) {
                    (at(step[0].time)) i {}
                    p {
                        @if let Some(rule) = main_rule(step[0]) { b { (visible(rule)) } " " }
                        span.mono { (visible(&truncate(&step[0].summary, MAX_SUMMARY_CHARS))) }
                        @if let [_, .., end] = step {
                            span.soft {
                                " and " (step.len() - 1) " more like it until " (at(end.time))
                            }
                        }
                    }
                }
            }

            li {
                (at(last)) i.mark {}
                p {
                    "Last seen"
                    @if omitted > 0 {
                        span.soft { "; " (omitted) " less severe steps are not shown" }
                    }
                }
            }
        }

        (export_links(case))
    };
    let zone = only_day.as_ref().map_or_else(|| "UTC".to_owned(), |day| format!("{day}, UTC"));
    panel("timeline", "Timeline", &zone, &body)
}

fn export_links(case: &Case<'_>) -> Markup {
    let url = format!("/api/v1/incidents/{}/timeline", case.incident.id);
    html! {
        @if case.request.role.allows(Permission::Search) {
            footer.foot {
                span { "Every match, for Timesketch or Timeline Explorer" }
                span.acts {
                    a #timeline-csv href=(url) download { "Export CSV" }
                    a href={ (url) "?format=jsonl" } download { "Export JSON lines" }
                }
            }
        }
    }
}

pub(super) fn raw(case: &Case<'_>, evidence: &[Evidence<'_>]) -> Markup {
    let mut examples: Vec<&Example> = evidence
        .iter()
        .map(|event| event.example)
        .filter(|example| !example.raw.is_empty())
        .collect();
    // One record for each rule comes first, so that repetitions cannot crowd out the rest.
    let mut seen = HashSet::new();
    examples.sort_by_cached_key(|&example| !seen.insert(main_rule(example)));
    examples.truncate(MAX_RAW_RECORDS);

    let body = html! {
        @if examples.is_empty() { p.none { "The raw records are no longer stored." } }
        ol.raw {
            @for (index, example) in examples.iter().enumerate() {
                li { (raw_record(case, example, index == 0)) }
            }
        }
    };

    let total: u64 = case.findings.iter().map(|finding| finding.verdicts()).sum();
    panel("raw", "Raw records", &format!("{} of {}", examples.len(), number(total)), &body)
}

fn raw_record(case: &Case<'_>, example: &Example, is_expanded: bool) -> Markup {
    let context = example.context.iter().map(|(name, value)| (name.to_string(), value.to_string()));
    let fields: Vec<_> = record_fields(example).into_iter().chain(context).collect();
    let line = html! { pre { (visible_record(&example.raw)) } };

    html! {
        details open[is_expanded] {
            summary {
                b { (visible(main_rule(example).unwrap_or("Anomaly"))) } " "
                span.soft {
                    (time(example.time)) " · " (visible(&example.source))
                    ", line " (number(example.position.line))
                }
            }

            @if fields.is_empty() {
                (line)
            } @else {
                dl.facts {
                    @for (name, value) in &fields {
                        dt { (visible(name)) }
                        dd.mono {
                            @if case.can_search {
                                a href=(events::search_url(&search::quote(value))) {
                                    (visible(value))
                                }
                            } @else {
                                (visible(value))
                            }
                        }
                    }
                }
                details.deeper { summary { "Original line" } (line) }
            }

            @if case.request.can_write(Resource::Threats) {
                @let time = search::format_time(example.time);
                p.note { (events::pin_button(&time, &example.summary, &example.raw)) }
            }
        }
    }
}
