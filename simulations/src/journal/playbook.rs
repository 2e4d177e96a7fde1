//! Playbook run events, as observed by users and integrations.

use serde::Serialize;

/// The actions of the test playbook, in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PlaybookAction {
    /// Blocks an address. The integration is idempotent.
    Block,
    /// Opens a ticket. The integration opens a new one for every request.
    Ticket,
}

/// An event in a playbook run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum PlaybookEvent {
    /// A node acknowledged the start of the run.
    Started,
    /// A user is about to approve the run.
    Approves,
    /// A user is about to request an undo.
    UndoRequested,
    /// An integration applied a new effect.
    Applied(PlaybookAction),
    /// An integration removed an effect.
    Reverted(PlaybookAction),
    /// A node reported success.
    Succeeded,
    /// A node reported failure or rejection.
    Failed,
    /// A node reported that the run is fully undone.
    Undone,
}
