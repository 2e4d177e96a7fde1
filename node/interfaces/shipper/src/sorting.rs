//! Reads a finished file that is out of order with the sorter of `detect`, and buffers its events
//! as a [sorted stream](datapath::sorted).
//!
//! In a second pass, the file is sent in its own order, so that its records are counted and its
//! position is saved. Nothing is analyzed again.
//!
//! `watchfire send` does this so that a cluster sees the events in the same order as the standalone
//! command `watchfire detect`. A `SortPlan` holds everything that determines that order.

use super::Error;
use super::adapters::positions::{LogPosition, PinnedPath, SortPlan, is_growing};
use super::retained_text::{RetainedText, TextBudget};
use super::run_blocking;
use datapath::client::{self, IngestClient, LogBuffer, OrderProbe};
use datapath::limits::MAX_RECORD_BYTES;
use datapath::message::{AnalyzedRange, LogEnd};
use datapath::sorted::stream_name;
use domain::{EventBatch, SourceId};
use flow_control::reorder::OrderVerdict;
use host::file_range::length;
use host::{ByteSource, InputLocation, Packing};
use parsers::{Decoder, DecoderOptions};
use pipeline::inputs::{ReverseStep, Sorter};
use std::collections::VecDeque;
use std::path::Path;

/// The first pass over a file that is out of order.
pub(super) struct SortedPass {
    pub buffer: LogBuffer,
    reader: SortingReader,
    events: u64,
}

/// The result of reading ahead in a file.
pub(super) enum Probe {
    Unsorted(Box<SortedPass>),
    /// The file is sent as it is.
    InOrder(Option<Box<UnpackedInput>>),
}

/// A packed file, with all text that has been read from it.
pub(super) struct UnpackedInput {
    pub text: RetainedText,
    pub rest: ByteSource,
}

/// The result of one read.
struct Chunk {
    bytes: Vec<u8>,
    end: Option<LogEnd>,
}

/// A reader of a file's events in time order.
pub(super) struct SortingReader {
    plan: SortPlan,
    /// `None` while a blocking read owns it.
    input: Option<ByteSource>,
    /// The chunks that only a node has seen. Its memory for previews limits them.
    undecoded: VecDeque<Chunk>,
    has_ended: bool,
    /// `None` if the file will be read again.
    text: Option<RetainedText>,
    /// The bytes left of the planned length. A compressed file is read to its end.
    remaining: u64,
    options: DecoderOptions,
    decoder: Decoder,
    sorter: Sorter,
}

impl SortedPass {
    pub const fn plan(&self) -> SortPlan {
        self.reader.plan
    }

    fn push(&mut self, batch: EventBatch) -> Result<(), Error> {
        self.events += batch.events.len() as u64;
        Ok(self.buffer.push_sorted(batch).map_err(client::Error::from)?)
    }

    /// Reads until there is enough to send.
    pub async fn fill(&mut self) -> Result<(), Error> {
        while self.buffer.wants_more() {
            match self.reader.next_batch().await? {
                Some(batch) => self.push(batch)?,
                None => self.buffer.end_after_complete_records(),
            }
        }
        Ok(())
    }

    /// Returns the input for the second pass, unless that must read the file again.
    pub fn take_unpacked(&mut self) -> Option<Box<UnpackedInput>> {
        self.reader.take_unpacked()
    }

    pub const fn buffered_bytes(&self) -> usize {
        self.reader.sorter.buffered_bytes()
    }

    /// Returns the range of the log `source` that has been read so far.
    pub fn range(&self, source: &str) -> AnalyzedRange {
        let start = self.plan().start;
        let end = self.reader.decoder.checkpoint().offset;
        AnalyzedRange { source: source.into(), start, end, events: self.events }
    }
}

impl SortingReader {
    /// Opens a file at `position`, with a sort buffer of `limit` bytes. Returns `None` for a pipe.
    pub async fn open(
        file: &PinnedPath,
        position: &LogPosition,
        options: &DecoderOptions,
        limit: usize,
        budget: &TextBudget,
    ) -> Result<Option<Self>, Error> {
        let path = &file.path;
        let location = InputLocation::File(path.to_owned());
        let start = position.at.offset;
        let Some(length) = length(path)? else { return Ok(None) };
        let is_growing = is_growing(&location);
        let input = run_blocking(move || {
            let mut input = ByteSource::open(&location)?;
            input.skip(start)?;
            Ok(input)
        })
        .await?;

        // A compressed file is taken as complete, even if it seems to be growing.
        let is_whole = !is_growing || !matches!(input.packing(), Packing::Plain | Packing::Utf16);
        // An interrupted pass is repeated exactly, even if the file has grown since.
        let interrupted = position.sorting.filter(|plan| plan.start == start);
        let plan = interrupted.unwrap_or(SortPlan { start, length, limit, is_whole });

        Ok(Some(Self::new(path, input, position, plan, options, budget)))
    }

    /// Has a node check the order, which spares a file that is in order from being parsed here.
    pub async fn ask_node(
        &mut self,
        client: &mut IngestClient<'_>,
        log: &mut LogBuffer,
    ) -> Result<OrderVerdict, Error> {
        let mut probe = OrderProbe::new(log, self.plan.limit);
        while let Some(chunk) = self.read_chunk().await? {
            let chunk = self.undecoded.push_back_mut(chunk);
            if let Some(verdict) = probe.push(client, &chunk.bytes, chunk.end).await {
                return Ok(verdict);
            }
        }
        Ok(OrderVerdict::MayNeedSorting)
    }

    /// Decides whether the log `source` needs a sorted pass, by parsing its start unless `verdict`
    /// settles that. Also returns the bytes that `detect` would hold for the file at this point.
    pub async fn probe(
        mut self,
        file: &PinnedPath,
        source: &str,
        verdict: OrderVerdict,
    ) -> Result<(Probe, usize), Error> {
        let mut first = None;
        let buffered = match verdict {
            OrderVerdict::InOrder { buffered_bytes } => buffered_bytes,
            OrderVerdict::MayNeedSorting => {
                first = self.next_batch().await?.filter(|_| self.sorter.is_reordering());
                self.sorter.buffered_bytes()
            }
        };
        // Another file's records must not be sent under this one's source name.
        if !file.has_same_file() {
            return Err(Error::Rotated);
        }

        // There is no pass if the file is in order, or if the stream's name would be too long.
        let Some((first, stream)) = first.zip(stream_name(source, &self.plan.to_string())) else {
            return Ok((Probe::InOrder(self.take_unpacked()), buffered));
        };

        let buffer = LogBuffer::sorted(stream, &self.options);
        let mut pass = SortedPass { buffer, reader: self, events: 0 };
        pass.push(first)?;
        Ok((Probe::Unsorted(Box::new(pass)), buffered))
    }

    fn new(
        path: &Path,
        input: ByteSource,
        position: &LogPosition,
        plan: SortPlan,
        options: &DecoderOptions,
        budget: &TextBudget,
    ) -> Self {
        let max_record_bytes = options.max_record_bytes.min(MAX_RECORD_BYTES);
        let options = DecoderOptions { max_record_bytes, ..options.clone() };
        let decoder = match plan.start {
            0 => Decoder::new(SourceId::default(), options.clone()),
            _ => Decoder::resume(options.clone(), &position.at),
        };

        // Given the path, the sorter can read a newest-first log backwards. That works only if the
        // pass covers the file from its start.
        let mut sorter = Sorter::new((plan.start == 0).then(|| path.to_owned()));
        sorter.limit = plan.limit;
        let is_plain = input.packing() == Packing::Plain;
        let remaining = if is_plain { plan.length.saturating_sub(plan.start) } else { u64::MAX };
        Self {
            plan,
            input: Some(input),
            undecoded: VecDeque::new(),
            has_ended: false,
            text: (!is_plain).then(|| RetainedText::new(budget.clone())),
            remaining,
            options,
            decoder,
            sorter,
        }
    }

    fn take_unpacked(&mut self) -> Option<Box<UnpackedInput>> {
        Some(Box::new(UnpackedInput { text: self.text.take()?, rest: self.input.take()? }))
    }

    /// Returns the next batch in time order, or `None` at the end.
    async fn next_batch(&mut self) -> Result<Option<EventBatch>, Error> {
        loop {
            if let Some(batch) = self.sorter.next_batch(&mut self.decoder, self.has_ended) {
                return Ok(Some(batch));
            }
            if self.has_ended {
                return Ok(None);
            }

            let id = SourceId::default();
            // The sorter reads a newest-first log itself. `Forward` means that this is not one.
            match self.sorter.read_reversed(id, &self.options, &mut self.decoder).await? {
                ReverseStep::Forward => {}
                ReverseStep::More => continue,
                ReverseStep::Ended => {
                    self.has_ended = true;
                    continue;
                }
            }

            let chunk = match self.undecoded.pop_front() {
                Some(chunk) => Some(chunk),
                None => self.read_chunk().await?,
            };
            let Some(Chunk { bytes, end }) = chunk else { return Ok(None) };
            self.decoder.push(&bytes);
            self.has_ended = end.is_some();
            if end == Some(LogEnd::Whole) {
                self.decoder.finish();
            }
        }
    }

    /// Reads and retains the next bytes. Returns `None` if an earlier read was cancelled.
    async fn read_chunk(&mut self) -> Result<Option<Chunk>, Error> {
        let Some(mut input) = self.input.take() else { return Ok(None) };
        let (mut bytes, read, input) = run_blocking(move || {
            let mut bytes = Vec::new();
            let read = input.read_chunk(&mut bytes);
            Ok((bytes, read, input))
        })
        .await?;
        self.input = Some(input);
        bytes.truncate(usize::try_from(self.remaining).unwrap_or(usize::MAX));
        self.remaining -= bytes.len() as u64;

        if read.is_err() {
            self.text = None;
        } else if !bytes.is_empty() {
            self.text = self.text.take().and_then(|text| text.with(bytes.clone()));
        }

        // The second pass reports an incomplete line, or meets the error again.
        let end = if read.is_ok() && self.plan.is_whole { LogEnd::Whole } else { LogEnd::Growing };
        Ok(Some(Chunk { end: bytes.is_empty().then_some(end), bytes }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::adapters::positions::PositionStore;
    use flate2::write::GzEncoder;
    use std::io::Write as _;

    async fn probe(file: &PinnedPath, position: &LogPosition) -> Result<Probe, Error> {
        let options = DecoderOptions::default();
        let budget = TextBudget::default();
        let reader = SortingReader::open(file, position, &options, 1 << 20, &budget).await?;
        let (probe, _) = reader.unwrap().probe(file, "log", OrderVerdict::MayNeedSorting).await?;
        Ok(probe)
    }

    /// Returns the text that the second pass gets for a compressed log, without its last `cut`
    /// bytes, unless that pass has to read the file again.
    async fn second_pass(text: &str, cut: usize) -> Option<String> {
        let mut encoder = GzEncoder::new(Vec::new(), flate2::Compression::fast());
        encoder.write_all(text.as_bytes()).unwrap();
        let packed = encoder.finish().unwrap();
        let mut file = tempfile::NamedTempFile::new().unwrap();
        file.write_all(&packed[..packed.len() - cut]).unwrap();

        let path = file.path();
        let position = PositionStore::load(path.join("none")).for_file(path, path, None).unwrap();
        let pinned = PinnedPath::new(&InputLocation::File(path.into())).unwrap();
        let probed = probe(&pinned, &position).await;
        let mut input = match probed.unwrap() {
            Probe::InOrder(input) => input?,
            Probe::Unsorted(mut pass) => {
                while pass.reader.next_batch().await.unwrap().is_some() {}
                pass.take_unpacked()?
            }
        };

        let mut bytes: Vec<u8> = std::iter::from_fn(|| input.text.pop()).flatten().collect();
        while input.rest.read_chunk(&mut bytes).unwrap() > 0 {}
        String::from_utf8(bytes).ok()
    }

    fn log(second: fn(u32) -> u32) -> String {
        (0..12_000)
            .map(|n| format!("{{\"ts\":{}.0,\"a\":1}}\n", 1_767_600_000 + second(n)))
            .collect()
    }

    #[tokio::test]
    async fn packed_file_in_any_order_is_unpacked_once() {
        for text in [log(|n| n), log(|n| n * 7_919 % 12_000), log(|n| 12_000 - n)] {
            assert!(second_pass(&text, 0).await == Some(text));
        }
    }

    #[tokio::test]
    async fn rotated_file_is_not_taken_for_the_opened_one() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("auth.log");
        std::fs::write(&path, log(|n| n)).unwrap();
        let pinned = PinnedPath::new(&InputLocation::File(path.clone())).unwrap();
        let position = PositionStore::load(path.join("none")).for_file(&path, &path, None).unwrap();

        std::fs::rename(&path, dir.path().join("auth.log.1")).unwrap();
        std::fs::write(&path, log(|n| n + 12_000)).unwrap();
        let probed = probe(&pinned, &position).await;
        assert!(matches!(probed, Err(Error::Rotated)));
    }

    #[tokio::test]
    async fn truncated_file_is_read_again() {
        assert!(second_pass(&log(|n| n * 7_919 % 12_000), 100).await.is_none());
    }
}
