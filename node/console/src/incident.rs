//! The incident page for one finding: explanation, timeline, related entities and next steps.

use super::board::Sorted;
use super::look::{badge, clock, encoded, failed, icon, sev, when};
use super::overview::link;
use super::threats::{deeds, not_allowed, word};
use super::{Ask, Part, Sheet, reasons, responses};
use crate::Console;
use admin::{Error, USUAL_DAYS, assignee, grouped};
use cluster::replication::Record;
use detection::calibration::Budget;
use futures_util::future::join_all;
use maud::{Markup, html};
use pipeline::explanation::{Depth, Explained};
use regions::roles::Resource;
use regions::threats::Status;
use report::evidence::rule_name;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;
use text::{cut, duration, number, plural, severity_key, time, visible, visible_record};
use threat::evidence::matched_rules;
use threat::{Example, Incident, ThreatId, Timestamp, lock};

/// The number of an incident's findings whose verdicts are loaded, most severe first.
const TOLD: usize = 8;

/// The cache size, which covers the incidents that a team has open.
const KEPT: usize = 256;

/// The minimum time before a growing finding is explained again. Explaining one verdict takes about
/// 1,000 model evaluations.
const ANEW: Duration = Duration::from_secs(20);

/// The number of timeline steps shown, followed by the number of raw records.
const STEPS: usize = 24;
const RAW: usize = 4;

/// The number of characters shown of a raw record.
const RAW_SHOWN: usize = 1_500;

type Why = Result<Arc<Vec<Explained>>, String>;

/// Cached explanations, each with its creation time and the finding's verdict count at that time.
#[derive(Default)]
pub struct Reasons(Mutex<BTreeMap<ThreatId, (Duration, u64, Why)>>);

impl Console {
    /// Returns the explanation of a finding, from the cache if it is still current.
    async fn why(&self, record: &Record) -> Why {
        let (now, verdicts) = (self.now(), record.verdicts());
        if let Some((at, known, why)) = lock(&self.reasons.0).get(&record.id)
            && (*known == verdicts && why.is_ok() || now.saturating_sub(*at) < ANEW)
        {
            return why.clone();
        }
        let depth = Depth { budget: Budget::PerMillion(10.0), verify: false };
        let asked = self.findings().explain(record.id, &depth).await;
        let why = match asked {
            Ok((all, missing)) if all.is_empty() && !missing.is_empty() => {
                let names: Vec<&str> = missing.keys().map(String::as_str).collect();
                Err(format!("{} does not respond, and judged it", names.join(", ")))
            }
            Ok((all, _)) => Ok(Arc::new(all)),
            Err(error) => Err(error.to_string()),
        };
        let mut all = lock(&self.reasons.0);
        if all.len() >= KEPT {
            let oldest = all.iter().min_by_key(|(_, (at, ..))| *at).map(|(id, _)| *id);
            oldest.and_then(|id| all.remove(&id));
        }
        all.insert(record.id, (now, verdicts, why.clone()));
        why
    }
}

/// Returns the incident that contains a finding. For a closed finding, groups the findings of the
/// same entity.
fn incident_of(sorted: &Sorted, record: &Record) -> Option<Incident> {
    let holds = |one: &&Incident| one.threats.contains(&record.id);
    if let Some(incident) = sorted.incidents.iter().find(holds) {
        return Some(incident.clone());
    }
    let same = sorted.rows.iter().filter(|row| row.first().entity == record.entity);
    grouped(same.flat_map(|row| row.records())).into_iter().find(|one| holds(&one))
}

pub async fn page(api: &Console, ask: &Ask) -> Sheet {
    let id = ask.finding.unwrap_or(ThreatId(0));
    let (sorted, now) = (api.sorted().await, api.wall());
    let found = sorted.as_ref().ok().and_then(|sorted| {
        let record = sorted.record(id)?;
        Some((sorted, record, incident_of(sorted, record)?))
    });
    let Some((sorted, record, incident)) = found else {
        return unknown(id, sorted.as_ref().err());
    };
    let mut records: Vec<&Record> =
        incident.threats.iter().filter_map(|id| sorted.record(*id)).collect();
    // The requested finding first, then the others in the incident's order.
    records.sort_by_key(|one| one.id != record.id);
    let told = records.iter().take(TOLD);
    let all: Vec<Why> = join_all(told.map(|record| api.why(record))).await;
    let alone = api.findings().cluster().is_none();
    let id = record.id.to_string();
    let (proposals, mut runs) = match api.findings().cluster() {
        Some(cluster) => {
            tokio::try_join!(cluster.proposals(&id), cluster.runs()).unwrap_or_default()
        }
        None => Default::default(),
    };
    runs.retain(|run| run.entity == record.entity.to_string());
    let explained = || all.iter().flatten().flat_map(|all| all.iter());
    Sheet {
        title: visible(&incident.title),
        class: "incident",
        head: head(&incident, &records, now),
        left: vec![
            why(all.first(), &incident),
            rules(explained().map(|one| &one.example), &records),
            timeline(explained().map(|one| &one.example), &incident, now),
            raw(explained().map(|one| &one.example), incident.count, now),
        ],
        right: [Some(next(ask, &incident, &records, alone))]
            .into_iter()
            .chain([(!alone).then(|| responses::proposals(ask, &id, &proposals, &runs))])
            .chain([Some(label(ask, &records, alone))])
            .chain([Some(related(sorted, &incident, &records, now))])
            .flatten()
            .collect(),
    }
}

fn unknown(id: ThreatId, error: Option<&Error>) -> Sheet {
    let head = html! {
        div.head #head { div {
            p.path { a href="/threats" { "Threats" } " / " span.mono { (&id.to_string()[..12]) } }
            h1 { "This finding is not known" }
            p.lede { "It was closed long ago, or never was. " a href="/threats" { "All threats" } }
        } }
    };
    let left =
        error.map(|error| html! { section.panel #why { (failed(Some(&error.to_string()))) } });
    let left = left.into_iter().map(Part::from).collect();
    Sheet { title: "Unknown".into(), class: "incident", head: head.into(), left, right: Vec::new() }
}

fn head(incident: &Incident, records: &[&Record], now: Timestamp) -> Part {
    let targets: BTreeSet<_> = records.iter().flat_map(|r| r.targets.iter()).collect();
    let length = incident.last_seen.since(incident.first_seen);
    html! {
        div.head #head { div {
            p.path { a href="/threats" { "Threats" } " / " span.mono { (visible(&incident.id)) } }
            h1 { (badge(incident.severity)) " " (visible(&incident.title)) }
            p.lede {
                (plural(incident.count, "verdict", "verdicts")) " since "
                    (when(incident.first_seen, now))
                @if length >= 1.0 { ", over " (duration(length)) }
                @if !targets.is_empty() {
                    ", against " (plural(targets.len() as u64, "target", "targets"))
                }
                ". Last seen " (when(incident.last_seen, now)) "."
            }
        } }
    }
    .into()
}

fn why(first: Option<&Why>, incident: &Incident) -> Part {
    let explained = match first {
        Some(Ok(all)) => all.iter().max_by(|a, b| {
            let rank = |one: &Explained| (one.example.verdict.severity, one.example.verdict.score);
            rank(a).partial_cmp(&rank(b)).unwrap_or(std::cmp::Ordering::Equal)
        }),
        _ => None,
    };
    let body = match (explained, first) {
        (Some(one), _) => reasons_of(one),
        (None, Some(Err(why))) => failed(Some(why)),
        _ => html! { p.none { "Its verdicts have made room for others. The rules and models that \
        reported it are named with its findings." } },
    };
    html! {
        section.panel #why aria-labelledby="why-title" {
            header {
                h2 #why-title { "Why" }
                @if let Some(one) = explained { span.more { (decided(&one.example)) } }
                @else { span.more { (incident.class.title()) } }
            }
            (body)
        }
    }
    .into()
}

/// Summarizes the rules and model votes behind a verdict.
fn decided(example: &Example) -> String {
    let threats = example.verdict.votes.iter();
    let threats =
        threats.filter(|v| matches!(v.ballot, threat::Ballot::Voted { threat: true, .. }));
    let rules = example.verdict.rules.len() as u64;
    match (threats.count(), rules) {
        (0, rules) => format!("{} matched", plural(rules, "rule", "rules")),
        (votes, 0) => format!("{votes} of 3 models voted threat"),
        (votes, rules) => {
            format!("{votes} of 3 models voted threat, {} matched", plural(rules, "rule", "rules"))
        }
    }
}

fn reasons_of(one: &Explained) -> Markup {
    let example = &one.example;
    html! {
        div.body {
            p.what.mono { (visible(&example.summary)) }
            @if let Some(reason) = reasons::main_reason(&example.contributions) { (reason) }
            div.cols.halves {
                div { h3 { "Votes" } (reasons::votes(example)) }
                div { h3 { "Rules" } (reasons::rules(&example.verdict.rules)) }
            }
            (reasons::features(&example.contributions))
            (reasons::deeper(one))
        }
    }
}

/// Lists every rule that matched in the incident, with its most severe example where one is loaded.
fn rules<'a>(examples: impl Iterator<Item = &'a Example>, records: &[&Record]) -> Part {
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
                    b { (rule_name(rule)) } " " (sev(rule.hit.severity))
                    p.mono { (visible(&cut(&rule.example.summary, 240))) }
                } }
                @for (title, id) in &others {
                    li { a href=(format!("/threats/{id}")) { (visible(title)) } }
                }
            } }
        }
    }
    .into()
}

/// A run of consecutive examples that matched the same rule.
struct Step<'a> {
    first: &'a Example,
    last: &'a Example,
    rule: Option<&'a str>,
    count: usize,
}

/// Orders examples by time and collapses repetitions.
fn steps<'a>(examples: impl Iterator<Item = &'a Example>) -> Vec<Step<'a>> {
    let mut all: Vec<&Example> = examples.collect();
    all.sort_by(|a, b| a.time.cmp(&b.time).then_with(|| a.summary.cmp(&b.summary)));
    let mut steps: Vec<Step<'a>> = Vec::new();
    for example in all {
        let gravest = example.verdict.rules.iter().max_by_key(|rule| rule.severity);
        let rule = gravest.map(|rule| rule.title.as_str());
        match steps.last_mut() {
            Some(step) if rule.is_some() && step.rule == rule => {
                (step.last, step.count) = (example, step.count + 1);
            }
            _ => steps.push(Step { first: example, last: example, rule, count: 1 }),
        }
    }
    steps
}

fn timeline<'a>(
    examples: impl Iterator<Item = &'a Example>,
    incident: &Incident,
    now: Timestamp,
) -> Part {
    let steps = steps(examples);
    let left_out = steps.len().saturating_sub(STEPS);
    let day = |at: Timestamp| time(at).split_once('T').map(|(day, _)| day.to_owned());
    let same = day(incident.first_seen) == day(incident.last_seen);
    // Omit the date if the incident lies within one day.
    let at = |at: Timestamp| match time(at).split_once('T') {
        Some((_, time)) if same => html! { time { (time.trim_end_matches('Z')) } },
        _ => when(at, now),
    };
    let first_day = day(incident.first_seen).filter(|_| same);
    html! {
        section.panel #timeline aria-labelledby="time-title" {
            header { h2 #time-title { "Timeline" }
                span.more { @if let Some(day) = first_day { (day) ", " } "UTC" } }
            ol.timeline {
                li { (at(incident.first_seen)) i.mark {} p { "First verdict" } }
                @for step in steps.iter().take(STEPS) {
                    li class=(severity_key(step.last.verdict.severity)) {
                        (at(step.first.time))
                        i {}
                        p {
                            @if let Some(rule) = step.rule { b { (visible(rule)) } " " }
                            span.mono { (visible(&cut(&step.first.summary, 240))) }
                            @if step.count > 1 {
                                span.soft { " and " (step.count - 1) " like it until "
                                    (at(step.last.time)) }
                            }
                        }
                    }
                }
                @if left_out > 0 { li { time {} i {} p.soft { (left_out) " more" } } }
                li { (at(incident.last_seen)) i.mark {} p { "Last verdict of "
                    (number(incident.count)) } }
            }
        }
    }
    .into()
}

fn raw<'a>(examples: impl Iterator<Item = &'a Example>, count: u64, now: Timestamp) -> Part {
    let mut all: Vec<&Example> = examples.filter(|example| !example.raw.is_empty()).collect();
    // One record for each rule comes first, so that repetitions cannot crowd out the rest.
    let best: Vec<&Example> = matched_rules(all.clone()).iter().map(|rule| rule.example).collect();
    let is_best = |example: &Example| best.iter().any(|best| std::ptr::eq(*best, example));
    all.sort_by_key(|example| Reverse((is_best(example), example.verdict.severity)));
    let shown = all.len().min(RAW);
    html! {
        section.panel #raw aria-labelledby="raw-title" {
            header {
                h2 #raw-title { "Raw records" }
                span.soft { (shown) " of " (number(count)) }
            }
            @if all.is_empty() { p.none { "None is kept any more." } }
            ol.raw { @for example in all.iter().take(RAW) { li {
                span.soft { (clock(example.time, now)) " · " (visible(&example.source)) ", line "
                    (number(example.position.line)) }
                pre tabindex="0" { (visible_record(&cut(&example.raw, RAW_SHOWN))) }
            } } }
        }
    }
    .into()
}

/// Renders the hidden form fields that identify the incident's findings.
fn ids(records: &[&Record]) -> Markup {
    html! { @for record in records { input type="hidden" name="finding" value=(record.id); } }
}

/// Returns the URL of this page.
fn here(records: &[&Record]) -> String {
    records.first().map_or_else(|| "/threats".into(), |first| format!("/threats/{}", first.id))
}

/// Returns a button's suffix with the number of findings, if there is more than one.
fn many(records: &[&Record]) -> String {
    if records.len() > 1 { format!(" all {}", records.len()) } else { String::new() }
}

/// Returns the URL of the form that adds an exception for the finding.
fn except(records: &[&Record]) -> String {
    records.first().map_or_else(String::new, |one| format!("/exceptions?finding={}", one.id))
}

fn next(ask: &Ask, incident: &Incident, records: &[&Record], alone: bool) -> Part {
    let owner = records.iter().find_map(|record| assignee(record));
    let is_closed = records.iter().all(|record| record.status() == Status::Closed);
    let may = ask.may(Resource::Threats);
    let work = deeds(alone, is_closed).iter().filter(|(say, ..)| !matches!(*say, "tp" | "fp"));
    html! {
        section.panel #next aria-labelledby="next-title" {
            header {
                h2 #next-title { "What to do" }
                span.more {
                    @if is_closed { "closed" } @else if let Some(who) = owner { (visible(who))
                        " works on it" }
                    @else if !alone { "unassigned" }
                }
            }
            div.body.stack {
                p { (visible(&incident.advice)) }
                form.acts method="post" action="/do/triage" {
                    input type="hidden" name="back" value=(here(records));
                    (ids(records))
                    @for (say, name, key) in work {
                        button.btn.main[*say == "take" && owner.is_none()] name="say" value=(say)
                            data-key=(key) disabled[!may] {
                            (name) (many(records)) " " kbd { (key) }
                        }
                    }
                }
                @if !may { (not_allowed(ask)) }
            }
        }
    }
    .into()
}

fn label(ask: &Ask, records: &[&Record], alone: bool) -> Part {
    let given = records.iter().find_map(|record| admin::label_of(record));
    let may = ask.may(Resource::Threats);
    let count = plural(records.len() as u64, "finding", "findings");
    html! {
        section.panel #label aria-labelledby="label-title" {
            header {
                h2 #label-title { "Label" }
                span.more { @if let Some(given) = given { (word(given)) } @else {
                    "models learn from it" } }
            }
            form.body.stack.choice method="post" action="/do/triage" {
                input type="hidden" name="back" value=(here(records));
                (ids(records))
                div.seg role="radiogroup" aria-label="Label" {
                    label { input type="radio" name="say" value="tp" required data-key="t";
                        "True positive " kbd { "t" } }
                    label { input type="radio" name="say" value="fp" data-key="f"; "False positive "
                        kbd { "f" } }
                    label { input type="radio" name="say" value="expected" data-key="e"; "Expected "
                        kbd { "e" } }
                    @if given.is_some() { label { input type="radio" name="say" value="unlabel";
                        "None" } }
                }
                div.plan {
                    h3 { "What this label changes" }
                    ul.for-none { li { "Choose what it turned out to be." } }
                    ul.for-fp {
                        li { "The models learn the events of " (count) " as benign"
                            @if alone { " at the next run." } @else {
                                ", on every node within seconds." } }
                        li { "The threshold rises for events that score as high, a little with \
                            each label." }
                        li { b { "Rules report it again." } " To stop that, "
                            a href=(except(records)) { "add an exception" } "." }
                    }
                    ul.for-expected {
                        li { "Right, but harmless: the narrowest " a href=(except(records)) {
                            "exception" } " hides the like for " (USUAL_DAYS) " days." }
                        li { "No model learns from it." }
                    }
                    ul.for-tp {
                        li { "No false positive moves a threshold above these events." }
                    }
                }
                div.acts { button.btn disabled[!may] {
                    (if alone { "Label" } else { "Label and close" }) (many(records)) } }
                @if !may { (not_allowed(ask)) }
            }
        }
    }
    .into()
}

/// Renders related entities and other incidents that involve the same hosts or accounts.
fn related(sorted: &Sorted, incident: &Incident, records: &[&Record], now: Timestamp) -> Part {
    let names: BTreeSet<String> = records
        .iter()
        .flat_map(|r| r.targets.iter().map(|target| host(target)))
        .chain([incident.entity.to_string()])
        .collect();
    let others = sorted.incidents.iter().filter(|one| {
        let about = one.threats.iter().filter_map(|id| sorted.record(*id));
        let mut named = about.flat_map(|r| r.targets.iter().map(|target| host(target)));
        one.id != incident.id
            && (names.contains(&one.entity.to_string()) || named.any(|name| names.contains(&name)))
    });
    let others: Vec<&Incident> = others.take(6).collect();
    let actors = incident.actors.iter().filter(|(name, _)| **name != *incident.entity.to_string());
    let targets: Vec<&String> =
        names.iter().filter(|n| **n != incident.entity.to_string()).collect();
    let find = |name: &str| format!("/threats?q={}", encoded(name));
    html! {
        section.panel #related aria-labelledby="related-title" {
            header { h2 #related-title { "Related" } }
            ul.related {
                li { (icon("host", "")) div {
                    a href=(find(&incident.entity.to_string())) {
                        (visible(&incident.entity.to_string())) }
                    p { "All findings about it" }
                } }
                @if !targets.is_empty() { li { (icon("net", "")) div {
                    b { (plural(targets.len() as u64, "target", "targets")) }
                    p { @for name in targets.iter().take(8) {
                        a.soft href=(find(name)) { (visible(&cut(name, 60))) } " " } }
                } } }
                @for (name, count) in actors.take(4) { li { (icon("user", "")) div {
                    a href=(find(name)) { (visible(name)) } p {
                        (plural(*count, "verdict", "verdicts")) }
                } } }
                @for one in &others { li class=(severity_key(one.severity)) { (icon("eye", "")) div
                    {
                    a href=(link(one)) { (visible(&one.title)) }
                    p { (one.severity.name()) ", " (clock(one.first_seen, now)) }
                } } }
            }
        }
    }
    .into()
}

/// Returns a target's host without its port.
fn host(target: &str) -> String {
    match detection::incidents::target_host(target) {
        Some((host, _)) => host.to_string(),
        None => target.to_owned(),
    }
}
