//! Opens segments for reading, and presents journals in the same format.
//!
//! Searches read only Parquet, so a journal is converted in memory, and the result is cached for
//! the next search.

use super::{Catalog, Result, reason};
use crate::frame;
use crate::segment::{self, SegmentInfo};
use bytes::Bytes;
use domain::lock;
use parquet::file::properties::ReaderProperties;
use parquet::file::reader::{FileReader, SerializedFileReader};
use parquet::file::serialized_reader::ReadOptionsBuilder;
use std::sync::Arc;

/// The sizes of the pieces in which a journal is converted. Large ones are faster to convert and to
/// scan. A search repeats at most the work for the smallest.
const PIECE_BYTES: [usize; 3] = [8 << 20, 2 << 20, 512 << 10];

/// One journal is open for analyzed records, and one for deferred records.
const MAX_SNAPSHOTS: usize = 2;

type Reader = Arc<dyn FileReader>;

/// A journal as uncompressed segments, which grows with it.
pub(super) struct Snapshot {
    /// The pieces that will not change.
    complete: Vec<Reader>,
    /// Their length in the journal.
    complete_bytes: usize,
    /// Their records, so that a later piece omits the retried ones.
    info: SegmentInfo,
    /// The remaining frames, and the journal's number of rows with them.
    tail: Option<(Reader, u64)>,
}

impl Snapshot {
    const fn new(info: SegmentInfo) -> Self {
        Self { complete: Vec::new(), complete_bytes: 0, info, tail: None }
    }

    /// Converts what follows the complete pieces: further whole pieces, and then a new tail.
    fn catch_up(&mut self, journal: &[u8]) -> Result<()> {
        let mut rest = journal.get(self.complete_bytes..).ok_or("the journal has shrunk")?;
        while let Some(length) = PIECE_BYTES.iter().find_map(|size| frame::prefix_len(rest, *size))
        {
            self.complete.push(convert(&mut self.info, &rest[..length])?);
            self.complete_bytes += length;
            rest = &rest[length..];
        }

        // The next call converts the tail's frames again, so they must not be recorded as seen.
        let mut info = self.info.clone();
        self.tail = Some((convert(&mut info, rest)?, info.rows));
        Ok(())
    }
}

/// Converts frames to Parquet in memory. It omits the records in `seen`, and adds the others to it.
fn convert(seen: &mut SegmentInfo, journal: &[u8]) -> Result<Reader> {
    let mut bytes = segment::write_piece(seen, &frame::decode(journal).frames).map_err(reason)?;
    bytes.shrink_to_fit();
    Ok(Arc::new(SerializedFileReader::new(Bytes::from(bytes)).map_err(reason)?))
}

impl Catalog {
    /// Opens a segment, or converts a whole journal.
    pub fn open(&self, id: &str) -> Result<Reader> {
        // Sealing may delete the journal after this check. The read then fails, and the segment
        // that replaced it is opened instead.
        if !self.is_sealed(id)?
            && let Ok((journal, _)) = self.dir.read_journal(id)
        {
            return convert(&mut self.new_info(id), &journal);
        }
        let file = self.dir.open(id).map_err(reason)?;
        let properties = ReaderProperties::builder().set_read_bloom_filter(true).build();
        let options = ReadOptionsBuilder::new().with_reader_properties(properties).build();
        Ok(Arc::new(SerializedFileReader::new_with_options(file, options).map_err(reason)?))
    }

    /// Opens a segment, or the pieces of a journal with at least `rows` rows, newest first.
    pub fn open_for_search(&self, id: &str, rows: u64) -> Result<Vec<Reader>> {
        let whole = || Ok(vec![self.open(id)?]);
        if self.is_sealed(id)? {
            return whole();
        }

        let mut snapshots = lock(&self.snapshots);
        let known = snapshots.extract_if(.., |snapshot| snapshot.info.id == id).next();
        let mut snapshot = known.unwrap_or_else(|| Snapshot::new(self.new_info(id)));
        if snapshot.tail.as_ref().is_none_or(|(_, converted)| *converted < rows) {
            // The snapshot's byte offsets hold only if no frame is damaged. Frames that cannot be
            // decrypted are left out, which moves the later ones.
            let Ok((journal, 0)) = self.dir.read_journal(id) else { return whole() };
            snapshot.catch_up(&journal)?;
        }

        let tail = snapshot.tail.iter().map(|(reader, _)| reader);
        let readers = tail.chain(snapshot.complete.iter().rev()).cloned().collect();
        // Cache the snapshot only if the journal has not become a segment in the meantime.
        if !self.is_sealed(id)? {
            snapshots.insert(0, snapshot);
            snapshots.truncate(MAX_SNAPSHOTS);
        }
        Ok(readers)
    }

    /// Frees the cached conversion of a journal once it has been sealed into a segment.
    pub(super) fn drop_snapshot(&self, id: &str) {
        lock(&self.snapshots).retain(|snapshot| snapshot.info.id != id);
    }

    fn is_sealed(&self, id: &str) -> Result<bool> {
        let state = lock(&self.state);
        let entry = state.entries.get(id).ok_or("it was deleted during the search")?;
        Ok(entry.info.is_sealed)
    }
}
