//! A bounded state table with 64-bit keys and CLOCK (second chance) eviction, in amortized O(1).
//!
//! Every entry belongs to the tenant whose event created it. While one tenant holds more than half
//! of a full table, only its entries are evicted, so a flood cannot flush the state of the others.
//!
//! Keys are already hashes (of entities or pairs), so they are not hashed again. No iteration order
//! depends on the hasher.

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
    used: bool,
    /// Whether the slot is in the changed list.
    changed: bool,
    /// Bitwise OR of the owners that changed the entry since the last checkpoint.
    owner: u64,
    tenant: u8,
    value: V,
}

/// State that tables have discarded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TableLosses {
    /// Entries evicted from a full table.
    pub evicted: u64,
    /// Entries cleared for an event that was older than all timelines of its entity.
    pub reset: u64,
}

impl std::iter::Sum for TableLosses {
    fn sum<I: Iterator<Item = Self>>(tables: I) -> Self {
        tables.fold(Self::default(), |sum, table| Self {
            evicted: sum.evicted + table.evicted,
            reset: sum.reset + table.reset,
        })
    }
}

/// The part of a [`StateTable`] that does not depend on the type of its entries.
pub trait Table {
    /// Charges the entries that are created from now on to `tenant`.
    fn set_tenant(&mut self, tenant: u8);

    /// Returns the losses since the last call.
    fn take_losses(&mut self) -> TableLosses;
}

impl<V> Table for StateTable<V> {
    fn set_tenant(&mut self, tenant: u8) {
        self.tenant = tenant;
    }

    fn take_losses(&mut self) -> TableLosses {
        std::mem::take(&mut self.losses)
    }
}

/// A map from key to state with at most `capacity` entries.
pub struct StateTable<V> {
    index: HashMap<u64, u32, BuildHasherDefault<KeyHasher>>,
    slots: Vec<Slot<V>>,
    hand: usize,
    capacity: usize,
    losses: TableLosses,
    /// The tenant of new entries.
    tenant: u8,
    /// Number of entries per tenant.
    tenant_counts: Vec<u32>,
    /// The tenant that holds more than half of the capacity, if there is one.
    largest: u8,
    tracks_changes: bool,
    /// Slots changed since the last checkpoint, in order of first change.
    changed: Vec<u32>,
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
            tenant: 0,
            tenant_counts: vec![0; 1 << u8::BITS],
            largest: 0,
            tracks_changes: false,
            changed: Vec::new(),
        }
    }

    /// Returns the state of `key`. Counts as use.
    pub fn get(&mut self, key: u64) -> Option<&mut V> {
        let &at = self.index.get(&key)?;
        let slot = &mut self.slots[at as usize];
        slot.used = true;
        Some(&mut slot.value)
    }

    /// Returns the state of `key`. Does not count as use.
    pub fn peek(&self, key: u64) -> Option<&V> {
        self.index.get(&key).map(|&at| &self.slots[at as usize].value)
    }

    /// Clears the state of `key`, and counts that as a loss.
    pub fn reset(&mut self, key: u64, owner: u64) {
        *self.touch_by(key, owner) = V::default();
        self.losses.reset += 1;
    }

    /// Returns `true` if the table has `key`. Does not count as use.
    pub fn contains(&self, key: u64) -> bool {
        self.index.contains_key(&key)
    }

    /// Returns the state of `key`, inserting `fresh()` if absent. `evict` gets any evicted entry.
    pub fn entry(
        &mut self,
        key: u64,
        fresh: impl FnOnce() -> V,
        evict: impl FnOnce(u64, V),
    ) -> &mut V {
        let at = self.find_or_insert(key, fresh, evict);
        &mut self.slots[at].value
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
        let at = self.find_or_insert(key, fresh, evict);
        self.record_change(at, owner);
        &mut self.slots[at].value
    }

    /// Marks `key` as changed if it is present.
    pub fn mark(&mut self, key: u64, owner: u64) {
        if let Some(&at) = self.index.get(&key) {
            self.record_change(at as usize, owner);
        }
    }

    /// Calls `f` with the key, owner and state of each entry changed since the last call. The first
    /// call enables change tracking.
    pub fn take_changed(&mut self, mut f: impl FnMut(u64, u64, &V)) {
        self.tracks_changes = true;
        for at in std::mem::take(&mut self.changed) {
            let slot = &mut self.slots[at as usize];
            slot.changed = false;
            f(slot.key, std::mem::take(&mut slot.owner), &slot.value);
        }
    }

    fn record_change(&mut self, at: usize, owner: u64) {
        if !self.tracks_changes {
            return;
        }
        let slot = &mut self.slots[at];
        slot.owner |= owner;
        if !std::mem::replace(&mut slot.changed, true) {
            self.changed.push(at as u32);
        }
    }

    fn find_or_insert(
        &mut self,
        key: u64,
        fresh: impl FnOnce() -> V,
        evict: impl FnOnce(u64, V),
    ) -> usize {
        if let Some(&at) = self.index.get(&key) {
            self.slots[at as usize].used = true;
            return at as usize;
        }
        let tenant = self.tenant;
        let new = |changed| Slot { key, used: true, changed, owner: 0, tenant, value: fresh() };
        let at = if self.slots.len() < self.capacity {
            self.slots.push(new(false));
            self.slots.len() - 1
        } else {
            let at = self.victim();
            // Do not add a slot to the changed list twice.
            let listed = self.slots[at].changed;
            let old = std::mem::replace(&mut self.slots[at], new(listed));
            self.index.remove(&old.key);
            self.tenant_counts[usize::from(old.tenant)] -= 1;
            self.losses.evicted += 1;
            evict(old.key, old.value);
            at
        };
        self.index.insert(key, at as u32);
        self.tenant_counts[usize::from(tenant)] += 1;
        if self.tenant_counts[usize::from(tenant)] > self.tenant_counts[usize::from(self.largest)] {
            self.largest = tenant;
        }
        at
    }

    fn victim(&mut self) -> usize {
        let has_majority =
            self.tenant_counts[usize::from(self.largest)] as usize > self.capacity / 2;
        loop {
            let at = self.hand;
            self.hand = (self.hand + 1) % self.slots.len();
            let slot = &mut self.slots[at];
            if (!has_majority || slot.tenant == self.largest) && !std::mem::take(&mut slot.used) {
                return at;
            }
        }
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
            table.take_changed(|key, owner, value| all.push((key, owner, *value)));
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
    fn tenant_flood_does_not_evict_other_tenants() {
        let mut table: StateTable<u32> = StateTable::new(100);
        (0..40).for_each(|key| _ = table.touch(key));
        table.set_tenant(1);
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
