//! Holds the matches that this node's divisions pass to their parent sites.
//!
//! They travel in the response to the node that received the events. If that response or the
//! parent's request fails, the retry finds the events analyzed, so the matches are retained for it.
//! They are only in memory, so a division that fails in between loses them, which is counted.

use crate::limits::{MAX_PASSED_BYTES, MAX_RETAINED_PASSED_BYTES, MAX_RETAINED_PASSED_JOBS};
use crate::protocol::message::PassedLog;
use actors::losses::{Loss, Losses};
use domain::{SiteId, Text, lock};
use rules::PassedMatch;
use std::collections::VecDeque;
use std::ops::Range;
use std::sync::Mutex;

/// The matches of one job.
struct Entry {
    division: SiteId,
    source: Text,
    /// The range of the source whose matches these are. There may be none.
    range: Range<u64>,
    /// Each has the offset of its event.
    matches: Vec<(u64, PassedMatch)>,
    bytes: usize,
    is_read: bool,
}

#[derive(Default)]
struct Retained {
    /// Oldest first.
    entries: VecDeque<Entry>,
    bytes: usize,
}

/// The latest matches of all divisions on a node.
pub struct PassedMatches {
    retained: Mutex<Retained>,
    losses: Losses,
}

impl PassedMatches {
    pub fn new(losses: Losses) -> Self {
        Self { retained: Mutex::default(), losses }
    }

    pub fn insert(
        &self,
        division: SiteId,
        source: &Text,
        range: Range<u64>,
        matches: Vec<(u64, PassedMatch)>,
    ) {
        let bytes = matches.iter().map(|(_, passed)| passed.size()).sum();
        let source = source.clone();
        let entry = Entry { division, source, range, matches, bytes, is_read: false };

        let mut retained = lock(&self.retained);
        retained.entries.push_back(entry);
        retained.bytes += bytes;
        while (retained.bytes > MAX_RETAINED_PASSED_BYTES
            || retained.entries.len() > MAX_RETAINED_PASSED_JOBS)
            && let Some(oldest) = retained.entries.pop_front()
        {
            retained.bytes -= oldest.bytes;
            if !oldest.is_read {
                self.losses.record(Loss::EventNotShared, oldest.matches.len() as u64);
            }
        }
    }

    /// Counts as lost those of the events at `offsets` whose matches are not retained here. A
    /// division has analyzed them, but its parent has not correlated them. Nothing says any more
    /// which of them matched, so all count.
    pub fn count_missing(&self, site: SiteId, source: &Text, mut offsets: Vec<u64>) {
        if offsets.is_empty() {
            return;
        }
        for entry in &lock(&self.retained).entries {
            if entry.division == site && entry.source == *source {
                offsets.retain(|offset| !entry.range.contains(offset));
            }
        }

        let Some((&first, &last)) = offsets.iter().min().zip(offsets.iter().max()) else { return };
        self.losses.record(Loss::EventNotShared, offsets.len() as u64);
        // The next retry must not count them again.
        self.insert(site, source, first..last.saturating_add(1), Vec::new());
    }

    /// Drops the matches that only a retry would need, because they may name an erased subject.
    pub fn forget_read(&self) {
        let mut retained = lock(&self.retained);
        retained.entries.retain(|entry| !entry.is_read);
        retained.bytes = retained.entries.iter().map(|entry| entry.bytes).sum();
    }

    /// Returns the matches in these ranges of sources, as far as they fit into a response.
    pub fn read(&self, division: SiteId, ranges: Vec<(Text, Range<u64>)>) -> Vec<PassedLog> {
        let mut retained = lock(&self.retained);
        let mut bytes = 0;
        let mut logs = Vec::new();

        for (source, range) in ranges {
            let is_own = |entry: &Entry| entry.division == division && entry.source == source;
            let is_in_range = |(offset, _): &&(u64, PassedMatch)| range.contains(offset);
            // A source's requests follow each other, so a later range confirms all earlier ones.
            let is_confirmed = |entry: &Entry| entry.is_read && entry.range.end <= range.start;
            retained.entries.retain(|entry| !(is_own(entry) && is_confirmed(entry)));

            let mut matches = Vec::new();
            for entry in retained.entries.iter_mut().filter(|entry| is_own(entry)) {
                entry.is_read = true;
                for (offset, passed) in entry.matches.iter().filter(is_in_range) {
                    bytes += passed.size();
                    if bytes <= MAX_PASSED_BYTES {
                        matches.push((*offset, passed.clone()));
                    } else {
                        self.losses.record(Loss::EventNotShared, 1);
                    }
                }
            }
            logs.push(PassedLog { source, matches });
        }

        retained.bytes = retained.entries.iter().map(|entry| entry.bytes).sum();
        logs
    }
}
