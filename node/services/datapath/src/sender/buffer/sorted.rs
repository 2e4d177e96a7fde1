//! The buffer of a [sorted stream](crate::protocol::sorted), which holds encoded events.

use super::{BatchEnd, LogBuffer, SendProgress};
use crate::protocol::message;
use crate::protocol::sorted::{SortedOutline, encode};
use domain::EventBatch;
use parsers::DecoderOptions;
use pipeline::recognition::UntypedCounts;

impl LogBuffer {
    pub fn sorted(stream: String, options: &DecoderOptions) -> Self {
        Self { sorted_batches: Some(0), ..Self::new(stream, options, SendProgress::default()) }
    }

    pub const fn is_sorted(&self) -> bool {
        self.sorted_batches.is_some()
    }

    /// Appends the next batch of a sorted stream.
    pub fn push_sorted(
        &mut self,
        batch: EventBatch,
        outline: SortedOutline,
    ) -> Result<(), message::Error> {
        let Some(batches) = &mut self.sorted_batches else { return Ok(()) };
        encode(batch, *batches, &mut self.buffer)?;
        *batches += 1;

        self.ends.push_back(BatchEnd {
            offset: self.sent.offset() + self.buffer.len() as u64,
            events: outline.events,
            weight: outline.weight,
            start_time: outline.start_time,
            latest: outline.latest,
            settings: None,
            clock: None,
            kinds: UntypedCounts::default(),
        });
        Ok(())
    }
}
