//! Detects the container format and text encoding of a source from its first bytes.

use crate::utmp::Layout;
use encoding_rs::{UTF_8, UTF_16BE, UTF_16LE};

/// The number of bytes inspected, which covers tar's magic number at offset 257.
pub const SNIFF_BYTES: usize = 512;

/// The container format or encoding of a source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Packing {
    #[default]
    Plain,
    Utf16,
    /// Gzip. Like the other compression formats, it may have several members.
    Gzip,
    Zstd,
    Bzip2,
    Xz,
    Zip,
    Tar,
    SevenZip,
    EventLog,
    /// The output of `journalctl -o export`.
    Journal,
    /// A binary file of the systemd journal.
    JournalFile,
    /// A `wtmp` or `btmp` file.
    LoginRecords,
    /// A pcap or pcapng file.
    Capture,
}

impl Packing {
    /// Returns the name used in messages, as in "gzip data".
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
            Self::SevenZip => "7z",
            Self::JournalFile => "journal",
            Self::LoginRecords => "login record",
            Self::EventLog => "event log",
            Self::Journal => "journal export",
            Self::Capture => "packet capture",
        }
    }
}

const MAGIC_NUMBERS: &[(&[u8], Packing)] = &[
    (b"\x1f\x8b\x08", Packing::Gzip),
    (b"\x28\xb5\x2f\xfd", Packing::Zstd),
    (b"\xfd7zXZ\0", Packing::Xz),
    (b"PK\x03\x04", Packing::Zip),
    (b"PK\x05\x06", Packing::Zip), // An empty archive.
    (b"7z\xbc\xaf\x27\x1c", Packing::SevenZip),
    (b"LPKSHHRH", Packing::JournalFile),
    (b"ElfFile\0", Packing::EventLog),
    (b"\xa1\xb2\xc3\xd4", Packing::Capture),
    (b"\xd4\xc3\xb2\xa1", Packing::Capture),
    (b"\xa1\xb2\x3c\x4d", Packing::Capture),
    (b"\x4d\x3c\xb2\xa1", Packing::Capture),
    (b"\x0a\x0d\x0d\x0a", Packing::Capture),
    (b"__CURSOR=", Packing::Journal),
    // The same after an editor or PowerShell has saved it with a byte order mark.
    (b"\xef\xbb\xbf__CURSOR=", Packing::Journal),
    (b"\xff\xfe_\0_\0C\0U\0R\0S\0O\0R\0=\0", Packing::Journal),
];

/// The magic numbers of unsupported formats, each with advice.
const UNSUPPORTED: &[(&[u8], &str)] = &[
    (b"\xfd7zXZ\0\0\x0a", "xz with SHA-256 checksums is not supported: decompress it (xz -d)"),
    (b"\x04\x22\x4d\x18", "lz4 is not supported: decompress it first (lz4 -d)"),
    (b"Rar!\x1a\x07", "rar archives are not supported: extract the logs first"),
    (b"PK\x07\x08", "multi-part zip archives are not supported: extract the logs first"),
    (b"PAR1", "Parquet is not supported: export to CSV or JSON Lines first"),
];

/// A format that cannot be read as a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum UnsupportedFormat {
    /// A format that can hold logs.
    Known {
        advice: &'static str,
    },
    Pdf,
    /// Any other content that is not text.
    Binary,
}

impl UnsupportedFormat {
    pub const fn message(self) -> &'static str {
        match self {
            Self::Known { advice } => advice,
            Self::Pdf => "a PDF is not a log",
            Self::Binary => "binary files are not supported",
        }
    }

    pub const fn can_hold_logs(self) -> bool {
        matches!(self, Self::Known { .. })
    }
}

/// Detects the format of a source that starts with `head`. Empty input is plain. The error names
/// the unsupported format and gives advice.
pub fn sniff(head: &[u8]) -> Result<Packing, UnsupportedFormat> {
    if let Some(&(_, advice)) = UNSUPPORTED.iter().find(|(magic, _)| head.starts_with(magic)) {
        return Err(UnsupportedFormat::Known { advice });
    }
    if head.starts_with(b"%PDF-") {
        return Err(UnsupportedFormat::Pdf);
    }
    if let Some((_, packing)) = MAGIC_NUMBERS.iter().find(|(magic, _)| head.starts_with(magic)) {
        return Ok(*packing);
    }

    // A digit for the block size lies between the magic numbers of the file and its first block.
    if head.starts_with(b"BZh") && head.get(4..10) == Some(b"1AY&SY") {
        return Ok(Packing::Bzip2);
    }
    // Parallel zstd compressors start with a skippable frame, whose first byte is 0x50 to 0x5f.
    if head.first().is_some_and(|b| b >> 4 == 5) && head.get(1..4) == Some(b"\x2a\x4d\x18") {
        return Ok(Packing::Zstd);
    }
    if head.get(257..262) == Some(b"ustar") {
        return Ok(Packing::Tar);
    }
    if Layout::detect(head).is_some() {
        return Ok(Packing::LoginRecords);
    }

    Ok(match encoding(head)? {
        Encoding::Bytes => Packing::Plain,
        Encoding::Utf16(_) => Packing::Utf16,
    })
}

/// A text encoding.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Encoding {
    /// A byte-oriented encoding. UTF-8 is validated later.
    Bytes,
    /// UTF-16 in one of its byte orders.
    Utf16(&'static encoding_rs::Encoding),
}

/// Detects the encoding of unpacked bytes, or rejects them as binary.
///
/// Zero bytes occur in logs only after a truncation while the writer continued, after a power loss,
/// or in UTF-16. Any other file that contains them is a program, an image or a database.
pub(crate) fn encoding(head: &[u8]) -> Result<Encoding, UnsupportedFormat> {
    if let Some((marked, _)) = encoding_rs::Encoding::for_bom(head)
        && marked != UTF_8
    {
        return Ok(Encoding::Utf16(marked));
    }
    if !head.contains(&0) {
        return Ok(Encoding::Bytes);
    }

    // The later parts of a file that was split have no byte order mark.
    if let Some(order) = [UTF_16LE, UTF_16BE].into_iter().find(|order| is_utf16(head, order)) {
        return Ok(Encoding::Utf16(order));
    }
    if is_text_with_zeros(head) { Ok(Encoding::Bytes) } else { Err(UnsupportedFormat::Binary) }
}

/// Returns whether `head` is plausible text once its zero bytes are removed.
fn is_text_with_zeros(head: &[u8]) -> bool {
    let text: Vec<u8> = head.iter().copied().filter(|b| *b != 0).collect();
    let first = head.iter().position(|b| *b != 0).unwrap_or(head.len());
    let has_only_leading_zeros = !head[first..].contains(&0);

    // Zero-padded tables of short names, such as `lastlog`, have no newlines.
    let has_lines = has_only_leading_zeros || text.contains(&b'\n');
    let is_utf8 = match std::str::from_utf8(&text) {
        Ok(_) => true,
        // The last character may continue beyond `head`. After only leading zeros, any encoding is
        // accepted, as it is in a file without zeros.
        Err(error) => error.error_len().is_none() || has_only_leading_zeros,
    };
    has_lines && is_utf8 && !text.iter().copied().any(is_control)
}

/// Returns whether `head` is plausible UTF-16: mostly ASCII, without NUL or odd control characters.
fn is_utf16(head: &[u8], order: &'static encoding_rs::Encoding) -> bool {
    let (text, _) = order.decode_without_bom_handling(head);
    let ascii = text.bytes().filter(u8::is_ascii).count();
    ascii * 2 > head.len() / 2 && !text.bytes().any(is_control)
}

/// Returns whether `byte` is a control character other than whitespace and terminal escapes.
const fn is_control(byte: u8) -> bool {
    byte < 0x20 && !matches!(byte, b'\t' | b'\n' | b'\r' | 0x0b | 0x0c | 0x08 | 0x1b)
}
