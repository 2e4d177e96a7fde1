//! Rolls back a stopped run, undoing its effects in reverse order.
//!
//! Undoing an action reverts its change to an external system, for example by lifting a block.
//!
//! The run performs no I/O. It emits each undo as a `RunEffect`, and learns the result through
//! `on_undone`. `advance_rollback` is called repeatedly until the run has ended.

use super::question::{ActionStatus, IssuedAction, Prompt, Question};
use super::{ACTION_TIMEOUT_SECS, Run, RunEffect, RunOutcome, RunState, deadline_after};
use crate::action_request::{ActionKey, ActionRequest};
use crate::document::{Command, TextCommand};
use crate::values;
use domain::{Text, Timestamp};

/// The wait for in-flight actions before a rollback, so that no undo overtakes its action.
const IN_FLIGHT_TIMEOUT_SECS: f64 = 60.0;

/// A request to undo exactly one action. It succeeds if the action had no effect.
#[derive(Clone, Debug, PartialEq)]
pub struct Undo {
    pub action: ActionRequest,
    /// The playbook's undo command. If absent, the actuator's own undo is used.
    pub command: Option<Command>,
    /// The time at which the run treats the undo as failed.
    pub deadline: Timestamp,
}

impl IssuedAction {
    /// Returns the undo deadline while an undo is in progress.
    pub(super) fn undo_deadline(&self) -> Option<Timestamp> {
        self.until.filter(|_| self.status == ActionStatus::Undoing)
    }

    /// Returns whether an agent may still be executing an action that the run stopped waiting for.
    pub fn is_in_flight(&self) -> bool {
        self.status == ActionStatus::Unanswered
            && !matches!(self.action.command, Command::Manual(_))
    }
}

impl Run {
    pub(super) fn has_in_flight_action(&self) -> bool {
        self.actions.iter().any(IssuedAction::is_in_flight)
    }

    /// Returns the playbook's undo command for an action, with its variables substituted.
    pub(super) fn undo_command(&self, action: usize) -> Result<Option<Command>, String> {
        let task = self.actions[action].task;
        let extension = self.step_of(task).extension().map_err(|error| error.to_string())?;
        let Some(template) = extension.undo else { return Ok(None) };
        let command = values::command(&template, &self.visible_variables(task))
            .map_err(|error| error.to_string())?;

        // The step's own output can bring new text, which an undo has no approval for.
        let has_text = !self.unapproved_text(task, &template).is_empty();
        Ok(Some(match command {
            Command::Ssh(line) | Command::Bash(line) if has_text => Command::Manual(TextCommand {
                command: format!("Check the text in this command, and run it: {}", line.command),
                ..TextCommand::default()
            }),
            command => command,
        }))
    }

    /// Starts the rollback. This also applies to a run that has ended.
    pub(super) fn stop(&mut self, now: Timestamp, by: Text) {
        match &self.state {
            RunState::Stopping { .. } => return,
            RunState::Ended(RunOutcome::Stopped { left, .. }) => {
                // Retry the undos that failed.
                for issued in &mut self.actions {
                    if left.contains(&issued.action.key) {
                        issued.status = ActionStatus::Done;
                    }
                }
            }
            // With `None`, the run stops waiting for all of its tasks.
            RunState::Running | RunState::Ended(_) => self.abandon(now, None),
        }
        self.state = RunState::Stopping { by, until: deadline_after(now, IN_FLIGHT_TIMEOUT_SECS) };
    }

    /// Records the end of an undo. It has failed if there is a `reason`.
    pub(super) fn on_undone(&mut self, now: Timestamp, key: &ActionKey, reason: Option<String>) {
        let undoing = |issued: &&mut IssuedAction| {
            issued.status == ActionStatus::Undoing && issued.action.key == *key
        };
        if let Some(issued) = self.actions.iter_mut().find(undoing) {
            issued.since = now;
            issued.status =
                reason.map_or(ActionStatus::Undone, |reason| ActionStatus::UndoFailed { reason });
        }
    }

    /// Advances the rollback, one action at a time.
    pub(super) fn advance_rollback(&mut self, now: Timestamp, effects: &mut Vec<RunEffect>) {
        while let RunState::Stopping { by, until } = &self.state {
            for issued in &mut self.actions {
                if issued.undo_deadline().is_some_and(|until| until <= now) {
                    let reason = "no response before the timeout".to_owned();
                    issued.status = ActionStatus::UndoFailed { reason };
                    issued.since = now;
                }
            }

            let busy = self.actions.iter().any(|issued| issued.status == ActionStatus::Undoing);
            if busy || (now < *until && self.has_in_flight_action()) {
                return;
            }

            let Some(next) = (0..self.actions.len()).rfind(|action| self.has_effect(*action))
            else {
                let left = self.failed_undos();
                self.state = RunState::Ended(RunOutcome::Stopped { by: by.clone(), left });
                return;
            };
            self.start_undo(now, next, effects);
        }
    }

    fn failed_undos(&self) -> Vec<ActionKey> {
        self.actions
            .iter()
            .filter(|issued| matches!(issued.status, ActionStatus::UndoFailed { .. }))
            .map(|issued| issued.action.key.clone())
            .collect()
    }

    fn start_undo(&mut self, now: Timestamp, action: usize, effects: &mut Vec<RunEffect>) {
        let command = match &self.actions[action].undo {
            Some(stored) => Ok(Some(stored.clone())),
            None => self.undo_command(action),
        };

        let issued = &mut self.actions[action];
        issued.since = now;
        match command {
            Ok(command) => {
                issued.undo = command;
                issued.until = Some(deadline_after(now, ACTION_TIMEOUT_SECS));
                issued.status = ActionStatus::Undoing;
                effects.extend(self.undo_effect(action));
            }
            Err(reason) => issued.status = ActionStatus::UndoFailed { reason },
        }
    }

    /// Returns whether an action may need undoing. A manual one does only with an undo command.
    fn has_effect(&self, action: usize) -> bool {
        let issued = &self.actions[action];
        let may_be_applied = matches!(
            issued.status,
            ActionStatus::Done | ActionStatus::Unknown { .. } | ActionStatus::Unanswered
        );
        let is_manual = matches!(issued.action.command, Command::Manual(_));
        // An invalid undo command counts too, so that it is reported as a failed undo.
        may_be_applied && (!is_manual || matches!(self.undo_command(action), Ok(Some(_)) | Err(_)))
    }

    /// Returns the request for an undo in progress. A manual undo is a question to a person.
    pub(super) fn undo_effect(&self, action: usize) -> Option<RunEffect> {
        let issued = &self.actions[action];
        let deadline = issued.undo_deadline()?;
        let action = issued.action.clone();
        Some(match &issued.undo {
            Some(command @ Command::Manual(_)) => RunEffect::Ask(Question {
                key: action.key.clone(),
                step: self.tasks[issued.task].step.clone(),
                prompt: Prompt::Undo { action, command: command.clone() },
                deadline,
                note: None,
            }),
            command => RunEffect::Undo(Undo { action, command: command.clone(), deadline }),
        })
    }
}
