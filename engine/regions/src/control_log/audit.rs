//! The tamper-evident audit log. Entries form a hash chain, so altering one changes every later
//! hash and contradicts the hashes recorded elsewhere.
//!
//! Only the latest entries are held here. Nodes archive older ones in files.

use super::limits::{AUDIT, AUDIT_BYTES};
use super::reply::{Answer, Noun, Refusal, Reply, check_name, check_size};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;
use threat::{Text, Timestamp};

/// The hash of an entry and all its predecessors. The chain starts with 32 zero bytes.
pub type Link = [u8; 32];

/// A record of a performed or attempted action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The time on the node that served the request.
    pub at: Timestamp,
    /// The user or API key that acted.
    pub who: Text,
    /// An HTTP method and path, or a command.
    pub what: Text,
    /// The target and parameters of the action.
    pub detail: Text,
}

impl Entry {
    /// Returns the chain hash of this entry: BLAKE3 of `before`, the time in microseconds (8 bytes)
    /// and each text prefixed by its length (4 bytes). Integers are little-endian.
    pub fn follows(&self, before: &Link) -> Link {
        let mut hasher = blake3::Hasher::new();
        hasher.update(before).update(&self.at.micros().to_le_bytes());
        for text in [&self.who, &self.what, &self.detail] {
            hasher.update(&(text.len() as u32).to_le_bytes()).update(text.as_bytes());
        }
        *hasher.finalize().as_bytes()
    }
}

/// The latest audit entries, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Audit {
    /// Number of evicted entries.
    gone: u64,
    /// The hash of the last evicted entry.
    before: Link,
    entries: VecDeque<(Entry, Link)>,
}

impl Audit {
    /// Returns the entries after entry `number`, each with its 1-based number and its hash, along
    /// with the hash that precedes them. Evicted entries are skipped.
    pub fn after(&self, number: u64) -> (Link, impl Iterator<Item = (u64, &Entry, &Link)>) {
        let skipped = number.saturating_sub(self.gone).min(self.entries.len() as u64) as usize;
        let last = skipped.checked_sub(1).and_then(|last| self.entries.get(last));
        let before = last.map_or(self.before, |(_, link)| *link);
        let numbered = self.entries.iter().zip(self.gone + 1..).skip(skipped);
        (before, numbered.map(|((entry, link), number)| (number, entry, link)))
    }

    /// Returns the total number of entries, including evicted ones.
    pub fn count(&self) -> u64 {
        self.gone + self.entries.len() as u64
    }

    pub(super) fn add(&mut self, entry: &Entry) -> Answer {
        check_name(Noun::Person, &entry.who)?;
        check_size(Noun::Entry, entry.what.len() + entry.detail.len(), AUDIT_BYTES)?;
        if entry.what.is_empty() {
            return Err(Refusal::Empty(Noun::Entry));
        }
        let before = self.entries.back().map_or(self.before, |(_, link)| *link);
        self.entries.push_back((entry.clone(), entry.follows(&before)));
        if self.entries.len() > AUDIT
            && let Some((_, link)) = self.entries.pop_front()
        {
            (self.gone, self.before) = (self.gone + 1, link);
        }
        Ok(Reply::Done)
    }
}
