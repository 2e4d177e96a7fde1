//! A single data quality check, and the list of issues that checks report.
//!
//! A check compares one field of each record with its source's baseline. A record that deviates is
//! a *violation*. Some are normal, so a statistical test, the rate detector, decides when there are
//! too many. Its alarm opens an *issue*, which is updated until the rate recovers. The *presence
//! mask* has one bit for each field that a record has.

use super::fields::Reading;
use super::issue::{QualityChange, QualityIssue};
use super::rate::{RateDetector, RateOutcome};
use domain::{EventClass, Text, Timestamp};
use features::sketch::DistinctSketch;

/// The record being checked.
#[derive(Clone, Copy, Debug)]
pub(super) struct Observation {
    pub class: EventClass,
    /// The ID of its host or account. An alarm needs violations from several entities.
    pub entity: u64,
    pub time: Timestamp,
}

/// A closed range of values.
#[derive(Clone, Copy, Debug)]
pub(super) struct ValueRange {
    pub low: f64,
    pub high: f64,
}

impl ValueRange {
    pub const EMPTY: Self = Self { low: f64::INFINITY, high: f64::NEG_INFINITY };
}

/// The condition that a check counts as a violation. `before` describes the baseline: the fraction
/// of records without the field or, for `Constant`, the number of distinct values. `known` holds
/// the sorted hashes of the baseline's values.
#[derive(Clone, Debug)]
pub(super) enum Condition {
    /// The field is missing from a record kind that always has it.
    Missing { before: f64 },
    /// The field is missing from a record kind that often has it.
    Vanished { before: f64 },
    /// The value is outside `limits`. `seen` is the baseline's range and `now` the violations'.
    Outside { limits: ValueRange, seen: ValueRange, now: ValueRange },
    /// The value is outside the central 98% of the baseline.
    Shifted { low: f64, high: f64 },
    /// The value equals the previous one.
    Constant { last: u64, before: u64 },
    /// The value is not in `known`. Reported only if `new` counts many distinct such values.
    Varied { known: Vec<u64>, new: DistinctSketch<16> },
    /// The value is not in `known`. Reported only if most records violate this.
    Replaced { known: Vec<u64> },
    /// The event time lags by more than `limit` seconds. `usual` is the greatest lag in the
    /// baseline, and `max` that of the violations.
    Backwards { limit: f64, usual: f64, max: f64 },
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
    pub condition: Condition,
    pub rate: RateDetector,
    /// Index of the check's open issue, if any.
    pub issue: Option<usize>,
}

/// New values are reported once they reach this multiple of the baseline cardinality and this
/// minimum count. Daytime traffic has more query types than night traffic, and upgrades add a few.
const VARIED_FACTOR: u64 = 4;
const MIN_VARIED_VALUES: u64 = 20;

impl Check {
    /// Returns whether `reading` is a violation, or `None` if the check does not apply to it.
    pub fn is_violation(&mut self, reading: Reading) -> Option<bool> {
        let is_violation = match (&mut self.condition, reading) {
            (Condition::Outside { limits, .. }, Reading::Amount(value)) => {
                value.is_nan() | (value < limits.low) | (value > limits.high)
            }
            (Condition::Shifted { low, high }, Reading::Amount(value)) => {
                value.is_nan() | (value < *low) | (value > *high)
            }
            (Condition::Constant { last, .. }, Reading::Category(value) | Reading::Name(value)) => {
                repeats_last(last, value)
            }
            (Condition::Constant { last, .. }, Reading::Amount(value)) => {
                repeats_last(last, value.to_bits())
            }
            (Condition::Stuck { last }, Reading::Category(value)) => repeats_last(last, value),
            (
                Condition::Varied { known, .. } | Condition::Replaced { known },
                Reading::Category(value),
            ) => known.binary_search(&value).is_err(),
            (Condition::Backwards { limit, .. }, Reading::Amount(value)) => value > *limit,
            // This includes `Missing` and `Vanished`, which the caller reads off the presence mask.
            _ => return None,
        };

        if is_violation {
            self.record_violation(reading);
        }
        Some(is_violation)
    }

    /// Records how far a violation lies from the baseline.
    fn record_violation(&mut self, reading: Reading) {
        // An idle detector has no evidence of a change, so this violation starts a new run.
        if self.rate.is_idle() {
            self.reset_violations();
        }

        match (&mut self.condition, reading) {
            (Condition::Outside { now, .. }, Reading::Amount(value)) if value.is_finite() => {
                now.low = now.low.min(value);
                now.high = now.high.max(value);
            }
            (Condition::Varied { new, .. }, Reading::Category(value)) => {
                new.add(value);
            }
            (Condition::Backwards { max, .. }, Reading::Amount(value)) => *max = max.max(value),
            _ => {}
        }
    }

    fn reset_violations(&mut self) {
        match &mut self.condition {
            Condition::Outside { now, .. } => *now = ValueRange::EMPTY,
            Condition::Varied { new, .. } => *new = DistinctSketch::default(),
            Condition::Backwards { max, .. } => *max = 0.0,
            _ => {}
        }
    }

    /// Returns `true` if the change is large enough to report. A vocabulary must grow severalfold.
    fn is_reportable(&self) -> bool {
        let Condition::Varied { known, new } = &self.condition else { return true };
        let min_new_values = (known.len() as u64 * VARIED_FACTOR).max(MIN_VARIED_VALUES);
        !self.rate.is_idle() && new.estimate().round() as u64 >= min_new_values
    }

    /// Observes one record and updates the check's issue, if it has one.
    #[inline]
    pub fn observe(
        &mut self,
        is_violation: bool,
        observation: &Observation,
        issues: &mut IssueLog,
    ) {
        // A normal record cannot change an idle detector.
        if is_violation || !self.rate.is_idle() {
            self.count(is_violation, observation, issues);
        }
    }

    /// Feeds a record to the rate detector, and opens, updates or closes the issue accordingly.
    fn count(&mut self, is_violation: bool, observation: &Observation, issues: &mut IssueLog) {
        let Observation { class, entity, time } = *observation;
        let reportable = self.is_reportable();
        let outcome = self.rate.observe(is_violation, entity, time, reportable);
        if outcome != RateOutcome::Quiet {
            let subject = IssueSubject { class: Some(class), field: self.field.as_ref() };
            let change = self.change();
            issues.apply_outcome(&mut self.issue, subject, change, outcome, is_violation, time);
        }
    }

    /// Describes for an issue how the records differ from the baseline.
    fn change(&self) -> QualityChange {
        let finite = |value: f64| value.is_finite().then_some(value);
        match &self.condition {
            Condition::Missing { before } => QualityChange::Missing { before: *before },
            Condition::Vanished { before } => QualityChange::Vanished { before: *before },
            Condition::Outside { seen, now, .. } => QualityChange::Outside {
                low: seen.low,
                high: seen.high,
                now_low: finite(now.low),
                now_high: finite(now.high),
            },
            Condition::Shifted { low, high } => QualityChange::Shifted { low: *low, high: *high },
            Condition::Constant { before, .. } => QualityChange::Constant { before: *before },
            Condition::Varied { known, new } => QualityChange::Varied {
                before: known.len() as u64,
                new: new.estimate().round() as u64,
            },
            Condition::Replaced { known } => QualityChange::Replaced { before: known.len() as u64 },
            Condition::Backwards { usual, max, .. } => {
                QualityChange::Backwards { seconds: *max, usual: *usual }
            }
            Condition::Stuck { .. } => QualityChange::Stuck,
        }
    }
}

/// Returns whether `value` equals `last`, and stores it there.
fn repeats_last(last: &mut u64, value: u64) -> bool {
    std::mem::replace(last, value) == value
}

/// The records and the field that an issue is about. The default is the whole source.
#[derive(Clone, Copy, Default)]
pub(super) struct IssueSubject<'a> {
    pub class: Option<EventClass>,
    pub field: Option<&'a Text>,
}

/// The issues of one source, at most [`MAX_ISSUES`].
#[derive(Clone, Debug, Default)]
pub(super) struct IssueLog {
    pub reported: Vec<QualityIssue>,
    pub dropped: u64,
}

/// Issues stored per source, more than anyone reads. Further ones are only counted.
pub(super) const MAX_ISSUES: usize = 64;

impl IssueLog {
    /// Stores an issue and returns its index, or `None` if the list is full.
    pub fn add(&mut self, issue: QualityIssue) -> Option<usize> {
        if self.reported.len() >= MAX_ISSUES {
            self.dropped += 1;
            return None;
        }
        self.reported.push(issue);
        Some(self.reported.len() - 1)
    }

    /// Applies an observation's outcome: opens a new issue, or updates the one at `index`.
    pub fn apply_outcome(
        &mut self,
        index: &mut Option<usize>,
        subject: IssueSubject<'_>,
        change: QualityChange,
        outcome: RateOutcome,
        is_violation: bool,
        time: Timestamp,
    ) {
        if let RateOutcome::Alarm(run) = outcome {
            *index = self.add(QualityIssue {
                class: subject.class,
                field: subject.field.cloned(),
                change,
                since: run.since,
                last: time,
                until: None,
                looked_at: run.seen,
                cases: run.cases,
            });
            return;
        }

        if outcome == RateOutcome::Quiet {
            return;
        }
        let Some(issue) = index.and_then(|index| self.reported.get_mut(index)) else { return };

        issue.looked_at += 1;
        issue.change = change;
        if is_violation {
            issue.cases += 1;
            issue.last = issue.last.max(time);
        }
        if outcome == RateOutcome::Recovered {
            issue.until = Some(time);
        }
    }
}
