//! The time zone of log timestamps that have none.

use crate::clock::zone_rules;
use domain::Timestamp;
use jiff::tz::{Offset, TimeZone};
use parsers::{DecoderOptions, ZoneRules};
use serde::{Deserialize, Serialize};
use smart_default::SmartDefault;
use std::str::FromStr;

/// A fixed offset such as `-05:00`, or an IANA zone such as `America/New_York`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, SmartDefault)]
#[serde(try_from = "String", into = "String")]
pub struct Timezone {
    #[default("UTC".into())]
    name: String,
    #[default(TimeZone::UTC)]
    rules: TimeZone,
    /// Whether a user has named the zone, as opposed to the default of UTC.
    is_configured: bool,
}

impl Timezone {
    /// Returns the seconds east of UTC at `time`.
    pub fn offset_at(&self, time: Timestamp) -> i32 {
        let time = jiff::Timestamp::from_microsecond(time.micros()).unwrap_or_default();
        self.rules.to_offset(time).seconds()
    }

    /// Converts a date or time without an offset, such as `2026-12-14 09:00`, to RFC 3339. Returns
    /// `None` for any other text.
    pub fn resolve(&self, text: &str) -> Option<String> {
        let has_offset = text.parse::<jiff::Timestamp>().is_ok();
        let local = text.parse().ok().filter(|_| !has_offset && text.contains('-'))?;
        self.rules.to_timestamp(local).ok().map(|time| time.to_string())
    }

    /// Returns whether the zone is an offset rather than a named zone.
    fn is_fixed(&self) -> bool {
        self.rules.to_fixed_offset().is_ok()
    }

    /// Makes a decoder read local times in this zone. Only the offset at `now` is serialized with
    /// the options; see [`parsers::TimeSettings`] for a decoder in another process.
    pub fn configure(&self, options: &mut DecoderOptions, now: Timestamp) {
        options.utc_offset_seconds = self.offset_at(now);
        options.is_zone_configured = self.is_configured;
        options.zone = (!self.is_fixed()).then(|| ZoneRules { rules: self.rules.clone(), now });
    }
}

/// A text that is neither an offset nor the name of an installed time zone.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "unknown time zone {name:?}: use an offset such as -05:00, or a name such as \
     America/New_York (names need the tzdata package)"
)]
pub struct UnknownTimezone {
    pub name: String,
}

impl FromStr for Timezone {
    type Err = UnknownTimezone;

    fn from_str(name: &str) -> Result<Self, UnknownTimezone> {
        let fixed = parse_offset(name).and_then(|seconds| Offset::from_seconds(seconds).ok());
        let rules = fixed
            .map(TimeZone::fixed)
            .or_else(|| zone_rules(name))
            .ok_or_else(|| UnknownTimezone { name: name.to_owned() })?;
        Ok(Self { name: name.to_owned(), rules, is_configured: true })
    }
}

impl TryFrom<String> for Timezone {
    type Error = UnknownTimezone;

    fn try_from(name: String) -> Result<Self, UnknownTimezone> {
        name.parse()
    }
}

impl From<Timezone> for String {
    fn from(zone: Timezone) -> Self {
        zone.name
    }
}

/// Parses `+02:00`, `-0500`, `+2`, `Z` or `UTC` into seconds east of UTC.
pub fn parse_offset(text: &str) -> Option<i32> {
    if matches!(text, "Z" | "z" | "UTC") {
        return Some(0);
    }

    let (sign, rest) = match text.split_at_checked(1)? {
        ("+", rest) => (1, rest),
        ("-", rest) => (-1, rest),
        _ => return None,
    };
    let (hours, minutes) = match (rest.split_once(':'), rest.len()) {
        (Some(parts), _) => parts,
        (None, 4) => rest.split_at_checked(2)?,
        (None, _) => (rest, "0"),
    };

    let number = |text: &str, below: i32| {
        let is_digits = text.bytes().all(|b| b.is_ascii_digit());
        text.parse::<i32>().ok().filter(|n| is_digits && *n < below)
    };
    // No time zone is more than 14 hours from UTC.
    Some(sign * (number(hours, 15)? * 3_600 + number(minutes, 60)? * 60))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[ignore = "needs tzdata"]
    fn named_zone_follows_daylight_saving_time() {
        let zone: Timezone = "America/New_York".parse().unwrap();
        let (january, july) = (1_767_600_000, 1_783_000_000);
        let offset = |secs: i64| zone.offset_at(Timestamp::from_micros(secs * 1_000_000));
        assert_eq!((offset(january), offset(july)), (-5 * 3_600, -4 * 3_600));
    }

    #[test]
    #[ignore = "needs tzdata"]
    fn only_named_zone_passes_rules_to_decoder() {
        let configure = |zone: Timezone| {
            let mut options = DecoderOptions::default();
            zone.configure(&mut options, Timestamp::from_micros(1_767_600_000_000_000));
            (options.utc_offset_seconds, options.zone.is_some())
        };
        assert_eq!(configure(Timezone::default()), (0, false));
        assert_eq!(configure("-0530".parse().unwrap()), (-19_800, false));
        assert_eq!(configure("Europe/Berlin".parse().unwrap()), (3_600, true));
    }

    #[test]
    fn path_is_not_a_zone_name() {
        for name in ["", "/etc/localtime", "../zoneinfo/UTC", "Mars/Olympus", "America"] {
            assert!(name.parse::<Timezone>().is_err(), "{name}");
        }
    }
}
