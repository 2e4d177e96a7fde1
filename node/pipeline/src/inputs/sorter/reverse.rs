//! Reads a file whose records are newest first, as consoles export them, from its end.
//!
//! The file is decoded twice: once to find part boundaries, since a decoder can only resume at the
//! end of a batch, and then part by part. Only one part is in memory, whatever the file's size.

use crate::inputs::Error;
use domain::{EventBatch, SourceId, Timestamp};
use flow_control::reorder::ReorderBuffer;
use host::file_range::{length, read_range};
use host::{ByteSource, InputLocation, Packing};
use parsers::{Checkpoint, Decoder, DecoderOptions, weight};
use std::cmp::Reverse;
use std::ops::Range;
use std::path::{Path, PathBuf};

/// The size of a part. Decoded, it takes a few times as much memory per open file.
const PART_BYTES: u64 = 256 << 10;

struct Part {
    /// The earliest event time in the part.
    start_time: Option<Timestamp>,
    start: Checkpoint,
    /// The byte offset after the part's last batch.
    end: u64,
}

/// The unread parts of a file.
#[derive(Default)]
pub struct Parts {
    parts: Vec<Part>,
}

impl Parts {
    /// Adds the batch at `start` to the last part, or to a new one if that is full.
    pub fn add(&mut self, start: Checkpoint, batch: &EventBatch) {
        let start_time = batch.merge_time();
        let end = batch.end_offset;
        match self.parts.last_mut() {
            Some(part) if end - part.start.offset <= PART_BYTES => {
                part.start_time = part.start_time.into_iter().chain(start_time).min();
                part.end = end;
            }
            _ => self.parts.push(Part { start_time, start, end }),
        }
    }

    /// Puts the earliest part last. Among ties, the last part in the file is the earliest.
    pub fn sort(&mut self) {
        self.parts.sort_by_key(|part| Reverse(part.start_time));
    }

    pub fn pop(&mut self, options: &DecoderOptions) -> Option<PartDecoder> {
        let Part { start, end, .. } = self.parts.pop()?;
        let decoder = Decoder::resume(options.clone(), &start);
        Some(PartDecoder { decoder, order: ReorderBuffer::new(weight), offset: start.offset, end })
    }
}

/// Decodes and sorts one part.
pub struct PartDecoder {
    decoder: Decoder,
    pub order: ReorderBuffer,
    /// The offset after the last byte pushed.
    offset: u64,
    end: u64,
}

impl PartDecoder {
    /// Returns the bytes to read next. They may lie past the part's end, because a decoder looks
    /// ahead to end a batch and to find the order of a table's dates.
    pub const fn next_range(&self) -> Range<u64> {
        self.offset..self.offset + PART_BYTES
    }

    /// Adds the next bytes, or none at the file's end. Returns whether the part is complete.
    pub fn push(&mut self, bytes: &[u8]) -> bool {
        let has_ended = bytes.is_empty();
        self.offset += bytes.len() as u64;
        self.decoder.push(bytes);
        if has_ended {
            self.decoder.finish();
        }

        while let Some(mut batch) = self.decoder.next_batch(has_ended) {
            let is_last = batch.end_offset >= self.end;
            // The batches need not end where those of the scan did.
            batch.events.retain(|event| event.position.offset < self.end);
            // Without a buffer limit, the whole part is sorted at once.
            self.order.push(batch, usize::MAX);
            if is_last {
                return true;
            }
        }
        has_ended
    }
}

/// Reads the parts of a file, earliest first.
pub struct ReverseReader {
    path: PathBuf,
    options: DecoderOptions,
    parts: Parts,
}

impl ReverseReader {
    /// Scans a file for its parts, and also returns the decoder that counted all records. Returns
    /// `None` if the file is not seekable: it is compressed, or its offsets differ from the decoded
    /// ones.
    pub fn scan(
        path: &Path,
        id: SourceId,
        options: &DecoderOptions,
    ) -> Result<Option<(Self, Decoder)>, Error> {
        let Some(length) = length(path)? else { return Ok(None) };
        let mut source = ByteSource::open(&InputLocation::File(path.to_owned()))?;
        if source.packing() != Packing::Plain {
            return Ok(None);
        }

        let mut decoder = Decoder::new(id, options.clone());
        let mut parts = Parts::default();
        let mut bytes = Vec::new();
        let mut ended = false;
        while !ended {
            ended = source.read_chunk(&mut bytes)? == 0;
            decoder.push(&bytes);
            bytes.clear();
            if ended {
                decoder.finish();
            }
            extend_parts(&mut parts, &mut decoder, ended);
        }

        parts.sort();
        let file = Self { path: path.to_owned(), options: options.clone(), parts };
        Ok((decoder.checkpoint().offset == length).then_some((file, decoder)))
    }

    /// Returns the earliest unread part, sorted by time, if any.
    pub fn next_part(&mut self) -> Result<Option<ReorderBuffer>, Error> {
        let Some(mut part) = self.parts.pop(&self.options) else { return Ok(None) };
        loop {
            let bytes = read_range(&self.path, part.offset, PART_BYTES)?;
            if part.push(&bytes) {
                return Ok(Some(part.order));
            }
        }
    }
}

/// Adds the decoder's batches to the parts.
fn extend_parts(parts: &mut Parts, decoder: &mut Decoder, flush: bool) {
    loop {
        let start = decoder.checkpoint().clone();
        let Some(batch) = decoder.next_batch(flush) else { break };
        parts.add(start, &batch);
    }
}
