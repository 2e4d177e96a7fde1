//! Random numbers and secrets from the operating system.

use std::hash::{BuildHasher as _, Hasher as _};

/// Returns an unpredictable number, seeded from the host's entropy.
pub fn random() -> u64 {
    std::collections::hash_map::RandomState::new().build_hasher().finish()
}

/// Returns 32 cryptographically random bytes as 64 hex digits.
pub fn secret() -> String {
    blake3::Hash::from_bytes(random_bytes()).to_hex().to_string()
}

/// Returns 32 cryptographically random bytes.
///
/// # Panics
/// Panics if the host has no entropy source, since any fallback would be guessable.
#[expect(clippy::expect_used, reason = "a fallback secret would be guessable")]
pub fn random_bytes() -> [u8; 32] {
    let mut bytes = [0; 32];
    let provider = rustls::crypto::ring::default_provider();
    provider.secure_random.fill(&mut bytes).expect("the host must have an entropy source");
    bytes
}
