//! Describes the files in an archive's directory for backups.

use crate::adapters::files::{
    CHECKED, GAP, JOURNAL, OUTDATED, PARSED, PENDING, SEGMENT, SegmentFile, UPLOADED,
};
use crate::catalog::{HISTORY, INVENTORY};
use crate::segment::read;
use crate::{Error, frame};
use host::sealed;
use parquet::file::reader::SerializedFileReader;
use std::path::Path;

/// The role of a file of the archive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArchiveFile {
    Journal,
    Segment,
    /// Says that the records of a journal or segment have yet to be analyzed.
    Pending,
    /// Records a segment's further processing.
    Marker,
    /// Lists the segments of all nodes, and so reveals those that are missing.
    Inventory,
    /// Holds the times of records that were not archived, or are deleted.
    Gaps,
}

impl ArchiveFile {
    /// Returns `None` for a temporary file, and for one of another program: the archive may share
    /// its volume.
    pub fn of(path: &Path) -> Option<Self> {
        let name = (path.file_stem()?.to_str()?, path.extension()?.to_str()?);
        match name {
            (_, JOURNAL) => Some(Self::Journal),
            (_, SEGMENT) => Some(Self::Segment),
            (_, PENDING) => Some(Self::Pending),
            (_, UPLOADED | OUTDATED | CHECKED | PARSED) => Some(Self::Marker),
            (_, GAP) => Some(Self::Gaps),
            _ if name == (HISTORY.stem, HISTORY.extension) => Some(Self::Gaps),
            _ if name == (INVENTORY.stem, INVENTORY.extension) => Some(Self::Inventory),
            _ => None,
        }
    }
}

/// Opens a journal or a segment as a node does at its start. Other files pass.
pub fn verify(path: &Path) -> Result<(), Error> {
    let result = match ArchiveFile::of(path) {
        Some(ArchiveFile::Journal) => verify_journal(path),
        Some(ArchiveFile::Segment) => verify_segment(path),
        _ => Ok(()),
    };
    result.map_err(|reason| Error::Segment { reason })
}

fn verify_journal(path: &Path) -> read::Result<()> {
    let (bytes, undecrypted) = sealed::read_lossy(path).map_err(|error| error.to_string())?;
    match undecrypted + frame::decode(&bytes).damaged {
        0 => Ok(()),
        damaged => Err(format!("{damaged} of its frames are damaged")),
    }
}

fn verify_segment(path: &Path) -> read::Result<()> {
    let file = SegmentFile::at(path).map_err(|error| error.to_string())?;
    let reader = SerializedFileReader::new(file).map_err(|error| error.to_string())?;
    read::info(&reader).map(drop)
}
