//! The timeline of an incident: the activity of a host or account in chronological order, across
//! all logs.

use super::RunReport;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use threat::{Example, Incident, Severity, Timestamp};

/// One step in an incident's timeline.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Step<'r> {
    pub time: Timestamp,
    /// Severity of this step alone.
    pub severity: Severity,
    /// A summary of the event, including the parent processes.
    pub what: &'r str,
    /// Title of the most severe matching rule, or `None` if only the models flagged the event.
    pub rule: Option<&'r str>,
}

/// Returns the timeline of an incident in a run report.
pub fn story<'r>(report: &'r RunReport, incident: &Incident) -> Vec<Step<'r>> {
    steps(examples(report, incident))
}

/// Returns the examples of all findings in an incident.
pub fn examples<'r>(
    report: &'r RunReport,
    incident: &Incident,
) -> impl Iterator<Item = &'r Example> {
    incident.threats.iter().filter_map(|id| report.examples.get(id)).flatten()
}

/// Builds a timeline from an incident's examples, keeping the most severe step for each rule.
/// Returns no steps if all are of one kind, which the incident's title already conveys.
pub fn steps<'r>(examples: impl Iterator<Item = &'r Example>) -> Vec<Step<'r>> {
    let mut steps: Vec<Step<'r>> = examples
        .map(|example| {
            let gravest = example.verdict.rules.iter().max_by_key(|rule| rule.severity);
            Step {
                time: example.time,
                severity: example.verdict.severity,
                what: &example.summary,
                rule: gravest.map(|rule| rule.title.as_str()),
            }
        })
        .collect();
    steps.sort_by_key(|step| (Reverse(step.severity), step.time, step.what));
    let mut told = BTreeSet::new();
    steps.retain(|step| told.insert(step.rule.unwrap_or(step.what)));
    steps.sort_by_key(|step| (step.time, step.what));
    let kinds: BTreeSet<Option<&str>> = steps.iter().map(|step| step.rule).collect();
    if kinds.len() > 1 { steps } else { Vec::new() }
}
