//! Puts the events of one request into time order, if their senders have not.
//!
//! Only events that have already arrived are reordered, and only after those of earlier requests
//! were removed. Neither latency nor the ledger is affected.
//!
//! Network events keep their positions. Sensors write a connection when it ends, and the features
//! expect that order.

use crate::protocol::message::OwnerBatch;
use domain::event::RawRef;
use domain::limits::MAX_BATCH_EVENTS;
use domain::{Event, EventClass, Timestamp};

/// The span in seconds within which the events of different sources may stay unmerged. A shorter
/// one would give a batch for nearly each event of an unkeyed Kafka topic.
const MERGE_SECS: i64 = 10;

/// The position and time of an event among the batches of its source.
#[derive(Clone, Copy)]
struct Slot {
    batch: usize,
    row: usize,
    time: Timestamp,
}

fn is_movable(event: &Event) -> bool {
    use EventClass::{Anomaly, Dns, File, Flow, Http, Tls};
    !matches!(event.class(), Flow | Http | Dns | Tls | File | Anomaly)
}

/// Sorts one source's events. If `is_merged` is set, the batches also
/// become short enough to be interleaved with those of other sources.
pub fn sort(batches: &mut Vec<OwnerBatch>, is_merged: bool) {
    let mut slots = Vec::new();
    let mut movable = Vec::new();
    for (batch, OwnerBatch { events, .. }) in batches.iter().enumerate() {
        for (row, event) in events.iter().enumerate() {
            if is_movable(event) {
                movable.push(slots.len());
            }
            slots.push(Slot { batch, row, time: event.time });
        }
    }

    let mut sorted: Vec<Slot> = movable.iter().map(|&index| slots[index]).collect();
    let is_split = is_merged && movable.len() == slots.len();
    if sorted.is_sorted_by_key(|slot| slot.time) && !is_split {
        return;
    }
    sorted.sort_by_key(|slot| slot.time);
    for (index, slot) in movable.into_iter().zip(sorted) {
        slots[index] = slot;
    }

    let period = |slot: &Slot| is_split.then(|| slot.time.secs().div_euclid(MERGE_SECS));
    let periods = slots.chunk_by(|a, b| period(a) == period(b));
    let groups: Vec<&[Slot]> = periods.flat_map(|run| run.chunks(MAX_BATCH_EVENTS)).collect();

    *batches = regroup(std::mem::take(batches), &groups);
}

/// Moves the events into one batch per group. Each batch covers the whole range of the old ones.
fn regroup(mut old: Vec<OwnerBatch>, groups: &[&[Slot]]) -> Vec<OwnerBatch> {
    let start = old.first().map_or(0, |batch| batch.start);
    let end = old.last().map_or(0, |batch| batch.end);
    let mut events: Vec<Vec<Option<Event>>> =
        old.iter_mut().map(|batch| batch.events.drain(..).map(Some).collect()).collect();

    let mut batches = Vec::new();
    for group in groups {
        let mut batch = OwnerBatch { start, end, ..OwnerBatch::default() };
        for slot in *group {
            let Some(mut event) = events[slot.batch][slot.row].take() else { continue };
            let origin = &mut old[slot.batch];
            let raw_start = event.raw.start as usize;
            let raw = origin.bytes.get(raw_start..raw_start + event.raw.len as usize);
            let raw = raw.unwrap_or_default();

            event.raw = RawRef { start: batch.bytes.len() as u32, len: raw.len() as u32 };
            batch.bytes.extend_from_slice(raw);
            batch.global.extend(origin.global.remove_entry(&event.position.offset));
            batch.events.push(event);
        }
        batches.push(batch);
    }
    batches
}
