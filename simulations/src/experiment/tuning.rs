//! The internal parameters of simulated nodes.

use super::units::{MILLI, Micros, SECOND};
use cluster::consensus::limits::ENTRIES_PER_SNAPSHOT;
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;

/// Node-internal parameters. They are randomized so that runs hit limits and thresholds as often as
/// the common case.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, SmartDefault)]
#[serde(default)]
pub struct Tuning {
    /// Raft heartbeat interval, minimum election timeout and maximum election timeout.
    #[default((50 * MILLI, 200 * MILLI, 400 * MILLI))]
    pub consensus: (Micros, Micros, Micros),
    /// Number of log entries after which a snapshot is taken and the log truncated.
    #[default(ENTRIES_PER_SNAPSHOT)]
    pub snapshot_entries: u64,
    /// Minimum and maximum fsync latency.
    #[default((200, 2 * MILLI))]
    pub sync: (Micros, Micros),
    /// Retention period of closed findings.
    #[default(3_600 * SECOND)]
    pub retention: Micros,
    /// Minimum interval between anti-entropy rounds with a random peer. The maximum is twice this.
    #[default(5 * SECOND)]
    pub compare_every: Micros,
    /// Fraction of responses lost on the way to a client, from 0 to 1. The client then retries.
    pub answers_lost: f64,
}
