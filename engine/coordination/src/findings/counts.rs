//! The counters with which a finding counts each verdict once, whichever nodes produce it.
//!
//! A *cumulative* counter holds the verdicts before an offset of a log, and the greater offset wins
//! a merge. That is exact only if each writer knows its predecessor's count. A [`RangeCount`] also
//! has a start, so the counts of nodes that could not reach each other add up. A merge drops a
//! range that another one contains.

use serde::{Deserialize, Serialize};

/// Maximum number of counters per finding. Excess counters are dropped, but the record is not.
pub const MAX_COUNTS: usize = 256;

/// Marks the segment of a [`RangeCount`]. Its start and then its part fill the lower bits.
const RANGE_FLAG: u64 = 1 << 63;

/// The number of verdicts that one log contributed to a finding. Counts are tied to offsets, so
/// rereading a log never counts an event twice.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SourceCount {
    /// The cluster-wide source id.
    pub source: u64,
    /// The part of the source: one file of a followed log, or a subset of its events.
    pub segment: u64,
    /// The byte offset reached.
    pub offset: u64,
    /// Number of verdicts up to `offset`.
    pub verdicts: u64,
}

/// The events of a site that one owner analyzes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SitePart {
    /// Identifies the way in which the site is divided. It is 0 for an undivided site.
    pub layout: u16,
    /// The position of a division in the layout, from 1. The site itself has 0.
    pub index: u8,
}

impl SitePart {
    pub const MAX_LAYOUT: u16 = (1 << 15) - 1;
    const BITS: u32 = Self::MAX_LAYOUT.count_ones() + u8::BITS;
}

/// The number of verdicts for the events of one part in the range `start..end` of a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RangeCount {
    pub part: SitePart,
    pub start: u64,
    pub end: u64,
    pub verdicts: u64,
}

impl RangeCount {
    pub const MAX_START: u64 = (RANGE_FLAG - 1) >> SitePart::BITS;

    /// Returns the stored form. The start and the layout must be within their limits.
    pub fn in_source(self, source: u64) -> SourceCount {
        let part = u64::from(self.part.layout) << u8::BITS | u64::from(self.part.index);
        let segment = RANGE_FLAG | self.start << SitePart::BITS | part;
        SourceCount { source, segment, offset: self.end, verdicts: self.verdicts }
    }
}

impl SourceCount {
    /// Returns the range, unless this counter is cumulative.
    pub fn range(&self) -> Option<RangeCount> {
        let bits = self.segment.checked_sub(RANGE_FLAG)?;
        let layout = (bits >> u8::BITS) as u16 & SitePart::MAX_LAYOUT;
        Some(RangeCount {
            part: SitePart { layout, index: bits as u8 },
            start: bits >> SitePart::BITS,
            end: self.offset,
            verdicts: self.verdicts,
        })
    }

    fn supersedes(&self, other: &Self) -> bool {
        if log_key(self) == log_key(other) {
            return (self.offset, self.verdicts) >= (other.offset, other.verdicts);
        }
        let Some((outer, inner)) = self.range().zip(other.range()) else { return false };
        self.source == other.source
            && outer.part == inner.part
            && outer.start <= inner.start
            && inner.end <= outer.end
    }
}

pub(super) const fn log_key(count: &SourceCount) -> (u64, u64) {
    (count.source, count.segment)
}

/// Merges a counter into a list that is sorted by [`log_key`], and returns whether it changed.
pub(super) fn merge(counts: &mut Vec<SourceCount>, new: SourceCount) -> bool {
    // A counter supersedes only those with the same or a greater key.
    let earlier = &counts[..counts.partition_point(|count| log_key(count) <= log_key(&new))];
    let mut same_source = earlier.iter().rev().take_while(|count| count.source == new.source);
    if same_source.any(|count| count.supersedes(&new)) {
        return false;
    }

    // Evict the greatest keys, so that all nodes settle on the same counters.
    let position = counts.partition_point(|count| log_key(count) < log_key(&new));
    if position >= MAX_COUNTS {
        return false;
    }
    counts.retain(|count| !new.supersedes(count));
    counts.truncate(MAX_COUNTS - 1);
    counts.reserve_exact(1);
    counts.insert(position, new);
    true
}

/// Returns the number of distinct verdicts in a sorted list.
///
/// Ranges that start at the same offset in different layouts stem from a request that was analyzed
/// again after its site had been divided differently. The fullest attempt counts.
pub(super) fn total(counts: &[SourceCount]) -> u64 {
    let origin = |count: &SourceCount| (count.source, count.range().map(|range| range.start));
    let layout = |count: &SourceCount| count.range().map(|range| range.part.layout);
    let sum = |attempt: &[SourceCount]| {
        attempt.iter().map(|count| count.verdicts).fold(0, u64::saturating_add)
    };

    counts
        .chunk_by(|a, b| origin(a) == origin(b))
        .filter_map(|attempts| attempts.chunk_by(|a, b| layout(a) == layout(b)).map(sum).max())
        .fold(0, u64::saturating_add)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn merged(all: impl IntoIterator<Item = SourceCount>) -> Vec<SourceCount> {
        let mut counts = Vec::new();
        for count in all {
            merge(&mut counts, count);
        }
        counts
    }

    fn counter() -> impl Strategy<Value = SourceCount> {
        let fields = (0..2u64, 0..2u16, 0..2u8, 0..6u64, 1..6u64, 0..3u64);
        fields.prop_map(|(source, layout, index, start, length, verdicts)| {
            let part = SitePart { layout, index };
            RangeCount { part, start, end: start + length, verdicts }.in_source(source)
        })
    }

    #[test]
    fn range_at_the_limits_survives_its_encoding() {
        let part = SitePart { layout: SitePart::MAX_LAYOUT, index: u8::MAX - 1 };
        let range = RangeCount { part, start: RangeCount::MAX_START, end: u64::MAX, verdicts: 7 };
        assert_eq!(range.in_source(1).range(), Some(range));
    }

    proptest! {
        #[test]
        fn order_and_repetition_do_not_matter(all in prop::collection::vec(counter(), 0..30)) {
            let mut counts = merged(all.clone());
            prop_assert_eq!(&counts, &merged(all.iter().rev().copied()));
            prop_assert!(all.into_iter().all(|count| !merge(&mut counts, count)));
        }
    }
}
