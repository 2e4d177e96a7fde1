//! Detached Ed25519 signatures of model bundles and content packs.

use crate::Error;
use crate::keys::{parse_hex, parse_keys};
use derive_more::Display;
use formatting::hex;
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair as _, UnparsedPublicKey};
use std::str::FromStr;

/// Precedes the hash, so that a signature cannot be used for anything else.
const CONTEXT: &[u8] = b"Watchfire model bundle, BLAKE3\0";

/// A text that is not the expected kind of value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseError {
    #[error("expected a public key of 64 hex digits")]
    PublicKey,
    #[error("this is not a signature from `watchfire bundle sign`")]
    Signature,
}

/// A private key, in the text format of a master key.
pub struct SigningKey(Ed25519KeyPair);

/// The Ed25519 key that identifies a signer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display)]
#[display("{}", hex(_0))]
pub struct PublicKey([u8; 32]);

/// A signature with its signer. Its text form is `PUBLIC_KEY:SIGNATURE` in hex.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display)]
#[display("{}:{}{}", self.signer, hex(&self.halves[0]), hex(&self.halves[1]))]
pub struct Signature {
    pub signer: PublicKey,
    /// The 64 bytes of the signature, split so that the parser of 32-byte keys can read them.
    halves: [[u8; 32]; 2],
}

impl SigningKey {
    /// Uses the first key in `text` as the seed. Each line holds 32 bytes in hex or base64, and the
    /// number in the error is that of a line.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let pair = Ed25519KeyPair::from_seed_unchecked(&parse_keys(text)?[0]);
        pair.map(Self).map_err(|_| Error::InvalidKey(1))
    }

    /// Signs a BLAKE3 hash. `CONTEXT` is the same for all content, so callers hash anything but a
    /// bundle in BLAKE3's key derivation mode, with a context of its own. Its signature then cannot
    /// pass for that of a bundle.
    pub fn sign(&self, hash: &[u8; 32]) -> Signature {
        let signature = self.0.sign(&[CONTEXT, hash].concat());
        let part = |bytes: &[u8], from: usize| std::array::from_fn(|at| bytes[from + at]);
        Signature {
            signer: PublicKey(part(self.0.public_key().as_ref(), 0)),
            halves: [0, 32].map(|from| part(signature.as_ref(), from)),
        }
    }
}

impl Signature {
    pub fn is_valid_for(&self, hash: &[u8; 32]) -> bool {
        let key = UnparsedPublicKey::new(&ED25519, &self.signer.0);
        key.verify(&[CONTEXT, hash].concat(), self.halves.as_flattened()).is_ok()
    }
}

impl FromStr for PublicKey {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        parse_hex(text).map(Self).ok_or(ParseError::PublicKey)
    }
}

impl FromStr for Signature {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let parse = || {
            let (signer, signature) = text.trim().split_once(':')?;
            let (first, second) = signature.split_at_checked(64)?;
            let halves = [parse_hex(first)?, parse_hex(second)?];
            Some(Self { signer: signer.parse().ok()?, halves })
        };
        parse().ok_or(ParseError::Signature)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_signature_holds_for_one_hash_and_one_signer() {
        let [own, other] = [(); 2].map(|()| SigningKey::parse(&crate::generate_key()).unwrap());
        let signature: Signature = own.sign(&[1; 32]).to_string().parse().unwrap();
        assert!(signature.is_valid_for(&[1; 32]) && !signature.is_valid_for(&[2; 32]));
        let signer = other.sign(&[1; 32]).signer;
        assert!(!Signature { signer, ..signature }.is_valid_for(&[1; 32]));
    }
}
