//! The state of the principals that make API calls: the operations, regions, networks and clients
//! that each has used, and its recent activity.

use super::CrossShardState;
use crate::rows::api_calls::{client_name, operation_hash};
use crate::sketch::{DistinctSketch, RotatingWindow};
use crate::source_state::TEN_MINUTES;
use crate::state::{Checkpointed, StateKind, principal_key};
use crate::timelines::{Timelines, WINDOW_SKEW};
use crate::window_fields::{WindowField, WindowValues};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::ApiCall;
use domain::{Event, Host, Timestamp};
use serde::{Deserialize, Serialize};
use std::net::IpAddr;

/// Principals per node. A typical profile has 500 bytes and a full one 3,600, or 120 MB in all.
pub(super) const MAX_PRINCIPALS: usize = 32_768;

/// Nothing is new to a principal until it has been known this long, and has made this many calls.
const WARM_UP_SECONDS: f64 = 86_400.0;
const WARM_UP_CALLS: u64 = 20;

/// A value stays new this long, so that rules see the novelties of one session together.
const NEW_MINUTES: u32 = 60;

/// A full list whose values were all used within this time is too small for its principal.
const RECENT_MINUTES: u32 = 7 * 24 * 60;

/// The field of each kind of value, and how many of them a principal remembers.
const KINDS: [(WindowField, usize); 4] = [
    (WindowField::ApiNewOperation, 192),
    (WindowField::ApiNewRegion, 24),
    (WindowField::ApiNewNetwork, 48),
    (WindowField::ApiNewUserAgent, 32),
];

const WINDOWS: Timelines<PrincipalWindows> =
    Timelines { time: |windows| windows.calls.started_at(), skew: WINDOW_SKEW };

/// A value that a principal has used. Times are minutes since the epoch.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct UsedValue {
    key: u32,
    /// The first use, or `i32::MIN` if the value was never new.
    new_at: i32,
    last: i32,
}

/// Records the use of a value, and returns whether it is new. A full list forgets the value that
/// was unused for longest.
fn record_use(values: &mut Vec<UsedValue>, limit: usize, used: UsedValue) -> bool {
    let mut value = used;
    if let Some(known) = values.iter_mut().find(|known| known.key == used.key) {
        known.last = known.last.max(used.last);
        value = *known;
    } else if values.len() < limit {
        values.reserve_exact(1);
        values.push(value);
    } else if let Some(oldest) = values.iter_mut().min_by_key(|known| known.last) {
        // An inventory tool cycles through more values than fit. If even the oldest is recent, this
        // value may just have been evicted, so it does not count as new.
        if oldest.last.abs_diff(used.last) < RECENT_MINUTES {
            value.new_at = i32::MIN;
        }
        *oldest = value;
    }

    value.new_at.abs_diff(used.last) < NEW_MINUTES
}

/// The history of one principal.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct PrincipalProfile {
    first_call: Timestamp,
    /// On merge, the replica with more calls wins.
    pub(super) calls: u64,
    /// In the order of [`KINDS`].
    values: [Vec<UsedValue>; KINDS.len()],
}

impl PrincipalProfile {
    /// Records the values of a call, hashed in the order of `KINDS`, and sets whether each is new.
    fn observe(&mut self, time: Timestamp, hashes: [Option<u64>; 4], window: &mut WindowValues) {
        self.first_call = if self.calls == 0 { time } else { self.first_call.min(time) };
        self.calls = self.calls.saturating_add(1);
        let age = time.since(self.first_call);
        window.set(WindowField::ApiAge, age as f32);

        let last = (time.secs() / 60).clamp(0, i32::MAX.into()) as i32;
        let is_warm = age >= WARM_UP_SECONDS && self.calls > WARM_UP_CALLS;
        let new_at = if is_warm { last } else { i32::MIN };
        for ((values, (field, limit)), hash) in self.values.iter_mut().zip(KINDS).zip(hashes) {
            let Some(hash) = hash else { continue };
            let is_new = record_use(values, limit, UsedValue { key: hash as u32, new_at, last });
            window.set(field, f32::from(u8::from(is_new)));
        }
    }
}

impl Checkpointed for PrincipalProfile {
    const KIND: StateKind = StateKind::PrincipalProfile;

    fn is_valid(&self) -> bool {
        self.values.iter().zip(KINDS).all(|(values, (_, limit))| values.len() <= limit)
    }
}

/// The recent calls of one principal.
#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub(super) struct PrincipalWindows {
    calls: RotatingWindow<u32>,
    denied: RotatingWindow<u32>,
    /// Operations, new operations, denied operations, services and regions.
    distinct: [RotatingWindow<DistinctSketch<2>>; 5],
}

impl PrincipalWindows {
    fn observe(&mut self, time: Timestamp, call: &ApiCall<'_>, window: &mut WindowValues) {
        self.calls.advance(time, TEN_MINUTES);
        self.calls.add(1);
        window.set(WindowField::ApiCalls10m, self.calls.total());

        self.denied.advance(time, TEN_MINUTES);
        self.denied.add(call.is_denied().into());
        window.set(WindowField::ApiDenied10m, self.denied.total());

        let operation = operation_hash(call);
        let is_new = window.get(WindowField::ApiNewOperation) > 0.0;
        let items = [
            (WindowField::ApiOperations10m, Some(operation)),
            (WindowField::ApiNewOperations10m, is_new.then_some(operation)),
            (WindowField::ApiDeniedOperations10m, call.is_denied().then_some(operation)),
            (WindowField::ApiServices10m, call.service.map(text_hash)),
            (WindowField::ApiRegions10m, call.region.map(text_hash)),
        ];
        for (sketch, (field, item)) in self.distinct.iter_mut().zip(items) {
            match item {
                Some(hash) => sketch.record(time, TEN_MINUTES, hash),
                None => sketch.advance(time, TEN_MINUTES),
            }
            // Adding 0 turns the -0 of an empty sketch into 0.
            window.set(field, sketch.estimate().round() + 0.0);
        }
    }
}

impl Checkpointed for PrincipalWindows {
    const KIND: StateKind = StateKind::PrincipalWindows;
}

fn text_hash(text: &str) -> u64 {
    hash_bytes(text.as_bytes())
}

/// Returns a hash of the source's /16 or, in IPv6, /32, which is wide enough to outlast a dynamic
/// address.
pub(super) fn network_hash(event: &Event) -> Option<u64> {
    match event.src.as_ref()?.host {
        Host::Ip(IpAddr::V4(address)) => Some(mix64(u64::from(address.to_bits() >> 16))),
        // Bit 32 keeps these prefixes apart from those of IPv4.
        Host::Ip(IpAddr::V6(address)) => Some(mix64((address.to_bits() >> 96) as u64 | 1 << 32)),
        // A name stands for one of the platform's own services, which calls on a principal's behalf
        // and has no network.
        Host::Name(_) => None,
    }
}

impl CrossShardState {
    /// Records an API call and sets the `api.*` fields. An anonymous call counts for its source.
    pub(super) fn update_principal(
        &mut self,
        event: &Event,
        call: &ApiCall<'_>,
        owner: u64,
        window: &mut WindowValues,
    ) {
        // One name on two platforms has two histories, which begin at different times.
        let key = principal_key(event.actor().id(), &event.origin.product);
        let client = call.user_agent.map(|agent| text_hash(&client_name(agent)));
        let hashes =
            [Some(operation_hash(call)), call.region.map(text_hash), network_hash(event), client];
        self.principals.touch_by(key, owner).observe(event.time, hashes, window);

        let windows = WINDOWS.touch(&mut self.principal_windows, key, owner, event);
        windows.observe(event.time, call, window);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::{decode_entry, encode_entry};

    const DAY: i64 = 24 * 60;

    /// Returns whether `value` is a new operation at `minute`.
    fn is_new(profile: &mut PrincipalProfile, minute: i64, value: u64) -> bool {
        let mut window = WindowValues::default();
        profile.observe(Timestamp::from_micros(minute * 60_000_000), [Some(value); 4], &mut window);
        window.get(WindowField::ApiNewOperation) > 0.0
    }

    #[test]
    fn value_is_new_for_an_hour_after_warm_up() {
        let mut profile = PrincipalProfile::default();
        assert!(!(0..30).any(|n| is_new(&mut profile, n, n as u64)));
        let uses = [(DAY, 1), (DAY, 99), (DAY + 59, 99), (DAY + 60, 99)];
        let seen = uses.map(|(minute, value)| is_new(&mut profile, minute, value));
        assert_eq!(seen, [false, true, true, false]);
    }

    #[test]
    fn overflowing_profile_has_no_new_values_and_fits_a_checkpoint() {
        let mut profile = PrincipalProfile::default();
        for day in 0..3 {
            assert!(!(0..500).any(|n| is_new(&mut profile, day * DAY, n)), "day {day}");
        }
        let entry = encode_entry(Default::default(), &profile);
        let mut restored: PrincipalProfile = decode_entry(&entry).unwrap();
        assert!(is_new(&mut restored, 20 * DAY, 999));
    }
}
