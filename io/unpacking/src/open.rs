//! From a source to its text, through whatever it is packed in.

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

/// Archives within one another: logs that were collected, and collected again.
const ARCHIVES: u8 = 2;

/// Bytes of the longest magic that must be seen whole.
const MAGIC: usize = 10;

/// Zero bytes before the text: as many as the log had when it was cut while its writer went on.
const ZEROS: u64 = 64 << 30;

/// Zero bytes read at once.
const ZEROS_AT_ONCE: usize = 64 << 10;

/// First members of what is packed as a zip archive, and no archive to people.
const DOCUMENTS: &[(&str, &str)] = &[
    ("[Content_Types].xml", "an Office document is not supported: export it as CSV first"),
    ("mimetype", "an Office document is not supported: export it as CSV first"),
    ("META-INF/", "a Java program is no log"),
];

/// Why there is no text to be had.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The source cannot be read.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// Not a kind of bytes that are read: what it is, and what to do.
    #[error("{0}")]
    Unsupported(&'static str),
}

/// A source that can be read from any place.
pub trait Seekable: Read + Seek + Send {}

impl<T: Read + Seek + Send> Seekable for T {}

/// Where bytes come from.
pub enum Source {
    /// They come once, in their order.
    Stream(Box<dyn Read + Send>),
    /// They lie there.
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
    /// What comes after bytes that were read: the error that ended them, if one did.
    fn or(self, broken: Option<io::Error>) -> Self {
        broken.map_or(self, |error| Self::Stream(Box::new(Broken(Some(error)))))
    }
}

/// The text of a source.
pub struct Unpacked {
    text: Bytes,
    packing: Packing,
    notes: Notes,
}

impl Unpacked {
    /// Looks at the first bytes, from where the source stands: its beginning.
    ///
    /// # Errors
    /// [`Error::Io`] when there are none to be had, [`Error::Unsupported`] for what is no log.
    pub fn new(source: Source) -> Result<Self, Error> {
        Self::with_notes(source, Notes::default())
    }

    /// As [`Self::new`], for text that is not a log and so has no reason to contain long runs of
    /// zero bytes. Opening or reading fails after `max_zeros` of them.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn with_max_zeros(source: Source, max_zeros: u64) -> Result<Self, Error> {
        Self::with_notes(source, Notes::with_max_zeros(max_zeros))
    }

    fn with_notes(mut source: Source, notes: Notes) -> Result<Self, Error> {
        let (mut head, mut broken) = fill(&mut source, MAGIC, SNIFF_BYTES);
        if broken.is_none() && head.len() < SNIFF_BYTES && sniff(&head).is_err() {
            // Not the line that somebody waits for: more of it may tell what it is.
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

    /// How the source itself is packed.
    pub const fn packing(&self) -> Packing {
        self.packing
    }

    /// What was left out or passed over so far, and why, a sentence each.
    pub fn problems(&self) -> Vec<String> {
        self.notes.told()
    }
}

/// Errors hold a [`Damage`](crate::Damage) where the source is damaged. After one, and after the
/// end, there is nothing.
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

/// What lies around some bytes.
#[derive(Clone, Copy)]
pub(crate) struct Within {
    compressed: bool,
    archives: u8,
}

/// The text of what is packed in something else.
pub(crate) fn open(mut source: Source, within: Within, notes: &Notes) -> Result<Opened, Error> {
    let (head, broken) = fill(&mut source, SNIFF_BYTES, SNIFF_BYTES);
    unpack(head, source.or(broken), within, notes)
}

/// How bytes are packed, and their text.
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

/// Text, of which all that was looked at may be zeros.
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
    // UTF-16 may begin with a zero byte of its own.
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

/// Event logs do not begin with their oldest records, so that all of one has to be at hand.
fn event_log(mut head: Vec<u8>, source: Source, notes: &Notes) -> Result<Bytes, Error> {
    let mut rest = match source {
        Source::File(file) => return Ok(Box::new(EventLog::new(file, None, notes.clone())?)),
        Source::Stream(stream) => stream,
    };
    let most = SPOOLED_BYTES + 1 - head.len() as u64;
    // What came before an error is kept.
    let broken = (&mut rest).take(most).read_to_end(&mut head).err();
    if head.len() as u64 > SPOOLED_BYTES {
        return Err(Error::Unsupported(
            "an event log of over 256 MiB is read as a file alone: unpack it first",
        ));
    }
    Ok(Box::new(EventLog::new(Box::new(Cursor::new(head)), broken, notes.clone())?))
}

/// An error where bytes were to come, once.
struct Broken(Option<io::Error>);

impl Read for Broken {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        self.0.take().map_or(Ok(0), Err)
    }
}

/// The next bytes: `least` if there are so many, and the error that ended them. Of a pipe that is
/// slow no more is waited for, so that a line is not held back until the next one.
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
