//! Control flow checks: every edge leads to an existing step, every step is reachable, and every
//! path ends.

use super::{Findings, Grade, pointer};
use crate::document::{Id, Kind, Playbook};
use std::collections::{BTreeMap, BTreeSet};

/// Reports problems in the step graph.
pub fn check(playbook: &Playbook, dialect: Grade, findings: &mut Findings) {
    start(playbook, findings);
    for (id, step) in &playbook.workflow {
        for way in step.ways() {
            let at = [&["workflow", id.as_str()], way.property.as_slice()].concat();
            let text = match playbook.workflow.get(way.to).map(|to| &to.kind) {
                None => format!("there is no step {}: add it, or name another one", way.to),
                Some(Kind::Start) => "nothing leads to a start step: name the step after it".into(),
                _ => continue,
            };
            findings.add(Grade::Error, pointer(&at), text);
        }
        let at = pointer(&["workflow", id]);
        if step.on_completion.is_some() && (step.on_success.is_some() || step.on_failure.is_some())
        {
            let text = "on_completion is for any outcome: remove it, or on_success and on_failure";
            findings.add(dialect, at.clone(), text);
        }
        let goes_on = step.on_completion.is_some() || step.on_success.is_some();
        if !goes_on && !matches!(step.kind, Kind::End) {
            let text = "no step follows when it went well: add on_completion or on_success, \
                        at last to an end step";
            findings.add(dialect, at, text);
        }
    }
    circles(playbook, findings);
    let reached = reached(playbook, starts(playbook));
    for id in playbook.workflow.keys().filter(|id| !reached.contains(*id)) {
        let text = "no step leads here: name it in another step, or remove it";
        findings.add(dialect, pointer(&["workflow", id]), text);
    }
}

/// Returns the playbook's entry points.
fn starts(playbook: &Playbook) -> Vec<&Id> {
    playbook.workflow_exception.iter().chain([&playbook.workflow_start]).collect()
}

fn start(playbook: &Playbook, findings: &mut Findings) {
    let kind = |id: &Id| playbook.workflow.get(id).map(|step| &step.kind);
    if !matches!(kind(&playbook.workflow_start), Some(Kind::Start)) {
        let text = "this names no start step of the workflow: name the one that all begins with";
        findings.add(Grade::Error, pointer(&["workflow_start"]), text);
    }
    if playbook.workflow_exception.as_ref().is_some_and(|id| kind(id).is_none()) {
        let text = "this step is not in the workflow: add it, or name another one";
        findings.add(Grade::Error, pointer(&["workflow_exception"]), text);
    }
}

/// Returns the steps reachable from `from`, including those steps themselves.
pub fn reached<'a>(playbook: &'a Playbook, from: Vec<&'a Id>) -> BTreeSet<&'a Id> {
    let (mut reached, mut open) = (BTreeSet::new(), from);
    while let Some(id) = open.pop() {
        if let Some(step) = playbook.workflow.get(id).filter(|_| reached.insert(id)) {
            open.extend(step.ways().into_iter().map(|way| way.to));
        }
    }
    reached
}

/// Reports cycles, which would never terminate because only a while step may repeat. After
/// repeatedly removing steps with no incoming or no outgoing edge, the remaining steps lie on or
/// between cycles.
fn circles(playbook: &Playbook, findings: &mut Findings) {
    let mut left: BTreeMap<&Id, Vec<&Id>> = BTreeMap::new();
    for (id, step) in &playbook.workflow {
        left.insert(id, step.ways().into_iter().map(|way| way.to).collect());
    }
    loop {
        let led_to: BTreeSet<&Id> = left.values().flatten().copied().collect();
        let known: BTreeSet<&Id> = left.keys().copied().collect();
        let before = left.len();
        left.retain(|id, to| led_to.contains(id) && to.iter().any(|to| known.contains(to)));
        if left.len() == before {
            break;
        }
    }
    for (id, to) in &left {
        if let Some(next) = to.iter().find(|next| left.contains_key(**next)) {
            let text = format!(
                "this step comes after itself, by way of {next}, and the playbook would not end: \
                 repeat steps with a while-condition step"
            );
            findings.add(Grade::Error, pointer(&["workflow", id]), text);
        }
    }
}
