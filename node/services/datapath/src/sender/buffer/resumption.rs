//! Decides when a log that is sent in appends becomes a [stream](crate::sender::streaming) again.
//!
//! Ending a stream costs round trips and wastes an uploaded chunk, so it must be likely to last.

use super::LogBuffer;
use crate::limits::{CHUNK_BYTES, STREAM_PART_BYTES};
use domain::Timestamp;
use std::ops::Range;

/// The length from which a stream saves more than its end wastes.
const WORTHWHILE_BYTES: u64 = 2 * STREAM_PART_BYTES;

/// The most bytes between two attempts, which then add about one percent to the decoding.
const MAX_PAUSE_BYTES: u64 = 256 << 20;

/// The pause between streams, which doubles with each one that was not worthwhile.
#[derive(Default)]
pub(super) struct StreamBackoff {
    pause_bytes: u64,
    /// The offset before which no stream starts.
    resume_at: u64,
}

impl StreamBackoff {
    /// Notes the end of a stream, whose node had received `unacknowledged` further bytes.
    pub fn record(&mut self, acknowledged: Range<u64>, unacknowledged: u64) {
        if acknowledged.end >= acknowledged.start + WORTHWHILE_BYTES {
            self.pause_bytes = 0;
        }
        self.pause_bytes = (2 * self.pause_bytes).clamp(CHUNK_BYTES as u64, MAX_PAUSE_BYTES);
        self.resume_at = acknowledged.end + unacknowledged + self.pause_bytes;
    }
}

impl LogBuffer {
    /// Returns whether the records up to the time `until` should be streamed.
    pub(crate) fn can_resume_stream(&self, until: Option<Timestamp>) -> bool {
        self.reads_ahead
            && self.sent.offset() >= self.backoff.resume_at
            && until.is_none_or(|until| self.has_enough_before(until))
            && !self.ended
            && self.backlog.end.is_none()
    }

    /// Estimates from the buffered chunk whether a stream up to the time `until` is worthwhile.
    fn has_enough_before(&self, until: Timestamp) -> bool {
        let latest = self.ends.iter().filter_map(|end| end.latest).max();
        let Some((first, latest)) = self.next_time().zip(latest) else { return false };
        let secs_per_chunk = latest.secs() - first.secs() + 1;
        let chunks = (WORTHWHILE_BYTES / CHUNK_BYTES as u64) as i64;
        first.secs() + chunks * secs_per_chunk < until.secs()
    }
}
