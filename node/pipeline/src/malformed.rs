//! Decides whether the malformed records of a log make a result incomplete.

use domain::IntakeCounts;
use host::walk::has_log_name;
use std::path::Path;

/// The malformed records that even a short log may have, such as the lines that crashes have cut.
const FEW_RECORDS: u64 = 10;

/// The share of malformed records that a long log may have.
const FEW_PERCENT: u64 = 1;

/// Returns whether more than a few records of a file were malformed.
///
/// A file without any event is [stray](mod@host::walk), and does not count, unless the user has
/// named it or it has the name of a log.
pub fn has_many(file: &Path, is_named: bool, counts: &IntakeCounts) -> bool {
    let IntakeCounts { events, quarantined, .. } = *counts;
    if events == 0 {
        return quarantined > 0 && (is_named || has_log_name(file));
    }
    quarantined > FEW_RECORDS && quarantined * 100 > (events + quarantined) * FEW_PERCENT
}
