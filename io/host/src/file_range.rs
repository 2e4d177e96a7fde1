//! Random access to uncompressed files.

use super::read::Error;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::Path;

/// Returns the length of a file, or `None` for a pipe.
pub fn length(path: &Path) -> Result<Option<u64>, Error> {
    let file = std::fs::metadata(path).map_err(io_error(path))?;
    Ok(file.is_file().then_some(file.len()))
}

/// Reads `max_len` bytes from `offset`, or fewer at the end of the file.
pub fn read_range(path: &Path, offset: u64, max_len: u64) -> Result<Vec<u8>, Error> {
    let read = || {
        let mut file = File::open(path)?;
        let mut bytes = Vec::new();
        file.seek(SeekFrom::Start(offset))?;
        file.take(max_len).read_to_end(&mut bytes)?;
        Ok(bytes)
    };
    read().map_err(io_error(path))
}

fn io_error(path: &Path) -> impl Fn(io::Error) -> Error {
    move |source| Error::Io { name: path.display().to_string(), source }
}
