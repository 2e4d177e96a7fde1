//! Which rows a cycle may learn from, and which it is tried on: nothing near a finding is taken for
//! benign, no entity has much of a say, and models are tried on later rows than they learn.

use crate::recent::{DAY, DAY_ROWS, Recent, Row};
use detection::features::schemas;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use threat::entropy::Rng;
use threat::{Classification, EntityId, EventClass, Label, Severity, Timestamp};

/// No entity has more than one in so many rows, unless there are fewer entities.
const SAY: usize = 4;

/// A finding, as far as learning cares.
#[derive(Clone, Copy, Debug)]
pub struct Finding {
    /// Whom it is about.
    pub entity: EntityId,
    /// Its first and its last event.
    pub seen: (Timestamp, Timestamp),
    /// How severe it is.
    pub severity: Severity,
    /// When it was closed, if it is.
    pub closed: Option<Timestamp>,
    /// What analysts say.
    pub label: Option<Classification>,
}

/// From when to when each entity may have been part of an attack.
#[derive(Clone, Debug, Default)]
pub struct Suspects(BTreeMap<EntityId, Vec<(Timestamp, Timestamp)>>);

impl Suspects {
    /// An attack begins before it is noticed and goes on when its repeats are no news any more: so
    /// a day around a finding is left out, and all after a grave one until it was closed.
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

    /// Whether a row may be part of an attack.
    pub fn has(&self, row: &Row) -> bool {
        let all = row.parties.iter().chain([&row.entity]);
        let mut spans = all.filter_map(|entity| self.0.get(entity)).flatten();
        spans.any(|(from, until)| (*from..=*until).contains(&row.time))
    }
}

/// Rows in the order of time, parted into earlier ones and the latest quarter, a day's at most.
pub(crate) fn parted<'a, 'r>(rows: &'a [&'r Row]) -> (&'a [&'r Row], &'a [&'r Row]) {
    rows.split_at(rows.len() - (rows.len() / 4).min(DAY_ROWS))
}

/// The rows of a class that are taken for benign, and how many are not.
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

/// The examples of a label that are of a class. Labels outlive releases: a category that was added
/// since is absent in them.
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

/// How the rows to learn from are drawn: what the tuner chooses.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Recipe {
    /// Days after which a row is half as likely to be drawn.
    pub half_life: f32,
    /// At 0 each event is as likely as another, at 1 each entity.
    pub evenness: f32,
}

impl Recipe {
    /// The point of the unit square that is taken without tuning.
    pub(crate) const USUAL: [f64; 2] = [0.6, 0.5];

    pub(crate) fn at([age, evenness]: [f64; 2]) -> Self {
        Self { half_life: 32f32.powf(age as f32), evenness: evenness as f32 }
    }

    /// At most so many of the rows, in their order.
    pub(crate) fn draw<'a>(self, rows: &[&'a Row], most: usize, seed: u64) -> Vec<&'a Row> {
        let Some(last) = rows.last() else { return Vec::new() };
        let mut counts: BTreeMap<EntityId, usize> = BTreeMap::new();
        rows.iter().for_each(|row| *counts.entry(row.entity).or_default() += 1);
        let mut rng = Rng::fork(seed, "recipe");
        // The first to arrive of exponential clocks are a weighted sample without replacement.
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
