//! Follows the local clock of a source through daylight saving changes and into a new year.
//!
//! Formats parse with the fixed offset and year in the options. If the resulting time suggests
//! other values, the record is parsed again with them. A record that states its own offset or year
//! is unaffected, and only the records at a change are parsed twice.

use super::options::DecoderOptions;
use domain::Timestamp;
use jiff::civil::{DateTime, Weekday};
use jiff::tz::{AmbiguousOffset, Offset, TimeZone};
use serde::{Deserialize, Serialize};

const HOUR: i64 = 3_600;
const DAY: i64 = 24 * HOUR;

/// The seconds by which a record may precede the previous one without implying a clock change.
const JITTER: i64 = 300;

/// The smallest step back, in seconds, that ends daylight saving time if the zone is unknown.
const MIN_STEP_BACK: i64 = 1_200;

/// The number of records after a late one for which a source counts as unsorted.
const UNSORTED_RECORDS: u8 = 100;

/// A time zone whose offset varies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ZoneRules {
    pub rules: TimeZone,
    /// The current time. It decides which pass of a repeated hour a live source starts in.
    pub now: Timestamp,
}

/// The state of a source's clock. All times are in seconds.
#[derive(Debug)]
pub(crate) struct LocalClock {
    /// The configured offset.
    offset: i32,
    /// The configured year.
    year: i16,
    /// The time of the previous record.
    previous: Option<i64>,
    /// The time of the previous syslog record, from which the turn of a year is detected.
    previous_syslog: Option<i64>,
    /// The start of the hour that was repeated, by the configured offset, while later times are
    /// shifted. Used only if the zone is unknown.
    repeated_hour: Option<i64>,
    /// The number of records until the source counts as sorted again.
    unsorted: u8,
}

/// The conclusions that a decoder has drawn from a source's times, for the decoder that takes over.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockState {
    configured_year: i16,
    configured_offset: i32,
    year: i16,
    utc_offset_seconds: i32,
    previous: Option<i64>,
    previous_syslog: Option<i64>,
    repeated_hour: Option<i64>,
    unsorted: u8,
}

impl LocalClock {
    pub(crate) const fn new(options: &DecoderOptions) -> Self {
        Self {
            offset: options.utc_offset_seconds,
            year: options.reference_year,
            previous: None,
            previous_syslog: None,
            repeated_hour: None,
            unsorted: 0,
        }
    }

    pub(crate) const fn state(&self, options: &DecoderOptions) -> ClockState {
        ClockState {
            configured_year: self.year,
            configured_offset: self.offset,
            year: options.reference_year,
            utc_offset_seconds: options.utc_offset_seconds,
            previous: self.previous,
            previous_syslog: self.previous_syslog,
            repeated_hour: self.repeated_hour,
            unsorted: self.unsorted,
        }
    }

    pub(crate) fn restore(&mut self, state: ClockState, options: &mut DecoderOptions) {
        // With `not_after`, the year follows the current date instead of the records.
        let has_same_year = options.not_after.is_some() || state.configured_year == self.year;
        // A named zone's configured offset changes with the season.
        let has_same_zone = options.zone.is_some() || state.configured_offset == self.offset;
        if !has_same_year || !has_same_zone {
            return;
        }

        // The state may come from the network, and differences of its times must not overflow.
        let is_valid = |time: &i64| civil(*time).is_some();
        self.previous = state.previous.filter(is_valid);
        self.previous_syslog = state.previous_syslog.filter(is_valid);
        self.repeated_hour = state.repeated_hour.filter(is_valid);
        self.unsorted = state.unsorted;

        options.utc_offset_seconds = state.utc_offset_seconds;
        if options.not_after.is_none() {
            options.reference_year = state.year;
        }
    }

    /// Updates the year and offset in `options` for a record that parsed to `time`. After a change
    /// it calls `reparse`, which replaces the record and returns its new time.
    #[inline]
    pub(crate) fn follow(
        &mut self,
        mut time: Timestamp,
        is_syslog: bool,
        options: &mut DecoderOptions,
        mut reparse: impl FnMut(&DecoderOptions) -> Option<Timestamp>,
    ) {
        // Traditional syslog dates have no year. If `not_after` gives the latest possible time, the
        // format derives each date's year from that instead.
        if is_syslog && options.not_after.is_none() {
            if let Some(year) = self.next_year(time.secs(), options.reference_year) {
                let before = std::mem::replace(&mut options.reference_year, year);
                match reparse(options).filter(|new| *new != time) {
                    Some(new) => time = new,
                    None => options.reference_year = before,
                }
            }
            self.previous_syslog = Some(time.secs());
        }

        let current = options.utc_offset_seconds;
        let local = time.secs() + i64::from(current);
        let offset = match &options.zone {
            Some(zone) => self.offset_in(zone, local).unwrap_or(current),
            None => self.infer_offset(local - i64::from(self.offset)),
        };
        if offset != current {
            options.utc_offset_seconds = offset;
            match reparse(options).filter(|new| *new != time) {
                Some(new) => time = new,
                // The record has its own offset, so it is no evidence of a change.
                None if options.zone.is_none() => {
                    options.utc_offset_seconds = self.offset;
                    self.repeated_hour = None;
                }
                None => {}
            }
        }

        self.previous = Some(time.secs());
    }

    /// Returns the year of a date without one, if it differs from the previous line's `year`.
    fn next_year(&self, time: i64, year: i16) -> Option<i16> {
        match (time - self.previous_syslog?) / DAY {
            // A step back of half a year or more is the turn of the year.
            -366..=-183 => year.checked_add(1),
            // A late line from December, after the turn of the year, seems eleven months ahead.
            334..=366 if year > self.year => Some(year - 1),
            _ => None,
        }
    }

    /// Returns the offset of a local time in `zone`.
    fn offset_in(&self, zone: &ZoneRules, local: i64) -> Option<i32> {
        let offset = match zone.rules.to_ambiguous_timestamp(civil(local)?).offset() {
            AmbiguousOffset::Unambiguous { offset } => offset,
            AmbiguousOffset::Gap { before, .. } => before,
            AmbiguousOffset::Fold { before, after } => {
                let first_pass = local - i64::from(before.seconds());
                if self.is_second_pass(first_pass, zone.now) { after } else { before }
            }
        };
        Some(offset.seconds())
    }

    /// Returns whether a local time that occurs twice, when clocks go back, means its second
    /// occurrence. `first_pass` is the instant of its first.
    fn is_second_pass(&self, first_pass: i64, now: Timestamp) -> bool {
        match self.previous {
            // The first occurrence would be a step back from the previous record.
            Some(previous) => (1..DAY).contains(&(previous - JITTER - first_pass)),
            // At the start of a live source, the occurrence that is closer to now applies.
            None => (1..HOUR).contains(&(now.secs() - HOUR / 2 - first_pass)),
        }
    }

    /// Returns the offset of a record in an unknown zone. `time` is by the configured offset.
    ///
    /// When daylight saving time ends, a sorted log steps back by up to an hour. The records after
    /// such a step are *shifted*: they get an offset of one hour less, which keeps them in order.
    #[inline]
    fn infer_offset(&mut self, time: i64) -> i32 {
        let Some(previous) = self.previous else { return self.offset };
        let step_back = previous - time;
        if self.repeated_hour.is_none() {
            if step_back <= JITTER {
                self.unsorted = self.unsorted.saturating_sub(1);
                return self.offset;
            }
            self.repeated_hour = self.find_repeated_hour(previous, time);
        }

        match self.repeated_hour {
            // A late line from the first pass.
            Some(start) if (start..start + HOUR).contains(&time) && step_back <= JITTER => {}
            // Unshifted, the record would precede the previous one, so the clock has gone back.
            Some(start) if time >= start && (1..HOUR + MIN_STEP_BACK).contains(&step_back) => {
                return self.offset.saturating_sub(HOUR as i32);
            }
            // After a pause of an hour, times are in order without the shift.
            _ if step_back <= 0 => self.repeated_hour = None,
            // No clock change explains this step back.
            _ => {
                self.repeated_hour = None;
                self.unsorted = UNSORTED_RECORDS;
            }
        }
        self.offset
    }

    /// Returns the start of the hour that a step back from `previous` to `time` repeats, if
    /// daylight saving time ends then in Europe, the Americas, Australia or New Zealand.
    fn find_repeated_hour(&self, previous: i64, time: i64) -> Option<i64> {
        let local = time + i64::from(self.offset);
        let start = time - local.rem_euclid(HOUR);
        if self.unsorted > 0 || previous - time < MIN_STEP_BACK || previous > start + HOUR {
            return None;
        }

        let end = civil(local + HOUR)?;
        // Clocks go back early on a Sunday: the last of October in Europe, and at the start of
        // November in North America and of April in the southern hemisphere.
        let is_season = matches!((end.month(), end.day()), (10, 25..) | (4 | 11, ..=8));
        (is_season && end.weekday() == Weekday::Sunday && end.hour() <= 4).then_some(start)
    }
}

fn civil(local: i64) -> Option<DateTime> {
    Some(Offset::UTC.to_datetime(jiff::Timestamp::from_second(local).ok()?))
}
