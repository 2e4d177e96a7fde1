//! Control flow checks: every edge leads to a step, every step is reachable, and every path ends.
//!
//! `pointer` gives a problem's place in the playbook as a JSON pointer.

use super::{Diagnostics, pointer};
use crate::document::{Id, Playbook, Step, StepKind};
use std::collections::{BTreeMap, BTreeSet};

pub fn check(playbook: &Playbook, diagnostics: &mut Diagnostics) {
    check_start(playbook, diagnostics);
    for (id, step) in &playbook.workflow {
        check_edges(playbook, id, step, diagnostics);
        check_successors(id, step, diagnostics);
    }
    check_cycles(playbook, diagnostics);

    let reached = reachable(playbook, entry_points(playbook));
    for id in playbook.workflow.keys().filter(|id| !reached.contains(*id)) {
        let text = "unreachable step: reference it from another step, or remove it";
        diagnostics.violation(pointer(&["workflow", id]), text);
    }
}

fn check_edges(playbook: &Playbook, id: &Id, step: &Step, diagnostics: &mut Diagnostics) {
    for edge in step.edges() {
        let at = [&["workflow", id.as_str()], edge.property.as_slice()].concat();
        let text = match playbook.workflow.get(edge.to).map(|to| &to.kind) {
            None => format!("unknown step {}: add it or fix the reference", edge.to),
            Some(StepKind::Start) => {
                "no step may lead to a start step: point to the start step's successor".into()
            }
            _ => continue,
        };
        diagnostics.error(pointer(&at), text);
    }
}

fn check_successors(id: &Id, step: &Step, diagnostics: &mut Diagnostics) {
    let at = pointer(&["workflow", id]);
    if step.on_completion.is_some() && (step.on_success.is_some() || step.on_failure.is_some()) {
        let text = "on_completion cannot be combined with on_success or on_failure";
        diagnostics.violation(at.clone(), text);
    }

    let has_successor = step.on_completion.is_some() || step.on_success.is_some();
    if !has_successor && !matches!(step.kind, StepKind::End) {
        let text = "no next step on success: add on_completion or on_success";
        diagnostics.violation(at, text);
    }
}

/// Returns the steps at which execution can begin: the exception handler, if any, and the start.
pub fn entry_points(playbook: &Playbook) -> Vec<&Id> {
    playbook.workflow_exception.iter().chain([&playbook.workflow_start]).collect()
}

fn check_start(playbook: &Playbook, diagnostics: &mut Diagnostics) {
    let kind = |id: &Id| playbook.workflow.get(id).map(|step| &step.kind);
    if !matches!(kind(&playbook.workflow_start), Some(StepKind::Start)) {
        let text = "workflow_start must be a start step of the workflow";
        diagnostics.error(pointer(&["workflow_start"]), text);
    }
    if playbook.workflow_exception.as_ref().is_some_and(|id| kind(id).is_none()) {
        let text = "this step is not in the workflow: add it or fix the reference";
        diagnostics.error(pointer(&["workflow_exception"]), text);
    }
}

pub fn reachable<'a>(playbook: &'a Playbook, from: Vec<&'a Id>) -> BTreeSet<&'a Id> {
    let mut reached = BTreeSet::new();
    let mut pending = from;
    while let Some(id) = pending.pop() {
        if let Some(step) = playbook.workflow.get(id)
            && reached.insert(id)
        {
            pending.extend(step.edges().into_iter().map(|edge| edge.to));
        }
    }
    reached
}

/// Reports cycles, which would never terminate because only a while step may repeat. After
/// repeatedly removing steps with no incoming or no outgoing edge, the remaining steps lie on or
/// between cycles.
fn check_cycles(playbook: &Playbook, diagnostics: &mut Diagnostics) {
    let mut remaining: BTreeMap<&Id, Vec<&Id>> = BTreeMap::new();
    for (id, step) in &playbook.workflow {
        remaining.insert(id, step.edges().into_iter().map(|edge| edge.to).collect());
    }

    loop {
        let targets: BTreeSet<&Id> = remaining.values().flatten().copied().collect();
        let known: BTreeSet<&Id> = remaining.keys().copied().collect();
        let before = remaining.len();
        remaining.retain(|id, to| targets.contains(id) && to.iter().any(|to| known.contains(to)));
        if remaining.len() == before {
            break;
        }
    }

    for (id, successors) in &remaining {
        if let Some(next) = successors.iter().find(|next| remaining.contains_key(**next)) {
            let text = format!(
                "this step forms a cycle through {next}, so the playbook would not end: use a \
                 while-condition step to repeat steps"
            );
            diagnostics.error(pointer(&["workflow", id]), text);
        }
    }
}
