//! Event time. This module reads no clock; callers pass the time in.

use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const MICROS_PER_SEC: i64 = 1_000_000;

/// A point in event time, in microseconds since the Unix epoch (UTC).
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    ToSchema,
)]
pub struct Timestamp(i64);

impl Timestamp {
    pub const fn from_micros(micros: i64) -> Self {
        Self(micros)
    }

    /// Returns `None` if `secs` is not finite or more than 292,000 years from the epoch.
    pub fn from_secs_f64(secs: f64) -> Option<Self> {
        let micros = (secs * MICROS_PER_SEC as f64).round();
        (micros.is_finite() && micros.abs() < i64::MAX as f64).then_some(Self(micros as i64))
    }

    pub const fn micros(self) -> i64 {
        self.0
    }

    /// Returns milliseconds since the epoch, the unit of OCSF's `time`.
    #[inline]
    pub const fn millis(self) -> i64 {
        self.0.div_euclid(1_000)
    }

    #[inline]
    pub const fn secs(self) -> i64 {
        self.0.div_euclid(MICROS_PER_SEC)
    }

    pub fn secs_f64(self) -> f64 {
        self.0 as f64 / MICROS_PER_SEC as f64
    }

    /// Returns the seconds elapsed since `earlier`, which is negative if `earlier` is later.
    #[inline]
    pub fn since(self, earlier: Self) -> f64 {
        self.0.saturating_sub(earlier.0) as f64 / MICROS_PER_SEC as f64
    }

    /// Returns whole hours since the epoch, which are part of a finding's ID.
    #[inline]
    pub const fn hour(self) -> i64 {
        self.0.div_euclid(3_600 * MICROS_PER_SEC)
    }

    /// Adds `secs` seconds, saturating on overflow.
    #[inline]
    pub fn plus_secs(self, secs: f64) -> Self {
        Self(self.0.saturating_add((secs * MICROS_PER_SEC as f64) as i64))
    }
}

/// A monotonic clock and a wall clock.
pub trait Clock: Send + Sync + std::fmt::Debug {
    /// Returns the monotonic time since the node started, for deadlines and ages.
    fn now(&self) -> std::time::Duration;

    /// Returns the wall time, for display and records. It may jump, so do not use it for deadlines.
    fn wall(&self) -> Timestamp;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_round_to_microseconds() {
        let t = Timestamp::from_secs_f64(1_664_462_456.755_299).unwrap();
        assert_eq!(t.micros(), 1_664_462_456_755_299);
        assert_eq!(t.hour(), 462_350);
        assert_eq!(Timestamp::from_micros(-1).secs(), -1);
    }

    #[test]
    fn non_finite_or_huge_seconds_are_rejected() {
        for bad in [f64::NAN, f64::INFINITY, 1e300] {
            assert_eq!(Timestamp::from_secs_f64(bad), None);
        }
    }
}
