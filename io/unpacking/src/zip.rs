//! A streaming zip reader. It uses the local file headers instead of the central directory, so it
//! can read pipes and truncated archives.

use crate::codec::{Bytes, Damage};
use crate::members::{Archive, Member};
use crate::packing::Packing;
use flate2::{Crc, Decompress, FlushDecompress, Status};
use std::io::{self, BufRead, BufReader, Read};

/// The size of the input buffer.
const PACKED_BYTES: usize = 64 << 10;

/// The signature of a local file header.
const FILE: u32 = 0x0403_4b50;

/// The signatures that may follow the last file: the central directory, its end records, a digital
/// signature, or extra data.
const AFTER: [u32; 5] = [0x0201_4b50, 0x0605_4b50, 0x0606_4b50, 0x0505_4b50, 0x0806_4b50];

/// The maximum size of a data descriptor in 32-bit words: a signature, the CRC and two 64-bit
/// sizes.
const WORDS_BEHIND: usize = 6;

/// General purpose flags of a file.
const ENCRYPTED: u16 = 1;
const TOLD_BEHIND: u16 = 1 << 3;

/// The ID of the Zip64 extra field.
const LARGE_SIZES: u16 = 1;

const NO_SIZES: &str = "without the sizes of their members: unpack them first (unzip)";

/// The compression state of the current file.
enum Method {
    Stored,
    Deflated(Decompress),
    /// The file has been read completely.
    Over,
}

/// A zip archive, read sequentially.
pub(crate) struct Zip {
    packed: BufReader<Bytes>,
    method: Method,
    /// The unread compressed bytes of the current file, or `None` if its size is unknown.
    left: Option<u64>,
    /// The CRC from the file header, or `None` if it is in a data descriptor.
    told: Option<u32>,
    /// The CRC of the bytes read, or `None` if another decoder decompresses the file.
    crc: Option<Crc>,
    /// The next signature, once the current file has been finished.
    next: Option<u32>,
}

impl Zip {
    pub fn new(packed: Bytes) -> Self {
        let packed = BufReader::with_capacity(PACKED_BYTES, packed);
        let (method, left) = (Method::Over, Some(0));
        Self { packed, method, left, told: Some(0), crc: None, next: None }
    }

    fn bytes<const N: usize>(&mut self) -> io::Result<[u8; N]> {
        let mut bytes = [0; N];
        match self.packed.read_exact(&mut bytes) {
            Err(e) if e.kind() == io::ErrorKind::UnexpectedEof && Damage::of(&e).is_none() => {
                Err(Damage::cut(Packing::Zip))
            }
            read => read.map(|()| bytes),
        }
    }

    fn field(&mut self, length: u16) -> io::Result<Vec<u8>> {
        let mut field = Vec::new();
        (&mut self.packed).take(length.into()).read_to_end(&mut field)?;
        if field.len() < length.into() { Err(Damage::cut(Packing::Zip)) } else { Ok(field) }
    }

    /// Skips the rest of the current file, verifies its CRC, and reads the next signature.
    fn pass(&mut self) -> io::Result<()> {
        let left = self.left.unwrap_or_default();
        if io::copy(&mut (&mut self.packed).take(left), &mut io::sink())? < left {
            return Err(Damage::cut(Packing::Zip));
        }
        let mut behind = Vec::new();
        while self.next.is_none() {
            let word = u32::from_le_bytes(self.bytes()?);
            if word == FILE || AFTER.contains(&word) {
                self.next = Some(word);
            } else if self.told.is_none() && behind.len() < WORDS_BEHIND {
                behind.push(word);
            } else {
                return Err(Damage { packing: Packing::Zip, what: NO_SIZES }.into());
            }
        }
        let Some(crc) = self.crc.take().map(|crc| crc.sum()) else { return Ok(()) };
        // An optional signature may precede the CRC.
        let whole = match self.told {
            Some(told) => told == crc,
            None => behind.iter().take(2).any(|told| *told == crc),
        };
        if whole { Ok(()) } else { Err(Damage::damaged(Packing::Zip)) }
    }

    /// Reads a local file header and prepares to read its content.
    fn file(&mut self) -> io::Result<Member> {
        let header: [u8; 26] = self.bytes()?;
        let short = |at: usize| u16::from_le_bytes([header[at], header[at + 1]]);
        let long = |at: usize| u32::from(short(at)) | (u32::from(short(at + 2)) << 16);
        let (flags, method) = (short(2), short(4));
        let name = self.field(short(22))?;
        let extra = self.field(short(24))?;
        let packed = match (long(14), long(18)) {
            (u32::MAX, size) => large_size(&extra, size == u32::MAX),
            (packed, _) => Some(u64::from(packed)),
        };
        let Some(packed) = packed else { return Err(Damage::damaged(Packing::Zip)) };
        self.told = (flags & TOLD_BEHIND == 0).then(|| long(10));
        self.left = (self.told.is_some() || packed > 0 || method != 8).then_some(packed);
        self.method = Method::Stored;
        self.crc = None;
        let packing = match method {
            _ if flags & ENCRYPTED != 0 => Err("encrypted: unpack it first, with its password"),
            0 => Ok(Packing::Plain),
            8 => {
                self.method = Method::Deflated(Decompress::new(false));
                Ok(Packing::Plain)
            }
            12 => Ok(Packing::Bzip2),
            93 => Ok(Packing::Zstd),
            95 => Ok(Packing::Xz),
            _ => Err("packed in a rare way: unpack it first (7z x)"),
        };
        if packing == Ok(Packing::Plain) {
            self.crc = Some(Crc::new());
        }
        Ok(Member { name: String::from_utf8_lossy(&name).into_owned(), packing })
    }

    fn stored(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let left = self.left.unwrap_or_default();
        let most = usize::try_from(left).map_or(buf.len(), |left| left.min(buf.len()));
        let n = self.packed.read(&mut buf[..most])?;
        self.left = Some(left - n as u64);
        if n == 0 && most > 0 { Err(Damage::cut(Packing::Zip)) } else { Ok(n) }
    }
}

/// Returns the compressed size from the Zip64 field. It is the `second` value if the uncompressed
/// size is present too.
fn large_size(mut extra: &[u8], second: bool) -> Option<u64> {
    while let Some(([a, b, c, d], rest)) = extra.split_first_chunk() {
        let (field, rest) = rest.split_at_checked(u16::from_le_bytes([*c, *d]).into())?;
        if u16::from_le_bytes([*a, *b]) == LARGE_SIZES {
            let sizes = field.as_chunks::<8>().0;
            return sizes.get(usize::from(second)).map(|size| u64::from_le_bytes(*size));
        }
        extra = rest;
    }
    None
}

/// Inflates some data. Returns the number of bytes produced and whether the stream ended.
fn inflate(
    inflater: &mut Decompress,
    source: &mut BufReader<Bytes>,
    left: &mut Option<u64>,
    buf: &mut [u8],
) -> io::Result<(usize, bool)> {
    loop {
        let packed = source.fill_buf()?;
        let most = left.and_then(|left| usize::try_from(left).ok()).unwrap_or(usize::MAX);
        let packed = &packed[..packed.len().min(most)];
        // Even without more input, the inflater may have buffered output.
        let spent = packed.is_empty();
        let (taken, made) = (inflater.total_in(), inflater.total_out());
        let status = inflater
            .decompress(packed, buf, FlushDecompress::None)
            .map_err(|_| Damage::damaged(Packing::Zip))?;
        let (taken, made) = (inflater.total_in() - taken, inflater.total_out() - made);
        source.consume(taken as usize);
        *left = left.map(|left| left - taken);
        let over = status == Status::StreamEnd;
        if made > 0 || over {
            return Ok((made as usize, over));
        }
        if taken == 0 {
            let cut = spent && *left != Some(0);
            return Err(if cut { Damage::cut } else { Damage::damaged }(Packing::Zip));
        }
    }
}

impl Archive for Zip {
    fn next(&mut self) -> io::Result<Option<Member>> {
        loop {
            if self.left.is_none() {
                // The end of the file can only be found by inflating it.
                let mut passed = [0; 8 << 10];
                while self.read(&mut passed)? > 0 {}
            }
            if self.next.is_none() {
                self.crc = None;
                self.pass()?;
            }
            if self.next.take() != Some(FILE) {
                io::copy(&mut self.packed, &mut io::sink())?;
                return Ok(None);
            }
            let member = self.file()?;
            // Skip directories and macOS resource forks.
            if !member.name.ends_with('/') && !member.name.starts_with("__MACOSX/") {
                return Ok(Some(member));
            }
        }
    }

    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        if buf.is_empty() {
            return Ok(0);
        }
        let n = match &mut self.method {
            Method::Over => 0,
            Method::Stored => self.stored(buf)?,
            Method::Deflated(inflater) => {
                let (n, over) = inflate(inflater, &mut self.packed, &mut self.left, buf)?;
                if over {
                    self.method = Method::Over;
                    self.left.get_or_insert(0);
                }
                n
            }
        };
        if let Some(crc) = &mut self.crc {
            crc.update(&buf[..n]);
        }
        if n == 0 && self.next.is_none() {
            self.pass()?;
        }
        Ok(n)
    }
}
