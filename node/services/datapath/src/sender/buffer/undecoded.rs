//! The state of a log whose bytes the sender has not decoded, because a node may take them as a
//! [stream](crate::sender::streaming).
//!
//! These bytes are the *backlog*. When the sender has to decode after all, it fills the buffer from
//! there, which it can do while a request is in flight.

use super::LogBuffer;
use crate::limits::CHUNK_BYTES;
use crate::protocol::message::{LogEnd, StreamChunk, StreamProgress, StreamStart};
use domain::Timestamp;
use host::{END_BYTES, Fingerprint, read};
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
    /// The bytes of the backlog that the node has received.
    received: usize,
    has_room: bool,
    /// The offset at which the stream began.
    from: u64,
    /// The time at which another log has its turn.
    until: Option<Timestamp>,
}

impl LogBuffer {
    /// Leaves the decoding of a finished file to the node, where possible. Call it before the
    /// first push.
    pub fn allow_streaming(&mut self) {
        self.reads_ahead = true;
        self.resume_stream(None);
    }

    /// Returns the buffered records to the backlog.
    fn return_to_backlog(&mut self) {
        self.sent.at = self.position().map(|at| *at);
        self.ends.clear();
        let mut bytes = VecDeque::from(std::mem::take(&mut self.buffer));
        bytes.append(&mut self.backlog.bytes);
        self.backlog.bytes = bytes;
    }

    /// Starts a stream from the acknowledged position up to the time `until`.
    pub(crate) fn resume_stream(&mut self, until: Option<Timestamp>) {
        self.return_to_backlog();
        self.stream = Some(StreamState {
            id: None,
            received: 0,
            has_room: true,
            from: self.sent.offset(),
            until,
        });
    }

    pub(super) fn has_room_in_backlog(&self) -> bool {
        let received = self.stream.as_ref().map_or(0, |stream| stream.received);
        self.backlog.end.is_none() && self.backlog.bytes.len() - received < CHUNK_BYTES
    }

    /// Returns whether the stream is open, or has been given its turn among other logs.
    pub(crate) fn has_begun_stream(&self) -> bool {
        self.stream.as_ref().is_some_and(|stream| stream.id.is_some() || stream.until.is_some())
    }

    pub(crate) fn stream_start(&mut self, now: Timestamp) -> StreamStart {
        StreamStart {
            source: self.source.as_str().into(),
            options: self.options(now).into(),
            from: self.sent.decoder_start(),
            until: self.stream.as_ref().and_then(|stream| stream.until),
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

    pub(super) fn end_backlog(&mut self, end: LogEnd) {
        self.backlog.end = Some(end);
        // A log that fits into one request gains nothing from a stream.
        let is_unopened = self.stream.as_ref().is_some_and(|stream| stream.id.is_none());
        if is_unopened && self.backlog.bytes.len() < CHUNK_BYTES {
            self.stop_streaming();
        }
        self.decode_backlog();
    }

    /// Returns the next request of an open stream, and its payload.
    pub(crate) fn next_stream_chunk(&self) -> Option<(StreamChunk, Vec<u8>)> {
        let stream = self.stream.as_ref()?;
        let room = if stream.has_room { CHUNK_BYTES } else { 0 };
        let offset = self.sent.offset() + stream.received as u64;
        let unsent = self.backlog.bytes.len() - stream.received;
        let mut length = unsent.min(room);
        let mut end = self.backlog.end.filter(|_| length == unsent);

        // The records that a file has gained since its sorted pass may need merging.
        if stream.from < self.sorted_until && offset + length as u64 > self.sorted_until {
            length = self.sorted_until.saturating_sub(offset) as usize;
            end = Some(LogEnd::Growing);
        }

        let source = self.source.as_str().into();
        let chunk = StreamChunk { stream: stream.id?, source, offset, end };
        Some((chunk, self.backlog.copy(stream.received..stream.received + length)))
    }

    /// Applies the response to a chunk of `length` bytes.
    pub(crate) fn acknowledge_stream(&mut self, length: usize, progress: StreamProgress) {
        let Some(stream) = &mut self.stream else { return };
        stream.received += length;
        stream.has_room = progress.wants_more;

        for receipt in progress.acknowledged {
            let length = self.sent.advance(receipt.outcome).min(stream.received);
            let tail = self.backlog.copy(length.saturating_sub(END_BYTES)..length);
            self.backlog.bytes.drain(..length);
            stream.received -= length;

            self.sent.tail = Fingerprint::from_tail(&tail);
            self.sent.clock = Some(receipt.clock);
            self.kinds.add(receipt.kinds);
        }

        if progress.is_closed {
            self.fall_back();
        }
    }

    /// Ends a stream that cannot go on, and postpones the next until its obstacle has passed.
    pub(crate) fn fall_back(&mut self) {
        let Some(stream) = &self.stream else { return };
        self.backoff.record(stream.from..self.sent.offset(), stream.received as u64);
        self.stop_streaming();
    }

    /// Decodes the log here from now on, starting at its acknowledged position.
    pub(crate) fn stop_streaming(&mut self) {
        if self.stream.take().is_none() {
            return;
        }
        if self.backlog.bytes.is_empty() && self.backlog.end.take().is_some() {
            self.ended = true;
            return;
        }

        self.lookahead = self.sent.decoder_start().decoder(self.options.clone());
        self.decode_backlog();
    }

    /// Moves as much of the backlog to the buffer as that wants.
    pub(super) fn decode_backlog(&mut self) {
        while self.can_decode_backlog(0) {
            self.decode_backlog_chunk();
        }
        if !self.is_undecoded()
            && self.backlog.bytes.is_empty()
            && let Some(end) = self.backlog.end.take()
        {
            self.decode_end(end);
        }
    }

    /// Returns whether the buffer wants bytes of the backlog, apart from `in_flight` of its own.
    pub(crate) fn can_decode_backlog(&self, in_flight: usize) -> bool {
        !self.is_undecoded() && !self.backlog.bytes.is_empty() && self.has_room(in_flight)
    }

    pub(crate) fn decode_backlog_chunk(&mut self) {
        let bytes = self.backlog.take(read::CHUNK_BYTES);
        self.decode(&bytes);
        // Only a stream needs more, and many logs may be open.
        if self.backlog.bytes.len() < CHUNK_BYTES {
            self.backlog.bytes.shrink_to(2 * CHUNK_BYTES);
        }
    }
}
