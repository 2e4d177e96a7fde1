//! What has become a habit of an account: hosts, sources, hours and the like that it came back to
//! day after day while nothing spoke against it.
//!
//! Days count and logons do not, so that nobody makes a habit by doing something often. The answer
//! travels in the row, so that a score stays a function of the row and the bundle.

use serde::{Deserialize, Serialize};
use threat::Timestamp;
use threat::entropy::mix64;

/// Days on which a value has to come back after its first: at least 60 hours, a weekend.
pub const HABIT_DAYS: u8 = 3;

/// Hours from which it is another day: people do not begin on the minute.
const DAY_HOURS: i32 = 20;

/// Hours after which what was not used is no habit any more: longer than a holiday.
const KEPT_HOURS: i32 = 30 * 24;

/// Values of an account: all hours and weekdays, and twice as many others, in about a kilobyte.
const VALUES: usize = 96;

#[derive(Clone, Copy, Serialize, Deserialize)]
struct Value {
    key: u32,
    /// The hour since the epoch in which it counted last.
    hour: i32,
    /// Days on which it came back.
    days: u8,
}

/// One account's habits, and what may become one.
#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Habits {
    values: Vec<Value>,
    /// Events learnt from: of two states the one with more stays.
    pub(super) seen: u32,
}

impl Habits {
    /// Which of an event's values are habits, a bit for each place; 0 is no value. The event
    /// counts towards them if it `teaches`.
    pub(super) fn observe(&mut self, values: &[u64], time: Timestamp, teaches: bool) -> u8 {
        let hour = time.hour() as i32;
        let kept = |v: &Value| hour.saturating_sub(v.hour) < KEPT_HOURS;
        if teaches {
            self.seen = self.seen.saturating_add(1);
            self.values.retain(kept);
        }
        let mut habits = 0;
        for (place, &value) in (0..u8::BITS).zip(values).filter(|v| *v.1 != 0) {
            let key = mix64(mix64(value) ^ u64::from(place)) as u32;
            if teaches {
                self.learn(key, hour);
            }
            let habit = self.values.iter().any(|v| v.key == key && v.days >= HABIT_DAYS && kept(v));
            habits |= u8::from(habit) << place;
        }
        habits
    }

    fn learn(&mut self, key: u32, hour: i32) {
        let new = Value { key, hour, days: 0 };
        if let Some(known) = self.values.iter_mut().find(|v| v.key == key) {
            if hour.saturating_sub(known.hour) > DAY_HOURS {
                *known = Value { days: (known.days + 1).min(HABIT_DAYS), ..new };
            }
        } else if self.values.len() < VALUES {
            self.values.push(new);
        } else if let Some(least) = self.values.iter_mut().min_by_key(|v| (v.days, v.hour)) {
            *least = new;
        }
    }

    /// Whether events can have given this.
    pub(super) fn sound(&self) -> bool {
        self.values.len() <= VALUES && self.values.iter().all(|v| v.days <= HABIT_DAYS)
    }
}

#[cfg(test)]
mod tests;
