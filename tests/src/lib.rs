//! An intentionally empty library. This crate exists for the workspace policy tests in `it/`.

// Only the tests use it, but a development dependency cannot be optional.
#[cfg(feature = "registered")]
use pipeline as _;
