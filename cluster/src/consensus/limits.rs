//! Consensus limits.

use std::time::Duration;

/// Maximum requests per log entry. Applying them takes about a millisecond.
pub const ENTRY_REQUESTS: usize = 512;

/// Maximum size of an entry's requests, so that one entry cannot delay heartbeats on a slow link. A
/// single larger request gets its own entry.
pub const ENTRY_BYTES: usize = 256 << 10;

/// One entry may be in flight for each such slice of the heartbeat interval, which is at least two
/// round trips. That gives two entries on a LAN and ten at 80 ms.
pub const ENTRY_EVERY: Duration = Duration::from_millis(25);

/// Maximum size of one request. The largest command, a workload with every shard, has about 16 KiB.
pub const REQUEST_BYTES: usize = 64 << 10;

/// Capacity of the proposal queue. A full queue applies backpressure to callers.
pub const WAITING: usize = 4_096;

/// Maximum entries per append RPC.
pub const APPEND_ENTRIES: u64 = 64;

/// Maximum bytes of entries per append RPC; the first entry is always included. This keeps messages
/// well below the transport's frame limit.
pub const APPEND_BYTES: usize = 2 << 20;

/// Size of one snapshot chunk in transfer.
pub const SNAPSHOT_PIECE: u64 = 1 << 20;

/// Number of entries between snapshots. Replaying as many at startup takes under a second.
pub const SNAPSHOT_EVERY: u64 = 5_000;

/// Entries retained behind a snapshot, so that a node needs no snapshot after a brief outage.
pub const ENTRIES_KEPT: u64 = 1_000;

/// Bytes of entries cached in memory for replication. Older ones are read from disk. Entries that
/// are not yet in the database stay cached regardless of size.
pub const CACHE_ENTRIES_BYTES: usize = 16 << 20;

/// The redb page cache per file: the last few minutes of the log and a few snapshots.
pub const CACHE_BYTES: usize = 64 << 20;

/// Size of a journal area, the unit that is flushed to the database and replayed at startup. It
/// holds a few seconds of a busy log, or thousands of entries of an idle one.
pub const JOURNAL_AREA: u64 = 4 << 20;

/// A small journal area for simulations, so that it fills often.
pub const JOURNAL_AREA_SIMULATED: u64 = 16 << 10;

/// Capacity of the log writer's queue: the in-flight entries and a few other writes.
pub const WRITES_WAITING: usize = 64;

/// Minimum time between checkpoints of the applied state. A restart replays this much in a fraction
/// of a second. Each checkpoint costs two fsyncs that compete with the log.
pub const CHECKPOINT_EVERY: Duration = Duration::from_secs(2);

/// The pause between checkpoints is this multiple of the last one's duration, so that a large state
/// on a slow disk does not hold up the log.
pub const CHECKPOINT_PART: u32 = 20;

/// Upper bound on that pause.
pub const CHECKPOINT_AT_LEAST: Duration = Duration::from_secs(10);

/// Maximum in-flight heartbeats per follower, each announcing a newer commit. It covers a busy
/// leader for one LAN round trip; distant followers get fewer commit updates.
pub const BEATS_FLYING: usize = 8;
