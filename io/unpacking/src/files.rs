//! The files of a zip archive one by one, for what is no log.

use crate::members::Archive as _;
use crate::packing::Packing;
use crate::zip::Zip;
use std::io::{self, Read};

/// Files with their paths, as they stand in a zip archive.
pub struct Files(Zip);

impl Files {
    /// The archive from its first byte on.
    pub fn of(archive: impl Read + Send + 'static) -> Self {
        Self(Zip::new(Box::new(archive)))
    }

    /// The next file that is wanted by its path, with what is in it: `None` at the end.
    ///
    /// # Errors
    /// When the archive is damaged, packed in a rare way, or the file is longer than `most` bytes
    /// once it is unpacked.
    pub fn next(
        &mut self,
        most: usize,
        is_wanted: impl Fn(&str) -> bool,
    ) -> io::Result<Option<(String, Vec<u8>)>> {
        while let Some(member) = self.0.next()? {
            if !is_wanted(&member.name) {
                continue;
            }
            if member.packing != Ok(Packing::Plain) {
                let why = member.packing.err().unwrap_or("packed in a rare way");
                return Err(io::Error::other(format!("{}: {why}", member.name)));
            }
            let (mut bytes, mut block) = (Vec::new(), [0; 16 << 10]);
            loop {
                match self.0.read(&mut block)? {
                    0 => return Ok(Some((member.name, bytes))),
                    n if bytes.len() + n > most => {
                        let why = format!("{}: more than {most} bytes", member.name);
                        return Err(io::Error::other(why));
                    }
                    n => bytes.extend_from_slice(&block[..n]),
                }
            }
        }
        Ok(None)
    }
}
