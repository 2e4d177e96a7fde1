//! Converts Windows event logs (EVTX) to one line of JSON per record.
//!
//! A log is a header followed by independent 64 KiB chunks. A full log overwrites its oldest chunk,
//! so the oldest record may be anywhere in the file.

use crate::binxml::RecordWriter;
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

/// The length of the fixed fields in the header of a file or a chunk.
const FIXED_FIELDS_BYTES: usize = 128;

// The offsets of fields in a chunk's header. The file's header has its flags in the same place.
const FIRST_RECORD_ID_AT: usize = 24;
const LAST_RECORD_ID_AT: usize = 32;
const FREE_SPACE_AT: usize = 48;
const RECORDS_CHECKSUM_AT: usize = 52;
const FLAGS_AT: usize = 120;
const HEADER_CHECKSUM_AT: usize = 124;

const RECORD_SIGNATURE: &[u8] = b"**\0\0";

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
        let header = read_at(&mut file, 0, FIXED_FIELDS_BYTES as u64)?;
        let chunks = bytes.saturating_sub(HEADER_BYTES).div_ceil(CHUNK_BYTES);
        let oldest = oldest_chunk(&mut file, chunks)?;

        Ok(Self {
            file,
            diagnostics,
            dirty: u32_at(&header, FLAGS_AT) & DIRTY != 0,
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
        if !is_chunk(&chunk) || (!self.dirty && !has_valid_checksums(&chunk)) {
            self.diagnostics.damaged_chunk();
            return Ok(());
        }

        self.convert_records(&chunk);
        Ok(())
    }

    fn convert_records(&mut self, chunk: &[u8]) {
        let free_space = u32_at(chunk, FREE_SPACE_AT) as usize;
        let mut writer = RecordWriter::new(chunk);
        let mut at = CHUNK_HEADER_BYTES;
        let mut next_id = None;

        loop {
            // A record starts with its signature (4 bytes), its size (4) and its ID (8).
            let size = u32_at(chunk, at + 4) as usize;
            let id = u64_at(chunk, at + 8);
            let is_record = chunk.get(at..at + 4) == Some(RECORD_SIGNATURE)
                && size >= RECORD_HEADER_BYTES + RECORD_FOOTER_BYTES
                && chunk.len() - at >= size;
            // Stale records from the chunk's previous use may follow the last one. In a log that
            // was in use, `free_space` may lag behind, so records with consecutive IDs still count.
            let is_current = at < free_space || (self.dirty && next_id == Some(id));
            if !is_record || !is_current {
                break;
            }

            let content = at + RECORD_HEADER_BYTES..at + size - RECORD_FOOTER_BYTES;
            if writer.write(content, &mut self.text).is_none() {
                self.diagnostics.damaged_record();
            }
            at += size;
            next_id = id.checked_add(1);
        }

        // The header promised more records than were found.
        if at < free_space {
            self.diagnostics.damaged_record();
        }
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

/// Returns the number of the chunk whose first record has the lowest ID.
fn oldest_chunk(file: &mut Box<dyn Seekable>, chunks: u64) -> io::Result<u64> {
    const NEEDED_BYTES: u64 = (LAST_RECORD_ID_AT + size_of::<u64>()) as u64;

    let mut oldest = 0;
    let mut lowest_id = u64::MAX;
    for number in 0..chunks {
        let header = read_at(file, HEADER_BYTES + number * CHUNK_BYTES, NEEDED_BYTES)?;
        let first_id = u64_at(&header, FIRST_RECORD_ID_AT);
        let last_id = u64_at(&header, LAST_RECORD_ID_AT);
        if is_chunk(&header) && first_id <= last_id && first_id < lowest_id {
            oldest = number;
            lowest_id = first_id;
        }
    }
    Ok(oldest)
}

fn has_valid_checksums(chunk: &[u8]) -> bool {
    if u32_at(chunk, FLAGS_AT) & UNCHECKED != 0 {
        return true;
    }

    let free_space = u32_at(chunk, FREE_SPACE_AT) as usize;
    let Some(records) = chunk.get(CHUNK_HEADER_BYTES..free_space) else { return false };
    // The header's checksum covers neither the flags nor itself.
    let header = [&chunk[..FLAGS_AT], &chunk[FIXED_FIELDS_BYTES..CHUNK_HEADER_BYTES]];
    checksum(&header) == u32_at(chunk, HEADER_CHECKSUM_AT)
        && checksum(&[records]) == u32_at(chunk, RECORDS_CHECKSUM_AT)
}

fn checksum(parts: &[&[u8]]) -> u32 {
    let mut crc = Crc::new();
    for part in parts {
        crc.update(part);
    }
    crc.sum()
}
