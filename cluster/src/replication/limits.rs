//! Replication limits. Those of links and sync sessions are in [`coordination::gossip`].

use coordination::gossip::SyncInterval;
use coordination::retention::DEFAULT_INCIDENT_DAYS;
use std::time::Duration;

/// The interval between pushes. Peers learn of a finding within 100 ms plus the network delay, and
/// a busy second produces ten messages per peer instead of thousands.
pub const PUSH_INTERVAL: Duration = Duration::from_millis(100);

/// Maximum bytes of records per push, well below the frame limit. One record is always included.
pub const MAX_PUSH_BYTES: usize = 1 << 20;

/// Maximum records per push. Merging them takes about 10 ms.
pub const MAX_PUSH_RECORDS: usize = 4_096;

/// Maximum pushes per tick. Further changes wait for the next.
pub const MAX_PUSHES_PER_TICK: usize = 4;

/// The timeout of one gossip RPC. It allows for the slowest links and a busy disk.
pub const RPC_TIMEOUT: Duration = Duration::from_secs(5);

/// The time after a start for which triage changes wait for the clocks of all peers.
pub const PEER_CLOCKS_TIMEOUT: Duration = Duration::from_secs(2);

/// The range of the interval between syncs with a random peer, which repair lost pushes.
pub const SYNC_INTERVAL: SyncInterval =
    SyncInterval { min: Duration::from_secs(5), max: Duration::from_secs(10) };

pub const MAX_CONCURRENT_REPAIRS: usize = 4;

/// The rate limit of one repair, counting both directions. After a long partition, a million
/// findings transfer in about ten seconds while the link still carries new changes.
pub const REPAIR_BYTES_PER_SEC: usize = 32 << 20;

/// Capacity of the writer's queue. One commit serves all queued callers.
pub const MAX_QUEUED_JOBS: usize = 1_024;

/// The redb page cache. Commits write pages that were read recently.
pub const CACHE_BYTES: usize = 64 << 20;

/// The default retention of closed findings. A node that is away for less resurrects nothing.
pub const RETENTION: Duration = Duration::from_hours(24 * DEFAULT_INCIDENT_DAYS as u64);

/// Minimum interval between garbage collection checks, each of which scans all records.
pub const MIN_GC_INTERVAL: Duration = Duration::from_millis(200);
/// Maximum interval between garbage collection checks.
pub const MAX_GC_INTERVAL: Duration = Duration::from_secs(3_600);

/// Maximum findings per page.
pub const MAX_PAGE_RECORDS: usize = 1_000;

/// Maximum bytes of records per page. The first record is always included.
pub const MAX_PAGE_BYTES: usize = 1 << 20;
