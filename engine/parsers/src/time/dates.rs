//! Parses dates and times in localized formats: day or month first, one or two digits, AM and PM,
//! and month names.
//!
//! `01/02/2026` may be in January or February. The parser never guesses: the caller either passes a
//! [`DateOrder`] or learns that one is needed.

use super::{Date, TimeOfDay, civil, fraction, months, zone};
use domain::Timestamp;

/// The order of day and month in a numeric date.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum DateOrder {
    /// Day first, as in most countries.
    DayFirst,
    /// Month first, as in the United States.
    MonthFirst,
}

impl DateOrder {
    /// Parses `dmy` or `mdy`.
    pub fn parse(name: &str) -> Option<Self> {
        match name {
            "dmy" => Some(Self::DayFirst),
            "mdy" => Some(Self::MonthFirst),
            _ => None,
        }
    }
}

/// The result of parsing a date.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ParsedDate {
    At(Timestamp),
    /// The date depends on the unknown date order.
    Ambiguous,
}

impl ParsedDate {
    pub(crate) fn unambiguous(self) -> Option<Timestamp> {
        if let Self::At(time) = self { Some(time) } else { None }
    }
}

/// Parses a date with an optional time of day. One without an offset is taken as `offset` seconds
/// east of UTC.
///
/// Examples are `14.12.2026 09:00`, `12/14/2026 9:00 AM` and `Mon, 14 Dec 2026 09:00:00 GMT`.
pub(crate) fn read(text: &str, offset: i32, order: Option<DateOrder>) -> Option<ParsedDate> {
    let text = text.trim();
    if let Some(inner) = text.strip_prefix("/Date(").and_then(|rest| rest.strip_suffix(")/")) {
        return parse_dotnet(inner).map(ParsedDate::At);
    }

    let (first, rest) = split_token(text);
    let is_weekday = !first.is_empty() && month(first).is_none() && first.parse::<i16>().is_err();
    let (first, rest) = if is_weekday { split_next_token(rest) } else { (first, rest) };
    let has_dots = rest.starts_with('.');
    let (second, rest) = split_next_token(rest);
    let (third, rest) = split_next_token(rest);

    let number = |text: &str| text.parse::<i16>().ok();
    let (year, month, day) = match (month(first), month(second)) {
        (Some(month), _) => (third, month, number(second)?),
        (None, Some(month)) => (third, month, number(first)?),
        _ if first.len() == 4 => (first, number(second)?, number(third)?),
        _ => {
            let first = number(first)?;
            let second = number(second)?;
            // Locales that use dots put the day first.
            let order = if has_dots { Some(DateOrder::DayFirst) } else { order };
            match order.or(infer_order(first, second)) {
                Some(DateOrder::DayFirst) => (third, second, first),
                Some(DateOrder::MonthFirst) => (third, first, second),
                None if third.len() == 4 => return Some(ParsedDate::Ambiguous),
                None => return None,
            }
        }
    };
    if year.len() != 4 {
        return None;
    }

    let date =
        Date { year: number(year)?, month: month.try_into().ok()?, day: day.try_into().ok()? };
    parse_clock(date, rest, offset).map(ParsedDate::At)
}

/// Parses the epoch milliseconds inside the `/Date(…)/` of .NET.
fn parse_dotnet(text: &str) -> Option<Timestamp> {
    // A sign after the first character starts a zone suffix, which does not affect the instant.
    let sign = text.char_indices().skip(1).find(|(_, c)| matches!(c, '+' | '-'));
    let end = sign.map_or(text.len(), |(at, _)| at);
    let millis: i64 = text[..end].parse().ok()?;
    Some(Timestamp::from_micros(millis.checked_mul(1_000)?))
}

/// Parses a compact date such as `20261214`, optionally followed by `0900` or `090000`. Such
/// numbers are implausible as epoch times.
pub(crate) fn parse_compact(text: &str, offset: i32) -> Option<Timestamp> {
    let is_numeric = text.bytes().all(|b| b.is_ascii_digit());
    let has_century = text.starts_with("19") || text.starts_with("20");
    if !(matches!(text.len(), 8 | 12 | 14) && is_numeric && has_century) {
        return None;
    }

    let pair = |at: usize| text.get(at..at + 2).map_or(Ok(0), str::parse::<i8>).ok();
    let date = Date { year: text[..4].parse().ok()?, month: pair(4)?, day: pair(6)? };
    let time = TimeOfDay { hour: pair(8)?, minute: pair(10)?, second: pair(12)?, nanos: 0 };
    civil(date, time, offset)
}

/// Returns whether `text` is a spreadsheet's day number for the years 2000 to 2049.
pub(crate) fn is_day_number(text: &str) -> bool {
    text.parse().is_ok_and(|days: f64| (36_526.0..54_789.0).contains(&days))
}

/// Parses a spreadsheet's day number, whose fraction is the time of day. The time may also follow
/// after a space, as a fraction or as `hh:mm:ss`.
pub(crate) fn parse_day_number(text: &str, offset: i32) -> Option<Timestamp> {
    const EPOCH: Date = Date { year: 1970, month: 1, day: 1 };
    const EPOCH_DAY_NUMBER: f64 = 25_569.0;

    let number = |text: &str| text.parse().ok().filter(|days: &f64| (0.0..1e5).contains(days));
    let (days, clock) = text.split_once(' ').unwrap_or((text, "0"));
    let (days, base) = match number(clock) {
        Some(part) => (number(days)? + part, civil(EPOCH, TimeOfDay::MIDNIGHT, offset)?),
        None => (number(days)?.floor(), parse_clock(EPOCH, clock, offset)?),
    };

    // Spreadsheets resolve milliseconds, so further digits are rounding errors.
    let millis = ((days - EPOCH_DAY_NUMBER) * 86_400_000.0).round() as i64;
    Some(Timestamp::from_micros(base.micros() + millis * 1_000))
}

/// Infers the date order from a number that is too large to be a month.
fn infer_order(first: i16, second: i16) -> Option<DateOrder> {
    match (first > 12, second > 12) {
        (true, _) => Some(DateOrder::DayFirst),
        (_, true) => Some(DateOrder::MonthFirst),
        _ => None,
    }
}

/// The evidence that one value gives about its column's date order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OrderHint {
    Order(DateOrder),
    /// The value is valid in both orders.
    Ambiguous,
    /// The value needs no order, or is not a date.
    None,
}

/// Finds the order that a date implies by trying both. Only validity matters, so the offset is 0.
pub(crate) fn order_hint(text: &str) -> OrderHint {
    let fails_in = |order| read(text, 0, Some(order)).is_none();
    match read(text, 0, None) {
        Some(ParsedDate::Ambiguous) => OrderHint::Ambiguous,
        Some(_) if fails_in(DateOrder::DayFirst) => OrderHint::Order(DateOrder::MonthFirst),
        Some(_) if fails_in(DateOrder::MonthFirst) => OrderHint::Order(DateOrder::DayFirst),
        _ => OrderHint::None,
    }
}

/// Splits off the leading run of letters or digits.
fn split_token(text: &str) -> (&str, &str) {
    let is_number = text.starts_with(|c: char| c.is_ascii_digit());
    let is_same_kind = |c: char| if is_number { c.is_ascii_digit() } else { c.is_alphabetic() };
    text.split_at(text.find(|c| !is_same_kind(c)).unwrap_or(text.len()))
}

/// Like [`split_token`], after skipping any separators.
fn split_next_token(text: &str) -> (&str, &str) {
    split_token(text.trim_start_matches(['/', '-', '.', ',', ' ']))
}

/// Returns the number of a month from its full or abbreviated name.
fn month(text: &str) -> Option<i16> {
    if !text.starts_with(char::is_alphabetic) {
        return None;
    }
    months::parse(text).map(i16::from)
}

/// Parses the time of day that follows a date. An empty string is midnight.
fn parse_clock(date: Date, text: &str, offset: i32) -> Option<Timestamp> {
    // The date may be followed by `T09:00`, `:09:00`, `, 09:00` or ` @ 09:00`.
    let text = text.trim_start_matches(['T', 't', ':', ',', '@']).trim_start_matches(['@', ' ']);
    if text.is_empty() {
        return civil(date, TimeOfDay::MIDNIGHT, offset);
    }

    let (hour, rest) = split_token(text);
    let (minute, rest) = split_token(rest.strip_prefix(':')?);
    let (second, rest) = rest.strip_prefix(':').map_or(("0", rest), split_token);
    let (nanos, left) = fraction(rest.as_bytes())?;
    let rest = rest[rest.len() - left.len()..].trim_start();

    let has_suffix = |name: &str| rest.get(..2).is_some_and(|word| word.eq_ignore_ascii_case(name));
    let number = |text: &str| text.parse::<i8>().ok();
    let (hour, rest) = match (has_suffix("am"), has_suffix("pm")) {
        (true, _) => (number(hour)? % 12, &rest[2..]),
        (_, true) => (number(hour)? % 12 + 12, &rest[2..]),
        _ => (number(hour)?, rest),
    };

    let offset = zone(rest.as_bytes(), offset)?;
    let time = TimeOfDay { hour, minute: number(minute)?, second: number(second)?, nanos };
    civil(date, time, offset)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::time::iso;

    #[test]
    fn all_date_formats_parse_to_same_instant() {
        let at = iso("2026-12-14T09:00:00Z", 0).map(ParsedDate::At);
        for text in [
            "14.12.2026 09:00",
            "14.12.2026 9:00:00",
            "12/14/2026 9:00:00 AM",
            "12/14/2026, 9:00:00\u{202f}AM",
            "14/12/2026 09:00:00 AM",
            "14-12-2026 09:00",
            "2026/12/14 9:00:00.000",
            "2026-12-14T9:00:00+00:00",
            "2026-12-14 11:00:00 +0200",
            "14/Dec/2026:09:00:00 +0000",
            "Dec 14, 2026 @ 09:00:00.000",
            "Mon, 14 Dec 2026 09:00:00 GMT",
            "December 14, 2026 09:00",
            "14. Dez. 2026 09:00",
            "14 décembre 2026 09:00",
            "/Date(1797238800000)/",
            "/Date(1797238800000+0200)/",
        ] {
            assert_eq!(read(text, 0, None), at, "{text}");
        }
        for text in ["202612140900", "20261214090000"] {
            assert_eq!(parse_compact(text, 0).map(ParsedDate::At), at, "{text}");
        }
        assert_eq!(
            ["20261314", "17972388", "2026121", "2026-1-1"].map(|t| parse_compact(t, 0)),
            [None; 4]
        );
        assert_eq!(read("14.12.2026 11:00", 7_200, None), at);
        assert_eq!(read("1/2/2026 12:30 PM", 0, None), Some(ParsedDate::Ambiguous));
        let noon = iso("2026-02-01T12:30:00Z", 0).map(ParsedDate::At);
        assert_eq!(read("1/2/2026 12:30 PM", 0, Some(DateOrder::DayFirst)), noon);
        assert_eq!(read("2/1/2026 12:30 PM", 0, Some(DateOrder::MonthFirst)), noon);
        assert_eq!(read("1.2.2026 12:30", 0, Some(DateOrder::MonthFirst)), noon);
    }

    #[test]
    fn invalid_dates_return_none() {
        for text in [
            "",
            "-",
            "x",
            "10.1.0.5",
            "14/12/26",
            "1/2/26",
            "32/12/2026",
            "12/14/2026 9",
            "1.5",
            "99999/1/2026",
            "14/12/2026 300:00",
            "/Date(x)/",
            "Dec",
            "é/é/2026",
            "14/12/2026 09:00 CET",
        ] {
            assert_eq!(read(text, 0, None), None, "{text}");
        }
        assert_eq!(read("12/14/2026", 0, Some(DateOrder::DayFirst)), None);
    }
}
