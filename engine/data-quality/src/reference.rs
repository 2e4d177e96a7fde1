//! Collects a source's baseline and derives the checks from it.
//!
//! A field is identified by its *bit* in a presence mask: first the typed fields of the event
//! class, then other logged fields from `FIRST_EXTRA`.

use super::check::{Check, Condition, ValueRange};
use super::fields::{
    FIRST_EXTRA, MAX_EXTRA_FIELDS, MAX_TYPED_FIELDS, Reading, Readings, typed_field,
};
use super::rate::{MIN_ENTITIES, RateDetector, rate_upper_bound};
use super::{FALSE_ALARM_RUN_LENGTH, REFERENCE_SIZE};
use domain::{Event, EventClass, Text};
use std::collections::{BTreeMap, BTreeSet};

/// Maximum number of record kinds per class. Flows have 52 combinations of protocol and state.
/// Further kinds are not checked for missing fields.
const MAX_KINDS: usize = 64;

/// Fraction of a kind's records that must have a field for it to be required.
const REQUIRED_SHARE: f64 = 0.98;
/// Fraction of a kind's records that must have a field for it to be frequent.
const FREQUENT_SHARE: f64 = 0.1;
/// Records of a kind needed to check its required fields, and to check its frequent fields.
const MIN_RECORDS_FOR_REQUIRED: u32 = 20;
const MIN_RECORDS_FOR_FREQUENT: u32 = 100;

/// Violation rates that are always tolerated, because lower rates are not worth investigating.
const MISSING: f64 = 0.01;
const OUTSIDE: f64 = 0.01;
const VARIED: f64 = 0.02;
const SHIFTED: f64 = 0.5;
const REPLACED: f64 = 0.5;
const BACKWARDS: f64 = 0.01;
/// Tolerated probability of repeating the previous value. About 400 in a row raise an alarm.
const CONSTANT: f64 = 0.95;
/// Multiple of the baseline's upper bound that is tolerated.
const TOLERANCE_FACTOR: f64 = 3.0;
/// A frequent field has vanished when it falls to this fraction of its lowest baseline rate.
const VANISHED: f64 = 0.25;

/// Maximum cardinality at which a field's values are tracked individually.
const MAX_TRACKED_VALUES: usize = 64;
/// A field whose top value exceeds this share is not checked for becoming constant.
const MAX_TOP_VALUE_SHARE: f64 = 0.9;
/// Minimum number of values for a field's range and constancy to be checked.
const MIN_VALUES: usize = 100;

/// Multiple of the baseline extremes beyond which a value is out of range, for normal sources and
/// for sources with few machines. The latter vary more, and are not checked for shifts at all.
const RANGE_FACTOR: f64 = 10.0;
const FEW_ENTITIES_RANGE_FACTOR: f64 = 1_000.0;

/// Lag in seconds that is never reported. It matches the lateness limit.
const MIN_LAG_SECONDS: f64 = domain::limits::LATE_SECONDS;

/// The field presence pattern of a record kind.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Shape {
    /// Mask of the required fields.
    pub required: u64,
    /// Mask of the frequent fields.
    pub frequent: u64,
}

#[derive(Clone, Debug)]
struct KindStats {
    records: u32,
    /// The number of records that have each field, by bit.
    present: [u32; FIRST_EXTRA + MAX_EXTRA_FIELDS],
}

/// The rate at which one field is missing from the record kinds in which it is checked.
struct PresenceStats {
    records: usize,
    missing: usize,
    /// The field's lowest presence rate in any of these kinds.
    min_share: f64,
}

/// A check that still lacks its threshold, which depends on the number of checks.
struct PlannedCheck {
    bit: usize,
    condition: Condition,
    /// The rate of violations that raises no alarm.
    tolerated: f64,
}

/// The baseline observations of one class.
#[derive(Clone, Debug)]
pub(super) struct BaselineBuilder {
    class: EventClass,
    records: usize,
    kinds: BTreeMap<u64, KindStats>,
    all: KindStats,
    /// The values of each typed field, by bit.
    values: Vec<Vec<Reading>>,
    /// The greatest lag behind the latest event time, in seconds.
    behind: f64,
    times: Vec<u64>,
    entities: BTreeSet<u64>,
    /// The names of the fields from `FIRST_EXTRA` on.
    names: Vec<Text>,
}

/// The shapes and checks derived from a baseline.
pub(super) struct Baseline {
    pub shapes: Vec<(u64, Shape)>,
    /// The shape of a kind that the baseline did not have. It expects only the fields that
    /// determine the kind, because losing one of them makes a record's kind unknown.
    pub other: Shape,
    pub checks: Vec<Check>,
    pub names: Vec<Text>,
}

impl KindStats {
    const fn new() -> Self {
        Self { records: 0, present: [0; FIRST_EXTRA + MAX_EXTRA_FIELDS] }
    }

    fn add(&mut self, present: u64) {
        self.records += 1;
        let mut remaining = present;
        while remaining != 0 {
            self.present[remaining.trailing_zeros() as usize] += 1;
            remaining &= remaining - 1;
        }
    }

    fn share(&self, bit: usize) -> f64 {
        f64::from(self.present[bit]) / f64::from(self.records.max(1))
    }

    /// Derives the required and frequent fields from their presence rates.
    fn shape(&self) -> Shape {
        let mut shape = Shape::default();
        for bit in 0..FIRST_EXTRA + MAX_EXTRA_FIELDS {
            let share = self.share(bit);
            if share >= REQUIRED_SHARE && self.records >= MIN_RECORDS_FOR_REQUIRED {
                shape.required |= 1 << bit;
            } else if (FREQUENT_SHARE..REQUIRED_SHARE).contains(&share)
                && self.records >= MIN_RECORDS_FOR_FREQUENT
            {
                shape.frequent |= 1 << bit;
            }
        }
        shape
    }
}

impl BaselineBuilder {
    pub fn new(class: EventClass) -> Self {
        Self {
            class,
            records: 0,
            kinds: BTreeMap::new(),
            all: KindStats::new(),
            values: vec![Vec::new(); MAX_TYPED_FIELDS],
            behind: 0.0,
            times: Vec::new(),
            entities: BTreeSet::new(),
            names: Vec::new(),
        }
    }

    /// Adds an observation that lags the latest time by `behind` seconds.
    pub fn add(&mut self, event: &Event, entity: u64, behind: f64) {
        for (name, _) in domain::context::logged(event) {
            if self.names.len() < MAX_EXTRA_FIELDS && !self.names.contains(name) {
                self.names.push(name.clone());
            }
        }

        let readings = Readings::from_event(event, &self.names);
        self.records += 1;
        self.all.add(readings.present);
        if self.kinds.len() < MAX_KINDS || self.kinds.contains_key(&readings.kind) {
            self.kinds.entry(readings.kind).or_insert_with(KindStats::new).add(readings.present);
        }

        for (values, reading) in self.values.iter_mut().zip(readings.values) {
            // `Present` marks a field of which only the presence is monitored.
            if !matches!(reading, Reading::Absent | Reading::Present) {
                values.push(reading);
            }
        }

        self.behind = self.behind.max(behind);
        self.times.push(event.time.micros() as u64);
        self.entities.insert(entity);
    }

    pub const fn is_complete(&self) -> bool {
        self.records >= REFERENCE_SIZE
    }

    /// Returns the number of entities that must show a change: a third of them, within limits.
    fn breadth(&self) -> usize {
        (self.entities.len() / 3).clamp(1, MIN_ENTITIES)
    }

    /// Returns `true` if there are too few machines to separate their behaviour from the source's.
    fn has_few_entities(&self) -> bool {
        self.entities.len() < MIN_ENTITIES
    }

    /// Derives the checks. Their thresholds share the false alarm rate (Bonferroni correction).
    pub fn build(&self) -> Baseline {
        let shapes: Vec<(u64, Shape)> =
            self.kinds.iter().map(|(&kind, stats)| (kind, self.shape(stats))).collect();

        let mut planned = Vec::new();
        for bit in 0..FIRST_EXTRA + MAX_EXTRA_FIELDS {
            self.add_presence_checks(bit, &shapes, &mut planned);
        }
        for bit in 0..MAX_TYPED_FIELDS {
            self.add_range_checks(bit, &mut planned);
            self.add_cardinality_checks(bit, &mut planned);
        }
        self.add_time_checks(&mut planned);

        let threshold = FALSE_ALARM_RUN_LENGTH * planned.len().max(1) as f64;
        let breadth = self.breadth();
        let checks = planned.into_iter().map(|PlannedCheck { bit, condition, tolerated }| {
            let rate = match condition {
                // Repeats are normal, so these two look only for a value that never changes.
                Condition::Constant { .. } | Condition::Stuck { .. } => {
                    RateDetector::for_constant(tolerated, threshold, breadth)
                }
                _ => RateDetector::new(tolerated, threshold, breadth),
            };
            Check { bit, field: self.name(bit), condition, rate, issue: None }
        });

        let other = self.shape(&KindStats::new());
        Baseline { checks: checks.collect(), shapes, other, names: self.names.clone() }
    }

    fn name(&self, bit: usize) -> Option<Text> {
        match bit.checked_sub(FIRST_EXTRA) {
            Some(extra) => self.names.get(extra).cloned(),
            None => typed_field(self.class, bit).map(|field| Text::from(field.name)),
        }
    }

    /// Returns a kind's shape, but judges the kind-determining fields over all records. A record
    /// that lacks its protocol belongs to a different kind, within which that would look normal.
    fn shape(&self, kind: &KindStats) -> Shape {
        let mut shape = kind.shape();
        let overall = self.all.shape();
        for bit in 0..MAX_TYPED_FIELDS {
            if typed_field(self.class, bit).is_some_and(|field| field.kind) {
                let mask = 1u64 << bit;
                shape.required = shape.required & !mask | overall.required & mask;
                shape.frequent = shape.frequent & !mask | overall.frequent & mask;
            }
        }
        shape
    }

    /// Sums a field's presence over the kinds whose mask, selected by `mask_of`, includes it.
    fn presence(
        &self,
        bit: usize,
        shapes: &[(u64, Shape)],
        mask_of: fn(&Shape) -> u64,
    ) -> PresenceStats {
        let mut stats = PresenceStats { records: 0, missing: 0, min_share: 1.0 };
        for (key, shape) in shapes {
            if mask_of(shape) >> bit & 1 == 1 {
                let kind = &self.kinds[key];
                stats.records += kind.records as usize;
                stats.missing += (kind.records - kind.present[bit]) as usize;
                stats.min_share = stats.min_share.min(kind.share(bit));
            }
        }
        stats
    }

    fn add_presence_checks(
        &self,
        bit: usize,
        shapes: &[(u64, Shape)],
        planned: &mut Vec<PlannedCheck>,
    ) {
        let PresenceStats { records, missing, .. } =
            self.presence(bit, shapes, |shape| shape.required);
        if records > 0 {
            let tolerated = (TOLERANCE_FACTOR * rate_upper_bound(missing, records)).max(MISSING);
            let before = missing as f64 / records as f64;
            planned.push(PlannedCheck { bit, condition: Condition::Missing { before }, tolerated });
        }

        let PresenceStats { records, missing, min_share } =
            self.presence(bit, shapes, |shape| shape.frequent);
        if records > 0 {
            // A violation is an absence, so this is the complement of the least tolerated presence.
            let tolerated = 1.0 - VANISHED * min_share;
            let condition = Condition::Vanished { before: missing as f64 / records as f64 };
            planned.push(PlannedCheck { bit, condition, tolerated });
        }
    }

    /// Plans the checks of a numeric field: for values far beyond the baseline's extremes, and for
    /// a shift of most values out of its usual range.
    fn add_range_checks(&self, bit: usize, planned: &mut Vec<PlannedCheck>) {
        let amount = |reading: &Reading| match reading {
            Reading::Amount(value) if value.is_finite() => Some(*value),
            _ => None,
        };
        let mut amounts: Vec<f64> = self.values[bit].iter().filter_map(amount).collect();
        if amounts.len() < MIN_VALUES {
            return;
        }
        amounts.sort_by(f64::total_cmp);

        let seen = ValueRange { low: amounts[0], high: amounts[amounts.len() - 1] };
        let factor = if self.has_few_entities() { FEW_ENTITIES_RANGE_FACTOR } else { RANGE_FACTOR };
        let condition = Condition::Outside {
            // If the baseline has no negative values, only negative values are too low.
            limits: ValueRange {
                low: seen.low.min(0.0) * factor,
                high: seen.high.max(1.0) * factor,
            },
            seen,
            now: ValueRange::EMPTY,
        };
        // Without any change, a new value exceeds n earlier ones with probability 1/(n + 1). The
        // factor 2 adds the same chance of falling below them.
        let tolerated = (TOLERANCE_FACTOR * 2.0 / (amounts.len() + 1) as f64).max(OUTSIDE);
        planned.push(PlannedCheck { bit, condition, tolerated });

        if !self.has_few_entities() {
            // Leave out 1% of the values at each end.
            let edge = amounts.len() / 100;
            let condition =
                Condition::Shifted { low: amounts[edge], high: amounts[amounts.len() - 1 - edge] };
            planned.push(PlannedCheck { bit, condition, tolerated: SHIFTED });
        }
    }

    /// Plans the checks that a field has become constant, that new values have taken the place of
    /// the known ones (`Replaced`), and that many distinct new ones appear (`Varied`).
    fn add_cardinality_checks(&self, bit: usize, planned: &mut Vec<PlannedCheck>) {
        let values = &self.values[bit];
        if values.len() < MIN_VALUES {
            return;
        }

        let mut counts: BTreeMap<u64, usize> = BTreeMap::new();
        for reading in values {
            let value = match reading {
                Reading::Category(value) | Reading::Name(value) => *value,
                Reading::Amount(value) => value.to_bits(),
                _ => continue,
            };
            *counts.entry(value).or_default() += 1;
        }

        let top_count = counts.values().copied().max().unwrap_or_default();
        let top_share = top_count as f64 / values.len() as f64;
        if top_share <= MAX_TOP_VALUE_SHARE && !self.has_few_entities() {
            let condition = Condition::Constant { last: 0, before: counts.len() as u64 };
            planned.push(PlannedCheck { bit, condition, tolerated: CONSTANT });
        }

        // The sensor defines a category's values. New names, as of hosts, are normal.
        let is_category = matches!(values.first(), Some(Reading::Category(_)));
        if is_category && counts.len() <= MAX_TRACKED_VALUES {
            // Good-Turing: the frequency of singletons estimates the frequency of unseen values.
            let singletons = counts.values().filter(|&&count| count == 1).count();
            let tolerated =
                (TOLERANCE_FACTOR * rate_upper_bound(singletons, values.len())).max(VARIED);

            let known: Vec<u64> = counts.into_keys().collect();
            let condition = Condition::Replaced { known: known.clone() };
            planned.push(PlannedCheck { bit, condition, tolerated: tolerated.max(REPLACED) });
            let condition = Condition::Varied { known, new: Default::default() };
            planned.push(PlannedCheck { bit, condition, tolerated });
        }
    }

    fn add_time_checks(&self, planned: &mut Vec<PlannedCheck>) {
        let limit = (self.behind * RANGE_FACTOR).max(MIN_LAG_SECONDS);
        let condition = Condition::Backwards { limit, usual: self.behind, max: 0.0 };
        planned.push(PlannedCheck { bit: BEHIND_BIT, condition, tolerated: BACKWARDS });

        // Time is checked for getting stuck only if it was not already nearly constant.
        let mut counts: BTreeMap<u64, usize> = BTreeMap::new();
        for &time in &self.times {
            *counts.entry(time).or_default() += 1;
        }
        let top_count = counts.values().copied().max().unwrap_or_default();
        if top_count as f64 <= MAX_TOP_VALUE_SHARE * self.times.len() as f64 {
            let condition = Condition::Stuck { last: 0 };
            planned.push(PlannedCheck { bit: TIME_BIT, condition, tolerated: CONSTANT });
        }
    }
}

/// Pseudo field bit for a record's lag.
pub(super) const BEHIND_BIT: usize = FIRST_EXTRA + MAX_EXTRA_FIELDS;
/// Pseudo field bit for a record's timestamp.
pub(super) const TIME_BIT: usize = BEHIND_BIT + 1;
