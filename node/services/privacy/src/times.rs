//! Reads the times that decide whether an erasure covers a text.

use domain::Timestamp;
use erasure::UNDATED;

/// Returns the time in a text, or the beginning of time if it cannot be read.
pub(crate) fn parse_time(text: &str) -> Timestamp {
    search::TimeRange::parse(Some(text), None, UNDATED).map_or(UNDATED, |range| range.from)
}
