//! The processes that one activity keeps, and which of them goes when there are too many.

use crate::key::Key;
use std::collections::VecDeque;

/// With this many keys and its marks, an activity fits into an entry of a checkpoint.
const MAX_KEYS: usize = 56;

/// One key of a process.
#[derive(Clone, Copy, Debug)]
struct Member {
    key: Key,
    process: Option<u64>,
    parent: Option<u64>,
    /// Whether a rule has matched its start, or may have done so before a restart.
    is_match: bool,
}

/// The keys of an activity's processes: that of the root, and then the least recently used first.
#[derive(Debug, Default)]
pub(crate) struct Lineage(VecDeque<Member>);

impl Lineage {
    pub fn keys(&self) -> impl Iterator<Item = Key> {
        self.0.iter().map(|member| member.key)
    }

    /// Adds a key, or marks it as recently used. Returns the key that has made room for it.
    pub fn touch(&mut self, key: Key, process: Option<u64>) -> Option<Key> {
        let known = match self.0.iter().position(|member| member.key == key) {
            Some(0) => return None,
            position => position.and_then(|position| self.0.remove(position)),
        };
        let new = Member { key, process, parent: None, is_match: false };
        self.0.push_back(known.filter(|known| known.process == process).unwrap_or(new));

        if self.0.len() <= MAX_KEYS {
            return None;
        }
        self.0.remove(self.most_dispensable()).map(|member| member.key)
    }

    /// Prefers a process without children and without a match, because an implant waits for its
    /// children, however many they start. The recently used half may still be running.
    fn most_dispensable(&self) -> usize {
        let older = 1..MAX_KEYS / 2;
        let is_childless = |index: &usize| {
            let process = self.0[*index].process;
            process.is_none() || self.0.iter().all(|other| other.parent != process)
        };
        let mut unmatched = older.clone().filter(|index| !self.0[*index].is_match);
        unmatched.find(is_childless).or_else(|| older.clone().find(is_childless)).unwrap_or(1)
    }

    pub fn note_start(&mut self, process: u64, parent: Option<u64>, is_match: bool) {
        for member in self.0.iter_mut().filter(|member| member.process == Some(process)) {
            member.parent = parent.or(member.parent);
            member.is_match |= is_match;
        }
    }

    /// Takes over what `other` knows about the processes that have moved here.
    pub fn inherit(&mut self, other: &Self) {
        for &Member { process, parent, is_match, .. } in &other.0 {
            if let Some(process) = process {
                self.note_start(process, parent, is_match);
            }
        }
    }

    /// Protects the processes of a checkpoint, which does not say how they are related.
    pub fn protect_all(&mut self) {
        for member in &mut self.0 {
            member.is_match = true;
        }
    }

    pub fn is_match(&self, process: Option<u64>) -> bool {
        self.0.iter().any(|member| member.is_match && member.process == process)
    }
}
