//! Decompression, with errors that identify the format and the defect.

mod frames;

use crate::packing::Packing;
use bzip2::bufread::MultiBzDecoder;
use flate2::bufread::MultiGzDecoder;
use frames::{Xz, Zstd};
use std::io::{self, BufReader, Read, Seek};
use std::sync::{Arc, Mutex, PoisonError};

/// The size of the input buffer in front of a decoder.
const INPUT_BUFFER_BYTES: usize = 64 << 10;

/// A boxed byte stream.
pub(crate) type ByteStream = Box<dyn Read + Send>;

/// A source that supports random access.
pub trait Seekable: Read + Seek + Send {}

impl<T: Read + Seek + Send> Seekable for T {}

/// A truncated or corrupt input. All data before the defect has already been returned.
///
/// It is carried inside an [`io::Error`]; see [`CorruptInput::from_io_error`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{} data are {detail}", packing.name())]
pub struct CorruptInput {
    /// The format in which the defect was found.
    pub packing: Packing,
    /// `cut off`, `damaged`, or advice for the user.
    pub detail: &'static str,
}

impl CorruptInput {
    /// Extracts the defect from an I/O error, if it carries one.
    pub fn from_io_error(error: &io::Error) -> Option<Self> {
        error.get_ref()?.downcast_ref().copied()
    }

    pub(crate) fn truncated(packing: Packing) -> io::Error {
        let damage = Self { packing, detail: "cut off" };
        io::Error::new(io::ErrorKind::UnexpectedEof, damage)
    }

    pub(crate) fn damaged(packing: Packing) -> io::Error {
        Self { packing, detail: "damaged" }.into()
    }
}

impl From<CorruptInput> for io::Error {
    fn from(damage: CorruptInput) -> Self {
        Self::new(io::ErrorKind::InvalidData, damage)
    }
}

/// The state of a decoder's input. It is tracked separately, because each decoder reports
/// truncation differently.
#[derive(Default)]
enum InputState {
    #[default]
    Open,
    Ended,
    Failed(io::Error),
}

struct TrackedInput {
    inner: ByteStream,
    input_state: Arc<Mutex<InputState>>,
}

impl Read for TrackedInput {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let (input_state, result) = match self.inner.read(buf) {
            Ok(0) if !buf.is_empty() => (InputState::Ended, Ok(0)),
            Err(e) if e.kind() != io::ErrorKind::Interrupted => {
                let kind = e.kind();
                (InputState::Failed(e), Err(kind.into()))
            }
            read => return read,
        };
        *self.input_state.lock().unwrap_or_else(PoisonError::into_inner) = input_state;
        result
    }
}

/// A decompressor for streams of one or more members.
pub(crate) struct Decompressor {
    inner: ByteStream,
    packing: Packing,
    input_state: Arc<Mutex<InputState>>,
}

impl Decompressor {
    pub fn new(packing: Packing, packed: ByteStream) -> Self {
        let input_state = Arc::default();
        let packed = TrackedInput { inner: packed, input_state: Arc::clone(&input_state) };
        let packed = BufReader::with_capacity(INPUT_BUFFER_BYTES, packed);
        let inner: ByteStream = match packing {
            Packing::Zstd => Box::new(Zstd::new(packed)),
            Packing::Bzip2 => Box::new(MultiBzDecoder::new(packed)),
            Packing::Xz => Box::new(Xz::new(packed)),
            _ => Box::new(MultiGzDecoder::new(packed)),
        };
        Self { inner, packing, input_state }
    }
}

impl Read for Decompressor {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        self.inner.read(buf).map_err(|error| {
            if error.kind() == io::ErrorKind::Interrupted {
                return error;
            }
            // After an error, some decoders would report a clean end of stream.
            self.inner = Box::new(io::empty());
            if CorruptInput::from_io_error(&error).is_some() {
                return error;
            }
            let mut input_state = self.input_state.lock().unwrap_or_else(PoisonError::into_inner);
            match std::mem::take(&mut *input_state) {
                InputState::Open => CorruptInput::damaged(self.packing),
                InputState::Ended => CorruptInput::truncated(self.packing),
                InputState::Failed(error) => error,
            }
        })
    }
}
