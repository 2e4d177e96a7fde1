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
pub(super) struct CheckpointTimes {
    sent: Option<Duration>,
    received: Option<Duration>,
}

impl Ownership {
    fn checkpoint_times(&self) -> MutexGuard<'_, CheckpointTimes> {
        // Nothing panics while holding this lock.
        self.0.checkpoint_times.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the age of the stalest replica of this node's workloads, or `None` if one has no
    /// replica.
    pub fn record_replica_age(&self, age: Option<Duration>) {
        let now = self.0.clock.now();
        self.checkpoint_times().sent = age.map(|age| now.saturating_sub(age));
    }

    /// Records the arrival of a complete checkpoint from a peer.
    pub fn record_checkpoint_received(&self) {
        let now = self.0.clock.now();
        self.checkpoint_times().received = Some(now);
    }

    /// Returns the current checkpoint ages.
    pub fn checkpoint_ages(&self) -> CheckpointAges {
        let now = self.0.clock.now();
        let times = *self.checkpoint_times();
        let age = |at: Option<Duration>| at.map(|at| now.saturating_sub(at).as_millis() as u64);
        CheckpointAges { sent_ms: age(times.sent), held_ms: age(times.received) }
    }
}
