//! The invitation token: one string that is copied to the new machine.

use super::{Error, tls::sha256};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The layout is this version byte, the expiry, the pin, the secret, the address and a checksum.
const VERSION: u8 = 1;

/// Size of the fields before the address.
const HEADER_BYTES: usize = 1 + 8 + 32 + 16;

/// The checksum, a prefix of the SHA-256 hash of the preceding bytes, detects copying errors.
const CHECKSUM_BYTES: usize = 4;

/// Maximum address length: a 253-byte host name and a port.
const MAX_ADDRESS_BYTES: usize = 260;

/// The 128-bit secret shared by the inviter and the new node.
#[derive(Clone, Copy, Serialize, Deserialize, derive_more::Debug)]
#[debug("Secret")]
pub struct JoinSecret(pub [u8; 16]);

impl JoinSecret {
    /// Compares two secrets in constant time.
    pub(super) fn ct_eq(&self, other: &Self) -> bool {
        // `black_box` discourages the compiler from stopping at the first difference.
        let differ = self.0.iter().zip(&other.0).fold(0, |all, (a, b)| all | (a ^ b));
        std::hint::black_box(differ) == 0
    }
}

/// The data that a new node needs to enroll. Its `Display` form contains the secret.
#[derive(Clone, Debug)]
pub struct JoinToken {
    /// The inviter's address.
    pub address: String,
    /// The expiry in Unix seconds, by the inviter's clock.
    pub expires: u64,
    /// The SHA-256 hash of the authority's DER certificate.
    pub pin: [u8; 32],
    pub secret: JoinSecret,
}

impl fmt::Display for JoinToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut bytes = vec![VERSION];
        bytes.extend(self.expires.to_le_bytes());
        bytes.extend(self.pin);
        bytes.extend(self.secret.0);
        bytes.extend(self.address.as_bytes());

        let checksum = sha256(&bytes);
        bytes.extend(&checksum[..CHECKSUM_BYTES]);
        f.write_str(&encode(&bytes))
    }
}

impl FromStr for JoinToken {
    type Err = Error;

    fn from_str(text: &str) -> Result<Self, Error> {
        let bytes = decode(text.trim()).ok_or(Error::Garbled)?;
        let found = *bytes.first().ok_or(Error::Garbled)?;
        if found != VERSION {
            return Err(Error::Version(found));
        }

        let length = bytes.len().checked_sub(CHECKSUM_BYTES).ok_or(Error::Garbled)?;
        let (body, checksum) = bytes.split_at(length);
        if !(HEADER_BYTES + 1..=HEADER_BYTES + MAX_ADDRESS_BYTES).contains(&length)
            || sha256(body)[..CHECKSUM_BYTES] != *checksum
        {
            return Err(Error::Garbled);
        }

        let fields = &body[1..];
        let (&expires, fields) = fields.split_first_chunk().ok_or(Error::Garbled)?;
        let (&pin, fields) = fields.split_first_chunk().ok_or(Error::Garbled)?;
        let (&secret, address) = fields.split_first_chunk().ok_or(Error::Garbled)?;
        let address = std::str::from_utf8(address).map_err(|_| Error::Garbled)?;
        Ok(Self {
            address: address.to_owned(),
            expires: u64::from_le_bytes(expires),
            pin,
            secret: JoinSecret(secret),
        })
    }
}

/// The base64url alphabet (RFC 4648, section 5). Tokens have no padding.
const ALPHABET: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

fn encode(bytes: &[u8]) -> String {
    let mut text = String::new();
    for chunk in bytes.chunks(3) {
        // Each group of 24 bits becomes four characters. A shorter one is padded with zeros.
        let bits = chunk.iter().fold(0u32, |bits, byte| bits << 8 | u32::from(*byte));
        let group = bits << (8 * (3 - chunk.len()));
        for place in 0..=chunk.len() {
            let sextet = (group >> (18 - 6 * place)) & 0x3f;
            text.push(char::from(ALPHABET[sextet as usize]));
        }
    }
    text
}

fn decode(text: &str) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    for chunk in text.as_bytes().chunks(4) {
        let mut group = 0u32;
        for letter in chunk {
            let sextet = ALPHABET.iter().position(|known| known == letter)?;
            group = group << 6 | sextet as u32;
        }
        group <<= 6 * (4 - chunk.len());

        // `n` characters hold `n - 1` bytes, and a single one is invalid. The group's 24 bits are
        // the last three bytes of the `u32`.
        let count = chunk.len().checked_sub(2)? + 1;
        bytes.extend_from_slice(&group.to_be_bytes()[1..=count]);
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn token() -> JoinToken {
        let address = "ca.example.net:7799".into();
        JoinToken { address, expires: 1_800_000_000, pin: [7; 32], secret: JoinSecret([9; 16]) }
    }

    #[test]
    fn encoding_matches_rfc_4648() {
        for (bytes, text) in [("f", "Zg"), ("fo", "Zm8"), ("foo", "Zm9v"), ("foob", "Zm9vYg")] {
            assert_eq!(encode(bytes.as_bytes()), text);
            assert_eq!(decode(text).unwrap(), bytes.as_bytes());
        }
        assert_eq!(encode(&[0xfb, 0xff]), "-_8");
        assert!(decode("Z").is_none() && decode("Z=").is_none());
    }

    #[test]
    fn token_round_trips_as_one_word() {
        let text = token().to_string();
        assert!(text.starts_with('A') && text.bytes().all(|b| ALPHABET.contains(&b)), "{text}");
        let back: JoinToken = format!(" {text}\n").parse().unwrap();
        assert_eq!(back.to_string(), text);
        assert_eq!((&*back.address, back.expires), ("ca.example.net:7799", 1_800_000_000));
        assert!(!format!("{back:?}").contains("9, 9"), "the secret is exposed");
        let mut later = decode(&text).unwrap();
        later[0] = 2;
        assert!(matches!(encode(&later).parse::<JoinToken>(), Err(Error::Version(2))));
    }

    #[test]
    fn typo_or_truncation_is_detected() {
        let text = token().to_string();
        for at in 1..text.len() {
            let mut letters = text.clone().into_bytes();
            letters[at] = if letters[at] == b'x' { b'y' } else { b'x' };
            let parsed = String::from_utf8(letters).unwrap().parse::<JoinToken>();
            // Only some bits of the last character are significant.
            let same = parsed.as_ref().is_ok_and(|t| t.to_string() == text);
            assert!(parsed.is_err() || same, "letter {at}");
            assert!(matches!(text[..at].parse::<JoinToken>(), Err(Error::Garbled)), "cut at {at}");
        }
    }

    proptest! {
        #[test]
        fn parsing_never_panics_and_bytes_round_trip(text in ".*", bytes: Vec<u8>) {
            let _ = text.parse::<JoinToken>();
            let _ = encode(&bytes).parse::<JoinToken>();
            prop_assert_eq!(decode(&encode(&bytes)).unwrap(), bytes);
        }
    }
}
