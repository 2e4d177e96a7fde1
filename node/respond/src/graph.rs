//! Lays out the playbooks of a run as one graph in rows. Branches are indented between their step
//! and its successor.

use super::message::{Step, Vertex};
use response::actions::redact_urls;
use response::document::{Kind, Playbook};
use response::run::{Run, Shown, Status};
use std::collections::BTreeSet;
use text::time;

/// Maximum number of steps drawn. This fills a few screens and bounds the recursion depth.
const DRAWN: usize = 200;

/// A playbook ID and a step ID.
type Name<'a> = (&'a str, &'a str);

struct Walk<'a> {
    run: &'a Run,
    shown: Vec<Shown>,
    seen: BTreeSet<Name<'a>>,
    /// In post-order: each row follows all of its successors.
    rows: Vec<(Name<'a>, Vertex, Vec<Name<'a>>)>,
}

/// Returns the graph of a run.
pub fn graph(run: &Run) -> Vec<Vertex> {
    let mut walk = Walk { run, shown: run.steps(), seen: BTreeSet::new(), rows: Vec::new() };
    let first = walk.shown.first().and_then(|shown| walk.playbook(&shown.playbook));
    if let Some(playbook) = first {
        walk.visit((&playbook.id, &playbook.workflow_start), 0, String::new());
    }
    let names: Vec<Name<'_>> = walk.rows.iter().rev().map(|row| row.0).collect();
    let place = |name: &Name<'_>| names.iter().position(|other| other == name);
    let rows = walk.rows.into_iter().rev();
    rows.map(|(_, vertex, next)| Vertex { next: next.iter().filter_map(place).collect(), ..vertex })
        .collect()
}

impl<'a> Walk<'a> {
    fn playbook(&self, id: &str) -> Option<&'a Playbook> {
        self.run.playbooks().find(|playbook| playbook.id == id)
    }

    fn visit(&mut self, name: Name<'a>, depth: usize, when: String) -> Option<()> {
        let playbook = self.playbook(name.0)?;
        let step = playbook.workflow.get(name.1)?;
        // The end of a branch needs no row of its own.
        let is_plain = step.kind == Kind::End && depth > 0 && when.is_empty();
        if is_plain || self.seen.len() >= DRAWN || !self.seen.insert(name) {
            return None;
        }
        let mut ways: Vec<(Name<'a>, String)> =
            step.ways().iter().map(|way| ((name.0, &**way.to), condition(&way.property))).collect();
        if let Kind::PlaybookAction { playbook_id, .. } = &step.kind
            && let Some(called) = self.playbook(playbook_id)
        {
            ways.push(((&called.id, &called.workflow_start), called.name.clone()));
        }
        if let (Kind::Start, Some(to)) = (&step.kind, &playbook.workflow_exception) {
            ways.push(((name.0, to), "if anything fails".into()));
        }
        // The first edge walked ends up last, and owns the steps at which branches rejoin.
        ways.sort_by_key(|(_, when)| when.is_empty());
        for (to, when) in ways.iter().rev() {
            self.visit(*to, depth + usize::from(!when.is_empty()), when.clone());
        }
        let last = self.shown.iter().rfind(|shown| (&*shown.playbook, &*shown.step) == name)?;
        let vertex = Vertex { step: told(self.run, last, depth), when, next: Vec::new() };
        self.rows.push((name, vertex, ways.into_iter().map(|(to, _)| to).collect()));
        Some(())
    }
}

/// Returns the label of the edge defined by `property`.
fn condition(property: &[&str]) -> String {
    match property {
        ["on_failure"] => "if it fails".into(),
        ["on_true"] => "if so".into(),
        ["on_false"] => "if not".into(),
        ["next_steps"] => "in parallel".into(),
        ["cases", case] => format!("case {case}"),
        _ => String::new(),
    }
}

/// Converts a step to its API representation.
pub fn told(run: &Run, shown: &Shown, depth: usize) -> Step {
    let step = run.step_of_playbook(&shown.playbook, &shown.step);
    let name = step.map(|step| &*step.name).filter(|name| !name.is_empty());
    Step {
        name: name.or(shown.step.split("--").next()).unwrap_or_default().to_owned(),
        status: status(shown.status).into(),
        since: shown.since.map(time),
        result: redact_urls(&shown.result),
        depth,
    }
}

const fn status(status: Status) -> &'static str {
    match status {
        Status::Waiting => "waiting",
        Status::Running => "running",
        Status::Done => "done",
        Status::Failed => "failed",
        Status::Unknown => "unknown",
        Status::Skipped => "skipped",
        Status::Undone => "undone",
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use response::run::Start;

    #[test]
    fn branches_stand_between_their_step_and_what_follows() {
        let text = include_str!("../../../deploy/playbooks/block-address.json");
        let start = Start {
            id: "run".into(),
            playbook: serde_json::from_str(text).unwrap(),
            values: [("__address__".into(), "192.0.2.1".into())].into(),
            approve: BTreeSet::new(),
            lookup: &|_, _| None,
        };
        let now = threat::Timestamp::from_micros(1_800_000_000_000_000);
        let rows = graph(&Run::start(now, start).unwrap().0);
        let row = |Vertex { step, when, next }: &Vertex| {
            format!("{} {when}/{} {} {next:?}", step.depth, step.name, step.status)
        };
        let expected = [
            "0 /start done [1]",
            "0 /of version 6? running [2, 3, 4]",
            "1 if so/block it waiting []",
            "1 if not/block it running []",
            "0 /end waiting []",
        ];
        assert_eq!(rows.iter().map(row).collect::<Vec<_>>(), expected);
    }
}
