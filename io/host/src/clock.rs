//! The host's clocks and time zone database.

use domain::Timestamp;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

pub use domain::time::Clock;

/// Returns the UTC year of `time`, or 1970 if it is out of range.
pub fn year(time: Timestamp) -> i16 {
    jiff::Timestamp::from_microsecond(time.micros())
        .map_or(1970, |t| t.to_zoned(jiff::tz::TimeZone::UTC).year())
}

/// Reads the rules of an IANA time zone from the host's database.
pub fn zone_rules(name: &str) -> Option<jiff::tz::TimeZone> {
    // Senders choose the name, so it must not be able to leave the directory.
    let is_name = name.chars().all(|c| c.is_ascii_alphanumeric() || "/_-+".contains(c));
    let path = is_name.then(|| format!("/usr/share/zoneinfo/{name}"))?;
    jiff::tz::TimeZone::tzif(name, &std::fs::read(path).ok()?).ok()
}

/// The furthest a log's clock may be ahead. A day covers every time zone and moderate clock skew.
pub const MAX_CLOCK_AHEAD_SECS: f64 = 86_400.0;

/// Makes dates without a year resolve to the last twelve months.
pub fn set_reference_date(options: &mut parsers::DecoderOptions, now: Timestamp) {
    let limit = now.plus_secs(MAX_CLOCK_AHEAD_SECS);
    // At the end of December, some logs are already in January.
    (options.reference_year, options.not_after) = (year(limit), Some(limit));
}

/// The host's clocks.
#[derive(Clone, Copy, Debug)]
pub struct SystemClock {
    start: Instant,
}

impl SystemClock {
    /// Creates a clock whose monotonic time starts now.
    pub fn start() -> Self {
        Self { start: Instant::now() }
    }
}

impl Clock for SystemClock {
    fn now(&self) -> Duration {
        self.start.elapsed()
    }

    fn wall(&self) -> Timestamp {
        // A clock set before 1970 is broken, so fall back to the epoch.
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Timestamp::from_micros(i64::try_from(since.as_micros()).unwrap_or(i64::MAX))
    }
}

/// Returns the wall-clock time, for timestamping user updates.
pub fn wall() -> Timestamp {
    SystemClock::start().wall()
}

/// Returns the wall-clock time, for certificates.
pub fn now() -> SystemTime {
    UNIX_EPOCH + Duration::from_micros(u64::try_from(wall().micros()).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn system_clock_is_monotonic_and_plausible() {
        let clock = SystemClock::start();
        let (a, b) = (clock.now(), clock.now());
        assert!(a <= b && b < Duration::from_secs(60));
        // After 2020, before 2200.
        assert!((1_577_836_800..7_258_118_400).contains(&clock.wall().secs()));
    }
}
