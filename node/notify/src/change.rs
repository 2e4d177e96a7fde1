//! A finding that is new, has changed or is closed, as programs are told of it.

use super::told::{Entry, State};
use cluster::replication::Record;
use pipeline::findings::Activity;
use threat::entity::hash_bytes;

/// A change of a finding.
#[derive(Clone, Debug, PartialEq)]
pub struct Change {
    /// What happened to it since it was last told.
    pub activity: Activity,
    /// The finding as it is now.
    pub record: Record,
}

impl Change {
    /// A finding of which this was told last.
    pub fn since(told: Option<Entry>, record: Record) -> Self {
        let activity = match told {
            _ if State::of(&record).is_closed() => Activity::Close,
            None => Activity::Create,
            Some(_) => Activity::Update,
        };
        Self { activity, record }
    }

    /// The id of this message: whoever sends it, and however often, the same for the same state of
    /// a finding. The time of what people said is part of it, since a finding may be closed twice.
    pub fn id(&self) -> String {
        let state = State::of(&self.record);
        let last = self.record.handling().and_then(|handling| handling.last());
        let text = serde_json::to_string(&(state, last)).unwrap_or_default();
        format!("{}-{:016x}", self.record.id, hash_bytes(text.as_bytes()))
    }
}
