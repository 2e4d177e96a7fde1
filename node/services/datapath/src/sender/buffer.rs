//! Buffers the records of a log that are read but not yet acknowledged.
//!
//! Each request holds whole records up to a given time, all with the same [`TimeSettings`]. To find
//! these times and boundaries, the log is decoded here. A log that needs no merging can stay
//! `undecoded` instead.
//!
//! The buffer starts at the acknowledged position, `sent`. To *quarantine* a record is to count it
//! as unreadable and keep an excerpt. A log that is out of order is analyzed as a *sorted stream*,
//! which has its own buffer. Its records are then *repeated*, to be counted and archived.

mod resumption;
mod sorted;
mod undecoded;

use crate::limits::{CHUNK_BYTES, MAX_APPEND_BYTES, MAX_QUARANTINE_SAMPLES, MAX_RECORD_BYTES};
use crate::protocol::message::{AppendOutcome, DecoderStart, LogEnd, quarantine_samples};
use domain::{IntakeCounts, SourceId, Timestamp};
use host::clock::set_reference_date;
use host::{END_BYTES, Fingerprint, read};
use parsers::{Checkpoint, ClockState, Decoder, DecoderOptions, TimeSettings};
use pipeline::reader::QuarantineSample;
use pipeline::recognition::UntypedCounts;
use resumption::StreamBackoff;
use std::collections::{BTreeMap, VecDeque};
use undecoded::{Backlog, StreamState};

/// The acknowledged state of a log.
#[derive(Clone, Debug, Default)]
pub struct SendProgress {
    pub at: Option<Checkpoint>,
    /// The clock at the position, if it is known.
    pub clock: Option<ClockState>,
    /// A fingerprint of the bytes before the position, if they were sent in this run.
    pub tail: Fingerprint,
    /// The log's counts up to the position, including earlier runs.
    pub counts: IntakeCounts,
    /// The event count by analyzing node.
    pub analyzed_by: BTreeMap<u64, u64>,
    /// A sample of quarantined records.
    pub quarantined: Vec<QuarantineSample>,
    pub retries: u64,
}

impl SendProgress {
    pub fn offset(&self) -> u64 {
        self.at.as_ref().map_or(0, |at| at.offset)
    }

    pub fn decoder_start(&self) -> DecoderStart {
        DecoderStart { at: self.at.clone().map(Box::new), clock: self.clock }
    }

    /// Applies an acknowledgement, and returns the number of bytes by which the position moved.
    fn advance(&mut self, appended: AppendOutcome) -> usize {
        let before = self.offset();
        self.counts = appended.counts;
        self.at = appended.at;
        for (node, events) in appended.analyzed_by {
            *self.analyzed_by.entry(node).or_default() += events;
        }
        self.add_quarantined(appended.quarantined);
        self.offset().saturating_sub(before) as usize
    }

    /// Adds samples of quarantined records, as far as there is room.
    pub fn add_quarantined(&mut self, part: Vec<QuarantineSample>) {
        self.quarantined.extend(part);
        self.quarantined.truncate(MAX_QUARANTINE_SAMPLES);
    }
}

/// The end of a batch of buffered records.
pub(super) struct BatchEnd {
    pub offset: u64,
    pub events: usize,
    /// The [weight](parsers::weight()) of the events, or 0 for a raw batch.
    pub weight: usize,
    /// The batch's start time and greatest event time. Both are `None` if it has no events.
    pub start_time: Option<Timestamp>,
    latest: Option<Timestamp>,
    /// `None` in a sorted stream, whose events are already decoded.
    pub settings: Option<TimeSettings>,
    clock: Option<ClockState>,
    kinds: UntypedCounts,
}

/// The send buffer of one log.
pub struct LogBuffer {
    pub source: String,
    pub sent: SendProgress,
    /// The untyped events that were acknowledged in this run.
    pub kinds: UntypedCounts,
    /// Records too long for any request since the caller last reset this. No node counts them.
    pub skipped: u64,
    /// The events that the sender has had to parse too.
    pub parsed_locally: u64,
    /// Whether another log joins the merge when this one ends.
    pub has_successor: bool,
    /// The offset up to which the events have been analyzed as a [sorted](crate::protocol::sorted)
    /// stream.
    pub sorted_until: u64,
    options: DecoderOptions,
    /// The unacknowledged bytes, or the last bytes of a record that is being skipped.
    buffer: Vec<u8>,
    /// Decodes the buffered bytes ahead of sending them, to find `ends`.
    lookahead: Decoder,
    /// The complete batches in `buffer`, oldest first. Their offsets count from the log's start.
    pub(super) ends: VecDeque<BatchEnd>,
    /// Whether the current record is too long for any request.
    skipping: bool,
    pub(super) ended: bool,
    /// The number of batches so far, if this is a [sorted](crate::protocol::sorted) stream.
    sorted_batches: Option<u64>,
    /// Present while decoding is left to the node. All bytes are then in `backlog`.
    stream: Option<StreamState>,
    backoff: StreamBackoff,
    /// Whether the log is a finished file, whose bytes pass through `backlog`.
    reads_ahead: bool,
    backlog: Backlog,
}

impl LogBuffer {
    pub fn new(source: String, options: &DecoderOptions, sent: SendProgress) -> Self {
        let max_record_bytes = options.max_record_bytes.min(MAX_RECORD_BYTES);
        let options = DecoderOptions { max_record_bytes, ..options.clone() };
        Self {
            source,
            lookahead: sent.decoder_start().decoder(options.clone()),
            sent,
            kinds: UntypedCounts::default(),
            skipped: 0,
            parsed_locally: 0,
            has_successor: false,
            sorted_until: 0,
            options,
            buffer: Vec::new(),
            ends: VecDeque::new(),
            skipping: false,
            ended: false,
            sorted_batches: None,
            stream: None,
            backoff: StreamBackoff::default(),
            reads_ahead: false,
            backlog: Backlog::default(),
        }
    }

    /// Returns whether the next records have already been analyzed in sorted order.
    pub fn is_repeating(&self) -> bool {
        self.is_ready() && self.sent.offset() < self.sorted_until
    }

    pub(super) fn first_batch_len(&self) -> usize {
        self.ends.front().map_or(0, |end| end.offset.saturating_sub(self.sent.offset()) as usize)
    }

    pub fn wants_more(&self) -> bool {
        !self.ended
            && if self.uses_backlog() { self.has_room_in_backlog() } else { self.has_room(0) }
    }

    fn uses_backlog(&self) -> bool {
        self.reads_ahead || !self.backlog.bytes.is_empty() || self.backlog.end.is_some()
    }

    /// Returns whether more should be decoded, given that the first `in_flight` bytes will leave.
    fn has_room(&self, in_flight: usize) -> bool {
        self.ends.is_empty() || self.buffer.len() < CHUNK_BYTES + in_flight
    }

    /// Returns whether there is anything to send.
    pub fn is_ready(&self) -> bool {
        self.is_undecoded() || !self.ends.is_empty()
    }

    /// Returns whether the log has ended and all complete records are acknowledged.
    pub fn is_done(&self) -> bool {
        self.ended && self.ends.is_empty()
    }

    /// Returns whether the log has ended in the middle of a record.
    pub fn has_partial_record(&self) -> bool {
        // Exports such as those of CloudTrail end with brackets and no line break.
        self.is_done() && !self.buffer.iter().all(|byte| matches!(byte, b']' | b'}'))
    }

    /// Returns the time of the next records.
    pub fn next_time(&self) -> Option<Timestamp> {
        self.ends.front().and_then(|end| end.start_time)
    }

    /// Returns the time settings of the next records.
    pub(super) fn next_settings(&self) -> Option<TimeSettings> {
        self.ends.front().and_then(|end| end.settings)
    }

    /// Returns the position from which a node decodes the next records.
    pub(super) fn position(&self) -> Option<Box<Checkpoint>> {
        let at = self.sent.at.as_ref()?;
        Some(Box::new(
            self.next_settings().map_or_else(|| at.clone(), |settings| settings.position(at)),
        ))
    }

    /// Returns the parser options for the next records. Unless a year was configured, dates without
    /// one are resolved relative to `now`, because a followed log outlives its reference date.
    pub fn options(&mut self, now: Timestamp) -> DecoderOptions {
        if self.options.not_after.is_some() {
            set_reference_date(&mut self.options, now);
            self.lookahead.set_reference_year(self.options.reference_year, self.options.not_after);
        }
        self.next_settings()
            .map_or_else(|| self.options.clone(), |settings| settings.options(&self.options))
    }

    pub const fn is_zone_configured(&self) -> bool {
        self.options.is_zone_configured
    }

    /// Appends bytes. Call it with one chunk each time the buffer [wants more](Self::wants_more).
    pub fn push(&mut self, bytes: &[u8]) {
        if self.uses_backlog() {
            self.backlog.bytes.extend(bytes);
            self.decode_backlog();
        } else {
            self.decode(bytes);
        }
    }

    fn decode(&mut self, bytes: &[u8]) {
        let mut rest = bytes;
        while !rest.is_empty() {
            if self.skipping {
                let end = rest.iter().position(|byte| *byte == b'\n');
                let (line, others) = rest.split_at(end.map_or(rest.len(), |end| end + 1));
                rest = others;
                self.skip_oversized(line);
                continue;
            }

            // An unterminated record may not outgrow a request.
            let limit = if self.ends.is_empty() {
                MAX_APPEND_BYTES.saturating_sub(self.buffer.len()).max(1)
            } else {
                read::CHUNK_BYTES
            };
            let (part, others) = rest.split_at(limit.min(read::CHUNK_BYTES).min(rest.len()));
            rest = others;
            self.append(part);
        }
    }

    /// Makes all complete records available for sending, even if their batch is not full.
    pub fn flush(&mut self) {
        // While a node decodes, the unfinished batch here refers to bytes that are gone.
        if !self.is_undecoded() {
            self.decode_ahead(true);
        }
    }

    /// Ends the log. An unterminated last line counts as a record.
    pub fn end(&mut self) {
        self.end_backlog(LogEnd::Whole);
    }

    /// Ends the log, and leaves an unterminated last line unsent.
    pub fn end_after_complete_records(&mut self) {
        self.end_backlog(LogEnd::Growing);
    }

    fn decode_end(&mut self, end: LogEnd) {
        if end == LogEnd::Whole {
            self.lookahead.finish();
            // The end of the input also ends a record that is being skipped.
            self.skip_oversized(&[]);
        }
        self.decode_ahead(true);
        self.ended = true;
    }

    /// Buffers and decodes bytes, and starts to skip a record that cannot fit into a request.
    fn append(&mut self, bytes: &[u8]) {
        self.buffer.extend_from_slice(bytes);
        self.lookahead.push(bytes);
        self.decode_ahead(false);

        // Long records fill a request before they fill a batch.
        let read = self.sent.offset() + self.buffer.len() as u64;
        if read - self.lookahead.checkpoint().offset >= CHUNK_BYTES as u64 {
            self.decode_ahead(true);
        }

        // One record fills a whole request, so skip it. A new decoder has no earlier quarantine
        // samples, which would be reported twice.
        if self.ends.is_empty() && self.buffer.len() >= MAX_APPEND_BYTES {
            self.lookahead = self.sent.decoder_start().decoder(self.options.clone());
            self.lookahead.push(&self.buffer);
            self.skipping = true;
        }
    }

    /// Quarantines a record too long for any request, as a node would, without buffering it.
    fn skip_oversized(&mut self, bytes: &[u8]) {
        if !self.skipping {
            return;
        }

        self.lookahead.push(bytes);
        self.buffer.extend_from_slice(bytes);
        // Keep only what the fingerprint of the new position needs.
        self.buffer.drain(..self.buffer.len().saturating_sub(END_BYTES));

        if self.lookahead.flush_batch().is_some() {
            let at = self.lookahead.checkpoint().clone();
            self.sent.add_quarantined(quarantine_samples(&self.lookahead));
            self.sent.tail = Fingerprint::from_tail(&self.buffer);
            self.sent.counts = at.counts;
            self.sent.at = Some(at);
            self.buffer.clear();
            self.skipping = false;
            self.skipped += 1;
        }
    }

    /// Notes the end of each batch that the buffered bytes complete.
    /// With `flush`, a batch that is not full ends too.
    fn decode_ahead(&mut self, flush: bool) {
        while !self.skipping
            && let Some(batch) = self.lookahead.next_batch(flush)
        {
            self.parsed_locally += batch.events.len() as u64;
            let mut kinds = UntypedCounts::default();
            kinds.observe(&batch);
            self.ends.push_back(BatchEnd {
                offset: batch.end_offset,
                events: batch.events.len(),
                weight: 0,
                start_time: batch.merge_time(),
                latest: batch.latest(),
                settings: self.lookahead.time_settings(),
                clock: Some(self.lookahead.clock_state()),
                kinds,
            });
        }
    }

    /// Returns the next records up to the time `until`: at least one batch and at most one request.
    pub fn next_chunk(&self, until: Option<Timestamp>) -> &[u8] {
        let start = self.sent.offset();
        let mut length = 0;
        for end in &self.ends {
            let next = end.offset.saturating_sub(start) as usize;
            let is_late =
                until.is_some_and(|until| end.latest.is_some_and(|latest| latest > until));
            if length > 0 && (is_late || next > CHUNK_BYTES || end.settings != self.next_settings())
            {
                break;
            }
            length = next;
        }
        &self.buffer[..length.min(self.buffer.len())]
    }

    /// Returns the next `length` bytes.
    pub(super) fn next_bytes(&self, length: usize) -> Option<&[u8]> {
        self.buffer.get(..length)
    }

    /// Applies a response and returns whether the position advanced.
    pub fn acknowledge(&mut self, appended: AppendOutcome) -> bool {
        let advanced = self.sent.advance(appended).min(self.buffer.len());
        let offset = self.sent.offset();
        if advanced > 0 {
            self.sent.tail = Fingerprint::from_tail(&self.buffer[..advanced]);
            self.buffer.drain(..advanced);
            while let Some(end) = self.ends.pop_front_if(|end| end.offset <= offset) {
                self.kinds.add(end.kinds);
                self.sent.clock = end.clock;
            }
            self.decode_backlog();
        }
        advanced > 0
    }
}

/// Returns a decoder that resumes at `at`, or starts a new source.
pub(crate) fn decoder(options: &DecoderOptions, at: Option<&Checkpoint>) -> Decoder {
    match at {
        Some(at) => Decoder::resume(options.clone(), at),
        None => Decoder::new(SourceId::default(), options.clone()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rules::RuleSet;

    fn log(options: &DecoderOptions) -> LogBuffer {
        LogBuffer::new("log".into(), options, SendProgress::default())
    }

    /// Returns a node's response to the next chunk.
    fn respond(log: &LogBuffer, until: Option<Timestamp>) -> AppendOutcome {
        let mut node = decoder(&log.options, log.position().as_deref());
        node.push(log.next_chunk(until));
        node.finish();
        while node.flush_batch().is_some() {}
        let at = node.checkpoint().clone();
        let (quarantined, analyzed_by) = (quarantine_samples(&node), Vec::new());
        AppendOutcome {
            counts: at.counts,
            at: Some(at),
            quarantined,
            analyzed_by,
            retry_reason: None,
        }
    }

    #[test]
    fn chunk_ends_at_the_time_limit() {
        let line = |second: u32| format!("{{\"ts\":{second}.0,\"a\":1}}\n");
        let mut log = log(&DecoderOptions::default());
        (0..200).for_each(|n| log.push(line(1_767_600_000 + n * 10).as_bytes()));
        log.end();
        let at = |second: i64| Some(Timestamp::from_micros((1_767_600_000 + second) * 1_000_000));
        let mut sent = 0;
        for until in [0, 95, 400, 400] {
            let chunk = log.next_chunk(at(until)).len();
            let records = chunk / line(1_767_600_000).len();
            assert!(chunk > 0 && chunk.is_multiple_of(line(1_767_600_000).len()));
            let latest = (sent + records as i64 - 1) * 10;
            // At least one batch is always sent, to guarantee progress.
            assert!(latest <= until.max(sent * 10 + 30), "{latest} {until}");
            let response = respond(&log, at(until));
            assert!(log.acknowledge(response));
            sent += records as i64;
        }
        let rest = respond(&log, None);
        assert!(log.acknowledge(rest) && log.is_done() && !log.has_partial_record());
        assert_eq!(log.sent.counts.events, 200);
    }

    #[test]
    fn first_rows_carry_the_date_order_of_later_rows() {
        let row = |day: u32| format!("{day:02}/04/2026 10:00:00,192.0.2.7,x\n");
        let mut log = log(&DecoderOptions::default());
        log.push(b"time,src_ip,what\n");
        (1..30).for_each(|day| log.push(row(day).as_bytes()));
        log.end();
        let april = Timestamp::from_micros(1_775_037_600_000_000);
        let header = respond(&log, None);
        assert!(log.acknowledge(header));
        assert_eq!(log.next_time(), Some(april));
        let counts = respond(&log, Some(april)).counts;
        assert_eq!((counts.events, counts.quarantined), (1, 0));
    }

    #[test]
    fn oversized_record_is_quarantined() {
        let good = "{\"ts\":1767600000.0,\"a\":1}\n";
        for long in [
            MAX_APPEND_BYTES - 60_000,
            MAX_APPEND_BYTES - 9,
            MAX_APPEND_BYTES + 9,
            3 * MAX_APPEND_BYTES,
        ] {
            let text = format!("{good}{{\"a\":\"{}\"}}\n{good}", "x".repeat(long));
            let mut log = log(&DecoderOptions::default());
            let mut rest = text.as_bytes();
            while !log.is_done() {
                while log.wants_more() {
                    let (part, others) = rest.split_at(rest.len().min(100_000));
                    rest = others;
                    if part.is_empty() { log.end() } else { log.push(part) }
                }
                assert!(log.buffer.len() <= MAX_APPEND_BYTES + read::CHUNK_BYTES);
                if log.is_ready() {
                    assert!(
                        log.next_chunk(None).len() <= MAX_APPEND_BYTES,
                        "a node would reject it"
                    );
                    let response = respond(&log, None);
                    assert!(log.acknowledge(response));
                }
            }
            let counts = log.sent.counts;
            assert_eq!((counts.events, counts.quarantined), (2, 1));
            assert_eq!((counts.bytes, log.sent.quarantined.len()), (text.len() as u64, 1));
        }
    }

    #[test]
    fn partial_line_of_growing_log_is_not_sent() {
        let mut log = log(&DecoderOptions::default());
        log.push(b"{\"ts\":1767600000.0,\"a\":1}\n{\"ts\":17676");
        log.end_after_complete_records();
        let response = respond(&log, None);
        assert!(log.acknowledge(response) && log.has_partial_record());
        assert_eq!(log.sent.counts.read, 1);
    }

    #[test]
    fn unsupported_counts_do_not_depend_on_chunk_size() {
        let sshd = "<38>1 2026-12-14T09:00:00Z a sshd 7 - - Failed password for b from 192.0.2.9\n";
        let text = "{\"time\":1767600000,\"made\":\"up\"}\n".repeat(3) + sshd;
        for chunk in [1, 50, 1_000] {
            let mut log = log(&DecoderOptions::default());
            text.as_bytes().chunks(chunk).for_each(|bytes| log.push(bytes));
            log.end();
            assert!(log.acknowledge(respond(&log, None)) && log.is_done());
            let unknown = log.kinds.unsupported(&RuleSet::built_in());
            assert_eq!((unknown.len(), unknown[0].1), (1, 3), "{unknown:?}");
        }
    }
}
