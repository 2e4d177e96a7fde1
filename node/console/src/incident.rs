//! The incident page for one finding: explanation, timeline, related entities and next steps.

use super::finding_cache::FindingSnapshot;
use super::findings::triage_actions;
use super::widgets::{
    badge, classification_label, error_panel, error_state, icon, incident_url, not_allowed,
    severity_tag, short_time, time_tag, url_encode,
};
use super::{Console, PageContent, PageRequest, evidence, responses};
use admin::{DEFAULT_EXCEPTION_DAYS, Error, assignee, group_incidents};
use cluster::replication::ReplicatedFinding;
use coordination::findings::TriageStatus;
use coordination::roles::Resource;
use detection::calibration::Budget;
use domain::evidence::matched_rules;
use domain::{Example, FindingId, Incident, Timestamp, lock};
use futures_util::future::join_all;
use maud::{Markup, html};
use pipeline::explanation::{ExplainOptions, ExplainedVerdict};
use report::evidence::rule_name;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use text::{duration, number, plural, severity_key, time, truncate, visible, visible_record};

/// The number of an incident's findings whose verdicts are loaded, most severe first.
const MAX_EXPLAINED_FINDINGS: usize = 8;

/// The cache size, which covers the incidents that a team has open.
const MAX_CACHED_EXPLANATIONS: usize = 256;

/// The minimum time before a growing finding is explained again. Explaining one verdict takes about
/// 1,000 model evaluations.
const MIN_REFRESH_INTERVAL: Duration = Duration::from_secs(20);

/// The number of timeline steps shown, followed by the number of raw records.
const MAX_TIMELINE_STEPS: usize = 24;
const MAX_RAW_RECORDS: usize = 4;

/// The number of characters shown of a raw record.
const MAX_RAW_CHARS: usize = 1_500;

type ExplanationResult = Result<Arc<Vec<ExplainedVerdict>>, String>;

/// Cached explanations, each with its creation time and the finding's verdict count at that time.
#[derive(Default)]
pub struct ExplanationCache(Mutex<BTreeMap<FindingId, (Duration, u64, ExplanationResult)>>);

impl Console {
    /// Returns the explanation of a finding, from the cache if it is still current.
    async fn explanation(&self, record: &ReplicatedFinding) -> ExplanationResult {
        let (now, verdicts) = (self.now(), record.verdicts());
        if let Some((at, known, explanation)) = lock(&self.explanations.0).get(&record.id)
            && (*known == verdicts && explanation.is_ok()
                || now.saturating_sub(*at) < MIN_REFRESH_INTERVAL)
        {
            return explanation.clone();
        }
        let depth = ExplainOptions { budget: Budget::PerMillion(10.0), verify: false };
        let explanation = match self.findings().explain(record.id, &depth).await {
            Ok((all, missing)) if all.is_empty() && !missing.is_empty() => {
                let names: Vec<&str> = missing.keys().map(String::as_str).collect();
                Err(format!("evidence is on unreachable nodes: {}", names.join(", ")))
            }
            Ok((all, _)) => Ok(Arc::new(all)),
            Err(error) => Err(error.to_string()),
        };
        let mut all = lock(&self.explanations.0);
        if all.len() >= MAX_CACHED_EXPLANATIONS {
            let oldest = all.iter().min_by_key(|(_, (at, ..))| *at).map(|(id, _)| *id);
            oldest.and_then(|id| all.remove(&id));
        }
        all.insert(record.id, (now, verdicts, explanation.clone()));
        explanation
    }
}

/// Returns the incident that contains a finding. For a closed finding, groups the findings of the
/// same entity.
fn incident_of(snapshot: &FindingSnapshot, record: &ReplicatedFinding) -> Option<Incident> {
    let contains_finding = |one: &&Incident| one.findings.contains(&record.id);
    if let Some(incident) = snapshot.incidents.iter().find(contains_finding) {
        return Some(incident.clone());
    }
    let same = snapshot.rows.iter().filter(|row| row.first().entity == record.entity);
    let incidents = group_incidents(same.flat_map(|row| row.records()), &snapshot.filings);
    incidents.iter().find(contains_finding).cloned()
}

pub async fn page(api: &Console, request: &PageRequest) -> PageContent {
    let id = request.finding.unwrap_or(FindingId(0));
    let (snapshot, now) = (api.finding_snapshot().await, api.wall());
    let found = snapshot.as_ref().ok().and_then(|snapshot| {
        let record = snapshot.record(id)?;
        Some((snapshot, record, incident_of(snapshot, record)?))
    });
    let Some((snapshot, record, incident)) = found else {
        return not_found(id, snapshot.as_ref().err());
    };
    let mut records: Vec<&ReplicatedFinding> =
        incident.findings.iter().filter_map(|id| snapshot.record(*id)).collect();
    // The requested finding first, then the others in the incident's order.
    records.sort_by_key(|one| one.id != record.id);
    let to_explain = records.iter().take(MAX_EXPLAINED_FINDINGS);
    let all = join_all(to_explain.map(|record| api.explanation(record))).await;
    let is_standalone = api.findings().cluster().is_none();
    let id = record.id.to_string();
    let (proposals, mut runs) = match api.findings().cluster() {
        Some(cluster) => {
            tokio::try_join!(cluster.proposals(&id), cluster.runs()).unwrap_or_default()
        }
        None => Default::default(),
    };
    runs.retain(|run| run.entity == record.entity.to_string());
    let examples = || all.iter().flatten().flat_map(|all| all.iter()).map(|one| &one.example);
    let mut right = vec![next_steps_panel(request, &incident, &records, is_standalone)];
    if !is_standalone {
        right.push(responses::proposals(request, &id, &proposals, &runs));
    }
    right.push(label(request, &records, is_standalone));
    right.push(related(snapshot, &incident, &records, now));
    PageContent {
        title: visible(&incident.title),
        class: "incident",
        head: head(&incident, &records, now),
        left: vec![
            explanation_panel(all.first(), &incident),
            rules(examples(), &records),
            timeline(examples(), &incident, now),
            raw(examples(), incident.count, now),
        ],
        right,
    }
}

fn not_found(id: FindingId, error: Option<&Error>) -> PageContent {
    let head = html! {
        div.head #head { div {
            p.path { a href="/threats" { "Findings" } " / " span.mono { (&id.to_string()[..12]) } }
            h1 { "Finding not found" }
            p.lede { "The ID is unknown or has expired. " a href="/threats" { "All findings" } }
        } }
    };
    let left = error.iter().map(|error| error_panel("why", Some(&error.to_string()))).collect();
    PageContent { title: "Not found".into(), class: "incident", head, left, right: Vec::new() }
}

fn head(incident: &Incident, records: &[&ReplicatedFinding], now: Timestamp) -> Markup {
    let targets: BTreeSet<_> = records.iter().flat_map(|r| r.targets.iter()).collect();
    let length = incident.last_seen.since(incident.first_seen);
    html! {
        div.head #head { div {
            p.path { a href="/threats" { "Findings" } " / " span.mono { (visible(&incident.id)) } }
            h1 { (badge(incident.severity)) " " (visible(&incident.title)) }
            p.lede {
                (plural(incident.count, "matching event", "matching events")) " since "
                    (time_tag(incident.first_seen, now))
                @if length >= 1.0 { ", over " (duration(length)) }
                @if !targets.is_empty() {
                    ", against " (plural(targets.len() as u64, "target", "targets"))
                }
                ". Last seen " (time_tag(incident.last_seen, now)) "."
            }
        } }
    }
}

fn explanation_panel(first: Option<&ExplanationResult>, incident: &Incident) -> Markup {
    let explained = match first {
        Some(Ok(all)) => all.iter().max_by(|a, b| {
            let rank =
                |one: &ExplainedVerdict| (one.example.verdict.severity, one.example.verdict.score);
            rank(a).partial_cmp(&rank(b)).unwrap_or(std::cmp::Ordering::Equal)
        }),
        _ => None,
    };
    let body = match (explained, first) {
        (Some(one), _) => render_explanation(one),
        (None, Some(Err(explanation))) => error_state(Some(explanation)),
        _ => {
            html! { p.none { "The example events are no longer stored. The findings still list \
            their rules and detectors." } }
        }
    };
    html! {
        section.panel #why aria-labelledby="why-title" {
            header {
                h2 #why-title { "Explanation" }
                @if let Some(one) = explained { span.more { (decision_summary(&one.example)) } }
                @else { span.more { (incident.class.title()) } }
            }
            (body)
        }
    }
}

fn decision_summary(example: &Example) -> String {
    let positive_votes = example.verdict.votes.iter();
    let positive_votes =
        positive_votes.filter(|v| matches!(v.ballot, domain::Ballot::Voted { flagged: true, .. }));
    let rules = example.verdict.rules.len() as u64;
    match (positive_votes.count(), rules) {
        (0 | 1, rules @ 1..) => format!("{} matched", plural(rules, "rule", "rules")),
        (votes, 0) => format!("flagged by {votes} of 3 detectors"),
        (votes, rules) => {
            format!("flagged by {votes} of 3 detectors, {} matched", plural(rules, "rule", "rules"))
        }
    }
}

fn render_explanation(one: &ExplainedVerdict) -> Markup {
    let (example, contributions) = (&one.example, one.example.relevant_contributions());
    html! {
        div.body {
            p.what.mono { (visible(&example.summary)) }
            @if let Some(reason) = evidence::main_reason(contributions) { (reason) }
            div.cols.halves {
                @if example.verdict.relevant_votes().next().is_some() {
                    div { h3 { "Detector votes" } (evidence::votes(example)) }
                }
                div { h3 { "Rules" } (evidence::rules(&example.verdict.rules)) }
            }
            (evidence::features(contributions))
            @if example.verdict.is_supported_by_models() { (evidence::model_details(one)) }
        }
    }
}

/// Lists every rule that matched in the incident, with its most severe example where one is loaded.
fn rules<'a>(
    examples: impl Iterator<Item = &'a Example>,
    records: &[&ReplicatedFinding],
) -> Markup {
    let matched = matched_rules(examples);
    let mut others = BTreeMap::new();
    for record in records {
        let titles = record.rules.iter();
        for title in titles.filter(|title| matched.iter().all(|rule| rule.hit.title != **title)) {
            others.entry(title).or_insert(record.id);
        }
    }
    html! {
        section.panel #matched aria-labelledby="matched-title" {
            header {
                h2 #matched-title { "Matched rules" }
                span.soft.num { (matched.len() + others.len()) }
            }
            div.body { ul.rules {
                @for rule in &matched { li {
                    b { (rule_name(rule)) } " " (severity_tag(rule.hit.severity))
                    p.mono { (visible(&truncate(&rule.example.summary, 240))) }
                } }
                @for (title, id) in &others {
                    li { a href=(format!("/threats/{id}")) { (visible(title)) } }
                }
            } }
        }
    }
}

/// A run of consecutive examples that matched the same rule.
struct TimelineStep<'a> {
    first: &'a Example,
    last: &'a Example,
    rule: Option<&'a str>,
    count: usize,
}

/// Orders examples by time and collapses repetitions.
fn steps<'a>(examples: impl Iterator<Item = &'a Example>) -> Vec<TimelineStep<'a>> {
    let mut all: Vec<&Example> = examples.collect();
    all.sort_by(|a, b| a.time.cmp(&b.time).then_with(|| a.summary.cmp(&b.summary)));
    let mut steps: Vec<TimelineStep<'a>> = Vec::new();
    for example in all {
        let most_severe = example.verdict.rules.iter().max_by_key(|rule| rule.severity);
        let rule = most_severe.map(|rule| rule.title.as_str());
        match steps.last_mut() {
            Some(step) if rule.is_some() && step.rule == rule => {
                (step.last, step.count) = (example, step.count + 1);
            }
            _ => steps.push(TimelineStep { first: example, last: example, rule, count: 1 }),
        }
    }
    steps
}

fn timeline<'a>(
    examples: impl Iterator<Item = &'a Example>,
    incident: &Incident,
    now: Timestamp,
) -> Markup {
    let steps = steps(examples);
    let omitted = steps.len().saturating_sub(MAX_TIMELINE_STEPS);
    let day = |at: Timestamp| time(at).split_once('T').map(|(day, _)| day.to_owned());
    let same = day(incident.first_seen) == day(incident.last_seen);
    // Omit the date if the incident lies within one day.
    let at = |at: Timestamp| match time(at).split_once('T') {
        Some((_, time)) if same => html! { time { (time.trim_end_matches('Z')) } },
        _ => time_tag(at, now),
    };
    let first_day = day(incident.first_seen).filter(|_| same);
    html! {
        section.panel #timeline aria-labelledby="time-title" {
            header { h2 #time-title { "Timeline" }
                span.more { @if let Some(day) = first_day { (day) ", " } "UTC" } }
            ol.timeline {
                li { (at(incident.first_seen)) i.mark {} p { "First seen" } }
                @for step in steps.iter().take(MAX_TIMELINE_STEPS) {
                    li class=(severity_key(step.last.verdict.severity)) {
                        (at(step.first.time))
                        i {}
                        p {
                            @if let Some(rule) = step.rule { b { (visible(rule)) } " " }
                            span.mono { (visible(&truncate(&step.first.summary, 240))) }
                            @if step.count > 1 {
                                span.soft { " and " (step.count - 1) " more like it until "
                                    (at(step.last.time)) }
                            }
                        }
                    }
                }
                @if omitted > 0 { li { time {} i {} p.soft { (omitted) " more" } } }
                li { (at(incident.last_seen)) i.mark {} p { "Last seen; matching events: "
                    (number(incident.count)) } }
            }
        }
    }
}

fn raw<'a>(examples: impl Iterator<Item = &'a Example>, count: u64, now: Timestamp) -> Markup {
    let mut all: Vec<&Example> = examples.filter(|example| !example.raw.is_empty()).collect();
    // One record for each rule comes first, so that repetitions cannot crowd out the rest.
    let best: Vec<&Example> = matched_rules(all.clone()).iter().map(|rule| rule.example).collect();
    let is_best = |example: &Example| best.iter().any(|best| std::ptr::eq(*best, example));
    all.sort_by_key(|example| Reverse((is_best(example), example.verdict.severity)));
    let shown = all.len().min(MAX_RAW_RECORDS);
    html! {
        section.panel #raw aria-labelledby="raw-title" {
            header {
                h2 #raw-title { "Raw records" }
                span.soft { (shown) " of " (number(count)) }
            }
            @if all.is_empty() { p.none { "The raw records are no longer stored." } }
            ol.raw { @for example in all.iter().take(MAX_RAW_RECORDS) { li {
                span.soft { (short_time(example.time, now)) " · " (visible(&example.source))
                    ", line " (number(example.position.line)) }
                pre tabindex="0" { (visible_record(&truncate(&example.raw, MAX_RAW_CHARS))) }
            } } }
        }
    }
}

/// Renders the hidden form fields that identify the incident's findings.
fn finding_fields(records: &[&ReplicatedFinding]) -> Markup {
    html! { @for record in records { input type="hidden" name="finding" value=(record.id); } }
}

fn page_url(records: &[&ReplicatedFinding]) -> String {
    records.first().map_or_else(|| "/threats".into(), |first| format!("/threats/{}", first.id))
}

/// Returns a button's suffix with the number of findings, if there is more than one.
fn count_suffix(records: &[&ReplicatedFinding]) -> String {
    if records.len() > 1 { format!(" all {}", records.len()) } else { String::new() }
}

fn exception_url(records: &[&ReplicatedFinding]) -> String {
    records.first().map_or_else(String::new, |one| format!("/exceptions?finding={}", one.id))
}

fn next_steps_panel(
    request: &PageRequest,
    incident: &Incident,
    records: &[&ReplicatedFinding],
    is_standalone: bool,
) -> Markup {
    let owner = records.iter().find_map(|record| assignee(record));
    let is_closed = records.iter().all(|record| record.status() == TriageStatus::Closed);
    let can_write = request.can_write(Resource::Threats);
    let work = triage_actions(is_standalone, is_closed)
        .iter()
        .filter(|(choice, ..)| !matches!(*choice, "tp" | "fp"));
    html! {
        section.panel #next aria-labelledby="next-title" {
            header {
                h2 #next-title { "Next steps" }
                span.more {
                    @if is_closed { "Closed" }
                    @else if let Some(user) = owner { "In progress: " (visible(user)) }
                    @else if !is_standalone { "New" }
                }
            }
            div.body.stack {
                ol.advice { @for step in incident.steps() { li { (visible(step)) } } }
                form.acts method="post" action="/do/triage" {
                    input type="hidden" name="back" value=(page_url(records));
                    (finding_fields(records))
                    @for (choice, name, key) in work {
                        button.btn.main[*choice == "take" && owner.is_none()]
                            name="say" value=(choice)
                            data-key=(key) disabled[!can_write] {
                            (name) (count_suffix(records)) " " kbd { (key) }
                        }
                    }
                }
                @if !can_write { (not_allowed(request)) }
            }
        }
    }
}

fn label(request: &PageRequest, records: &[&ReplicatedFinding], is_standalone: bool) -> Markup {
    let current = records.iter().find_map(|record| admin::label_of(record));
    let can_write = request.can_write(Resource::Threats);
    let count = plural(records.len() as u64, "finding", "findings");
    html! {
        section.panel #label aria-labelledby="label-title" {
            header {
                h2 #label-title { "Label" }
                span.more {
                    @if let Some(current) = current { (classification_label(current)) }
                    @else { "used for training" }
                }
            }
            form.body.stack.choice method="post" action="/do/triage" {
                input type="hidden" name="back" value=(page_url(records));
                (finding_fields(records))
                div.seg role="radiogroup" aria-label="Label" {
                    label { input type="radio" name="say" value="tp" required data-key="t";
                        "True positive " kbd { "t" } }
                    label { input type="radio" name="say" value="fp" data-key="f"; "False positive "
                        kbd { "f" } }
                    label { input type="radio" name="say" value="expected" data-key="e"; "Expected "
                        kbd { "e" } }
                    @if current.is_some() { label { input type="radio" name="say" value="unlabel";
                        "None" } }
                }
                div.plan {
                    h3 { "Effect of this label" }
                    ul.for-none { li { "Select a label to see its effect." } }
                    ul.for-fp {
                        li { "The models learn the events of " (count) " as benign"
                            @if is_standalone { " when you next run detect." } @else {
                                ", on every node within seconds." } }
                        li { "Each label makes the models slightly less likely to report events \
                              with similar scores." }
                        li { b { "Matching rules will still report this." } " To suppress it, "
                            a href=(exception_url(records)) { "add an exception" } "." }
                    }
                    ul.for-expected {
                        li { "Adds a narrow " a href=(exception_url(records)) {
                            "exception" } " that suppresses this harmless activity for "
                            (DEFAULT_EXCEPTION_DAYS) " days." }
                        li { "This label is not used for training." }
                    }
                    ul.for-tp {
                        li { "Keeps these events detected: false positive labels on other findings \
                              cannot raise an alert threshold above their scores." }
                    }
                }
                div.acts { button.btn disabled[!can_write] {
                    (if is_standalone { "Label" } else { "Label and close" })
                    (count_suffix(records)) } }
                @if !can_write { (not_allowed(request)) }
            }
        }
    }
}

/// Renders related entities and other incidents that involve the same hosts or accounts.
fn related(
    snapshot: &FindingSnapshot,
    incident: &Incident,
    records: &[&ReplicatedFinding],
    now: Timestamp,
) -> Markup {
    let entity = incident.entity.to_string();
    let targets = records.iter().flat_map(|r| r.targets.iter().map(|target| host(target)));
    let names: BTreeSet<String> = targets.chain([entity.clone()]).collect();
    let others = snapshot.incidents.iter().filter(|one| {
        let about = one.findings.iter().filter_map(|id| snapshot.record(*id));
        let mut named = about.flat_map(|r| r.targets.iter().map(|target| host(target)));
        one.id != incident.id
            && (names.contains(&one.entity.to_string()) || named.any(|name| names.contains(&name)))
    });
    let others: Vec<&Incident> = others.take(6).collect();
    let actors = incident.actors.iter().filter(|(name, _)| **name != *entity);
    let targets: Vec<&String> = names.iter().filter(|name| **name != entity).collect();
    let find = |name: &str| format!("/threats?q={}", url_encode(name));
    html! {
        section.panel #related aria-labelledby="related-title" {
            header { h2 #related-title { "Related" } }
            ul.related {
                li { (icon("host", "")) div {
                    a href=(find(&entity)) { (visible(&entity)) }
                    p { "All findings for this entity" }
                } }
                @if !targets.is_empty() { li { (icon("net", "")) div {
                    b { (plural(targets.len() as u64, "target", "targets")) }
                    p { @for name in targets.iter().take(8) {
                        a.soft href=(find(name)) { (visible(&truncate(name, 60))) } " " } }
                } } }
                @for (name, count) in actors.take(4) { li { (icon("user", "")) div {
                    a href=(find(name)) { (visible(name)) } p {
                        (plural(*count, "matching event", "matching events")) }
                } } }
                @for one in &others { li class=(severity_key(one.severity)) {
                    (icon("eye", ""))
                    div {
                        a href=(incident_url(one)) { (visible(&one.title)) }
                        p { (one.severity.name()) ", " (short_time(one.first_seen, now)) }
                    }
                } }
            }
        }
    }
}

/// Returns a target's host without its port.
fn host(target: &str) -> String {
    match detection::incidents::target_host(target) {
        Some((host, _)) => host.to_string(),
        None => target.to_owned(),
    }
}
