//! Keeps the text that the sorter has read from a packed file, so that the file need not be
//! unpacked again when it is sent. Unpacking an event log costs more than parsing it.

use std::collections::VecDeque;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The text kept for all open files together, as much as their sort buffers hold.
const MAX_RETAINED_BYTES: usize = flow_control::reorder::MAX_REORDER_BYTES;

/// The memory that the files of one shipper share, with one permit per byte.
#[derive(Clone)]
pub(super) struct TextBudget(Arc<Semaphore>);

impl Default for TextBudget {
    fn default() -> Self {
        Self(Arc::new(Semaphore::new(MAX_RETAINED_BYTES)))
    }
}

struct Chunk {
    bytes: Vec<u8>,
    _memory: OwnedSemaphorePermit,
}

/// Consecutive chunks of one file's text.
pub(super) struct RetainedText {
    budget: TextBudget,
    chunks: VecDeque<Chunk>,
}

impl RetainedText {
    pub const fn new(budget: TextBudget) -> Self {
        Self { budget, chunks: VecDeque::new() }
    }

    /// Appends a chunk. If it does not fit, all text is released, because unpacking cannot resume
    /// in the middle of a file.
    pub fn with(mut self, bytes: Vec<u8>) -> Option<Self> {
        let length = u32::try_from(bytes.len()).ok()?;
        let memory = Arc::clone(&self.budget.0).try_acquire_many_owned(length).ok()?;
        self.chunks.push_back(Chunk { bytes, _memory: memory });
        Some(self)
    }

    pub fn pop(&mut self) -> Option<Vec<u8>> {
        self.chunks.pop_front().map(|chunk| chunk.bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_over_the_shared_budget_is_released() {
        let budget = TextBudget(Arc::new(Semaphore::new(10)));
        let mut first = RetainedText::new(budget.clone()).with(vec![1; 6]).unwrap();
        let second = RetainedText::new(budget.clone()).with(vec![2; 3]).unwrap();

        assert!(second.with(vec![2; 2]).is_none());
        assert_eq!(first.pop(), Some(vec![1; 6]));
        assert_eq!(budget.0.available_permits(), 10);
    }
}
