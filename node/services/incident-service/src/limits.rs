//! Intervals and message sizes.

use std::time::Duration;

/// The interval at which new findings are filed and new records are sent to the peers.
pub const TICK: Duration = Duration::from_millis(500);

/// The interval at which changed replicas are compared, which repairs lost messages.
pub const REPAIR_INTERVAL: Duration = Duration::from_secs(3);

/// The interval at which unchanged replicas are compared, and obsolete records are looked for.
pub const SWEEP_INTERVAL: Duration = Duration::from_secs(300);

/// Grouping may use one part in this many of a core, in the background and for readers.
pub const FILING_BUDGET_DIVISOR: u32 = 40;
pub const READING_BUDGET_DIVISOR: u32 = 10;

/// Grouping that is faster than this is repeated for every reader, who then sees all changes.
pub const NEGLIGIBLE_COST: Duration = Duration::from_millis(100);

/// Grouping of up to this many findings counts as negligible however long it took. If it was slow,
/// the cause was a busy processor or disk, which is no reason to withhold new incidents.
pub const NEGLIGIBLE_FINDINGS: usize = 1_000;

/// The largest records have 5 KB, and a frame has 4 MiB.
pub const MAX_RECORDS_PER_MESSAGE: usize = 500;

/// The bytes of the encoded list in one response.
pub const LIST_CHUNK_BYTES: usize = 2 << 20;

/// A node may have to group a million findings before it responds.
pub const CLIENT_TIMEOUT: Duration = Duration::from_secs(30);

pub const PEER_TIMEOUT: Duration = Duration::from_secs(5);

/// Concurrent updates of findings share the disk's writes.
pub const MAX_CONCURRENT_UPDATES: usize = 256;

/// The hosts and accounts in a ranking. With all their parts, they fit into one frame.
pub const MAX_RANKED_ENTITIES: u16 = 500;

/// The size of one page of a timeline.
pub const TIMELINE_PAGE_BYTES: usize = 2 << 20;

/// The findings whose IDs fit into the request for a timeline.
pub const MAX_TIMELINE_FINDINGS: usize = 100_000;

/// The steps in one response, of at most 2 KB each.
pub const MAX_STEPS: usize = 1_000;
