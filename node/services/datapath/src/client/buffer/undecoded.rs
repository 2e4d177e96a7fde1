//! The state of a log whose bytes the sender has not decoded, because a node may take them as a
//! [stream](crate::client::streaming).
//!
//! When the sender has to decode after all, the unacknowledged bytes become a *backlog*, from which
//! the buffer is filled at the same pace as from a file.

use super::{LogBuffer, aligned_decoder};
use crate::limits::CHUNK_BYTES;
use crate::message::{LogEnd, StreamChunk, StreamProgress};
use host::{END_BYTES, Fingerprint, read};
use parsers::Checkpoint;
use std::collections::VecDeque;
use std::ops::Range;

/// Bytes that are read but not decoded, and the end of the log if it follows them.
#[derive(Default)]
pub(super) struct Backlog {
    pub bytes: VecDeque<u8>,
    pub end: Option<LogEnd>,
}

impl Backlog {
    fn copy(&self, range: Range<usize>) -> Vec<u8> {
        let (front, back) = self.bytes.as_slices();
        let in_front = range.start.min(front.len())..range.end.min(front.len());
        let in_back = range.start - in_front.start..range.end - in_front.end;
        [&front[in_front], &back[in_back]].concat()
    }

    /// Removes and returns up to `limit` bytes.
    fn take(&mut self, limit: usize) -> Vec<u8> {
        let bytes = self.copy(0..limit.min(self.bytes.len()));
        self.bytes.drain(..bytes.len());
        bytes
    }
}

/// The progress of a stream through the backlog.
pub(super) struct StreamState {
    /// `None` until a node has opened the stream.
    id: Option<u64>,
    /// The position at which the backlog starts: that of the last acknowledged part. A decoder that
    /// takes over reads this part first, because a clock change shows only against earlier times.
    start: Option<Checkpoint>,
    /// The bytes of the backlog that are acknowledged, and those that the node has received.
    acknowledged: usize,
    received: usize,
    has_room: bool,
}

impl StreamState {
    pub fn wants_more(&self, backlog: &Backlog) -> bool {
        backlog.end.is_none() && backlog.bytes.len() - self.received < CHUNK_BYTES
    }
}

impl LogBuffer {
    /// Leaves the decoding of a finished file to the node, where possible. Call it before the
    /// first push.
    pub fn allow_streaming(&mut self) {
        // No request can carry these options.
        if self.options.zone.is_none() && self.options.date_order.is_none() {
            let start = self.sent.at.clone();
            self.stream =
                Some(StreamState { id: None, start, acknowledged: 0, received: 0, has_room: true });
        }
    }

    pub(crate) const fn is_undecoded(&self) -> bool {
        self.stream.is_some()
    }

    pub(crate) const fn set_stream_id(&mut self, id: u64) {
        if let Some(stream) = &mut self.stream {
            stream.id = Some(id);
        }
    }

    pub(super) fn end_undecoded(&mut self, end: LogEnd) {
        self.backlog.end = Some(end);
        // A log that fits into one request gains nothing from a stream.
        let is_unopened = self.stream.as_ref().is_some_and(|stream| stream.id.is_none());
        if is_unopened && self.backlog.bytes.len() < CHUNK_BYTES {
            self.stop_streaming();
        }
    }

    /// Returns the next request of an open stream, and its payload.
    pub(crate) fn next_stream_chunk(&self) -> Option<(StreamChunk, Vec<u8>)> {
        let stream = self.stream.as_ref()?;
        let room = if stream.has_room { CHUNK_BYTES } else { 0 };
        let until = self.backlog.bytes.len().min(stream.received + room);
        let chunk = StreamChunk {
            stream: stream.id?,
            source: self.source.as_str().into(),
            offset: self.sent.offset() + (stream.received - stream.acknowledged) as u64,
            end: self.backlog.end.filter(|_| until == self.backlog.bytes.len()),
        };
        Some((chunk, self.backlog.copy(stream.received..until)))
    }

    /// Applies the response to a chunk of `length` bytes.
    pub(crate) fn acknowledge_stream(&mut self, length: usize, progress: StreamProgress) {
        let Some(stream) = &mut self.stream else { return };
        stream.received += length;
        stream.has_room = progress.wants_more;

        for receipt in progress.acknowledged {
            self.backlog.bytes.drain(..stream.acknowledged);
            stream.received -= stream.acknowledged;
            stream.start.clone_from(&self.sent.at);
            stream.acknowledged = self.sent.advance(receipt.outcome).min(stream.received);

            let tail = stream.acknowledged.saturating_sub(END_BYTES)..stream.acknowledged;
            self.sent.tail = Fingerprint::from_tail(&self.backlog.copy(tail));
            self.kinds.add(receipt.kinds);
        }

        if progress.is_closed {
            self.stop_streaming();
        }
    }

    /// Decodes the log here from now on, starting at its acknowledged position.
    pub(crate) fn stop_streaming(&mut self) {
        let Some(stream) = self.stream.take() else { return };
        let last_part = self.backlog.take(stream.acknowledged);
        if self.backlog.bytes.is_empty() && self.backlog.end.is_some() {
            self.ended = true;
            return;
        }

        self.lookahead = aligned_decoder(&self.options, stream.start.as_ref());
        self.lookahead.push(&last_part);
        self.decode_ahead(true);
        self.decode_backlog();
    }

    /// Moves as much of the backlog to the buffer as that wants.
    pub(super) fn decode_backlog(&mut self) {
        while self.wants_more() && !self.backlog.bytes.is_empty() {
            let bytes = self.backlog.take(read::CHUNK_BYTES);
            self.push(&bytes);
        }
        if self.backlog.bytes.is_empty() {
            match std::mem::take(&mut self.backlog).end {
                Some(LogEnd::Whole) => self.end(),
                Some(LogEnd::Growing) => self.end_after_complete_records(),
                None => {}
            }
        }
    }
}
