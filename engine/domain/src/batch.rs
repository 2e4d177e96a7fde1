//! Batches of decoded events, which the pipeline stages share by reference.

use crate::{Event, Text, Timestamp};
use serde::{Deserialize, Serialize};
use std::ops::Range;
use std::sync::{Arc, PoisonError, RwLock};

/// The index of a source in this node's configuration.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct SourceId(pub u32);

/// The site that a node's detection state belongs to: the number of its workload. The default is
/// the only site of `detect`.
#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct SiteId(pub u16);

impl SiteId {
    /// Returns a value that separates this site's keys from equal keys of other sites.
    pub const fn salt(self) -> u64 {
        // The odd multiplier spreads small IDs over all bits. The default site's salt is 0.
        (self.0 as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15)
    }
}

/// A node's source names by ID. Clones share the table, as sources can be added at runtime.
#[derive(Clone, Debug, Default)]
pub struct SourceNames(Arc<RwLock<Vec<Text>>>);

impl SourceNames {
    pub fn get(&self, id: SourceId) -> Option<Text> {
        // No code panics while holding the lock.
        let names = self.0.read().unwrap_or_else(PoisonError::into_inner);
        names.get(id.0 as usize).cloned()
    }

    /// Registers a source and returns its ID. The caller must bound the number of sources.
    pub fn add(&self, name: Text) -> SourceId {
        let mut names = self.0.write().unwrap_or_else(PoisonError::into_inner);
        names.push(name);
        SourceId(names.len() as u32 - 1)
    }

    /// Reassigns the ID of a removed source to `name`.
    pub fn rename(&self, id: SourceId, name: Text) {
        let mut names = self.0.write().unwrap_or_else(PoisonError::into_inner);
        if let Some(slot) = names.get_mut(id.0 as usize) {
            *slot = name;
        }
    }
}

impl FromIterator<Text> for SourceNames {
    fn from_iter<I: IntoIterator<Item = Text>>(names: I) -> Self {
        Self(Arc::new(RwLock::new(names.into_iter().collect())))
    }
}

/// The record counts of a source, where `read = events + quarantined + comments`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IntakeCounts {
    pub read: u64,
    pub events: u64,
    pub quarantined: u64,
    /// Header, comment and blank lines, and repeated records.
    pub comments: u64,
    pub bytes: u64,
}

impl IntakeCounts {
    /// Returns whether every record read is accounted for.
    pub const fn is_balanced(&self) -> bool {
        self.read == self.events + self.quarantined + self.comments
    }

    pub fn add(&mut self, other: &Self) {
        self.read += other.read;
        self.events += other.events;
        self.quarantined += other.quarantined;
        self.comments += other.comments;
        self.bytes += other.bytes;
    }
}

/// Up to [`MAX_BATCH_EVENTS`](crate::limits::MAX_BATCH_EVENTS) events from one source, in source
/// order. Several batches may be [joined](Self::join) before dispatch to the shards.
#[derive(Clone, Debug, Default)]
pub struct EventBatch {
    /// Batches of different sites are never joined.
    pub site: SiteId,
    pub source: SourceId,
    /// The file, among the files of a followed log, to which `end_offset` refers.
    pub segment: u64,
    /// The node-wide sequence number. Verdicts are folded in this order.
    pub sequence: u64,
    /// The events, whose `raw` ranges point into `bytes`.
    pub events: Vec<Event>,
    /// The raw records, without line terminators.
    pub bytes: Vec<u8>,
    /// The source's byte offset after the last record that this batch covers.
    pub end_offset: u64,
    /// The source's counts up to `end_offset`.
    pub counts: IntakeCounts,
    /// The batches joined into this one, numbered from `sequence`. Empty if none were joined.
    pub joined: Vec<BatchSpan>,
}

/// The origin of one batch and the range of its events within a joined batch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BatchSpan {
    pub source: SourceId,
    pub segment: u64,
    /// The offset in the segment after this batch.
    pub end_offset: u64,
    /// The indices of the batch's events.
    pub rows: Range<u32>,
}

/// Returns the time by which a batch of these events is merged with those of other sources.
///
/// This is the earliest end time of an event, capped at the latest start time. A long connection
/// may be logged at its start or at its end, and the neighboring events show which.
pub fn merge_time(events: &[Event]) -> Option<Timestamp> {
    let earliest_end = events.iter().map(Event::end_time).min()?;
    events.iter().map(|event| event.time).max().map(|latest| latest.min(earliest_end))
}

impl EventBatch {
    /// Appends the events of `next`.
    pub fn join(&mut self, mut next: Self) {
        if self.joined.is_empty() {
            self.joined.push(self.span(0));
        }
        self.joined.push(next.span(self.events.len() as u32));

        for event in &mut next.events {
            event.raw.start += self.bytes.len() as u32;
        }
        self.events.append(&mut next.events);
        self.bytes.append(&mut next.bytes);
    }

    /// Describes this batch as a part of a joined one, in which its events start at row `first`.
    fn span(&self, first: u32) -> BatchSpan {
        let Self { source, segment, end_offset, .. } = *self;
        BatchSpan { source, segment, end_offset, rows: first..first + self.events.len() as u32 }
    }

    /// Returns the spans of the constituent batches in order. There is always at least one.
    pub fn spans(&self) -> impl Iterator<Item = BatchSpan> {
        self.joined.iter().cloned().chain(self.joined.is_empty().then(|| self.span(0)))
    }

    /// Returns the source of the event at index `row`.
    pub fn source_of(&self, row: u32) -> SourceId {
        let span = self.joined.iter().find(|span| span.rows.contains(&row));
        span.map_or(self.source, |span| span.source)
    }

    pub fn raw(&self, event: &Event) -> &[u8] {
        let start = event.raw.start as usize;
        self.bytes.get(start..start + event.raw.len as usize).unwrap_or_default()
    }

    /// Returns the time by which this batch is merged with those of other sources.
    pub fn merge_time(&self) -> Option<Timestamp> {
        merge_time(&self.events)
    }

    /// See [`Event::mark_untrusted`].
    pub fn mark_untrusted(&mut self) {
        for event in &mut self.events {
            event.mark_untrusted();
        }
    }

    pub fn latest(&self) -> Option<Timestamp> {
        self.events.iter().map(|event| event.time).max()
    }
}
