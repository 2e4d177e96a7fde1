//! The interface that the tar and zip readers implement.

use crate::packing::Packing;
use std::io;

/// An archive that is read sequentially as a stream.
pub(crate) trait Archive: Send {
    /// Skips the rest of the current file and advances to the next.
    fn next(&mut self) -> io::Result<Option<Member>>;

    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize>;
}

/// A file in an archive.
pub(crate) struct Member {
    /// The path within the archive.
    pub name: String,
    /// The compression that remains on the bytes read, or the reason the file is unreadable.
    pub packing: Result<Packing, &'static str>,
}
