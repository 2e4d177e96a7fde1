//! Random access to a file that was written whole.
//!
//! A sealed file is a header followed by records. Each record but the last holds one full chunk of
//! content, so the record for an offset can be computed.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt as _;
use std::path::Path;
use vault::records::{self, CHUNK_BYTES, FRAMING};
use vault::{FileKey, HEADER_BYTES, Vault};

/// The bytes of content in a full record.
const CHUNK: u64 = CHUNK_BYTES as u64;
/// The bytes that a full record takes on disk.
const RECORD: u64 = (CHUNK_BYTES + FRAMING) as u64;

/// An open file, plain or sealed.
pub struct Reader {
    file: File,
    key: Option<FileKey>,
    /// The size on disk.
    stored: u64,
}

impl Reader {
    pub fn open(path: &Path) -> io::Result<Self> {
        let file = File::open(path)?;
        let key = Vault::at(path).policy().unwrap_key(&super::read_start(&file)?)?;
        Ok(Self { stored: file.metadata()?.len(), file, key })
    }

    /// Returns the size of the content.
    pub fn size(&self) -> u64 {
        if self.key.is_none() {
            return self.stored;
        }
        let body = self.stored - HEADER_BYTES as u64;
        body.saturating_sub(body.div_ceil(RECORD) * FRAMING as u64)
    }

    /// Returns `count` bytes of the content from `offset` on, or fewer at its end.
    pub fn read_at(&self, offset: u64, count: usize) -> io::Result<Vec<u8>> {
        let end = offset.saturating_add(count as u64).min(self.size());
        if offset >= end {
            return Ok(Vec::new());
        }
        let Some(key) = &self.key else { return self.read_stored(offset, end) };

        let record_offset = |chunk: u64| (HEADER_BYTES as u64 + chunk * RECORD).min(self.stored);
        let chunks = offset / CHUNK..end.div_ceil(CHUNK);
        let mut stored =
            self.read_stored(record_offset(chunks.start), record_offset(chunks.end))?;

        let mut content = Vec::with_capacity((end - offset) as usize);
        for (chunk, record) in chunks.zip(stored.chunks_mut(RECORD as usize)) {
            let is_last = record_offset(chunk + 1) == self.stored;
            let plain = records::open(key, record_offset(chunk), is_last, record)?;
            // Converts an offset in the content to the nearest one in this chunk.
            let within = |at: u64| (at.saturating_sub(chunk * CHUNK) as usize).min(plain.len());
            content.extend_from_slice(&plain[within(offset)..within(end)]);
        }
        Ok(content)
    }

    fn read_stored(&self, from: u64, to: u64) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; (to - from) as usize];
        self.file.read_exact_at(&mut bytes, from).map(|()| bytes)
    }
}
