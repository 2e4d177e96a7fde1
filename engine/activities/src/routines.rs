//! Learns which matches are usual: for one actor, because they recur on several days, or at the
//! site, because several actors have had them before today.
//!
//! A *pattern* is a rule together with the program or operation that matched it. An *actor* is an
//! account on a host, or a cloud account.

use crate::checkpoint::SavedEntry;
use crate::key::hash_folded;
use domain::entity::Entity;
use domain::entropy::mix64;
use domain::event::file_name;
use domain::{Event, MemoryBudget, SiteId, codec};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The earlier days on which an actor must have had a match.
const ROUTINE_DAYS: usize = 2;

/// The other actors that must have had a match before today. Ransomware reaches many at once.
const COMMON_ACTORS: usize = 5;

/// The days after which a match is forgotten, and after which it makes way for another.
const MEMORY_DAYS: i64 = 45;
const STALE_DAYS: i64 = 7;

/// The histories on one node, of about 200 bytes each.
const MAX_HISTORIES: usize = 131_072;

const VERSION: u8 = 1;

/// A day on which an actor had a pattern, or an actor that had it.
#[derive(Clone, Copy, Serialize, Deserialize)]
struct Sighting {
    member: u64,
    first_day: i64,
    last_day: i64,
}

#[derive(Default)]
struct History {
    owner: u64,
    sightings: Vec<Sighting>,
}

impl History {
    fn last_day(&self) -> Option<i64> {
        self.sightings.iter().map(|sighting| sighting.last_day).max()
    }

    /// Counts the other members that were seen before `today`.
    fn count_before(&self, member: u64, today: i64) -> usize {
        let counts = |own: &&Sighting| {
            own.member != member && own.first_day < today && today - own.last_day <= MEMORY_DAYS
        };
        self.sightings.iter().filter(counts).count()
    }

    /// Notes a sighting, and returns whether that changed anything.
    fn add(&mut self, member: u64, today: i64, limit: usize) -> bool {
        if let Some(known) = self.sightings.iter_mut().find(|own| own.member == member) {
            let is_later = today > known.last_day;
            known.last_day = known.last_day.max(today);
            return is_later;
        }

        let new = Sighting { member, first_day: today, last_day: today };
        if self.sightings.len() < limit {
            self.sightings.push(new);
            return true;
        }
        let oldest = self.sightings.iter_mut().min_by_key(|own| own.last_day);
        oldest.filter(|own| today - own.last_day > STALE_DAYS).map(|own| *own = new).is_some()
    }
}

/// The histories of the patterns at all sites that a node analyzes.
#[derive(Default)]
pub struct Routines {
    memory: MemoryBudget,
    histories: BTreeMap<(SiteId, u64), History>,
    /// The histories that have changed or gone since the last checkpoint, with their owners. It is
    /// `None` until there has been a checkpoint.
    changed: Option<BTreeMap<(SiteId, u64), u64>>,
}

/// The two histories that judge a match: for each, its key, the match's member, and the number of
/// other members that make the match usual.
fn histories(event: &Event, rule: &str) -> [(u64, u64, usize); 2] {
    let program = || event.extra("Image").or(event.extra("NewProcessName"))?.as_str();
    let subject = match event.api_call() {
        Some(call) => call.operation,
        None => program().map_or("", file_name),
    };
    let pattern = mix64(hash_folded(rule)) ^ hash_folded(subject);
    let actor = mix64(event.actor().id().0) ^ hash_folded(event.user.as_deref().unwrap_or(""));

    [(mix64(pattern) ^ actor, day(event) as u64, ROUTINE_DAYS), (pattern, actor, COMMON_ACTORS)]
}

const fn day(event: &Event) -> i64 {
    event.time.hour().div_euclid(24)
}

impl Routines {
    pub fn within(memory: MemoryBudget) -> Self {
        Self { memory, ..Self::default() }
    }

    /// Returns whether it is usual that the rule with this ID matches such an event.
    pub fn is_usual(&self, site: SiteId, event: &Event, rule: &str) -> bool {
        histories(event, rule).into_iter().any(|(key, member, needed)| {
            let history = self.histories.get(&(site, key));
            history.is_some_and(|history| history.count_before(member, day(event)) >= needed)
        })
    }

    pub fn learn(&mut self, site: SiteId, event: &Event, rule: &str) {
        self.make_room();
        let actor_id = match event.actor() {
            Entity::Host(host) => host.hash64(),
            account => account.id().0,
        };

        for (key, member, needed) in histories(event, rule) {
            // Erasing one actor leaves the site's history, which has only hashes.
            let owner = if needed == ROUTINE_DAYS { actor_id } else { key };
            let history = self.histories.entry((site, key)).or_default();
            history.owner = owner;
            if history.add(member, day(event), needed + 1)
                && let Some(changed) = &mut self.changed
            {
                changed.insert((site, key), owner);
            }
        }
    }

    /// Forgets the quarter of a full table that has the least and the oldest sightings.
    fn make_room(&mut self) {
        let limit = self.memory.scale(MAX_HISTORIES);
        if self.histories.len() < limit {
            return;
        }

        let rank = |(key, own): (&(SiteId, u64), &History)| {
            (own.sightings.len() > 1, own.last_day(), *key)
        };
        let mut ranked: Vec<_> = self.histories.iter().map(rank).collect();
        ranked.sort_unstable();
        for (.., key) in &ranked[..limit / 4] {
            if let Some(history) = self.histories.remove(key)
                && let Some(changed) = &mut self.changed
            {
                changed.insert(*key, history.owner);
            }
        }
    }

    /// Like [`Activities::take_changed`](crate::Activities::take_changed).
    pub fn take_changed(&mut self) -> Vec<SavedEntry> {
        let changed = self.changed.replace(BTreeMap::new()).unwrap_or_default();
        let save = |((site, key), owner)| {
            // Encoding fails only above the codec's size limit.
            let encoded = |own: &History| codec::encode_varint(VERSION, &own.sightings).ok();
            let bytes = self.histories.get(&(site, key)).and_then(encoded).unwrap_or_default();
            SavedEntry { site, key, owner, bytes }
        };
        changed.into_iter().map(save).collect()
    }

    /// Restores a history, unless the local one is more recent.
    pub fn restore(&mut self, entry: &SavedEntry) -> Result<(), codec::Error> {
        let sightings = codec::decode_varint(VERSION, &entry.bytes)?;
        let saved = History { owner: entry.owner, sightings };

        self.make_room();
        let local = self.histories.entry((entry.site, entry.key)).or_default();
        if saved.last_day() >= local.last_day() {
            *local = saved;
        }
        Ok(())
    }
}
