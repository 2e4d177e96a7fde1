//! Renders incidents and their recommended actions as text and as JSON.

use super::lines::Page;
use super::{Style, at};
use crate::RunReport;
use crate::evidence::{rule_name, rules_json};
use crate::story::{Step, examples, steps};
use serde_json::{Value, json};
use std::cmp::Reverse;
use text::{number, plural, span, visible};
use threat::evidence::matched_rules;
use threat::{Example, Incident, Severity};

/// Maximum finding IDs listed per incident, for use with `explain` or `label`.
const FINDINGS: usize = 5;

/// Maximum timeline steps shown. The HTML report has all of them.
const STEPS: usize = 8;

/// Maximum characters of a step's summary.
const STEP_CHARS: usize = 160;

/// Maximum number of incidents shown in full.
pub const INCIDENTS_SHOWN: usize = 20;

/// Maximum number of further incidents that get one line each. The rest are counted.
const INCIDENTS_LISTED: usize = 200;

/// Shows the incidents of a run: the most severe in full, then one line each.
pub(super) fn show_run(page: &mut Page, report: &RunReport) {
    let mut all = report.incidents.iter();
    for incident in all.by_ref().take(INCIDENTS_SHOWN) {
        page.blank();
        show_incident(page, incident);
        show_story(page, &examples(report, incident).collect::<Vec<_>>());
    }
    if all.len() == 0 {
        return;
    }
    page.blank();
    for incident in all.by_ref().take(INCIDENTS_LISTED) {
        page.severity(incident.severity, &visible(&incident.title));
    }
    if all.len() > 0 {
        page.plain(&format!("and {}", plural(all.len() as u64, "more incident", "more incidents")));
    }
    page.plain("--json and --report have the details of every incident");
}

/// Renders incidents without their timelines, as newline-terminated lines.
pub fn incidents(all: &[Incident], style: &Style) -> String {
    let mut page = Page::new(style);
    for (n, incident) in all.iter().enumerate() {
        if n > 0 {
            page.blank();
        }
        show_incident(&mut page, incident);
        let id = |id: &threat::ThreatId| id.to_string()[..12].to_owned();
        let some: Vec<String> = incident.threats.iter().take(FINDINGS).map(id).collect();
        page.field("finds", &some.join(", "));
    }
    page.finish()
}

fn show_incident(page: &mut Page, i: &Incident) {
    page.severity(i.severity, &visible(&i.title));
    let mut who: Vec<String> =
        i.actors.iter().take(3).map(|(a, n)| format!("{} ({})", visible(a), number(*n))).collect();
    let others = i.actor_count.saturating_sub(who.len() as u64);
    if others > 0 {
        who.push(plural(others, "other", "others"));
    }
    page.field("who", &text::list(&who));
    let length = i.last_seen.since(i.first_seen);
    let when = span(i.first_seen, i.last_seen);
    let when = if length >= 1.0 { format!("{when} ({})", text::duration(length)) } else { when };
    page.field("when", &when);
    let mut what = vec![
        i.class.title().to_owned(),
        plural(i.count, "verdict", "verdicts"),
        plural(i.threats.len() as u64, "finding", "findings"),
    ];
    if i.score > 0.0 {
        what.push(format!("score {:.1}", i.score));
    }
    if !i.techniques.is_empty() {
        what.push(i.techniques.iter().map(|t| visible(t)).collect::<Vec<_>>().join(", "));
    }
    page.field("what", &what.join(" · "));
    page.field("next", &i.advice);
}

/// Shows the most severe steps in order of time, then every other rule that matched.
fn show_story(page: &mut Page, examples: &[&Example]) {
    let steps = steps(examples.iter().copied());
    let mut gravest: Vec<&Step<'_>> = steps.iter().collect();
    gravest.sort_by_key(|step| (Reverse(step.severity), step.time));
    gravest.truncate(STEPS);
    gravest.sort_by_key(|step| step.time);
    for (n, step) in gravest.iter().enumerate() {
        let what: String = visible(step.what).chars().take(STEP_CHARS).collect();
        let rule = step.rule.map_or(String::new(), |rule| format!("{}: ", visible(rule)));
        let name = if n == 0 { "story" } else { "" };
        page.field(name, &format!("{} {rule}{what}", text::time(step.time)));
    }
    let mut rules = matched_rules(examples.iter().copied());
    // Informational rules only feed correlations, and a single rule adds little to the title.
    rules.retain(|rule| rule.hit.severity >= Severity::Low);
    if rules.len() > 1 {
        rules.retain(|rule| gravest.iter().all(|step| step.rule != Some(rule.hit.title.as_str())));
        let name = if gravest.is_empty() { "rules" } else { "also" };
        if !rules.is_empty() {
            page.field(name, &rules.iter().map(rule_name).collect::<Vec<_>>().join(" · "));
        }
    }
}

/// Renders an incident with its timeline, as newline-terminated lines.
pub fn with_story(incident: &Incident, examples: &[Example], style: &Style) -> String {
    let mut page = Page::new(style);
    show_incident(&mut page, incident);
    show_story(&mut page, &examples.iter().collect::<Vec<_>>());
    page.finish()
}

/// Returns an incident of a run as JSON, with its timeline.
pub(super) fn told_json(report: &RunReport, incident: &Incident) -> Value {
    with_story_json(incident, examples(report, incident))
}

/// Returns an incident as JSON, with its timeline and every rule that matched.
pub fn with_story_json<'a>(
    incident: &Incident,
    examples: impl IntoIterator<Item = &'a Example>,
) -> Value {
    let examples: Vec<&Example> = examples.into_iter().collect();
    let mut told = incident_json(incident);
    let step = |s: &Step<'_>| {
        let (time, severity) = (at(s.time), s.severity.name());
        json!({ "time": time, "severity": severity, "rule": s.rule, "what": s.what })
    };
    told["story"] = steps(examples.iter().copied()).iter().map(step).collect();
    told["matched_rules"] = rules_json(examples);
    told
}

/// Returns an incident as JSON.
pub fn incident_json(i: &Incident) -> Value {
    let actors = i.actors.iter().map(|(a, n)| json!({ "name": a, "count": n }));
    json!({
        "id": i.id, "title": i.title, "severity": i.severity.name(),
        "severity_id": i.severity.id(), "class": i.class.name(),
        "entity": i.entity.to_string(), "entity_kind": i.entity.kind(),
        "techniques": i.techniques, "score": f64::from(i.score), "count": i.count,
        "first_seen": at(i.first_seen), "last_seen": at(i.last_seen),
        "actors": actors.collect::<Vec<_>>(),
        "actor_count": i.actor_count, "findings": i.threats, "advice": i.advice,
    })
}
