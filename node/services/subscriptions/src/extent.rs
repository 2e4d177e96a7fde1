//! Compares a download with the version that it would replace.
//!
//! A publisher may send an error message or a truncated file with the status 200, and either can
//! be valid content. What gives it away is how much of the current version it lacks.

use derive_more::Display;
use enrichment::TableSummary;
use formatting::{bytes, plural};

/// An error message has a few links at most. A short list also gains or loses this many indicators
/// in ordinary updates.
const FEW_INDICATORS: u64 = 10;

/// The kind and the amount of some content.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display)]
pub enum Extent {
    #[display("{}", plural(*_0, "indicator", "indicators"))]
    Indicators(u64),
    #[display("{}", plural(*_0, "rule", "rules"))]
    Rules(u64),
    /// The rows of a table of networks, hosts or accounts.
    #[display("{} by {of}", plural(*rows, "row", "rows"))]
    Rows { of: &'static str, rows: u64 },
    #[display("a GeoIP database of {}", bytes(*size))]
    Geoip { size: u64 },
}

impl Extent {
    /// Returns the extent of a table whose file has `size` bytes.
    pub const fn of_table(summary: &TableSummary, size: usize) -> Self {
        match *summary {
            TableSummary::Geoip { .. } => Self::Geoip { size: size as u64 },
            TableSummary::Assets { of, rows, .. } => Self::Rows { of, rows },
        }
    }

    /// Returns whether this is less than half of `current`, or another kind of content.
    pub fn is_far_below(self, current: Self) -> bool {
        match (self, current) {
            (Self::Indicators(new), Self::Indicators(old)) => {
                new * 2 < old && old - new > FEW_INDICATORS
            }
            (Self::Rules(new), Self::Rules(old))
            | (Self::Geoip { size: new }, Self::Geoip { size: old }) => new * 2 < old,
            (Self::Rows { of, rows: new }, Self::Rows { of: old_kind, rows: old }) => {
                of != old_kind || new * 2 < old
            }
            _ => true,
        }
    }

    /// Returns whether this could be the links in an error message.
    pub const fn is_few_indicators(self) -> bool {
        matches!(self, Self::Indicators(..=FEW_INDICATORS))
    }
}
