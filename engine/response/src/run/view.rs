//! The status of each step of a run, for display as a graph.

use super::interpreter::{Phase, StepTask};
use super::question::ActionStatus;
use super::{Run, RunState};
use crate::document::{Command, Id};
use domain::Timestamp;

/// The display status of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum StepStatus {
    /// The step has not started, or is waiting for a delay or a user.
    Waiting,
    Running,
    Done,
    Failed,
    Unknown,
    /// The step was not reached, or was abandoned.
    Skipped,
    Undone,
}

/// One step of a run. A repeated step appears once per execution.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StepView {
    pub playbook: Id,
    pub step: Id,
    /// The branch or iteration and the index within it, for each ancestor and for the step itself.
    /// Empty if the step has not started.
    pub path: Vec<u32>,
    pub status: StepStatus,
    /// Time of the last status change, or `None` if the step has not started.
    pub since: Option<Timestamp>,
    pub result: String,
}

impl Run {
    /// Returns the started steps in path order, followed by the steps that have not started.
    pub fn steps(&self) -> Vec<StepView> {
        let mut views: Vec<StepView> =
            (0..self.tasks.len()).map(|task| self.step_view(task)).collect();
        views.sort_by(|a, b| a.path.cmp(&b.path));

        let has_ended = !matches!(self.state, RunState::Running);
        for playbook in self.playbooks.values() {
            for step in playbook.workflow.keys() {
                if !views.iter().any(|view| view.step == *step && view.playbook == playbook.id) {
                    views.push(StepView {
                        playbook: playbook.id.clone(),
                        step: step.clone(),
                        path: Vec::new(),
                        status: if has_ended { StepStatus::Skipped } else { StepStatus::Waiting },
                        since: None,
                        result: String::new(),
                    });
                }
            }
        }
        views
    }

    fn step_view(&self, number: usize) -> StepView {
        let task = &self.tasks[number];
        let (mut status, mut result) = self.phase_status(task);
        let actions = || self.actions.iter().filter(|issued| issued.task == number);
        let mut since = task.since;
        for issued in actions() {
            // An action's later status overrides the result with which the run continued.
            (status, result) = match &issued.status {
                ActionStatus::Unanswered => (StepStatus::Unknown, "no response".into()),
                ActionStatus::Undoing => (StepStatus::Running, "undo in progress".into()),
                ActionStatus::UndoFailed { reason } => {
                    (StepStatus::Failed, format!("undo failed: {reason}"))
                }
                _ => continue,
            };
            since = since.max(issued.since);
        }

        // The step counts as undone only if no undo has failed or is still under way.
        let undone = actions().filter(|issued| issued.status == ActionStatus::Undone);
        if let Some(last) = undone.map(|issued| issued.since).max()
            && matches!(status, StepStatus::Done | StepStatus::Skipped | StepStatus::Failed)
            && !actions().any(|issued| matches!(issued.status, ActionStatus::UndoFailed { .. }))
        {
            status = StepStatus::Undone;
            result = String::new();
            since = last;
        }

        StepView {
            playbook: self.playbook(task.scope).id.clone(),
            step: task.step.clone(),
            path: task.path.clone(),
            status,
            since: Some(since),
            result,
        }
    }

    fn phase_status(&self, task: &StepTask) -> (StepStatus, String) {
        let with_text = |status, text: &str| (status, text.to_owned());
        match &task.phase {
            Phase::Delayed => with_text(StepStatus::Waiting, "delayed"),
            Phase::Approving { agreed, .. } if agreed.is_empty() => {
                with_text(StepStatus::Waiting, "awaiting approval")
            }
            Phase::Approving { agreed, .. } => {
                let names: Vec<&str> = agreed.iter().map(|name| name.as_str()).collect();
                (
                    StepStatus::Waiting,
                    format!("awaiting more approvals; approved by {}", names.join(", ")),
                )
            }
            Phase::Acting { action } => {
                let issued = &self.actions[*action];
                match (&issued.status, &issued.action.command) {
                    (ActionStatus::Unknown { reason }, _) => (StepStatus::Unknown, reason.clone()),
                    (_, Command::Manual(line)) => {
                        (StepStatus::Waiting, format!("awaiting manual step: {}", line.command))
                    }
                    _ => with_text(StepStatus::Running, ""),
                }
            }
            Phase::Branches { round, .. } if *round > 0 => {
                (StepStatus::Running, format!("iteration {round}"))
            }
            Phase::Branches { .. } => with_text(StepStatus::Running, ""),
            Phase::Done => with_text(StepStatus::Done, ""),
            Phase::Failed { reason } => (StepStatus::Failed, reason.clone()),
            Phase::Abandoned => with_text(StepStatus::Skipped, "cancelled"),
        }
    }
}
