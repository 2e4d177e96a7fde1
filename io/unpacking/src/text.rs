//! Text normalization: converts UTF-16 to UTF-8, removes zero bytes and fixes CR line endings.

use crate::notes::{Notes, TOO_MANY_ZEROS};
use crate::packing::Encoding;
use std::io::{self, Read};

/// The number of UTF-16 bytes converted at a time.
const UTF16_BYTES: usize = 64 << 10;

/// The length of a run of zero bytes that counts as a gap between records.
const GAP: usize = 4;

/// A reader that removes and counts zero bytes. A gap in the middle of a line ends that line,
/// because another record follows it.
pub(crate) struct WithoutZeros<R> {
    inner: R,
    notes: Notes,
    in_line: bool,
    zeros: usize,
}

impl<R> WithoutZeros<R> {
    pub const fn new(inner: R, notes: Notes) -> Self {
        Self { inner, notes, in_line: false, zeros: 0 }
    }

    /// Compacts `bytes` in place and returns the new length.
    fn keep(&mut self, bytes: &mut [u8]) -> usize {
        let (mut kept, mut left_out) = (0, 0);
        for at in 0..bytes.len() {
            let mut byte = bytes[at];
            if byte == 0 {
                left_out += 1;
                self.zeros += 1;
                if self.zeros != GAP || !self.in_line {
                    continue;
                }
                byte = b'\n';
            } else {
                self.zeros = 0;
            }
            self.in_line = byte != b'\n';
            bytes[kept] = byte;
            kept += 1;
        }
        self.notes.zeros(left_out);
        kept
    }
}

impl<R: Read> Read for WithoutZeros<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        loop {
            let n = self.inner.read(buf)?;
            let bytes = &mut buf[..n];
            let Some(last) = bytes.last() else { return Ok(0) };
            if !bytes.contains(&0) {
                (self.in_line, self.zeros) = (*last != b'\n', 0);
                return Ok(n);
            }
            let kept = self.keep(bytes);
            if self.notes.has_too_many_zeros() {
                return Err(io::Error::other(TOO_MANY_ZEROS));
            }
            if kept > 0 {
                return Ok(kept);
            }
        }
    }
}

/// Returns whether lines end with a lone carriage return, as Mac spreadsheets still write them. A
/// carriage return at the end of `head` is ignored, because its line feed may follow.
pub(crate) fn ends_as_on_old_macs(head: &[u8]) -> bool {
    let returned = head.iter().position(|b| *b == b'\r');
    !head.contains(&b'\n') && returned.is_some_and(|at| head.len() - at > 4)
}

/// A reader that replaces carriage returns with line feeds.
pub(crate) struct NewLines<R>(pub R);

impl<R: Read> Read for NewLines<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let n = self.0.read(buf)?;
        buf[..n].iter_mut().filter(|b| **b == b'\r').for_each(|b| *b = b'\n');
        Ok(n)
    }
}

/// A reader that converts UTF-16 to UTF-8 and strips the BOM.
pub(crate) struct Utf16<R> {
    inner: R,
    encoding: Encoding,
    notes: Notes,
    /// Bytes not yet decoded. Between reads, this is at most a partial character.
    packed: Vec<u8>,
    text: String,
    given: usize,
    begun: bool,
}

impl<R: Read> Utf16<R> {
    pub fn new(inner: R, encoding: Encoding, notes: Notes) -> Self {
        let (packed, text) = (Vec::new(), String::new());
        Self { inner, encoding, notes, packed, text, given: 0, begun: false }
    }

    /// Decodes more input. Leaves `text` empty at the end of the input.
    fn refill(&mut self) -> io::Result<()> {
        self.text.clear();
        self.given = 0;
        while self.text.is_empty() {
            let held = self.packed.len();
            self.packed.resize(held + UTF16_BYTES, 0);
            let read = self.inner.read(&mut self.packed[held..]);
            self.packed.truncate(held + *read.as_ref().unwrap_or(&0));
            let ended = read? == 0;
            if ended && self.packed.is_empty() {
                break;
            }
            self.decode(ended);
        }
        Ok(())
    }

    fn decode(&mut self, ended: bool) {
        let (pairs, odd) = self.packed.as_chunks::<2>();
        let mut units: Vec<u16> = pairs.iter().map(|pair| self.encoding.unit(*pair)).collect();
        let is_first_half = |unit: &u16| (0xd800..0xdc00).contains(unit);
        let mut rest = odd.len();
        if !ended && units.last().is_some_and(is_first_half) {
            units.pop();
            rest += 2;
        }
        let mut broken = ended && rest > 0;
        for character in char::decode_utf16(units) {
            let character = character.unwrap_or_else(|_| {
                broken = true;
                char::REPLACEMENT_CHARACTER
            });
            if self.begun || character != '\u{feff}' {
                self.text.push(character);
            }
            self.begun = true;
        }
        if broken {
            self.notes.broken_utf16();
        }
        let decoded = self.packed.len() - if ended { 0 } else { rest };
        self.packed.drain(..decoded);
    }
}

impl<R: Read> Read for Utf16<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        if self.given == self.text.len() {
            self.refill()?;
        }
        let n = (&self.text.as_bytes()[self.given..]).read(buf)?;
        self.given += n;
        Ok(n)
    }
}
