//! Lays out the playbooks of a run as one graph in rows. Branches are indented between their step
//! and its successor.

use super::message::{RunGraphNode, RunStep};
use crate::message::StepState;
use formatting::time;
use response::actions::redact_urls;
use response::document::{Playbook, Step, StepKind};
use response::run::{Run, StepStatus, StepView};
use std::collections::BTreeSet;

/// Maximum number of steps drawn. This fills a few screens and bounds the recursion depth.
const MAX_STEPS: usize = 200;

/// Identifies a step among all playbooks of a run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct StepRef<'a> {
    playbook: &'a str,
    step: &'a str,
}

impl<'a> StepRef<'a> {
    fn new(playbook: &'a Playbook, step: &'a str) -> Self {
        Self { playbook: &playbook.id, step }
    }
}

struct Edge<'a> {
    to: StepRef<'a>,
    /// The condition, which is empty for an unconditional edge.
    when: String,
}

/// A node whose edges have yet to be turned into indices.
struct Row<'a> {
    id: StepRef<'a>,
    node: RunGraphNode,
    edges: Vec<Edge<'a>>,
}

struct Walk<'a> {
    run: &'a Run,
    steps: Vec<StepView>,
    visited: BTreeSet<StepRef<'a>>,
    /// In post-order: each row follows all of its successors.
    rows: Vec<Row<'a>>,
}

pub fn graph(run: &Run) -> Vec<RunGraphNode> {
    let mut walk = Walk { run, steps: run.steps(), visited: BTreeSet::new(), rows: Vec::new() };
    let first = walk.steps.first().and_then(|view| walk.playbook(&view.playbook));
    if let Some(playbook) = first {
        walk.visit(StepRef::new(playbook, &playbook.workflow_start), 0, String::new());
    }

    walk.rows.reverse();
    let ids: Vec<StepRef<'_>> = walk.rows.iter().map(|row| row.id).collect();
    let target_index = |edge: &Edge<'_>| ids.iter().position(|id| *id == edge.to);
    walk.rows
        .into_iter()
        .map(|row| RunGraphNode {
            next: row.edges.iter().filter_map(target_index).collect(),
            ..row.node
        })
        .collect()
}

impl<'a> Walk<'a> {
    fn playbook(&self, id: &str) -> Option<&'a Playbook> {
        self.run.playbooks().find(|playbook| playbook.id == id)
    }

    /// Returns a step's edges, including those to a called playbook and to the exception step.
    fn edges(&self, playbook: &'a Playbook, step: &'a Step) -> Vec<Edge<'a>> {
        let mut edges = Vec::new();
        for edge in step.edges() {
            let to = StepRef::new(playbook, edge.to);
            edges.push(Edge { to, when: edge_label(&edge.property) });
        }

        if let StepKind::PlaybookAction { playbook_id, .. } = &step.kind
            && let Some(called) = self.playbook(playbook_id)
        {
            let to = StepRef::new(called, &called.workflow_start);
            edges.push(Edge { to, when: called.name.clone() });
        }
        if let (StepKind::Start, Some(to)) = (&step.kind, &playbook.workflow_exception) {
            edges.push(Edge { to: StepRef::new(playbook, to), when: "on any failure".into() });
        }
        edges
    }

    /// Adds the rows of a step's successors, and then its own.
    fn visit(&mut self, id: StepRef<'a>, depth: usize, when: String) {
        let Some(playbook) = self.playbook(id.playbook) else { return };
        let Some(step) = playbook.workflow.get(id.step) else { return };
        // The end of a branch needs no row of its own.
        let is_plain = step.kind == StepKind::End && depth > 0 && when.is_empty();
        if is_plain || self.visited.len() >= MAX_STEPS || !self.visited.insert(id) {
            return;
        }

        let mut edges = self.edges(playbook, step);
        // Walk unconditional edges first. The rows are reversed later, so the successor ends up
        // below the branches, and a step at which they rejoin is not indented.
        edges.sort_by_key(|edge| edge.when.is_empty());
        for Edge { to, when } in edges.iter().rev() {
            self.visit(*to, depth + usize::from(!when.is_empty()), when.clone());
        }

        let latest =
            self.steps.iter().rfind(|view| view.playbook == id.playbook && view.step == id.step);
        if let Some(latest) = latest {
            let step = step_summary(self.run, latest, depth);
            self.rows.push(Row { id, node: RunGraphNode { step, when, next: Vec::new() }, edges });
        }
    }
}

/// Returns the condition for the CACAO property that names an edge's target, such as `["cases",
/// "high"]`. It is empty for the ordinary successor.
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
        // An unnamed step shows its type, from its ID of the form `TYPE--UUID`.
        name: name.or(view.step.split("--").next()).unwrap_or_default().to_owned(),
        status: status(view.status),
        since: view.since.map(time),
        result: redact_urls(&view.result),
        depth,
    }
}

const fn status(status: StepStatus) -> StepState {
    match status {
        StepStatus::Waiting => StepState::Waiting,
        StepStatus::Running => StepState::Running,
        StepStatus::Done => StepState::Done,
        StepStatus::Failed => StepState::Failed,
        StepStatus::Unknown => StepState::Unknown,
        StepStatus::Skipped => StepState::Skipped,
        StepStatus::Undone => StepState::Undone,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use response::run::RunParams;

    #[test]
    fn branches_are_listed_between_step_and_successor() {
        let text = include_str!("../../../../content/playbooks/block-address.json");
        let start = RunParams {
            id: "run".into(),
            playbook: serde_json::from_str(text).unwrap(),
            values: [("__address__".into(), "192.0.2.1".into())].into(),
            approve: BTreeSet::new(),
            safe_for_text: Default::default(),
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
