//! Samples of recent rows, used to train and test models.
//!
//! Each class and day retains the rows with the smallest hashes (bottom-k sampling). The sample is
//! uniform regardless of arrival order, ignores duplicate events, and merges across nodes to the
//! sample that a single node would have taken. False positives are too rare to appear in it, so
//! high-scoring rows get a separate sample.

use detection::ensemble::REPEAT_LIMIT;
use detection::explain::replay;
use domain::entity::Entity;
use domain::entropy::mix64;
use domain::{EntityId, EventClass, Replay, Text, Timestamp, Verdict, codec};
use features::{ClassBlock, FeatureBatch};
use models::block::{Block, History};
use models::schemas;
use ndarray::Array2;
use serde::{Deserialize, Serialize};
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Days retained: a full week for training plus one day for testing.
pub const RETAINED_DAYS: usize = 8;

/// Rows per class and day. All days together make one training set.
pub const DAY_ROWS: usize = 4_096;

/// Unusual rows per class and day, enough to retain all of them for a few hundred thousand events.
const UNUSUAL_ROWS: usize = 2_048;

/// The score at which a row is unusual. One benign event in a hundred reaches it.
pub const UNUSUAL_SCORE: f32 = 2.0;

/// Maximum stored length of an entity name, enough to recognize it.
const MAX_NAME_BYTES: usize = 40;

pub const DAY_SECS: f64 = 86_400.0;

/// Version of the encoded sample format.
const FORMAT: u8 = 1;

/// The model input for one event.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SampleRow {
    pub entity: EntityId,
    /// Display name of the entity.
    pub name: Text,
    /// Other entities that a finding about this event may name: the acting host and the account.
    pub parties: [EntityId; 2],
    /// Whether the models flagged the event.
    pub alarm: bool,
    /// Whether the source repeated this behaviour so often that alerts are suppressed.
    pub repeated: bool,
    pub time: Timestamp,
    /// The event's features, before encoding.
    pub inputs: Replay,
}

impl SampleRow {
    /// Creates a row with no metadata beyond its entity and time.
    pub(crate) fn plain(entity: EntityId, time: Timestamp, inputs: Replay) -> Self {
        Self {
            entity,
            name: Text::default(),
            parties: [entity; 2],
            alarm: false,
            repeated: false,
            time,
            inputs,
        }
    }

    /// Copies the row `at` of `block`, which is one of the blocks of `features`. An event without
    /// an account repeats its entity among the parties.
    fn scored(
        features: &FeatureBatch,
        block: &Block,
        at: usize,
        verdict: &Verdict,
        repeated: bool,
    ) -> Self {
        let entity = block.entity[at];
        let event = &features.batch.events[verdict.event as usize];
        let account = event.user.clone().map_or(entity, |user| Entity::User(user).id());
        let name = event.entity().to_string();
        // `replay` keeps only the categories that the current bundle reads. The next bundle may be
        // trained on more, so all are stored.
        let categories = block.categories.row(at).to_vec();

        Self {
            entity,
            name: name[..name.floor_char_boundary(MAX_NAME_BYTES)].into(),
            parties: [event.actor().id(), account],
            alarm: verdict.flagged,
            repeated,
            time: block.time[at],
            inputs: Replay { categories, ..replay(block, at) },
        }
    }
}

/// The key of one sample.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct SampleKey {
    pub class: EventClass,
    /// Whether the sample holds only high-scoring rows.
    pub unusual: bool,
    /// Days since the Unix epoch.
    pub day: i64,
}

impl SampleKey {
    const fn uniform(class: EventClass, day: i64) -> Self {
        Self { class, unusual: false, day }
    }
}

/// The placeholder in a key for `all_days`, which ignores the day.
const ANY_DAY: i64 = 0;

/// Rows keyed by hash.
type Rows = BTreeMap<u64, Arc<SampleRow>>;

/// The samples of all classes and days. Clones share their rows.
#[derive(Clone, Debug, Default)]
pub struct RecentSamples {
    samples: BTreeMap<SampleKey, Arc<Rows>>,
    /// The keys in `samples` whose rows changed since the last `take_changed`.
    changed: BTreeSet<SampleKey>,
}

impl RecentSamples {
    /// Offers a batch's rows to the samples. `verdicts` has one entry per row of `features`. It
    /// skips events that match a rule, since the models must learn benign behaviour, and those over
    /// a day in the future, whose dates would evict the real days.
    pub fn observe(&mut self, features: &FeatureBatch, verdicts: &[Verdict], now: Timestamp) {
        for ClassBlock { class, block, positions } in &features.blocks {
            for (at, &index) in positions.iter().enumerate() {
                let verdict = &verdicts[index as usize];
                let time = block.time[at];
                if !verdict.rules.is_empty() || time.since(now) > DAY_SECS {
                    continue;
                }

                let entity = block.entity[at];
                // `verdict.inputs` is a hash of the features, so a duplicate of an event gets the
                // same hash and takes no second place.
                let hash = mix64(verdict.inputs ^ mix64(entity.0 ^ time.micros() as u64));
                let repeated = features.repeats[index as usize] >= REPEAT_LIMIT;
                let row = || SampleRow::scored(features, block, at, verdict, repeated);

                let key = SampleKey::uniform(*class, time.hour().div_euclid(24));
                self.put(key, hash, row);
                // The unusual sample serves to count alerts, which repeats never raise.
                if !repeated && (verdict.flagged || verdict.score >= UNUSUAL_SCORE) {
                    self.put(SampleKey { unusual: true, ..key }, hash, row);
                }
            }
        }
    }

    /// Offers a row to a sample, and builds it only if it is taken. A new day evicts the oldest.
    pub(crate) fn put(&mut self, key: SampleKey, hash: u64, row: impl FnOnce() -> SampleRow) {
        let capacity = if key.unusual { UNUSUAL_ROWS } else { DAY_ROWS };
        if let Entry::Vacant(new) = self.samples.entry(key) {
            new.insert(Arc::default());
            let oldest = self.all_days(key).rev().nth(RETAINED_DAYS).map(|(at, _)| *at);
            if let Some(oldest) = oldest {
                self.samples.remove(&oldest);
                self.changed.remove(&oldest);
            }
        }

        // The new day was itself evicted if it is older than all retained ones.
        let Some(rows) = self.samples.get_mut(&key) else { return };
        // A full sample takes only a hash below its largest, which then drops out.
        if rows.len() >= capacity && rows.last_key_value().is_some_and(|(last, _)| hash >= *last) {
            return;
        }

        let rows = Arc::make_mut(rows);
        rows.insert(hash, Arc::new(row()));
        if rows.len() > capacity {
            rows.pop_last();
        }
        self.changed.insert(key);
    }

    /// Returns the samples whose keys differ from `key` at most in their day, oldest first.
    fn all_days(
        &self,
        key: SampleKey,
    ) -> impl DoubleEndedIterator<Item = (&SampleKey, &Arc<Rows>)> {
        let on_day = |day| SampleKey { day, ..key };
        self.samples.range(on_day(i64::MIN)..=on_day(i64::MAX))
    }

    /// Removes the rows for which `keep` is false.
    pub fn retain(&mut self, keep: impl Fn(&SampleRow) -> bool) {
        for (key, rows) in &mut self.samples {
            if !rows.values().all(|row| keep(row)) {
                Arc::make_mut(rows).retain(|_, row| keep(row));
                self.changed.insert(*key);
            }
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = &SampleRow> {
        self.samples.values().flat_map(|rows| rows.values().map(|row| &**row))
    }

    pub fn keys(&self) -> Vec<SampleKey> {
        self.samples.keys().copied().collect()
    }

    pub fn classes(&self) -> BTreeSet<EventClass> {
        self.samples.keys().map(|key| key.class).collect()
    }

    /// Returns the keys of the samples that changed since the last call.
    pub fn take_changed(&mut self) -> BTreeSet<SampleKey> {
        std::mem::take(&mut self.changed)
    }

    /// Returns the uniformly sampled rows of a class, in time order.
    pub fn uniform_rows(&self, class: EventClass) -> Vec<&SampleRow> {
        self.rows(SampleKey::uniform(class, ANY_DAY))
    }

    /// Returns the high-scoring rows of a class, in time order.
    pub fn unusual_rows(&self, class: EventClass) -> Vec<&SampleRow> {
        self.rows(SampleKey { class, unusual: true, day: ANY_DAY })
    }

    fn rows(&self, key: SampleKey) -> Vec<&SampleRow> {
        let mut rows: Vec<&SampleRow> =
            self.all_days(key).flat_map(|(_, rows)| rows.values().map(|row| &**row)).collect();
        rows.sort_by_key(|row| row.time);
        rows
    }

    /// Estimates the number of events of a class up to `until`. Hashes are uniform, so a full
    /// sample whose largest hash is a tenth of `u64::MAX` holds a tenth of its day's events. A
    /// sample that is not full holds all of them.
    pub fn estimate_events(&self, class: EventClass, until: Timestamp) -> u64 {
        let day_estimate = |(_, rows): (_, &Arc<Rows>)| {
            let last = rows.last_key_value().filter(|_| rows.len() >= DAY_ROWS);
            let share = last.map_or(1.0, |(hash, _)| *hash as f64 / u64::MAX as f64);
            rows.values().filter(|row| row.time <= until).count() as f64 / share
        };
        self.all_days(SampleKey::uniform(class, ANY_DAY)).map(day_estimate).sum::<f64>() as u64
    }

    /// Encodes a sample for storage or for another node.
    pub fn encode(&self, key: SampleKey) -> Option<Vec<u8>> {
        let rows: Vec<(u64, &SampleRow)> =
            self.samples.get(&key)?.iter().map(|(hash, row)| (*hash, &**row)).collect();
        codec::encode(FORMAT, &(key, schemas::for_class(key.class).hash(), rows)).ok()
    }

    /// Merges an encoded sample. Samples from a release with a different feature schema are
    /// ignored.
    pub fn merge(&mut self, bytes: &[u8]) -> Result<(), codec::Error> {
        let (key, schema, rows): (SampleKey, [u8; 32], Vec<(u64, SampleRow)>) =
            codec::decode(FORMAT, bytes)?;
        if schema == schemas::for_class(key.class).hash() {
            for (hash, row) in rows {
                self.put(key, hash, || row);
            }
        }
        Ok(())
    }
}

/// Converts rows to an unencoded block, or returns `None` if their columns do not match the class.
pub(crate) fn block(class: EventClass, rows: &[&SampleRow]) -> Option<Block> {
    let schema = Arc::new(schemas::for_class(class));
    let numeric = rows.iter().flat_map(|row| &row.inputs.numeric).copied().collect();
    let kinds = rows.iter().flat_map(|row| &row.inputs.categories).copied().collect();
    let history = |row: &&SampleRow| {
        let mut history = History::default();
        for token in &row.inputs.history {
            history.push(*token);
        }
        history
    };

    Some(Block {
        raw: Array2::from_shape_vec((rows.len(), schema.numeric.len()), numeric).ok()?,
        categories: Array2::from_shape_vec((rows.len(), schema.categories.len()), kinds).ok()?,
        encoded: Array2::zeros((rows.len(), 0)),
        entity: rows.iter().map(|row| row.entity).collect(),
        token: rows.iter().map(|row| row.inputs.token).collect(),
        history: rows.iter().map(history).collect(),
        time: rows.iter().map(|row| row.time).collect(),
        schema,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const CLASS: EventClass = EventClass::Dns;

    fn sample_from(numbers: impl Iterator<Item = u64>) -> RecentSamples {
        let mut recent = RecentSamples::default();
        for n in numbers {
            let (time, inputs) = (Timestamp::from_micros(n as i64), Replay::default());
            let key = SampleKey { class: CLASS, unusual: false, day: n as i64 / 10_000 };
            recent.put(key, mix64(n), || SampleRow::plain(EntityId(n), time, inputs));
        }
        recent
    }

    #[test]
    fn merged_samples_equal_single_node_sample() {
        let whole = sample_from(0..100_000);
        let mut one = sample_from((0..100_000).rev().filter(|n| n % 3 != 0));
        let other = sample_from((0..100_000).filter(|n| n % 3 != 1));
        for key in other.keys() {
            one.merge(&other.encode(key).unwrap()).unwrap();
        }
        assert!(one.uniform_rows(CLASS) == whole.uniform_rows(CLASS));
        assert_eq!(one.uniform_rows(CLASS).len(), RETAINED_DAYS * DAY_ROWS);
        assert!(
            one.estimate_events(CLASS, Timestamp::from_micros(100_000)).abs_diff(80_000) < 2_000
        );
        assert!(one.merge(b"no sample").is_err());
    }
}
