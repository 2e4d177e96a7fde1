//! Intervals and message sizes.

use std::time::Duration;

/// The interval at which new findings are filed and new records are sent to the peers.
pub const TICK: Duration = Duration::from_millis(500);

/// The interval at which changed replicas are compared, which repairs lost messages.
pub const REPAIR_INTERVAL: Duration = Duration::from_secs(3);

/// The peers that are compared in one round although no message to them was lost. A comparison
/// takes up to 21 KB, and every change reaches every node, so comparing all pairs would dominate
/// a large cluster's traffic. Each repaired peer passes a record on, so a few rounds reach all.
pub const MAX_ROUTINE_REPAIRS: usize = 4;

/// The interval at which unchanged replicas are compared, and obsolete records are looked for.
pub const SWEEP_INTERVAL: Duration = Duration::from_secs(300);

/// The pause after an update of the incidents is this many times its cost, up to [`MAX_PAUSE`].
pub const PAUSE_FACTOR: u32 = 10;
pub const MAX_PAUSE: Duration = Duration::from_secs(2);

/// An update that is faster than this is repeated for every reader, who then sees all changes.
pub const NEGLIGIBLE_COST: Duration = Duration::from_millis(100);

/// With up to this many findings, an update counts as negligible however long it took. If it was
/// slow, the cause was a busy processor, which is no reason to withhold new incidents.
pub const NEGLIGIBLE_FINDINGS: usize = 1_000;

/// The size after which a message to a peer takes no further record.
pub const RECORD_BATCH_BYTES: usize = 256 << 10;

/// An item of a history has up to 5 KB, and a frame has 4 MiB.
pub const MAX_RECORDS_PER_MESSAGE: usize = 500;

/// The bytes of the encoded list in one response.
pub const LIST_CHUNK_BYTES: usize = 2 << 20;

/// A node may have to group a million findings before it responds.
pub const CLIENT_TIMEOUT: Duration = Duration::from_secs(30);

pub const PEER_TIMEOUT: Duration = Duration::from_secs(5);

/// A notification waits only this long for a peer's part of an attack's steps.
pub const STEPS_TIMEOUT: Duration = Duration::from_secs(1);

/// Concurrent updates of findings share the disk's writes.
pub const MAX_CONCURRENT_UPDATES: usize = 256;

/// The hosts and accounts in a ranking. With all their parts, they fit into one frame.
pub const MAX_RANKED_ENTITIES: u16 = 500;

/// The size of one page of a timeline.
pub const TIMELINE_PAGE_BYTES: usize = 2 << 20;

/// The findings whose IDs fit into the request for a timeline.
pub const MAX_TIMELINE_FINDINGS: usize = 100_000;

/// The steps in one response, of at most 4.5 KB each.
pub const MAX_STEPS: usize = 900;

/// The interval at which incidents are checked for the end of their quiet period, and at which the
/// settled ones are compared with a peer's.
pub const SETTLING_INTERVAL: Duration = Duration::from_secs(3);

/// The longest quiet period while the replica of the findings is half full.
pub const CROWDED_QUIET_SECS: f64 = 3_600.0;

/// The findings that settle at once. Actions and updates wait meanwhile.
pub const SETTLING_BATCH: usize = 2_000;

/// The time for which a settled incident stays in the list, so that subscribers see it close, and
/// the most findings that such incidents may have together.
pub const RECENTLY_SETTLED_SECS: f64 = 3_600.0;
pub const MAX_RECENTLY_SETTLED: usize = 50_000;

/// The findings that one request of a search reads, and the size of a response with settled ones.
pub const SEARCHED_PER_REQUEST: usize = 20_000;
pub const SETTLED_PAGE_BYTES: usize = 1 << 20;
