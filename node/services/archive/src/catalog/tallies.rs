//! Keeps a [`Tally`] of each recent segment, from which searches count without opening it.

use super::{Catalog, Entry, State};
use crate::scan::Tally;
use crate::segment::SegmentInfo;
use domain::lock;
use search::TimeRange;
use std::sync::Arc;

/// The memory for all tallies. One takes from a few hundred bytes to about 10 KB for Windows logs,
/// so this covers an archive of the default size. Older segments are counted only as a whole.
const MAX_TALLY_BYTES: usize = 32 << 20;

/// The segments that one round reads, so that a restart does not delay sealing.
const SEGMENTS_PER_ROUND: usize = 16;

impl State {
    /// Returns the segments for whose tallies there is room, newest first.
    fn recent_segments(&self) -> impl Iterator<Item = &Entry> {
        let mut bytes = 0;
        let segments = self.entries.values().rev().filter(|entry| entry.info.is_sealed);
        segments.take_while(move |entry| {
            let has_room = bytes < MAX_TALLY_BYTES;
            bytes += entry.tally.as_ref().map_or(0, |tally| tally.weight);
            has_room
        })
    }

    fn awaiting_tally(&self) -> impl Iterator<Item = &Entry> {
        self.recent_segments().filter(|entry| entry.tally.is_none())
    }

    fn drop_old_tallies(&mut self) {
        let Some(oldest) = self.recent_segments().last() else { return };
        let older = ..oldest.info.id.clone();
        for (_, entry) in self.entries.range_mut(older) {
            entry.tally = None;
        }
    }
}

impl Catalog {
    /// Returns a segment's tally and times. There is none for a journal, which may hold retries, or
    /// for a segment that may hold erased records.
    pub fn tally(&self, id: &str) -> Option<(Arc<Tally>, TimeRange)> {
        let state = lock(&self.state);
        let entry = state.entries.get(id)?;
        if !entry.info.is_sealed || state.filter(entry).is_some() {
            return None;
        }
        let tally = entry.tally.clone().unwrap_or_else(|| Tally::total(entry.info.rows).into());
        Some((tally, entry.info.times?))
    }

    /// Returns the number of segments that are due to be tallied.
    pub fn awaiting_tally(&self) -> usize {
        lock(&self.state).awaiting_tally().count()
    }

    /// Tallies the newest segments that need it. Returns whether there were any.
    pub fn tally_next(&self) -> bool {
        let state = lock(&self.state);
        let due = state.awaiting_tally().take(SEGMENTS_PER_ROUND);
        let due: Vec<SegmentInfo> = due.map(|entry| entry.info.clone()).collect();
        drop(state);
        if due.is_empty() {
            return false;
        }

        for info in due {
            // A search that needs more than the total opens the file, and reports any damage.
            let tally = self.open(&info.id).ok().and_then(|file| Tally::read(&*file).ok()?);
            let tally = tally.unwrap_or_else(|| Tally::total(info.rows));
            self.update(&info.id, |entry| {
                // The file may have been replaced meanwhile.
                if entry.info.bytes == info.bytes && entry.info.rows == info.rows {
                    entry.tally = Some(tally.into());
                }
            });
        }
        lock(&self.state).drop_old_tallies();
        true
    }
}
