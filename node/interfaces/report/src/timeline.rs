//! The timeline of an incident: the activity of a host or account in chronological order, across
//! all logs.

use crate::evidence::is_superseded;
use domain::{EventClass, Example, FindingClass, Severity, Timestamp, technique};
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// Maximum seconds between two steps that describe the same activity.
const REPEAT_SECS: f64 = 60.0;

/// Steps by which a timeline may exceed its limit, because hiding so few saves no space.
const SPARE_STEPS: usize = 2;

/// One step in an incident's timeline.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TimelineStep<'r> {
    pub time: Timestamp,
    pub class: EventClass,
    /// Severity of this step alone.
    pub severity: Severity,
    /// A summary of the event.
    pub summary: &'r str,
    /// Title of the most severe matching rule, or `None` if only the models flagged the event.
    pub rule: Option<&'r str>,
    /// The ATT&CK technique of that rule.
    pub technique: Option<&'r str>,
}

impl TimelineStep<'_> {
    /// Returns whether this step retells `earlier`, as a related rule or a second log does. A
    /// severe step or a command line is always worth reading.
    fn repeats(&self, earlier: &Self) -> bool {
        self.severity < Severity::High
            && self.class != EventClass::Process
            && self.technique.is_some()
            && self.technique == earlier.technique
            && self.severity == earlier.severity
            && self.time.since(earlier.time) <= REPEAT_SECS
    }

    fn is_lateral_movement(&self) -> bool {
        let tactic = self.technique.and_then(|id| technique::TACTICS.get(technique::tactic(id)));
        tactic.is_some_and(|tactic| tactic.classes.contains(&FindingClass::LateralMovement))
    }
}

/// Returns a time both as text and in microseconds.
pub(crate) fn time_json(at: Timestamp) -> Value {
    json!({ "time": formatting::time(at), "micros": at.micros() })
}

/// Builds a timeline from an incident's examples, keeping the most severe step for each rule and
/// the highest-scoring window for each feature. Returns no steps if all are events of one kind,
/// which the incident's title already conveys. A command is always shown.
pub fn steps<'r>(examples: impl Iterator<Item = &'r Example>) -> Vec<TimelineStep<'r>> {
    // A window is a summary of what a host or account did over hours. Windows with the same top
    // feature describe the same anomaly.
    let (mut windows, events): (Vec<_>, Vec<_>) =
        examples.partition(|example| example.class == EventClass::Window);
    windows.sort_by(|a, b| b.verdict.score.total_cmp(&a.verdict.score).then(a.time.cmp(&b.time)));
    let mut features = BTreeSet::new();
    windows
        .retain(|example| features.insert(example.contributions.first().map(|top| &top.feature)));

    let mut steps: Vec<TimelineStep<'r>> = events
        .iter()
        .chain(&windows)
        .map(|example| {
            let rules = example.verdict.rules.iter().filter(|rule| !is_superseded(rule, example));
            let most_severe = rules.max_by_key(|rule| rule.severity);
            TimelineStep {
                time: example.time,
                class: example.class,
                severity: example.verdict.severity,
                summary: &example.summary,
                rule: most_severe.map(|rule| rule.title.as_str()),
                technique: most_severe.and_then(|rule| rule.technique.as_deref()),
            }
        })
        .collect();

    // An event that both a rule and a model have reported is one step.
    let named = steps.iter().filter(|step| step.rule.is_some());
    let named: BTreeSet<(Timestamp, &str)> = named.map(|step| (step.time, step.summary)).collect();
    steps.retain(|step| step.rule.is_some() || !named.contains(&(step.time, step.summary)));

    steps.sort_by_key(|step| (Reverse(step.severity), step.time, step.summary));
    let mut seen = BTreeSet::new();
    steps.retain(|step| seen.insert(step.rule.unwrap_or(step.summary)));
    steps.sort_by_key(|step| (step.time, step.summary));

    let kinds: BTreeSet<Option<&str>> = steps.iter().map(|step| step.rule).collect();
    // A rule's title does not tell which command ran, or which page was attacked.
    let has_detail = steps.iter().any(|step| {
        step.class == EventClass::Process
            || (step.class == EventClass::Http && step.severity >= Severity::Medium)
    });
    // A model's alert has no rule title to describe it.
    let has_model = !windows.is_empty()
        || events.iter().any(|example| example.verdict.pretrained_detector().is_some());
    if kinds.len() > 1 || has_model || has_detail { steps } else { Vec::new() }
}

/// Returns a timeline without the steps that repeat an earlier one.
pub(crate) fn without_repeats(steps: Vec<TimelineStep<'_>>) -> Vec<TimelineStep<'_>> {
    let mut kept = Vec::new();
    for step in steps {
        if !kept.iter().any(|earlier| step.repeats(earlier)) {
            kept.push(step);
        }
    }
    kept
}

/// Shortens a long timeline to `limit` steps: the last one, the latest lateral movement, and the
/// most severe of the others. Among equally severe steps, a new technique comes first, so that a
/// noisy start leaves room for the rest of the attack.
pub(crate) fn highlights<'r>(steps: &[TimelineStep<'r>], limit: usize) -> Vec<TimelineStep<'r>> {
    if steps.len() <= limit + SPARE_STEPS {
        return steps.to_vec();
    }
    let Some((last, earlier)) = steps.split_last() else { return Vec::new() };

    let mut techniques = BTreeSet::new();
    let (mut chosen, repeats): (Vec<TimelineStep<'r>>, Vec<_>) =
        earlier.iter().partition(|step| techniques.insert(step.technique));
    chosen.extend(repeats);
    let latest_move = steps.iter().rfind(|step| step.is_lateral_movement());
    chosen.sort_by_key(|step| Reverse((Some(step) == latest_move, step.severity)));
    chosen.truncate(limit.saturating_sub(1));

    chosen.sort_by_key(|step| (step.time, step.summary));
    chosen.push(*last);
    chosen
}
