//! The bounded tables of known values, from which the `first_seen.*` fields follow.
//!
//! Each host and cloud account has one list of hashes. The values of a site are spread over such
//! lists, its *pages*, so that a checkpoint holds only the pages that changed. Each platform has
//! pages of its own, because its logs may begin at any time. Times are minutes since the epoch.
//!
//! An *attribute* is a kind of value, such as a program or a source network, and its *owner* is the
//! host or cloud account that used it. A *platform* is the product that wrote the log. A value's
//! *level* says whether it is known, new to its owner or new to the site.
//!
//! The `touch_by` and `mark` methods of a table queue an entry for the next checkpoint, under
//! `group`.

use super::CrossShardState;
use crate::first_seen::facts::MAX_VISIT_MINUTES;
use crate::first_seen::{Attribute, Owner, observations};
use crate::state::{Checkpointed, StateKind};
use crate::window_fields::{WindowField, WindowValues};
use domain::Event;
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::Process;
use serde::{Deserialize, Serialize};

/// The values in one list, which then just fits a checkpoint entry.
const MAX_VALUES: usize = 384;

/// The pages of one platform at a site, which hold 49,152 values.
const PAGES: u64 = 128;

/// The lists of entities on a node, and likewise the pages. A full one takes 4.7 KB.
pub(super) const MAX_LISTS: usize = 32_768;

/// A value stays new this long, and it takes this much history for anything to be new.
const NEW_MINUTES: u32 = 60;

/// A list that forgets a value this soon after its first use is too short. Older values make room
/// in the ordinary course of things.
const MIN_MEMORY_MINUTES: u32 = 24 * 60;

/// After its first hour, a visit ends once nothing has been new for this long.
const VISIT_PAUSE_MINUTES: u32 = 15;

/// The values of the `first_seen.*` fields.
const KNOWN: u8 = 0;
const NEW_TO_ENTITY: u8 = 1;
const NEW_TO_SITE: u8 = 2;

#[derive(Clone, Copy, Serialize, Deserialize)]
struct FirstUse {
    minute: u32,
    attribute: u8,
    /// The value of its `first_seen.*` field at the first use.
    level: u8,
}

impl FirstUse {
    /// Returns the level of the first use while the value is still new, and `KNOWN` afterwards.
    fn level_at(self, minute: u32) -> u8 {
        if self.minute.abs_diff(minute) < NEW_MINUTES { self.level } else { KNOWN }
    }
}

/// Values in the approximate order of their last use.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct KnownValues {
    hashes: Vec<u32>,
    first_uses: Vec<FirstUse>,
    /// The time of the earliest value of each attribute.
    since: [Option<u32>; Attribute::COUNT],
    /// On merge, the replica with more insertions wins.
    pub(super) insertions: u64,
}

impl KnownValues {
    fn position(&self, hash: u32) -> Option<usize> {
        self.hashes.iter().position(|known| *known == hash)
    }

    /// Returns whether a value is near eviction, in the older half of a full list, and so must be
    /// renewed on use. Renewing every value would put all active lists into every checkpoint.
    fn is_aging(&self, position: usize) -> bool {
        self.hashes.len() == MAX_VALUES && position < MAX_VALUES / 2
    }

    /// Moves a value to the end, as the most recently used.
    fn renew(&mut self, position: usize) {
        self.hashes[position..].rotate_left(1);
        self.first_uses[position..].rotate_left(1);
    }

    /// Adds a value, and returns whether it displaced a recent one.
    fn insert(&mut self, hash: u32, first_use: FirstUse) -> bool {
        let evicted = if self.hashes.len() == MAX_VALUES { self.evict() } else { None };

        self.hashes.reserve_exact(1);
        self.hashes.push(hash);
        self.first_uses.reserve_exact(1);
        self.first_uses.push(first_use);
        self.note_use(first_use);
        evicted.is_some_and(|old| old.minute.abs_diff(first_use.minute) < MIN_MEMORY_MINUTES)
    }

    /// Counts an insertion, and extends the history of its attribute back to the time of `used`.
    fn note_use(&mut self, used: FirstUse) {
        let since = self.since[usize::from(used.attribute)].get_or_insert(used.minute);
        *since = used.minute.min(*since);
        self.insertions += 1;
    }

    /// Forgets the oldest value of the attribute with the most values, so that no attribute
    /// displaces another.
    fn evict(&mut self) -> Option<FirstUse> {
        let mut counts = [0_u16; Attribute::COUNT];
        for value in &self.first_uses {
            counts[usize::from(value.attribute)] += 1;
        }

        let largest = counts.iter().max();
        let is_of_largest = |value: &FirstUse| counts.get(usize::from(value.attribute)) == largest;
        let oldest = self.first_uses.iter().position(is_of_largest)?;
        self.hashes.remove(oldest);
        Some(self.first_uses.remove(oldest))
    }

    /// Returns whether enough is known by `minute` for an unknown value to be news.
    fn has_history(&self, attribute: Attribute, minute: u32) -> bool {
        // An occasional attribute, such as a driver, may have no earlier value at all, so the
        // history of any attribute counts.
        let since = if attribute.is_occasional() {
            self.since.iter().flatten().copied().min()
        } else {
            self.since[attribute as usize]
        };
        since.is_some_and(|since| minute.saturating_sub(since) >= NEW_MINUTES)
    }
}

impl Checkpointed for KnownValues {
    const KIND: StateKind = StateKind::SiteValues;

    fn is_valid(&self) -> bool {
        self.hashes.len() <= MAX_VALUES
            && self.hashes.len() == self.first_uses.len()
            && self.first_uses.iter().all(|value| usize::from(value.attribute) < Attribute::COUNT)
    }
}

/// The activity of a host or account after it was reached from a network that is new to the site.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Visit {
    network: u32,
    start: u32,
    end: u32,
    /// A bit for each attribute that counts, and had a value that is new to the site.
    kinds: u16,
}

/// The values of one host or cloud account.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct EntityValues {
    pub(super) values: KnownValues,
    visit: Option<Visit>,
}

impl EntityValues {
    fn visit_at(&mut self, minute: u32) -> Option<&mut Visit> {
        self.visit.as_mut().filter(|visit| (visit.start..=visit.end).contains(&minute))
    }

    /// Starts a visit, or continues the current one from another new network.
    fn arrive(&mut self, network: u32, minute: u32) {
        match self.visit_at(minute) {
            Some(visit) => visit.network = network,
            None => {
                self.visit =
                    Some(Visit { network, start: minute, end: minute + NEW_MINUTES, kinds: 0 });
            }
        }
    }
}

impl Checkpointed for EntityValues {
    const KIND: StateKind = StateKind::EntityValues;

    fn is_valid(&self) -> bool {
        self.values.is_valid()
    }
}

impl CrossShardState {
    /// Records the values of an event and sets the `first_seen.*` fields. `group` is the checkpoint
    /// group of the event.
    pub(super) fn update_known_values(
        &mut self,
        event: &Event,
        process: Option<&Process<'_>>,
        owner: Owner,
        group: u64,
        window: &mut WindowValues,
    ) {
        let minute = (event.time.secs() / 60).clamp(0, i32::MAX.into()) as u32;
        let mut network = None;

        for &(attribute, ref value) in observations(event, process).iter().flatten() {
            let hash = mix64(value.hash() ^ attribute as u64);
            let short_hash = hash as u32;
            if attribute == Attribute::Network {
                network = Some(short_hash);
            }
            if let Some(known) = self.use_entity_value(owner, short_hash, group) {
                window.set(attribute.field(), known.level_at(minute).into());
                continue;
            }

            let mut level = self.use_site_value(event, attribute, hash, minute, group);
            let entity = self.entity_values.touch_by(owner.key, group);
            if entity.values.has_history(attribute, minute) {
                level = level.max(NEW_TO_ENTITY);
            }
            let first_use = FirstUse { minute, attribute: attribute as u8, level };
            self.evicted_values += u64::from(entity.values.insert(short_hash, first_use));
            window.set(attribute.field(), level.into());
            if level < NEW_TO_SITE {
                continue;
            }

            if attribute == Attribute::Network {
                entity.arrive(short_hash, minute);
            }
            // A cloud account's rightful user may be working at the same time, so only events from
            // the visit's network count for it.
            let is_visitor =
                |visit: &&mut Visit| !owner.is_account || network == Some(visit.network);
            if let Some(visit) = entity.visit_at(minute).filter(is_visitor) {
                let latest_end = visit.start + MAX_VISIT_MINUTES;
                visit.end = visit.end.max(minute + VISIT_PAUSE_MINUTES).min(latest_end);
                visit.kinds |= u16::from(attribute.counts_in_visit()) << attribute as u8;
                window.set(WindowField::FirstSeenVisitKinds, visit.kinds.count_ones() as f32);
            }
        }
    }

    /// Returns the first use of a value that the entity knows.
    fn use_entity_value(&mut self, owner: Owner, hash: u32, group: u64) -> Option<FirstUse> {
        let values = &mut self.entity_values.get(owner.key)?.values;
        let position = values.position(hash)?;
        let first_use = values.first_uses[position];
        if values.is_aging(position) {
            values.renew(position);
            self.entity_values.mark(owner.key, group);
        }
        Some(first_use)
    }

    /// Records a value at the site, and returns [`NEW_TO_SITE`] or [`KNOWN`].
    fn use_site_value(
        &mut self,
        event: &Event,
        attribute: Attribute,
        hash: u64,
        minute: u32,
        group: u64,
    ) -> u8 {
        // The entry of the platform itself has no values, and records when their history begins.
        let platform = hash_bytes(event.origin.product.as_bytes());
        let history = self.site_values.touch_by(platform, group);
        let level = if history.has_history(attribute, minute) { NEW_TO_SITE } else { KNOWN };
        let first_use = FirstUse { minute, attribute: attribute as u8, level };
        history.note_use(first_use);

        let page = self.site_values.touch_by(mix64(platform ^ ((hash >> 32) % PAGES)), group);
        let Some(position) = page.position(hash as u32) else {
            self.evicted_values += u64::from(page.insert(hash as u32, first_use));
            return level;
        };
        let known = page.first_uses[position];
        page.renew(position);
        known.level_at(minute)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::{decode_entry, encode_entry};

    #[test]
    fn flood_of_one_attribute_spares_the_others_and_fits_a_checkpoint() {
        let used =
            |attribute: Attribute| FirstUse { minute: 1, attribute: attribute as u8, level: KNOWN };
        let mut entity = EntityValues::default();
        entity.values.since = [Some(1); Attribute::COUNT];
        entity.arrive(0, 1);
        entity.values.insert(0, used(Attribute::Network));
        for hash in 1..5_000 {
            entity.values.insert(hash, used(Attribute::Program));
        }

        let restored: EntityValues =
            decode_entry(&encode_entry(Default::default(), &entity)).unwrap();

        let is_known = [0, 1, 4_999].map(|hash| restored.values.position(hash).is_some());
        assert_eq!(is_known, [true, false, true]);
    }

    #[test]
    fn only_a_recent_value_is_lost() {
        let losses = |minutes_apart: u32| {
            let mut values = KnownValues::default();
            let used = |minute| FirstUse { minute, attribute: 0, level: KNOWN };
            (0..400).filter(|hash| values.insert(*hash, used(hash * minutes_apart))).count()
        };

        assert_eq!([losses(1), losses(60)], [400 - MAX_VALUES, 0]);
    }
}
