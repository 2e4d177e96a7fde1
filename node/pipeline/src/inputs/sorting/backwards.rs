//! A file whose records run backwards, as consoles export them, read from its end.
//!
//! It is decoded twice: once to find where its parts begin, since a decoder can go on at the end of
//! a batch alone, and then part by part. So no more than one of them is held, however long it is.

use crate::inputs::Error;
use flow::order::Order;
use host::part::{length, part};
use host::{ByteSource, Packing, Place};
use intake::{Checkpoint, Decoder, Options, weight};
use std::cmp::Reverse;
use std::path::{Path, PathBuf};
use threat::{SourceId, Timestamp};

/// Bytes of a part: decoded they take a few times as much, for each file that is open.
const PART_BYTES: u64 = 256 << 10;

struct Part {
    /// The earliest time in it.
    begins: Option<Timestamp>,
    start: Checkpoint,
    end: u64,
}

/// The parts of a file that are still to be read, the earliest last.
pub struct Backwards {
    path: PathBuf,
    options: Options,
    parts: Vec<Part>,
}

impl Backwards {
    /// Reads a file to its end, once. The decoder has counted all of it. `None` when it is packed,
    /// or its bytes are not those that were decoded: then it cannot be read from anywhere else.
    ///
    /// # Errors
    /// When it cannot be read.
    pub fn find(
        path: &Path,
        id: SourceId,
        options: &Options,
    ) -> Result<Option<(Self, Decoder)>, Error> {
        let Some(length) = length(path)? else { return Ok(None) };
        let mut source = ByteSource::open(&Place::File(path.to_owned()))?;
        if source.packing() != Packing::Plain {
            return Ok(None);
        }
        let mut decoder = Decoder::new(id, options.clone());
        let (mut parts, mut bytes, mut ended): (Vec<Part>, _, _) = (Vec::new(), Vec::new(), false);
        while !ended {
            ended = source.read_chunk(&mut bytes)? == 0;
            decoder.push(&bytes);
            bytes.clear();
            if ended {
                decoder.finish();
            }
            loop {
                let start = decoder.checkpoint().clone();
                let Some(batch) = decoder.next_batch(ended) else { break };
                let (begins, end) = (batch.begins(), batch.end_offset);
                match parts.last_mut() {
                    Some(part) if end - part.start.offset <= PART_BYTES => {
                        part.begins = part.begins.into_iter().chain(begins).min();
                        part.end = end;
                    }
                    _ => parts.push(Part { begins, start, end }),
                }
            }
        }
        // Of equal ones the last in the file stays last, and is the earliest.
        parts.sort_by_key(|part| Reverse(part.begins));
        let file = Self { path: path.to_owned(), options: options.clone(), parts };
        Ok((decoder.checkpoint().offset == length).then_some((file, decoder)))
    }

    /// The earliest part that was not read yet, in order of time; `None` when there is none.
    ///
    /// # Errors
    /// When it cannot be read.
    pub fn part(&mut self) -> Result<Option<Order>, Error> {
        let Some(Part { start, end, .. }) = self.parts.pop() else { return Ok(None) };
        let mut decoder = Decoder::resume(self.options.clone(), &start);
        let (mut order, mut at, mut ended) = (Order::new(weight), start.offset, false);
        loop {
            // What is behind the part tells where its last batch ends.
            match decoder.next_batch(ended) {
                Some(batch) => {
                    let last = batch.end_offset >= end;
                    order.push(batch, usize::MAX);
                    if last {
                        return Ok(Some(order));
                    }
                }
                None if ended => return Ok(Some(order)),
                None => {
                    let bytes = part(&self.path, at, PART_BYTES)?;
                    at += bytes.len() as u64;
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
