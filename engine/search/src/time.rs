//! Times and time ranges as users write them.

use crate::error::QueryError;
use domain::Timestamp;
use serde::{Deserialize, Serialize};

/// A range of event times, including both ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TimeRange {
    pub from: Timestamp,
    pub to: Timestamp,
}

impl TimeRange {
    pub const ALL: Self =
        Self { from: Timestamp::from_micros(i64::MIN), to: Timestamp::from_micros(i64::MAX) };

    /// Parses two optional bounds, each a time or an age such as `24h`. `until` is excluded.
    pub fn parse(
        since: Option<&str>,
        until: Option<&str>,
        now: Timestamp,
    ) -> Result<Self, QueryError> {
        let parse = |text: &str| {
            let age = parse_duration(text).map(|secs| now.plus_secs(-secs as f64));
            age.or_else(|| indicators::time::parse(text)).ok_or_else(|| {
                QueryError(format!(
                    "invalid time {text:?}: use an age such as 24h or 7d, or a time such as \
                     2026-01-05T08:00:00Z"
                ))
            })
        };
        let from = since.map_or(Ok(Self::ALL.from), parse)?;
        let before = |time: Timestamp| Timestamp::from_micros(time.micros() - 1);
        let to = until.map_or(Ok(Self::ALL.to), |text| parse(text).map(before))?;
        if from > to {
            return Err(QueryError("`since` must be before `until`".into()));
        }
        Ok(Self { from, to })
    }

    pub const fn at(time: Timestamp) -> Self {
        Self { from: time, to: time }
    }

    pub fn contains(self, time: Timestamp) -> bool {
        (self.from..=self.to).contains(&time)
    }

    pub fn intersection(self, other: Self) -> Option<Self> {
        let (from, to) = (self.from.max(other.from), self.to.min(other.to));
        (from <= to).then_some(Self { from, to })
    }

    /// Returns the smallest range that contains both.
    #[must_use]
    pub fn hull(self, other: Self) -> Self {
        Self { from: self.from.min(other.from), to: self.to.max(other.to) }
    }
}

/// Parses a duration such as `90s`, `15m`, `24h`, `7d` or `2w` into seconds.
pub fn parse_duration(text: &str) -> Option<i64> {
    let units = [('s', 1), ('m', 60), ('h', 3_600), ('d', 86_400), ('w', 604_800)];
    let (number, secs) = units.iter().find_map(|it| Some((text.strip_suffix(it.0)?, it.1)))?;
    number.parse::<u32>().ok().filter(|n| (1..=1_000_000).contains(n)).map(|n| i64::from(n) * secs)
}

/// Formats a time as RFC 3339, with as many digits as it has.
pub fn format_time(time: Timestamp) -> String {
    jiff::Timestamp::from_microsecond(time.micros())
        .map_or_else(|_| text::time(time), |it| it.to_string())
}
