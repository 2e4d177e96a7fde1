//! Formatting and fast parsing of numbers and IPv4 addresses.

use crate::error::{Error, abbreviate};
use std::net::Ipv4Addr;

/// Formats a number, using an exponent where ECMAScript does. Written in full, `1e308` would be
/// about sixty times as long.
pub(crate) fn format_float(number: f64) -> String {
    let is_plain = number == 0.0 || !number.is_finite() || (1e-6..1e21).contains(&number.abs());
    if is_plain { number.to_string() } else { format!("{number:e}") }
}

/// Converts a float that is a non-negative integer to `u64`.
pub(crate) fn float_to_u64(number: f64) -> Result<u64, Error> {
    if !number.is_finite() || number < 0.0 {
        return Err(Error::NotFinite);
    }
    if number.fract() != 0.0 || number >= u64::MAX as f64 {
        return Err(Error::Number(abbreviate(&number.to_string())));
    }
    Ok(number as u64)
}

/// Parses a string of at most 18 decimal digits and nothing else.
#[inline]
pub(crate) fn parse_digits(text: &str) -> Option<u64> {
    if text.is_empty() || text.len() > Decimal::MAX_DIGITS {
        return None;
    }

    let mut number = 0u64;
    for byte in text.bytes() {
        let digit = byte.wrapping_sub(b'0');
        if digit > 9 {
            return None;
        }
        number = number * 10 + u64::from(digit);
    }
    Some(number)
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
        let mut mantissa = 0;
        let whole = append_digits(bytes, &mut mantissa)?;
        let mut length = whole;
        let mut decimals = 0;
        if let [b'.', fraction @ ..] = &bytes[whole..] {
            decimals = append_digits(fraction, &mut mantissa)?;
            length += 1 + decimals;
        }

        // JSON forbids leading zeros. The limit on digits also rejects a mantissa that has wrapped.
        let is_valid = (whole == 1 || bytes[0] != b'0') && whole + decimals <= Self::MAX_DIGITS;
        is_valid.then_some(Self { mantissa, decimals, length })
    }

    /// Returns the nearest `f64`, if one division yields it (Clinger, "How to read floating point
    /// numbers accurately", PLDI 1990).
    #[inline]
    pub(crate) fn to_f64(self) -> Option<f64> {
        let divisor = POWERS_OF_TEN[self.decimals] as f64;
        (self.mantissa < 1 << f64::MANTISSA_DIGITS).then(|| self.mantissa as i64 as f64 / divisor)
    }
}

const POWERS_OF_TEN: [u64; Decimal::MAX_DIGITS] = {
    let mut powers = [1; Decimal::MAX_DIGITS];
    let mut exponent = 1;
    while exponent < powers.len() {
        powers[exponent] = 10 * powers[exponent - 1];
        exponent += 1;
    }
    powers
};

/// Appends the leading digits of `bytes` to `number`, which may wrap, and returns their count
/// unless there are none. The first eight are read at once, because the CPU mispredicts the end of
/// a loop over them.
#[inline(always)]
fn append_digits(bytes: &[u8], number: &mut u64) -> Option<usize> {
    let mut count = 0;
    if let Some(&word) = bytes.first_chunk() {
        let splat = |byte| u64::from_le_bytes([byte; 8]);
        let values = u64::from_le_bytes(word) ^ splat(b'0');
        // Sets the high bit of each value above 9. A carry affects only the bytes after such a one.
        let others = (values.wrapping_add(splat(0x80 - 10)) | values) & splat(0x80);
        count = others.trailing_zeros() as usize / 8;

        // The shift drops the bytes after the digits and adds leading zeros.
        let digits = values.checked_shl(8 * (8 - count as u32))?;
        *number = number.wrapping_mul(POWERS_OF_TEN[count]).wrapping_add(join_digits(digits));
    }

    while let Some(digit @ b'0'..=b'9') = bytes.get(count) {
        *number = number.wrapping_mul(10).wrapping_add(u64::from(digit - b'0'));
        count += 1;
    }
    (count > 0).then_some(count)
}

/// Returns the number whose eight digits are the bytes of `digits`, starting with the lowest byte.
#[inline(always)]
const fn join_digits(digits: u64) -> u64 {
    let pairs = (digits * 10 + (digits >> 8)) & 0x00ff_00ff_00ff_00ff;
    let fours = (pairs * 100 + (pairs >> 16)) & 0x0000_ffff_0000_ffff;
    (fours * 10_000 + (fours >> 32)) & 0xffff_ffff
}

/// Parses a [`Decimal`] and nothing else.
#[inline]
pub(crate) fn parse_decimal(text: &str) -> Option<f64> {
    Decimal::read(text.as_bytes()).filter(|number| number.length == text.len())?.to_f64()
}

/// Parses a canonical IPv4 address: four numbers up to 255 without leading zeros.
#[inline]
pub(crate) fn parse_ipv4(text: &str) -> Option<Ipv4Addr> {
    let mut address = 0u32;
    let mut dots = 0;
    let mut octet = 0u32;
    let mut digits = 0;

    for byte in text.bytes() {
        let digit = u32::from(byte.wrapping_sub(b'0'));
        if digit <= 9 && digits < 3 && (digits == 0 || octet != 0) {
            octet = octet * 10 + digit;
            digits += 1;
        } else if byte == b'.' && digits > 0 && octet <= 255 && dots < 3 {
            address = address << 8 | octet;
            dots += 1;
            octet = 0;
            digits = 0;
        } else {
            return None;
        }
    }

    (dots == 3 && digits > 0 && octet <= 255).then(|| Ipv4Addr::from_bits(address << 8 | octet))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn digits_end_at_any_other_byte() {
        for length in 0..=Decimal::MAX_DIGITS {
            let digits = &"987654309999999912"[..length];
            for end in (0..=u8::MAX).filter(|byte| !byte.is_ascii_digit()) {
                for rest in [&b""[..], b"12345678"] {
                    let text = [digits.as_bytes(), &[end], rest].concat();
                    let mut number = 0;
                    let count = append_digits(&text, &mut number);
                    assert_eq!(count, (length > 0).then_some(length));
                    assert_eq!(number, digits.parse().unwrap_or(0u64));
                }
            }
        }
    }

    #[test]
    fn format_float_uses_exponent_only_for_extremes() {
        let all = [0.0, -0.5, 12.25, 1e20, 1e308, -2.5e-300].map(format_float);
        assert_eq!(all, ["0", "-0.5", "12.25", "100000000000000000000", "1e308", "-2.5e-300"]);
    }
}
