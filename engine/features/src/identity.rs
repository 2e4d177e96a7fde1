//! The state of the identity site, which sees the logons of all sites.
//!
//! It produces no verdicts. It returns the window values of accounts and public addresses that
//! appear at several sites, and the logon's own site scores the event with them. Each event thus
//! has one verdict, rules and models apply as usual, and a site that is cut off uses its local
//! values.
//!
//! The identity site is not a network of its own: the other sites send it copies of their logons.

use crate::cross_shard::{CrossShardState, HOST_FIELDS, REPORT_FIELDS, network_hash};
use crate::geo::is_location_field;
use crate::state::{Checkpointed, Error, StateEntry, StateKind, append_changed, decode_entry};
use crate::table::{Hour, StateTable, Table as _, TableLosses};
use crate::window_fields::{WindowField, WindowValues};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::{Body, Event, SiteId, SourceId};
use parsers::{RECORD_ID_FIELDS, RecentRecords};
use serde::{Deserialize, Serialize};

/// Accounts and logon sources whose sites are known: as many as have windows.
const MAX_PRESENCES: usize = 2 * 65_536;

/// Logons whose results are retained for retries: those of sixteen full requests.
const MAX_RETAINED_RESULTS: usize = 65_536;

/// Logs whose position is known. A forgotten log's retry counts twice in the windows.
const MAX_LOGS: usize = 65_536;

/// Logs are tracked under this many IDs, which bounds the state that exists per ID.
const SOURCE_IDS: u64 = 4_096;

/// The counts of a logon's source and, below, of its account. The global count normally includes
/// the local one, but the identity site may have missed logons, so the higher one is used.
const SOURCE_COUNTS: [WindowField; 12] = [
    WindowField::AuthFailuresPair1d,
    WindowField::AuthEarlyLogonsSrc1d,
    WindowField::AuthFailuresSrc1d,
    WindowField::AuthFailedUsersSrc1d,
    WindowField::AuthRecoveredRatioSrc1d,
    WindowField::AuthFailuresBeforeLogon,
    WindowField::AuthFailedUsersBeforeLogon,
    WindowField::AuthFailuresSrc10m,
    WindowField::AuthFailuresSrc1h,
    WindowField::AuthUsersSrc10m,
    WindowField::AuthSuccessRatioSrc10m,
    WindowField::AuthSuccessesAfterFailures,
];
const ACCOUNT_COUNTS: [WindowField; 7] = [
    WindowField::AuthRealAccount,
    WindowField::AuthFailuresUser10m,
    WindowField::AuthFailuresUser1d,
    WindowField::AuthFailedSourcesUser1d,
    WindowField::AuthFailedSourcesBeforeLogon,
    WindowField::AuthHostsUser1h,
    WindowField::AuthTravelSpeed,
];

/// Comparisons with an account's history. One site knows only a part of it, so the global value
/// replaces the local one.
const ACCOUNT_PROFILE: [WindowField; 6] = [
    WindowField::AuthNewCountryForUser,
    WindowField::AuthNewHostForUser,
    WindowField::AuthNewSourceForUser,
    WindowField::AuthHourRarity,
    WindowField::AuthAccountRisk,
    WindowField::AuthHabits,
];

/// Returns the fields of a logon that the identity site needs, or `None` for other events. The raw
/// record and all untyped fields but its ID, location and reporter stay at their site.
pub fn logon_copy(event: &Event) -> Option<Event> {
    let Body::Authentication(_) = event.body else { return None };
    let is_needed = |name: &str| {
        is_location_field(name)
            || HOST_FIELDS.contains(&name)
            || REPORT_FIELDS.contains(&name)
            || RECORD_ID_FIELDS.contains(&name)
    };

    Some(Event {
        src: event.src.clone(),
        dst: event.dst.clone(),
        user: event.user.clone(),
        position: event.position,
        extra: event.extra.iter().filter(|(name, _)| is_needed(name)).cloned().collect(),
        ..Event::new(event.time, event.origin.clone(), event.body.clone())
    })
}

/// A logon's window values across all sites, by field index.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct GlobalWindows(Vec<(u8, f32)>);

impl GlobalWindows {
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Combines these values with those that the logon's own site has computed.
    pub fn apply(&self, local: &mut WindowValues) {
        for &(index, value) in self.0.iter().filter(|(_, value)| value.is_finite()) {
            let Some(&field) = WindowField::ALL.get(usize::from(index)) else { continue };
            let is_profile = ACCOUNT_PROFILE.contains(&field);
            local.set(field, if is_profile { value } else { value.max(local.get(field)) });
        }
    }
}

/// The sites at which an account or a logon source has appeared.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
enum Presence {
    #[default]
    Nowhere,
    One(SiteId),
    Several,
}

impl Checkpointed for Presence {
    const KIND: StateKind = StateKind::Presence;
}

pub struct IdentityState {
    windows: CrossShardState,
    presences: StateTable<Presence>,
    /// The offset up to which each log's logons are recorded, by site.
    positions: StateTable<u64>,
    /// The results that were not empty, by log and offset, with which retries are answered.
    results: StateTable<GlobalWindows>,
    /// Recognizes a record that is delivered again at another position.
    recent: RecentRecords,
}

impl Default for IdentityState {
    fn default() -> Self {
        Self::within(domain::MemoryBudget::default())
    }
}

impl IdentityState {
    pub fn within(memory: domain::MemoryBudget) -> Self {
        let mut windows = CrossShardState::within(memory);
        windows.tracks_known_values = false;
        Self {
            windows,
            presences: StateTable::new(memory.scale(MAX_PRESENCES)),
            positions: StateTable::new(MAX_LOGS),
            results: StateTable::new(MAX_RETAINED_RESULTS),
            recent: RecentRecords::default(),
        }
    }
}

impl IdentityState {
    /// Records logons of `site`, each with the hash of its log. A result is empty unless the
    /// logon's account or source has appeared at another site. A retry changes nothing.
    pub fn observe(&mut self, site: SiteId, logons: &[(u64, Event)]) -> Vec<GlobalWindows> {
        let results =
            logons.iter().map(|(log, logon)| self.observe_one(site, *log, logon)).collect();

        // The positions advance only now, so that no logon of this request is taken for a retry.
        for (log, logon) in logons {
            let end = self.positions.touch(log ^ site.salt());
            *end = (*end).max(logon.position.offset.saturating_add(1));
        }
        results
    }

    fn observe_one(&mut self, site: SiteId, log: u64, logon: &Event) -> GlobalWindows {
        let stream = log ^ site.salt();
        let offset = logon.position.offset;
        let key = mix64(stream ^ mix64(offset));
        let is_retry = self.positions.peek(stream).is_some_and(|end| offset < *end);
        if is_retry {
            return self.results.get(key).cloned().unwrap_or_default();
        }
        if !self.recent.insert(logon) {
            return GlobalWindows::default();
        }

        let source = SourceId((log % SOURCE_IDS) as u32);
        let values = self.windows.observe_event(source, logon).window;

        self.presences.set_hour(Hour::of(logon.time));
        let mut fields = Vec::new();
        // Equal private addresses at two sites may be different hosts.
        let public = logon.src.as_ref().filter(|src| !src.host.is_internal());
        if public.is_some_and(|src| self.is_shared(mix64(network_hash(logon, src)), site)) {
            fields.extend(SOURCE_COUNTS);
        }
        if logon.user.as_ref().is_some_and(|user| self.is_shared(hash_bytes(user.as_bytes()), site))
        {
            fields.extend(ACCOUNT_COUNTS.into_iter().chain(ACCOUNT_PROFILE));
        }

        let result = GlobalWindows(
            fields.into_iter().map(|field| (field as u8, values.get(field))).collect(),
        );
        if !result.is_empty() {
            self.results.touch(key).clone_from(&result);
        }
        result
    }

    /// Records that `key` has appeared at `site`, and returns whether it has at another one, too.
    fn is_shared(&mut self, key: u64, site: SiteId) -> bool {
        let before = *self.presences.touch(key);
        let is_alone = before == Presence::Nowhere || before == Presence::One(site);
        let now = if is_alone { Presence::One(site) } else { Presence::Several };
        if now != before {
            // Unlike `touch`, this marks the entry for the next checkpoint. It has no owner.
            *self.presences.touch_by(key, 0) = now;
        }
        !is_alone
    }

    /// Resets the state under the selected keys.
    pub fn forget(&mut self, is_selected: &dyn Fn(u64) -> bool) {
        self.windows.forget(is_selected);
        self.presences.forget(is_selected);
    }

    /// Returns the counts of the state that the bounded tables have discarded since the last call.
    pub fn take_losses(&mut self) -> TableLosses {
        [self.windows.take_losses(), self.presences.take_losses()].into_iter().sum()
    }

    /// Returns the entries that changed since the last call, which belong to the default site. The
    /// first call enables change tracking.
    pub fn take_changed(&mut self) -> Vec<StateEntry> {
        let mut entries = self.windows.take_changed();
        append_changed(&mut self.presences, &mut entries);
        entries
    }

    /// Merges an entry of [`Self::take_changed`]. An invalid entry changes nothing.
    pub fn restore(&mut self, entry: &StateEntry) -> Result<(), Error> {
        if entry.kind()? != StateKind::Presence {
            return self.windows.restore(entry);
        }
        *self.presences.touch(entry.key) = decode_entry(entry)?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::event::{AuthOutcome, Authentication, Origin, Value};
    use domain::{Endpoint, Host, Timestamp};

    /// Returns the `n`th failed logon of one source, each for another account.
    fn failure(n: u64) -> Event {
        let (outcome, method) = (AuthOutcome::Failure, Some("password".into()));
        let auth = Authentication { outcome, method, ..Authentication::default() };
        let time = Timestamp::from_micros(1_700_000_000_000_000).plus_secs(n as f64 * 5.0);
        let mut event =
            Event::new(time, Origin::new("linux", "sshd"), Body::Authentication(auth.into()));
        event.src = Some(Endpoint { host: Host::parse("203.0.113.7"), port: None });
        (event.user, event.position.offset) = (Some(format!("user{n}").into()), n);
        event
    }

    fn failures(result: &GlobalWindows) -> f32 {
        let mut values = WindowValues::default();
        result.apply(&mut values);
        values.get(WindowField::AuthFailuresSrc10m)
    }

    #[test]
    fn source_is_counted_across_sites_once_it_appears_at_two() {
        let mut state = IdentityState::default();
        assert!((0..3).all(|n| state.observe(SiteId(65), &[(1, failure(n))])[0].is_empty()));
        for _retry in 0..2 {
            assert_eq!(failures(&state.observe(SiteId(66), &[(2, failure(3))])[0]), 4.0);
        }
        assert_eq!(failures(&state.observe(SiteId(65), &[(1, failure(4))])[0]), 5.0);
    }

    #[test]
    fn private_address_is_not_counted_across_sites() {
        let mut state = IdentityState::default();
        for n in 0..2 {
            let src = Some(Endpoint { host: Host::parse("10.0.0.5"), port: None });
            let logon = Event { src, ..failure(n) };
            assert!(state.observe(SiteId(65 + n as u16), &[(n, logon)])[0].is_empty());
        }
    }

    #[test]
    fn next_owner_continues_from_the_checkpoint() {
        let (mut first, mut second) = (IdentityState::default(), IdentityState::default());
        first.take_changed();
        first.observe(SiteId(65), &[(1, failure(0))]);
        first.take_changed().iter().for_each(|entry| second.restore(entry).unwrap());
        assert_eq!(failures(&second.observe(SiteId(66), &[(2, failure(1))])[0]), 2.0);
    }

    #[test]
    fn copy_omits_unneeded_fields() {
        let mut event = failure(0);
        let field = |name: &str| (name.into(), Value::Text("x".into()));
        event.extra = vec![field("message"), field("source.geo.location.lat")];
        assert_eq!(logon_copy(&event).unwrap().extra, [field("source.geo.location.lat")]);
    }
}
