//! The status of each step of a run, for display as a graph.

use super::asking::Standing;
use super::going::{Phase, Task};
use super::{Run, State};
use crate::document::{Command, Id};
use serde::{Deserialize, Serialize};
use threat::Timestamp;

/// The display status of a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// The step has not started, or is waiting for a delay or a user.
    Waiting,
    Running,
    Done,
    Failed,
    /// The step may or may not have taken effect.
    Unknown,
    /// The step was not reached, or was abandoned.
    Skipped,
    /// The step's effects were undone.
    Undone,
}

/// One step of a run. A repeated step appears once per execution.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Shown {
    pub playbook: Id,
    pub step: Id,
    /// The branch or iteration and the index within it, for each ancestor and for the step itself.
    /// Empty if the step has not started.
    pub path: Vec<u32>,
    pub status: Status,
    /// Time of the last status change, or `None` if the step has not started.
    pub since: Option<Timestamp>,
    /// Human-readable result or reason for waiting.
    pub result: String,
}

impl Run {
    /// Returns the started steps in path order, followed by the steps that have not started.
    pub fn steps(&self) -> Vec<Shown> {
        let mut shown: Vec<Shown> = (0..self.tasks.len()).map(|task| self.shown(task)).collect();
        shown.sort_by(|a, b| a.path.cmp(&b.path));
        let over = !matches!(self.state, State::Going);
        for playbook in self.playbooks.values() {
            for step in playbook.workflow.keys() {
                if !shown.iter().any(|s| s.step == *step && s.playbook == playbook.id) {
                    shown.push(Shown {
                        playbook: playbook.id.clone(),
                        step: step.clone(),
                        path: Vec::new(),
                        status: if over { Status::Skipped } else { Status::Waiting },
                        since: None,
                        result: String::new(),
                    });
                }
            }
        }
        shown
    }

    fn shown(&self, number: usize) -> Shown {
        let task = &self.tasks[number];
        let (mut status, mut result) = self.told_of(task);
        let orders = || self.orders.iter().filter(|given| given.task == number);
        let mut since = task.since;
        for given in orders() {
            // An action's later status overrides the result with which the run continued.
            let later = match &given.standing {
                Standing::Unanswered => Some((Status::Unknown, "no answer came".to_owned())),
                Standing::Undoing => {
                    Some((Status::Running, "its effect is being undone".to_owned()))
                }
                Standing::Stays { reason } => {
                    Some((Status::Failed, format!("its effect stays: {reason}")))
                }
                _ => None,
            };
            if let Some(later) = later {
                (status, result) = later;
                since = since.max(given.since);
            }
        }
        let undone = orders().filter(|given| given.standing == Standing::Undone);
        if let Some(last) = undone.map(|given| given.since).max()
            && matches!(status, Status::Done | Status::Skipped | Status::Failed)
            && !orders().any(|given| matches!(given.standing, Standing::Stays { .. }))
        {
            (status, result, since) = (Status::Undone, String::new(), last);
        }
        Shown {
            playbook: self.playbook(task.scope).id.clone(),
            step: task.step.clone(),
            path: task.path.clone(),
            status,
            since: Some(since),
            result,
        }
    }

    fn told_of(&self, task: &Task) -> (Status, String) {
        let say = |status, text: &str| (status, text.to_owned());
        match &task.phase {
            Phase::Delayed => say(Status::Waiting, "waits for its time"),
            Phase::Approving { agreed, .. } if agreed.is_empty() => {
                say(Status::Waiting, "waits for somebody who agrees")
            }
            Phase::Approving { agreed, .. } => {
                let names: Vec<&str> = agreed.iter().map(|name| name.as_str()).collect();
                (Status::Waiting, format!("waits for more people than {}", names.join(", ")))
            }
            Phase::Acting { order } => {
                let given = &self.orders[*order];
                match (&given.standing, &given.order.command) {
                    (Standing::Unknown { reason }, _) => (Status::Unknown, reason.clone()),
                    (_, Command::Manual(line)) => {
                        (Status::Waiting, format!("waits for a person: {}", line.command))
                    }
                    _ => say(Status::Running, ""),
                }
            }
            Phase::Branches { round, .. } if *round > 0 => {
                (Status::Running, format!("round {round}"))
            }
            Phase::Branches { .. } => say(Status::Running, ""),
            Phase::Done => say(Status::Done, ""),
            Phase::Failed { reason } => (Status::Failed, reason.clone()),
            Phase::Left => say(Status::Skipped, "left before it ended"),
        }
    }
}
