//! Converts Windows event logs (EVTX) to one line of JSON per record.
//!
//! A log is a header followed by independent 64 KiB chunks. A full log overwrites its oldest chunk,
//! so the oldest record may be anywhere in the file.

use crate::binxml::RecordDecoder;
use crate::codec::Seekable;
use crate::diagnostics::Diagnostics;
use flate2::Crc;
use std::io::{self, Read, SeekFrom};
use std::iter::Chain;
use std::ops::Range;

/// The maximum size of a streamed event log, which must be buffered in memory. Hardening guides
/// recommend 192 MiB for the Security log.
pub(crate) const MAX_SPOOLED_BYTES: u64 = 256 << 20;

const HEADER_BYTES: u64 = 4 << 10;
const CHUNK_BYTES: u64 = 64 << 10;
const CHUNK_HEADER_BYTES: usize = 512;

/// The sizes of the header and footer around a record's content.
const RECORD_HEADER_BYTES: usize = 24;
const RECORD_FOOTER_BYTES: usize = 4;

/// `DIRTY` marks a log that was copied while in use, and `UNCHECKED` a chunk without checksums.
const DIRTY: u32 = 1;
const UNCHECKED: u32 = 4;

fn array_at<const N: usize>(bytes: &[u8], at: usize) -> Option<[u8; N]> {
    bytes.get(at..)?.first_chunk().copied()
}

fn u32_at(bytes: &[u8], at: usize) -> u32 {
    array_at(bytes, at).map_or(0, u32::from_le_bytes)
}

fn u64_at(bytes: &[u8], at: usize) -> u64 {
    array_at(bytes, at).map_or(0, u64::from_le_bytes)
}

/// A reader that yields an event log as JSON lines.
pub(crate) struct EventLog {
    file: Box<dyn Seekable>,
    diagnostics: Diagnostics,
    dirty: bool,
    /// The unread chunks, oldest first.
    chunks: Chain<Range<u64>, Range<u64>>,
    text: Vec<u8>,
    consumed: usize,
    /// The error that truncated the input, returned after the available records.
    pending_error: Option<io::Error>,
}

impl EventLog {
    pub fn new(
        mut file: Box<dyn Seekable>,
        pending_error: Option<io::Error>,
        diagnostics: Diagnostics,
    ) -> io::Result<Self> {
        let bytes = file.seek(SeekFrom::End(0))?;
        let header = read_at(&mut file, 0, 128)?;
        let chunks = bytes.saturating_sub(HEADER_BYTES).div_ceil(CHUNK_BYTES);
        let oldest = oldest_chunk(&mut file, chunks)?;
        Ok(Self {
            file,
            diagnostics,
            dirty: u32_at(&header, 120) & DIRTY != 0,
            chunks: (oldest..chunks).chain(0..oldest),
            text: Vec::new(),
            consumed: 0,
            pending_error,
        })
    }

    fn convert_chunk(&mut self, number: u64) -> io::Result<()> {
        let chunk = read_at(&mut self.file, HEADER_BYTES + number * CHUNK_BYTES, CHUNK_BYTES)?;
        if chunk.iter().all(|b| *b == 0) {
            return Ok(()); // Preallocated but unused.
        }
        // A chunk that was still being written has stale checksums.
        if !is_chunk(&chunk) || !self.dirty && !has_valid_checksums(&chunk) {
            self.diagnostics.damaged_chunk();
            return Ok(());
        }
        let free = u32_at(&chunk, 48) as usize;
        let records = RecordDecoder::new(&chunk);
        let (mut at, mut last) = (CHUNK_HEADER_BYTES, None);
        loop {
            let (size, id) = (u32_at(&chunk, at + 4) as usize, u64_at(&chunk, at + 8));
            // Stale records from the chunk's previous use may follow the last one.
            let newer = self.dirty && last.is_some_and(|last: u64| last.checked_add(1) == Some(id));
            let is_record = chunk.get(at..at + 4) == Some(b"**\0\0")
                && size >= RECORD_HEADER_BYTES + RECORD_FOOTER_BYTES
                && chunk.len() - at >= size;
            if at >= free && !newer || !is_record {
                break;
            }
            let content = at + RECORD_HEADER_BYTES..at + size - RECORD_FOOTER_BYTES;
            if records.write(content, &mut self.text).is_none() {
                self.diagnostics.damaged_record();
            }
            (at, last) = (at + size, Some(id));
        }
        if at < free {
            self.diagnostics.damaged_record();
        }
        Ok(())
    }
}

impl Read for EventLog {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        while self.consumed == self.text.len() {
            self.text.clear();
            self.consumed = 0;
            match self.chunks.next() {
                Some(number) => self.convert_chunk(number)?,
                None => return self.pending_error.take().map_or(Ok(0), Err),
            }
        }
        let n = (&self.text[self.consumed..]).read(buf)?;
        self.consumed += n;
        Ok(n)
    }
}

fn read_at(file: &mut Box<dyn Seekable>, at: u64, limit: u64) -> io::Result<Vec<u8>> {
    file.seek(SeekFrom::Start(at))?;
    let mut bytes = Vec::with_capacity(limit as usize);
    file.take(limit).read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn is_chunk(chunk: &[u8]) -> bool {
    chunk.starts_with(b"ElfChnk\0")
}

fn oldest_chunk(file: &mut Box<dyn Seekable>, chunks: u64) -> io::Result<u64> {
    let mut oldest = (u64::MAX, 0);
    for number in 0..chunks {
        let header = read_at(file, HEADER_BYTES + number * CHUNK_BYTES, 40)?;
        let (first, last) = (u64_at(&header, 24), u64_at(&header, 32));
        if is_chunk(&header) && first <= last {
            oldest = oldest.min((first, number));
        }
    }
    Ok(oldest.1)
}

fn has_valid_checksums(chunk: &[u8]) -> bool {
    let sum = |parts: &[Option<&[u8]>]| {
        let mut crc = Crc::new();
        parts.iter().flatten().for_each(|part| crc.update(part));
        crc.sum()
    };
    let records = chunk.get(CHUNK_HEADER_BYTES..u32_at(chunk, 48) as usize);
    u32_at(chunk, 120) & UNCHECKED != 0
        || sum(&[chunk.get(..120), chunk.get(128..CHUNK_HEADER_BYTES)]) == u32_at(chunk, 124)
            && records.is_some()
            && sum(&[records]) == u32_at(chunk, 52)
}
