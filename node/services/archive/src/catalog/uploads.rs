//! Tracks which segments the bucket lacks, or holds in an outdated form.
//!
//! The bucket stores a segment as parts, whose paths follow from their rows. An erasure or a new
//! parser changes those rows, so the old paths are noted in a file until the next upload. Every
//! holder of the segment does that, so the loss of one disk leaves no outdated part behind.

use super::{Catalog, Entry, Result, reason};
use crate::adapters::files::{OUTDATED, UPLOADED};
use crate::segment::SegmentInfo;
use crate::segment::partition::{self, PartitionColumns};
use domain::lock;
use std::collections::BTreeSet;
use std::io::ErrorKind;

/// The segments of each kind that one round tries, so that a damaged one holds up no others.
const ATTEMPTS: usize = 16;

impl Catalog {
    /// Returns whether this node received the records of a segment that is not a restored part.
    pub fn is_origin(&self, info: &SegmentInfo) -> bool {
        info.origin == self.node && info.whole_id().is_none()
    }

    pub(super) fn awaits_upload(&self, entry: &Entry) -> bool {
        let is_absent = entry.info.is_sealed && self.is_origin(&entry.info) && !entry.is_uploaded;
        self.has_bucket && (is_absent || entry.is_outdated)
    }

    /// Returns the next segments to upload, to which all known erasures have been applied. New ones
    /// go first, because they need fewer rights.
    ///
    /// `parsers` is the current digest of the added parsers, or 0 if there are none.
    pub fn next_uploads(&self, parsers: u64) -> Vec<SegmentInfo> {
        let state = lock(&self.state);
        // A holder that lags would bring back the rows that another has masked or moved.
        let is_lagging =
            |entry: &Entry| parsers != 0 && entry.parsed != parsers && !self.is_origin(&entry.info);
        let is_due = |entry: &&Entry| self.awaits_upload(entry) && state.filter(entry).is_none();

        let due = || state.entries.values().filter(is_due);
        let new = due().filter(|entry| !entry.is_outdated).take(ATTEMPTS);
        let outdated = due().filter(|entry| entry.is_outdated && !is_lagging(entry)).take(ATTEMPTS);
        new.chain(outdated).map(|entry| entry.info.clone()).collect()
    }

    /// Notes the paths of a segment's parts, before it is replaced.
    pub(super) fn mark_outdated(&self, id: &str) -> Result<()> {
        // A bucket that was removed from the configuration may return.
        let may_have_parts = |entry: &Entry| {
            entry.info.id == id
                && entry.info.can_be_split()
                && (self.has_bucket || entry.is_uploaded)
        };
        let Some(info) = self.first(may_have_parts) else { return Ok(()) };

        let mut paths = self.outdated_paths(id)?;
        let whole_id = info.whole_id().unwrap_or(id);
        let parts = partition::split(&*self.open(id)?, whole_id, PartitionColumns::default())?;
        paths.extend(parts.into_iter().map(|part| part.path));

        let json = serde_json::to_vec(&paths).map_err(reason)?;
        self.dir.write(id, OUTDATED, &json).map_err(reason)?;
        self.update(id, |entry| entry.is_outdated = true);
        Ok(())
    }

    /// Returns the paths that a segment's parts had before its rewrites since the last upload.
    pub fn outdated_paths(&self, id: &str) -> Result<BTreeSet<String>> {
        let paths = match self.dir.read(id, OUTDATED) {
            Ok(json) => serde_json::from_slice(&json).map_err(reason),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(BTreeSet::new()),
            Err(error) => Err(reason(error)),
        };
        paths.map_err(|error| {
            format!(
                "its .{OUTDATED} file is unreadable ({error}); check the bucket's objects with \
                 this ID for outdated records, and then delete that file"
            )
        })
    }

    /// Marks a segment as uploaded, unless it has been replaced by one of another size meanwhile.
    pub fn mark_uploaded(&self, uploaded: &SegmentInfo) -> Result<()> {
        let _exclusive = lock(&self.rewriting);
        let id = &uploaded.id;
        let is_unchanged = |Entry { info, .. }: &Entry| {
            info.id == *id && info.rows == uploaded.rows && info.bytes == uploaded.bytes
        };
        if self.first(is_unchanged).is_none() {
            return Ok(());
        }

        // Another holder may have found nothing to replace.
        if self.is_origin(uploaded) {
            self.dir.write(id, UPLOADED, &[]).map_err(reason)?;
            self.update(id, |entry| entry.is_uploaded = true);
        }
        self.dir.remove(id, OUTDATED).map_err(reason)?;
        self.update(id, |entry| entry.is_outdated = false);
        Ok(())
    }
}
