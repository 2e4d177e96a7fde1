//! Approvals. A step starts only after users approve exactly the actions that it would issue.
//!
//! A task's actions are numbered from 0.
//!
//! A function returns the transitions that the interpreter makes next, which are none while the
//! task waits, and adds requests to the outside world to `effects`.

use super::interpreter::{Phase, Transition};
use super::question::{Prompt, Question, UserAnswer};
use super::{Run, RunEffect, deadline_after};
use crate::action_request::{ActionKey, ActionRequest};
use crate::document::{Approval, Step};
use domain::{Text, Timestamp};
use std::collections::BTreeSet;

/// The actions that a step would issue.
struct Plan {
    actions: Vec<ActionRequest>,
    /// Identifies exactly these actions.
    key: ActionKey,
}

impl Run {
    /// Requests approval if the step requires it, and otherwise issues its next action.
    pub(super) fn approve_or_act(
        &mut self,
        now: Timestamp,
        task: usize,
        step: &Step,
        effects: &mut Vec<RunEffect>,
    ) -> Vec<Transition> {
        let approval = match self.approval(task, step) {
            Ok(approval) => approval,
            Err(reason) => return vec![Transition::Finish(task, Err(reason))],
        };
        let Some(approval) = approval else {
            return self.issue_next(now, task, self.issued_count(task), effects);
        };

        let until = deadline_after(now, f64::from(approval.minutes) * 60.0);
        let phase = Phase::Approving { key: self.plan(task, until).key, agreed: BTreeSet::new() };
        self.enter_phase(now, task, phase, Some(until));
        effects.extend(self.approval_question(task));
        Vec::new()
    }

    /// Returns the number of actions that a task has issued.
    pub(super) fn issued_count(&self, task: usize) -> usize {
        self.actions.iter().filter(|issued| issued.task == task).count()
    }

    /// Returns the approval that the step declares, or else the default one if the run lists the
    /// step in `approve` or its shell commands would receive text.
    fn approval(&self, task: usize, step: &Step) -> Result<Option<Approval>, String> {
        let extension =
            step.extension().map_err(|error| format!("invalid step extension: {error}"))?;
        let is_required = self.approve.contains(&self.tasks[task].step)
            || !self.unapproved_step_text(task).is_empty();
        let required = is_required.then(Approval::default);
        // A step cannot opt out of an approval that the run requires.
        Ok(extension.approval.filter(|approval| approval.people > 0).or(required))
    }

    /// Returns the remaining plan of a step. Actions with unset variables appear unsubstituted.
    fn plan(&self, task: usize, deadline: Timestamp) -> Plan {
        let step = self.step_of(task);
        let mut actions = Vec::new();
        let first = self.issued_count(task);
        while let Some(template) =
            self.action_template(task, &step, first + actions.len(), deadline)
        {
            actions.push(self.substitute(task, &template).unwrap_or(template));
        }

        let serialize = |action: &ActionRequest| {
            let parts = (&action.command, &action.agent, &action.target);
            serde_json::to_string(&parts).unwrap_or_default()
        };
        let serialized: Vec<String> = actions.iter().map(serialize).collect();
        // No action has this number, so the key stands for the step as a whole.
        let step_key = self.key(task, usize::MAX);
        let mut parts = vec![step_key.as_str()];
        parts.extend(serialized.iter().map(String::as_str));
        // The undo command is not among the actions, but its text is approved with them.
        let text = self.text_keys(task);
        parts.extend(text.iter().map(ActionKey::as_str));
        Plan { actions, key: ActionKey::from_parts(&parts) }
    }

    pub(super) fn approval_question(&self, task: usize) -> Option<RunEffect> {
        let waiting = &self.tasks[task];
        let Phase::Approving { key, agreed } = &waiting.phase else { return None };
        let deadline = waiting.until?;

        // The text that required the approval may have changed to a plain value since.
        let people = self.approval(task, &self.step_of(task)).ok()?.unwrap_or_default().people;
        let plan = self.plan(task, deadline).actions;
        let prompt =
            Prompt::Approval { plan, people, agreed: agreed.clone(), text: self.text_values(task) };
        Some(RunEffect::Ask(Question {
            key: key.clone(),
            step: waiting.step.clone(),
            prompt,
            deadline,
            note: None,
        }))
    }

    /// Restarts every approval whose plan has changed.
    pub(super) fn refresh_approvals(&mut self, effects: &mut Vec<RunEffect>) {
        for task in 0..self.tasks.len() {
            let Some(until) = self.tasks[task].deadline() else { continue };
            let Phase::Approving { key, .. } = &self.tasks[task].phase else { continue };
            let current = self.plan(task, until).key;
            if *key != current {
                self.tasks[task].phase = Phase::Approving { key: current, agreed: BTreeSet::new() };
                effects.extend(self.approval_question(task));
            }
        }
    }

    /// Counts a user's answer. The step starts once enough users agree, and one refusal fails it.
    pub(super) fn on_approval_answer(
        &mut self,
        now: Timestamp,
        task: usize,
        by: Text,
        answer: UserAnswer,
        effects: &mut Vec<RunEffect>,
    ) -> Vec<Transition> {
        // An answer can precede an overdue wake-up, as during a failover. The step times out next.
        if self.tasks[task].deadline().is_some_and(|deadline| deadline <= now) {
            return Vec::new();
        }

        let approval = self.approval(task, &self.step_of(task)).ok().flatten();
        let people = approval.map_or(1, |approval| approval.people);
        let Phase::Approving { agreed, .. } = &mut self.tasks[task].phase else {
            return Vec::new();
        };

        match answer {
            UserAnswer::Agreed => {
                agreed.insert(by);
                if agreed.len() < usize::from(people) {
                    return Vec::new();
                }
                self.approve_text(task);
                self.issue_next(now, task, self.issued_count(task), effects)
            }
            UserAnswer::Refused { reason } => {
                vec![Transition::Finish(task, Err(format!("rejected by {by}: {reason}")))]
            }
            _ => Vec::new(),
        }
    }
}
