//! Playbook validation with actionable diagnostics.
//!
//! A playbook is checked against the CACAO 2.0 schema and against the requirements of a run: steps
//! exist and lead to an end, variables are declared, and conditions parse. Other tools produce
//! playbooks that violate the schema, which [`import`] accepts with warnings.

mod flow;
mod positions;
mod schema;
mod texts;

use crate::document::{Command, Id, Kind, Playbook};
use positions::Positions;
use serde_json::Value;

/// Maximum playbook size. The largest public playbooks are a few hundred kilobytes.
pub const PLAYBOOK_BYTES: usize = 1 << 20;

/// Maximum number of reported problems. The rest appear once these are fixed.
pub const PROBLEMS: usize = 100;

/// The severity of a problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Grade {
    /// The playbook runs, but may not behave as intended.
    Warning,
    /// The playbook can be stored and displayed, but not started.
    Unrunnable,
    /// The playbook is rejected.
    Error,
}

/// A problem in a playbook.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    pub grade: Grade,
    /// JSON pointer to the location. Empty for the whole document.
    pub pointer: String,
    /// One-based line number.
    pub line: usize,
    /// One-based column, in characters.
    pub column: usize,
    /// Description of the problem and its fix.
    pub text: String,
}

/// The result of validating a playbook.
#[derive(Clone, Debug)]
pub struct Report {
    /// The playbook, or `None` if it cannot be parsed.
    pub playbook: Option<Playbook>,
    /// Problems in document order.
    pub problems: Vec<Problem>,
}

impl Report {
    /// Returns the playbook unless there is a [`ProblemLevel::Error`].
    pub fn accepted(self) -> Option<Playbook> {
        let refused = self.problems.iter().any(|problem| problem.grade == Grade::Error);
        self.playbook.filter(|_| !refused)
    }
}

/// A problem whose line and column are not yet resolved.
struct Found {
    grade: Grade,
    pointer: String,
    text: String,
}

/// The problems collected during validation.
#[derive(Default)]
struct Findings {
    all: Vec<Found>,
    /// Indices of the problems that may prevent deserialization.
    hard: Vec<usize>,
}

impl Findings {
    fn add(&mut self, grade: Grade, pointer: String, text: impl Into<String>) {
        self.all.push(Found { grade, pointer, text: text.into() });
    }
}

/// Builds a JSON pointer from its segments.
fn pointer(parts: &[&str]) -> String {
    parts.iter().map(|part| format!("/{}", part.replace('~', "~0").replace('/', "~1"))).collect()
}

/// Validates a playbook strictly. Schema violations are errors.
pub fn check(text: &str) -> Report {
    read(text, Grade::Error)
}

/// Validates a playbook from another tool. Harmless deviations from the schema are warnings.
pub fn import(text: &str) -> Report {
    read(text, Grade::Warning)
}

fn read(text: &str, schema: Grade) -> Report {
    let whole = |line, column, text: String| {
        let problem = Problem { grade: Grade::Error, pointer: String::new(), line, column, text };
        Report { playbook: None, problems: vec![problem] }
    };
    if text.len() > PLAYBOOK_BYTES {
        return whole(
            1,
            1,
            format!("the playbook is larger than {PLAYBOOK_BYTES} bytes: split it"),
        );
    }
    let value: Value = match serde_json::from_str(text) {
        Ok(value) => value,
        Err(e) => return whole(e.line(), e.column(), format!("this is not JSON: {e}")),
    };
    let positions = Positions::of(text);
    let mut findings = Findings::default();
    for twice in positions.twice() {
        let text = "this is here twice, and only the last would count: rename or remove one";
        findings.add(Grade::Error, twice.clone(), text);
    }
    schema::check(&value, schema, &mut findings);
    let playbook = match serde_json::from_value::<Playbook>(value) {
        Ok(playbook) => {
            flow::check(&playbook, schema, &mut findings);
            texts::check(&playbook, schema, &mut findings);
            for (id, reason) in unrunnable(&playbook) {
                findings.add(Grade::Unrunnable, pointer(&["workflow", &id]), reason);
            }
            Some(playbook)
        }
        Err(e) => {
            // In most cases, the schema check has already located the cause.
            for hard in std::mem::take(&mut findings.hard) {
                findings.all[hard].grade = Grade::Error;
            }
            if !findings.all.iter().any(|found| found.grade == Grade::Error) {
                findings.add(Grade::Error, String::new(), format!("this cannot be read: {e}"));
            }
            None
        }
    };
    let mut problems: Vec<Problem> =
        findings.all.into_iter().map(|found| positions.place(found)).collect();
    problems.sort_by_key(|p| (p.line, p.column, std::cmp::Reverse(p.grade)));
    // Retain the most severe problems, so that truncation never hides an error.
    if problems.len() > PROBLEMS {
        problems.sort_by_key(|p| std::cmp::Reverse(p.grade));
        problems.truncate(PROBLEMS);
        problems.sort_by_key(|p| (p.line, p.column));
    }
    Report { playbook, problems }
}

/// Returns the steps that cannot be run, each with the reason.
pub fn unrunnable(playbook: &Playbook) -> Vec<(Id, String)> {
    let mut all = Vec::new();
    for (id, step) in &playbook.workflow {
        let Kind::Action { commands, .. } = &step.kind else { continue };
        for command in commands {
            let Command::Other(other) = command else { continue };
            let name = if step.name.is_empty() { id } else { &step.name };
            let kind = &other.kind;
            let instead = match kind.as_str() {
                "powershell" => "use ssh, or a manual command for a person at that machine",
                "sigma" | "yara" | "elastic" | "kestrel" => {
                    "searching logs and files is the work of detection rules, not of a response"
                }
                "jupyter" => "it needs a notebook server; use a manual command for a person",
                "caldera-cmd" => "it imitates attacks, which a response never does",
                _ => "its type is unknown; use http-api, openc2-http, ssh or manual",
            };
            all.push((
                id.clone(),
                format!("step {name} uses {kind}, which cannot be run: {instead}"),
            ));
        }
    }
    all
}

#[cfg(test)]
mod tests;
