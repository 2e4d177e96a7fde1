//! Civil time and users' working hours.
//!
//! All times are UTC: the simulated office is on the Greenwich meridian and has no daylight saving
//! time. Date conversions follow Hinnant, "chrono-compatible low-level date algorithms".

use domain::Timestamp;
use domain::entropy::{Rng, mix64};

/// Microseconds in a day.
const DAY: i64 = 86_400_000_000;
/// Days in an era, the 400 years after which the calendar repeats.
const DAYS_PER_ERA: i64 = 146_097;
/// Days from 1 March of year 0 to the Unix epoch.
const DAYS_BEFORE_EPOCH: i64 = 719_468;

/// A date and time of day, UTC.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct CivilTime {
    pub year: i64,
    /// 1 to 12.
    pub month: u32,
    /// 1 to 31.
    pub day: u32,
    pub hour: u32,
    pub minute: u32,
    pub second: u32,
    pub micros: u32,
}

impl CivilTime {
    pub(super) fn from_timestamp(time: Timestamp) -> Self {
        let days = time.micros().div_euclid(DAY) + DAYS_BEFORE_EPOCH;
        let micros_of_day = time.micros().rem_euclid(DAY);

        // Years start in March here, so that the leap day comes last.
        let era = days.div_euclid(DAYS_PER_ERA);
        let day_of_era = days.rem_euclid(DAYS_PER_ERA);
        let year_of_era =
            (day_of_era - day_of_era / 1_460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
        let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
        let months_since_march = (5 * day_of_year + 2) / 153;
        let month =
            if months_since_march < 10 { months_since_march + 3 } else { months_since_march - 9 };

        let secs = micros_of_day / 1_000_000;
        Self {
            year: year_of_era + era * 400 + i64::from(month <= 2),
            month: month as u32,
            day: (day_of_year - (153 * months_since_march + 2) / 5 + 1) as u32,
            hour: (secs / 3_600) as u32,
            minute: (secs / 60 % 60) as u32,
            second: (secs % 60) as u32,
            micros: (micros_of_day % 1_000_000) as u32,
        }
    }

    /// Converts to a timestamp. Returns `None` if the date does not exist.
    pub(super) fn timestamp(self) -> Option<Timestamp> {
        let year = self.year - i64::from(self.month <= 2);
        let era = year.div_euclid(400);
        let year_of_era = year.rem_euclid(400);
        let months_since_march = (i64::from(self.month) + 9) % 12;
        let day_of_year = (153 * months_since_march + 2) / 5 + i64::from(self.day) - 1;
        let day_of_era = year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year;
        let days = era * DAYS_PER_ERA + day_of_era - DAYS_BEFORE_EPOCH;

        let secs =
            i64::from(self.hour) * 3_600 + i64::from(self.minute) * 60 + i64::from(self.second);
        let time = Timestamp::from_micros(days * DAY + secs * 1_000_000 + i64::from(self.micros));
        (Self::from_timestamp(time) == self).then_some(time)
    }

    /// Parses a time such as `2026-03-02T09:00:00Z`. The seconds or the whole time of day may be
    /// omitted.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let text = text.strip_suffix('Z').unwrap_or(text);
        let (date, time) = text.split_once(['T', ' ']).unwrap_or((text, "00:00:00"));
        let mut date = date.splitn(3, '-');
        let mut time = time.splitn(3, ':');
        Some(Self {
            year: date.next()?.parse().ok().filter(|year| (1970..=9999).contains(year))?,
            month: date.next()?.parse().ok()?,
            day: date.next()?.parse().ok()?,
            hour: time.next()?.parse().ok()?,
            minute: time.next()?.parse().ok()?,
            second: time.next().map_or(Some(0), |second| second.parse().ok())?,
            micros: 0,
        })
    }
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
        fn dates_round_trip(secs in 0i64..4_000_000_000) {
            let t = Timestamp::from_micros(secs * 1_000_000 + 7);
            prop_assert_eq!(CivilTime::from_timestamp(t).timestamp(), Some(t));
        }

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
        let t = CivilTime::parse("2026-03-02T09:00:00Z").and_then(CivilTime::timestamp).unwrap();
        assert_eq!(t.secs(), 1_772_442_000);
        assert!(!is_weekend(day(t)) && is_weekend(day(t) - 1) && is_weekend(day(t) - 2));
        assert_eq!(CivilTime::parse("2026-02-30").and_then(CivilTime::timestamp), None);
        assert!((hour_of_day(t) - 9.0).abs() < 1e-9);
        assert!(activity_level(t) > 4.0 * activity_level(t.plus_secs(-6.0 * 3600.0)));
    }
}
