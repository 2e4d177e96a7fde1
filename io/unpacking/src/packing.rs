//! What first bytes say: how a source is packed, whether it is text, or why it is not read.

/// Bytes looked at: enough for tar's magic at 257.
pub const SNIFF_BYTES: usize = 512;

/// How bytes are packed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Packing {
    /// As they are.
    #[default]
    Plain,
    /// Text in UTF-16.
    Utf16,
    /// Gzip, of one or more members, as all that compress.
    Gzip,
    /// Zstandard.
    Zstd,
    /// Bzip2.
    Bzip2,
    /// XZ.
    Xz,
    /// A zip archive.
    Zip,
    /// A tar archive.
    Tar,
    /// A Windows event log.
    EventLog,
    /// What `journalctl -o export` writes.
    Journal,
}

impl Packing {
    /// Its name, as in "gzip data".
    pub const fn name(self) -> &'static str {
        match self {
            Self::Plain => "plain",
            Self::Utf16 => "UTF-16",
            Self::Gzip => "gzip",
            Self::Zstd => "zstd",
            Self::Bzip2 => "bzip2",
            Self::Xz => "xz",
            Self::Zip => "zip",
            Self::Tar => "tar",
            Self::EventLog => "event log",
            Self::Journal => "journal export",
        }
    }
}

const PACKED: &[(&[u8], Packing)] = &[
    (b"\x1f\x8b\x08", Packing::Gzip),
    (b"\x28\xb5\x2f\xfd", Packing::Zstd),
    (b"\xfd7zXZ\0", Packing::Xz),
    (b"PK\x03\x04", Packing::Zip),
    (b"PK\x05\x06", Packing::Zip), // without members
    (b"ElfFile\0", Packing::EventLog),
    (b"__CURSOR=", Packing::Journal),
];

/// What is not read, and what to do about it.
const UNSUPPORTED: &[(&[u8], &str)] = &[
    (b"\xfd7zXZ\0\0\x0a", "xz with SHA-256 sums is not supported: decompress it first (xz -d)"),
    (b"\x04\x22\x4d\x18", "lz4 is not supported: decompress it first (lz4 -d)"),
    (b"7z\xbc\xaf\x27\x1c", "a 7z archive is not supported: unpack it first"),
    (b"Rar!\x1a\x07", "a rar archive is not supported: unpack it first"),
    (b"PK\x07\x08", "a zip archive in several parts is not supported: unpack it first"),
    (b"\xa1\xb2\xc3\xd4", CAPTURE),
    (b"\xd4\xc3\xb2\xa1", CAPTURE),
    (b"\xa1\xb2\x3c\x4d", CAPTURE),
    (b"\x4d\x3c\xb2\xa1", CAPTURE),
    (b"\x0a\x0d\x0d\x0a", CAPTURE),
    (b"LPKSHHRH", "a journal itself is not supported: export it first (journalctl -o json --file)"),
    (b"PAR1", "parquet is not supported: export it as CSV or JSON lines first"),
    (b"%PDF-", "a PDF is no log"),
];

const CAPTURE: &str = "a packet capture is not supported: run zeek -r or suricata -r on it first";

const BINARY: &str = "a binary file is not supported";

/// The packing of what begins with `head`, or why it is not read. Nothing at all is plain.
///
/// # Errors
/// What it is, and what to do.
pub fn sniff(head: &[u8]) -> Result<Packing, &'static str> {
    if let Some((_, why)) = UNSUPPORTED.iter().find(|(magic, _)| head.starts_with(magic)) {
        return Err(why);
    }
    if let Some((_, packing)) = PACKED.iter().find(|(magic, _)| head.starts_with(magic)) {
        return Ok(*packing);
    }
    if head.starts_with(b"BZh") && head.get(4..10) == Some(b"1AY&SY") {
        return Ok(Packing::Bzip2);
    }
    // What writes zstd on several cores puts a frame without content first.
    if head.first().is_some_and(|b| b >> 4 == 5) && head.get(1..4) == Some(b"\x2a\x4d\x18") {
        return Ok(Packing::Zstd);
    }
    if head.get(257..262) == Some(b"ustar") {
        return Ok(Packing::Tar);
    }
    Ok(match encoding(head)? {
        Encoding::Bytes => Packing::Plain,
        Encoding::Utf16Le | Encoding::Utf16Be => Packing::Utf16,
    })
}

/// How text is written down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Encoding {
    /// A byte or more a character; told to be UTF-8 further on.
    Bytes,
    /// UTF-16, the lower byte first.
    Utf16Le,
    /// UTF-16, the higher byte first.
    Utf16Be,
}

impl Encoding {
    /// The number that two bytes are.
    pub(crate) const fn unit(self, pair: [u8; 2]) -> u16 {
        match self {
            Self::Utf16Be => u16::from_be_bytes(pair),
            _ => u16::from_le_bytes(pair),
        }
    }
}

/// How unpacked bytes are written down, if they can be a log.
///
/// Zero bytes are no text. They are where a log was cut while its writer went on at its old place,
/// where power was lost, or between the letters of UTF-16; any other file with them is a program,
/// an image or a database.
pub(crate) fn encoding(head: &[u8]) -> Result<Encoding, &'static str> {
    if head.starts_with(b"\xff\xfe") {
        return Ok(Encoding::Utf16Le);
    }
    if head.starts_with(b"\xfe\xff") {
        return Ok(Encoding::Utf16Be);
    }
    if !head.contains(&0) {
        return Ok(Encoding::Bytes);
    }
    let unmarked = [Encoding::Utf16Le, Encoding::Utf16Be];
    if let Some(found) = unmarked.into_iter().find(|encoding| is_utf16(head, *encoding)) {
        return Ok(found);
    }
    let text: Vec<u8> = head.iter().copied().filter(|b| *b != 0).collect();
    let first = head.iter().position(|b| *b != 0).unwrap_or(head.len());
    // Tables of short names between zeros, as `lastlog`, have no lines.
    let lines = !head[first..].contains(&0) || text.contains(&b'\n');
    let whole = match std::str::from_utf8(&text) {
        Ok(_) => true,
        // The last character may go on behind the head.
        Err(e) => e.error_len().is_none() || !head[first..].contains(&0),
    };
    if lines && whole && !text.iter().copied().any(is_control) {
        Ok(Encoding::Bytes)
    } else {
        Err(BINARY)
    }
}

/// Whether these are letters of UTF-16: mostly ASCII, and none that no text has.
fn is_utf16(head: &[u8], encoding: Encoding) -> bool {
    let units: Vec<u16> = head.as_chunks::<2>().0.iter().map(|pair| encoding.unit(*pair)).collect();
    let ascii = units.iter().filter(|unit| **unit < 0x80).count();
    let letters = |unit: &u16| u8::try_from(*unit).map_or(true, |b| b != 0 && !is_control(b));
    !units.is_empty() && ascii * 2 > units.len() && units.iter().all(letters)
}

/// Whether it is a control character that logs do not have; they have tabs, and colours.
const fn is_control(byte: u8) -> bool {
    byte < 0x20 && !matches!(byte, b'\t' | b'\n' | b'\r' | 0x0b | 0x0c | 0x08 | 0x1b)
}
