//! The currently open file of a followed log.
//!
//! A log can be truncated and rewritten in place. To notice that, the reader keeps the file's head
//! and tail, and compares them after each read.

use crate::read::{ByteSource, append_chunk};
use crate::rotation::{HEAD_BYTES, TAIL_BYTES};
use crate::segment::{Segment, has_bytes_at};
use domain::lock;
use std::io;
use std::os::unix::fs::FileExt;
use std::sync::Arc;

pub(super) enum Reader {
    /// Reads directly from the segment's file handle.
    Plain,
    Compressed(ByteSource),
}

/// The read state of the open file.
pub(super) struct OpenFile {
    pub segment: Arc<Segment>,
    pub reader: Reader,
    pub offset: u64,
    /// The last bytes returned, up to [`TAIL_BYTES`].
    pub tail: Vec<u8>,
    /// The polls in a row that found no data here while a newer file existed.
    pub idle_polls: u32,
}

impl OpenFile {
    /// Reads the next chunk. Returns `None`, appending nothing, if the earlier content has changed.
    pub fn read_plain(&mut self, out: &mut Vec<u8>) -> io::Result<Option<usize>> {
        let Some(file) = &self.segment.file else { return Ok(Some(0)) };
        let before = out.len();
        let length = append_chunk(out, |buffer| file.read_at(buffer, self.offset))?;

        // Check after reading, so that the new bytes are known to follow the earlier ones.
        let tail_start = self.offset - self.tail.len() as u64;
        if !has_bytes_at(file, 0, &self.segment.head())?
            || !has_bytes_at(file, tail_start, &self.tail)?
        {
            out.truncate(before);
            return Ok(None);
        }
        Ok(Some(length))
    }

    /// Moves the offset past `bytes`, and updates the head and tail that identify the file.
    pub fn advance(&mut self, bytes: &[u8]) {
        let mut head = lock(&self.segment.head);
        // The head is a prefix of the file, so only bytes that directly follow it can extend it.
        if self.offset == head.len() as u64 {
            let remaining = HEAD_BYTES - head.len();
            head.extend_from_slice(&bytes[..bytes.len().min(remaining)]);
        }
        drop(head);

        self.tail.extend_from_slice(&bytes[bytes.len().saturating_sub(TAIL_BYTES)..]);
        self.tail.drain(..self.tail.len().saturating_sub(TAIL_BYTES));
        self.offset += bytes.len() as u64;
        self.idle_polls = 0;
    }
}
