//! Random numbers, which a simulation derives from its seed.

use crate::simulation;
use ring::rand::{SecureRandom as _, SystemRandom};
use std::hash::{BuildHasher as _, RandomState};

/// Returns an unpredictable number that is not meant as a secret.
pub fn random() -> u64 {
    match simulation::current() {
        Some(simulation) => simulation.random(),
        // Each `RandomState` has different random keys, so even the hash of nothing is random.
        None => RandomState::new().hash_one(()),
    }
}

/// Returns 32 cryptographically random bytes.
///
/// # Panics
/// Panics if the host has no entropy source, since any fallback would be guessable.
#[expect(clippy::expect_used, reason = "a fallback secret would be guessable")]
pub fn random_bytes() -> [u8; 32] {
    let mut bytes = [0; 32];
    match simulation::current() {
        Some(simulation) => bytes.fill_with(|| simulation.random() as u8),
        None => SystemRandom::new().fill(&mut bytes).expect("the host must have an entropy source"),
    }
    bytes
}
