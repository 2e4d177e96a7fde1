//! The limits of the store, each with its rationale.

/// The page cache size, which fits the findings and indexes of a busy day. redb's default of 1 GiB
/// exceeds the memory budget of the whole process.
pub const CACHE_BYTES: usize = 64 << 20;

/// The page cache size for simulated backends, because simulations hold many stores at once.
pub const CACHE_BYTES_SIMULATED: usize = 8 << 20;

/// The number of individual ledger entries retained per source. Older ones are folded into a sum.
/// At 256 events per batch, this covers the last million events in about 1 MB.
pub const MAX_LEDGER_ENTRIES: u64 = 4_096;

/// The number of ledger entries folded at once, which amortizes the cost.
pub const LEDGER_FOLD_ENTRIES: u64 = 256;

/// The days without a new entry after which a source's ledger shrinks to its totals, and after
/// which those are deleted. A file that is sent again after that is analyzed again.
pub const LEDGER_FOLD_DAYS: f64 = 7.0;
pub const LEDGER_RETENTION_DAYS: f64 = 400.0;

/// The maximum size of a checkpoint, which fits the hot entities of a shard.
pub const MAX_CHECKPOINT_BYTES: usize = 256 << 20;

/// The maximum size of an entity state entry. Detection's have up to 4,096 bytes before packing,
/// which adds an eighth to those without zeros, such as a full list of known values.
pub const MAX_ENTITY_BYTES: usize = 5_120;

/// The maximum size of a checkpoint, source or segment name.
pub const MAX_KEY_BYTES: usize = 4_096;

/// The number of most recent node-hours retained: over ten weeks for a hundred nodes, at about 200
/// bytes each with a few sources.
pub const MAX_HOURS: u64 = 1 << 18;

/// The approximate size of a page of hourly counts, which fits into one transport frame.
pub const HOURS_PAGE_BYTES: usize = 1 << 20;

/// The maximum size of a model bundle.
pub const MAX_BLOB_BYTES: usize = 256 << 20;

/// The maximum size of a bundle's metadata.
pub const MAX_METADATA_BYTES: usize = 1 << 20;

/// The maximum number of analyst labels. Each has up to three examples that are applied to every
/// new bundle, at about a millisecond per label.
pub const MAX_LABELS: usize = 4_096;

/// The most exceptions. Each is checked against every flagged verdict, and more are unmanageable.
pub const MAX_EXCEPTIONS: usize = 1_024;

/// The number of most recently seen findings retained. A million take up to about 10 GB with their
/// examples, and last six weeks at a thousand per hour or decades at a hundred per day.
pub const MAX_FINDINGS: u64 = 1 << 20;

/// The maximum number of events in the timelines of findings. They usually take about 1 GB.
pub const MAX_MATCHES: u64 = 500_000;

/// The maximum number of lists of counted offsets. Each takes between 100 and 700 bytes.
pub const MAX_HIT_LISTS: u64 = 250_000;

/// The maximum number of findings per query. Paginate with the last finding's key.
pub const MAX_LISTED_FINDINGS: usize = 10_000;

/// The most IDs that a prefix search returns: enough to report an ambiguity and its candidates.
pub const MAX_PREFIX_MATCHES: usize = 16;

/// The smallest unit that a disk writes atomically, in bytes.
pub const SECTOR: u64 = 512;
