//! Reads a file, a pipe or standard input, decompressing it if necessary.
//!
//! Chunks are not aligned to lines. All valid data before an error is returned before the error.

use super::fingerprint::{END_BYTES, Fingerprint};
use super::scratch::ScratchDir;
use std::cell::Cell;
use std::fmt;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use unpacking::{CorruptInput, Error as Refusal, Packing, Source, Unpacked};

/// The read size: large enough to amortize system calls, and small enough to stay in the L2 cache.
pub const CHUNK_BYTES: usize = 128 << 10;

thread_local! {
    /// The buffer for reads, which must be initialized. Reusing it makes a read cost only as much
    /// as it returns. It belongs to the thread, because thousands of files may be followed at once.
    static READ_BUFFER: Cell<Option<Vec<u8>>> = const { Cell::new(None) };
}

/// The location of an input.
#[derive(Clone, Debug, PartialEq, Eq, derive_more::From)]
pub enum InputLocation {
    Stdin,
    File(PathBuf),
    #[from]
    Member(Member),
}

/// A file that has been [extracted](crate::extraction) from an archive. It exists for as long as
/// this value does.
#[derive(Clone, Debug)]
pub struct Member {
    /// The path of the archive, followed by that within it.
    name: PathBuf,
    /// The path of the temporary file.
    path: PathBuf,
    _scratch: Arc<ScratchDir>,
}

impl Member {
    pub(crate) const fn new(name: PathBuf, path: PathBuf, scratch: Arc<ScratchDir>) -> Self {
        Self { name, path, _scratch: scratch }
    }
}

impl PartialEq for Member {
    fn eq(&self, other: &Self) -> bool {
        self.path == other.path
    }
}

impl Eq for Member {}

impl InputLocation {
    /// Returns the path from which the input is read.
    pub fn path(&self) -> Option<&Path> {
        match self {
            Self::Stdin => None,
            Self::File(path) | Self::Member(Member { path, .. }) => Some(path),
        }
    }

    /// Returns the path by which the user knows the input.
    pub fn name(&self) -> &Path {
        match self {
            Self::Stdin => Path::new("-"),
            Self::File(name) | Self::Member(Member { name, .. }) => name,
        }
    }

    /// Returns whether the input can be read a second time, which a pipe cannot.
    pub fn is_regular_file(&self) -> bool {
        self.path().is_some_and(Path::is_file)
    }
}

impl fmt::Display for InputLocation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.name().display().fmt(f)
    }
}

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{name}: {source}")]
    Io { name: String, source: io::Error },
    /// The file type is not supported. `reason` names it and gives advice.
    #[error("{name}: {reason}")]
    Unsupported { name: String, reason: &'static str },
    /// Compressed data is truncated or corrupt. Everything before that point was returned.
    #[error("{name}: {damage} at byte {compressed} (byte {decompressed} after decompression)")]
    Damaged { name: String, damage: CorruptInput, compressed: u64, decompressed: u64 },
}

struct CountingReader<R> {
    inner: R,
    count: Arc<AtomicU64>,
}

impl<R: Read> Read for CountingReader<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let length = self.inner.read(buf)?;
        self.count.fetch_add(length as u64, Ordering::Relaxed);
        Ok(length)
    }
}

impl<R: Seek> Seek for CountingReader<R> {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        self.inner.seek(to)
    }
}

/// For callers that read to the end and need no resume position.
impl Read for ByteSource {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let read = if self.peeked.is_empty() {
            self.text.read(buf)?
        } else {
            let read = self.peeked.as_slice().read(buf)?;
            self.peeked.drain(..read);
            read
        };
        self.produced += read as u64;
        Ok(read)
    }
}

/// The decompressed content of one input.
pub struct ByteSource {
    name: String,
    text: Unpacked,
    /// Bytes that `peek` took from `text`, and that the next reads return first.
    peeked: Vec<u8>,
    /// The bytes read from the input, before decompression.
    consumed: Arc<AtomicU64>,
    /// The decompressed bytes returned to the caller.
    produced: u64,
}

impl ByteSource {
    /// Opens an input and detects its format.
    pub fn open(location: &InputLocation) -> Result<Self, Error> {
        let name = location.to_string();
        let Some(path) = location.path() else { return Self::new(name, io::stdin()) };
        let opened = File::open(path).and_then(|file| Ok((file.metadata()?.is_file(), file)));
        match opened {
            Ok((true, file)) => Self::unpack(name, file, |file| Source::File(Box::new(file))),
            Ok((false, pipe)) => Self::new(name, pipe),
            Err(source) => Err(Error::Io { name, source }),
        }
    }

    pub fn new(name: String, reader: impl Read + Send + 'static) -> Result<Self, Error> {
        Self::unpack(name, reader, |reader| Source::Stream(Box::new(reader)))
    }

    /// Detects the format of `inner` and counts the bytes read from it. `source` declares whether
    /// it can seek, which spares some formats from being buffered.
    fn unpack<R>(
        name: String,
        inner: R,
        source: impl FnOnce(CountingReader<R>) -> Source,
    ) -> Result<Self, Error> {
        let consumed = Arc::new(AtomicU64::new(0));
        let counted = CountingReader { inner, count: Arc::clone(&consumed) };
        match Unpacked::new(source(counted)) {
            Ok(text) => Ok(Self { name, text, peeked: Vec::new(), consumed, produced: 0 }),
            Err(Refusal::Unsupported(reason)) => Err(Error::Unsupported { name, reason }),
            Err(Refusal::Io(source)) => {
                Err(read_error(name, source, consumed.load(Ordering::Relaxed), 0))
            }
        }
    }

    /// Appends up to [`CHUNK_BYTES`] to `out` and returns their number, or 0 at the end. A pipe
    /// returns the bytes available. An error is final, and is returned only after all valid data
    /// before it.
    pub fn read_chunk(&mut self, out: &mut Vec<u8>) -> Result<usize, Error> {
        append_chunk(out, |buffer| self.read(buffer)).map_err(|source| self.read_error(source))
    }

    /// Returns at least `bytes` upcoming bytes, or fewer at the end, without consuming them.
    pub fn peek(&mut self, bytes: usize) -> Result<&[u8], Error> {
        while self.peeked.len() < bytes {
            match append_chunk(&mut self.peeked, |buffer| self.text.read(buffer)) {
                Ok(0) => break,
                Ok(_) => {}
                Err(error) => return Err(self.read_error(error)),
            }
        }
        Ok(&self.peeked)
    }

    /// Skips `bytes` bytes. Returns `false` if the input is shorter.
    pub fn skip(&mut self, bytes: u64) -> Result<bool, Error> {
        let skipped = io::copy(&mut self.by_ref().take(bytes), &mut io::sink());
        Ok(skipped.map_err(|error| self.read_error(error))? == bytes)
    }

    /// Skips `offset` bytes and fingerprints the last ones, if they exist and match `tail`.
    /// That shows that the input is still the one from which `tail` was taken, so reading can
    /// resume.
    pub fn skip_verified(
        &mut self,
        offset: u64,
        tail: Fingerprint,
    ) -> Result<Option<Fingerprint>, Error> {
        let length = offset.min(END_BYTES as u64);
        if !self.skip(offset - length)? {
            return Ok(None);
        }

        let mut bytes = Vec::new();
        self.by_ref()
            .take(length)
            .read_to_end(&mut bytes)
            .map_err(|error| self.read_error(error))?;
        let same = bytes.len() as u64 == length && tail.matches_end(&bytes);
        Ok(same.then(|| Fingerprint::new(&bytes)))
    }

    fn read_error(&self, source: io::Error) -> Error {
        read_error(self.name.clone(), source, self.consumed(), self.produced)
    }

    pub const fn packing(&self) -> Packing {
        self.text.packing()
    }

    /// Returns a description of each part skipped so far.
    pub fn problems(&self) -> Vec<String> {
        self.text.problems()
    }

    /// Returns whether one of the [`problems`](Self::problems) is a loss of records.
    pub fn has_lost_records(&self) -> bool {
        self.text.has_lost_records()
    }

    /// Returns the raw bytes read so far, before decompression. Compare with
    /// [`InputFile::size`](super::walk::InputFile::size) for progress.
    pub fn consumed(&self) -> u64 {
        self.consumed.load(Ordering::Relaxed)
    }

    /// Returns the offset of the next decompressed byte.
    pub const fn offset(&self) -> u64 {
        self.produced
    }
}

/// Appends one read of up to [`CHUNK_BYTES`] to `out`, retrying if it is interrupted.
pub(crate) fn append_chunk(
    out: &mut Vec<u8>,
    mut read: impl FnMut(&mut [u8]) -> io::Result<usize>,
) -> io::Result<usize> {
    let mut buffer = READ_BUFFER.take().unwrap_or_else(|| vec![0; CHUNK_BYTES]);
    let read = loop {
        match read(&mut buffer) {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            other => break other,
        }
    };

    if let Ok(length) = read {
        out.extend_from_slice(&buffer[..length]);
    }
    READ_BUFFER.set(Some(buffer));
    read
}

fn read_error(name: String, source: io::Error, compressed: u64, decompressed: u64) -> Error {
    match CorruptInput::from_io_error(&source) {
        Some(damage) => Error::Damaged { name, damage, compressed, decompressed },
        None => Error::Io { name, source },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use flate2::{Compression, write::GzEncoder};
    use std::io::{Cursor, Write};

    fn gzip(bytes: &[u8]) -> Vec<u8> {
        let mut e = GzEncoder::new(Vec::new(), Compression::default());
        e.write_all(bytes).unwrap();
        e.finish().unwrap()
    }

    fn lines(n: usize) -> Vec<u8> {
        (0..n).flat_map(|i| format!("{i}\trecord {}\n", i * i).into_bytes()).collect()
    }

    /// Returns all valid bytes and the error that follows them.
    fn drain(bytes: Vec<u8>) -> (Vec<u8>, Option<Error>) {
        let mut s = ByteSource::new("t".into(), Cursor::new(bytes)).unwrap();
        let mut out = Vec::new();
        loop {
            match s.read_chunk(&mut out) {
                Ok(0) => return (out, None),
                Ok(_) => assert_eq!(s.offset(), out.len() as u64),
                Err(e) => return (out, Some(e)),
            }
        }
    }

    #[test]
    fn multi_member_gzip_matches_plain_text() {
        let text = lines(60_000);
        assert!(text.len() > 4 * CHUNK_BYTES);
        let (a, b) = text.split_at(text.len() / 3);
        let members = [gzip(a), gzip(b""), gzip(b)].concat();
        for bytes in [text.clone(), gzip(&text), members] {
            let (out, error) = drain(bytes);
            assert!(error.is_none(), "{error:?}");
            assert_eq!(out, text);
        }
        assert_eq!(drain(Vec::new()).0, b"");
        assert_eq!(drain(gzip(b"")).0, b"");
    }

    #[test]
    fn truncated_gzip_yields_valid_prefix_then_error() {
        let text = lines(60_000);
        let compressed = gzip(&text);
        let cut = compressed.len() * 2 / 3;
        let (out, error) = drain(compressed[..cut].to_vec());
        assert!(out.len() > text.len() / 2 && text.starts_with(&out));
        let Some(Error::Damaged { damage, compressed: at, decompressed, .. }) = error else {
            panic!("{error:?}")
        };
        assert_eq!(damage.defect, unpacking::Defect::Truncated);
        assert_eq!((at, decompressed), (cut as u64, out.len() as u64));
        // Truncation inside the trailer loses no data.
        assert_eq!(drain(compressed[..compressed.len() - 3].to_vec()).0, text);
    }

    #[test]
    fn gzip_truncated_at_any_offset_returns_error() {
        let text = lines(100);
        let compressed = gzip(&text);
        for cut in 3..compressed.len() {
            let (out, error) = drain(compressed[..cut].to_vec());
            assert!(text.starts_with(&out), "cut at {cut}");
            assert!(error.is_some(), "cut at {cut}");
        }
    }

    #[test]
    fn corruption_and_trailing_garbage_are_reported() {
        let text = lines(20_000);
        let mut compressed = gzip(&text);
        let n = compressed.len();
        compressed[n - 6] ^= 1;
        let (out, error) = drain(compressed);
        assert_eq!(out, text);
        assert!(error.unwrap().to_string().contains("corrupt"));
        let (out, error) = drain([gzip(&text), b"rest of something".to_vec()].concat());
        assert_eq!(out, text);
        assert!(error.is_some());
    }

    #[test]
    fn progress_counts_compressed_and_skip_decompressed_bytes() {
        let text = lines(50_000);
        let compressed = gzip(&text);
        let total = compressed.len() as u64;
        let mut s = ByteSource::new("t".into(), Cursor::new(compressed)).unwrap();
        assert_eq!(s.packing(), Packing::Gzip);
        assert!(s.skip(1_000).unwrap());
        let mut out = Vec::new();
        while s.read_chunk(&mut out).unwrap() > 0 {}
        assert_eq!(out, &text[1_000..]);
        assert_eq!((s.consumed(), s.offset()), (total, text.len() as u64));
        assert!(!s.skip(1).unwrap());
    }

    #[test]
    fn unsupported_content_inside_gzip_is_rejected() {
        let reason = |bytes: Vec<u8>| match ByteSource::new("t".into(), Cursor::new(bytes)) {
            Err(e) => e.to_string(),
            Ok(_) => String::new(),
        };
        assert!(reason(gzip(b"PAR1")).contains("Parquet"));
        assert!(reason(gzip(&gzip(&gzip(b"text")))).contains("repeatedly"));
        assert!(reason(b"\x04\x22\x4d\x18 rest".to_vec()).contains("decompress it first"));
    }

    /// A pipe that returns one line and panics if it is read again.
    struct Slow(Option<&'static [u8]>);

    impl Read for Slow {
        fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
            let bytes = self.0.take().expect("a line must not wait for the next one");
            buf[..bytes.len()].copy_from_slice(bytes);
            Ok(bytes.len())
        }
    }

    #[test]
    fn pipe_read_returns_available_bytes() {
        let mut s = ByteSource::new("-".into(), Slow(Some(b"one whole line\n"))).unwrap();
        let mut out = Vec::new();
        assert_eq!(s.read_chunk(&mut out).unwrap(), 15);
        assert_eq!(out, b"one whole line\n");
        assert!(out.capacity() < CHUNK_BYTES, "a short read must not initialize a whole chunk");
    }
}
