//! Civil time and users' working hours.
//!
//! All times are UTC: the simulated office is on the Greenwich meridian and has no daylight saving
//! time.

use domain::Timestamp;
use domain::entropy::{Rng, mix64};
use jiff::civil::DateTime;
use jiff::tz::Offset;

/// Microseconds in a day.
const DAY: i64 = 86_400_000_000;

/// Returns the date and time of day, or the last ones that exist.
pub(super) fn civil(time: Timestamp) -> DateTime {
    let time = jiff::Timestamp::from_microsecond(time.micros());
    time.map_or(DateTime::MAX, |time| Offset::UTC.to_datetime(time))
}

/// Parses a time since 1970, such as `2026-03-02T09:00:00Z`. The seconds or the whole time of day
/// may be omitted.
pub(super) fn parse(text: &str) -> Option<Timestamp> {
    let in_utc = |_| Offset::UTC.to_timestamp(text.trim_end_matches('Z').parse()?);
    let micros = text.parse::<jiff::Timestamp>().or_else(in_utc).ok()?.as_microsecond();
    (micros >= 0).then_some(Timestamp::from_micros(micros))
}

/// Returns the number of days since the Unix epoch.
pub(super) fn day(time: Timestamp) -> i64 {
    time.micros().div_euclid(DAY)
}

/// Returns the fractional hours since midnight.
pub(super) fn hour_of_day(time: Timestamp) -> f64 {
    time.micros().rem_euclid(DAY) as f64 / 3.6e9
}

pub(super) fn is_weekend(day: i64) -> bool {
    // 1 January 1970 was a Thursday.
    matches!((day + 4).rem_euclid(7), 0 | 6)
}

/// Returns the time `hours` after midnight on `day`.
pub(super) fn at(day: i64, hours: f64) -> Timestamp {
    Timestamp::from_micros(day * DAY + (hours * 3.6e9) as i64)
}

/// Returns the relative level of external activity at `time`, which peaks at 1 around midday on a
/// weekday.
pub(super) fn activity_level(time: Timestamp) -> f64 {
    let hour = hour_of_day(time);
    let bump = (-((hour - 13.0) / 4.5).powi(2)).exp();
    let week = if is_weekend(day(time)) { 0.3 } else { 1.0 };
    0.08 + 0.92 * bump * week
}

/// One user's working hours. `start`, `end` and `lunch` are the usual times, in hours after
/// midnight.
#[derive(Clone, Debug)]
pub(super) struct WorkSchedule {
    seed: u64,
    start: f64,
    end: f64,
    lunch: f64,
    lunch_hours: f64,
    works_weekends: bool,
}

impl WorkSchedule {
    pub(super) fn random(rng: &mut Rng) -> Self {
        let start = (8.6 + 0.7 * rng.normal()).clamp(6.5, 10.5);
        Self {
            seed: rng.next_u64(),
            start,
            end: (start + 8.6 + 0.6 * rng.normal()).clamp(start + 5.0, 20.5),
            lunch: (12.3 + 0.4 * rng.normal()).clamp(11.25, 13.75),
            lunch_hours: rng.range(0.4, 1.0),
            works_weekends: rng.chance(0.1),
        }
    }

    /// Returns the start and end hour of work on `day`, or `None` on a day off.
    pub(super) fn hours(&self, day: i64) -> Option<(f64, f64)> {
        let mut rng = Rng::new(mix64(self.seed ^ day as u64));
        let shift = 0.3 * rng.normal().clamp(-2.5, 2.5);
        let from = self.start + shift;
        let (works, to) = if is_weekend(day) {
            (self.works_weekends && rng.chance(0.4), from + rng.range(1.0, 3.0))
        } else {
            (!rng.chance(0.04), self.end + rng.range(-0.5, 0.9))
        };
        works.then_some((from, to))
    }

    pub(super) fn is_active(&self, time: Timestamp) -> bool {
        let hour = hour_of_day(time);
        self.hours(day(time)).is_some_and(|(from, to)| {
            hour >= from
                && hour < to
                && !(hour >= self.lunch && hour < self.lunch + self.lunch_hours)
        })
    }

    /// Returns `time` if the user is working then, and otherwise the next start of work within two
    /// weeks.
    pub(super) fn next_active(&self, time: Timestamp) -> Timestamp {
        if self.is_active(time) {
            return time;
        }

        let today = day(time);
        for date in today..today + 14 {
            let Some((from, to)) = self.hours(date) else { continue };
            let lunch_end = self.lunch + self.lunch_hours;
            // Work starts in the morning, and again after lunch unless the day is over by then.
            for hour in [from, if lunch_end < to { lunch_end } else { from }] {
                if at(date, hour) > time {
                    // The extra millisecond keeps rounding from placing the result too early.
                    return at(date, hour).plus_secs(1e-3);
                }
            }
        }
        at(today + 14, self.start)
    }

    /// Returns whether the day's work started within `secs` before `time`.
    pub(super) fn just_started(&self, time: Timestamp, secs: f64) -> bool {
        self.hours(day(time))
            .is_some_and(|(from, _)| (0.0..secs).contains(&time.since(at(day(time), from))))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::Rng;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn next_active_returns_working_time(seed: u64, secs in 1_700_000_000i64..1_800_000_000) {
            let schedule = WorkSchedule::random(&mut Rng::new(seed));
            let t = Timestamp::from_micros(secs * 1_000_000);
            let next = schedule.next_active(t);
            prop_assert!(next >= t);
            prop_assert!(schedule.is_active(next) || next.since(t) > 86_400.0);
        }
    }

    #[test]
    fn known_dates() {
        let t = parse("2026-03-02T09:00:00Z").unwrap();
        assert_eq!(t.secs(), 1_772_442_000);
        assert!(!is_weekend(day(t)) && is_weekend(day(t) - 1) && is_weekend(day(t) - 2));
        assert_eq!(parse("2026-02-30"), None);
        assert_eq!(parse("2026-03-02 09:00"), Some(t));
        assert!((hour_of_day(t) - 9.0).abs() < 1e-9);
        assert!(activity_level(t) > 4.0 * activity_level(t.plus_secs(-6.0 * 3600.0)));
    }
}
