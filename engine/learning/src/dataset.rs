//! Selects the training and test rows for a cycle. Rows near a finding are never treated as benign,
//! no entity may dominate the sample, and test rows are newer than training rows.

use crate::recent::{DAY_ROWS, DAY_SECS, RecentSamples, SampleRow};
use domain::entropy::Rng;
use domain::{Classification, EntityId, EventClass, Label, Severity, Timestamp};
use models::schemas;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

/// No entity may contribute more than one row in this many, unless there are fewer entities than
/// this.
const ENTITY_CAP_DIVISOR: usize = 4;

/// The properties of a finding that are relevant to training.
#[derive(Clone, Copy, Debug)]
pub struct FindingSummary {
    pub entity: EntityId,
    pub first_seen: Timestamp,
    pub last_seen: Timestamp,
    pub severity: Severity,
    /// The time at which the finding was closed, if it is.
    pub closed: Option<Timestamp>,
    pub label: Option<Classification>,
}

/// The periods in which each entity may have been involved in an attack.
#[derive(Clone, Debug, Default)]
pub struct Suspects(BTreeMap<EntityId, Vec<(Timestamp, Timestamp)>>);

impl Suspects {
    /// Excludes one day on each side of a finding, because attacks start before they are detected
    /// and continue after their repeats stop alerting. Severe findings are excluded until they are
    /// closed.
    pub fn add(&mut self, finding: FindingSummary) {
        let is_severe = match finding.label {
            Some(Classification::FalsePositive) => return,
            Some(Classification::TruePositive) => true,
            None => finding.severity >= Severity::High,
        };

        let from = finding.first_seen.plus_secs(-DAY_SECS);
        let mut until = finding.last_seen.plus_secs(DAY_SECS);
        if is_severe {
            until = until.max(finding.closed.unwrap_or(Timestamp::from_micros(i64::MAX)));
        }
        self.0.entry(finding.entity).or_default().push((from, until));
    }

    /// Returns whether `row` may be part of an attack.
    pub fn contains(&self, row: &SampleRow) -> bool {
        let entities = row.parties.iter().chain([&row.entity]);
        let mut spans = entities.filter_map(|entity| self.0.get(entity)).flatten();
        spans.any(|(from, until)| (*from..=*until).contains(&row.time))
    }
}

/// Splits time-ordered rows into the earlier rows and the latest quarter, which is capped at one
/// day's sample. Models train on the first part and are tested on the second.
pub(crate) fn split_by_time<'a, 'r>(
    rows: &'a [&'r SampleRow],
) -> (&'a [&'r SampleRow], &'a [&'r SampleRow]) {
    rows.split_at(rows.len() - (rows.len() / 4).min(DAY_ROWS))
}

/// Returns the rows of a class that are presumed benign, and the number excluded.
pub(crate) fn benign<'a>(
    recent: &'a RecentSamples,
    class: EventClass,
    suspects: &Suspects,
) -> (Vec<&'a SampleRow>, usize) {
    let mut rows = recent.uniform_rows(class);
    let all = rows.len();
    rows.retain(|row| !row.alarm && !suspects.contains(row));
    let excluded = all - rows.len();
    (rows, excluded)
}

/// Returns a label's examples for `class`. Labels outlive releases, so categories added later are
/// filled in as missing.
pub(crate) fn examples(label: &Label, class: EventClass) -> Vec<SampleRow> {
    let own = label.examples.iter().filter(|example| example.has_inputs_of(class));
    let rows = own.filter_map(|example| {
        let schema = schemas::for_class(class);
        let mut inputs = example.replay.clone();
        inputs.categories.resize(schema.categories.len(), 0);
        let fits = inputs.numeric.len() == schema.numeric.len();
        // An example does not record its entity, so 0 stands in.
        fits.then(|| SampleRow::plain(EntityId(0), example.time, inputs))
    });
    rows.collect()
}

/// The tunable parameters for sampling training rows.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct SamplingRecipe {
    /// Age in days at which a row's sampling weight halves.
    pub half_life: f32,
    /// At 0 all events are equally likely, and at 1 all entities are.
    pub evenness: f32,
}

impl SamplingRecipe {
    /// The default recipe, as a point in the unit square.
    pub(crate) const DEFAULT_POINT: [f64; 2] = [0.6, 0.5];

    /// Maps a point in the unit square to a recipe with a half-life of 1 to 32 days.
    pub(crate) fn from_point([age, evenness]: [f64; 2]) -> Self {
        Self { half_life: 32f32.powf(age as f32), evenness: evenness as f32 }
    }

    /// Samples up to `limit` rows, preserving their order.
    pub(crate) fn draw<'a>(
        self,
        rows: &[&'a SampleRow],
        limit: usize,
        seed: u64,
    ) -> Vec<&'a SampleRow> {
        let Some(last) = rows.last() else { return Vec::new() };
        let mut counts: BTreeMap<EntityId, usize> = BTreeMap::new();
        for row in rows {
            *counts.entry(row.entity).or_default() += 1;
        }

        // For a weighted sample without replacement, give each row an exponential delay that is
        // inverse to its weight, and take the earliest. The delays are kept as base-2 logarithms,
        // so each half-life of age adds 1.
        let mut rng = Rng::fork(seed, "recipe");
        let mut arrivals = Vec::with_capacity(rows.len());
        for (index, row) in rows.iter().enumerate() {
            let half_lives = last.time.since(row.time) / DAY_SECS / f64::from(self.half_life);
            let mean_delay = (counts[&row.entity] as f64).powf(self.evenness.into());
            arrivals.push((rng.exponential(mean_delay).log2() + half_lives, index));
        }
        arrivals.sort_by(|(time, _), (other, _)| time.total_cmp(other));

        let cap = entity_cap(&counts, limit);
        let mut taken: BTreeMap<EntityId, usize> = BTreeMap::new();
        let mut indices = Vec::new();
        for (_, index) in arrivals {
            if indices.len() == limit {
                break;
            }
            let of_entity = taken.entry(rows[index].entity).or_default();
            if *of_entity < cap {
                *of_entity += 1;
                indices.push(index);
            }
        }

        indices.sort_unstable();
        indices.into_iter().map(|index| rows[index]).collect()
    }
}

/// Returns the most rows that one entity may have in a sample of up to `limit`. A cap shrinks the
/// sample, which lowers the permitted share again, so this iterates to a fixed point.
fn entity_cap(counts: &BTreeMap<EntityId, usize>, limit: usize) -> usize {
    let divisor = ENTITY_CAP_DIVISOR.min(counts.len());
    let mut cap = limit;
    loop {
        let available: usize = counts.values().map(|count| cap.min(*count)).sum();
        let share = available.min(limit).div_ceil(divisor);
        if cap <= share {
            return cap;
        }
        cap = share;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(entity: u64, day: f64) -> SampleRow {
        let (time, inputs) =
            (Timestamp::default().plus_secs(day * DAY_SECS), domain::Replay::default());
        SampleRow::plain(EntityId(entity), time, inputs)
    }

    #[test]
    fn rows_near_finding_are_suspect_unless_false_positive() {
        let suspected = |severity, is_open: bool, label| {
            let (mut all, SampleRow { entity, time, .. }) = (Suspects::default(), row(1, 5.0));
            let closed = (!is_open).then_some(row(1, 8.0).time);
            all.add(FindingSummary {
                entity,
                first_seen: time,
                last_seen: time,
                severity,
                closed,
                label,
            });
            let by_its_account = SampleRow { parties: [EntityId(2), entity], ..row(2, 5.0) };
            assert_eq!(all.contains(&by_its_account), all.contains(&row(1, 5.0)));
            assert!(!all.contains(&row(2, 5.0)));
            [3.0, 4.5, 7.0, 9.0].map(|day| all.contains(&row(1, day)))
        };
        assert_eq!(suspected(Severity::Low, true, None), [false, true, false, false]);
        assert_eq!(suspected(Severity::High, true, None), [false, true, true, true]);
        assert_eq!(suspected(Severity::High, false, None), [false, true, true, false]);
        assert!(suspected(Severity::Low, true, Some(Classification::TruePositive))[3]);
        assert_eq!(
            suspected(Severity::High, true, Some(Classification::FalsePositive)),
            [false; 4]
        );
    }

    #[test]
    fn flooding_entity_is_capped_at_one_quarter() {
        let rows: Vec<SampleRow> =
            (0..9_000).map(|n| row(if n < 900 { 1 + n % 9 } else { 0 }, 1.0)).collect();
        let drawn =
            SamplingRecipe::from_point([1.0, 0.0]).draw(&rows.iter().collect::<Vec<_>>(), 5_000, 1);
        let own = drawn.iter().filter(|row| row.entity == EntityId(0)).count();
        assert_eq!((own, drawn.len() - own), (drawn.len().div_ceil(4), 900));
    }
}
