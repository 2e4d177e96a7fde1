//! What users did with a run: their answers, which are stored, and its rollback, which is derived
//! from the state machine.
//!
//! A rollback undoes the run's actions in reverse order. A user requests one by *stopping* the run,
//! even a finished one. The outcome then lists as `left` the actions whose effects may remain.

use super::message::{AnswerRequest, RunDecision, RunEffectSummary, RunUndo, UndoStatus};
use super::stored::StoredRun;
use domain::Timestamp;
use formatting::{time, truncate};
use response::actions::redact_urls;
use response::run::{ActionStatus, IssuedAction, RunOutcome, StepStatus};

/// These limits keep the answers to a small part of a run's 16 KiB.
const MAX_DECISIONS: usize = 20;
const MAX_REASON_CHARS: usize = 200;

impl StoredRun {
    pub(super) fn record_decision(&mut self, reply: &AnswerRequest, by: &str, now: Timestamp) {
        if self.decisions.len() >= MAX_DECISIONS {
            self.decisions.remove(0);
        }
        let reason = truncate(&reply.reason, MAX_REASON_CHARS);
        let decision = RunDecision { answer: reply.answer, by: by.into(), at: time(now), reason };
        self.decisions.push(decision);
    }

    /// Returns the state of the rollback, or `None` if no user has requested one.
    pub(super) fn undo(&self) -> Option<RunUndo> {
        if self.run.is_stopping() {
            return Some(RunUndo { status: UndoStatus::InProgress, by: None, at: None });
        }
        let RunOutcome::Stopped { by, left } = self.run.outcome()? else { return None };

        let is_rolled_back = |issued: &&IssuedAction| {
            matches!(issued.status, ActionStatus::Undone | ActionStatus::UndoFailed { .. })
        };
        let rolled_back = self.run.actions().iter().filter(is_rolled_back);
        let (status, at) = match rolled_back.map(|issued| issued.since).max() {
            Some(at) if left.is_empty() => (UndoStatus::Undone, Some(at)),
            Some(at) => (UndoStatus::Incomplete, Some(at)),
            None => {
                // Nothing was rolled back, so use the time at which the stop cancelled the steps.
                let steps = self.run.steps().into_iter();
                let cancelled = steps.filter(|step| step.status == StepStatus::Skipped);
                (UndoStatus::Cancelled, cancelled.filter_map(|step| step.since).max())
            }
        };
        Some(RunUndo { status, by: Some(by.to_string()), at: at.map(time) })
    }

    /// Returns whether the run is still active, or has an action whose effect may remain.
    pub(super) fn can_undo(&self) -> bool {
        use ActionStatus::{Done, Unanswered, Unknown};
        match self.run.outcome() {
            None => !self.run.is_stopping(),
            Some(RunOutcome::Stopped { left, .. }) => !left.is_empty(),
            Some(_) => self
                .run
                .actions()
                .iter()
                .any(|issued| matches!(issued.status, Done | Unknown { .. } | Unanswered)),
        }
    }

    /// Returns the applied effects in the order of their actions.
    pub(super) fn effect_summaries(&self) -> Vec<RunEffectSummary> {
        let summaries = self.run.actions().iter().flat_map(|issued| {
            let undone_at = (issued.status == ActionStatus::Undone).then_some(issued.since);
            let effects = self.effects.get(&issued.action.key).into_iter().flatten();
            effects.map(move |effect| RunEffectSummary {
                description: redact_urls(&effect.description),
                until: effect.expires.map(time),
                undone_at: undone_at.map(time),
            })
        });
        summaries.collect()
    }
}
