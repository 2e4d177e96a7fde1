//! A playbook run, as a state machine that consumes inputs and emits effects.
//!
//! The whole run is persisted as JSON before its effects are performed. After a crash, it receives
//! [`RunInput::Restarted`] and re-emits all unanswered effects with the same keys. An action with
//! an unknown outcome is never repeated automatically; a person decides.
//!
//! A failed step continues at its `on_failure`. If it has none, it continues at its
//! `on_completion`, and the run still ends as a failure. If it has neither, the failure propagates
//! to the enclosing step and finally to the playbook, which runs its `workflow_exception`. A
//! stopped run undoes its effects in reverse order.

mod acting;
mod approving;
mod asking;
mod going;
mod naming;
mod showing;
mod start;
mod undoing;

pub use asking::{Answer, Asked, Given, Question, Standing};
pub use showing::{Shown, Status};
pub use start::{Error, Start};
pub use undoing::Undo;

use crate::document::{Id, Playbook, Variables};
use crate::order::{Key, Order};
use going::{Move, Task};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use threat::{Text, Timestamp};

/// Default timeout of an action, in seconds. Isolating a host through a polled interface takes
/// minutes.
pub const ACTION_SECS: f64 = 600.0;

/// Default timeout for a person, in seconds: until the same shift on the next day.
pub const PERSON_SECS: f64 = 86_400.0;

/// Upper limit on any step delay or timeout, in seconds: one week.
pub const LONGEST_SECS: f64 = 604_800.0;

/// Maximum iterations of a loop. A loop that polls every 30 seconds can wait for 50 minutes.
pub const ROUNDS: u32 = 100;

/// Maximum steps per run, counting every loop iteration. The whole run is persisted after each
/// step.
pub const STEPS: usize = 2_000;

/// An event delivered to a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Input {
    /// An action was executed and verified.
    Done {
        key: Key,
        /// The agent's output, assigned to the step's `out_args`. If it is a JSON object, each
        /// variable takes the field of the same name. Otherwise a single variable takes the whole
        /// output.
        output: String,
    },
    /// An action failed without effect.
    Failed {
        key: Key,
        reason: String,
    },
    /// The outcome of an action is unknown.
    Unknown {
        key: Key,
        reason: String,
    },
    /// A user answered a question.
    Answered {
        key: Key,
        by: Text,
        answer: Answer,
    },
    /// An action's effect was undone.
    Undone {
        key: Key,
    },
    /// An action's effect could not be undone.
    Stays {
        key: Key,
        reason: String,
    },
    /// The requested wake-up time has been reached.
    Woken,
    /// A user stops the run, or undoes a finished one.
    Stopped {
        by: Text,
    },
    /// The run was restored from storage, and in-flight work may have been lost.
    Restarted,
}

/// An instruction from a run to its caller.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Effect {
    /// Execute an action.
    Do(Order),
    /// Ask a user.
    Ask(Question),
    /// Undo an action.
    Undo(Undo),
    /// Deliver [`RunInput::Woken`] at this time. Replaces any earlier wake-up time.
    WakeAt(Timestamp),
    /// The run has ended.
    Ended(Outcome),
}

/// The final result of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Outcome {
    /// Every step succeeded or had its failure handled.
    Succeeded,
    /// A step failed and was not handled.
    Failed {
        reason: String,
    },
    /// The run was stopped and rolled back.
    Stopped {
        by: Text,
        /// Actions whose effects may remain.
        left: Vec<Key>,
    },
}

/// One playbook invocation and its variables: the top-level playbook or one called by a step.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Scope {
    /// Key into [`Run::playbooks`].
    playbook: String,
    variables: Variables,
    /// Whether its `workflow_exception` has started.
    excepted: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
enum State {
    Going,
    /// The run is rolling back. In-flight actions are awaited until `until`.
    Stopping {
        by: Text,
        until: Timestamp,
    },
    Over(Outcome),
}

/// The state of one playbook run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Run {
    id: Text,
    /// The top-level playbook and all playbooks that it calls.
    playbooks: BTreeMap<String, Arc<Playbook>>,
    scopes: Vec<Scope>,
    /// In start order, so a parent precedes its children.
    tasks: Vec<Task>,
    orders: Vec<Given>,
    /// Steps that require approval in addition to those that declare it.
    approve: BTreeSet<Id>,
    state: State,
    /// The most recently requested wake-up time.
    wake: Option<Timestamp>,
}

impl Run {
    /// Applies an input and returns the resulting effects. Stale or duplicate inputs are ignored.
    pub fn step(&mut self, now: Timestamp, input: Input) -> Vec<Effect> {
        let mut effects = Vec::new();
        let restarted = input == Input::Restarted;
        let before = self.outcome().filter(|_| !restarted).cloned();
        if restarted {
            self.wake = None;
        }
        let moves = match input {
            Input::Done { key, output } => self.done(now, &key, &output, &mut effects),
            Input::Failed { key, reason } => self.failed(now, &key, reason),
            Input::Answered { key, by, answer } => {
                self.answered(now, &key, by, answer, &mut effects)
            }
            other => {
                match other {
                    Input::Unknown { key, reason } => self.unknown(now, &key, reason, &mut effects),
                    Input::Undone { key } => self.undone(now, &key, None),
                    Input::Stays { key, reason } => self.undone(now, &key, Some(reason)),
                    Input::Stopped { by } => self.stop(now, by),
                    Input::Restarted => {
                        self.resume(now);
                        effects = self.open();
                    }
                    _ => {}
                }
                Vec::new()
            }
        };
        self.settle(now, moves, before.as_ref(), &mut effects);
        effects
    }

    /// Advances the run until it must wait for an input.
    fn settle(
        &mut self,
        now: Timestamp,
        moves: Vec<Move>,
        before: Option<&Outcome>,
        effects: &mut Vec<Effect>,
    ) {
        self.go(now, moves, effects);
        let due = self.due(now);
        self.go(now, due, effects);
        self.approve_changes(effects);
        self.undo(now, effects);
        if let State::Over(outcome) = &self.state
            && before != Some(outcome)
        {
            effects.push(Effect::Ended(outcome.clone()));
        }
        self.tell_wake(effects);
    }

    pub fn id(&self) -> &str {
        &self.id
    }

    /// Returns the outcome if the run has ended.
    pub const fn outcome(&self) -> Option<&Outcome> {
        match &self.state {
            State::Over(outcome) => Some(outcome),
            _ => None,
        }
    }

    /// Returns the top-level playbook and all playbooks that it calls.
    pub fn playbooks(&self) -> impl Iterator<Item = &Playbook> {
        self.playbooks.values().map(Arc::as_ref)
    }

    /// Returns the current variables of the top-level playbook.
    pub fn variables(&self) -> &Variables {
        &self.scopes[0].variables
    }

    /// Returns all issued actions and their statuses, in issue order.
    pub fn orders(&self) -> &[Given] {
        &self.orders
    }

    fn tell_wake(&mut self, effects: &mut Vec<Effect>) {
        let tasks = self.tasks.iter().filter_map(Task::next);
        let undoing = self.orders.iter().filter_map(Given::undo_until);
        let stopping = match &self.state {
            State::Stopping { until, .. } if self.is_awaited() => Some(*until),
            _ => None,
        };
        let next = tasks.chain(undoing).chain(stopping).min();
        if next != self.wake {
            self.wake = next;
            effects.extend(next.map(Effect::WakeAt));
        }
    }
}

/// Converts a step's milliseconds to seconds. Zero means unspecified.
fn secs(millis: Option<u64>) -> Option<f64> {
    millis.filter(|millis| *millis > 0).map(|millis| millis as f64 / 1e3)
}

/// Returns `now` plus `secs`, capped at [`MAX_WAIT_SECS`].
fn later(now: Timestamp, secs: f64) -> Timestamp {
    now.plus_secs(secs.min(LONGEST_SECS))
}

#[cfg(test)]
mod tests;
