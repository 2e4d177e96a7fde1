//! Has a finished file that is out of order analyzed as a [sorted
//! stream](datapath::protocol::sorted), so that a cluster sees its events in the same order as
//! `watchfire detect`.
//!
//! The cluster recognizes a resent batch by its number, so each run must yield the same batches.
//! A `SortPlan` fixes their parameters, but another release or parser may still change the order.
//! A digest detects that. The file is then analyzed as a new stream, so that nothing is skipped.

mod file_sort;
mod reader;

pub(super) use reader::{PlannedReader, UnpackedInput};

use crate::Error;
use crate::adapters::positions::{LogPosition, OrderDigest, SortPlan, SortProgress};
use datapath::protocol::message::{AnalyzedRange, DecoderStart};
use datapath::protocol::sorted::{SortedOutline, stream_name};
use datapath::sender::{self, LogBuffer};
use domain::EventBatch;
use file_sort::FileSort;
use parsers::DecoderOptions;
use std::cmp::Ordering;

/// The result of reading ahead in a file.
pub(super) enum FileOrder {
    Unsorted(Box<SortedPass>),
    /// The file is sent as it is. `detect` would hold `buffered_bytes` of it at this point.
    InOrder {
        buffered_bytes: usize,
        unpacked: Option<Box<UnpackedInput>>,
    },
}

impl FileOrder {
    /// Parses the start of a file to decide whether it needs a sorted pass. Adds the number of
    /// these events to `parsed`.
    pub async fn decide(
        mut reader: PlannedReader,
        position: &LogPosition,
        options: &DecoderOptions,
        parsed: &mut u64,
    ) -> Result<Self, Error> {
        let Some(stream) = stream_name(&position.source, &reader.plan.to_string()) else {
            return Ok(Self::in_order(reader, 0));
        };

        let at = (position.at.offset > 0).then(|| position.at.clone().into());
        let from = DecoderStart { at, clock: position.clock };
        let mut sort = FileSort::new(&reader, &from, options);
        let first = sort.next_batch(&mut reader, parsed).await?;
        let Some(first) = first.filter(|_| sort.sorter.is_reordering()) else {
            return Ok(Self::in_order(reader, sort.sorter.buffered_bytes()));
        };

        let is_resumed = position.earlier_sort() == Some(reader.plan);
        let mut pass = Box::new(SortedPass {
            buffer: LogBuffer::sorted(stream, options),
            progress: if is_resumed { position.sort_progress } else { SortProgress::default() },
            source: position.source.clone(),
            options: options.clone(),
            from,
            reader,
            sort,
            output: Output::default(),
        });
        pass.push(first)?;
        Ok(Self::Unsorted(pass))
    }

    fn in_order(mut reader: PlannedReader, buffered_bytes: usize) -> Self {
        Self::InOrder { buffered_bytes, unpacked: reader.take_unpacked() }
    }
}

/// The batches that the current stream has so far.
#[derive(Default)]
struct Output {
    order: OrderDigest,
    /// Whether the order differs from that of an earlier run.
    has_diverged: bool,
    events: u64,
}

/// The pass in which a file's events are analyzed in time order.
pub(super) struct SortedPass {
    pub buffer: LogBuffer,
    pub progress: SortProgress,
    source: String,
    options: DecoderOptions,
    from: DecoderStart,
    reader: PlannedReader,
    sort: FileSort,
    output: Output,
}

impl SortedPass {
    pub const fn plan(&self) -> SortPlan {
        self.reader.plan
    }

    pub const fn buffered_bytes(&self) -> usize {
        self.sort.sorter.buffered_bytes()
    }

    /// Returns the range of the log that has been read so far.
    pub fn range(&self) -> AnalyzedRange {
        let start = self.plan().start;
        AnalyzedRange {
            source: self.source.as_str().into(),
            start,
            end: self.sort.decoder.checkpoint().offset.max(start),
            events: self.output.events,
        }
    }

    /// Estimates the offset that the file has reached. This pass and the repetition count equally.
    pub fn estimated_offset(&self) -> u64 {
        let AnalyzedRange { start, end, .. } = self.range();
        start.midpoint(end)
    }

    pub fn take_unpacked(&mut self) -> Option<Box<UnpackedInput>> {
        self.reader.take_unpacked()
    }

    /// Returns whether the pass must advance before its buffer is sent.
    pub fn wants_more(&self) -> bool {
        self.output.has_diverged || self.buffer.wants_more()
    }

    /// Takes one step towards filling the buffer. Adds the events that this parses to `parsed`.
    pub async fn advance(&mut self, parsed: &mut u64) -> Result<(), Error> {
        if self.output.has_diverged {
            return self.start_new_stream().await;
        }
        match self.sort.next_batch(&mut self.reader, parsed).await? {
            Some(batch) => self.push(batch)?,
            None => self.end(),
        }
        Ok(())
    }

    async fn start_new_stream(&mut self) -> Result<(), Error> {
        self.reader.plan.restarts += 1;
        self.progress.order = OrderDigest::default();
        let stream = stream_name(&self.source, &self.plan().to_string());
        self.buffer = LogBuffer::sorted(stream.ok_or(Error::LongName)?, &self.options);

        self.reader.rewind().await?;
        self.sort = FileSort::new(&self.reader, &self.from, &self.options);
        self.output = Output::default();
        Ok(())
    }

    /// Buffers a batch, and compares the order with that of earlier runs.
    fn push(&mut self, batch: EventBatch) -> Result<(), Error> {
        let outline = SortedOutline::new(&batch);
        self.buffer.push_sorted(batch, outline).map_err(sender::Error::from)?;
        if self.reader.read_end.offset > self.progress.read.offset {
            self.progress.read = self.reader.read_end;
        }

        let output = &mut self.output;
        output.events += outline.events as u64;
        output.order.add(&outline);
        let known = &mut self.progress.order;
        match output.order.batches.cmp(&known.batches) {
            Ordering::Equal => output.has_diverged = output.order != *known,
            Ordering::Greater if !output.has_diverged => *known = output.order,
            Ordering::Less | Ordering::Greater => {}
        }
        Ok(())
    }

    fn end(&mut self) {
        self.output.has_diverged |= self.output.order != self.progress.order;
        self.buffer.end_after_complete_records();
    }
}

#[cfg(test)]
mod tests;
