//! Multi-member Zstandard and XZ readers, built on decoders that handle one member.

use super::{CorruptInput, Defect};
use crate::packing::Packing;
use std::io::{self, BufRead, Read};
use xz4rust::{XzDecoder, XzError, XzNextBlockResult};
use zstd::zstd_safe::zstd_sys::ZSTD_ErrorCode;
use zstd::zstd_safe::{self, DCtx, InBuffer, OutBuffer};

/// The maximum window size: the default limit of `zstd`, and twice the window of `xz -9`.
const MAX_WINDOW_BYTES: usize = 128 << 20;

/// The window size of a typical stream, that of `xz -6`.
const TYPICAL_WINDOW_BYTES: usize = 8 << 20;

/// A reader for concatenated Zstandard frames.
///
/// `zstd::Decoder` discards what it has written in a call that fails. This reader decodes and
/// writes in separate calls, so that every block before a defect is returned.
pub(crate) struct Zstd<R> {
    packed: R,
    context: DCtx<'static>,
    /// Whether a frame has been started, and its end not yet reached.
    in_frame: bool,
}

impl<R: BufRead> Zstd<R> {
    pub fn new(packed: R) -> Self {
        Self { packed, context: DCtx::create(), in_frame: false }
    }
}

impl<R: BufRead> Read for Zstd<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        while !buf.is_empty() {
            if self.in_frame {
                let mut output = OutBuffer::around(&mut *buf);
                self.in_frame =
                    advance(&mut self.context, &mut output, &mut InBuffer::around(&[]))?;
                if output.pos() > 0 {
                    return Ok(output.pos());
                }
            }

            let mut input = InBuffer::around(self.packed.fill_buf()?);
            if input.src.is_empty() {
                return if self.in_frame {
                    Err(io::ErrorKind::UnexpectedEof.into())
                } else {
                    Ok(0)
                };
            }
            self.in_frame =
                advance(&mut self.context, &mut OutBuffer::around(&mut []), &mut input)?;
            let consumed = input.pos();
            self.packed.consume(consumed);
        }
        Ok(0)
    }
}

/// Runs the Zstandard decoder once, and returns whether it stopped within a frame.
fn advance(
    context: &mut DCtx<'_>,
    output: &mut OutBuffer<'_, [u8]>,
    input: &mut InBuffer<'_>,
) -> io::Result<bool> {
    let wanted = context.decompress_stream(output, input).map_err(|code| {
        let is = |kind| zstd_safe::is_error_kind(code, kind);
        let defect = if is(ZSTD_ErrorCode::ZSTD_error_frameParameter_windowTooLarge) {
            Defect::WindowTooLarge
        } else if is(ZSTD_ErrorCode::ZSTD_error_dictionary_wrong) {
            Defect::NeedsDictionary
        } else {
            Defect::Corrupt
        };
        CorruptInput::error(Packing::Zstd, defect)
    })?;
    Ok(wanted > 0)
}

/// A reader for concatenated XZ streams.
pub(crate) struct Xz<R> {
    packed: R,
    stream: Box<XzDecoder<'static>>,
    between_streams: bool,
}

impl<R: BufRead> Xz<R> {
    pub fn new(packed: R) -> Self {
        let stream =
            XzDecoder::in_heap_with_alloc_dict_size(TYPICAL_WINDOW_BYTES, MAX_WINDOW_BYTES);
        Self { packed, stream, between_streams: false }
    }
}

impl<R: BufRead> Read for Xz<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        loop {
            let packed = self.packed.fill_buf()?;
            if self.between_streams {
                // Streams may be padded with zeros.
                let zeros = packed.iter().take_while(|b| **b == 0).count();
                if packed.is_empty() {
                    return Ok(0);
                }
                if zeros > 0 {
                    self.packed.consume(zeros);
                    continue;
                }
                self.stream.reset();
                self.between_streams = false;
            }

            if packed.is_empty() {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            let (consumed, n) = match self.stream.decode(packed, buf) {
                Ok(XzNextBlockResult::NeedMoreData(consumed, n)) => (consumed, n),
                Ok(XzNextBlockResult::EndOfStream(consumed, n)) => {
                    self.between_streams = true;
                    (consumed, n)
                }
                Err(XzError::DictionaryTooLarge(_)) => {
                    return Err(CorruptInput::error(Packing::Xz, Defect::WindowTooLarge));
                }
                Err(error) => return Err(io::Error::other(error)),
            };

            self.packed.consume(consumed);
            if n > 0 || buf.is_empty() {
                return Ok(n);
            }
        }
    }
}
