//! The story of an incident: what was seen of a host or account, in its order, whichever log told
//! of it.

use super::RunReport;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use threat::{Example, Incident, Severity, Timestamp};

/// A step of a story.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Step<'r> {
    /// When.
    pub time: Timestamp,
    /// How bad it is by itself.
    pub severity: Severity,
    /// Who did what, with the programs that led to it.
    pub what: &'r str,
    /// The gravest rule that says why it matters; none where the models found it.
    pub rule: Option<&'r str>,
}

/// The steps of an incident of a run.
pub fn story<'r>(report: &'r RunReport, incident: &Incident) -> Vec<Step<'r>> {
    steps(examples(report, incident))
}

/// Returns the examples of all findings of an incident of a run.
pub fn examples<'r>(
    report: &'r RunReport,
    incident: &Incident,
) -> impl Iterator<Item = &'r Example> {
    incident.threats.iter().filter_map(|id| report.examples.get(id)).flatten()
}

/// The steps that these verdicts of an incident tell, each rule once, at its most severe; none
/// where it is of one kind, which its title tells.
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
