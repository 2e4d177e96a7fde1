//! The profiles of one site, in bounded memory.

use crate::features::Kind;
use crate::profile::Profile;
use crate::time::{DAY, HOUR, Step};
use domain::{EntityId, MemoryBudget};
use features::table::KeyHasher;
use std::collections::HashMap;
use std::hash::BuildHasherDefault;

/// The most hosts and accounts per site with the default memory budget. At up to 4 kB each, they
/// take 130 MB.
pub(crate) const MAX_ENTITIES: usize = 32_768;

/// The slots that are inspected to make room for a new entity.
const PROBES: usize = 8;

/// The idle time after which an established entity, one known for a working day, may be evicted.
const IDLE: Step = 7 * DAY;
/// The same for an entity that is not yet established.
const IDLE_WHILE_NEW: Step = 2 * HOUR;

#[derive(Debug)]
struct Slot {
    id: EntityId,
    /// Whether the profile changed since the last checkpoint.
    is_changed: bool,
    /// Whether an event has shown that the entity exists. A forged address gets no answers.
    is_confirmed: bool,
    /// The step until which the entity cannot be idle. Keeping it here spares most probes a cache
    /// miss on the boxed profile.
    used_until: Step,
    profile: Box<Profile>,
}

impl Slot {
    /// Returns whether the entity has been inactive for long enough to be evicted.
    fn is_idle(&mut self, now: Step) -> bool {
        if self.used_until < now {
            let idle = if self.profile.is_established { IDLE } else { IDLE_WHILE_NEW };
            self.used_until = self.profile.now() + idle;
        }
        self.used_until < now
    }
}

/// A full table evicts only idle and unconfirmed entities, so a flood of forged addresses can
/// neither erase the baselines of real hosts nor keep them out.
#[derive(Debug, Default)]
pub(crate) struct ProfileTable {
    /// The position in `slots` of each entity ID.
    index: HashMap<u64, u32, BuildHasherDefault<KeyHasher>>,
    slots: Vec<Slot>,
    /// The position, modulo the number of slots, at which the next eviction starts to probe.
    hand: usize,
    pub memory: MemoryBudget,
    pub hosts: usize,
    /// Entities that were evicted before they were idle, and events whose entity found no room.
    pub dropped: u64,
}

impl ProfileTable {
    pub(crate) fn position(&self, id: EntityId) -> Option<usize> {
        self.index.get(&id.0).map(|position| *position as usize)
    }

    pub(crate) fn at(&self, position: usize) -> (EntityId, &Profile) {
        (self.slots[position].id, &self.slots[position].profile)
    }

    /// Returns the profile at a position, and marks it for the next checkpoint.
    pub(crate) fn update(&mut self, position: usize) -> &mut Profile {
        self.slots[position].is_changed = true;
        &mut self.slots[position].profile
    }

    pub(crate) fn get_mut(&mut self, id: EntityId) -> Option<&mut Profile> {
        self.position(id).map(|position| self.update(position))
    }

    /// Adds or replaces a profile. Returns its position, or `None` if there is no room at `now`.
    pub(crate) fn insert(
        &mut self,
        id: EntityId,
        now: Step,
        is_confirmed: bool,
        make: impl FnOnce() -> Profile,
    ) -> Option<usize> {
        let position = match self.position(id) {
            Some(position) => position,
            None if self.slots.len() < self.memory.scale_up(MAX_ENTITIES) => self.slots.len(),
            None => self.evict(now, is_confirmed)?,
        };

        let profile = Box::new(make());
        let slot = Slot { id, is_changed: false, is_confirmed, used_until: 0, profile };
        self.hosts += usize::from(slot.profile.kind == Kind::Host);
        match self.slots.get_mut(position) {
            None => self.slots.push(slot),
            Some(old) => {
                self.hosts -= usize::from(old.profile.kind == Kind::Host);
                *old = slot;
            }
        }

        self.index.insert(id.0, position as u32);
        Some(position)
    }

    /// Records that the entity really exists, so that it is evicted only once it is idle.
    pub(crate) fn confirm(&mut self, position: usize) {
        self.slots[position].is_confirmed = true;
    }

    /// Frees one of the next few slots, if any is idle or must yield to a confirmed entity.
    fn evict(&mut self, now: Step, is_for_confirmed: bool) -> Option<usize> {
        let count = self.slots.len();
        let mut probes = (self.hand..self.hand + PROBES).map(|position| position % count);
        let victim = probes.find(|position| {
            let slot = &mut self.slots[*position];
            (is_for_confirmed && !slot.is_confirmed) || slot.is_idle(now)
        });
        self.hand = victim.unwrap_or(self.hand + PROBES) + 1;

        let is_idle = victim.is_some_and(|position| self.slots[position].is_idle(now));
        self.dropped += u64::from(!is_idle);

        let position = victim?;
        self.index.remove(&self.slots[position].id.0);
        Some(position)
    }

    /// Erases what has been learned about the entities whose IDs are selected.
    pub(crate) fn reset(&mut self, is_selected: &dyn Fn(u64) -> bool) {
        for Slot { profile, .. } in self.slots.iter_mut().filter(|slot| is_selected(slot.id.0)) {
            **profile = Profile::new(profile.kind, profile.now(), profile.group);
        }
    }

    pub(crate) fn len(&self) -> usize {
        self.slots.len()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (EntityId, &Profile)> + Clone {
        self.slots.iter().map(|slot| (slot.id, &*slot.profile))
    }

    /// Returns the profiles that changed since the last call, except those of entities that have
    /// only just appeared: most addresses of a flood never return.
    pub(crate) fn take_changed(&mut self) -> impl Iterator<Item = (EntityId, &Profile)> {
        self.slots.iter_mut().filter_map(|slot| {
            let is_due = std::mem::take(&mut slot.is_changed) && slot.profile.is_settled();
            is_due.then_some((slot.id, &*slot.profile))
        })
    }
}
