//! The tamper-evident audit log. Entries form a hash chain, so altering one changes every later
//! hash and contradicts the hashes recorded elsewhere.
//!
//! Only the latest entries are held here. Nodes archive older ones in files.

use super::limits::{MAX_AUDIT_ENTRIES, MAX_AUDIT_ENTRY_BYTES};
use super::reply::{ApplyResult, CommandReply, ObjectKind, Rejection, check_name, check_size};
use derive_more::{From, Into};
use domain::{Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::collections::VecDeque;

/// The hash of an entry and all its predecessors. The chain starts with 32 zero bytes.
pub type ChainHash = [u8; 32];

/// A record of a performed or attempted action.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditEntry {
    /// The time on the node that served the request.
    pub at: Timestamp,
    /// The user or API key that acted.
    #[serde(rename = "who")]
    pub actor: Text,
    /// An HTTP method and path, or a command.
    #[serde(rename = "what")]
    pub action: Text,
    /// The target and parameters of the action.
    pub detail: Text,
}

impl AuditEntry {
    /// Returns the chain hash of this entry: BLAKE3 of `before`, the time in microseconds (8 bytes)
    /// and each text prefixed by its length (4 bytes). Integers are little-endian.
    pub fn chain_hash(&self, before: &ChainHash) -> ChainHash {
        let mut hasher = blake3::Hasher::new();
        hasher.update(before).update(&self.at.micros().to_le_bytes());
        for text in [&self.actor, &self.action, &self.detail] {
            hasher.update(&(text.len() as u32).to_le_bytes()).update(text.as_bytes());
        }
        *hasher.finalize().as_bytes()
    }
}

/// An audit entry with its place in the chain. It is serialized as a tuple, the form in which
/// recordings of the terminal console store it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, From, Into)]
#[serde(from = "NumberedTuple", into = "NumberedTuple")]
pub struct NumberedAuditEntry {
    /// The position in the chain, from 1.
    pub number: u64,
    pub entry: AuditEntry,
    pub hash: ChainHash,
}

type NumberedTuple = (u64, AuditEntry, ChainHash);

/// The latest audit entries, oldest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AuditLog {
    /// Number of evicted entries.
    gone: u64,
    /// The hash of the last evicted entry.
    before: ChainHash,
    entries: VecDeque<(AuditEntry, ChainHash)>,
}

impl AuditLog {
    /// Returns the entries after entry `number`, each with its 1-based number and its hash, along
    /// with the hash that precedes them. Evicted entries are skipped.
    pub fn after(
        &self,
        number: u64,
    ) -> (ChainHash, impl Iterator<Item = (u64, &AuditEntry, &ChainHash)>) {
        let skipped = number.saturating_sub(self.gone).min(self.entries.len() as u64) as usize;
        let last = skipped.checked_sub(1).and_then(|last| self.entries.get(last));
        let before = last.map_or(self.before, |(_, hash)| *hash);

        let numbered = self.entries.iter().zip(self.gone + 1..).skip(skipped);
        (before, numbered.map(|((entry, hash), number)| (number, entry, hash)))
    }

    /// Returns the total number of entries, including evicted ones.
    pub fn count(&self) -> u64 {
        self.gone + self.entries.len() as u64
    }

    pub(super) fn append(&mut self, entry: &AuditEntry) -> ApplyResult {
        check_name(ObjectKind::User, &entry.actor)?;
        let size = entry.action.len() + entry.detail.len();
        check_size(ObjectKind::AuditEntry, size, MAX_AUDIT_ENTRY_BYTES)?;
        if entry.action.is_empty() {
            return Err(Rejection::Empty(ObjectKind::AuditEntry));
        }

        let before = self.entries.back().map_or(self.before, |(_, hash)| *hash);
        self.entries.push_back((entry.clone(), entry.chain_hash(&before)));

        if self.entries.len() > MAX_AUDIT_ENTRIES
            && let Some((_, hash)) = self.entries.pop_front()
        {
            self.gone += 1;
            self.before = hash;
        }
        Ok(CommandReply::Done)
    }
}
