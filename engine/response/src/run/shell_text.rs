//! Holds back shell commands that would receive text from outside the playbook.
//!
//! Such text may come from an attacker's log line, and the program that gets it may run it. The
//! command therefore waits until a user has approved that very text for that step, unless an
//! administrator has declared the step safe for text.

use super::Run;
use crate::action_request::ActionKey;
use crate::document::{Command, StepKind};
use crate::values;
use std::collections::{BTreeMap, BTreeSet};

impl Run {
    /// Returns the variables whose text needs approval before a task may run `command`.
    pub(super) fn unapproved_text(&self, task: usize, command: &Command) -> BTreeSet<String> {
        if self.safe_for_text.contains(&self.tasks[task].step) {
            return BTreeSet::new();
        }

        values::shell_text_variables(command, &self.visible_variables(task))
            .into_iter()
            .filter(|name| !self.has_playbook_default(task, name))
            .filter(|name| !self.approved_text.contains(&self.text_key(task, name)))
            .collect()
    }

    /// Like [`Self::unapproved_text`], for the step's remaining commands and its undo command.
    pub(super) fn unapproved_step_text(&self, task: usize) -> BTreeSet<String> {
        let step = self.step_of(task);
        let StepKind::Action { commands, targets, .. } = &step.kind else { return BTreeSet::new() };
        let finished = self.issued_count(task) / targets.len().max(1);
        let remaining = commands.get(finished..).unwrap_or_default();
        if remaining.is_empty() {
            return BTreeSet::new();
        }

        let undo = step.extension().ok().and_then(|extension| extension.undo);
        let commands = remaining.iter().chain(&undo);
        commands.flat_map(|command| self.unapproved_text(task, command)).collect()
    }

    /// Returns the text that needs approval, by the name of its variable.
    pub(super) fn text_values(&self, task: usize) -> BTreeMap<String, String> {
        let scope = self.visible_variables(task);
        let with_value = |name: String| Some((name.clone(), scope.get(&name)?.value.clone()?));
        self.unapproved_step_text(task).into_iter().filter_map(with_value).collect()
    }

    /// Records that users have approved the text that the step's variables hold now.
    pub(super) fn approve_text(&mut self, task: usize) {
        self.approved_text.extend(self.text_keys(task));
    }

    /// Identifies the text that an approval of the step would cover.
    pub(super) fn text_keys(&self, task: usize) -> Vec<ActionKey> {
        self.unapproved_step_text(task).iter().map(|name| self.text_key(task, name)).collect()
    }

    /// Returns whether a variable still has the value that the playbook's author wrote.
    fn has_playbook_default(&self, task: usize, name: &str) -> bool {
        let playbook = self.playbook(self.tasks[task].scope);
        let of_steps = playbook.workflow.values().map(|step| &step.step_variables);
        let scope = self.visible_variables(task);
        let value = scope.get(name).and_then(|variable| variable.value.as_ref());

        of_steps
            .chain([&playbook.playbook_variables])
            .filter_map(|variables| variables.get(name))
            .any(|declared| declared.value.as_ref() == value)
    }

    /// Identifies a variable's current value in a step.
    fn text_key(&self, task: usize, name: &str) -> ActionKey {
        let scope = self.visible_variables(task);
        let value = scope.get(name).and_then(|variable| variable.value.as_deref());
        ActionKey::from_parts(&[&self.tasks[task].step, name, value.unwrap_or_default()])
    }
}
