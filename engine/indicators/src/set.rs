//! A single lookup table for all active indicator lists.
//!
//! The table stores only a 64-bit hash of each value, its *key*. An indicator takes twelve bytes,
//! plus two for a Bloom filter that rejects almost all unlisted values. With a million indicators,
//! about one lookup in 10^13 is a hash collision.

use crate::value::IndicatorValue;
use crate::{Indicator, IndicatorMetadata};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::{Text, Timestamp};
use ipnet::IpNet;
use std::collections::HashMap;
use std::net::IpAddr;

/// Domain separation seeds for each kind of value.
const DOMAIN_SEED: u64 = 0x646f_6d61;
const URL_SEED: u64 = 0x75_726c;
const FILE_SEED: u64 = 0x66_696c;

const FNV_OFFSET_BASIS: u64 = 0xcbf2_9ce4_8422_2325;
const FNV_PRIME: u64 = 0x0100_0000_01b3;

/// Length of the longest supported file hash, in hex digits.
const HASH_DIGITS: usize = 64;

/// Returns the key of the network that contains `address` and has this prefix length.
pub(crate) fn net_key(address: IpAddr, length: u8) -> u64 {
    // The prefix length is mixed in differently for each address family, which keeps their keys
    // distinct.
    match address {
        IpAddr::V4(address) => {
            let mask = u32::MAX.checked_shl(32 - u32::from(length)).unwrap_or(0);
            mix64(u64::from(address.to_bits() & mask) | u64::from(length) << 32 | 1 << 40)
        }
        IpAddr::V6(address) => {
            let mask = u128::MAX.checked_shl(128 - u32::from(length)).unwrap_or(0);
            let bits = address.to_bits() & mask;
            mix64(mix64((bits >> 64) as u64 ^ u64::from(length) << 8) ^ bits as u64)
        }
    }
}

/// Calls `each` with the key and start offset of every suffix of a domain, shortest first.
/// For `a.bad.example`, these are `example`, `bad.example` and the whole name, so that a listed
/// domain also matches its subdomains.
pub(crate) fn for_each_domain_key(name: &[u8], mut each: impl FnMut(u64, usize)) {
    // Hashing from the end yields the keys of all suffixes in one pass.
    let mut hash = FNV_OFFSET_BASIS;
    for (at, byte) in name.iter().enumerate().rev() {
        if *byte == b'.' {
            each(mix64(hash ^ DOMAIN_SEED), at + 1);
        }
        hash = (hash ^ u64::from(byte.to_ascii_lowercase())).wrapping_mul(FNV_PRIME);
    }
    each(mix64(hash ^ DOMAIN_SEED), 0);
}

fn domain_key(name: &str) -> u64 {
    let mut whole = 0;
    // The last suffix is the whole name.
    for_each_domain_key(name.as_bytes(), |hash, _| whole = hash);
    whole
}

pub(crate) fn url_key(host: &str, path: &str) -> u64 {
    mix64(domain_key(host) ^ hash_bytes(path.as_bytes()) ^ URL_SEED)
}

/// Returns the key of a file hash, or `None` if its length is not that of MD5, SHA-1 or SHA-256.
pub(crate) fn file_key(hash: &str) -> Option<u64> {
    if !matches!(hash.len(), 32 | 40 | HASH_DIGITS) {
        return None;
    }

    let mut lower = [0; HASH_DIGITS];
    let lower = &mut lower[..hash.len()];
    lower.copy_from_slice(hash.as_bytes());
    lower.make_ascii_lowercase();
    Some(mix64(hash_bytes(lower) ^ FILE_SEED))
}

fn value_key(value: &IndicatorValue) -> u64 {
    match value {
        IndicatorValue::Net(net) => net_key(net.addr(), net.prefix_len()),
        IndicatorValue::Domain(name) => domain_key(name),
        IndicatorValue::Url { host, path } => url_key(host, path),
        // A parsed hash always has a valid length.
        IndicatorValue::File(hash) => file_key(hash).unwrap_or_default(),
    }
}

/// Builds an [`IndicatorSet`] from one or more lists.
#[derive(Default)]
pub struct IndicatorSetBuilder {
    lists: Vec<Text>,
    /// The key of each indicator, and the ID of its metadata.
    entries: Vec<(u64, u32)>,
    /// The IDs by the index of the list and the metadata.
    metadata_ids: HashMap<(u32, IndicatorMetadata), u32>,
    /// The prefix lengths in use.
    v4: Vec<u8>,
    v6: Vec<u8>,
}

impl IndicatorSetBuilder {
    /// Starts a new list. Indicators added afterwards belong to it.
    pub fn start_list(&mut self, name: &str) {
        self.lists.push(name.into());
    }

    pub fn add(&mut self, Indicator { value, metadata }: Indicator) {
        if let IndicatorValue::Net(net) = &value {
            let lengths = if net.addr().is_ipv4() { &mut self.v4 } else { &mut self.v6 };
            if !lengths.contains(&net.prefix_len()) {
                lengths.push(net.prefix_len());
            }
        }

        let list = self.lists.len().saturating_sub(1) as u32;
        let next = self.metadata_ids.len() as u32;
        let id = *self.metadata_ids.entry((list, metadata)).or_insert(next);
        self.entries.push((value_key(&value), id));
    }

    pub fn build(mut self) -> IndicatorSet {
        self.entries.sort_unstable();
        self.entries.dedup();
        let mut ids: Vec<_> = self.metadata_ids.into_iter().collect();
        ids.sort_unstable_by_key(|(_, index)| *index);

        let mut set = IndicatorSet {
            // Four keys per 64-bit word give each two bytes. A power of two allows indexing by
            // mask.
            filter: vec![0; (self.entries.len() / 4).next_power_of_two()],
            keys: self.entries.iter().map(|(key, _)| *key).collect(),
            metadata_ids: self.entries.iter().map(|(_, id)| *id).collect(),
            metadata: ids.into_iter().map(|(metadata, _)| metadata).collect(),
            lists: self.lists,
            v4: self.v4,
            v6: self.v6,
        };

        for at in 0..set.keys.len() {
            let (word, bits) = set.filter_slot(set.keys[at]);
            set.filter[word] |= bits;
        }
        set
    }
}

/// All active indicators, shared by all shards.
#[derive(Debug, Default)]
pub struct IndicatorSet {
    /// Blocked Bloom filter with three bits per key in one word. The false positive rate is about 1
    /// in 150.
    filter: Vec<u64>,
    /// Sorted ascending.
    keys: Vec<u64>,
    /// For each key, an index into `metadata`.
    metadata_ids: Vec<u32>,
    /// Distinct metadata, each with an index into `lists`.
    metadata: Vec<(u32, IndicatorMetadata)>,
    lists: Vec<Text>,
    /// The prefix lengths in use. An address is looked up once per length.
    v4: Vec<u8>,
    v6: Vec<u8>,
}

impl IndicatorSet {
    pub fn has_list(&self, name: &str) -> bool {
        self.lists.iter().any(|list| list == name)
    }

    /// Returns the latest time at which an indicator was [added](IndicatorMetadata::added).
    pub fn latest_addition(&self, list: &str) -> Option<Timestamp> {
        let own = self.metadata.iter().filter(|(index, _)| self.lists[*index as usize] == list);
        own.filter_map(|(_, metadata)| metadata.added).max()
    }

    pub const fn len(&self) -> usize {
        self.keys.len()
    }

    pub const fn is_empty(&self) -> bool {
        self.keys.is_empty()
    }

    /// Returns the index of a key's word in the filter, and the three bits that it sets there.
    const fn filter_slot(&self, key: u64) -> (usize, u64) {
        let word = (key >> 24) as usize & (self.filter.len() - 1);
        (word, 1 << (key & 63) | 1 << (key >> 6 & 63) | 1 << (key >> 12 & 63))
    }

    /// Returns the list name and metadata of every entry for `key` that is valid at time `at`.
    pub(crate) fn lookup(
        &self,
        key: u64,
        at: Timestamp,
    ) -> impl Iterator<Item = (&Text, &IndicatorMetadata)> {
        let (word, bits) = self.filter_slot(key);
        let may_exist = self.filter[word] & bits == bits;
        let first =
            if may_exist { self.keys.partition_point(|known| *known < key) } else { self.len() };
        let matching = self.keys[first..].iter().take_while(move |known| **known == key);
        let ids = matching.zip(&self.metadata_ids[first..]);
        let entries = ids.map(move |(_, id)| &self.metadata[*id as usize]);

        let is_valid = move |metadata: &IndicatorMetadata| {
            metadata.from.is_none_or(|from| from <= at)
                && metadata.until.is_none_or(|until| at < until)
        };
        entries
            .filter(move |(_, metadata)| is_valid(metadata))
            .map(move |(list, metadata)| (&self.lists[*list as usize], metadata))
    }

    /// Returns the key and network of `address` for each prefix length in use.
    pub(crate) fn nets(&self, address: IpAddr) -> impl Iterator<Item = (u64, IpNet)> {
        let lengths = if address.is_ipv4() { &self.v4 } else { &self.v6 };
        lengths.iter().filter_map(move |length| {
            let net = IpNet::new(address, *length).ok()?;
            Some((net_key(address, *length), net))
        })
    }
}
