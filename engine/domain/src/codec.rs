//! The binary codec for all stored and transmitted values: bincode 2, little-endian.
//!
//! A frame is a version byte followed by the value. Decoding checks lengths against the size limit
//! before allocating and rejects trailing bytes. Types with unbounded recursion must not use this
//! codec.
//!
//! Integers are fixed-width by default. Messages between nodes use varints, which are slower but
//! smaller: see [`encode_varint`], and [`append`] for many values in one frame.

use crate::limits::MAX_CODEC_BYTES;
use bincode::config::Config;
use bincode::enc::write::Writer;
use bincode::error::{DecodeError, EncodeError};
use serde::{Deserialize, Serialize, de::DeserializeOwned};

/// The content of a variant that is no longer used, and only keeps the later ones at their
/// positions. It has no values, so a message with that variant fails to decode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Retired {}

/// An encoding or decoding error.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("encoded data of {0} bytes exceeds the limit of {MAX_CODEC_BYTES} bytes")]
    TooLarge(usize),
    #[error("cannot decode: the data is empty")]
    Empty,
    #[error(
        "unsupported format version {found}, expected {expected}{}",
        if found > expected { "; written by a newer release" } else { "" }
    )]
    Version { found: u8, expected: u8 },
    #[error("cannot decode: {0} unexpected bytes follow the data")]
    Trailing(usize),
    #[error("cannot encode: {0}")]
    Encode(#[from] EncodeError),
    #[error("cannot decode: {0}")]
    Decode(#[from] DecodeError),
}

impl Error {
    /// Returns whether a newer release explains this error, given that the bytes passed their
    /// checksum: they have a higher version, or variants or fields that this build lacks.
    pub const fn suggests_newer_release(&self) -> bool {
        match self {
            Self::Version { found, expected } => *found > *expected,
            Self::Decode(_) | Self::Trailing(_) => true,
            Self::TooLarge(_) | Self::Empty | Self::Encode(_) => false,
        }
    }
}

fn config() -> impl Config {
    bincode::config::standard().with_fixed_int_encoding().with_limit::<MAX_CODEC_BYTES>()
}

fn varint_config() -> impl Config {
    bincode::config::standard().with_limit::<MAX_CODEC_BYTES>()
}

/// A writer that appends to a vector, without the per-field result conversion of `std::io::Write`.
struct VecWriter<'a>(&'a mut Vec<u8>);

impl Writer for VecWriter<'_> {
    #[inline]
    fn write(&mut self, bytes: &[u8]) -> Result<(), EncodeError> {
        self.0.extend_from_slice(bytes);
        Ok(())
    }
}

/// Encodes `value` as a frame with format `version`.
pub fn encode<T: Serialize>(version: u8, value: &T) -> Result<Vec<u8>, Error> {
    let mut out = Vec::new();
    encode_into(version, value, &mut out)?;
    Ok(out)
}

/// Like [`encode`], but appends the frame to `out`.
pub fn encode_into<T: Serialize>(version: u8, value: &T, out: &mut Vec<u8>) -> Result<(), Error> {
    write(version, value, out, config())
}

/// Decodes a frame, which must have format `version`.
pub fn decode<T: DeserializeOwned>(version: u8, bytes: &[u8]) -> Result<T, Error> {
    read(version, bytes, config())
}

/// Decodes a frame of a format to which later versions have appended parts.
pub struct Parts<'a> {
    version: u8,
    rest: &'a [u8],
}

impl<'a> Parts<'a> {
    pub fn new(version: u8, bytes: &'a [u8]) -> Result<Self, Error> {
        Ok(Self { version, rest: body(version, bytes)? })
    }

    /// Reads the part that `version` has added. A frame of an earlier version yields the default.
    pub fn since<T: DeserializeOwned + Default>(&mut self, version: u8) -> Result<T, Error> {
        if self.version < version {
            return Ok(T::default());
        }
        let (value, used) = bincode::serde::borrow_decode_from_slice(self.rest, config())?;
        self.rest = &self.rest[used..];
        Ok(value)
    }

    pub const fn finish(self) -> Result<(), Error> {
        if self.rest.is_empty() { Ok(()) } else { Err(Error::Trailing(self.rest.len())) }
    }
}

/// Like [`encode`], but with varints. Used for messages, where bandwidth is the main cost.
pub fn encode_varint<T: Serialize>(version: u8, value: &T) -> Result<Vec<u8>, Error> {
    let mut out = Vec::new();
    write(version, value, &mut out, varint_config())?;
    Ok(out)
}

/// Decodes a frame from [`encode_varint`], which must have format `version`.
pub fn decode_varint<T: DeserializeOwned>(version: u8, bytes: &[u8]) -> Result<T, Error> {
    read(version, bytes, varint_config())
}

fn write<T: Serialize>(
    version: u8,
    value: &T,
    out: &mut Vec<u8>,
    config: impl Config,
) -> Result<(), Error> {
    let before = out.len();
    out.push(version);
    bincode::serde::encode_into_writer(value, VecWriter(out), config)?;
    let bytes = out.len() - before;
    if bytes > MAX_CODEC_BYTES { Err(Error::TooLarge(bytes)) } else { Ok(()) }
}

fn body(version: u8, bytes: &[u8]) -> Result<&[u8], Error> {
    if bytes.len() > MAX_CODEC_BYTES {
        return Err(Error::TooLarge(bytes.len()));
    }
    let (&found, body) = bytes.split_first().ok_or(Error::Empty)?;
    if found == version { Ok(body) } else { Err(Error::Version { found, expected: version }) }
}

fn read<T: DeserializeOwned>(version: u8, bytes: &[u8], config: impl Config) -> Result<T, Error> {
    let body = body(version, bytes)?;
    // Borrowing avoids an intermediate copy of each string.
    let (value, used) = bincode::serde::borrow_decode_from_slice(body, config)?;
    if used == body.len() { Ok(value) } else { Err(Error::Trailing(body.len() - used)) }
}

/// Appends a varint-encoded value, which shares the version byte of the preceding frame.
pub fn append<T: Serialize>(value: &T, out: &mut Vec<u8>) -> Result<(), Error> {
    bincode::serde::encode_into_writer(value, VecWriter(out), varint_config())?;
    Ok(())
}

/// Decodes a value written by [`append`] from the front of `bytes` and advances past it. The value
/// may borrow from `bytes`.
pub fn take<'a, T: Deserialize<'a>>(bytes: &mut &'a [u8]) -> Result<T, Error> {
    let (value, used) = bincode::serde::borrow_decode_from_slice(bytes, varint_config())?;
    *bytes = bytes.get(used..).unwrap_or_default();
    Ok(value)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn values_round_trip(v: Vec<(u64, String, Option<f64>)>) {
            let bytes = encode(3, &v).unwrap();
            let decoded: Vec<(u64, String, Option<f64>)> = decode(3, &bytes).unwrap();
            prop_assert_eq!(format!("{v:?}"), format!("{decoded:?}"));
            let varint = encode_varint(3, &v).unwrap();
            let decoded: Vec<(u64, String, Option<f64>)> = decode_varint(3, &varint).unwrap();
            prop_assert_eq!(format!("{v:?}"), format!("{decoded:?}"));
        }

        #[test]
        fn appended_values_decode_in_order(values: Vec<(u64, String, Option<i32>)>) {
            let mut bytes = Vec::new();
            values.iter().for_each(|v| append(v, &mut bytes).unwrap());
            let mut rest = bytes.as_slice();
            for (a, b, c) in &values {
                let (x, y, z): (u64, &str, Option<i32>) = take(&mut rest).unwrap();
                prop_assert_eq!((x, y, z), (*a, &**b, *c));
            }
            prop_assert!(rest.is_empty());
        }

        #[test]
        fn arbitrary_bytes_never_panic_or_overallocate(bytes: Vec<u8>) {
            let _ = decode::<Vec<String>>(1, &bytes);
            let _ = take::<Vec<&str>>(&mut bytes.as_slice());
        }
    }

    #[test]
    fn huge_length_wrong_version_and_trailing_bytes_fail() {
        let mut hostile = vec![1];
        hostile.extend(u64::MAX.to_le_bytes());
        assert!(matches!(decode::<Vec<u8>>(1, &hostile), Err(Error::Decode(_))));
        let mut frame = encode(1, &7u32).unwrap();
        assert!(matches!(decode::<u32>(2, &frame), Err(Error::Version { found: 1, expected: 2 })));
        frame.push(0);
        assert!(matches!(decode::<u32>(1, &frame), Err(Error::Trailing(1))));
    }
}
