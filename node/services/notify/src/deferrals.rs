//! Defers the messages about incidents that data still in transit could prove wrong.
//!
//! An incident is derived from findings, their filings and its own records, which all replicate
//! separately. Until they have arrived, a node may lack an incident that a channel has received, or
//! take noise for an attack. Such a message is sent only once its *doubt* has lasted long enough.

use crate::limits::{CONVERGENCE_WAIT, FILING_WAIT};
use incidents::IncidentId;
use std::collections::BTreeMap;
use std::time::Duration;

/// The reason for deferring a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Doubt {
    /// The incident was either deleted, or has yet to reach this node.
    Missing,
    /// Findings of its kind have labels, and a late filing could make it noise.
    PossibleNoise,
}

/// The start of each doubt of one channel. It has at most one entry per pending message.
#[derive(Default)]
pub(crate) struct Deferrals(BTreeMap<(IncidentId, Doubt), Duration>);

impl Deferrals {
    /// Replaces the doubts. Those that continue keep their start.
    pub fn update(&mut self, doubts: impl Iterator<Item = (IncidentId, Doubt)>, now: Duration) {
        self.0 = doubts.map(|key| (key, self.0.get(&key).copied().unwrap_or(now))).collect();
    }

    /// Returns whether incidents that were derived at `derived_at` are late enough to be trusted.
    pub fn has_elapsed(&self, id: IncidentId, doubt: Doubt, derived_at: Duration) -> bool {
        let wait = match doubt {
            Doubt::Missing => CONVERGENCE_WAIT,
            Doubt::PossibleNoise => FILING_WAIT,
        };
        self.0.get(&(id, doubt)).is_some_and(|since| derived_at >= *since + wait)
    }
}
