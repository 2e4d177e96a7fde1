//! Action statuses, questions to users, and their answers.

use crate::action_request::{ActionKey, ActionRequest};
use crate::document::{Command, Id};
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// An action that a run has issued.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct IssuedAction {
    #[serde(rename = "order")]
    pub action: ActionRequest,
    #[serde(rename = "standing")]
    pub status: ActionStatus,
    /// Time of the last status change.
    pub since: Timestamp,
    pub(super) task: usize,
    /// Index among the actions of its step.
    pub(super) nth: usize,
    /// The step's undo command, with the variables as they were when the action completed.
    pub(super) undo: Option<Command>,
    /// Deadline of the undo.
    pub(super) until: Option<Timestamp>,
}

impl IssuedAction {
    /// Returns whether the action may last until its step's own undo command has run.
    pub const fn awaits_undo_command(&self) -> bool {
        self.undo.is_some()
            && !matches!(self.status, ActionStatus::Undone | ActionStatus::Failed { .. })
    }
}

/// The status of an issued action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ActionStatus {
    /// No result has arrived.
    Open,
    /// The action took effect.
    Done,
    /// The action failed without effect.
    Failed { reason: String },
    /// The outcome is unknown, and a user has been asked.
    Unknown { reason: String },
    /// The outcome is unknown, and the run stopped waiting for it.
    Unanswered,
    /// The effect is being undone.
    Undoing,
    /// The effect was undone.
    Undone,
    /// The effect remains.
    #[serde(rename = "Stays")]
    UndoFailed { reason: String },
}

/// A question to users.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// Identifies the question in the answer.
    pub key: ActionKey,
    pub step: Id,
    pub prompt: Prompt,
    /// The question counts as declined if it is not answered by this time.
    pub deadline: Timestamp,
    /// The reason that the previous answer was rejected.
    pub note: Option<String>,
}

/// The content of a question.
#[derive(Clone, Debug, PartialEq)]
pub enum Prompt {
    /// Requests approval. Expects [`UserAnswer::Agreed`] or [`UserAnswer::Refused`].
    Approval {
        /// The actions to approve. A changed plan is a new question.
        plan: Vec<ActionRequest>,
        /// Number of distinct approvers required.
        people: u8,
        agreed: BTreeSet<Text>,
        /// The text from outside the playbook that its shell commands would receive, by variable.
        text: BTreeMap<String, String>,
    },
    /// Requests a manual action. Expects [`UserAnswer::Done`] or [`UserAnswer::NotDone`].
    Manual {
        action: ActionRequest,
        /// Names and types of the variables that the answer may set.
        values: Vec<(String, String)>,
    },
    /// Asks for the outcome of an action. Expects [`UserAnswer::Done`], [`UserAnswer::NotDone`] or
    /// [`UserAnswer::Again`].
    Outcome { action: ActionRequest, reason: String },
    /// Requests a manual undo. Expects [`UserAnswer::Done`] or [`UserAnswer::NotDone`].
    Undo { action: ActionRequest, command: Command },
}

/// A user's answer to a [`Prompt`]. `NotDone` is final, and `Again` retries with the same key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UserAnswer {
    Agreed,
    Refused { reason: String },
    Done { values: BTreeMap<String, String> },
    NotDone { reason: String },
    Again,
}
