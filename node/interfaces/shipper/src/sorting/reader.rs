//! Reads the bytes that the plan of a sorted pass covers.

use crate::adapters::positions::{LogPosition, PinnedPath, ReadEnd, SortPlan, is_growing};
use crate::retained_text::{RetainedText, TextBudget};
use crate::{Error, run_blocking};
use datapath::limits::CHUNK_BYTES;
use datapath::protocol::message::LogEnd;
use host::file_range::{length, read_range};
use host::{ByteSource, Fingerprint, InputLocation, Packing};
use std::ops::Range;

/// A packed file, with all text that has been read from it.
pub struct UnpackedInput {
    pub text: RetainedText,
    pub rest: ByteSource,
}

/// The next [`CHUNK_BYTES`] of a file, or fewer and its end.
pub struct Chunk {
    pub bytes: Vec<u8>,
    pub end: Option<LogEnd>,
}

/// A reader that yields the same bytes for the same plan, even if the file grows.
pub struct PlannedReader {
    pub plan: SortPlan,
    pub read_end: ReadEnd,
    file: PinnedPath,
    budget: TextBudget,
    is_plain: bool,
    /// `None` while a blocking read owns it, and after that was cancelled.
    input: Option<ByteSource>,
    /// The bytes that were read beyond the last chunk.
    surplus: Vec<u8>,
    /// `None` if the file will be read again.
    text: Option<RetainedText>,
    /// The bytes left of the planned length. `None` if the file is read to its end.
    remaining: Option<u64>,
}

impl PlannedReader {
    /// Opens a file at `position`, for a sort buffer of `limit` bytes. Returns `None` for a pipe.
    pub async fn open(
        file: &PinnedPath,
        position: &LogPosition,
        limit: usize,
        budget: &TextBudget,
    ) -> Result<Option<Self>, Error> {
        let start = position.at.offset;
        let Some(length) = length(&file.path)? else { return Ok(None) };
        let is_growing = is_growing(&InputLocation::File(file.path.clone()));
        let input = open_at(file, start).await?;

        // A compressed file is taken as complete, even if it seems to be growing.
        let is_whole = !is_growing || !matches!(input.packing(), Packing::Plain | Packing::Utf16);
        let was_plain = Some(input.packing() == Packing::Plain);
        let mut plan = SortPlan { start, length, limit, is_whole, was_plain, restarts: 0 };
        if let Some(earlier) = position.earlier_sort() {
            if was_plain == Some(true)
                && earlier.was_plain != Some(false)
                && length < earlier.length
            {
                // The file has shrunk.
                plan.restarts = earlier.restarts + 1;
            } else {
                // The pass is repeated exactly, even if the file has grown since.
                plan = earlier;
            }
        }
        Ok(Some(Self::new(file, input, plan, budget)))
    }

    fn new(file: &PinnedPath, input: ByteSource, plan: SortPlan, budget: &TextBudget) -> Self {
        let is_plain = input.packing() == Packing::Plain;
        Self {
            plan,
            read_end: ReadEnd { offset: plan.start, ..ReadEnd::default() },
            file: file.clone(),
            budget: budget.clone(),
            is_plain,
            input: Some(input),
            surplus: Vec::new(),
            text: (!is_plain).then(|| RetainedText::new(budget.clone())),
            remaining: plan
                .was_plain
                .unwrap_or(is_plain)
                .then(|| plan.length.saturating_sub(plan.start)),
        }
    }

    /// Returns to the start of the plan.
    pub async fn rewind(&mut self) -> Result<(), Error> {
        let input = open_at(&self.file, self.plan.start).await?;
        *self = Self::new(&self.file, input, self.plan, &self.budget);
        Ok(())
    }

    /// Returns whether the file has been compressed or decompressed since the plan was made.
    pub fn has_new_packing(&self) -> bool {
        self.plan.was_plain.is_some_and(|was_plain| was_plain != self.is_plain)
    }

    /// Returns whether a sorter may read the file backwards.
    pub fn can_reread(&self) -> bool {
        self.is_plain && !self.has_new_packing() && self.plan.start == 0
    }

    /// Returns the input from the start of the plan, unless the file must be read again for that.
    pub fn take_unpacked(&mut self) -> Option<Box<UnpackedInput>> {
        Some(Box::new(UnpackedInput { text: self.text.take()?, rest: self.input.take()? }))
    }

    pub async fn next_chunk(&mut self) -> Result<Chunk, Error> {
        while self.surplus.len() < CHUNK_BYTES {
            if let Some(end) = self.read().await? {
                return Ok(Chunk { bytes: std::mem::take(&mut self.surplus), end: Some(end) });
            }
        }
        let surplus = self.surplus.split_off(CHUNK_BYTES);
        Ok(Chunk { bytes: std::mem::replace(&mut self.surplus, surplus), end: None })
    }

    /// Reads and retains more bytes, or returns the file's end.
    async fn read(&mut self) -> Result<Option<LogEnd>, Error> {
        let mut input = self.input.take().ok_or(Error::Interrupted)?;
        let (mut bytes, read, input) = run_blocking(move || {
            let mut bytes = Vec::new();
            let read = input.read_chunk(&mut bytes);
            Ok((bytes, read, input))
        })
        .await?;
        self.input = Some(input);

        if let Some(remaining) = &mut self.remaining {
            // An early end would yield other batches than a later run on the rotated copy.
            if read? == 0 && *remaining > 0 {
                return Err(Error::Rotated);
            }
            if bytes.len() as u64 > *remaining {
                bytes.truncate(*remaining as usize);
                self.text = None;
            }
            *remaining -= bytes.len() as u64;
        } else if read.is_err() {
            // After the pass, the feed meets the error again and reports it.
            self.text = None;
            return Ok(Some(LogEnd::Growing));
        }
        if bytes.is_empty() {
            return Ok(Some(if self.plan.is_whole { LogEnd::Whole } else { LogEnd::Growing }));
        }

        self.read_end.offset += bytes.len() as u64;
        self.read_end.tail = Fingerprint::from_tail(&bytes);
        self.surplus.extend_from_slice(&bytes);
        self.text = self.text.take().and_then(|text| text.with(bytes));
        Ok(None)
    }

    /// Reads a range of the file again, as far as the plan covers it.
    pub async fn read_range(&mut self, range: Range<u64>) -> Result<Vec<u8>, Error> {
        let file = self.file.clone();
        let wanted = range.end.min(self.plan.length).saturating_sub(range.start);
        run_blocking(move || {
            let bytes = read_range(&file.path, range.start, wanted);
            if !file.has_same_file() {
                return Err(Error::Rotated);
            }
            Some(bytes?).filter(|bytes| bytes.len() as u64 == wanted).ok_or(Error::Rotated)
        })
        .await
    }
}

async fn open_at(file: &PinnedPath, offset: u64) -> Result<ByteSource, Error> {
    let file = file.clone();
    run_blocking(move || {
        let mut input = ByteSource::open(&InputLocation::File(file.path.clone()))?;
        // Another file's records must not be sent under this one's source name.
        if !file.has_same_file() {
            return Err(Error::Rotated);
        }
        input.skip(offset)?;
        Ok(input)
    })
    .await
}
