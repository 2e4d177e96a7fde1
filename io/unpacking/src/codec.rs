//! Decompression, with errors that identify the format and the defect.

use crate::frames::{Xz, Zstd};
use crate::packing::Packing;
use bzip2::bufread::MultiBzDecoder;
use flate2::bufread::MultiGzDecoder;
use std::io::{self, BufReader, Read};
use std::sync::{Arc, Mutex, PoisonError};

/// The size of the input buffer in front of a decoder.
const PACKED_BYTES: usize = 64 << 10;

/// A boxed byte stream.
pub(crate) type Bytes = Box<dyn Read + Send>;

/// A truncated or corrupt input. All data before the defect has already been returned.
///
/// It is carried inside an [`io::Error`]; see [`CorruptInput::from_io_error`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{} data are {what}", packing.name())]
pub struct Damage {
    /// The format in which the defect was found.
    pub packing: Packing,
    /// `cut off`, `damaged`, or advice for the user.
    pub what: &'static str,
}

impl Damage {
    /// Extracts the defect from an I/O error, if it carries one.
    pub fn of(error: &io::Error) -> Option<Self> {
        error.get_ref()?.downcast_ref().copied()
    }

    pub(crate) fn cut(packing: Packing) -> io::Error {
        let damage = Self { packing, what: "cut off" };
        io::Error::new(io::ErrorKind::UnexpectedEof, damage)
    }

    pub(crate) fn damaged(packing: Packing) -> io::Error {
        Self { packing, what: "damaged" }.into()
    }
}

impl From<Damage> for io::Error {
    fn from(damage: Damage) -> Self {
        Self::new(io::ErrorKind::InvalidData, damage)
    }
}

/// The state of a decoder's input. It is tracked separately, because each decoder reports
/// truncation differently.
#[derive(Default)]
enum Below {
    #[default]
    Open,
    Ended,
    Failed(io::Error),
}

struct Watched {
    inner: Bytes,
    below: Arc<Mutex<Below>>,
}

impl Read for Watched {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let (below, told) = match self.inner.read(buf) {
            Ok(0) if !buf.is_empty() => (Below::Ended, Ok(0)),
            Err(e) if e.kind() != io::ErrorKind::Interrupted => {
                let kind = e.kind();
                (Below::Failed(e), Err(kind.into()))
            }
            read => return read,
        };
        *self.below.lock().unwrap_or_else(PoisonError::into_inner) = below;
        told
    }
}

/// A decompressor for streams of one or more members.
pub(crate) struct Decoder {
    inner: Bytes,
    packing: Packing,
    below: Arc<Mutex<Below>>,
}

impl Decoder {
    pub fn new(packing: Packing, packed: Bytes) -> Self {
        let below = Arc::default();
        let packed = Watched { inner: packed, below: Arc::clone(&below) };
        let packed = BufReader::with_capacity(PACKED_BYTES, packed);
        let inner: Bytes = match packing {
            Packing::Zstd => Box::new(Zstd::new(packed)),
            Packing::Bzip2 => Box::new(MultiBzDecoder::new(packed)),
            Packing::Xz => Box::new(Xz::new(packed)),
            _ => Box::new(MultiGzDecoder::new(packed)),
        };
        Self { inner, packing, below }
    }
}

impl Read for Decoder {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        self.inner.read(buf).map_err(|error| {
            if error.kind() == io::ErrorKind::Interrupted {
                return error;
            }
            // After an error, some decoders would report a clean end of stream.
            self.inner = Box::new(io::empty());
            if Damage::of(&error).is_some() {
                return error;
            }
            let mut below = self.below.lock().unwrap_or_else(PoisonError::into_inner);
            match std::mem::take(&mut *below) {
                Below::Open => Damage::damaged(self.packing),
                Below::Ended => Damage::cut(self.packing),
                Below::Failed(error) => error,
            }
        })
    }
}
