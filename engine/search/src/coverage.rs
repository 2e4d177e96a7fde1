//! The byte ranges of sources that a segment holds.
//!
//! A retry may store a record twice, even on different nodes. Its source and offset identify it, so
//! a search assigns each range to one segment and never has to compare records.

use domain::entity::hash_bytes;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Returns the key of a site's source in a [`Coverage`].
pub fn source_key(site: &[u8], source: &[u8]) -> u64 {
    hash_bytes(&[site, b"\0", source].concat())
}

/// For each source, the ends of disjoint ranges by their starts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Coverage(BTreeMap<u64, BTreeMap<u64, u64>>);

impl Coverage {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the number of ranges.
    pub fn len(&self) -> usize {
        self.0.values().map(BTreeMap::len).sum()
    }

    pub fn contains(&self, source: u64, offset: u64) -> bool {
        let before = self.0.get(&source).and_then(|ranges| ranges.range(..=offset).next_back());
        before.is_some_and(|(_, end)| offset < *end)
    }

    /// Returns the ranges of these sources.
    pub fn of_sources(&self, sources: impl Iterator<Item = u64>) -> Self {
        Self(sources.filter_map(|source| Some((source, self.0.get(&source)?.clone()))).collect())
    }

    /// Returns the ranges that `other` lacks.
    pub fn without(&self, other: &Self) -> Self {
        other.of_sources(self.0.keys().copied()).claim(self)
    }

    /// Adds `start..end` and returns the parts that were missing.
    pub fn insert(&mut self, source: u64, start: u64, end: u64) -> Vec<(u64, u64)> {
        if start >= end {
            return Vec::new();
        }

        let ranges = self.0.entry(source).or_default();
        let mut added = Vec::new();
        let mut merged = start..end;

        // Absorb the ranges that touch the new one, last first. The gaps between them were missing.
        let mut gap_end = end;
        while let Some((&from, &to)) = ranges.range(..=end).next_back()
            && to >= start
        {
            ranges.remove(&from);
            if to < gap_end {
                added.push((to, gap_end));
            }
            merged = merged.start.min(from)..merged.end.max(to);
            gap_end = from;
        }
        if start < gap_end {
            added.push((start, gap_end));
        }

        ranges.insert(merged.start, merged.end);
        added
    }

    /// Adds `other` and returns the part of it that was missing.
    pub fn claim(&mut self, other: &Self) -> Self {
        let mut claimed = Self::default();
        for (&source, ranges) in &other.0 {
            for (&start, &end) in ranges {
                for (from, to) in self.insert(source, start, end) {
                    claimed.insert(source, from, to);
                }
            }
        }
        claimed
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn every_offset_is_claimed_once(
            parts in prop::collection::vec(prop::collection::vec((0..40u64, 0..9u64), 0..4), 0..8),
        ) {
            let (mut all, mut claims) = (Coverage::default(), Vec::new());
            for ranges in &parts {
                let mut part = Coverage::default();
                for (start, length) in ranges.iter() { part.insert(1, *start, start + length); }
                claims.push(all.claim(&part));
            }
            for offset in 0..50 {
                let holds = |ranges: &Vec<(u64, u64)>| {
                    ranges.iter().any(|(start, length)| (*start..start + length).contains(&offset))
                };
                let owners = (0..parts.len()).filter(|at| claims[*at].contains(1, offset));
                let first = Vec::from_iter(parts.iter().position(holds));
                prop_assert_eq!(Vec::from_iter(owners), first);
            }
        }
    }
}
