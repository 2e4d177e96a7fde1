//! Reserved networks that must never be blocked, and IPv4 addresses embedded in IPv6.

use ipnet::{IpNet, Ipv4Net, Ipv6Net};
use std::net::{IpAddr, Ipv4Addr};

/// Networks that no response may affect, with their descriptions.
const RESERVED: [(&str, &str); 13] = [
    ("0.0.0.0/8", "unspecified"),
    ("127.0.0.0/8", "loopback"),
    ("169.254.0.0/16", "link-local, used by cloud metadata services"),
    ("224.0.0.0/4", "multicast"),
    ("240.0.0.0/4", "reserved or broadcast"),
    ("100.100.100.200/32", "a cloud metadata service"),
    ("168.63.129.16/32", "a cloud metadata service"),
    ("192.0.0.192/32", "a cloud metadata service"),
    ("fd00:ec2::/64", "a cloud metadata service"),
    ("::/128", "unspecified"),
    ("::1/128", "loopback"),
    ("fe80::/10", "link-local"),
    ("ff00::/8", "multicast"),
];

/// IPv6 prefixes that are directly followed by an IPv4 address, with their lengths: IPv4-mapped
/// (RFC 4291), NAT64 (RFC 6052) and 6to4 (RFC 3056).
const V4_EMBEDDING_PREFIXES: [(&str, u8); 3] =
    [("::ffff:0:0/96", 96), ("64:ff9b::/96", 96), ("2002::/16", 16)];

pub(crate) fn overlaps(a: IpNet, b: IpNet) -> bool {
    a.contains(&b) || b.contains(&a)
}

/// Returns whether `network` is a single address.
pub(crate) fn is_single(network: IpNet) -> bool {
    network.prefix_len() == network.max_prefix_len()
}

/// Formats a network, omitting the prefix length for a single address.
pub(crate) fn format_net(network: IpNet) -> String {
    if is_single(network) { network.addr().to_string() } else { network.to_string() }
}

/// Returns `network` and the IPv4 network embedded in it, if any.
pub(super) fn aliases(network: IpNet) -> impl Iterator<Item = IpNet> {
    let embedded = if let IpNet::V6(v6) = network { embedded_v4(v6) } else { None };
    std::iter::once(network.trunc()).chain(embedded)
}

fn embedded_v4(network: Ipv6Net) -> Option<IpNet> {
    let has_prefix = |(text, _): &&(&str, u8)| {
        text.parse().is_ok_and(|prefix: IpNet| overlaps(prefix, IpNet::V6(network)))
    };
    let (_, bits) = V4_EMBEDDING_PREFIXES.iter().find(has_prefix)?;

    // Shift out the prefix, then keep the 32 bits that followed it.
    let v4_bits = network.trunc().addr().to_bits() << bits >> (u128::BITS - u32::BITS);
    let prefix = network.prefix_len().saturating_sub(*bits).min(32);
    Some(Ipv4Net::new_assert(Ipv4Addr::from_bits(v4_bits as u32), prefix).trunc().into())
}

pub(super) fn find_reserved(network: IpNet) -> Option<(IpNet, &'static str)> {
    let parse = |(text, description): (&str, _)| Some((text.parse().ok()?, description));
    RESERVED.into_iter().filter_map(parse).find(|(reserved, _)| overlaps(*reserved, network))
}

/// Converts an address to a host network, unwrapping IPv4-mapped addresses.
pub(super) fn network_of(address: IpAddr) -> IpNet {
    address.to_canonical().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn table_entries_are_canonical_networks() {
        let texts = RESERVED.iter().map(|(text, _)| text);
        for text in texts.chain(V4_EMBEDDING_PREFIXES.iter().map(|(text, _)| text)) {
            let network: IpNet = text.parse().unwrap();
            assert_eq!(network, network.trunc());
        }
    }

    #[test]
    fn embedded_ipv4_network_is_extracted() {
        for (text, expected) in [
            ("::ffff:192.0.2.7/128", "192.0.2.7/32"),
            ("64:ff9b::192.0.2.7/128", "192.0.2.7/32"),
            ("64:ff9b::10.0.0.0/104", "10.0.0.0/8"),
            ("64:ff9b::/64", "0.0.0.0/0"),
            ("2002:c000:207::/48", "192.0.2.7/32"),
            ("2002:c000:207:1::/64", "192.0.2.7/32"),
        ] {
            let all: Vec<IpNet> = aliases(text.parse().unwrap()).collect();
            assert_eq!(all[1], expected.parse::<IpNet>().unwrap(), "{text}");
        }
        assert_eq!(aliases("2001:db8::/64".parse().unwrap()).count(), 1);
    }
}
