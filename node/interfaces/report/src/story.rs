//! Renders the [story](Story) of an intrusion as HTML, for the report and the console, and as JSON.

use crate::timeline::time_json;
use domain::Timestamp;
use domain::timeline::Step;
use formatting::{plural, severity_key, time, visible};
use incidents::investigation::{FoundStep, Investigation};
use incidents::story::{Answer, FoundSteps, Line, Question, Story};
use maud::{Html, html};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// The lines of a story on a page.
pub const MAX_PAGE_LINES: usize = 80;

/// The entries of a story in JSON. The exported timeline has all events.
const MAX_JSON_STEPS: usize = 300;

/// The heading of the matches that nothing connects to the intrusion.
pub(crate) const APART_HEADING: &str = "Other matches, without a known connection";

/// Formats the times of consecutive lines, and gives the date only where it changes.
#[derive(Default)]
pub(crate) struct Calendar {
    day: String,
}

impl Calendar {
    /// Returns the date if it differs from that of the previous call, and the time of day.
    pub(crate) fn split(&mut self, at: Timestamp) -> (Option<String>, String) {
        let whole = time(at);
        let (day, clock) = whole.split_once('T').unwrap_or(("", &whole));
        let is_new_day = self.day != day;
        day.clone_into(&mut self.day);
        (is_new_day.then(|| day.to_owned()), clock.trim_end_matches('Z').to_owned())
    }
}

/// Describes the lines that a story has no room for.
pub(crate) fn omission(story: &Story<'_>) -> Option<String> {
    let count = plural(story.omitted as u64, "less important step", "less important steps");
    (story.omitted > 0).then(|| format!("Left out: {count}."))
}

/// Says that an investigation may lack steps, and why.
pub fn incompleteness(gaps: &[String]) -> Option<String> {
    (!gaps.is_empty()).then(|| format!("The search was incomplete: {}.", visible(&gaps.join("; "))))
}

/// Renders the answers about an intrusion. `link` gives the page of the events of a step.
pub fn answers_html(answers: &[Answer<'_>], link: &dyn Fn(&Line<'_>) -> Option<String>) -> Html {
    html! {
        dl.answers {
            @for Answer { question, text, lines } in answers {
                dt { (question.heading()) }
                dd {
                    @if *question == Question::Actions {
                        ol { @for step in text.split_inclusive(". ") { li { (step) } } }
                    } @else if !text.is_empty() {
                        p { (visible(text)) }
                    }
                    @for line in lines {
                        p {
                            a href=[link(line)] { time { (time(line.time)) } } " "
                            code { (visible(&line.step.summary)) }
                        }
                    }
                }
            }
        }
    }
}

fn lines_html(lines: &[Line<'_>]) -> Html {
    let mut calendar = Calendar::default();
    html! {
        ol {
            @for line in lines {
                @let (day, clock) = calendar.split(line.time);
                @if let Some(day) = day { li.soft { (day) ", UTC" } }
                li {
                    time.soft datetime=(time(line.time)) { (clock) }
                    p class={ "depth-" (line.depth) } {
                        code { (visible(&line.text)) }
                        @if let Some(cause) = line.cause {
                            " " b class=(severity_key(cause.severity)) { (visible(&cause.title)) }
                        }
                        @if !line.notes.is_empty() {
                            " " span.soft { (visible(&line.notes.join("; "))) }
                        }
                    }
                }
            }
        }
    }
}

/// Renders a story. `link` gives the page that searches for an address, a domain or a file.
pub fn story_html(story: &Story<'_>, link: &dyn Fn(&str) -> Option<String>) -> Html {
    html! {
        div.attack-story {
            @for thread in &story.threads {
                h3 { (visible(&thread.heading)) }
                (lines_html(&thread.lines))
            }
            @if !story.apart.is_empty() {
                h3 { (APART_HEADING) }
                (lines_html(&story.apart))
            }
            @if let Some(omission) = omission(story) { p.soft { (omission) } }

            @if story.indicators.lists().next().is_some() {
                h3 { "Hunt for these on other hosts" }
                dl.facts {
                    @for (kind, values) in story.indicators.lists() {
                        dt { (kind) }
                        dd.mono {
                            @for value in values {
                                div { a href=[link(value)] { (visible(value)) } }
                            }
                        }
                    }
                }
            }
        }
    }
}

fn step_json(step: &Step, found: Option<&FoundStep>) -> Value {
    let Step { time, parties, cause, summary, trace, record } = step;
    let trace = trace.as_deref();
    let record = found.map_or(record, |found| &found.first.record);
    let hex = |id: u64| format!("{id:016x}");
    let entity = [&parties.host, &parties.account].into_iter().find(|name| !name.is_empty());

    let mut value = json!({
        "time": time_json(*time),
        "severity": cause.severity.name(),
        "rule": cause.rule(),
        "what": summary,
        "entity": entity,
        "activity": trace.map(|trace| trace.activity.to_string()),
        "process": trace.and_then(|trace| trace.process).map(hex),
        "parent": trace.and_then(|trace| trace.parent).map(hex),
        "command": step.command(),
        "kind": found.map(|found| found.kind.name()),
        "count": found.map(|found| found.count),
        "last": found.map(|found| time_json(found.last)),
        "raw": Some(record).filter(|record| !record.is_empty()),
    });
    if let Some(members) = value.as_object_mut() {
        members.retain(|key, member| key == "rule" || !member.is_null());
    }
    value
}

/// Returns the steps in order of time. If there are too many, the matches take precedence, then the
/// commands and what searches have found. Repeated matches without a known cause come last.
pub(crate) fn steps_json(steps: &[Step], investigation: Option<&Investigation>) -> Value {
    let found = FoundSteps::new(investigation);
    let mut steps: Vec<&Step> = steps.iter().collect();
    steps.extend(found.besides(&steps));
    steps.sort_by_key(|step| (step.time, &step.summary, &step.cause.title));

    let mut rules = BTreeSet::new();
    steps.sort_by_cached_key(|&step| {
        let is_found = found.of(step).is_some();
        let is_repeated = !rules.insert(&step.cause.title) && step.trace.is_none() && !is_found;
        (is_repeated, step.cause.is_related(), step.command().is_none() && !is_found)
    });
    steps.truncate(MAX_JSON_STEPS);
    steps.sort_by_key(|step| (step.time, &step.summary, &step.cause.title));
    steps.into_iter().map(|step| step_json(step, found.of(step))).collect()
}
