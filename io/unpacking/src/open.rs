//! Builds the chain of readers that turns a source into text.

use crate::codec::{Bytes, Decoder};
use crate::event_log::{EventLog, SPOOLED_BYTES};
use crate::journal::Journal;
use crate::members::Members;
use crate::notes::{Notes, TOO_MANY_ZEROS};
use crate::packing::{Encoding, Packing, SNIFF_BYTES, encoding, sniff};
use crate::tar::Tar;
use crate::text::{NewLines, Utf16, WithoutZeros, ends_as_on_old_macs};
use crate::zip::Zip;
use std::io::{self, Cursor, Read, Seek};

/// The maximum nesting of archives, which allows a collection of collected logs.
const ARCHIVES: u8 = 2;

/// The length of the longest magic number that must be read in full.
const MAGIC: usize = 10;

/// The maximum number of leading zero bytes. A log truncated while its writer continued starts with
/// as many zeros as its previous size.
const ZEROS: u64 = 64 << 30;

/// The read size when skipping zero bytes.
const ZEROS_AT_ONCE: usize = 64 << 10;

/// The first members that identify a zip-based document, each with its rejection message.
const DOCUMENTS: &[(&str, &str)] = &[
    ("[Content_Types].xml", "an Office document is not supported: export it as CSV first"),
    ("mimetype", "an Office document is not supported: export it as CSV first"),
    ("META-INF/", "a Java program is no log"),
];

/// An error from opening a source.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The format is unsupported. The message names it and gives advice.
    #[error("{0}")]
    Unsupported(&'static str),
}

/// A source that supports random access.
pub trait Seekable: Read + Seek + Send {}

impl<T: Read + Seek + Send> Seekable for T {}

/// The input to unpack.
pub enum Source {
    /// A sequential stream.
    Stream(Box<dyn Read + Send>),
    /// A seekable file.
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
    fn or(self, broken: Option<io::Error>) -> Self {
        broken.map_or(self, |error| Self::Stream(Box::new(Broken(Some(error)))))
    }
}

/// A reader that yields the text of a source.
pub struct Unpacked {
    text: Bytes,
    packing: Packing,
    notes: Notes,
}

impl Unpacked {
    /// Detects the format from the first bytes. `source` must be at its start.
    ///
    /// # Errors
    /// Returns [`Error::Io`] if the first read fails, and [`Error::Unsupported`] if the content is
    /// not a supported log.
    pub fn new(source: Source) -> Result<Self, Error> {
        Self::with_notes(source, Notes::default())
    }

    /// Like [`Self::new`], for text that is not a log and so should not contain long runs of zero
    /// bytes. Opening or reading fails after `max_zeros` of them.
    ///
    /// # Errors
    /// See [`Self::new`].
    pub fn with_max_zeros(source: Source, max_zeros: u64) -> Result<Self, Error> {
        Self::with_notes(source, Notes::with_max_zeros(max_zeros))
    }

    fn with_notes(mut source: Source, notes: Notes) -> Result<Self, Error> {
        let (mut head, mut broken) = fill(&mut source, MAGIC, SNIFF_BYTES);
        if broken.is_none() && head.len() < SNIFF_BYTES && sniff(&head).is_err() {
            // This is not text from a live pipe, so it is safe to block for more bytes to identify
            // it.
            let (more, error) = fill(&mut source, SNIFF_BYTES - head.len(), SNIFF_BYTES);
            head.extend(more);
            broken = error;
        }
        if head.is_empty() {
            broken.take().map_or(Ok(()), Err)?;
        }
        source = source.or(broken);
        let within = Within { compressed: false, archives: 0 };
        let (packing, text) = unpack(head, source, within, &notes)?;
        Ok(Self { text, packing, notes })
    }

    /// Returns the outermost format of the source.
    pub const fn packing(&self) -> Packing {
        self.packing
    }

    /// Returns one message for each problem so far, such as skipped content.
    pub fn problems(&self) -> Vec<String> {
        self.notes.told()
    }
}

/// If the source is corrupt, the error carries a [`CorruptInput`](crate::CorruptInput). After an
/// error or the end of input, reads return 0.
impl Read for Unpacked {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let read = self.text.read(buf);
        let over = match &read {
            Ok(n) => *n == 0 && !buf.is_empty(),
            Err(e) => e.kind() != io::ErrorKind::Interrupted,
        };
        if over {
            self.text = Box::new(io::empty());
        }
        read
    }
}

/// The containers that enclose a stream.
#[derive(Clone, Copy)]
pub(crate) struct Within {
    compressed: bool,
    archives: u8,
}

/// Opens a stream that is nested in a container.
pub(crate) fn open(mut source: Source, within: Within, notes: &Notes) -> Result<Opened, Error> {
    let (head, broken) = fill(&mut source, SNIFF_BYTES, SNIFF_BYTES);
    unpack(head, source.or(broken), within, notes)
}

/// The format of a stream and a reader for its text.
pub(crate) type Opened = (Packing, Bytes);

fn unpack(head: Vec<u8>, source: Source, within: Within, notes: &Notes) -> Result<Opened, Error> {
    let packing = sniff(&head).map_err(Error::Unsupported)?;
    let text: Bytes = match packing {
        Packing::Plain | Packing::Utf16 => text(head, source, notes)?,
        Packing::EventLog => event_log(head, source, notes)?,
        Packing::Journal => {
            Box::new(Journal::new(Box::new(Cursor::new(head).chain(source)), notes.clone()))
        }
        Packing::Zip | Packing::Tar => {
            if within.archives == ARCHIVES {
                return Err(Error::Unsupported("an archive within two others: unpack it first"));
            }
            let is = |(name, _): &&(&str, &str)| {
                packing == Packing::Zip
                    && head.get(30..).is_some_and(|n| n.starts_with(name.as_bytes()))
            };
            if let Some((_, why)) = DOCUMENTS.iter().find(is) {
                return Err(Error::Unsupported(why));
            }
            let (packed, notes) = (Box::new(Cursor::new(head).chain(source)), notes.clone());
            let within = Within { compressed: false, archives: within.archives + 1 };
            if packing == Packing::Zip {
                Box::new(Members::new(Zip::new(packed), within, notes))
            } else {
                Box::new(Members::new(Tar::new(packed), within, notes))
            }
        }
        Packing::Gzip | Packing::Zstd | Packing::Bzip2 | Packing::Xz => {
            if within.compressed {
                return Err(Error::Unsupported("compressed twice: decompress it once first"));
            }
            let packed = Cursor::new(head).chain(source);
            let inner = Source::Stream(Box::new(Decoder::new(packing, Box::new(packed))));
            open(inner, Within { compressed: true, ..within }, notes)?.1
        }
    };
    Ok((packing, text))
}

/// Opens plain or UTF-16 text. `head` may consist entirely of zeros.
fn text(mut head: Vec<u8>, mut source: Source, notes: &Notes) -> Result<Bytes, Error> {
    let mut zeros = 0;
    while !head.is_empty() && head.iter().all(|b| *b == 0) {
        zeros += head.len() as u64;
        notes.zeros(head.len() as u64);
        if notes.has_too_many_zeros() {
            return Err(Error::Unsupported(TOO_MANY_ZEROS));
        }
        if zeros > ZEROS {
            return Err(Error::Unsupported("nothing but zero bytes"));
        }
        let (more, broken) = fill(&mut source, 1, ZEROS_AT_ONCE);
        (head, source) = (more, source.or(broken));
    }
    // Keep the alignment, because a UTF-16 code unit may start with a zero byte.
    let first = head.iter().position(|b| *b != 0).unwrap_or_default() & !1;
    let seen = &head[first..head.len().min(first + SNIFF_BYTES)];
    let found = encoding(seen).map_err(Error::Unsupported)?;
    let old_ends = ends_as_on_old_macs(seen);
    let bytes = Cursor::new(head).chain(source);
    let text: Bytes = match found {
        Encoding::Bytes => Box::new(WithoutZeros::new(bytes, notes.clone())),
        utf16 => {
            let utf8 = Utf16::new(bytes, utf16, notes.clone());
            Box::new(WithoutZeros::new(utf8, notes.clone()))
        }
    };
    Ok(if old_ends { Box::new(NewLines(text)) } else { text })
}

/// Opens an event log. Its oldest record may be anywhere, so a stream is buffered completely.
fn event_log(mut head: Vec<u8>, source: Source, notes: &Notes) -> Result<Bytes, Error> {
    let mut rest = match source {
        Source::File(file) => return Ok(Box::new(EventLog::new(file, None, notes.clone())?)),
        Source::Stream(stream) => stream,
    };
    let most = SPOOLED_BYTES + 1 - head.len() as u64;
    // Bytes read before an error are still used.
    let broken = (&mut rest).take(most).read_to_end(&mut head).err();
    if head.len() as u64 > SPOOLED_BYTES {
        return Err(Error::Unsupported(
            "an event log of over 256 MiB is read as a file alone: unpack it first",
        ));
    }
    Ok(Box::new(EventLog::new(Box::new(Cursor::new(head)), broken, notes.clone())?))
}

/// A reader that returns an error once and then EOF.
struct Broken(Option<io::Error>);

impl Read for Broken {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        self.0.take().map_or(Ok(0), Err)
    }
}

/// Reads between `min` and `max` bytes, or fewer at EOF or on an error, which is also returned.
///
/// It does not wait for more than `min`, so that a line from a slow pipe is not delayed until the
/// next one.
fn fill(reader: &mut impl Read, least: usize, most: usize) -> (Vec<u8>, Option<io::Error>) {
    let mut head = vec![0; most];
    let (mut n, mut broken) = (0, None);
    while n < least {
        match reader.read(&mut head[n..]) {
            Ok(0) => break,
            Ok(more) => n += more,
            Err(e) if e.kind() == io::ErrorKind::Interrupted => {}
            Err(e) => {
                broken = Some(e);
                break;
            }
        }
    }
    head.truncate(n);
    (head, broken)
}
