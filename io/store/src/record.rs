//! The record format: a version byte, the value, and a CRC-32 over the key and both. To *seal* a
//! value is to encode it so, and to *open* a record is to verify and decode it.
//!
//! redb verifies page checksums on open but not on reads, so a bit flip at runtime would otherwise
//! go undetected. Including the key also detects a value stored under the wrong key. The checksum
//! does not protect against tampering.

use crate::{Error, Result};
use domain::codec;
use serde::{Serialize, de::DeserializeOwned};

/// The size of the trailing CRC-32 (IEEE 802.3, little-endian).
pub(crate) const CRC_BYTES: usize = 4;

/// Returns the CRC-32 of `key` followed by `frame`.
pub(crate) fn checksum(key: &[u8], frame: &[u8]) -> [u8; CRC_BYTES] {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(key);
    hasher.update(frame);
    hasher.finalize().to_le_bytes()
}

/// Encodes `value` as a record for `key` with format `version`.
pub fn seal<T: Serialize>(version: u8, key: &[u8], value: &T) -> Result<Vec<u8>> {
    let mut frame = codec::encode(version, value)?;
    frame.extend(checksum(key, &frame));
    Ok(frame)
}

/// Wraps already encoded bytes in a record.
pub fn seal_bytes(version: u8, key: &[u8], value: &[u8]) -> Vec<u8> {
    let mut frame = Vec::with_capacity(value.len() + 1 + CRC_BYTES);
    frame.push(version);
    frame.extend_from_slice(value);
    frame.extend(checksum(key, &frame));
    frame
}

/// Verifies a record's checksum and returns its version byte and value.
fn frame<'a>(table: &str, key: &[u8], stored: &'a [u8]) -> Result<&'a [u8]> {
    let corrupt =
        |defect: &str| Error::Corrupt { detail: format!("a record in table {table} {defect}") };

    let (frame, sum) = stored.split_last_chunk().ok_or_else(|| corrupt("is truncated"))?;
    if checksum(key, frame) != *sum {
        return Err(corrupt("has an invalid checksum"));
    }
    Ok(frame)
}

/// Verifies and decodes a record. Returns [`Error::Corrupt`] if the record is damaged, and
/// [`Error::NewerRecord`] if a newer release wrote it.
pub fn open<T: DeserializeOwned>(table: &str, version: u8, key: &[u8], stored: &[u8]) -> Result<T> {
    codec::decode(version, frame(table, key, stored)?)
        .map_err(|e| Error::undecodable(&format!("a record in table {table}"), &e))
}

/// Verifies a record from [`seal_bytes`] and returns its bytes. Fails like [`open`].
pub fn open_bytes<'a>(table: &str, version: u8, key: &[u8], stored: &'a [u8]) -> Result<&'a [u8]> {
    let error = match frame(table, key, stored)?.split_first() {
        Some((&found, value)) if found == version => return Ok(value),
        Some((&found, _)) => codec::Error::Version { found, expected: version },
        None => codec::Error::Empty,
    };
    Err(Error::undecodable(&format!("a record in table {table}"), &error))
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn records_round_trip_and_bit_flips_are_detected(
            key: Vec<u8>, value: Vec<u8>, bit: usize,
        ) {
            let sealed = seal_bytes(1, &key, &value);
            prop_assert_eq!(open_bytes("t", 1, &key, &sealed).unwrap(), &value[..]);
            let typed = seal(1, &key, &value).unwrap();
            prop_assert_eq!(open::<Vec<u8>>("t", 1, &key, &typed).unwrap(), value);
            for mut record in [sealed, typed] {
                let bit = bit % (record.len() * 8);
                record[bit / 8] ^= 1 << (bit % 8);
                prop_assert!(open_bytes("t", 1, &key, &record).is_err());
                prop_assert!(open::<Vec<u8>>("t", 1, &key, &record).is_err());
            }
        }
    }

    #[test]
    fn intact_record_of_a_newer_release_is_not_reported_as_corrupt() {
        let higher_version = seal(2, b"a", &7u32).unwrap();
        let unknown_variant = seal(1, b"a", &7u32).unwrap();
        for error in [
            open::<u32>("t", 1, b"a", &higher_version).unwrap_err(),
            open_bytes("t", 1, b"a", &higher_version).unwrap_err(),
            open::<std::result::Result<(), ()>>("t", 1, b"a", &unknown_variant).unwrap_err(),
        ] {
            let message = error.to_string();
            assert!(message.contains("newer release") && !message.contains("corrupt"), "{message}");
        }
        let damaged = open::<u32>("t", 1, b"b", &higher_version).unwrap_err();
        assert!(matches!(damaged, Error::Corrupt { .. }), "{damaged}");
    }

    #[test]
    fn wrong_key_wrong_version_and_truncation_are_detected() {
        let sealed = seal(1, b"a", &7u32).unwrap();
        assert_eq!(open::<u32>("t", 1, b"a", &sealed).unwrap(), 7);
        assert!(open::<u32>("t", 1, b"b", &sealed).unwrap_err().is_fatal());
        assert!(open::<u32>("t", 2, b"a", &sealed).is_err());
        for cut in 0..sealed.len() {
            assert!(open::<u32>("t", 1, b"a", &sealed[..cut]).is_err());
        }
    }
}
