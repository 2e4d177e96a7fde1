//! Separate windows for events that are far apart in time.
//!
//! Windows belong to entities, but their events come from many clocks: live logs, backfills, hosts
//! in the wrong time zone. An entity therefore has up to [`TIMELINES`] entries in a table, newest
//! first, and an event uses the first entry that it is not too old for. A backfill is analyzed in
//! its own windows, and a time in the future cannot freeze the windows of the present.
//!
//! The first timeline has the entity's own key, so ordered logs use one entry each.

use crate::table::StateTable;
use domain::entropy::mix64;
use domain::{Event, Timestamp};

/// Timelines per entity: the present, a backfill, and two wrong clocks.
pub const TIMELINES: usize = 4;

/// Seconds by which an event may precede a window and still count in it. This covers ordinary
/// clock skew and shipping delay, and is half of the ten minutes that most rules count over.
pub const WINDOW_SKEW: f64 = 300.0;

/// The allowed skew for roles and other profiles, which are learned over half days.
pub const PROFILE_SKEW: f64 = 86_400.0;

/// Seconds of a forward jump that may be a wrong date: longer than a long weekend.
pub const MAX_JUMP: f64 = 4.0 * 86_400.0;

/// Returns the key of an entity's entry on a timeline.
fn key_on(timeline: usize, key: u64) -> u64 {
    if timeline == 0 { key } else { mix64(key ^ mix64(timeline as u64)) }
}

/// Assigns events to the timelines of one table.
pub struct Timelines<V> {
    /// Returns the time of an entry's windows, if it has any yet.
    pub time: fn(&V) -> Option<Timestamp>,
    /// Seconds by which an event may precede that time.
    pub skew: f64,
}

impl<V: Default + Clone> Timelines<V> {
    /// Returns the first timeline that `event` is not too old for, with the time of its entry.
    #[inline]
    fn find(
        &self,
        table: &StateTable<V>,
        key: u64,
        event: &Event,
    ) -> Option<(usize, Option<Timestamp>)> {
        // Sensors log a long connection when it ends, with the time of its start.
        let fits = |time: Timestamp| time.since(event.end_time()) <= self.skew;
        (0..TIMELINES)
            .map(|timeline| (timeline, table.peek(key_on(timeline, key)).and_then(self.time)))
            .find(|(_, time)| time.is_none_or(fits))
    }

    /// Returns the entry of `key` that describes the time of `event`, without changing it.
    #[inline]
    pub fn get<'t>(&self, table: &'t mut StateTable<V>, key: u64, event: &Event) -> Option<&'t V> {
        let (timeline, _) = self.find(table, key, event)?;
        table.get(key_on(timeline, key)).map(|entry| &*entry)
    }

    /// Returns the entry of `key` that `event` counts in; see [`StateTable::touch_by`].
    #[inline]
    pub fn touch<'t>(
        &self,
        table: &'t mut StateTable<V>,
        key: u64,
        owner: u64,
        event: &Event,
    ) -> &'t mut V {
        // Nearly all events continue the first timeline. The bounds are constant whole seconds, so
        // comparing microseconds saves a division.
        let allowed = (-self.skew * 1e6) as i64..=(MAX_JUMP * 1e6) as i64;
        let follows =
            |time: Timestamp| allowed.contains(&event.time.micros().saturating_sub(time.micros()));
        if let Some((slot, entry)) = table.locate(key)
            && (self.time)(entry).is_none_or(follows)
        {
            return table.touch_at(slot, owner);
        }

        let key = self.select(table, key, owner, event);
        table.touch_by(key, owner)
    }

    /// Returns the key of the entry that `event` counts in, and prepares that entry.
    pub fn select(&self, table: &mut StateTable<V>, key: u64, owner: u64, event: &Event) -> u64 {
        let Some((timeline, time)) = self.find(table, key, event) else {
            // The event is too old for every timeline, so it takes over the oldest.
            let oldest = key_on(TIMELINES - 1, key);
            table.reset(oldest, owner);
            return oldest;
        };

        if time.is_some_and(|time| event.time.since(time) > MAX_JUMP) {
            // The jump will expire this entry's windows, but its date may be wrong. Shift the
            // timelines down by one, so that correctly dated events continue with a copy.
            for from in (timeline..TIMELINES - 1).rev() {
                if let Some(entry) = table.peek(key_on(from, key)).cloned() {
                    *table.touch_by(key_on(from + 1, key), owner) = entry;
                }
            }
        }
        key_on(timeline, key)
    }
}

#[cfg(test)]
mod tests;
