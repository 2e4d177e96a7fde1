//! Sorts a file like [`super::Sorter`], for a caller that reads and decodes it.
//!
//! This sorter does no I/O, so a node can run it on a file that only its sender can read. Its
//! output depends on the batches alone, and not on the chunks in which their bytes arrived.

use super::reverse::{PartDecoder, Parts};
use domain::EventBatch;
use flow_control::reorder::{LogOrder, ReorderBuffer};
use parsers::{Checkpoint, DecoderOptions, weight};
use std::ops::Range;

/// The result of [`BatchSorter::step`].
pub enum SortStep {
    /// The next events in time order.
    Sorted(EventBatch),
    /// The caller must push the file's next batch, or finish.
    NeedsBatch,
    /// The caller must push these bytes of the file, as far as they exist.
    NeedsRange(Range<u64>),
    Done,
}

/// The means to read a file backwards, should it turn out to be newest first.
struct Reversal {
    options: DecoderOptions,
    parts: Parts,
    /// The position of the next batch.
    next_start: Checkpoint,
    current: Option<PartDecoder>,
}

/// Sorts the decoded batches of a file by time.
pub struct BatchSorter {
    order: ReorderBuffer,
    limit: usize,
    reversal: Option<Box<Reversal>>,
    /// Whether the batches only mark the parts, which are sorted when they are read again.
    is_reversing: bool,
    has_ended: bool,
}

impl BatchSorter {
    /// Creates a sorter with a buffer of `limit` bytes.
    pub fn new(limit: usize) -> Self {
        let order = ReorderBuffer::new(weight);
        Self { order, limit, reversal: None, is_reversing: false, has_ended: false }
    }

    /// Lets the sorter ask for any range of a file whose first batch is at `start`.
    pub fn allow_rereading(&mut self, options: DecoderOptions, start: Checkpoint) {
        let reversal =
            Reversal { options, parts: Parts::default(), next_start: start, current: None };
        self.reversal = Some(Box::new(reversal));
    }

    /// Returns the size of the events that count against the limit.
    pub const fn buffered_bytes(&self) -> usize {
        self.order.buffered_bytes()
    }

    /// Returns whether the file was found to be out of order. The first sorted batch settles that.
    pub fn is_reordering(&self) -> bool {
        self.is_reversing
            || self.order.log_order().is_some_and(|order| order != LogOrder::Chronological)
    }

    pub fn step(&mut self) -> SortStep {
        if self.has_ended {
            self.order.finish();
        }
        if let Some(batch) = self.order.pop() {
            return SortStep::Sorted(batch);
        }
        if !self.has_ended {
            return SortStep::NeedsBatch;
        }

        let Some(reversal) = &mut self.reversal else { return SortStep::Done };
        if reversal.current.is_none() {
            reversal.current = reversal.parts.pop(&reversal.options);
        }
        let range = reversal.current.as_ref().map(PartDecoder::next_range);
        range.map_or(SortStep::Done, SortStep::NeedsRange)
    }

    /// Adds the next batch of the file, after which its decoder was at `end`.
    pub fn push(&mut self, batch: EventBatch, end: &Checkpoint) {
        if let Some(reversal) = &mut self.reversal {
            let start = std::mem::replace(&mut reversal.next_start, end.clone());
            reversal.parts.add(start, &batch);
        }
        // Empty batches would never fill the lookahead.
        if self.is_reversing || batch.events.is_empty() {
            return;
        }

        self.order.push(batch, self.limit);
        match self.order.log_order() {
            Some(LogOrder::Reversed) if self.reversal.is_some() => {
                self.is_reversing = true;
                self.order = ReorderBuffer::new(weight);
            }
            Some(_) => self.reversal = None,
            None => {}
        }
    }

    /// Signals that the file has no more batches.
    pub fn finish(&mut self) {
        self.has_ended = true;
        match &mut self.reversal {
            Some(reversal) if self.is_reversing => reversal.parts.sort(),
            _ => self.reversal = None,
        }
    }

    /// Answers [`SortStep::NeedsRange`].
    pub fn push_range(&mut self, bytes: &[u8]) {
        if let Some(reversal) = &mut self.reversal
            && let Some(part) = reversal.current.take_if(|part| part.push(bytes))
        {
            self.order = part.order;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::{ReverseStep, Sorter};
    use super::*;
    use domain::SourceId;
    use parsers::Decoder;

    const EVENTS: u32 = 6_000;

    fn decoder(text: &str) -> Decoder {
        let mut decoder = Decoder::new(SourceId::default(), DecoderOptions::default());
        decoder.push(text.as_bytes());
        decoder
    }

    fn lines(batch: &EventBatch) -> Vec<u64> {
        batch.events.iter().map(|event| event.position.line).collect()
    }

    fn sort_batches(text: &str, limit: usize) -> Vec<Vec<u64>> {
        let mut decoder = decoder(text);
        let mut sorter = BatchSorter::new(limit);
        sorter.allow_rereading(DecoderOptions::default(), decoder.checkpoint().clone());
        let mut sorted = Vec::new();
        loop {
            match sorter.step() {
                SortStep::Sorted(batch) => sorted.push(lines(&batch)),
                SortStep::NeedsBatch => match decoder.flush_batch() {
                    Some(batch) => sorter.push(batch, decoder.checkpoint()),
                    None => sorter.finish(),
                },
                SortStep::NeedsRange(range) => {
                    let end = text.len().min(range.end as usize);
                    sorter.push_range(&text.as_bytes()[range.start as usize..end]);
                }
                SortStep::Done => return sorted,
            }
        }
    }

    async fn sort_file(text: &str, limit: usize) -> Vec<Vec<u64>> {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, text).unwrap();
        let options = DecoderOptions::default();
        let mut decoder = decoder(text);
        let mut sorter = Sorter::new(Some(file.path().into()));
        sorter.limit = limit;

        let mut sorted = Vec::new();
        let mut has_ended = false;
        loop {
            while let Some(batch) = sorter.next_batch(&mut decoder, has_ended) {
                sorted.push(lines(&batch));
            }
            if has_ended {
                return sorted;
            }
            let step = sorter.read_reversed(SourceId::default(), &options, &mut decoder).await;
            has_ended = !matches!(step.unwrap(), ReverseStep::More);
        }
    }

    #[tokio::test]
    async fn batches_are_those_of_the_file_sorter() {
        let orders: [fn(u32) -> u32; 3] = [|n| n, |n| n * 7_919 % EVENTS, |n| EVENTS - n];
        for second in orders {
            let line = |n| format!("{{\"ts\":{}.0,\"a\":{n:80}}}\n", 1_767_600_000 + second(n));
            let text: String = (0..EVENTS).map(line).collect();
            for limit in [1 << 20, 64 << 20] {
                let sorted = sort_batches(&text, limit);
                assert_eq!(sorted.concat().len(), EVENTS as usize);
                assert!(sorted == sort_file(&text, limit).await);
            }
        }
    }
}
