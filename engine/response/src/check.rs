//! Playbook validation with actionable diagnostics.
//!
//! A playbook is checked against the CACAO 2.0 schema and against the requirements of a run: steps
//! exist and lead to an end, variables are declared, and conditions parse. Other tools produce
//! playbooks that violate the schema, which [`import`] accepts with warnings. Such a *violation*
//! departs from the standard without preventing a run.

mod contents;
mod flow;
mod positions;
mod schema;

pub use contents::shell_text_steps;

use crate::document::{Command, Id, Playbook, StepKind};
use positions::Positions;
use serde_json::Value;
use std::cmp::Reverse;

/// Maximum playbook size. The largest public playbooks are a few hundred kilobytes.
pub const MAX_PLAYBOOK_BYTES: usize = 1 << 20;

/// Maximum number of reported problems. The rest appear once these are fixed.
pub const MAX_PROBLEMS: usize = 100;

/// The severity of a problem.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ProblemLevel {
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
    pub level: ProblemLevel,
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
pub struct CheckReport {
    /// The playbook, or `None` if it cannot be parsed.
    pub playbook: Option<Playbook>,
    /// Problems in document order.
    pub problems: Vec<Problem>,
}

impl CheckReport {
    /// Returns the playbook if it may be stored, which only a problem of level `Error` prevents.
    pub fn accepted(self) -> Option<Playbook> {
        let has_error = self.problems.iter().any(|problem| problem.level == ProblemLevel::Error);
        self.playbook.filter(|_| !has_error)
    }
}

struct Diagnostics {
    /// The level of violations of the standard that do not prevent a run.
    schema_level: ProblemLevel,
    /// Their lines and columns are resolved at the end.
    all: Vec<Problem>,
    /// Indices of the problems that may prevent deserialization.
    fatal: Vec<usize>,
}

impl Diagnostics {
    fn add(&mut self, level: ProblemLevel, pointer: String, text: impl Into<String>) {
        self.all.push(Problem { level, pointer, line: 0, column: 0, text: text.into() });
    }

    fn error(&mut self, pointer: String, text: impl Into<String>) {
        self.add(ProblemLevel::Error, pointer, text);
    }

    /// Reports a deviation from the standard: an error in a strict check, a warning in an import.
    fn violation(&mut self, pointer: String, text: impl Into<String>) {
        self.add(self.schema_level, pointer, text);
    }

    /// Reports that the playbook cannot be deserialized.
    fn reject(&mut self, error: &serde_json::Error) {
        // In most cases, the schema check has already located the cause.
        for fatal in std::mem::take(&mut self.fatal) {
            self.all[fatal].level = ProblemLevel::Error;
        }
        if !self.all.iter().any(|problem| problem.level == ProblemLevel::Error) {
            self.error(String::new(), format!("cannot parse the playbook: {error}"));
        }
    }

    /// Returns at most [`MAX_PROBLEMS`] problems with their positions, in document order.
    fn into_problems(self, positions: &Positions<'_>) -> Vec<Problem> {
        let mut problems = self.all;
        for problem in &mut problems {
            (problem.line, problem.column) = positions.locate(&problem.pointer);
        }
        problems.sort_by_key(|problem| (problem.line, problem.column, Reverse(problem.level)));

        // Retain the most severe problems, so that truncation never hides an error.
        if problems.len() > MAX_PROBLEMS {
            problems.sort_by_key(|problem| Reverse(problem.level));
            problems.truncate(MAX_PROBLEMS);
            problems.sort_by_key(|problem| (problem.line, problem.column));
        }
        problems
    }
}

/// Joins `parts` into a JSON pointer.
fn pointer(parts: &[&str]) -> String {
    parts.iter().map(|part| format!("/{}", part.replace('~', "~0").replace('/', "~1"))).collect()
}

/// Validates a playbook strictly. Schema violations are errors.
pub fn check(text: &str) -> CheckReport {
    validate(text, ProblemLevel::Error)
}

/// Validates a playbook from another tool. Harmless deviations from the schema are warnings.
pub fn import(text: &str) -> CheckReport {
    validate(text, ProblemLevel::Warning)
}

fn validate(text: &str, schema_level: ProblemLevel) -> CheckReport {
    let document_error = |line, column, text: String| {
        let problem =
            Problem { level: ProblemLevel::Error, pointer: String::new(), line, column, text };
        CheckReport { playbook: None, problems: vec![problem] }
    };
    if text.len() > MAX_PLAYBOOK_BYTES {
        let text = format!("the playbook is larger than {MAX_PLAYBOOK_BYTES} bytes: split it");
        return document_error(1, 1, text);
    }
    let value: Value = match serde_json::from_str(text) {
        Ok(value) => value,
        Err(error) => {
            return document_error(error.line(), error.column(), format!("invalid JSON: {error}"));
        }
    };

    let positions = Positions::new(text);
    let mut diagnostics = Diagnostics { schema_level, all: Vec::new(), fatal: Vec::new() };
    for duplicate in positions.duplicates() {
        let text = "duplicate key: rename or remove one occurrence";
        diagnostics.error(duplicate.clone(), text);
    }
    schema::check(&value, &mut diagnostics);

    let playbook = match serde_json::from_value::<Playbook>(value) {
        Ok(playbook) => {
            flow::check(&playbook, &mut diagnostics);
            contents::check(&playbook, &mut diagnostics);
            for (id, reason) in unrunnable(&playbook) {
                diagnostics.add(ProblemLevel::Unrunnable, pointer(&["workflow", &id]), reason);
            }
            Some(playbook)
        }
        Err(error) => {
            diagnostics.reject(&error);
            None
        }
    };
    CheckReport { playbook, problems: diagnostics.into_problems(&positions) }
}

/// Returns the steps that cannot be run, each with the reason.
pub fn unrunnable(playbook: &Playbook) -> Vec<(Id, String)> {
    let mut steps = Vec::new();
    for (id, step) in &playbook.workflow {
        let StepKind::Action { commands, .. } = &step.kind else { continue };
        for command in commands {
            let Command::Other(other) = command else { continue };
            let name = if step.name.is_empty() { id } else { &step.name };
            let kind = &other.kind;
            let hint = match kind.as_str() {
                "powershell" => "use an ssh or manual command",
                "sigma" | "yara" | "elastic" | "kestrel" => {
                    "use detection rules to search logs and files"
                }
                "jupyter" => "notebook servers are not supported; use a manual command",
                "caldera-cmd" => "attack emulation is not supported",
                "program" => "it needs a name in `command`, and only strings in `values`",
                _ => "unknown command type; use http-api, openc2-http, program, ssh or manual",
            };
            let reason = format!("step {name} uses {kind}, which cannot be run: {hint}");
            steps.push((id.clone(), reason));
        }
    }
    steps
}

#[cfg(test)]
mod tests;
