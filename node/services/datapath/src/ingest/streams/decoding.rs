//! Decodes the bytes of a stream, and groups the batches into *parts* that are committed together.
//!
//! The decoder *stops* at anything that a sender handles with a decoder of its own: a record that
//! is too long for a request, a batch that must be merged with another log, or a change of the year
//! or UTC offset. A position cannot express such a change, so a sender that took over after one
//! would misread the times that follow.

use crate::ingest::{acknowledged, noting_decoder};
use crate::limits::{
    CHUNK_BYTES, MAX_APPEND_BYTES, MAX_APPEND_WEIGHT, MAX_PART_EVENTS, STREAM_PART_BYTES,
};
use crate::message::{AppendOutcome, LogEnd};
use crate::zone::is_near_transition;
use archive::PositionedBatch;
use domain::limits::MAX_BATCH_EVENTS;
use domain::{EventBatch, Timestamp};
use parsers::{Checkpoint, Decoder, DecoderOptions, Parsers, RecordNotes, Rejection};
use pipeline::parallel_decoding;
use std::collections::BTreeMap;

/// Consecutive batches of a stream.
pub(super) struct Part {
    pub batches: Vec<PositionedBatch>,
    pub rejections: Vec<Rejection>,
    /// The number of events and rejections.
    pub records: u64,
    pub notes: RecordNotes,
    /// The acknowledgement, without the analyzing node.
    pub outcome: AppendOutcome,
}

/// The batches that do not fill a part yet.
#[derive(Default)]
struct OpenPart {
    batches: Vec<PositionedBatch>,
    rejections: Vec<Rejection>,
    bytes: u64,
    events: usize,
    weight: usize,
}

impl OpenPart {
    fn push(&mut self, positioned: PositionedBatch) {
        let PositionedBatch { batch, start } = &positioned;
        self.bytes += batch.end_offset - start;
        self.events += batch.events.len();
        self.weight += batch.events.iter().map(parsers::weight).sum::<usize>();
        self.batches.push(positioned);
    }

    const fn is_full(&self) -> bool {
        self.bytes >= STREAM_PART_BYTES
            || self.events + MAX_BATCH_EVENTS > MAX_PART_EVENTS
            || self.rejections.len() >= MAX_PART_EVENTS
            || self.weight >= MAX_APPEND_WEIGHT
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    WantsMore,
    /// The received bytes may hold further batches.
    Decoding,
    /// Like `Decoding`, and no more bytes follow.
    Ending,
    Stopped,
}

pub(super) struct StreamDecoder {
    decoder: Decoder,
    options: DecoderOptions,
    /// The offset of local times. In a named zone, the first event determines it.
    utc_offset_seconds: Option<i32>,
    /// The time from which batches must be merged with another log.
    until: Option<Timestamp>,
    state: State,
    /// The offset after the last byte received.
    received: u64,
    open: OpenPart,
    /// The number of quarantine samples in earlier parts.
    reported_samples: usize,
}

impl StreamDecoder {
    pub fn new(options: DecoderOptions, at: Option<&Checkpoint>, until: Option<Timestamp>) -> Self {
        let mut decoder = noting_decoder(options.clone(), at);
        decoder.align_batches();
        Self {
            received: decoder.checkpoint().offset,
            decoder,
            utc_offset_seconds: options.zone.is_none().then_some(options.utc_offset_seconds),
            options,
            until,
            state: State::WantsMore,
            open: OpenPart::default(),
            reported_samples: 0,
        }
    }

    pub const fn received(&self) -> u64 {
        self.received
    }

    pub const fn parsers(&self) -> &Parsers {
        &self.options.parsers
    }

    pub fn wants_more(&self) -> bool {
        self.state == State::WantsMore
    }

    pub fn is_stopped(&self) -> bool {
        self.state == State::Stopped
    }

    /// Leaves everything after the last part to the sender.
    pub const fn stop(&mut self) {
        self.state = State::Stopped;
    }

    pub fn log(&self, source: &str) {
        parallel_decoding::log(source, &self.decoder);
    }

    /// Adds the next bytes. A stopped decoder only counts them, to stay in step with the sender.
    pub async fn push(&mut self, bytes: &[u8], end: Option<LogEnd>) {
        self.received += bytes.len() as u64;
        if !self.wants_more() {
            return;
        }

        parallel_decoding::push(&mut self.decoder, bytes).await;
        if end == Some(LogEnd::Whole) {
            self.decoder.finish();
        }
        self.state = if end.is_some() { State::Ending } else { State::Decoding };
    }

    /// Returns the next part, or `None` if the decoder wants more or has stopped.
    pub fn next_part(&mut self) -> Option<Part> {
        while matches!(self.state, State::Decoding | State::Ending) {
            let start = self.decoder.checkpoint().offset;
            let pending = self.received - start;
            let is_ending = self.state == State::Ending;
            // Rejected records fill no batch, so their bytes must end one.
            let is_overdue = pending >= MAX_APPEND_BYTES as u64;

            match self.decoder.next_batch(is_ending || is_overdue) {
                Some(batch) if !self.accept(&batch) => self.stop(),
                Some(batch) => {
                    // Notes on rejected records can take many times their size.
                    let is_long = batch.end_offset - start > CHUNK_BYTES as u64;
                    self.open.push(PositionedBatch { batch, start });
                    self.open.rejections.extend(self.decoder.take_rejections());
                    if is_long || self.open.is_full() {
                        return Some(self.close_part());
                    }
                }
                None if is_ending || is_overdue => {
                    self.stop();
                    return (!self.open.batches.is_empty()).then(|| self.close_part());
                }
                None => self.state = State::WantsMore,
            }
        }
        None
    }

    /// Returns whether the stream may continue with the batch that was just decoded.
    fn accept(&mut self, batch: &EventBatch) -> bool {
        let Some((time, settings)) = batch.merge_time().zip(self.decoder.time_settings()) else {
            return true;
        };
        let used = settings.options(&self.options);
        let expected_offset = *self.utc_offset_seconds.get_or_insert(used.utc_offset_seconds);

        used.reference_year == self.options.reference_year
            && used.utc_offset_seconds == expected_offset
            && !self.options.zone.as_ref().is_some_and(|zone| is_near_transition(zone, time))
            && self.until.is_none_or(|until| time < until)
    }

    fn close_part(&mut self) -> Part {
        // The decoder lists its samples from the start of the stream.
        let mut outcome = acknowledged(&self.decoder, BTreeMap::new());
        outcome.quarantined.drain(..self.reported_samples);
        self.reported_samples += outcome.quarantined.len();

        let OpenPart { batches, rejections, events, .. } = std::mem::take(&mut self.open);
        let records = (events + rejections.len()) as u64;
        Part { batches, rejections, records, notes: self.decoder.take_notes(), outcome }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn stopped_decoder_stays_in_step_with_the_sender() {
        let mut decoder = StreamDecoder::new(DecoderOptions::default(), None, None);
        decoder.push(b"one\n", None).await;
        decoder.stop();
        decoder.push(b"two\n", None).await;
        assert_eq!(decoder.received(), 8);
    }

    #[tokio::test]
    async fn rejections_fill_a_part() {
        let batch = |minute: u32| {
            format!("{{\"ts\":{}.0,\"a\":1}}\n", 1_767_600_000 + 60 * minute) + &"?\n".repeat(1_000)
        };
        let text: String = (0..9).map(batch).collect();
        let mut decoder = StreamDecoder::new(DecoderOptions::default(), None, None);
        decoder.push(text.as_bytes(), Some(LogEnd::Whole)).await;

        let parts = std::iter::from_fn(|| decoder.next_part());
        assert_eq!(parts.map(|part| part.rejections.len()).collect::<Vec<_>>(), [5_000, 4_000]);
    }
}
