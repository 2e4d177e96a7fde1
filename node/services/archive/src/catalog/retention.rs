//! Deletes segments that have *expired*, and *evicts* younger ones to stay within the size limit.
//!
//! A legal hold forbids both. An archive that then exceeds its limit accepts no further records.

use super::{Catalog, Result, reason};
use crate::adapters::files::{CHECKED, OUTDATED, PARSED, PENDING, SEGMENT, UPLOADED};
use crate::segment::SegmentInfo;
use actors::losses::Loss;
use domain::{Timestamp, lock};
use search::Gap;

/// The reason for the gap that evicted segments leave.
const EVICTED: &str = "records were evicted because the archive was full";

/// Whether the archive may delete segments.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Deletion {
    #[default]
    Allowed,
    /// The node has yet to learn whether a legal hold was placed while it was down.
    Postponed,
    /// A legal hold exists.
    Forbidden,
}

impl Catalog {
    pub fn set_deletion(&self, deletion: Deletion) {
        lock(&self.state).deletion = deletion;
    }

    /// Deletes the oldest segments while they are older than `expiry` or exceed `max_bytes`.
    /// Journals do not count, because they shrink when they are sealed.
    pub fn retain(&self, expiry: Timestamp, max_bytes: u64) -> Result<()> {
        let sizes = self.select_all(|entry| entry.info.is_sealed.then_some(entry.info.bytes));
        let mut bytes: u64 = sizes.iter().sum();

        let deletion = || lock(&self.state).deletion;
        let is_full = deletion() == Deletion::Forbidden && bytes > max_bytes;
        lock(&self.state).exceeded_limit = is_full.then_some(max_bytes);

        while deletion() == Deletion::Allowed
            && let Some(entry) =
                self.select_first(|entry| entry.info.is_sealed.then(|| entry.clone()))
            && (entry.info.created < expiry || bytes > max_bytes)
        {
            let info = &entry.info;
            self.delete(info)?;
            bytes = bytes.saturating_sub(info.bytes);

            // Only a segment's origin reports its deletion.
            let Some(times) = info.times.filter(|_| info.origin == self.node) else { continue };
            let is_evicted = info.created >= expiry;
            self.add_gap(if is_evicted { EVICTED } else { Gap::EXPIRED }, times);

            let rows_if = |condition: bool| if condition { info.rows } else { 0 };
            self.losses.record(Loss::ArchiveRecordNotAnalyzed, rows_if(entry.is_pending));
            let is_lost = if self.has_bucket { !entry.is_in_bucket() } else { is_evicted };
            self.losses.record(Loss::ArchiveRecordEvicted, rows_if(is_lost));
        }
        Ok(())
    }

    /// Fails if held segments exceed the size limit.
    pub(super) fn check_size_limit(&self) -> Result<()> {
        let Some(limit) = lock(&self.state).exceeded_limit else { return Ok(()) };
        Err(format!(
            "it has reached its limit of {}, and a legal hold forbids deleting records; raise \
             `archive.max_gb` or the tenant's quota, or release the hold",
            formatting::bytes(limit)
        ))
    }

    fn delete(&self, info: &SegmentInfo) -> Result<()> {
        for extension in [SEGMENT, PENDING, UPLOADED, OUTDATED, CHECKED, PARSED] {
            self.dir.remove(&info.id, extension).map_err(reason)?;
        }

        let mut state = lock(&self.state);
        state.entries.remove(&info.id);
        state.history.deleted_until = state.history.deleted_until.max(Some(info.created));
        Ok(())
    }
}
