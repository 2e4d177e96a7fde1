//! Frames messages between nodes: a four-byte header length, the encoded header, and a raw payload.

use domain::codec;
use serde::{Serialize, de::DeserializeOwned};

const PREFIX_BYTES: usize = 4;

/// The typical header size, for preallocation.
const TYPICAL_HEADER_BYTES: usize = 256;

/// A failure to decode a frame.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error(transparent)]
    Codec(#[from] codec::Error),
    /// The frame's size does not match its declared lengths.
    #[error("frame size of {0} bytes does not match its header")]
    Length(usize),
}

/// Encodes a header, reserving `payload_len` bytes for the payload.
pub fn encode_header(
    version: u8,
    header: &impl Serialize,
    payload_len: usize,
) -> Result<Vec<u8>, codec::Error> {
    let mut out = Vec::with_capacity(PREFIX_BYTES + TYPICAL_HEADER_BYTES + payload_len);
    out.extend([0; PREFIX_BYTES]);
    codec::encode_into(version, header, &mut out)?;
    let length = (out.len() - PREFIX_BYTES) as u32;
    out[..PREFIX_BYTES].copy_from_slice(&length.to_le_bytes());
    Ok(out)
}

/// Encodes a header followed by `raw`.
pub fn encode(version: u8, header: &impl Serialize, raw: &[u8]) -> Result<Vec<u8>, codec::Error> {
    let mut out = encode_header(version, header, raw.len())?;
    out.extend(raw);
    Ok(out)
}

/// Decodes the header and returns it with the payload.
pub fn decode<T: DeserializeOwned>(version: u8, bytes: &[u8]) -> Result<(T, &[u8]), Error> {
    let bad_length = || Error::Length(bytes.len());
    let (length, rest) = bytes.split_first_chunk::<PREFIX_BYTES>().ok_or_else(bad_length)?;
    let length = u32::from_le_bytes(*length) as usize;
    let (header, payload) = rest.split_at_checked(length).ok_or_else(bad_length)?;
    Ok((codec::decode(version, header)?, payload))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn frames_round_trip_and_garbage_does_not_panic(
            header: String, raw: Vec<u8>, junk: Vec<u8>, at: prop::sample::Index, to: u8
        ) {
            let mut bytes = encode(1, &header, &raw).unwrap();
            prop_assert_eq!(decode::<String>(1, &bytes).unwrap(), (header, &raw[..]));
            let at = at.index(bytes.len());
            bytes[at] = to;
            let _ = decode::<String>(1, &bytes);
            let _ = decode::<String>(1, &junk);
        }
    }

    #[test]
    fn layout_is_length_version_header_payload() {
        assert_eq!(encode(7, &258u16, b"raw").unwrap(), b"\x03\0\0\0\x07\x02\x01raw");
    }
}
