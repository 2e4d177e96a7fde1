//! Decodes the bytes of a stream, and groups the batches into *parts* that are committed together.
//!
//! The decoder *stops* at anything that a sender handles with a decoder of its own: a record that
//! is too long for a request, or a change of the year or UTC offset. A position cannot express such
//! a change, so a sender that took over after one would misread the times that follow.

use crate::ingest::{acknowledged, noting_decoder};
use crate::limits::{
    CHUNK_BYTES, MAX_APPEND_BYTES, MAX_APPEND_WEIGHT, MAX_PART_EVENTS, STREAM_PART_BYTES,
};
use crate::message::{AppendOutcome, LogEnd};
use archive::PositionedBatch;
use domain::limits::MAX_BATCH_EVENTS;
use parsers::{Checkpoint, Decoder, DecoderOptions, Parsers, RecordNotes, Rejection};
use pipeline::parallel_decoding;
use std::collections::BTreeMap;

/// Consecutive batches of a stream.
pub(super) struct Part {
    pub batches: Vec<PositionedBatch>,
    pub rejections: Vec<Rejection>,
    pub notes: RecordNotes,
    /// The acknowledgement, without the analyzing node.
    pub outcome: AppendOutcome,
}

/// The batches that do not fill a part yet.
#[derive(Default)]
struct OpenPart {
    batches: Vec<PositionedBatch>,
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
    state: State,
    /// The offset after the last byte received.
    received: u64,
    open: OpenPart,
    /// The number of quarantine samples in earlier parts.
    reported_samples: usize,
}

impl StreamDecoder {
    pub fn new(options: DecoderOptions, at: Option<&Checkpoint>) -> Self {
        let mut decoder = noting_decoder(options.clone(), at);
        decoder.align_batches();
        Self {
            received: decoder.checkpoint().offset,
            decoder,
            options,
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

    /// Adds the next bytes, if the decoder wants more.
    pub async fn push(&mut self, bytes: &[u8], end: Option<LogEnd>) {
        if !self.wants_more() {
            return;
        }

        parallel_decoding::push(&mut self.decoder, bytes).await;
        self.received += bytes.len() as u64;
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
                Some(_) if self.has_clock_changed() => self.stop(),
                Some(batch) => {
                    // Notes on rejected records can take many times their size.
                    let is_long = batch.end_offset - start > CHUNK_BYTES as u64;
                    self.open.push(PositionedBatch { batch, start });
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

    /// Returns whether the last batch has another year or UTC offset than the configured ones.
    fn has_clock_changed(&self) -> bool {
        self.decoder.time_settings().is_some_and(|settings| {
            let used = settings.options(&self.options);
            used.reference_year != self.options.reference_year
                || used.utc_offset_seconds != self.options.utc_offset_seconds
        })
    }

    fn close_part(&mut self) -> Part {
        // The decoder lists its samples from the start of the stream.
        let mut outcome = acknowledged(&self.decoder, BTreeMap::new());
        outcome.quarantined.drain(..self.reported_samples);
        self.reported_samples += outcome.quarantined.len();

        Part {
            batches: std::mem::take(&mut self.open).batches,
            rejections: self.decoder.take_rejections(),
            notes: self.decoder.take_notes(),
            outcome,
        }
    }
}
