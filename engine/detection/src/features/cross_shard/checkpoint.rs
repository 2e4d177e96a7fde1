//! Checkpointing and restoring cross-shard state.
//!
//! A site can return to a node that analyzed it before or while it was cut off, so a restored entry
//! may meet local state. Distinct-count sketches are merged by union, and of two
//! profiles the one with more observations wins. Nothing is counted twice.

use super::principals::PrincipalProfile;
use super::{CrossShardState, DestinationState};
use crate::features::account::{AccountState, SiteNovelty};
use crate::features::habits::Habits;
use crate::features::population::{HostProfile, Prevalence, SiteHosts};
use crate::features::source_state::TEN_MINUTES;
use crate::features::state::{
    Checkpointed, Error, StateEntry, StateKind, decode_entry, encode_entry,
};
use crate::features::table::StateTable;
use std::cmp::max_by_key;

impl CrossShardState {
    /// Returns the entries that changed since the last call, each with the groups of the entities
    /// that changed it. Call this at a batch boundary. The first call enables change tracking and
    /// returns nothing.
    pub fn take_changed(&mut self) -> Vec<StateEntry> {
        let mut all = Vec::new();
        self.destinations.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.accounts.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.habits.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.logon_sources.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.failure_reports.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.attempts.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.logon_histories.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.principals.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.principal_windows.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.novelty.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.sites.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.prevalences.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.host_profiles.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.flood_meters.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.watched_networks.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.entity_values.take_changed(|id, s| all.push(encode_entry(id, s)));
        self.site_values.take_changed(|id, s| all.push(encode_entry(id, s)));
        all
    }

    /// Merges an entry into the local state. An invalid entry changes nothing.
    pub fn restore(&mut self, entry: &StateEntry) -> Result<(), Error> {
        let key = entry.key;
        self.select_site(entry.site);
        match entry.kind()? {
            StateKind::Destination => {
                merge(&mut self.destinations, entry, DestinationState::merged)?
            }
            StateKind::Account => {
                let remote: AccountState = decode_entry(entry)?;
                let local = self.accounts.touch(key);
                if remote.progress() >= local.progress() {
                    *local = remote;
                }
            }
            StateKind::Habits => {
                let remote: Habits = decode_entry(entry)?;
                let local = self.habits.touch(key);
                if remote.seen >= local.seen {
                    *local = remote;
                }
            }
            // This state belongs to one entity, which only one node analyzes at a time.
            StateKind::LogonSource => *self.logon_sources.touch(key) = decode_entry(entry)?,
            StateKind::FailureReports => *self.failure_reports.touch(key) = decode_entry(entry)?,
            StateKind::Attempts => *self.attempts.touch(key) = decode_entry(entry)?,
            StateKind::FloodMeter => *self.flood_meters.touch(key) = decode_entry(entry)?,
            StateKind::WatchedNetwork => *self.watched_networks.touch(key) = decode_entry(entry)?,
            StateKind::LogonHistory => *self.logon_histories.touch(key) = decode_entry(entry)?,
            StateKind::PrincipalWindows => {
                *self.principal_windows.touch(key) = decode_entry(entry)?
            }
            StateKind::PrincipalProfile => {
                let remote: PrincipalProfile = decode_entry(entry)?;
                let local = self.principals.touch(key);
                if remote.calls >= local.calls {
                    *local = remote;
                }
            }
            StateKind::Novelty => {
                let remote: SiteNovelty = decode_entry(entry)?;
                let local = self.novelty.touch(key);
                if remote.progress() >= local.progress() {
                    *local = remote;
                }
            }
            StateKind::EntityValues => merge(&mut self.entity_values, entry, |local, remote| {
                max_by_key(local, remote, |entity| entity.values.insertions).clone()
            })?,
            StateKind::SiteValues => merge(&mut self.site_values, entry, |local, remote| {
                max_by_key(local, remote, |page| page.insertions).clone()
            })?,
            StateKind::Site => merge(&mut self.sites, entry, SiteHosts::merged)?,
            StateKind::Prevalence => merge(&mut self.prevalences, entry, Prevalence::merged)?,
            StateKind::HostProfile => merge(&mut self.host_profiles, entry, HostProfile::merged)?,
            kind => return Err(Error::WrongTable(kind)),
        }
        Ok(())
    }
}

/// Replaces the local state of the entry's key with `merged(local, remote)`.
fn merge<S: Checkpointed + Default>(
    table: &mut StateTable<S>,
    entry: &StateEntry,
    merged: fn(&S, &S) -> S,
) -> Result<(), Error> {
    let remote = decode_entry(entry)?;
    let local = table.touch(entry.key);
    *local = merged(local, &remote);
    Ok(())
}

impl DestinationState {
    fn merged(&self, other: &Self) -> Self {
        Self {
            sources: self.sources.merged(other.sources, TEN_MINUTES),
            failed: self.failed.merged(other.failed, TEN_MINUTES),
            failed_logons: self.failed_logons.merged(other.failed_logons, TEN_MINUTES),
        }
    }
}
