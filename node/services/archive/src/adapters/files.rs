//! The files of the archive's directory. Each is named after a segment, with an extension.
//!
//! In this file, *sealed* means encrypted. The `sealed` module reads both plain and encrypted
//! files.

use bytes::Bytes;
use host::sealed::{self, Content, LogWriter, Reader};
use host::usage::DiskSpace;
use parquet::file::reader::{ChunkReader, Length};
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

pub(crate) const JOURNAL: &str = "journal";
pub(crate) const SEGMENT: &str = "parquet";

/// Marks a segment whose records have not been analyzed.
pub(crate) const PENDING: &str = "pending";

/// Marks a segment that is in the bucket.
pub(crate) const UPLOADED: &str = "uploaded";

/// Lists the parts of a segment that a rewrite has outdated in the bucket.
pub(crate) const OUTDATED: &str = "outdated";

/// Holds the digest of the erasures that were last applied to a segment.
pub(crate) const CHECKED: &str = "checked";

/// Holds the digest of the added parsers that were last applied to a segment.
pub(crate) const PARSED: &str = "parsed";

/// Marks the times of the records that could not be archived.
pub(crate) const GAP: &str = "gap";

/// The extension of a file that a write did not finish.
pub(crate) const UNFINISHED: &str = "new";

#[derive(Clone)]
pub(crate) struct Directory(pub PathBuf);

impl Directory {
    /// Returns the free and the total bytes of the file system, if known.
    pub fn disk_space(&self) -> Option<DiskSpace> {
        host::usage::disk_space(&self.0)
    }

    pub fn path(&self, id: &str, extension: &str) -> PathBuf {
        self.0.join(format!("{id}.{extension}"))
    }

    /// Creates the directory if necessary, and returns the ID and extension of each file.
    pub fn list(&self) -> io::Result<Vec<(String, String)>> {
        host::files::create_private_dir(&self.0).map_err(io::Error::other)?;

        let mut files = Vec::new();
        for entry in fs::read_dir(&self.0)? {
            let name = entry?.file_name().to_string_lossy().into_owned();
            if let Some((id, extension)) = name.rsplit_once('.') {
                files.push((id.to_owned(), extension.to_owned()));
            }
        }
        Ok(files)
    }

    pub fn open(&self, id: &str) -> io::Result<SegmentFile> {
        SegmentFile::at(&self.path(id, SEGMENT))
    }

    pub fn read(&self, id: &str, extension: &str) -> io::Result<Vec<u8>> {
        sealed::read(&self.path(id, extension))
    }

    /// Returns a segment sealed as the vault requires, which its file may not be yet.
    pub fn read_sealed(&self, id: &str) -> io::Result<Vec<u8>> {
        sealed::read_sealed(&self.path(id, SEGMENT))
    }

    /// Returns the frames of a journal that can be decrypted, and the number of those that cannot.
    pub fn read_journal(&self, id: &str) -> io::Result<(Vec<u8>, u64)> {
        sealed::read_lossy(&self.path(id, JOURNAL))
    }

    /// Writes a file atomically and durably.
    pub fn write(&self, id: &str, extension: &str, content: &[u8]) -> io::Result<()> {
        sealed::write(&self.path(id, extension), content, Content::Data).map_err(io::Error::other)
    }

    pub fn remove(&self, id: &str, extension: &str) -> io::Result<()> {
        match sealed::remove(&self.path(id, extension)) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
            result => result,
        }
    }

    pub fn rename(&self, from: &str, to: &str, extension: &str) -> io::Result<()> {
        sealed::rename(&self.path(from, extension), &self.path(to, extension))
    }

    pub fn create_journal(&self, id: &str) -> io::Result<LogWriter> {
        LogWriter::create(&self.path(id, JOURNAL))
    }
}

/// The Parquet content of a segment's file, with a position from which it is read.
pub(crate) struct SegmentFile {
    pub reader: Arc<Reader>,
    offset: u64,
}

impl SegmentFile {
    pub fn at(path: &Path) -> io::Result<Self> {
        Ok(Self { reader: Arc::new(Reader::open(path)?), offset: 0 })
    }
}

impl io::Read for SegmentFile {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let bytes = self.reader.read_at(self.offset, out.len())?;
        out[..bytes.len()].copy_from_slice(&bytes);
        self.offset += bytes.len() as u64;
        Ok(bytes.len())
    }
}

impl Length for SegmentFile {
    fn len(&self) -> u64 {
        self.reader.size()
    }
}

impl ChunkReader for SegmentFile {
    type T = io::BufReader<Self>;

    fn get_read(&self, offset: u64) -> parquet::errors::Result<Self::T> {
        Ok(io::BufReader::new(Self { reader: Arc::clone(&self.reader), offset }))
    }

    fn get_bytes(&self, offset: u64, length: usize) -> parquet::errors::Result<Bytes> {
        let bytes = self.reader.read_at(offset, length)?;
        if bytes.len() != length {
            return Err(io::Error::from(ErrorKind::UnexpectedEof).into());
        }
        Ok(bytes.into())
    }
}
