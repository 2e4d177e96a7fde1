//! Tracks committed control log entries, so that each change is recorded in the journal once, by
//! the first node to apply it.
//!
//! A *hash chain* covers an entry and all earlier ones, so equal values mean equal logs. Simulated
//! clients use flags such as `key-7` as registers, and write a different number each time.

use crate::journal::JournalEvent;
use coordination::control_log::{Client, Command, CommandReply, CommandRequest, ControlLog};
use domain::entropy::mix64;
use std::collections::{BTreeMap, BTreeSet};

/// Name prefix of the flags that clients write.
pub const KEY_PREFIX: &str = "key-";

/// Extends a hash chain with `bytes`.
pub fn hash_words(chain: u64, bytes: &[u8]) -> u64 {
    bytes.chunks(8).fold(chain, |chain, part| {
        let mut word = [0; 8];
        word[..part.len()].copy_from_slice(part);
        mix64(chain ^ u64::from_le_bytes(word))
    })
}

/// Returns the first 64 bits of a hexadecimal digest.
pub fn digest_prefix(hex: &str) -> Option<u64> {
    u64::from_str_radix(hex.get(..16).unwrap_or(hex), 16).ok()
}

/// The owner of a workload, and the epoch of that ownership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Assignment {
    pub owner: Option<u64>,
    pub epoch: u64,
}

/// The control log state committed so far.
#[derive(Debug, Default)]
pub struct CommittedState {
    /// The hash chain value after each entry, starting at index 1.
    chains: Vec<u64>,
    /// By workload.
    pub owners: BTreeMap<u32, Assignment>,
    /// Applied writes, and the last value of each key.
    writes: BTreeSet<(Client, u64)>,
    values: BTreeMap<u32, u64>,
    /// Epoch and node of the last effect, by workload.
    pub acted: BTreeMap<u32, (u64, usize)>,
    /// Requests that were assigned an epoch.
    epochs: BTreeSet<(Client, u64)>,
}

impl CommittedState {
    /// Records an applied entry. Returns `true` if no node has applied it before.
    pub fn is_first(&mut self, index: u64, chain: u64) -> bool {
        let is_first = index > self.last();
        if is_first {
            self.chains.push(chain);
        }
        is_first
    }

    /// Returns the highest index that any node has applied.
    pub const fn last(&self) -> u64 {
        self.chains.len() as u64
    }

    /// Returns the hash chain value at `index`, or 0 if no node has applied that entry.
    pub fn chain_at(&self, index: u64) -> u64 {
        let at = index.checked_sub(1).and_then(|i| self.chains.get(i as usize));
        at.copied().unwrap_or_default()
    }

    /// Returns the journal events for a request that is applied for the first time.
    ///
    /// `log` is the state after the request, and `index_of` maps a node ID to its index in the
    /// plan.
    pub fn record_applied(
        &mut self,
        index: u64,
        request: &CommandRequest,
        reply: &CommandReply,
        log: &ControlLog,
        index_of: impl Fn(u64) -> Option<usize>,
    ) -> Vec<JournalEvent> {
        let mut events = Vec::new();
        if reply.rejection().is_none()
            && let Some(write) = self.record_write(index, request, log)
        {
            events.push(write);
        }
        // Only the commands that wake the log's watchers can change epochs or owners.
        if !request.command.is_watched() {
            return events;
        }

        if let CommandReply::Epoch(epoch) = reply
            && self.epochs.insert((request.client, request.sequence))
        {
            events.push(JournalEvent::Epoch { epoch: *epoch });
        }

        if let Command::AssignWorkload { workload, .. } = &request.command
            && let Some(known) = log.workloads().all().get(workload)
        {
            let epoch = known.epoch;
            let assignment = Assignment { owner: known.owner, epoch };
            if self.owners.insert(*workload, assignment) != Some(assignment) {
                let owner = known.owner.and_then(index_of);
                events.push(JournalEvent::Assigned { workload: *workload, owner, epoch });
            }
        }
        events
    }

    /// Returns the event for an accepted request if it writes one of the clients' keys.
    fn record_write(
        &mut self,
        index: u64,
        request: &CommandRequest,
        log: &ControlLog,
    ) -> Option<JournalEvent> {
        let Command::SetFlag { name, value } = &request.command else { return None };
        let key = name.strip_prefix(KEY_PREFIX)?.parse().ok()?;
        let number = value.as_ref().and_then(|text| text.parse().ok());

        // A retry of an applied request is not a new write, unless it has changed the value again.
        let is_new = self.writes.insert((request.client, request.sequence));
        let is_stored = log.settings().flags().get(name) == value.as_ref();
        let has_changed_value = is_stored && self.values.get(&key).copied() != number;
        if !is_new && !has_changed_value {
            return None;
        }

        let value = number.unwrap_or_default();
        self.values.insert(key, value);
        Some(JournalEvent::Set { index, key, value })
    }
}
