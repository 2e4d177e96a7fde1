//! The host's clocks and time zone database.

use domain::Timestamp;
use std::fs::Metadata;
use std::path::Path;
use std::time::{Duration, Instant, UNIX_EPOCH};

pub use domain::time::Clock;
pub use platform::clock::{now, wall};

/// Returns the UTC year of `time`, or 1970 if it is out of range.
pub fn year(time: Timestamp) -> i16 {
    jiff::Timestamp::from_microsecond(time.micros())
        .map_or(1970, |time| time.to_zoned_datetime(jiff::tz::TimeZone::UTC).year())
}

/// Reads the rules of an IANA time zone from the host's database. As in the C library, the variable
/// `TZDIR` overrides the database's directory.
pub fn zone_rules(name: &str) -> Option<jiff::tz::TimeZone> {
    let dir = platform::process::variable("TZDIR").filter(|dir| !dir.is_empty());
    read_zone(dir.as_deref().unwrap_or("/usr/share/zoneinfo"), name)
}

fn read_zone(dir: &str, name: &str) -> Option<jiff::tz::TimeZone> {
    // Senders choose the name, so it must not be able to leave the directory.
    let is_name = name.chars().all(|c| c.is_ascii_alphanumeric() || "/_-+".contains(c));
    if !is_name {
        return None;
    }

    // `Path::join` would let an absolute name replace the directory.
    let rules = std::fs::read(format!("{dir}/{name}")).ok()?;
    jiff::tz::TimeZone::tzif(name, &rules).ok()
}

/// The furthest a log's clock may be ahead. A day covers every time zone and moderate clock skew.
pub const MAX_CLOCK_AHEAD_SECS: f64 = 86_400.0;

/// The first time that is taken for a file's last change: the start of 2000. Build tools and some
/// archivers set earlier ones.
const FIRST_FILE_TIME: Duration = Duration::from_secs(946_684_800);

/// Returns the options for one pass over a file, whose dates cannot be later than its last change.
pub fn options_for_file(
    options: &parsers::DecoderOptions,
    path: Option<&Path>,
) -> parsers::DecoderOptions {
    let mut options = options.clone();
    // A configured year leaves `not_after` unset, and files do not follow a simulated clock.
    if let Some(limit) = options.not_after.filter(|_| platform::simulation::current().is_none()) {
        options.last_change = path.and_then(last_change);
        set_reference_date(&mut options, limit.plus_secs(-MAX_CLOCK_AHEAD_SECS));
    }
    options
}

fn last_change(path: &Path) -> Option<Timestamp> {
    let modified = path.metadata().ok().filter(Metadata::is_file)?.modified().ok()?;
    let time = modified.duration_since(UNIX_EPOCH).ok().filter(|time| *time >= FIRST_FILE_TIME)?;
    i64::try_from(time.as_micros()).ok().map(Timestamp::from_micros)
}

/// Makes dates without a year resolve to the twelve months before `now`, or before the last change
/// of their file.
pub fn set_reference_date(options: &mut parsers::DecoderOptions, now: Timestamp) {
    let latest = options.last_change.map_or(now, |changed| changed.min(now));
    let limit = latest.plus_secs(MAX_CLOCK_AHEAD_SECS);
    // At the end of December, some logs are already in January.
    options.reference_year = year(limit);
    options.not_after = Some(limit);
}

/// The platform's clocks.
#[derive(Clone, Copy, Debug)]
pub struct SystemClock {
    start: Instant,
}

impl SystemClock {
    /// Creates a clock whose monotonic time starts now.
    pub fn start() -> Self {
        Self { start: platform::clock::instant() }
    }
}

impl Clock for SystemClock {
    fn now(&self) -> Duration {
        platform::clock::instant() - self.start
    }

    fn wall(&self) -> Timestamp {
        wall()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn zone_name_cannot_leave_the_database() {
        let dir = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/zoneinfo");
        assert!(read_zone(dir, "Europe/Berlin").is_some());

        let absolute = std::fs::canonicalize(format!("{dir}/Europe/Berlin")).unwrap();
        for name in ["../zoneinfo/Europe/Berlin", absolute.to_str().unwrap(), "Europe"] {
            assert!(read_zone(dir, name).is_none(), "{name}");
        }
    }

    #[test]
    fn system_clock_is_monotonic_and_plausible() {
        let clock = SystemClock::start();
        let (a, b) = (clock.now(), clock.now());
        assert!(a <= b && b < Duration::from_secs(60));
        // After 2020, before 2200.
        assert!((1_577_836_800..7_258_118_400).contains(&clock.wall().secs()));
    }
}
