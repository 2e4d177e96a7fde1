//! A single data quality check, and the list of issues that checks report.

use super::fields::Reading;
use super::note::{Change, Note};
use super::rate::{Outcome, Rate};
use crate::features::sketch::Distinct;
use threat::{EventClass, Text, Timestamp};

/// The record being checked.
#[derive(Clone, Copy, Debug)]
pub(super) struct Seen {
    pub class: EventClass,
    pub who: u64,
    pub time: Timestamp,
}

/// The condition that a check counts as a violation.
#[derive(Clone, Debug)]
pub(super) enum What {
    /// The field is missing from a record kind that always has it.
    Missing { before: f64 },
    /// The field is missing from a record kind that often has it.
    Vanished { before: f64 },
    /// The value is outside `limits`. `seen` is the baseline range, and `now` the range of the
    /// violations.
    Outside { limits: (f64, f64), seen: (f64, f64), now: (f64, f64) },
    /// The value is outside the central 98% of the baseline.
    Shifted { low: f64, high: f64 },
    /// The value equals the previous one.
    Constant { last: u64, before: u64 },
    /// The value is not in `known`.
    Varied { known: Vec<u64>, new: Distinct<16> },
    /// The value is not in `known`. Reported only if most records violate this.
    Replaced { known: Vec<u64> },
    /// The event time lags by more than `limit` seconds.
    Backwards { limit: f64, usual: f64, most: f64 },
    /// The event time equals the previous one.
    Stuck { last: u64 },
}

/// A condition and the detector for its violation rate.
#[derive(Clone, Debug)]
pub(super) struct Check {
    /// The field's bit in the presence mask.
    pub bit: usize,
    /// The field's name, or `None` for event time.
    pub field: Option<Text>,
    pub what: What,
    pub rate: Rate,
    /// Index of the check's open issue, if any.
    pub note: Option<usize>,
}

/// New values are reported once they reach this multiple of the baseline cardinality and this
/// minimum count. Daytime traffic has more query types than night traffic, and upgrades add a few.
const MANY: (u64, u64) = (4, 20);

/// Returns the estimated number of distinct values in `sketch`.
fn distinct(sketch: &Distinct<16>) -> u64 {
    sketch.union_estimate(&Distinct::default()).round() as u64
}

impl Check {
    pub const fn new(bit: usize, field: Option<Text>, what: What, rate: Rate) -> Self {
        Self { bit, field, what, rate, note: None }
    }

    /// Returns whether `reading` is a violation, or `None` if the check does not apply to it.
    pub fn case(&mut self, reading: Reading) -> Option<bool> {
        let case = match (&mut self.what, reading) {
            (What::Outside { limits, .. }, Reading::Amount(v)) => {
                v.is_nan() | (v < limits.0) | (v > limits.1)
            }
            (What::Shifted { low, high }, Reading::Amount(v)) => {
                v.is_nan() | (v < *low) | (v > *high)
            }
            (What::Constant { last, .. }, Reading::Category(v) | Reading::Name(v)) => same(last, v),
            (What::Constant { last, .. }, Reading::Amount(v)) => same(last, v.to_bits()),
            (What::Stuck { last }, Reading::Category(v)) => same(last, v),
            (What::Varied { known, .. } | What::Replaced { known }, Reading::Category(v)) => {
                known.binary_search(&v).is_err()
            }
            (What::Backwards { limit, .. }, Reading::Amount(v)) => v > *limit,
            _ => return None,
        };
        if case {
            self.note_case(reading);
        }
        Some(case)
    }

    /// Records how far a violation lies from the baseline.
    fn note_case(&mut self, reading: Reading) {
        if self.rate.calm() {
            self.begin();
        }
        match (&mut self.what, reading) {
            (What::Outside { now, .. }, Reading::Amount(v)) if v.is_finite() => {
                *now = (now.0.min(v), now.1.max(v));
            }
            (What::Varied { new, .. }, Reading::Category(v)) => {
                new.add(v);
            }
            (What::Backwards { most, .. }, Reading::Amount(v)) => *most = most.max(v),
            _ => {}
        }
    }

    /// Clears the statistics of earlier violations.
    fn begin(&mut self) {
        match &mut self.what {
            What::Outside { now, .. } => *now = (f64::INFINITY, f64::NEG_INFINITY),
            What::Varied { new, .. } => *new = Distinct::default(),
            What::Backwards { most, .. } => *most = 0.0,
            _ => {}
        }
    }

    /// Returns `true` if the change is large enough to report. A vocabulary must grow severalfold.
    fn credible(&self) -> bool {
        match &self.what {
            What::Varied { known, new } => {
                !self.rate.calm() && distinct(new) >= (known.len() as u64 * MANY.0).max(MANY.1)
            }
            _ => true,
        }
    }

    /// Observes one record and updates the check's issue, if it has one.
    #[inline]
    pub fn observe(&mut self, case: bool, seen: &Seen, notes: &mut Notes) {
        if !case && self.rate.calm() {
            return;
        }
        self.count(case, seen, notes);
    }

    fn count(&mut self, case: bool, seen: &Seen, notes: &mut Notes) {
        let Seen { class, who, time } = *seen;
        let credible = self.credible();
        let outcome = self.rate.observe(case, who, time, credible);
        if outcome != Outcome::Quiet {
            let (about, change) = ((Some(class), self.field.as_ref()), self.change());
            notes.follow(&mut self.note, about, change, outcome, (case, time));
        }
    }

    fn change(&self) -> Change {
        let finite = |v: f64| v.is_finite().then_some(v);
        match &self.what {
            What::Missing { before } => Change::Missing { before: *before },
            What::Vanished { before } => Change::Vanished { before: *before },
            What::Outside { seen, now, .. } => Change::Outside {
                low: seen.0,
                high: seen.1,
                now_low: finite(now.0),
                now_high: finite(now.1),
            },
            What::Shifted { low, high } => Change::Shifted { low: *low, high: *high },
            What::Constant { before, .. } => Change::Constant { before: *before },
            What::Varied { known, new } => {
                Change::Varied { before: known.len() as u64, new: distinct(new) }
            }
            What::Replaced { known } => Change::Replaced { before: known.len() as u64 },
            What::Backwards { usual, most, .. } => {
                Change::Backwards { seconds: *most, usual: *usual }
            }
            What::Stuck { .. } => Change::Stuck,
        }
    }
}

fn same(last: &mut u64, value: u64) -> bool {
    std::mem::replace(last, value) == value
}

/// The issues of one source, at most [`MAX_ISSUES`].
#[derive(Clone, Debug, Default)]
pub(super) struct Notes {
    /// In reporting order.
    pub told: Vec<Note>,
    /// Number of issues dropped because the list was full.
    pub turned_away: u64,
}

/// Maximum number of issues stored per source, more than anyone reads. Further issues are only
/// counted.
pub(super) const NOTES: usize = 64;

impl Notes {
    /// Stores an issue and returns its index, or `None` if the list is full.
    pub fn add(&mut self, note: Note) -> Option<usize> {
        if self.told.len() >= NOTES {
            self.turned_away += 1;
            return None;
        }
        self.told.push(note);
        Some(self.told.len() - 1)
    }

    /// Applies the outcome of an observation at `time`: opens a new issue, or updates the one at
    /// `index`.
    pub fn follow(
        &mut self,
        place: &mut Option<usize>,
        (class, field): (Option<EventClass>, Option<&Text>),
        change: Change,
        outcome: Outcome,
        (case, time): (bool, Timestamp),
    ) {
        if let Outcome::Told(stretch) = outcome {
            *place = self.add(Note {
                class,
                field: field.cloned(),
                change,
                since: stretch.since,
                last: time,
                until: None,
                looked_at: stretch.seen,
                cases: stretch.cases,
            });
            return;
        }
        let told = outcome != Outcome::Quiet;
        let Some(note) = place.filter(|_| told).and_then(|n| self.told.get_mut(n)) else { return };
        note.looked_at += 1;
        note.change = change;
        if case {
            note.cases += 1;
            note.last = note.last.max(time);
        }
        if outcome == Outcome::Healed {
            note.until = Some(time);
        }
    }
}
