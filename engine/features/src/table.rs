//! A bounded state table with 64-bit keys and CLOCK (second chance) eviction, in amortized O(1).
//!
//! Every entry belongs to the cohort whose event created it. While one cohort holds more than half
//! of a full table, only its entries are evicted, so a flood cannot flush the state of the others.
//!
//! An entry that no event has used for a long time is *idle*. Ordinary logs fill every table in the
//! end, so evicting an idle entry is no loss. One in use is spared while there are idle ones.
//!
//! Sites share a table and its capacity, but not its entries: a key refers to the current site.
//!
//! Keys are already hashes (of entities or pairs), so they are not hashed again. No iteration order
//! depends on the hasher.
//!
//! The `owner` of a change tells a checkpoint where the entry belongs. It is an entity's ID or, for
//! state that several entities change, a mask of their groups. `touch` returns the state of a key
//! in the current site, and inserts the default if there is none. `touch_by` also records the
//! change for the next checkpoint.
//!
//! A *cohort* is a kind of traffic, such as the flows from outside in one log. A site's *salt* is a
//! constant that is XORed into its keys.

use domain::{SiteId, Timestamp};
use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

/// The hours without use after which an entry is idle: twice the longest window of an entity, and
/// the pause that ends an activity.
const IDLE_HOURS: i16 = 12;

/// The same for what an entity usually does, which a weekend or a short leave must not end.
const HISTORY_IDLE_HOURS: i16 = 7 * 24;

/// An hour of event time. It wraps after seven years, so that it fits into the padding of a slot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Hour(i16);

impl Hour {
    #[inline]
    pub fn of(time: Timestamp) -> Self {
        Self((time.micros() / 3_600_000_000) as i16)
    }

    const fn since(self, earlier: Self) -> i16 {
        self.0.wrapping_sub(earlier.0)
    }
}

/// An identity hasher for 64-bit keys.
#[derive(Clone, Default)]
pub struct KeyHasher(u64);

impl Hasher for KeyHasher {
    fn finish(&self) -> u64 {
        self.0
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0 = domain::entity::hash_bytes(bytes);
    }

    fn write_u64(&mut self, key: u64) {
        self.0 = key;
    }
}

struct Slot<V> {
    key: u64,
    /// Whether the entry was used since the clock hand last passed it.
    used: bool,
    used_at: Hour,
    /// Whether the slot is in the changed list.
    changed: bool,
    /// Bitwise OR of the owners that changed the entry since the last checkpoint.
    owner: u64,
    cohort: u8,
    site: SiteId,
    value: V,
}

/// Identifies a changed entry, with the mask of its owners.
#[derive(Clone, Copy, Debug, Default)]
pub struct EntryId {
    pub site: SiteId,
    pub key: u64,
    pub owner: u64,
}

/// State that tables have discarded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TableLosses {
    /// Entries evicted from a full table before they were idle.
    pub evicted: u64,
    /// Entries cleared for an event that was older than all timelines of its entity.
    pub reset: u64,
    /// Recent values evicted from a full list of known values.
    pub evicted_values: u64,
}

impl std::iter::Sum for TableLosses {
    fn sum<I: Iterator<Item = Self>>(tables: I) -> Self {
        tables.fold(Self::default(), |sum, table| Self {
            evicted: sum.evicted + table.evicted,
            reset: sum.reset + table.reset,
            evicted_values: sum.evicted_values + table.evicted_values,
        })
    }
}

/// The part of a [`StateTable`] that does not depend on the type of its entries.
pub trait Table {
    /// Charges the entries that are created from now on to `cohort`.
    fn set_cohort(&mut self, cohort: u8);

    /// Selects the site that keys refer to from now on.
    fn set_site(&mut self, site: SiteId);

    /// Sets the time of the events that follow. Without one, no entry becomes idle.
    fn set_hour(&mut self, hour: Hour);

    /// Returns the losses since the last call.
    fn take_losses(&mut self) -> TableLosses;

    /// Resets the entries whose keys are selected, at all sites, to erase a person or host.
    fn forget(&mut self, is_selected: &dyn Fn(u64) -> bool);
}

impl<V: Default> Table for StateTable<V> {
    fn set_cohort(&mut self, cohort: u8) {
        self.cohort = cohort;
    }

    fn set_site(&mut self, site: SiteId) {
        self.site = site;
    }

    #[inline]
    fn set_hour(&mut self, hour: Hour) {
        self.hour = hour;
        // A checkpoint does not say when its entries were last used.
        if !std::mem::replace(&mut self.has_hour, true) {
            for slot in &mut self.slots {
                slot.used_at = hour;
            }
        }
    }

    fn take_losses(&mut self) -> TableLosses {
        std::mem::take(&mut self.losses)
    }

    fn forget(&mut self, is_selected: &dyn Fn(u64) -> bool) {
        for slot in &mut self.slots {
            if is_selected(slot.key) {
                slot.value = V::default();
            }
        }
    }
}

/// A map from key to state with at most `capacity` entries.
pub struct StateTable<V> {
    /// By key, combined with the salt of the entry's site.
    index: HashMap<u64, u32, BuildHasherDefault<KeyHasher>>,
    slots: Vec<Slot<V>>,
    hand: usize,
    capacity: usize,
    losses: TableLosses,
    hour: Hour,
    has_hour: bool,
    idle_hours: i16,
    /// The evictions that pass before idle entries are searched again, after none was found.
    search_delay: usize,
    site: SiteId,
    /// The cohort of new entries.
    cohort: u8,
    /// Number of entries per cohort.
    cohort_counts: Vec<u32>,
    /// The only cohort that can hold more than half of the capacity. `victim` checks whether it
    /// does.
    largest: u8,
    tracks_changes: bool,
    /// Slots changed since the last checkpoint, in order of first change.
    changed: Vec<u32>,
    /// Entries evicted since the last checkpoint, at most `capacity`.
    evicted: Vec<EntryId>,
}

impl<V: Default> StateTable<V> {
    /// Creates an empty table that grows on demand to `capacity` entries, at least one.
    pub fn new(capacity: usize) -> Self {
        Self {
            index: HashMap::default(),
            slots: Vec::new(),
            hand: 0,
            capacity: capacity.clamp(1, u32::MAX as usize),
            losses: TableLosses::default(),
            hour: Hour::default(),
            has_hour: false,
            idle_hours: IDLE_HOURS,
            search_delay: 0,
            site: SiteId::default(),
            cohort: 0,
            cohort_counts: vec![0; 1 << u8::BITS],
            largest: 0,
            tracks_changes: false,
            changed: Vec::new(),
            evicted: Vec::new(),
        }
    }

    /// Like [`Self::new`], for entries that stay valuable through a pause of days.
    pub fn for_history(capacity: usize) -> Self {
        Self { idle_hours: HISTORY_IDLE_HOURS, ..Self::new(capacity) }
    }

    #[inline]
    fn use_slot(&mut self, position: usize) -> &mut V {
        let slot = &mut self.slots[position];
        slot.used = true;
        slot.used_at = self.hour;
        &mut slot.value
    }

    /// Returns the state of `key`. Counts as use.
    pub fn get(&mut self, key: u64) -> Option<&mut V> {
        let &position = self.index.get(&(key ^ self.site.salt()))?;
        Some(self.use_slot(position as usize))
    }

    /// Returns the state of `key`. Does not count as use.
    pub fn peek(&self, key: u64) -> Option<&V> {
        self.locate(key).map(|(_, state)| state)
    }

    /// Returns the slot and the state of `key`. Does not count as use.
    #[inline]
    pub fn locate(&self, key: u64) -> Option<(usize, &V)> {
        let position = *self.index.get(&(key ^ self.site.salt()))? as usize;
        Some((position, &self.slots[position].value))
    }

    /// Like [`touch_by`](Self::touch_by), for a slot from [`locate`](Self::locate).
    #[inline]
    pub fn touch_at(&mut self, position: usize, owner: u64) -> &mut V {
        self.record_change(position, owner);
        self.use_slot(position)
    }

    /// Loads the entries of `keys` into the cache. The CPU overlaps the misses of such a loop,
    /// whereas an update waits for each of them.
    pub fn prefetch(&self, keys: &[u64]) {
        let slots = keys.iter().filter_map(|key| self.locate(*key));
        let slots: Vec<usize> = slots.map(|(position, _)| position).collect();
        // Reading a field loads the slot, and `black_box` keeps the reads from being optimized
        // away.
        std::hint::black_box(
            slots.into_iter().filter(|position| self.slots[*position].used).count(),
        );
    }

    /// Clears the state of `key`, and counts that as a loss. An entity has a few *timelines*,
    /// entries for different periods, and one is reused for an event that is older than them all.
    pub fn reset(&mut self, key: u64, owner: u64) {
        *self.touch_by(key, owner) = V::default();
        self.losses.reset += 1;
    }

    /// Returns `true` if the table has `key`. Does not count as use.
    pub fn contains(&self, key: u64) -> bool {
        self.contains_at(self.site, key)
    }

    pub fn contains_at(&self, site: SiteId, key: u64) -> bool {
        self.index.contains_key(&(key ^ site.salt()))
    }

    /// Returns the state of `key`, inserting `fresh()` if absent. `evict` gets any evicted entry,
    /// with a key that addresses the same entity from the current site.
    pub fn entry(
        &mut self,
        key: u64,
        fresh: impl FnOnce() -> V,
        evict: impl FnOnce(u64, V),
    ) -> &mut V {
        let position = self.find_or_insert(key, fresh, evict);
        &mut self.slots[position].value
    }

    /// Like [`entry`](Self::entry), but inserts the default state and drops any evicted entry.
    pub fn touch(&mut self, key: u64) -> &mut V {
        self.entry(key, V::default, |_, _| ())
    }

    /// Like [`touch`](Self::touch), but records the change and its owner.
    pub fn touch_by(&mut self, key: u64, owner: u64) -> &mut V {
        self.entry_by(key, owner, V::default, |_, _| ())
    }

    /// Like [`entry`](Self::entry), but records the change and its owner.
    pub fn entry_by(
        &mut self,
        key: u64,
        owner: u64,
        fresh: impl FnOnce() -> V,
        evict: impl FnOnce(u64, V),
    ) -> &mut V {
        let position = self.find_or_insert(key, fresh, evict);
        self.record_change(position, owner);
        &mut self.slots[position].value
    }

    /// Marks `key` as changed if it is present.
    pub fn mark(&mut self, key: u64, owner: u64) {
        if let Some(&position) = self.index.get(&(key ^ self.site.salt())) {
            self.record_change(position as usize, owner);
        }
    }

    /// Calls `visit` with each entry that changed since the last call, of any site. The first call
    /// enables change tracking.
    pub fn take_changed(&mut self, mut visit: impl FnMut(EntryId, &V)) {
        self.tracks_changes = true;
        for position in std::mem::take(&mut self.changed) {
            let slot = &mut self.slots[position as usize];
            slot.changed = false;
            let owner = std::mem::take(&mut slot.owner);
            visit(EntryId { site: slot.site, key: slot.key, owner }, &slot.value);
        }
    }

    /// Returns the entries that were evicted since the last call and have not returned.
    pub fn take_evicted(&mut self) -> Vec<EntryId> {
        let mut evicted = std::mem::take(&mut self.evicted);
        evicted.retain(|id| !self.contains_at(id.site, id.key));
        evicted
    }

    fn record_change(&mut self, position: usize, owner: u64) {
        if !self.tracks_changes {
            return;
        }

        let slot = &mut self.slots[position];
        slot.owner |= owner;
        if !std::mem::replace(&mut slot.changed, true) {
            self.changed.push(position as u32);
        }
    }

    /// Returns the slot of `key`. In a full table, a new entry takes the slot of an evicted one.
    fn find_or_insert(
        &mut self,
        key: u64,
        fresh: impl FnOnce() -> V,
        evict: impl FnOnce(u64, V),
    ) -> usize {
        if let Some(&position) = self.index.get(&(key ^ self.site.salt())) {
            self.use_slot(position as usize);
            return position as usize;
        }

        let cohort = self.cohort;
        let site = self.site;
        let used_at = self.hour;
        let new_slot = |changed| Slot {
            key,
            used: true,
            used_at,
            changed,
            owner: 0,
            cohort,
            site,
            value: fresh(),
        };
        let position = if self.slots.len() < self.capacity {
            self.slots.push(new_slot(false));
            self.slots.len() - 1
        } else {
            let position = self.victim();
            // Do not add a slot to the changed list twice.
            let listed = self.slots[position].changed;
            let old = std::mem::replace(&mut self.slots[position], new_slot(listed));

            let old_key = old.key ^ old.site.salt();
            self.index.remove(&old_key);
            self.cohort_counts[usize::from(old.cohort)] -= 1;
            self.losses.evicted += u64::from(!self.is_idle(&old));
            // The first evictions include those of the entries that the last checkpoint has.
            if self.tracks_changes && self.evicted.len() < self.capacity {
                self.evicted.push(EntryId { site: old.site, key: old.key, owner: old.owner });
            }
            // A lookup applies the current site's salt, which cancels the one applied here.
            evict(old_key ^ site.salt(), old.value);
            position
        };

        self.index.insert(key ^ site.salt(), position as u32);
        self.cohort_counts[usize::from(cohort)] += 1;
        if self.cohort_counts[usize::from(cohort)] > self.cohort_counts[usize::from(self.largest)] {
            self.largest = cohort;
        }
        position
    }

    const fn is_idle(&self, slot: &Slot<V>) -> bool {
        self.hour.since(slot.used_at) >= self.idle_hours
    }

    /// Returns the slot to evict, and advances the clock hand past it.
    fn victim(&mut self) -> usize {
        let has_majority =
            self.cohort_counts[usize::from(self.largest)] as usize > self.capacity / 2;
        let majority = has_majority.then_some(self.largest);

        let unused = self.next_unused(majority);
        if self.is_idle(&self.slots[unused]) {
            return unused;
        }
        self.next_idle(majority).unwrap_or(unused)
    }

    /// Advances the clock hand past the next slot that was unused since the hand last passed it.
    fn next_unused(&mut self, cohort: Option<u8>) -> usize {
        loop {
            let position = self.hand;
            self.hand = (self.hand + 1) % self.slots.len();
            let slot = &mut self.slots[position];
            let is_eligible = cohort.is_none_or(|cohort| slot.cohort == cohort);
            if is_eligible && !std::mem::take(&mut slot.used) {
                return position;
            }
        }
    }

    /// Advances the clock hand past the next idle slot, if there is one. A flood leaves none, so a
    /// search in vain is not repeated at once, which bounds its cost at four slots per eviction.
    fn next_idle(&mut self, cohort: Option<u8>) -> Option<usize> {
        if self.search_delay > 0 {
            self.search_delay -= 1;
            return None;
        }

        let is_victim = |position: &usize| {
            let slot = &self.slots[*position];
            cohort.is_none_or(|cohort| slot.cohort == cohort) && self.is_idle(slot)
        };
        let found = (self.hand..self.slots.len()).chain(0..self.hand).find(is_victim);
        match found {
            Some(position) => self.hand = (position + 1) % self.slots.len(),
            None => self.search_delay = self.capacity / 4,
        }
        found
    }

    /// Returns the states of all sites, in no particular order. Does not count as use.
    pub fn values(&self) -> impl Iterator<Item = &V> {
        self.slots.iter().map(|slot| &slot.value)
    }

    /// Like [`Self::values`]. A change is not recorded for the next checkpoint.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.slots.iter_mut().map(|slot| &mut slot.value)
    }

    pub fn len(&self) -> usize {
        self.slots.len()
    }

    pub fn is_empty(&self) -> bool {
        self.slots.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn lookups_are_correct_within_capacity(keys in prop::collection::vec(0u64..40, 1..400)) {
            let mut table: StateTable<u64> = StateTable::new(16);
            for key in keys {
                let value = table.entry(key, || key * 10, |old, v| assert_eq!(v, old * 10));
                prop_assert_eq!(*value, key * 10);
                prop_assert!(table.len() <= 16);
                prop_assert_eq!(table.get(key).copied(), Some(key * 10));
            }
        }
    }

    #[test]
    fn changes_are_taken_once_with_owners() {
        let mut table: StateTable<u32> = StateTable::new(2);
        *table.touch_by(1, 4) = 10;
        let taken = |table: &mut StateTable<u32>| {
            let mut all = Vec::new();
            table.take_changed(|id, value| all.push((id.key, id.owner, *value)));
            all
        };
        assert_eq!(taken(&mut table), [], "tracking starts with the first call");
        *table.touch_by(1, 4) = 11;
        *table.touch_by(1, 8) = 12;
        table.touch(2);
        assert_eq!(taken(&mut table), [(1, 12, 12)]);
        assert_eq!(taken(&mut table), []);
        *table.touch_by(2, 1) = 20;
        for key in 3..9 {
            *table.touch_by(key, key) = 30;
        }
        assert_eq!(taken(&mut table).len(), 2, "evicted entries are not reported");
    }

    #[test]
    fn sites_share_the_capacity_but_not_the_entries() {
        let mut table: StateTable<u16> = StateTable::new(2);
        for site in 1..=3 {
            table.set_site(SiteId(site));
            *table.touch(7) += site;
            assert_eq!(table.peek(7), Some(&site));
        }
        let present = [1, 2, 3].map(|site| table.contains_at(SiteId(site), 7));
        assert_eq!(present, [false, true, true]);
    }

    #[test]
    fn tenant_flood_does_not_evict_other_tenants() {
        let mut table: StateTable<u32> = StateTable::new(100);
        (0..40).for_each(|key| _ = table.touch(key));
        table.set_cohort(1);
        (1_000..9_000).for_each(|key| _ = table.touch(key));
        assert!((0..40).all(|key| table.contains(key)));
        assert_eq!(table.take_losses().evicted, 8_000 - 60);
    }

    #[test]
    fn recently_used_entry_is_not_evicted() {
        let mut table: StateTable<u32> = StateTable::new(4);
        for key in 0..4 {
            table.touch(key);
        }
        for key in 100..200 {
            *table.touch(1) += 1;
            table.touch(key);
        }
        assert_eq!(table.get(1).copied(), Some(100));
        assert_eq!(table.take_losses().evicted, 99 + 1);
    }

    #[test]
    fn idle_entries_make_room_without_a_loss() {
        let mut table: StateTable<u32> = StateTable::new(100);
        // The hours wrap around on the way.
        for hour in 32_000..33_000_u64 {
            table.set_hour(Hour(hour as i16));
            *table.touch(0) += 1;
            for key in 5 * hour..5 * (hour + 1) {
                table.touch(key);
            }
        }
        assert_eq!((table.peek(0).copied(), table.take_losses().evicted), (Some(1_000), 0));

        for key in 1..=200 {
            table.touch(key);
        }
        assert!(table.take_losses().evicted >= 100, "a flood drops entries that are in use");
    }

    #[test]
    fn restored_entries_are_not_idle() {
        let mut table: StateTable<u32> = StateTable::new(1);
        table.touch(1);
        table.set_hour(Hour(1_000));
        table.touch(2);
        assert_eq!(table.take_losses().evicted, 1);
    }
}
