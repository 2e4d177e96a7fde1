//! A playbook run, as a state machine that consumes inputs and emits effects.
//!
//! The whole run is persisted as JSON before its effects are performed. After a crash, it receives
//! [`RunInput::Restarted`] and re-emits all unanswered effects with the same keys. An action with
//! an unknown outcome is never repeated automatically; a person decides.
//!
//! A *task* is one execution of a step, so a step in a loop has several. `task` and `action` are
//! indexes into the run's tasks and its issued actions.
//!
//! A failed step continues at its `on_failure`. If it has none, it continues at its
//! `on_completion`, and the run still ends as a failure. If it has neither, the failure propagates
//! to the enclosing step and finally to the playbook, which runs its `workflow_exception`. A
//! stopped run undoes its effects in reverse order.

mod approval;
mod dispatch;
mod interpreter;
mod question;
mod rollback;
mod shell_text;
mod start;
mod view;

pub use question::{ActionStatus, IssuedAction, Prompt, Question, UserAnswer};
pub use rollback::Undo;
pub use start::{Error, RunParams};
pub use view::{StepStatus, StepView};

use crate::action_request::{ActionKey, ActionRequest};
use crate::document::{Id, Playbook, Step, Variables};
use domain::{Text, Timestamp};
use interpreter::{StepTask, Transition};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// The default for an action. Isolating a host through a polled interface takes minutes.
pub const ACTION_TIMEOUT_SECS: f64 = 600.0;

/// Default timeout for a person, in seconds: until the same shift on the next day.
pub const MANUAL_TIMEOUT_SECS: f64 = 86_400.0;

/// Upper limit on any step delay or timeout, in seconds: one week.
pub const MAX_WAIT_SECS: f64 = 604_800.0;

/// Maximum iterations of a loop. A loop that polls every 30 seconds can wait for 50 minutes.
pub const MAX_ITERATIONS: u32 = 100;

/// Steps per run, counting every loop iteration. The whole run is persisted after each step.
pub const MAX_STEPS: usize = 2_000;

/// An event delivered to a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RunInput {
    /// An action was executed and verified.
    Done {
        key: ActionKey,
        /// The agent's output, assigned to the step's `out_args`. If it is a JSON object, each
        /// variable takes the field of the same name. Otherwise a single variable takes the whole
        /// output.
        output: String,
    },
    /// An action failed without effect.
    Failed { key: ActionKey, reason: String },
    /// An action may or may not have taken effect.
    Unknown { key: ActionKey, reason: String },
    /// A user answered a question.
    Answered { key: ActionKey, by: Text, answer: UserAnswer },
    /// An action's effect was undone.
    Undone { key: ActionKey },
    /// An action's effect remains.
    UndoFailed { key: ActionKey, reason: String },
    /// The requested wake-up time has been reached.
    Woken,
    /// A user stops the run, or undoes a finished one.
    Stopped { by: Text },
    /// The run was restored from storage, and in-flight work may have been lost.
    Restarted,
}

/// An instruction from a run to its caller.
#[derive(Clone, Debug, PartialEq)]
pub enum RunEffect {
    Execute(ActionRequest),
    Ask(Question),
    Undo(Undo),
    /// Deliver [`RunInput::Woken`] at this time. Replaces any earlier wake-up time.
    WakeAt(Timestamp),
    Ended(RunOutcome),
}

/// The final result of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RunOutcome {
    /// Every step succeeded or had its failure handled.
    Succeeded,
    /// A step failed and was not handled.
    Failed { reason: String },
    /// The run was stopped and rolled back.
    Stopped {
        by: Text,
        /// Actions whose effects may remain.
        left: Vec<ActionKey>,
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
enum RunState {
    #[serde(rename = "Going")]
    Running,
    /// The run is rolling back. In-flight actions are awaited until `until`.
    Stopping { by: Text, until: Timestamp },
    #[serde(rename = "Over")]
    Ended(RunOutcome),
}

/// The state of one playbook run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Run {
    id: Text,
    /// The ID from which the action keys derive, if the run has been renamed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    original_id: Option<Text>,
    /// The top-level playbook and all playbooks that it calls.
    playbooks: BTreeMap<String, Arc<Playbook>>,
    /// Never empty: the first is that of the top-level playbook.
    scopes: Vec<Scope>,
    /// In start order, so a parent precedes its children.
    tasks: Vec<StepTask>,
    #[serde(rename = "orders")]
    actions: Vec<IssuedAction>,
    /// Steps that require approval in addition to those that declare it.
    approve: BTreeSet<Id>,
    /// Steps whose shell commands take any text without approval.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    safe_for_text: BTreeSet<Id>,
    /// The text that users have approved for shell commands, by its hash.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    approved_text: BTreeSet<ActionKey>,
    state: RunState,
    /// The most recently requested wake-up time.
    wake: Option<Timestamp>,
}

impl Run {
    /// Applies an input and returns the resulting effects. Stale or duplicate inputs are ignored.
    pub fn step(&mut self, now: Timestamp, input: RunInput) -> Vec<RunEffect> {
        let mut effects = Vec::new();
        // A restart reports the outcome again, because the first report may have been lost.
        let reported = self.outcome().filter(|_| input != RunInput::Restarted).cloned();

        let mut transitions = Vec::new();
        match input {
            RunInput::Done { key, output } => {
                transitions = self.on_done(now, &key, &output, &mut effects);
            }
            RunInput::Failed { key, reason } => transitions = self.on_failed(now, &key, reason),
            RunInput::Answered { key, by, answer } => {
                transitions = self.on_answer(now, &key, by, answer, &mut effects);
            }
            RunInput::Unknown { key, reason } => self.on_unknown(now, &key, reason, &mut effects),
            RunInput::Undone { key } => self.on_undone(now, &key, None),
            RunInput::UndoFailed { key, reason } => self.on_undone(now, &key, Some(reason)),
            RunInput::Stopped { by } => self.stop(now, by),
            RunInput::Restarted => {
                // The caller's timer is lost, so forget it in order to request it again.
                self.wake = None;
                self.resume(now);
                effects = self.pending_effects();
            }
            RunInput::Woken => {}
        }

        self.advance(now, transitions, reported.as_ref(), &mut effects);
        effects
    }

    /// Runs until everything waits, and emits the outcome unless it is the `reported` one.
    fn advance(
        &mut self,
        now: Timestamp,
        transitions: Vec<Transition>,
        reported: Option<&RunOutcome>,
        effects: &mut Vec<RunEffect>,
    ) {
        self.run_transitions(now, transitions, effects);
        let due = self.due_transitions(now);
        self.run_transitions(now, due, effects);
        self.refresh_approvals(effects);
        self.advance_rollback(now, effects);

        if let RunState::Ended(outcome) = &self.state
            && reported != Some(outcome)
        {
            effects.push(RunEffect::Ended(outcome.clone()));
        }
        self.schedule_wake(effects);
    }

    pub fn id(&self) -> &str {
        &self.id
    }

    /// Returns the ID from which the action keys derive; see [`Self::rename`].
    pub fn original_id(&self) -> &str {
        self.original_id.as_ref().unwrap_or(&self.id)
    }

    /// Changes the ID, but not the action keys. Actuators thus apply an action once, even if
    /// another run has the original ID and requests it too.
    pub fn rename(&mut self, id: Text) {
        let previous = std::mem::replace(&mut self.id, id);
        self.original_id.get_or_insert(previous);
    }

    pub const fn outcome(&self) -> Option<&RunOutcome> {
        match &self.state {
            RunState::Ended(outcome) => Some(outcome),
            _ => None,
        }
    }

    pub fn playbooks(&self) -> impl Iterator<Item = &Playbook> {
        self.playbooks.values().map(Arc::as_ref)
    }

    pub fn variables(&self) -> &Variables {
        &self.scopes[0].variables
    }

    /// Returns all issued actions and their statuses, in issue order.
    pub fn actions(&self) -> &[IssuedAction] {
        &self.actions
    }

    /// Returns whether the run was stopped and is rolling back.
    pub const fn is_stopping(&self) -> bool {
        matches!(self.state, RunState::Stopping { .. })
    }

    /// Returns the user who stopped the run, whether or not its rollback has ended.
    pub const fn stopped_by(&self) -> Option<&Text> {
        match &self.state {
            RunState::Stopping { by, .. } | RunState::Ended(RunOutcome::Stopped { by, .. }) => {
                Some(by)
            }
            _ => None,
        }
    }

    /// Returns the next wake-up time.
    pub const fn wake(&self) -> Option<Timestamp> {
        self.wake
    }

    /// Looks up a step by playbook ID and step ID.
    pub fn find_step(&self, playbook: &str, step: &str) -> Option<&Step> {
        self.playbooks().find(|candidate| candidate.id == playbook)?.workflow.get(step)
    }

    /// Requests a wake-up at the earliest deadline, unless that is already requested.
    fn schedule_wake(&mut self, effects: &mut Vec<RunEffect>) {
        let tasks = self.tasks.iter().filter_map(StepTask::deadline);
        let undoing = self.actions.iter().filter_map(IssuedAction::undo_deadline);
        let stopping = match &self.state {
            RunState::Stopping { until, .. } if self.has_in_flight_action() => Some(*until),
            _ => None,
        };

        let next = tasks.chain(undoing).chain(stopping).min();
        if next != self.wake {
            self.wake = next;
            if let Some(time) = next {
                effects.push(RunEffect::WakeAt(time));
            }
        }
    }
}

/// Converts a step's milliseconds to seconds. Zero means unspecified.
fn secs(millis: Option<u64>) -> Option<f64> {
    millis.filter(|millis| *millis > 0).map(|millis| millis as f64 / 1e3)
}

/// Returns `now` plus `secs`, capped at [`MAX_WAIT_SECS`].
fn deadline_after(now: Timestamp, secs: f64) -> Timestamp {
    now.plus_secs(secs.min(MAX_WAIT_SECS))
}

#[cfg(test)]
mod tests;
