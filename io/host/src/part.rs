//! Bytes from the middle of a plain file.

use super::read::Error;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::Path;

/// How long a file is; `None` of a pipe, whose bytes come once.
///
/// # Errors
/// [`Error::Io`].
pub fn length(path: &Path) -> Result<Option<u64>, Error> {
    let file = std::fs::metadata(path).map_err(named(path))?;
    Ok(file.is_file().then_some(file.len()))
}

/// Up to `most` bytes from `offset` on; fewer at the end of the file alone.
///
/// # Errors
/// [`Error::Io`].
pub fn part(path: &Path, offset: u64, most: u64) -> Result<Vec<u8>, Error> {
    let read = || {
        let (mut file, mut bytes) = (File::open(path)?, Vec::new());
        file.seek(SeekFrom::Start(offset))?;
        file.take(most).read_to_end(&mut bytes)?;
        Ok(bytes)
    };
    read().map_err(named(path))
}

fn named(path: &Path) -> impl Fn(io::Error) -> Error {
    move |source| Error::Io { name: path.display().to_string(), source }
}
