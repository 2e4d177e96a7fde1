//! Checkpointing and restoring cross-shard state.
//!
//! A site can return to a node that analyzed it before or while it was cut off, so a restored entry
//! may meet local state. Distinct-count sketches are merged by union, and of two
//! profiles the one with more observations wins. Nothing is counted twice.

use super::floods::{FloodMeter, WatchedNetwork};
use super::{
    Attempts, CrossShardState, DestinationState, FailureReports, LogonHistory, LogonSource,
};
use crate::account::{AccountState, SiteNovelty};
use crate::population::{HostProfile, Prevalence, SiteHosts};
use crate::source_state::TEN_MINUTES;
use crate::state::{Checkpointed, Error, StateEntry, StateKind, append_changed, decode_entry};
use crate::table::StateTable;
use std::cmp::max_by_key;

impl CrossShardState {
    /// Returns the entries that changed since the last call. Entities are divided into groups, and
    /// an entry's `owner` has a bit for each group that changed it. Call this at a batch boundary.
    /// The first call enables change tracking and returns nothing.
    pub fn take_changed(&mut self) -> Vec<StateEntry> {
        let mut entries = Vec::new();
        append_changed(&mut self.destinations, &mut entries);
        append_changed(&mut self.accounts, &mut entries);
        append_changed(&mut self.habits, &mut entries);
        append_changed(&mut self.logon_sources, &mut entries);
        append_changed(&mut self.failure_reports, &mut entries);
        append_changed(&mut self.attempts, &mut entries);
        append_changed(&mut self.logon_histories, &mut entries);
        append_changed(&mut self.principals, &mut entries);
        append_changed(&mut self.principal_windows, &mut entries);
        append_changed(&mut self.workload_keys, &mut entries);
        append_changed(&mut self.web_scripts, &mut entries);
        append_changed(&mut self.web_clients, &mut entries);
        append_changed(&mut self.novelty, &mut entries);
        append_changed(&mut self.sites, &mut entries);
        append_changed(&mut self.prevalences, &mut entries);
        append_changed(&mut self.host_profiles, &mut entries);
        append_changed(&mut self.flood_meters, &mut entries);
        append_changed(&mut self.watched_networks, &mut entries);
        append_changed(&mut self.entity_values, &mut entries);
        append_changed(&mut self.site_values, &mut entries);
        entries
    }

    /// Merges an entry into the local state. An invalid entry changes nothing.
    pub fn restore(&mut self, entry: &StateEntry) -> Result<(), Error> {
        let key = entry.key;
        self.select_site(entry.site);

        match entry.kind()? {
            StateKind::Destination => {
                merge(&mut self.destinations, entry, DestinationState::merged)?
            }
            StateKind::Account => keep_furthest(&mut self.accounts, entry, AccountState::progress)?,
            StateKind::Habits => keep_furthest(&mut self.habits, entry, |habits| habits.seen)?,
            // This state belongs to one entity, which only one node analyzes at a time.
            StateKind::LogonSource => *self.logon_sources.touch(key) = decode_entry(entry)?,
            StateKind::FailureReports => *self.failure_reports.touch(key) = decode_entry(entry)?,
            StateKind::Attempts => *self.attempts.touch(key) = decode_entry(entry)?,
            StateKind::FloodMeter => *self.flood_meters.touch(key) = decode_entry(entry)?,
            StateKind::WatchedNetwork => *self.watched_networks.touch(key) = decode_entry(entry)?,
            StateKind::LogonHistory => *self.logon_histories.touch(key) = decode_entry(entry)?,
            StateKind::WorkloadKey => *self.workload_keys.touch(key) = decode_entry(entry)?,
            StateKind::WebScript => *self.web_scripts.touch(key) = decode_entry(entry)?,
            StateKind::WebClient => *self.web_clients.touch(key) = decode_entry(entry)?,
            StateKind::PrincipalWindows => {
                *self.principal_windows.touch(key) = decode_entry(entry)?
            }
            StateKind::PrincipalProfile => {
                keep_furthest(&mut self.principals, entry, |profile| profile.calls)?
            }
            StateKind::Novelty => keep_furthest(&mut self.novelty, entry, SiteNovelty::progress)?,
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

/// Replaces the local state of the entry's key, unless it has made more `progress` than the entry.
fn keep_furthest<S: Checkpointed + Default, P: PartialOrd>(
    table: &mut StateTable<S>,
    entry: &StateEntry,
    progress: fn(&S) -> P,
) -> Result<(), Error> {
    let remote = decode_entry(entry)?;
    let local = table.touch(entry.key);
    if progress(&remote) >= progress(local) {
        *local = remote;
    }
    Ok(())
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

impl Checkpointed for DestinationState {
    const KIND: StateKind = StateKind::Destination;
}

impl Checkpointed for LogonSource {
    const KIND: StateKind = StateKind::LogonSource;
}

impl Checkpointed for Attempts {
    const KIND: StateKind = StateKind::Attempts;
}

impl Checkpointed for LogonHistory {
    const KIND: StateKind = StateKind::LogonHistory;
}

impl Checkpointed for FloodMeter {
    const KIND: StateKind = StateKind::FloodMeter;
}

impl Checkpointed for WatchedNetwork {
    const KIND: StateKind = StateKind::WatchedNetwork;
}

impl Checkpointed for FailureReports {
    const KIND: StateKind = StateKind::FailureReports;
}
