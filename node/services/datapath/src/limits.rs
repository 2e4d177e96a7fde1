//! The limits of the data path and the reasons for their values.

use std::time::Duration;

/// Bytes of a source sent per request. This saves hundreds of round trips, and a chunk is rescored
/// in under 100 ms after a lost response.
pub const CHUNK_BYTES: usize = 512 << 10;

/// Bytes per append: two maximum-size records, because the end of one may only be detectable from
/// the next. The message still fits into a frame if one owner gets all events.
pub const MAX_APPEND_BYTES: usize = 2 * MAX_RECORD_BYTES + (4 << 10);

/// The largest record sent over the network. It must fit into a frame twice, raw and parsed.
pub const MAX_RECORD_BYTES: usize = 512 << 10;

/// Raw bytes per message to an owner, so that the message fits into a frame with its parsed events.
pub const MAX_MESSAGE_BYTES: usize = 1 << 20;

/// Raw bytes after which a new message always starts. A typical batch still fits after this many.
pub const PART_BYTES: usize = MAX_MESSAGE_BYTES / 2;

/// The [weight](parsers::weight()) per message to an owner, for events that are much larger than
/// their raw bytes. It leaves room in the frame for a few hundred bytes of overhead per event.
pub const MAX_MESSAGE_WEIGHT: usize = 5 << 19;

/// The weight analyzed per request; the sender resends the rest. Typical records weigh two to three
/// times their raw size, but some reach a hundred times.
pub const MAX_APPEND_WEIGHT: usize = 4 * MAX_APPEND_BYTES;

/// Events per message to an owner. Each takes its record's size plus up to a few hundred bytes.
pub const MAX_PART_EVENTS: usize = 4_096;

/// The size of one of a node's [pools](crate::receiver::budget), which follows its memory budget.
#[derive(Clone, Copy)]
pub struct PoolSize {
    /// The size under the default budget.
    pub default: usize,
    /// The size under the smallest budgets, which still serves two tenants at once.
    pub min: usize,
}

/// The bytes that requests occupy on arrival. One sender can have 2,048 HTTP requests waiting, or
/// 256 under the smallest budgets, which still covers the burst that its rate limit allows.
pub const WAITING_POOL: PoolSize = PoolSize { default: 256 << 20, min: 32 << 20 };

/// The size up to which a text counts as small. Most shippers' batches are.
pub const MAX_SMALL_TEXT_BYTES: usize = 2 << 20;

/// The bytes of small texts. One sender can transfer from 4 to 32 bodies at once.
pub const SMALL_TEXT_POOL: PoolSize = PoolSize { default: 256 << 20, min: 32 << 20 };

/// The bytes of large texts: from 2 to 12 HTTP bodies of the largest size.
pub const LARGE_TEXT_POOL: PoolSize = PoolSize { default: 768 << 20, min: 128 << 20 };

/// The bytes of events on their way to a verdict. Two full portions keep the shards busy.
pub const PARSING_POOL: PoolSize = PoolSize { default: 512 << 20, min: 2 * MAX_PARSING_BYTES };

/// The memory of typical events, with their copies for the owner and the archive, per raw byte.
pub const PARSING_FACTOR: usize = 10;

/// The least that parsing reserves, because a few short records may expand far more than that.
pub const MIN_PARSING_BYTES: usize = 1 << 20;

/// The memory of a portion of [`MAX_APPEND_WEIGHT`].
pub const MAX_PARSING_BYTES: usize = 16 << 20;

/// Open streams. One keeps the shards busy, and further senders use appends.
pub const STREAM_POOL: PoolSize = PoolSize { default: 8, min: 2 };

/// The delay before a sender repeats a request for which the node had no room.
pub const NO_ROOM_DELAY: Duration = Duration::from_secs(1);

/// Raw bytes after which a stream starts a new part. Each part costs a commit.
pub const STREAM_PART_BYTES: u64 = 2 << 20;

/// Unacknowledged parts per stream: one each for the archive, the shards and the commit.
pub const MAX_STREAM_PARTS: usize = 3;

/// The time for which a stream waits for its next request. A sender only reads a chunk meanwhile.
pub const STREAM_IDLE_TIMEOUT: Duration = Duration::from_secs(10);

/// The lowest quota, in records per second, that allows streams. It pays for all parts in flight
/// within three seconds, so that a stream does not expire while its sender is delayed.
pub const MIN_STREAM_QUOTA: u64 = MAX_PART_EVENTS as u64;

/// Sources per request, equal to the number of logs that are merged by time.
pub const MAX_SOURCES_PER_REQUEST: usize = 64;

pub const MAX_SOURCE_NAME_BYTES: usize = 1_024;

/// Sources tracked in memory, with LRU eviction. The ledger suffices for the others.
pub const MAX_TRACKED_SOURCES: usize = 16_384;

/// Requests queued for detection per priority, each at most one frame. Others wait at the sender.
pub const MAX_QUEUED_JOBS: usize = 16;

/// Jobs per group commit, when they arrive faster than the disk commits them: one full queue.
pub const MAX_JOBS_PER_COMMIT: usize = MAX_QUEUED_JOBS;

/// Completed jobs queued for replication.
pub const MAX_COMPLETED_JOBS: usize = 64;

/// Unanswered messages per owner. This is half of a connection's limit, so that verdict replication
/// always gets through and two nodes cannot deadlock.
pub const MAX_PARTS_IN_FLIGHT: usize = 32;

/// Concurrent appends per node. Further ones wait, which applies backpressure to their senders.
pub const MAX_CONCURRENT_APPENDS: usize = 32;

/// Further appends, and further messages per owner, for senders with a high priority. They still
/// leave over a third of a connection's limit to verdict replication.
pub const RESERVED_PERMITS: usize = 8;

/// High-priority requests that an owner analyzes in a row while others wait. Those keep a fifth of
/// the turns, so that a flood from a preferred sender cannot blind detection to the rest.
pub const MAX_OVERTAKES: usize = 4;

/// The time after which an append reports its progress: less than the connection's idle timeout.
pub const APPEND_TIMEOUT: Duration = Duration::from_secs(3);

/// Attempts of [`APPEND_TIMEOUT`] before pushed records are refused: several owner failovers.
pub const ANALYZE_ATTEMPTS: usize = 7;

/// The delay before resending a part that its owner did not accept.
pub const RETRY_DELAY: Duration = Duration::from_millis(100);

/// The time a peer may take to store a copy.
pub const REPLICATION_TIMEOUT: Duration = Duration::from_secs(2);

/// Unanswered replication messages per peer. Further ones fail immediately, so that a slow or dead
/// peer cannot hold memory or delay the others.
pub const MAX_COPIES_IN_FLIGHT: usize = 2;

/// Ledger entries per replication message. Each includes a source name.
pub const MAX_ENTRIES_PER_COPY: usize = 2_000;

/// The interval between entity checkpoints, and so the history that a takeover loses. A shorter one
/// would gain little, since the shortest windows span a minute.
pub const CHECKPOINT_INTERVAL: Duration = Duration::from_secs(10);

/// Captured deltas that wait for the previous one to be sent. No capture happens while the queue is
/// full; changes stay in detection's bounded tables.
pub const MAX_QUEUED_DELTAS: usize = 1;

/// The pause after which a replay of finished files counts as ended.
pub const REPLAY_IDLE_TIME: Duration = Duration::from_secs(15);

/// The same for live logs, which a shipper may deliver only once a minute.
pub const LIVE_IDLE_TIME: Duration = Duration::from_secs(120);

/// The interval between checks for new workloads. Events do not wait: admission claims theirs.
pub const CLAIM_INTERVAL: Duration = Duration::from_millis(250);

/// Entity state entries per site: more than a node's tables hold. At about 100 bytes each they take
/// 250 MB. The least recently changed go first.
pub const MAX_STATES_PER_SITE: usize = 2_500_000;

/// The same for one of the 64 workloads by which events are routed during an upgrade.
pub const MAX_STATES_PER_WORKLOAD: usize = 65_536;

/// Entries per commit. This takes a few milliseconds, during which verdicts may have to wait.
pub const MAX_STATES_PER_COMMIT: usize = 1_024;

/// State bytes per checkpoint part. A ten-second checkpoint takes a few parts, and events on the
/// same connection can pass between them.
pub const MAX_PART_STATE_BYTES: usize = 256 << 10;

/// State entries per restore message to a shard.
pub const RESTORE_BATCH_SIZE: usize = 4_096;

/// Checkpoint replicas per workload and region. One suffices: a new owner queries its whole region.
pub const REPLICAS_PER_REGION: usize = 1;

/// The time peers have to report their checkpoint versions in a takeover. Events wait meanwhile.
pub const VERSION_QUERY_TIMEOUT: Duration = Duration::from_secs(1);

/// The total time for fetching a checkpoint from a peer. That of a million entities takes seconds.
pub const FETCH_TIMEOUT: Duration = Duration::from_secs(20);

/// The time for which a node does not forward its own region's events to a site's owner in another
/// region. The leader returns the site five seconds after its region has recovered.
pub const FAILBACK_WAIT: Duration = Duration::from_secs(10);

/// The time after a live request for which replays do not wait for models, because that would
/// delay the live events, too.
pub const LIVE_PRIORITY: Duration = Duration::from_secs(10);

/// The time peers have to report how much of a source they have analyzed. Its events wait.
pub const LEDGER_QUERY_TIMEOUT: Duration = Duration::from_secs(1);

/// The time the identity site has to respond. With the ledger query, it fits into an append.
pub const IDENTITY_TIMEOUT: Duration = Duration::from_millis(1_500);

/// The time after repeated timeouts for which logons are analyzed without the identity site.
pub const IDENTITY_BACKOFF: Duration = Duration::from_secs(5);

/// The news that a receiving node remembers having shared, in 2 MB. The rest is shared again.
pub const MAX_SHARED_NEWS: usize = 1 << 18;

/// Bytes of matches in a division's response: 256 for each event of a full message.
pub const MAX_PASSED_BYTES: usize = MAX_PART_EVENTS * 256;

/// The jobs whose matches a node retains for retries, and their bytes: enough for the messages that
/// one node can have in flight.
pub const MAX_RETAINED_PASSED_JOBS: usize = MAX_PARTS_IN_FLIGHT * MAX_SOURCES_PER_REQUEST;
pub const MAX_RETAINED_PASSED_BYTES: usize = MAX_PARTS_IN_FLIGHT * MAX_PASSED_BYTES;

/// The interval at which a node reports its load.
pub const LOAD_INTERVAL: Duration = Duration::from_secs(2);

/// The period over which the load of a site is averaged.
pub const LOAD_WINDOW: Duration = Duration::from_secs(60);

/// The fewest events in one interval from which their CPU cost is measured. With fewer, the node's
/// idle work would dominate.
pub const MIN_EVENTS_FOR_CAPACITY: u64 = 2_000;

/// The interval at which findings are searched for overlapping counts, if any finding has changed.
pub const RECOUNT_INTERVAL: Duration = Duration::from_secs(2);

/// The longest delay between attempts at a recount for which offsets are missing.
pub const RECOUNT_RETRY_INTERVAL: Duration = Duration::from_secs(3_600);

/// Records per list of counted offsets. The store limits the number of lists.
pub const MAX_RECORDS_PER_HIT_LIST: usize = 64;

/// Lists of counted offsets per response, which is then below a megabyte.
pub const MAX_HIT_LISTS_PER_PAGE: usize = 1_024;

/// The interval at which changed filings are sent to the peers. It costs nothing without changes.
pub const FILING_SYNC_INTERVAL: Duration = Duration::from_millis(250);

/// The interval at which unchanged filings are compared, and those of deleted findings removed.
pub const FILING_SWEEP_INTERVAL: Duration = Duration::from_secs(60);

/// The shortest interval between comparisons of filings with a peer that received all changes.
pub const FILING_REPAIR_INTERVAL: Duration = Duration::from_secs(5);

/// Quarantined records listed in a response.
pub const MAX_QUARANTINE_SAMPLES: usize = 5;

/// Hourly digests per response, about 15 bytes each.
pub const MAX_HOUR_DIGESTS: usize = 16_384;

/// Hourly rows per request. The store returns up to about a megabyte of them.
pub const MAX_HOUR_ROWS: usize = 1_024;

pub const HOURS_TIMEOUT: Duration = Duration::from_secs(2);

/// Peers polled for hourly counts each minute. If none responds, the forecaster stalls for seconds.
pub const HOURS_FANOUT: usize = 4;

/// Concurrent forecast requests. A historical one fits hundreds of models.
pub const MAX_CONCURRENT_FORECASTS: usize = 4;

/// Concurrent explanations, each of which scores a verdict a thousand times. Further ones wait, so
/// that detection is not starved.
pub const MAX_CONCURRENT_EXPLANATIONS: usize = 1;

/// The size above which a request cannot be a query, and need not be decoded to find that out.
pub const MAX_QUERY_BYTES: usize = 4_096;

/// Events required before the CPU cost per event is reported. Startup cost dominates until then.
pub const MIN_EVENTS_FOR_COST: u64 = 10_000;

/// The number of most severe findings from which triage time is measured.
pub const MAX_TRIAGE_SAMPLES: usize = 5_000;

/// The fewest triaged findings that give a meaningful median.
pub const MIN_TRIAGE_SAMPLES: usize = 5;

/// Triage that took longer than a shift was not continuous work.
pub const MAX_TRIAGE_TIME: Duration = Duration::from_secs(8 * 3_600);

/// The time that actors have to drain when a node stops. Senders repeat unacknowledged events.
pub const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);
