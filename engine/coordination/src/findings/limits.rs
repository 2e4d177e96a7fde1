//! Limits of the findings replica.

/// Maximum records per node. A million take about 540 MB, which is the memory budget of one
/// process. At a thousand new findings per hour, that lasts six weeks.
pub const MAX_RECORDS: usize = 1 << 20;

/// Maximum encoded size of all records: twice that of [`MAX_RECORDS`] typical ones. An attacker
/// that chooses long names hits this limit instead of exhausting memory.
pub const MAX_BYTES: usize = 512 << 20;

/// Updates to existing records may exceed the byte limit by one part in this many, so that a full
/// replica still accepts triage updates.
pub const HEADROOM_DIVISOR: usize = 8;

/// Maximum length of an entity's text. Host names have at most 255 bytes, and account names fewer.
pub const MAX_ENTITY_BYTES: usize = 4_096;

/// Maximum length of a target, rule or technique. Longer ones are truncated on insertion.
pub const MAX_TEXT_BYTES: usize = 1_024;

pub const MAX_ASSIGNEE_BYTES: usize = 256;

/// The garbage collection floor, before which closed findings are removed, advances by at least the
/// retention divided by this number. Each advance briefly interrupts replication, and closed
/// records outlive the retention by at most one step.
pub const FLOOR_STEPS: u32 = 16;

/// A million tombstones take 64 MB. At 1,000 per day, they last three years beyond the retention.
pub const MAX_TOMBSTONES: usize = 1 << 20;
