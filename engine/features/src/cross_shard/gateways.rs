//! Tells a switch to or from a company's proxy or VPN from impossible travel.
//!
//! A *gateway* is an address from which many accounts log on. It may also be an office, or an
//! attacker with many passwords, so it explains only a move between places that the account knows.
//!
//! An account's *habits* include the *areas*, squares of about 300 km, from which it has logged on.

use super::CrossShardState;
use crate::geo::{self, GeoPoint};
use domain::Event;
use domain::entropy::mix64;

/// Arbitrary salt for the keys of gateways. They have no table of their own: an empty entry in
/// `logon_histories` marks a location as that of a gateway.
const GATEWAY: u64 = 0x6761_7465;

fn gateway_key(location: GeoPoint) -> u64 {
    mix64(location.hash64() ^ GATEWAY)
}

impl CrossShardState {
    /// Records that the source of a logon is a gateway.
    pub(super) fn add_gateway(&mut self, event: &Event, owner: u64) {
        if let Some(location) = geo::location(event) {
            self.logon_histories.touch_by(gateway_key(location), owner);
        }
    }

    /// Learns the place of a successful logon. If a gateway explains the move, it discards the
    /// account's previous location, so that no travel speed is computed. The two keys are those of
    /// the account's profile and habits, and `owner` is the event's checkpoint group.
    pub(super) fn explain_move(
        &mut self,
        event: &Event,
        account_key: u64,
        habits_key: u64,
        owner: u64,
    ) {
        let Some(here) = geo::location(event) else { return };
        let habits = self.habits.touch_by(habits_key, owner);
        habits.add_area(here.area(), event.time);

        let account = self.accounts.touch_by(account_key, owner);
        let Some(there) = account.location() else { return };

        let is_gateway = |place| self.logon_histories.contains(gateway_key(place));
        let is_unfamiliar = |place: GeoPoint| habits.is_unfamiliar(place.area(), event.time);
        if [here, there].into_iter().any(is_gateway)
            && ![here, there].into_iter().any(is_unfamiliar)
        {
            account.forget_location();
        }
    }
}
