//! Recognizes a partition whose offsets no longer mean what they did.
//!
//! A recreated topic starts again at 0, and an unclean election truncates a partition. Either may
//! then grow past the stored offset, so the broker reports no error. The cursor therefore keeps
//! fingerprints of two batches, which works with every version of the protocol.

use super::batches::{BatchHeader, headers};
use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// The last offset of a batch, and its fingerprint. A tuple keeps the stored form short.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark(i64, Option<u32>);

impl Mark {
    fn of(batch: &BatchHeader) -> Self {
        Self(batch.end - 1, batch.fingerprint)
    }

    pub const fn offset(self) -> i64 {
        self.0
    }

    /// Returns whether a `response` for this mark's offset has another batch there. One that lacks
    /// the offset proves nothing, because compaction removes batches.
    pub fn is_contradicted_by(self, response: Bytes) -> bool {
        let mut covering =
            headers(response).filter(|batch| (batch.start..batch.end).contains(&self.0));
        covering.any(|batch| batch.fingerprint.is_some() && Self::of(&batch) != self)
    }
}

/// The batches from which a partition's stream has been read.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct History {
    pub first: Mark,
    pub last: Mark,
    /// The highest leader epoch and message time among the batches.
    newest: (i32, i64),
}

impl History {
    pub fn extended(known: Option<Self>, batch: &BatchHeader) -> Self {
        let last = Mark::of(batch);
        let (epoch, time) = known.map_or((i32::MIN, i64::MIN), |known| known.newest);
        let newest = (epoch.max(batch.leader_epoch), time.max(batch.max_timestamp));
        Self { first: known.map_or(last, |known| known.first), last, newest }
    }

    /// Returns whether a batch of a truncated partition was there before. The batches that replace
    /// the lost ones come from a later leader, and are newer.
    pub fn has_read(&self, batch: &BatchHeader) -> bool {
        let (epoch, time) = self.newest;
        batch.end - 1 <= self.last.0 && batch.leader_epoch <= epoch && batch.max_timestamp <= time
    }
}
