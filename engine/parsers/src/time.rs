//! Timestamp parsing: epoch seconds, milliseconds, microseconds and nanoseconds, distinguished by
//! magnitude; ISO 8601 and RFC 3339 with any common offset notation; and syslog dates without a
//! year.
//!
//! There is no clock or time zone database here. Offsets come from the text or the caller.

pub(crate) mod dates;
pub(crate) mod months;

use domain::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;

/// The boundary between epoch seconds and milliseconds: the year 5138 in seconds, but 1973 in
/// milliseconds. Each smaller unit starts at 1,000 times the previous boundary.
const MAX_EPOCH_SECONDS: f64 = 1e11;

/// The digits of the epoch seconds below that boundary.
const MAX_SECOND_DIGITS: usize = 11;

const MICROSECOND_DIGITS: usize = 6;
const NANOSECOND_DIGITS: usize = 9;

/// A calendar date that has not been validated.
#[derive(Clone, Copy)]
pub(crate) struct Date {
    pub year: i16,
    pub month: i8,
    pub day: i8,
}

/// A time of day that has not been validated.
#[derive(Clone, Copy)]
pub(crate) struct TimeOfDay {
    pub hour: i8,
    pub minute: i8,
    pub second: i8,
    pub nanos: i32,
}

impl TimeOfDay {
    const MIDNIGHT: Self = Self { hour: 0, minute: 0, second: 0, nanos: 0 };

    /// Splits `hh:mm:ss` and an optional fraction off the start of `bytes`.
    #[inline]
    pub(crate) fn split(bytes: &[u8]) -> Option<(Self, &[u8])> {
        let (clock, rest) = bytes.split_first_chunk::<8>()?;
        if clock[2] != b':' || clock[5] != b':' {
            return None;
        }

        let hour = two_digits(&clock[..2])?;
        let minute = two_digits(&clock[3..5])?;
        let second = two_digits(&clock[6..])?;
        let (nanos, rest) = fraction(rest)?;
        Some((Self { hour, minute, second, nanos }, rest))
    }
}

/// Parses decimal epoch seconds, exact to the microsecond. Larger values are handled as in
/// [`epoch`].
pub(crate) fn decimal(text: &str) -> Option<Timestamp> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let is_digits = |part: &str| part.bytes().all(|b| b.is_ascii_digit());
    if !(1..=MAX_SECOND_DIGITS).contains(&whole.len()) || !is_digits(whole) || !is_digits(fraction)
    {
        let looks_numeric = text.bytes().all(|b| b"0123456789+-.eE".contains(&b));
        return if looks_numeric { text.parse().ok().and_then(epoch) } else { None };
    }

    let seconds: i64 = whole.parse().ok()?;
    let mut micros = 0i64;
    for place in 0..MICROSECOND_DIGITS {
        let digit = fraction.as_bytes().get(place).map_or(0, |b| i64::from(b - b'0'));
        micros = micros * 10 + digit;
    }
    let round_up = fraction.as_bytes().get(MICROSECOND_DIGITS).is_some_and(|&b| b >= b'5');
    Some(Timestamp::from_micros(seconds * 1_000_000 + micros + i64::from(round_up)))
}

/// Parses epoch seconds in Zeek's format: ten digits and six decimals.
#[inline]
pub(crate) fn zeek_seconds(text: &str) -> Option<Timestamp> {
    let (whole, fraction) = text.as_bytes().split_first_chunk::<10>()?;
    let [b'.', fraction @ ..] = fraction else { return None };
    let fraction: &[u8; 6] = fraction.try_into().ok()?;

    let mut micros = 0i64;
    let mut is_invalid = false;
    for byte in whole.iter().chain(fraction) {
        let digit = byte.wrapping_sub(b'0');
        is_invalid |= digit > 9;
        micros = micros.wrapping_mul(10) + i64::from(digit);
    }
    (!is_invalid).then(|| Timestamp::from_micros(micros))
}

/// Converts epoch seconds, milliseconds, microseconds or nanoseconds, inferring the unit from the
/// magnitude.
pub(crate) fn epoch(value: f64) -> Option<Timestamp> {
    let mut seconds = value;
    let mut bound = MAX_EPOCH_SECONDS;
    for _ in 0..3 {
        if value.abs() < bound {
            break;
        }
        seconds /= 1e3;
        bound *= 1e3;
    }
    Timestamp::from_secs_f64(seconds)
}

/// Like [`epoch`], but for integers and exact to the microsecond.
pub(crate) fn epoch_int(value: i64) -> Option<Timestamp> {
    let size = value.unsigned_abs();
    // The arms are seconds, milliseconds, microseconds and nanoseconds.
    Some(Timestamp::from_micros(match size {
        0..100_000_000_000 => value.checked_mul(1_000_000)?,
        100_000_000_000..100_000_000_000_000 => value.checked_mul(1_000)?,
        100_000_000_000_000..100_000_000_000_000_000 => value,
        _ => value / 1_000,
    }))
}

fn two_digits(bytes: &[u8]) -> Option<i8> {
    match bytes {
        [tens @ b'0'..=b'9', ones @ b'0'..=b'9'] => {
            Some(((tens - b'0') * 10 + (ones - b'0')) as i8)
        }
        _ => None,
    }
}

/// Parses `YYYY-MM-DD` (or with `/`), then `T` or a space, `HH:MM[:SS[.fraction]]`, and `Z`, `±HH`,
/// `±HHMM` or `±HH:MM`.
///
/// A time without an offset is taken as `offset_seconds` east of UTC. A date alone is midnight.
pub(crate) fn iso(text: &str, offset_seconds: i32) -> Option<Timestamp> {
    let bytes = text.as_bytes();
    let separator = *bytes.get(4)?;
    if !matches!(separator, b'-' | b'/') || bytes.get(7) != Some(&separator) {
        return None;
    }

    let number_at = |at: usize| two_digits(bytes.get(at..at + 2)?);
    let year = i16::from(number_at(0)?) * 100 + i16::from(number_at(2)?);
    let date = Date { year, month: number_at(5)?, day: number_at(8)? };
    if bytes.len() == 10 {
        return civil(date, TimeOfDay::MIDNIGHT, offset_seconds);
    }

    if !matches!(bytes[10], b'T' | b't' | b' ') || bytes.get(13) != Some(&b':') {
        return None;
    }
    let hour = number_at(11)?;
    let minute = number_at(14)?;
    let (second, rest) = match bytes.get(16) {
        Some(b':') => (number_at(17)?, &bytes[19..]),
        _ => (0, &bytes[16..]),
    };
    let (nanos, rest) = fraction(rest)?;

    civil(date, TimeOfDay { hour, minute, second, nanos }, zone(rest, offset_seconds)?)
}

/// Parses an optional `.` or `,` and digits as nanoseconds, ignoring digits after the ninth.
fn fraction(bytes: &[u8]) -> Option<(i32, &[u8])> {
    let Some((b'.' | b',', digits)) = bytes.split_first() else { return Some((0, bytes)) };
    let length = digits.iter().take_while(|b| b.is_ascii_digit()).count();
    if length == 0 {
        return None;
    }

    let digit = |place: usize| if place < length { i32::from(digits[place] - b'0') } else { 0 };
    let nanos = (0..NANOSECOND_DIGITS).fold(0, |nanos, place| nanos * 10 + digit(place));
    Some((nanos, &digits[length..]))
}

/// Parses a UTC offset in seconds, or returns `default` if `bytes` is empty.
pub(crate) fn zone(bytes: &[u8], default: i32) -> Option<i32> {
    let bytes = bytes.trim_ascii();
    let (sign, rest) = match bytes.split_first() {
        None => return Some(default),
        Some((b'Z' | b'z', [])) => return Some(0),
        Some((b'U', b"TC") | (b'G', b"MT")) => return Some(0),
        Some((b'+', rest)) => (1, rest),
        Some((b'-', rest)) => (-1, rest),
        _ => return None,
    };

    let minutes = match rest.len() {
        2 => 0,
        4 => two_digits(&rest[2..])?,
        5 if rest[2] == b':' => two_digits(&rest[3..])?,
        _ => return None,
    };
    let hours = two_digits(&rest[..2])?;
    Some(sign * (i32::from(hours) * 3_600 + i32::from(minutes) * 60))
}

/// Validates and converts a civil date and time at an offset. A leap second is clamped to second
/// 59.
pub(crate) fn civil(date: Date, time: TimeOfDay, offset_seconds: i32) -> Option<Timestamp> {
    let Date { year, month, day } = date;
    let TimeOfDay { hour, minute, second, nanos } = time;
    let second = if second == 60 { 59 } else { second };

    let date_time = DateTime::new(year, month, day, hour, minute, second, nanos).ok()?;
    let offset = Offset::from_seconds(offset_seconds).ok()?;
    Some(Timestamp::from_micros(offset.to_timestamp(date_time).ok()?.as_microsecond()))
}

/// Parses an ISO 8601 or epoch time.
pub(crate) fn standard(text: &str, offset_seconds: i32) -> Option<Timestamp> {
    iso(text, offset_seconds).or_else(|| decimal(text))
}

/// Parses any unambiguous time: ISO 8601, epoch or a localized date.
pub(crate) fn any(text: &str, offset_seconds: i32) -> Option<Timestamp> {
    common_log(text, offset_seconds)
        .or_else(|| standard(text, offset_seconds))
        .or_else(|| dates::read(text, offset_seconds, None)?.unambiguous())
}

/// Parses a web server's `14/Dec/2026:09:00:00 +0100`, faster than [`dates::read`] does.
fn common_log(text: &str, offset_seconds: i32) -> Option<Timestamp> {
    let (date, rest) = text.as_bytes().split_first_chunk::<12>()?;
    let [_, _, b'/', month @ .., b'/', _, _, _, _, b':'] = date else { return None };

    let date = Date {
        year: i16::from(two_digits(&date[7..9])?) * 100 + i16::from(two_digits(&date[9..11])?),
        month: months::ENGLISH.iter().position(|name| name.as_bytes() == month)? as i8 + 1,
        day: two_digits(&date[..2])?,
    };
    let (time, rest) = TimeOfDay::split(rest)?;
    civil(date, time, zone(rest, offset_seconds)?)
}

/// Parses a leading `Mmm dd hh:mm:ss` in `year`, and returns the time and the remaining text.
///
/// The time is `None` if the date does not exist in that year.
pub(crate) fn yearless(text: &str, year: i16, offset: i32) -> Option<(Option<Timestamp>, &str)> {
    let month = months::ENGLISH.iter().position(|name| text.starts_with(name))? as i8 + 1;
    let rest = text.get(3..)?.trim_start();
    let (day, rest) = rest.split_once(' ')?;
    let day: i8 = day.parse().ok()?;
    let rest = rest.trim_start();

    // Some daemons write the year after the day.
    let (year, rest) = match rest.split_once(' ') {
        Some((word, after)) if word.len() == 4 && word.bytes().all(|b| b.is_ascii_digit()) => {
            (word.parse().ok()?, after)
        }
        _ => (year, rest),
    };

    let (time, rest) = TimeOfDay::split(rest.as_bytes())?;
    let rest = std::str::from_utf8(rest).ok()?.strip_prefix(' ')?;

    // Others write it after the time.
    let (year, rest) = split_year(rest).unwrap_or((year, rest));
    Some((civil(Date { year, month, day }, time, offset), rest))
}

/// Splits a year and a space off the start of `text`.
#[inline]
pub(crate) fn split_year(text: &str) -> Option<(i16, &str)> {
    match text.as_bytes() {
        [b'1', b'9', _, _, b' ', ..] | [b'2', b'0', _, _, b' ', ..] => {
            Some((text[..4].parse().ok()?, &text[5..]))
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_formats_parse_to_same_instant() {
        let expected = Timestamp::from_micros(1_622_987_857_272_281);
        for text in [
            "1622987857.272281",
            "1622987857272.281",
            "1622987857272281",
            "2021-06-06T13:57:37.272281Z",
            "2021-06-06T15:57:37.272281+0200",
            "2021-06-06T15:57:37.272281+02:00",
            "2021-06-06 15:57:37.272281+02",
            "2021/06/06 13:57:37.2722814 UTC",
        ] {
            assert_eq!(any(text, 0), Some(expected), "{text}");
        }
        assert_eq!(iso("2021-06-06 15:57:37.272281", 7_200), Some(expected));
        assert_eq!(epoch(1_622_987_857.272_281), Some(expected));
        assert_eq!(epoch_int(1_622_987_857_272_281), Some(expected));
    }

    #[test]
    fn invalid_times_are_rejected() {
        for text in ["", "-", "nan", "inf", "2021-13-01T00:00:00Z", "2021-06-06T25:00:00Z", "x.5"] {
            assert_eq!(any(text, 0), None, "{text}");
        }
        assert_eq!(any("2021-06-06T13:57:37.Z", 0), None);
        assert_eq!(any("2021-02-29T13:57:37Z", 0), None);
    }

    #[test]
    fn yearless_date_uses_reference_year() {
        let (time, rest) = yearless("Jun  4 15:16:01 combo x", 2005, 0).unwrap();
        assert_eq!(time, iso("2005-06-04T15:16:01Z", 0));
        assert_eq!(rest, "combo x");
        assert_eq!(yearless("Feb 29 00:00:00 h x", 2023, 0).unwrap().0, None);
        assert_eq!(yearless("Foo 29 00:00:00 h x", 2023, 0), None);
        let (time, _) = yearless("Jun 14 2005 15:16:01 combo x", 1970, 0).unwrap();
        assert_eq!(time, iso("2005-06-14T15:16:01Z", 0));
    }

    #[test]
    fn time_of_a_web_server_equals_that_of_the_general_parser() {
        let valid = "28/Feb/2026:09:00:50 +0130";
        assert_eq!(common_log(valid, 0), iso("2026-02-28T07:30:50Z", 0));

        for at in 0..valid.len() {
            for other in ["", "0", "6", "9", " ", "/", ":", "-", ".5", "a", "é"] {
                let text = [&valid[..at], other, &valid[at + 1..]].concat();
                let general = dates::read(&text, 60, None).and_then(|date| date.unambiguous());
                assert_eq!(any(&text, 60), general, "{text}");
            }
        }
    }
}
