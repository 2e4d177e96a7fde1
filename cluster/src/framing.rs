//! Frames messages between nodes: a four-byte header length, the encoded header, and a raw payload.

use serde::{Serialize, de::DeserializeOwned};
use threat::codec;

/// The size of the length prefix.
const LENGTH: usize = 4;

/// The typical header size, for preallocation.
const HEAD_BYTES: usize = 256;

/// A failure to decode a frame.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The header is invalid.
    #[error(transparent)]
    Codec(#[from] codec::Error),
    /// The frame's size does not match its declared lengths.
    #[error("{0} bytes, of which the head says otherwise")]
    Length(usize),
}

/// Encodes a header, reserving `payload_len` bytes for the payload.
///
/// # Errors
/// Fails if the header exceeds the codec's size limit.
pub fn begin(version: u8, head: &impl Serialize, room: usize) -> Result<Vec<u8>, codec::Error> {
    let mut out = Vec::with_capacity(LENGTH + HEAD_BYTES + room);
    out.extend([0; LENGTH]);
    codec::encode_into(version, head, &mut out)?;
    let length = (out.len() - LENGTH) as u32;
    out[..LENGTH].copy_from_slice(&length.to_le_bytes());
    Ok(out)
}

/// Encodes a header followed by `raw`.
///
/// # Errors
/// See [`encode_header`].
pub fn encode(version: u8, head: &impl Serialize, raw: &[u8]) -> Result<Vec<u8>, codec::Error> {
    let mut out = begin(version, head, raw.len())?;
    out.extend(raw);
    Ok(out)
}

/// Decodes the header and returns it with the payload.
///
/// # Errors
/// Fails if the frame is truncated or the header is invalid.
pub fn decode<T: DeserializeOwned>(version: u8, bytes: &[u8]) -> Result<(T, &[u8]), Error> {
    let wrong = || Error::Length(bytes.len());
    let (length, rest) = bytes.split_first_chunk::<LENGTH>().ok_or_else(wrong)?;
    let length = u32::from_le_bytes(*length) as usize;
    let (head, behind) = rest.split_at_checked(length).ok_or_else(wrong)?;
    Ok((codec::decode(version, head)?, behind))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn messages_come_back_whole_and_no_bytes_panic(
            head: String, raw: Vec<u8>, junk: Vec<u8>, at: prop::sample::Index, to: u8
        ) {
            let mut bytes = encode(1, &head, &raw).unwrap();
            prop_assert_eq!(decode::<String>(1, &bytes).unwrap(), (head, &raw[..]));
            let at = at.index(bytes.len());
            bytes[at] = to;
            let _ = decode::<String>(1, &bytes);
            let _ = decode::<String>(1, &junk);
        }
    }

    #[test]
    fn the_bytes_are_length_version_head_and_rest() {
        assert_eq!(encode(7, &258u16, b"raw").unwrap(), b"\x03\0\0\0\x07\x02\x01raw");
    }
}
