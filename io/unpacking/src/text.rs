//! Text normalization: converts UTF-16 to UTF-8, removes zero bytes and fixes CR line endings.

use crate::diagnostics::{Diagnostics, TOO_MANY_ZEROS};
use crate::packing::Encoding;
use std::io::{self, Read};

const UTF16_CHUNK_BYTES: usize = 64 << 10;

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

/// A reader that converts UTF-16 to UTF-8 and strips the BOM.
pub(crate) struct Utf16Reader<R> {
    inner: R,
    encoding: Encoding,
    diagnostics: Diagnostics,
    /// Bytes not yet decoded. Between reads, this is at most a partial character.
    undecoded: Vec<u8>,
    text: String,
    consumed: usize,
    /// Whether a character has been decoded. Only the first can be the byte order mark.
    started: bool,
}

impl<R: Read> Utf16Reader<R> {
    pub fn new(inner: R, encoding: Encoding, diagnostics: Diagnostics) -> Self {
        Self {
            inner,
            encoding,
            diagnostics,
            undecoded: Vec::new(),
            text: String::new(),
            consumed: 0,
            started: false,
        }
    }

    /// Decodes more input. Leaves `text` empty at the end of the input.
    fn refill(&mut self) -> io::Result<()> {
        self.text.clear();
        self.consumed = 0;

        while self.text.is_empty() {
            let pending = self.undecoded.len();
            self.undecoded.resize(pending + UTF16_CHUNK_BYTES, 0);
            let read = self.inner.read(&mut self.undecoded[pending..]);
            self.undecoded.truncate(pending + *read.as_ref().unwrap_or(&0));

            let ended = read? == 0;
            if ended && self.undecoded.is_empty() {
                break;
            }
            self.decode(ended);
        }
        Ok(())
    }

    /// Moves the complete characters of `undecoded` to `text`.
    fn decode(&mut self, ended: bool) {
        let (pairs, odd) = self.undecoded.as_chunks::<2>();
        let mut units: Vec<u16> = pairs.iter().map(|pair| self.encoding.unit(*pair)).collect();

        // The second half of a surrogate pair may arrive with the next read.
        let is_high_surrogate = |unit: &u16| (0xd800..0xdc00).contains(unit);
        let mut partial_bytes = odd.len();
        if !ended && units.last().is_some_and(is_high_surrogate) {
            units.pop();
            partial_bytes += 2;
        }

        let mut is_invalid = ended && partial_bytes > 0;
        for character in char::decode_utf16(units) {
            let character = character.unwrap_or_else(|_| {
                is_invalid = true;
                char::REPLACEMENT_CHARACTER
            });
            if self.started || character != '\u{feff}' {
                self.text.push(character);
            }
            self.started = true;
        }
        if is_invalid {
            self.diagnostics.broken_utf16();
        }

        let decoded = self.undecoded.len() - if ended { 0 } else { partial_bytes };
        self.undecoded.drain(..decoded);
    }
}

impl<R: Read> Read for Utf16Reader<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        if self.consumed == self.text.len() {
            self.refill()?;
        }
        let n = (&self.text.as_bytes()[self.consumed..]).read(buf)?;
        self.consumed += n;
        Ok(n)
    }
}
