//! The profiles of one site, in bounded memory.

use crate::features::Kind;
use crate::profile::Profile;
use crate::time::{DAY, Step};
use detection::features::table::KeyHasher;
use domain::EntityId;
use std::collections::HashMap;
use std::hash::BuildHasherDefault;

/// The most hosts and accounts per site. At up to 4 kB each, they take 130 MB.
pub(crate) const MAX_ENTITIES: usize = 32_768;

/// The slots that are inspected to make room for a new entity.
const PROBES: usize = 8;

/// The idle time after which an established entity may be evicted.
const IDLE: Step = 7 * DAY;

#[derive(Debug)]
struct Slot {
    id: EntityId,
    is_changed: bool,
    profile: Box<Profile>,
}

/// A full table evicts only entities that are new or idle, so a flood of forged addresses cannot
/// erase the baselines of real hosts.
#[derive(Debug, Default)]
pub(crate) struct ProfileTable {
    index: HashMap<u64, u32, BuildHasherDefault<KeyHasher>>,
    slots: Vec<Slot>,
    hand: usize,
    /// The number of profiles that are of hosts.
    pub hosts: usize,
    /// Entities that were evicted, and events whose entity found no room.
    pub dropped: u64,
}

impl ProfileTable {
    pub(crate) fn position(&self, id: EntityId) -> Option<usize> {
        self.index.get(&id.0).map(|position| *position as usize)
    }

    /// Returns the profile at a position, and marks it for the next checkpoint.
    pub(crate) fn update(&mut self, position: usize) -> &mut Profile {
        self.slots[position].is_changed = true;
        &mut self.slots[position].profile
    }

    pub(crate) fn get_mut(&mut self, id: EntityId) -> Option<&mut Profile> {
        self.position(id).map(|position| self.update(position))
    }

    /// Adds or replaces a profile. Returns its position, or `None` if there is no room.
    pub(crate) fn insert(&mut self, id: EntityId, profile: Profile) -> Option<usize> {
        let (now, is_host) = (profile.now(), profile.kind == Kind::Host);
        let slot = Slot { id, is_changed: false, profile: Box::new(profile) };
        let position = match self.position(id) {
            None if self.slots.len() < MAX_ENTITIES => {
                self.slots.push(slot);
                self.slots.len() - 1
            }
            known => {
                let position = known.or_else(|| self.evict(now))?;
                let replaced = std::mem::replace(&mut self.slots[position], slot);
                self.hosts -= usize::from(replaced.profile.kind == Kind::Host);
                position
            }
        };
        self.index.insert(id.0, position as u32);
        self.hosts += usize::from(is_host);
        Some(position)
    }

    fn evict(&mut self, now: Step) -> Option<usize> {
        self.dropped += 1;
        let mut probes = (self.hand..self.hand + PROBES).map(|position| position % MAX_ENTITIES);
        let victim = probes.find(|position| {
            let profile = &self.slots[*position].profile;
            !profile.is_established || now - profile.now() > IDLE
        });
        self.hand = victim.unwrap_or(self.hand + PROBES) + 1;
        victim.inspect(|position| _ = self.index.remove(&self.slots[*position].id.0))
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
