//! The timeline of an incident: the activity of a host or account in chronological order, across
//! all logs.

use crate::evidence::is_superseded;
use domain::{EventClass, Example, Severity, Timestamp};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// One step in an incident's timeline.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct TimelineStep<'r> {
    pub time: Timestamp,
    /// Severity of this step alone.
    pub severity: Severity,
    /// A summary of the event, including the parent processes.
    pub summary: &'r str,
    /// Title of the most severe matching rule, or `None` if only the models flagged the event.
    pub rule: Option<&'r str>,
    /// The ATT&CK technique of that rule.
    pub technique: Option<&'r str>,
}

/// Builds a timeline from an incident's examples, keeping the most severe step for each rule and
/// the highest-scoring window for each feature. Returns no steps if all are events of one kind,
/// which the incident's title already conveys.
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
                severity: example.verdict.severity,
                summary: &example.summary,
                rule: most_severe.map(|rule| rule.title.as_str()),
                technique: most_severe.and_then(|rule| rule.technique.as_deref()),
            }
        })
        .collect();

    steps.sort_by_key(|step| (Reverse(step.severity), step.time, step.summary));
    let mut seen = BTreeSet::new();
    steps.retain(|step| seen.insert(step.rule.unwrap_or(step.summary)));
    steps.sort_by_key(|step| (step.time, step.summary));

    let kinds: BTreeSet<Option<&str>> = steps.iter().map(|step| step.rule).collect();
    if kinds.len() > 1 || !windows.is_empty() { steps } else { Vec::new() }
}

/// Shortens a timeline to `limit` steps: the last one, and the most severe of the others. Among
/// equally severe steps, a new technique comes first, so that a noisy start leaves room for the
/// rest of the attack.
pub(crate) fn highlights<'r>(steps: &[TimelineStep<'r>], limit: usize) -> Vec<TimelineStep<'r>> {
    let Some((last, earlier)) = steps.split_last() else { return Vec::new() };

    let mut techniques = BTreeSet::new();
    let (mut chosen, repeats): (Vec<TimelineStep<'r>>, Vec<_>) =
        earlier.iter().partition(|step| techniques.insert(step.technique));
    chosen.extend(repeats);
    chosen.sort_by_key(|step| Reverse(step.severity));
    chosen.truncate(limit.saturating_sub(1));

    chosen.sort_by_key(|step| (step.time, step.summary));
    chosen.push(*last);
    chosen
}
