//! `counts`: (finding, source segment) → number of verdicts up to an offset.
//!
//! The entry with the higher offset wins, so reading a segment again counts nothing twice. A
//! finding's count is the sum over its segments.

use crate::error::check_limit;
use crate::limits::MAX_KEY_BYTES;
use crate::{Result, StoreView, record};
use domain::FindingId;
use redb::{ReadableTable, TableDefinition, WriteTransaction};
use serde::{Deserialize, Serialize};

pub(crate) const TABLE: TableDefinition<(u128, &str), &[u8]> = TableDefinition::new("counts");
pub const VERSION: u8 = 1;

/// The number of verdicts from one source segment that were folded into one finding.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SegmentCount {
    pub finding: FindingId,
    /// A file, or one of the files of a rotated log.
    pub segment: String,
    /// The byte offset up to which `count` covers the segment.
    pub offset: u64,
    /// The cumulative number of verdicts from the segment's start to `offset`.
    pub count: u64,
}

/// Returns the form of a key that the record's checksum covers.
fn key_bytes(finding: FindingId, segment: &str) -> Vec<u8> {
    [&finding.0.to_le_bytes()[..], segment.as_bytes()].concat()
}

/// Writes the counts whose offset exceeds the stored one, and returns the number skipped.
pub(crate) fn write(txn: &WriteTransaction, counts: &[SegmentCount]) -> Result<u64> {
    let mut stale = 0;
    let mut table = txn.open_table(TABLE)?;
    for count in counts {
        check_limit("bytes in a log file name", count.segment.len(), MAX_KEY_BYTES)?;
        let table_key = (count.finding.0, count.segment.as_str());
        let key = key_bytes(count.finding, &count.segment);

        let decode = |stored: &[u8]| record::open::<(u64, u64)>("counts", VERSION, &key, stored);
        let existing = table.get(table_key)?.map(|stored| decode(stored.value())).transpose()?;
        if existing.is_some_and(|(offset, _)| offset >= count.offset) {
            stale += 1;
            continue;
        }

        let sealed = record::seal(VERSION, &key, &(count.offset, count.count))?;
        table.insert(table_key, sealed.as_slice())?;
    }
    Ok(stale)
}

pub(crate) fn remove(txn: &WriteTransaction, findings: &[FindingId]) -> Result<()> {
    let mut table = txn.open_table(TABLE)?;
    for id in findings {
        // The empty name sorts first, so the range starts at the finding's first segment.
        let mut segments = Vec::new();
        for entry in table.range((id.0, "")..)? {
            let (key, _) = entry?;
            let (finding, segment) = key.value();
            if finding != id.0 {
                break;
            }
            segments.push(segment.to_owned());
        }

        for segment in segments {
            table.remove((id.0, segment.as_str()))?;
        }
    }
    Ok(())
}

impl StoreView {
    /// Returns a finding's counts per segment, which sum to its total count.
    pub fn counts(&self, finding: FindingId) -> Result<Vec<SegmentCount>> {
        let mut counts = Vec::new();
        for entry in self.txn.open_table(TABLE)?.range((finding.0, "")..)? {
            let (key, stored) = entry?;
            let (id, segment) = key.value();
            if id != finding.0 {
                break;
            }

            let (offset, count) =
                record::open("counts", VERSION, &key_bytes(finding, segment), stored.value())?;
            counts.push(SegmentCount { finding, segment: segment.to_owned(), offset, count });
        }
        Ok(counts)
    }
}
