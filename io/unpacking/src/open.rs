//! Builds the chain of readers that turns a source into text.
//!
//! A *packing* is one layer of format, such as gzip, tar or UTF-16. Each layer is recognized
//! (*sniffed*) by its first bytes, the *head*. A stream cannot be rewound, so the head is then put
//! back in front of the rest.

mod members;

use crate::capture::CaptureText;
use crate::codec::{ByteStream, Decompressor, Seekable};
use crate::diagnostics::{Diagnostics, TOO_MANY_ZEROS};
use crate::error::Error;
use crate::event_log::EventLog;
use crate::journal::JournalExport;
use crate::journal_file::JournalFile;
use crate::login_records::LoginRecords;
use crate::packing::{Encoding, Packing, SNIFF_BYTES, encoding, sniff};
use crate::tar::Tar;
use crate::text::{CrToLf, Transcoder, WithoutZeros, has_cr_line_endings};
use crate::utmp::Layout;
use crate::zip::Zip;
use members::Members;
use std::io::{self, Cursor, Read};

/// The maximum nesting of archives, which allows a collection of collected logs.
const MAX_ARCHIVE_DEPTH: u8 = 2;

/// The length of the longest magic number that must be read in full.
const MAX_MAGIC_BYTES: usize = 10;

/// The maximum number of leading zero bytes. A log truncated while its writer continued starts with
/// as many zeros as its previous size.
const MAX_LEADING_ZEROS: u64 = 64 << 30;

const ZERO_READ_BYTES: usize = 64 << 10;

/// The number of bytes searched for the first line ending of a file.
const FIRST_LINE_BYTES: usize = 64 << 10;

/// The offset of the first file's name in a zip archive.
const ZIP_NAME_AT: usize = 30;

/// The first members that identify a zip-based document, each with its rejection message.
const DOCUMENTS: &[(&str, &str)] = &[
    ("[Content_Types].xml", "Office documents are not supported: export to CSV first"),
    ("mimetype", "Office documents are not supported: export to CSV first"),
    ("META-INF/", "a Java archive is not a log"),
];

const STREAMED_7Z: &str = "7z archives cannot be read as a stream: extract the logs first";

/// The input to unpack.
pub enum Source {
    Stream(Box<dyn Read + Send>),
    File(Box<dyn Seekable>),
}

impl Read for Source {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        match self {
            Self::Stream(stream) => stream.read(buf),
            Self::File(file) => file.read(buf),
        }
    }
}

impl Source {
    /// Replaces the source with one that fails with `pending_error`, if there is one.
    ///
    /// An error that occurred while reading ahead is thus reported after the bytes before it.
    fn or_error(self, pending_error: Option<io::Error>) -> Self {
        pending_error.map_or(self, |error| Self::Stream(Box::new(FailingReader(Some(error)))))
    }
}

/// A reader that yields the text of a source.
pub struct Unpacked {
    text: ByteStream,
    packing: Packing,
    diagnostics: Diagnostics,
}

impl Unpacked {
    /// Detects the format from the first bytes. `source` must be at its start.
    pub fn new(source: Source) -> Result<Self, Error> {
        Self::with_diagnostics(source, Diagnostics::default())
    }

    /// Like [`Self::new`], for text that is not a log and so should not contain long runs of zero
    /// bytes. Opening or reading fails after `max_zeros` of them.
    pub fn with_max_zeros(source: Source, max_zeros: u64) -> Result<Self, Error> {
        Self::with_diagnostics(source, Diagnostics::with_max_zeros(max_zeros))
    }

    fn with_diagnostics(mut source: Source, diagnostics: Diagnostics) -> Result<Self, Error> {
        let (mut head, mut pending_error) = fill(&mut source, MAX_MAGIC_BYTES, SNIFF_BYTES);
        if pending_error.is_none() && head.len() < SNIFF_BYTES && sniff(&head).is_err() {
            // This is not text from a live pipe, so it is safe to block for more bytes.
            let (more, error) = fill(&mut source, SNIFF_BYTES - head.len(), SNIFF_BYTES);
            head.extend(more);
            pending_error = error;
        }
        if head.is_empty()
            && let Some(error) = pending_error
        {
            return Err(error.into());
        }

        source = source.or_error(pending_error);
        let nesting = Nesting { compressions: 0, archives: 0 };
        let (packing, text) = unpack(head, source, nesting, &diagnostics)?;
        Ok(Self { text, packing, diagnostics })
    }

    /// Returns the outermost format of the source.
    pub const fn packing(&self) -> Packing {
        self.packing
    }

    /// Returns one message for each problem so far, such as skipped content.
    pub fn problems(&self) -> Vec<String> {
        self.diagnostics.messages()
    }

    /// Returns whether one of the [`problems`](Self::problems) is a loss of records.
    pub fn has_lost_records(&self) -> bool {
        self.diagnostics.has_lost_records()
    }
}

/// If the source is corrupt, the error carries a [`CorruptInput`](crate::CorruptInput). After an
/// error or the end of input, reads return 0.
impl Read for Unpacked {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let read = self.text.read(buf);
        let is_done = match &read {
            Ok(n) => *n == 0 && !buf.is_empty(),
            Err(error) => error.kind() != io::ErrorKind::Interrupted,
        };
        if is_done {
            self.text = Box::new(io::empty());
        }
        read
    }
}

/// The containers that enclose a stream.
#[derive(Clone, Copy)]
pub(crate) struct Nesting {
    /// The layers of compression inside the innermost archive, or in all if there is none.
    compressions: u8,
    archives: u8,
}

/// Opens a stream that is nested in a container.
pub(crate) fn open(
    mut source: Source,
    nesting: Nesting,
    diagnostics: &Diagnostics,
) -> Result<(Packing, ByteStream), Error> {
    let (head, pending_error) = fill(&mut source, SNIFF_BYTES, SNIFF_BYTES);
    unpack(head, source.or_error(pending_error), nesting, diagnostics)
}

/// Returns the format and the text of a source, from which `head` has already been read.
fn unpack(
    head: Vec<u8>,
    source: Source,
    nesting: Nesting,
    diagnostics: &Diagnostics,
) -> Result<(Packing, ByteStream), Error> {
    let packing = sniff(&head)?;
    let text: ByteStream = match packing {
        Packing::Plain | Packing::Utf16 => open_text(head, source, diagnostics)?,
        Packing::EventLog => open_event_log(head, source, diagnostics)?,
        Packing::Capture => {
            let bytes = Box::new(Cursor::new(head).chain(source));
            Box::new(CaptureText::new(bytes, diagnostics.clone()))
        }
        Packing::Journal => open_journal(head, source, diagnostics)?,
        Packing::JournalFile => Box::new(match source {
            Source::File(file) => JournalFile::from_file(file, diagnostics.clone())?,
            stream => {
                JournalFile::from_stream(Cursor::new(head).chain(stream), diagnostics.clone())?
            }
        }),
        Packing::LoginRecords => {
            let layout = Layout::detect(&head).unwrap_or_default();
            let bytes = Box::new(Cursor::new(head).chain(source));
            Box::new(LoginRecords::new(bytes, layout, diagnostics.clone()))
        }
        Packing::SevenZip => return Err(Error::Unsupported(STREAMED_7Z)),
        Packing::Zip | Packing::Tar => open_archive(packing, head, source, nesting, diagnostics)?,
        Packing::Gzip | Packing::Zstd | Packing::Bzip2 | Packing::Xz => {
            open_compressed(packing, head, source, nesting, diagnostics)?
        }
    };
    Ok((packing, text))
}

fn open_journal(
    head: Vec<u8>,
    source: Source,
    diagnostics: &Diagnostics,
) -> Result<ByteStream, Error> {
    // `open_text` removes zero bytes, which the lengths of binary fields contain. It is used only
    // if the export needs converting. 0xff starts the byte order mark of UTF-16.
    let is_utf16 = head.starts_with(b"\xff");
    let export: ByteStream = if is_utf16 || has_cr_line_endings(&head) {
        open_text(head, source, diagnostics)?
    } else {
        Box::new(Cursor::new(head).chain(source))
    };
    Ok(Box::new(JournalExport::new(export, diagnostics.clone())))
}

fn open_archive(
    packing: Packing,
    head: Vec<u8>,
    source: Source,
    nesting: Nesting,
    diagnostics: &Diagnostics,
) -> Result<ByteStream, Error> {
    if nesting.archives == MAX_ARCHIVE_DEPTH {
        return Err(Error::Unsupported("archive nested too deeply: extract it first"));
    }
    if packing == Packing::Zip
        && let Some(reason) = document_rejection(&head)
    {
        return Err(Error::Unsupported(reason));
    }

    let packed = Box::new(Cursor::new(head).chain(source));
    let nesting = Nesting { compressions: 0, archives: nesting.archives + 1 };
    let members = if packing == Packing::Zip {
        Members::new(Zip::new(packed), nesting, diagnostics.clone())
    } else {
        Members::new(Tar::new(packed), nesting, diagnostics.clone())
    };
    Ok(Box::new(members))
}

/// Returns the message for a zip archive that is one of the [`DOCUMENTS`].
pub(crate) fn document_rejection(head: &[u8]) -> Option<&'static str> {
    let first_name = head.get(ZIP_NAME_AT..)?;
    let (_, reason) = DOCUMENTS.iter().find(|(name, _)| first_name.starts_with(name.as_bytes()))?;
    Some(reason)
}

fn open_compressed(
    packing: Packing,
    head: Vec<u8>,
    source: Source,
    nesting: Nesting,
    diagnostics: &Diagnostics,
) -> Result<ByteStream, Error> {
    // Only gzip may be inside another compression, and inside only one: Firehose can compress the
    // messages of CloudWatch Logs, which are already in gzip.
    let max_outer_layers = u8::from(packing == Packing::Gzip);
    if nesting.compressions > max_outer_layers {
        return Err(Error::Unsupported("compressed repeatedly: decompress it first"));
    }

    let packed = Box::new(Cursor::new(head).chain(source));
    let inner = Source::Stream(Box::new(Decompressor::new(packing, packed)));
    let nesting = Nesting { compressions: nesting.compressions + 1, ..nesting };
    let (_, text) = open(inner, nesting, diagnostics)?;
    Ok(text)
}

/// Opens plain or UTF-16 text. `head` may consist entirely of zeros.
fn open_text(
    mut head: Vec<u8>,
    mut source: Source,
    diagnostics: &Diagnostics,
) -> Result<ByteStream, Error> {
    let mut zeros = 0;
    while !head.is_empty() && head.iter().all(|b| *b == 0) {
        zeros += head.len() as u64;
        diagnostics.add_zeros(head.len() as u64);
        if diagnostics.has_too_many_zeros() {
            return Err(Error::Unsupported(TOO_MANY_ZEROS));
        }
        if zeros > MAX_LEADING_ZEROS {
            return Err(Error::Unsupported("the file contains only zero bytes"));
        }
        let (more, pending_error) = fill(&mut source, 1, ZERO_READ_BYTES);
        head = more;
        source = source.or_error(pending_error);
    }

    // Round down to an even offset, because a UTF-16 code unit may start with a zero byte.
    let first = head.iter().position(|b| *b != 0).unwrap_or_default() & !1;
    let sample = &head[first..head.len().min(first + SNIFF_BYTES)];
    let found = encoding(sample)?;

    // A file can be read ahead to the end of a long first line. A pipe might block.
    if matches!(source, Source::File(_)) && !sample.contains(&b'\n') {
        let (more, pending_error) = fill(&mut source, FIRST_LINE_BYTES, FIRST_LINE_BYTES);
        head.extend(more);
        source = source.or_error(pending_error);
    }

    let has_cr_endings = has_cr_line_endings(&head[first..]);
    let bytes = Cursor::new(head).chain(source);
    let text: ByteStream = match found {
        Encoding::Bytes => Box::new(WithoutZeros::new(bytes, diagnostics.clone())),
        Encoding::Utf16(order) => {
            let utf8 = Transcoder::new(bytes, order, diagnostics.clone());
            Box::new(WithoutZeros::new(utf8, diagnostics.clone()))
        }
    };
    Ok(if has_cr_endings { Box::new(CrToLf(text)) } else { text })
}

fn open_event_log(
    head: Vec<u8>,
    source: Source,
    diagnostics: &Diagnostics,
) -> Result<ByteStream, Error> {
    let log = match source {
        Source::File(file) => EventLog::from_file(file, diagnostics.clone())?,
        Source::Stream(rest) => {
            EventLog::from_stream(Box::new(Cursor::new(head).chain(rest)), diagnostics.clone())?
        }
    };
    Ok(Box::new(log))
}

/// A reader that returns an error once and then EOF.
struct FailingReader(Option<io::Error>);

impl Read for FailingReader {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        self.0.take().map_or(Ok(0), Err)
    }
}

/// Reads between `min` and `max` bytes, or fewer at EOF or on an error, which is also returned.
///
/// It does not wait for more than `min`, so that a slow pipe's line does not wait for the next.
pub(crate) fn fill(reader: &mut impl Read, min: usize, max: usize) -> (Vec<u8>, Option<io::Error>) {
    let mut head = vec![0; max];
    let mut n = 0;
    let mut pending_error = None;
    while n < min {
        match reader.read(&mut head[n..]) {
            Ok(0) => break,
            Ok(more) => n += more,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => {
                pending_error = Some(error);
                break;
            }
        }
    }

    head.truncate(n);
    (head, pending_error)
}
