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
        let from = match since {
            Some(text) => parse_bound(text, now)?,
            None => Self::ALL.from,
        };
        let to = match until {
            Some(text) => Timestamp::from_micros(parse_bound(text, now)?.micros() - 1),
            None => Self::ALL.to,
        };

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
        let from = self.from.max(other.from);
        let to = self.to.min(other.to);
        (from <= to).then_some(Self { from, to })
    }

    /// Returns the smallest range that contains both.
    #[must_use]
    pub fn hull(self, other: Self) -> Self {
        Self { from: self.from.min(other.from), to: self.to.max(other.to) }
    }
}

/// Parses a time, or an age that counts back from `now`.
fn parse_bound(text: &str, now: Timestamp) -> Result<Timestamp, QueryError> {
    if let Some(secs) = parse_duration(text) {
        return Ok(now.plus_secs(-secs as f64));
    }
    indicators::time::parse(text).ok_or_else(|| {
        QueryError(format!(
            "invalid time {text:?}: use an age such as 24h or 7d, or a time such as \
             2026-01-05T08:00:00Z"
        ))
    })
}

/// Parses a positive duration such as `90s`, `15m`, `24h`, `7d` or `2w` into seconds.
pub fn parse_duration(text: &str) -> Option<i64> {
    parse_period(text).filter(|secs| *secs > 0)
}

/// Like [`parse_duration`], but also accepts zero.
pub(crate) fn parse_period(text: &str) -> Option<i64> {
    /// A million weeks, which still fit into a timestamp.
    const MAX_SECS: u64 = 604_800_000_000;

    let secs = domain::duration::parse_whole_secs(text)?;
    (secs <= MAX_SECS).then_some(secs as i64)
}

/// Formats a time as RFC 3339, with as many digits as it has.
pub fn format_time(time: Timestamp) -> String {
    jiff::Timestamp::from_microsecond(time.micros())
        .map_or_else(|_| formatting::time(time), |instant| instant.to_string())
}
