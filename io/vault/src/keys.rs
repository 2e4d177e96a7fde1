//! Master keys and their text format: one per line, the current one first.

use crate::Error;
use base64::prelude::{BASE64_STANDARD, Engine as _};
use derive_more::Display;
use ring::aead::{AES_256_GCM, LessSafeKey, UnboundKey};
use ring::rand::{SecureRandom as _, SystemRandom};

pub(crate) type KeyBytes = [u8; 32];

/// A one-way fingerprint of a master key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display)]
#[display("{:016x}", u64::from_be_bytes(*_0))]
pub struct KeyId(pub(crate) [u8; 8]);

/// The current master key, followed by earlier ones that are only used for reading.
#[derive(Clone, Debug, Default)]
pub struct MasterKeys(Vec<(KeyId, LessSafeKey)>);

impl MasterKeys {
    pub fn parse(text: &str) -> Result<Self, Error> {
        let master = |key: KeyBytes| {
            let hash = blake3::derive_key("Watchfire 2026 master key ID", &key);
            (KeyId(std::array::from_fn(|at| hash[at])), cipher(&key))
        };
        Ok(Self(parse_keys(text)?.into_iter().map(master).collect()))
    }

    pub fn ids(&self) -> impl Iterator<Item = KeyId> {
        self.0.iter().map(|(id, _)| *id)
    }

    pub(crate) fn get(&self, id: KeyId) -> Option<&LessSafeKey> {
        self.0.iter().find(|(known, _)| *known == id).map(|(_, key)| key)
    }
}

/// Parses at least one key. Errors never quote the text.
pub(crate) fn parse_keys(text: &str) -> Result<Vec<KeyBytes>, Error> {
    // Some editors start a file with a byte order mark.
    let lines = text.trim_start_matches('\u{feff}').lines().map(str::trim).zip(1..);
    let mut keys = Vec::new();
    for (line, number) in lines {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let key = parse_hex(line).or_else(|| parse_base64(line));
        keys.push(key.ok_or(Error::InvalidKey(number))?);
    }

    if keys.is_empty() {
        return Err(Error::NoKey);
    }
    Ok(keys)
}

fn parse_base64(text: &str) -> Option<KeyBytes> {
    BASE64_STANDARD.decode(text).ok()?.try_into().ok()
}

pub(crate) fn parse_hex(text: &str) -> Option<KeyBytes> {
    // Nothing is hashed: a BLAKE3 hash has the size of a key, so its hex parser fits.
    blake3::Hash::from_hex(text).ok().map(Into::into)
}

/// Returns a line with a new random key.
pub fn generate_key() -> String {
    formatting::hex(&random::<32>()) + "\n"
}

#[expect(clippy::expect_used, reason = "a fallback key would be guessable")]
pub(crate) fn random<const N: usize>() -> [u8; N] {
    let mut bytes = [0; N];
    SystemRandom::new().fill(&mut bytes).expect("the host must have an entropy source");
    bytes
}

#[expect(clippy::expect_used, reason = "ring only checks the length, which the type ensures")]
pub(crate) fn cipher(key: &KeyBytes) -> LessSafeKey {
    LessSafeKey::new(UnboundKey::new(&AES_256_GCM, key).expect("AES-256 takes 32 bytes"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hex_and_base64_give_the_same_key() {
        let base64 = BASE64_STANDARD.encode([0xab; 32]);
        let text = format!("\u{feff}# current\r\n {} \r\n\n{base64}", "AB".repeat(32));
        let ids: Vec<KeyId> = MasterKeys::parse(&text).unwrap().ids().collect();
        assert_eq!((ids.len(), ids[0]), (2, ids[1]));
    }

    #[test]
    fn an_error_names_the_line_but_not_its_text() {
        let error = MasterKeys::parse(&(generate_key() + "hunter2")).unwrap_err().to_string();
        assert!(error.starts_with("line 2 ") && !error.contains("hunter2"), "{error}");
        assert!(matches!(MasterKeys::parse("# none\n"), Err(Error::NoKey)));
    }
}
