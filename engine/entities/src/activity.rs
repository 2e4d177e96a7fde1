//! Turns events into the features of one host or account.
//!
//! A feature is summed over two windows, the last hour and the last six hours, which move in steps
//! of ten minutes. A *call* is a connection to a rare external destination.

use crate::counter::Counter;
use crate::features::host::{RARE_MB, RARE_MINUTES, RARE_NAME_DATA, RARE_NAMES};
use crate::features::{Kind, account, host};
use crate::popularity::Popularity;
use crate::seen::{Age, SeenKeys};
use crate::time::{HOUR, Step};
use domain::entity::hash_bytes;
use domain::entropy::mix64;
use domain::event::{AuthActivity, Authentication, Dns, Flow};
use domain::{Endpoint, Event};
use features::rows::{entropy, zone};
use serde::{Deserialize, Serialize};
use std::net::Ipv4Addr;

/// SSH, Windows RPC, SMB, RDP, VNC and WinRM.
const ADMIN_PORTS: [u16; 7] = [22, 135, 445, 3_389, 5_900, 5_985, 5_986];

/// DNS, NTP and DNS over TLS. Hosts call these services all day, and change their servers.
const HOUSEKEEPING_PORTS: [u16; 3] = [53, 123, 853];

/// The rare destinations that are tracked at once. The least active one makes room for another.
const MAX_ADDRESSES: usize = 5;
const MAX_DOMAINS: usize = 2;

/// The most that one event adds to a counter, so that sums stay finite.
const MAX_AMOUNT: f32 = 1e9;

/// The lead in the majority vote from which one external source is blamed for a host's inbound
/// activity.
const MIN_ATTACKER_LEAD: u16 = 5;

/// The kinds of keys in [`SeenKeys`].
#[derive(Clone, Copy)]
enum Key {
    FailedTarget = 1,
    Service,
    Address,
    Domain,
    Name,
    MissingDomain,
    Source,
    Port,
    Logon,
    Method,
}

impl Key {
    /// Hashes `value` together with its kind, because all kinds share one set of seen keys.
    const fn hash(self, value: u64) -> u64 {
        mix64(value ^ (self as u64) << 56)
    }
}

/// Returns the key of a service, which is a host and a port.
fn service(endpoint: &Endpoint) -> u64 {
    endpoint.host.hash64().wrapping_add(endpoint.port.unwrap_or(0).into())
}

fn text_hash(text: Option<&str>) -> u64 {
    mix64(hash_bytes(text.unwrap_or_default().as_bytes()))
}

/// Returns whether `name` asks for the name of an address, as a server does for each new client.
/// Other names under the reverse zones do not count, because their labels can carry data.
fn is_reverse_lookup(name: &str) -> bool {
    let name = name.trim_end_matches('.');
    if let Some(octets) = name.strip_suffix(".in-addr.arpa") {
        return octets.parse::<Ipv4Addr>().is_ok();
    }

    let Some(nibbles) = name.strip_suffix(".ip6.arpa") else { return false };
    let is_nibble = |label: &str| matches!(label.as_bytes(), [digit] if digit.is_ascii_hexdigit());
    nibbles.split('.').count() == 32 && nibbles.split('.').all(is_nibble)
}

fn megabytes(bytes: Option<u64>) -> f32 {
    (bytes.unwrap_or(0) as f32 / 1e6).min(MAX_AMOUNT)
}

/// A host's contact with one rare address.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
struct AddressContact {
    /// The low 32 bits of the address's hash.
    key: u32,
    /// The minute of the last call, and the minutes between it and the call before.
    minute: i32,
    gap: u16,
    /// The megabytes sent to the address.
    sent: Counter,
    /// Distinct minutes, distinct steps, and calls whose gap resembles the previous gap.
    calls: [Counter<u8>; 3],
}

impl AddressContact {
    /// Ranks contacts for eviction, by their steps with a call and their megabytes in six hours.
    fn weight(&self) -> f32 {
        let [_, steps, _] = &self.calls;
        steps.long_total() + self.sent.long_total().floor()
    }
}

/// A host's queries under one rare domain.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
struct DomainContact {
    key: u32,
    /// The number of new names, and the information in them in hundreds of bits.
    names: [Counter; 2],
}

impl DomainContact {
    /// Ranks contacts for eviction, by their new names in six hours.
    fn weight(&self) -> f32 {
        let [names, _] = &self.names;
        names.long_total()
    }
}

/// The candidate of a Boyer–Moore majority vote.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
struct MajorityCandidate {
    key: u32,
    lead: u16,
}

/// The windows of one entity.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Activity {
    /// The step at which the windows end.
    pub now: Step,
    /// One per feature, except for those of rare destinations.
    counters: Vec<Counter>,
    seen: SeenKeys,
    addresses: Vec<AddressContact>,
    domains: Vec<DomainContact>,
    /// The external source that may be behind most inbound activity.
    attacker: MajorityCandidate,
}

const fn counter_count(kind: Kind) -> usize {
    match kind {
        // The features from `RARE_MB` on are counted per destination, in the contacts.
        Kind::Host => RARE_MB,
        Kind::Account => kind.features().len(),
    }
}

/// Returns the index of the slot for which `has_key` holds. If there is none, it adds a default
/// slot, whose key the caller must set, and evicts the least active one to stay within `limit`.
fn find_or_add_slot<T: Default>(
    slots: &mut Vec<T>,
    limit: usize,
    has_key: impl Fn(&T) -> bool,
    activity: impl Fn(&T) -> f32,
) -> usize {
    if let Some(index) = slots.iter().position(has_key) {
        return index;
    }

    if slots.len() >= limit {
        // Floats that are not negative sort like their bits.
        let least = (0..slots.len()).min_by_key(|index| activity(&slots[*index]).to_bits());
        slots.remove(least.unwrap_or(0));
    }
    slots.reserve_exact(1);
    slots.push(T::default());
    slots.len() - 1
}

/// Returns the greatest total in each window.
fn greatest(totals: impl Iterator<Item = [f32; 2]>) -> [f32; 2] {
    totals.fold([0.0; 2], |[max_short, max_long], [short, long]| {
        [max_short.max(short), max_long.max(long)]
    })
}

impl Activity {
    pub(crate) fn new(kind: Kind, now: Step) -> Self {
        Self {
            now,
            counters: vec![Counter::default(); counter_count(kind)],
            seen: SeenKeys::default(),
            addresses: Vec::new(),
            domains: Vec::new(),
            attacker: MajorityCandidate::default(),
        }
    }

    /// Moves the end of all windows forward to the step `to`, and ages the keys.
    pub(crate) fn advance(&mut self, to: Step) {
        let from = std::mem::replace(&mut self.now, to);
        let names = self.domains.iter_mut().flat_map(|domain| &mut domain.names);
        for counter in self.counters.iter_mut().chain(names) {
            counter.advance(from, to);
        }
        for address in &mut self.addresses {
            address.sent.advance(from, to);
            for counter in &mut address.calls {
                counter.advance(from, to);
            }
        }

        if let hours @ 1.. = to / HOUR - from / HOUR {
            self.seen.age(hours);
            // Old votes fade, so that a new attacker can take the lead.
            self.attacker.lead /= 2;
        }
    }

    /// Marks every key as old: what an entity does at first is not new.
    pub(crate) fn settle(&mut self) {
        self.seen.age(i32::MAX);
    }

    /// Returns a feature's value in both windows. Features are numbered: first those in `counters`,
    /// then from `RARE_MB` those per address, and from `RARE_NAMES` those per domain. For the last
    /// two groups, the destination with the greatest value counts.
    pub(crate) fn values(&self, feature: usize) -> [f32; 2] {
        let addresses = self.addresses.iter();
        let domains = self.domains.iter();
        match feature {
            ..RARE_MB => self.counters[feature].totals(),
            RARE_MB => greatest(addresses.map(|address| address.sent.totals())),
            RARE_MINUTES..RARE_NAMES => {
                greatest(addresses.map(|address| address.calls[feature - RARE_MINUTES].totals()))
            }
            _ => greatest(domains.map(|domain| domain.names[feature - RARE_NAMES].totals())),
        }
    }

    /// Returns whether `source` is behind most of the recent inbound activity.
    pub(crate) fn is_main_attacker(&self, source: &Endpoint) -> bool {
        self.attacker.key == source.host.hash64() as u32 && self.attacker.lead >= MIN_ATTACKER_LEAD
    }

    /// Validates state that comes from another node or from a bundle.
    pub(crate) fn is_valid(&self, kind: Kind) -> bool {
        let sent = self.addresses.iter().map(|address| &address.sent);
        let names = self.domains.iter().flat_map(|domain| &domain.names);

        self.counters.len() == counter_count(kind)
            && self.addresses.len() <= MAX_ADDRESSES
            && self.domains.len() <= MAX_DOMAINS
            && self
                .counters
                .iter()
                .chain(sent)
                .chain(names)
                .all(|counter| counter.is_within(f32::MAX))
    }
}

/// Adds one event to an entity's windows.
pub(crate) struct Update<'a> {
    pub activity: &'a mut Activity,
    pub event: &'a Event,
    /// The step in which the event counts.
    pub at: Step,
    /// Whether the entity has been known long enough for its keys to count as new.
    pub is_settled: bool,
    pub popularity: &'a mut Popularity,
    /// A destination is rare until more hosts than this have used it.
    pub few_hosts: u8,
    /// A bit for each feature that the event added to.
    pub touched: u32,
}

impl Update<'_> {
    fn add(&mut self, feature: usize, amount: f32) {
        self.activity.counters[feature].add(self.activity.now, self.at, amount);
        self.touched |= 1 << feature;
    }

    /// Records a use of a key and returns its age. Every key is old until the entity has settled.
    fn touch(&mut self, key: Key, value: u64) -> Age {
        let age = self.activity.seen.touch(key.hash(value));
        if self.is_settled { age } else { Age::Old }
    }

    /// Records a use of a key, adds 1 to `feature` if the key is new, and returns its age.
    fn count_new(&mut self, feature: usize, key: Key, value: u64) -> Age {
        let age = self.touch(key, value);
        if age == Age::New {
            self.add(feature, 1.0);
        }
        age
    }

    /// Returns the age of an external address or domain, or `None` if it is not rare.
    fn touch_rare(&mut self, hash: u64) -> Option<Age> {
        if self.popularity.hosts(hash) > self.few_hosts {
            return None;
        }

        let age = self.activity.seen.touch(hash);
        if age == Age::New {
            self.popularity.add_host(hash);
        }
        Some(if self.is_settled { age } else { Age::Old })
    }

    /// Counts a connection that the host started.
    pub(crate) fn outbound(&mut self, flow: &Flow, target: &Endpoint, is_internal: bool) {
        self.add(host::CONNECTIONS, 1.0);
        if flow.is_failed() {
            self.add(host::FAILED, 1.0);
            self.count_new(host::NEW_FAILED, Key::FailedTarget, service(target));
        }

        let sent = megabytes(flow.sent());
        let received = megabytes(flow.received());
        if !is_internal {
            self.add(host::SENT_MB, sent);
            if !target.port.is_some_and(|port| HOUSEKEEPING_PORTS.contains(&port)) {
                self.call(Key::Address.hash(target.host.hash64()), sent);
            }
        } else if !flow.state.is_failed() && sent + received > 0.0 {
            // An internal service counts as used only if data was exchanged with it.
            let age = self.count_new(host::NEW_SERVICES, Key::Service, service(target));
            if age == Age::New && target.port.is_some_and(|port| ADMIN_PORTS.contains(&port)) {
                self.add(host::NEW_ADMIN_SERVICES, 1.0);
            }
            // Ages are ordered from new to old, so this includes the first use.
            if age <= Age::Young {
                self.add(host::YOUNG_SERVICE_MB, sent + received);
            }
        }
    }

    /// Counts a call to an external address, if that is rare and young.
    fn call(&mut self, hash: u64, sent: f32) {
        let key = hash as u32;
        match self.touch_rare(hash) {
            // The address is not rare, so its contact, if any, is dropped.
            None => return self.activity.addresses.retain(|address| address.key != key),
            Some(Age::Old) => return,
            Some(Age::New) => self.add(host::NEW_ADDRESSES, 1.0),
            Some(Age::Young) => {}
        }

        let now = self.activity.now;
        let slots = &mut self.activity.addresses;
        let index = find_or_add_slot(
            slots,
            MAX_ADDRESSES,
            |address| address.key == key,
            AddressContact::weight,
        );
        let address = &mut slots[index];
        let is_first = std::mem::replace(&mut address.key, key) != key;
        address.sent.add(now, self.at, sent);
        self.touched |= 1 << RARE_MB;

        // Calls count at most once a minute, and those that arrive out of order not at all.
        let minute = (self.event.time.secs() / 60).clamp(0, i32::MAX.into()) as i32;
        if minute <= address.minute {
            return;
        }
        let gap = u16::try_from(minute.abs_diff(address.minute)).ok().filter(|_| !is_first);
        // A gap is steady if it is within a factor of two of the previous one.
        let is_steady =
            gap.is_some_and(|gap| gap.max(address.gap).div_ceil(2) <= gap.min(address.gap));
        let is_new_step = minute / 10 != address.minute / 10;

        // Whether the call adds to each of the three counters in `address.calls`.
        let counts = [true, is_new_step, is_steady];
        for (index, counter) in address.calls.iter_mut().enumerate() {
            if !counts[index] {
                continue;
            }
            // A bucket is a `u8` that counts at most 60 minutes, so only invalid state fills it.
            if counter.is_within(254.0) {
                counter.add(now, self.at, 1);
            }
            self.touched |= 1 << (RARE_MINUTES + index);
        }

        address.minute = minute;
        address.gap = gap.unwrap_or(0);
    }

    /// Counts a DNS query of the host.
    pub(crate) fn query(&mut self, dns: &Dns, name: &str) {
        if is_reverse_lookup(name) {
            return;
        }

        let domain = hash_bytes(zone(name).as_bytes());
        if dns.rcode.as_deref() == Some("NXDOMAIN") {
            self.count_new(host::NEW_MISSING_DOMAINS, Key::MissingDomain, domain);
        }

        let hash = Key::Domain.hash(domain);
        let key = hash as u32;
        match self.touch_rare(hash) {
            None => return self.activity.domains.retain(|domain| domain.key != key),
            // Only young domains are tracked, and only from their second query: one name is no sign
            // of a tunnel, and most rare domains never get another.
            Some(Age::Old | Age::New) => return,
            Some(Age::Young) => {}
        }
        if self.touch(Key::Name, hash_bytes(name.as_bytes())) != Age::New {
            return;
        }

        let now = self.activity.now;
        let slots = &mut self.activity.domains;
        let index =
            find_or_add_slot(slots, MAX_DOMAINS, |domain| domain.key == key, DomainContact::weight);
        let DomainContact { key: stored, names: [names, data] } = &mut slots[index];
        *stored = key;
        names.add(now, self.at, 1.0);
        // Bits per character times the length, in hundreds of bits.
        data.add(now, self.at, entropy(name) * name.len() as f32 / 100.0);
        self.touched |= 1 << RARE_NAMES | 1 << RARE_NAME_DATA;
    }

    /// Counts a connection from an external source to the host.
    pub(crate) fn inbound(&mut self, source: &Endpoint, port: Option<u16>) {
        self.count_new(host::INBOUND_SOURCES, Key::Source, source.host.hash64());
        if self.count_new(host::INBOUND_PORTS, Key::Port, port.unwrap_or(0).into()) == Age::New {
            self.blame(source);
        }
    }

    /// Casts a vote for `source` as the host's main attacker.
    fn blame(&mut self, source: &Endpoint) {
        let key = source.host.hash64() as u32;
        let attacker = &mut self.activity.attacker;
        if key == attacker.key {
            attacker.lead = attacker.lead.saturating_add(1);
        } else if attacker.lead == 0 {
            *attacker = MajorityCandidate { key, lead: 1 };
        } else {
            attacker.lead -= 1;
        }
    }

    /// Counts a failed logon from the host or, if there is an `external` source, to it.
    pub(crate) fn failed_logon(&mut self, auth: &Authentication, external: Option<&Endpoint>) {
        let attempts = auth.attempts.max(1) as f32;
        if let Some(source) = external {
            self.add(host::INBOUND_FAILED_LOGONS, attempts);
            self.blame(source);
        } else {
            self.add(host::FAILED_LOGONS, attempts);
        }
    }

    /// Counts a successful logon from the host, if its pair of account and server is new.
    pub(crate) fn logon_from_host(&mut self, server: &Endpoint) {
        let pair = text_hash(self.event.user.as_deref()) ^ server.host.hash64();
        self.count_new(host::NEW_LOGONS, Key::Logon, pair);
    }

    /// Counts a successful logon or switch of the account.
    pub(crate) fn logon_by_account(&mut self, auth: &Authentication, is_usual_hour: bool) {
        if auth.activity == AuthActivity::Switch {
            return self.add(account::SWITCHES, 1.0);
        }

        self.add(account::LOGONS, 1.0);
        if !is_usual_hour {
            self.add(account::UNUSUAL_HOURS, 1.0);
        }

        let event = self.event;
        if let Some(server) = &event.dst {
            self.count_new(account::NEW_HOSTS, Key::Address, server.host.hash64());
        }
        if let Some(source) = &event.src {
            self.count_new(account::NEW_SOURCES, Key::Source, source.host.hash64());
        }

        let method = mix64(text_hash(auth.service.as_deref())) ^ text_hash(auth.method.as_deref());
        self.count_new(account::NEW_SERVICES, Key::Method, method);
    }
}
