//! Watchfire's step extension to CACAO: approvals and undo commands.

use super::{Command, Step};
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

/// The key of Watchfire's properties in `step_extensions` and `playbook_extensions`.
pub const EXTENSION: &str = "extension-definition--79df7a37-4a48-4824-8baa-5382a5415bc2";

/// The Watchfire extension of a step.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StepExtension {
    /// The approval required before the step starts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub approval: Option<Approval>,
    /// The command that undoes the step, sent to the same agent and target. If absent, the
    /// actuator's own undo is used.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub undo: Option<Command>,
}

/// An approval requirement.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
#[serde(deny_unknown_fields)]
pub struct Approval {
    /// Number of distinct approvers.
    #[serde(default = "default_people")]
    #[default(default_people())]
    pub people: u8,
    /// Minutes after which the approval times out and counts as rejected.
    #[serde(default = "default_minutes")]
    #[default(default_minutes())]
    pub minutes: u32,
}

const fn default_people() -> u8 {
    1
}

const fn default_minutes() -> u32 {
    60
}

impl Step {
    pub fn extension(&self) -> Result<StepExtension, serde_json::Error> {
        let value = self.step_extensions.get(EXTENSION);
        value.map_or_else(|| Ok(StepExtension::default()), StepExtension::deserialize)
    }
}
