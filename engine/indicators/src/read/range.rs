//! Address ranges, which are stored as the networks that cover them exactly.

use crate::value::IndicatorValue;
use derive_more::Display;
use ipnet::{IpNet, Ipv4Subnets, Ipv6Subnets};
use std::net::IpAddr;

/// The marks between the ends of a range.
const MARKS: [&str; 5] = ["-", "–", "—", "..", " to "];

/// An inclusive range of addresses of one family.
#[derive(Clone, Copy, Debug, Display)]
#[display("{}-{}", self.first, self.last)]
pub(super) struct AddressRange {
    first: IpAddr,
    last: IpAddr,
}

impl AddressRange {
    /// Parses `first-last`, where `last` may be only the final byte of an IPv4 address.
    pub fn parse(text: &str) -> Option<Self> {
        let (first, last) = MARKS.iter().find_map(|mark| text.split_once(mark))?;
        match (address(first)?, last.trim().parse::<u8>()) {
            (IpAddr::V4(first), Ok(end)) => {
                let [a, b, c, _] = first.octets();
                Self::new(first.into(), [a, b, c, end].into())
            }
            (first, _) => Self::new(first, address(last)?),
        }
    }

    /// Parses the two ends of a range.
    pub fn from_ends(first: &str, last: &str) -> Option<Self> {
        let last = address(last)?;
        Self::new(address(first)?, last)
    }

    /// Parses a range at the start of a list's line, given as its first word and the rest. Returns
    /// the text after the range too.
    pub fn split<'a>(first: &str, rest: &'a str) -> Option<(Self, &'a str)> {
        let split_word = |text: &'a str| text.split_once(char::is_whitespace).unwrap_or((text, ""));
        // The mark starts the second word, as in `A - B` or `A -B`.
        if let Some(after) = MARKS.iter().find_map(|mark| rest.strip_prefix(mark.trim_start())) {
            let (last, rest) = split_word(after.trim_start());
            return Some((Self::from_ends(first, last)?, rest));
        }

        let (last, rest) = split_word(rest);
        // The mark ends the first word, as in `A- B`.
        if let Some(first) = MARKS.iter().find_map(|mark| first.strip_suffix(mark)) {
            return Some((Self::from_ends(first, last)?, rest));
        }

        // Three addresses in a row are a list.
        let range = Self::from_ends(first, last).filter(Self::is_plausible)?;
        let (third, _) = split_word(rest.trim_start());
        address(third).is_none().then_some((range, rest))
    }

    fn new(first: IpAddr, last: IpAddr) -> Option<Self> {
        (first.is_ipv4() == last.is_ipv4() && first <= last).then_some(Self { first, last })
    }

    /// Returns whether two addresses without a mark between them are a range rather than
    /// unrelated: they share a /16 (IPv6: /48) or delimit exactly one network.
    pub fn is_plausible(&self) -> bool {
        let prefix = if self.first.is_ipv4() { 16 } else { 48 };
        IpNet::new(self.first, prefix).is_ok_and(|net| net.contains(&self.last))
            || self.networks().len() == 1
    }

    /// Returns whether the range is larger than a /8 (IPv6: /19), even if none of its networks is.
    /// Such a range is rejected as an indicator.
    pub fn is_too_broad(&self) -> bool {
        const MAX_V4_ADDRESSES: u32 = 1 << (32 - 8);
        const MAX_V6_ADDRESSES: u128 = 1 << (128 - 19);

        match (self.first, self.last) {
            (IpAddr::V4(first), IpAddr::V4(last)) => {
                last.to_bits() - first.to_bits() >= MAX_V4_ADDRESSES
            }
            (IpAddr::V6(first), IpAddr::V6(last)) => {
                last.to_bits() - first.to_bits() >= MAX_V6_ADDRESSES
            }
            _ => true,
        }
    }

    /// Returns the fewest networks that cover the range. The 0 allows prefixes of any length.
    pub fn networks(&self) -> Vec<IpNet> {
        match (self.first, self.last) {
            (IpAddr::V4(first), IpAddr::V4(last)) => {
                Ipv4Subnets::new(first, last, 0).map(IpNet::V4).collect()
            }
            (IpAddr::V6(first), IpAddr::V6(last)) => {
                Ipv6Subnets::new(first, last, 0).map(IpNet::V6).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// Parses a single address, which may be defanged.
fn address(text: &str) -> Option<IpAddr> {
    match IndicatorValue::parse(text)? {
        IndicatorValue::Net(net) if net.prefix_len() == net.max_prefix_len() => Some(net.addr()),
        _ => None,
    }
}
