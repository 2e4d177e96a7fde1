//! Counts the hosts of a site that have used each external address and domain.
//!
//! It is a set-associative cache of 131,072 keys with LRU eviction, in 512 KiB. It is allocated and
//! checkpointed in pages.

use smart_default::SmartDefault;
use std::collections::BTreeSet;

const PAGES: usize = 512;
const BUCKETS_PER_PAGE: usize = 32;
const WAYS: usize = 8;

/// The low bits of a slot are the count, and the others are the key's fingerprint.
const COUNT: u32 = 0xff;

pub(crate) type Page = [[u32; WAYS]; BUCKETS_PER_PAGE];

#[derive(Clone, Debug, SmartDefault)]
pub(crate) struct Popularity {
    #[default(vec![None; PAGES])]
    pages: Vec<Option<Box<Page>>>,
    changed: BTreeSet<u16>,
}

impl Popularity {
    /// Returns the number of a key's page and its slot, which becomes the most recently used. An
    /// unknown key replaces the least recently used one, with a count of 0.
    fn slot(&mut self, hash: u64) -> (u16, &mut u32) {
        // Separate bits of the hash select the page, the bucket and the fingerprint.
        let number = (hash >> 48) as usize % PAGES;
        let page = self.pages[number].get_or_insert_default();
        let bucket = &mut page[(hash >> 32) as usize % BUCKETS_PER_PAGE];

        let fingerprint = hash as u32 & !COUNT;
        let way = bucket.iter().position(|slot| slot & !COUNT == fingerprint);
        // A bucket is ordered by recency. Move the key's slot, or else the last one, to the front.
        bucket[..=way.unwrap_or(WAYS - 1)].rotate_right(1);
        if way.is_none() {
            bucket[0] = fingerprint;
        }
        (number as u16, &mut bucket[0])
    }

    /// Returns the number of hosts that have used a key.
    pub(crate) fn hosts(&mut self, hash: u64) -> u8 {
        let (_, slot) = self.slot(hash);
        (*slot & COUNT) as u8
    }

    /// Counts one more host for a key. Hosts are not stored, so the caller must skip repeated uses.
    pub(crate) fn add_host(&mut self, hash: u64) {
        let (page, slot) = self.slot(hash);
        // The count saturates, so that it cannot carry into the fingerprint.
        *slot += u32::from(*slot & COUNT < COUNT);
        self.changed.insert(page);
    }

    pub(crate) fn pages(&self) -> impl Iterator<Item = (u16, &Page)> {
        (0..).zip(&self.pages).filter_map(|(number, page)| Some((number, page.as_deref()?)))
    }

    /// Returns the pages whose counts changed since the last call.
    pub(crate) fn take_changed(&mut self) -> impl Iterator<Item = (u16, &Page)> {
        let changed = std::mem::take(&mut self.changed);
        self.pages().filter(move |(number, _)| changed.contains(number))
    }

    /// Replaces a page. Returns `false` if there is none with this number.
    pub(crate) fn restore(&mut self, number: u64, page: Page) -> bool {
        let slot = usize::try_from(number).ok().and_then(|number| self.pages.get_mut(number));
        let Some(slot) = slot else { return false };
        *slot = Some(Box::new(page));
        true
    }

    /// Adds the counts of a page from a model bundle, without lowering any.
    pub(crate) fn merge(&mut self, number: u16, page: &Page) {
        for (bucket, slots) in (0u64..).zip(page) {
            // Each key moves to the front of its bucket, so going backwards keeps their order.
            for known in slots.iter().rev().filter(|slot| *slot & COUNT > 0) {
                // The position and the fingerprint are all that `slot` reads of a hash.
                let hash = u64::from(number) << 48 | bucket << 32 | u64::from(*known);
                let (page, slot) = self.slot(hash);
                // The fingerprints are equal, so this compares the counts.
                *slot = (*slot).max(*known);
                self.changed.insert(page);
            }
        }
    }
}
