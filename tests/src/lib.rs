//! An intentionally empty library. This crate exists for the workspace policy tests in `it/`.
