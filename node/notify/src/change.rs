//! The change of a finding, as delivered to machine channels.

use super::told::{Entry, State};
use cluster::replication::Record;
use pipeline::findings::Activity;
use threat::entity::hash_bytes;

/// A finding that was created, updated or closed.
#[derive(Clone, Debug, PartialEq)]
pub struct Change {
    /// The change since the last delivery.
    pub activity: Activity,
    /// The finding's current state.
    pub record: Record,
}

impl Change {
    /// Creates the change relative to the last `delivered` state.
    pub fn since(told: Option<Entry>, record: Record) -> Self {
        let activity = match told {
            _ if State::of(&record).is_closed() => Activity::Close,
            None => Activity::Create,
            Some(_) => Activity::Update,
        };
        Self { activity, record }
    }

    /// Returns the message ID, which is the same for the same finding state on every node and
    /// retry. It covers the time of the last triage update, since a finding can be closed twice.
    pub fn id(&self) -> String {
        let state = State::of(&self.record);
        let last = self.record.handling().and_then(|handling| handling.last());
        let text = serde_json::to_string(&(state, last)).unwrap_or_default();
        format!("{}-{:016x}", self.record.id, hash_bytes(text.as_bytes()))
    }
}
