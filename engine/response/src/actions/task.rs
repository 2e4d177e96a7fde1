//! The interface that actuators implement, and the task that runs their operations safely.

use super::host::Endpoint;
use super::openc2::OpenC2Command;
use super::replay::{Interrupt, Replay};
use super::{AppliedEffect, IoReply, Progress, UndoToken};
use crate::action_request::ActionKey;
use crate::safety::{PolicyViolation, SafetyPolicy};
use derive_more::Display;
use domain::Timestamp;
use std::any::Any;
use std::sync::Arc;

/// The failure of a timed operation that has no time left. It can still be undone.
pub(super) const ALREADY_EXPIRED: &str = "the action's duration ended before it could start";

/// Completes "NAME cannot …" for an actuator whose changes never expire.
pub(super) const NO_TIMED_CHANGES: &str =
    "make timed changes: remove `duration` and `stop_time`, and undo the run instead";

/// An operation, or the end of the sentence "NAME cannot …".
pub(super) type PlanResult = Result<Arc<dyn Operation>, &'static str>;

/// A built-in actuator, implemented by its settings.
pub(super) trait ActuatorDriver {
    /// Rejects settings that would fail when they are used. The error completes a sentence that
    /// starts with the actuator's name.
    fn check(&self) -> Result<(), &'static str> {
        Ok(())
    }

    /// Returns the configured remote end, which the safety policy protects from responses.
    fn endpoint(&self) -> Option<Endpoint<'_>>;

    /// Names the place that holds the actuator's effects, if an undo elsewhere would find nothing
    /// and report success. `machine` is the name of the one that runs local programs.
    fn location(&self, _machine: &str) -> Option<String> {
        None
    }

    /// Signs in and examines the actuator's rights, without changing anything. Returns what would
    /// make a response fail, with the remedy.
    fn probe(&self, replay: &mut Replay<'_>) -> Result<Vec<String>, Interrupt>;

    /// Maps a command to an operation. `seconds` has the site's default and limit applied.
    fn plan(&self, command: &OpenC2Command, seconds: u32) -> PlanResult;
}

/// One change to an external system. Each step is computed from the `replies` so far.
pub(super) trait Operation: Any + Send + Sync {
    /// Checks every resource that the operation affects against the safety policy. There is no
    /// default, so that an operation cannot omit the check by accident.
    fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation>;

    /// Returns the next request, or the effect once it is verified.
    fn perform(&self, attempt: &Attempt<'_>, replies: &[IoReply]) -> Progress<AppliedEffect>;

    /// Undoes the effect of one action request. Returns `None` if the operation is irreversible.
    fn undo(&self, _: &UndoAttempt<'_>, _: &[IoReply]) -> Option<Progress<()>> {
        None
    }

    /// Returns the same operation for other `seconds`, if a reboot of its actuator removes its
    /// effect.
    fn with_duration(&self, _seconds: u32) -> Option<Arc<dyn Operation>> {
        None
    }

    /// Returns whether the operation removes the effect of an earlier one on the same actuator.
    fn lifts(&self, _earlier: &dyn Any) -> bool {
        false
    }

    /// Describes the operation for approvers as a command, such as "Block …", without secrets.
    fn describe(&self, actuator: &str) -> String;
}

/// The context of [`Operation::perform`]. Only [`ActuatorTask::apply`] can create one, and it does
/// so after the safety check.
pub(super) struct Attempt<'a> {
    task: &'a ActuatorTask,
    pub policy: &'a SafetyPolicy,
    /// Whether a mutating request may already have been sent.
    pub is_retry: bool,
    pub now: Timestamp,
}

/// The context of [`Operation::undo`].
pub(super) struct UndoAttempt<'a> {
    pub key: &'a ActionKey,
    /// `None` if the original outcome is unknown.
    pub token: Option<&'a UndoToken>,
}

impl Attempt<'_> {
    pub const fn key(&self) -> &ActionKey {
        self.task.key()
    }

    pub fn actuator(&self) -> &str {
        self.task.actuator()
    }

    pub fn effect(&self, description: String, undo_token: UndoToken) -> AppliedEffect {
        AppliedEffect {
            key: self.key().clone(),
            actuator: self.actuator().into(),
            description,
            expires: None,
            undo_token,
            output: String::new(),
        }
    }

    pub fn expiry(&self, seconds: u32) -> Timestamp {
        self.now.plus_secs(f64::from(seconds))
    }
}

/// One actuator's share of an action request. It is rebuilt from the request whenever it is needed.
#[derive(Clone, Display)]
#[display("{}", self.operation.describe(&self.actuator))]
pub struct ActuatorTask {
    key: ActionKey,
    actuator: String,
    operation: Arc<dyn Operation>,
}

impl ActuatorTask {
    pub(super) fn new(key: &ActionKey, actuator: &str, operation: Arc<dyn Operation>) -> Self {
        Self { key: key.clone(), actuator: actuator.to_owned(), operation }
    }

    #[cfg(test)]
    pub(super) fn operation<T: Operation>(&self) -> Option<&T> {
        let operation: &dyn Any = &*self.operation;
        operation.downcast_ref()
    }

    pub const fn key(&self) -> &ActionKey {
        &self.key
    }

    /// Returns the actuator's configured name, or the command type for an external actuator.
    pub fn actuator(&self) -> &str {
        &self.actuator
    }

    /// Generic HTTP requests and shell commands are opaque, so they always pass.
    pub fn check(&self, policy: &SafetyPolicy) -> Result<(), PolicyViolation> {
        self.operation.check(policy)
    }

    /// Applies the task and returns its effect once it is verified. If `is_retry` is set, a
    /// mutating request may already have been sent.
    pub fn apply(
        &self,
        policy: &SafetyPolicy,
        is_retry: bool,
        now: Timestamp,
        replies: &[IoReply],
    ) -> Progress<AppliedEffect> {
        if let Err(violation) = self.check(policy) {
            return Progress::Failed(violation.to_string());
        }
        self.operation.perform(&Attempt { task: self, policy, is_retry, now }, replies)
    }

    /// Returns the task that applies `effect` again until it expires, if the actuator can lose it.
    pub fn remainder(&self, effect: &AppliedEffect, now: Timestamp) -> Option<Self> {
        let seconds = effect.expires?.millis().saturating_sub(now.millis()) / 1_000;
        let seconds = u32::try_from(seconds).ok().filter(|seconds| *seconds > 0)?;
        Some(Self::new(&self.key, &self.actuator, self.operation.with_duration(seconds)?))
    }

    /// Returns whether the task removes the effect of an `earlier` one.
    pub fn lifts(&self, earlier: &Self) -> bool {
        self.actuator == earlier.actuator && self.operation.lifts(&*earlier.operation)
    }

    /// Returns whether both tasks are the same actuator's share of the same request.
    pub fn is_same(&self, other: &Self) -> bool {
        self.key == other.key && self.actuator == other.actuator
    }

    /// Undoes only this action request's part of the effect, which other requests may share.
    /// `effect` is `None` if its outcome is unknown.
    pub fn undo(&self, effect: Option<&AppliedEffect>, replies: &[IoReply]) -> Progress<()> {
        let attempt =
            UndoAttempt { key: &self.key, token: effect.map(|effect| &effect.undo_token) };
        self.operation.undo(&attempt, replies).unwrap_or_else(|| {
            Progress::Failed(format!("this {} action cannot be undone", self.actuator))
        })
    }
}
