//! Read-only accessors for callers of a run.

use super::{Run, RunState};
use crate::document::Step;
use domain::Timestamp;

impl Run {
    /// Returns whether the run was stopped and is rolling back.
    pub const fn is_stopping(&self) -> bool {
        matches!(self.state, RunState::Stopping { .. })
    }

    /// Returns the next wake-up time.
    pub const fn wake(&self) -> Option<Timestamp> {
        self.wake
    }

    /// Looks up a step by playbook ID and step ID.
    pub fn find_step(&self, playbook: &str, step: &str) -> Option<&Step> {
        self.playbooks.values().find(|one| one.id == playbook)?.workflow.get(step)
    }
}
