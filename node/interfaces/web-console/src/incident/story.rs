//! The attack and its evidence: the story, the most severe event, the rules and the raw records.
//!
//! A *signature* is the rule of another product's IDS alert.

use super::loading::Loaded;
use super::picture::{export_links, missing_nodes, searches};
use super::{Case, Evidence, finding_url, panel};
use crate::evidence::{self, rule_link};
use crate::widgets::events;
use crate::widgets::{error_state, severity_tag};
use admin::incident_timeline::AttackSteps;
use admin::{record_fields, record_signature};
use cluster::replication::ReplicatedFinding;
use coordination::roles::Resource;
use domain::entity::Entity;
use domain::evidence::matched_rules;
use domain::timeline::Parties;
use domain::{Example, FindingClass, Host, Severity, technique};
use formatting::{duration, number, plural, time, truncate, visible, visible_record};
use incidents::story::{Line, Question, Story};
use maud::{Html, html};
use pipeline::explanation::ExplainedVerdict;
use report::story::{MAX_PAGE_LINES, answers_html, incompleteness, story_html};
use report::words::line_in_log;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashSet};

const MAX_RAW_RECORDS: usize = 6;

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
) -> Html {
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
    let has_scores = !models.clone().into_string().is_empty();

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
                @if has_scores { details.deeper { summary { "Model scores" } (models) } }
            }
            @if !problems.is_empty() { p.note.warn { "Evidence may be missing. " (problems) } }
        }
    };
    panel("why", title, &decision_summary(example), &body)
}

fn decision_summary(example: &Example) -> String {
    if example.verdict.pretrained_detector().is_some() {
        return "flagged by a pretrained model".into();
    }
    let votes = example.verdict.votes.iter().filter(|vote| vote.ballot.is_flagged()).count();
    let rules = plural(example.verdict.rules.len() as u64, "rule", "rules");
    match (votes, example.verdict.rules.is_empty()) {
        (_, true) => format!("flagged by {votes} of 3 detectors"),
        // The models report an event only with two votes, so a single one is not mentioned.
        (0 | 1, false) => format!("{rules} matched"),
        (_, false) => format!("flagged by {votes} of 3 detectors, {rules} matched"),
    }
}

/// Renders the answers about an intrusion and its story, which take the place of the picture.
pub(super) fn intrusion(case: &Case<'_>, loaded: &Loaded<AttackSteps>) -> Option<Vec<Html>> {
    let AttackSteps { steps, investigation, missing } = loaded.as_deref().ok()?;
    let investigation = investigation.as_deref();
    let mut answers = Story::new(steps, investigation, usize::MAX)?.answers(&case.incident.summary);
    // The actions have a panel of their own.
    answers.retain(|answer| answer.question != Question::Actions);
    let evidence = |line: &Line<'_>| case.can_search.then(|| events_of(line)).flatten();
    let warning = investigation.and_then(|own| incompleteness(&own.gaps));
    let summary = html! {
        div.body {
            (answers_html(&answers, &evidence))
            @if let Some(warning) = warning { p.note.warn { (warning) } }
        }
    };

    let story = Story::new(steps, investigation, MAX_PAGE_LINES)?;
    let link = |value: &str| case.can_search.then(|| events::search_url(&search::quote(value)));
    let body = html! {
        div.body { (story_html(&story, &link)) (missing_nodes(missing)) }
        @if case.can_search { (searches(case, steps)) }
        (export_links(case))
    };
    Some(vec![
        panel("answers", "In short", "", &summary),
        panel("story", "What happened", "", &body),
    ])
}

/// Returns the search for the events of a step's host or account at its time.
fn events_of(line: &Line<'_>) -> Option<String> {
    let Parties { host, account, source, .. } = &line.step.parties;
    let entity = match [host, account, source].map(|name| name.as_str()) {
        ["", "", ""] => return None,
        ["", "", source] => Entity::Host(Host::parse(source)),
        ["", account, _] => Entity::User(account.into()),
        [host, ..] => Entity::Host(Host::parse(host)),
    };
    Some(events::moment_url(&entity, line.time))
}

/// Lists every rule that matched in the incident, with its most severe example where one is loaded.
pub(super) fn rules(case: &Case<'_>, evidence: &[Evidence<'_>]) -> Html {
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

pub(super) fn raw(case: &Case<'_>, evidence: &[Evidence<'_>]) -> Html {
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

fn raw_record(case: &Case<'_>, example: &Example, is_expanded: bool) -> Html {
    let context = example.context.iter().map(|(name, value)| (name.to_string(), value.to_string()));
    let fields: Vec<_> = record_fields(example).into_iter().chain(context).collect();
    let line = html! { pre { (visible_record(&example.raw)) } };

    html! {
        details open[is_expanded] {
            summary {
                b { (visible(main_rule(example).unwrap_or("Anomaly"))) } " "
                span.soft {
                    (time(example.time)) " · " (visible(&example.source))
                    @if let Some(line) = line_in_log(example) { ", line " (number(line)) }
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
