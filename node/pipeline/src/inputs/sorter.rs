//! Sorts an input's records by time, within a bounded buffer or by rereading the file from its end.

mod batches;
mod reverse;

pub use batches::{BatchSorter, SortStep};

use super::Error;
use domain::{EventBatch, SourceId};
use flow_control::reorder::{LogOrder, MAX_REORDER_BYTES, ReorderBuffer};
use parsers::{Decoder, DecoderOptions, weight};
use platform::task::spawn_blocking;
use reverse::ReverseReader;
use std::path::PathBuf;

/// An input is reported as unsorted if more than one record in this many is still late.
const LATE_RATIO: u64 = 20;

enum ReverseState {
    Disabled,
    /// Possible, if the file turns out to be in reverse order.
    Possible(PathBuf),
    Active(ReverseReader),
}

/// The result of a step of reverse reading.
pub enum ReverseStep {
    /// The input is not read in reverse, so the caller reads it as usual.
    Forward,
    /// Progress was made. The caller takes any batches and calls again.
    More,
    Ended,
}

/// Sorts the records of an input by time.
pub struct Sorter {
    order: ReorderBuffer,
    reverse: ReverseState,
    /// The buffer limit, in bytes.
    pub limit: usize,
}

impl Sorter {
    /// Creates a sorter for a finite input. `file` is the path at which it can be reread.
    pub fn new(file: Option<PathBuf>) -> Self {
        let reverse = file.map_or(ReverseState::Disabled, ReverseState::Possible);
        Self { order: ReorderBuffer::new(weight), reverse, limit: MAX_REORDER_BYTES }
    }

    pub const fn buffered_bytes(&self) -> usize {
        self.order.buffered_bytes()
    }

    /// Returns whether the input was found to be out of order. The first batch settles that.
    pub fn is_reordering(&self) -> bool {
        self.order.log_order().is_some_and(|order| order != LogOrder::Chronological)
    }

    fn is_reversed(&self) -> bool {
        self.order.log_order() == Some(LogOrder::Reversed)
    }

    /// Returns the next sorted batch from the decoder. `last` means that no more input follows.
    pub fn next_batch(&mut self, decoder: &mut Decoder, last: bool) -> Option<EventBatch> {
        // In reverse, the buffer holds a whole part of the file, which is drained before the next.
        let last = last || matches!(self.reverse, ReverseState::Active(_));
        loop {
            if let Some(batch) = self.order.pop() {
                return Some(batch);
            }
            // The caller continues with `read_reversed`.
            if !last && self.is_reversed() && matches!(self.reverse, ReverseState::Possible(_)) {
                return None;
            }
            match decoder.next_batch(last) {
                Some(batch) => self.order.push(batch, self.limit),
                // Finishing releases the records that the buffer held back, so pop again.
                None if last && self.order.finish() => {}
                None => return None,
            }
        }
    }

    /// Reads the next part of a file in reverse time order. The first call replaces `decoder` with
    /// one that has counted the whole file.
    pub async fn read_reversed(
        &mut self,
        id: SourceId,
        options: &DecoderOptions,
        decoder: &mut Decoder,
    ) -> Result<ReverseStep, Error> {
        // The state moves to a blocking thread, and stays `Disabled` unless an arm restores it.
        match std::mem::replace(&mut self.reverse, ReverseState::Disabled) {
            ReverseState::Possible(path) if self.is_reversed() => {
                let options = options.clone();
                let found = spawn_blocking(move || ReverseReader::scan(&path, id, &options)).await;
                // On failure, continue with the records already read.
                if let Ok(Some((parts, whole))) = found.map_err(|_| Error::Panicked)? {
                    self.order = ReorderBuffer::new(weight);
                    *decoder = whole;
                    self.reverse = ReverseState::Active(parts);
                }
                Ok(ReverseStep::More)
            }
            ReverseState::Active(mut parts) => {
                let read =
                    spawn_blocking(move || parts.next_part().map(|part| (part, parts))).await;
                let (Some(part), parts) = read.map_err(|_| Error::Panicked)?? else {
                    return Ok(ReverseStep::Ended);
                };
                self.order = part;
                self.reverse = ReverseState::Active(parts);
                Ok(ReverseStep::More)
            }
            reverse => {
                self.reverse = reverse;
                Ok(ReverseStep::Forward)
            }
        }
    }

    /// Returns a warning if too many events were late despite sorting.
    pub fn problem(&self, late: u64, events: u64) -> Option<String> {
        let (symptom, advice) = if self.is_reversed() {
            ("in reverse time order", "pass it as an uncompressed file, or reverse it with `tac`")
        } else {
            ("not sorted by time", "sort it by time and run again")
        };
        (late * LATE_RATIO > events).then(|| {
            format!(
                "{symptom}, so the analysis is incomplete: {late} of {events} records were over \
                 a minute out of order; {advice}"
            )
        })
    }
}

#[cfg(test)]
mod tests;
