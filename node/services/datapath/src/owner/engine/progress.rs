//! The engine's record of its input, by which a stall is noticed.

use coordination::stall::StallTimer;
use std::collections::BTreeMap;
use std::time::Duration;

/// The work that a node has done. Any change is progress.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Results {
    /// The batches that have their verdicts.
    pub batches: u64,
    pub committed_jobs: u64,
    /// The entries of entity state that takeovers have restored.
    pub restored: u64,
    pub is_training: bool,
}

/// The input of the engine, and what had come of it at the last observation.
#[derive(Debug, Default)]
pub struct Progress {
    /// The time of each site's latest request, by workload.
    pub arrivals: BTreeMap<u32, Duration>,
    /// Whether the engine has finished with a request since the last observation. One that is only
    /// a retry has no other result.
    pub has_dealt: bool,
    pub results: Results,
    pub timer: StallTimer,
}
