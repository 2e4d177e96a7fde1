//! Buffers the records of a log that are read but not yet acknowledged.
//!
//! The sender decodes the log as a node would, to find record times and boundaries. Each request
//! then holds whole records up to a given time.

use crate::limits::{APPEND_BYTES, CHUNK_BYTES, RECORD_BYTES, SHOWN};
use crate::message::{Appended, set_aside};
use host::clock::date;
use host::{END_BYTES, Mark, read};
use intake::{Checkpoint, Decoder, Options};
use pipeline::recognition::Kinds;
use std::collections::{BTreeMap, VecDeque};
use threat::{IntakeCounts, SourceId, Timestamp};

/// The acknowledged state of a log.
#[derive(Clone, Debug, Default)]
pub struct Sent {
    /// The acknowledged position.
    pub at: Option<Checkpoint>,
    /// A fingerprint of the bytes before the position, if they were sent in this run.
    pub tail: Mark,
    /// The log's counts up to the position, including earlier runs.
    pub counts: IntakeCounts,
    /// The event count by analyzing node.
    pub judged_by: BTreeMap<u64, u64>,
    /// A sample of quarantined records: line, reason and excerpt.
    pub quarantined: Vec<(u64, String, String)>,
    /// The number of retried requests.
    pub repeated: u64,
}

impl Sent {
    /// Returns the acknowledged offset.
    pub fn offset(&self) -> u64 {
        self.at.as_ref().map_or(0, |at| at.offset)
    }

    fn set_aside(&mut self, some: Vec<(u64, String, String)>) {
        self.quarantined.extend(some);
        self.quarantined.truncate(SHOWN);
    }
}

/// The end of a batch of buffered records.
pub(super) struct End {
    pub offset: u64,
    pub events: usize,
    /// The batch's start time; `latest` is its greatest event time. Both are `None` if it has no
    /// events.
    pub begins: Option<Timestamp>,
    latest: Option<Timestamp>,
}

/// The send buffer of one log.
pub struct Log {
    /// The source name that identifies the log.
    pub source: String,
    pub sent: Sent,
    /// The kinds of untyped records.
    pub kinds: Kinds,
    /// Records too long for any request since the caller last reset this. No node counts them.
    pub skipped: u64,
    options: Options,
    /// The unacknowledged bytes, or the last bytes of a record that is being skipped.
    held: Vec<u8>,
    ahead: Decoder,
    pub(super) ends: VecDeque<End>,
    /// Whether the current record is too long for any request.
    passing: bool,
    pub(super) ended: bool,
    /// The offset at which this run started.
    start: u64,
}

impl Log {
    /// Creates a buffer that resumes after `sent`.
    pub fn new(source: String, options: &Options, sent: Sent) -> Self {
        let max_record_bytes = options.max_record_bytes.min(RECORD_BYTES);
        let options = Options { max_record_bytes, ..options.clone() };
        let ahead = decoder(&options, sent.at.as_ref());
        let (held, ends, kinds) = (Vec::new(), VecDeque::new(), Kinds::default());
        let (passing, ended, start) = (false, false, sent.offset());
        Self { source, sent, kinds, skipped: 0, options, held, ahead, ends, passing, ended, start }
    }

    /// Returns whether more should be read before sending.
    pub fn wants_more(&self) -> bool {
        !self.ended && (self.ends.is_empty() || self.held.len() < CHUNK_BYTES)
    }

    /// Returns whether there are complete records to send.
    pub fn is_ready(&self) -> bool {
        !self.ends.is_empty()
    }

    /// Returns whether the log has ended and all complete records are acknowledged.
    pub fn is_done(&self) -> bool {
        self.ended && self.ends.is_empty()
    }

    /// Returns whether the log ended in a partial record.
    pub fn is_half(&self) -> bool {
        self.is_done() && !self.held.is_empty()
    }

    /// Returns the time of the next records.
    pub fn begins(&self) -> Option<Timestamp> {
        self.ends.front().and_then(|end| end.begins)
    }

    /// Returns the parser options, with dates that lack a year resolved relative to `now` unless a
    /// year was configured. A followed log outlives its initial reference date.
    pub fn options(&mut self, now: Timestamp) -> Options {
        if self.options.not_after.is_some() {
            date(&mut self.options, now);
            self.ahead.date(self.options.reference_year, self.options.not_after);
        }
        self.options.clone()
    }

    /// Appends bytes. Call it with one chunk each time the buffer [wants more](Self::wants_more).
    pub fn push(&mut self, bytes: &[u8]) {
        let mut rest = bytes;
        while !rest.is_empty() {
            if self.passing {
                let end = rest.iter().position(|byte| *byte == b'\n');
                let (line, others) = rest.split_at(end.map_or(rest.len(), |end| end + 1));
                rest = others;
                self.pass(line);
                continue;
            }
            // An unterminated record may not outgrow a request.
            let room = match self.ends.is_empty() {
                true => APPEND_BYTES.saturating_sub(self.held.len()).max(1),
                false => read::CHUNK_BYTES,
            };
            let (some, others) = rest.split_at(room.min(read::CHUNK_BYTES).min(rest.len()));
            rest = others;
            self.hold(some);
        }
    }

    /// Makes all complete records available for sending, even if their batch is not full.
    pub fn flush(&mut self) {
        self.look(true);
    }

    /// Ends the log. An unterminated last line only counts as a record if `whole` is set.
    pub fn end(&mut self, whole: bool) {
        if whole {
            self.ahead.finish();
            self.pass(&[]);
        }
        self.look(true);
        self.ended = true;
    }

    fn hold(&mut self, bytes: &[u8]) {
        self.held.extend_from_slice(bytes);
        self.ahead.push(bytes);
        self.look(false);
        let read = self.sent.offset() + self.held.len() as u64;
        if read - self.ahead.checkpoint().offset >= CHUNK_BYTES as u64 {
            self.look(true);
        }
        if self.ends.is_empty() && self.held.len() >= APPEND_BYTES {
            self.ahead = decoder(&self.options, self.sent.at.as_ref());
            self.ahead.push(&self.held);
            self.passing = true;
        }
    }

    /// Quarantines a record that is too long for any request, as a node would, without buffering
    /// it.
    fn pass(&mut self, bytes: &[u8]) {
        if !self.passing {
            return;
        }
        self.ahead.push(bytes);
        self.held.extend_from_slice(bytes);
        self.held.drain(..self.held.len().saturating_sub(END_BYTES));
        if self.ahead.next_batch(true).is_some() {
            let at = self.ahead.checkpoint().clone();
            self.sent.set_aside(set_aside(&self.ahead));
            self.sent.tail = Mark::of_end(&self.held);
            (self.sent.counts, self.sent.at) = (at.counts, Some(at));
            self.held.clear();
            self.passing = false;
            self.skipped += 1;
        }
    }

    fn look(&mut self, flush: bool) {
        while !self.passing
            && let Some(batch) = self.ahead.next_batch(flush)
        {
            self.kinds.observe(&batch);
            let (begins, latest) = (batch.begins(), batch.latest());
            let (offset, events) = (batch.end_offset, batch.events.len());
            self.ends.push_back(End { offset, events, begins, latest });
        }
    }

    /// Returns the next records up to the time `until`: at least one batch and at most one request.
    pub fn piece(&self, until: Option<Timestamp>) -> &[u8] {
        let start = self.sent.offset();
        let mut length = 0;
        for end in &self.ends {
            let next = end.offset.saturating_sub(start) as usize;
            let late = until.is_some_and(|until| end.latest.is_some_and(|latest| latest > until));
            if length > 0 && (late || next > CHUNK_BYTES) {
                break;
            }
            length = next;
        }
        let piece = &self.held[..length.min(self.held.len())];
        if start == self.start && until.is_some() && !self.reads_alike(piece) {
            return self.piece(None);
        }
        piece
    }

    /// Returns the next `length` bytes, unless they would be misparsed without the following ones.
    pub(super) fn next_bytes(&self, length: usize) -> Option<&[u8]> {
        let piece = self.held.get(..length)?;
        (self.sent.offset() != self.start || self.reads_alike(piece)).then_some(piece)
    }

    /// Returns whether the first records parse to the same time in isolation. Later rows of a table
    /// can determine its date format.
    fn reads_alike(&self, piece: &[u8]) -> bool {
        let mut alone = decoder(&self.options, self.sent.at.as_ref());
        alone.push(piece);
        alone.finish();
        alone.next_batch(true).and_then(|batch| batch.begins()) == self.begins()
    }

    /// Applies a response and returns whether the position advanced.
    pub fn acknowledged(&mut self, appended: Appended) -> bool {
        let before = self.sent.offset();
        self.sent.counts = appended.counts;
        self.sent.at = appended.at;
        for (node, events) in appended.judged_by {
            *self.sent.judged_by.entry(node).or_default() += events;
        }
        self.sent.set_aside(appended.quarantined);
        let now = self.sent.offset();
        let moved = (now.saturating_sub(before) as usize).min(self.held.len());
        if moved > 0 {
            self.sent.tail = Mark::of_end(&self.held[..moved]);
            self.held.drain(..moved);
            while self.ends.pop_front_if(|end| end.offset <= now).is_some() {}
        }
        moved > 0
    }
}

fn decoder(options: &Options, at: Option<&Checkpoint>) -> Decoder {
    match at {
        Some(at) => Decoder::resume(options.clone(), at),
        None => Decoder::new(SourceId::default(), options.clone()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use detection::rules::RuleSet;

    fn log(options: &Options) -> Log {
        Log::new("log".into(), options, Sent::default())
    }

    /// Returns a node's response to the next chunk.
    fn answer(log: &Log, until: Option<Timestamp>) -> Appended {
        let mut node = decoder(&log.options, log.sent.at.as_ref());
        node.push(log.piece(until));
        node.finish();
        while node.next_batch(true).is_some() {}
        let at = node.checkpoint().clone();
        let (quarantined, judged_by) = (set_aside(&node), Vec::new());
        Appended { counts: at.counts, at: Some(at), quarantined, judged_by, waits: None }
    }

    #[test]
    fn a_piece_ends_where_others_come_first() {
        let line = |second: u32| format!("{{\"ts\":{second}.0,\"a\":1}}\n");
        let mut log = log(&Options::default());
        (0..200).for_each(|n| log.push(line(1_767_600_000 + n * 10).as_bytes()));
        log.end(true);
        let at = |second: i64| Some(Timestamp::from_micros((1_767_600_000 + second) * 1_000_000));
        let mut sent = 0;
        for until in [0, 95, 400, 400] {
            let piece = log.piece(at(until)).len();
            let records = piece / line(1_767_600_000).len();
            assert!(piece > 0 && piece.is_multiple_of(line(1_767_600_000).len()));
            let latest = (sent + records as i64 - 1) * 10;
            // At least one batch is always sent, to guarantee progress.
            assert!(latest <= until.max(sent * 10 + 30), "{latest} {until}");
            let answer = answer(&log, at(until));
            assert!(log.acknowledged(answer));
            sent += records as i64;
        }
        let rest = answer(&log, None);
        assert!(log.acknowledged(rest) && log.is_done() && !log.is_half());
        assert_eq!(log.sent.counts.events, 200);
    }

    #[test]
    fn the_first_rows_of_a_table_come_with_those_that_tell_how_dates_are_written() {
        let row = |day: u32| format!("{day:02}/04/2026 10:00:00,192.0.2.7,x\n");
        let mut log = log(&Options::default());
        log.push(b"time,src_ip,what\n");
        (1..30).for_each(|day| log.push(row(day).as_bytes()));
        log.end(true);
        let april = Timestamp::from_micros(1_775_037_600_000_000);
        assert_eq!(log.begins(), Some(april));
        assert_eq!(log.piece(Some(april)).len(), log.held.len());
    }

    #[test]
    fn a_record_that_no_request_has_room_for_is_set_aside() {
        let good = "{\"ts\":1767600000.0,\"a\":1}\n";
        for long in [APPEND_BYTES - 60_000, APPEND_BYTES - 9, APPEND_BYTES + 9, 3 * APPEND_BYTES] {
            let text = format!("{good}{{\"a\":\"{}\"}}\n{good}", "x".repeat(long));
            let mut log = log(&Options::default());
            let mut rest = text.as_bytes();
            while !log.is_done() {
                while log.wants_more() {
                    let (part, others) = rest.split_at(rest.len().min(100_000));
                    rest = others;
                    if part.is_empty() { log.end(true) } else { log.push(part) }
                }
                assert!(log.held.len() <= APPEND_BYTES + read::CHUNK_BYTES);
                if log.is_ready() {
                    assert!(log.piece(None).len() <= APPEND_BYTES, "a node refuses it");
                    let answer = answer(&log, None);
                    assert!(log.acknowledged(answer));
                }
            }
            let counts = log.sent.counts;
            assert_eq!((counts.events, counts.quarantined), (2, 1));
            assert_eq!((counts.bytes, log.sent.quarantined.len()), (text.len() as u64, 1));
        }
    }

    #[test]
    fn half_a_line_is_no_record_of_a_log_that_grows() {
        let mut log = log(&Options::default());
        log.push(b"{\"ts\":1767600000.0,\"a\":1}\n{\"ts\":17676");
        log.end(false);
        let answer = answer(&log, None);
        assert!(log.acknowledged(answer) && log.is_half());
        assert_eq!(log.sent.counts.read, 1);
    }

    #[test]
    fn a_sender_tells_what_no_rule_is_about_in_whatever_pieces_it_reads() {
        let sshd = "<38>1 2026-12-14T09:00:00Z a sshd 7 - - Failed password for b from 192.0.2.9\n";
        let text = "{\"time\":1767600000,\"made\":\"up\"}\n".repeat(3) + sshd;
        for piece in [1, 50, 1_000] {
            let mut log = log(&Options::default());
            text.as_bytes().chunks(piece).for_each(|bytes| log.push(bytes));
            log.end(true);
            let unknown = log.kinds.unknown_to(&RuleSet::load(true, &[]).0);
            assert_eq!((unknown.len(), unknown[0].1), (1, 3), "{unknown:?}");
        }
    }
}
