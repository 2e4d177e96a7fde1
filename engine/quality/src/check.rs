//! A single data quality check, and the list of issues that checks report.

use super::fields::Reading;
use super::issue::{QualityChange, QualityIssue};
use super::rate::{RateDetector, RateOutcome};
use detection::features::sketch::DistinctSketch;
use domain::{EventClass, Text, Timestamp};

/// The record being checked.
#[derive(Clone, Copy, Debug)]
pub(super) struct Observation {
    pub class: EventClass,
    pub entity: u64,
    pub time: Timestamp,
}

/// The condition that a check counts as a violation.
#[derive(Clone, Debug)]
pub(super) enum Condition {
    /// The field is missing from a record kind that always has it.
    Missing { before: f64 },
    /// The field is missing from a record kind that often has it.
    Vanished { before: f64 },
    /// The value is outside `limits`. `seen` is the baseline's range and `now` the violations'.
    Outside { limits: (f64, f64), seen: (f64, f64), now: (f64, f64) },
    /// The value is outside the central 98% of the baseline.
    Shifted { low: f64, high: f64 },
    /// The value equals the previous one.
    Constant { last: u64, before: u64 },
    /// The value is not in `known`.
    Varied { known: Vec<u64>, new: DistinctSketch<16> },
    /// The value is not in `known`. Reported only if most records violate this.
    Replaced { known: Vec<u64> },
    /// The event time lags by more than `limit` seconds.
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
const VARIED_THRESHOLDS: (u64, u64) = (4, 20);

impl Check {
    /// Returns whether `reading` is a violation, or `None` if the check does not apply to it.
    pub fn is_violation(&mut self, reading: Reading) -> Option<bool> {
        let case = match (&mut self.condition, reading) {
            (Condition::Outside { limits, .. }, Reading::Amount(v)) => {
                v.is_nan() | (v < limits.0) | (v > limits.1)
            }
            (Condition::Shifted { low, high }, Reading::Amount(v)) => {
                v.is_nan() | (v < *low) | (v > *high)
            }
            (Condition::Constant { last, .. }, Reading::Category(v) | Reading::Name(v)) => {
                repeats_last(last, v)
            }
            (Condition::Constant { last, .. }, Reading::Amount(v)) => {
                repeats_last(last, v.to_bits())
            }
            (Condition::Stuck { last }, Reading::Category(v)) => repeats_last(last, v),
            (
                Condition::Varied { known, .. } | Condition::Replaced { known },
                Reading::Category(v),
            ) => known.binary_search(&v).is_err(),
            (Condition::Backwards { limit, .. }, Reading::Amount(v)) => v > *limit,
            _ => return None,
        };
        if case {
            self.record_violation(reading);
        }
        Some(case)
    }

    /// Records how far a violation lies from the baseline.
    fn record_violation(&mut self, reading: Reading) {
        if self.rate.is_idle() {
            self.reset_violations();
        }
        match (&mut self.condition, reading) {
            (Condition::Outside { now, .. }, Reading::Amount(v)) if v.is_finite() => {
                *now = (now.0.min(v), now.1.max(v));
            }
            (Condition::Varied { new, .. }, Reading::Category(v)) => {
                new.add(v);
            }
            (Condition::Backwards { max, .. }, Reading::Amount(v)) => *max = max.max(v),
            _ => {}
        }
    }

    fn reset_violations(&mut self) {
        match &mut self.condition {
            Condition::Outside { now, .. } => *now = (f64::INFINITY, f64::NEG_INFINITY),
            Condition::Varied { new, .. } => *new = DistinctSketch::default(),
            Condition::Backwards { max, .. } => *max = 0.0,
            _ => {}
        }
    }

    /// Returns `true` if the change is large enough to report. A vocabulary must grow severalfold.
    fn is_reportable(&self) -> bool {
        match &self.condition {
            Condition::Varied { known, new } => {
                !self.rate.is_idle()
                    && new.estimate().round() as u64
                        >= (known.len() as u64 * VARIED_THRESHOLDS.0).max(VARIED_THRESHOLDS.1)
            }
            _ => true,
        }
    }

    /// Observes one record and updates the check's issue, if it has one.
    #[inline]
    pub fn observe(&mut self, case: bool, observation: &Observation, issues: &mut IssueLog) {
        if case || !self.rate.is_idle() {
            self.count(case, observation, issues);
        }
    }

    fn count(&mut self, case: bool, observation: &Observation, issues: &mut IssueLog) {
        let Observation { class, entity, time } = *observation;
        let reportable = self.is_reportable();
        let outcome = self.rate.observe(case, entity, time, reportable);
        if outcome != RateOutcome::Quiet {
            let (about, change) = ((Some(class), self.field.as_ref()), self.change());
            issues.apply_outcome(&mut self.issue, about, change, outcome, (case, time));
        }
    }

    fn change(&self) -> QualityChange {
        let finite = |v: f64| v.is_finite().then_some(v);
        match &self.condition {
            Condition::Missing { before } => QualityChange::Missing { before: *before },
            Condition::Vanished { before } => QualityChange::Vanished { before: *before },
            Condition::Outside { seen, now, .. } => QualityChange::Outside {
                low: seen.0,
                high: seen.1,
                now_low: finite(now.0),
                now_high: finite(now.1),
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

fn repeats_last(last: &mut u64, value: u64) -> bool {
    std::mem::replace(last, value) == value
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
        (class, field): (Option<EventClass>, Option<&Text>),
        change: QualityChange,
        outcome: RateOutcome,
        (case, time): (bool, Timestamp),
    ) {
        if let RateOutcome::Alarm(stretch) = outcome {
            *index = self.add(QualityIssue {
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
        let is_open = outcome != RateOutcome::Quiet;
        let Some(issue) = index.filter(|_| is_open).and_then(|n| self.reported.get_mut(n)) else {
            return;
        };
        issue.looked_at += 1;
        issue.change = change;
        if case {
            issue.cases += 1;
            issue.last = issue.last.max(time);
        }
        if outcome == RateOutcome::Recovered {
            issue.until = Some(time);
        }
    }
}
