//! Entities: the hosts and accounts that events are about, and by which all state is keyed.

use crate::Text;
use crate::entropy::mix64;
use derive_more::Display;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::fmt;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};

/// A host, identified by address or by name.
///
/// It serializes as a string, which is readable in JSON and needs no tag in the binary codec.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Display)]
pub enum Host {
    #[display("{_0}")]
    Ip(IpAddr),
    /// A name, used if the log has no address.
    #[display("{_0}")]
    Name(Text),
}

impl Host {
    /// Parses an IP address, or falls back to a name. An IPv4-mapped address from a dual-stack
    /// socket (`::ffff:192.0.2.1`) becomes plain IPv4.
    pub fn parse(text: &str) -> Self {
        // This runs for every event, so skip the parsers for text that cannot be an address.
        let may_be_v4 = text.starts_with(|c: char| c.is_ascii_digit()) && text.contains('.');
        if may_be_v4 && let Ok(address) = text.parse::<Ipv4Addr>() {
            return Self::Ip(IpAddr::V4(address));
        }
        if text.contains(':')
            && let Ok(address) = text.parse::<Ipv6Addr>()
        {
            return Self::Ip(address.to_canonical());
        }
        Self::Name(text.into())
    }

    /// Returns whether the host is inside the organization.
    ///
    /// That covers private, shared (100.64.0.0/10), loopback, link-local, unique-local, multicast
    /// and broadcast addresses, and unqualified names, which sensors use for their own machines.
    /// [`Event::is_src_internal`](crate::Event::is_src_internal) also covers public networks.
    #[inline]
    pub fn is_internal(&self) -> bool {
        match self {
            Self::Ip(IpAddr::V4(address)) => {
                address.is_private()
                    || matches!(address.octets(), [100, 64..=127, ..])
                    || address.is_loopback()
                    || address.is_link_local()
                    || address.is_multicast()
                    || address.is_broadcast()
                    || address.is_unspecified()
            }
            Self::Ip(IpAddr::V6(address)) => {
                address.is_loopback()
                    || address.is_unspecified()
                    || address.is_multicast()
                    || address.is_unique_local()
                    || address.is_unicast_link_local()
            }
            Self::Name(name) => !name.contains('.'),
        }
    }

    pub const fn is_loopback(&self) -> bool {
        match self {
            Self::Ip(IpAddr::V4(address)) => address.is_loopback(),
            Self::Ip(IpAddr::V6(address)) => address.is_loopback(),
            Self::Name(_) => false,
        }
    }

    /// Returns a 64-bit hash that is stable across machines and runs.
    #[inline]
    pub fn hash64(&self) -> u64 {
        // Only the commonest case is small enough to be inlined.
        #[inline(never)]
        fn hash_other(host: &Host) -> u64 {
            match host {
                Host::Ip(IpAddr::V4(address)) => mix64(u64::from(address.to_bits())),
                Host::Ip(IpAddr::V6(address)) => {
                    let bits = address.to_bits();
                    mix64(mix64((bits >> 64) as u64) ^ bits as u64)
                }
                Host::Name(name) => hash_bytes(name.as_bytes()),
            }
        }

        if let Self::Ip(IpAddr::V4(address)) = self {
            mix64(address.to_bits().into())
        } else {
            hash_other(self)
        }
    }
}

const MAX_IPV4_TEXT_LEN: usize = 15;

/// Formats an address like [`Ipv4Addr`]'s `Display`, but five times faster. Every event sent to
/// another node formats several hosts.
fn format_ipv4(address: Ipv4Addr, out: &mut [u8; MAX_IPV4_TEXT_LEN]) -> &str {
    let mut end = 0;
    let mut push = |byte: u8| {
        out[end] = byte;
        end += 1;
    };

    for (index, octet) in address.octets().into_iter().enumerate() {
        if index > 0 {
            push(b'.');
        }
        if octet >= 100 {
            push(b'0' + octet / 100);
        }
        if octet >= 10 {
            push(b'0' + octet / 10 % 10);
        }
        push(b'0' + octet % 10);
    }

    // The buffer contains only ASCII digits and dots.
    std::str::from_utf8(&out[..end]).unwrap_or_default()
}

impl Serialize for Host {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Ip(IpAddr::V4(address)) => {
                serializer.serialize_str(format_ipv4(*address, &mut [0; MAX_IPV4_TEXT_LEN]))
            }
            Self::Ip(IpAddr::V6(address)) => serializer.collect_str(address),
            Self::Name(name) => serializer.serialize_str(name),
        }
    }
}

impl<'de> Deserialize<'de> for Host {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct HostVisitor;
        impl de::Visitor<'_> for HostVisitor {
            type Value = Host;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("an IP address or a host name")
            }

            fn visit_str<E: de::Error>(self, text: &str) -> Result<Host, E> {
                Ok(Host::parse(text))
            }
        }

        deserializer.deserialize_str(HostVisitor)
    }
}

/// Returns a 64-bit hash that is stable across machines and runs, for state keys and categories.
///
/// It is not cryptographic: an adversary can find collisions with about 2^32 inputs.
#[inline]
pub fn hash_bytes(bytes: &[u8]) -> u64 {
    let mut hash = mix64(bytes.len() as u64);
    let (words, tail) = bytes.as_chunks::<8>();
    for word in words {
        hash = mix64(hash ^ u64::from_le_bytes(*word));
    }

    if tail.is_empty() {
        return hash;
    }

    // Both ways give the tail as a little-endian number, but the first needs only one load.
    let tail = match bytes.last_chunk::<8>() {
        Some(last) => u64::from_le_bytes(*last) >> (64 - 8 * tail.len()),
        None => tail.iter().rev().fold(0u64, |word, &byte| (word << 8) | u64::from(byte)),
    };
    mix64(hash ^ tail)
}

/// The owner of an event's state: the source host, or the user of an authentication or command.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Entity {
    Host(Host),
    User(Text),
    /// The log source, used if a record identifies no host or user.
    Source(Text),
}

/// The name of an aggregate entity, and the separator before its target.
const CROWD_NAME: &str = "many sources";
const CROWD_SEPARATOR: &str = " against ";

impl Entity {
    /// Returns the entity of a finding that stands for many sources, such as a flood on `target`.
    ///
    /// It is deliberately not a host: a playbook would block the victim.
    pub fn crowd(target: Option<&Host>) -> Self {
        Self::Source(match target {
            Some(host) => format!("{CROWD_NAME}{CROWD_SEPARATOR}{host}").into(),
            None => CROWD_NAME.into(),
        })
    }

    /// Returns whether this entity stands for many sources.
    pub fn is_crowd(&self) -> bool {
        matches!(self, Self::Source(name) if name == CROWD_NAME) || self.crowd_target().is_some()
    }

    pub fn crowd_target(&self) -> Option<Host> {
        let Self::Source(name) = self else { return None };
        name.strip_prefix(CROWD_NAME)?.strip_prefix(CROWD_SEPARATOR).map(Host::parse)
    }

    /// Returns the key of this entity's state.
    pub fn id(&self) -> EntityId {
        EntityId(match self {
            Self::Host(host) => host.hash64(),
            // The letters keep a host, a user and a source with the same name apart.
            Self::User(name) => mix64(hash_bytes(name.as_bytes()) ^ u64::from(b'u')),
            Self::Source(name) => mix64(hash_bytes(name.as_bytes()) ^ u64::from(b's')),
        })
    }

    /// Calls `f` with the entity's display text. An IPv4 address is formatted on the stack.
    pub fn with_text<R>(&self, f: impl FnOnce(&str) -> R) -> R {
        match self {
            Self::Host(Host::Ip(IpAddr::V4(address))) => {
                f(format_ipv4(*address, &mut [0; MAX_IPV4_TEXT_LEN]))
            }
            Self::Host(Host::Ip(IpAddr::V6(address))) => f(&address.to_string()),
            Self::Host(Host::Name(text)) | Self::User(text) | Self::Source(text) => f(text),
        }
    }

    pub const fn kind(&self) -> &'static str {
        match self {
            Self::Host(_) => "host",
            Self::User(_) => "user",
            Self::Source(_) => "source",
        }
    }
}

impl fmt::Display for Entity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Host(host) => write!(f, "{host}"),
            Self::User(name) | Self::Source(name) => f.write_str(name),
        }
    }
}

/// The hash of an [`Entity`], which keys state tables and selects the shard.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct EntityId(pub u64);

impl EntityId {
    /// Returns this entity's shard out of `shards`. It uses the high bits, so that the shard is
    /// independent of the table slot.
    pub fn shard(self, shards: usize) -> usize {
        ((u128::from(self.0) * shards as u128) >> 64) as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;
    use proptest::prelude::*;

    proptest! {
        /// Stored records depend on this encoding.
        #[test]
        fn host_round_trips_as_display_text(bits: u32, wide: u128, name: String) {
            let v4 = Host::Ip(IpAddr::V4(Ipv4Addr::from_bits(bits)));
            let v6 = Host::Ip(Ipv6Addr::from_bits(wide).to_canonical());
            for host in [v4, v6, Host::parse(&name)] {
                let text = Text::from(host.to_string());
                let borrowed = Entity::Host(host.clone()).with_text(|borrowed| borrowed == text);
                prop_assert!(borrowed);
                let bytes = codec::encode(1, &host).unwrap();
                prop_assert_eq!(&bytes, &codec::encode(1, &text).unwrap());
                prop_assert_eq!(codec::decode::<Host>(1, &bytes).unwrap(), host);
            }
        }

        #[test]
        fn host_parse_agrees_with_std(text in "[0-9a-f.:%]{0,18}") {
            let expected = text.parse::<IpAddr>().map_or_else(
                |_| Host::Name(text.clone().into()),
                |address| Host::Ip(address.to_canonical()),
            );
            prop_assert_eq!(Host::parse(&text), expected);
        }
    }

    #[test]
    fn is_internal_classifies_addresses_and_names() {
        assert!(Host::parse("192.168.1.4").is_internal());
        assert!(Host::parse("100.127.0.1").is_internal());
        assert!(!Host::parse("100.128.0.1").is_internal());
        assert!(Host::parse("fd77::1").is_internal());
        assert!(!Host::parse("8.8.8.8").is_internal());
        assert!(!Host::parse("host.example.org").is_internal());
        assert!(Host::parse("LabSZ").is_internal());
    }

    #[test]
    fn ipv4_mapped_address_parses_as_ipv4() {
        let plain = Host::parse("203.0.113.9");
        assert_eq!(
            ["::ffff:203.0.113.9", "::FFFF:cb00:7109"].map(Host::parse),
            [&plain, &plain].map(Host::clone)
        );
        assert!(Host::parse("::ffff:10.1.0.99").is_internal());
        assert_eq!(Host::parse("::1").to_string(), "::1");
    }

    #[test]
    fn entities_spread_evenly_over_shards() {
        let mut count = [0usize; 4];
        for i in 0..40_000u32 {
            let e = Entity::Host(Host::Ip(IpAddr::V4(std::net::Ipv4Addr::from_bits(i))));
            count[e.id().shard(4)] += 1;
        }
        assert!(count.iter().all(|&c| (9_500..10_500).contains(&c)), "{count:?}");
    }
}
