//! Data quality monitoring: detects when a source's records change from the start of the run.
//!
//! The first [`REFERENCE_SIZE`] observations of each event class form the baseline. After that, the
//! monitor checks:
//! - nulls: fields missing from record kinds that normally have them;
//! - range: extreme values, or a shift of most values;
//! - cardinality: a single constant value, or many new values;
//! - freshness: gaps, silence, and event times that run backwards, stall or jump ahead;
//! - the fraction of malformed records.
//!
//! A change must be both significant and material. The null hypothesis is a rate of up to three
//! times the baseline, or the floor defined in `reference`. An e-detector (`rate`) tests it with
//! the run length [`FALSE_ALARM_RUN_LENGTH`], Bonferroni-corrected over all checks of a class.
//!
//! Records are not independent. Busy entities are therefore subsampled (`class`), violations must
//! come from several entities, and missing fields are checked per record kind, such as a
//! connection's protocol and state. A scan changes the mix of kinds, not the fields within a kind.
//! For a source with few machines, shifts in most values reflect those machines' behaviour and are
//! not checked.

mod check;
mod class;
mod description;
mod fields;
mod freshness;
mod issue;
mod rate;
mod reference;
#[cfg(test)]
mod tests;

pub use description::{describe_issue, summarize_issues};
pub use issue::{QualityChange, QualityIssue};
use smart_default::SmartDefault;

use check::{IssueLog, IssueSubject};
use class::{ClassMonitor, report_gap};
use domain::{EventBatch, EventClass, IntakeCounts, Timestamp};
use freshness::{EventClock, TimeStep};
use rate::{RateDetector, rate_upper_bound};
use std::collections::BTreeMap;

/// Number of observations in a class's baseline. A thousand bound the rate of anything unseen at
/// 0.6%, below the reporting floor, and arrive within minutes.
pub const REFERENCE_SIZE: usize = 1_000;

/// Average number of observations per class between false alarms.
pub const FALSE_ALARM_RUN_LENGTH: f64 = 1e6;

/// Rate of malformed records or stray timestamps that is always tolerated.
const MIN_TOLERATED_RATE: f64 = 0.01;

/// Multiple of the baseline malformed rate that is tolerated.
const TOLERANCE_FACTOR: f64 = 3.0;

/// The data quality monitor of one source.
#[derive(Clone, Debug, SmartDefault)]
pub struct QualityMonitor {
    classes: [Option<Box<ClassMonitor>>; EventClass::ALL.len()],
    clock: EventClock,
    /// The index in `issues` of the gap in the whole source, if there has been one.
    gap: Option<usize>,
    /// The rate of strays: isolated records whose times lie far ahead of their neighbours'.
    #[default(RateCheck::new(MIN_TOLERATED_RATE))]
    strays: RateCheck,
    /// The greatest lead of a stray record, in seconds.
    furthest: f64,
    #[default(RateCheck::new(MIN_TOLERATED_RATE))]
    malformed: RateCheck,
    /// The cumulative counts of the previous batch.
    counts: Option<IntakeCounts>,
    /// Number of baseline records, and how many of them were malformed.
    baseline_records: usize,
    baseline_malformed: usize,
    issues: IssueLog,
}

/// A rate detector and the index of its issue.
#[derive(Clone, Debug)]
struct RateCheck {
    rate: RateDetector,
    issue: Option<usize>,
}

impl RateCheck {
    fn new(tolerated: f64) -> Self {
        // These checks do not tell entities apart, so one entity is enough for an alarm.
        Self { rate: RateDetector::new(tolerated, FALSE_ALARM_RUN_LENGTH, 1), issue: None }
    }

    /// Observes `seen` records at one time, of which `cases` are violations.
    fn observe(
        &mut self,
        seen: u64,
        cases: u64,
        time: Timestamp,
        change: QualityChange,
        issues: &mut IssueLog,
    ) {
        if cases == 0 && self.rate.is_idle() {
            // The detector holds no evidence of a change, so good records have nothing to lower.
            return;
        }

        for record in 0..seen {
            let is_violation = record < cases;
            // All records count as entity 0, and every alarm is reportable.
            let outcome = self.rate.observe(is_violation, 0, time, true);
            let subject = IssueSubject::default();
            issues.apply_outcome(&mut self.issue, subject, change, outcome, is_violation, time);
        }
    }
}

/// Returns `true` if the `specific` change makes the `general` one redundant.
const fn subsumes(specific: &QualityChange, general: &QualityChange) -> bool {
    matches!(
        (specific, general),
        (QualityChange::Missing { .. }, QualityChange::Vanished { .. })
            | (QualityChange::Outside { .. }, QualityChange::Shifted { .. })
            | (QualityChange::Varied { .. }, QualityChange::Replaced { .. })
    )
}

impl QualityMonitor {
    /// Checks the next batch of a continuous source, whose counts are cumulative.
    pub fn observe(&mut self, batch: &EventBatch) {
        self.observe_events(batch);
        self.observe_malformed(batch.counts);
    }

    /// Counts the malformed records of a request that was decoded on its own. Its batches must be
    /// passed to [`Self::observe_events`].
    pub fn observe_request(&mut self, counts: IntakeCounts) {
        // A request's counts start at zero, so there are no earlier ones to subtract.
        self.counts = None;
        self.observe_malformed(counts);
    }

    /// Checks a batch's times and fields, but not its count of malformed records.
    pub fn observe_events(&mut self, batch: &EventBatch) {
        for event in &batch.events {
            let number = self.clock.records;
            self.advance_time(event.time);
            let index = event.class() as usize;
            self.classes[index]
                .get_or_insert_with(|| Box::new(ClassMonitor::new(event.class())))
                .observe(event, number, &mut self.issues);
        }
    }

    /// Follows the event time of the whole source, and reports its gaps and strays.
    fn advance_time(&mut self, time: Timestamp) {
        let stray_count = match self.clock.step(time) {
            TimeStep::Gap { from, to } => {
                let usual = self.clock.longest;
                report_gap(None, from, to, usual, &mut self.gap, &mut self.issues);
                0
            }
            TimeStep::Strays { count, lead_secs } => {
                self.furthest = self.furthest.max(lead_secs);
                u64::from(count)
            }
            TimeStep::Behind(_) | TimeStep::Waiting => 0,
        };

        let now = self.clock.latest.unwrap_or(time);
        let change = QualityChange::Ahead { seconds: self.furthest };
        // Strays are recognized afterwards, several at once. Any other step is one normal record.
        self.strays.observe(stray_count.max(1), stray_count, now, change, &mut self.issues);
    }

    /// Tracks the malformed rate. Counts are cumulative, and restart when a followed log rotates.
    fn observe_malformed(&mut self, counts: IntakeCounts) {
        let last = self.counts.replace(counts);
        let last = last.filter(|last| last.read <= counts.read).unwrap_or_default();
        let cases = counts.quarantined.saturating_sub(last.quarantined);
        let seen = counts.events.saturating_sub(last.events) + cases;

        if self.baseline_records < REFERENCE_SIZE {
            self.baseline_records += seen as usize;
            self.baseline_malformed += cases as usize;
            if self.baseline_records >= REFERENCE_SIZE {
                let usual_rate = rate_upper_bound(self.baseline_malformed, self.baseline_records);
                let tolerated = TOLERANCE_FACTOR * usual_rate;
                self.malformed = RateCheck::new(tolerated.max(MIN_TOLERATED_RATE));
            }
            return;
        }

        let Some(time) = self.clock.latest else { return };
        let before = self.baseline_malformed as f64 / self.baseline_records as f64;
        let change = QualityChange::Malformed { before };
        self.malformed.observe(seen, cases, time, change, &mut self.issues);
    }

    /// Returns the source's issues so far, in time order.
    pub fn issues(&self) -> Vec<QualityIssue> {
        let mut issues = self.issues.reported.clone();
        // For each field, drop issues that a more specific one subsumes.
        issues.retain(|issue| {
            !self.issues.reported.iter().any(|other| {
                other.class == issue.class
                    && other.field == issue.field
                    && subsumes(&other.change, &issue.change)
            })
        });

        if let Some(latest) = self.clock.latest {
            let classes = self.classes.iter().flatten();
            issues.extend(
                classes.filter_map(|class| class.silence_issue(self.clock.records, latest)),
            );
        }

        issues.sort_by_key(|issue| (issue.since, issue.class.map(EventClass::class_uid)));
        issues
    }

    /// Returns the number of observations per class that were compared with the baseline. It is 0
    /// while the baseline is being learned.
    pub fn compared(&self) -> BTreeMap<EventClass, u64> {
        let monitors = EventClass::ALL.into_iter().zip(&self.classes);
        monitors.filter_map(|(class, monitor)| Some((class, monitor.as_ref()?.compared))).collect()
    }

    /// Returns the number of issues dropped because the list was full.
    pub const fn dropped_issues(&self) -> u64 {
        self.issues.dropped
    }
}
