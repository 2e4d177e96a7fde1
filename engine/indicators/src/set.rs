//! A single lookup table for all active indicator lists.
//!
//! The table stores only a 64-bit hash of each value. An indicator takes twelve bytes, plus two for
//! a Bloom filter that rejects almost all unlisted values. With a million indicators, about one
//! lookup in 10^13 is a hash collision.

use crate::value::Value;
use crate::{Indicator, Says};
use ipnet::IpNet;
use std::collections::HashMap;
use std::net::IpAddr;
use threat::entity::hash_bytes;
use threat::entropy::mix64;
use threat::{Text, Timestamp};

/// Domain separation seeds for each kind of value.
const DOMAIN: u64 = 0x646f_6d61;
const URL: u64 = 0x75_726c;
const FILE: u64 = 0x66_696c;

/// Length of the longest supported file hash, in hex digits.
const HASH_DIGITS: usize = 64;

pub(crate) fn of_net(address: IpAddr, length: u8) -> u64 {
    // The prefix length is mixed in differently for each address family, which keeps their keys
    // distinct.
    match address {
        IpAddr::V4(a) => {
            let kept = u32::MAX.checked_shl(32 - u32::from(length)).unwrap_or(0);
            mix64(u64::from(a.to_bits() & kept) | u64::from(length) << 32 | 1 << 40)
        }
        IpAddr::V6(a) => {
            let kept = u128::MAX.checked_shl(128 - u32::from(length)).unwrap_or(0);
            let bits = a.to_bits() & kept;
            mix64(mix64((bits >> 64) as u64 ^ u64::from(length) << 8) ^ bits as u64)
        }
    }
}

/// Calls `each` with the key and start offset of every suffix of a domain, shortest first.
pub(crate) fn of_domains(name: &[u8], mut each: impl FnMut(u64, usize)) {
    let mut hash = 0xcbf2_9ce4_8422_2325u64;
    for (at, byte) in name.iter().enumerate().rev() {
        if *byte == b'.' {
            each(mix64(hash ^ DOMAIN), at + 1);
        }
        hash = (hash ^ u64::from(byte.to_ascii_lowercase())).wrapping_mul(0x0100_0000_01b3);
    }
    each(mix64(hash ^ DOMAIN), 0);
}

pub(crate) fn of_url(host: &str, path: &str) -> u64 {
    let mut whole = 0;
    of_domains(host.as_bytes(), |hash, _| whole = hash);
    mix64(whole ^ hash_bytes(path.as_bytes()) ^ URL)
}

/// Returns the key of a file hash, or `None` if its length is not that of MD5, SHA-1 or SHA-256.
pub(crate) fn of_file(hash: &str) -> Option<u64> {
    if !matches!(hash.len(), 32 | 40 | HASH_DIGITS) {
        return None;
    }
    let mut lower = [0; HASH_DIGITS];
    let lower = &mut lower[..hash.len()];
    lower.copy_from_slice(hash.as_bytes());
    lower.make_ascii_lowercase();
    Some(mix64(hash_bytes(lower) ^ FILE))
}

fn number(value: &Value) -> u64 {
    match value {
        Value::Net(net) => of_net(net.addr(), net.prefix_len()),
        Value::Domain(name) => {
            let mut whole = 0;
            of_domains(name.as_bytes(), |hash, _| whole = hash);
            whole
        }
        Value::Url(host, path) => of_url(host, path),
        Value::File(hash) => of_file(hash).unwrap_or_default(),
    }
}

/// Builds an [`IndicatorSet`] from one or more lists.
#[derive(Default)]
pub struct Builder {
    lists: Vec<Text>,
    held: Vec<(u64, u32)>,
    said: HashMap<(u32, Says), u32>,
    v4: Vec<u8>,
    v6: Vec<u8>,
}

impl Builder {
    /// Starts a new list. Indicators added afterwards belong to it.
    pub fn list(&mut self, name: &str) {
        self.lists.push(name.into());
    }

    pub fn add(&mut self, Indicator { value, says }: Indicator) {
        if let Value::Net(net) = &value {
            let lengths = if net.addr().is_ipv4() { &mut self.v4 } else { &mut self.v6 };
            if !lengths.contains(&net.prefix_len()) {
                lengths.push(net.prefix_len());
            }
        }
        let list = self.lists.len().saturating_sub(1) as u32;
        let next = self.said.len() as u32;
        let said = *self.said.entry((list, says)).or_insert(next);
        self.held.push((number(&value), said));
    }

    pub fn build(mut self) -> Set {
        self.held.sort_unstable();
        self.held.dedup();
        let mut said: Vec<_> = self.said.into_iter().collect();
        said.sort_unstable_by_key(|(_, place)| *place);
        let mut set = Set {
            filter: vec![0; (self.held.len() / 4).next_power_of_two()],
            numbers: self.held.iter().map(|(number, _)| *number).collect(),
            said: self.held.iter().map(|(_, said)| *said).collect(),
            says: said.into_iter().map(|(says, _)| says).collect(),
            lists: self.lists,
            v4: self.v4,
            v6: self.v6,
        };
        for at in 0..set.numbers.len() {
            let (word, bits) = set.place(set.numbers[at]);
            set.filter[word] |= bits;
        }
        set
    }
}

/// All active indicators, shared by all shards.
#[derive(Debug, Default)]
pub struct Set {
    /// Blocked Bloom filter with three bits per key in one word. The false positive rate is about 1
    /// in 150.
    filter: Vec<u64>,
    /// Sorted ascending.
    numbers: Vec<u64>,
    /// For each key, an index into `metadata`.
    said: Vec<u32>,
    /// Distinct metadata, each with an index into `lists`.
    says: Vec<(u32, Says)>,
    lists: Vec<Text>,
    /// The prefix lengths in use. An address is looked up once per length.
    v4: Vec<u8>,
    v6: Vec<u8>,
}

impl Set {
    pub const fn len(&self) -> usize {
        self.numbers.len()
    }

    pub const fn is_empty(&self) -> bool {
        self.numbers.is_empty()
    }

    const fn place(&self, number: u64) -> (usize, u64) {
        let word = (number >> 24) as usize & (self.filter.len() - 1);
        (word, 1 << (number & 63) | 1 << (number >> 6 & 63) | 1 << (number >> 12 & 63))
    }

    /// Returns the list name and metadata of every entry for `key` that is valid at time `at`.
    pub(crate) fn said(&self, number: u64, at: Timestamp) -> impl Iterator<Item = (&Text, &Says)> {
        let (word, bits) = self.place(number);
        let there = self.filter[word] & bits == bits;
        let first = if there { self.numbers.partition_point(|n| *n < number) } else { self.len() };
        let held = self.numbers[first..].iter().take_while(move |n| **n == number);
        let said = held.zip(&self.said[first..]).map(move |(_, said)| &self.says[*said as usize]);
        let holds = move |says: &Says| {
            says.from.is_none_or(|from| from <= at) && says.until.is_none_or(|until| at < until)
        };
        said.filter(move |(_, says)| holds(says))
            .map(move |(list, says)| (&self.lists[*list as usize], says))
    }

    /// Returns the key and network of `address` for each prefix length in use.
    pub(crate) fn nets(&self, address: IpAddr) -> impl Iterator<Item = (u64, IpNet)> {
        let lengths = if address.is_ipv4() { &self.v4 } else { &self.v6 };
        lengths.iter().filter_map(move |length| {
            let net = IpNet::new(address, *length).ok()?;
            Some((of_net(address, *length), net))
        })
    }
}
