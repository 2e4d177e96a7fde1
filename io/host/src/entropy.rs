//! Random numbers and secrets.

pub use platform::entropy::{random, random_bytes};

/// Returns 32 cryptographically random bytes as 64 hex digits.
pub fn secret() -> String {
    blake3::Hash::from_bytes(random_bytes()).to_hex().to_string()
}
