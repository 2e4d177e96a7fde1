//! What time it is, for those who may ask.

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};
use threat::Timestamp;

pub use actors::ports::Clock;

/// The calendar year of a time, UTC; 1970 for times that no calendar has.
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

/// How far ahead a log's clock may be: a day covers every time zone and a clock set wrong.
pub const AHEAD_SECONDS: f64 = 86_400.0;

/// Has dates without a year be of the last twelve months.
pub fn date(options: &mut intake::Options, now: Timestamp) {
    let limit = now.plus_secs(AHEAD_SECONDS);
    // At the end of December some logs are in January already.
    (options.reference_year, options.not_after) = (year(limit), Some(limit));
}

/// The host's clocks.
#[derive(Clone, Copy, Debug)]
pub struct SystemClock {
    start: Instant,
}

impl SystemClock {
    /// A clock whose monotonic time starts now.
    pub fn start() -> Self {
        Self { start: Instant::now() }
    }
}

impl Clock for SystemClock {
    fn now(&self) -> Duration {
        self.start.elapsed()
    }

    fn wall(&self) -> Timestamp {
        // A clock before 1970 is a broken one; the epoch is as good as any other time then.
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Timestamp::from_micros(i64::try_from(since.as_micros()).unwrap_or(i64::MAX))
    }
}

/// Time since the machine was started, with the time in which it slept, where the system can tell
/// it (`CLOCK_BOOTTIME` of Linux); elsewhere without.
#[derive(Clone, Copy, Debug)]
pub struct BootClock {
    #[cfg(not(target_os = "linux"))]
    start: Instant,
}

impl BootClock {
    /// The clock.
    pub fn start() -> Self {
        Self {
            #[cfg(not(target_os = "linux"))]
            start: Instant::now(),
        }
    }
}

impl cluster::coordinator::Clock for BootClock {
    #[cfg(target_os = "linux")]
    fn now(&self) -> Duration {
        let time = rustix::time::clock_gettime(rustix::time::ClockId::Boottime);
        // It counts from the start of the machine, so that nothing in it is negative.
        let secs = u64::try_from(time.tv_sec).unwrap_or_default();
        Duration::new(secs, u32::try_from(time.tv_nsec).unwrap_or_default())
    }

    #[cfg(not(target_os = "linux"))]
    fn now(&self) -> Duration {
        self.start.elapsed()
    }
}

/// Now, for stamps of what people say.
pub fn wall() -> Timestamp {
    SystemClock::start().wall()
}

/// Now, for certificates.
pub fn now() -> std::time::SystemTime {
    let wall = wall();
    let micros = u64::try_from(wall.micros()).unwrap_or_default();
    std::time::SystemTime::UNIX_EPOCH + std::time::Duration::from_micros(micros)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_goes_on_and_is_of_this_age() {
        let clock = SystemClock::start();
        let (a, b) = (clock.now(), clock.now());
        assert!(a <= b && b < Duration::from_secs(60));
        // After 2020, before 2200.
        assert!((1_577_836_800..7_258_118_400).contains(&clock.wall().secs()));
    }

    #[test]
    fn the_clock_of_leases_goes_on_as_time_does() {
        use cluster::coordinator::Clock as _;
        let (clock, since) = (BootClock::start(), Instant::now());
        let before = clock.now();
        std::thread::sleep(Duration::from_millis(20));
        let (counted, passed) = (clock.now() - before, since.elapsed());
        assert!(counted >= Duration::from_millis(20) && counted <= passed + passed / 10);
    }
}
