//! The steps of a playbook.

use super::{Command, Id, Variables};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// A workflow step: the common properties plus those of its kind.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Step {
    #[serde(flatten)]
    pub kind: StepKind,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub name: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub description: String,
    /// Delay before the step starts, in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub delay: Option<u64>,
    /// Timeout in milliseconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub timeout: Option<u64>,
    /// Variables local to this step and its branches.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub step_variables: Variables,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<Id>,
    /// The next step, regardless of the outcome.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_completion: Option<Id>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_success: Option<Id>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub on_failure: Option<Id>,
    /// Step-level extensions, keyed by definition ID.
    #[serde(default, skip_serializing_if = "Map::is_empty")]
    pub step_extensions: Map<String, Value>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub external_references: Vec<Value>,
}

/// The eight CACAO step types.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "type", rename_all = "kebab-case")]
pub enum StepKind {
    Start,
    /// Ends a playbook or a branch.
    End,
    /// Runs commands in sequence.
    Action {
        commands: Vec<Command>,
        agent: Id,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        targets: Vec<Id>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        in_args: Vec<String>,
        /// Variables set from the command output.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        out_args: Vec<String>,
    },
    PlaybookAction {
        playbook_id: Id,
        /// The playbook's modification time, or `None` for the latest version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        playbook_version: Option<String>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        in_args: Vec<String>,
        /// Variables returned to the caller.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        out_args: Vec<String>,
    },
    Parallel {
        next_steps: Vec<Id>,
    },
    IfCondition {
        condition: String,
        on_true: Id,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        on_false: Option<Id>,
    },
    WhileCondition {
        condition: String,
        on_true: Id,
    },
    /// Selects a branch by the value of a variable.
    SwitchCondition {
        switch: String,
        /// First step of the branch for each value. `default` matches all other values.
        cases: BTreeMap<String, Id>,
    },
}

/// An edge from one step to another.
pub struct StepEdge<'a> {
    /// Path of the property that defines the edge, relative to the step.
    pub property: Vec<&'a str>,
    pub to: &'a Id,
    /// Whether the edge starts a branch, after which this step resumes.
    pub branch: bool,
}

impl Step {
    pub fn edges(&self) -> Vec<StepEdge<'_>> {
        let next = [
            ("on_completion", &self.on_completion),
            ("on_success", &self.on_success),
            ("on_failure", &self.on_failure),
        ];
        let next = next.into_iter().filter_map(|(name, to)| {
            to.as_ref().map(|to| StepEdge { property: vec![name], to, branch: false })
        });

        let branch = |name, to| StepEdge { property: vec![name], to, branch: true };
        let branches: Vec<StepEdge<'_>> = match &self.kind {
            StepKind::Parallel { next_steps } => {
                next_steps.iter().map(|to| branch("next_steps", to)).collect()
            }
            StepKind::IfCondition { on_true, on_false, .. } => {
                let other = on_false.iter().map(|to| branch("on_false", to));
                std::iter::once(branch("on_true", on_true)).chain(other).collect()
            }
            StepKind::WhileCondition { on_true, .. } => vec![branch("on_true", on_true)],
            StepKind::SwitchCondition { cases, .. } => {
                let case = |name, to| StepEdge { property: vec!["cases", name], to, branch: true };
                cases.iter().map(|(name, to)| case(name.as_str(), to)).collect()
            }
            _ => Vec::new(),
        };
        next.chain(branches).collect()
    }
}
