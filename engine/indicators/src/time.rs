//! Parses the timestamp formats used by indicator feeds.

use domain::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;

/// Parses RFC 3339, a UTC date with an optional time, or Unix time in any unit.
pub fn parse(text: &str) -> Option<Timestamp> {
    let text = text.trim().trim_end_matches("UTC").trim_end();
    if let Ok(number) = text.parse::<i64>() {
        return Some(Timestamp::from_micros(match number {
            // Small numbers, such as a bare year, are not timestamps.
            ..=100_000_000 => return None,
            // The magnitude tells seconds, milliseconds, microseconds and nanoseconds apart.
            100_000_001..100_000_000_000 => number * 1_000_000,
            100_000_000_000..100_000_000_000_000 => number * 1_000,
            100_000_000_000_000..100_000_000_000_000_000 => number,
            _ => number / 1_000,
        }));
    }

    let instant = text.parse::<jiff::Timestamp>().ok();
    let utc = || Offset::UTC.to_timestamp(text.parse::<DateTime>().ok()?).ok();
    instant.or_else(utc).map(|time| Timestamp::from_micros(time.as_microsecond()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn feed_timestamp_formats_are_parsed() {
        let expected = Some(Timestamp::from_micros(1_767_225_600_000_000));
        for text in [
            "2026-01-01T00:00:00Z",
            "2026-01-01T01:00:00.000000+01:00",
            "2026-01-01 00:00:00 UTC",
            "2026-01-01 00:00:00",
            "2026-01-01",
            "1767225600",
            "1767225600000",
            "1767225600000000",
            "1767225600000000000",
        ] {
            assert_eq!(parse(text), expected, "{text}");
        }
        for text in ["", "2026", "soon", "443"] {
            assert_eq!(parse(text), None, "{text}");
        }
    }
}
