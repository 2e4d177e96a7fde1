//! Sorts any number of matches by time. The rows wait in a temporary file if they are many.

use anyhow::{Context as _, Result};
use domain::{Timestamp, codec};
use search::StoredRow;
use std::io::{BufWriter, Read as _, Seek as _, SeekFrom, Write as _};
use tempfile::SpooledTempFile;

/// The format version with which `codec` tags each row.
const FORMAT: u8 = 1;
const ROWS_PER_BATCH: usize = 1_000;
/// The size up to which the rows stay in memory, so that most searches need no writable disk.
const MEMORY_BYTES: usize = 16 << 20;
const WRITE_ERROR: &str =
    "cannot write the temporary file for sorting; set TMPDIR to a larger disk";

/// A row's place in the file. Locations sort by time and then by offset, so rows of the same time
/// keep their order.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Location {
    time: Timestamp,
    offset: u64,
    length: usize,
}

pub(super) struct Sorter {
    file: BufWriter<SpooledTempFile>,
    locations: Vec<Location>,
}

impl Sorter {
    pub fn new() -> Self {
        Self { file: BufWriter::new(SpooledTempFile::new(MEMORY_BYTES)), locations: Vec::new() }
    }

    pub fn add(&mut self, row: &StoredRow) -> Result<()> {
        let bytes = codec::encode(FORMAT, row)?;
        let offset = self.locations.last().map_or(0, |last| last.offset + last.length as u64);
        self.locations.push(Location { time: row.time, offset, length: bytes.len() });
        self.file.write_all(&bytes).context(WRITE_ERROR)
    }

    /// Passes all rows to `emit` in batches.
    pub fn finish(
        mut self,
        is_oldest_first: bool,
        mut emit: impl FnMut(Vec<StoredRow>) -> Result<()>,
    ) -> Result<()> {
        let mut file = self.file.into_inner().context(WRITE_ERROR)?;
        let mut read = |location: &Location| -> Result<StoredRow> {
            let mut bytes = vec![0; location.length];
            file.seek(SeekFrom::Start(location.offset))?;
            file.read_exact(&mut bytes)?;
            Ok(codec::decode(FORMAT, &bytes)?)
        };

        self.locations.sort_unstable();
        if !is_oldest_first {
            self.locations.reverse();
        }
        for batch in self.locations.chunks(ROWS_PER_BATCH) {
            emit(batch.iter().map(&mut read).collect::<Result<_>>()?)?;
        }
        Ok(())
    }
}
