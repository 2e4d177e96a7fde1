//! Renders incidents and their recommended actions as text and as JSON.

use super::TerminalStyle;
use super::lines::{TextPage, shorten};
use super::story::{show_answers, show_story};
use crate::evidence::{is_superseded, rule_name, rules_json};
use crate::story::{incompleteness, steps_json};
use crate::story_views::AnswerView;
use crate::timeline::{TimelineStep, highlights, steps, time_json, without_repeats};
use crate::{IncidentEvidence, RunReport};
use domain::evidence::matched_rules;
use domain::{DetectorKind, Example, Incident, Severity};
use features::first_seen::facts::FirstSeen;
use formatting::{number, plural, span, visible};
use incidents::story::Story;
use serde_json::{Value, json};

/// The rows of one intrusion: a screen, or a printed page.
const MAX_ROWS: usize = 60;

/// The numbers of lines that a story is cut to, until it fits.
const STORY_LINES: [usize; 6] = [24, 20, 17, 14, 12, 10];

/// Maximum finding IDs listed per incident, for use with `explain` or `label`.
const MAX_FINDING_IDS: usize = 5;

/// Number of steps shown of a long timeline. The HTML report has all of them.
const MAX_STEPS: usize = 10;

/// Maximum values shown in one line of those that were seen for the first time. JSON has all.
const MAX_FACTS: usize = 12;

const MAX_STEP_CHARS: usize = 160;

/// Maximum rules named after a story that has no line for them.
const MAX_UNTOLD_RULES: usize = 6;

pub const MAX_DETAILED_INCIDENTS: usize = 20;

/// Maximum number of further incidents that get one line each. The rest are counted.
const MAX_LISTED_INCIDENTS: usize = 200;

/// Shows the incidents of a run: the most severe in full, then one line each.
pub(super) fn show_run(page: &mut TextPage, report: &RunReport) {
    let mut remaining = report.incidents.iter();
    for incident in remaining.by_ref().take(MAX_DETAILED_INCIDENTS) {
        page.blank();
        show_with_evidence(page, &report.evidence(incident));
    }
    if remaining.len() == 0 {
        return;
    }

    page.blank();
    for incident in remaining.by_ref().take(MAX_LISTED_INCIDENTS) {
        page.severity(incident.severity, &visible(&incident.title));
    }
    if remaining.len() > 0 {
        page.plain(&format!(
            "and {}",
            plural(remaining.len() as u64, "more incident", "more incidents")
        ));
    }
    page.plain("--output json and --report have the details of every incident");
}

/// Renders incidents without their timelines, as newline-terminated lines.
pub fn incidents(all: &[Incident], style: &TerminalStyle) -> String {
    let mut page = TextPage::new(style);
    for (index, incident) in all.iter().enumerate() {
        if index > 0 {
            page.blank();
        }
        show_incident(&mut page, incident);
        let id = |id: &domain::FindingId| id.to_string()[..12].to_owned();
        let ids: Vec<String> = incident.findings.iter().take(MAX_FINDING_IDS).map(id).collect();
        page.field("incident", &incident.id);
        page.field("findings", &ids.join(", "));
    }
    page.finish()
}

/// Shows the answers and the story of an intrusion, and otherwise the incident's timeline.
fn show_with_evidence(page: &mut TextPage, evidence: &IncidentEvidence) {
    let IncidentEvidence { incident, examples, .. } = evidence;
    let answers = evidence.answers();
    if answers.is_empty() {
        show_incident(page, incident);
        show_timeline(page, examples);
    } else {
        let mut head = page.fresh();
        show_parties(&mut head, incident);
        show_time(&mut head, incident);
        show_answers(&mut head, &answers);
        show_actions(&mut head, incident);
        page.append(&head);
        show_story_within(page, evidence, MAX_ROWS.saturating_sub(head.rows()));
    }

    if let Some(warning) = incompleteness(evidence.gaps()) {
        page.field("warning", &warning);
    }
}

/// Shows as much of the story as fits into `rows`, but at least its main steps.
fn show_story_within(page: &mut TextPage, evidence: &IncidentEvidence, rows: usize) {
    let mut body = page.fresh();
    for story in STORY_LINES.into_iter().filter_map(|limit| evidence.story(limit)) {
        body = page.fresh();
        show_story(&mut body, &story);
        show_untold_rules(&mut body, &evidence.examples, &story);
        if body.rows() < rows {
            break;
        }
    }
    page.blank();
    page.append(&body);
}

/// Shows the title, the reasons for the severity, and the parties.
fn show_parties(page: &mut TextPage, incident: &Incident) {
    page.severity(incident.severity, &visible(&incident.title));
    for reason in &incident.escalations {
        page.field("escalated", &visible(reason));
    }
    for (role, parties) in domain::party::by_role(&incident.parties) {
        page.field(role.name(), &formatting::party_names(parties));
    }
}

fn show_time(page: &mut TextPage, incident: &Incident) {
    let length = incident.last_seen.since(incident.first_seen);
    let when = span(incident.first_seen, incident.last_seen);
    let when =
        if length >= 1.0 { format!("{when} ({})", formatting::duration(length)) } else { when };
    page.field("time", &when);
}

fn show_actions(page: &mut TextPage, incident: &Incident) {
    for (number, step) in (1..).zip(incident.steps()) {
        page.field(if number == 1 { "actions" } else { "" }, &format!("{number}. {step}"));
    }
}

fn show_incident(page: &mut TextPage, incident: &Incident) {
    show_parties(page, incident);

    let mut attackers: Vec<String> = incident
        .actors
        .iter()
        .take(3)
        .map(|(actor, count)| format!("{} ({})", visible(actor), number(*count)))
        .collect();
    let others = incident.actor_count.saturating_sub(attackers.len() as u64);
    if others > 0 {
        attackers.push(plural(others, "other", "others"));
    }
    page.field("entities", &formatting::list(&attackers));
    show_time(page, incident);

    let mut details = vec![
        plural(incident.count, "matching event", "matching events"),
        plural(incident.findings.len() as u64, "finding", "findings"),
    ];
    if incident.score > 0.0 {
        details.push(format!("score {:.1}", incident.score));
    }
    page.field("details", &details.join(" · "));

    if !incident.techniques.is_empty() {
        page.field("ATT&CK", &visible(&incident.technique_labels()));
    }
    show_actions(page, incident);
}

/// Names the rules of Medium or above that no line of the story has.
fn show_untold_rules(page: &mut TextPage, examples: &[Example], story: &Story<'_>) {
    let told: Vec<&str> = story.lines().filter_map(|line| line.cause?.rule()).collect();
    let mut rules = matched_rules(examples);
    rules.retain(|rule| rule.hit.severity >= Severity::Medium);
    rules
        .retain(|rule| !is_superseded(rule.hit, rule.example) && !told.contains(&&*rule.hit.title));

    let mut titles: Vec<String> =
        rules.iter().take(MAX_UNTOLD_RULES).map(|rule| visible(&rule.hit.title)).collect();
    if rules.len() > titles.len() {
        titles.push(format!("{} more", rules.len() - titles.len()));
    }
    if !titles.is_empty() {
        page.field("also", &titles.join(" · "));
    }
}

/// Shows what was new, the main steps in order of time, and every other rule that matched.
fn show_timeline(page: &mut TextPage, examples: &[Example]) {
    for phrase in FirstSeen::of(examples).phrases(MAX_FACTS) {
        page.field("new", &visible(&phrase));
    }

    let steps = without_repeats(steps(examples.iter()));
    let shown = highlights(&steps, MAX_STEPS);
    for (index, step) in shown.iter().enumerate() {
        let summary = shorten(&visible(step.summary), MAX_STEP_CHARS);
        let rule = step.rule.map_or(String::new(), |rule| format!("{}: ", visible(rule)));
        let name = if index == 0 { "timeline" } else { "" };
        page.field(name, &format!("{} {rule}{summary}", formatting::time(step.time)));
    }
    if shown.len() < steps.len() {
        page.field("", &format!("({} of {} steps)", shown.len(), steps.len()));
    }

    show_worst_commands(page, examples);

    let mut rules = matched_rules(examples);
    // Informational rules only feed correlations, and a single rule adds little to the title.
    rules.retain(|rule| rule.hit.severity >= Severity::Low);
    rules.retain(|rule| !is_superseded(rule.hit, rule.example));
    if rules.len() > 1 {
        rules.retain(|rule| shown.iter().all(|step| step.rule != Some(rule.hit.title.as_str())));
        let name = if shown.is_empty() { "rules" } else { "also" };
        if !rules.is_empty() {
            page.field(name, &rules.iter().map(rule_name).collect::<Vec<_>>().join(" · "));
        }
    }
}

/// Lists the commands that make up the highest score of a process tree, with their strongest terms.
fn show_worst_commands(page: &mut TextPage, examples: &[Example]) {
    let trees = (examples.iter()).filter(|example| {
        example.verdict.pretrained_detector() == Some(DetectorKind::ProcessTrees)
    });
    let Some(worst) = trees.max_by(|a, b| a.verdict.score.total_cmp(&b.verdict.score)) else {
        return;
    };
    for (index, command) in worst.contributions.iter().enumerate() {
        page.field(if index == 0 { "commands" } else { "" }, &visible(&command.observed));
    }
}

/// Renders an incident with its story or timeline, as newline-terminated lines.
pub fn with_timeline(evidence: &IncidentEvidence, style: &TerminalStyle) -> String {
    let mut page = TextPage::new(style);
    show_with_evidence(&mut page, evidence);
    if !evidence.missing_nodes.is_empty() {
        let nodes = visible(&formatting::list(&evidence.missing_nodes));
        page.field("warning", &format!("Steps may be missing. No response from {nodes}."));
    }
    page.finish()
}

/// Returns an incident as JSON, with its story or timeline and every rule that matched.
pub fn with_timeline_json(evidence: &IncidentEvidence) -> Value {
    let examples = &evidence.examples;
    let mut value = incident_json(&evidence.incident);
    let step = |step: &TimelineStep<'_>| {
        let time = time_json(step.time);
        let severity = step.severity.name();
        json!({ "time": time, "severity": severity, "rule": step.rule, "what": step.summary })
    };

    if let Some(story) = evidence.story(usize::MAX) {
        let answers = story.answers(&evidence.incident);
        value["answers"] = json!(Vec::from_iter(answers.iter().map(AnswerView::from)));
        value["story"] = steps_json(&evidence.steps, evidence.investigation.as_deref());
        value["hunt_for"] = json!(story.indicators);
    } else {
        value["story"] = steps(examples.iter()).iter().map(step).collect();
    }
    value["search_gaps"] = json!(evidence.gaps());
    value["first_seen_facts"] = json!(FirstSeen::of(examples));
    value["matched_rules"] = rules_json(examples);
    value
}

pub fn incident_json(incident: &Incident) -> Value {
    json!(pipeline::findings::incident_view::IncidentSummary::from(incident))
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::Position;
    use domain::explanation::Replay;
    use domain::verdict::Absence;
    use domain::{
        Ballot, DetectorKind, EventClass, RuleHit, Timestamp, Verdict, VerdictSource, Vote,
    };
    use std::collections::BTreeMap;

    fn example(second: i64, technique: &str, titles: &[&str]) -> Example {
        let hit = |&title: &&str| RuleHit {
            id: title.into(),
            title: title.into(),
            severity: Severity::Medium,
            technique: Some(technique.into()),
            fields: Vec::new(),
            correlation: false,
        };
        let ballot = Ballot::Missing(Absence::Learning);
        let verdict = Verdict {
            event: 0,
            flagged: true,
            score: 0.0,
            severity: Severity::Medium,
            source: VerdictSource::Rules,
            votes: [Vote { detector: DetectorKind::Forest, ballot }; 3],
            rules: titles.iter().map(hit).collect(),
            bundle: 0,
            inputs: 0,
        };

        Example {
            time: Timestamp::from_micros(second * 1_000_000),
            class: EventClass::Authentication,
            source: "auth.log".into(),
            position: Position::default(),
            raw: String::new(),
            summary: "event".into(),
            verdict,
            contributions: Vec::new(),
            replay: Replay::default(),
            context: BTreeMap::new(),
        }
    }

    fn timeline(examples: &[Example]) -> String {
        let style = TerminalStyle { colour: false, width: 200 };
        let mut page = TextPage::new(&style);
        show_timeline(&mut page, examples);
        page.finish()
    }

    #[test]
    fn long_timeline_shows_each_technique_and_its_end() {
        let scan = |hour: i64| example(hour * 3600, "T1046", &[&format!("Scan {hour}")]);
        let mut examples: Vec<Example> = (0..20).map(scan).collect();
        examples.extend([example(20 * 3600, "T1543", &["New service"]), scan(21)]);

        let text = timeline(&examples);

        for part in ["New service: event", "Scan 21: event", "(10 of 22 steps)"] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }

    fn severe_steps(count: i64) -> Vec<Example> {
        let step = |second| {
            let mut step = example(second, "T1543", &[&format!("Service {second}")]);
            step.verdict.severity = Severity::High;
            step
        };
        (0..count).map(step).collect()
    }

    #[test]
    fn lateral_movement_is_shown_among_more_severe_steps() {
        let mut examples = severe_steps(20);
        examples.push(example(15, "T1021.001", &["Outbound RDP"]));

        assert!(timeline(&examples).contains("Outbound RDP: event"));
    }

    #[test]
    fn timeline_is_not_shortened_by_only_two_steps() {
        assert_eq!(timeline(&severe_steps(12)).matches(": event").count(), 12);
        assert_eq!(timeline(&severe_steps(13)).matches(": event").count(), 10);
    }

    #[test]
    fn repeat_within_a_minute_is_only_named() {
        let text = timeline(&[
            example(0, "T1133", &["Logon"]),
            example(49, "T1133", &["Session"]),
            example(90, "T1133", &["Return"]),
        ]);

        for part in ["Logon: event", "Session (T1133", "Return: event"] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }

    #[test]
    fn attack_is_called_slow_only_if_no_fast_rule_matched() {
        let fast = "Successful logon after brute force";
        let slow = "Successful logon after slow brute force";
        let text =
            |titles| timeline(&[example(0, "T1046", &["Scan"]), example(1, "T1110", titles)]);

        let both = [fast, slow];
        assert!(!text(&both).contains(slow));
        assert!(text(&both[1..]).contains(slow));
    }
}
