//! Lays out the playbooks of a run as one graph in rows. Branches are indented between their step
//! and its successor.

use super::message::{RunGraphNode, RunStep};
use response::actions::redact_urls;
use response::document::{Playbook, StepEdge, StepKind};
use response::run::{Run, StepStatus, StepView};
use std::collections::BTreeSet;
use text::time;

/// Maximum number of steps drawn. This fills a few screens and bounds the recursion depth.
const MAX_STEPS: usize = 200;

/// A playbook ID and a step ID.
type StepRef<'a> = (&'a str, &'a str);

struct Walk<'a> {
    run: &'a Run,
    steps: Vec<StepView>,
    visited: BTreeSet<StepRef<'a>>,
    /// In post-order: each row follows all of its successors.
    rows: Vec<(StepRef<'a>, RunGraphNode, Vec<StepRef<'a>>)>,
}

pub fn graph(run: &Run) -> Vec<RunGraphNode> {
    let mut walk = Walk { run, steps: run.steps(), visited: BTreeSet::new(), rows: Vec::new() };
    let first = walk.steps.first().and_then(|view| walk.playbook(&view.playbook));
    if let Some(playbook) = first {
        walk.visit((&playbook.id, &playbook.workflow_start), 0, String::new());
    }
    let names: Vec<StepRef<'_>> = walk.rows.iter().rev().map(|row| row.0).collect();
    let index_of = |name: &StepRef<'_>| names.iter().position(|other| other == name);
    let rows = walk.rows.into_iter().rev();
    let link = |(_, node, next): (_, RunGraphNode, Vec<_>)| RunGraphNode {
        next: next.iter().filter_map(index_of).collect(),
        ..node
    };
    rows.map(link).collect()
}

impl<'a> Walk<'a> {
    fn playbook(&self, id: &str) -> Option<&'a Playbook> {
        self.run.playbooks().find(|playbook| playbook.id == id)
    }

    fn visit(&mut self, name: StepRef<'a>, depth: usize, when: String) -> Option<()> {
        let playbook = self.playbook(name.0)?;
        let step = playbook.workflow.get(name.1)?;
        // The end of a branch needs no row of its own.
        let is_plain = step.kind == StepKind::End && depth > 0 && when.is_empty();
        if is_plain || self.visited.len() >= MAX_STEPS || !self.visited.insert(name) {
            return None;
        }
        let label = |edge: StepEdge<'a>| ((name.0, &**edge.to), edge_label(&edge.property));
        let mut edges: Vec<(StepRef<'a>, String)> = step.edges().into_iter().map(label).collect();
        if let StepKind::PlaybookAction { playbook_id, .. } = &step.kind
            && let Some(called) = self.playbook(playbook_id)
        {
            edges.push(((&called.id, &called.workflow_start), called.name.clone()));
        }
        if let (StepKind::Start, Some(to)) = (&step.kind, &playbook.workflow_exception) {
            edges.push(((name.0, to), "on any failure".into()));
        }
        // The first edge walked ends up last, and owns the steps at which branches rejoin.
        edges.sort_by_key(|(_, when)| when.is_empty());
        for (to, when) in edges.iter().rev() {
            self.visit(*to, depth + usize::from(!when.is_empty()), when.clone());
        }
        let last = self.steps.iter().rfind(|view| (&*view.playbook, &*view.step) == name)?;
        let vertex =
            RunGraphNode { step: step_summary(self.run, last, depth), when, next: Vec::new() };
        self.rows.push((name, vertex, edges.into_iter().map(|(to, _)| to).collect()));
        Some(())
    }
}

pub fn edge_label(property: &[&str]) -> String {
    match property {
        ["on_failure"] => "on failure".into(),
        ["on_true"] => "yes".into(),
        ["on_false"] => "no".into(),
        ["next_steps"] => "in parallel".into(),
        ["cases", case] => format!("case {case}"),
        _ => String::new(),
    }
}

pub fn step_summary(run: &Run, view: &StepView, depth: usize) -> RunStep {
    let step = run.find_step(&view.playbook, &view.step);
    let name = step.map(|step| &*step.name).filter(|name| !name.is_empty());
    RunStep {
        name: name.or(view.step.split("--").next()).unwrap_or_default().to_owned(),
        status: status(view.status).into(),
        since: view.since.map(time),
        result: redact_urls(&view.result),
        depth,
    }
}

const fn status(status: StepStatus) -> &'static str {
    match status {
        StepStatus::Waiting => "waiting",
        StepStatus::Running => "running",
        StepStatus::Done => "done",
        StepStatus::Failed => "failed",
        StepStatus::Unknown => "unknown",
        StepStatus::Skipped => "skipped",
        StepStatus::Undone => "undone",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use response::run::RunParams;

    #[test]
    fn branches_are_listed_between_step_and_successor() {
        let text = include_str!("../../../deploy/playbooks/block-address.json");
        let start = RunParams {
            id: "run".into(),
            playbook: serde_json::from_str(text).unwrap(),
            values: [("__address__".into(), "192.0.2.1".into())].into(),
            approve: BTreeSet::new(),
            lookup: &|_, _| None,
        };
        let now = domain::Timestamp::from_micros(1_800_000_000_000_000);
        let rows = graph(&Run::start(now, start).unwrap().0);
        let row = |RunGraphNode { step, when, next }: &RunGraphNode| {
            format!("{} {when}/{} {} {next:?}", step.depth, step.name, step.status)
        };
        let expected = [
            "0 /start done [1]",
            "0 /IPv6 address? running [2, 3, 4]",
            "1 yes/Block IPv6 address waiting []",
            "1 no/Block IPv4 address running []",
            "0 /end waiting []",
        ];
        assert_eq!(rows.iter().map(row).collect::<Vec<_>>(), expected);
    }
}
