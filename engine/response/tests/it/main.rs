//! End-to-end tests that run third-party and generated playbooks from the document to completion.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::disallowed_methods,
    reason = "tests read files and should fail on I/O errors"
)]

mod driver;
mod generator;
mod properties;
mod shell;
mod soarca;

/// Returns a proptest configuration with a fixed seed.
fn seeded() -> proptest::test_runner::Config {
    proptest::test_runner::Config {
        cases: 96,
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        failure_persistence: None,
        ..Default::default()
    }
}
