//! Applies erasures to the segments. Searches skip the covered rows until a segment is rewritten.
//!
//! Each segment remembers the digest of the erasures against which it was `checked`, so a new
//! erasure makes it due again. A journal must be closed and sealed into a segment first.

use super::{Catalog, Entry, Result, State, reason};
use crate::adapters::files::CHECKED;
use crate::frame::JournalKind;
use crate::segment::filter::{self, RowFilter};
use domain::lock;
use domain::mutants::{Mutant, is_live};
use erasure::Erasures;
use search::TimeRange;
use std::sync::Arc;

/// The segments that one round tries, so that a damaged one does not hold up the others.
const ATTEMPTS: usize = 16;

impl State {
    /// Returns the filter that has yet to be applied to an entry.
    pub(super) fn filter(&self, Entry { info, checked, .. }: &Entry) -> Option<RowFilter> {
        // An erasure covers a record that is dated before it or arrived before it.
        let earliest = info.times?.from.min(info.created);
        let is_due = *checked != self.erasures.digest() && self.erasures.reaches(earliest);
        is_due.then(|| RowFilter { erasures: Arc::clone(&self.erasures), arrived: info.created })
    }
}

impl Catalog {
    pub fn set_erasures(&self, erasures: Arc<Erasures>) {
        if is_live(Mutant::ErasureSkipsArchive) {
            return;
        }
        lock(&self.state).erasures = erasures;
    }

    /// Returns the digest of the erasures that this node knows.
    pub fn known_erasures(&self) -> u64 {
        lock(&self.state).erasures.digest()
    }

    pub fn set_policy_days(&self, days: Option<u32>) {
        lock(&self.state).policy_days = days;
    }

    pub fn policy_days(&self) -> Option<u32> {
        lock(&self.state).policy_days
    }

    /// Returns the filter that a reader of this segment must apply. Call this before opening it.
    pub fn row_filter(&self, id: &str) -> Option<RowFilter> {
        let state = lock(&self.state);
        state.filter(state.entries.get(id)?)
    }

    /// Returns the number of closed journals and of segments that may hold erased records.
    pub fn unchecked(&self) -> usize {
        let state = lock(&self.state);
        // The bucket keeps the erased records until the rewritten segment is uploaded. `checked` is
        // 0 for a segment to which no erasure has been applied.
        let awaits_upload = |entry: &Entry| entry.checked != 0 && self.awaits_upload(entry);
        let awaits_rewrite = |entry: &Entry| !entry.is_open && state.filter(entry).is_some();

        let due =
            state.entries.values().filter(|entry| awaits_rewrite(entry) || awaits_upload(entry));
        due.count() + state.unreadable.len()
    }

    pub fn first_unreadable(&self) -> Option<String> {
        lock(&self.state).unreadable.first().cloned()
    }

    /// Closes the open journals whatever their age, so that they can be sealed and then erased
    /// from.
    pub fn close_journals(&self) {
        for kind in [JournalKind::Analyzed, JournalKind::Deferred] {
            self.close_journal(kind, TimeRange::ALL.to);
        }
    }

    /// Removes the erased records from the next segment. Returns whether there was one.
    pub fn erase_next(&self) -> Result<bool> {
        let state = lock(&self.state);
        // A segment that awaits analysis is left for later. That analysis identifies a record by
        // its position, which a rewrite would shift.
        let ready =
            state.entries.values().filter(|entry| entry.info.is_sealed && !entry.is_pending);
        let due: Vec<_> = ready
            .filter_map(|entry| Some((entry.info.id.clone(), state.filter(entry)?)))
            .take(ATTEMPTS)
            .collect();
        drop(state);

        let mut result = Ok(false);
        for (id, filter) in due {
            match self.erase(&id, &filter) {
                Ok(()) => return Ok(true),
                Err(error) => result = Err(format!("{id}: {error}")),
            }
        }
        result
    }

    /// Rewrites a segment if it has covered rows, and records that it has been checked.
    fn erase(&self, id: &str, filter: &RowFilter) -> Result<()> {
        if let Some((info, content)) = filter::without_covered(&*self.open(id)?, filter)? {
            self.replace(id, info, &content)?;
        }

        let digest = filter.erasures.digest();
        self.dir.write(id, CHECKED, &digest.to_le_bytes()).map_err(reason)?;
        self.update(id, |entry| entry.checked = digest);
        Ok(())
    }
}
