//! Rolls back a stopped run, undoing its effects in reverse order.

use super::asking::{Asked, Given, Question, Standing};
use super::{ACTION_SECS, Effect, Outcome, Run, State, later};
use crate::document::Command;
use crate::order::{Key, Order};
use crate::values;
use serde::{Deserialize, Serialize};
use threat::{Text, Timestamp};

/// Seconds to wait for in-flight actions before rolling back. An undo could otherwise overtake its
/// action.
const PATIENCE_SECS: f64 = 60.0;

/// A request to undo exactly one action. It succeeds if the action had no effect.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Undo {
    pub order: Order,
    /// The playbook's undo command. If absent, the actuator's own undo is used.
    pub command: Option<Command>,
    /// The time at which the run treats the undo as failed.
    pub deadline: Timestamp,
}

impl Given {
    /// Returns the undo deadline while an undo is in progress.
    pub(super) fn undo_until(&self) -> Option<Timestamp> {
        self.until.filter(|_| self.standing == Standing::Undoing)
    }

    /// Returns whether an agent may still be executing the action.
    pub fn is_under_way(&self) -> bool {
        self.standing == Standing::Unanswered && !matches!(self.order.command, Command::Manual(_))
    }
}

impl Run {
    pub(super) fn is_awaited(&self) -> bool {
        self.orders.iter().any(Given::is_under_way)
    }

    /// Returns the playbook's undo command for an action, with its variables substituted.
    pub(super) fn undoing(&self, order: usize) -> Result<Option<Command>, String> {
        let task = self.orders[order].task;
        let extras = self.step_of(task).extras().map_err(|e| e.to_string())?;
        let fill = |command: &Command| values::command(command, &self.seen(task));
        extras.undo.as_ref().map(fill).transpose().map_err(|e| e.to_string())
    }

    /// Starts the rollback. This also applies to a run that has ended.
    pub(super) fn stop(&mut self, now: Timestamp, by: Text) {
        match &self.state {
            State::Stopping { .. } => return,
            State::Over(Outcome::Stopped { left, .. }) => {
                // Retry the undos that failed.
                for given in self.orders.iter_mut().filter(|g| left.contains(&g.order.key)) {
                    given.standing = Standing::Done;
                }
            }
            State::Going | State::Over(_) => self.leave(now, None),
        }
        self.state = State::Stopping { by, until: later(now, PATIENCE_SECS) };
    }

    pub(super) fn undone(&mut self, now: Timestamp, key: &Key, reason: Option<String>) {
        let undoing =
            |given: &&mut Given| given.standing == Standing::Undoing && given.order.key == *key;
        if let Some(given) = self.orders.iter_mut().find(undoing) {
            given.since = now;
            given.standing = reason.map_or(Standing::Undone, |reason| Standing::Stays { reason });
        }
    }

    /// Advances the rollback, one action at a time.
    pub(super) fn undo(&mut self, now: Timestamp, effects: &mut Vec<Effect>) {
        while let State::Stopping { by, until } = &self.state {
            for given in &mut self.orders {
                if given.undo_until().is_some_and(|until| until <= now) {
                    let reason = "no answer came in time".to_owned();
                    (given.standing, given.since) = (Standing::Stays { reason }, now);
                }
            }
            let busy = self.orders.iter().any(|given| given.standing == Standing::Undoing);
            if busy || (now < *until && self.is_awaited()) {
                return;
            }
            let Some(next) = (0..self.orders.len()).rev().find(|order| self.has_effect(*order))
            else {
                let stays = |given: &&Given| matches!(given.standing, Standing::Stays { .. });
                let left = self.orders.iter().filter(stays).map(|g| g.order.key.clone()).collect();
                self.state = State::Over(Outcome::Stopped { by: by.clone(), left });
                return;
            };
            let known = self.orders[next].undo.clone();
            let command = known.map_or_else(|| self.undoing(next), |command| Ok(Some(command)));
            let given = &mut self.orders[next];
            given.since = now;
            match command {
                Ok(command) => {
                    (given.undo, given.until) = (command, Some(later(now, ACTION_SECS)));
                    given.standing = Standing::Undoing;
                    effects.extend(self.undo_told(next));
                }
                Err(reason) => given.standing = Standing::Stays { reason },
            }
        }
    }

    /// Returns whether an action may need undoing. Manual actions are undone only if the playbook
    /// has an undo command.
    fn has_effect(&self, order: usize) -> bool {
        let given = &self.orders[order];
        let maybe = matches!(
            given.standing,
            Standing::Done | Standing::Unknown { .. } | Standing::Unanswered
        );
        let manual = matches!(given.order.command, Command::Manual(_));
        maybe && (!manual || matches!(self.undoing(order), Ok(Some(_)) | Err(_)))
    }

    pub(super) fn undo_told(&self, order: usize) -> Option<Effect> {
        let given = &self.orders[order];
        let deadline = given.undo_until()?;
        let order = given.order.clone();
        Some(match &given.undo {
            Some(command @ Command::Manual(_)) => Effect::Ask(Question {
                key: order.key.clone(),
                step: self.tasks[given.task].step.clone(),
                asked: Asked::Undo { order, command: command.clone() },
                deadline,
                note: None,
            }),
            command => Effect::Undo(Undo { order, command: command.clone(), deadline }),
        })
    }
}
