//! What happens to runs of playbooks, as people and actuators see it.

use serde::Serialize;

/// What the playbook of experiments does, in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Deed {
    /// Blocks something at an actuator for which the same request again is the same block.
    Block,
    /// Opens a ticket at one that opens another for each request.
    Ticket,
}

/// One thing that happened to a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Responded {
    /// A node said that it has begun.
    Begun,
    /// A person is about to approve it.
    Approves,
    /// A person is about to have it undone.
    Undoes,
    /// An actuator has a new effect of it.
    Did(Deed),
    /// And has it no more.
    Undid(Deed),
    /// A node said that it succeeded.
    Succeeded,
    /// A node said that it failed, or was rejected.
    Failed,
    /// A node said that all of it is undone.
    Undone,
}
