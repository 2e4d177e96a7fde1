//! Appends integers, times, addresses and JSON strings to a line buffer. The digits are
//! written directly, because `fmt` would dominate the generator's run time.

use crate::calendar::civil;
use domain::Timestamp;
use std::io::Write;
use std::net::IpAddr;

/// Appends `parts` in order.
#[inline]
pub(super) fn put(line: &mut Vec<u8>, parts: &[&[u8]]) {
    for part in parts {
        line.extend_from_slice(part);
    }
}

pub(super) fn int(line: &mut Vec<u8>, n: u64) {
    let mut digits = [0u8; 20];
    let mut at = digits.len();
    let mut rest = n;
    loop {
        at -= 1;
        digits[at] = b'0' + (rest % 10) as u8;
        rest /= 10;
        if rest == 0 {
            break;
        }
    }
    line.extend_from_slice(&digits[at..]);
}

/// Appends an integer, zero-padded to `width` digits.
pub(super) fn padded(line: &mut Vec<u8>, n: u64, width: usize) {
    let mut scale = 1;
    for _ in 1..width {
        scale *= 10;
        if n < scale {
            line.push(b'0');
        }
    }
    int(line, n);
}

/// Appends seconds with six decimals, as Zeek prints `time` and `interval`.
pub(super) fn seconds(line: &mut Vec<u8>, secs: f64) {
    micros(line, (secs.max(0.0) * 1e6).round() as i64);
}

/// Appends microseconds as seconds with six decimals.
pub(super) fn micros(line: &mut Vec<u8>, micros: i64) {
    if micros < 0 {
        line.push(b'-');
    }
    let n = micros.unsigned_abs();
    int(line, n / 1_000_000);
    line.push(b'.');
    padded(line, n % 1_000_000, 6);
}

pub(super) fn ip(line: &mut Vec<u8>, addr: IpAddr) {
    match addr {
        IpAddr::V4(addr) => join(line, b'.', addr.octets(), |line, octet| int(line, octet.into())),
        IpAddr::V6(addr) => text(line, format_args!("{addr}")),
    }
}

/// Appends each of `items` with `write`, with `separator` between them.
#[inline]
pub(super) fn join<T>(
    line: &mut Vec<u8>,
    separator: u8,
    items: impl IntoIterator<Item = T>,
    mut write: impl FnMut(&mut Vec<u8>, T),
) {
    for (i, item) in items.into_iter().enumerate() {
        if i > 0 {
            line.push(separator);
        }
        write(line, item);
    }
}

pub(super) fn text(line: &mut Vec<u8>, args: std::fmt::Arguments<'_>) {
    // Writing to a `Vec` cannot fail.
    let _ = line.write_fmt(args);
}

/// Appends the low `bytes` bytes of `n` in hex, with an optional separator.
pub(super) fn hex(line: &mut Vec<u8>, n: u128, bytes: usize, separator: Option<u8>) {
    const DIGITS: &[u8; 16] = b"0123456789abcdef";
    for i in (0..bytes).rev() {
        let byte = (n >> (8 * i)) as u8;
        line.push(DIGITS[usize::from(byte >> 4)]);
        line.push(DIGITS[usize::from(byte & 15)]);
        if let Some(separator) = separator
            && i > 0
        {
            line.push(separator);
        }
    }
}

/// Appends a quoted JSON string.
pub(super) fn json(line: &mut Vec<u8>, value: &str) {
    line.push(b'"');
    for &b in value.as_bytes() {
        match b {
            b'"' | b'\\' => line.extend_from_slice(&[b'\\', b]),
            0..=0x1f => text(line, format_args!("\\u{b:04x}")),
            _ => line.push(b),
        }
    }
    line.push(b'"');
}

/// Appends a time as `2026-03-02T09:00:00.000000`, without a zone.
pub(crate) fn iso(line: &mut Vec<u8>, time: Timestamp) {
    line.extend_from_slice(format!("{:.6}", civil(time)).as_bytes());
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::{Uid, base62};
    use proptest::prelude::*;

    fn line(write: impl FnOnce(&mut Vec<u8>)) -> String {
        let mut out = Vec::new();
        write(&mut out);
        String::from_utf8(out).unwrap()
    }

    proptest! {
        #[test]
        fn values_round_trip(n: u64, t in 0i64..4_000_000_000_000_000, s: String, a: [u8; 4]) {
            prop_assert_eq!(line(|l| int(l, n)), n.to_string());
            prop_assert_eq!(line(|l| padded(l, n % 10_000, 6)), format!("{:06}", n % 10_000));
            prop_assert_eq!(
                line(|l| micros(l, t)),
                format!("{}.{:06}", t / 1_000_000, t % 1_000_000)
            );
            prop_assert_eq!(line(|l| ip(l, a.into())), IpAddr::from(a).to_string());
            let back: String = serde_json::from_str(&line(|l| json(l, &s))).unwrap();
            prop_assert_eq!(back, s);
        }
    }

    #[test]
    fn formats_ids_and_dates() {
        let uid = Uid { high: u64::MAX, low: u32::MAX };
        assert_eq!(line(|l| base62(l, b'C', uid)).len(), 18);
        assert_eq!(line(|l| hex(l, 0xab01, 2, Some(b':'))), "ab:01");
        let t = Timestamp::from_micros(1_772_442_000_000_042);
        assert_eq!(line(|l| iso(l, t)), "2026-03-02T09:00:00.000042");
    }
}
