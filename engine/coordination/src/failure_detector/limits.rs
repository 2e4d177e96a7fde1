//! Failure detector limits.

use std::time::Duration;

/// Enough to watch every other node of a cluster.
pub const MAX_PEERS: usize = crate::control_log::limits::MAX_NODES;

/// Heartbeat intervals retained per peer. About a minute's worth forgets a link's old behavior, yet
/// is not dominated by ten lost heartbeats.
pub const WINDOW_SIZE: usize = 128;

/// Maximum time between ticks: a tenth of the target detection time.
pub const TICK_INTERVAL: Duration = Duration::from_millis(200);

/// A longer gap between calls means that the observer was paused. It is well above
/// [`TICK_INTERVAL`], so a busy machine does not look paused, and below the suspicion threshold, so
/// an undetected pause cannot make a peer suspect.
pub const PAUSE_THRESHOLD: Duration = Duration::from_millis(800);

/// Time allowed for the first heartbeat of a new peer, or of any peer after an observer pause.
/// Connecting and the TLS handshake take less.
pub const GRACE_PERIOD: Duration = Duration::from_secs(2);

/// Consecutive heartbeats that a suspect peer needs to recover from its first failure.
pub const SUSPECT_RECOVERY_BEATS: u32 = 2;

/// Consecutive heartbeats that a dead peer needs to recover from its first failure. Its workloads
/// have been reassigned by then, so there is no hurry.
pub const DEAD_RECOVERY_BEATS: u32 = 4;

/// Each further failure doubles the required heartbeats, up to this many times: 64 heartbeats, or
/// half a minute. A constantly flapping link changes state twice in that time.
pub const MAX_DOUBLINGS: u32 = 4;

/// The failure count resets after this long without a failure.
pub const FLAP_RESET_AFTER: Duration = Duration::from_secs(120);
