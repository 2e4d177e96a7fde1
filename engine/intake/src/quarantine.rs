//! The quarantine for malformed records. The first ones are stored with position, reason and
//! excerpt, and the rest are counted.

use crate::error::Error;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use threat::Text;
use threat::event::Position;
use threat::limits::{QUARANTINE_EXCERPT, QUARANTINE_KEPT};

/// A record that could not be parsed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quarantined {
    pub position: Position,
    /// A human-readable reason.
    pub reason: Text,
    /// The first [`QUARANTINE_EXCERPT_BYTES`] bytes, converted lossily to UTF-8.
    pub excerpt: Text,
}

/// The records of one source that were quarantined since its decoder was created.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quarantine {
    /// The first [`MAX_QUARANTINED_RECORDS`] records, in order.
    pub kept: Vec<Quarantined>,
    /// The number of further records.
    pub turned_away: u64,
}

impl Quarantine {
    pub(crate) fn add(&mut self, position: Position, reason: &Error, record: &[u8]) {
        if self.kept.len() >= QUARANTINE_KEPT {
            self.turned_away += 1;
            return;
        }
        let excerpt = &record[..record.len().min(QUARANTINE_EXCERPT)];
        self.kept.push(Quarantined {
            position,
            reason: Text::from(reason.to_string()),
            excerpt: Text::from(String::from_utf8_lossy(excerpt)),
        });
    }

    /// Returns the number of stored records for each reason.
    pub fn reasons(&self) -> BTreeMap<&str, u64> {
        let mut counts = BTreeMap::new();
        for q in &self.kept {
            *counts.entry(q.reason.as_str()).or_insert(0) += 1;
        }
        counts
    }
}
