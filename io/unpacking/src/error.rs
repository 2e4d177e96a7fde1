//! The error of opening an input.

use crate::packing::UnsupportedFormat;
use std::io;

/// The reason why an input cannot be unpacked.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The format is unsupported. The message names it and gives advice.
    #[error("{0}")]
    Unsupported(&'static str),
}

impl From<UnsupportedFormat> for Error {
    fn from(format: UnsupportedFormat) -> Self {
        Self::Unsupported(format.message())
    }
}
