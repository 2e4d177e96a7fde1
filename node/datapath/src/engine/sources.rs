//! Tracks the sources seen by a node and their dispatch offsets.

use std::collections::BTreeMap;
use threat::{SourceId, Text};

/// The dispatch state of one source.
#[derive(Debug, Default)]
pub struct Source {
    /// The node-local ID that its events carry.
    pub id: SourceId,
    /// The latest job at the time of its last use.
    pub job: u64,
    /// The dispatched offset, by workload. The stored ledger may be ahead.
    pub ends: BTreeMap<u32, u64>,
}

/// A bounded table of sources with LRU eviction.
#[derive(Debug)]
pub struct Sources {
    room: usize,
    all: BTreeMap<Text, Source>,
}

impl Sources {
    pub const fn new(room: usize) -> Self {
        Self { room, all: BTreeMap::new() }
    }

    pub fn get(&self, name: &str) -> Option<&Source> {
        self.all.get(name)
    }

    pub fn get_mut(&mut self, name: &str) -> Option<&mut Source> {
        self.all.get_mut(name)
    }

    pub fn add(&mut self, name: Text, source: Source) {
        self.all.insert(name, source);
    }

    /// Evicts the least recently used source if the table is full. Every rotated log file is a new
    /// source, so their number is unbounded.
    pub fn make_room(&mut self) -> Option<Source> {
        if self.all.len() < self.room {
            return None;
        }
        let oldest = self.all.iter().min_by_key(|(_, source)| source.job)?.0.clone();
        self.all.remove(&oldest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_one_that_was_idle_for_longest_makes_room() {
        let mut sources = Sources::new(2);
        for (n, name) in ["a", "b"].into_iter().enumerate() {
            assert!(sources.make_room().is_none());
            let source = Source { id: SourceId(n as u32), job: n as u64, ..Source::default() };
            sources.add(name.into(), source);
        }
        sources.get_mut("a").unwrap().job = 7;
        assert_eq!(sources.make_room().map(|source| source.id), Some(SourceId(1)));
        assert!(sources.get("a").is_some() && sources.get("b").is_none());
    }
}
