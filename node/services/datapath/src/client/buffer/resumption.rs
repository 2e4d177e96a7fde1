//! Decides when a log that is sent in appends becomes a [stream](crate::client::streaming) again.
//!
//! A stream starts with a new decoder, which knows nothing of earlier clock changes. Ending one
//! wastes the decoding of up to two parts, so it must also be likely to last.

use super::LogBuffer;
use crate::limits::{CHUNK_BYTES, STREAM_PART_BYTES};
use crate::zone::is_near_transition;
use domain::Timestamp;
use parsers::TimeSettings;
use std::ops::Range;

/// The length from which a stream saves more than its end wastes.
const WORTHWHILE_BYTES: u64 = 2 * STREAM_PART_BYTES;

/// The most bytes between two attempts, which then add about one percent to the decoding.
const MAX_PAUSE_BYTES: u64 = 256 << 20;

/// The pause between streams or previews, which doubles with each one that was not worthwhile.
#[derive(Default)]
pub(super) struct StreamBackoff {
    pause_bytes: u64,
    /// The offset before which no stream starts.
    resume_at: u64,
}

impl StreamBackoff {
    pub const fn is_over(&self, offset: u64) -> bool {
        offset >= self.resume_at
    }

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
        // A stream wastes the events that the preview holds: many after a probe, and for nothing if
        // it is refused again.
        let keeps_preview = self.preview.as_ref().is_some_and(|preview| {
            self.was_stream_refused || self.sent.offset() < preview.probed_until
        });
        self.reads_ahead
            && !keeps_preview
            && self.backoff.is_over(self.sent.offset())
            && until.is_none_or(|until| self.has_enough_before(until))
            && self.can_change_decoder()
    }

    /// Returns whether more of the log follows, which a node's new decoder would read correctly.
    pub(super) fn can_change_decoder(&self) -> bool {
        !self.ended
            && self.backlog.end.is_none()
            && self.ends.iter().all(|end| self.has_plain_clock(end.start_time, end.settings))
    }

    /// Estimates from the buffered chunk whether a stream up to the time `until` is worthwhile.
    fn has_enough_before(&self, until: Timestamp) -> bool {
        let latest = self.ends.iter().filter_map(|end| end.latest).max();
        let Some((first, latest)) = self.next_time().zip(latest) else { return false };
        let secs_per_chunk = latest.secs() - first.secs() + 1;
        let chunks = (WORTHWHILE_BYTES / CHUNK_BYTES as u64) as i64;
        first.secs() + chunks * secs_per_chunk < until.secs()
    }

    /// Returns whether a new decoder would give a batch the same year and UTC offset.
    pub(super) fn has_plain_clock(
        &self,
        start_time: Option<Timestamp>,
        settings: Option<TimeSettings>,
    ) -> bool {
        let Some((time, settings)) = start_time.zip(settings) else { return true };
        let used = settings.options(&self.options);
        let has_plain_offset = match &self.options.zone {
            Some(zone) => !is_near_transition(zone, time),
            None => used.utc_offset_seconds == self.options.utc_offset_seconds,
        };
        has_plain_offset && used.reference_year == self.options.reference_year
    }
}
