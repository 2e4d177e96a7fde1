//! Tracks the sources seen by a node and their dispatch offsets.
//!
//! To *dispatch* events is to pass them to detection.

use coordination::findings::SitePart;
use domain::{SourceId, Text};
use std::collections::BTreeMap;

/// The dispatch state of one source.
#[derive(Debug, Default)]
pub struct SourceState {
    /// The node-local ID that its events carry.
    pub id: SourceId,
    /// The latest job at the time of its last use.
    pub job: u64,
    /// The dispatched offset, by slice. The stored ledger may be ahead.
    pub ends: BTreeMap<u32, u64>,
    /// The offset up to which a part of a divided site has counted its own events and the copies of
    /// others, by its workload. Unlike a slice, that stays the same when the divisions change.
    pub counted_ends: BTreeMap<u32, u64>,
    /// By the workload of a site.
    pub tenures: BTreeMap<u32, Tenure>,
}

/// A range of a source in which this process has analyzed all events of a site's part.
#[derive(Clone, Copy, Debug)]
pub struct Tenure {
    pub part: SitePart,
    pub epoch: u64,
    pub start: u64,
    pub end: u64,
}

/// A bounded table of sources with LRU eviction.
#[derive(Debug)]
pub struct SourceTable {
    capacity: usize,
    entries: BTreeMap<Text, SourceState>,
}

impl SourceTable {
    pub const fn new(capacity: usize) -> Self {
        Self { capacity, entries: BTreeMap::new() }
    }

    pub fn get(&self, name: &str) -> Option<&SourceState> {
        self.entries.get(name)
    }

    pub fn get_mut(&mut self, name: &str) -> Option<&mut SourceState> {
        self.entries.get_mut(name)
    }

    pub fn insert(&mut self, name: Text, source: SourceState) {
        self.entries.insert(name, source);
    }

    /// Evicts the least recently used source if full. Log rotation creates sources without bound.
    pub fn evict_if_full(&mut self) -> Option<SourceState> {
        if self.entries.len() < self.capacity {
            return None;
        }
        let (oldest, _) = self.entries.iter().min_by_key(|(_, source)| source.job)?;
        self.entries.remove(&oldest.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn full_table_evicts_least_recently_used() {
        let mut sources = SourceTable::new(2);
        for (n, name) in ["a", "b"].into_iter().enumerate() {
            assert!(sources.evict_if_full().is_none());
            let source =
                SourceState { id: SourceId(n as u32), job: n as u64, ..SourceState::default() };
            sources.insert(name.into(), source);
        }
        sources.get_mut("a").unwrap().job = 7;
        assert_eq!(sources.evict_if_full().map(|source| source.id), Some(SourceId(1)));
        assert!(sources.get("a").is_some() && sources.get("b").is_none());
    }
}
