//! Formatting and fast parsing of numbers and IPv4 addresses.

use crate::error::{Error, abbreviate};
use std::net::Ipv4Addr;

/// Formats a number, using an exponent where ECMAScript does. Written in full, `1e308` would be
/// about sixty times as long.
pub(crate) fn format_float(n: f64) -> String {
    let plain = n == 0.0 || !n.is_finite() || (1e-6..1e21).contains(&n.abs());
    if plain { n.to_string() } else { format!("{n:e}") }
}

/// Converts a float that is a non-negative integer to `u64`.
pub(crate) fn float_to_u64(n: f64) -> Result<u64, Error> {
    if !n.is_finite() || n < 0.0 {
        return Err(Error::NotFinite);
    }
    if n.fract() != 0.0 || n >= u64::MAX as f64 {
        return Err(Error::Number(abbreviate(&n.to_string())));
    }
    Ok(n as u64)
}

/// Parses a string of at most 18 decimal digits and nothing else.
#[inline]
pub(crate) fn parse_digits(text: &str) -> Option<u64> {
    if text.is_empty() || text.len() > 18 {
        return None;
    }
    let mut n = 0u64;
    for b in text.bytes() {
        let digit = b.wrapping_sub(b'0');
        if digit > 9 {
            return None;
        }
        n = n * 10 + u64::from(digit);
    }
    Some(n)
}

/// Parses a canonical IPv4 address: four numbers up to 255 without leading zeros.
#[inline]
pub(crate) fn parse_ipv4(text: &str) -> Option<Ipv4Addr> {
    let (mut address, mut part, mut length, mut dots) = (0u32, 0u32, 0, 0);
    for b in text.bytes() {
        let digit = u32::from(b.wrapping_sub(b'0'));
        if digit <= 9 && length < 3 && (length == 0 || part != 0) {
            part = part * 10 + digit;
            length += 1;
        } else if b == b'.' && length > 0 && part <= 255 && dots < 3 {
            address = address << 8 | part;
            (part, length, dots) = (0, 0, dots + 1);
        } else {
            return None;
        }
    }
    (dots == 3 && length > 0 && part <= 255).then(|| Ipv4Addr::from_bits(address << 8 | part))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn format_float_uses_exponent_only_for_extremes() {
        let all = [0.0, -0.5, 12.25, 1e20, 1e308, -2.5e-300].map(format_float);
        assert_eq!(all, ["0", "-0.5", "12.25", "100000000000000000000", "1e308", "-2.5e-300"]);
    }
}
