//! The internal parameters of simulated nodes.

use super::units::{MILLI, Micros, SECOND};
use serde::{Deserialize, Serialize};

/// Node-internal parameters. They are randomized so that runs hit limits and thresholds as often as
/// the common case.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Tuning {
    /// Raft heartbeat interval, minimum election timeout and maximum election timeout.
    pub consensus: (Micros, Micros, Micros),
    /// Number of log entries after which a snapshot is taken and the log truncated.
    pub snapshot_entries: u64,
    /// Maximum entries per append message.
    pub append_entries: usize,
    /// Minimum and maximum fsync latency.
    pub sync: (Micros, Micros),
    /// Maximum records per gossip message.
    #[serde(rename = "told_records")]
    pub gossip_records: usize,
    /// Fraction of gossip that the sender drops, from 0 to 1.
    pub gossip_forgotten: f64,
    /// Retention period of closed findings.
    pub retention: Micros,
    /// Minimum interval between anti-entropy rounds with a random peer. The maximum is twice this.
    pub compare_every: Micros,
    /// Number of batches that a node's detection pipeline admits at once.
    pub room: usize,
    /// Fraction of responses lost on the way to a client, from 0 to 1. The client then retries.
    #[serde(default)]
    pub answers_lost: f64,
}

impl Default for Tuning {
    fn default() -> Self {
        Self {
            consensus: (50 * MILLI, 200 * MILLI, 400 * MILLI),
            snapshot_entries: 1_000,
            append_entries: 64,
            sync: (200, 2 * MILLI),
            gossip_records: 4_096,
            gossip_forgotten: 0.0,
            retention: 3_600 * SECOND,
            compare_every: 5 * SECOND,
            room: 64,
            answers_lost: 0.0,
        }
    }
}
