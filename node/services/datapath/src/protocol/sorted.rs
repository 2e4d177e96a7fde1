//! The streams in which a sender ships the events of an unsorted log in time order.
//!
//! The ledger recognizes a retry by ascending offsets, which sorting destroys. The sorted events
//! therefore form a source of their own, whose offsets have the batch number in their high bits.
//! Afterwards the sender marks the log's own range as analyzed.
//!
//! Records are counted and archived in the log's own order. The sender sends the log again for
//! this, and nothing is analyzed.

use crate::limits::MAX_SOURCE_NAME_BYTES;
use crate::protocol::message::{self, OwnerBatch};
use crate::protocol::split::Portion;
use archive::PositionedBatch;
use domain::{Event, EventBatch, Timestamp};

/// A control character, which separates the log's name from the stream's suffix.
const SEPARATOR: &str = "\u{1f}sorted:";

/// The bits that retain an event's offset in its log, enough for a terabyte.
const OFFSET_BITS: u32 = 40;
const OFFSET_MASK: u64 = (1 << OFFSET_BITS) - 1;

/// The facts that a sender needs about a sorted batch, once its events are encoded.
#[derive(Clone, Copy, Debug)]
pub struct SortedOutline {
    pub events: usize,
    pub weight: usize,
    pub start_time: Option<Timestamp>,
    pub latest: Option<Timestamp>,
    /// A hash of the records' offsets in the file.
    pub digest: [u8; blake3::OUT_LEN],
}

impl SortedOutline {
    pub fn new(batch: &EventBatch) -> Self {
        let offsets: Vec<_> =
            batch.events.iter().map(|event| event.position.offset.to_le_bytes()).collect();
        Self {
            events: batch.events.len(),
            weight: batch.events.iter().map(parsers::weight).sum(),
            start_time: batch.merge_time(),
            latest: batch.latest(),
            digest: blake3::hash(offsets.as_flattened()).into(),
        }
    }
}

/// Returns the name of a stream, unless it would be too long. `plan` identifies how the log is
/// sorted. Equal plans must yield the same batches, because a stream that is sent again is
/// recognized by its name.
pub fn stream_name(log: &str, plan: &str) -> Option<String> {
    Some(format!("{log}{SEPARATOR}{plan}")).filter(|name| name.len() <= MAX_SOURCE_NAME_BYTES)
}

/// Returns the name of the log that a source belongs to.
pub(crate) fn log_name(source: &str) -> &str {
    source.rsplit_once(SEPARATOR).map_or(source, |(log, _)| log)
}

pub(crate) fn is_sorted_stream(source: &str) -> bool {
    log_name(source) != source
}

/// Returns the number of offsets per position in the ranges that findings store for a source.
///
/// A stream's offsets are too large to store, so its unit is half a batch. A whole batch would not
/// do: a range that completes another owner's work is marked by starting one position late, which
/// must not be the start of the next batch.
pub(crate) fn count_unit(source: &str) -> u64 {
    if is_sorted_stream(source) { 1 << (OFFSET_BITS - 1) } else { 1 }
}

/// Gives a batch the offsets of the one with this number in a stream.
fn position(mut batch: EventBatch, number: u64) -> PositionedBatch {
    let start = number << OFFSET_BITS;
    batch.end_offset = start + OFFSET_MASK + 1;
    for event in &mut batch.events {
        event.position.offset = start | (event.position.offset & OFFSET_MASK);
    }
    PositionedBatch { batch, start }
}

/// Appends the encoding of a stream's batch with this number to `out`.
pub(crate) fn encode(
    batch: EventBatch,
    number: u64,
    out: &mut Vec<u8>,
) -> Result<(), message::Error> {
    let PositionedBatch { batch, start } = position(batch, number);
    Ok(message::events::write(Portion::whole(&batch, start).as_slice(), out)?)
}

/// Gives events of a stream their offsets in the log again.
pub(crate) fn restore_event_offsets(events: &mut [Event]) {
    for event in events {
        event.position.offset &= OFFSET_MASK;
    }
}

/// Like [`restore_event_offsets`], also for the values that a batch has by offset.
pub(crate) fn restore_offsets(batch: &mut OwnerBatch) {
    restore_event_offsets(&mut batch.events);
    let global = std::mem::take(&mut batch.global).into_iter();
    batch.global = global.map(|(offset, values)| (offset & OFFSET_MASK, values)).collect();
}
