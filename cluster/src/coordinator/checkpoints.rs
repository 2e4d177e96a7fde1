//! The age of replicated checkpoints, which bounds the entity state lost when an owner fails.
//!
//! An owner sends its checkpoints to the nodes that may take over, which hold *replicas*.

use super::Ownership;
use domain::lock;
use serde::{Deserialize, Serialize};
use std::time::Duration;
use utoipa::ToSchema;

/// Checkpoint ages, for operators.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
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
    /// Records the stalest replica's age among this node's workloads; `None` if one has none.
    pub fn record_replica_age(&self, age: Option<Duration>) {
        // Store a point in time, so that the reported age keeps growing until the next call.
        let now = self.shared.clock.now();
        lock(&self.shared.checkpoint_times).sent = age.map(|age| now.saturating_sub(age));
    }

    pub fn record_checkpoint_received(&self) {
        lock(&self.shared.checkpoint_times).received = Some(self.shared.clock.now());
    }

    pub fn checkpoint_ages(&self) -> CheckpointAges {
        let now = self.shared.clock.now();
        let times = *lock(&self.shared.checkpoint_times);
        let age = |at: Option<Duration>| at.map(|at| now.saturating_sub(at).as_millis() as u64);
        CheckpointAges { sent_ms: age(times.sent), held_ms: age(times.received) }
    }
}
