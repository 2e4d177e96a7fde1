//! The input of the voters: an entity's windows, and how far each exceeds its baselines.
//!
//! Baselines are stored as levels: `level` converts a value to one, and `bound` converts back.

use crate::counter::SPAN_HOURS;
use crate::features::{Feature, Kind};
use crate::level::{Level, bound, excess, level};
use domain::entropy::mix64;
use domain::{EntityId, Replay};

/// The excess that some column of an alert must have. An excess is a natural logarithm, so this is
/// about three times the baseline.
pub(crate) const MIN_EXCESS: f32 = 1.1;

/// One feature over one window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Column {
    pub feature: &'static Feature,
    /// The length of the window: 1 or 6.
    pub hours: u8,
    pub value: f32,
    /// The entity's own peak in the past, apart from periods that alerted.
    pub(crate) own: Level,
    /// The peak that nine in ten of the entity's peers have not exceeded.
    pub(crate) peers: Level,
}

impl Column {
    /// Creates the column at `index` of a row. Each feature has two adjacent columns: the hour at
    /// the even index, and the six hours at the odd one.
    pub(crate) fn new(kind: Kind, index: usize, value: f32, own: Level, peers: Level) -> Self {
        Self {
            feature: &kind.features()[index / 2],
            hours: SPAN_HOURS[index % 2],
            value,
            own,
            peers,
        }
    }

    /// Returns the greatest value that has no excess: the higher of the two baselines, but at least
    /// the feature's floor, so that a multiple of a tiny count does not stand out.
    pub fn baseline(&self) -> f32 {
        bound(self.own.max(self.peers)).max(self.feature.floor)
    }

    /// Returns the natural logarithm of the factor by which the value exceeds the baseline, or 0.
    /// Both are first rounded up to levels, so the result is identical on every platform.
    pub fn excess(&self) -> f32 {
        if self.value <= self.baseline() {
            return 0.0;
        }
        excess(level(self.value), level(self.baseline()))
    }
}

/// All columns of one entity at one moment.
#[derive(Clone, Debug, PartialEq)]
pub struct Row {
    pub kind: Kind,
    pub entity: EntityId,
    pub columns: Vec<Column>,
}

/// Returns the Euclidean length of a row's excesses.
pub(crate) fn length(excesses: &[f32]) -> f32 {
    excesses.iter().map(|excess| excess * excess).sum::<f32>().sqrt()
}

impl Row {
    pub fn excesses(&self) -> Vec<f32> {
        self.columns.iter().map(Column::excess).collect()
    }

    /// Returns the form that is stored with a verdict, so that the row can be scored again.
    /// `Replay` names its fields after the inputs of single events, and a row reuses them:
    /// `categories` holds the entity's ID, `token` the index of its kind in `Kind::ALL`, and
    /// `history` each column's `own` level in the high byte and `peers` level in the low byte.
    pub fn to_replay(&self) -> Replay {
        Replay {
            numeric: self.columns.iter().map(|column| column.value).collect(),
            categories: vec![self.entity.0],
            token: self.kind as u16,
            history: self
                .columns
                .iter()
                .map(|column| u16::from_be_bytes([column.own, column.peers]))
                .collect(),
        }
    }

    /// Returns `None` unless `replay` was made by [`Self::to_replay`].
    pub fn from_replay(replay: &Replay) -> Option<Self> {
        let kind = *Kind::ALL.get(usize::from(replay.token))?;
        let entity = EntityId(*replay.categories.first()?);
        if replay.numeric.len() != kind.width() || replay.history.len() != kind.width() {
            return None;
        }

        let columns = (0..kind.width()).map(|index| {
            let [own, peers] = replay.history[index].to_be_bytes();
            Column::new(kind, index, replay.numeric[index], own, peers)
        });
        Some(Self { kind, entity, columns: columns.collect() })
    }

    /// Returns a hash of everything that the scores depend on. A verdict stores it, so that a
    /// replay can verify that it scores the same inputs.
    pub fn inputs_hash(&self) -> u64 {
        // The value's 32 bits and the two levels' 8 bits each, side by side.
        let bits = |column: &Column| {
            u64::from(column.value.to_bits()) << 16
                | u64::from(column.own) << 8
                | u64::from(column.peers)
        };
        self.columns.iter().fold(self.kind as u64, |hash, column| mix64(hash ^ bits(column)))
    }
}
