//! Reorders the records of a finite log by event time.
//!
//! Logs are written in many orders: connections as they end, requests as they complete, newest
//! first in console exports, or all flows of a capture after its alerts. A log that fits into the
//! lookahead is sorted completely, so it is scored the same in any of these orders. For a longer
//! log, the lookahead determines whether it is chronological. If so, it is passed through
//! unchanged. Otherwise records are buffered up to a memory limit and emitted earliest first.

use std::collections::{BTreeMap, VecDeque};
use threat::event::RawRef;
use threat::limits::{BATCH_EVENTS, BATCH_SPAN_SECS, LATE_SECONDS};
use threat::{Event, EventBatch, Timestamp};

/// The limit on [`ReorderBuffer::buffered_bytes`] across all logs of a node, about 60,000 records.
/// With allocator overhead, the process stays under 256 MB.
pub const ROOM_BYTES: usize = 64 << 20;

/// The lookahead may use the remaining capacity divided by this, so that many logs can each have
/// one.
const LOOK_PART: usize = 4;

/// A log counts as chronological if at most one record in this many is late. Buffering the whole
/// log is not worth it for so few.
const FEW: usize = 100;

/// A log counts as reversed if backward steps in time outnumber forward steps by this factor. In a
/// log ordered by connection end, both are equally frequent.
const MOSTLY: usize = 3;

/// The size of a record excluding its strings: the event, its boxes and its map entry.
const HEAD_BYTES: usize = size_of::<Event>() + 256;

/// The size at which a batch is closed even if it has few records.
const BATCH_BYTES: usize = 1 << 20;

/// The detected order of a log's records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Course {
    /// Chronological, by connection start or end.
    Onward,
    /// Newest first.
    Backwards,
    /// Unordered.
    Mixed,
}

struct Record {
    event: Event,
    raw: Box<[u8]>,
    bytes: usize,
}

/// The reorder buffer of one log.
pub struct Order {
    /// Returns the size in bytes of an event's strings and raw record.
    weigh: fn(&Event) -> usize,
    /// `None` during the lookahead.
    course: Option<Course>,
    /// Batches to emit once the order is known, each with its buffered size in bytes.
    ready: VecDeque<(usize, EventBatch)>,
    /// Buffered records by time. Ties are broken by original write order.
    records: BTreeMap<(Timestamp, i64), Box<Record>>,
    taken: i64,
    held: usize,
    /// The last batch pushed, without its events, which records the read position.
    last: EventBatch,
}

impl Order {
    /// Creates an empty buffer. `weigh` returns the size in bytes of an event's strings and raw
    /// record.
    pub fn new(weigh: fn(&Event) -> usize) -> Self {
        Self {
            weigh,
            course: None,
            ready: VecDeque::new(),
            records: BTreeMap::new(),
            taken: 0,
            held: 0,
            last: EventBatch::default(),
        }
    }

    pub const fn held(&self) -> usize {
        self.held
    }

    /// Returns the log's order, once detected.
    pub const fn course(&self) -> Option<Course> {
        self.course
    }

    /// Returns the next batch in time order, or `None` if more input is needed.
    pub fn pop(&mut self) -> Option<EventBatch> {
        self.course?;
        let (bytes, batch) = self.ready.pop_front()?;
        self.held -= bytes;
        Some(batch)
    }

    /// Signals the end of input. Returns `true` while there is another batch to pop.
    pub fn finish(&mut self) -> bool {
        if self.course.is_none() {
            self.decide(true);
        }
        if self.ready.is_empty() && !self.records.is_empty() {
            self.give();
        }
        !self.ready.is_empty()
    }

    /// Adds the next batch of the log. Buffers at most `capacity` bytes plus one batch.
    pub fn push(&mut self, batch: EventBatch, room: usize) {
        match self.course {
            Some(Course::Onward) => self.ready.push_back((0, batch)),
            Some(_) => {
                self.hold(batch);
                while self.held > room && !self.records.is_empty() {
                    self.give();
                }
            }
            None => {
                let bytes = batch.events.iter().map(|e| HEAD_BYTES + (self.weigh)(e)).sum();
                self.ready.push_back((bytes, batch));
                self.held += bytes;
                if self.held > room / LOOK_PART {
                    self.decide(false);
                }
            }
        }
    }

    /// Ends the lookahead and detects the order. `is_complete` means that the whole log has been
    /// read.
    fn decide(&mut self, whole: bool) {
        let course = course(self.ready.iter().flat_map(|(_, batch)| &batch.events), whole);
        self.course = Some(course);
        if course != Course::Onward {
            self.held = 0;
            for (_, batch) in std::mem::take(&mut self.ready) {
                self.hold(batch);
            }
        }
    }

    fn hold(&mut self, mut batch: EventBatch) {
        for event in std::mem::take(&mut batch.events) {
            let bytes = HEAD_BYTES + (self.weigh)(&event);
            self.held += bytes;
            self.taken += 1;
            let place =
                if self.course == Some(Course::Backwards) { -self.taken } else { self.taken };
            let raw = batch.raw(&event).into();
            self.records.insert((event.time, place), Box::new(Record { event, raw, bytes }));
        }
        batch.bytes.clear();
        self.last = batch;
    }

    /// Moves the earliest buffered records into a ready batch.
    fn give(&mut self) {
        let (mut batch, mut size) = (self.last.clone(), 0);
        while let Some(entry) = self.records.first_entry() {
            let first = batch.events.first().map_or(entry.key().0, |event: &Event| event.time);
            let far = entry.key().0.since(first) > BATCH_SPAN_SECS;
            if far || size > BATCH_BYTES || batch.events.len() >= BATCH_EVENTS {
                break;
            }
            let Record { mut event, raw, bytes } = *entry.remove();
            event.raw = RawRef { start: batch.bytes.len() as u32, len: raw.len() as u32 };
            batch.bytes.extend_from_slice(&raw);
            batch.events.push(event);
            size += bytes;
        }
        self.held -= size;
        self.ready.push_back((0, batch));
    }
}

/// Detects the order of `events`. In a complete log, any disorder counts.
fn course<'a>(events: impl Iterator<Item = &'a Event>, whole: bool) -> Course {
    let (mut seen, mut late, mut up, mut down) = (0, 0, 0, 0);
    let (mut newest, mut before) = (None, None);
    for event in events {
        seen += 1;
        late +=
            usize::from(newest.is_some_and(|n: Timestamp| n.since(event.over()) > LATE_SECONDS));
        up += usize::from(before.is_some_and(|b| event.time > b));
        down += usize::from(before.is_some_and(|b| event.time < b));
        newest = newest.max(Some(event.time));
        before = Some(event.time);
    }
    if down > MOSTLY * up {
        Course::Backwards
    } else if (whole && down > 0) || late * FEW > seen {
        Course::Mixed
    } else {
        Course::Onward
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use threat::entropy::Rng;
    use threat::event::{Flow, Origin};
    use threat::{Body, IntakeCounts};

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
    fn ordered(events: &[Event], room: usize) -> (Vec<i64>, usize) {
        let mut order = Order::new(|event| event.raw.len as usize);
        let (mut input, mut times, mut most) = (batches(events), Vec::new(), 0);
        loop {
            let Some(batch) = order.pop() else {
                match input.pop_front() {
                    Some(batch) => order.push(batch, room),
                    None if order.finish() => {}
                    None => break,
                }
                most = most.max(order.held());
                continue;
            };
            for event in &batch.events {
                times.push(event.time.micros());
                assert_eq!(batch.raw(event), event.time.micros().to_string().as_bytes());
            }
            assert!(batch.events.len() <= BATCH_EVENTS);
            assert!(batch.counts.read >= times.len() as u64, "it is read what is given out");
        }
        assert_eq!(order.held(), 0);
        (times, most)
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
        fn a_log_that_fits_comes_out_sorted_whatever_its_order(seed: u64, n in 0usize..200) {
            let mut rng = Rng::new(seed);
            let mut log = connections(&mut rng, n);
            let (sorted, _) = ordered(&log, ROOM_BYTES);
            prop_assert!(sorted.is_sorted() && sorted.len() == n);
            log.sort_by_key(Event::over);
            prop_assert_eq!(&ordered(&log, ROOM_BYTES).0, &sorted);
            log.sort_by_key(|event| std::cmp::Reverse(event.time));
            prop_assert_eq!(&ordered(&log, ROOM_BYTES).0, &sorted);
            rng.shuffle(&mut log);
            prop_assert_eq!(&ordered(&log, ROOM_BYTES).0, &sorted);
        }
    }

    #[test]
    fn a_log_that_goes_on_is_passed_on_after_the_look() {
        let mut log = connections(&mut Rng::new(3), 4_000);
        for by_end in [false, true] {
            if by_end {
                log.sort_by_key(Event::over);
            }
            let room = 400 * HEAD_BYTES;
            let (times, most) = ordered(&log, room);
            assert!(log.iter().map(|event| event.time.micros()).eq(times));
            assert!(most <= room / LOOK_PART + 8 * HEAD_BYTES * 2, "{most}");
        }
    }

    #[test]
    fn requests_that_are_answered_late_are_sorted_in_a_log_of_any_length() {
        let mut rng = Rng::new(5);
        let mut log: Vec<(f64, Event)> = (0..4_000)
            .map(|i| {
                let waits = if rng.chance(0.3) { rng.range(60.0, 300.0) } else { 0.0 };
                let at = f64::from(i) * 2.0;
                (at + waits, event(at, 0.0))
            })
            .collect();
        log.sort_by(|a, b| a.0.total_cmp(&b.0));
        let log: Vec<Event> = log.into_iter().map(|(_, event)| event).collect();
        let room = 1_000 * HEAD_BYTES;
        let (times, most) = ordered(&log, room);
        assert!(times.is_sorted() && times.len() == log.len());
        assert!(most <= room, "{most}");
    }

    #[test]
    fn of_equal_times_the_order_in_which_they_were_written_is_kept() {
        let line = |(time, port): (f64, u64)| {
            let mut event = event(time, 0.0);
            event.position.line = port;
            event
        };
        let written: Vec<Event> =
            [(1.0, 1), (1.0, 2), (1.0, 3), (2.0, 4), (2.0, 5)].map(line).into();
        let lines = |log: &[Event]| {
            let mut order = Order::new(|_| 0);
            batches(log).into_iter().for_each(|batch| order.push(batch, ROOM_BYTES));
            assert!(order.finish());
            order.pop().unwrap().events.iter().map(|event| event.position.line).collect::<Vec<_>>()
        };
        let backwards: Vec<Event> = written.iter().rev().cloned().collect();
        assert_eq!(
            (lines(&written), lines(&backwards)),
            (vec![1, 2, 3, 4, 5], vec![1, 2, 3, 4, 5])
        );
    }
}
