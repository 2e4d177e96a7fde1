//! Executes one action request across all of its actuators.
//!
//! If an actuator fails, the earlier ones are rolled back, so the request is applied completely or
//! not at all.
//!
//! Each actuator's task derives its next step from all of its replies so far. The `budget` limits
//! the effects per hour.

use super::routing::tasks_of_effects;
use super::{ActuatorTask, AppliedEffect, Error, IoReply, IoRequest, Progress, SiteConfig, tasks};
use crate::action_request::ActionRequest;
use crate::safety::EffectBudget;
use domain::{Text, Timestamp};
use std::collections::BTreeSet;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ExecutionMode {
    First,
    /// A repeat after an interrupted attempt, which may already have taken effect.
    Retry,
    /// A dry run, which follows the same path but stops before any change.
    DryRun,
}

/// The next request of an execution, or its outcome.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExecutionStep {
    /// The caller must perform this request and supply the reply.
    Request(IoRequest),
    /// The action was applied and verified.
    Done(Vec<AppliedEffect>),
    Undone,
    /// The changes that a dry run would have made.
    Planned(Vec<IoRequest>),
    /// The action failed and left no effect of its own.
    Failed(String),
    /// The action may be partly applied.
    Unknown(String),
}

/// An action request that is being executed or undone.
#[derive(Clone)]
pub struct ActionExecution {
    playbook: Text,
    mode: ExecutionMode,
    tasks: Vec<ActuatorTask>,
    /// Number of tasks that are applied and not yet undone.
    done: usize,
    effects: Vec<AppliedEffect>,
    planned: Vec<IoRequest>,
    /// The replies of the current task only.
    replies: Vec<IoReply>,
    direction: Direction,
    /// The shared actuators that this execution has not changed, which a rollback leaves alone.
    spared: BTreeSet<String>,
}

#[derive(Clone, Default)]
enum Direction {
    #[default]
    Applying,
    /// The caller asked for the undo.
    Undoing,
    /// A task failed, so the earlier ones are being undone.
    RollingBack { failure: String },
}

impl ActionExecution {
    pub fn new(
        playbook: &str,
        action: &ActionRequest,
        mode: ExecutionMode,
        site: &SiteConfig,
        now: Timestamp,
    ) -> Result<Self, Error> {
        Ok(Self::from_tasks(playbook, mode, tasks(action, site, now)?))
    }

    fn from_tasks(playbook: &str, mode: ExecutionMode, tasks: Vec<ActuatorTask>) -> Self {
        Self {
            playbook: playbook.into(),
            mode,
            tasks,
            done: 0,
            effects: Vec::new(),
            planned: Vec::new(),
            replies: Vec::new(),
            direction: Direction::Applying,
            spared: BTreeSet::new(),
        }
    }

    /// Names the actuators on which another run may have applied the same action. An effect that
    /// is already in place there is not rolled back if a later actuator fails.
    #[must_use]
    pub fn with_shared_actuators(self, actuators: BTreeSet<String>) -> Self {
        Self { spared: actuators, ..self }
    }

    /// Prepares to undo each of the `effects` on its own actuator. There are none if the outcome of
    /// the action is unknown; the undo then goes to the actuators that the action would use now.
    pub fn undo(
        playbook: &str,
        action: &ActionRequest,
        effects: Vec<AppliedEffect>,
        site: &SiteConfig,
        now: Timestamp,
    ) -> Result<Self, Error> {
        let tasks = tasks_of_effects(action, &effects, site, now)?;
        let done = tasks.len();
        let execution = Self::from_tasks(playbook, ExecutionMode::First, tasks);
        Ok(Self { effects, done, direction: Direction::Undoing, ..execution })
    }

    /// Takes the reply to the previous request, and returns the next request or the outcome.
    /// The first call passes `None`.
    pub fn step(
        &mut self,
        reply: Option<IoReply>,
        site: &SiteConfig,
        budget: &mut EffectBudget,
        now: Timestamp,
    ) -> ExecutionStep {
        self.replies.extend(reply);
        loop {
            let step =
                if self.is_undoing() { self.roll_back() } else { self.advance(site, budget, now) };
            if let Some(step) = step {
                return step;
            }
        }
    }

    /// Returns the name of the actuator that the last [`ExecutionStep::Request`] is for.
    pub fn actuator(&self) -> Option<&str> {
        let index = if self.is_undoing() { self.done.checked_sub(1)? } else { self.done };
        Some(self.tasks.get(index)?.actuator())
    }

    /// Returns the effect that the last [`ExecutionStep::Request`] serves to undo or roll back.
    pub fn reverted_effect(&self) -> Option<&AppliedEffect> {
        let actuator = self.actuator().filter(|_| self.is_undoing())?;
        self.effects.iter().find(|effect| effect.actuator == actuator)
    }

    fn is_undoing(&self) -> bool {
        !matches!(self.direction, Direction::Applying)
    }

    /// Advances the current task. Returns `None` if the caller should loop again immediately.
    fn advance(
        &mut self,
        site: &SiteConfig,
        budget: &mut EffectBudget,
        now: Timestamp,
    ) -> Option<ExecutionStep> {
        let Some(task) = self.tasks.get(self.done) else {
            return Some(match self.mode {
                ExecutionMode::DryRun => ExecutionStep::Planned(std::mem::take(&mut self.planned)),
                _ => ExecutionStep::Done(std::mem::take(&mut self.effects)),
            });
        };

        let is_retry = self.mode == ExecutionMode::Retry;
        let failure = match task.apply(&site.policy(), is_retry, now, &self.replies) {
            Progress::Request(request) if !request.is_mutating() => {
                return Some(ExecutionStep::Request(request));
            }
            Progress::Request(request) if self.mode == ExecutionMode::DryRun => {
                self.planned.push(request);
                self.finish(self.done + 1);
                return None;
            }
            Progress::Request(request) => {
                self.spared.remove(task.actuator());
                match budget.try_charge(&site.safety, &self.playbook, task.key().as_str(), now) {
                    Ok(()) => return Some(ExecutionStep::Request(request)),
                    Err(violation) => violation.to_string(),
                }
            }
            Progress::Done(effect) => {
                self.effects.push(effect);
                self.finish(self.done + 1);
                return None;
            }
            Progress::Unknown(reason) => {
                return Some(ExecutionStep::Unknown(self.with_actuator_name(reason)));
            }
            Progress::Failed(reason) => reason,
        };

        let reason = self.with_actuator_name(failure);
        self.finish(self.done);
        if self.mode == ExecutionMode::DryRun {
            return Some(ExecutionStep::Failed(reason));
        }
        self.direction = Direction::RollingBack { failure: reason };
        None
    }

    /// Advances the undo, in reverse task order. Returns `None` if the caller should loop again.
    fn roll_back(&mut self) -> Option<ExecutionStep> {
        let Some(last) = self.done.checked_sub(1) else {
            return Some(match std::mem::take(&mut self.direction) {
                Direction::RollingBack { failure } => ExecutionStep::Failed(failure),
                _ => ExecutionStep::Undone,
            });
        };

        let task = &self.tasks[last];
        if let Direction::RollingBack { failure } = &mut self.direction
            && self.spared.contains(task.actuator())
        {
            *failure = format!("{failure}; the earlier change on {} stays", task.actuator());
            self.finish(last);
            return None;
        }

        let effect = self.effects.iter().find(|effect| effect.actuator == task.actuator());
        let reason = match task.undo(effect, &self.replies) {
            Progress::Request(request) => return Some(ExecutionStep::Request(request)),
            Progress::Done(()) => {
                self.finish(last);
                return None;
            }
            Progress::Failed(reason) | Progress::Unknown(reason) => reason,
        };

        let undo_error = format!("undo failed on {}: {reason}", task.actuator());
        Some(ExecutionStep::Unknown(match std::mem::take(&mut self.direction) {
            Direction::RollingBack { failure } => format!("{failure}; {undo_error}"),
            _ => undo_error,
        }))
    }

    /// Ends the current task, which leaves `done` tasks applied.
    fn finish(&mut self, done: usize) {
        self.done = done;
        self.replies.clear();
    }

    fn with_actuator_name(&self, reason: String) -> String {
        match self.tasks.get(self.done) {
            Some(task) if self.tasks.len() > 1 => format!("{}: {reason}", task.actuator()),
            _ => reason,
        }
    }
}

#[cfg(test)]
mod tests;
