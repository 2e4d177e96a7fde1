//! Text normalization: converts UTF-16 to UTF-8, removes zero bytes and fixes CR line endings.

use crate::diagnostics::{Diagnostics, TOO_MANY_ZEROS};
use encoding_rs_io::{DecodeReaderBytes, DecodeReaderBytesBuilder};
use std::io::{self, Read};

/// The length of a run of zero bytes that counts as a gap between records.
const GAP_BYTES: usize = 4;

/// Removes and counts zero bytes. A gap within a line ends it, because another record follows.
pub(crate) struct WithoutZeros<R> {
    inner: R,
    diagnostics: Diagnostics,
    /// Whether the text returned so far ends without a line break.
    mid_line: bool,
    /// Whether any text has been returned.
    has_text: bool,
    /// The length of the current run of zero bytes, which may span reads.
    zeros: usize,
}

impl<R> WithoutZeros<R> {
    pub const fn new(inner: R, diagnostics: Diagnostics) -> Self {
        Self { inner, diagnostics, mid_line: false, has_text: false, zeros: 0 }
    }

    /// Compacts `bytes` in place and returns the new length.
    fn remove_zeros(&mut self, bytes: &mut [u8]) -> usize {
        let mut len = 0;
        let mut removed = 0;
        for at in 0..bytes.len() {
            let mut byte = bytes[at];
            if byte == 0 {
                removed += 1;
                self.zeros += 1;
                if self.zeros == GAP_BYTES && self.has_text {
                    self.diagnostics.zeroed_text();
                }
                // A gap becomes one line break, at the zero that makes the run long enough.
                if self.zeros != GAP_BYTES || !self.mid_line {
                    continue;
                }
                byte = b'\n';
            } else {
                self.has_text = true;
                self.zeros = 0;
            }

            self.mid_line = byte != b'\n';
            bytes[len] = byte;
            len += 1;
        }

        self.diagnostics.add_zeros(removed);
        len
    }
}

impl<R: Read> Read for WithoutZeros<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        loop {
            let n = self.inner.read(buf)?;
            let bytes = &mut buf[..n];
            let Some(last) = bytes.last() else { return Ok(0) };
            if memchr::memchr(0, bytes).is_none() {
                self.mid_line = *last != b'\n';
                self.has_text = true;
                self.zeros = 0;
                return Ok(n);
            }

            let len = self.remove_zeros(bytes);
            if self.diagnostics.has_too_many_zeros() {
                return Err(io::Error::other(TOO_MANY_ZEROS));
            }
            if len > 0 {
                return Ok(len);
            }
        }
    }
}

/// Returns whether lines end with a lone carriage return, as Mac spreadsheets still write them. A
/// carriage return at the end of `head` is ignored, because its line feed may follow.
pub(crate) fn has_cr_line_endings(head: &[u8]) -> bool {
    let first_cr = head.iter().position(|b| *b == b'\r');
    // In UTF-16, a carriage return and its line feed take four bytes.
    !head.contains(&b'\n') && first_cr.is_some_and(|at| head.len() - at > 4)
}

/// A reader that replaces carriage returns with line feeds.
pub(crate) struct CrToLf<R>(pub R);

impl<R: Read> Read for CrToLf<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let n = self.0.read(buf)?;
        for byte in &mut buf[..n] {
            if *byte == b'\r' {
                *byte = b'\n';
            }
        }
        Ok(n)
    }
}

/// Converts text to UTF-8, strips the byte order mark, and reports invalid characters.
pub(crate) struct Transcoder<R> {
    inner: DecodeReaderBytes<R, Vec<u8>>,
    diagnostics: Diagnostics,
}

impl<R: Read> Transcoder<R> {
    pub fn new(bytes: R, from: &'static encoding_rs::Encoding, diagnostics: Diagnostics) -> Self {
        let inner = DecodeReaderBytesBuilder::new().encoding(Some(from)).build(bytes);
        Self { inner, diagnostics }
    }
}

impl<R: Read> Read for Transcoder<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let n = self.inner.read(buf)?;
        if memchr::memmem::find(&buf[..n], "\u{fffd}".as_bytes()).is_some() {
            self.diagnostics.broken_utf16();
        }
        Ok(n)
    }
}
