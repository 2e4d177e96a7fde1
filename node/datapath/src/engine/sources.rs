//! Sources whose events came to a node, and how far they were dealt.

use std::collections::BTreeMap;
use threat::{SourceId, Text};

/// One of them.
#[derive(Debug, Default)]
pub struct Source {
    /// What its events bear here.
    pub id: SourceId,
    /// The last job when it was asked for.
    pub job: u64,
    /// Up to where events were dealt, by workload; what is stored may reach farther.
    pub ends: BTreeMap<u32, u64>,
}

/// All that are remembered.
#[derive(Debug)]
pub struct Sources {
    room: usize,
    all: BTreeMap<Text, Source>,
}

impl Sources {
    /// Room for so many.
    pub const fn new(room: usize) -> Self {
        Self { room, all: BTreeMap::new() }
    }

    /// A source that is remembered.
    pub fn get(&self, name: &str) -> Option<&Source> {
        self.all.get(name)
    }

    /// The same, to be changed.
    pub fn get_mut(&mut self, name: &str) -> Option<&mut Source> {
        self.all.get_mut(name)
    }

    /// Remembers one more.
    pub fn add(&mut self, name: Text, source: Source) {
        self.all.insert(name, source);
    }

    /// Forgets the one that nobody asked for longest, when there is no room for another. Each file
    /// that a log is rotated into is a source of its own, so that there is no end of them.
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
