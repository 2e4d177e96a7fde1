//! Remembers the entities that untrusted events have recently named.
//!
//! Rules count over many events, so forged ones can make a genuine one match: after forged failures
//! from an administrator's address, their real logon looks like a break-in. An entity is therefore
//! *tainted* for the class of each untrusted event that names it.
//!
//! The entities are kept in Bloom filters. A flood of forged names thus taints more entities, and
//! cannot push any out.

use domain::entity::Entity;
use domain::entropy::mix64;
use domain::{EntityId, Event, EventClass, Timestamp};

/// The bits of a filter. With 100,000 tainted entities, one in 2,000 others appears tainted too.
const FILTER_BITS: usize = 1 << 22;

const HASHES: u64 = 3;

/// The least time for which a taint lasts, in seconds: the longest window of the built-in rules.
const PERIOD_SECS: f64 = 86_400.0;

#[derive(Debug, Default)]
pub struct Taints {
    /// The filters of this period and the previous one. Each is empty until it has an entity.
    current: Vec<u64>,
    previous: Vec<u64>,
    period_start: Timestamp,
}

fn bits(entity: EntityId, class: EventClass) -> impl Iterator<Item = usize> {
    let key = mix64(entity.0) ^ class as u64;
    (1..=HASHES).map(move |round| mix64(key ^ mix64(round)) as usize % FILTER_BITS)
}

impl Taints {
    #[inline]
    pub fn observe(&mut self, event: &Event) {
        if event.is_untrusted() {
            self.taint(event);
        } else if event.time.since(self.period_start) >= PERIOD_SECS {
            // Only trusted events end a period, because the time of a forged one is arbitrary.
            let is_first = self.period_start == Timestamp::default();
            self.period_start = event.time;
            if !is_first {
                self.previous = std::mem::take(&mut self.current);
            }
        }
    }

    fn taint(&mut self, event: &Event) {
        self.current.resize(FILTER_BITS / 64, 0);
        let user = event.user.clone().map(|name| Entity::User(name).id());
        for entity in [event.entity_id(), event.actor().id()].into_iter().chain(user) {
            for bit in bits(entity, event.class()) {
                self.current[bit / 64] |= 1 << (bit % 64);
            }
        }
    }

    /// Returns whether a finding about `entity` may owe its match on `event` to untrusted records.
    pub fn affects(&self, entity: &Entity, event: &Event) -> bool {
        let has_entity = |filter: &Vec<u64>| {
            !filter.is_empty()
                && bits(entity.id(), event.class())
                    .all(|bit| filter[bit / 64] >> (bit % 64) & 1 == 1)
        };
        event.is_untrusted() || has_entity(&self.current) || has_entity(&self.previous)
    }
}
