//! Parses and sorts a file.

use super::reader::{Chunk, PlannedReader};
use crate::Error;
use datapath::limits::MAX_RECORD_BYTES;
use datapath::protocol::message::{DecoderStart, LogEnd};
use domain::EventBatch;
use parsers::{Decoder, DecoderOptions};
use pipeline::inputs::{BatchSorter, SortStep};

/// A decoder and a sorter that yield the same batches as those of `detect`.
pub struct FileSort {
    pub decoder: Decoder,
    pub sorter: BatchSorter,
    has_ended: bool,
}

impl FileSort {
    /// Starts with the first bytes of `reader`, which are at the position `from`.
    pub fn new(reader: &PlannedReader, from: &DecoderStart, options: &DecoderOptions) -> Self {
        let max_record_bytes = options.max_record_bytes.min(MAX_RECORD_BYTES);
        let options = DecoderOptions { max_record_bytes, ..options.clone() };
        let decoder = from.decoder(options.clone());

        let mut sorter = BatchSorter::new(reader.plan.limit);
        if reader.can_reread() {
            sorter.allow_rereading(options, decoder.checkpoint().clone());
        }
        Self { decoder, sorter, has_ended: false }
    }

    /// Returns the next batch in time order, or `None` at the end. Adds the number of events that
    /// this has parsed to `parsed`.
    pub async fn next_batch(
        &mut self,
        reader: &mut PlannedReader,
        parsed: &mut u64,
    ) -> Result<Option<EventBatch>, Error> {
        loop {
            match self.sorter.step() {
                SortStep::Sorted(batch) => return Ok(Some(batch)),
                SortStep::NeedsBatch => match self.decoder.next_batch(self.has_ended) {
                    Some(batch) => {
                        *parsed += batch.events.len() as u64;
                        self.sorter.push(batch, self.decoder.checkpoint());
                    }
                    None if self.has_ended => self.sorter.finish(),
                    None => self.push(&reader.next_chunk().await?),
                },
                SortStep::NeedsRange(range) => {
                    self.sorter.push_range(&reader.read_range(range).await?)
                }
                SortStep::Done => return Ok(None),
            }
        }
    }

    fn push(&mut self, chunk: &Chunk) {
        self.decoder.push(&chunk.bytes);
        self.has_ended = chunk.end.is_some();
        if chunk.end == Some(LogEnd::Whole) {
            self.decoder.finish();
        }
    }
}
