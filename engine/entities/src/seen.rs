//! The keys that one entity has used, such as addresses, services and domains, in bounded memory.
//!
//! It is a set-associative cache of fingerprints. A new key enters its bucket last and moves up
//! when it is used again, so a scan displaces mostly its own keys. An entity with more keys than
//! fit sees some of them as new every day, which then is part of its baseline.

use serde::{Deserialize, Serialize};

const BUCKETS: usize = 56;
const WAYS: usize = 8;

/// The hours for which a key is young after its first use.
const YOUNG_HOURS: u16 = 12;

/// The low bits of a slot count down a key's youth, and the others are its fingerprint.
const YOUTH: u16 = 0xf;

/// The age of a key since an entity first used it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Age {
    /// This is the first use.
    New,
    Young,
    Old,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct SeenKeys {
    /// Empty until the first key. A free slot is 0.
    buckets: Vec<[u16; WAYS]>,
}

impl SeenKeys {
    /// Records a use of the key with this hash.
    pub(crate) fn touch(&mut self, hash: u64) -> Age {
        self.buckets.resize(BUCKETS, [0; WAYS]);
        let bucket = &mut self.buckets[(hash >> 32) as usize % BUCKETS];
        // A fingerprint of 0 would match a free slot, so it becomes the next higher one.
        let fingerprint = (hash as u16 & !YOUTH).max(YOUTH + 1);

        let Some(way) = bucket.iter().position(|slot| slot & !YOUTH == fingerprint) else {
            let free = bucket.iter().position(|slot| *slot == 0);
            bucket[free.unwrap_or(WAYS - 1)] = fingerprint | YOUNG_HOURS;
            return Age::New;
        };

        let age = if bucket[way] & YOUTH == 0 { Age::Old } else { Age::Young };
        bucket[..=way].rotate_right(1);
        age
    }

    /// Makes every key older by `hours`.
    pub(crate) fn age(&mut self, hours: i32) {
        let hours = hours.clamp(0, YOUTH.into()) as u16;
        for slot in self.buckets.as_flattened_mut() {
            *slot -= (*slot & YOUTH).min(hours);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::mix64;

    #[test]
    fn key_is_new_then_young_then_old() {
        let (mut seen, key) = (SeenKeys::default(), mix64(1));
        assert_eq!(seen.touch(key), Age::New);
        seen.age(11);
        assert_eq!(seen.touch(key), Age::Young);
        seen.age(1);
        assert_eq!(seen.touch(key), Age::Old);
    }

    #[test]
    fn scan_does_not_displace_the_usual_keys() {
        let mut seen = SeenKeys::default();
        (0..100).chain(1_000..50_000).for_each(|key| _ = seen.touch(mix64(key)));
        assert!((0..100).all(|key| seen.touch(mix64(key)) != Age::New));
    }
}
