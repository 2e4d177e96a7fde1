//! Checkpointing and restoring a shard's state.
//!
//! A hot entity's windows include its compact state. The compact table keeps a copy of that, which
//! survives the entity's eviction from the hot table.

use super::Featurizer;
use crate::source_state::SourceState;
use crate::state::{Error, StateEntry, StateKind, append_changed, decode_entry, encode_entry};
use crate::table::{EntryId, Table as _};

impl Featurizer {
    /// Returns the entries that changed since the last call, each owned by its entity. Call this at
    /// a batch boundary. The first call enables change tracking and returns nothing.
    pub fn take_changed(&mut self) -> Vec<StateEntry> {
        let mut entries = Vec::new();
        append_changed(&mut self.hot, &mut entries);

        // The compact state must take the place of each full state that is deleted.
        for evicted in entries.iter().filter(|entry| entry.is_tombstone()) {
            self.compact.set_site(evicted.site);
            self.compact.mark(evicted.key, 0);
        }

        // An entity that became hot again is emitted from the hot table.
        let hot = &self.hot;
        self.compact.take_changed(|id, state| {
            if !hot.contains_at(id.site, id.key) {
                entries.push(encode_entry(EntryId { owner: id.key, ..id }, state));
            }
        });

        let evicted = self.compact.take_evicted().into_iter();
        entries.extend(evicted.map(|id| StateEntry::tombstone(StateKind::Compact, id)));

        append_changed(&mut self.pairs, &mut entries);
        append_changed(&mut self.ports_on_host, &mut entries);
        append_changed(&mut self.subdomains, &mut entries);
        append_changed(&mut self.agents, &mut entries);
        append_changed(&mut self.repeats, &mut entries);
        entries
    }

    /// Restores an entry, replacing any local state for its key. Pass entries oldest first, so that
    /// the oldest are evicted on overflow. An invalid entry changes nothing.
    pub fn restore(&mut self, entry: &StateEntry) -> Result<(), Error> {
        let key = entry.key;
        self.select_site(entry.site);

        match entry.kind()? {
            StateKind::Source => {
                let source: SourceState = decode_entry(entry)?;
                *self.compact.touch(key) = source.compact;
                *self.hot.touch(key) = source;
            }
            // The entity was evicted on the sending node, so drop its windows here too.
            StateKind::Compact => {
                let compact = decode_entry(entry)?;
                *self.compact.touch(key) = compact;
                if let Some(source) = self.hot.get(key) {
                    *source = SourceState { compact, ..Default::default() };
                }
            }
            StateKind::Pair => *self.pairs.touch(key) = decode_entry(entry)?,
            StateKind::PortsOnHost => *self.ports_on_host.touch(key) = decode_entry(entry)?,
            StateKind::Subdomains => *self.subdomains.touch(key) = decode_entry(entry)?,
            StateKind::Agents => *self.agents.touch(key) = decode_entry(entry)?,
            StateKind::Repeats => *self.repeats.touch(key) = decode_entry(entry)?,
            kind => return Err(Error::WrongTable(kind)),
        }
        Ok(())
    }
}
