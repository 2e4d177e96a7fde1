//! Checkpointing and restoring a shard's state.

use super::Featurizer;
use crate::features::source_state::Source;
use crate::features::state::{Error, Kind, Piece, piece, state};

impl Featurizer {
    /// Returns the entries that changed since the last call, each owned by its entity. Call this at
    /// a batch boundary. The first call enables change tracking and returns nothing.
    pub fn take_changed(&mut self) -> Vec<Piece> {
        let mut all = Vec::new();
        self.hot.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        // An entity that became hot again is emitted from the hot table.
        let hot = &self.hot;
        self.compact.take_changed(|key, owner, s| {
            if !hot.holds(key) {
                all.push(piece(key, owner, s));
            }
        });
        self.pairs.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.ports_on_host.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.subdomains.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.agents.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.repeats.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        all
    }

    /// Restores an entry, replacing any local state for its key. Pass entries oldest first, so that
    /// the oldest are evicted on overflow.
    ///
    /// # Errors
    /// Fails without changing anything if the entry is invalid.
    pub fn restore(&mut self, piece: &Piece) -> Result<(), Error> {
        let key = piece.key;
        match piece.kind()? {
            Kind::Source => {
                let source: Source = state(piece)?;
                *self.compact.touch(key) = source.compact;
                *self.hot.touch(key) = source;
            }
            // The entity was evicted on the sending node, so drop its windows here too.
            Kind::Compact => {
                let compact = state(piece)?;
                *self.compact.touch(key) = compact;
                if let Some(source) = self.hot.get(key) {
                    *source = Source { compact, ..Default::default() };
                }
            }
            Kind::Pair => *self.pairs.touch(key) = state(piece)?,
            Kind::PortsOnHost => *self.ports_on_host.touch(key) = state(piece)?,
            Kind::Subdomains => *self.subdomains.touch(key) = state(piece)?,
            Kind::Agents => *self.agents.touch(key) = state(piece)?,
            Kind::Repeats => *self.repeats.touch(key) = state(piece)?,
            kind => return Err(Error::Place(kind)),
        }
        Ok(())
    }
}
