//! Limits shared by several crates. A limit that only one crate needs is defined there.

/// The maximum number of events in a batch. At 256, a batch's vectors fit into the L2 cache and
/// scoring takes under 3 ms, which leaves time for queueing within the 10 ms latency target.
pub const MAX_BATCH_EVENTS: usize = 256;

/// The number of events at which a joined batch is dispatched. Logs merged by time yield batches of
/// a few dozen events, too few to amortize a message or loading a model into the cache.
pub const JOINED_EVENTS: usize = 2 * MAX_BATCH_EVENTS;

/// The maximum number of batches joined into one, so that few wait for a late one.
pub const MAX_JOINED_BATCHES: usize = 32;

/// Files have no latency target, so their joined batches are this much larger. That halves the
/// number of thread wake-ups. A larger factor costs memory and gains nothing.
pub const FINITE_JOIN_FACTOR: usize = 2;

/// The maximum span of event time in a batch.
///
/// Sources are merged by the first event of each batch. A batch from a quiet log that spanned hours
/// would advance windows into the future and delay the same entity's events from other logs.
pub const MAX_BATCH_SPAN_SECS: f64 = 30.0;

/// The maximum size of a record. Longer ones are quarantined rather than buffered, so that a source
/// cannot exhaust memory. The largest real records observed, process events with command lines, are
/// under 64 KiB.
pub const MAX_RECORD_BYTES: usize = 1 << 20;

/// The maximum size of an encoded value, checked before allocating (see `codec`).
pub const MAX_CODEC_BYTES: usize = 64 << 20;

/// The maximum nesting depth of a decoded value. Log parsers stop at 32, and this depth uses a few
/// kilobytes of stack.
pub const MAX_VALUE_DEPTH: usize = 40;

/// Quarantined records stored with position and reason. Further ones are only counted.
pub const MAX_QUARANTINED_RECORDS: usize = 1_000;

/// The size in bytes of the excerpt stored for a quarantined record.
pub const QUARANTINE_EXCERPT_BYTES: usize = 200;

/// The maximum number of entities with compact state per node. They use 150 MB.
pub const MAX_COMPACT_ENTITIES: usize = 1_000_000;

/// The maximum number of entities with full windows. The least recently seen entity is
/// demoted to compact state.
pub const MAX_HOT_ENTITIES: usize = 50_000;

/// An event is late if it ended this long before the newest event from its sending host started. A
/// late event is analyzed but does not train account profiles.
pub const LATE_SECONDS: f64 = 60.0;

/// The number of in-flight messages per shard before backpressure applies: enough to keep every
/// stage busy, few enough that a batch waits under 10 ms.
pub const SHARD_CREDITS: usize = 8;

/// Indicators (peers, ports, names) stored per finding. Further ones are only counted.
pub const MAX_FINDING_INDICATORS: usize = 32;

/// Rules listed per finding, which covers only one hour. Further ones are only counted.
pub const MAX_FINDING_RULES: usize = 128;

/// The number of initial events of a finding that always become examples.
pub const FIRST_EXAMPLES: usize = 3;

/// Maximum examples per finding: one per rule, plus as many for increases in severity.
pub const MAX_FINDING_EXAMPLES: usize = 2 * MAX_FINDING_RULES;

/// Targets and rules in a replicated finding: as many as an analyst reads, and few enough for a
/// million findings.
pub const REPLICATED_INDICATORS: usize = 16;
