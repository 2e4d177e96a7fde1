//! Reads a file whose records are newest first, as consoles export them, from its end.
//!
//! The file is decoded twice: once to find part boundaries, since a decoder can only resume at the
//! end of a batch, and then part by part. Only one part is in memory, whatever the file's size.

use crate::inputs::Error;
use domain::{SourceId, Timestamp};
use flow_control::reorder::ReorderBuffer;
use host::file_range::{length, read_range};
use host::{ByteSource, InputLocation, Packing};
use parsers::{Checkpoint, Decoder, DecoderOptions, weight};
use std::cmp::Reverse;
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

/// The unread parts of a file, earliest last.
pub struct ReverseReader {
    path: PathBuf,
    options: DecoderOptions,
    parts: Vec<Part>,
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
        let mut parts = Vec::new();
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

        // The sort is stable: among ties, the last part in the file is the earliest.
        parts.sort_by_key(|part| Reverse(part.start_time));
        let file = Self { path: path.to_owned(), options: options.clone(), parts };
        Ok((decoder.checkpoint().offset == length).then_some((file, decoder)))
    }

    /// Returns the earliest unread part, sorted by time, if any.
    pub fn next_part(&mut self) -> Result<Option<ReorderBuffer>, Error> {
        let Some(Part { start, end, .. }) = self.parts.pop() else { return Ok(None) };
        let mut decoder = Decoder::resume(self.options.clone(), &start);
        let mut order = ReorderBuffer::new(weight);
        let mut offset = start.offset;
        let mut ended = false;

        loop {
            // Reading may go past `end`: the decoder needs the following bytes to end the part's
            // last batch where it did during the scan.
            match decoder.next_batch(ended) {
                Some(batch) => {
                    let is_last = batch.end_offset >= end;
                    // Without a buffer limit, the whole part is sorted at once.
                    order.push(batch, usize::MAX);
                    if is_last {
                        return Ok(Some(order));
                    }
                }
                None if ended => return Ok(Some(order)),
                None => {
                    let bytes = read_range(&self.path, offset, PART_BYTES)?;
                    offset += bytes.len() as u64;
                    ended = bytes.is_empty();
                    decoder.push(&bytes);
                    if ended {
                        decoder.finish();
                    }
                }
            }
        }
    }
}

/// Adds the decoder's batches to the last part, and starts another whenever that is full.
fn extend_parts(parts: &mut Vec<Part>, decoder: &mut Decoder, flush: bool) {
    loop {
        let start = decoder.checkpoint().clone();
        let Some(batch) = decoder.next_batch(flush) else { break };
        let start_time = batch.merge_time();
        let end = batch.end_offset;

        match parts.last_mut() {
            Some(part) if end - part.start.offset <= PART_BYTES => {
                part.start_time = part.start_time.into_iter().chain(start_time).min();
                part.end = end;
            }
            _ => parts.push(Part { start_time, start, end }),
        }
    }
}
