//! Limits on the shape of a JSON record.

/// The maximum nesting depth of a record. Real records stay under ten, and each level uses stack.
pub const MAX_JSON_DEPTH: usize = 32;

/// The maximum number of members in a record, across all levels. The widest real records (process
/// events, configuration dumps) have a few hundred, and lookups are linear.
pub const MAX_JSON_MEMBERS: usize = 4_096;

/// The maximum total size of the flattened member names. A long object name appears once in the
/// record but is repeated for each of its members after flattening.
pub const MAX_JSON_NAME_BYTES: usize = 1 << 20;
