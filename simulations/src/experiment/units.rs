//! Human-readable durations, rates and ranges: `40ms`, `1s..30s`, `2000/s`.

use domain::entropy::Rng;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};
use std::fmt;
use std::str::FromStr;
use std::time::Duration;

/// Microseconds of simulation time since the start of a run.
pub type Micros = u64;

pub const SECOND: Micros = 1_000_000;
pub const MILLI: Micros = 1_000;

/// Parses a signed duration such as `1.5s` into microseconds.
pub fn parse_micros(text: &str) -> Result<i64, String> {
    let text = text.trim();
    let unsigned = text.trim_start_matches(['-', '+']);
    // Only zero may omit its unit.
    if unsigned.parse() == Ok(0.0) {
        return Ok(0);
    }

    let invalid = || format!("`{text}` is not a duration such as 40ms, 2s or 1m");
    let total = domain::duration::parse_secs(unsigned).ok_or_else(invalid)? * 1e6;
    if total > 1e15 {
        return Err(format!("`{text}` is longer than 30 years"));
    }
    let total = total.round() as i64;
    Ok(if text.starts_with('-') { -total } else { total })
}

pub fn parse(text: &str) -> Result<Duration, String> {
    let micros = parse_micros(text)?;
    u64::try_from(micros).map(Duration::from_micros).map_err(|_| format!("`{text}` is negative"))
}

/// Formats a duration in the largest of `s`, `ms` and `us` that represents it exactly.
pub fn format(duration: Duration) -> String {
    let micros = duration.as_micros() as u64;
    if micros.is_multiple_of(SECOND) {
        format!("{}s", micros / SECOND)
    } else if micros.is_multiple_of(MILLI) {
        format!("{}ms", micros / MILLI)
    } else {
        format!("{micros}us")
    }
}

pub mod duration {
    use super::{Deserialize, Deserializer, Duration, Serializer, de};

    pub fn serialize<S: Serializer>(value: &Duration, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&super::format(*value))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Duration, D::Error> {
        let text = String::deserialize(deserializer)?;
        super::parse(&text).map_err(de::Error::custom)
    }
}

/// An inclusive range to sample from. A single value parses as a range of one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ValueRange<T> {
    pub from: T,
    pub to: T,
}

pub type DurationRange = ValueRange<Duration>;

impl DurationRange {
    pub const fn exactly(duration: Duration) -> Self {
        Self { from: duration, to: duration }
    }

    /// Samples a duration. Wide ranges are sampled log-uniformly, so that short durations are as
    /// likely as long ones.
    pub fn sample(&self, rng: &mut Rng) -> Duration {
        let from = self.from.as_micros() as f64;
        let to = self.to.as_micros() as f64;
        let micros = if from > 0.0 && to / from > 10.0 {
            (rng.range(from.ln(), to.ln())).exp()
        } else {
            rng.range(from, to)
        };
        Duration::from_micros(micros.clamp(from, to.max(from)) as u64)
    }
}

impl ValueRange<u32> {
    pub fn sample(&self, rng: &mut Rng) -> u32 {
        self.from + rng.below((self.to.saturating_sub(self.from) + 1) as usize) as u32
    }
}

/// A range endpoint that can be parsed from and formatted as text.
pub trait RangeValue: Sized + Copy + PartialOrd {
    fn read(text: &str) -> Result<Self, String>;
    fn write(self) -> String;
}

impl RangeValue for Duration {
    fn read(text: &str) -> Result<Self, String> {
        parse(text)
    }

    fn write(self) -> String {
        format(self)
    }
}

impl RangeValue for u32 {
    fn read(text: &str) -> Result<Self, String> {
        text.trim().parse().map_err(|_| format!("`{text}` is not a number"))
    }

    fn write(self) -> String {
        self.to_string()
    }
}

impl<T: RangeValue> FromStr for ValueRange<T> {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (from, to) = text.split_once("..").unwrap_or((text, text));
        let from = T::read(from)?;
        let to = T::read(to)?;
        if from > to {
            Err(format!("range `{text}` ends before it starts"))
        } else {
            Ok(Self { from, to })
        }
    }
}

impl<T: RangeValue> fmt::Display for ValueRange<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.from == self.to {
            f.write_str(&self.from.write())
        } else {
            write!(f, "{}..{}", self.from.write(), self.to.write())
        }
    }
}

/// Implements `Serialize` and `Deserialize` through `Display` and `FromStr`.
macro_rules! serde_as_text {
    ($type:ty) => {
        impl serde::Serialize for $type {
            fn serialize<S: serde::Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
                s.collect_str(self)
            }
        }

        impl<'de> serde::Deserialize<'de> for $type {
            fn deserialize<D: serde::Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
                let text: String = serde::Deserialize::deserialize(d)?;
                text.parse().map_err(serde::de::Error::custom)
            }
        }
    };
}
pub(super) use serde_as_text;

serde_as_text!(DurationRange);
serde_as_text!(ValueRange<u32>);

/// A rate per second, written as `2000/s` or `30/m`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Rate(pub f64);

impl Serialize for Rate {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(&format_args!("{}/s", self.0))
    }
}

impl<'de> Deserialize<'de> for Rate {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        let invalid = || de::Error::custom(format!("`{text}` is not a rate such as 20/s or 30/m"));
        let (number, unit) = text.split_once('/').ok_or_else(invalid)?;

        let per = match unit.trim() {
            "s" => 1.0,
            "m" => 60.0,
            "h" => 3_600.0,
            _ => return Err(invalid()),
        };

        let number: f64 = number.trim().parse().map_err(|_| invalid())?;
        if !(number.is_finite() && number > 0.0) {
            return Err(invalid());
        }
        Ok(Self(number / per))
    }
}
