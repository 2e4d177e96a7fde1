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

/// An unsigned number without an exponent.
#[derive(Clone, Copy)]
pub(crate) struct Decimal {
    /// The digits, without the point.
    pub mantissa: u64,
    pub decimals: usize,
    /// The length of the text.
    pub length: usize,
}

impl Decimal {
    /// With this many digits, the mantissa fits an `i64` and the divisor is exact as an `f64`.
    const MAX_DIGITS: usize = 18;

    /// Reads the number with which `bytes` start, if it is valid in JSON.
    #[inline(always)]
    pub(crate) fn read(bytes: &[u8]) -> Option<Self> {
        let (mut mantissa, mut length) = (0u64, 0);
        let mut digits = |length: &mut usize| {
            let start = *length;
            while let Some(digit @ b'0'..=b'9') = bytes.get(*length) {
                mantissa = mantissa.wrapping_mul(10).wrapping_add(u64::from(digit - b'0'));
                *length += 1;
            }
            (*length > start).then_some(*length - start)
        };
        let (whole, mut decimals) = (digits(&mut length)?, 0);
        if bytes.get(length) == Some(&b'.') {
            length += 1;
            decimals = digits(&mut length)?;
        }
        let is_valid = (whole == 1 || bytes[0] != b'0') && whole + decimals <= Self::MAX_DIGITS;
        is_valid.then_some(Self { mantissa, decimals, length })
    }

    /// Returns the nearest `f64`, if one division yields it (Clinger, "How to read floating point
    /// numbers accurately", PLDI 1990).
    #[inline]
    pub(crate) fn to_f64(self) -> Option<f64> {
        let divisor = 10i64.pow(self.decimals as u32) as f64;
        (self.mantissa < 1 << f64::MANTISSA_DIGITS).then(|| self.mantissa as i64 as f64 / divisor)
    }
}

/// Parses a [`Decimal`] and nothing else.
#[inline]
pub(crate) fn parse_decimal(text: &str) -> Option<f64> {
    Decimal::read(text.as_bytes()).filter(|number| number.length == text.len())?.to_f64()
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
