//! A bounded state table with 64-bit keys and CLOCK (second chance) eviction, in amortized O(1).
//!
//! Every entry belongs to the cohort whose event created it. While one cohort holds more than half
//! of a full table, only its entries are evicted, so a flood cannot flush the state of the others.
//!
//! Sites share a table and its capacity, but not its entries: a key refers to the current site.
//!
//! Keys are already hashes (of entities or pairs), so they are not hashed again. No iteration order
//! depends on the hasher.
//!
//! The `owner` of a change tells a checkpoint where the entry belongs. It is an entity's ID or, for
//! state that several entities change, a mask of their groups.
//!
//! A *cohort* is a kind of traffic, such as the flows from outside in one log. A site's *salt* is a
//! constant that is XORed into its keys.

use domain::SiteId;
use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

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
    /// Entries evicted from a full table.
    pub evicted: u64,
    /// Entries cleared for an event that was older than all timelines of its entity.
    pub reset: u64,
    /// Values evicted from a full list of known values.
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
            site: SiteId::default(),
            cohort: 0,
            cohort_counts: vec![0; 1 << u8::BITS],
            largest: 0,
            tracks_changes: false,
            changed: Vec::new(),
            evicted: Vec::new(),
        }
    }

    /// Returns the state of `key`. Counts as use.
    pub fn get(&mut self, key: u64) -> Option<&mut V> {
        let &position = self.index.get(&(key ^ self.site.salt()))?;
        let slot = &mut self.slots[position as usize];
        slot.used = true;
        Some(&mut slot.value)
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
        let slot = &mut self.slots[position];
        slot.used = true;
        &mut slot.value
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
            self.slots[position as usize].used = true;
            return position as usize;
        }

        let cohort = self.cohort;
        let site = self.site;
        let new_slot =
            |changed| Slot { key, used: true, changed, owner: 0, cohort, site, value: fresh() };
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
            self.losses.evicted += 1;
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

    /// Advances the clock hand to the next slot that may be evicted and was unused since the hand
    /// last passed it.
    fn victim(&mut self) -> usize {
        let has_majority =
            self.cohort_counts[usize::from(self.largest)] as usize > self.capacity / 2;
        loop {
            let position = self.hand;
            self.hand = (self.hand + 1) % self.slots.len();
            let slot = &mut self.slots[position];
            let is_eligible = !has_majority || slot.cohort == self.largest;
            if is_eligible && !std::mem::take(&mut slot.used) {
                return position;
            }
        }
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
}
