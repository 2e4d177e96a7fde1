//! Reads the files of a zip archive individually, for content other than logs.

use crate::archive::Archive as _;
use crate::packing::Packing;
use crate::zip::Zip;
use std::io::{self, Read};

/// A streaming reader over the files in a zip archive.
pub struct ZipFiles(Zip);

impl ZipFiles {
    /// Creates a reader. `archive` must be positioned at its first byte.
    pub fn new(archive: impl Read + Send + 'static) -> Self {
        Self(Zip::new(Box::new(archive)))
    }

    /// Returns the path and contents of the next file that `is_wanted` accepts, if there is one.
    /// Fails if the archive is corrupt, the file uses an unsupported method, or it is larger than
    /// `max_bytes` when extracted.
    pub fn next(
        &mut self,
        max_bytes: usize,
        is_wanted: impl Fn(&str) -> bool,
    ) -> io::Result<Option<(String, Vec<u8>)>> {
        while let Some(member) = self.0.next()? {
            if !is_wanted(&member.name) {
                continue;
            }
            if member.packing != Ok(Packing::Plain) {
                let reason = member.packing.err().unwrap_or("unsupported compression method");
                return Err(io::Error::other(format!("{}: {reason}", member.name)));
            }

            let bytes = self.read_current(&member.name, max_bytes)?;
            return Ok(Some((member.name, bytes)));
        }
        Ok(None)
    }

    fn read_current(&mut self, name: &str, max_bytes: usize) -> io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        let mut block = [0; 16 << 10];
        loop {
            let n = self.0.read(&mut block)?;
            if n == 0 {
                return Ok(bytes);
            }
            if bytes.len() + n > max_bytes {
                let reason = format!("{name}: larger than the limit of {max_bytes} bytes");
                return Err(io::Error::other(reason));
            }
            bytes.extend_from_slice(&block[..n]);
        }
    }
}
