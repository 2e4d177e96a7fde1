//! Checkpointing and restoring cross-shard state.
//!
//! Entities from several workloads update this state, and workloads can move to different nodes, so
//! a restored entry may meet local state. Distinct-count sketches are merged by union, and of two
//! profiles the one with more observations wins. Nothing is counted twice.

use super::{Destination, Surroundings};
use crate::features::account::{Account, Novelty};
use crate::features::company::{Following, Site, Standing};
use crate::features::habits::Habits;
use crate::features::source_state::TEN_MINUTES;
use crate::features::state::{Error, Kind, Piece, piece, state};

impl Surroundings {
    /// Returns the entries that changed since the last call, each with the groups of the entities
    /// that changed it. Call this at a batch boundary. The first call enables change tracking and
    /// returns nothing.
    pub fn take_changed(&mut self) -> Vec<Piece> {
        let mut all = Vec::new();
        self.destinations.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.accounts.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.habits.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.logon_sources.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.witnesses.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        let groups = std::mem::take(&mut self.novelty_groups);
        if groups != 0 {
            all.push(piece(0, groups, &self.novelty));
        }
        self.sites.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.followings.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        self.standings.take_changed(|key, owner, s| all.push(piece(key, owner, s)));
        all
    }

    /// Merges an entry into the local state.
    ///
    /// # Errors
    /// Fails without changing anything if the entry is invalid.
    pub fn restore(&mut self, piece: &Piece) -> Result<(), Error> {
        let key = piece.key;
        match piece.kind()? {
            Kind::Destination => {
                let there: Destination = state(piece)?;
                let here = self.destinations.touch(key);
                *here = here.joined(&there);
            }
            Kind::Account => {
                let there: Account = state(piece)?;
                let here = self.accounts.touch(key);
                if there.seen() >= here.seen() {
                    *here = there;
                }
            }
            Kind::Habits => {
                let there: Habits = state(piece)?;
                let here = self.habits.touch(key);
                if there.seen >= here.seen {
                    *here = there;
                }
            }
            // This state belongs to one entity, which only one node analyzes at a time.
            Kind::LogonSource => *self.logon_sources.touch(key) = state(piece)?,
            Kind::Witnesses => *self.witnesses.touch(key) = state(piece)?,
            Kind::Novelty => {
                let there: Novelty = state(piece)?;
                if there.seen() >= self.novelty.seen() {
                    self.novelty = there;
                }
            }
            Kind::Site => {
                let there: Site = state(piece)?;
                let here = self.sites.touch(key);
                *here = here.joined(&there);
            }
            Kind::Following => {
                let there: Following = state(piece)?;
                let here = self.followings.touch(key);
                *here = here.joined(&there);
            }
            Kind::Standing => {
                let there: Standing = state(piece)?;
                let here = self.standings.touch(key);
                *here = here.joined(&there);
            }
            kind => return Err(Error::Place(kind)),
        }
        Ok(())
    }
}

impl Destination {
    fn joined(&self, other: &Self) -> Self {
        Self {
            sources: self.sources.joined(other.sources, TEN_MINUTES),
            failed: self.failed.joined(other.failed, TEN_MINUTES),
            failed_logons: self.failed_logons.joined(other.failed_logons, TEN_MINUTES),
        }
    }
}
