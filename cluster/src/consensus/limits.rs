//! Consensus limits.

use std::time::Duration;

/// Maximum requests per log entry. Applying them takes about a millisecond.
pub const MAX_ENTRY_REQUESTS: usize = 512;

/// Maximum size of an entry's requests, so that one entry cannot delay heartbeats on a slow link. A
/// single larger request gets its own entry.
pub const MAX_ENTRY_BYTES: usize = 256 << 10;

/// One entry may be in flight for each such slice of the heartbeat interval, which is at least two
/// round trips. That gives two entries on a LAN and ten at 80 ms.
pub const ENTRY_INTERVAL: Duration = Duration::from_millis(25);

/// Maximum size of one request. The largest command, a workload with every shard, has about 16 KiB.
pub const MAX_REQUEST_BYTES: usize = 64 << 10;

/// Capacity of the proposal queue. A full queue applies backpressure to callers.
pub const MAX_QUEUED_PROPOSALS: usize = 4_096;

/// Maximum entries per append RPC.
pub const MAX_APPEND_ENTRIES: u64 = 64;

/// Maximum bytes of entries per append RPC; the first entry is always included. This keeps messages
/// well below the transport's frame limit.
pub const MAX_APPEND_BYTES: usize = 2 << 20;

/// Size of one snapshot chunk in transfer.
pub const SNAPSHOT_CHUNK_BYTES: usize = 1 << 20;

/// Maximum attempts to send one chunk, after which the whole transfer starts again.
pub const SNAPSHOT_CHUNK_ATTEMPTS: usize = 5;

/// Number of entries between snapshots. Replaying as many at startup takes under a second.
pub const ENTRIES_PER_SNAPSHOT: u64 = 5_000;

/// Entries retained behind a snapshot, so that a node needs no snapshot after a brief outage.
pub const RETAINED_ENTRIES: u64 = 1_000;

/// Bytes of entries cached in memory for replication. Older ones are read from disk. Entries that
/// are not yet in the database stay cached regardless of size.
pub const ENTRY_CACHE_BYTES: usize = 16 << 20;

/// The redb page cache per file: the last few minutes of the log and a few snapshots.
pub const CACHE_BYTES: usize = 64 << 20;

/// Size of a journal area, the unit that is flushed to the database and replayed at startup. It
/// holds a few seconds of a busy log, or thousands of entries of an idle one.
pub const JOURNAL_AREA_BYTES: u64 = 4 << 20;

/// A small journal area for simulations, so that it fills often.
pub const SIM_JOURNAL_AREA_BYTES: u64 = 16 << 10;

/// Capacity of the log writer's queue: the in-flight entries and a few other writes.
pub const MAX_QUEUED_WRITES: usize = 64;

/// Minimum time between checkpoints of the applied state. A restart replays this much in a fraction
/// of a second. Each checkpoint costs two fsyncs that compete with the log.
pub const MIN_CHECKPOINT_INTERVAL: Duration = Duration::from_secs(2);

/// The pause between checkpoints is this multiple of the last one's duration, so that a large state
/// on a slow disk does not hold up the log.
pub const CHECKPOINT_PAUSE_FACTOR: u32 = 20;

/// Upper bound on that pause.
pub const MAX_CHECKPOINT_INTERVAL: Duration = Duration::from_secs(10);

/// Maximum in-flight appends per follower. All but the last only announce a newer commit.
pub const MAX_APPENDS_IN_FLIGHT: usize = 8;
