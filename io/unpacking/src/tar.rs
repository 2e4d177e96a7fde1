//! A streaming tar reader. Each file has a 512-byte header and is padded to a multiple of 512
//! bytes.

use crate::codec::{Bytes, Damage};
use crate::members::{Archive, Member};
use crate::packing::Packing;
use std::io::{self, Read};

const BLOCK: usize = 512;

/// A tar archive, read sequentially.
pub(crate) struct Tar {
    packed: Bytes,
    /// The unread bytes of the current file, which `padding` follows.
    left: u64,
    filling: u64,
}

impl Tar {
    pub const fn new(packed: Bytes) -> Self {
        Self { packed, left: 0, filling: 0 }
    }

    fn skip(&mut self, bytes: u64) -> io::Result<()> {
        let skipped = io::copy(&mut (&mut self.packed).take(bytes), &mut io::sink())?;
        if skipped < bytes { Err(Damage::cut(Packing::Tar)) } else { Ok(()) }
    }
}

/// Parses a numeric field: octal digits, or base-256 for large values.
fn size(field: &[u8]) -> Option<u64> {
    if let Some((0x80, number)) = field.split_first() {
        let (high, low) = number.split_last_chunk()?;
        return high.iter().all(|b| *b == 0).then_some(u64::from_be_bytes(*low));
    }
    let digits = std::str::from_utf8(field).ok()?.trim_matches([' ', '\0']);
    if digits.is_empty() { Some(0) } else { u64::from_str_radix(digits, 8).ok() }
}

/// Verifies the header checksum, for which the checksum field counts as spaces.
fn is_whole(header: &[u8; BLOCK]) -> bool {
    let sum: u64 = header.iter().map(|b| u64::from(*b)).sum();
    let field = &header[148..156];
    let without = sum - field.iter().map(|b| u64::from(*b)).sum::<u64>() + 8 * u64::from(b' ');
    size(field) == Some(without)
}

impl Archive for Tar {
    fn next(&mut self) -> io::Result<Option<Member>> {
        loop {
            self.skip(self.left.saturating_add(self.filling))?;
            (self.left, self.filling) = (0, 0);
            let mut header = [0; BLOCK];
            self.packed.read_exact(&mut header).map_err(|e| match e.kind() {
                io::ErrorKind::UnexpectedEof if Damage::of(&e).is_none() => {
                    Damage::cut(Packing::Tar)
                }
                _ => e,
            })?;
            if header.iter().all(|b| *b == 0) {
                io::copy(&mut self.packed, &mut io::sink())?;
                return Ok(None);
            }
            let size = size(&header[124..136]).filter(|_| is_whole(&header));
            let Some(size) = size else { return Err(Damage::damaged(Packing::Tar)) };
            (self.left, self.filling) = (size, size.wrapping_neg() % BLOCK as u64);
            // Yield only regular files. Directories, links and extension headers such as long names
            // are skipped.
            if matches!(header[156], b'0' | b'7' | 0) {
                let name = header[..100].split(|b| *b == 0).next().unwrap_or_default();
                let name = String::from_utf8_lossy(name).into_owned();
                return Ok(Some(Member { name, packing: Ok(Packing::Plain) }));
            }
        }
    }

    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let most = usize::try_from(self.left).map_or(buf.len(), |left| left.min(buf.len()));
        let n = self.packed.read(&mut buf[..most])?;
        if n == 0 && most > 0 {
            return Err(Damage::cut(Packing::Tar));
        }
        self.left -= n as u64;
        Ok(n)
    }
}
