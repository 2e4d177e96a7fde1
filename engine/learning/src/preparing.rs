//! Selects the training and test rows for a cycle. Rows near a finding are never treated as benign,
//! no entity may dominate the sample, and test rows are newer than training rows.

use crate::recent::{DAY, DAY_ROWS, Recent, Row};
use detection::features::schemas;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use threat::entropy::Rng;
use threat::{Classification, EntityId, EventClass, Label, Severity, Timestamp};

/// No entity may contribute more than one row in this many, unless there are fewer entities than
/// this.
const SAY: usize = 4;

/// The properties of a finding that are relevant to training.
#[derive(Clone, Copy, Debug)]
pub struct Finding {
    pub entity: EntityId,
    /// Times of the first and the last event.
    pub seen: (Timestamp, Timestamp),
    pub severity: Severity,
    /// The time at which the finding was closed, if it is.
    pub closed: Option<Timestamp>,
    /// The analyst's classification.
    pub label: Option<Classification>,
}

/// The periods in which each entity may have been involved in an attack.
#[derive(Clone, Debug, Default)]
pub struct Suspects(BTreeMap<EntityId, Vec<(Timestamp, Timestamp)>>);

impl Suspects {
    /// Excludes one day on each side of a finding, because attacks start before they are detected
    /// and continue after their repeats stop alerting. Severe findings are excluded until they are
    /// closed.
    pub fn add(&mut self, finding: Finding) {
        let is_grave = match finding.label {
            Some(Classification::FalsePositive) => return,
            Some(Classification::TruePositive) => true,
            None => finding.severity >= Severity::High,
        };
        let mut until = finding.seen.1.plus_secs(DAY);
        if is_grave {
            until = until.max(finding.closed.unwrap_or(Timestamp::from_micros(i64::MAX)));
        }
        self.0.entry(finding.entity).or_default().push((finding.seen.0.plus_secs(-DAY), until));
    }

    /// Returns whether `row` may be part of an attack.
    pub fn has(&self, row: &Row) -> bool {
        let all = row.parties.iter().chain([&row.entity]);
        let mut spans = all.filter_map(|entity| self.0.get(entity)).flatten();
        spans.any(|(from, until)| (*from..=*until).contains(&row.time))
    }
}

/// Splits time-ordered rows into the earlier rows and the latest quarter, which is capped at one
/// day's sample.
pub(crate) fn parted<'a, 'r>(rows: &'a [&'r Row]) -> (&'a [&'r Row], &'a [&'r Row]) {
    rows.split_at(rows.len() - (rows.len() / 4).min(DAY_ROWS))
}

/// Returns the rows of a class that are presumed benign, and the number excluded.
pub(crate) fn benign<'a>(
    recent: &'a Recent,
    class: EventClass,
    suspects: &Suspects,
) -> (Vec<&'a Row>, usize) {
    let mut rows = recent.rows(class, false);
    let all = rows.len();
    rows.retain(|row| !row.alarm && !suspects.has(row));
    let left_out = all - rows.len();
    (rows, left_out)
}

/// Returns a label's examples for `class`. Labels outlive releases, so categories added later are
/// filled in as missing.
pub(crate) fn examples(label: &Label, class: EventClass) -> Vec<Row> {
    let own = label.examples.iter().filter(|example| example.class == class);
    let rows = own.filter_map(|example| {
        let (schema, mut inputs) = (schemas::of(class), example.replay.clone());
        inputs.categories.resize(schema.categories.len(), 0);
        let fits = inputs.numeric.len() == schema.numeric.len();
        fits.then(|| Row::plain(EntityId(0), example.time, inputs))
    });
    rows.collect()
}

/// The tunable parameters for sampling training rows.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Recipe {
    /// Age in days at which a row's sampling weight halves.
    pub half_life: f32,
    /// At 0 all events are equally likely, and at 1 all entities are.
    pub evenness: f32,
}

impl Recipe {
    /// The default recipe, as a point in the unit square.
    pub(crate) const USUAL: [f64; 2] = [0.6, 0.5];

    pub(crate) fn at([age, evenness]: [f64; 2]) -> Self {
        Self { half_life: 32f32.powf(age as f32), evenness: evenness as f32 }
    }

    /// Samples up to `limit` rows, preserving their order.
    pub(crate) fn draw<'a>(self, rows: &[&'a Row], most: usize, seed: u64) -> Vec<&'a Row> {
        let Some(last) = rows.last() else { return Vec::new() };
        let mut counts: BTreeMap<EntityId, usize> = BTreeMap::new();
        rows.iter().for_each(|row| *counts.entry(row.entity).or_default() += 1);
        let mut rng = Rng::fork(seed, "recipe");
        // The first arrivals of exponential clocks form a weighted sample without replacement.
        let arrival = |(at, row): (usize, &&Row)| {
            let halved = last.time.since(row.time) / DAY / f64::from(self.half_life);
            let crowd = (counts[&row.entity] as f64).powf(self.evenness.into());
            (rng.exponential(crowd).log2() + halved, at)
        };
        let mut order: Vec<(f64, usize)> = rows.iter().enumerate().map(arrival).collect();
        order.sort_by(|a, b| a.0.total_cmp(&b.0));
        let drawn =
            |say: usize| counts.values().map(|count| say.min(*count)).sum::<usize>().min(most);
        let mut say = most;
        while say > drawn(say).div_ceil(SAY.min(counts.len())) {
            say = drawn(say).div_ceil(SAY.min(counts.len()));
        }
        counts.clear();
        let has_room = |at: &usize| {
            let taken = counts.entry(rows[*at].entity).or_default();
            *taken += 1;
            *taken <= say
        };
        let mut places: Vec<usize> =
            order.into_iter().map(|(_, at)| at).filter(has_room).take(most).collect();
        places.sort_unstable();
        places.into_iter().map(|at| rows[at]).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(entity: u64, day: f64) -> Row {
        let (time, inputs) = (Timestamp::default().plus_secs(day * DAY), threat::Replay::default());
        Row::plain(EntityId(entity), time, inputs)
    }

    #[test]
    fn nothing_near_a_finding_is_benign_until_somebody_says_so() {
        let suspected = |severity, is_open: bool, label| {
            let (mut all, Row { entity, time, .. }) = (Suspects::default(), row(1, 5.0));
            let closed = (!is_open).then_some(row(1, 8.0).time);
            all.add(Finding { entity, seen: (time, time), severity, closed, label });
            let by_its_account = Row { parties: [EntityId(2), entity], ..row(2, 5.0) };
            assert_eq!(all.has(&by_its_account), all.has(&row(1, 5.0)));
            assert!(!all.has(&row(2, 5.0)));
            [3.0, 4.5, 7.0, 9.0].map(|day| all.has(&row(1, day)))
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
    fn who_floods_the_sample_has_a_quarter_of_it() {
        let rows: Vec<Row> =
            (0..9_000).map(|n| row(if n < 900 { 1 + n % 9 } else { 0 }, 1.0)).collect();
        let drawn = Recipe::at([1.0, 0.0]).draw(&rows.iter().collect::<Vec<_>>(), 5_000, 1);
        let own = drawn.iter().filter(|row| row.entity == EntityId(0)).count();
        assert_eq!((own, drawn.len() - own), (drawn.len().div_ceil(4), 900));
    }
}
