//! Remembers the entities that untrusted events have recently named.
//!
//! Rules count over many events, so forged ones can make a genuine one match: after forged failures
//! from an administrator's address, their real logon looks like a break-in. An entity is therefore
//! *tainted* for the class of each untrusted event that names it.
//!
//! The entities are kept in Bloom filters. A flood of forged names thus taints more entities, and
//! cannot push any out. Taints are checkpointed with the counts that they qualify.

use domain::entity::Entity;
use domain::entropy::mix64;
use domain::{EntityId, Event, EventClass, SiteId, Timestamp, codec};
use features::state::{StateEntry, StateKind};
use std::collections::BTreeSet;

/// The bits of a filter. With 100,000 tainted entities, one in 2,000 others appears tainted too.
const FILTER_BITS: usize = 1 << 22;

const HASHES: u64 = 3;

/// The least time for which a taint lasts, in seconds: the longest window of the built-in rules.
const PERIOD_SECS: f64 = 86_400.0;

/// The version of a checkpoint entry, which holds the wall time at which it was taken.
const ENTRY_VERSION: u8 = 1;

/// The tainted entities of a node's sites.
#[derive(Debug, Default)]
pub struct Taints {
    /// The filters of this period and the previous one. Each is empty until it has an entity.
    current: Vec<u64>,
    previous: Vec<u64>,
    period_start: Timestamp,
    /// The keys that were tainted since the last checkpoint, if there has been one.
    changed: Option<BTreeSet<(SiteId, u64)>>,
}

fn key(entity: EntityId, class: EventClass) -> u64 {
    mix64(entity.0) ^ class as u64
}

fn bits(key: u64) -> impl Iterator<Item = usize> {
    (1..=HASHES).map(move |round| mix64(key ^ mix64(round)) as usize % FILTER_BITS)
}

impl Taints {
    #[inline]
    pub fn observe(&mut self, site: SiteId, event: &Event) {
        if event.is_untrusted() {
            self.taint(site, event);
        } else if event.time.since(self.period_start) >= PERIOD_SECS {
            // Only trusted events end a period, because the time of a forged one is arbitrary.
            let is_first = self.period_start == Timestamp::default();
            self.period_start = event.time;
            if !is_first {
                self.previous = std::mem::take(&mut self.current);
            }
        }
    }

    fn taint(&mut self, site: SiteId, event: &Event) {
        let user = event.user.clone().map(|name| Entity::User(name).id());
        for entity in [event.entity_id(), event.actor().id()].into_iter().chain(user) {
            let key = key(entity, event.class());
            self.insert(key);
            if let Some(changed) = &mut self.changed {
                changed.insert((site, key));
            }
        }
    }

    fn insert(&mut self, key: u64) {
        self.current.resize(FILTER_BITS / 64, 0);
        for bit in bits(key) {
            self.current[bit / 64] |= 1 << (bit % 64);
        }
    }

    /// Returns the taints since the last call. The first call starts to track them.
    pub fn take_changed(&mut self, now: Timestamp) -> Vec<StateEntry> {
        // Encoding fails only above the codec's size limit.
        let bytes = codec::encode(ENTRY_VERSION, &now).unwrap_or_default();
        let kind = StateKind::Taint as u8;
        let entry = |(site, key)| StateEntry { site, kind, key, owner: key, bytes: bytes.clone() };
        self.changed.replace(BTreeSet::new()).into_iter().flatten().map(entry).collect()
    }

    /// Restores a checkpointed taint, unless it has expired. An unreadable one counts as current.
    pub fn restore(&mut self, entry: &StateEntry, now: Timestamp) {
        let taken = codec::decode(ENTRY_VERSION, &entry.bytes).unwrap_or(now);
        if now.since(taken) < PERIOD_SECS {
            self.insert(entry.key);
        }
    }

    /// Returns whether a finding about `entity` may owe its match on `event` to untrusted records.
    pub fn affects(&self, entity: &Entity, event: &Event) -> bool {
        let has_entity = |filter: &Vec<u64>| {
            !filter.is_empty()
                && bits(key(entity.id(), event.class()))
                    .all(|bit| filter[bit / 64] >> (bit % 64) & 1 == 1)
        };
        event.is_untrusted() || has_entity(&self.current) || has_entity(&self.previous)
    }
}
