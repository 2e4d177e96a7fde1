//! A streaming tar reader. Each file has a header block and is padded to whole blocks.

use crate::archive::{Archive, Member};
use crate::codec::{ByteStream, CorruptInput, read_array};
use crate::packing::Packing;
use std::io::{self, Read};
use std::ops::Range;

const BLOCK_BYTES: usize = 512;

// The positions of the fields in a header.
const NAME: Range<usize> = 0..100;
const SIZE: Range<usize> = 124..136;
const CHECKSUM: Range<usize> = 148..156;
const TYPE_FLAG: usize = 156;

/// A tar archive, read sequentially.
pub(crate) struct Tar {
    packed: ByteStream,
    /// The unread bytes of the current file, which `padding` follows.
    remaining: u64,
    padding: u64,
}

impl Tar {
    pub const fn new(packed: ByteStream) -> Self {
        Self { packed, remaining: 0, padding: 0 }
    }

    fn skip(&mut self, bytes: u64) -> io::Result<()> {
        let skipped = io::copy(&mut (&mut self.packed).take(bytes), &mut io::sink())?;
        if skipped < bytes { Err(CorruptInput::truncated(Packing::Tar)) } else { Ok(()) }
    }
}

/// Parses a numeric field: octal digits, or base-256 for large values.
fn parse_number(field: &[u8]) -> Option<u64> {
    if let Some((0x80, number)) = field.split_first() {
        let (high, low) = number.split_last_chunk()?;
        return high.iter().all(|b| *b == 0).then_some(u64::from_be_bytes(*low));
    }

    let digits = std::str::from_utf8(field).ok()?.trim_matches([' ', '\0']);
    if digits.is_empty() { Some(0) } else { u64::from_str_radix(digits, 8).ok() }
}

/// Verifies the header checksum, for which the checksum field counts as spaces.
fn has_valid_checksum(header: &[u8; BLOCK_BYTES]) -> bool {
    let sum = |bytes: &[u8]| bytes.iter().copied().map(u64::from).sum::<u64>();
    let field = &header[CHECKSUM];
    let computed = sum(header) - sum(field) + sum(&[b' '; 8]);
    parse_number(field) == Some(computed)
}

impl Archive for Tar {
    fn next(&mut self) -> io::Result<Option<Member>> {
        loop {
            self.skip(self.remaining.saturating_add(self.padding))?;
            self.remaining = 0;
            self.padding = 0;

            let header: [u8; BLOCK_BYTES] = read_array(&mut self.packed, Packing::Tar)?;
            if header.iter().all(|b| *b == 0) {
                io::copy(&mut self.packed, &mut io::sink())?;
                return Ok(None);
            }

            let size = parse_number(&header[SIZE]).filter(|_| has_valid_checksum(&header));
            let Some(size) = size else { return Err(CorruptInput::damaged(Packing::Tar)) };
            self.remaining = size;
            self.padding = size.wrapping_neg() % BLOCK_BYTES as u64;

            // Skip directories, links and extension headers such as long names.
            if matches!(header[TYPE_FLAG], b'0' | b'7' | 0) {
                let name = header[NAME].split(|b| *b == 0).next().unwrap_or_default();
                let name = String::from_utf8_lossy(name).into_owned();
                return Ok(Some(Member { name, packing: Ok(Packing::Plain) }));
            }
        }
    }

    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let limit = buf.len().min(usize::try_from(self.remaining).unwrap_or(usize::MAX));
        let n = self.packed.read(&mut buf[..limit])?;
        if n == 0 && limit > 0 {
            return Err(CorruptInput::truncated(Packing::Tar));
        }
        self.remaining -= n as u64;
        Ok(n)
    }
}
