//! Reorders the records of a finite log by event time.
//!
//! Logs are written in many orders: connections as they end, requests as they complete, newest
//! first in console exports, or all flows of a capture after its alerts. A log that fits into the
//! lookahead is sorted completely, so it is scored the same in any of these orders. For a longer
//! log, the lookahead determines whether it is chronological. If so, it is passed through
//! unchanged. Otherwise records are buffered up to a memory limit and emitted earliest first.
//!
//! The *lookahead* is the start of the log, which is held back until its order is known.

use domain::event::RawRef;
use domain::limits::{LATE_SECONDS, MAX_BATCH_EVENTS, MAX_BATCH_SPAN_SECS};
use domain::{Event, EventBatch, Timestamp, codec};
use std::collections::{BTreeMap, VecDeque};

/// The limit on [`ReorderBuffer::buffered_bytes`] across all logs of a node, about 60,000 records.
/// With allocator overhead, the process stays under 256 MB.
pub const MAX_REORDER_BYTES: usize = 64 << 20;

/// The lookahead gets the remaining capacity divided by this, so that many logs can have one.
const LOOKAHEAD_DIVISOR: usize = 4;

/// A log counts as chronological if at most one record in this many is late. Buffering the whole
/// log is not worth it for so few.
const LATE_RECORD_RATIO: usize = 100;

/// A log counts as reversed if backward steps in time outnumber forward steps by this factor. In a
/// log ordered by connection end, both are equally frequent.
const REVERSED_RATIO: usize = 3;

/// The size of a record excluding its strings: the event, its boxes and its map entry.
const RECORD_OVERHEAD_BYTES: usize = size_of::<Event>() + 256;

/// The size at which a batch is closed even if it has few records.
const MAX_BATCH_BYTES: usize = 1 << 20;

/// The bytes of the lookahead that are held as they are. Later events are packed, that is encoded,
/// which cuts their memory to a third and takes half as long as parsing them did.
const UNPACKED_BYTES: usize = 1 << 20;

/// The version byte of packed events, which never leave the process.
const PACKED_FORMAT: u8 = 0;

/// The detected order of a log's records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogOrder {
    /// Chronological, by connection start or end.
    Chronological,
    /// Newest first.
    Reversed,
    Unordered,
}

struct BufferedRecord {
    event: Event,
    raw: Box<[u8]>,
    bytes: usize,
}

/// A batch that waits to be emitted.
struct HeldBatch {
    batch: EventBatch,
    /// The batch's events in encoded form, if they were taken out of it.
    packed: Option<Box<[u8]>>,
    /// The size that counts as buffered.
    bytes: usize,
}

impl HeldBatch {
    fn new(batch: EventBatch, bytes: usize) -> Self {
        Self { batch, packed: None, bytes }
    }

    /// Encodes the events. Both buffers are copied, which drops their spare capacity.
    fn pack(&mut self) {
        if let Ok(packed) = codec::encode_varint(PACKED_FORMAT, &self.batch.events) {
            self.packed = Some(packed[..].into());
            self.batch.events = Vec::new();
            self.batch.bytes = self.batch.bytes.to_vec();
        }
    }

    #[expect(clippy::expect_used, reason = "parsers nest values less deeply than the codec allows")]
    fn into_batch(mut self) -> EventBatch {
        if let Some(packed) = self.packed {
            self.batch.events =
                codec::decode_varint(PACKED_FORMAT, &packed).expect("encoded by `pack`");
        }
        self.batch
    }
}

/// The reorder buffer of one log.
pub struct ReorderBuffer {
    /// Returns the size in bytes of an event's strings and raw record.
    weigh: fn(&Event) -> usize,
    /// `None` during the lookahead.
    log_order: Option<LogOrder>,
    evidence: OrderEvidence,
    /// Batches to emit once the order is known.
    ready: VecDeque<HeldBatch>,
    /// Buffered records by time. Ties are broken by original write order.
    records: BTreeMap<(Timestamp, i64), Box<BufferedRecord>>,
    /// The number of records that have entered `records`, which breaks the ties.
    pushed: i64,
    buffered_bytes: usize,
    /// The last batch pushed, without its events, which records the read position.
    last: EventBatch,
}

impl ReorderBuffer {
    /// `weigh` returns the size in bytes of an event's strings and raw record.
    pub fn new(weigh: fn(&Event) -> usize) -> Self {
        Self {
            weigh,
            log_order: None,
            evidence: OrderEvidence::default(),
            ready: VecDeque::new(),
            records: BTreeMap::new(),
            pushed: 0,
            buffered_bytes: 0,
            last: EventBatch::default(),
        }
    }

    pub const fn buffered_bytes(&self) -> usize {
        self.buffered_bytes
    }

    pub const fn log_order(&self) -> Option<LogOrder> {
        self.log_order
    }

    /// Returns the next batch in time order, or `None` if more input is needed.
    pub fn pop(&mut self) -> Option<EventBatch> {
        // Nothing is emitted during the lookahead.
        self.log_order?;
        let held = self.ready.pop_front()?;
        self.buffered_bytes -= held.bytes;
        Some(held.into_batch())
    }

    /// Signals the end of input. Returns `true` while there is another batch to pop.
    pub fn finish(&mut self) -> bool {
        if self.log_order.is_none() {
            self.end_lookahead(true);
        }

        if self.ready.is_empty() && !self.records.is_empty() {
            self.emit_earliest();
        }
        !self.ready.is_empty()
    }

    /// Adds the next batch of the log. Buffers at most `capacity` bytes plus one batch.
    pub fn push(&mut self, batch: EventBatch, capacity: usize) {
        match self.log_order {
            // The batch only passes through, so none of its bytes count as buffered.
            Some(LogOrder::Chronological) => self.ready.push_back(HeldBatch::new(batch, 0)),
            Some(_) => {
                self.buffer(batch);
                while self.buffered_bytes > capacity && !self.records.is_empty() {
                    self.emit_earliest();
                }
            }
            None => self.look_ahead(batch, capacity),
        }
    }

    /// Holds a batch while the order is unknown, and decides once the lookahead is full.
    fn look_ahead(&mut self, batch: EventBatch, capacity: usize) {
        let bytes = self.evidence.add_batch(&batch, self.weigh);
        let held = self.ready.push_back_mut(HeldBatch::new(batch, bytes));

        // Packing pays only for a log that looks chronological so far. The events of any other are
        // unpacked for sorting as soon as the lookahead ends.
        let is_ordered = self.evidence.order(false) == LogOrder::Chronological;
        if self.buffered_bytes > UNPACKED_BYTES && is_ordered {
            held.pack();
        }

        self.buffered_bytes += bytes;
        if self.buffered_bytes > capacity / LOOKAHEAD_DIVISOR {
            self.end_lookahead(false);
        }
    }

    /// Detects the order. `is_complete` means that the whole log has been read.
    fn end_lookahead(&mut self, is_complete: bool) {
        let order = self.evidence.order(is_complete);
        self.log_order = Some(order);

        if order != LogOrder::Chronological {
            // `buffer` counts the same records again.
            self.buffered_bytes = 0;
            for held in std::mem::take(&mut self.ready) {
                self.buffer(held.into_batch());
            }
        }
    }

    /// Sorts the records of a batch into the buffer.
    fn buffer(&mut self, mut batch: EventBatch) {
        for event in std::mem::take(&mut batch.events) {
            let bytes = RECORD_OVERHEAD_BYTES + (self.weigh)(&event);
            self.buffered_bytes += bytes;
            self.pushed += 1;

            // In a reversed log, the later of two records with equal times happened first.
            let tiebreak =
                if self.log_order == Some(LogOrder::Reversed) { -self.pushed } else { self.pushed };
            let raw = batch.raw(&event).into();
            self.records
                .insert((event.time, tiebreak), Box::new(BufferedRecord { event, raw, bytes }));
        }

        batch.bytes.clear();
        self.last = batch;
    }

    /// Makes a batch of the earliest buffered records.
    fn emit_earliest(&mut self) {
        let mut batch = self.last.clone();
        let mut size = 0;
        while let Some(entry) = self.records.first_entry() {
            let &(time, _) = entry.key();
            let start = batch.events.first().map_or(time, |event| event.time);
            let exceeds_span = time.since(start) > MAX_BATCH_SPAN_SECS;
            if exceeds_span || size > MAX_BATCH_BYTES || batch.events.len() >= MAX_BATCH_EVENTS {
                break;
            }

            let BufferedRecord { mut event, raw, bytes } = *entry.remove();
            event.raw = RawRef { start: batch.bytes.len() as u32, len: raw.len() as u32 };
            batch.bytes.extend_from_slice(&raw);
            batch.events.push(event);
            size += bytes;
        }

        self.buffered_bytes -= size;
        self.ready.push_back(HeldBatch::new(batch, 0));
    }
}

/// Counts of the steps in time between the records of the lookahead.
#[derive(Default)]
struct OrderEvidence {
    seen: usize,
    /// The records that ended more than `LATE_SECONDS` before an earlier record started.
    late: usize,
    forward: usize,
    backward: usize,
    newest: Option<Timestamp>,
    previous: Option<Timestamp>,
}

impl OrderEvidence {
    /// Adds the events of a batch, and returns their size in a buffer.
    fn add_batch(&mut self, batch: &EventBatch, weigh: fn(&Event) -> usize) -> usize {
        let mut bytes = 0;
        for event in &batch.events {
            bytes += RECORD_OVERHEAD_BYTES + weigh(event);
            self.add(event);
        }
        bytes
    }

    fn add(&mut self, event: &Event) {
        self.seen += 1;
        let is_late = |newest: Timestamp| newest.since(event.end_time()) > LATE_SECONDS;
        self.late += usize::from(self.newest.is_some_and(is_late));
        if let Some(previous) = self.previous {
            self.forward += usize::from(event.time > previous);
            self.backward += usize::from(event.time < previous);
        }

        self.newest = self.newest.max(Some(event.time));
        self.previous = Some(event.time);
    }

    /// Returns the order so far. In a complete log, any disorder counts.
    const fn order(&self, is_complete: bool) -> LogOrder {
        if self.backward > REVERSED_RATIO * self.forward {
            LogOrder::Reversed
        } else if (is_complete && self.backward > 0) || self.late * LATE_RECORD_RATIO > self.seen {
            LogOrder::Unordered
        } else {
            LogOrder::Chronological
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::Rng;
    use domain::event::{Flow, Origin};
    use domain::{Body, IntakeCounts};
    use proptest::prelude::*;

    fn event(time: f64, duration: f64) -> Event {
        let body = Body::Flow(Flow { duration: Some(duration), ..Flow::default() });
        let time = Timestamp::from_secs_f64(time).unwrap();
        Event::new(time, Origin::new("zeek", "conn"), body)
    }

    /// Splits `events` into small batches whose raw records contain their timestamps.
    fn batches(events: &[Event]) -> VecDeque<EventBatch> {
        let mut read = 0;
        let batch = |events: &[Event]| {
            let mut batch = EventBatch::default();
            for event in events {
                let raw = event.time.micros().to_string();
                let start = batch.bytes.len() as u32;
                batch.bytes.extend_from_slice(raw.as_bytes());
                let raw = RawRef { start, len: raw.len() as u32 };
                batch.events.push(Event { raw, ..event.clone() });
            }
            read += events.len() as u64;
            batch.counts = IntakeCounts { read, events: read, ..IntakeCounts::default() };
            batch
        };
        events.chunks(7).map(batch).collect()
    }

    /// Returns the output timestamps and the peak buffered size.
    fn ordered(events: &[Event], capacity: usize) -> (Vec<i64>, usize) {
        let mut buffer = ReorderBuffer::new(|event| event.raw.len as usize);
        let (mut input, mut times, mut peak) = (batches(events), Vec::new(), 0);
        loop {
            let Some(batch) = buffer.pop() else {
                match input.pop_front() {
                    Some(batch) => buffer.push(batch, capacity),
                    None if buffer.finish() => {}
                    None => break,
                }
                peak = peak.max(buffer.buffered_bytes());
                continue;
            };
            for event in &batch.events {
                times.push(event.time.micros());
                assert_eq!(batch.raw(event), event.time.micros().to_string().as_bytes());
            }
            assert!(batch.events.len() <= MAX_BATCH_EVENTS);
            assert!(
                batch.counts.read >= times.len() as u64,
                "emitted records must match the input"
            );
        }
        assert_eq!(buffer.buffered_bytes(), 0);
        (times, peak)
    }

    #[test]
    fn packed_lookahead_returns_the_same_events() {
        let input = batches(&(0..5_000).map(|at| event(at.into(), 0.5)).collect::<Vec<_>>());
        let mut buffer = ReorderBuffer::new(|_| 0);
        input.iter().for_each(|batch| buffer.push(batch.clone(), MAX_REORDER_BYTES));
        assert!(buffer.ready.back().unwrap().batch.events.is_empty() && buffer.finish());
        for batch in input {
            assert_eq!(buffer.pop().unwrap().events, batch.events);
        }
    }

    /// Generates connections of up to two hours, ordered by start time.
    fn connections(rng: &mut Rng, n: usize) -> Vec<Event> {
        let mut at = 1_700_000_000.0;
        let mut next = || {
            at += rng.range(0.01, 20.0);
            event(at, if rng.chance(0.1) { rng.range(60.0, 7_200.0) } else { rng.range(0.0, 2.0) })
        };
        (0..n).map(|_| next()).collect()
    }

    proptest! {
        #[test]
        fn small_log_is_sorted_from_any_order(seed: u64, n in 0usize..200) {
            let mut rng = Rng::new(seed);
            let mut log = connections(&mut rng, n);
            let (sorted, _) = ordered(&log, MAX_REORDER_BYTES);
            prop_assert!(sorted.is_sorted() && sorted.len() == n);
            log.sort_by_key(Event::end_time);
            prop_assert_eq!(&ordered(&log, MAX_REORDER_BYTES).0, &sorted);
            log.sort_by_key(|event| std::cmp::Reverse(event.time));
            prop_assert_eq!(&ordered(&log, MAX_REORDER_BYTES).0, &sorted);
            rng.shuffle(&mut log);
            prop_assert_eq!(&ordered(&log, MAX_REORDER_BYTES).0, &sorted);
        }
    }

    #[test]
    fn chronological_log_passes_through_after_lookahead() {
        let mut log = connections(&mut Rng::new(3), 4_000);
        for by_end in [false, true] {
            if by_end {
                log.sort_by_key(Event::end_time);
            }
            let capacity = 400 * RECORD_OVERHEAD_BYTES;
            let (times, peak) = ordered(&log, capacity);
            assert!(log.iter().map(|event| event.time.micros()).eq(times));
            assert!(peak <= capacity / LOOKAHEAD_DIVISOR + 8 * RECORD_OVERHEAD_BYTES * 2, "{peak}");
        }
    }

    #[test]
    fn late_records_are_sorted_in_long_log() {
        let mut rng = Rng::new(5);
        let mut log: Vec<(f64, Event)> = (0..4_000)
            .map(|i| {
                let delay = if rng.chance(0.3) { rng.range(60.0, 300.0) } else { 0.0 };
                let at = f64::from(i) * 2.0;
                (at + delay, event(at, 0.0))
            })
            .collect();
        log.sort_by(|a, b| a.0.total_cmp(&b.0));
        let log: Vec<Event> = log.into_iter().map(|(_, event)| event).collect();
        let capacity = 1_000 * RECORD_OVERHEAD_BYTES;
        let (times, peak) = ordered(&log, capacity);
        assert!(times.is_sorted() && times.len() == log.len());
        assert!(peak <= capacity, "{peak}");
    }

    #[test]
    fn equal_timestamps_retain_write_order() {
        let line = |(time, port): (f64, u64)| {
            let mut event = event(time, 0.0);
            event.position.line = port;
            event
        };
        let written: Vec<Event> =
            [(1.0, 1), (1.0, 2), (1.0, 3), (2.0, 4), (2.0, 5)].map(line).into();
        let lines = |log: &[Event]| {
            let mut buffer = ReorderBuffer::new(|_| 0);
            batches(log).into_iter().for_each(|batch| buffer.push(batch, MAX_REORDER_BYTES));
            assert!(buffer.finish());
            buffer.pop().unwrap().events.iter().map(|event| event.position.line).collect::<Vec<_>>()
        };
        let backwards: Vec<Event> = written.iter().rev().cloned().collect();
        assert_eq!(
            (lines(&written), lines(&backwards)),
            (vec![1, 2, 3, 4, 5], vec![1, 2, 3, 4, 5])
        );
    }
}
