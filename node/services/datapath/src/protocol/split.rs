//! Splits a source's batches by destination, and into messages.
//!
//! A *portion* is the events of one batch that go to one node, and a *part* is a range of the
//! source that fits into one message.

use crate::limits::{MAX_MESSAGE_BYTES, MAX_MESSAGE_WEIGHT, MAX_PART_EVENTS, PART_BYTES};
use archive::PositionedBatch;
use domain::limits::MAX_BATCH_EVENTS;
use domain::{Event, EventBatch};
use features::identity::GlobalWindows;
use parsers::MAX_BATCH_WEIGHT;
use std::collections::BTreeMap;
use std::ops::Range;

/// The events of one batch that have the same owner.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct OwnerBatch {
    /// The source range of the batch.
    pub start: u64,
    pub end: u64,
    /// The events; `raw` points into `bytes`.
    pub events: Vec<Event>,
    pub bytes: Vec<u8>,
    /// The identity site's window values for the logons at these offsets.
    pub global: BTreeMap<u64, GlobalWindows>,
}

impl OwnerBatch {
    pub fn into_batch(self) -> EventBatch {
        let Self { events, bytes, end: end_offset, .. } = self;
        EventBatch { events, bytes, end_offset, ..EventBatch::default() }
    }
}

/// The events of a batch that go to one node, in batch order.
pub struct Portion<'a> {
    batch: &'a EventBatch,
    start: u64,
    end: u64,
    /// Indices into the batch.
    events: Vec<usize>,
    /// The total size of the raw records.
    bytes: usize,
}

impl<'a> Portion<'a> {
    /// Returns all events of a batch that begins at offset `start`, if it has any.
    pub fn whole(batch: &'a EventBatch, start: u64) -> Option<Self> {
        split_by(batch, start, |_| Some(0)).into_values().next()
    }

    /// Returns the start offset. The range may span adjacent batches with no events for this node.
    pub const fn start(&self) -> u64 {
        self.start
    }

    /// Returns the end offset, which may likewise lie beyond the batch.
    pub const fn end(&self) -> u64 {
        self.end
    }

    #[allow(clippy::len_without_is_empty, reason = "a portion is never empty")]
    pub const fn len(&self) -> usize {
        self.events.len()
    }

    pub const fn bytes(&self) -> usize {
        self.bytes
    }

    pub fn events(&self) -> impl Iterator<Item = &'a Event> {
        self.events.iter().map(|index| &self.batch.events[*index])
    }

    pub fn raw(&self, event: &Event) -> &'a [u8] {
        self.batch.raw(event)
    }

    /// Copies the events into a batch for local analysis.
    pub fn to_batch(&self) -> OwnerBatch {
        let mut events: Vec<Event> = self.events().cloned().collect();
        let mut bytes = Vec::with_capacity(self.bytes);
        for event in &mut events {
            let raw = self.batch.raw(event);
            // The batch size limit is far below `u32::MAX`.
            event.raw.start = bytes.len() as u32;
            bytes.extend_from_slice(raw);
        }
        OwnerBatch { start: self.start, end: self.end(), events, bytes, global: BTreeMap::new() }
    }
}

/// Splits a batch that begins at offset `start` by the destination of each event, if it has one.
pub fn split_by<'a>(
    batch: &'a EventBatch,
    start: u64,
    destination: impl Fn(&Event) -> Option<usize>,
) -> BTreeMap<usize, Portion<'a>> {
    let mut portions = BTreeMap::new();
    for (index, event) in batch.events.iter().enumerate() {
        let Some(to) = destination(event) else { continue };
        let empty =
            || Portion { batch, start, end: batch.end_offset, events: Vec::new(), bytes: 0 };
        let portion = portions.entry(to).or_insert_with(empty);
        portion.events.push(index);
        portion.bytes += batch.raw(event).len();
    }
    portions
}

/// The size of some batches, in each of the terms that limit a message.
#[derive(Default)]
pub struct PartSize {
    bytes: usize,
    events: usize,
    weight: usize,
}

impl PartSize {
    pub fn of(batch: &EventBatch) -> Self {
        Self {
            bytes: batch.bytes.len(),
            events: batch.events.len(),
            weight: batch.events.iter().map(parsers::weight).sum(),
        }
    }

    pub const fn has_room_for(&self, batch: &Self) -> bool {
        // The last batch may grow on a retry, which must not move it to another part. So require
        // room for a full batch, whatever this one's size. Its actual size matters only if it is
        // unusually large.
        self.bytes < PART_BYTES
            && self.events + MAX_BATCH_EVENTS <= MAX_PART_EVENTS
            && self.bytes + batch.bytes <= MAX_MESSAGE_BYTES
            && self.weight <= MAX_MESSAGE_WEIGHT - MAX_BATCH_WEIGHT
            && self.weight + batch.weight <= MAX_MESSAGE_WEIGHT
    }

    pub const fn add(&mut self, batch: &Self) {
        self.bytes += batch.bytes;
        self.events += batch.events;
        self.weight += batch.weight;
    }
}

/// Divides a request into offset ranges that each fit into a message, even to a single owner.
///
/// A retried request has the same ranges, except that the last may be longer. Different owners'
/// ledger entries for the same events therefore start at the same offsets and can be compared.
pub fn parts(batches: &[PositionedBatch]) -> Vec<Range<u64>> {
    let mut parts: Vec<Range<u64>> = Vec::new();
    let mut part_size = PartSize::default();

    for PositionedBatch { batch, start } in batches {
        let batch_size = PartSize::of(batch);
        match parts.last_mut() {
            Some(part) if part_size.has_room_for(&batch_size) => {
                part.end = batch.end_offset;
                part_size.add(&batch_size);
            }
            _ => {
                parts.push(*start..batch.end_offset);
                part_size = batch_size;
            }
        }
    }
    parts
}

/// Groups the portions of one source and owner into one message per part, in order. Each message
/// covers the whole range of its part.
pub fn group_by_part<'a>(
    portions: Vec<Portion<'a>>,
    parts: &[Range<u64>],
) -> Vec<Vec<Portion<'a>>> {
    let mut messages = Vec::new();
    let mut portions = portions.into_iter().peekable();

    for Range { start, end } in parts {
        let in_part = std::iter::from_fn(|| portions.next_if(|portion| portion.end <= *end));
        let mut message: Vec<Portion<'_>> = in_part.collect();
        if let Some(first) = message.first_mut() {
            first.start = *start;
        }
        if let Some(last) = message.last_mut() {
            last.end = *end;
            messages.push(message);
        }
    }
    messages
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::Timestamp;
    use domain::event::{Body, Endpoint, Host, Origin};
    use proptest::prelude::*;

    fn batch(hosts: &[u8]) -> EventBatch {
        let mut batch = EventBatch { end_offset: 1_000, ..EventBatch::default() };
        for (n, host) in hosts.iter().enumerate() {
            let origin = Origin::new("zeek", "conn");
            let mut event = Event::new(Timestamp::from_micros(n as i64), origin, Body::Generic);
            event.src = Some(Endpoint { host: Host::parse(&format!("10.0.0.{host}")), port: None });
            event.position.offset = n as u64;
            event.raw.start = batch.bytes.len() as u32;
            event.raw.len = 1;
            batch.bytes.push(*host);
            batch.events.push(event);
        }
        batch
    }

    proptest! {
        #[test]
        fn each_event_reaches_its_owner_once_in_order(hosts: Vec<u8>) {
            let whole = batch(&hosts);
            let portions = split_by(&whole, 5, |event| Some(event.entity_id().shard(3)));
            let mut seen = Vec::new();
            for (node, portion) in portions {
                prop_assert_eq!((portion.start(), portion.end()), (5, 1_000));
                let portion = portion.to_batch().into_batch();
                prop_assert!(portion.events.is_sorted_by_key(|e| e.position.offset));
                for event in &portion.events {
                    prop_assert_eq!(event.entity_id().shard(3), node);
                    seen.push((event.position.offset, portion.raw(event)[0]));
                }
            }
            seen.sort_unstable();
            let all: Vec<(u64, u8)> = (0..).zip(hosts).collect();
            prop_assert_eq!(seen, all);
        }

        #[test]
        fn owners_share_message_boundaries_within_limits(
            sizes in prop::collection::vec(2usize..400_000, 1..40),
            owned: u64,
        ) {
            let request: Vec<PositionedBatch> = (0..).zip(&sizes).map(|(n, size)| {
                let batch = EventBatch { end_offset: n + 1, ..batch(&[1, 2]) };
                PositionedBatch { batch: EventBatch { bytes: vec![0; *size], ..batch }, start: n }
            }).collect();
            let parts = parts(&request);
            let mut owners: BTreeMap<usize, Vec<Portion<'_>>> = BTreeMap::new();
            for PositionedBatch { batch, start } in &request {
                let owner = (owned >> start & 1) as usize;
                for (node, portion) in split_by(batch, *start, |_| Some(owner)) {
                    owners.entry(node).or_default().push(portion);
                }
            }
            for all in owners.into_values() {
                let count = all.len();
                let messages = group_by_part(all, &parts);
                prop_assert_eq!(messages.iter().map(Vec::len).sum::<usize>(), count);
                for message in messages {
                    let bytes: usize = message.iter().map(|p| p.batch.bytes.len()).sum();
                    prop_assert!(bytes <= MAX_MESSAGE_BYTES);
                    prop_assert!(message.is_sorted_by_key(|p| p.end));
                    let range = message[0].start..message[message.len() - 1].end;
                    prop_assert!(parts.contains(&range));
                }
            }
        }
    }

    #[test]
    fn growing_last_batch_keeps_boundaries() {
        let request = |last: usize| -> Vec<PositionedBatch> {
            let sizes = [[MAX_BATCH_EVENTS; 15].as_slice(), &[60, last]].concat();
            let batch = |(n, size): (u64, &usize)| PositionedBatch {
                batch: EventBatch { end_offset: n + 1, ..batch(&vec![1; *size]) },
                start: n,
            };
            (0..).zip(&sizes).map(batch).collect()
        };
        assert_eq!(parts(&request(10)), parts(&request(MAX_BATCH_EVENTS)));
    }
}
