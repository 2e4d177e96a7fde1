//! Data quality monitoring of one event class from one source.
//!
//! An *observation* is a record that sampling has selected. A check is *idle* while it has no
//! evidence of a change.
//!
//! Each kind of record has a *shape*: the fields that it always has, which can go *missing*, and
//! those that it often has, which can *vanish*.

use super::check::{Check, Condition, IssueLog, Observation};
use super::fields::{Reading, Readings};
use super::freshness::{EventClock, TimeStep};
use super::issue::{QualityChange, QualityIssue};
use super::reference::{BEHIND_BIT, Baseline, BaselineBuilder, Shape, TIME_BIT};
use domain::entropy::mix64;
use domain::{Event, EventClass, Text, Timestamp};
use std::collections::BTreeMap;

/// Number of most recently observed entities that are skipped, until [`MAX_SKIPPED`] records in a
/// row have been skipped. A burst from one host yields few observations.
const RECENT_ENTITIES: usize = 16;

/// After this many skipped records, the next is observed regardless of its entity. Sources with few
/// machines are still monitored, and one flood does not dominate.
const MAX_SKIPPED: u32 = 8;

/// Observations after the baseline that are not sampled, so that small logs get full coverage.
const UNSAMPLED_OBSERVATIONS: u64 = 10_000;

/// After that, one record in this many is observed. A sample reveals any widespread corruption and
/// keeps the overhead within 2% of the pipeline's cost.
const SAMPLE_INTERVAL: u64 = 8;

/// A class is reported as silent only after its source has delivered this many other records.
const MIN_RECORDS_DURING_SILENCE: u64 = 1_000;

#[derive(Clone, Debug)]
enum Phase {
    Learning(Box<BaselineBuilder>),
    Monitoring(Box<ActiveChecks>),
}

#[derive(Clone, Debug)]
struct ActiveChecks {
    /// The fields that each kind of record is expected to have, sorted by the kind's hash.
    shapes: Vec<(u64, Shape)>,
    /// The expected fields of kinds that the baseline did not have.
    other: Shape,
    /// The names of the monitored untyped fields.
    names: Vec<Text>,
    missing: PresenceChecks,
    vanished: PresenceChecks,
    values: Vec<Check>,
}

/// Field presence checks. Only checks with a current or recent violation cost any time.
#[derive(Clone, Debug, Default)]
struct PresenceChecks {
    /// Keyed by field bit.
    checks: BTreeMap<usize, Check>,
    /// Mask of the checks that are not idle.
    busy: u64,
}

impl PresenceChecks {
    /// Runs the checks of the `checked` fields that are absent, or that were absent recently.
    /// `checked` and `present` are masks with one bit per field.
    fn observe(
        &mut self,
        checked: u64,
        present: u64,
        observation: &Observation,
        issues: &mut IssueLog,
    ) {
        let mut bits = checked & (!present | self.busy);
        while bits != 0 {
            let bit = bits.trailing_zeros() as usize;
            bits &= bits - 1;
            let Some(check) = self.checks.get_mut(&bit) else { continue };
            check.observe(present >> bit & 1 == 0, observation, issues);

            let busy = u64::from(!check.rate.is_idle());
            self.busy = self.busy & !(1 << bit) | busy << bit;
        }
    }
}

impl ActiveChecks {
    fn new(baseline: Baseline) -> Self {
        let Baseline { shapes, other, checks, names } = baseline;
        let mut missing = PresenceChecks::default();
        let mut vanished = PresenceChecks::default();
        let mut values = Vec::new();

        for check in checks {
            match check.condition {
                Condition::Missing { .. } => {
                    missing.checks.insert(check.bit, check);
                }
                Condition::Vanished { .. } => {
                    vanished.checks.insert(check.bit, check);
                }
                _ => values.push(check),
            }
        }
        Self { shapes, other, names, missing, vanished, values }
    }

    /// Runs all checks on an event that lags the latest event time by `behind` seconds.
    fn observe(
        &mut self,
        event: &Event,
        behind: f64,
        observation: &Observation,
        issues: &mut IssueLog,
    ) {
        let readings = Readings::from_event(event, &self.names);
        let index = self.shapes.binary_search_by_key(&readings.kind, |(kind, _)| *kind);
        let shape = index.map(|index| self.shapes[index]).map_or(self.other, |(_, shape)| shape);
        self.missing.observe(shape.required, readings.present, observation, issues);
        self.vanished.observe(shape.frequent, readings.present, observation, issues);

        for check in &mut self.values {
            // The checks of event time use two pseudo bits beyond those of the fields.
            let reading = match check.bit {
                BEHIND_BIT => Reading::Amount(behind),
                TIME_BIT => Reading::Category(observation.time.micros() as u64),
                bit => readings.values[bit],
            };
            if let Some(is_violation) = check.is_violation(reading) {
                check.observe(is_violation, observation, issues);
            }
        }
    }
}

/// The data quality monitor of one event class.
#[derive(Clone, Debug)]
pub(super) struct ClassMonitor {
    class: EventClass,
    phase: Phase,
    /// A ring of the entities observed last. `next` is the position to overwrite.
    recent: [u64; RECENT_ENTITIES],
    next: usize,
    /// The records skipped in a row.
    skipped: u32,
    clock: EventClock,
    /// The source's record count at the last record of this class, apart from those during an
    /// unconfirmed jump in time.
    last_record: u64,
    /// Number of records of other classes during a possible gap that is not yet confirmed.
    records_during_gap: Option<u64>,
    /// The index of the class's gap issue, if it has one.
    gap: Option<usize>,
    /// Number of observations compared with the baseline.
    pub compared: u64,
}

impl ClassMonitor {
    pub fn new(class: EventClass) -> Self {
        Self {
            class,
            phase: Phase::Learning(Box::new(BaselineBuilder::new(class))),
            recent: [0; RECENT_ENTITIES],
            next: 0,
            skipped: 0,
            clock: EventClock::default(),
            last_record: 0,
            records_during_gap: None,
            gap: None,
            compared: 0,
        }
    }

    /// Observes the next record, which is record `number` of its source.
    pub fn observe(&mut self, event: &Event, number: u64, issues: &mut IssueLog) {
        let behind = self.advance_time(event.time, number, issues);
        if self.compared >= UNSAMPLED_OBSERVATIONS
            && !mix64(self.clock.records).is_multiple_of(SAMPLE_INTERVAL)
        {
            return;
        }

        let entity = event.entity_id().0;
        if self.should_skip(entity) {
            return;
        }

        match &mut self.phase {
            Phase::Learning(builder) => {
                builder.add(event, entity, behind);
                if builder.is_complete() {
                    self.phase = Phase::Monitoring(Box::new(ActiveChecks::new(builder.build())));
                }
            }
            Phase::Monitoring(active) => {
                self.compared += 1;
                let observation = Observation { class: self.class, entity, time: event.time };
                active.observe(event, behind, &observation, issues);
            }
        }
    }

    /// Advances event time and returns the record's lag in seconds.
    fn advance_time(&mut self, time: Timestamp, number: u64, issues: &mut IssueLog) -> f64 {
        let step = self.clock.step(time);
        if step == TimeStep::Waiting {
            // Time has jumped, and later records decide whether that is a gap or a wrong date. Only
            // the first record after the jump tells how many others arrived in between.
            let others = number.saturating_sub(self.last_record + 1);
            self.records_during_gap.get_or_insert(others);
            return 0.0;
        }

        let records_during_gap = self.records_during_gap.take();
        self.last_record = number;
        match step {
            TimeStep::Behind(seconds) => seconds,
            TimeStep::Gap { from, to } => {
                // If all classes were silent, the gap is reported for the source instead.
                if records_during_gap.is_some_and(|records| records >= MIN_RECORDS_DURING_SILENCE) {
                    let usual = self.clock.longest;
                    report_gap(Some(self.class), from, to, usual, &mut self.gap, issues);
                }
                0.0
            }
            // Strays are wrongly dated records, whose jump the later ones have disproved.
            TimeStep::Waiting | TimeStep::Strays { .. } => 0.0,
        }
    }

    /// Returns `true` if this record should be skipped because its entity was observed recently.
    fn should_skip(&mut self, entity: u64) -> bool {
        if self.skipped < MAX_SKIPPED && self.recent.contains(&entity) {
            self.skipped += 1;
            return true;
        }

        self.skipped = 0;
        self.recent[self.next] = entity;
        self.next = (self.next + 1) % RECENT_ENTITIES;
        false
    }

    /// Reports a class that stopped long before its source, which has `records` up to `latest`.
    pub fn silence_issue(&self, records: u64, latest: Timestamp) -> Option<QualityIssue> {
        let last = self.clock.latest?;
        let seconds = latest.since(last);
        let silent = seconds > self.clock.limit()
            && records - self.last_record >= MIN_RECORDS_DURING_SILENCE;
        silent.then(|| QualityIssue {
            class: Some(self.class),
            field: None,
            change: QualityChange::Silent { seconds, usual: self.clock.longest },
            since: last,
            last: latest,
            until: None,
            looked_at: self.clock.records,
            cases: 1,
        })
    }
}

/// Reports a gap, or adds it to the existing gap issue at `index`. `usual` is the longest gap that
/// was not reported, in seconds.
pub(super) fn report_gap(
    class: Option<EventClass>,
    from: Timestamp,
    to: Timestamp,
    usual: f64,
    index: &mut Option<usize>,
    issues: &mut IssueLog,
) {
    let seconds = to.since(from);
    if let Some(issue) = index.and_then(|index| issues.reported.get_mut(index)) {
        issue.cases += 1;
        issue.last = to;
        issue.until = Some(to);
        if let QualityChange::Gap { seconds: longest, .. } = &mut issue.change {
            *longest = longest.max(seconds);
        }
        return;
    }

    *index = issues.add(QualityIssue {
        class,
        field: None,
        change: QualityChange::Gap { seconds, usual },
        since: from,
        last: to,
        until: Some(to),
        looked_at: 1,
        cases: 1,
    });
}
