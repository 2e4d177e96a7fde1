//! Issues action requests and processes their results.
//!
//! A run performs no I/O. It appends `effects`, which ask its caller to execute an action or to
//! question a user, and receives the results through the `on_*` methods. These return *transitions*
//! for the interpreter, such as the end of a task. In CACAO, `out_args` names the variables, like
//! `__ip__`, that take a command's output.

use super::interpreter::{Phase, Transition};
use super::question::{ActionStatus, IssuedAction, Prompt, Question, UserAnswer};
use super::{ACTION_TIMEOUT_SECS, MANUAL_TIMEOUT_SECS, Run, RunEffect, RunState, deadline_after};
use crate::action_request::{ActionKey, ActionRequest};
use crate::document::{Command, Step, StepKind};
use crate::values::{self, validate};
use domain::{Text, Timestamp};
use serde_json::Value;
use std::collections::BTreeMap;

/// Minimum time after a restart for an actuator to determine an action's outcome, in seconds.
const RESTART_GRACE_SECS: f64 = 60.0;

impl Run {
    /// Returns the idempotency key of a task's `nth` action. It uses the task's path in the
    /// workflow, which unlike its index does not depend on the order in which results arrive.
    pub(super) fn key(&self, task: usize, nth: usize) -> ActionKey {
        let path: Vec<String> = self.tasks[task].path.iter().map(u32::to_string).collect();
        ActionKey::from_parts(&[self.original_id(), &path.join("."), &nth.to_string()])
    }

    /// Returns a step's `nth` action, before its variables are substituted. Each command runs on
    /// all targets before the next command.
    pub(super) fn action_template(
        &self,
        task: usize,
        step: &Step,
        nth: usize,
        deadline: Timestamp,
    ) -> Option<ActionRequest> {
        let StepKind::Action { commands, agent, targets, .. } = &step.kind else { return None };
        let playbook = self.playbook(self.tasks[task].scope);
        // A step without targets still runs each command once.
        let target_count = targets.len().max(1);
        let command = commands.get(nth / target_count)?;
        let agent = playbook.agent_definitions.get(agent)?;
        // `issue_next` fails the step if a target is undefined.
        let target =
            targets.get(nth % target_count).and_then(|id| playbook.target_definitions.get(id));

        Some(ActionRequest {
            key: self.key(task, nth),
            command: command.clone(),
            agent: agent.clone(),
            target: target.cloned(),
            deadline,
        })
    }

    pub(super) fn substitute(
        &self,
        task: usize,
        template: &ActionRequest,
    ) -> Result<ActionRequest, values::Error> {
        let playbook = self.playbook(self.tasks[task].scope);
        let credentials = &playbook.authentication_info_definitions;
        let scope = self.visible_variables(task);

        let resolve = |party| values::target(party, credentials, &scope);
        let target = template.target.as_ref().map(resolve).transpose()?;
        let command = values::command(&template.command, &scope)?;
        let agent = resolve(&template.agent)?;
        Ok(ActionRequest {
            key: template.key.clone(),
            command,
            agent,
            target,
            deadline: template.deadline,
        })
    }

    /// Issues the `nth` action of a step, or completes the step if there are no more.
    pub(super) fn issue_next(
        &mut self,
        now: Timestamp,
        task: usize,
        nth: usize,
        effects: &mut Vec<RunEffect>,
    ) -> Vec<Transition> {
        let step = self.step_of(task);
        if let Err(reason) = self.check_defined(task, &step) {
            return vec![Transition::Finish(task, Err(reason))];
        }
        let Some(template) = self.action_template(task, &step, nth, now) else {
            return vec![Transition::Finish(task, Ok(()))];
        };
        let request = match self.substitute(task, &template) {
            Ok(request) => request,
            Err(error) => return vec![Transition::Finish(task, Err(error.to_string()))],
        };

        // An earlier command of the step may have returned text that nobody has seen.
        if !self.unapproved_text(task, &template.command).is_empty() {
            return self.approve_or_act(now, task, &step, effects);
        }

        // The deadline depends on the command, so the template has only a provisional one.
        let is_manual = matches!(request.command, Command::Manual(_));
        let default_timeout = if is_manual { MANUAL_TIMEOUT_SECS } else { ACTION_TIMEOUT_SECS };
        // A step's timeout covers all of its actions together.
        let deadline = match (super::secs(step.timeout), nth, self.tasks[task].until) {
            (Some(_), 1.., Some(until)) => until,
            (Some(secs), ..) => deadline_after(now, secs),
            (None, ..) => deadline_after(now, default_timeout),
        };

        self.actions.push(IssuedAction {
            action: ActionRequest { deadline, ..request },
            status: ActionStatus::Open,
            since: now,
            task,
            nth,
            undo: None,
            until: None,
        });
        let action = self.actions.len() - 1;
        self.enter_phase(now, task, Phase::Acting { action }, Some(deadline));
        effects.extend(self.pending_effect(action));
        Vec::new()
    }

    fn check_defined(&self, task: usize, step: &Step) -> Result<(), String> {
        let StepKind::Action { agent, targets, .. } = &step.kind else { return Ok(()) };
        let playbook = self.playbook(self.tasks[task].scope);
        if !playbook.agent_definitions.contains_key(agent) {
            return Err(format!("agent {agent} is not defined in agent_definitions"));
        }
        if let Some(id) = targets.iter().find(|id| !playbook.target_definitions.contains_key(*id)) {
            return Err(format!("target {id} is not defined in the playbook"));
        }
        Ok(())
    }

    /// Returns the effect for a pending action. The result is the same on every call.
    fn pending_effect(&self, action: usize) -> Option<RunEffect> {
        let IssuedAction { action, status, task, .. } = &self.actions[action];
        let prompt = match (status, &action.command) {
            (ActionStatus::Open, Command::Manual(_)) => {
                let step = self.step_of(*task);
                let StepKind::Action { out_args, .. } = &step.kind else { return None };
                let scope = self.visible_variables(*task);
                let typed = |name: &String| Some((name.clone(), scope.get(name)?.kind.clone()));
                let values = out_args.iter().filter_map(typed).collect();
                Prompt::Manual { action: action.clone(), values }
            }
            (ActionStatus::Open, _) => return Some(RunEffect::Execute(action.clone())),
            (ActionStatus::Unknown { reason }, _) => {
                Prompt::Outcome { action: action.clone(), reason: reason.clone() }
            }
            _ => return None,
        };

        let deadline = self.tasks[*task].until?;
        let step = self.tasks[*task].step.clone();
        let key = action.key.clone();
        Some(RunEffect::Ask(Question { key, step, prompt, deadline, note: None }))
    }

    /// Returns the index of the action with `key`, unless its outcome is final.
    fn find_pending(&self, key: &ActionKey) -> Option<usize> {
        use ActionStatus::{Open, Unanswered, Unknown};
        self.actions.iter().position(|issued| {
            matches!(issued.status, Open | Unknown { .. } | Unanswered) && issued.action.key == *key
        })
    }

    fn set_status(&mut self, now: Timestamp, action: usize, status: ActionStatus) {
        self.actions[action].status = status;
        self.actions[action].since = now;
    }

    /// Returns the task that is waiting for an action, if the run is still running.
    fn awaiting(&self, action: usize) -> Option<usize> {
        let task = self.actions[action].task;
        let waits = self.tasks[task].phase == Phase::Acting { action };
        (waits && matches!(self.state, RunState::Running)).then_some(task)
    }

    /// Records that the run has stopped waiting for an action. A late result is still recorded.
    pub(super) fn mark_unanswered(&mut self, action: usize) {
        let status = &mut self.actions[action].status;
        if matches!(status, ActionStatus::Open | ActionStatus::Unknown { .. }) {
            *status = ActionStatus::Unanswered;
        }
    }

    pub(super) fn on_done(
        &mut self,
        now: Timestamp,
        key: &ActionKey,
        output: &str,
        effects: &mut Vec<RunEffect>,
    ) -> Vec<Transition> {
        let Some(action) = self.find_pending(key) else { return Vec::new() };
        let names = match self.step_of(self.actions[action].task).kind {
            StepKind::Action { out_args, .. } => out_args,
            _ => Vec::new(),
        };
        self.complete_action(now, action, outputs(&names, output), effects)
    }

    /// Marks an action as done, assigns its output variables and continues the step.
    fn complete_action(
        &mut self,
        now: Timestamp,
        action: usize,
        values: BTreeMap<String, String>,
        effects: &mut Vec<RunEffect>,
    ) -> Vec<Transition> {
        self.set_status(now, action, ActionStatus::Done);
        let Some(task) = self.awaiting(action) else { return Vec::new() };

        let assigned =
            values.into_iter().try_for_each(|(name, value)| self.set_variable(task, &name, value));
        // Fill in the undo command before later steps change its variables. If that fails, the
        // rollback tries again and reports the error.
        self.actions[action].undo = self.undo_command(action).unwrap_or_default();
        match assigned {
            Ok(()) => self.issue_next(now, task, self.actions[action].nth + 1, effects),
            Err(reason) => {
                let reason = format!("the action succeeded, but its output is invalid: {reason}");
                vec![Transition::Finish(task, Err(reason))]
            }
        }
    }

    pub(super) fn on_failed(
        &mut self,
        now: Timestamp,
        key: &ActionKey,
        reason: String,
    ) -> Vec<Transition> {
        let Some(action) = self.find_pending(key) else { return Vec::new() };
        self.set_status(now, action, ActionStatus::Failed { reason: reason.clone() });
        let Some(task) = self.awaiting(action) else { return Vec::new() };
        vec![Transition::Finish(task, Err(reason))]
    }

    /// Asks a user for the outcome of an action, and extends the deadline to a person's timeout.
    pub(super) fn on_unknown(
        &mut self,
        now: Timestamp,
        key: &ActionKey,
        reason: String,
        effects: &mut Vec<RunEffect>,
    ) {
        let Some(action) = self.find_pending(key) else { return };
        let Some(task) = self.awaiting(action) else { return };
        if self.actions[action].status == ActionStatus::Open {
            self.set_status(now, action, ActionStatus::Unknown { reason });
            self.tasks[task].until = Some(deadline_after(now, MANUAL_TIMEOUT_SECS));
            effects.extend(self.pending_effect(action));
        }
    }

    /// Applies the answer of user `by` to the approval, action or undo with this `key`.
    pub(super) fn on_answer(
        &mut self,
        now: Timestamp,
        key: &ActionKey,
        by: Text,
        answer: UserAnswer,
        effects: &mut Vec<RunEffect>,
    ) -> Vec<Transition> {
        let is_approving = |task: &usize| match &self.tasks[*task].phase {
            Phase::Approving { key: pending, .. } => pending == key,
            _ => false,
        };
        if let Some(task) = (0..self.tasks.len()).find(is_approving) {
            return self.on_approval_answer(now, task, by, answer, effects);
        }

        let Some(action) = self.find_pending(key) else {
            // The answer may belong to a manual undo.
            match answer {
                UserAnswer::Done { .. } => self.on_undone(now, key, None),
                UserAnswer::NotDone { reason } => self.on_undone(now, key, Some(reason)),
                _ => {}
            }
            return Vec::new();
        };

        // Users may answer only manual actions and those with an unknown outcome.
        let is_manual = matches!(self.actions[action].action.command, Command::Manual(_));
        let is_unknown = matches!(self.actions[action].status, ActionStatus::Unknown { .. });
        if !is_manual && !is_unknown {
            return Vec::new();
        }

        match answer {
            UserAnswer::Done { values } => match self.check_values(action, &values) {
                Ok(()) => self.complete_action(now, action, values, effects),
                Err(error) => {
                    if let Some(RunEffect::Ask(mut question)) = self.pending_effect(action) {
                        question.note = Some(error);
                        effects.push(RunEffect::Ask(question));
                    }
                    Vec::new()
                }
            },
            UserAnswer::NotDone { reason } => self.on_failed(now, key, format!("{by}: {reason}")),
            UserAnswer::Again if is_unknown => {
                self.reissue(now, action, effects);
                Vec::new()
            }
            _ => Vec::new(),
        }
    }

    /// Issues an action again, with the same key and a new deadline, if its task still waits.
    fn reissue(&mut self, now: Timestamp, action: usize, effects: &mut Vec<RunEffect>) {
        let Some(task) = self.awaiting(action) else { return };
        let deadline = deadline_after(now, ACTION_TIMEOUT_SECS);
        self.set_status(now, action, ActionStatus::Open);
        self.actions[action].action.deadline = deadline;
        self.tasks[task].until = Some(deadline);
        effects.extend(self.pending_effect(action));
    }

    /// Checks that the values from a user were requested and match their types.
    fn check_values(&self, action: usize, values: &BTreeMap<String, String>) -> Result<(), String> {
        let task = self.actions[action].task;
        let StepKind::Action { out_args, .. } = self.step_of(task).kind else { return Ok(()) };
        let scope = self.visible_variables(task);
        for (name, value) in values {
            let requested = scope.get(name).filter(|_| out_args.contains(name));
            let variable =
                requested.ok_or_else(|| format!("this step does not accept variable {name}"))?;
            validate(name, &variable.kind, value).map_err(|error| error.to_string())?;
        }
        Ok(())
    }

    /// Returns all actions, questions and undos that the run is waiting for.
    pub fn pending_effects(&self) -> Vec<RunEffect> {
        let tasks = (0..self.tasks.len()).filter_map(|task| match self.tasks[task].phase {
            Phase::Acting { action } => self.pending_effect(action),
            Phase::Approving { .. } => self.approval_question(task),
            _ => None,
        });
        let undos = (0..self.actions.len()).filter_map(|action| self.undo_effect(action));
        tasks.chain(undos).collect()
    }

    /// Extends the deadlines after a restart, so that actuators can resolve in-flight actions.
    pub(super) fn resume(&mut self, now: Timestamp) {
        let earliest = deadline_after(now, RESTART_GRACE_SECS);
        for task in &mut self.tasks {
            if let Phase::Acting { action } = task.phase {
                let deadline = &mut self.actions[action].action.deadline;
                *deadline = (*deadline).max(earliest);
                task.until = task.until.max(Some(earliest));
            }
        }
        for issued in self.actions.iter_mut().filter(|issued| issued.undo_deadline().is_some()) {
            issued.until = issued.until.max(Some(earliest));
        }
    }
}

/// Maps an agent's output to the variables `names`. A JSON field may omit the underscores.
fn outputs(names: &[String], output: &str) -> BTreeMap<String, String> {
    let fields = serde_json::from_str::<BTreeMap<String, Value>>(output).unwrap_or_default();
    let mut values = BTreeMap::new();
    for name in names {
        let found = fields.get(name).or_else(|| fields.get(name.trim_matches('_')));
        let value = match found {
            Some(Value::String(text)) => text.clone(),
            Some(other) => other.to_string(),
            // Empty output leaves the variable unchanged.
            None if names.len() == 1 && !output.is_empty() => output.to_owned(),
            None => continue,
        };
        values.insert(name.clone(), value);
    }
    values
}
