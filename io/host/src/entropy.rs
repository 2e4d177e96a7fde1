//! Random numbers and secrets from the operating system.

use std::hash::{BuildHasher as _, Hasher as _};

/// A number that nobody can guess, from the host's entropy.
pub fn random() -> u64 {
    std::collections::hash_map::RandomState::new().build_hasher().finish()
}

/// 32 bytes that nobody can guess, as 64 digits.
pub fn secret() -> String {
    blake3::Hash::from_bytes(random_bytes()).to_hex().to_string()
}

/// 32 bytes that nobody can guess, from the host's entropy.
///
/// # Panics
/// When the host has none: whatever was made instead could be guessed.
#[expect(clippy::expect_used, reason = "no secret is better than one that others can guess")]
pub fn random_bytes() -> [u8; 32] {
    let mut bytes = [0; 32];
    let provider = rustls::crypto::ring::default_provider();
    provider.secure_random.fill(&mut bytes).expect("the host has entropy");
    bytes
}
