//! Converts the typed values of a template's substitutions to JSON.
//!
//! In an event log (EVTX), each substitution has a type code.

use jiff::Timestamp;
use jiff::tz::Offset;
use serde_json::Value as Json;

// The types of values.
pub(super) const STRING: u8 = 0x01;
const ANSI_STRING: u8 = 0x02;
const INT8: u8 = 0x03;
const UINT8: u8 = 0x04;
const INT16: u8 = 0x05;
const UINT16: u8 = 0x06;
const INT32: u8 = 0x07;
const UINT32: u8 = 0x08;
const INT64: u8 = 0x09;
const UINT64: u8 = 0x0a;
const REAL32: u8 = 0x0b;
const REAL64: u8 = 0x0c;
const BOOL: u8 = 0x0d;
const GUID: u8 = 0x0f;
const SIZE_T: u8 = 0x10;
const FILE_TIME: u8 = 0x11;
const SYSTEM_TIME: u8 = 0x12;
const SID: u8 = 0x13;
const HEX_INT32: u8 = 0x14;
const HEX_INT64: u8 = 0x15;
pub(super) const BINARY_XML: u8 = 0x21;

/// The flag that makes a type an array of that type.
const ARRAY: u8 = 0x80;

const UPPER_DIGITS: &[u8; 16] = b"0123456789ABCDEF";
const LOWER_DIGITS: &[u8; 16] = b"0123456789abcdef";

/// The value of a substitution, as the log stores it.
#[derive(Clone, Copy, Debug)]
pub(super) struct RawValue<'a> {
    pub kind: u8,
    pub bytes: &'a [u8],
}

impl RawValue<'_> {
    pub fn is_array(self) -> bool {
        self.kind == ARRAY | STRING || self.item_bytes().is_some()
    }

    /// Returns the size of an array's items, if it is known and fixed.
    fn item_bytes(self) -> Option<usize> {
        match self.kind.checked_sub(ARRAY)? {
            INT8 | UINT8 => Some(1),
            INT16 | UINT16 => Some(2),
            INT32 | UINT32 | REAL32 | BOOL | HEX_INT32 => Some(4),
            INT64 | UINT64 | REAL64 | FILE_TIME | HEX_INT64 => Some(8),
            GUID | SYSTEM_TIME => Some(16),
            _ => None,
        }
    }

    /// Returns whether the value is absent or out of range, so that its JSON is `null`.
    pub fn is_null(self) -> bool {
        match (self.kind, self.bytes.len()) {
            (STRING | ANSI_STRING, _) => false,
            (REAL32, 4) | (REAL64, 8) => !real(self.bytes).is_finite(),
            (FILE_TIME, 8) => file_time(self.bytes).is_none(),
            (_, length) => length == 0 && !self.is_array(),
        }
    }

    pub fn to_json(self) -> Option<Json> {
        let mut text = Vec::new();
        self.write(&mut text);
        serde_json::from_slice(&text).ok()
    }

    /// Appends the value as JSON. One with an unknown type or size becomes hexadecimal.
    pub fn write(self, out: &mut Vec<u8>) {
        let Self { kind, bytes } = self;
        match (kind, bytes.len()) {
            (STRING, _) => write_utf16(bytes, out),
            (ANSI_STRING, _) => {
                write_json(bytes.iter().copied().map(char::from).collect::<String>(), out);
            }
            (INT8 | INT16 | INT32 | INT64, 1..=8) => write_json(signed(bytes), out),
            (UINT8 | UINT16 | UINT32 | UINT64 | SIZE_T, 1..=8) => write_json(unsigned(bytes), out),
            (REAL32, 4) | (REAL64, 8) => write_json(real(bytes), out),
            (BOOL, 1..=8) => write_json(unsigned(bytes) != 0, out),
            (GUID, 16) => write_quoted(out, |out| write_guid(bytes, out)),
            (FILE_TIME, 8) => match file_time(bytes) {
                Some(time) => write_quoted(out, |out| write_time(time, out)),
                None => write_json(Json::Null, out),
            },
            (SYSTEM_TIME, 16) => write_json(system_time(bytes), out),
            (SID, 8..) => write_quoted(out, |out| write_sid(bytes, out)),
            (HEX_INT32 | HEX_INT64, 1..=8) => {
                write_quoted(out, |out| write_hex_integer(unsigned(bytes), out));
            }
            _ if self.is_array() => self.write_array(out),
            (_, 0) => write_json(Json::Null, out),
            _ => write_quoted(out, |out| write_hex(bytes, out)),
        }
    }

    fn write_array(self, out: &mut Vec<u8>) {
        let Some(item_bytes) = self.item_bytes() else {
            let strings: Json = utf16(self.bytes).trim_end_matches('\0').split('\0').collect();
            return write_json(strings, out);
        };

        out.push(b'[');
        for (index, bytes) in self.bytes.chunks_exact(item_bytes).enumerate() {
            if index > 0 {
                out.push(b',');
            }
            Self { kind: self.kind & !ARRAY, bytes }.write(out);
        }
        out.push(b']');
    }
}

/// Reads a little-endian integer of up to eight bytes.
pub(super) fn unsigned(bytes: &[u8]) -> u64 {
    bytes.iter().rev().fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}

/// Reads a little-endian integer of one to eight bytes, and extends its sign.
fn signed(bytes: &[u8]) -> i64 {
    let unused_bits = 64 - 8 * bytes.len() as u32;
    (unsigned(bytes) << unused_bits) as i64 >> unused_bits
}

/// Reads a floating-point number of four or eight bytes.
fn real(bytes: &[u8]) -> f64 {
    let bits = unsigned(bytes);
    if bytes.len() == 4 { f32::from_bits(bits as u32).into() } else { f64::from_bits(bits) }
}

pub(super) fn utf16(bytes: &[u8]) -> String {
    let (units, _) = bytes.as_chunks::<2>();
    encoding_rs::UTF_16LE.decode_without_bom_handling(units.as_flattened()).0.into_owned()
}

/// Reads a `FILETIME`: 100 ns ticks since 1601.
fn file_time(bytes: &[u8]) -> Option<Timestamp> {
    const UNIX_EPOCH_MICROS: i64 = 11_644_473_600_000_000;
    Timestamp::from_microsecond((unsigned(bytes) / 10) as i64 - UNIX_EPOCH_MICROS).ok()
}

/// Formats a `SYSTEMTIME`: eight 16-bit numbers.
fn system_time(bytes: &[u8]) -> String {
    let [year, month, _weekday, day, hour, minute, second, millis] =
        std::array::from_fn(|index| unsigned(&bytes[index * 2..index * 2 + 2]));
    format!("{year:04}-{month:02}-{day:02}T{hour:02}:{minute:02}:{second:02}.{millis:03}Z")
}

pub(super) fn write_json(value: impl Into<Json>, out: &mut Vec<u8>) {
    let value: Json = value.into();
    // Writing to memory cannot fail.
    let _ = serde_json::to_writer(out, &value);
}

/// Writes a string whose content needs no escapes.
fn write_quoted(out: &mut Vec<u8>, write_content: impl FnOnce(&mut Vec<u8>)) {
    out.push(b'"');
    write_content(out);
    out.push(b'"');
}

/// Writes a string without its terminating zeros.
fn write_utf16(bytes: &[u8], out: &mut Vec<u8>) {
    let (mut pairs, _) = bytes.as_chunks::<2>();
    while let [rest @ .., [0, 0]] = pairs {
        pairs = rest;
    }

    // Unlike `all`, the fold has no early exit, so it is vectorized.
    let is_plain = pairs.iter().fold(true, |is_plain, pair| {
        let unit = u16::from_le_bytes(*pair);
        let is_printable = (0x20..0x7f).contains(&unit);
        is_plain & is_printable & (unit != u16::from(b'"')) & (unit != u16::from(b'\\'))
    });
    if is_plain {
        write_quoted(out, |out| out.extend(pairs.iter().map(|[low, _]| *low)));
    } else {
        write_json(utf16(pairs.as_flattened()), out);
    }
}

fn write_hex(bytes: &[u8], out: &mut Vec<u8>) {
    for byte in bytes {
        out.extend_from_slice(&hex_digits(*byte));
    }
}

fn hex_digits(byte: u8) -> [u8; 2] {
    [UPPER_DIGITS[usize::from(byte >> 4)], UPPER_DIGITS[usize::from(byte & 0xf)]]
}

/// Writes a number as in `0x3e7`.
fn write_hex_integer(number: u64, out: &mut Vec<u8>) {
    let digits = number.max(1).ilog2() / 4 + 1;
    out.extend_from_slice(b"0x");
    out.extend((0..digits).rev().map(|place| LOWER_DIGITS[(number >> (4 * place)) as usize & 0xf]));
}

/// Writes a GUID, whose first three groups are little-endian.
fn write_guid(bytes: &[u8], out: &mut Vec<u8>) {
    /// The offset in the text of each byte's digits.
    const OFFSETS: [usize; 16] = [6, 4, 2, 0, 11, 9, 16, 14, 19, 21, 24, 26, 28, 30, 32, 34];

    let mut text = [b'-'; 36];
    for (byte, at) in bytes.iter().zip(OFFSETS) {
        text[at..at + 2].copy_from_slice(&hex_digits(*byte));
    }
    out.extend_from_slice(&text);
}

/// Writes a time after the year 0, with microseconds.
fn write_time(time: Timestamp, out: &mut Vec<u8>) {
    let time = Offset::UTC.to_datetime(time);
    let mut text = *b"0000-00-00T00:00:00.000000Z";
    set_digits(&mut text[0..4], time.year().into());
    set_digits(&mut text[5..7], time.month().into());
    set_digits(&mut text[8..10], time.day().into());
    set_digits(&mut text[11..13], time.hour().into());
    set_digits(&mut text[14..16], time.minute().into());
    set_digits(&mut text[17..19], time.second().into());
    set_digits(&mut text[20..26], time.subsec_nanosecond() / 1_000);
    out.extend_from_slice(&text);
}

fn set_digits(digits: &mut [u8], mut number: i32) {
    for digit in digits.iter_mut().rev() {
        *digit = b'0' + (number % 10) as u8;
        number /= 10;
    }
}

/// Writes a security identifier. Only its authority is big-endian.
fn write_sid(bytes: &[u8], out: &mut Vec<u8>) {
    let revision = u64::from(bytes[0]);
    let authority = bytes[2..8].iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte));
    let (words, _) = bytes[8..].as_chunks::<4>();
    let subauthorities = words.iter().map(|word| unsigned(word));

    out.push(b'S');
    for part in [revision, authority].into_iter().chain(subauthorities) {
        out.push(b'-');
        write_json(part, out);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::collection::vec;
    use proptest::prelude::*;
    use serde_json::json;

    fn convert(kind: u8, bytes: &[u8]) -> Json {
        RawValue { kind, bytes }.to_json().unwrap()
    }

    #[test]
    fn values_have_the_notation_of_exports() {
        let guid: Vec<u8> = (0xa0..0xb0).collect();
        assert_eq!(convert(GUID, &guid), "A3A2A1A0-A5A4-A7A6-A8A9-AAABACADAEAF");
        assert_eq!(convert(SID, &[1, 1, 0, 0, 0, 0, 0, 5, 18, 0, 0, 0]), "S-1-5-18");
        assert_eq!(convert(STRING, b"a\0\\\0\0\x01\0\0"), "a\\\u{100}");
        assert_eq!(convert(ARRAY | STRING, b"a\0\0\0b\0\0\0"), json!(["a", "b"]));
        assert_eq!(convert(ARRAY | INT8, &[1, 0xff]), json!([1, -1]));
        assert_eq!(convert(HEX_INT32, &[0; 4]), "0x0");
    }

    proptest! {
        #[test]
        fn predicates_agree_with_json(bytes in vec(prop_oneof![Just(0xff), any::<u8>()], 0..18)) {
            for kind in 0..=u8::MAX {
                let value = RawValue { kind, bytes: &bytes };
                let json = convert(kind, &bytes);
                prop_assert_eq!(value.is_null(), json.is_null());
                prop_assert_eq!(value.is_array(), json.is_array());
            }
        }

        #[test]
        fn numbers_agree_with_standard_formatting(number in any::<u64>(), shift in 0..64_u32) {
            let number = number >> shift;
            let bytes = number.to_le_bytes();
            let time = file_time(&bytes).map(|time| format!("{time:.6}"));
            prop_assert_eq!(convert(FILE_TIME, &bytes), Json::from(time));
            prop_assert_eq!(convert(HEX_INT64, &bytes), Json::from(format!("{number:#x}")));
        }
    }
}
