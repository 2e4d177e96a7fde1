//! The batches of one request, queued by source until they are merged by time and dispatched.

use crate::protocol::message::{CopiedBatch, OwnerBatch};
use crate::protocol::sorted;
use domain::{EventBatch, SiteId, SourceId, Timestamp};
use features::identity::GlobalWindows;
use rules::PassedMatch;
use std::collections::{BTreeMap, VecDeque};

pub(super) enum QueuedBatch {
    /// Events to analyze, with the identity site's values for the logons at these offsets.
    Own(EventBatch, BTreeMap<u64, GlobalWindows>),
    /// Copies from other parts of a divided site, with the matches that were passed for their rows.
    Copies(EventBatch, Vec<(u32, PassedMatch)>),
}

impl QueuedBatch {
    pub fn merge_time(&self) -> Option<Timestamp> {
        let (Self::Own(batch, _) | Self::Copies(batch, _)) = self;
        batch.merge_time()
    }
}

pub(super) type SourceQueue = VecDeque<QueuedBatch>;

pub(super) fn own_queue(site: SiteId, source: SourceId, batches: Vec<OwnerBatch>) -> SourceQueue {
    let convert = |mut batch: OwnerBatch| {
        let global = std::mem::take(&mut batch.global);
        QueuedBatch::Own(EventBatch { site, source, ..batch.into_batch() }, global)
    };
    batches.into_iter().map(convert).collect()
}

/// Returns the queue of the copies from the source with this ID and `name`.
pub(super) fn copies_queue(
    site: SiteId,
    source: SourceId,
    name: &str,
    batches: Vec<CopiedBatch>,
) -> SourceQueue {
    let convert = |CopiedBatch { mut events, bytes, matches }| {
        if sorted::is_sorted_stream(name) {
            sorted::restore_event_offsets(&mut events);
        }
        let batch = EventBatch { site, source, events, bytes, ..EventBatch::default() };
        QueuedBatch::Copies(batch, matches)
    };
    batches.into_iter().map(convert).collect()
}
