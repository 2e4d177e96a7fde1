//! The age of replicated checkpoints, which bounds the entity state lost when an owner fails.

use super::Ownership;
use serde::{Deserialize, Serialize};
use std::sync::{MutexGuard, PoisonError};
use std::time::Duration;

/// Checkpoint ages, for operators.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckpointAges {
    /// The age of the stalest replica among this node's workloads, counting each workload's newest
    /// one. `None` if a workload has no replica or the node owns nothing.
    pub sent_ms: Option<u64>,
    /// The time since this node last received a complete checkpoint from a peer.
    pub held_ms: Option<u64>,
}

/// Checkpoint times on the node's clock.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Carried {
    sent: Option<Duration>,
    held: Option<Duration>,
}

impl Ownership {
    fn carried(&self) -> MutexGuard<'_, Carried> {
        // Nothing panics while holding this lock.
        self.0.carried.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the age of the stalest replica of this node's workloads, or `None` if one has no
    /// replica.
    pub fn sent(&self, age: Option<Duration>) {
        let now = self.0.clock.now();
        self.carried().sent = age.map(|age| now.saturating_sub(age));
    }

    /// Records the arrival of a complete checkpoint from a peer.
    pub fn held(&self) {
        let now = self.0.clock.now();
        self.carried().held = Some(now);
    }

    /// Returns the current checkpoint ages.
    pub fn checkpoints(&self) -> CheckpointAges {
        let now = self.0.clock.now();
        let carried = *self.carried();
        let age = |at: Option<Duration>| at.map(|at| now.saturating_sub(at).as_millis() as u64);
        CheckpointAges { sent_ms: age(carried.sent), held_ms: age(carried.held) }
    }
}
