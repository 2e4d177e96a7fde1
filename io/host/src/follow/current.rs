//! The currently open file of a followed log.

use crate::read::{ByteSource, CHUNK_BYTES};
use crate::segment::{Segment, bytes_at};
use crate::siblings::{HEAD_BYTES, TAIL_BYTES};
use std::io;
use std::os::unix::fs::FileExt;
use std::sync::{Arc, PoisonError};

pub(super) enum Reader {
    Plain,
    Packed(ByteSource),
}

/// The read state of the open file.
pub(super) struct Current {
    pub segment: Arc<Segment>,
    pub reader: Reader,
    pub offset: u64,
    /// The last bytes returned, up to [`TAIL_BYTES`].
    pub tail: Vec<u8>,
    pub quiet: u32,
}

impl Current {
    /// Reads the next chunk. Returns `None`, appending nothing, if the earlier content has changed.
    pub fn read_plain(&mut self, out: &mut Vec<u8>) -> io::Result<Option<usize>> {
        let Some(file) = &self.segment.file else { return Ok(Some(0)) };
        let before = out.len();
        out.resize(before + CHUNK_BYTES, 0);
        let read = loop {
            match file.read_at(&mut out[before..], self.offset) {
                Err(e) if e.kind() == io::ErrorKind::Interrupted => {}
                other => break other,
            }
        };
        out.truncate(before + *read.as_ref().unwrap_or(&0));
        let n = read?;
        // Check after reading, so that the new bytes are known to follow the earlier ones.
        let place = self.offset - self.tail.len() as u64;
        if !bytes_at(file, 0, &self.segment.head())? || !bytes_at(file, place, &self.tail)? {
            out.truncate(before);
            return Ok(None);
        }
        Ok(Some(n))
    }

    /// Advances past `bytes`.
    pub fn given(&mut self, bytes: &[u8]) {
        let mut head = self.segment.head.lock().unwrap_or_else(PoisonError::into_inner);
        if self.offset == head.len() as u64 {
            let room = HEAD_BYTES - head.len();
            head.extend_from_slice(&bytes[..bytes.len().min(room)]);
        }
        drop(head);
        self.tail.extend_from_slice(&bytes[bytes.len().saturating_sub(TAIL_BYTES)..]);
        self.tail.drain(..self.tail.len().saturating_sub(TAIL_BYTES));
        self.offset += bytes.len() as u64;
        self.quiet = 0;
    }
}
